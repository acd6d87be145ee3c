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
package org.pinion.maintenance.repair.removal;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.repair.common.RepairParts;
import org.pinion.maintenance.repair.control.RepairJobs;
import org.pinion.maintenance.repair.control.StatusDocuments;
import org.pinion.maintenance.repair.moves.PinNeed;
import org.pinion.maintenance.repair.peers.ClusterSnapshot;
import org.pinion.maintenance.repair.peers.PeerStates;
import org.pinion.spi.Pin;
import org.pinion.spi.placement.PeerEvacuation;
import org.pinion.spi.placement.PlacementView;

/** Moves the pins of peers that are removed at this peer. Any thread. */
public final class Evacuations implements PeerEvacuation {
    final RepairParts parts;
    final PeerStates states;
    final RepairJobs controller;
    final StatusDocuments documents;

    /** The drains in progress, which follow the pin set. */
    final List<Consumer<Pin>> listeners = new CopyOnWriteArrayList<>();

    public Evacuations(RepairParts parts, PeerStates states, RepairJobs controller, StatusDocuments documents) {
        this.parts = parts;
        this.states = states;
        this.controller = controller;
        this.documents = documents;
    }

    @Override
    public PeerEvacuation.Job drain(PeerId peer, Runnable catchUp) {
        return new RemovalDrain(this, peer, catchUp);
    }

    @Override
    public PeerEvacuation.Job checkOtherCopies(PeerId peer) {
        return new OnlyCopyCheck(this, peer);
    }

    @Override
    public PeerEvacuation.Job reallocate(PeerId peer, boolean gone, boolean drained) {
        return new Reallocation(this, peer, gone, drained);
    }

    /** Notes a change of the pin set. Never blocks. */
    public void pinned(Pin pin) {
        if (!listeners.isEmpty()) {
            listeners.forEach(listener -> listener.accept(pin));
        }
    }

    /** The peers as of now; the controller's snapshot can be a ping interval old. */
    ClusterSnapshot cluster() {
        return controller.status().cluster().withMembers(parts.names.get().live());
    }

    /** The other holders of a pin, and as many new ones as bring it to its maximum and its online holders to its minimum. Blocks. */
    List<PeerId> replacing(Pin pin, PeerId leaving, PlacementView view, ClusterSnapshot cluster) {
        List<PeerId> others = pin.allocations().stream()
                .filter(holder -> !holder.equals(leaving))
                .toList();
        List<PeerId> usable = others.stream().filter(cluster::isSettled).toList();
        int count = Math.max(PinNeed.min(pin) - usable.size(), PinNeed.wanted(pin) - others.size());
        if (count <= 0) {
            return others;
        }
        long size = parts.size(pin.cid());
        RepairParts.await(parts.costs().measure(pin, size));
        List<PeerId> added = view.choose(pin, usable, Set.copyOf(pin.allocations()), count, size);
        return Stream.concat(others.stream(), added.stream()).toList();
    }
}
