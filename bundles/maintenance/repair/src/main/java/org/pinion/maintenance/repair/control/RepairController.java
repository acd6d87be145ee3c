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
package org.pinion.maintenance.repair.control;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.repair.common.RepairParts;
import org.pinion.maintenance.repair.common.RepairSettings;
import org.pinion.maintenance.repair.drain.DrainReport;
import org.pinion.maintenance.repair.drain.Drains;
import org.pinion.maintenance.repair.moves.MoveResult;
import org.pinion.maintenance.repair.moves.MoveScheduler;
import org.pinion.maintenance.repair.moves.PinNeed;
import org.pinion.maintenance.repair.peers.ClusterSnapshot;
import org.pinion.maintenance.repair.peers.ClusterWatch;
import org.pinion.maintenance.repair.peers.Departure;
import org.pinion.maintenance.repair.peers.PeerStates;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.config.ClusterConfig;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.placement.CopyState;
import org.pinion.spi.placement.MoveSource;
import org.pinion.spi.placement.ReplicaController;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the wanted copies with the actual ones. Every peer watches the members; the controlling peer scans the pin set when
 * they change, and otherwise looks only at the pins that change or fail. Any thread; the fields belong to the lane.
 */
public final class RepairController implements ReplicaController, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.maintenance.repair");
    private static final int MAX_QUEUED = 1024;
    private static final Duration MAX_TICK = Duration.ofSeconds(15);

    /** The interval of the ticks until this peer is ready, while a drain runs, and after an error. */
    private static final Duration SHORT_TICK = Duration.ofSeconds(1);

    private final RepairParts parts;
    private final PeerStates states;
    private final Supplier<RepairSettings> settings;
    private final Supplier<List<MoveSource>> sources;
    private final Lane lane;
    private final Workers workers;
    private final ClusterWatch watch;
    private final ScanTriggers triggers;
    private final MoveScheduler moves;
    private final Drains drains;
    private final FailedCopyPoll poll;
    private final FailureReporter reporter;
    private final Map<String, DrainReport.Amount> done = new TreeMap<>();
    private final Set<Cid> changedPins = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean rescan = new AtomicBoolean();
    private final AtomicBoolean woken = new AtomicBoolean();
    private final AtomicBoolean tickDue = new AtomicBoolean();

    /** The holders whose pins need no attention; null while this peer controls nothing. */
    private volatile @Nullable Set<PeerId> settledHolders;

    private volatile ControllerStatus status = ControllerStatus.INITIAL;
    private ClusterSnapshot cluster = ClusterSnapshot.EMPTY;
    private @Nullable MoveDispatcher dispatcher;
    private List<Object> placement = List.of();
    private Cancellable tickTimer = () -> {};
    private Cancellable workTimer = () -> {};
    private @Nullable Long polledNanos;

    /** Starts nothing before the first {@link #refresh}. */
    public RepairController(
            RepairParts parts,
            PeerStates states,
            Supplier<RepairSettings> settings,
            Supplier<List<MoveSource>> sources) {
        this.parts = parts;
        this.states = states;
        this.settings = settings;
        this.sources = sources;
        lane = parts.executors.lane("maintenance.repair", MAX_QUEUED);
        workers = parts.executors.workers("maintenance.repair.audit", 3, MAX_QUEUED);
        watch = new ClusterWatch(parts, states);
        triggers = new ScanTriggers(parts);
        moves = new MoveScheduler(parts, lane, settings, () -> cluster, this::moveEnded);
        drains = new Drains(parts, states, lane, workers, this::wake);
        reporter = new FailureReporter(parts, lane, this::controllingPeer);
        poll = new FailedCopyPoll(parts, lane, workers, new FailedCopyPoll.Listener() {
            @Override
            public void failed(PeerId peer, Map<Cid, CopyState> copies) {
                considerFailures(peer, copies);
            }

            @Override
            public void refused(PeerId peer) {
                watch.refusedBy(peer);
                refresh();
            }
        });
    }

    /** Looks at the members, the records and the settings now. */
    public void refresh() {
        if (tickDue.compareAndSet(false, true)) {
            lane.executeAlways(() -> {
                tickDue.set(false);
                tick();
            });
        }
    }

    private void tick() {
        tickTimer.cancel();
        Duration interval = SHORT_TICK;
        try {
            observe();
            ClusterConfig config = parts.config.now();
            if (config != null && !cluster.live().isEmpty() && !drains.isUnfinished()) {
                interval = Collections.min(List.of(config.settings().monitorPingInterval(), MAX_TICK));
            }
        } catch (ClusterException e) {
            LOG.debug("the peers are observed again soon: {}", e.getMessage());
        } finally {
            tickTimer = lane.schedule(interval, this::tick);
        }
        work();
    }

    private void observe() {
        ClusterSnapshot now = watch.observe(dispatcher == null ? Set.of() : dispatcher.holders, settings.get());
        boolean controlling = now.isControlledBy(parts.self);
        Map<PeerId, Departure> controlled = controlling ? now.leaving() : states.local();
        boolean active = controlling || (!controlled.isEmpty() && !now.live().isEmpty());
        drains.update(active ? controlled : Map.of(), now);
        ClusterSnapshot before = cluster;
        cluster = now;
        if (!active) {
            standDown();
            return;
        }
        if (dispatcher == null) {
            dispatcher = new MoveDispatcher(parts, moves, drains, () -> cluster);
            dispatcher.restart();
        }
        Set<PeerId> holders = dispatcher.holders;
        if (!triggers.needs(before, holders).equals(triggers.needs(now, holders))) {
            dispatcher.restart();
            polledNanos = null;
        }
        now.lost().stream()
                .filter(peer -> holders.contains(peer) && !before.lost().contains(peer))
                .forEach(peer -> parts.announce(
                        "repair.peer_lost", parts.name(peer) + " has been offline for the grace period"));
        List<Object> placementNow = triggers.placement(moves.view(), holders);
        if (!placementNow.equals(placement)) {
            placement = placementNow;
            dispatcher.scans.hurry();
            polledNanos = null;
        }
        drains.forgetRemoved();
    }

    private void standDown() {
        dispatcher = null;
        settledHolders = null;
        placement = List.of();
        polledNanos = null;
        changedPins.clear();
        poll.clear();
        moves.cancelAll();
    }

    @Override
    public void wake() {
        if (woken.compareAndSet(false, true)) {
            lane.executeAlways(() -> {
                woken.set(false);
                work();
            });
        }
    }

    private void work() {
        workTimer.cancel();
        MoveDispatcher active = dispatcher;
        Optional<Duration> delay = Optional.empty();
        try {
            if (active != null) {
                delay = dispatch(active);
            }
        } catch (RuntimeException e) {
            LOG.debug("the controller tries again soon: {}", e.toString());
            delay = Optional.of(SHORT_TICK);
        }
        publish();
        if (delay.filter(Duration::isZero).isPresent()) {
            wake();
        } else {
            delay.ifPresent(time -> workTimer = lane.schedule(time, this::work));
        }
    }

    private Optional<Duration> dispatch(MoveDispatcher active) {
        Set<PeerId> holders = active.holders;
        // Set before a scan begins, so that no change falls between the two.
        settledHolders = holders.stream().filter(cluster::isSettled).collect(Collectors.toUnmodifiableSet());
        if (rescan.getAndSet(false)) {
            active.scans.retry();
        }
        for (Cid cid : List.copyOf(changedPins)) {
            changedPins.remove(cid);
            parts.currentPin(cid).filter(PinNeed::isMovable).ifPresent(pin -> active.consider(pin, Map.of()));
        }
        boolean controlling = cluster.isControlledBy(parts.self);
        if (controlling && !active.isOutdated()) {
            pollFailures(active);
        }
        Optional<Duration> delay = active.advance(controlling ? sources.get() : List.of());
        if (!active.holders.equals(holders)) {
            // The majority depends on the holders, so it is decided again before any move starts.
            observe();
        }
        return delay;
    }

    /** Trackers notice lost pins every {@code pin_recover_interval}, so that is how often the holders are asked. */
    private void pollFailures(MoveDispatcher active) {
        long now = parts.executors.nanoTime();
        Duration interval = parts.config.get().settings().pinRecoverInterval();
        if (polledNanos == null || now - polledNanos >= interval.toNanos()) {
            // Without jitter, every poll could coincide with a holder's retry, which has the same interval.
            polledNanos = now + parts.executors.random().nextLong(1 + interval.toNanos() / 2);
            watch.deputy().ifPresent(deputy -> poll.request(List.of(deputy)));
            poll.request(active.holders.stream()
                    .filter(cluster.online()::contains)
                    .sorted()
                    .toList());
        }
        poll.advance(active.isIdle());
    }

    private void considerFailures(PeerId peer, Map<Cid, CopyState> copies) {
        MoveDispatcher active = dispatcher;
        try {
            if (active != null) {
                copies.forEach((cid, state) -> parts.currentPin(cid)
                        .filter(pin -> pin.allocations().contains(peer))
                        .ifPresent(pin -> active.consider(pin, Map.of(peer, state))));
            }
        } catch (ClusterException e) {
            LOG.debug("the failed pins of {} wait for the next poll: {}", peer, e.getMessage());
        }
        wake();
    }

    private void moveEnded(MoveResult result) {
        boolean emptied = drains.moved(result);
        if (result.progressed()) {
            done.put(
                    result.reason(),
                    done.getOrDefault(result.reason(), DrainReport.Amount.NONE)
                            .plus(1, result.bytes() * result.copied()));
        }
        if (dispatcher != null) {
            if (emptied) {
                dispatcher.scans.hurry();
            } else if (result.progressed()) {
                dispatcher.scans.progressed();
            }
            if (!result.settled()) {
                dispatcher.scans.retry();
            }
        }
        wake();
    }

    private void publish() {
        MoveDispatcher active = dispatcher;
        status = new ControllerStatus(
                cluster,
                watch.graceLeft(),
                active == null ? Set.of() : active.holders,
                active != null && active.isOutdated(),
                moves.size(),
                moves.bytesInFlight(),
                active == null ? Map.of() : active.waiting(),
                active == null ? 0 : active.lacking,
                active == null ? 0 : active.unplaceable,
                active == null ? "" : active.example,
                drains.reports(),
                new TreeMap<>(done));
    }

    /** Notes a change of the pin set. It costs a few comparisons unless the pin needs attention. Never blocks. */
    public void pinned(Pin pin) {
        Set<PeerId> settled = settledHolders;
        if (settled == null) {
            return;
        }
        if (drains.pinned(pin) && rescan.compareAndSet(false, true)) {
            wake();
        }
        int size = pin.allocations().size();
        if (PinNeed.isMovable(pin)
                && (size < PinNeed.min(pin) || size > PinNeed.max(pin) || !settled.containsAll(pin.allocations()))) {
            if (changedPins.size() < WorkQueue.MAX_QUEUED) {
                changedPins.add(pin.cid());
            } else {
                rescan.set(true);
            }
            wake();
        }
    }

    /** Scans the pin set again, because its component was replaced. */
    public void rescan() {
        rescan.set(true);
        wake();
    }

    /** Notes that a copy on this peer has failed. Never blocks. */
    public void failedHere(Cid cid, CopyState state) {
        reporter.failed(cid, state);
    }

    /** Takes the report of a holder. */
    public void failedAt(PeerId peer, Map<Cid, CopyState> copies) {
        lane.execute(() -> considerFailures(peer, copies));
    }

    /** The latest status. */
    public ControllerStatus status() {
        return status;
    }

    /** Whether a peer is still safe to remove, which a write can have changed since the latest status. */
    public boolean isSafe(PeerId peer) {
        return drains.isSafe(peer);
    }

    @Override
    public Optional<PeerId> controllingPeer() {
        return Optional.ofNullable(status.cluster().controller());
    }

    @Override
    public Optional<String> holdReason() {
        return Optional.of(status.holdReason(parts)).filter(reason -> !reason.isEmpty());
    }

    @Override
    public int movesInFlight() {
        return status.moves();
    }

    @Override
    public boolean isLeaving(PeerId peer) {
        return states.of(peer) != null;
    }

    @Override
    public boolean isRetired(PeerId peer) {
        Departure state = states.of(peer);
        return state != null && state.retired();
    }

    @Override
    public boolean wasRemoved(PeerId peer) {
        return states.wasRemoved(peer);
    }

    @Override
    public void close() {
        workers.close();
        lane.close();
    }
}
