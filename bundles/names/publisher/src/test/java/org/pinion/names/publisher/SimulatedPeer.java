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
package org.pinion.names.publisher;

import static org.pinion.names.publisher.SimulatedCluster.stub;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.pinion.config.TestSection;
import org.pinion.ipld.dag.ipns.IpnsNames;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.itests.testkit.fakes.MemoryClusterRecords;
import org.pinion.itests.testkit.fakes.TestFolder;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.ByteQuotas;
import org.pinion.spi.access.Caller;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.cluster.RequestedPinStore;
import org.pinion.spi.config.ClusterConfig;
import org.pinion.spi.config.ClusterSettings;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.NamedCluster;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.events.EventLog;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.ipfsnode.NodeBlocks;
import org.pinion.spi.names.ClusterNames;
import org.pinion.spi.names.IpnsRouting;
import org.pinion.spi.names.LocalNames;
import org.pinion.spi.names.NameResolver;
import org.pinion.spi.names.VersionOwners;
import org.pinion.spi.names.VersionReservations;
import org.pinion.spi.placement.CopyState;
import org.pinion.spi.placement.CopySurvey;
import org.pinion.spi.placement.ReplicaMover;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.query.PeerQueries;
import org.pinion.spi.query.QueryHandler;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordListener;

/** The real component on a peer of a {@link SimulatedCluster}, called through its endpoints. */
final class SimulatedPeer {
    final PeerId id;
    final ManualExecutors executors = new ManualExecutors();
    final MemoryClusterRecords records = new MemoryClusterRecords();
    final Path folder;
    Caller caller = Caller.operator("", "");
    String remote = "127.0.0.1";
    boolean isFollower;

    private final SimulatedCluster cluster;
    private TestServices services = new TestServices();
    private @Nullable NamesComponent component;
    private boolean running;

    SimulatedPeer(SimulatedCluster cluster, PeerId id, Path folder) {
        this.cluster = cluster;
        this.id = id;
        this.folder = folder;
    }

    private <T> void provide(Class<T> type, Map<String, Function<Object[], ?>> methods, Class<?>... more) {
        services.put(type, stub(type, methods, more));
    }

    void start(String secret) {
        services = new TestServices();
        running = true;
        provideRecords();
        provideMembers();
        providePins();
        provideNetwork();
        provideQuotas();
        Secrets secrets =
                stub(Secrets.class, Map.of("peerId", none -> id, "value", key -> Optional.of('"' + secret + '"')));
        EventLog events = stub(EventLog.class, Map.of("publish", event -> true));
        component = new NamesComponent(
                services.context(),
                TestSection.of("names.publisher"),
                secrets,
                new TestFolder(folder),
                events,
                executors);
    }

    void stop() {
        running = false;
        Objects.requireNonNull(component).close();
    }

    boolean isRunning() {
        return running;
    }

    private void provideRecords() {
        BiFunction<Object[], Optional<ClusterRecord>, ?> write = (arguments, record) -> {
            cluster.write(this, (String) arguments[0], (String) arguments[1], record);
            return CompletableFuture.completedFuture(null);
        };
        provide(
                ClusterRecords.class,
                Map.of(
                        "put",
                                put -> write.apply(
                                        put, Optional.of(new ClusterRecord((String) put[0], (String) put[1], (byte[])
                                                put[2]))),
                        "delete", delete -> write.apply(delete, Optional.empty()),
                        "get", get -> records.get((String) get[0], (String) get[1]),
                        "scan", scan -> records.scan((String) scan[0], (String) scan[1]),
                        "unavailable", none -> records.unavailable()));
    }

    private void provideMembers() {
        provide(
                PeerNames.class,
                Map.of(
                        "live",
                                none -> cluster.reachableFrom(this).stream()
                                        .map(peer -> new PeerNames.Member(
                                                peer.id, !peer.isFollower, true, true, false, true))
                                        .toList(),
                        "isAlive", peer -> reachable(peer[0]).isPresent(),
                        "name", peer -> peer[0].toString()));
        provide(
                TrustPolicy.class,
                Map.of(
                        "isTrusted",
                        asked -> cluster.trustsEverybody
                                || cluster.peers.stream().anyMatch(peer -> peer.id.equals(asked[0]))));
        provide(Consensus.class, Map.of(), NamedCluster.class);
        provide(PeerQueries.class, Map.of("call", call -> query(call[0], call[1], (Map<?, ?>) call[2])));
        provide(ClusterConfig.class, Map.of("settings", none -> settings()));
    }

