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

import java.util.Optional;
import java.util.function.Supplier;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.capacity.PeerSpaces;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.events.EventLog;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.placement.Placement;
import org.pinion.spi.placement.ReplicaController;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.internal.DiskUse;
import org.pinion.toolkit.job.internal.Scan;
import org.pinion.toolkit.query.Queries;

/**
 * The other components that a rebalance uses.
 *
 * @param identity has this peer's ID
 * @param state the pin set
 * @param sizes the sizes of pins
 * @param spaces the storage of peers
 * @param disks what pins take on the disks
 * @param placement rules and filters
 * @param controller makes the moves
 * @param records keeps the request and the progress
 * @param names the members
 * @param queries reaches the controlling peer
 * @param events this peer's event log
 * @param scans makes a new scan of the pin set
 */
public record RebalanceParts(
        Part<Secrets> identity,
        Part<PinState> state,
        Part<PinSizes> sizes,
        Part<PeerSpaces> spaces,
        Part<DiskUse> disks,
        Part<Placement> placement,
        Part<ReplicaController> controller,
        RebalanceRecords records,
        Part<PeerNames> names,
        Queries queries,
        Part<EventLog> events,
        Supplier<Scan<Cid, Pin>> scans) {
    /** Opens all of them. */
    public static RebalanceParts of(Parts parts, Executors executors) {
        return new RebalanceParts(
                parts.of(Secrets.class),
                parts.of(PinState.class),
                parts.of(PinSizes.class),
                parts.of(PeerSpaces.class),
                parts.of(DiskUse.class),
                parts.of(Placement.class),
                parts.of(ReplicaController.class),
                new RebalanceRecords(parts),
                parts.of(PeerNames.class),
                new Queries(parts),
                parts.of(EventLog.class),
                () -> Scan.ofPins(parts, executors));
    }

    /** The controlling peer as this peer sees it. Never blocks. */
    public Optional<PeerId> controllingPeer() {
        ReplicaController current = controller.now();
        return current == null ? Optional.empty() : current.controllingPeer();
    }

    boolean isControlling() {
        Secrets self = identity.now();
        return self != null && controllingPeer().filter(self.peerId()::equals).isPresent();
    }

    /** The name of a peer, or its ID. Never blocks. */
    public String name(PeerId peer) {
        PeerNames current = names.now();
        return current == null ? peer.toString() : current.name(peer);
    }

    boolean isLeaving(PeerId peer) {
        ReplicaController current = controller.now();
        return current != null && current.isLeaving(peer);
    }
}
