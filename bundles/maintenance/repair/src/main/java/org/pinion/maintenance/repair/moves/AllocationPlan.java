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

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.repair.peers.ClusterSnapshot;
import org.pinion.spi.Pin;
import org.pinion.spi.placement.CopyState;
import org.pinion.spi.placement.CopySurvey;
import org.pinion.spi.placement.Move;
import org.pinion.spi.placement.PlacementView;

/**
 * Where the copies of one pin should be, derived from the pin and what its holders report. It needs no memory of earlier
 * steps, so any peer can continue a move. Pure.
 *
 * @param targets the allocations at the end; never empty
 * @param added those of them that are not allocated yet
 * @param optional whether no holder has to go, so that the number of complete copies must not fall
 */
record AllocationPlan(List<PeerId> targets, List<PeerId> added, boolean optional) {

    /** Chooses peers for more copies. */
    @FunctionalInterface
    interface Chooser {
        /** At most {@code count} peers in addition to the holders, none of which is allocated already. */
        List<PeerId> choose(List<PeerId> holders, int count);
    }

    /**
     * Plans a pin.
     *
     * @param abandoned targets that this move has given up on
     */
    static AllocationPlan of(
            Pin pin,
            CopySurvey survey,
            ClusterSnapshot cluster,
            PlacementView view,
            Set<PeerId> abandoned,
            Chooser chooser) {
        List<PeerId> holders = pin.allocations().stream().distinct().toList();
        boolean hasCopy = survey.complete(holders) > 0;
        boolean evacuating = holders.stream().anyMatch(cluster::isEvacuating);
        boolean replaceFailing = hasCopy && (cluster.mayRepair() || evacuating || holders.size() > PinNeed.max(pin));
        List<PeerId> staying = new ArrayList<>();
        List<PeerId> replaceable = new ArrayList<>();
        for (PeerId holder : holders) {
            CopyState state = survey.state(holder);
            if (cluster.isEvacuating(holder)
                    || (hasCopy && cluster.online().contains(holder) && !view.permits(pin, holder))) {
                continue;
            }
            boolean useless = state == CopyState.NO_SPACE
                    || (replaceFailing
                            && (state == CopyState.KEEPS_FAILING
                                    || survey.unavailable().contains(holder)))
                    || (abandoned.contains(holder) && state != CopyState.COMPLETE);
            (useless ? replaceable : staying).add(holder);
        }
        boolean mandatory = staying.size() + replaceable.size() < holders.size();
        boolean refill =
                staying.size() < holders.size() || (cluster.mayRepair() && PinNeed.isShort(pin, cluster, view));
        if (refill && cluster.mayRepair()) {
            staying.stream().filter(cluster.lost()::contains).forEach(replaceable::add);
            staying.removeAll(cluster.lost());
        }
        // A follower's copy releases no member's, so a leaving member needs its minimum on other members.
        boolean needsMembers = holders.stream()
                .anyMatch(holder ->
                        cluster.isEvacuating(holder) && cluster.writers().contains(holder));
        // Without a holder that has to go, only the order tells the targets of a move from its sources.
        staying.sort(Comparator.comparing((PeerId holder) -> !cluster.online().contains(holder))
                .thenComparing(holder -> needsMembers && !cluster.writers().contains(holder))
                .thenComparing(holder -> mandatory && survey.state(holder) != CopyState.COMPLETE));
        List<PeerId> targets = new ArrayList<>(staying.subList(0, Math.min(staying.size(), PinNeed.max(pin))));

        int count = refill ? PinNeed.wanted(pin) - targets.size() : 0;
        if (evacuating) {
            // An offline holder keeps its place, but cannot vouch for a copy that the leaving peer has.
            count = Math.max(count, lacking(pin, targets, cluster.online()));
        }
        int asked = needsMembers ? Math.max(count, lacking(pin, targets, cluster.writers())) : count;
        List<PeerId> added = new ArrayList<>();
        for (PeerId peer : asked > 0 ? chooser.choose(List.copyOf(targets), asked) : List.<PeerId>of()) {
            if (added.size() < count || cluster.writers().contains(peer)) {
                added.add(peer);
            }
        }
        targets.addAll(added);

        // A holder without a replacement may still recover.
        replaceable.sort(Comparator.comparing(holder -> survey.state(holder).isFailed()));
        replaceable.stream()
                .limit(Math.max(0, PinNeed.wanted(pin) - targets.size()))
                .forEach(targets::add);
        if (!hasCopy) {
            // A damaged copy may be all that is left.
            staying.stream()
                    .filter(holder -> !targets.contains(holder) && survey.state(holder) != CopyState.UNKNOWN)
                    .forEach(targets::add);
        }
        return new AllocationPlan(targets.isEmpty() ? holders : List.copyOf(targets), List.copyOf(added), !mandatory);
    }

    private static int lacking(Pin pin, List<PeerId> targets, Set<PeerId> counting) {
        return PinNeed.min(pin)
                - (int) targets.stream().filter(counting::contains).count();
    }

    /** The plan of a proposed move, or with {@code cancelled} the way back from it. */
    static AllocationPlan of(Pin pin, Move move, boolean cancelled) {
        PeerId dropped = cancelled ? move.target() : move.source();
        List<PeerId> targets = new ArrayList<>(pin.allocations());
        targets.removeIf(dropped::equals);
        List<PeerId> added = cancelled || targets.contains(move.target()) ? List.of() : List.of(move.target());
        targets.addAll(added);
        return new AllocationPlan(List.copyOf(targets), added, true);
    }

    /** For a plan that adds a peer: the holders beside which it was chosen. */
    List<PeerId> staying() {
        return targets.subList(0, targets.indexOf(added.get(0)));
    }

    /** For a plan that adds one peer: the same with another peer that is not allocated yet. */
    AllocationPlan withAdded(PeerId other) {
        return new AllocationPlan(
                targets.stream()
                        .map(peer -> added.contains(peer) ? other : peer)
                        .toList(),
                List.of(other),
                optional);
    }
}
