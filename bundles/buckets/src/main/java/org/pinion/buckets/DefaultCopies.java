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
import org.pinion.buckets.api.Bucket;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.stored.PinStorage;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;

/**
 * The copies of a bucket for which nobody has chosen any. Their minimum is 2, or 1 in a cluster of one member. It changes in the bucket's
 * record, so that all peers derive the same pins from it. Thread-safe; blocks.
 *
 * @spec bundles/buckets/README.md "The default copies"
 */
final class DefaultCopies {
    static final int MAXIMUM = 3;
    private static final int SAFE = 2;

    /** How often the only member of a cluster with buckets looks for a second one. */
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private static final int PAGE = 100;

    private final BucketTables tables;
    private final Part<PinStorage> stored;

    DefaultCopies(BucketTables tables, Parts parts) {
        this.tables = tables;
        stored = parts.of(PinStorage.class);
    }

    void start(Parts parts, Executors executors) {
        Job job = Job.define("buckets.copies", JobScope.ONE_PEER, parts, executors)
                .needs(tables.buckets().storage(), stored)
                .debounce(Duration.ofSeconds(1))
                .build(run -> step());
        tables.buckets().listen(key -> job.wake());
        job.wake();
    }

    /** The minimum of a new bucket. */
    int minimum() {
        return stored.get().safeCopies();
    }

    /** Whether removals have left too few members for a bucket's default minimum. A member that is offline or full still counts. */
    boolean isTooHigh(BucketRow row) {
        return hasDefaults(row)
                && row.bucket().minCopies() == SAFE
                && tables.quorum().get().voters() == 1
                && minimum() == 1;
    }

    /** Fits the minimum of a bucket to the number of members, and returns whether that has changed it. */
    boolean adjust(BucketReader barrier, String key) {
        BucketRow row =
                barrier.buckets().get(key).filter(DefaultCopies::hasDefaults).orElse(null);
        if (row == null) {
            return false;
        }
        int minimum = row.bucket().minCopies() == 1 || isTooHigh(row) ? minimum() : SAFE;
        if (minimum == row.bucket().minCopies()) {
            return false;
        }
        Bucket old = row.bucket();
        Bucket adjusted = new Bucket(old.name(), old.user(), old.created(), minimum, MAXIMUM, old.cors());
        VersionCommits.commit(
                tables.commits().begin().put(tables.buckets(), key, new BucketRow(adjusted, row.deleted())));
        return true;
    }

    private static boolean hasDefaults(BucketRow row) {
        return !row.copiesChosen()
                && row.bucket().minCopies() <= SAFE
                && row.bucket().maxCopies() == MAXIMUM;
    }

    private Next step() {
        BucketReader local = tables.local();
        List<BucketRow> rows = local.buckets()
                .scan("")
                .filter(row -> hasDefaults(row) && row.bucket().minCopies() == 1 && local.exists(row))
                .take(minimum() == 1 ? 1 : PAGE);
        if (rows.isEmpty()) {
            return Next.IDLE;
        }
        if (minimum() > 1) {
            // Each write gets a barrier of its own, so that it undoes no change that the bucket has had meanwhile.
            rows.forEach(row -> adjust(tables.barrier(), row.key()));
        }
        return Next.after(INTERVAL);
    }
}
