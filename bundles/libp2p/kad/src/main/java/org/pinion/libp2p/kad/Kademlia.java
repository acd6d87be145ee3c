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

import java.net.InetAddress;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.DhtOptions;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.HostListener;
import org.pinion.libp2p.api.NetworkException;
import org.pinion.libp2p.api.NetworkException.Reason;
import org.pinion.libp2p.api.PeerAddresses;
import org.pinion.libp2p.api.PeerInfo;
import org.pinion.libp2p.api.Reachability;
import org.pinion.libp2p.api.Registration;
import org.pinion.libp2p.api.Routing;
import org.pinion.libp2p.api.RoutingSettings;
import org.pinion.libp2p.api.RoutingSettings.Mode;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;

/** The DHTs of a host as one routing. All but the public methods belong to the lane. */
final class Kademlia implements Routing {
    private final Host host;
    private final RoutingSettings settings;
    private final boolean expectsWan;
    private final Lane lane;
    private final ServerRecords records;
    private final InstantSource clock;
    private final List<Dht> dhts = new ArrayList<>();
    private final Map<PeerId, CompletableFuture<List<Multiaddr>>> finds = new HashMap<>();
    private final Set<CompletableFuture<?>> waiting = new HashSet<>();
    private final AtomicBoolean closed = new AtomicBoolean();
    private @Nullable Registration registration;

    /**
     * What comes from outside.
     *
     * @param executors the lane and the time
     * @param random for keys to look for
     * @param onLink whether an IP address is on a network that this machine is on
     */
    record Means(Executors executors, RandomGenerator random, Predicate<InetAddress> onLink) {}

    Kademlia(Host host, RoutingSettings settings, DhtOptions options, Means means) {
        this.host = host;
        this.settings = settings;
        expectsWan = options.expectsWan();
        clock = means.executors().clock();
        String id = host.id().toString();
        lane = means.executors().lane("libp2p.kad." + id.substring(Math.max(0, id.length() - 6)), Limits.QUEUED);
        Requests requests = new Requests(host, lane, settings.requestTimeout(), means.executors()::nanoTime);
        records = new ServerRecords(options.records(), lane, means.executors(), this::updateModes);
        Dht.Parts parts = new Dht.Parts(host, settings, lane, requests, records, means);
        if (settings.lan() != Mode.OFF) {
            dhts.add(new Dht(Scope.LAN, settings.lan(), parts));
        }
        if (settings.wan() != Mode.OFF) {
            dhts.add(new Dht(Scope.WAN, settings.wan(), parts));
        }
    }

    /** Serves the protocols and takes in the connected peers. */
    void start() {
        List<Dht> served = new ArrayList<>();
        try {
            for (Dht dht : dhts) {
                dht.serve(host.reachability());
                served.add(dht);
            }
        } catch (IllegalStateException e) {
            served.forEach(Dht::unserve);
            records.close();
            lane.close();
            throw e;
        }
        registration = host.listen(new Watcher());
        lane.executeAlways(() -> dhts.forEach(dht -> dht.refresh()));
        lane.executeAlways(records::start);
        refreshLater();
    }

    private void updateModes() {
        dhts.forEach(dht -> dht.serve(host.reachability()));
    }

    private void refreshLater() {
        lane.schedule(settings.refreshInterval(), () -> {
            try {
                dhts.forEach(Dht::refreshRegularly);
            } finally {
                refreshLater();
            }
        });
    }

    /** Turns events of the host into tasks of the lane. */
    private final class Watcher implements HostListener {
        @Override
        public void peerIdentified(PeerInfo info) {
            lane.executeAlways(() -> dhts.forEach(dht -> dht.keeper().identified(info.id(), info.protocols())));
        }

        @Override
        public void reachabilityChanged(Reachability reachability) {
            // in the lane, so that it cannot race with a change of the record store
            lane.executeAlways(Kademlia.this::updateModes);
        }
    }

    // ---- questions of users ----

    @Override
    public CompletionStage<List<Multiaddr>> findPeer(PeerId peer) {
        return inLane(result -> {
            if (peer.equals(host.id())) {
                result.complete(host.addresses());
                return;
            }
            CompletableFuture<List<Multiaddr>> running = finds.get(peer);
            if (running == null) {
                if (tooMany(result)) {
                    return;
                }
                running = find(peer);
                finds.put(peer, running);
                running.whenComplete((addresses, error) -> finds.remove(peer));
            }
            Failures.forward(running, result);
        });
    }

    private CompletableFuture<List<Multiaddr>> find(PeerId peer) {
        CompletableFuture<List<Multiaddr>> result = new CompletableFuture<>();
        List<CompletableFuture<Set<Multiaddr>>> searches =
                dhts.stream().map(dht -> dht.find(peer)).toList();
        searches.forEach(search -> search.thenRun(() -> {
            if (Dht.isLocated(host, peer)) {
                result.complete(host.peerstore().addresses(peer));
            }
        }));
        all(searches).thenAccept(told -> {
            Set<Multiaddr> addresses = new LinkedHashSet<>();
            told.forEach(addresses::addAll);
            if (Dht.isLocated(host, peer)) {
                result.complete(host.peerstore().addresses(peer));
            } else if (!addresses.isEmpty()) {
                result.complete(List.copyOf(addresses));
            } else {
                result.completeExceptionally(
                        new NetworkException(Reason.NO_ADDRESS, "nobody who was asked knows where " + peer + " is"));
            }
        });
        return result;
    }

