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

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.Multiaddr;

/** Classifies listen addresses by transport and scope. Pure. */
public final class ListenAddresses {
    /** What {@code init} writes for the embedded node: TCP and QUIC on Kubo's port. Without the key, only TCP is used. */
    public static final List<String> EMBEDDED_NODE = List.of("/ip4/0.0.0.0/tcp/4001", "/ip4/0.0.0.0/udp/4001/quic-v1");

    public static final String QUIC = "udp/quic-v1";

    /** The transports that a libp2p host binds; libp2p/host applies the same rule when it starts. */
    private static final Set<String> TRANSPORTS = Set.of("tcp", "tcp/ws", QUIC);

    private ListenAddresses() {}

    /** True if a host opens a socket for this address. */
    public static boolean isBound(Multiaddr address) {
        return TRANSPORTS.contains(transport(address));
    }

    /** An address that ends in {@code /p2p/ID/p2p-circuit} asks for a reservation at that relay. */
    public static boolean isSupported(Multiaddr address) {
        return isBound(address) || ("/" + protocols(address)).endsWith("/p2p/p2p-circuit");
    }

    /** True if only this machine can reach the address. */
    public static boolean isLoopback(Multiaddr address) {
        return address.value("ip4").filter(ip -> ip.startsWith("127.")).isPresent()
                || address.value("ip6")
                        .filter(ip -> ip.equals("::1") || ip.startsWith("::ffff:127."))
                        .isPresent()
                || Stream.of("dns", "dns4", "dns6")
                        .anyMatch(protocol -> address.value(protocol)
                                .filter("localhost"::equalsIgnoreCase)
                                .isPresent());
    }

    /** The protocols above the IP address, such as {@code tcp/ws}; empty if the address does not begin with one. */
    public static String transport(Multiaddr address) {
        String protocols = protocols(address);
        return protocols.startsWith("ip4/") || protocols.startsWith("ip6/") ? protocols.substring(4) : "";
    }

    private static String protocols(Multiaddr address) {
        return address.withoutPeerId().components().stream()
                .map(part -> part.protocol().text())
                .collect(Collectors.joining("/"));
    }
}
