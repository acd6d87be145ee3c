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
import java.util.Map;
import java.util.Set;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.repair.common.RepairParts;
import org.pinion.maintenance.repair.drain.DrainReport;
import org.pinion.maintenance.repair.peers.ClusterSnapshot;
import org.pinion.toolkit.text.ReportTexts;

/**
 * What the controller on this peer knows and does. Immutable.
 *
 * @param cluster the peers
 * @param graceLeft what is left of the grace period of each offline peer
 * @param holders the peers that have allocations
 * @param scanning whether the pin set has yet to be counted for this state of the cluster
 * @param moves the moves in flight
 * @param bytesInFlight the known sizes of the copies that they fetch
 * @param waiting about how many pins wait for a move, by reason
 * @param lacking the pins that lack a holder, whether or not repair is on
 * @param single those of them that have never had a second holder, and are about to get one
 * @param unplaceable the pins that need a holder which no peer can be
 * @param example one of those; empty if there is none
 * @param drains the leaving peers whose drain this peer controls
 * @param done what this peer has moved since it started, by reason
 */
public record ControllerStatus(
        ClusterSnapshot cluster,
        Map<PeerId, Duration> graceLeft,
        Set<PeerId> holders,
        boolean scanning,
        int moves,
        long bytesInFlight,
        Map<String, Long> waiting,
        long lacking,
        long single,
        long unplaceable,
        String example,
        Map<PeerId, DrainReport> drains,
        Map<String, DrainReport.Amount> done) {

    static final ControllerStatus INITIAL = new ControllerStatus(
            ClusterSnapshot.EMPTY, Map.of(), Set.of(), false, 0, 0, Map.of(), 0, 0, 0, "", Map.of(), Map.of());

    /** About how many pins wait for a move. */
    public long totalWaiting() {
        return waiting.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Why some or all moves are held; empty if none are. */
    public String holdReason(RepairParts parts) {
        if (!cluster.suspension().isEmpty()
                || cluster.hasMajority()
                || cluster.live().isEmpty()) {
            return cluster.suspension();
        }
        return "no majority: " + cluster.missing().size() + " of "
                + (cluster.present() + cluster.missing().size())
                + " peers are offline (" + ReportTexts.firstOf(parts.namesOf(cluster.missing()), 3)
                + "); start them, or run \"ipfs-cluster-ctl peers retire PEER\" for each that is gone for good";
    }
}
