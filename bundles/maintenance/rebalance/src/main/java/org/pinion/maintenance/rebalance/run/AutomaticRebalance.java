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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.rebalance.plan.MovePlan;
import org.pinion.maintenance.rebalance.plan.Participants;
import org.pinion.spi.capacity.PeerSpace;
import org.pinion.spi.capacity.PeerSpaces;
import org.pinion.spi.placement.ReplicaController;
import org.pinion.toolkit.internal.DiskUse;
import org.pinion.toolkit.job.JobRun;

/** Requests a rebalance when a peer is beyond the threshold and a plan would help. For the step of {@link RebalanceJob}. */
final class AutomaticRebalance {
    private final RebalanceParts parts;
    private long checkedNanos;
    private List<Object> checkedCluster = List.of();

    AutomaticRebalance(RebalanceParts parts) {
        this.parts = parts;
        checkedNanos = parts.executors.nanoTime();
    }

    /** Checks if a check is due, and returns the time until the next one. */
    Duration check(RebalanceSettings settings, JobRun run) {
        Duration left = settings.checkInterval().minusNanos(parts.executors.nanoTime() - checkedNanos);
        if (left.compareTo(Duration.ZERO) > 0) {
            return left;
        }
        checkedNanos = parts.executors.nanoTime();
        if (parts.isControlling() && isQuiet(parts.controller.get())) {
            Map<PeerId, PeerSpace> present = parts.planner.presentPeers();
            List<Object> cluster = fingerprint(settings, present);
            if (!cluster.equals(checkedCluster) && !isEven(settings)) {
                MovePlan plan = parts.planner.plan(run::pause);
                if (!plan.pins().lacksSizes()) {
                    if (plan.work().moves() > 0 && plan.deviationBefore() > settings.threshold()) {
                        requestUnlessActive(present.keySet());
                    }
                    checkedCluster = cluster;
                }
            }
        }
        return settings.checkInterval();
    }

    /** Whether the disks are even as they are, or without what must be garbage, such as the copies that the last rebalance moved away. */
    private boolean isEven(RebalanceSettings settings) {
        List<Participants.Participant> peers = parts.planner.participants().peers();
        DiskUse disks = parts.disks.get();
        PeerSpaces spaces = parts.spaces.get();
        ToLongFunction<PeerId> used =
                peer -> spaces.of(peer).map(PeerSpace::used).orElse(0L);
        return deviation(peers, used) <= settings.threshold()
                || deviation(
                                peers,
                                peer -> Math.min(
                                        used.applyAsLong(peer),
                                        disks.allocatedBytes(peer, true).orElse(Long.MAX_VALUE)))
                        <= settings.threshold();
    }

    /** The largest distance of a peer from its share, as a fraction of the share. */
    private static double deviation(List<Participants.Participant> peers, ToLongFunction<PeerId> bytes) {
        double fill = peers.stream()
                        .mapToDouble(peer -> (double) bytes.applyAsLong(peer.id()))
                        .sum()
                / peers.stream().mapToDouble(peer -> (double) peer.capacity()).sum();
        return fill == 0
                ? 0
                : peers.stream()
                        .mapToDouble(peer ->
                                Math.abs((double) bytes.applyAsLong(peer.id()) / (fill * (double) peer.capacity()) - 1))
                        .max()
                        .orElse(0);
    }

    /** Starts the interval anew, so that a rebalance does not follow another one, or a stop, at once. */
    void postpone() {
        checkedNanos = parts.executors.nanoTime();
    }

    private void requestUnlessActive(Set<PeerId> present) {
        if (!parts.records.read().state().isActive()) {
            parts.records.request(parts.now(), true, present);
        }
    }

    private static boolean isQuiet(ReplicaController controller) {
        return controller.holdReason().isEmpty() && controller.movesInFlight() == 0;
    }

    /** The pin set is read only if this has changed. Fill is rounded, because free space is never quite still. */
    private List<Object> fingerprint(RebalanceSettings settings, Map<PeerId, PeerSpace> present) {
        Map<PeerId, Long> percent = new HashMap<>();
        present.forEach((peer, space) ->
                percent.put(peer, Math.round(100 * (double) space.used() / (double) Math.max(1, space.capacity()))));
        return List.of(settings, parts.state.get().size(), percent);
    }
}
