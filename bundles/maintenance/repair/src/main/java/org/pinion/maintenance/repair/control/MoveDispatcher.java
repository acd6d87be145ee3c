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
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.repair.common.RepairParts;
import org.pinion.maintenance.repair.drain.Drains;
import org.pinion.maintenance.repair.moves.MoveResult;
import org.pinion.maintenance.repair.moves.MovesJob;
import org.pinion.maintenance.repair.moves.PinNeed;
import org.pinion.maintenance.repair.peers.ClusterSnapshot;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.placement.CopyState;
import org.pinion.spi.placement.Move;
import org.pinion.spi.placement.MoveSource;
import org.pinion.spi.state.internal.PinGroups;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.text.ReportTexts;

/**
 * Finds the pins that need a move and starts them, the most urgent first, and then the proposals of the sources. It exists
 * while this peer has something to control. Owned by the controller's lane.
 */
final class MoveDispatcher implements WorkQueue.Triage {
    private final RepairParts parts;
    private final MovesJob moves;
    private final Drains drains;
    private final Supplier<ClusterSnapshot> cluster;
    private final WorkQueue queue;
    private final RepairSpaceRequests space;
    final ScanSchedule scans;

    /** The peers that have allocations, and the pins that lack a holder, as of the last census. */
    Set<PeerId> holders = Set.of();

    long lacking;
    long single;
    long unplaceable;
    String example = "";
    private long unplaceableNow;
    private @Nullable PinsetCensus census;

    /** Whether the pins that the last census found are still being started. */
    private boolean roundOpen;

    /** Whether the last census is of another state of the cluster. */
    private boolean outdated = true;

    private @Nullable ClusterException errorAtCensus;

    MoveDispatcher(RepairParts parts, MovesJob moves, Drains drains, Supplier<ClusterSnapshot> cluster) {
        this.parts = parts;
        this.moves = moves;
        this.drains = drains;
        this.cluster = cluster;
        queue = new WorkQueue(parts, this);
        space = new RepairSpaceRequests(parts);
        scans = new ScanSchedule(parts.executors::nanoTime);
    }

    /** Forgets the order of the work, because the peers have changed. */
    void restart() {
        queue.clear();
        moves.error = null;
        census = null;
        roundOpen = false;
        outdated = true;
        moves.cancelWaiting();
        scans.hurry();
    }

    /** Queues a pin if it needs a move. */
    void consider(Pin pin, Map<PeerId, CopyState> reported) {
        if (!holders.containsAll(pin.allocations())) {
            scans.retry();
        }
        PinNeed need = need(pin, reported);
        if (need != null && !queue.offer(need, pin.cid())) {
            scans.retry();
        }
    }

    @Override
    public @Nullable PinNeed need(Pin pin) {
        return need(pin, Map.of());
    }

    /** A peer that is not the controlling one only runs the drains that it alone knows of. */
    private @Nullable PinNeed need(Pin pin, Map<PeerId, CopyState> reported) {
        ClusterSnapshot now = cluster.get();
        boolean mine =
                now.isControlledBy(parts.self) || pin.allocations().stream().anyMatch(drains::isControlled);
        return mine ? PinNeed.of(pin, now, moves.view(), reported) : null;
    }

    /** Takes the result of a move. */
    void ended(MoveResult result, boolean emptiedPeer) {
        if (emptiedPeer) {
            scans.hurry();
        } else if (result.progressed()) {
            scans.progressed();
        }
        if (!result.settled()) {
            scans.retry();
        }
    }

    /** Does a bounded amount of work. */
    Next advance(JobRun run, List<MoveSource> sources) {
        // A peer whose moves keep failing has to hand over, but without a majority that is expected.
        if (moves.error != null && cluster.get().hasMajority()) {
            run.partlyFailed(moves.error);
        }
        PinsetCensus running = census;
        if (running != null) {
            if (running.advance(cluster.get(), moves.view())) {
                run.progress(ReportTexts.count(running.groups.count(), "group") + " of pins counted");
                return running.groups.next();
            }
            counted(running);
            return Next.NOW;
        }
        boolean suspended = !cluster.get().suspension().isEmpty();
        Next reading = suspended || outdated ? Next.IDLE : startQueued();
        long waiting = waiting().values().stream().mapToLong(Long::longValue).sum();
        run.progress(ReportTexts.count(moves.size(), "move") + " in flight, " + waiting + " waiting");
        if (reading.delay().isPresent()) {
            return reading;
        }
        boolean idle = isIdle();
        if (roundOpen && (idle || suspended)) {
            roundOpen = false;
            unplaceable = unplaceableNow;
            drains.audit(moves.pins());
        }
        if (drains.isUnfinished() && !suspended) {
            scans.retry();
        }
        if (idle && !suspended && !outdated && cluster.get().hasMajority()) {
            for (MoveSource source : sources) {
                try {
                    startProposals(source);
                } catch (RuntimeException e) {
                    // A faulty source must not delay repairs.
                    run.partlyFailed(e);
                }
            }
        }
        Optional<Duration> delay = idle || scans.isUrgent() ? scans.delay(drains) : Optional.empty();
        if (delay.filter(Duration::isZero).isPresent()) {
            scans.began();
            census = new PinsetCensus(parts);
        }
        return delay.map(Next::after).orElse(Next.IDLE);
    }

