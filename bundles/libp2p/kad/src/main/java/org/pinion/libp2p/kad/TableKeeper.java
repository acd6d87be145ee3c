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
package org.pinion.libp2p.kad;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pinion.common.BoundedMap;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Connection;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.NetworkException;
import org.pinion.libp2p.api.NetworkException.Reason;
import org.pinion.libp2p.api.PeerInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Admits responsive peers to a routing table and evicts those that fail. Belongs to the lane, but for {@link #peers}. */
final class TableKeeper {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.libp2p.kad");

    private final Scope scope;
    private final RoutingTable table;
    private final Dht.Parts parts;
    private final Host host;
    private final Runnable onFewPeers;
    private final Map<PeerId, CompletableFuture<Void>> checks = new HashMap<>();
    /** The peers that were evicted last, oldest first, with their addresses. */
    private final Map<PeerId, List<Multiaddr>> evicted = new BoundedMap<>(Limits.EVICTED_PEERS, false);

    private volatile Set<PeerId> peers = Set.of();
    private @Nullable CompletableFuture<Void> refilling;
    private boolean hadPeers;
    private boolean closed;

    /** @param onFewPeers runs when a small table gets a peer, which may know more */
    TableKeeper(Scope scope, RoutingTable table, Dht.Parts parts, Runnable onFewPeers) {
        this.scope = scope;
        this.table = table;
        this.parts = parts;
        this.onFewPeers = onFewPeers;
        host = parts.host();
    }

    /** The table as it is now. */
    Set<PeerId> peers() {
        return peers;
    }

    /** Whether the table has ever had a peer. */
    boolean hadPeers() {
        return hadPeers;
    }

    /**
     * Refills an empty table from the connected and the evicted peers. An outage of our own link evicts everybody, and
     * nothing reports its end. Completes at the first response or when all have failed; never fails.
     */
    CompletableFuture<Void> refillIfEmpty() {
        if (table.size() > 0) {
            return CompletableFuture.completedFuture(null);
        }
        if (refilling != null && !refilling.isDone()) {
            return refilling;
        }
        CompletableFuture<Void> result = new CompletableFuture<>();
        refilling = result;
        List<CompletableFuture<Void>> probes = new ArrayList<>(List.of(checkConnected()));
        Map.copyOf(evicted).forEach((peer, addresses) -> {
            host.peerstore().addAddresses(peer, addresses, Limits.TOLD_TTL);
            probes.add(probe(peer));
        });
        CompletableFuture.allOf(probes.toArray(CompletableFuture[]::new)).thenRun(() -> result.complete(null));
        return result;
    }

    /** A peer told which protocols it serves. */
    void identified(PeerId peer, Set<String> protocols) {
        if (protocols.contains(scope.protocol())) {
            check(peer);
        } else if (table.remove(peer)) {
            changed();
        }
    }

    /** Tries all connected peers that are not in the table; completes when they have answered or not. */
    CompletableFuture<Void> checkConnected() {
        Set<PeerId> connected = new HashSet<>();
        host.connections().forEach(connection -> connected.add(connection.remotePeer()));
        List<CompletableFuture<Void>> tried = new ArrayList<>();
        for (PeerId peer : connected) {
            if (host.peerstore().protocols(peer).contains(scope.protocol())) {
                tried.add(check(peer));
            }
        }
        return CompletableFuture.allOf(tried.toArray(CompletableFuture[]::new));
    }

    /** Takes a peer in if it is in the right place and answers; never fails. */
    private CompletableFuture<Void> check(PeerId peer) {
        CompletableFuture<Void> running = checks.get(peer);
        if (running != null) {
            return running;
        }
        if (closed || checks.size() >= Limits.CHECKS || !table.wants(peer) || !scope.accepts(place(peer))) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        checks.put(peer, done);
        question(peer).whenComplete((answer, error) -> {
            checks.remove(peer);
            if (error != null) {
                LOG.debug("{} is not taken into the {} table: {}", peer, scope, Failures.message(error));
            } else if (!answer.closer().isEmpty()
                    || table.size() < parts.settings().bucketSize()) {
                answered(peer);
            }
            done.complete(null);
        });
        return done;
    }

    Scope.Place place(PeerId peer) {
        List<Multiaddr> remotes = host.connections().stream()
                .filter(connection -> connection.remotePeer().equals(peer))
                .map(Connection::remoteAddress)
                .toList();
        return new Scope.Place(
                remotes,
                host.peerstore().addresses(peer),
                host.addresses(),
                parts.means().onLink());
    }

    /** Asks a peer of the table whether it is still there; never fails. */
    CompletableFuture<Void> probe(PeerId peer) {
        return question(peer).handle((answer, error) -> {
            if (error == null) {
                answered(peer);
            } else {
                failed(peer, error);
            }
            return null;
        });
    }

    /** The one question that every peer can answer: where it is itself. */
    private CompletableFuture<KadMessage> question(PeerId peer) {
        return parts.requests().ask(peer, scope, KadMessage.findNode(peer.bytes()), Requests.Caller.PATIENT);
    }

    void answered(PeerId peer) {
        boolean added = table.add(peer, parts.means().executors().nanoTime());
        if (table.contains(peer)) {
            keepAddresses(peer);
        }
        if (added) {
            hadPeers = true;
            evicted.remove(peer);
            changed();
            LOG.debug("{} is in the {} table, which has {} peers", peer, scope, table.size());
            if (table.size() <= Limits.FEW_PEERS) {
                onFewPeers.run();
            }
            if (refilling != null) {
                refilling.complete(null);
            }
        }
    }

    /** A peer must stay dialable until its next probe, also when the connection manager closes its connection. */
    private void keepAddresses(PeerId peer) {
        Duration ttl = parts.settings().refreshInterval().multipliedBy(Limits.SILENT_INTERVALS + 2L);
        List<Multiaddr> addresses = host.peerstore()
                .info(peer)
                .map(PeerInfo::addresses)
                .orElseGet(() -> host.peerstore().addresses(peer));
        host.peerstore().addAddresses(peer, addresses, ttl);
    }

    void failed(PeerId peer, Throwable error) {
        // Our own limits, and a connection that either side trimmed, say nothing about the peer.
        boolean blameless = NetworkException.unwrap(error) instanceof NetworkException network
                && (network.reason() == Reason.CLOSED || (network.reason() == Reason.LIMIT && !isRelayed(peer)));
        if (!closed && !blameless && table.remove(peer)) {
            evicted.put(peer, host.peerstore().addresses(peer));
            changed();
            LOG.debug("{} is taken off the {} table: {}", peer, scope, Failures.message(error));
        }
    }

    private boolean isRelayed(PeerId peer) {
        return place(peer).remotes().stream().anyMatch(Addresses::isRelay);
    }

    private void changed() {
        peers = table.peers();
    }

    void close() {
        closed = true;
    }
}
