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
package org.pinion.maintenance.failures;

import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.PinInfo;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.spi.pintracker.internal.StatusListener;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.job.internal.KeyQueue;

/**
 * Deletes the recorded failures of pins that have settled. One job follows the tracker, and one finds the pins that settled while this
 * component was absent or overloaded. Any thread.
 */
final class FailureJobs implements StatusListener {
    private static final int MAX_QUEUED = 1024;
    private static final Duration FIRST_SCAN = Duration.ofSeconds(10);
    private static final Duration LATER_SCAN = Duration.ofMinutes(1);
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(30);
    private static final Set<TrackerStatus> SETTLED =
            EnumSet.of(TrackerStatus.PINNED, TrackerStatus.REMOTE, TrackerStatus.UNPINNED);

    private final Part<PinTracker> tracker;
    private final PinDeadlines deadlines;
    private final KeyQueue<Cid> settled;
    private final Job cleanup;
    private final Job scan;

    FailureJobs(Executors executors, Parts parts, FailureRecords records, PinDeadlines deadlines) {
        this.deadlines = deadlines;
        tracker = parts.of(PinTracker.class);
        settled = new KeyQueue<>(executors, MAX_QUEUED);
        cleanup = Job.define("failures.cleanup", JobScope.EVERY_PEER, parts, executors)
                .needs(parts.of(Datastore.class))
                .build(run -> settled.process(run, cid -> {
                    deadlines.forget(cid);
                    return Next.IDLE;
                }));
        scan = Job.define("failures.scan", JobScope.EVERY_PEER, parts, executors)
                .debounce(LATER_SCAN)
                .build(run -> {
                    deadlines.recount();
                    records.list()
                            .map(FailureRecords.Failure::cid)
                            .filter(cid -> !run.isStopping() && hasSettled(cid))
                            .forEach(deadlines::forget);
                    return Next.IDLE;
                });
        scan.wakeAfter(FIRST_SCAN);
    }

    @Override
    public void statusChanged(Cid cid, TrackerStatus status, String error, int attempts) {
        if (deadlines.hasFailures() && SETTLED.contains(status)) {
            Job job = settled.add(cid, Duration.ZERO) ? cleanup : scan;
            job.wake();
        }
    }

    private boolean hasSettled(Cid cid) {
        PinInfo info = Waits.awaitOrCancel(tracker.get().status(cid), STATUS_TIMEOUT, "the status of " + cid);
        return SETTLED.contains(info.status().status());
    }
}