    /** What all of them give, in their order; they never fail. */
    private static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> parts) {
        return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new))
                .thenApply(done -> parts.stream().map(CompletableFuture::join).toList());
    }

    @Override
    public CompletionStage<List<PeerAddresses>> closestPeers(byte[] key) {
        if (key.length == 0) {
            return CompletableFuture.failedFuture(new IllegalArgumentException("the key must not be empty"));
        }
        byte[] wanted = key.clone();
        return search(result -> {
            all(dhts.stream().map(dht -> dht.search(wanted)).toList()).thenAccept(found -> {
                Set<PeerId> peers = new HashSet<>();
                found.forEach(peers::addAll);
                result.complete(nearest(wanted, peers));
            });
        });
    }

    private List<PeerAddresses> nearest(byte[] key, Set<PeerId> found) {
        KadId target = KadId.of(key);
        return found.stream()
                .sorted((a, b) -> target.compareDistance(KadId.of(a), KadId.of(b)))
                .limit(settings.bucketSize())
                .map(peer -> new PeerAddresses(peer, host.peerstore().addresses(peer)))
                .toList();
    }

    @Override
    public CompletableFuture<Void> findProviders(byte[] key, int most, Consumer<PeerAddresses> found) {
        if (key.length == 0) {
            return CompletableFuture.failedFuture(new IllegalArgumentException("the key must not be empty"));
        }
        byte[] wanted = key.clone();
        return search(result -> {
            Found all = new Found(host.id(), most, found, result);
            all(dhts.stream().map(dht -> dht.findProviders(wanted, all)).toList())
                    .thenRun(() -> result.complete(null));
        });
    }

    @Override
    public CompletableFuture<List<Integer>> provide(List<byte[]> keys) {
        if (keys.size() > Limits.ANNOUNCED_KEYS) {
            return CompletableFuture.failedFuture(
                    new IllegalArgumentException(keys.size() + " keys at once, limit " + Limits.ANNOUNCED_KEYS));
        }
        List<byte[]> wanted = List.copyOf(keys);
        return search(result -> {
            Map<Scope, CompletableFuture<List<Integer>>> sent = new EnumMap<>(Scope.class);
            dhts.forEach(dht -> sent.put(dht.scope(), dht.provide(wanted, result::isDone)));
            CompletableFuture.allOf(sent.values().toArray(CompletableFuture[]::new))
                    .whenComplete((done, error) -> {
                        CompletableFuture<List<Integer>> decisive =
                                sent.getOrDefault(usesWan() ? Scope.WAN : Scope.LAN, sent.get(Scope.WAN));
                        if (decisive == null) {
                            result.completeExceptionally(new NetworkException(Reason.NO_ADDRESS, "both DHTs are off"));
                        } else {
                            Failures.forward(decisive, result);
                        }
                    });
        });
    }

    @Override
    public CompletableFuture<Optional<byte[]>> getIpnsRecord(PeerId name) {
        return search(result -> Failures.forward(new IpnsLookup(name, dhts, records, clock).get(), result));
    }

    @Override
    public CompletableFuture<Void> putIpnsRecord(PeerId name, byte[] record) {
        byte[] copy = record.clone();
        return search(result -> {
            Supplier<Scope> decisive = () -> usesWan() || settings.lan() == Mode.OFF ? Scope.WAN : Scope.LAN;
            Failures.forward(new IpnsLookup(name, dhts, records, clock).put(copy, decisive), result);
        });
    }

    /** Whether content should be findable from the public network, for which records on the LAN are no help. */
    private boolean usesWan() {
        return dhts.stream()
                .anyMatch(dht ->
                        dht.scope() == Scope.WAN && (expectsWan || dht.keeper().hadPeers()));
    }

    @Override
    public CompletionStage<Void> refresh() {
        return inLane(result -> Failures.forward(
                CompletableFuture.allOf(dhts.stream().map(Dht::refresh).toArray(CompletableFuture[]::new)), result));
    }

    @Override
    public Set<PeerId> peers() {
        Set<PeerId> all = new HashSet<>();
        dhts.forEach(dht -> all.addAll(dht.peers()));
        return all;
    }

    private boolean tooMany(CompletableFuture<?> result) {
        if (waiting.size() <= Limits.SEARCHES) {
            return false;
        }
        result.completeExceptionally(new NetworkException(
                Reason.LIMIT, Limits.SEARCHES + " searches for peers are under way, try again later"));
        return true;
    }

    /** Runs a task in the lane that completes its argument in the end; close does so if nobody else has. */
    private <T> CompletableFuture<T> inLane(Consumer<CompletableFuture<T>> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        try {
            lane.execute(() -> {
                waiting.add(result);
                result.whenComplete((value, error) -> lane.executeAlways(() -> waiting.remove(result)));
                task.accept(result);
            });
        } catch (RejectedExecutionException refused) {
            result.completeExceptionally(
                    closed.get() ? closedError() : new NetworkException(Reason.LIMIT, "the routing is busy", refused));
        }
        return result;
    }

    /** As {@link #inLane}, but fails the task instead of running it while too many searches are under way. */
    private <T> CompletableFuture<T> search(Consumer<CompletableFuture<T>> task) {
        return inLane(result -> {
            if (!tooMany(result)) {
                task.accept(result);
            }
        });
    }

    private static NetworkException closedError() {
        return new NetworkException(Reason.CLOSED, "the routing is closed");
    }

    @Override
    public void close() {
        if (closed.getAndSet(true)) {
            return;
        }
        dhts.forEach(Dht::unserve);
        if (registration != null) {
            registration.close();
        }
        lane.executeAlways(() -> {
            List.copyOf(waiting).forEach(result -> result.completeExceptionally(closedError()));
            dhts.forEach(Dht::close);
        });
        lane.close();
        records.close();
    }
}
