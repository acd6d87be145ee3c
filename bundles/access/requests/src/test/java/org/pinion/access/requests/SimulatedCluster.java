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
package org.pinion.access.requests;

import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.pinion.cluster.common.Informers;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.PinsetWriter;
import org.pinion.cluster.common.ProblemSources;
import org.pinion.cluster.common.Registrations;
import org.pinion.cluster.pinning.PinningModule;
import org.pinion.cluster.placement.PlacementModule;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.MemoryClusterRecords;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Metric;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.PinRequests;
import org.pinion.spi.allocator.Allocator;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.config.ClusterConfig;
import org.pinion.spi.config.ClusterSettings;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.events.Event;
import org.pinion.spi.events.EventLog;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordListener;
import org.pinion.spi.state.PinCodec;
import org.pinion.spi.state.PinState;
import org.pinion.state.ProtobufPinCodec;

/**
 * Peers with this bundle and the cluster's pinning on one thread, with manual clocks. Their pin set is an observed-remove set as
 * under CRDT. Pins and records travel separately, and a test can hold either back.
 */
final class SimulatedCluster {
    final List<Peer> peers = new ArrayList<>();
    final Link pinLink = new Link();
    final Link recordLink = new Link();

    /** The sizes that holders have measured. */
    final Map<Cid, Long> sizes = new HashMap<>();

    private long lastTag;

    /** Delivers changes to the other peers. */
    static final class Link {
        private final Queue<Runnable> held = new ArrayDeque<>();
        private boolean cut;

        void send(Runnable delivery) {
            held.add(delivery);
            if (!cut) {
                heal();
            }
        }

        void cut() {
            cut = true;
        }

        void heal() {
            cut = false;
            for (Runnable next = held.poll(); next != null; next = held.poll()) {
                next.run();
            }
        }
    }

    Peer start() {
        Peer peer = new Peer(TrackerFakes.peer(peers.size() + 1));
        peers.add(peer);
        return peer;
    }

    /** Lets the background work finish. */
    void settle() {
        for (int i = 0; i < 30; i++) {
            advance(Duration.ofSeconds(1));
        }
    }

    void advance(Duration by) {
        peers.forEach(peer -> peer.executors.time.advance(by));
    }

    Instant in(Duration duration) {
        return peers.get(0).executors.clock().instant().plus(duration).truncatedTo(ChronoUnit.SECONDS);
    }

    static Pin pin(int number, UnaryOperator<PinOptions.Builder> options) {
        return Pin.of(cid(number), options.apply(PinOptions.builder()).build());
    }

    static Pin pin(int number) {
        return pin(number, options -> options);
    }

