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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.NonBlockingCalls;
import org.pinion.cluster.common.RpcFailures;
import org.pinion.cluster.heartbeat.ClusterMembership;
import org.pinion.cluster.heartbeat.HeartbeatModule;
import org.pinion.cluster.heartbeat.IpfsIdCache;
import org.pinion.cluster.heartbeat.MemberList;
import org.pinion.cluster.heartbeat.PeerDirectory;
import org.pinion.cluster.heartbeat.PingValue;
import org.pinion.cluster.host.RoutedHost;
import org.pinion.cluster.joining.SecretAdmission;
import org.pinion.common.Cursors;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.Peerstore;
import org.pinion.libp2p.api.Routing;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ConnectGraph;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.IpfsId;
import org.pinion.spi.PeerInfo;
import org.pinion.spi.cluster.SettingDifference;
import org.pinion.spi.cluster.internal.Peers;
import org.pinion.spi.cluster.internal.Versions;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.Membership;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.rpc.RpcClient;
import org.pinion.spi.rpc.RpcMethods;

/** Implements {@link Peers}: lists the members, adds and removes peers, and joins a cluster. */
final class PeersService implements Peers {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(15);

    /** A Raft member without pings may be running and not ready, so it is asked briefly. */
    private static final Duration OFFLINE_TIMEOUT = Duration.ofSeconds(2);

    private final LocalPeer local;
    private final PeerId self;
    private final Part<ClusterConfig> config;
    private final Part<Host> host;
    private final Part<Routing> routing;
    private final Part<RpcClient> rpc;
    private final Part<Consensus> consensus;
    private final Part<Membership> membership;
    private final NonBlockingCalls calls;
    private final PeerDirectory directory;
    private final IpfsIdCache node;
    private final Consumer<PeerId> joined;
    private final MemberList memberList;
    private final PeerRemover remover;
    private final SettingsComparison comparison;
    private final SecretAdmission admission;

    /** {@code joined} is called with the peer through which this one has joined a cluster. */
    PeersService(LocalPeer peer, HeartbeatModule heartbeat, PeerRemover remover, Consumer<PeerId> joined) {
        local = peer;
        self = peer.id();
        config = peer.part(ClusterConfig.class);
        host = peer.host();
        routing = peer.routing();
        rpc = peer.part(RpcClient.class);
        consensus = peer.part(Consensus.class);
        membership = peer.part(Membership.class);
        calls = new NonBlockingCalls(peer, config, host);
        directory = new PeerDirectory(peer);
        node = heartbeat.node();
        memberList = heartbeat.members();
        this.joined = joined;
        this.remover = remover;
        comparison = new SettingsComparison(peer);
        admission = new SecretAdmission(peer);
    }

    @Override
    public CompletionStage<PeerInfo> id() {
        return calls.call(() -> CompletableFuture.completedFuture(self(host.get())));
    }

    private PeerInfo self(Host host) {
        Consensus consensus = this.consensus.now();
        List<PeerId> members = consensus == null ? List.of(self) : listed(consensus);
        List<Multiaddr> others = new ArrayList<>();
        for (PeerId member : members) {
            if (!member.equals(self)) {
                host.peerstore().addresses(member).forEach(address -> others.add(address.withPeerId(member)));
            }
        }
        List<Multiaddr> addresses = host.addresses().stream()
                .map(address -> address.withPeerId(self))
                .toList();
        return new PeerInfo(
                self,
                addresses,
                members,
                others,
                Versions.FULL,
                "",
                Versions.RPC_PROTOCOL,
                "",
                node.current(),
                config.get().settings().peername(),
                directory.problems(self),
                directory.reachability(self));
    }

    @Override
    public Cursor<PeerInfo> list() {
        Map<PeerId, CompletableFuture<@Nullable PeerInfo>> answers = new LinkedHashMap<>();
        for (PeerId member : listed(consensus.get())) {
            answers.put(member, ask(member));
        }
        // Peers with another secret or protocol version cannot be reached, but this list is where an operator looks for
        // a missing peer.
        if (this.host.now() instanceof RoutedHost routed) {
            routed.mismatches()
                    .forEach((peer, mismatch) -> answers.put(
                            peer, CompletableFuture.completedFuture(PeerInfo.failed(peer, mismatch.text()))));
        }
        ClusterMembership now = memberList.snapshot();
        now.current().stream()
                .filter(member -> !now.of(member).online())
                .forEach(member -> answers.putIfAbsent(member, CompletableFuture.completedFuture(offline(member))));
        // Each call has its own timeout.
        Cursor<PeerInfo> inOrder =
                Cursors.present(Cursor.of(List.copyOf(answers.values())), answer -> Optional.ofNullable(answer.join()));
        return Cursors.generate(inOrder::next, () -> answers.values().forEach(answer -> answer.cancel(true)));
    }

    private List<PeerId> listed(Consensus running) {
        return running.peers().stream()
                .filter(peer -> peer.equals(self) || !memberList.snapshot().wasRemoved(peer))
                .toList();
    }

    /** The error has the name too, because the reference's text format shows nothing else of such a peer. */
    private PeerInfo offline(PeerId member) {
        String name = directory.name(member);
        String error = (name.isEmpty() ? "this member" : name) + " has been " + directory.describeOffline(member);
        return failed(member, error);
    }

    private PeerInfo failed(PeerId member, String reason) {
        String name = directory.name(member);
        String shown = name.isEmpty() ? reason : reason.replace(member.toString(), name);
        return new PeerInfo(member, List.of(), List.of(), List.of(), "", "", "", shown, null, name);
    }

