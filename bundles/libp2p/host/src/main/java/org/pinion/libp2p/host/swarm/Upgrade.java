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
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.NetworkException;
import org.pinion.libp2p.api.NetworkException.Reason;
import org.pinion.libp2p.api.NetworkSecret;
import org.pinion.libp2p.api.SecureChannel;
import org.pinion.libp2p.host.multistream.ConnectionNegotiation;
import org.pinion.libp2p.host.noise.NoiseHandshakeHandler;
import org.pinion.libp2p.host.pnet.GreetingSkipper;
import org.pinion.libp2p.host.pnet.GuestKeyDetector;
import org.pinion.libp2p.host.pnet.KeySelector;
import org.pinion.libp2p.host.pnet.PnetHandler;
import org.pinion.libp2p.host.secure.SecureOutcome;
import org.pinion.libp2p.host.secure.SecureSettings;
import org.pinion.libp2p.host.secure.Secured;
import org.pinion.libp2p.host.websocket.HttpsClient;
import org.pinion.libp2p.host.websocket.WebSocketUpgrade;
import org.pinion.libp2p.host.yamux.YamuxSession;

/** The set-up of one connection, step by step. On the event loop of its channel. */
final class Upgrade {
    private static final String GUARD = "guard";

    private final Upgrader.Shared shared;
    private final Optional<PeerId> expected;
    private final List<SecureChannel> secureChannels;
    private final CompletableFuture<MuxedConnection> result = new CompletableFuture<>();
    // The settings get the dialer's key, and the events are replaced when the dialer turns out to be a guest.
    private Upgrader.Settings settings;
    private Upgrader.Events events;

    private String label = "";
    private String step = "the protocol negotiation";
    private String security = "";
    private boolean webSocket;
    private boolean inTlsHandshake;
    private @Nullable Channel channel;
    private @Nullable ScheduledFuture<?> timer;

    Upgrade(Upgrader.Shared shared, Optional<PeerId> expected, boolean noiseFirst) {
        this.shared = shared;
        this.settings = shared.settings().withSecret(shared.keyring().primary());
        this.events = shared.events();
        this.expected = expected;
        this.secureChannels = noiseFirst
                ? settings.secureChannels().stream()
                        .sorted(Comparator.comparing(secure -> secure != SecureChannel.NOISE))
                        .toList()
                : settings.secureChannels();
    }

    CompletableFuture<MuxedConnection> start(Channel newChannel, Multiaddr address, Duration timeout) {
        channel = newChannel;
        webSocket =
                Addresses.target(address).filter(Addresses.Target::webSocket).isPresent();
        label = expected.map(peer -> address.withoutPeerId().withPeerId(peer))
                .orElse(address)
                .toString();
        timer = newChannel
                .eventLoop()
                .schedule(() -> fail(timeoutError(timeout)), timeout.toMillis(), TimeUnit.MILLISECONDS);
        newChannel.pipeline().addLast(GUARD, new Guard());
        if (webSocket) {
            step = "the WebSocket upgrade";
            addWebSocket(newChannel.pipeline(), address);
        } else {
            addSecurity(newChannel.pipeline());
        }
        return result;
    }

    private void addWebSocket(ChannelPipeline pipeline, Multiaddr address) {
        Addresses.Target target = Addresses.target(address).orElseThrow();
        // A listener has added its side of TLS already.
        if (target.tlsName() != null && expected.isPresent()) {
            step = "the TLS handshake of the WebSocket";
            try {
                pipeline.addBefore(GUARD, "https", HttpsClient.handler(target.tlsName(), target.port()));
            } catch (GeneralSecurityException e) {
                fail(new NetworkException(Reason.HANDSHAKE_FAILED, step + ": " + e.getMessage(), e));
                return;
            }
        }
        pipeline.addBefore(GUARD, "websocket", webSocketUpgrade(address));
    }

    private WebSocketUpgrade webSocketUpgrade(Multiaddr address) {
        WebSocketOpened opened = new WebSocketOpened();
        return expected.isPresent()
                ? WebSocketUpgrade.client(authority(address), opened)
                : WebSocketUpgrade.server(opened);
    }

    private static String authority(Multiaddr address) {
        Addresses.Target target = Addresses.target(address).orElseThrow();
        String host = target.tlsName() == null ? target.host() : target.tlsName();
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + target.port();
    }

