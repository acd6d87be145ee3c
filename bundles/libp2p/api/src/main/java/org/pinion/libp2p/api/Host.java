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
package org.pinion.libp2p.api;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;

/**
 * One libp2p peer: an identity, listeners, connections and protocol handlers. Opened by {@link HostFactory}. Any
 * thread. Whoever opens a host closes the protocols on it first, then the host.
 */
public interface Host extends Identity, Dialer, AutoCloseable {
    /** Addresses the sockets are bound to, with real ports, without {@code /p2p}; may hold wildcards. */
    List<Multiaddr> listenAddresses();

    /** Addresses other peers are told: wildcards expanded or replaced by the announced ones; without {@code /p2p}. */
    List<Multiaddr> addresses();

    /**
     * Serves a protocol; connected peers are told by an identify push.
     *
     * @throws IllegalStateException if the protocol already has a handler
     */
    void handle(String protocol, StreamHandler handler);

    /** Stops serving a protocol; open streams go on. Unknown protocols are ignored. */
    void unhandle(String protocol);

    /** Registers for connection events; what is already connected is not reported. */
    Registration listen(HostListener listener);

    /** What is known about other peers. */
    Peerstore peerstore();

    /**
     * Takes other limits in a running host: water marks, grace, most connections, and how long a dial may take. Connections
     * that are open stay until the next one is too many; the bounds of received bytes and of streams stay as they were.
     */
    default void limit(ConnectionLimits limits, Duration dialTimeout) {}

    /** Asks before each socket is opened; the last gate given counts. Without one all addresses are dialed. */
    default void dialOnly(DialGate gate) {}

    /** Relays for peers that nobody can dial, while this host is publicly reachable; not before it is asked to. */
    default void relay(boolean wanted) {}

    /**
     * Asks the router, by PCP, NAT-PMP or UPnP, to let in the ports on which this host listens, and tells others the
     * addresses that come of it. Not before it is asked to; a host that listens on loopback only asks nobody.
     */
    default void mapPorts(boolean wanted) {}

    /** Whether peers on the public network can reach us, as far as others told us. */
    default Reachability reachability() {
        return Reachability.UNKNOWN;
    }

    /** What streams carried so far, by protocol; empty if nothing counts. */
    default SortedMap<String, Traffic> traffic() {
        return Collections.emptySortedMap();
    }

    /** What else this host counts; empty if it counts nothing. */
    default List<NetworkFigure> figures() {
        return List.of();
    }

    /** How the numbers are spread of which it keeps that; empty if it keeps none. */
    default List<NetworkHistogram> histograms() {
        return List.of();
    }

    /**
     * Also listens on {@code /tls/ws} addresses, at which browsers can connect. They are not announced, because a certificate is valid
     * for a name; see {@link #alsoAnnounce}. Blocks until they are bound.
     *
     * @param certificate gives the TLS context for each connection without blocking; while it gives null, connections are refused
     * @throws IOException if this host cannot serve TLS, or is left without any address
     */
    default void listenWithTls(List<Multiaddr> addresses, Supplier<@Nullable SSLContext> certificate)
            throws IOException {
        throw new IOException("this libp2p host cannot listen on " + addresses);
    }

    /** Announces these addresses beside the host's own, in place of those of an earlier call. Ignored by hosts that cannot. */
    default void alsoAnnounce(List<Multiaddr> addresses) {}

    /**
     * Sets up a connection inside a stream, which may belong to another host. Its other end does the same, and both prove their IDs as
     * on a socket. New streams prefer any other unlimited connection, and {@link #connect} with addresses dials one in the background.
     * The stream is closed with the connection, or when the set-up fails.
     *
     * @param expected the peer, at the end that acts as the dialer; empty at the other end
     * @return fails with a {@link NetworkException}, or an {@link UnsupportedOperationException} if this host has no tunnels
     */
    default CompletionStage<Connection> tunnel(Stream carrier, Optional<PeerId> expected) {
        carrier.reset(Stream.RESET_NONE);
        return CompletableFuture.failedFuture(new UnsupportedOperationException("this libp2p host has no tunnels"));
    }

    /**
     * Closes the connections to all other peers, and refuses new ones as soon as their IDs are proved. The last call counts.
     *
     * @throws UnsupportedOperationException if this host cannot refuse peers
     */
    default void admitOnly(Set<PeerId> peers) {
        throw new UnsupportedOperationException("this libp2p host cannot refuse peers");
    }

    /** Admits guests and connects as one; empty if this host does not support that. */
    default Optional<GuestAccess> guests() {
        return Optional.empty();
    }

    /**
     * Changes the keys of the private network. The host dials with {@code primary}, and answers a dialer that has any of the keys.
     * Open connections stay.
     *
     * @throws UnsupportedOperationException if this host is in no private network, or cannot change its keys
     */
    default void useSecrets(NetworkSecret primary, List<NetworkSecret> alsoAccepted) {
        throw new UnsupportedOperationException("this libp2p host cannot change its network secret while it runs");
    }

    /** Closes listeners, connections and threads; returns when they are gone. Must not be called on an event loop. */
    @Override
    void close();
}
