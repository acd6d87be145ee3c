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

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Connection;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.NetworkException;
import org.pinion.libp2p.api.PeerAddresses;
import org.pinion.libp2p.api.Reachability;
import org.pinion.libp2p.api.RoutingSettings;
import org.pinion.libp2p.api.RoutingSettings.Mode;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Lane;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One of the two DHTs: keeps its table, searches with it, and answers if it serves. Belongs to the lane, but for {@link
 * #peers}, {@link #serve} and {@link #unserve}.
 */
final class Dht implements Search.World, Announcer.World {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.libp2p.kad");

    private final Scope scope;
    private final Mode mode;
    private final Parts parts;
    private final Host host;
    private final RoutingTable table;
    private final Answers answers;
    private final Server server;
    private final Refresher refresher;
    private final Lookup.Shape shape;
    private final TableKeeper keeper;
    /** Whether the host gives us streams, and whether it never will again. Guarded by this. */
    private boolean serves;

    private boolean ended;

    /**
     * What it works with.
     *
     * @param requests asks other peers
     * @param records what other peers stored here
     */
    record Parts(
            Host host,
            RoutingSettings settings,
            Lane lane,
            Requests requests,
            ServerRecords records,
            Kademlia.Means means) {}

    Dht(Scope scope, Mode mode, Parts parts) {
        this.scope = scope;
        this.mode = mode;
        this.parts = parts;
        host = parts.host;
        RoutingSettings settings = parts.settings;
        KadId self = KadId.of(host.id());
        shape = new Lookup.Shape(settings.bucketSize(), settings.concurrency(), settings.resiliency());
        table = new RoutingTable(self, settings.bucketSize());
        answers = new Answers(scope, settings.bucketSize(), new Known(), parts.records);
        server = new Server(parts.lane, answers);
        refresher = new Refresher(this, table, self, parts);
        keeper = new TableKeeper(scope, table, parts, refresher::refreshSoon);
    }

    /** What the answers tell. */
    private final class Known implements Answers.Known {
        @Override
        public PeerId self() {
            return host.id();
        }

        @Override
        public List<PeerId> nearest(KadId target, int count) {
            return table.nearest(target, count);
        }

        @Override
        public List<Multiaddr> addresses(PeerId peer) {
            return knownAddresses(peer);
        }

        @Override
        public Set<PeerId> connected() {
            return Dht.this.connected();
        }
    }

    private List<Multiaddr> knownAddresses(PeerId peer) {
        return peer.equals(host.id()) ? host.addresses() : host.peerstore().addresses(peer);
    }

    // ---- any thread ----

    /** Switches between server and client mode. {@code AUTO} serves only while others can reach us and store records here. */
    synchronized void serve(Reachability reachability) {
        boolean able = reachability == Reachability.PUBLIC && parts.records.isWritable();
        boolean wanted = !ended && (mode == Mode.SERVER || (mode == Mode.AUTO && able));
        if (wanted && !serves) {
            host.handle(scope.protocol(), server::accept);
        } else if (serves && !wanted) {
            host.unhandle(scope.protocol());
        }
        serves = wanted;
    }

    synchronized void unserve() {
        ended = true;
        serve(Reachability.UNKNOWN);
    }

    /** The table as it is now. */
    Set<PeerId> peers() {
        return keeper.peers();
    }

    Scope scope() {
        return scope;
    }

    // ---- the table ----

    TableKeeper keeper() {
        return keeper;
    }

    // ---- searches ----

    /** The peers nearest to a key that answer. */
    CompletableFuture<List<PeerId>> search(byte[] key) {
        return table.size() == 0
                ? CompletableFuture.completedFuture(List.of())
                : explore(key, peer -> {}).thenApply(Neighbourhood::responsive);
    }

    @Override
    public CompletableFuture<Neighbourhood> explore(byte[] key, Consumer<PeerId> onClosePeer) {
        return start(
                key, searchBy(KadMessage.findNode(key), (peer, answer) -> {}).onClosePeer(onClosePeer));
    }

    /** Looks for a peer; completes when it is located, or with all that was told about where it is. */
    CompletableFuture<Set<Multiaddr>> find(PeerId wanted) {
        Search search = searchBy(KadMessage.findNode(wanted.bytes()), (peer, answer) -> {})
                .lookingFor(wanted);
        return start(wanted.bytes(), search).thenApply(nearest -> search.told());
    }

    /** Reports providers as responses name them; completes when the lookup is over or enough were found. */
    CompletableFuture<Void> findProviders(byte[] key, Found found) {
        Search search = searchBy(KadMessage.getProviders(key), (peer, answer) -> {
            boolean sameMachine = isOnSameMachine(peer);
            answer.providers().stream()
                    .limit(Limits.HEARD_PROVIDERS)
                    .map(each -> new PeerAddresses(each.id(), scope.credible(each.addresses(), sameMachine)))
                    .forEach(found::add);
        });
        found.whenEnough(() -> parts.lane.executeAlways(search::stop));
        CompletableFuture<Void> local =
                parts.records.providers(scope, key).thenAccept(stored -> stored.forEach(found::add));
        return CompletableFuture.allOf(local, keeper.refillIfEmpty().thenCompose(refilled -> start(key, search)));
    }

    /**
     * Reports the value of each peer that responds, and returns the closest of those peers.
     *
     * @param enough ends the lookup early when it completes
     */
    CompletableFuture<List<PeerId>> findValues(
            byte[] key, BiConsumer<PeerId, byte[]> found, CompletableFuture<?> enough) {
        Search search = searchBy(KadMessage.getValue(key), (peer, answer) -> {
            KadMessage.Value value = answer.value();
            if (value != null) {
                found.accept(peer, value.value());
            }
        });
        enough.whenComplete((done, error) -> parts.lane.executeAlways(search::stop));
        return keeper.refillIfEmpty()
                .thenCompose(refilled -> start(key, search))
                .thenApply(Neighbourhood::responsive);
    }

    /** Asks a peer to store a value, and returns whether it confirmed that. */
    CompletableFuture<Boolean> putValue(PeerId peer, byte[] key, byte[] value) {
        // Not through ask(): a peer refuses a value by resetting the stream, which is no reason to evict it.
        return parts.requests
                .ask(peer, scope, KadMessage.putValue(key, value), Requests.Caller.PATIENT)
                .handle((echo, error) -> {
                    KadMessage.Value stored = error == null ? echo.value() : null;
                    return stored != null && Arrays.equals(stored.value(), value);
                });
    }

    private Search searchBy(KadMessage question, BiConsumer<PeerId, KadMessage> onAnswer) {
        Search.Query query = (peer, caller) -> ask(peer, question, caller).thenApply(answer -> {
            onAnswer.accept(peer, answer);
            return heard(peer, answer);
        });
        return new Search(new Lookup(KadId.of(question.key()), shape), query, this);
    }

    private CompletableFuture<Neighbourhood> start(byte[] key, Search search) {
        return search.start(table.nearest(KadId.of(key), shape.width()));
    }

    /** Sends provider records; see {@link Announcer#start}. Fails with NO_ADDRESS if this DHT cannot be used now. */
    CompletableFuture<List<Integer>> provide(List<byte[]> keys, BooleanSupplier cancelled) {
        return keeper.refillIfEmpty().thenCompose(refilled -> {
            String name = scope == Scope.WAN ? "public DHT" : "DHT";
            if (table.size() == 0) {
                return unusable("no peer of the " + name + " is connected");
            }
            if (scope.credible(host.addresses(), true).isEmpty()) {
                return unusable("no address of ours can be reached by the peers of the " + name);
            }
            return new Announcer(this, shape.width(), keys, cancelled).start();
        });
    }

    private static <T> CompletableFuture<T> unusable(String reason) {
        return CompletableFuture.failedFuture(new NetworkException(NetworkException.Reason.NO_ADDRESS, reason));
    }

    @Override
    public CompletableFuture<Boolean> tell(PeerId peer, List<byte[]> keys) {
        return new Delivery(host, parts.lane, parts.settings.requestTimeout())
                .start(peer, scope, keys)
                .handle((done, error) -> {
                    if (error != null) {
                        LOG.debug("{} took no records: {}", peer, Failures.message(error));
                    }
                    return error == null;
                });
    }

    private CompletableFuture<KadMessage> ask(PeerId peer, KadMessage question, Requests.Caller caller) {
        return parts.requests.ask(peer, scope, question, caller).whenComplete((answer, error) -> {
            if (error != null) {
                keeper.failed(peer, error);
            } else if (scope.accepts(keeper.place(peer))) {
                keeper.answered(peer);
            }
        });
    }

    private boolean isOnSameMachine(PeerId peer) {
        return keeper.place(peer).remotes().stream().anyMatch(Addresses::isLoopback);
    }

    private Set<PeerId> connected() {
        return host.connections().stream().map(Connection::remotePeer).collect(Collectors.toSet());
    }

    /** Peers that somebody named: those that may be asked, with the addresses that are believed. */
    private List<PeerAddresses> heard(PeerId from, KadMessage answer) {
        boolean sameMachine = isOnSameMachine(from);
        Set<PeerId> connected = connected();
        List<PeerAddresses> heard = new ArrayList<>();
        for (KadMessage.Peer each : answer.closer()) {
            if (heard.size() == Limits.HEARD_PEERS) {
                break;
            }
            if (each.id().equals(host.id())) {
                continue;
            }
            List<Multiaddr> told = scope.credible(each.addresses(), sameMachine);
            Set<Multiaddr> all = new LinkedHashSet<>(told);
            all.addAll(host.peerstore().addresses(each.id()));
            if (scope.canAsk(all)) {
                if (!connected.contains(each.id())) {
                    host.peerstore().addAddresses(each.id(), told, Limits.TOLD_TTL);
                }
                heard.add(new PeerAddresses(each.id(), told));
            }
        }
        return heard;
    }

    @Override
    public CompletionStage<Void> connect(PeerId peer, Collection<Multiaddr> addresses) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        host.connect(peer, List.copyOf(addresses))
                .whenComplete((connection, error) -> parts.lane.executeAlways(() -> {
                    if (error == null) {
                        result.complete(null);
                    } else {
                        result.completeExceptionally(error);
                    }
                }));
        return result;
    }

    @Override
    public boolean isLocated(PeerId peer) {
        return isLocated(host, peer);
    }

    /** A peer that has dialed this host is connected before its identify response tells where it listens. */
    static boolean isLocated(Host host, PeerId peer) {
        return !host.peerstore().addresses(peer).isEmpty()
                && host.connections().stream()
                        .anyMatch(connection -> connection.remotePeer().equals(peer));
    }

    @Override
    public Cancellable timer(Runnable task) {
        return parts.lane.schedule(parts.settings.searchTimeout(), task);
    }

    // ---- refresh ----

    /** See {@link Refresher#refresh}. */
    CompletableFuture<Void> refresh() {
        return refresher.refresh();
    }

    /** The interval is over. */
    void refreshRegularly() {
        refresher.refreshRegularly();
    }

    /** Ends streams and questions. */
    void close() {
        keeper.close();
        parts.requests.close();
        server.close();
        refresher.close();
    }
}
