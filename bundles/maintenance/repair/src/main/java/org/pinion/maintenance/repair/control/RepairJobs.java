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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Backoff;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.repair.common.RepairParts;
import org.pinion.maintenance.repair.common.RepairSettings;
import org.pinion.maintenance.repair.drain.DrainReport;
import org.pinion.maintenance.repair.drain.Drains;
import org.pinion.maintenance.repair.moves.MoveResult;
import org.pinion.maintenance.repair.moves.MovesJob;
import org.pinion.maintenance.repair.moves.PinNeed;
import org.pinion.maintenance.repair.peers.ClusterSnapshot;
import org.pinion.maintenance.repair.peers.ClusterWatch;
import org.pinion.maintenance.repair.peers.Departure;
import org.pinion.maintenance.repair.peers.PeerStates;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.placement.CopyState;
import org.pinion.spi.placement.MoveSource;
import org.pinion.spi.placement.ReplicaController;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;

/**
 * Compares the wanted copies with the actual ones. Every peer watches the members; the controlling peer counts the groups of pins when
 * they change, and otherwise looks only at the pins that change or fail. Any thread; the fields belong to the lane.
 */
public final class RepairJobs implements ReplicaController, AutoCloseable {
    private static final int MAX_QUEUED = 1024;
    private static final Next MAX_TICK = Next.after(Duration.ofSeconds(15));
    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(5));

    /** The interval of the ticks until this peer is ready, while a drain runs, and while a loss is unconfirmed. */
    private static final Next SHORT_TICK = Next.after(Duration.ofSeconds(1));

    private final RepairParts parts;
    private final PeerStates states;
    private final Supplier<RepairSettings> settings;
    private final List<MoveSource> sources;
    private final Lane lane;
    private final Job peers;
    private final Job control;
    private final Job localDrains;
    private final ClusterWatch watch;
    private final ScanTriggers triggers;
    private final MovesJob moves;
    private final Drains drains;
    private final FailurePollJob poll;
    private final FailureReportJob reporter;
    private final Map<String, DrainReport.Amount> done = new TreeMap<>();
    private final Set<Cid> changedPins = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean rescan = new AtomicBoolean();
    private final Queue<HolderReport> reports = new LinkedBlockingQueue<>(MAX_QUEUED);

    /** The holders whose pins need no attention; null while this peer controls nothing. */
    private volatile @Nullable Set<PeerId> settledHolders;

    private volatile ControllerStatus status = ControllerStatus.INITIAL;
    private volatile boolean idle;
    private ClusterSnapshot cluster = ClusterSnapshot.EMPTY;
    private @Nullable MoveDispatcher dispatcher;
    private List<Object> placement = List.of();
    private boolean placementDue;
    private boolean pollDue;

    private record HolderReport(PeerId holder, Map<Cid, CopyState> copies) {}

    /**
     * Observes nothing before the first {@link #reconsider}.
     *
     * @param trackSources returns a list that follows the sources, and calls its argument when they change
     */
    public RepairJobs(
            RepairParts parts,
            PeerStates states,
            Supplier<RepairSettings> settings,
            Function<Runnable, List<MoveSource>> trackSources) {
        this.parts = parts;
        this.states = states;
        this.settings = settings;
        lane = parts.executors.lane("maintenance.repair", MAX_QUEUED);
        watch = new ClusterWatch(parts, states);
        triggers = new ScanTriggers(parts);
        moves = new MovesJob(parts, lane, settings, () -> cluster, this::wake, this::moveEnded);
        drains = new Drains(parts, states, lane, this::wake);
        peers = parts.job("repair.peers", JobScope.EVERY_PEER)
                .on(lane)
                .backoff(BACKOFF)
                .build(run -> tick());
        control = parts.job("repair.control", JobScope.ONE_PEER)
                .on(lane)
                .backoff(BACKOFF)
                .needs(parts.state, parts.groups, parts.store, parts.placement, parts.mover)
                // Without a quorum a controller still has to report why moves are held.
                .withoutConsensus()
                .prefer(watch.preference())
                .onAssignment(peers::retryNow)
                .build(this::work);
        // Without cluster records, only the peer that removes another knows of its drain.
        localDrains = parts.job("repair.local-drains", JobScope.EVERY_PEER)
                .on(lane)
                .backoff(BACKOFF)
                .build(run -> cluster.isControlledBy(parts.self) ? Next.IDLE : work(run));
        poll = new FailurePollJob(parts, this, watch);
        reporter = new FailureReportJob(parts, this);
        sources = trackSources.apply(this::wake);
    }

    /** Looks at the members soon. */
    public void refresh() {
        peers.wake();
    }

    /** Applies changed records or settings now, which may also change the controlling peer. */
    public void reconsider() {
        peers.retryNow();
        control.retryNow();
    }

    private Next tick() {
        wake();
        observe();
        publish();
        ClusterConfig config = parts.config.now();
        return config == null || cluster.live().isEmpty() || drains.isUnfinished() || watch.awaitsPings()
                ? SHORT_TICK
                : Next.after(config.settings().monitorPingInterval()).orSooner(MAX_TICK);
    }

    private void observe() {
        PeerId first = control.candidates().stream().findFirst().orElse(null);
        ClusterSnapshot now = watch.observe(first, dispatcher == null ? Set.of() : dispatcher.holders, settings.get());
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
            pollDue = true;
        }
        now.lost().stream()
                .filter(peer -> holders.contains(peer) && !before.lost().contains(peer))
                .forEach(peer -> parts.announce(
                        "repair.peer_lost", parts.name(peer) + " has been offline for the grace period"));
        placementDue = true;
        drains.forgetRemoved();
    }

    private void standDown() {
        dispatcher = null;
        settledHolders = null;
        placement = List.of();
        changedPins.clear();
        reports.clear();
        moves.cancelAll();
    }

    @Override
    public void wake() {
        control.wake();
        if (!states.local().isEmpty() || localDrains.failure().isPresent()) {
            localDrains.wake();
        }
    }

    private Next work(JobRun run) {
        // A peer that cannot observe the others has to hand over too.
        peers.failure().ifPresent(cause -> run.partlyFailed(new ClusterException(ErrorCode.UNAVAILABLE, cause)));
        try {
            return dispatcher == null ? Next.IDLE : dispatch(run, dispatcher);
        } finally {
            publish();
        }
    }

    private Next dispatch(JobRun run, MoveDispatcher active) {
        Set<PeerId> holders = active.holders;
        List<Object> placementNow = placementDue ? triggers.placement(moves.view(), holders) : placement;
        placementDue = false;
        if (!placementNow.equals(placement)) {
            placement = placementNow;
            active.scans.hurry();
            pollDue = true;
        }
        // Set before a scan begins, so that no change falls between the two.
        settledHolders = holders.stream().filter(cluster::isSettled).collect(Collectors.toUnmodifiableSet());
        if (rescan.getAndSet(false)) {
            active.scans.retry();
        }
        for (Cid cid : List.copyOf(changedPins)) {
            // A move changes its own pin, which is therefore looked at afterwards.
            if (!moves.contains(cid)) {
                changedPins.remove(cid);
                parts.currentPin(cid).filter(PinNeed::isMovable).ifPresent(pin -> active.consider(pin, Map.of()));
            }
        }
        for (int left = reports.size(); left > 0; left--) {
            HolderReport report = reports.remove();
            report.copies.forEach((cid, state) -> parts.currentPin(cid)
                    .filter(pin -> pin.allocations().contains(report.holder))
                    .ifPresent(pin -> active.consider(pin, Map.of(report.holder, state))));
        }
        Next next = active.advance(run, cluster.isControlledBy(parts.self) ? sources : List.of());
        if (!active.holders.equals(holders)) {
            // The majority depends on the holders, so it is decided again before any move starts.
            observe();
        }
        return next;
    }

    private void moveEnded(MoveResult result) {
        if (!result.settled()) {
            // The next census retries it, with backoff.
            changedPins.remove(result.cid());
        }
        boolean emptied = drains.moved(result);
        if (result.progressed()) {
            done.put(
                    result.reason(),
                    done.getOrDefault(result.reason(), DrainReport.Amount.NONE)
                            .plus(1, result.bytes() * result.copied()));
        }
        if (dispatcher != null) {
            dispatcher.ended(result, emptied);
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
                active == null ? 0 : active.single,
                active == null ? 0 : active.unplaceable,
                active == null ? "" : active.example,
                drains.reports(),
                new TreeMap<>(done));
        idle = active == null || active.isIdle();
        if (pollDue && !status.scanning()) {
            pollDue = false;
            poll.restart();
        }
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
        int attainable = Math.min(PinNeed.wanted(pin), status.cluster().online().size());
        if (PinNeed.isMovable(pin)
                && (size < Math.max(PinNeed.min(pin), attainable)
                        || size > PinNeed.max(pin)
                        || !settled.containsAll(pin.allocations()))) {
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

    /** Takes the report of a holder. The next poll makes up for one that does not fit. */
    void failedAt(PeerId peer, Map<Cid, CopyState> copies) {
        if (settledHolders != null && !copies.isEmpty() && reports.offer(new HolderReport(peer, copies))) {
            wake();
        }
    }

    /** Whether the reported copies and all other urgent moves have been started. */
    boolean isIdle() {
        return reports.isEmpty() && idle;
    }

    /** The peer that controls if this one does not. */
    Optional<PeerId> deputy() {
        return control.candidates().stream()
                .filter(peer -> !peer.equals(parts.self))
                .findFirst();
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
    public void close() {
        lane.close();
    }
}
