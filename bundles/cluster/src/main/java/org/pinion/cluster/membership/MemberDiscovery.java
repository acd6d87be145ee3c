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

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.ClusterLog;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.heartbeat.HeartbeatModule;
import org.pinion.common.Backoff;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Connection;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.HostListener;
import org.pinion.libp2p.api.Registration;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.PeerInfo;
import org.pinion.spi.cluster.internal.Peers;
import org.pinion.spi.cluster.internal.Versions;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.ipfsconnector.IpfsSwarm;
import org.pinion.spi.part.Part;
import org.pinion.spi.rpc.RpcClient;
import org.pinion.spi.rpc.RpcMethods;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.text.ReportTexts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles each cluster peer that connects: counts it as alive at once, learns the addresses of the other members from
 * it and connects to them, and connects the two IPFS nodes. Also joins the peers given with {@code --bootstrap}. Fields
 * belong to the lane.
 */
final class MemberDiscovery implements HostListener {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration ROUND = Duration.ofSeconds(10);
    private static final Duration ADDRESS_TTL = Duration.ofHours(1);
    private static final Backoff BOOTSTRAP_BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(32));
    private static final int MAX_BOOTSTRAPS = 10;
    private static final int MAX_QUEUED = 4096;

    private final PeerId self;
    private final Executors executors;
    private final Part<ClusterConfig> config;
    private final Part<Host> host;
    private final Part<RpcClient> rpc;
    private final Part<Consensus> consensus;
    private final Part<IpfsSwarm> swarm;
    private final Peers peers;
    private final HeartbeatModule heartbeat;
    private final Lane lane;
    private final Job job;
    private final Set<PeerId> querying = new HashSet<>();
    private final Set<PeerId> queried = new HashSet<>();
    private final IpfsNodeDialer nodes;
    private @Nullable Host listened;
    private @Nullable Registration registration;
    private @Nullable IpfsSwarm dialledWith;
    private boolean bootstrapped;

    MemberDiscovery(LocalPeer peer, Peers peers, HeartbeatModule heartbeat) {
        self = peer.id();
        executors = peer.executors();
        config = peer.part(ClusterConfig.class);
        host = peer.host();
        rpc = peer.part(RpcClient.class);
        consensus = peer.part(Consensus.class);
        swarm = peer.part(IpfsSwarm.class);
        this.peers = peers;
        this.heartbeat = heartbeat;
        lane = executors.lane("cluster.peers", MAX_QUEUED);
        nodes = new IpfsNodeDialer(peer, lane);
        job = peer.job("peers.discovery", JobScope.EVERY_PEER).on(lane).build(this::round);
    }

    /** Reports the members whose IPFS nodes cannot be reached. */
    ProblemSource nodeProblems() {
        return nodes;
    }

    /** Starts the periodic rounds that retry whatever failed. */
    void start() {
        job.wake();
    }

    /** Called when a component was added, removed or replaced. */
    void partsChanged() {
        lane.execute(this::rebind);
    }

    @Override
    public void peerIdentified(org.pinion.libp2p.api.PeerInfo info) {
        if (info.protocols().contains(Versions.RPC_PROTOCOL)) {
            heartbeat.assumeAlive(info.id());
            lane.execute(() -> queryMember(info.id()));
        }
    }

    @Override
    public void peerDisconnected(PeerId peer) {
        lane.execute(() -> {
            queried.remove(peer);
            nodes.forget(peer);
        });
    }

    private void rebind() {
        Host host = this.host.now();
        if (host != null && !host.equals(listened)) {
            closeRegistration();
            listened = host;
            registration = host.listen(this);
        }
        IpfsSwarm now = swarm.now();
        if (now != null && !now.equals(dialledWith)) {
            nodes.dialAll();
        }
        dialledWith = now;
        ClusterConfig config = this.config.now();
        boolean complete = host != null && config != null && this.rpc.now() != null && consensus.now() != null;
        if (!bootstrapped && complete && config != null) {
            bootstrapped = true;
            config.settings().bootstrap().forEach(address -> bootstrap(address, 1));
        }
    }

    private void bootstrap(Multiaddr address, int attempt) {
        ClusterLog.bootstrapping(address);
        peers.join(address).whenComplete((nothing, failure) -> {
            if (failure == null) {
                return;
            }
            ClusterException reason = ClusterException.of(failure);
            ClusterLog.bootstrapFailed(address, String.valueOf(reason.getMessage()));
            // An address without a peer id can never succeed, so it is not retried.
            if (attempt < MAX_BOOTSTRAPS && reason.code() != ErrorCode.BAD_REQUEST) {
                lane.schedule(BOOTSTRAP_BACKOFF.after(attempt), () -> bootstrap(address, attempt + 1));
            }
        });
    }

    private Next round(JobRun run) {
        Host host = this.host.now();
        if (host != null) {
            for (Connection connection : host.connections()) {
                PeerId peer = connection.remotePeer();
                if (host.peerstore().protocols(peer).contains(Versions.RPC_PROTOCOL)) {
                    queryMember(peer);
                }
            }
        }
        nodes.redialDue();
        run.progress(ReportTexts.count(queried.size(), "peer") + " known");
        return Next.after(ROUND);
    }

    private void queryMember(PeerId peer) {
        RpcClient rpc = this.rpc.now();
        boolean known = queried.contains(peer) && nodes.knows(peer);
        if (rpc == null || known || peer.equals(self) || !querying.add(peer)) {
            return;
        }
        rpc.call(peer, RpcMethods.CLUSTER_ID, null, CALL_TIMEOUT)
                .whenComplete((info, failure) -> lane.execute(() -> {
                    querying.remove(peer);
                    if (failure != null || info == null) {
                        LOG.debug(
                                "cannot get the identity of {} yet: {}",
                                peer,
                                failure == null
                                        ? "empty response"
                                        : ClusterException.of(failure).getMessage());
                        return;
                    }
                    if (queried.add(peer)) {
                        connectToMembersOf(info);
                    }
                    nodes.learn(peer, info.ipfs());
                }));
    }

    private void connectToMembersOf(PeerInfo info) {
        Host host = this.host.now();
        if (host == null) {
            return;
        }
        Map<PeerId, List<Multiaddr>> others = new HashMap<>();
        for (Multiaddr address : info.clusterPeerAddresses()) {
            address.peerId()
                    .filter(other -> !other.equals(self))
                    .ifPresent(other -> others.computeIfAbsent(other, key -> new ArrayList<>())
                            .add(address.withoutPeerId()));
        }
        Set<PeerId> connected = new HashSet<>();
        host.connections().forEach(connection -> connected.add(connection.remotePeer()));
        others.forEach((other, addresses) -> {
            host.peerstore().addAddresses(other, addresses, ADDRESS_TTL);
            if (!connected.contains(other)) {
                host.connect(other, addresses).whenComplete((connection, failure) -> {
                    if (failure != null) {
                        LOG.debug("member {} cannot be reached: {}", other, failure.getMessage());
                    }
                });
            }
        });
    }

    private void closeRegistration() {
        Registration old = registration;
        if (old != null) {
            old.close();
        }
    }

    void close() {
        lane.close();
        closeRegistration();
    }
}
