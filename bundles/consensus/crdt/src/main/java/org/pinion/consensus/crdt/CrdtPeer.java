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
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.BlockExchange;
import org.pinion.libp2p.api.Topic;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.health.LastingProblem;
import org.pinion.spi.health.Problem;
import org.pinion.spi.observations.Figure;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The moving part: takes operations and announcements, and writes and merges on one lane, which owns all fields. */
final class CrdtPeer implements Walker.Target {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.crdt");
    private static final int MAX_UNSYNCED = 10_000;
    /** For one sync of all that is merged meanwhile; listeners hear of it that much later. */
    private static final Duration SYNC_DELAY = Duration.ofMillis(30);

    private static final Duration SYNC_AGAIN = Duration.ofSeconds(10);

    private final Lane lane;
    private final Complaints complaints;
    private final BlockExchange exchange;
    private final Announcer announcer;
    private final Walker walker;
    private final LocalWrites writes;
    private final MessageGate gate;
    private final ChangeFeed feed;
    private volatile Settings settings;
    private volatile boolean follower;
    private final LastingProblem late;
    /** Of {@link #replica}, for other threads. */
    private volatile @Nullable Heads shownHeads;

    private final LongAdder written = new LongAdder();
    private final LongAdder merged = new LongAdder();
    private final AtomicReference<@Nullable Compacting> compacting = new AtomicReference<>();
    private @Nullable Replica replica;
    private Cancellable rebroadcastTimer = () -> {};
    private Cancellable repairTimer = () -> {};

    /**
     * What a peer works with.
     *
     * @param lane writes, merges and decides
     * @param workers signs
     * @param topic where heads are announced
     * @param exchange fetches nodes and serves ours
     * @param downloads fetches many nodes at once
     * @param listeners who hears of changes, best read each time
     * @param answers tells callers that their pins are written
     * @param random for times
     * @param complaints where faults of others are logged
     * @param late tells that changes are missing for long
     */
    record Means(
            Lane lane,
            Workers workers,
            Topic topic,
            BlockExchange exchange,
            DagDownloads downloads,
            Supplier<List<PinsetListener>> listeners,
            Answers answers,
            RandomGenerator random,
            Complaints complaints,
            LastingProblem late) {}

    CrdtPeer(Means means, Settings settings) {
        this.settings = settings;
        lane = means.lane();
        complaints = means.complaints();
        late = means.late();
        feed = new ChangeFeed(means.listeners());
        exchange = means.exchange();
        announcer = new Announcer(lane, means.workers(), means.topic(), this::heads, means.random());
        gate = new MessageGate(complaints);
        walker = new Walker(lane, exchange, means.downloads(), this, complaints);
        writes = new LocalWrites(
                lane, this::replica, () -> this.settings, feed, means.answers(), this::announceWritten, complaints);
    }

    /** Whether changes of others are missing here for long. Any thread. */
    List<Problem> problems() {
        return late.look(
                walker.isBehind()
                        ? "changes of the pin set that other peers have are missing here, " + walker.lacking()
                                + " nodes of the CRDT are being fetched; see whether the peers reach each other"
                                + " (\"ipfs-cluster-ctl health graph\")"
                        : null);
    }

    /** How the DAG stands. Any thread. */
    List<Figure> figures() {
        Heads heads = shownHeads;
        return heads == null
                ? List.of()
                : List.of(
                        Figure.gauge("pinion_crdt_heads", "Heads of the CRDT's DAG", heads.size()),
                        Figure.gauge("pinion_crdt_height", "Height of the CRDT's DAG", heads.highest()),
                        Figure.gauge(
                                "pinion_crdt_missing_nodes",
                                "Nodes of the CRDT's DAG that others have and this peer fetches",
                                walker.lacking()),
                        deltas("here", written),
                        deltas("others", merged));
    }

