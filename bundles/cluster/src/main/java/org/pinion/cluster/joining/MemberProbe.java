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
package org.pinion.cluster.joining;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.heartbeat.MemberProfile;
import org.pinion.cluster.heartbeat.PingValue;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Host;
import org.pinion.spi.ClusterException;
import org.pinion.spi.PeerInfo;
import org.pinion.spi.cluster.internal.Versions;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.consensus.internal.NamedCluster;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.records.RecordSync;
import org.pinion.spi.rpc.RpcClient;
import org.pinion.spi.rpc.RpcMethods;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.query.Query;

/** Finds out whether a joining peer has got what its cluster has to give. It asks other peers, and blocks for seconds. */
final class MemberProbe {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    static final Query<Query.Empty, State> STATE = new Query<>("join.state", Query.Empty.class, State.class, TIMEOUT);

    private final LocalPeer local;
    private final Queries queries;

    /** Whether a peer has joined, and its bootstrap peers if it is new and could found a cluster with them. */
    record State(boolean joined, List<PeerId> bootstrap) {}

    MemberProbe(LocalPeer local) {
        this.local = local;
        queries = new Queries(local.parts());
    }

    /** Whether this peer has the records of a member that has joined, or has reached a cluster without records. */
    boolean hasRecords() {
        Consensus consensus = local.part(Consensus.class).now();
        if (consensus == null
                || !consensus
                        .ready()
                        .thenApply(ready -> true)
                        .toCompletableFuture()
                        .getNow(false)) {
            return false;
        }
        List<PeerId> others = consensus.peers().stream()
                .filter(peer -> !peer.equals(local.id()))
                .toList();
        if (!(consensus instanceof NamedCluster cluster)) {
            // An empty Raft peer is also ready as a cluster of its own, or with other empty peers.
            return queries.askUntil(others, STATE, Query.EMPTY, State::joined).stream()
                    .anyMatch(
                            outcome -> outcome.response().filter(State::joined).isPresent());
        }
        return local.part(RecordSync.class).get().hasReceived()
                || others.stream()
                        .filter(peer -> isTrusted(peer)
                                && cluster.affiliation(peer) == NamedCluster.Affiliation.SAME
                                && runsIpfsCluster(local.host().get(), peer))
                        .flatMap(peer -> identity(peer).stream())
                        .findFirst()
                        .filter(member -> member.clusterPeers().stream().noneMatch(this::mayGiveRecords))
                        .isPresent();
    }

    /** Whether these peers are new too, and name this one and no outsider in {@code --bootstrap}. */
    boolean foundTogether(Set<PeerId> bootstrap) {
        Set<PeerId> group = new HashSet<>(bootstrap);
        group.add(local.id());
        return !bootstrap.isEmpty()
                && bootstrap.stream().allMatch(local.part(PeerNames.class).get()::isAlive)
                && queries.askAll(bootstrap, STATE, Query.EMPTY).stream()
                        .allMatch(outcome -> outcome.response()
                                .filter(state -> !state.joined()
                                        && state.bootstrap().contains(local.id())
                                        && group.containsAll(state.bootstrap()))
                                .isPresent());
    }

    /** A member of which nothing is known yet may have records. */
    private boolean mayGiveRecords(PeerId peer) {
        boolean counts = isTrusted(peer)
                || local.part(ClusterConfig.class).get().joining().admitsBySecret();
        return counts
                && !peer.equals(local.id())
                && profile(peer)
                        .map(profile -> profile.role() == MemberProfile.Role.WRITER)
                        .orElse(true)
                && !runsIpfsCluster(local.host().get(), peer)
                && queries.ask(peer, STATE, Query.EMPTY)
                        .response()
                        .map(State::joined)
                        .orElse(true);
    }

    /** False until the peer has been identified. */
    static boolean runsIpfsCluster(Host host, PeerId peer) {
        return host.peerstore()
                .info(peer)
                .filter(info -> !info.agentVersion().startsWith("pinion/")
                        && info.protocols().contains(Versions.RPC_PROTOCOL))
                .isPresent();
    }

    private boolean isTrusted(PeerId peer) {
        return local.part(TrustPolicy.class).get().isTrusted(peer);
    }

    private Optional<MemberProfile> profile(PeerId peer) {
        return local.part(Monitor.class)
                .get()
                .latest("ping", peer)
                .filter(ping -> !ping.value().isEmpty())
                .map(ping -> PingValue.parse(ping.value()).profile());
    }

    private Optional<PeerInfo> identity(PeerId peer) {
        try {
            return Optional.ofNullable(Waits.await(
                    local.part(RpcClient.class).get().call(peer, RpcMethods.CLUSTER_ID, null, TIMEOUT),
                    TIMEOUT,
                    "asking " + peer));
        } catch (ClusterException unreachable) {
            return Optional.empty();
        }
    }
}