    private final class WebSocketOpened implements WebSocketUpgrade.Outcome {
        @Override
        public void opened(ChannelHandlerContext ctx) {
            step = "the protocol negotiation";
            addSecurity(ctx.pipeline());
        }

        @Override
        public void failed(NetworkException error) {
            fail(error);
        }
    }

    private void addSecurity(ChannelPipeline pipeline) {
        List<NetworkSecret> accepted = shared.keyring().accepted();
        if (expected.isEmpty() && accepted.size() > 1) {
            pipeline.addBefore(GUARD, "keys", new KeySelector(accepted, key -> {
                settings = settings.withSecret(key);
                addGreeting(pipeline);
            }));
        } else {
            addGreeting(pipeline);
        }
    }

    private void addGreeting(ChannelPipeline pipeline) {
        Set<NetworkSecret> guestKeys = shared.guestKeys().keys();
        if (shared.dialsAsGuest()) {
            Runnable refused = () -> fail(new NetworkException(Reason.SECRET_DIFFERS, "the guest key was refused"));
            pipeline.addBefore(GUARD, "guest", new GreetingSkipper(refused));
        } else if (expected.isEmpty() && !guestKeys.isEmpty()) {
            pipeline.addBefore(
                    GUARD,
                    "guest",
                    new GuestKeyDetector(settings.secret(), guestKeys, key -> restartForGuest(pipeline, key)));
        }
        addNegotiation(pipeline);
    }

    /** Starts again under the guest's key, with a new nonce. Nothing of the dialer has been read yet. */
    private void restartForGuest(ChannelPipeline pipeline, NetworkSecret key) {
        Upgrader.Events guests = shared.guestKeys().events(key);
        if (guests == null) {
            return; // The key was just withdrawn, so the connection fails like one with any other wrong key.
        }
        if (settings.secret() != null) {
            pipeline.remove("pnet");
        }
        pipeline.remove("security");
        settings = GuestKeys.settings(settings, key);
        events = guests;
        addNegotiation(pipeline);
    }

    private void addNegotiation(ChannelPipeline pipeline) {
        if (settings.secret() != null) {
            pipeline.addBefore(GUARD, "pnet", new PnetHandler(settings.secret(), shared.random()));
        }
        pipeline.addBefore(
                GUARD,
                "security",
                new ConnectionNegotiation(
                        expected.isPresent(),
                        secureChannels.stream().map(SecureChannel::protocol).toList(),
                        new SecurityAgreed()));
    }

    private NetworkException timeoutError(Duration timeout) {
        return new NetworkException(Reason.TIMEOUT, step + " took longer than " + timeout.toMillis() + " ms");
    }

    private final class SecurityAgreed implements ConnectionNegotiation.Outcome {
        @Override
        public void agreed(ChannelHandlerContext ctx, String protocol) {
            security = protocol;
            var secure =
                    new SecureSettings(expected.isPresent(), settings.key(), expected, List.of(YamuxSession.PROTOCOL));
            if (protocol.equals(SecureChannel.TLS.protocol())) {
                step = "the TLS handshake";
                inTlsHandshake = true;
                shared.tls().start(ctx, secure, new ChannelSecured());
            } else {
                step = "the Noise handshake";
                ctx.pipeline()
                        .addAfter(
                                ctx.name(),
                                "noise",
                                new NoiseHandshakeHandler(secure, shared.random(), new ChannelSecured()));
            }
        }

        @Override
        public void failed(NetworkException error) {
            fail(error.reason() == Reason.SECRET_DIFFERS ? secretDiffers(error) : error);
        }
    }

    private NetworkException secretDiffers(@Nullable Throwable cause) {
        PnetHandler pnet = channel == null ? null : channel.pipeline().get(PnetHandler.class);
        String how = "";
        if (pnet == null) {
            how = ": this peer has none, the other side has one or is no libp2p peer";
        } else if (pnet.sawPlainText()) {
            how = ": the other side has none";
        }
        return new NetworkException(Reason.SECRET_DIFFERS, "secret differs" + how, cause);
    }

    private final class ChannelSecured implements SecureOutcome {
        @Override
        public void secured(ChannelHandlerContext ctx, Secured secured) {
            inTlsHandshake = false;
            if (secured.muxer().isPresent()) {
                startSession(ctx, secured);
                return;
            }
            step = "the multiplexer negotiation";
            ctx.pipeline()
                    .addAfter(
                            ctx.name(),
                            "muxer",
                            new ConnectionNegotiation(
                                    expected.isPresent(), List.of(YamuxSession.PROTOCOL), new MuxerAgreed(secured)));
        }

