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
package org.pinion.maintenance.rebalance.run;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.function.Predicate;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.rebalance.plan.MovePlan;
import org.pinion.maintenance.rebalance.plan.Participants;
import org.pinion.maintenance.rebalance.plan.PlanInput;
import org.pinion.maintenance.rebalance.plan.RebalancePlanner;
import org.pinion.maintenance.rebalance.plan.SizedPin;
import org.pinion.spi.capacity.PeerSpace;
import org.pinion.spi.capacity.PeerSpaces;
import org.pinion.spi.placement.PlacementView;
import org.pinion.spi.query.PeerNames;
import org.pinion.toolkit.internal.DiskUse;

/** Gives the planner this peer's view of the cluster. Any thread; blocks on the disk and the network. */
final class ClusterPlanner {
    private final RebalanceParts parts;

    ClusterPlanner(RebalanceParts parts) {
        this.parts = parts;
    }

    /** A plan for the cluster as it is. */
    MovePlan plan(Predicate<Duration> pause) {
        return plan(Set.of(), Set.of(), pause);
    }

    /**
     * A plan that avoids what has failed.
     *
     * @param pause waits before each batch of pins; if it returns false, planning ends with a {@link CancellationException}
     */
    MovePlan plan(Set<Cid> failedPins, Set<PeerId> failingTargets, Predicate<Duration> pause) {
        DiskUse disks = parts.disks.get();
        Map<PeerId, Long> stored = disks.storedBytes(stayingPeers(true));
        PlacementView view = parts.placement.get().view();
        return RebalancePlanner.plan(
                new PlanInput(
                        participants(view, failingTargets, stored),
                        view,
                        failedPins,
                        parts.settings.get().tolerance(),
                        disks::samples),
                () -> SizedPin.merge(
                        parts.allPins().remaining(pause), parts.sizes.get().list()));
    }

    /** The peers that would take part in a plan, by their last reports. */
    Participants participants() {
        return participants(parts.placement.get().view(), Set.of(), Map.of());
    }

    private Participants participants(PlacementView view, Set<PeerId> failingTargets, Map<PeerId, Long> stored) {
        PeerSpaces spaces = parts.spaces.get();

        List<Participants.Report> reports = stayingPeers(true).stream()
                .map(peer -> new Participants.Report(
                        peer,
                        // A full peer may be no candidate, and has to give. Any other is not meant to hold pins.
                        spaces.of(peer)
                                .filter(space -> space.available() == 0
                                        || view.candidates().contains(peer))
                                .map(space -> withStored(space, stored.getOrDefault(peer, 0L)))
                                .orElse(null),
                        failingTargets.contains(peer)
                                ? "received none of the copies that were moved to it"
                                : view.refusal(peer, 0).orElse("")))
                .toList();
        return new Participants(reports, parts.settings.get().maxCapacityRatio());
    }

    /** A report lacks the pins of the last seconds, which would look as if they shared their blocks with others. */
    private static PeerSpace withStored(PeerSpace space, long stored) {
        return new PeerSpace(
                space.capacity(),
                Math.max(space.used(), stored - space.reserved()),
                space.reserved(),
                space.highWater());
    }

    /** The members that are not leaving, and either online or offline. */
    private List<PeerId> stayingPeers(boolean online) {
        PeerNames names = parts.names.get();
        return names.members().stream()
                .filter(peer -> names.isAlive(peer) == online && !parts.isLeaving(peer))
                .toList();
    }

    /** Puts the result of a plan in words. */
    PlanAssessment assess(MovePlan plan) {
        return PlanAssessment.of(plan, stayingPeers(false), parts::name);
    }

    /** The peers that stay in the cluster and whose metrics are all known, with their storage. */
    Map<PeerId, PeerSpace> presentPeers() {
        Set<PeerId> candidates = Set.copyOf(parts.placement.get().view().candidates());
        PeerSpaces spaces = parts.spaces.get();
        Map<PeerId, PeerSpace> present = new TreeMap<>();
        for (PeerId peer : stayingPeers(true)) {
            if (candidates.contains(peer)) {
                spaces.of(peer).ifPresent(space -> present.put(peer, space));
            }
        }
        return present;
    }
}
