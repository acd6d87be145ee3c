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
package org.pinion.maintenance.repair.moves;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.repair.common.RepairParts;
import org.pinion.maintenance.repair.peers.ClusterSnapshot;
import org.pinion.spi.Metric;
import org.pinion.spi.Pin;
import org.pinion.spi.allocator.Allocator;
import org.pinion.spi.monitor.Monitor;

/** Chooses the targets of moves. Owned by the controller's lane. */
public final class TargetChooser {
    /** By how much the weights of a metric, such as free space, may differ between peers that are equally good targets. */
    private static final double TOLERANCE = 0.1;

    private final MovesJob moves;
    private final RepairParts parts;

    TargetChooser(MovesJob moves, RepairParts parts) {
        this.moves = moves;
        this.parts = parts;
    }

    /** Whether any peer could take another copy of a pin that has this size. */
    public boolean hasTarget(Pin pin, long bytes) {
        List<PeerId> holders = pin.allocations().stream()
                .filter(moves.cluster.get()::isSettled)
                .toList();
        return !moves.view()
                .choose(pin, holders, avoided(pin, holders, 1, bytes), 1, bytes)
                .isEmpty();
    }

    /** The peers for more copies, at most {@code count}. */
    List<PeerId> choose(Pin pin, List<PeerId> holders, int count, long bytes, boolean impatient) {
        return count == 1
                ? bestOrIdle(pin, holders, bytes, moves.busyPeers(), impatient)
                : best(pin, holders, count, bytes);
    }

    private List<PeerId> best(Pin pin, List<PeerId> holders, int count, long bytes) {
        return moves.view().choose(pin, holders, avoided(pin, holders, count, bytes), count, bytes);
    }

    /**
     * The best peer for one more copy, or while that is busy an idle one that is as good, so that many peers fetch at once.
     *
     * @param impatient whether any idle peer will do that keeps the copies as well spread
     */
    List<PeerId> bestOrIdle(Pin pin, List<PeerId> holders, long bytes, Set<PeerId> busy, boolean impatient) {
        List<PeerId> best = best(pin, holders, 1, bytes);

        if (best.isEmpty()
                || !busy.containsAll(best)
                || parts.costs().preferred(pin).containsAll(best)) {
            return best;
        }
        Set<PeerId> avoided = avoided(pin, holders, 1, bytes);
        avoided.addAll(busy);
        List<PeerId> idle = moves.view().choose(pin, holders, avoided, 1, bytes);
        Pin planned = pin.withAllocations(
                Stream.concat(holders.stream(), best.stream()).toList());
        boolean suitable = !idle.isEmpty()
                && (impatient || areAlike(best.get(0), idle.get(0)))
                && moves.view().permitsMove(planned, best.get(0), idle.get(0));
        return suitable ? idle : best;
    }

    private boolean areAlike(PeerId best, PeerId other) {
        Monitor monitor = parts.monitor.now();
        Allocator allocator = parts.allocator.now();
        return monitor != null
                && allocator != null
                && allocator.metrics().stream()
                        .allMatch(name -> monitor.latest(name, best)
                                .flatMap(ofBest ->
                                        monitor.latest(name, other).filter(ofOther -> areAlike(ofBest, ofOther)))
                                .isPresent());
    }

    private static boolean areAlike(Metric best, Metric other) {
        return best.partitionable()
                ? best.value().equals(other.value())
                : (double) best.weight() - (double) other.weight() <= TOLERANCE * Math.abs((double) best.weight());
    }

    /** The peers that get no new copy of a pin, as a new set. */
    Set<PeerId> avoided(Pin pin) {
        Set<PeerId> avoided = unavailable(pin);
        avoided.addAll(moves.cluster.get().flapping());
        moves.view().candidates().stream()
                .filter(peer -> moves.failures.hasFailed(pin.cid(), peer))
                .forEach(avoided::add);
        return avoided;
    }

    /**
     * As {@link #avoided(Pin)}, for copies that a pin needs. Flapping peers and those on which it has failed are the last
     * resort, because the cause may have been a partition. A pin that is still allocated to a peer on which it has failed stays
     * there, and is not passed around.
     */
    private Set<PeerId> avoided(Pin pin, List<PeerId> holders, int count, long bytes) {
        Set<PeerId> avoided = avoided(pin);
        Set<PeerId> unavailable = unavailable(pin);
        boolean lastResort = !avoided.equals(unavailable)
                && pin.allocations().stream()
                        .noneMatch(peer ->
                                moves.cluster.get().isSettled(peer) && moves.failures.hasFailed(pin.cid(), peer))
                && moves.view().choose(pin, holders, avoided, count, bytes).size() < count;
        return lastResort ? unavailable : avoided;
    }

    private Set<PeerId> unavailable(Pin pin) {
        ClusterSnapshot now = moves.cluster.get();
        Set<PeerId> unavailable = new HashSet<>(pin.allocations());
        moves.view().candidates().stream()
                .filter(peer -> !now.isSettled(peer) || moves.failures.isBanned(peer))
                .forEach(unavailable::add);
        return unavailable;
    }
}
