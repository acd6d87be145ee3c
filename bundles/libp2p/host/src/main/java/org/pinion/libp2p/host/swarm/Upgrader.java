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

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.libp2p.api.NetworkException;
import org.pinion.libp2p.api.NetworkSecret;
import org.pinion.libp2p.api.SecureChannel;
import org.pinion.libp2p.api.Stream;
import org.pinion.libp2p.host.mux.RawStream;
import org.pinion.libp2p.host.pnet.Keyring;
import org.pinion.libp2p.host.swarm.MuxedConnection.Route;
import org.pinion.libp2p.host.tls.TlsSecurity;
import org.pinion.libp2p.host.yamux.ReceiveBudget;

/** Turns sockets into connections: WebSocket, private network, secure channel, yamux. Any thread. */
public final class Upgrader {
    /** Hears about finished connections; called on their event loops. */
    public interface Events extends MuxedConnection.KnownProtocols {
        /** A connection is set up; false refuses it. Nothing of the peer was read yet. */
        boolean connectionOpened(MuxedConnection connection);

        /** A peer opened a stream; its protocol is not agreed yet. */
        void streamOpened(MuxedConnection connection, RawStream stream);

        /** A peer opened more streams than it may. */
        default void streamRefused(MuxedConnection connection, int openStreams) {}

        /** A connection is gone. */
        void connectionClosed(MuxedConnection connection, NetworkException reason);
    }

    /**
     * What all connections of a host share.
     *
     * @param key our identity
     * @param secret the private network; null for the public one
     * @param secureChannels in order of preference
     * @param maxInboundStreams streams that a peer may have open on a connection
     * @param budget received bytes that may wait for readers
     */
    public record Settings(
            PrivateKey key,
            @Nullable NetworkSecret secret,
            List<SecureChannel> secureChannels,
            int maxInboundStreams,
            ReceiveBudget budget) {
        public Settings {
            secureChannels = List.copyOf(secureChannels);
        }

        Settings withSecret(@Nullable NetworkSecret other) {
            return new Settings(key, other, secureChannels, maxInboundStreams, budget);
        }
    }

    /** What all set-ups of a host share. */
    record Shared(
            Settings settings,
            Events events,
            SecureRandom random,
            TlsSecurity tls,
            Keyring keyring,
            GuestKeys guestKeys,
            boolean dialsAsGuest) {}

    /** The events of connections that serve no protocol and belong to no swarm. */
    public static final class OutboundOnly implements Events {
        @Override
        public boolean connectionOpened(MuxedConnection connection) {
            return true;
        }

        @Override
        public void streamOpened(MuxedConnection connection, RawStream stream) {
            stream.reset(Stream.RESET_NONE);
        }

        @Override
        public void connectionClosed(MuxedConnection connection, NetworkException reason) {}

        @Override
        public Set<String> of(PeerId peer) {
            return Set.of();
        }
    }

    private final Shared shared;
    /** Programs that only dial over TCP come without the classes behind this; they are loaded when it is started. */
    private volatile @Nullable QuicConnections quic;

    /** An upgrader whose network keys follow {@code keyring}. */
    public Upgrader(Settings settings, Events events, Keyring keyring) {
        this(settings, events, keyring, false);
    }

    private Upgrader(Settings settings, Events events, Keyring keyring, boolean dialsAsGuest) {
        SecureRandom random = new SecureRandom();
        this.shared = new Shared(
                settings,
                events,
                random,
                new TlsSecurity(settings.key(), random),
                keyring,
                new GuestKeys(),
                dialsAsGuest);
    }

    /** The guest keys that inbound connections may use. */
    GuestKeys guestKeys() {
        return shared.guestKeys();
    }

    /** An upgrader with the same identity that dials as a guest. */
    Upgrader asGuest(NetworkSecret key) {
        return new Upgrader(GuestKeys.settings(shared.settings(), key), new OutboundOnly(), new Keyring(key), true);
    }