    private void counted(PinsetCensus result) {
        census = null;
        outdated = false;
        roundOpen = true;
        unplaceableNow = 0;
        if (result.needs.isEmpty() || Objects.equals(moves.error, errorAtCensus)) {
            // The move that failed is no longer retried.
            moves.error = null;
        }
        errorAtCensus = moves.error;
        holders = Set.copyOf(result.holders);
        lacking = result.lacking;
        single = result.single;
        scans.ended(result.busyNanos);
        queue.plan(result.needs);
        drains.counted(result.onLeaving);
        if (!result.needs.isEmpty() && cluster.get().suspension().isEmpty()) {
            scans.retry();
        }
    }

    /** Starts moves as far as the limits allow; returns when to go on if it has to read the pin set first. */
    private Next startQueued() {
        for (PinNeed need = queue.mostUrgent(); need != null && moves.canPrepare(); need = queue.mostUrgent()) {
            if (need == PinNeed.NO_COPY && !moves.hasCapacityWithoutSource()) {
                break;
            }
            Cid cid = queue.poll(need);
            if (cid == null) {
                long began = parts.executors.nanoTime();
                Next next = queue.read(need);
                scans.read(parts.executors.nanoTime() - began);
                return next;
            }
            moves.start(cid, need);
        }
        return Next.IDLE;
    }

    @Override
    public boolean isWorkable(PinGroups.Group group, Pin template) {
        if (canBePlaced(template, 0) || hasHolderToDrop(template)) {
            return true;
        }
        parts.scans.first(group.key(), 1).forEach(pin -> countUnplaceable(pin, group.pins()));
        return false;
    }

    @Override
    public boolean isWorkable(Pin pin) {
        if (canBePlaced(pin, parts.size(pin.cid()))) {
            return true;
        }
        countUnplaceable(pin, 1);
        // A peer without room for the whole pin may have most of its blocks, which the move finds out.
        return canBePlaced(pin, 0) || hasHolderToDrop(pin);
    }

    private boolean canBePlaced(Pin pin, long bytes) {
        return usableHolders(pin) >= PinNeed.wanted(pin) || moves.targets.hasTarget(pin, bytes);
    }

    private long usableHolders(Pin pin) {
        return pin.allocations().stream()
                .filter(holder ->
                        cluster.get().isSettled(holder) && moves.view().permits(pin, holder))
                .count();
    }

    private boolean hasHolderToDrop(Pin pin) {
        return pin.allocations().stream()
                .anyMatch(holder ->
                        cluster.get().isEvacuating(holder) || !moves.view().permits(pin, holder));
    }

    private void countUnplaceable(Pin pin, long pins) {
        if (usableHolders(pin) < PinNeed.min(pin)) {
            unplaceableNow += pins;
            example = pin.cid().toString();
            space.unplaceable(pin, cluster.get(), moves.view());
        }
    }

    private void startProposals(MoveSource source) {
        // A proposal that ends at once frees its place, so the number of them is bounded here.
        for (int i = 0; i < WorkQueue.MAX_QUEUED && moves.hasCapacity(); i++) {
            Optional<Move> move = source.next();
            if (move.isEmpty()) {
                return;
            }
            moves.start(move.get(), source);
        }
    }

    /** Whether nothing waits, except pins without a copy, which can take hours and must not delay the rest. */
    boolean isIdle() {
        PinNeed need = queue.mostUrgent();
        return need == null || need == PinNeed.NO_COPY;
    }

    boolean isOutdated() {
        return outdated;
    }

    Map<String, Long> waiting() {
        return queue.waiting();
    }
}
