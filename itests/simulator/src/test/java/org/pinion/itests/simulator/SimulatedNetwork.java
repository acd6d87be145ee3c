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
package org.pinion.itests.simulator;

import static org.pinion.itests.testkit.fakes.Stubs.stub;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.pinion.cluster.heartbeat.MemberSnapshots;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Connection;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.MessageValidator;
import org.pinion.libp2p.api.PeerInfo;
import org.pinion.libp2p.api.Peerstore;
import org.pinion.libp2p.api.PubSub;
import org.pinion.libp2p.api.PubSubMessage;
import org.pinion.libp2p.api.Registration;
import org.pinion.libp2p.api.Topic;
import org.pinion.rpc.RpcDispatch;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.privacy.Privacy;
import org.pinion.spi.query.PeerQueries;
import org.pinion.spi.query.QueryHandler;
import org.pinion.spi.rpc.RpcClient;
import org.pinion.spi.rpc.RpcException;
import org.pinion.spi.rpc.RpcMethod;

/** The calls, queries and metrics of one process. A message takes some milliseconds, and is lost if the link is down by then. */
final class SimulatedNetwork implements RpcClient, PeerQueries, PubSub {
    private static final Duration STREAM_TIMEOUT = Duration.ofMinutes(1);

    private final SimulatedProcess process;
    private final SimulatedPeer peer;
    private final SimulatedCluster cluster;
    private final RpcDispatch server;
    private final Map<PeerId, Privacy> announced = new HashMap<>();
    private Consumer<PubSubMessage> subscriber = message -> {};

    SimulatedNetwork(SimulatedProcess process) {
        this.process = process;
        peer = process.peer;
        cluster = peer.cluster;
        server = new RpcDispatch(process.parts);
    }

    /** A host remembers what a peer has announced last. */
    private Set<String> protocolsOf(PeerId id) {
        cluster.peers.stream()
                .filter(other -> other.id.equals(id) && other.isUp() && cluster.connected(peer, other))
                .forEach(other -> announced.put(
                        id, other.isStopping ? Privacy.PUBLIC : other.process().privacy()));
        return MemberSnapshots.protocolsOf(announced.getOrDefault(id, Privacy.PUBLIC));
    }

    /** A host without streams or events. It identifies every peer as Pinion, which decides how statuses are streamed from it. */
    Host host() {
        Peerstore peerstore = stub(
                Peerstore.class,
                Map.of(
                        "protocols",
                        id -> protocolsOf((PeerId) id[0]),
                        "addresses",
                        id -> List.of(),
                        "info",
                        id -> Optional.of(new PeerInfo((PeerId) id[0], Set.of(), List.of(), "pinion/simulated", ""))));
        Registration ignored = () -> {};
        return stub(
                Host.class,
                Map.of(
                        "peerstore",
                        none -> peerstore,
                        "listen",
                        listener -> ignored,
                        "handle",
                        handler -> null,
                        "addresses",
                        none -> peer.announced,
                        "lastFailure",
                        id -> Optional.empty(),
                        "connections",
                        none -> connections()));
    }

    private List<Connection> connections() {
        return cluster.peers.stream()
                .filter(other -> other != peer && cluster.connected(peer, other))
                .map(other -> stub(
                        Connection.class,
                        Map.of(
                                "localAddress",
                                none -> peer.announced.get(0),
                                "remotePeer",
                                none -> other.id,
                                "isOpen",
                                none -> true,
                                "limited",
                                none -> false)))
                .toList();
    }

    private void send(SimulatedPeer to, Consumer<SimulatedProcess> delivery) {
        if (cluster.connected(peer, to)) {
            SimulatedProcess receiver = to.process();
            receiver.schedule(cluster.latency(), () -> {
                if (cluster.connected(peer, to)) {
                    delivery.accept(receiver);
                }
            });
        }
    }

    private <T> CompletableFuture<T> request(
            PeerId to,
            Duration timeout,
            Supplier<ClusterException> unreachable,
            Function<SimulatedProcess, CompletionStage<T>> handler) {
        peer.calls++;
        CompletableFuture<T> response = new CompletableFuture<>();
        Cancellable timer = process.schedule(
                cluster.peer(to).isUp() ? timeout : cluster.latency(),
                () -> response.completeExceptionally(unreachable.get()));
        if (cluster.peer(to).ignoresCalls && !to.equals(peer.id)) {
            return response;
        }
        send(
                cluster.peer(to),
                other -> CompletableFuture.completedFuture(other)
                        .thenCompose(handler)
                        .whenComplete((value, failure) -> other.network.send(peer, receiver -> {
                            if (receiver != process) {
                                return;
                            }
                            timer.cancel();
                            if (failure == null) {
                                response.complete(value);
                            } else {
                                response.completeExceptionally(ClusterException.of(failure));
                            }
                        })));
        return response;
    }

    private static ClusterException noResponse() {
        return new RpcException(RpcException.Kind.CLIENT, "no response");
    }

    @Override
    public <A, R> CompletableFuture<R> call(PeerId to, RpcMethod<A, R> method, A argument, Duration timeout) {
        return request(to, timeout, SimulatedNetwork::noResponse, other -> other.network.server.call(method, argument));
    }

    @Override
    public <A, R> Cursor<R> stream(PeerId to, RpcMethod<A, R> method, Cursor<A> arguments, Duration idleTimeout) {
        return Cursor.of(SimulatedCluster.await(request(
                to,
                STREAM_TIMEOUT,
                SimulatedNetwork::noResponse,
                other -> CompletableFuture.completedFuture(
                        SimulatedCluster.drain(other.network.server.stream(peer.id, method, arguments))))));
    }

    private CompletableFuture<List<Map<String, Object>>> query(
            PeerId to, String name, Map<String, ?> request, Duration timeout) {
        return request(
                to,
                timeout,
                () -> new ClusterException(ErrorCode.UNAVAILABLE, "no response to " + name),
                other -> CompletableFuture.completedFuture(SimulatedCluster.drain(
                        RpcDispatch.query(other.all(QueryHandler.class), peer.id, name, request))));
    }

    @Override
    public Cursor<Map<String, Object>> stream(PeerId to, String name, Map<String, ?> request, Duration idleTimeout) {
        return Cursor.of(SimulatedCluster.await(query(to, name, request, idleTimeout)));
    }

    @Override
    public CompletableFuture<Map<String, Object>> call(
            PeerId to, String name, Map<String, ?> request, Duration timeout) {
        return query(to, name, request, timeout)
                .thenApply(documents -> documents.isEmpty() ? Map.of() : documents.get(0));
    }

    /** Only the monitor joins a topic. It is not told of new subscribers, as in a large cluster. */
    @Override
    public Topic join(String name, MessageValidator validator) {
        Registration ignored = () -> {};
        return stub(
                Topic.class,
                Map.of(
                        "subscribe",
                        this::subscribe,
                        "listen",
                        listener -> ignored,
                        "close",
                        none -> null,
                        "publish",
                        data -> {
                            PubSubMessage message =
                                    new PubSubMessage(peer.id, peer.id, name, (byte[]) data[0], new byte[0]);
                            cluster.peers.forEach(to -> send(to, other -> other.network.subscriber.accept(message)));
                            return CompletableFuture.completedFuture(null);
                        }));
    }

    @SuppressWarnings("unchecked")
    private Registration subscribe(Object[] arguments) {
        subscriber = (Consumer<PubSubMessage>) arguments[0];
        return this::close;
    }

    @Override
    public void close() {
        subscriber = message -> {};
    }
}
