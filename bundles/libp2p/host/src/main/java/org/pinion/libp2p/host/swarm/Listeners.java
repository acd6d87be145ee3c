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

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.quic.QuicChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.channels.spi.SelectorProvider;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.pinion.common.BoundedMap;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.libp2p.api.ListenSocket;
import org.pinion.libp2p.api.NetworkException;
import org.pinion.libp2p.api.NetworkException.Reason;
import org.pinion.libp2p.host.swarm.Addresses.Target;
import org.pinion.libp2p.host.websocket.HttpsServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The listening sockets of a host. Thread-safe. */
public final class Listeners {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.libp2p.host");
    /** Inbound connections whose set-up is not finished; more are closed at once. */
    private static final int MAX_HANDSHAKES = 256;

    /** More QUIC handshakes than that, and new peers have to prove their address first. */
    private static final int MANY_HANDSHAKES = 32;

    private static final long SECRET_WARNING_NANOS = Duration.ofMinutes(10).toNanos();
    private static final int MAX_WARNED = 256;
    private static final String UNSUPPORTED =
            "not supported, need /ip4/… or /ip6/… with /tcp/…, /tcp/…/ws or /udp/…/quic-v1";

    private final EventLoopGroup group;
    private final ThreadFactory threads;
    private final Upgrader upgrader;
    private final Duration handshakeTimeout;
    private final ServerBootstrap bootstrap;
    private final InboundLimits limits = new InboundLimits(System::nanoTime);
    private final AtomicInteger handshakes = new AtomicInteger();
    /** Counted apart: who sends a UDP packet may lie about its address, and must not keep TCP off. */
    private final AtomicInteger quicHandshakes = new AtomicInteger();

    private final BiConsumer<Multiaddr, NetworkException> onFailure;
    /** When the operator was told of a machine with another secret. */
    private final Map<String, Long> warned = new BoundedMap<>(MAX_WARNED, false);

    private final Map<Channel, ListenSocket> channels = new LinkedHashMap<>();
    private final OwnPorts ports = new OwnPorts();
    /** Why there is no QUIC; empty while nobody has asked, or when there is. */
    private String quicMissing = "";
    /** Null unless there are {@code /tls/ws} listeners. */
    private volatile @Nullable Supplier<@Nullable SSLContext> certificate;

