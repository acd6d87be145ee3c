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
package org.pinion.maintenance.sizes;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.config.TestSection;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.IpfsId;
import org.pinion.spi.Metric;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.Pin;
import org.pinion.spi.RepoStat;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.capacity.PinMeter;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.cluster.PinStatuses;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.informer.Informer;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;
import org.pinion.spi.ipfsconnector.IpfsRepo;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.query.PeerQueries;
import org.pinion.spi.query.QueryHandler;
import org.pinion.spi.rpc.RpcClient;
import org.pinion.spi.state.PinState;

/** Peers that run this bundle in one thread, with one pin set and simulated time. Each has its own datastore and IPFS node. */
final class SimulatedCluster {
    final ManualExecutors time = new ManualExecutors();
    final TrackerFakes.State state = new TrackerFakes.State();
    final Set<PeerId> members = new TreeSet<>();
    final Set<PeerId> dead = new HashSet<>();
    final Set<PeerId> untrusted = new HashSet<>();
    final Map<Cid, byte[]> blocks = new HashMap<>();
    final Map<PeerId, RepoStat> repos = new HashMap<>();
    int queries;

    private final Map<PeerId, Node> nodes = new HashMap<>();
    private final Map<String, Metric> metrics = new HashMap<>();

    /** One peer. */
    final class Node implements IpfsConnector, PinMeter {
        final PeerId id;
        final TrackerFakes.Store datastore = new TrackerFakes.Store();
        final Map<Cid, Long> held = new HashMap<>();
        final Map<Cid, Long> fetched = new HashMap<>();
        final List<Cid> recovered = new ArrayList<>();
        int measurements;

        private final List<Object> services = new ArrayList<>();
        private final Map<String, Object> settings;
        private SizeService service;

        private Node(PeerId id, Map<String, Object> settings) {
            this.id = id;
            this.settings = settings;
            service = start();
        }

        private SizeService start() {
            TestServices registry = new TestServices();
            registry.put(Datastore.class, datastore);
            registry.put(PinState.class, state);
            registry.put(IpfsConnector.class, this);
            registry.put(PeerNames.class, names());
            registry.put(PeerQueries.class, fake(PeerQueries.class, args -> query(id, args)));
            registry.put(TrustPolicy.class, fake(TrustPolicy.class, args -> !untrusted.contains((PeerId) args[0])));
            registry.put(Monitor.class, fake(Monitor.class, SimulatedCluster.this::latest));
            registry.put(IpfsRepo.class, fake(IpfsRepo.class, args -> done(repos.get(id))));
            registry.put(RpcClient.class, fake(RpcClient.class, args -> done(repos.get((PeerId) args[0]))));
            registry.put(IpfsBlocks.class, fake(IpfsBlocks.class, args -> done(blocks.get((Cid) args[0]))));
            registry.put(PinStatuses.class, fake(PinStatuses.class, args -> done(pinnedEverywhere((Cid) args[0]))));
            registry.put(PinTracker.class, fake(PinTracker.class, args -> {
                recovered.add((Cid) args[0]);
                return new CompletableFuture<>();
            }));
            SizesSettings section = SizesSettings.of(TestSection.of("maintenance.sizes", settings));
            SizeService started = new SizeService(id, time, new Parts(registry.context()), section);
            started.start(new SizeService.Registry() {
                @Override
                public <T> void register(Class<T> type, T instance) {
                    services.add(instance);
                }
            });
            return started;
        }

        void stop() {
            service.close();
            services.clear();
        }

        void startAgain() {
            service = start();
        }

        <T> T get(Class<T> type) {
            return all(type).get(0);
        }

        private <T> List<T> all(Class<T> type) {
            return services.stream().filter(type::isInstance).map(type::cast).toList();
        }

        OptionalLong size(Cid cid) {
            return get(PinSizes.class).size(cid);
        }

        /** Publishes its space, as the cluster does regularly. */
        void report() {
            Informer.Reading reading =
                    get(Informer.class).measure().toCompletableFuture().join().get(0);
            publish(id, reading.name(), reading.value());
        }

        @Override
        public CompletableFuture<Long> measure(Pin pin) {
            measurements++;
            return done(held.get(pin.cid()));
        }

        @Override
        public Map<Cid, Long> fetchedBytes() {
            return fetched;
        }

        @Override
        public CompletableFuture<IpfsPinStatus> pinStatus(Pin pin) {
            IpfsPinStatus pinned = pin.maxDepth() == 0 ? IpfsPinStatus.DIRECT : IpfsPinStatus.RECURSIVE;
            return done(held.containsKey(pin.cid()) ? pinned : IpfsPinStatus.UNPINNED);
        }

