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
package org.pinion.consensus.crdt;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.common.Answers;
import org.pinion.consensus.common.ChangeFeed;
import org.pinion.consensus.common.PinChange;
import org.pinion.consensus.crdt.compaction.CompactionTask;
import org.pinion.consensus.crdt.compaction.DagCompaction;
import org.pinion.consensus.crdt.dag.DagNode;
import org.pinion.consensus.crdt.dag.SetKey;
import org.pinion.consensus.crdt.gossip.AnnouncementLimiter;
import org.pinion.consensus.crdt.gossip.HeadsAnnouncer;
import org.pinion.consensus.crdt.replica.PinOperation;
import org.pinion.consensus.crdt.replica.RemoteChanges;
import org.pinion.consensus.crdt.replica.Replica;
import org.pinion.consensus.crdt.replica.SnapshotMerge;
import org.pinion.consensus.crdt.store.DagHeads;
import org.pinion.consensus.crdt.store.SnapshotRows;
import org.pinion.consensus.crdt.support.CrdtSettings;
import org.pinion.consensus.crdt.support.FaultLog;
import org.pinion.consensus.crdt.sync.DagFetcher;
import org.pinion.consensus.crdt.sync.MergeTarget;
import org.pinion.consensus.crdt.sync.PostponedHeads;
import org.pinion.consensus.crdt.transport.DagStreamClient;
import org.pinion.consensus.crdt.writes.LocalWrites;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.BlockExchange;
import org.pinion.libp2p.api.Topic;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.InlinePermit;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.observations.Figure;
import org.pinion.toolkit.internal.MemberAgreement;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Coordinates replication: accepts local operations and remote announcements, and performs all writes and merges on one
 * lane, which owns the mutable fields.
 */
final class CrdtPeer implements MergeTarget {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.crdt");
    private static final int MAX_UNSYNCED = 10_000;
    /** Merges within this delay share one fsync. Listeners are notified only after it. */
    private static final Duration SYNC_DELAY = Duration.ofMillis(30);

    private static final Duration SYNC_AGAIN = Duration.ofSeconds(10);

    private final Lane lane;
    private final FaultLog faults;
    private final BlockExchange exchange;
    private final HeadsAnnouncer announcer;
    private final DagFetcher fetcher;
    private final PostponedHeads announcements;
    private final LocalWrites writes;
    private final AnnouncementLimiter limiter;
    private final RetractionTask retractions;
    private final ChangeFeed feed;
    private final TrustPolicy trust;
    private final Supplier<@Nullable MemberAgreement> agreement;
    private volatile CrdtSettings settings;
    private volatile boolean follower;
    private final LastingProblem lagProblem;
    /** The heads of {@link #replica}, published for other threads. */
    private volatile @Nullable DagHeads shownHeads;

    private final LongAdder written = new LongAdder();
    private final LongAdder merged = new LongAdder();
    private final AtomicReference<@Nullable CompactionTask> compacting = new AtomicReference<>();
    private volatile @Nullable Replica replica;
    private volatile @Nullable RemoteChanges remote;
    private Cancellable rebroadcastTimer = () -> {};
    private Cancellable repairTimer = () -> {};

    /**
     * The collaborators of a peer.
     *
     * @param lane runs all writes and merges
     * @param workers signs announcements
     * @param topic the topic on which heads are announced
     * @param exchange fetches single nodes and serves local ones
     * @param downloads fetches streams of nodes and snapshots
     * @param listeners supplies the current listeners for changes of the pin set
     * @param answers completes the futures of callers
     * @param random the source of jitter
     * @param faults logs recurring faults
     * @param late reports a problem when this peer lags behind for long
     * @param trust the trusted peers
     * @param agreement supplies that service, or null while it is absent
     */
    record Context(
            Lane lane,
            Workers workers,
            Topic topic,
            BlockExchange exchange,
            DagStreamClient downloads,
            Supplier<List<PinsetListener>> listeners,
            Answers answers,
            RandomGenerator random,
            FaultLog faults,
            LastingProblem late,
            TrustPolicy trust,
            Supplier<@Nullable MemberAgreement> agreement) {}

    CrdtPeer(Context context, CrdtSettings settings) {
        this.settings = settings;
        lane = context.lane();
        faults = context.faults();
        lagProblem = context.late();
        trust = context.trust();
        agreement = context.agreement();
        feed = new ChangeFeed(context.listeners());
        exchange = context.exchange();
        announcer = new HeadsAnnouncer(lane, context.workers(), context.topic(), this::heads, context.random());
        limiter = new AnnouncementLimiter(faults);
        retractions = new RetractionTask(lane, this, () -> !follower, faults);
        fetcher = new DagFetcher(lane, exchange, context.downloads(), this, faults);
        announcements = new PostponedHeads(lane, this::admits, fetcher::announced);
        writes = new LocalWrites(
                lane, this::replica, () -> this.settings, feed, context.answers(), this::announceWritten, faults);
    }

