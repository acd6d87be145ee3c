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
package org.pinion.config.listeners;

import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.pinion.config.file.PeerPaths;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.config.internal.ConfigFiles.Listener;

/**
 * Finds listen addresses that cannot be bound. The probe binds a socket without listening on it, so it does not block
 * other processes that start at the same time.
 */
public final class BindCheck {
    private static final Map<String, String> DOING = Map.of(
            "cluster", "creating libp2p host",
            "api.restapi", "creating REST API component",
            "api.pinsvcapi", "creating Pinning Service API component",
            "api.ipfsproxy", "creating IPFS Proxy component",
            "api.kuborpc", "creating Kubo RPC API component",
            "api.gateway", "creating gateway component",
            "ipfs_connector.embedded", "creating IPFS Connector component");
    /** A libp2p host needs one address that can be bound, as in the reference. An API needs all of its addresses. */
    private static final Set<String> HOSTS = Set.of("cluster", "ipfs_connector.embedded");

    private static final String IN_USE = "bind: address already in use";

    private BindCheck() {}

    /** A TCP address of one section. */
    private record Wanted(Listener listener, InetAddress ip, int port) {
        private boolean isWildcardOfSix() {
            return ip instanceof Inet6Address && ip.isAnyLocalAddress();
        }

        /** Whether the two cannot be bound by separate sockets. Java's IPv6 wildcard also binds IPv4. */
        private boolean overlaps(Wanted other) {
            if (port != other.port) {
                return false;
            }
            if (hasFamilyOf(other)) {
                return ip.isAnyLocalAddress() || other.ip.isAnyLocalAddress() || ip.equals(other.ip);
            }
            return isWildcardOfSix() || other.isWildcardOfSix();
        }

        /** Within one section, a single socket serves both families. */
        private boolean clashesWith(Wanted other) {
            return overlaps(other) && (hasFamilyOf(other) || !listener.section().equals(other.listener.section()));
        }

        private boolean hasFamilyOf(Wanted other) {
            return ip instanceof Inet6Address == other.ip instanceof Inet6Address;
        }

        private String text() {
            String host = ip.getHostAddress();
            return (ip instanceof Inet6Address ? "tcp6 [" + host + "]" : "tcp4 " + host) + ":" + port;
        }
    }

    /**
     * The reason why an address cannot be bound.
     *
     * @param always whether this is an error even if the section has other usable addresses
     */
    private record Obstacle(Listener listener, String reason, boolean always) {
        private String section() {
            return listener.section();
        }

        private String line() {
            String where =
                    tcp(listener).map(Wanted::text).orElse(listener.address().toString());
            return DOING.getOrDefault(section(), "creating " + section()) + ": listen " + where + ": " + reason
                    + " in section " + section() + " of service.json, or of a follower's "
                    + PeerPaths.FOLLOWER_OVERRIDES;
        }
    }

    /**
     * Returns one message for each address that cannot be bound.
     *
     * @param wanted the addresses that the peer will listen on
     * @param own the addresses that this peer already listens on, which it keeps or releases itself
     */
    public static List<String> find(List<Listener> wanted, List<Listener> own) {
        List<Obstacle> found = new ArrayList<>();
        for (int i = 0; i < wanted.size(); i++) {
            obstacle(wanted.get(i), wanted.subList(0, i), own).ifPresent(found::add);
        }
        if (found.isEmpty()) {
            return List.of();
        }
        return found.stream()
                .filter(one -> one.always()
                        || !HOSTS.contains(one.section())
                        || count(found.stream().map(Obstacle::listener).toList(), one.section())
                                == count(wanted, one.section()))
                .map(Obstacle::line)
                .toList();
    }

    /**
     * Like {@link #find}, without the listeners that a peer can start without, which retry and report a problem: the gateway's if
     * another program has its port, as is common for 8080, and that of ACME, whose port 80 needs a privilege.
     */
    public static List<String> findAtStart(List<Listener> wanted, List<Listener> own) {
        List<Listener> unchecked = new ArrayList<>(own);
        for (Listener one : wanted) {
            if (one.section().equals("api.gateway")
                    && tcp(one).map(BindCheck::tryTcp).orElse("").equals(IN_USE)) {
                unchecked.add(one);
            }
            if (one.section().equals("api.acme")) {
                unchecked.add(one);
            }
        }
        return find(wanted, unchecked);
    }

