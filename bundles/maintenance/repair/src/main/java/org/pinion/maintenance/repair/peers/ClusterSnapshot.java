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
package org.pinion.maintenance.repair.peers;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.query.PeerNames;

/**
 * The peers at one moment, as far as they decide which pins move. Two equal snapshots lead to the same moves.
 *
 * @param controller the controlling peer; null if no live peer can control
 * @param live the members whose ping is valid
 * @param online those of them whose IPFS node responds
 * @param lost the peers that have not been online for the grace period
 * @param flapping online peers that keep going offline
 * @param leaving the peers that are draining or retired
 * @param writers the live members that accept writes
 * @param missing the offline peers that count for the majority
 * @param present how many live peers count for the majority
 * @param repairOn whether {@code disable_repinning} is off on this peer
 * @param replaceAboveMin as in the settings
 * @param suspension why no move may start; empty if they may
 */
public record ClusterSnapshot(
        @Nullable PeerId controller,
        Set<PeerId> live,
        Set<PeerId> online,
        Set<PeerId> lost,
        Set<PeerId> flapping,
        Map<PeerId, Departure> leaving,
        Set<PeerId> writers,
        Set<PeerId> missing,
        int present,
        boolean repairOn,
        boolean replaceAboveMin,
        String suspension) {

    /** Before this peer is ready. */
    public static final ClusterSnapshot EMPTY = new ClusterSnapshot(
            null, Set.of(), Set.of(), Set.of(), Set.of(), Map.of(), Set.of(), Set.of(), 0, false, false, "");

    /** This snapshot with other live members; what follows from their absence stays as it is. */
    public ClusterSnapshot withMembers(List<PeerNames.Member> members) {
        return new ClusterSnapshot(
                controller,
                select(members, member -> true),
                select(members, PeerNames.Member::ipfsUp),
                lost,
                flapping,
                leaving,
                select(members, PeerNames.Member::writes),
                missing,
                present,
                repairOn,
                replaceAboveMin,
                suspension);
    }

    static Set<PeerId> select(List<PeerNames.Member> members, Predicate<PeerNames.Member> wanted) {
        return members.stream().filter(wanted).map(PeerNames.Member::peer).collect(Collectors.toUnmodifiableSet());
    }

    public boolean isControlledBy(PeerId peer) {
        return controller != null && controller.equals(peer);
    }

    /** Whether more of the peers that count are live than offline. */
    public boolean hasMajority() {
        return present > missing.size();
    }

    /** Whether lost and failing holders are replaced. */
    public boolean mayRepair() {
        return repairOn && hasMajority();
    }

    /** Whether the copies of a leaving peer are to be moved now; replacing an offline one needs the majority. */
    public boolean isEvacuating(PeerId peer) {
        return leaving.containsKey(peer) && (live.contains(peer) || hasMajority());
    }

    /** Whether a peer's copies are available and are to stay. */
    public boolean isSettled(PeerId peer) {
        return online.contains(peer) && !leaving.containsKey(peer);
    }
}
