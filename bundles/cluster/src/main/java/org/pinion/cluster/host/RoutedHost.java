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
package org.pinion.cluster.host;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PublicKey;
import org.pinion.libp2p.api.Connection;
import org.pinion.libp2p.api.ConnectionLimits;
import org.pinion.libp2p.api.DialGate;
import org.pinion.libp2p.api.GuestAccess;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.HostListener;
import org.pinion.libp2p.api.NetworkException;
import org.pinion.libp2p.api.NetworkException.Reason;
import org.pinion.libp2p.api.NetworkFigure;
import org.pinion.libp2p.api.NetworkHistogram;
import org.pinion.libp2p.api.NetworkSecret;
import org.pinion.libp2p.api.Peerstore;
import org.pinion.libp2p.api.Reachability;
import org.pinion.libp2p.api.Registration;
import org.pinion.libp2p.api.Routing;
import org.pinion.libp2p.api.Stream;
import org.pinion.libp2p.api.StreamHandler;
import org.pinion.libp2p.api.Traffic;

/**
 * A host that falls back to peer routing: if a peer is unreachable at all known addresses, it looks the peer up in the
 * DHT and tries once more. Any thread.
 */
public final class RoutedHost implements Host {
    private final Host host;
    private final Supplier<Map<PeerId, Mismatch>> mismatches;
    private volatile @Nullable Routing routing;
    private volatile @Nullable PeerConnector connector;

    /**
     * Wraps a host.
     *
     * @param mismatches the peers that have another network secret or protocol version
     */
    public RoutedHost(Host host, Supplier<Map<PeerId, Mismatch>> mismatches) {
        this.host = host;
        this.mismatches = mismatches;
    }

    /** The peers that have another network secret or protocol version. */
    public Map<PeerId, Mismatch> mismatches() {
        return mismatches.get();
    }

    /** The connector that maintains this host's peerstore; null until the host is open. */
    public @Nullable PeerConnector connector() {
        return connector;
    }

    void setConnector(PeerConnector peers) {
        connector = peers;
    }

    /** The wrapped host, which never uses routing. The routing itself runs on it. */
    Host delegate() {
        return host;
    }

    /** Sets the routing to use; null for none. */
    void route(@Nullable Routing now) {
        routing = now;
    }

    @Override
    public void limit(ConnectionLimits limits, Duration dialTimeout) {
        host.limit(limits, dialTimeout);
    }

    @Override
    public CompletionStage<Connection> connect(PeerId peer, Collection<Multiaddr> addresses) {
        CompletableFuture<Connection> result = new CompletableFuture<>();
        orFind(peer, () -> host.connect(peer, addresses)).whenComplete((connection, failure) -> {
            if (failure == null) {
                result.complete(connection);
            } else {
                result.completeExceptionally(cause(failure));
            }
        });
        return result;
    }

    @Override
    public CompletionStage<Stream> newStream(PeerId peer, List<String> protocols) {
        CompletableFuture<Stream> result = new CompletableFuture<>();
        orFind(peer, () -> host.newStream(peer, protocols)).whenComplete((stream, failure) -> {
            if (failure != null) {
                result.completeExceptionally(cause(failure));
            } else if (!result.complete(stream)) {
                // The caller has given up, and nobody else would close the stream.
                stream.reset(Stream.RESET_NONE);
            }
        });
        return result;
    }

    private <T> CompletionStage<T> orFind(PeerId peer, Supplier<CompletionStage<T>> attempt) {
        return attempt.get().exceptionallyCompose(failure -> {
            Routing asked = routing;
            if (asked == null || !mayHaveMoved(failure)) {
                return CompletableFuture.failedFuture(cause(failure));
            }
            return asked.findPeer(peer)
                    .handle((addresses, unknown) -> unknown == null ? addresses : List.<Multiaddr>of())
                    .thenCompose(addresses -> addresses.isEmpty()
                            ? CompletableFuture.<T>failedFuture(cause(failure))
                            : host.connect(peer, addresses).thenCompose(connection -> attempt.get()));
        });
    }

    /** Whether the dial failed in a way that another address could fix. */
    private static boolean mayHaveMoved(Throwable failure) {
        return cause(failure) instanceof NetworkException network
                && (network.reason() == Reason.NO_ADDRESS || network.reason() == Reason.DIAL_FAILED);
    }

    private static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    // The remaining methods only delegate.

    @Override
    public PeerId id() {
        return host.id();
    }

    @Override
    public PublicKey publicKey() {
        return host.publicKey();
    }

    @Override
    public byte[] sign(byte[] data) {
        return host.sign(data);
    }

    @Override
    public Collection<Connection> connections() {
        return host.connections();
    }

    @Override
    public Registration protect(PeerId peer) {
        return host.protect(peer);
    }

    @Override
    public Registration retain(PeerId peer) {
        return host.retain(peer);
    }

    @Override
    public CompletionStage<List<Multiaddr>> resolve(Multiaddr address) {
        return host.resolve(address);
    }

    @Override
    public Optional<NetworkException> lastFailure(PeerId peer) {
        return host.lastFailure(peer);
    }

    @Override
    public SortedMap<String, Traffic> traffic() {
        return host.traffic();
    }

    @Override
    public Reachability reachability() {
        return host.reachability();
    }

    @Override
    public List<NetworkFigure> figures() {
        return host.figures();
    }

    @Override
    public List<NetworkHistogram> histograms() {
        return host.histograms();
    }

    @Override
    public void listenWithTls(List<Multiaddr> addresses, Supplier<@Nullable SSLContext> certificate)
            throws IOException {
        host.listenWithTls(addresses, certificate);
    }

    @Override
    public void alsoAnnounce(List<Multiaddr> addresses) {
        host.alsoAnnounce(addresses);
    }

    @Override
    public CompletionStage<Connection> tunnel(Stream carrier, Optional<PeerId> expected) {
        return host.tunnel(carrier, expected);
    }

    @Override
    public void admitOnly(Set<PeerId> peers) {
        host.admitOnly(peers);
    }

    @Override
    public Optional<GuestAccess> guests() {
        return host.guests();
    }

    @Override
    public void useSecrets(NetworkSecret primary, List<NetworkSecret> alsoAccepted) {
        host.useSecrets(primary, alsoAccepted);
    }

    @Override
    public void relay(boolean wanted) {
        host.relay(wanted);
    }

    @Override
    public void mapPorts(boolean wanted) {
        host.mapPorts(wanted);
    }

    @Override
    public void dialOnly(DialGate gate) {
        host.dialOnly(gate);
    }

    @Override
    public void disconnect(PeerId peer) {
        host.disconnect(peer);
    }

    @Override
    public List<Multiaddr> listenAddresses() {
        return host.listenAddresses();
    }

    @Override
    public List<Multiaddr> addresses() {
        return host.addresses();
    }

    @Override
    public void handle(String protocol, StreamHandler handler) {
        host.handle(protocol, handler);
    }

    @Override
    public void unhandle(String protocol) {
        host.unhandle(protocol);
    }

    @Override
    public Registration listen(HostListener listener) {
        return host.listen(listener);
    }

    @Override
    public Peerstore peerstore() {
        return host.peerstore();
    }

    @Override
    public void close() {
        host.close();
    }

    @Override
    public String toString() {
        return host.toString();
    }
}
