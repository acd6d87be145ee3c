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
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Backoff;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.blockstore.DamageRegistry;
import org.pinion.ipfsconnector.embedded.network.IpfsNetwork;
import org.pinion.ipfsconnector.embedded.pinstore.PinScan;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.internal.RecoveredBlocks;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.text.ReportTexts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs damage in the background: finds the pins of damaged blocks, notifies the pin tracker, and repairs a few pins
 * at a time, with exponential backoff. It does not rely on the tracker, which knows only the cluster's pins.
 * Thread-safe.
 */
public final class DamageJobs implements DamageRegistry.Listener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.ipfsconnector.embedded");
    private static final int MAX_REPAIRS = 8;
    /** A failed disk damages pins faster than the tracker takes them; the audit reports the rest one by one. */
    private static final int MAX_NOTIFICATIONS = 64;
    /** Damage that is found within this time shares one audit. */
    private static final Duration DEBOUNCE = Duration.ofMillis(100);

    private static final Backoff BACKOFF = new Backoff(DEBOUNCE.multipliedBy(2), Duration.ofMinutes(5));
    private static final Duration MIN_RELEASE_PAUSE = Duration.ofSeconds(5);
    private static final Duration TRACKER_TIMEOUT = Duration.ofSeconds(10);

    private final Supplier<@Nullable NodeRepo> repos;
    private final Part<PinTracker> tracker;
    private final Lane lane;
    private final Workers workers;
    private final Job audits;
    private final Job repairs;
    private final Job releases;
    private final Executors executors;
    private final Semaphore notifications = new Semaphore(MAX_NOTIFICATIONS);

    // the steps of each job since the damage last changed
    private final AtomicLong auditAttempts = new AtomicLong();
    private final AtomicLong repairAttempts = new AtomicLong();

    /** Whether the tracker may have missed a damaged pin. */
    private final AtomicBoolean trackerBehind = new AtomicBoolean();

    /** Whether a pass over the recovered blocks is due anyway. */
    private final AtomicBoolean releasing = new AtomicBoolean();

    // owned by the lane
    private final Set<Cid> repairing = new HashSet<>();
    private @Nullable Cid roundPosition;
    private boolean inRound;
    private boolean roundWanted;
    private @Nullable ClusterException repairFailure;

    /** The supplier returns null while the datastore is unavailable. */
    public DamageJobs(Supplier<@Nullable NodeRepo> repos, Parts parts, Executors executors) {
        this.repos = repos;
        tracker = parts.of(PinTracker.class);
        lane = executors.lane("ipfsconnector.embedded.repair", 1024);
        workers = executors.workers("ipfsconnector.embedded.repairs", MAX_REPAIRS, MAX_REPAIRS);
        audits = Job.define("ipfs.damage-audit", JobScope.EVERY_PEER, parts, executors)
                .debounce(DEBOUNCE)
                .build(this::auditStep);
        repairs = Job.define("ipfs.damage-repair", JobScope.EVERY_PEER, parts, executors)
                .on(lane)
                .debounce(DEBOUNCE)
                .build(this::repairStep);
        this.executors = executors;
        releases = Job.define("ipfs.recovered-blocks", JobScope.EVERY_PEER, parts, executors)
                .debounce(DEBOUNCE)
                .build(this::releaseStep);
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
            lane.execute(() -> {
                if (notifications.tryAcquire()) {
                    recover(root).whenComplete((notified, failure) -> notifications.release());
                } else {
                    trackerBehind.set(true);
                }
            });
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
        auditAttempts.set(0);
        repairAttempts.set(0);
        audits.wake();
        repairs.wake();
        if (!releasing.getAndSet(true)) {
            releases.wake();
        }
    }

    private @Nullable NodeRepo damagedRepo() {
        NodeRepo repo = repos.get();
        return repo != null && (repo.damage().exists() || repo.damage().isUnlocated()) ? repo : null;
    }

    /** The pins of recovered blocks may return at any time, so the passes go on, in a twentieth of the time. */
    private Next releaseStep(JobRun run) {
        releasing.set(false);
        NodeRepo repo = repos.get();
        if (repo == null
                || !(repo.datastore() instanceof RecoveredBlocks.Source source)
                || source.recovered().count() == 0) {
            return Next.IDLE;
        }

        releasing.set(true);
        long began = executors.nanoTime();
        new RecoveredBlockRelease(repo, source.recovered()).releasePinned();
        return Next.after(MIN_RELEASE_PAUSE.plusNanos(20 * (executors.nanoTime() - began)));
    }

    private Next auditStep(JobRun run) {
        NodeRepo repo = damagedRepo();
        if (repo == null) {
            return Next.IDLE;
        }
        long attempt = auditAttempts.incrementAndGet();
        try {
            audit(repo, attempt > 1);
        } catch (ClusterException failure) {
            // new damage must not wait for the runner's backoff
            run.partlyFailed(failure);
        }
        return Next.after(BACKOFF.after(attempt));
    }

    private Next repairStep(JobRun run) {
        ClusterException failure = repairFailure;
        repairFailure = null;
        NodeRepo repo = damagedRepo();
        if (repo == null) {
            run.progress("");
            return Next.IDLE;
        }
        if (failure != null) {
            run.partlyFailed(failure);
        }
        roundWanted = true;
        startRepairs(repo);
        run.progress("repairing " + ReportTexts.pins(repairing.size()));
        return Next.after(BACKOFF.after(repairAttempts.incrementAndGet()));
    }

    private void audit(NodeRepo repo, boolean rereads) {
        DamageRegistry damage = repo.damage();
        Blockstore blocks = repo.blocks();
        if (damage.isUnlocated()) {
            long generation = damage.generation();
            if ((!damage.isRecordUnreadable() && repo.health().locateDamage()) || walkAllPins(repo)) {
                damage.audited(generation);
            }
        }
        if (tracker.now() != null && trackerBehind.getAndSet(false)) {
            notifyTracker(damage);
        }
        damage.persist();
        if (rereads || damage.affectsNoPin()) {
            damage.forEachCorruptBlock(hash -> {
                if (Thread.currentThread().isInterrupted()) {
                    throw new CancellationException();
                }
                if (blocks.verify(hash) == null) {
                    blocks.dropIfUnneeded(hash);
                }
            });
        }
    }

    /** Returns false if a pin could not be listed or lacks its codec, because it may need a damaged block too. */
    private static boolean walkAllPins(NodeRepo repo) {
        AtomicBoolean decoded = new AtomicBoolean(true);
        boolean listed = repo.health().scanAll(new PinScan(repo.blocks(), cid -> {}), (root, result) -> {
            if (result.codecFault() != null) {
                decoded.set(false);
            }
        });
        return listed && decoded.get();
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
                workers.call(IpfsNetwork.BUSY, () -> {
                            repo.pinner().repairInBackground(next);
                            return null;
                        })
                        .whenComplete((none, failure) -> lane.executeAlways(() -> repairEnded(next, failure)));
            }
        }
    }

    private void repairEnded(Cid root, @Nullable Throwable failure) {
        repairing.remove(root);
        if (failure != null) {
            ClusterException cause = ClusterException.of(failure);
            if (cause.code() == ErrorCode.STORAGE || cause.code() == ErrorCode.INTERNAL) {
                repairFailure = cause;
            } else {
                // waiting for a holder is expected, and the problem ipfs-damaged reports it
                LOG.debug("repairing pin {} failed and will be retried: {}", root, cause.getMessage());
            }
        }
        NodeRepo repo = repos.get();
        if (repo != null) {
            startRepairs(repo);
        }
    }

    @Override
    public void close() {
        audits.close();
        repairs.close();
        releases.close();
        lane.close();
        workers.close();
    }
}
