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
import org.pinion.toolkit.table.Commits;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TablePolicy;
import org.pinion.toolkit.table.TableRows;

/**
 * The records of all buckets. An import goes through the tables by name, so it writes the keys before their owners. Thread-safe; methods block.
 *
 * @spec bundles/buckets/README.md "Records"
 */
record BucketTables(
        TableRows<BucketRow> buckets,
        TableRows<ObjectVersion> keys,
        TableRows<OwnerRow> owners,
        TableRows<OwnerEndRow> ends,
        TableRows<SettingRow> settings,
        TableRows<String> privacy,
        Commits commits,

        Part<RecordQuorum> quorum) {
    static final String BUCKETS = "buckets";
    static final String KEYS = "bucket-keys";
    static final String OWNERS = "bucket-owners";
    static final String ENDS = "bucket-ends";
    static final String SETTINGS = "bucket-settings";

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    static BucketTables open(Parts parts) {
        return new BucketTables(
                Table.of(BUCKETS, RowCodec.cachedJson(BucketRow.class)).open(parts),
                Table.of(KEYS, RowCodec.json(ObjectVersion.class)).open(parts),
                Table.of(OWNERS, RowCodec.json(OwnerRow.class)).open(parts),
                Table.of(ENDS, RowCodec.cachedJson(OwnerEndRow.class))
                        .withPolicy(new TablePolicy(TablePolicy.Restore.ADD_MISSING, true))
                        .open(parts),
                // A backup must not open what was closed since, or bring back a rule that deletes.
                Table.of(SETTINGS, RowCodec.cachedJson(SettingRow.class))
                        .withPolicy(new TablePolicy(TablePolicy.Restore.SKIP, true))
                        .skipUnreadable()
                        .open(parts),
                Table.of(PrivacyMarks.TABLE, RowCodec.TEXT).open(parts),
                new Commits(parts),
                parts.of(RecordQuorum.class));
    }

    /** One of the tables that the sweep scans. */
    TableRows<?> named(String table) {
        return switch (table) {
            case BUCKETS -> buckets;
            case KEYS -> keys;
            case OWNERS -> owners;
            default -> throw new IllegalArgumentException("the sweep scans no table " + table);
        };
    }

    /** The records that this peer has. */
    BucketReader local() {
        return new BucketReader(buckets, keys, owners, ends, settings, privacy);
    }

    /** Passes a read barrier. */
    BucketReader barrier() {
        return through(commits.barrier());
    }

    BucketReader through(RecordReader reader) {
        return new BucketReader(
                buckets.through(reader),
                keys.through(reader),
                owners.through(reader),
                ends.through(reader),
                settings.through(reader),
                privacy.through(reader));
    }

    boolean checksConditions() {
        return quorum.get().checksConditions();
    }

    /** Returns when a majority has the records of this peer. */
    void replicate() {
        Waits.await(quorum.call(RecordQuorum::replicate), TIMEOUT, "writing to a majority");
    }
}