    static <T> T now(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture().orTimeout(5, TimeUnit.SECONDS).join();
        } catch (CompletionException e) {
            throw ClusterException.of(e);
        }
    }

    static <T> List<T> drain(Cursor<T> cursor) {
        List<T> all = new ArrayList<>();
        try (cursor) {
            for (T one = cursor.next(); one != null; one = cursor.next()) {
                all.add(one);
            }
        }
        return all;
    }

    /** A service of which a test needs only some methods, by name. */
    static <T> T stub(Class<T> type, Map<String, Function<Object[], Object>> methods) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (self, method, arguments) -> Objects.requireNonNull(methods.get(method.getName()), method.getName())
                        .apply(arguments)));
    }

    final class Peer implements Consensus {
        final TestServices services = new TestServices();
        final TrackerFakes.State state = new TrackerFakes.State();
        final MemoryClusterRecords records = new MemoryClusterRecords();
        final List<Event> events = new ArrayList<>();

        /** Runs once, just before the next change of the pin set on this peer. */
        Runnable beforePinWrite = () -> {};

        /** Runs once, just before the next write of a record on this peer. */
        Runnable beforeRecordWrite = () -> {};

        /** Runs once, just after the next write of a record on this peer. */
        Runnable afterRecordWrite = () -> {};

        private final Map<Cid, NavigableMap<Long, Pin>> elements = new HashMap<>();
        private final InlineWorkers executors = new InlineWorkers();
        private final PeerId id;
        private final Part<PinsetListener> listener = services.part(PinsetListener.class);
        private RequestsComponent component;

        private Peer(PeerId id) {
            this.id = id;
            Part<RecordListener> recordListener = services.part(RecordListener.class);
            records.listen((table, key) ->
                    Optional.ofNullable(recordListener.now()).ifPresent(one -> one.changed(table, key)));
            services.put(PinState.class, state);
            services.put(PinCodec.class, new ProtobufPinCodec());
            services.put(Datastore.class, new TrackerFakes.Store());
            services.put(Consensus.class, this);
            services.put(ClusterRecords.class, replicatedRecords());
            services.put(ClusterConfig.class, SimulatedCluster::settings);
            services.put(Monitor.class, stub(Monitor.class, Map.of("latest", this::metrics)));
            services.put(
                    Allocator.class,
                    stub(Allocator.class, Map.of("metrics", none -> List.of("ping"), "allocate", none -> peers())));
            services.put(TrustPolicy.class, stub(TrustPolicy.class, Map.of("isTrusted", peer -> true)));
            services.put(
                    PinSizes.class,
                    stub(
                            PinSizes.class,
                            Map.of(
                                    "size",
                                    cid -> sizes.containsKey((Cid) cid[0])
                                            ? OptionalLong.of(sizes.get((Cid) cid[0]))
                                            : OptionalLong.empty())));
            services.put(
                    EventLog.class, stub(EventLog.class, Map.of("publish", event -> events.add((Event) event[0]))));
            LocalPeer peer = new LocalPeer(
                    id,
                    executors,
                    executors.workers("calls", 1, 1),
                    new Parts(services.context()),
                    new Informers(),
                    new ProblemSources());
            PinsetWriter writer = new PinsetWriter(peer, List::of);
            new PinningModule(peer, writer, new PlacementModule(peer, writer))
                    .register(new Registrations(services.context()));
            component = new RequestsComponent(services.context(), executors, TrackerFakes.secrets());
        }

        private Object metrics(Object[] arguments) {
            return arguments.length > 1
                    ? Optional.empty()
                    : peers().stream()
                            .map(peer -> new Metric("ping", peer, "", Long.MAX_VALUE, true, 0, false, 0))
                            .toList();
        }

        private ClusterRecords replicatedRecords() {
            return stub(
                    ClusterRecords.class,
                    Map.of(
                            "put",
                                    a -> replicate(
                                            peer -> peer.records.put((String) a[0], (String) a[1], (byte[]) a[2])),
                            "delete", a -> replicate(peer -> peer.records.delete((String) a[0], (String) a[1])),
                            "get", a -> records.get((String) a[0], (String) a[1]),
                            "scan", a -> records.scan((String) a[0], (String) a[1]),
                            "unavailable", none -> records.unavailable()));
        }

        private CompletionStage<Void> replicate(Consumer<Peer> change) {
            Runnable hook = beforeRecordWrite;
            beforeRecordWrite = () -> {};
            hook.run();
            CompletionStage<Void> written = broadcast(recordLink, change);
            Runnable after = afterRecordWrite;
            afterRecordWrite = () -> {};
            after.run();
            return written;
        }

        private CompletionStage<Void> broadcast(Link link, Consumer<Peer> change) {
            change.accept(this);
            peers.stream().filter(other -> !other.equals(this)).forEach(other -> link.send(() -> change.accept(other)));
            return CompletableFuture.completedFuture(null);
        }

        void stopBundle() {
            component.close();
        }

        void startBundle() {
            component = new RequestsComponent(services.context(), executors, TrackerFakes.secrets());
        }

        PinRequests requests() {
            return services.part(PinRequests.class).get();
        }

        Pinset operator() {
            return services.part(Pinset.class).get();
        }

        Pinset as(Caller caller) {
            return requests().view(caller).service(Pinset.class);
        }

        /** The options of the shared pin. */
        PinOptions shared(int number) {
            return state.get(cid(number)).orElseThrow().options();
        }

        boolean has(int number) {
            return state.contains(cid(number));
        }

        void setQuota(String user, long bytes, long pins, long unfinished) {
            broadcast(
                    recordLink,
                    peer -> peer.records.put(Quotas.TABLE, user, new Quota(bytes, pins, unfinished).encode()));
        }

        Usage usage(String user) {
            return new RequestRows(new Parts(services.context())).usage(user);
        }

        @Override
        public CompletionStage<Void> logPin(Pin pin) {
            PinCodec codec = new ProtobufPinCodec();
            Pin stored = codec.decode(codec.encode(pin));
            runPinHook();
            long tag = ++lastTag;
            return broadcast(pinLink, peer -> peer.apply(pin.cid(), all -> all.put(tag, stored)));
        }

        @Override
        public CompletionStage<Void> logUnpin(Pin pin) {
            runPinHook();
            Set<Long> observed =
                    Set.copyOf(elements.getOrDefault(pin.cid(), new TreeMap<>()).keySet());
            return broadcast(
                    pinLink, peer -> peer.apply(pin.cid(), all -> all.keySet().removeAll(observed)));
        }

        private void runPinHook() {
            Runnable hook = beforePinWrite;
            beforePinWrite = () -> {};
            hook.run();
        }

        private void apply(Cid cid, Consumer<NavigableMap<Long, Pin>> change) {
            NavigableMap<Long, Pin> all = elements.computeIfAbsent(cid, none -> new TreeMap<>());
            change.accept(all);
            Pin old = state.pins.remove(cid);
            PinsetListener current = listener.now();
            if (!all.isEmpty()) {
                state.add(all.lastEntry().getValue());
            }
            if (current != null && !all.isEmpty()) {
                current.pinned(all.lastEntry().getValue());
            } else if (current != null && old != null) {
                current.unpinned(old);
            }
        }

        @Override
        public List<PeerId> peers() {
            return peers.stream().map(peer -> peer.id).sorted().toList();
        }

        @Override
        public Optional<PeerId> leader() {
            return Optional.empty();
        }

        @Override
        public CompletionStage<Void> ready() {
            return CompletableFuture.completedFuture(null);
        }
    }

    private static ClusterSettings settings() {
        Duration hour = Duration.ofHours(1);
        return new ClusterSettings(
                "test",
                false,
                List.of(),
                List.of(),
                List.of(),
                new ClusterSettings.Connections(400, 100, hour),
                ClusterSettings.Resources.DEFAULT,
                new ClusterSettings.Pubsub(hour, hour, 1, 2, 6, false),
                hour,
                hour,
                hour,
                -1,
                -1,
                hour,
                hour,
                hour,
                ClusterSettings.PinOnly.ALL,
                true,
                false,
                List.of(),
                "peerstore",
                List.of());
    }
}