    private ClusterSettings settings() {
        Duration any = Duration.ofMinutes(1);
        return new ClusterSettings(
                "peer",
                false,
                List.of(),
                List.of(),
                List.of(),
                new ClusterSettings.Connections(1, 1, any),
                ClusterSettings.Resources.DEFAULT,
                new ClusterSettings.Pubsub(any, any, 1, 1, 1, false),
                any,
                any,
                any,
                -1,
                -1,
                any,
                any,
                any,
                ClusterSettings.PinOnly.ALL,
                false,
                isFollower,
                List.of(),
                "peerstore",
                List.of());
    }

    private Optional<SimulatedPeer> reachable(Object peerId) {
        return cluster.reachableFrom(this).stream()
                .filter(peer -> peer.id.equals(peerId))
                .findFirst();
    }

    CompletableFuture<Map<String, Object>> query(Object peerId, Object name, Map<?, ?> request) {
        Map<String, Object> document = new HashMap<>();
        request.forEach((key, value) -> document.put(key.toString(), value));
        return CompletableFuture.supplyAsync(
                () -> reachable(peerId).orElseThrow().all(QueryHandler.class).stream()
                        .filter(handler -> handler.name().equals(name))
                        .findFirst()
                        .orElseThrow()
                        .answer(id, document)
                        .next(),
                Runnable::run);
    }

    private void providePins() {
        provide(
                Pinset.class,
                Map.of(
                        "get", cid -> Optional.ofNullable(cluster.pins.get((Cid) cid[0])),
                        "pin", pin -> CompletableFuture.completedFuture(pin((Pin) pin[0]))));
        provide(
                RequestedPinStore.class,
                Map.of("remove", cid -> CompletableFuture.completedFuture(cluster.unpin((Cid) cid[0]))));
        provide(ReplicaMover.class, Map.of("survey", asked -> {
            CopyState state =
                    cluster.unavailable.contains(((Pin) asked[0]).cid()) ? CopyState.RETRYING : CopyState.COMPLETE;
            return CompletableFuture.completedFuture(new CopySurvey(
                    cluster.reachableFrom(this).stream().collect(Collectors.toMap(peer -> peer.id, peer -> state)),
                    false));
        }));
    }

    /** Allocates the preferred peers first, and then the others in their order. */
    private Pin pin(Pin asked) {
        PinOptions options = settings().withDefaults(asked.options());
        Pin pin = asked.withOptions(options)
                .withAllocations(Stream.concat(
                                options.userAllocations().stream(),
                                cluster.peers.stream().map(peer -> peer.id))
                        .distinct()
                        .limit(Math.max(0, options.replicationMax()))
                        .toList());
        cluster.pins.put(pin.cid(), pin);
        return pin;
    }

    private void provideQuotas() {
        provide(
                PinSizes.class,
                Map.of(
                        "size",
                        cid -> Stream.ofNullable(cluster.sizes.get((Cid) cid[0]))
                                .mapToLong(Long::longValue)
                                .findFirst()));
        services.put(
                ByteQuotas.class,
                user -> Optional.ofNullable(cluster.quotas.get(user))
                        .map(allowed -> new ByteQuotas.Allowance(
                                ownedBy(user).stream()
                                        .mapToLong(cid -> cluster.sizes.getOrDefault(cid, 0L))
                                        .sum(),
                                allowed)));
    }

    /** The versions that count against a user's quota. */
    List<Cid> ownedBy(String user) {
        return all(VersionOwners.class).get(0).keptByUser().getOrDefault(user, List.of());
    }

    long reservedBy(String user) {
        return all(VersionReservations.class).get(0).reservedBytes(user);
    }

    private void provideNetwork() {
        provide(NodeBlocks.class, Map.of());
        provide(
                IpnsRouting.class,
                Map.of(
                        "put",
                                put -> CompletableFuture.runAsync(
                                        () -> cluster.sent.add((IpnsRecord) put[0]), Runnable::run),
                        "lookUp",
                                name -> found(cluster.sent.stream()
                                        .filter(record -> record.name().equals(name[0]))
                                        .max(IpnsRecord.PRECEDENCE))));
        provide(NameResolver.class, Map.of("resolve", path -> {
            cluster.lookups++;
            return found(Optional.ofNullable(cluster.foreignNames.get(path[0].toString())));
        }));
    }

