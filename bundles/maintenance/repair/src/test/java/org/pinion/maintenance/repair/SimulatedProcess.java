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
package org.pinion.maintenance.repair;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.pinion.cluster.common.Informers;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.PinsetWriter;
import org.pinion.cluster.common.ProblemSources;
import org.pinion.cluster.common.Registrations;
import org.pinion.cluster.heartbeat.MemberNames;
import org.pinion.cluster.placement.PlacementModule;
import org.pinion.config.TestSection;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Metric;
import org.pinion.spi.Pin;
import org.pinion.spi.allocator.AllocationRequest;
import org.pinion.spi.allocator.Allocator;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.config.ClusterConfig;
import org.pinion.spi.config.ClusterSettings;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.spi.pintracker.RetainedCopies;
import org.pinion.spi.placement.AllocationFilter;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.query.PeerQueries;
import org.pinion.spi.query.QueryHandler;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.rpc.RpcClient;
import org.pinion.spi.rpc.RpcMethods;
import org.pinion.spi.state.PinState;

/** What runs on a {@link SimulatedPeer} between a start and a kill: the real bundles, and their view of the simulation. */
final class SimulatedProcess {
    final ManualExecutors executors = new ManualExecutors();
    final TestServices services = new TestServices();

    private final SimulatedPeer peer;
    private final SimulatedCluster cluster;
    private final Map<String, Map<PeerId, Metric>> metrics = new TreeMap<>();
    private final @Nullable RepairComponent repair;

    SimulatedProcess(SimulatedPeer peer) {
        this.peer = peer;
        cluster = peer.cluster;
        executors.setClock(peer.clockOffset);
        ClusterSettings settings = settings();
        services.put(ClusterConfig.class, () -> settings);
        services.put(Datastore.class, peer.store);
        provideConsensus();
        provideMetrics();
        provideCalls();
        LocalPeer local = new LocalPeer(
                peer.id,
                executors,
                executors.workers("calls", 1, 1),
                new Parts(services.context()),
                new Informers(),
                new ProblemSources());
        provideNames(new MemberNames(local));
        PlacementModule placement = new PlacementModule(local, new PinsetWriter(local, List::of));
        placement.register(new Registrations(services.context()));
        repair = peer.reference
                ? null
                : new RepairComponent(
                        services.context(),
                        TestSection.of("maintenance.repair", cluster.section),
                        executors,
                        peer.id,
                        cluster::run);
        List<AllocationFilter> filters = all(AllocationFilter.class);
        placement.allocator().filterWith(() -> filters);
    }

    RepairComponent repair() {
        return Objects.requireNonNull(repair);
    }

    /** Registers a service whose methods are the cases of a function. */
    private <T> void provide(
            Class<T> type, BiFunction<String, Object[], @Nullable Object> methods, Class<?>... further) {
        Class<?>[] types = Stream.concat(Stream.of(type), Stream.of(further)).toArray(Class<?>[]::new);
        services.put(
                type,
                type.cast(Proxy.newProxyInstance(
                        type.getClassLoader(), types, (self, method, arguments) -> switch (method.getName()) {
                            case "hashCode" -> System.identityHashCode(self);
                            case "equals" -> self == arguments[0];
                            default -> methods.apply(method.getName(), arguments);
                        })));
    }

    private CompletableFuture<?> write(Object key, @Nullable Object value) {
        peer.write(key, value);
        return CompletableFuture.completedFuture(null);
    }

    private void provideConsensus() {
        provide(PinState.class, (method, arguments) -> {
            if (method.equals("get")) {
                return Optional.ofNullable(peer.pins.get((Cid) arguments[0]));
            }
            peer.scans++;
            return Cursor.of(List.copyOf(
                    (arguments[0] instanceof Cid after ? peer.pins.tailMap(after, false) : peer.pins).values()));
        });
        provide(
                Consensus.class,
                (method, arguments) ->
                        write(((Pin) arguments[0]).cid(), method.equals("logPin") ? arguments[0] : null));
        provide(TrustPolicy.class, (method, arguments) -> true);
        provide(PinSizes.class, (method, arguments) -> OptionalLong.of(SimulatedCluster.PIN_BYTES));
        if (cluster.hasRecords) {
            provide(ClusterRecords.class, (method, arguments) -> switch (method) {
                case "put" -> write(arguments[0] + " " + arguments[1], arguments[2]);
                case "delete" -> write(arguments[0] + " " + arguments[1], null);
                case "get" -> Optional.ofNullable(peer.records.get(arguments[0] + " " + arguments[1]));
                case "scan" -> scan((String) arguments[0]);
                default -> Optional.empty();
            });
        }
    }

    private Cursor<ClusterRecord> scan(String table) {
        return Cursor.of(peer.records.subMap(table + " ", table + "!").entrySet().stream()
                .map(row -> new ClusterRecord(table, row.getKey().substring(table.length() + 1), row.getValue()))
                .toList());
    }