        @Override
        public CompletableFuture<IpfsId> id() {
            throw new AssertionError("not needed");
        }

        @Override
        public CompletableFuture<Void> pin(Pin pin) {
            throw new AssertionError("sizes never pin");
        }

        @Override
        public CompletableFuture<Void> unpin(Cid cid) {
            throw new AssertionError("sizes never unpin");
        }

        @Override
        public Cursor<IpfsPin> pins(Set<IpfsPinStatus> kinds) {
            throw new AssertionError("not needed");
        }
    }

    Node add(int number, Map<String, Object> settings) {
        Node node = new Node(TrackerFakes.peer(number), settings);
        nodes.put(node.id, node);
        members.add(node.id);
        return node;
    }

    Node add(int number) {
        return add(number, Map.of());
    }

    /** A peer of IPFS Cluster, which has no queries and publishes only its free space. */
    PeerId addGoPeer(int number, long used, long capacity) {
        PeerId peer = TrackerFakes.peer(number);
        members.add(peer);
        repos.put(peer, new RepoStat(used, capacity));
        publish(peer, "freespace", Long.toUnsignedString(capacity - used));
        return peer;
    }

    void pin(Pin pin) {
        state.add(pin);
        nodes.values()
                .forEach(
                        node -> node.all(PinsetListener.class).stream().limit(1).forEach(to -> to.pinned(pin)));
    }

    void unpin(Cid cid) {
        Pin pin = Objects.requireNonNull(state.pins.remove(cid));
        nodes.values()
                .forEach(
                        node -> node.all(PinsetListener.class).stream().limit(1).forEach(to -> to.unpinned(pin)));
    }

    void pass(int seconds) {
        for (int i = 0; i < seconds * 4; i++) {
            time.advance(Duration.ofMillis(250));
        }
    }

    void publish(PeerId peer, String name, String value) {
        Instant now = time.clock().instant();
        long expiry = Metric.unixNanos(now.plus(Duration.ofHours(1)));
        metrics.put(name + peer, new Metric(name, peer, value, expiry, true, 0, false, 0).receivedAt(now));
    }

    private Object latest(Object[] args) {
        return args.length == 2
                ? Optional.ofNullable(metrics.get(args[0].toString() + args[1]))
                : metrics.values().stream()
                        .filter(metric -> metric.name().equals(args[0]))
                        .toList();
    }

    private GlobalPinInfo pinnedEverywhere(Cid cid) {
        SortedMap<PeerId, PeerPinStatus> peers = new TreeMap<>();
        for (PeerId peer : state.get(cid).orElseThrow().allocations()) {
            peers.put(peer, new PeerPinStatus("", null, List.of(), TrackerStatus.PINNED, null, "", 0, false));
        }
        return new GlobalPinInfo(cid, "", List.of(), List.of(), null, new TreeMap<>(), peers);
    }

    @SuppressWarnings("unchecked") // the third argument of PeerQueries.call
    private CompletableFuture<Map<String, Object>> query(PeerId caller, Object[] args) {
        queries++;
        Node asked = nodes.get((PeerId) args[0]);
        for (QueryHandler handler : asked == null ? List.<QueryHandler>of() : asked.all(QueryHandler.class)) {
            if (handler.name().equals(args[1])) {
                return done(
                        handler.answer(caller, (Map<String, Object>) args[2]).next());
            }
        }
        return CompletableFuture.failedFuture(new ClusterException(ErrorCode.NOT_SUPPORTED, "no such handler"));
    }

    private PeerNames names() {
        return new PeerNames() {
            @Override
            public List<PeerId> members() {
                return List.copyOf(members);
            }

            @Override
            public List<Member> live() {
                throw new UnsupportedOperationException();
            }

            @Override
            public boolean isAlive(PeerId peer) {
                return members.contains(peer) && !dead.contains(peer);
            }

            @Override
            public String name(PeerId peer) {
                return peer.toString();
            }

            @Override
            public PeerId resolve(String idOrName) {
                return PeerId.parse(idOrName);
            }
        };
    }

    private static <T> CompletableFuture<T> done(@Nullable T value) {
        return value == null
                ? CompletableFuture.failedFuture(new ClusterException(ErrorCode.NOT_FOUND, "not here"))
                : CompletableFuture.completedFuture(value);
    }

    /** A contract of which this bundle calls one method. */
    private static <T> T fake(Class<T> type, Function<Object[], Object> method) {
        return type.cast(java.lang.reflect.Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, called, args) -> switch (called.getName()) {
                    case "hashCode" -> System.identityHashCode(proxy);
                    case "equals" -> System.identityHashCode(proxy) == System.identityHashCode(args[0]);
                    case "toString" -> type.getName();
                    default -> method.apply(args);
                }));
    }
}
