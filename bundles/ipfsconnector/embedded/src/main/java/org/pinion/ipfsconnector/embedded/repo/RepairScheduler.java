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
package org.pinion.ipfsconnector.embedded.repo;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.blockstore.DamageRegistry;
import org.pinion.ipfsconnector.embedded.network.IpfsNetwork;
import org.pinion.ipfsconnector.embedded.pinstore.PinScan;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.part.Part;
import org.pinion.spi.pintracker.PinTracker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs damage in the background: finds the pins of damaged blocks, notifies the pin tracker, and repairs a few pins
 * at a time, with exponential backoff. It does not rely on the tracker, which knows only the cluster's pins.
 * Thread-safe.
 */
public final class RepairScheduler implements DamageRegistry.Listener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.ipfsconnector.embedded");
    private static final int MAX_REPAIRS = 8;
    /** Damage that is found within this time shares one audit. */
    private static final Duration FIRST_DELAY = Duration.ofMillis(100);

    private static final Duration LONGEST_DELAY = Duration.ofMinutes(5);
    private static final Duration TRACKER_TIMEOUT = Duration.ofSeconds(10);

    private final Supplier<@Nullable NodeRepo> repos;
    private final Part<PinTracker> tracker;
    private final Lane lane;
    private final Workers workers;
    private final AtomicBoolean woken = new AtomicBoolean();
    /** Whether the tracker may have missed a damaged pin. */
    private final AtomicBoolean trackerBehind = new AtomicBoolean();

    // owned by the lane
    private final Set<Cid> repairing = new HashSet<>();
    private @Nullable Cid roundPosition;
    private boolean inRound;
    private boolean roundWanted;
    private boolean auditing;
    private boolean auditWanted;
    private Duration delay = FIRST_DELAY;
    private @Nullable Cancellable timer;

    /** The supplier returns null while the datastore is unavailable. */
    public RepairScheduler(Supplier<@Nullable NodeRepo> repos, Part<PinTracker> tracker, Executors executors) {
        this.repos = repos;
        this.tracker = tracker;
        lane = executors.lane("ipfsconnector.embedded.repair", 1024);
        workers = executors.workers("ipfsconnector.embedded.repairs", MAX_REPAIRS + 1, MAX_REPAIRS + 1);
    }

    /** Resumes the repairs of a repository that was just opened. */
    public void resume() {
        trackerBehind.set(true);
        wake();
    }

    @Override
    public void blockChanged() {
        wake();
    }

    @Override
    public void pinChanged(Cid root) {
        try {
            lane.execute(() -> recover(root));
        } catch (RejectedExecutionException full) {
            trackerBehind.set(true);
        }
        wake();
    }

    private CompletableFuture<Boolean> recover(Cid root) {
        return tracker.call(current -> current.recover(root))
                .handle((status, failure) -> {
                    // the tracker may refuse a pin that the cluster does not know, and that is final
                    boolean missed =
                            failure != null && ClusterException.of(failure).code() != ErrorCode.NOT_FOUND;
                    if (missed) {
                        trackerBehind.set(true);
                    }
                    return !missed;
                })
                .toCompletableFuture();
    }

    private void wake() {
        if (!woken.getAndSet(true)) {
            lane.executeAlways(() -> {
                delay = FIRST_DELAY;
                schedule();
            });
        }
    }

    private void schedule() {
        if (timer != null) {
            timer.cancel();
        }
        timer = lane.schedule(delay, this::tick);
    }

    private void tick() {
        timer = null;
        boolean isRetry = !woken.getAndSet(false);
        NodeRepo repo = repos.get();
        if (repo == null || !(repo.damage().exists() || repo.damage().isUnlocated())) {
            return;
        }
        Duration twice = delay.multipliedBy(2);
        delay = twice.compareTo(LONGEST_DELAY) < 0 ? twice : LONGEST_DELAY;
        schedule();
        startAudit(repo, isRetry);
        roundWanted = true;
        startRepairs(repo);
    }

    private void startAudit(NodeRepo repo, boolean rereads) {
        auditWanted = auditing;
        if (auditing) {
            return;
        }
        auditing = true;
        run("checking damaged blocks", () -> audit(repo, rereads), () -> {
            auditing = false;
            NodeRepo current = repos.get();
            if (auditWanted && current != null) {
                startAudit(current, false);
            }
        });
    }

    /** Runs on a worker thread. */
    private void audit(NodeRepo repo, boolean rereads) {
        DamageRegistry damage = repo.damage();
        Blockstore blocks = repo.blocks();
        if (damage.isUnlocated()) {
            long generation = damage.generation();
            // a pin that cannot be listed, or whose codec is missing, may need the block too
            AtomicBoolean decoded = new AtomicBoolean(true);
            boolean listed = repo.health().scanAll(new PinScan(blocks, cid -> {}), (root, result) -> {
                if (result.codecFault() != null) {
                    decoded.set(false);
                }
            });
            if (listed && decoded.get()) {
                damage.audited(generation);
            }
        }
        if (tracker.now() != null && trackerBehind.getAndSet(false)) {
            notifyTracker(damage);
        }
        damage.persist();
        if (rereads || damage.affectsNoPin()) {
            damage.forEachBlock(hash -> {
                if (Thread.currentThread().isInterrupted()) {
                    throw new CancellationException();
                }
                if (blocks.verify(hash) == null) {
                    blocks.dropIfUnneeded(hash);
                }
            });
        }
    }

    private void notifyTracker(DamageRegistry damage) {
        for (Cid root = damage.pinAfter(null); root != null; root = damage.pinAfter(root)) {
            boolean notified = recover(root)
                    .completeOnTimeout(false, TRACKER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
            if (!notified || Thread.currentThread().isInterrupted()) {
                trackerBehind.set(true);
                return;
            }
        }
    }

    /** A round tries every damaged pin once, so that pins which nobody can supply do not starve the others. */
    private void startRepairs(NodeRepo repo) {
        while (repairing.size() < MAX_REPAIRS && (inRound || roundWanted)) {
            if (!inRound) {
                roundWanted = false;
            }
            Cid next = repo.damage().pinAfter(roundPosition);
            roundPosition = next;
            inRound = next != null;
            if (next != null && repairing.add(next)) {
                run("repairing pin " + next, () -> repo.pinner().repairInBackground(next), () -> {
                    repairing.remove(next);
                    NodeRepo current = repos.get();
                    if (current != null) {
                        startRepairs(current);
                    }
                });
            }
        }
    }

    private void run(String what, Runnable task, Runnable afterwards) {
        workers.call(IpfsNetwork.BUSY, () -> {
                    task.run();
                    return null;
                })
                .whenComplete((none, failure) -> {
                    if (failure != null) {
                        LOG.debug("{} failed and will be retried: {}", what, failure.getMessage());
                    }
                    lane.executeAlways(afterwards);
                });
    }

    @Override
    public void close() {
        lane.close();
        workers.close();
    }
}
