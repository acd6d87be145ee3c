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
package org.pinion.libp2p.host.swarm;

import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.codec.quic.QuicChannel;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.NetworkException;
import org.pinion.libp2p.api.NetworkException.Reason;
import org.pinion.libp2p.host.quic.QuicSession;
import org.pinion.libp2p.host.quic.QuicTransport;

/** Makes the QUIC connections of a host, which then are connections like all others. Any thread. */
final class QuicConnections implements AutoCloseable {
    private final QuicTransport transport;
    private final Upgrader.Events events;

    /**
     * Loads the native library.
     *
     * @throws UnsupportedOperationException if there is none for this platform
     */
    QuicConnections(EventLoopGroup group, ThreadFactory threads, Upgrader.Shared shared) {
        this.transport = new QuicTransport(
                group, threads, shared.tls(), shared.settings().maxInboundStreams());
        this.events = shared.events();
    }

    @Override
    public void close() {
        transport.close();
    }

    /** Dials a peer until the future is cancelled. */
    CompletableFuture<MuxedConnection> dial(InetSocketAddress socket, PeerId peer) {
        return finish(transport.dial(socket, peer), true);
    }

    /** Listens; see {@link QuicTransport#bind}. */
    ChannelFuture bind(InetSocketAddress local, BooleanSupplier busy, Consumer<QuicChannel> accept) {
        return transport.bind(local, busy, accept);
    }

    /** Sets up a connection that a peer made, within {@code timeout}; on its event loop. */
    CompletableFuture<MuxedConnection> accept(QuicChannel channel, Duration timeout) {
        CompletableFuture<MuxedConnection> result = finish(transport.accept(channel), false);
        var timer = channel.eventLoop()
                .schedule(
                        () -> {
                            if (result.completeExceptionally(new NetworkException(
                                    Reason.TIMEOUT,
                                    "the QUIC handshake took longer than " + timeout.toMillis() + " ms"))) {
                                channel.close();
                            }
                        },
                        timeout.toMillis(),
                        TimeUnit.MILLISECONDS);
        result.whenComplete((connection, error) -> timer.cancel(false));
        return result;
    }

    private CompletableFuture<MuxedConnection> finish(CompletableFuture<QuicSession> handshake, boolean outbound) {
        CompletableFuture<MuxedConnection> result = new CompletableFuture<>();
        result.whenComplete((connection, error) -> handshake.cancel(false));
        handshake.whenComplete((session, error) -> {
            if (error != null) {
                result.completeExceptionally(error);
            } else {
                open(session, outbound, result);
            }
        });
        return result;
    }

    private void open(QuicSession session, boolean outbound, CompletableFuture<MuxedConnection> result) {
        MuxedConnection.Ends ends = new MuxedConnection.Ends(
                session.peer(),
                Addresses.quic(session.remote()),
                Addresses.quic(session.local()),
                outbound,
                MuxedConnection.Route.UNLIMITED,
                MuxedConnection.Layers.OF_TRANSPORT);
        MuxerEvents reports = new MuxerEvents(events);
        MuxedConnection connection = reports.connection(ends, session);
        session.listen(reports);
        if (!events.connectionOpened(connection)) {
            connection.close(MuxedConnection.RESOURCE_LIMIT, "refused, there are too many connections");
            result.completeExceptionally(new NetworkException(Reason.LIMIT, "there are too many connections"));
        } else if (!result.complete(connection)) {
            connection.close();
        } else if (outbound) {
            QuicKeepAlive.start(session, connection);
        }
    }
}