    private static Figure deltas(String from, LongAdder count) {
        return Figure.counter(
                        "pinion_crdt_deltas",
                        "Groups of changes that became part of the pin set, by origin",
                        count.sum())
                .with("from", from);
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

    /** Starts the timers, or starts them anew with other settings. Any thread. */
    void configure(Settings newSettings, boolean isFollower) {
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
                walker.retry();
                scheduleRepair();
            });
        }
    }

    /** Another storage, or none. In the lane. */
    void use(@Nullable Replica newReplica) {
        lane.assertInside();
        feed.synced(List.of()); // a store that goes away syncs itself
        replica = newReplica;
        shownHeads = newReplica == null ? null : newReplica.heads();
        if (newReplica == null) {
            return;
        }
        deferUnpins(newReplica);
        adopt(newReplica);
        lookForMissing(newReplica);
        writes.flushIfDue();
        walker.restart();
        writes.storeCame();
        announcer.announceHeads();
    }

    /** A DAG that is marked as dirty is looked through, between other work. */
    private void lookForMissing(Replica here) {
        if (here != replica || !here.isDirty()) {
            return;
        }
        try {
            here.lookForMissing();
            if (!here.isDirty()) {
                LOG.info("the DAG was looked through: what is missing is fetched");
                walker.retry();
            }
            lane.execute(() -> lookForMissing(here));
        } catch (RejectedExecutionException closed) {
            LOG.debug("looking for missing nodes ends: {}", closed.getMessage());
        } catch (RuntimeException e) {
            LOG.error("could not look for missing nodes of the DAG, run \"state verify\": {}", e.toString());
        }
    }

    /** Imported pins become part of the DAG, between other work. */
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
            LOG.debug("adopting ends: {}", closed.getMessage());
        } catch (RuntimeException e) {
            LOG.error("could not put imported pins into the DAG: {}", e.toString());
        }
    }

    /** Queues an operation. Any thread. */
    CompletionStage<Void> submit(SetKey key, byte @Nullable [] value) {
        return writes.submit(key, value);
    }

    private void announceWritten(Replica.Written changes) {
        written.add(changes.nodes().size());
        changes.nodes().forEach(exchange::haveNewBlock);
        if (!follower) {
            announcer.announce(changes.nodes());
        }
    }

    /** Takes announced heads; too many at once are dropped, they are announced again. Any thread. */
    void received(PeerId author, List<Cid> heads) {
        if (!gate.enter(author)) {
            return;
        }
        boolean accepted = next(() -> {
            gate.left(author);
            announcer.seen(heads);
            walker.announced(author, heads);
        });
        if (!accepted) {
            gate.left(author);
        }
    }

    /** A peer subscribed the topic: it may know nothing, or what we miss. Any thread. */
    void joined() {
        next(() -> {
            announcer.newcomer();
            walker.retry();
        });
    }

    @Override
    public void merge(Replica here, DagNode node, boolean announced) {
        if (!here.unpins().isDeferring() && (!announced || !here.missing(node).isEmpty())) {
            deferUnpins(here);
        }
        changed(here.merge(node, announced).changes());
        merged.increment();
    }

    private void deferUnpins(Replica here) {
        here.unpins().begin(new CatchUpUnpins.Means(lane, () -> here == replica, here::isComplete, this::changed));
    }

    @Override
    public void changed(List<PinChange> changes) {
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
            LOG.debug("closing syncs: {}", e.getMessage());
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
            complaints.notWritten("merged pins", e);
            syncAfter(SYNC_AGAIN);
        }
    }

    /** The set as it is now, for another peer; null while there is no datastore. Any thread. */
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
     * Makes the stored history small, between other work. Any thread. Fails with {@code UNAVAILABLE} while that is under way.
     *
     * @param dryRun only count
     * @param tidy also take back elements that were replaced; every peer hears of that
     */
    CompletionStage<Compaction> compact(boolean dryRun, boolean tidy) {
        Compacting next = new Compacting(lane, this::replica, this::announceWritten, dryRun, tidy && !follower);
        Compacting before = compacting.getAndUpdate(old -> old == null || old.isDone() ? next : old);
        if (before != null && !before.isDone()) {
            return CompletableFuture.failedFuture(new ClusterException(
                    ErrorCode.UNAVAILABLE, "the history is being compacted already; wait for its end"));
        }
        return next.start();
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

    /** Writes what waits and ends. Blocks; not in the lane. */
    void close(Duration atMost) {
        writes.refuse();
        next(() -> {
            writes.finish();
            syncChanges();
            announcer.finish();
        });
        lane.close(atMost);
        writes.failWaiting();
    }
}
