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
package org.pinion.ipfsconnector.embedded.routing;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.common.Backoff;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Connection;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.PublicNetwork;
import org.pinion.libp2p.api.Routing;
import org.pinion.spi.ClusterException;
import org.pinion.spi.exec.Lane;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Joins the DHT through the bootstrap peers, and again with exponential backoff whenever the routing table is nearly
 * empty. When the bootstrap peers fail or are slow, it also dials the {@link BackupPeers}. Owned by the lane.
 */
final class DhtBootstrap implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.ipfsconnector.embedded");
    /** The bootstrap peers are dialled while the routing table has fewer peers than this, as in Kubo. */
    private static final int FEW = 4;

    /** How long the first bootstrap peers have before all others are dialled. */
    private static final Duration HEAD_START = Duration.ofMillis(750);

    private static final Backoff JOINS = new Backoff(Duration.ofSeconds(5), Duration.ofMinutes(2));
    private static final Backoff SAVES = new Backoff(Duration.ofSeconds(5), Duration.ofHours(1));

    private final Host host;
    private final Routing dht;
    private final Lane lane;
    private final Map<PeerId, List<Multiaddr>> bootstrap = new LinkedHashMap<>();
    private final BackupPeers backup;
    /** Whether the bootstrap peers lead to the public DHT; peers of the local network then do not show that it is joined. */
    private final boolean isPublic;

    private long attempts;

    private volatile String lastFailure = "";

    DhtBootstrap(Host host, Routing dht, List<Multiaddr> addresses, Path backupFile, Lane lane) {
        this.host = host;
        this.dht = dht;
        this.lane = lane;
        for (Multiaddr address : addresses) {
            address.peerId()
                    .filter(peer -> !peer.equals(host.id()))
                    .ifPresent(peer -> bootstrap
                            .computeIfAbsent(peer, id -> new ArrayList<>())
                            .add(address.withoutPeerId()));
        }
        isPublic = addresses.stream().anyMatch(address -> PublicNetwork.contains(address) || address.has("dnsaddr"));
        backup = new BackupPeers(backupFile);
        // an empty routing_bootstrap means that no peer is dialled, not even a saved one
        if (!bootstrap.isEmpty()) {
            lane.execute(this::check);
            saveLater(1);
        }
    }

    private void check() {
        if (joinedPeers() >= FEW) {
            attempts = 0;
        } else {
            attempts++;
            join();
        }
        lane.schedule(JOINS.after(attempts), this::check);
    }

    /** Why the DHT is not joined although there are bootstrap peers; empty if it is. Any thread. */
    String isolation() {
        return bootstrap.isEmpty() || joinedPeers() > 0
                ? ""
                : "the IPFS node reaches none of its " + bootstrap.size()
                        + " bootstrap peers, and no peer that it knew earlier"
                        + (lastFailure.isEmpty() ? "" : " (" + lastFailure + ")");
    }

    private long joinedPeers() {
        return dht.peers().stream()
                .filter(peer -> !isPublic || hasPublicAddress(peer))
                .limit(FEW)
                .count();
    }

    private boolean hasPublicAddress(PeerId peer) {
        return host.peerstore().addresses(peer).stream()
                .anyMatch(address -> PublicNetwork.contains(address) || PublicNetwork.mayResolve(address));
    }

    private void join() {
        List<PeerId> order = new ArrayList<>(bootstrap.keySet());
        Collections.shuffle(order);
        List<CompletableFuture<Boolean>> dials = order.stream()
                .limit(FEW)
                .map(peer -> dial(peer, bootstrap.getOrDefault(peer, List.of())))
                .toList();
        CompletableFuture<Void> due = new CompletableFuture<>();
        lane.schedule(HEAD_START, () -> due.complete(null));
        CompletableFuture.allOf(dials.toArray(CompletableFuture[]::new)).thenRun(() -> due.complete(null));
        // a bootstrap peer that connects may still be of no use, which shows by the next attempt
        boolean isRetry = attempts > 1;
        due.thenRun(() -> lane.executeAlways(() -> {
            if (dials.stream().noneMatch(dial -> dial.getNow(false)) || (isRetry && joinedPeers() == 0)) {
                order.stream()
                        .skip(FEW)
                        .limit(BackupPeers.MAX_PEERS)
                        .forEach(peer -> dial(peer, bootstrap.getOrDefault(peer, List.of())));
                backup.peers().forEach(this::dial);
            }
        }));
    }

    /** Completes with whether the peer is connected. */
    private CompletableFuture<Boolean> dial(PeerId peer, List<Multiaddr> addresses) {
        return host.connect(peer, addresses)
                .handle((connection, failure) -> {
                    if (failure != null) {
                        lastFailure =
                                String.valueOf(ClusterException.of(failure).getMessage());
                        LOG.debug("peer {} of the DHT not reached: {}", peer, failure.getMessage());
                    }
                    return failure == null;
                })
                .toCompletableFuture();
    }

    /** Saves often at first, so that a node that is killed early has peers too. */
    private void saveLater(long number) {
        lane.schedule(SAVES.after(number), () -> {
            saveLater(number + 1);
            save();
        });
    }

    /** Saves peers of the routing table: public ones first, and among them those that we dialled and are connected to. */
    private void save() {
        Map<PeerId, Multiaddr> dialled = new LinkedHashMap<>();
        for (Connection connection : host.connections()) {
            if (connection.outbound() && !connection.remoteAddress().has("p2p-circuit")) {
                dialled.put(connection.remotePeer(), connection.remoteAddress());
            }
        }
        Map<Boolean, List<PeerId>> byPublic = dht.peers().stream()
                .filter(peer -> !bootstrap.containsKey(peer))
                .sorted(Comparator.comparing(peer -> !dialled.containsKey(peer)))
                .collect(Collectors.partitioningBy(this::hasPublicAddress));
        List<PeerId> order = new ArrayList<>(byPublic.getOrDefault(true, List.of()));
        // during an outage the local network's peers must not displace the saved public ones
        if (!isPublic || backup.peers().isEmpty()) {
            order.addAll(byPublic.getOrDefault(false, List.of()));
        }
        Map<PeerId, List<Multiaddr>> current = new LinkedHashMap<>();
        for (PeerId peer : order) {
            Stream<Multiaddr> known = host.peerstore().addresses(peer).stream()
                    .filter(address -> !address.has("p2p-circuit"))
                    .sorted(Comparator.comparing(address -> !PublicNetwork.contains(address)));
            current.put(
                    peer,
                    Stream.concat(Stream.ofNullable(dialled.get(peer)), known).toList());
        }
        backup.save(current);
    }

    /** Saves the peers; to be called before the DHT and the host are closed. */
    @Override
    public void close() {
        if (!bootstrap.isEmpty()) {
            lane.executeAlways(this::save);
        }
        lane.close();
    }
}
