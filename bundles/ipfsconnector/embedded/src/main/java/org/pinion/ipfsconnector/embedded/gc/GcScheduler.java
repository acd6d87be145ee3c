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
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.Workers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts a {@link SpaceRecovery} when the blocks reach the watermark or a write does not fit. Thread-safe. */
final class GcScheduler implements SpaceReclaimer, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.ipfsconnector.embedded");
    /** Other files on the disk can lower the capacity without any write of the node. */
    private static final Duration CHECK_INTERVAL = Duration.ofMinutes(1);

    private final GcSettings settings;
    private final Supplier<@Nullable NodeRepo> repos;
    private final SpaceRecovery recovery;
    private final SpaceRequests requests;
    private final GcStatus status;
    private final Executors executors;
    private final Lane lane;
    private final Workers worker;
    /** The size of all blocks at which a write makes the lane check; the maximum while a check is due anyway. */
    private final AtomicLong wakeAtBytes = new AtomicLong(Long.MAX_VALUE);

    private volatile boolean closed;

    // owned by the lane
    private final GcBackoff backoff;
    private @Nullable Cancellable timer;
    private boolean running;

    /** The supplier returns null while the datastore is unavailable. */
    GcScheduler(
            GcSettings settings,
            Supplier<@Nullable NodeRepo> repos,
            SpaceRecovery recovery,
            SpaceRequests requests,
            GcStatus status,
            Executors executors,
            Lane lane) {
        this.settings = settings;
        this.repos = repos;
        this.recovery = recovery;
        this.requests = requests;
        this.status = status;
        this.executors = executors;
        this.lane = lane;
        worker = executors.workers("ipfsconnector.embedded.collector", 1, 1);
        backoff = new GcBackoff(executors.nanoTime());
        if (settings.watermarkPercent() > 0) {
            // the first check waits for the first write or the interval, so that it does not slow the start
            wakeAtBytes.set(0);
            lane.executeAlways(() -> checkAfter(CHECK_INTERVAL));
        }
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
        lane.executeAlways(this::check);
    }

    @Override
    public boolean awaitSpace(long bytes, boolean isForPin) {
        return requests.await(bytes, isForPin, settings.writeTimeout(), () -> {
            if (closed || !lane.executeAlways(this::check)) {
                requests.refuse(requests.current());
            }
        });
    }

    @Override
    public boolean allowsCaching(RepoStat stat) {
        return stat.repoBytes() < settings.cacheLimitBytes(stat);
    }

    private void check() {
        if (running || closed) {
            return;
        }
        checkAfter(settings.watermarkPercent() > 0 ? CHECK_INTERVAL : null);
        try {
            NodeRepo repo = repos.get();
            if (repo == null) {
                requests.refuse(requests.current());
            } else {
                check(repo);
            }
        } catch (ClusterException unavailable) {
            LOG.debug("the free space of the IPFS node is unknown: {}", unavailable.getMessage());
            requests.refuse(requests.current());
        }
    }

    private void check(NodeRepo repo) {
        requests.grant(repo.blocks());
        RepoStat stat = repo.blocks().stat();
        status.measured(stat);
        long watermark = settings.watermarkBytes(stat);
        if (requests.isEmpty() && stat.repoBytes() < watermark) {
            wakeAtBytes.set(watermark);
            // a write may have passed the watermark since the measurement
            stored(repo.blocks().bytes());
            return;
        }
        GcTrigger trigger = requests.isEmpty() ? GcTrigger.WATERMARK : GcTrigger.FULL;
        Duration wait = backoff.remaining(trigger, executors.nanoTime());
        if (wait.isZero()) {
            start(repo, trigger);
        } else if (trigger == GcTrigger.FULL || wait.compareTo(CHECK_INTERVAL) < 0) {
            checkAfter(wait);
        }
    }

    private void start(NodeRepo repo, GcTrigger trigger) {
        running = true;
        long begun = executors.nanoTime();
        // writes that arrive later may need garbage that this run spares, so they get the next one
        List<SpaceRequests.Request> served = requests.current();
        worker.<Boolean>call("the garbage collector is busy", () -> recovery.run(repo, trigger))
                .whenComplete((wasProductive, failure) -> {
                    if (failure != null && !closed) {
                        status.failed(ClusterException.of(failure));
                    }
                    requests.refuse(served);
                    lane.executeAlways(() -> {
                        running = false;
                        backoff.ran(begun, executors.nanoTime(), failure == null && wasProductive);
                        check();
                    });
                });
    }

    /** Replaces the timer; null sets none. */
    private void checkAfter(@Nullable Duration delay) {
        if (timer != null) {
            timer.cancel();
        }
        timer = delay == null ? null : lane.schedule(delay, this::check);
    }

    /** Fails the waiting writes and stops a running collection. */
    @Override
    public void close() {
        closed = true;
        requests.refuse(requests.current());
        worker.close();
    }
}
