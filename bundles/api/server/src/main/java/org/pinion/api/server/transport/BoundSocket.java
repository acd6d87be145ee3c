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
package org.pinion.api.server.transport;

import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.eclipse.jetty.util.IO;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.libp2p.api.ListenSocket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A bound server socket that can outlive its server. When an API's settings change, the next server takes over the
 * sockets whose addresses are unchanged, so that no connection is refused. Thread-safe.
 */
public final class BoundSocket implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.api.server");
    private static final int BACKLOG = 4096;
    /** {@code S_IFMT} and {@code S_IFSOCK} of a file mode, for which Java has no constants. */
    private static final int FILE_TYPE = 0170000;

    private static final int SOCKET = 0140000;

    private final ListenSocket wanted;
    private final ServerSocketChannel channel;
    /** The file of a unix socket; null for TCP. */
    private final @Nullable Path file;

    private BoundSocket(ListenSocket wanted, ServerSocketChannel channel, @Nullable Path file) {
        this.wanted = wanted;
        this.channel = channel;
        this.file = file;
    }

    /**
     * Opens the sockets for listen addresses, all or none.
     *
     * @param before sockets that are already open; matching ones are reused, and none is closed
     * @throws IOException if a socket cannot be opened; the message names its address
     */
    public static List<BoundSocket> open(List<Multiaddr> addresses, List<BoundSocket> before) throws IOException {
        List<BoundSocket> all = new ArrayList<>();
        try {
            for (ListenSocket wanted : ListenSocket.of(addresses)) {
                Optional<BoundSocket> open = before.stream()
                        .filter(one -> one.isFor(wanted) && !all.contains(one))
                        .findFirst();
                all.add(open.isPresent() ? open.get() : open(wanted));
            }
            return all;
        } catch (IOException e) {
            all.stream().filter(one -> !before.contains(one)).forEach(BoundSocket::close);
            throw e;
        }
    }

    private static BoundSocket open(ListenSocket wanted) throws IOException {
        Multiaddr address = wanted.bind();
        Optional<String> unix = address.value("unix");
        try {
            if (unix.isPresent()) {
                return openUnix(wanted, Path.of(unix.get()));
            }
            HostPort target = HostPort.of(address);
            ServerSocketChannel channel = ServerSocketChannel.open(wanted.family());
            channel.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            return bound(
                    wanted,
                    channel,
                    () -> channel.bind(new InetSocketAddress(target.host(), target.port()), BACKLOG),
                    null);
        } catch (IOException | IllegalArgumentException e) {
            throw new IOException("listen " + address + ": " + reason(address, e), e);
        }
    }

    /** Replaces a stale socket file, such as one that a killed process left behind. */
    private static BoundSocket openUnix(ListenSocket wanted, Path file) throws IOException {
        UnixDomainSocketAddress address = UnixDomainSocketAddress.of(file);
        if (Files.exists(file)) {
            if (!isSocket(file)) {
                throw new IOException("bind: " + file + " exists and is not a socket; move it or change the address");
            }
            if (answers(address)) {
                throw new IOException("bind: address already in use; stop the program that has it");
            }
            Files.delete(file);
        }
        ServerSocketChannel channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        return bound(wanted, channel, () -> channel.bind(address, BACKLOG), file);
    }

    private static boolean isSocket(Path file) throws IOException {
        int mode = (Integer) Files.getAttribute(file, "unix:mode");
        return (mode & FILE_TYPE) == SOCKET;
    }

    private interface Binding {
        void bind() throws IOException;
    }

    private static BoundSocket bound(
            ListenSocket wanted, ServerSocketChannel channel, Binding binding, @Nullable Path file) throws IOException {
        try {
            binding.bind();
            channel.configureBlocking(false);
            return new BoundSocket(wanted, channel, file);
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    private static boolean answers(UnixDomainSocketAddress address) {
        try (SocketChannel probe = SocketChannel.open(address)) {
            return probe.isConnected();
        } catch (IOException nobody) {
            return false;
        }
    }

    private static String reason(Multiaddr address, Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof BindException) {
                String text = String.valueOf(cause.getMessage());
                if (text.contains("Permission denied") && address.has("tcp")) {
                    return "bind: permission denied; a port below 1024 needs a capability (under systemd:"
                            + " AmbientCapabilities=CAP_NET_BIND_SERVICE), or listen on a higher port and forward to it";
                }
                return text.contains("in use")
                        ? "bind: address already in use; stop the program that has it or change the address"
                        : "bind: " + text;
            }
        }
        return String.valueOf(failure.getMessage());
    }

    /** A request for port 0 also matches, so that the port does not change. */
    private boolean isFor(ListenSocket other) {
        return channel.isOpen() && (wanted.equals(other) || addresses().equals(other.serves()));
    }

    /** Whether this socket may prevent binding one of the addresses. */
    public boolean mayConflictWith(List<Multiaddr> addresses) {
        String port = port(addresses().get(0));
        return file == null
                && addresses.stream().anyMatch(address -> port(address).equals(port));
    }

    private static String port(Multiaddr address) {
        return address.value("tcp").orElse("");
    }

    /** The listen addresses that this socket serves, with the actual port. */
    public List<Multiaddr> addresses() {
        return wanted.serves().stream().map(this::real).toList();
    }

    private Multiaddr real(Multiaddr address) {
        try {
            if (port(address).equals("0") && channel.getLocalAddress() instanceof InetSocketAddress bound) {
                return Multiaddr.parse(address.toString().replaceFirst("/tcp/0(?=$|/)", "/tcp/" + bound.getPort()));
            }
        } catch (IOException closed) {
            LOG.debug("listener of {} is closed", address);
        }
        return address;
    }

    ServerSocketChannel channel() {
        return channel;
    }

    /**
     * Returns the listen address, with the actual port, that accepts a connection; empty if none does.
     *
     * @param near the local address of the connection
     */
    Optional<Multiaddr> at(@Nullable SocketAddress near) {
        return near instanceof InetSocketAddress ip
                ? wanted.at(ip.getAddress()).map(this::real)
                : Optional.of(wanted.bind());
    }

    /** Closes the socket and removes its file. */
    @Override
    public void close() {
        if (!channel.isOpen()) {
            return;
        }
        IO.close(channel);
        if (file != null) {
            try {
                Files.deleteIfExists(file);
            } catch (IOException e) {
                LOG.warn("socket={} could not be removed: {}", file, e.toString());
            }
        }
    }

    /** The host and port of a TCP address. */
    private record HostPort(String host, int port) {
        static HostPort of(Multiaddr address) throws IOException {
            for (String protocol : List.of("ip4", "ip6", "dns4", "dns6", "dns")) {
                Optional<String> host = address.value(protocol);
                Optional<String> port = address.value("tcp");
                if (host.isPresent() && port.isPresent()) {
                    String zone =
                            address.value("ip6zone").map(name -> "%" + name).orElse("");
                    return new HostPort(host.get() + zone, Integer.parseInt(port.get()));
                }
            }
            throw new IOException("address has neither a TCP port nor a unix path: " + address);
        }
    }
}