    /** Reports a problem if this peer has lagged behind the others for long. Thread-safe. */
    List<Problem> problems() {
        return lagProblem.look(
                fetcher.isBehind()
                        ? "this peer's pin set is behind the other peers: " + fetcher.missingCount()
                                + " CRDT nodes are being fetched; check that the peers can reach each other"
                                + " (\"ipfs-cluster-ctl health graph\")"
                        : null);
    }

    /** Returns the metrics of the DAG. Thread-safe. */
    List<Figure> figures() {
        DagHeads heads = shownHeads;
        return heads == null ? List.of() : CrdtFigures.of(heads, fetcher.missingCount(), written, merged);
    }

    private List<Cid> heads() {
        Replica here = replica;
        return here == null || follower ? List.of() : here.heads().cids();
    }

    @Override
    public @Nullable Replica replica() {
        return replica;
    }

    @Override
    public Duration retryAfter() {
        return settings.rebroadcastInterval();
    }

    /** Starts the timers, or restarts them with new settings. Thread-safe. */
    void configure(CrdtSettings newSettings, boolean isFollower) {
        settings = newSettings;
        follower = isFollower;
        lane.execute(() -> {
            rebroadcastTimer.cancel();
            repairTimer.cancel();
            scheduleRebroadcast();
            scheduleRepair();
            writes.flushIfDue();
        });
    }

    private void scheduleRebroadcast() {
        rebroadcastTimer = lane.schedule(announcer.jittered(settings.rebroadcastInterval()), () -> {
            announcer.rebroadcast();
            scheduleRebroadcast();
        });
    }

    private void scheduleRepair() {
        if (!settings.repairInterval().isZero()) {
            repairTimer = lane.schedule(settings.repairInterval(), () -> {
                fetcher.retry();
                scheduleRepair();
            });
        }
    }

    /** Switches to another replica, or to none. Call it on the lane. */
    void use(@Nullable Replica newReplica) {
        lane.assertInside();
        feed.synced(List.of()); // A datastore fsyncs when it is closed, and so does a swap that stops the engine.
        // It defers unpins before other threads can take the replica for caught up.
        remote = newReplica == null
                ? null
                : new RemoteChanges(
                        newReplica,
                        new RemoteChanges.Context(
                                lane, () -> newReplica == replica, trust, agreement, this::changed, this::restored));
        replica = newReplica;
        shownHeads = newReplica == null ? null : newReplica.heads();
        if (newReplica == null) {
            return;
        }
        adopt(newReplica);
        scanForMissing(newReplica);
        writes.flushIfDue();
        retractions.scheduleIfPending();
        fetcher.restart();
        writes.storeAvailable();
        announcer.announceHeads();
    }

    /** Scans a DAG that is marked dirty for missing nodes, one page per task. */
    private void scanForMissing(Replica here) {
        if (here != replica || !here.isDirty()) {
            return;
        }
        try {
            here.scanForMissing();
            if (!here.isDirty()) {
                LOG.info("finished scanning the DAG; fetching the missing nodes");
                fetcher.retry();
            }
            lane.execute(() -> scanForMissing(here));
        } catch (RejectedExecutionException closed) {
            LOG.debug("stopped scanning for missing nodes: {}", closed.getMessage());
        } catch (RuntimeException e) {
            LOG.error("could not scan the DAG for missing nodes, run \"state verify\": {}", e.toString());
        }
    }

    /** Adds imported pins to the DAG, one node per task. */
    private void adopt(Replica here) {
        if (here != replica || !here.hasPinsToAdopt()) {
            return;
        }
        try {
            Replica.Written written = here.adopt();
            if (!here.hasPinsToAdopt()) {
                LOG.info("imported pins are in the DAG now");
            }
            announceWritten(written);
            lane.execute(() -> adopt(here));
        } catch (RejectedExecutionException closed) {
            LOG.debug("stopped adding imported pins to the DAG: {}", closed.getMessage());
        } catch (RuntimeException e) {
            LOG.error("could not put imported pins into the DAG: {}", e.toString());
        }
    }

    /** Queues an operation. Thread-safe. */
    CompletionStage<Void> submit(SetKey key, byte @Nullable [] value) {
        return writes.submit(key, value);
    }

    /** Queues a conditional operation, and completes with its outcome. Thread-safe. */
    CompletionStage<Boolean> submit(PinOperation operation, InlinePermit permit) {
        return writes.submit(operation, permit).thenApply(done -> operation.isAccepted());
    }

    /** Writes and announces the open batch. Thread-safe. */
    void flush() {
        lane.executeAlways(writes::flushNow);
    }

    private void announceWritten(Replica.Written changes) {
        written.add(changes.nodes().size());
        changes.nodes().forEach(exchange::haveNewBlock);
        if (!follower) {
            announcer.announce(changes.nodes());
        }
    }