    private static <T> CompletableFuture<T> found(Optional<T> value) {
        return value.map(CompletableFuture::completedFuture)
                .orElseGet(() ->
                        CompletableFuture.failedFuture(new ClusterException(ErrorCode.NOT_FOUND, "no such record")));
    }

    <T> List<T> all(Class<T> type) {
        try {
            ServiceReference<?>[] found = services.context().getServiceReferences(type.getName(), null);
            return found == null
                    ? List.of()
                    : Stream.of(found)
                            .map(one -> type.cast(services.context().getService(one)))
                            .toList();
        } catch (InvalidSyntaxException e) {
            throw new AssertionError(e);
        }
    }

    void recordChanged(String table, String key) {
        all(RecordListener.class).forEach(listener -> listener.changed(table, key));
    }

    void unpinned(Pin pin) {
        all(PinsetListener.class).forEach(listener -> listener.unpinned(pin));
    }

    /** Calls an endpoint with parameters of the form {@code name=value}; {@code key} goes into the body. */
    Object call(String operation, String... parameters) {
        Endpoint endpoint = all(EndpointProvider.class).stream()
                .flatMap(provider -> provider.endpoints().stream())
                .filter(one -> one.name().equals(operation))
                .findFirst()
                .orElseThrow();
        Map<String, String> values = new HashMap<>();
        endpoint.parameters()
                .forEach(parameter -> values.put(
                        parameter.name(),
                        parameter
                                .schema()
                                .keywords()
                                .getOrDefault("default", "")
                                .toString()));
        Stream.of(parameters).map(pair -> pair.split("=", 2)).forEach(pair -> values.put(pair[0], pair[1]));
        Function<Object[], String> text = name -> Objects.requireNonNull(values.get((String) name[0]));
        Exchange exchange = stub(
                Exchange.class,
                Map.of(
                        "caller", none -> caller,
                        "request", none -> new Exchange.Request("POST", "/", Map.of(), Map.of(), Map.of(), "/", remote),
                        "auditTarget", target -> true,
                        "onStop", task -> true));
        try {
            return Objects.requireNonNull(endpoint.jsonHandler()
                    .orElseThrow()
                    .respond(stub(
                            EndpointCall.class,
                            Map.of(
                                    "text",
                                    text,
                                    "integer",
                                    text.andThen(value -> value.isEmpty() ? 0 : Long.parseLong(value)),
                                    "texts",
                                    text.andThen(value -> value.isEmpty() ? List.of() : List.of(value)),
                                    "body",
                                    none -> values,
                                    "exchange",
                                    none -> exchange))));
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    /** One field of a document that an endpoint returns. */
    String field(String field, String operation, String... parameters) {
        return String.valueOf(((Map<?, ?>) call(operation, parameters)).get(field));
    }

    /** One field of each line that an endpoint returns. */
    List<String> column(String field, String operation, String... parameters) {
        return ((List<?>) call(operation, parameters))
                .stream()
                        .map(row -> String.valueOf(((Map<?, ?>) row).get(field)))
                        .toList();
    }

    /** Begins to publish {@code blog}. */
    Cursor<?> begin(String content, String... parameters) {
        Stream<String> usual = Stream.of("name=blog", "cid=" + SimulatedCluster.cid(content));
        return (Cursor<?>)
                call("NamePublish", Stream.concat(usual, Stream.of(parameters)).toArray(String[]::new));
    }

    /** Publishes {@code blog}, or another name among the parameters, and returns the last line. */
    Map<?, ?> publish(String content, String... parameters) {
        return finish(begin(content, parameters));
    }

    Map<?, ?> finish(Object progress) {
        try (Cursor<?> lines = (Cursor<?>) progress) {
            while (true) {
                Map<?, ?> line = (Map<?, ?>) Objects.requireNonNull(lines.next());
                cluster.advance(Duration.ofSeconds(1));
                if (Boolean.TRUE.equals(line.get("switched"))) {
                    return line;
                }
            }
        }
    }

    /** The path to which {@code blog} points on this peer. */
    Optional<String> target() {
        return all(ClusterNames.class).get(0).find("blog").map(ClusterNames.Target::path);
    }

    /** The record with which this peer answers for an {@code /ipns/} path. */
    IpnsRecord record(@Nullable Object path) {
        return all(LocalNames.class)
                .get(0)
                .record(IpnsNames.parse(String.valueOf(path)).orElseThrow())
                .orElseThrow();
    }

    List<String> problems() {
        return all(ProblemSource.class).get(0).problems().stream()
                .map(Problem::code)
                .toList();
    }
}
