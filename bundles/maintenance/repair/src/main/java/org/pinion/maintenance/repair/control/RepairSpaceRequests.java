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

import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.repair.common.RepairParts;
import org.pinion.maintenance.repair.moves.PinNeed;
import org.pinion.maintenance.repair.peers.ClusterSnapshot;
import org.pinion.spi.Pin;
import org.pinion.spi.capacity.PeerSpace;
import org.pinion.spi.capacity.PeerSpaces;
import org.pinion.spi.placement.PlacementView;
import org.pinion.toolkit.internal.TrashProtocol;

/**
 * Asks full peers to give up trash for a pin that has lost a copy and has no target. A later scan finds the free space. Only a lost
 * holder counts, because a pin that was written to full peers must not cost anybody's trash. One request runs at a time. Owned by
 * the controller's lane.
 */
final class RepairSpaceRequests {
    private final RepairParts parts;
    private final AtomicBoolean asking = new AtomicBoolean();

    RepairSpaceRequests(RepairParts parts) {
        this.parts = parts;
    }

    /** Notes a pin for which no peer has the space. */
    void unplaceable(Pin pin, ClusterSnapshot cluster, PlacementView view) {
        if (asking.get() || !needsRepair(pin, cluster) || parts.isBlocked(pin.cid())) {
            return;
        }
        long bytes = Math.max(1, parts.size(pin.cid()));
        List<PeerId> targets = view.candidates().stream()
                .filter(peer -> cluster.isSettled(peer) && !pin.allocations().contains(peer) && view.permits(pin, peer))
                .toList();
        asking.set(true);
        ask(targets.iterator(), bytes);
    }

    private static boolean needsRepair(Pin pin, ClusterSnapshot cluster) {
        long left = pin.allocations().stream()
                .filter(holder -> cluster.online().contains(holder)
                        || !(cluster.lost().contains(holder) || cluster.isEvacuating(holder)))
                .count();
        return cluster.hasMajority()
                && left < PinNeed.min(pin)
                && pin.allocations().stream().anyMatch(cluster.online()::contains);
    }

    /** Asks one peer after the other, until one has the space. */
    private void ask(Iterator<PeerId> peers, long bytes) {
        PeerSpaces spaces = parts.of(PeerSpaces.class).now();
        while (spaces != null && peers.hasNext()) {
            PeerId peer = peers.next();
            PeerSpace space = spaces.of(peer).orElse(null);
            if (space != null && space.available() < bytes) {
                long free = space.capacity() - space.highWater() + space.reserved() + bytes;
                var unused = parts.queries
                        .send(peer, TrashProtocol.GIVE_WAY, new TrashProtocol.RepairSpace(free))
                        .whenComplete((outcome, failure) -> {
                            if (outcome != null
                                    && outcome.response()
                                            .filter(TrashProtocol.Freed::enough)
                                            .isEmpty()) {
                                ask(peers, bytes);
                            } else {
                                asking.set(false);
                            }
                        });
                return;
            }
        }
        asking.set(false);
    }
}
