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
package org.pinion.cluster.host;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.ProblemCodes;
import org.pinion.common.Backoff;
import org.pinion.common.BoundedMap;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Connection;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.HostListener;
import org.pinion.libp2p.api.NetworkException;
import org.pinion.libp2p.api.PeerAddresses;
import org.pinion.libp2p.api.PeerInfo;
import org.pinion.libp2p.api.Peerstore;
import org.pinion.spi.cluster.internal.Versions;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the cluster host connected. It dials the known peers in order of priority, redials failed and lost peers with
 * exponential backoff, tries further peers in periodic rounds, and keeps the peerstore file up to date. Fields belong
 * to the lane.
 */
public final class PeerConnector implements HostListener {
    static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(1));
    static final Duration ROUND = Duration.ofSeconds(30);

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    private static final Duration SAVE_DELAY = Duration.ofSeconds(2);
    private static final Duration FILE_TTL = Duration.ofHours(1);
    private static final int MAX_DIALS = 8;
    private static final int MAX_PER_ROUND = 16;
    private static final int MAX_QUEUED = 4096;
    private static final int MAX_SAVED = 20_000;
    private static final int MAX_REMOVED = 1024;
    private static final String COMPARE = "; compare cluster.secret in service.json of both";

    private final Host host;
    private final PeerAddressBook book;
    private final PeerstoreFile file;
    private int lowWater;
    private final ProtectedConnections protections;
    private final Lane lane;
    private final Random random;
    private final LinkedHashSet<PeerId> waiting = new LinkedHashSet<>();
    private final Set<PeerId> dialling = new HashSet<>();
    /** The {@code /dnsaddr} names that are being resolved, so that a change of settings starts no second retry loop. */
    private final Set<Multiaddr> lookedUp = new HashSet<>();

    private final Map<PeerId, Integer> failures = new HashMap<>();
    private final Map<PeerId, Mismatch> secretMismatches = new ConcurrentHashMap<>();
    /** Removed peers that have not joined again, the oldest first. */
    private final Set<PeerId> removed = BoundedMap.newSet(MAX_REMOVED);

    private boolean savePlanned;

    /**
     * Does nothing until {@link #start}.
     *
     * @param file the peerstore file; it need not exist
     * @param lowWater the number of connected peers at which dialling stops
     * @param trusted the peers that are dialled first and whose connections are protected
     */
    PeerConnector(Host host, Path file, int lowWater, Predicate<PeerId> trusted, Executors executors) {
        this.host = host;
        this.file = new PeerstoreFile(file);
        this.lowWater = lowWater;
        book = new PeerAddressBook(host.id(), trusted);
        protections = new ProtectedConnections(host, lowWater, trusted);
        lane = executors.lane("cluster.dial", MAX_QUEUED);
        random = new Random(executors.nanoTime());
    }

    /** Reads the file and starts dialling. The {@code configured} peers come first and their addresses never expire. */
    void start(List<Multiaddr> configured) {
        lane.execute(() -> {
            configured.forEach(address -> addAddress(address, PeerAddressBook.BEST, Peerstore.PERMANENT));
            int priority = 1;
            for (Multiaddr address : PeerAddressBook.parse(file.read())) {
                addAddress(address, priority++, FILE_TTL);
            }
            book.peers().forEach(this::requestDial);
            lane.schedule(ROUND, this::round);
        });
    }

    /** Applies changed settings while running. */
    void configure(List<Multiaddr> configured, int enough) {
        lane.execute(() -> {
            lowWater = enough;
            protections.limit(enough);
            configured.forEach(address -> addAddress(address, PeerAddressBook.BEST, Peerstore.PERMANENT));
            configured.forEach(
                    address -> address.peerId().filter(book::contains).ifPresent(this::requestDial));
        });
    }

    /** Records a peer's address. A {@code /dnsaddr} name without a peer id is resolved first. */
    private void addAddress(Multiaddr address, int priority, Duration ttl) {
        if (address.peerId().isEmpty() && address.has("dnsaddr")) {
            if (lookedUp.add(address)) {
                lookUp(address, priority, ttl, 1);
            }
            return;
        }
        book.add(address, priority);
        address.peerId()
                .filter(book::contains)
                .ifPresent(peer -> host.peerstore().addAddresses(peer, List.of(address.withoutPeerId()), ttl));
    }

    private void lookUp(Multiaddr name, int priority, Duration ttl, int attempt) {
        host.resolve(name)
                .whenComplete((addresses, failure) -> lane.execute(() -> {
                    if (failure == null) {
                        lookedUp.remove(name);
                        addresses.stream()
                                .filter(found -> found.peerId().isPresent())
                                .forEach(found -> {
                                    addAddress(found, priority, ttl);
                                    found.peerId().filter(book::contains).ifPresent(this::requestDial);
                                });
                        return;
                    }
                    if (attempt == 1) {
                        LOG.info(
                                "cannot resolve {} yet, retrying: {}",
                                name,
                                reason(failure).getMessage());
                    }
                    lane.schedule(BACKOFF.after(attempt), () -> lookUp(name, priority, ttl, attempt + 1));
                }));
    }

    /** Dials a peer that was discovered on the local network, unless the last attempt failed. */
    void found(PeerAddresses peer) {
        lane.execute(() -> {
            if (!peer.id().equals(host.id()) && !isConnected(peer.id())) {
                host.peerstore().addAddresses(peer.id(), peer.addresses(), FILE_TTL);
                if (!failures.containsKey(peer.id())) {
                    requestDial(peer.id());
                }
            }
        });
    }

    /** Stops dialling a peer that was removed from the cluster, and drops it from the file until {@link #readmit}. */
    public void forget(PeerId peer) {
        lane.executeAlways(() -> {
            removed.add(peer);
            book.remove(peer);
            waiting.remove(peer);
            failures.remove(peer);
            secretMismatches.remove(peer);
            host.peerstore().clearAddresses(peer);
            file.replace(book.lines());
        });
    }

    /** Accepts a peer that has become a member, even if it was removed earlier. */
    public void readmit(PeerId peer) {
        lane.executeAlways(() -> {
            if (removed.remove(peer) && isConnected(peer)) {
                host.peerstore().info(peer).ifPresent(this::peerIdentified);
            }
        });
    }

    /** Called when the set of trusted peers has changed. */
    void trustChanged() {
        lane.execute(this::protect);
    }

    private void protect() {
        for (Connection connection : host.connections()) {
            if (book.contains(connection.remotePeer())) {
                protections.update(connection.remotePeer());
            }
        }
    }

    /** The known peers that have another network secret, each with an explanation for the operator. Any thread. */
    Map<PeerId, Mismatch> mismatches() {
        return Map.copyOf(secretMismatches);
    }

    @Override
    public void peerIdentified(PeerInfo info) {
        if (info.protocols().contains(Versions.RPC_PROTOCOL)) {
            lane.execute(() -> {
                if (removed.contains(info.id())) {
                    return; // a removed peer keeps running for a few seconds
                }
                book.replace(info.id(), info.addresses());
                protections.update(info.id());
                failures.remove(info.id());
                secretMismatches.remove(info.id());
                scheduleSave();
            });
        }
    }

    @Override
    public void peerDisconnected(PeerId peer) {
        lane.execute(() -> {
            if (!isConnected(peer)) {
                protections.release(peer);
            }
        });
        lane.schedule(BACKOFF.first(), () -> {
            if (book.contains(peer)) {
                requestDial(peer);
            }
        });
    }

    private void requestDial(PeerId peer) {
        if (!isConnected(peer) && !dialling.contains(peer) && !removed.contains(peer)) {
            waiting.add(peer);
            dialNext();
        }
    }

    private boolean isConnected(PeerId peer) {
        return host.connections().stream().map(Connection::remotePeer).anyMatch(peer::equals);
    }

    private int connected() {
        return (int) host.connections().stream()
                .map(Connection::remotePeer)
                .distinct()
                .count();
    }

    private void dialNext() {
        while (dialling.size() < MAX_DIALS && !waiting.isEmpty() && connected() + dialling.size() < lowWater) {
            PeerId peer = waiting.iterator().next();
            waiting.remove(peer);
            if (!isConnected(peer) && dialling.add(peer)) {
                host.connect(peer, book.addresses(peer))
                        .whenComplete((connection, failure) -> lane.execute(() -> dialled(peer, failure)));
            }
        }
    }

    private void dialled(PeerId peer, @Nullable Throwable failure) {
        dialling.remove(peer);
        if (failure == null) {
            failures.remove(peer);
            secretMismatches.remove(peer);
        } else {
            book.failed(peer);
            if (book.contains(peer)) {
                int count = failures.merge(peer, 1, Integer::sum);
                logFailure(peer, count, reason(failure));
                lane.schedule(BACKOFF.after(count), () -> requestDial(peer));
            } else {
                // A discovered peer may belong to another cluster, so it is only retried in the next round.
                LOG.debug("cannot connect to {}: {}", peer, reason(failure).getMessage());
            }
        }
        dialNext();
    }

    /**
     * An offline peer returns by itself, but a different secret needs an operator, so only that is logged as an error.
     */
    private void logFailure(PeerId peer, int count, Throwable reason) {
        boolean secretDiffers = NetworkException.isSecretDiffers(reason);
        String text = String.valueOf(reason.getMessage());
        if (secretDiffers
                && secretMismatches.putIfAbsent(peer, new Mismatch(ProblemCodes.SECRET_DIFFERS, text + COMPARE))
                        == null) {
            LOG.error("{}{}", text, COMPARE);
        } else if (count > 1 || secretDiffers) {
            LOG.debug("cannot connect to {}, attempt {}: {}", peer, count, text);
        } else {
            LOG.info("not connected yet: {}", text);
        }
    }

    private static Throwable reason(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof CompletionException && cause != null ? cause : failure;
    }

    /** Dials a random sample of all known peers while there are too few connections. */
    private void round() {
        Set<PeerId> known = new HashSet<>(host.peerstore().peers());
        known.addAll(book.peers());
        known.remove(host.id());
        List<PeerId> order = new ArrayList<>(known);
        Collections.shuffle(order, random);
        int slots = Math.min(MAX_PER_ROUND, Math.max(0, lowWater - connected()));
        order.stream()
                .filter(peer -> !isConnected(peer) && hasAddress(peer) && !failures.containsKey(peer))
                .limit(slots)
                .forEach(this::requestDial);
        for (PeerId peer : book.peers()) {
            host.peerstore().addAddresses(peer, book.addresses(peer), FILE_TTL);
        }
        protect();
        lane.schedule(ROUND, this::round);
    }

    private boolean hasAddress(PeerId peer) {
        return book.contains(peer) || !host.peerstore().addresses(peer).isEmpty();
    }

    private void scheduleSave() {
        if (!savePlanned) {
            savePlanned = true;
            lane.schedule(SAVE_DELAY, () -> {
                savePlanned = false;
                file.write(book.lines());
            });
        }
    }

    /** Saves the members first, then every other peer that has an address and may be a member. */
    private void saveAll() {
        List<String> lines = book.lines();
        for (PeerId peer : host.peerstore().peers()) {
            boolean notAMember = host.peerstore()
                    .info(peer)
                    .filter(info -> !info.protocols().contains(Versions.RPC_PROTOCOL))
                    .isPresent();
            if (!book.contains(peer)
                    && !peer.equals(host.id())
                    && !notAMember
                    && !removed.contains(peer)
                    && lines.size() < MAX_SAVED) {
                lines.addAll(PeerAddressBook.lines(peer, host.peerstore().addresses(peer)));
            }
        }
        file.write(lines);
    }

    /** Saves the peerstore file and stops dialling. */
    void close() {
        lane.execute(() -> {
            protections.close();
            saveAll();
        });
        lane.close();
    }
}
