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
package org.pinion.cluster.membership;

import java.util.function.BooleanSupplier;
import org.osgi.framework.hooks.bundle.EventHook;
import org.pinion.cluster.common.ConsensusGateway;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.Registrations;
import org.pinion.cluster.heartbeat.HeartbeatModule;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.cluster.PeerRemoval;
import org.pinion.spi.cluster.internal.Peers;
import org.pinion.spi.health.ProblemSource;

/** Assembles this package: the {@link Peers} and {@link PeerRemoval} services, and what follows a join or a removal. */
public final class MembershipModule {
    private final LocalPeer peer;
    private final HeartbeatModule heartbeat;
    private final Runnable recoverPins;
    private final SelfRemovalJob selfRemoval;
    private final RemovedPeersJob removedPeers;
    private final RemovalNotices notices;
    private final RaftRemovals raftRemovals;
    private final PeerRemover remover;
    private final PeersService peers;
    private final SwarmConnectJob swarm;
    private final MemberDiscovery discovery;

    /**
     * Starts nothing yet.
     *
     * @param recoverPins retries failed pins; called after this peer has joined a cluster
     * @param shutdown ends the process; called when this peer has been removed
     */
    public MembershipModule(
            LocalPeer peer,
            HeartbeatModule heartbeat,
            ConsensusGateway gateway,
            Runnable recoverPins,
            Runnable shutdown) {
        this.peer = peer;
        this.heartbeat = heartbeat;
        this.recoverPins = recoverPins;
        selfRemoval = new SelfRemovalJob(peer, shutdown);
        notices = new RemovalNotices(peer, heartbeat.members());
        gateway.refuseWhile(notices::refusal);
        removedPeers = new RemovedPeersJob(peer, heartbeat.members(), notices);
        raftRemovals = new RaftRemovals(peer, heartbeat.members());
        remover = new PeerRemover(
                peer,
                new CrdtRemovals(peer, heartbeat.members(), notices),
                raftRemovals,
                new RemovalCatchUp(peer, gateway),
                new RemovedSecrets(peer, selfRemoval),
                removedPeers::forget);
        peers = new PeersService(peer, heartbeat, remover, this::joined);
        swarm = new SwarmConnectJob(peer, peers);
        discovery = new MemberDiscovery(peer, peers, heartbeat);
    }

    /** {@code wasReady} says whether this peer has ever been ready; one that never was does not leave on shutdown. */
    public void register(Registrations services, BooleanSupplier wasReady) {
        services.add(Peers.class, peers);
        services.add(PeerRemoval.class, remover);
        remover.answer();
        services.add(ProblemSource.class, notices);
        services.add(ProblemSource.class, raftRemovals);
        services.add(ProblemSource.class, discovery.nodeProblems());
        services.add(EventHook.class, new LeaveOnShutdown(peer, remover, wasReady));
    }

    public void start() {
        discovery.start();
    }

    public void peerReady() {
        selfRemoval.checkNow();
        swarm.start();
        removedPeers.start();
    }

    public void partsChanged() {
        discovery.partsChanged();
        selfRemoval.partsChanged();
    }

    private void joined(PeerId other) {
        heartbeat.assumeAlive(other);
        heartbeat.publishAllNow();
        recoverPins.run();
        swarm.joined();
    }

    public void close() {
        discovery.close();
        remover.close();
    }
}