    /** With somebody who hears of every inbound connection whose set-up failed; on an event loop. */
    public Listeners(
            EventLoopGroup group,
            ThreadFactory threads,
            Upgrader upgrader,
            Duration handshakeTimeout,
            BiConsumer<Multiaddr, NetworkException> onFailure) {
        this.onFailure = onFailure;
        this.group = group;
        this.threads = threads;
        this.upgrader = upgrader;
        this.handshakeTimeout = handshakeTimeout;
        this.bootstrap = new ServerBootstrap()
                .group(group)
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.SO_BACKLOG, 256)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, Dials.WATER_MARK);
    }

    /** A connection of somebody, before its set-up. */
    private record Inbound(Channel channel, InetSocketAddress socket, Multiaddr remote, AtomicInteger handshakes) {}

    private void accept(Channel channel, Multiaddr listen) {
        InetSocketAddress socket = (InetSocketAddress) channel.remoteAddress();
        Multiaddr remote = Addresses.like(listen, socket);
        if (remote.has("tls")) {
            Supplier<@Nullable SSLContext> source = certificate;
            SSLContext context = source == null ? null : source.get();
            if (context == null) {
                LOG.debug("closing an inbound connection of {}: there is no TLS certificate yet", socket);
                channel.close();
                return;
            }
            channel.pipeline().addLast("https", HttpsServer.handler(context));
        }
        accept(
                new Inbound(channel, socket, remote, handshakes),
                () -> upgrader.inbound(channel, remote, handshakeTimeout));
    }

    private void accept(QuicConnections quic, QuicChannel channel) {
        if (channel.remoteSocketAddress() instanceof InetSocketAddress socket) {
            accept(
                    new Inbound(channel, socket, Addresses.quic(socket), quicHandshakes),
                    () -> quic.accept(channel, handshakeTimeout));
        } else {
            channel.close();
        }
    }

    private void accept(Inbound inbound, Supplier<CompletableFuture<MuxedConnection>> setUp) {
        Channel channel = inbound.channel();
        InetSocketAddress socket = inbound.socket();
        if (!limits.opened(socket.getAddress())) {
            LOG.debug("closing an inbound connection of {}: it has too many, or opens them too fast", socket);
            channel.close();
            return;
        }
        channel.closeFuture().addListener(done -> limits.closed(socket.getAddress()));
        if (inbound.handshakes().incrementAndGet() > MAX_HANDSHAKES) {
            inbound.handshakes().decrementAndGet();
            LOG.debug("closing an inbound connection: {} handshakes are under way", MAX_HANDSHAKES);
            channel.close();
            return;
        }
        setUp.get().whenComplete((connection, error) -> {
            inbound.handshakes().decrementAndGet();
            if (error != null) {
                report(inbound.remote(), error);
            }
        });
    }

    /** A wrong secret is no warning here, because other clusters on the local network dial every peer that they discover. */
    private void report(Multiaddr remote, Throwable error) {
        if (!(error instanceof NetworkException known)) {
            LOG.debug("inbound {}", error.getMessage());
            return;
        }
        if (known.reason() == Reason.SECRET_DIFFERS && isNews(remote)) {
            LOG.info("inbound {}", known.getMessage());
        } else {
            LOG.debug("inbound {}", known.getMessage());
        }
        onFailure.accept(remote, known);
    }

    private boolean isNews(Multiaddr remote) {
        String machine = remote.components().get(0).toString();
        long now = System.nanoTime();
        synchronized (warned) {
            Long before = warned.get(machine);
            if (before != null && now - before < SECRET_WARNING_NANOS) {
                return false;
            }
            warned.remove(machine);
            warned.put(machine, now);
            return true;
        }
    }

    /**
     * Binds addresses; one good one is enough, and those that are unsupported or cannot be bound are logged.
     *
     * @throws IOException if there are addresses and none could be bound
     */
    public void bind(List<Multiaddr> addresses) throws IOException {
        List<String> failures = new ArrayList<>();
        List<Multiaddr> possible = new ArrayList<>();
        List<Multiaddr> unsupported = new ArrayList<>();
        for (Multiaddr address : addresses) {
            Optional<Target> quic = Addresses.quicTarget(address);
            if (Addresses.target(address)
                    .or(() -> quic)
                    .filter(this::isPossible)
                    .isEmpty()) {
                failures.add(address + ": " + UNSUPPORTED);
                unsupported.add(address);
            } else if (quic.isEmpty() || startQuic(address, failures)) {
                possible.add(address.withoutPeerId());
            }
        }
        List<String> unbound = new ArrayList<>();
        ListenSocket.of(possible).forEach(socket -> open(socket, unbound));
        failures.addAll(unbound);
        if (!addresses.isEmpty() && addresses().isEmpty()) {
            throw new IOException("cannot listen on any address: " + String.join("; ", failures));
        }
        unbound.forEach(failure -> LOG.warn("not listening on {}", failure));
        for (Multiaddr address : unsupported) {
            if (address.has("quic")) {
                // The reference's default configuration has such an address, and it does not listen on it either.
                LOG.debug("not listening on {}: the draft version of QUIC is not supported", address);
            } else {
                LOG.warn("not listening on {}: {}", address, UNSUPPORTED);
            }
        }
    }

    /** As {@link #bind(List)}, for {@code /tls/ws} addresses; see {@link org.pinion.libp2p.api.Host#listenWithTls}. */
    public void bindWithTls(List<Multiaddr> addresses, Supplier<@Nullable SSLContext> source) throws IOException {
        certificate = source;
        bind(addresses);
    }

    /** The library is loaded for the first address that needs it; without it the host goes on, and says so once. */
    private boolean startQuic(Multiaddr address, List<String> failures) {
        if (upgrader.quic().isPresent()) {
            return true;
        }
        if (quicMissing.isEmpty()) {
            try {
                upgrader.startQuic(group, threads);
                return true;
            } catch (UnsupportedOperationException e) {
                quicMissing = String.valueOf(e.getMessage());
                LOG.info("not listening on {}, going on with TCP: {}", address, quicMissing);
            }
        }
        failures.add(address + ": " + quicMissing);
        return false;
    }

    private void open(ListenSocket socket, List<String> failures) {
        ChannelFuture bound = bind(socket).awaitUninterruptibly();
        if (bound.isSuccess()) {
            synchronized (this) {
                channels.put(bound.channel(), socket);
            }
            if (Addresses.target(socket.bind()).filter(target -> !target.tls()).isPresent()) {
                // QUIC has its own way to share a port, and others must not take a TLS port for a plain one
                ports.share(bound.channel(), socket);
            }
            return;
        }
        failures.add(socket.bind() + ": " + bound.cause().getMessage());
        // a machine without IPv6 still has the others
        List<Multiaddr> others = socket.serves().stream()
                .filter(address -> !address.equals(socket.bind()))
                .toList();
        ListenSocket.of(others).forEach(other -> open(other, failures));
    }

    private boolean isPossible(Target target) {
        return !target.isName() && (!target.tls() || certificate != null);
    }

    private ChannelFuture bind(ListenSocket socket) {
        Optional<Target> udp = Addresses.quicTarget(socket.bind());
        if (udp.isPresent()) {
            QuicConnections quic = upgrader.quic().orElseThrow();
            return quic.bind(
                    new InetSocketAddress(udp.get().host(), udp.get().port()),
                    () -> quicHandshakes.get() > MANY_HANDSHAKES,
                    channel -> accept(quic, channel));
        }
        SocketProtocolFamily family =
                socket.family() == StandardProtocolFamily.INET ? SocketProtocolFamily.INET : SocketProtocolFamily.INET6;
        Target target = Addresses.target(socket.bind()).orElseThrow();
        return bootstrap
                .clone()
                .channelFactory(() -> new NioServerSocketChannel(SelectorProvider.provider(), family))
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        InetAddress local = ((InetSocketAddress) channel.localAddress()).getAddress();
                        socket.at(local).ifPresentOrElse(at -> accept(channel, at), channel::close);
                    }
                })
                .bind(target.host(), target.port());
    }

    /** The bound addresses, with real ports. */
    public synchronized List<Multiaddr> addresses() {
        List<Multiaddr> bound = new ArrayList<>();
        channels.forEach((channel, socket) -> {
            int port = ((InetSocketAddress) channel.localAddress()).getPort();
            for (Multiaddr address : socket.serves()) {
                Addresses.ip(address)
                        .map(ip -> Addresses.like(address, new InetSocketAddress(ip, port)))
                        .ifPresent(bound::add);
            }
        });
        return List.copyOf(bound);
    }

    /** True if a connection with this near end left from, or came to, a port on which we listen. */
    public boolean isOwnPort(Multiaddr local) {
        Optional<String> udp = local.value("udp");
        return ports.contains(local)
                || (udp.isPresent()
                        && addresses().stream()
                                .anyMatch(address -> address.value("udp").equals(udp)));
    }

    /** The ports from which our dials may leave. */
    public OwnPorts ports() {
        return ports;
    }

    /** Ends the loop of UDP sockets, after the connections are closed. */
    public void closeLoops() {
        upgrader.quic().ifPresent(QuicConnections::close);
    }

    /** Stops listening. */
    public void close() {
        ports.clear();
        List<Channel> open;
        synchronized (this) {
            open = List.copyOf(channels.keySet());
            channels.clear();
        }
        open.forEach(channel -> channel.close().awaitUninterruptibly());
    }
}
