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
package org.pinion.cluster.placement;

import org.pinion.cluster.common.ConsensusGateway;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.Registrations;
import org.pinion.spi.pintracker.ReplicaCheck;
import org.pinion.spi.placement.Placement;
import org.pinion.spi.placement.ReplicaMover;

/** Assembles this package: allocation, the mover, and what the replica controller needs of them. */
public final class PlacementModule {
    private final PinAllocator allocator;
    private final PinMover mover;
    private final ReplicaMoverService moves;

    public PlacementModule(LocalPeer peer, ConsensusGateway gateway) {
        allocator = new PinAllocator(peer);
        mover = new PinMover(peer, gateway);
        moves = new ReplicaMoverService(peer, mover);
    }

    public PinAllocator allocator() {
        return allocator;
    }

    public PinMover mover() {
        return mover;
    }

    public void register(Registrations services) {
        services.add(Placement.class, allocator);
        mover.survey().serve();
        services.add(ReplicaCheck.class, mover.survey());

        services.add(ReplicaMover.class, moves);
    }

    /** Resumes the moves that an earlier run left unfinished. */
    public void peerReady() {
        mover.pending().resume();
    }
}
