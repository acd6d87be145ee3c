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
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.pinion.common.Waits;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.RecordQuorum;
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
        Part<RecordQuorum> quorum) {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Each writer removes the versions that it has replaced, so only concurrent writers add up. */
    private static final int MAX_VERSIONS = 4096;

    static BucketTables open(Parts parts) {
        return new BucketTables(
                Table.of("buckets", RowCodec.json(BucketRow.class)).open(parts),
                Table.of("bucket-keys", RowCodec.json(ObjectVersion.class)).open(parts),
                Table.of("bucket-owners", RowCodec.json(OwnerRow.class)).open(parts),
                Table.of("bucket-ends", RowCodec.json(OwnerEndRow.class))
                        .withPolicy(new TablePolicy(TablePolicy.Restore.ADD_MISSING, true))
                        .open(parts),
                parts.of(RecordQuorum.class));
    }

    void catchUp() {
        await(quorum.call(RecordQuorum::catchUp), "catching up with a majority");
    }

    void replicate() {
        await(quorum.call(RecordQuorum::replicate), "writing to a majority");
    }

    static void await(CompletionStage<?> work, String what) {
        Waits.await(work, TIMEOUT, what);
    }

    /** All records of a key, the newest first, including those that have ended. */
    List<ObjectVersion> versions(String slot) {
        return keys.scan(slot).take(MAX_VERSIONS);
    }

    /** A restore or a returning peer can bring the record of a version whose pin has been released. */
    boolean isLive(ObjectVersion entry) {
        return !entry.hasPin() || !ends.contains(entry.ownerKey());
    }

    Optional<ObjectVersion> current(String slot) {
        return keys.scan(slot).filter(this::isLive).take(1).stream().findFirst();
    }

    boolean exists(BucketRow row) {
        return !row.deleted() || hasEntries(row.objects());
    }

    boolean hasEntries(String space) {
        return current(KeyCodec.start(space, "")).isPresent();
    }
}
