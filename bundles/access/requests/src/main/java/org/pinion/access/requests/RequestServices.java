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
package org.pinion.access.requests;

import java.time.Duration;
import org.pinion.common.Backoff;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.guard.ReadGuard;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobBuilder;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;

/** The parts of this bundle that most of its classes work with. */
record RequestServices(
        Parts parts,
        Executors executors,
        Workers workers,
        RequestRecords records,
        RequestRows rows,
        RequestIndexer indexer,
        SharedPins pins,
        Quotas quotas,
        OwnWrites ownWrites,
        OwnVersions versions,
        ReadGuard reads) {
    /** The jobs run at most this often, so that they cost a stream of pins little. */
    static final Duration INTERVAL = Duration.ofSeconds(1);

    static final Next POLL = Next.after(INTERVAL);

    /** Each worker waits for two commits, so their number is the size of a group commit. */
    private static final int WORKERS = 64;

    private static final int MAX_WAITING = 16_384;

    static RequestServices of(Parts parts, Executors executors) {
        Workers workers = executors.workers("access.requests", WORKERS, MAX_WAITING);
        RequestRecords records = new RequestRecords(parts, executors.clock());
        RequestRows rows = new RequestRows(parts);
        RequestIndexer indexer = new RequestIndexer(rows, records, parts);
        SharedPins pins = new SharedPins(parts);
        OwnVersions versions = new OwnVersions(parts);
        return new RequestServices(
                parts,
                executors,
                workers,
                records,
                rows,
                indexer,
                pins,
                new Quotas(parts, rows, indexer, pins, versions),
                new OwnWrites(),
                versions,
                new ReadGuard(parts));
    }

    /** Begins the definition of a job that reads the index and may change requests and pins. */
    JobBuilder job(String name, JobScope scope) {
        return Job.define(name, scope, parts, executors)
                .needs(parts.of(Datastore.class), records.storage(), parts.of(PinOwners.class))
                .debounce(INTERVAL)
                .backoff(new Backoff(INTERVAL, INTERVAL.multipliedBy(10)));
    }

    /** Whether the index is complete and this peer can write. The latter changes without a notification. */
    boolean isReady() {
        return indexer.isCompared() && records.isWritable();
    }
}
