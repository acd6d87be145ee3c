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
package org.pinion.ipfsconnector.embedded.peers;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Connection;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.Registration;
import org.pinion.libp2p.api.Stream;
import org.pinion.spi.ipfsconnector.internal.MemberLinks;
import org.pinion.spi.ipfsconnector.internal.MemberLinks.Member;
import org.pinion.spi.part.Part;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the node to the nodes of cluster peers through streams of the cluster's own connections. Thread-safe.
 *
 * @spec bundles/ipfsconnector/embedded/README.md "Tunnels"
 */
public final class MemberTunnels implements AutoCloseable {
    private static final String PROTOCOL = "/pinion/node-tunnel/1.0.0";
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.ipfsconnector.embedded");

    /** More than one, because a dead tunnel takes a while to be noticed. */
    private static final int MAX_INBOUND_PER_PEER = 4;

    private final Host node;
    private final List<Tunnel> tunnels = new ArrayList<>();
    private final Map<PeerId, Integer> pushes = new ConcurrentHashMap<>();
    private volatile List<Member> members = List.of();
    private @Nullable Host cluster;
    private boolean closed;

    private record Tunnel(PeerId peer, boolean outbound, CompletableFuture<Connection> connection) {
        /** Null before the handshake has succeeded, and after the end. */
        @Nullable
        Connection open() {
            Connection made = connection.exceptionally(failure -> null).getNow(null);
            return made != null && made.isOpen() ? made : null;
        }

        boolean hasEnded() {
            return connection.isDone() && open() == null;
        }
    }

    public MemberTunnels(Host node) {
        this.node = node;
    }

    /** Accepts and opens tunnels on the cluster's host, whichever that is at the time. */
    public void serve(Part<Host> clusterHost) {
        clusterHost.listen(() -> use(clusterHost.now()));
        use(clusterHost.now());
    }

    private synchronized void use(@Nullable Host host) {
        if (closed || Objects.equals(host, cluster)) {
            return;
        }
        if (cluster != null) {
            cluster.unhandle(PROTOCOL);
        }
        cluster = host;
        if (host != null) {
            host.handle(PROTOCOL, this::accept);
        }
    }

    private synchronized void accept(Stream carrier) {
        if (tunnelsOf(carrier.remotePeer(), false).size() < MAX_INBOUND_PER_PEER) {
            tunnels.add(new Tunnel(
                    carrier.remotePeer(),
                    false,
                    node.tunnel(carrier, Optional.empty()).toCompletableFuture()));
        } else {
            carrier.reset(Stream.RESET_RESOURCE_LIMIT);
        }
    }

    private List<Tunnel> tunnelsOf(PeerId peer, boolean outbound) {
        tunnels.removeIf(Tunnel::hasEnded);
        return tunnels.stream()
                .filter(tunnel -> tunnel.peer().equals(peer) && tunnel.outbound() == outbound)
                .toList();
    }

    /** Opens a tunnel to a node that could not be dialled, unless it has connected meanwhile. Completes with whether it is connected. */
    CompletableFuture<Boolean> connect(PeerId target) {
        CompletableFuture<Boolean> result =
                CompletableFuture.completedFuture(!connectionsTo(target).isEmpty());
        // Any peer can claim a node; only the handshake proves it.
        for (Member member : members.stream()
                .filter(one -> one.node().equals(target))
                .sorted(Comparator.comparing(one -> !one.trusted()))
                .toList()) {
            result = result.thenCompose(connected -> connected
                    ? CompletableFuture.completedFuture(true)
                    : open(member).handle((connection, failure) -> {
                        if (failure != null) {
                            LOG.debug("no tunnel to the IPFS node of {}: {}", member.peer(), failure.getMessage());
                        }
                        return failure == null;
                    }));
        }
        return result;
    }

    private synchronized CompletableFuture<Connection> open(Member member) {
        List<Tunnel> earlier = tunnelsOf(member.peer(), true);
        if (!earlier.isEmpty()) {
            return earlier.get(0).connection();
        }
        if (cluster == null || !cluster.peerstore().protocols(member.peer()).contains(PROTOCOL)) {
            return CompletableFuture.failedFuture(new IOException("it does not offer one"));
        }
        CompletableFuture<Connection> connection = cluster.newStream(member.peer(), List.of(PROTOCOL))
                .thenCompose(carrier -> node.tunnel(carrier, Optional.of(member.node())))
                .toCompletableFuture();
        tunnels.add(new Tunnel(member.peer(), true, connection));
        return connection;
    }

    private List<Connection> connectionsTo(PeerId target) {
        return node.connections().stream()
                .filter(connection -> connection.remotePeer().equals(target) && !connection.limited())
                .toList();
    }

    /** See {@link MemberLinks#setMembers}. Each call tries to replace the tunnels with direct connections, which need less CPU. */
    public void setMembers(List<Member> now) {
        members = List.copyOf(now);
        for (Connection tunnel : openTunnels()) {
            PeerId target = tunnel.remotePeer();
            if (connectionsTo(target).stream()
                    .allMatch(connection -> connection.remoteAddress().has("p2p-circuit"))) {
                now.stream()
                        .filter(member -> member.node().equals(target))
                        .forEach(member -> node.connect(target, member.addresses()));
            } else if (!pushes.containsKey(target)) {
                // Bitswap opens new streams by itself.
                tunnel.close();
            }
        }
    }

    private synchronized List<Connection> openTunnels() {
        return tunnels.stream().map(Tunnel::open).filter(Objects::nonNull).toList();
    }

    /** Keeps the connections of a node, including a tunnel that is no longer needed, until the result is closed once. */
    public Registration retain(PeerId target) {
        Registration retention = node.retain(target);
        pushes.merge(target, 1, Integer::sum);
        return () -> {
            pushes.computeIfPresent(target, (same, count) -> count == 1 ? null : count - 1);
            retention.close();
        };
    }

    /** Stops accepting tunnels. The open ones end with the node's host. */
    @Override
    public synchronized void close() {
        use(null);
        closed = true;
    }
}
