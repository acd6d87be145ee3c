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

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.BlockExchange;
import org.pinion.libp2p.api.Connection;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.Registration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The nodes of cluster members and the origins of running pins. They are asked for blocks first, their connections are
 * not trimmed, and they are redialled when a block does not arrive. Thread-safe.
 */
public final class PreferredPeers {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.ipfsconnector.embedded");
    public static final int MAX_MEMBERS = 256;
    /** The maximum number of disconnected peers that are redialled each time a block does not arrive. */
    private static final int MAX_REDIALS = 32;

    private record Preferred(PeerId id, List<Multiaddr> addresses, Registration retention, Registration preference) {
        void release() {
            retention.close();
            preference.close();
        }
    }

    private final Host host;
    private final BlockExchange exchange;
    private final PeerLocator locator;
    private final PrivateAddressGate dialGate;
    private final MemberTunnels tunnels;
    /** Ordered by the time of registration, with the most recent last. */
    private final Map<PeerId, Preferred> members = new LinkedHashMap<>();
    /** Bounded by the number of running pins. */
    private final List<Preferred> origins = new ArrayList<>();

    public PreferredPeers(
            Host host,
            BlockExchange exchange,
            PeerLocator locator,
            PrivateAddressGate dialGate,
            MemberTunnels tunnels) {
        this.tunnels = tunnels;
        this.host = host;
        this.exchange = exchange;
        this.locator = locator;
        this.dialGate = dialGate;
    }

    /** Adds and dials members; completes when each was tried. Addresses without {@code /p2p} are ignored. */
    public CompletableFuture<Void> addMembers(List<Multiaddr> addresses) {
        List<Preferred> named = register(addresses);
        synchronized (this) {
            for (Preferred member : named) {
                Preferred before = members.remove(member.id());
                members.put(member.id(), member);
                if (before != null) {
                    before.release();
                }
            }
            evict();
            named = named.stream()
                    .filter(member -> members.containsKey(member.id()))
                    .toList();
        }
        return dialAll(named);
    }

    /** Whether a node was named to {@link #addMembers}. */
    public synchronized boolean isMember(PeerId node) {
        return members.containsKey(node);
    }

    /** The departure of a member is not reported, so disconnected members are evicted first. */
    private void evict() {
        if (members.size() <= MAX_MEMBERS) {
            return;
        }
        Set<PeerId> connected = connected();
        List<Preferred> order = new ArrayList<>(members.values());
        Preferred newest = order.remove(order.size() - 1);
        order.sort(Comparator.comparing(member -> connected.contains(member.id())));
        order.add(newest);
        for (Preferred member : order.subList(0, members.size() - MAX_MEMBERS)) {
            members.remove(member.id());
            member.release();
        }
    }

    /** Dials the origins of a pin and prefers them until the result is closed. */
    public Registration addOrigins(List<Multiaddr> addresses) {
        if (addresses.isEmpty()) {
            return () -> {};
        }
        List<Preferred> named = register(addresses);
        synchronized (this) {
            origins.addAll(named);
        }
        dialAll(named);
        return () -> {
            synchronized (this) {
                origins.removeAll(named);
            }
            named.forEach(Preferred::release);
        };
    }

    private List<Preferred> register(List<Multiaddr> addresses) {
        Map<PeerId, List<Multiaddr>> byPeer = new LinkedHashMap<>();
        for (Multiaddr address : addresses) {
            address.peerId().filter(peer -> !peer.equals(host.id())).ifPresent(peer -> {
                List<Multiaddr> ofPeer = byPeer.computeIfAbsent(peer, key -> new ArrayList<>());
                if (!address.withoutPeerId().isEmpty()) {
                    ofPeer.add(address.withoutPeerId());
                }
            });
        }
        List<Preferred> named = new ArrayList<>();
        byPeer.forEach((peer, at) -> named.add(new Preferred(peer, at, host.retain(peer), exchange.prefer(peer))));
        return named;
    }

    /** Dials some of the origins and some of the members that are not connected. */
    public void redial() {
        List<Preferred> someOrigins;
        List<Preferred> someMembers;
        synchronized (this) {
            someOrigins = new ArrayList<>(origins);
            someMembers = new ArrayList<>(members.values());
        }
        Set<PeerId> connected = connected();
        for (List<Preferred> some : List.of(someOrigins, someMembers)) {
            some.removeIf(peer -> connected.contains(peer.id()));
            Collections.shuffle(some);
            dialAll(some.subList(0, Math.min(some.size(), MAX_REDIALS)));
        }
    }

    private Set<PeerId> connected() {
        return host.connections().stream().map(Connection::remotePeer).collect(Collectors.toSet());
    }

    private CompletableFuture<Void> dialAll(List<Preferred> peers) {
        return CompletableFuture.allOf(peers.stream().map(this::dial).toArray(CompletableFuture[]::new));
    }

    /** Never fails. It waits for a lookup only if there is no address, because a lookup can take a minute. */
    private CompletableFuture<?> dial(Preferred peer) {
        dialGate.allow(peer.id(), peer.addresses());
        return locator.dial(peer.id(), peer.addresses())
                .handle((none, failure) -> {
                    if (failure == null) {
                        // The connection may be that of a relay, which carries no blocks.
                        return tunnels.connect(peer.id());
                    }
                    LOG.debug("IPFS node {} not reached: {}", peer.id(), failure.getMessage());
                    CompletableFuture<Boolean> lookup = locator.relocate(peer.id(), true, () -> true);
                    return tunnels.connect(peer.id())
                            .thenCompose(
                                    connected -> connected || !peer.addresses().isEmpty()
                                            ? CompletableFuture.completedFuture(connected)
                                            : lookup);
                })
                .thenCompose(attempt -> attempt);
    }
}