    /** Asks a member for its identity; completes with null if the member does not trust this peer. */
    private CompletableFuture<@Nullable PeerInfo> ask(PeerId member) {
        boolean isOffline = memberList.offlineSince(member).isPresent();
        CompletionStage<@Nullable PeerInfo> answer = member.equals(self)
                ? id()
                : rpc.call(client ->
                        client.call(member, RpcMethods.CLUSTER_ID, null, isOffline ? OFFLINE_TIMEOUT : CALL_TIMEOUT));
        return answer.handle((info, failure) -> {
                    if (failure == null) {
                        return info == null
                                ? failed(member, "empty response")
                                : info.withHealth(directory.problems(member), directory.reachability(member));
                    }
                    if (isOffline) {
                        return offline(member);
                    }
                    return RpcFailures.isUnauthorized(failure) ? null : failed(member, RpcFailures.reason(failure));
                })
                .toCompletableFuture();
    }

    @Override
    public CompletionStage<List<SettingDifference>> compareSettings(PeerId peer) {
        return comparison.with(peer);
    }

    @Override
    public CompletionStage<PeerInfo> add(PeerId peer) {
        return calls.call(() -> {
            Membership membership = this.membership.now();
            CompletionStage<Void> added =
                    membership == null ? CompletableFuture.completedFuture(null) : admitAndAdd(membership, peer);
            if (peer.equals(self)) {
                return added.thenCompose(done -> id());
            }
            return added.thenCompose(
                            done -> rpc.call(client -> client.call(peer, RpcMethods.CLUSTER_ID, null, CALL_TIMEOUT)))
                    .thenApply(this::withSelfAsMember);
        });
    }

    private CompletionStage<Void> admitAndAdd(Membership members, PeerId peer) {
        if (!admission.precedesJoin()) {
            return members.addPeer(peer);
        }
        return local.workers()
                .call("too many concurrent calls", () -> {
                    admission.admitJoining(peer);
                    return peer;
                })
                .thenCompose(members::addPeer);
    }

    private PeerInfo withSelfAsMember(@Nullable PeerInfo info) {
        if (info == null) {
            throw new ClusterException(ErrorCode.INTERNAL, "the new peer sent an empty response");
        }
        if (info.clusterPeers().contains(self)) {
            return info;
        }
        List<PeerId> members = new ArrayList<>(info.clusterPeers());
        members.add(self);
        return new PeerInfo(
                info.id(),
                info.addresses(),
                members,
                info.clusterPeerAddresses(),
                info.version(),
                info.commit(),
                info.rpcProtocol(),
                info.error(),
                info.ipfs(),
                info.peername());
    }

    @Override
    public CompletionStage<Void> remove(PeerId peer) {
        return local.workers().call("too many concurrent calls", () -> {
            remover.remove(peer);
            return null;
        });
    }

    @Override
    public CompletionStage<Void> join(Multiaddr address) {
        return calls.call(() -> {
            if (address.peerId().isEmpty() && address.has("dnsaddr")) {
                return host.call(network -> network.resolve(address)).thenCompose(found -> joinOneOf(address, found));
            }
            PeerId peer = address.peerId()
                    .orElseThrow(() -> new ClusterException(
                            ErrorCode.BAD_REQUEST,
                            "address to join must end in /p2p/<peer id>, or be a /dnsaddr name that resolves to one: "
                                    + address));
            return join(peer, List.of(address.withoutPeerId()));
        });
    }

    /** Tries the peers that a {@code /dnsaddr} name resolves to, one after another. */
    private CompletionStage<Void> joinOneOf(Multiaddr name, List<Multiaddr> found) {
        Map<PeerId, List<Multiaddr>> peers = new LinkedHashMap<>();
        found.forEach(address -> address.peerId()
                .ifPresent(peer ->
                        peers.computeIfAbsent(peer, key -> new ArrayList<>()).add(address.withoutPeerId())));
        boolean onlyUs = peers.remove(self) != null && peers.isEmpty();
        if (onlyUs) {
            return CompletableFuture.completedFuture(null);
        }
        CompletionStage<Void> joined = CompletableFuture.failedFuture(new ClusterException(
                ErrorCode.NOT_FOUND, name + " resolves to no address that ends in /p2p/<peer id>"));
        for (Map.Entry<PeerId, List<Multiaddr>> peer : peers.entrySet()) {
            joined = joined.exceptionallyCompose(failure -> join(peer.getKey(), peer.getValue()));
        }
        return joined;
    }

    private CompletionStage<Void> join(PeerId peer, List<Multiaddr> addresses) {
        if (peer.equals(self)) {
            return CompletableFuture.completedFuture(null);
        }
        return host.call(network -> {
                    network.peerstore().addAddresses(peer, addresses, Peerstore.PERMANENT);
                    return network.connect(peer, addresses);
                })
                .thenCompose(connected ->
                        rpc.call(client -> client.call(peer, RpcMethods.CLUSTER_PEER_ADD, self, CALL_TIMEOUT)))
                .thenApply(added -> {
                    joined.accept(peer);
                    Routing routing = this.routing.now();
                    if (routing != null) {
                        routing.refresh();
                    }
                    return null;
                });
    }

    @Override
    public CompletionStage<ConnectGraph> graph() {
        return new ConnectGraphBuilder(local, this).draw();
    }

    @Override
    public CompletionStage<IpfsId> ipfsId(PeerId peer) {
        if (peer.equals(self)) {
            return CompletableFuture.completedFuture(node.current());
        }
        PingValue ping = directory.lastPing(peer);
        return CompletableFuture.completedFuture(new IpfsId(ping.ipfsId(), ping.ipfsAddresses(), ""));
    }
}