        @Override
        public void failed(NetworkException error) {
            fail(error);
        }
    }

    private final class MuxerAgreed implements ConnectionNegotiation.Outcome {
        private final Secured secured;

        private MuxerAgreed(Secured secured) {
            this.secured = secured;
        }

        @Override
        public void agreed(ChannelHandlerContext ctx, String protocol) {
            startSession(ctx, secured);
        }

        @Override
        public void failed(NetworkException error) {
            // inside the secure channel a wrong header has nothing to do with the secret
            fail(new NetworkException(Reason.HANDSHAKE_FAILED, step + ": " + error.getMessage(), error));
        }
    }

    /** The result completes before the first frame of the peer is read, as the frames come after this handler is added. */
    private void startSession(ChannelHandlerContext ctx, Secured secured) {
        if (result.isDone()) {
            return;
        }
        if (keyWasWithdrawn()) {
            fail(secretDiffers(null));
            return;
        }
        cancelTimer();
        Channel socket = ctx.channel();
        MuxerEvents reports = new MuxerEvents(events);
        YamuxSession session =
                new YamuxSession(expected.isPresent(), settings.maxInboundStreams(), settings.budget(), reports);
        MuxedConnection.Ends ends = new MuxedConnection.Ends(
                secured.peer(),
                address(socket.remoteAddress()),
                address(socket.localAddress()),
                expected.isPresent(),
                socket instanceof StreamChannel circuit ? circuit.route() : MuxedConnection.Route.UNLIMITED,
                new MuxedConnection.Layers(
                        security, YamuxSession.PROTOCOL, secured.muxer().isPresent()));
        MuxedConnection connection = reports.connection(ends, session);
        if (connection.isTunnel()) {
            session.tolerateSilence();
        }
        ctx.pipeline().addAfter(ctx.name(), "yamux", session);
        ctx.pipeline().remove(GUARD);
        if (events.connectionOpened(connection)) {
            result.complete(connection);
        } else {
            connection.close(MuxedConnection.RESOURCE_LIMIT, "refused, there are too many connections");
            fail(new NetworkException(Reason.LIMIT, "there are too many connections"));
        }
    }

    /** A handshake that is held open must not outlast the removal of its key. */
    private boolean keyWasWithdrawn() {
        NetworkSecret key = settings.secret();
        boolean isGuest = !events.equals(shared.events());
        return key != null && !isGuest && !shared.keyring().accepted().contains(key);
    }

    private Multiaddr address(SocketAddress socket) {
        return socket instanceof StreamChannel.Address circuit
                ? circuit.multiaddr()
                : Addresses.of((InetSocketAddress) socket, webSocket);
    }

    /** Last in the pipeline while the set-up runs: sees what no other handler took. */
    private final class Guard extends ChannelInboundHandlerAdapter {
        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            fail(
                    sawNoPeer(ctx)
                            ? secretDiffers(null)
                            : new NetworkException(
                                    Reason.HANDSHAKE_FAILED, "the peer closed the connection during " + step));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            fail(
                    sawNoPeer(ctx)
                            ? secretDiffers(cause)
                            : new NetworkException(Reason.HANDSHAKE_FAILED, step + ": " + cause.getMessage(), cause));
        }

        /** True if the other side has said what no peer of our private network says. */
        private boolean sawNoPeer(ChannelHandlerContext ctx) {
            PnetHandler pnet = ctx.pipeline().get(PnetHandler.class);
            return pnet != null && (pnet.sawLessThanNonce() || pnet.sawPlainText());
        }
    }

    private void fail(NetworkException error) {
        cancelTimer();
        String message = "handshake with " + label + " failed: " + error.getMessage();
        NetworkException failure = noiseMayWork(error)
                ? new TlsFailedException(message, error)
                : new NetworkException(error.reason(), message, error);
        if (result.completeExceptionally(failure) && channel != null && error.reason() != Reason.LIMIT) {
            channel.close();
        }
    }

    /** False once Noise was proposed before TLS, which limits a dial to one fallback for each address. */
    private boolean noiseMayWork(NetworkException error) {
        return expected.isPresent()
                && inTlsHandshake
                && error.reason() == Reason.HANDSHAKE_FAILED
                && secureChannels.indexOf(SecureChannel.NOISE) > secureChannels.indexOf(SecureChannel.TLS);
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel(false);
        }
    }
}