    private void provideMetrics() {
        provide(Monitor.class, (method, arguments) -> {
            if (method.equals("names")) {
                return List.copyOf(metrics.keySet());
            }
            Map<PeerId, Metric> latest = metrics.getOrDefault((String) arguments[0], Map.of());
            return arguments.length == 2
                    ? Optional.ofNullable(latest.get((PeerId) arguments[1]))
                    : latest.values().stream()
                            .filter(metric ->
                                    !metric.isExpired(executors.clock().instant()))
                            .toList();
        });
        provide(
                Allocator.class,
                (method, arguments) -> method.equals("metrics")
                        ? List.of("freespace")
                        : ((AllocationRequest) arguments[0])
                                .candidates().keySet().stream()
                                        .sorted(Comparator.comparing((PeerId id) -> -cluster.peer(id).freeSpace)
                                                .thenComparing(Comparator.naturalOrder()))
                                        .toList());
    }

    private void provideNames(MemberNames real) {
        provide(PeerNames.class, (method, arguments) -> switch (method) {
            case "live" -> real.live();
            case "name" -> "peer" + cluster.peer((PeerId) arguments[0]).index;
            case "resolve" -> cluster.peer(Integer.parseInt(((String) arguments[0]).substring(4))).id;
            default -> List.copyOf(metrics.getOrDefault("ping", Map.of()).keySet());
        });
    }

    private void provideCalls() {
        provide(
                PinTracker.class,
                (method, arguments) -> switch (method) {
                    case "status" -> CompletableFuture.completedFuture(peer.status((Cid) arguments[0]));
                    case "retained" -> Cursor.of(List.copyOf(peer.retained));
                    default -> Cursor.of(peer.failedCopies());
                },
                RetainedCopies.class);
        provide(RpcClient.class, (method, arguments) -> {
            if (method.equals("call")) {
                return call(arguments[0], other -> other.status((Cid) arguments[2]));
            }
            boolean retained = arguments[1].equals(RpcMethods.TRACKER_RETAINED);
            return call(
                            arguments[0],
                            other ->
                                    retained ? Cursor.of(List.copyOf(other.retained)) : Cursor.of(other.failedCopies()))
                    .join();
        });
        provide(
                PeerQueries.class,
                (method, arguments) -> call(arguments[0], other -> {
                    Map<String, Object> request = new HashMap<>();
                    ((Map<?, ?>) arguments[2]).forEach((key, value) -> request.put((String) key, value));
                    return other.process().all(QueryHandler.class).stream()
                            .filter(handler -> handler.name().equals(arguments[1]))
                            .findFirst()
                            .orElseThrow()
                            .answer(peer.id, request)
                            .next();
                }));
    }

    private CompletableFuture<Object> call(Object id, Function<SimulatedPeer, Object> answer) {
        peer.calls++;
        SimulatedPeer other = cluster.peer((PeerId) id);
        return cluster.connected(peer, other)
                ? CompletableFuture.completedFuture(answer.apply(other))
                : CompletableFuture.failedFuture(new ClusterException(ErrorCode.UNAVAILABLE, "unreachable"));
    }

    void step() {
        if (cluster.steps % (SimulatedCluster.PING.toMillis() / SimulatedCluster.STEP.toMillis()) == 1) {
            cluster.peers.stream()
                    .filter(other -> cluster.connected(peer, other))
                    .forEach(this::hear);
        }
        executors.advance(SimulatedCluster.STEP);
    }

    private void hear(SimulatedPeer other) {
        String ping = other.reference
                ? "{}"
                : "{\"cluster\":\"crdt:test\",\"role\":\"writer\",\"controller\":\"on\""
                        + (other.ipfsUp ? "}" : ",\"problems\":[\"ipfs-away: down\"]}");
        long expiry = Metric.unixNanos(executors.clock().instant().plus(SimulatedCluster.PING.multipliedBy(2)));
        for (Metric metric : List.of(
                new Metric("ping", other.id, ping, expiry, true, 0, false, 0),
                new Metric("freespace", other.id, "", expiry, true, other.freeSpace, false, 0))) {
            metrics.computeIfAbsent(metric.name(), name -> new TreeMap<>()).put(other.id, metric);
        }
    }

    private final Map<Class<?>, List<?>> found = new HashMap<>();

    /** The services of a type that the bundles have registered. */
    <T> List<T> all(Class<T> type) {
        return found.computeIfAbsent(type, this::lookUp).stream()
                .map(type::cast)
                .toList();
    }

    private List<?> lookUp(Class<?> type) {
        try {
            ServiceReference<?>[] references = services.context().getServiceReferences(type.getName(), null);
            return references == null
                    ? List.of()
                    : Stream.of(references).map(services.context()::getService).toList();
        } catch (InvalidSyntaxException e) {
            throw new AssertionError(e);
        }
    }

    private ClusterSettings settings() {
        return new ClusterSettings(
                "peer" + peer.index,
                false,
                List.of(),
                List.of(),
                List.of(),
                new ClusterSettings.Connections(400, 100, Duration.ofMinutes(2)),
                ClusterSettings.Resources.DEFAULT,
                new ClusterSettings.Pubsub(Duration.ofMinutes(30), Duration.ofSeconds(10), 4, 2, 6, false),
                Duration.ofSeconds(3),
                Duration.ofMinutes(5),
                Duration.ofMinutes(12),
                -1,
                -1,
                SimulatedCluster.PING,
                Duration.ofSeconds(5),
                Duration.ZERO,
                ClusterSettings.PinOnly.ALL,
                !cluster.repairOn,
                false,
                List.of(),
                "peerstore",
                List.of());
    }
}
