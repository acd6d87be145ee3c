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
package org.pinion.ipfsconnector.embedded.gc;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.blockstore.SpaceReclaimer;
import org.pinion.ipfsconnector.embedded.repo.NodeRepo;
import org.pinion.spi.ClusterException;
import org.pinion.spi.RepoStat;
import org.pinion.spi.capacity.ReclaimableContent;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.text.ReportTexts;

/** Starts a {@link SpaceRecovery} when the blocks reach the watermark or a write does not fit. Thread-safe. */
final class GcJob implements SpaceReclaimer, AutoCloseable {

    /** Other files on the disk can lower the capacity without any write of the node. */
    private static final Duration CHECK_INTERVAL = Duration.ofMinutes(1);

    private final GcSettings settings;
    private final Supplier<@Nullable NodeRepo> repos;
    private final SpaceRecovery recovery;
    private final SpaceRequests requests;
    private final GcStatus status;
    private final Executors executors;
    private final Part<ReclaimableContent> trash;
    private final Job job;
    /** The size of all blocks at which a write wakes the job; the maximum while a check is due anyway. */
    private final AtomicLong wakeAtBytes = new AtomicLong(Long.MAX_VALUE);

    private volatile boolean closed;

    /** Only the step uses it. */
    private final GcBackoff backoff;

    /** The supplier returns null while the datastore is unavailable. */
    GcJob(
            GcSettings settings,
            Supplier<@Nullable NodeRepo> repos,
            SpaceRecovery recovery,
            SpaceRequests requests,
            GcStatus status,
            Parts parts,
            Executors executors) {
        this.settings = settings;
        this.repos = repos;
        this.recovery = recovery;
        this.requests = requests;
        this.status = status;
        this.executors = executors;
        trash = parts.of(ReclaimableContent.class);
        job = Job.define("ipfs.gc", JobScope.EVERY_PEER, parts, executors).build(this::step);
        backoff = new GcBackoff(executors.nanoTime());
        if (settings.watermarkPercent() > 0) {
            // the first check waits for the first write or the interval, so that it does not slow the start
            wakeAtBytes.set(0);
        }
        job.wakeAfter(CHECK_INTERVAL);
    }

    @Override
    public void stored(long totalBytes) {
        long threshold = wakeAtBytes.get();
        if (totalBytes >= threshold && wakeAtBytes.compareAndSet(threshold, Long.MAX_VALUE)) {
            wake();
        }
    }

    /** Compares the size of the store with the watermark soon. */
    void wake() {
        job.wake();
    }

    @Override
    public boolean awaitSpace(long bytes, boolean isForRepair) {
        return requests.await(bytes, isForRepair, settings.writeTimeout(), () -> {
            job.wake();
            if (closed) {
                requests.refuse(requests.current());
            }
        });
    }

    @Override
    public boolean allowsCaching(RepoStat stat) {
        return stat.repoBytes() < settings.cacheLimitBytes(stat);
    }

    @Override
    public String withAdvice(String message) {
        return ReclaimableContent.withAdvice(message, trash.now());
    }

    /** Reports failures instead of throwing them, because the runner's backoff would delay writes that wait for space. */
    private Next step(JobRun run) {
        Next regular = settings.watermarkPercent() > 0 ? Next.after(CHECK_INTERVAL) : Next.IDLE;
        try {
            NodeRepo repo = repos.get();
            if (repo != null) {
                return check(run, repo).orSooner(regular);
            }
        } catch (RuntimeException failure) {
            run.partlyFailed(failure);
        }
        requests.refuse(requests.current());
        return regular;
    }

    private Next check(JobRun run, NodeRepo repo) {
        requests.grant(repo.blocks());
        RepoStat stat = repo.blocks().stat();
        status.measured(stat);
        run.progress(ReportTexts.size(stat.repoBytes()) + " of " + ReportTexts.size(stat.storageMaxBytes()) + " used");
        long watermark = settings.watermarkBytes(stat);
        boolean resumes = repo.blocks().garbage().interruptedAt() != null;
        if (!resumes && requests.isEmpty() && stat.repoBytes() < watermark) {
            wakeAtBytes.set(watermark);
            // a write may have passed the watermark since the measurement
            stored(repo.blocks().bytes());
            return Next.IDLE;
        }
        GcTrigger trigger = requests.isEmpty() ? GcTrigger.WATERMARK : GcTrigger.FULL;
        Duration wait = backoff.remaining(trigger, executors.nanoTime());
        return wait.isZero()
                ? collect(run, repo, resumes && requests.isEmpty() ? GcTrigger.RESUMED : trigger)
                : Next.after(wait);
    }

    private Next collect(JobRun run, NodeRepo repo, GcTrigger trigger) {
        long begun = executors.nanoTime();
        // writes that arrive later may need garbage that this run spares, so they get the next one
        List<SpaceRequests.Request> served = requests.current();
        boolean wasProductive = false;
        try {
            wasProductive = recovery.run(repo, trigger);
        } catch (RuntimeException | OutOfMemoryError failure) {
            // the mark filter is one large array, so the peer can go on without it
            if (!closed) {
                status.failed(ClusterException.of(failure));
                run.partlyFailed(failure);
            }
        } finally {
            requests.refuse(served);
            backoff.ran(begun, executors.nanoTime(), wasProductive);
        }
        return Next.NOW;
    }

    /** Fails the waiting writes and stops a running collection. */
    @Override
    public void close() {
        closed = true;
        requests.refuse(requests.current());
        job.close();
    }
}