    /**
     * Makes QUIC usable, if this platform has its library and the network has no secret, which QUIC cannot keep.
     *
     * @throws UnsupportedOperationException if not, with the reason
     */
    void startQuic(EventLoopGroup group, ThreadFactory threads) {
        if (shared.settings().secret() != null) {
            throw new UnsupportedOperationException("private networks have no QUIC");
        }
        quic = new QuicConnections(group, threads, shared);
    }

    /** Connections over QUIC; empty unless it was started. */
    Optional<QuicConnections> quic() {
        return Optional.ofNullable(quic);
    }

    /**
     * Sets up a connection that we dialed, within {@code timeout}. To be called on the event loop of the channel, as the
     * next one. The socket is closed when the set-up fails.
     */
    CompletableFuture<MuxedConnection> outbound(Channel channel, PeerId expected, Multiaddr address, Duration timeout) {
        return outbound(channel, expected, address, timeout, false);
    }

    /** The same; {@code noiseFirst} is for the next attempt after a {@link TlsFailedException}. */
    CompletableFuture<MuxedConnection> outbound(
            Channel channel, PeerId expected, Multiaddr address, Duration timeout, boolean noiseFirst) {
        return new Upgrade(shared, Optional.of(expected), noiseFirst).start(channel, address, timeout);
    }

    /**
     * Sets up a connection over a relay, as the dialer if a peer is expected. To be called on the event loop of the
     * connection to the relay. The stream is closed when the set-up fails.
     */
    public CompletableFuture<MuxedConnection> overRelay(Circuit circuit, Optional<PeerId> expected, Duration timeout) {
        return overRelay(circuit, expected, timeout, false);
    }

    /** The same; {@code noiseFirst} is for the next attempt after a {@link TlsFailedException}. */
    CompletableFuture<MuxedConnection> overRelay(
            Circuit circuit, Optional<PeerId> expected, Duration timeout, boolean noiseFirst) {
        if (!(circuit.stream().connection() instanceof MuxedConnection carrier)) {
            throw new IllegalArgumentException("a circuit has to be on a connection of this host: " + circuit);
        }
        Route route = circuit.limited() ? Route.LIMITED_RELAY : Route.UNLIMITED;
        return overStream(new StreamChannel(circuit, route), carrier.eventLoop(), expected, timeout, noiseFirst);
    }

    /** Sets up a connection on {@code loop}; see {@link org.pinion.libp2p.api.Host#tunnel}. */
    public CompletableFuture<MuxedConnection> overTunnel(
            Stream carrier, EventLoop loop, Optional<PeerId> expected, Duration timeout) {
        Circuit circuit = new Circuit(carrier, ByteBuffer.allocate(0), false);
        try {
            return CompletableFuture.supplyAsync(
                            () -> overStream(new StreamChannel(circuit, Route.TUNNEL), loop, expected, timeout, false),
                            loop)
                    .thenCompose(setUp -> setUp);
        } catch (RejectedExecutionException e) {
            carrier.reset(Stream.RESET_NONE);
            return CompletableFuture.failedFuture(
                    new NetworkException(NetworkException.Reason.CLOSED, "the host is closed"));
        }
    }

    private CompletableFuture<MuxedConnection> overStream(
            StreamChannel channel, EventLoop loop, Optional<PeerId> expected, Duration timeout, boolean noiseFirst) {
        loop.register(channel);
        CompletableFuture<MuxedConnection> result =
                new Upgrade(shared, expected, noiseFirst).start(channel, channel.remote(), timeout);
        channel.config().setAutoRead(true);
        return result;
    }

    /** Sets up a connection that a peer dialed; as {@link #outbound}. */
    CompletableFuture<MuxedConnection> inbound(Channel channel, Multiaddr address, Duration timeout) {
        return new Upgrade(shared, Optional.empty(), false).start(channel, address, timeout);
    }
}
