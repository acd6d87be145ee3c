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
package org.pinion.ipfsconnector.embedded;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.ServiceLoader;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.pinion.ipfsconnector.embedded.push.PushService;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.ipld.multiformats.Varint;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.HostFactory;
import org.pinion.libp2p.api.HostSettings;
import org.pinion.libp2p.api.MessageWriter;
import org.pinion.libp2p.api.Stream;
import org.pinion.libp2p.api.StreamInput;
import org.pinion.spi.replication.PushTicket;

/** A host that speaks the block push protocol byte by byte, as bundles/ipfsconnector/embedded/README.md specifies it, to misbehave in it. */
final class ScriptedPushPeer implements AutoCloseable {

    static final int TICKET = 1;
    static final int FORWARD_KEY = 2;
    static final int ROUTE = 3;
    static final int BLOCK = 4;
    static final int END = 6;
    static final int ACCEPTED = 16;
    static final int STORED = 19;
    static final int FAILED = 20;

    private final Host host;
    private final CompletableFuture<Stream> inbound = new CompletableFuture<>();
    private final BlockingQueue<Stream> allInbound = new LinkedBlockingQueue<>();

    /** One end of a stream. */
    record Wire(Stream stream, StreamInput in) {

        Wire(Stream stream) {
            this(stream, new StreamInput(stream, Duration.ofSeconds(30)));
        }

        void send(int type, byte[] body) {
            MessageWriter.write(
                    stream,
                    ByteBuffer.allocate(1 + body.length)
                            .put((byte) type)
                            .put(body)
                            .array());
        }

        void send(int type, String text) {
            send(type, text.getBytes(StandardCharsets.UTF_8));
        }

        void send(Block block) {
            send(BLOCK, block.cid().bytes());
            MessageWriter.write(stream, block.data());
        }

        /** The body of the next message, which must have that type. */
        byte[] expect(int type) throws IOException {
            byte[] message = field(in);
            if (message[0] != type) {
                throw new AssertionError("expected type " + type + ", got " + message[0]);
            }
            return Arrays.copyOfRange(message, 1, message.length);
        }
    }

    ScriptedPushPeer() throws IOException {
        host = ServiceLoader.load(HostFactory.class)
                .findFirst()
                .orElseThrow()
                .open(HostSettings.of(PrivateKey.generate(KeyType.ED25519))
                        .withListen(List.of(Multiaddr.parse("/ip4/127.0.0.1/tcp/0"))));
        host.handle(PushService.PROTOCOL, stream -> {
            inbound.complete(stream);
            allInbound.add(stream);
        });
    }

    PeerId id() {
        return host.id();
    }

    PushTicket ticket() {
        return new PushTicket(host.id(), host.addresses(), "any");
    }

    /** Opens a stream to the node of a ticket and sends nothing yet. */
    Wire dial(PushTicket ticket) {
        host.connect(ticket.node(), ticket.addresses()).toCompletableFuture().join();
        return new Wire(host.newStream(ticket.node(), List.of(PushService.PROTOCOL))
                .toCompletableFuture()
                .join());
    }

    /** Accepts a push as the last holder, and returns the stream of the previous holder without reading a block. */
    CompletableFuture<Wire> acceptAsLast() {
        return CompletableFuture.supplyAsync(() -> {
            try {
                accept(TICKET);
                return accept(FORWARD_KEY);
            } catch (IOException | InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
    }

    /** Accepts a push as the only holder; never reads a block. */
    CompletableFuture<Wire> acceptAlone() {
        return CompletableFuture.supplyAsync(() -> {
            try {
                return accept(TICKET);
            } catch (IOException | InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
    }

    private Wire accept(int credential) throws IOException, InterruptedException {
        Wire wire = new Wire(allInbound.take());
        wire.expect(credential);
        wire.send(ACCEPTED, "key");
        return wire;
    }

    /** Accepts a push as a holder and connects to the next holder; never reads a block. */
    CompletableFuture<Wire> acceptAndConnectToNext() {
        return inbound.thenApplyAsync(stream -> {
            try {
                Wire sender = new Wire(stream);
                sender.expect(TICKET);
                sender.send(ACCEPTED, "key");
                InputStream route = new ByteArrayInputStream(sender.expect(ROUTE));
                field(route);
                PeerId node = PeerId.ofBytes(field(route));
                String key = new String(field(route), StandardCharsets.UTF_8);
                Wire next = dial(new PushTicket(node, List.of(Multiaddr.ofBytes(field(route))), key));
                next.send(FORWARD_KEY, key);
                next.expect(ACCEPTED);
                return next;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private static byte[] field(InputStream in) throws IOException {
        return in.readNBytes((int) Varint.read(in));
    }

    @Override
    public void close() {
        host.close();
    }
}