    /** Accepts announced heads. Under overload they are dropped, and arrive with a later rebroadcast. Thread-safe. */
    void received(PeerId author, List<Cid> heads) {
        if (!limiter.tryAcquire(author)) {
            return;
        }
        boolean accepted = next(() -> {
            limiter.release(author);
            announcer.seen(heads);
            announcements.announced(author, heads);
        });
        if (!accepted) {
            limiter.release(author);
        }
    }

    private boolean admits(PeerId author) {
        RemoteChanges current = remote;
        return trust.isTrusted(author) && (current == null || current.admits(author));
    }

    /** Handles a peer that subscribed to the topic: it may need our heads, or have nodes that we lack. Thread-safe. */
    void joined() {
        next(() -> {
            announcer.peerJoined();
            fetcher.retry();
        });
    }

    @Override
    public void merge(DagNode node, @Nullable PeerId announcer) {
        changed(Objects.requireNonNull(remote).merge(node, announcer));
        retractions.scheduleIfPending();
        merged.increment();
    }

    @Override
    public SnapshotMerge mergeSnapshot(PeerId source) {
        return Objects.requireNonNull(remote).mergeSnapshot(source);
    }

    /** Returns what merges the changes of other peers, or null while there is no datastore. Thread-safe. */
    @Nullable
    RemoteChanges remote() {
        return remote;
    }

    private void restored(Replica.Written pins) {
        feed.synced(pins.changes());
        announceWritten(pins);
    }

    @Override
    public void changed(List<PinChange> changes) {
        notifyAfterSync(changes);
        writes.flushIfDue(); // A merge may have logged removals.
    }

    private void notifyAfterSync(List<PinChange> changes) {
        if (changes.isEmpty()) {
            return;
        }
        boolean first = feed.unsynced() == 0;
        feed.later(changes);
        if (feed.unsynced() > MAX_UNSYNCED) {
            syncChanges();
        } else if (first) {
            syncAfter(SYNC_DELAY);
        }
    }

    private void syncAfter(Duration delay) {
        try {
            lane.schedule(delay, this::syncChanges);
        } catch (RejectedExecutionException e) {
            LOG.debug("fsync is left to the shutdown: {}", e.getMessage());
        }
    }

    private void syncChanges() {
        Replica here = replica;
        if (here == null || feed.unsynced() == 0) {
            return;
        }
        try {
            here.sync();
            feed.synced(List.of());
        } catch (RuntimeException e) {
            faults.writeFailed("merged pins", e);
            syncAfter(SYNC_AGAIN);
        }
    }

    /** Opens a snapshot for another peer; the result is null while there is no datastore. Thread-safe. */
    CompletableFuture<@Nullable SnapshotRows> snapshot() {
        CompletableFuture<@Nullable SnapshotRows> opened = new CompletableFuture<>();
        lane.execute(() -> {
            Replica here = replica;
            try {
                SnapshotRows rows = here == null ? null : here.snapshot();
                if (!opened.complete(rows) && rows != null) {
                    rows.close();
                }
            } catch (RuntimeException e) {
                opened.completeExceptionally(e);
            }
        });
        return opened;
    }

    /**
     * Compacts the history in the background. Fails with {@code UNAVAILABLE} while another compaction runs.
     * Thread-safe.
     *
     * @param dryRun whether to count only
     * @param tombstoneSuperseded whether to tombstone superseded elements too; those tombstones are replicated to every peer
     */
    CompletionStage<DagCompaction> compact(boolean dryRun, boolean tombstoneSuperseded) {
        return newCompaction(dryRun, tombstoneSuperseded).start();
    }

    /** Compacts the nodes up to a height in the background. Thread-safe. */
    CompactionTask compactUpTo(long height) {
        CompactionTask task = newCompaction(false, true);
        task.startUpTo(height);
        return task;
    }

    /** Returns the height of the DAG, or -1 while this peer is catching up. Thread-safe; blocks on the disk. */
    long settledHeight() {
        Replica here = replica;
        return here == null || fetcher.isBehind() || here.isDirty() || here.hasPinsToAdopt()
                ? -1
                : here.heads().highest();
    }

    private CompactionTask newCompaction(boolean dryRun, boolean tombstoneSuperseded) {
        CompactionTask next = new CompactionTask(
                lane, this::replica, this::announceWritten, dryRun, tombstoneSuperseded && !follower);
        CompactionTask before = compacting.getAndUpdate(old -> old == null || old.isDone() ? next : old);
        if (before != null && !before.isDone()) {
            next.stop("a compaction is already running; wait until it has finished");
        }
        return next;
    }

    private boolean next(Runnable task) {
        try {
            lane.execute(task);
            return true;
        } catch (RejectedExecutionException e) {
            LOG.debug("task dropped: {}", e.getMessage());
            return false;
        }
    }

    /** Flushes pending writes and stops. It blocks, so it must not be called on the lane. */
    void close(Duration timeout) {
        writes.stopAccepting();
        next(() -> {
            writes.finish();
            syncChanges();
            announcer.finish();
        });
        lane.close(timeout);
        writes.failWaiting();
    }
}
