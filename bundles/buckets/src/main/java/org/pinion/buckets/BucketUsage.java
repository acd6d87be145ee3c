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

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.pinion.buckets.api.Bucket;
import org.pinion.spi.access.internal.ObjectCount;
import org.pinion.spi.access.internal.UsageSource;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.RecordCounter;
import org.pinion.spi.records.RecordCounts.Count;
import org.pinion.toolkit.claim.ClaimRow;
import org.pinion.toolkit.claim.ClaimSummary;
import org.pinion.toolkit.claim.ClaimTable;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;

/** Reads the counters of this peer's records. A version that is hidden by a concurrent one counts until the sweep ends it. Thread-safe; blocks. */
record BucketUsage(BucketTables tables) implements UsageSource {
    private static final String OBJECTS = ObjectRows.KIND + "/o";

    private static final RecordCounter BY_BUCKET =
            new RecordCounter("bucket-objects", ClaimTable.LIVE, OBJECTS, ClaimRow.GROUP, ClaimRow.BYTES);
    private static final RecordCounter BY_USER =
            new RecordCounter("bucket-user-objects", ClaimTable.LIVE, OBJECTS, ClaimRow.USER, ClaimRow.BYTES);
    private static final RecordCounter BUCKETS =
            new RecordCounter("bucket-user-buckets", BucketTables.BUCKETS, "", "bucket.user", "deleted");

    /** Has the existing rows counted after an upgrade or an import, so that no request has to. */
    void start(Parts parts, Executors executors) {
        Job.define("buckets.count", JobScope.EVERY_PEER, parts, executors)
                .needs(tables.claims().storage())
                .build(run -> {
                    Stream.of(BUCKETS, BY_BUCKET, BY_USER).forEach(counter -> count(counter, ""));
                    return Next.IDLE;
                })
                .wake();
    }

    private Count count(RecordCounter counter, String group) {
        return tables.claims().counts().count(counter, group);
    }

    /** The ledger counts the bytes of all claims. */
    @Override
    public Map<String, Long> bytesByUser() {
        return Map.of();
    }

    @Override
    public Optional<ObjectCount> objectsOf(String user) {
        return Optional.of(asObjects(count(BY_USER, user)));
    }

    @Override
    public Optional<ObjectCount> allObjects() {
        return Optional.of(tables.claims().counts().counts(BY_USER).values().stream()
                .map(BucketUsage::asObjects)
                .reduce(new ObjectCount(0, 0), ObjectCount::plus));
    }

    ObjectCount objectsIn(Bucket bucket) {
        return asObjects(count(BY_BUCKET, new BucketRow(bucket, false).key()));
    }

    /** The objects in each bucket of a user, also in the empty ones. It reads no object. */
    List<ClaimSummary> byBucket(String user) {
        BucketReader reader = tables.local();
        return reader.buckets()
                .scan("")
                .filter(row -> row.bucket().user().equals(user) && reader.exists(row))
                .map(row -> {
                    ObjectCount count = objectsIn(row.bucket());
                    return new ClaimSummary(row.bucket().name(), count.objects(), count.bytes());
                })
                .take(BucketCatalog.MAX_ROWS);
    }

    private static ObjectCount asObjects(Count count) {
        return new ObjectCount(count.rows(), count.sum());
    }

    /** The buckets that a user has not deleted. */
    long bucketsOf(String user) {
        Count count = count(BUCKETS, user);
        return count.rows() - count.sum();
    }
}
