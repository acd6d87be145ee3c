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

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.table.Commit;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TablePolicy;
import org.pinion.toolkit.table.TableRows;

/**
 * Marks the ended claims that {@code trash empty} has given up, because a claim without bytes, or one whose content somebody else keeps, could
 * otherwise still be restored. Any thread; blocks.
 *
 * @spec bundles/claims/README.md "Records"
 */
final class Erasures {
    private static final Table<String> TABLE = Table.of("claim-erasures", RowCodec.TEXT)
            .withPolicy(new TablePolicy(TablePolicy.Restore.ADD_MISSING, true));
    private static final int DIGEST_BYTES = 16;

    private final TableRows<String> rows;
    private final String kind;

    Erasures(Parts parts, String kind) {
        rows = TABLE.open(parts);
        this.kind = kind;
    }

    private String key(Cid cid, String id) {
        byte[] digest = Multihash.sha256((cid + " " + id).getBytes(StandardCharsets.UTF_8))
                .digest();
        return kind + "/" + HexFormat.of().formatHex(digest, 0, DIGEST_BYTES);
    }

    /** Each time has a key of its own, so that neither a concurrent write nor a restore lowers it. */
    private String untilKey(long millis) {
        return kind + "/until/" + HexFormat.of().toHexDigits(millis);
    }

    /** The key of the record that erases one claim. */
    String markOf(Claim ended) {
        return key(ended.cid(), ended.id().id());
    }

    /** Whether a record is a mark of this kind that exists. */
    boolean isMark(String table, String key) {
        return table.equals(TABLE.name()) && key.startsWith(kind + "/") && rows.contains(key);
    }

    /** The time up to which a mark erases all claims; empty for the mark of one claim. */
    OptionalLong untilOf(String mark) {
        String prefix = kind + "/until/";
        return mark.startsWith(prefix)
                ? OptionalLong.of(HexFormat.fromHexDigitsToLong(mark, prefix.length(), mark.length()))
                : OptionalLong.empty();
    }

    boolean covers(Claim ended) {
        return rows.contains(markOf(ended))
                || !rows.keys(kind + "/until/", untilKey(ended.endedAt().toEpochMilli()))
                        .take(1)
                        .isEmpty();
    }

    void add(Commit commit, Claim ended) {
        add(commit, markOf(ended));
    }

    void add(Commit commit, String mark) {
        commit.put(rows, mark, "");
    }

    /** Marks the claim of an entry, and all that ended before it. */
    void addUntil(Commit commit, EndIndex.Entry latest) {
        commit.put(rows, untilKey(latest.ended()), "");
    }

    /** Deletes the marks of an entry that has reached the retention. */
    void prune(Commit commit, EndIndex.Entry entry) {
        Stream.of(key(entry.cid(), entry.id()), untilKey(entry.ended()))
                .filter(rows::contains)
                .forEach(key -> commit.delete(rows, key));
    }
}
