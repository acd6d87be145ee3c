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
package org.pinion.maintenance.trash;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.RepoStat;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.health.LastingProblem;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.pintracker.PinErrors;
import org.pinion.spi.pintracker.StatusListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The background work of the trash: records unpins, expires entries, and releases them early beside a Kubo that is short of
 * space. It has no timer while the trash is empty. Its fields belong to its lane; its methods are for any thread and never block.
 */
final class TrashUpkeep implements StatusListener, ProblemSource, AutoCloseable {
    static final Duration INTERVAL = Duration.ofSeconds(30);

    /** Collects the changes of the pin set into one write. */
    static final Duration BATCH_DELAY = Duration.ofMillis(20);

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.maintenance.trash");
    private static final Duration MIN_INTERVAL = Duration.ofSeconds(1);
    private static final int MAX_TASKS = 16;

    private final LocalTrash trash;
    private final TrashReleases releases;
    private final NodeCopies copies;
    private final Lane lane;
    private final Workers workers;
    private final LastingProblem stuck;
    private final AtomicBoolean updatePlanned = new AtomicBoolean();
    private volatile int highWaterPercent = 100;
    private volatile boolean diskFull;
    private volatile @Nullable String failure;
    private @Nullable Cancellable timer;
    private boolean sweeping;

    /** The size of Kubo's repository at the last sweep. Owned by the running sweep. */
    private long lastRepoBytes;

    /** What was released and Kubo has not collected yet. Owned by the running sweep. */
    private long uncollectedBytes;

    TrashUpkeep(Executors executors, LocalTrash trash, TrashReleases releases, NodeCopies copies) {
        this.trash = trash;
        this.releases = releases;
        this.copies = copies;
        lane = executors.lane("maintenance.trash", MAX_TASKS);
        workers = executors.workers("maintenance.trash.space", 1, MAX_TASKS);
        stuck = new LastingProblem("trash-stuck", INTERVAL.multipliedBy(4), executors);
    }

    /** Applies changed settings or services, and sweeps. */
    void reconfigure(int changedHighWaterPercent) {
        highWaterPercent = changedHighWaterPercent;
        lane.executeAlways(this::sweep);
    }

    /** Records the changes of the pin set soon. */
    void changed() {
        if (!updatePlanned.get() && updatePlanned.compareAndSet(false, true)) {
            lane.schedule(BATCH_DELAY, () -> {
                updatePlanned.set(false);
                update();
                if (timer == null && !sweeping) {
                    planSweep();
                }
            });
        }
    }

    @Override
    public void statusChanged(Cid cid, TrackerStatus status, String error, int attempts) {
        if (status == TrackerStatus.PIN_ERROR && !diskFull && trash.size() > 0 && PinErrors.isDiskFull(error)) {
            diskFull = true;
            lane.executeAlways(this::sweep);
        }
    }

    @Override
    public List<Problem> problems() {
        String cause = failure;
        return stuck.look(
                cause == null
                        ? null
                        : "the trash cannot record or release unpinned content, which keeps using space: " + cause
                                + "; it is retried every " + INTERVAL.toSeconds() + " s");
    }

    private boolean update() {
        try {
            if (trash.isAvailable()) {
                trash.update();
            }
            return true;
        } catch (RuntimeException e) {
            failed(e);
            return false;
        }
    }

    private void sweep() {
        if (sweeping || !trash.isAvailable()) {
            return;
        }
        Cancellable planned = timer;
        if (planned != null) {
            planned.cancel();
        }
        timer = null;
        boolean updated = update();
        if (trash.size() == 0) {
            failure = updated ? null : failure;
            planSweep();
            return;
        }
        sweeping = true;
        releases.expire()
                .thenCompose(expired -> workers.call("the trash is busy", this::bytesNeeded))
                .thenCompose(this::makeRoom)
                .whenComplete((released, error) -> lane.executeAlways(() -> {
                    sweeping = false;
                    if (error != null) {
                        failed(error);
                    } else if (updated) {
                        failure = null;
                    }
                    planSweep();
                }));
    }

    private CompletableFuture<Long> makeRoom(long bytes) {
        if (bytes == 0) {
            return CompletableFuture.completedFuture(0L);
        }
        AtomicLong needed = new AtomicLong(bytes);
        return releases.makeRoom(needed).thenApply(released -> {
            uncollectedBytes += bytes - needed.get();
            return uncollectedBytes;
        });
    }

    /** How much Kubo needs. Released content still counts there until its next garbage collection. */
    private long bytesNeeded() {
        boolean full = diskFull;
        diskFull = false;
        if (trash.size() == 0 || !copies.isExternal()) {
            return 0;
        }
        if (full) {
            return Long.MAX_VALUE;
        }
        RepoStat stat = copies.stat();
        if (stat.repoBytes() < lastRepoBytes) {
            uncollectedBytes = Math.max(0, uncollectedBytes - (lastRepoBytes - stat.repoBytes()));
        }
        lastRepoBytes = stat.repoBytes();
        if (stat.storageMaxBytes() <= 0) {
            return 0;
        }
        long excess = Math.max(0, stat.repoBytes() - stat.storageMaxBytes() / 100 * highWaterPercent);
        uncollectedBytes = excess == 0 ? 0 : uncollectedBytes;
        return Math.max(0, excess - uncollectedBytes);
    }

    private void planSweep() {
        if (trash.size() == 0 && failure == null) {
            return;
        }
        Duration delay = INTERVAL;
        try {
            TrashStore store = trash.store();
            for (TrashEntry oldest : failure == null ? store.oldest(1) : List.<TrashEntry>of()) {
                long left = trash.retention().toMillis() - (store.uptimeMillis() - oldest.uptimeMillis());
                delay = Duration.ofMillis(Math.max(MIN_INTERVAL.toMillis(), Math.min(left, INTERVAL.toMillis())));
            }
            store.saveClock();
        } catch (RuntimeException e) {
            failed(e);
        }
        timer = lane.schedule(delay, () -> {
            timer = null;
            sweep();
        });
    }

    private void failed(Throwable error) {
        failure = ClusterException.of(error).getMessage();
        LOG.debug("the upkeep of the trash is retried later", error);
    }

    @Override
    public void close() {
        workers.close();
        lane.close();
    }
}
