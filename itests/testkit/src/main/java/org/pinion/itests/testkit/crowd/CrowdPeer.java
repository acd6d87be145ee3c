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
package org.pinion.itests.testkit.crowd;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Connection;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.HostListener;
import org.pinion.libp2p.api.MessageReader;
import org.pinion.libp2p.api.MessageWriter;
import org.pinion.libp2p.api.Stream;

/** A living peer of a {@link Crowd}. It responds to every message after its latency. Thread-safe. */
public final class CrowdPeer implements AutoCloseable {
    private static final int MAX_MESSAGE_BYTES = 4 << 20;
    private static final int CALL_SECONDS = 30;

    private final Host host;
    private final Executor afterLatency;
    private final Predicate<PeerId> offline;
    private final DhtServer dht = new DhtServer();
    private final BitswapServer bitswap = new BitswapServer();
    private final Map<PeerId, CompletableFuture<Stream>> bitswapStreams = new ConcurrentHashMap<>();
    private final Map<PeerId, Integer> disconnections = new ConcurrentHashMap<>();

    CrowdPeer(Host host, Executor afterLatency, Predicate<PeerId> offline) {
        this.host = host;
        this.afterLatency = afterLatency;
        this.offline = offline;
        host.handle(
                BitswapServer.PROTOCOL,
                stream -> serve(stream, message -> {
                    bitswap.respond(message)
                            .forEach(response -> afterLatency.execute(() -> send(stream.remotePeer(), response)));
                }));
        host.listen(new HostListener() {
            @Override
            public void peerConnected(PeerId peer) {
                if (offline.test(peer)) {
                    host.disconnect(peer);
                }
            }

            @Override
            public void peerDisconnected(PeerId peer) {
                bitswapStreams.remove(peer);
                disconnections.merge(peer, 1, Integer::sum);
            }
        });
    }

    /** Makes this peer a DHT server. */
    void serveDht() {
        host.handle(
                DhtWire.PROTOCOL,
                stream -> serve(stream, request -> {
                    dht.respond(stream.remotePeer(), request)
                            .ifPresent(response ->
                                    afterLatency.execute(() -> MessageWriter.write(stream, response.toBytes())));
                }));
    }

    private void serve(Stream stream, Consumer<Protobuf> handler) {
        readAll(stream, new MessageReader(stream, MAX_MESSAGE_BYTES), handler);
    }

    private void readAll(Stream stream, MessageReader reader, Consumer<Protobuf> handler) {
        // Asynchronously, because a burst of buffered messages would otherwise grow the stack.
        reader.read()
                .thenAcceptAsync(
                        message -> {
                            if (offline.test(stream.remotePeer())) {
                                stream.reset(Stream.RESET_NONE);
                            } else if (message.isEmpty()) {
                                afterLatency.execute(stream::close);
                            } else {
                                handler.accept(Protobuf.parse(message.get()));
                                readAll(stream, reader, handler);
                            }
                        },
                        ForkJoinPool.commonPool())
                .exceptionally(failure -> {
                    stream.reset(Stream.RESET_NONE);
                    return null;
                });
    }

    private void send(PeerId peer, Protobuf message) {
        if (!isConnectedTo(peer)) {
            return;
        }
        CompletableFuture<Stream> stream = bitswapStreams.computeIfAbsent(
                peer,
                first -> host.newStream(peer, List.of(BitswapServer.PROTOCOL)).toCompletableFuture());
        stream.thenCompose(open -> MessageWriter.write(open, message.toBytes())).exceptionally(failure -> {
            bitswapStreams.remove(peer, stream);
            return null;
        });
    }

    /** Its peer id. */
    public PeerId id() {
        return host.id();
    }

    /** Where it listens, with {@code /p2p}. */
    public Multiaddr address() {
        return host.addresses().get(0).withPeerId(id());
    }

    /** Serves content from now on, without announcing it. */
    public CrowdPeer holding(Content content) {
        content.blocks().forEach(bitswap::put);
        return this;
    }

    /** Dials an address that ends in {@code /p2p}. */
    public CompletableFuture<Connection> dial(Multiaddr address) {
        return host.connect(address.peerId().orElseThrow(), List.of(address.withoutPeerId()))
                .toCompletableFuture();
    }

    /** Whether a connection to a peer is open. */
    public boolean isConnectedTo(PeerId peer) {
        return host.connections().stream()
                .anyMatch(connection -> connection.remotePeer().equals(peer));
    }

    /** How often its last connection to a peer was closed, by either side. */
    public int disconnectionsFrom(PeerId peer) {
        return disconnections.getOrDefault(peer, 0);
    }

    /** Sends DHT requests on one stream and waits for the response to the last one; the others must have none. */
    Protobuf call(Multiaddr server, List<Protobuf> requests) throws Exception {
        Stream stream = await(dial(server).thenCompose(connection -> connection.newStream(List.of(DhtWire.PROTOCOL))));
        try {
            for (Protobuf request : requests) {
                await(MessageWriter.write(stream, request.toBytes()));
            }
            return Protobuf.parse(await(new MessageReader(stream, MAX_MESSAGE_BYTES).read())
                    .orElseThrow(() -> new IOException(server + " closed the stream without a response")));
        } finally {
            stream.close();
        }
    }

    private static <T> T await(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(CALL_SECONDS, TimeUnit.SECONDS);
    }

    DhtWire.Contact contact() {
        return DhtWire.Contact.of(id(), address().withoutPeerId());
    }

    DhtServer dht() {
        return dht;
    }

    void disconnect(PeerId peer) {
        host.disconnect(peer);
    }

    /** Ends the peer; its port refuses connections afterwards. */
    @Override
    public void close() {
        host.close();
    }
}