    private static long count(List<Listener> listeners, String section) {
        return listeners.stream().filter(one -> one.section().equals(section)).count();
    }

    private static Optional<Obstacle> obstacle(Listener listener, List<Listener> before, List<Listener> own) {
        Optional<Wanted> tcp = tcp(listener);
        Optional<Listener> same = before.stream()
                .filter(other -> tcp.isPresent()
                        ? tcp(other).filter(tcp.get()::clashesWith).isPresent()
                        : other.address().equals(listener.address())
                                && other.address().has("unix"))
                .findFirst();
        if (same.isPresent()) {
            String holder = same.get().section() + " has " + same.get().address();
            return Optional.of(new Obstacle(listener, holder + " already; change the address", true));
        }
        boolean held = tcp.isPresent()
                ? own.stream()
                        .anyMatch(one -> tcp(one).filter(tcp.get()::overlaps).isPresent())
                : own.stream().anyMatch(one -> one.address().equals(listener.address()));
        String reason = held ? "" : tcp.map(BindCheck::tryTcp).orElseGet(() -> tryUnix(listener.address()));
        if (reason.isEmpty()) {
            return Optional.empty();
        }
        boolean used = reason.equals(IN_USE);
        return Optional.of(new Obstacle(
                listener, reason + (used ? "; stop the other program or" : ";") + " change the address", used));
    }

    private static Optional<Wanted> tcp(Listener listener) {
        Multiaddr address = listener.address();
        Optional<String> ip = address.value("ip4").or(() -> address.value("ip6"));
        Optional<Integer> port = address.value("tcp").map(Integer::valueOf).filter(number -> number > 0);
        try {
            return ip.isEmpty() || port.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new Wanted(listener, InetAddress.getByName(ip.get()), port.get()));
        } catch (UnknownHostException e) {
            return Optional.empty();
        }
    }

    /** Returns the reason why a port cannot be bound, or an empty string if it can. */
    private static String tryTcp(Wanted wanted) {
        StandardProtocolFamily family =
                wanted.ip() instanceof Inet6Address ? StandardProtocolFamily.INET6 : StandardProtocolFamily.INET;
        try (SocketChannel socket = SocketChannel.open(family)) {
            socket.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            socket.bind(new InetSocketAddress(wanted.ip(), wanted.port()));
            return "";
        } catch (IOException e) {
            String text = String.valueOf(e.getMessage());
            return text.contains("in use") ? IN_USE : "bind: " + text.toLowerCase(Locale.ROOT);
        } catch (UnsupportedOperationException e) {
            return "bind: this machine has no IPv6";
        }
    }

    /** Probes a unix socket like {@link #tryTcp}. A stale socket file is not an obstacle. */
    private static String tryUnix(Multiaddr address) {
        Optional<Path> path = address.value("unix").map(Path::of);
        if (path.isEmpty()) {
            return "";
        }
        try (SocketChannel socket = SocketChannel.open(UnixDomainSocketAddress.of(path.get()))) {
            return socket.isConnected() ? IN_USE : "";
        } catch (IOException e) {
            if (String.valueOf(e.getMessage()).contains("too long")) {
                return "bind: a path of " + path.get().toString().getBytes(StandardCharsets.UTF_8).length
                        + " bytes is too long for a unix socket, the limit is about 100";
            }
        }
        Path folder = path.get().toAbsolutePath().getParent();
        if (folder == null || !Files.isDirectory(folder)) {
            return "bind: there is no folder " + folder;
        }
        if (!Files.isWritable(folder)) {
            return "bind: permission denied in " + folder;
        }
        boolean other = Files.isRegularFile(path.get()) || Files.isDirectory(path.get());
        return other ? "bind: there is a file or folder of that name, which is not a socket" : "";
    }
}
