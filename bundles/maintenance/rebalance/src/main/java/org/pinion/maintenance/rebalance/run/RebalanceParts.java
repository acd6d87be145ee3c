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
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.capacity.PeerSpaces;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.placement.Placement;
import org.pinion.spi.placement.ReplicaController;
import org.pinion.toolkit.internal.DiskUse;
import org.pinion.toolkit.job.internal.MaintenanceParts;

/** The other components that a rebalance uses, and what its own classes share. Any thread. */
public final class RebalanceParts extends MaintenanceParts {
    final Part<PinSizes> sizes = of(PinSizes.class);
    final Part<PeerSpaces> spaces = of(PeerSpaces.class);
    final Part<DiskUse> disks = of(DiskUse.class);
    final Part<Placement> placement = of(Placement.class);
    final Part<ReplicaController> controller = of(ReplicaController.class);
    final ClusterPlanner planner = new ClusterPlanner(this);
    final RebalanceRecords records;
    final Supplier<RebalanceSettings> settings;

    /** Opens all of them. */
    public RebalanceParts(PeerId self, Executors executors, Parts parts, Supplier<RebalanceSettings> settings) {
        super(self, executors, parts);
        records = new RebalanceRecords(parts);
        this.settings = settings;
    }

    /** The controlling peer as this peer sees it. Never blocks. */
    public Optional<PeerId> controllingPeer() {
        return Optional.ofNullable(controller.now()).flatMap(ReplicaController::controllingPeer);
    }

    boolean isControlling() {
        return controllingPeer().filter(self::equals).isPresent();
    }

    boolean isLeaving(PeerId peer) {
        ReplicaController current = controller.now();
        return current != null && current.isLeaving(peer);
    }
}
