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
package org.pinion.buckets;

import java.time.Duration;
import org.pinion.common.Waits;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.privacy.PrivacyMarks;
import org.pinion.spi.records.RecordQuorum;
import org.pinion.spi.records.RecordReader;
import org.pinion.toolkit.claim.ClaimTable;
import org.pinion.toolkit.table.Commits;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TablePolicy;
import org.pinion.toolkit.table.TableRows;

/**
 * The records of all buckets.  Thread-safe; methods block.
 *
 * @spec bundles/buckets/README.md "Records"
 */
record BucketTables(
        TableRows<BucketRow> buckets,
        ClaimTable claims,
        TableRows<SettingRow> settings,
        TableRows<String> privacy,
        Commits commits,

        Part<RecordQuorum> quorum) {
    static final String BUCKETS = "buckets";

    static final String SETTINGS = "bucket-settings";

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    static BucketTables open(Parts parts) {
        return new BucketTables(
                Table.of(BUCKETS, RowCodec.cachedJson(BucketRow.class)).open(parts),
                ClaimTable.open(ObjectRows.KIND, ClaimTable.Order.PLACE, parts, FormerObjects.tables()),
                // A backup must not open what was closed since, or bring back a rule that deletes.
                Table.of(SETTINGS, RowCodec.cachedJson(SettingRow.class))
                        .withPolicy(new TablePolicy(TablePolicy.Restore.SKIP, true))
                        .skipUnreadable()
                        .open(parts),
                Table.of(PrivacyMarks.TABLE, RowCodec.TEXT).open(parts),
                new Commits(parts),
                parts.of(RecordQuorum.class));
    }

    /** The records that this peer has. */
    BucketReader local() {
        return new BucketReader(buckets, claims, settings, privacy);
    }

    /** Passes a read barrier. */
    BucketReader barrier() {
        return through(commits.barrier());
    }

    BucketReader through(RecordReader reader) {
        return new BucketReader(
                buckets.through(reader), claims.through(reader), settings.through(reader), privacy.through(reader));
    }

    boolean checksConditions() {
        return quorum.get().checksConditions();
    }

    /** Returns when a majority has the records of this peer. */
    void replicate() {
        Waits.await(quorum.call(RecordQuorum::replicate), TIMEOUT, "writing to a majority");
    }
}
