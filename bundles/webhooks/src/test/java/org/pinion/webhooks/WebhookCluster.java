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
package org.pinion.webhooks;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.pinion.access.keyring.sealing.SealingComponent;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.MemoryClusterRecords;
import org.pinion.itests.testkit.fakes.TestFolder;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.json.document.Documents;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.Pin;
import org.pinion.spi.PinInfo;
import org.pinion.spi.PinOptions;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.cluster.internal.PinStatuses;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.health.ClusterProblem;
import org.pinion.spi.health.internal.ClusterHealth;
import org.pinion.spi.placement.CopyState;
import org.pinion.spi.placement.CopySurvey;
import org.pinion.spi.placement.ReplicaMover;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.query.PeerQueries;
import org.pinion.spi.query.QueryHandler;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordListener;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.internal.JobAssignment;
import org.pinion.toolkit.internal.ManagedJob;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.internal.MembershipSnapshot;

/** The webhooks of several peers in one process. They share the pin set, the records and the health, which the test controls. */
final class WebhookCluster implements AutoCloseable {
    final FastExecutors executors;
    final List<Peer> peers = new ArrayList<>();
    final List<ClusterProblem> problems = new CopyOnWriteArrayList<>();
    final AtomicInteger surveys = new AtomicInteger();
    volatile CopyState copies = CopyState.COMPLETE;
    volatile String error = "";
    volatile boolean pingsArrive = true;

    /** Whether the peers trust everybody, and therefore exchange no sealing secrets. */
    volatile boolean trustsEverybody;

    final MemoryClusterRecords records = new MemoryClusterRecords();
    private final Map<Cid, Pin> pins = new ConcurrentHashMap<>();
    private final Workers network;
    private final Lane assigner;
    private final Duration timeout;
    private final Path folder;

    /** @param timeout of a request to a receiver, in real time */
    WebhookCluster(int size, Duration timeout, Path folder) {
        this(size, timeout, folder, FastExecutors.FAST);
    }

    /** @param speed how many times faster than real ones its clocks run */
    WebhookCluster(int size, Duration timeout, Path folder, int speed) {
        executors = new FastExecutors(speed);
        network = executors.workers("network", 16, 1024);
        assigner = executors.lane("assigner", 1);
        this.folder = folder;
        this.timeout = timeout;
        IntStream.rangeClosed(1, size)
                .mapToObj(TrackerFakes::peer)
                .sorted(Comparator.comparing(PeerId::toString))
                .forEach(id -> peers.add(new Peer(id)));
        peers.forEach(Peer::start);
        assigner.execute(this::assign);
    }

    /** Gives the shared job to the lowest ID among the reachable peers that offer it. */
    private void assign() {
        assigner.schedule(Duration.ofSeconds(1), this::assign);
        List<Peer> offering = peers.stream()
                .filter(peer -> peer.sharedJob()
                        .flatMap(ManagedJob::sharing)
                        .filter(ManagedJob.Sharing::offered)
                        .isPresent())
                .toList();
        for (Peer peer : peers) {
            List<PeerId> seen = offering.stream()
                    .filter(other -> other.equals(peer) || (!other.isolated && !peer.isolated && pingsArrive))
                    .map(other -> other.id)
                    .toList();
            peer.sharedJob().ifPresent(job -> job.assign(new JobAssignment(peer.id, List.of(seen))));
        }
    }

    /** One peer, whose datastore outlives its component. */
    final class Peer {
        final PeerId id;
        final TestServices services = new TestServices();
        volatile boolean isolated;

        /** As the sender, it hangs until this completes. */
        volatile CompletableFuture<Boolean> awake = CompletableFuture.completedFuture(true);

        private volatile @Nullable WebhooksComponent component;
        private volatile @Nullable SealingComponent keyring;

        Peer(PeerId id) {
            this.id = id;
            services.put(Datastore.class, new TrackerFakes.Store());
            services.put(ClusterRecords.class, records);
            records.listen((table, key) -> all(RecordListener.class).forEach(listener -> listener.changed(table, key)));
            fake(PinState.class, (method, arguments) -> Optional.ofNullable(pins.get((Cid) arguments[0])));
            fake(
                    TrustPolicy.class,
                    (method, arguments) ->
                            trustsEverybody || peers.stream().anyMatch(peer -> peer.id.equals(arguments[0])));
            fake(Consensus.class, (method, arguments) -> List.of());
            fake(Secrets.class, (method, arguments) -> method.equals("peerId") ? id : Optional.empty());
            fake(ClusterHealth.class, (method, arguments) -> {
                awake.join();
                return List.copyOf(problems);
            });
            fake(ReplicaMover.class, (method, arguments) -> survey((Collection<?>) arguments[1]));
            fake(PinStatuses.class, (method, arguments) -> failedStatus((Cid) arguments[0]));
            fake(PeerQueries.class, (method, arguments) -> network.call("busy", () -> ask(arguments)));
            fake(
                    MembershipSnapshot.class,
                    (method, arguments) -> method.equals("of")
                            ? member((PeerId) arguments[0])
                            : peers.stream().map(peer -> member(peer.id)).toList());
            fake(
                    Members.class,
                    (method, arguments) ->
                            all(MembershipSnapshot.class).findFirst().orElseThrow());
            fake(PeerNames.class, (method, arguments) -> switch (method) {
                case "members" -> peers.stream().map(peer -> peer.id).toList();
                case "live" ->
                    peers.stream()
                            .map(peer -> new PeerNames.Member(peer.id, true, true, false, true))
                            .toList();
                case "offline" -> List.of();
                case "name" -> arguments[0].toString();
                default -> true;
            });
        }

