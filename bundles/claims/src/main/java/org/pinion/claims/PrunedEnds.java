/*
 * Licensed under the Apache License, Version 2.0 (the "License");
 * you may not use this file except in compliance with the License.
 * You may obtain a copy of the License at
 *
 *     http://www.apache.org/licenses/LICENSE-2.0
 *
 * Unless required by applicable law or agreed to in writing, software
 * distributed under the License is distributed on an "AS IS" BASIS,
 * WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
 * See the License for the specific language governing permissions and
 * limitations under the License.
 */
package org.pinion.claims;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.Optional;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.table.Commit;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TablePolicy;
import org.pinion.toolkit.table.TableRows;

/**
 * Records up to when the ends of a kind have been pruned. A restore to an earlier time would take the labels whose ends are gone for new ones,
 * and remove them. Any thread; blocks.
 *
 * @spec bundles/claims/README.md "Records"
 */
final class PrunedEnds {
    private static final Table<String> TABLE = Table.of("claim-prunings", RowCodec.TEXT)
            .withPolicy(new TablePolicy(TablePolicy.Restore.ADD_MISSING, true));
    private static final int MAX_REPLACED = 100;

    private final TableRows<String> rows;
    private final String prefix;

    PrunedEnds(Parts parts, String kind) {
        rows = TABLE.open(parts);
        prefix = kind + "/";
    }

    /** Each time has a key of its own, the latest first, so that neither a concurrent write nor a restore lowers it. */
    void add(Commit commit, Instant ended) {
        if (latest().filter(known -> !known.isBefore(ended.truncatedTo(ChronoUnit.MILLIS)))
                .isEmpty()) {
            rows.keys(prefix).take(MAX_REPLACED).forEach(key -> commit.delete(rows, key));
            commit.put(rows, prefix + HexFormat.of().toHexDigits(~ended.toEpochMilli()), "");
        }
    }

    private Optional<Instant> latest() {
        return rows.keys(prefix).take(1).stream()
                .findFirst()
                .map(key -> Instant.ofEpochMilli(~HexFormat.fromHexDigitsToLong(key, prefix.length(), key.length())));
    }

    /** Throws {@code BAD_REQUEST} if a claim that was live at a time may have been pruned. */
    void requireHistoryAt(Instant time) {
        latest().filter(time::isBefore).ifPresent(latest -> {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "as-of = " + time + " is before " + latest
                            + ", and what was deleted or overwritten until then has left the trash;"
                            + " choose a later time, or restore a backup");
        });
    }
}