        private MemberState member(PeerId peer) {
            return new MemberState(peer, peer.toString(), MemberState.Role.MEMBER, true, true, "");
        }

        private <T> void fake(Class<T> type, BiFunction<String, Object[], Object> answer) {
            InvocationHandler handler =
                    (proxy, method, arguments) -> method.getName().equals("equals")
                            ? (Object) (System.identityHashCode(proxy) == System.identityHashCode(arguments[0]))
                            : answer.apply(method.getName(), arguments);
            services.put(
                    type,
                    type.cast(Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {type}, handler)));
        }

        private @Nullable Map<String, Object> ask(Object[] arguments) {
            Peer other = peers.stream()
                    .filter(peer -> peer.id.equals(arguments[0]))
                    .findFirst()
                    .orElseThrow();
            Map<String, Object> request = new HashMap<>();
            ((Map<?, ?>) arguments[2]).forEach((key, value) -> request.put(key.toString(), value));
            return other.all(QueryHandler.class)
                    .filter(handler -> handler.name().equals(arguments[1]) && !isolated && !other.isolated)
                    .findFirst()
                    .orElseThrow(() -> new ClusterException(ErrorCode.UNAVAILABLE, "unreachable"))
                    .answer(id, request)
                    .next();
        }

        <T> Stream<T> all(Class<T> type) {
            try {
                ServiceReference<?>[] found = services.context().getServiceReferences(type.getName(), null);
                return found == null
                        ? Stream.empty()
                        : Stream.of(found)
                                .map(one -> type.cast(services.context().getService(one)))
                                .filter(Objects::nonNull);
            } catch (InvalidSyntaxException e) {
                throw new IllegalStateException(e);
            }
        }

        <T> Optional<T> service(Class<T> type) {
            return all(type).findFirst();
        }

        private Optional<ManagedJob> sharedJob() {
            return all(ManagedJob.class)
                    .filter(job -> job.name().equals("webhooks.sender"))
                    .findFirst();
        }

        WebhookProtocol.PeerQueues status() {
            return Documents.fromMap(answer("webhooks.status", Map.of()), WebhookProtocol.PeerQueues.class);
        }

        Map<String, Object> answer(String query, Map<String, Object> request) {
            QueryHandler handler = all(QueryHandler.class)
                    .filter(one -> one.name().equals(query))
                    .findFirst()
                    .orElseThrow();
            return Objects.requireNonNull(handler.answer(id, request).next());
        }

        /** The messages in this peer's own queue, whether or not it sends. */
        long waiting() {
            return status().targets().stream()
                    .findFirst()
                    .map(queue -> queue.queued() + queue.watched())
                    .orElse(-1L);
        }

        WebhookEndpoints endpoints() {
            return Objects.requireNonNull(component).endpoints();
        }

        void start() {
            keyring = new SealingComponent(
                    services.context(),
                    service(Secrets.class).orElseThrow(),
                    new TestFolder(folder.resolve(id.toString())),
                    executors);
            component = new WebhooksComponent(
                    services.context(), executors, id, new WebhookClient(executors, InstantSource.system(), timeout));
        }

        void stop() {
            Optional.ofNullable(component).ifPresent(WebhooksComponent::close);
            component = null;
            Optional.ofNullable(keyring).ifPresent(SealingComponent::close);
        }
    }

    private CompletableFuture<CopySurvey> survey(Collection<?> holders) {
        surveys.incrementAndGet();
        Map<PeerId, CopyState> states = holders.stream().collect(Collectors.toMap(PeerId.class::cast, peer -> copies));
        return CompletableFuture.completedFuture(new CopySurvey(states, false));
    }

    private CompletableFuture<GlobalPinInfo> failedStatus(Cid cid) {
        PeerPinStatus failed =
                new PeerPinStatus("one", null, List.of(), TrackerStatus.PIN_ERROR, null, error, 1, false);
        return CompletableFuture.completedFuture(
                GlobalPinInfo.of(PinInfo.of(Objects.requireNonNull(pins.get(cid)), peers.get(0).id, failed)));
    }

    List<Peer> senders() {
        return peers.stream().filter(peer -> peer.status().sending()).toList();
    }

    /** A new pin with one holder. */
    Pin pin(int number) {
        PinOptions options = PinOptions.builder()
                .replication(1, 1)
                .name("pin \"" + number + "\" ü")
                .build();
        return pin(TrackerFakes.on(number, peers.get(0).id)
                .withOptions(options)
                .withTimestamp(executors.clock().instant()));
    }

    Pin pin(Pin pin) {
        pins.put(pin.cid(), pin);
        peers.forEach(peer -> peer.service(PinsetListener.class).ifPresent(listener -> listener.pinned(pin)));
        return pin;
    }

    void unpin(Pin pin) {
        pins.remove(pin.cid());
        peers.forEach(peer -> peer.service(PinsetListener.class).ifPresent(listener -> listener.unpinned(pin)));
    }

    @Override
    public void close() {
        assigner.close();
        peers.forEach(Peer::stop);
        network.close();
    }
}
