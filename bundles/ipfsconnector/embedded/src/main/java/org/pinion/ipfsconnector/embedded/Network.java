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

import java.io.IOException;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.NodeRows.Entry;
import org.pinion.ipfsconnector.embedded.routing.ContentRouting;
import org.pinion.ipfsconnector.embedded.routing.RoutingChoice;
import org.pinion.ipfsconnector.embedded.routing.TrustlessGateway;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.BlockExchange;
import org.pinion.libp2p.api.BlockExchanges;
import org.pinion.libp2p.api.Connection;
import org.pinion.libp2p.api.ExchangeBlockstore;
import org.pinion.libp2p.api.ExchangeSettings;
import org.pinion.libp2p.api.ExchangeStats;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.HostFactory;
import org.pinion.libp2p.api.HostListener;
import org.pinion.libp2p.api.HostSettings;
import org.pinion.libp2p.api.PeerInfo;
import org.pinion.libp2p.api.PublicNetwork;
import org.pinion.libp2p.api.Reachability;
import org.pinion.libp2p.api.Registration;
import org.pinion.libp2p.api.Routings;
import org.pinion.libp2p.api.SecureChannel;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.IpfsId;
import org.pinion.spi.cluster.Versions;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.health.Reach;
import org.pinion.spi.ipfsnode.NodeNetwork.Link;
import org.pinion.spi.ipfsnode.NodeNetwork.Traffic;
import org.pinion.spi.ipfsnode.NodeRouting.Provider;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The node's host on the public network and the exchange of blocks on it. Any thread. */
final class Network implements PinWalk.Search, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.ipfsconnector.embedded");
    private static final int MAX_MET = 256;
    /** Nodes that are dialled however many are connected: a pin may name so many that have its content. */
    private static final int MIN_DIALS = 10;

    private static final String PROTOCOL_VERSION = "ipfs/0.1.0";
    /** Connections of a node that asks strangers; as in Kubo. */
    private static final int LOW_WATER = 32;

    private static final int HIGH_WATER = 96;
    private static final Duration GRACE = Duration.ofSeconds(20);
    /** Strangers may be on the other side of the world. */
    private static final Duration PUBLIC_DIAL = Duration.ofSeconds(5);

    private final Host host;
    private final BlockExchange exchange;
    /** The nodes that this one was told to connect to last. */
    private final Map<PeerId, List<Multiaddr>> met = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<PeerId, List<Multiaddr>> eldest) {
            return size() > MAX_MET;
        }
    };

    private final int lowWater;
    private final PrivateMachines privateMachines;
    private final ContentRouting routing;
    private final Lane lane;
    private final Finder finder;
    private final @Nullable Gateways gateways;

    private Network(
            Host host,
            BlockExchange exchange,
            int lowWater,
            RoutingChoice choice,
            Parts parts,
            Supplier<@Nullable Blockstore> blocks) {
        this.lowWater = lowWater;
        this.host = host;
        this.exchange = exchange;
        privateMachines = new PrivateMachines(this::isPublic);
        lane = parts.executors().lane("ipfsconnector.embedded.finder", 4096);
        if (choice.type() != RoutingChoice.Type.NONE) {
            host.dialOnly(privateMachines);
            name(choice.bootstrap());
        }
        routing = ContentRouting.open(host, choice, parts.routings(), parts.executors());
        finder = new Finder(routing, this::tryOut, lane);
        gateways = choice.gateways() ? new Gateways(blocks, parts.executors(), lane) : null;
    }

    /**
     * What a network is made of.
     *
     * @param hosts opens its host
     * @param exchanges open the exchange of blocks
     * @param routings open the DHT
     * @param executors threads and time
     */
    record Parts(HostFactory hosts, BlockExchanges exchanges, Routings routings, Executors executors) {}

    /** True if others reached us at a public address, or a machine's own one is public. */
    private boolean isPublic() {
        return host.reachability() == Reachability.PUBLIC
                || host.addresses().stream()
                        .anyMatch(address ->
                                address.has("ip4") && PublicNetwork.contains(address) && isOfMachine(address));
    }

    /** False for an address that only a router has. */
    private static boolean isOfMachine(Multiaddr address) {
        try {
            return NetworkInterface.getByInetAddress(PublicNetwork.ip(address).orElseThrow()) != null;
        } catch (SocketException e) {
            return true;
        }
    }

    /** Whether others can reach the node, and where. */
    Reach reach() {
        return Reach.of(Reach.State.valueOf(host.reachability().name()), host.addresses(), PublicNetwork::contains);
    }

    /** The operator or the cluster named these addresses, which carry {@code /p2p}. */
    private void name(List<Multiaddr> addresses) {
        addresses.forEach(address -> address.peerId().ifPresent(peer -> privateMachines.name(peer, List.of(address))));
    }

    /**
     * Opens host and exchange.
     *
     * @param blocks the blockstore; gives null while there is none
     * @throws ClusterException naming address and section if the host cannot listen
     */
    static Network open(EmbeddedSettings settings, Path keyFile, Parts parts, Supplier<@Nullable Blockstore> blocks) {
        HostSettings wanted = HostSettings.of(NodeKey.at(keyFile))
                // as Kubo does, and several times faster than Noise on Java 17
                .withSecureChannels(List.of(SecureChannel.TLS, SecureChannel.NOISE))
                .withListen(settings.listen())
                .withAnnounce(settings.announce(), List.of())
                .withVersions(Versions.AGENT, PROTOCOL_VERSION);
        if (settings.routing().type() != RoutingChoice.Type.NONE) {
            wanted = wanted.withLimits(wanted.limits().withWater(LOW_WATER, HIGH_WATER, GRACE), PUBLIC_DIAL);
        }
        Host host;
        try {
            host = parts.hosts().open(wanted);
        } catch (IOException e) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    "ipfs_connector.embedded: cannot listen on listen_multiaddresses " + settings.listen() + ": "
                            + e.getMessage() + "; stop what uses the port, or change the section",
                    e);
        }
        try {
            BlockExchange exchange = parts.exchanges().open(host, new Shared(blocks), ExchangeSettings.DEFAULT);
            LOG.info("IPFS node {} listens on {}", host.id(), host.listenAddresses());
            host.mapPorts(settings.portMapping() && settings.routing().type() != RoutingChoice.Type.NONE);
            return new Network(host, exchange, wanted.limits().lowWater(), settings.routing(), parts, blocks);
        } catch (RuntimeException e) {
            host.close();
            throw e;
        }
    }

    /** What others may ask for: everything that is here. */
    private record Shared(Supplier<@Nullable Blockstore> blocks) implements ExchangeBlockstore {
        @Override
        public Optional<byte[]> get(Cid cid) {
            Blockstore store = blocks.get();
            return store == null ? Optional.empty() : Optional.ofNullable(store.get(cid));
        }

        @Override
        public OptionalLong size(Cid cid) {
            Blockstore store = blocks.get();
            Entry entry = store == null ? null : store.entry(cid.multihash());
            return entry == null ? OptionalLong.empty() : OptionalLong.of(entry.bytes());
        }
    }

    BlockExchange exchange() {
        return exchange;
    }

    ContentRouting routing() {
        return routing;
    }

    /** Gets what is wanted from a node that is said to have it: over HTTP if it is a gateway, else by connecting to it. */
    private CompletableFuture<Void> tryOut(Provider provider, Cid wanted) {
        Optional<TrustlessGateway> gateway = gateways == null
                ? Optional.empty()
                : TrustlessGateway.of(provider.id(), provider.addresses(), privateMachines);
        List<Multiaddr> others = provider.addresses().stream()
                .filter(address -> TrustlessGateway.url(address).isEmpty())
                .toList();
        if (gateways == null || gateway.isEmpty()) {
            return dial(provider.id(), others);
        }
        return gateways.tryOut(provider.id(), gateway.get(), wanted)
                .exceptionallyCompose(failure ->
                        others.isEmpty() ? CompletableFuture.failedFuture(failure) : dial(provider.id(), others));
    }

    @Override
    public void wanted(Cid block, CompletableFuture<byte[]> want) {
        if (gateways != null) {
            gateways.ask(block, want);
        }
    }

    /** Asks connected nodes for a block, and while none has it, those that can be found. */
    CompletableFuture<byte[]> want(Cid cid, Duration timeout) {
        CompletableFuture<byte[]> want = exchange.get(cid, timeout);
        wanted(cid, want);
        finder.lookWhile(cid, want);
        return want;
    }

    @Override
    public void lookFor(Cid block, Cid root) {
        connectAgain();
        finder.lookFor(root);
        finder.lookFor(block);
    }

    @Override
    public String outcome(Cid block, Cid root) {
        return finder.outcome(root, block);
    }

    void haveNewBlock(Cid cid) {
        exchange.haveNewBlock(cid);
    }

    IpfsId id() {
        List<Multiaddr> addresses = host.addresses().stream()
                .map(address -> address.withPeerId(host.id()))
                .toList();
        return new IpfsId(host.id(), addresses, "");
    }

    List<PeerId> peers() {
        return host.connections().stream()
                .map(Connection::remotePeer)
                .distinct()
                .toList();
    }

    /** Open connections. */
    List<Link> links() {
        return host.connections().stream()
                .map(connection -> {
                    Optional<PeerInfo> info = host.peerstore().info(connection.remotePeer());
                    return new Link(
                            connection.remotePeer(),
                            connection.remoteAddress(),
                            connection.outbound(),
                            info.map(PeerInfo::agentVersion).orElse(""),
                            info.map(known ->
                                            known.protocols().stream().sorted().toList())
                                    .orElse(List.of()));
                })
                .toList();
    }

    /** Remembered addresses of other nodes. */
    Map<PeerId, List<Multiaddr>> knownPeers() {
        Map<PeerId, List<Multiaddr>> known = new TreeMap<>();
        for (PeerId peer : host.peerstore().peers()) {
            List<Multiaddr> addresses = host.peerstore().addresses(peer);
            if (!addresses.isEmpty()) {
                known.put(peer, addresses);
            }
        }
        return known;
    }

    List<Multiaddr> listenAddresses() {
        return host.listenAddresses();
    }

    boolean isConnected(PeerId peer) {
        return host.connections().stream()
                .anyMatch(connection -> connection.remotePeer().equals(peer) && connection.isOpen());
    }

    boolean disconnect(PeerId peer) {
        List<Connection> open = host.connections().stream()
                .filter(connection -> connection.remotePeer().equals(peer))
                .toList();
        open.forEach(Connection::close);
        return !open.isEmpty();
    }

    Registration listen(HostListener listener) {
        return host.listen(listener);
    }

    Traffic traffic() {
        ExchangeStats stats = exchange.stats();
        return new Traffic(
                stats.blocksReceived(),
                stats.bytesReceived(),
                stats.blocksSent(),
                stats.bytesSent(),
                stats.duplicateBlocks(),
                stats.wants());
    }

    /** Connects to a peer that somebody named who may say so, or fails. */
    CompletableFuture<Void> reach(PeerId peer, List<Multiaddr> addresses) {
        if (peer.equals(host.id())) {
            return CompletableFuture.failedFuture(
                    new ClusterException(ErrorCode.BAD_REQUEST, "dial to self attempted: " + peer));
        }
        privateMachines.name(peer, addresses);
        return dial(peer, addresses);
    }

    /** Connects to a peer; one whose address nobody named is looked for. */
    private CompletableFuture<Void> dial(PeerId peer, List<Multiaddr> addresses) {
        CompletionStage<Connection> connected = host.connect(peer, addresses);
        if (addresses.isEmpty() && routing.isOn()) {
            connected = connected.exceptionallyCompose(
                    failure -> routing.findPeer(peer).thenCompose(found -> host.connect(peer, found)));
        }
        return connected.thenApply(connection -> (Void) null).toCompletableFuture();
    }

    /**
     * A block from here, else from connected nodes; then it is kept. No thread waits for it. Cancelling the future
     * withdraws the request.
     *
     * @param workers read and write the disk
     */
    CompletableFuture<byte[]> fetch(Cid cid, Blockstore store, Duration timeout, Workers workers) {
        CompletableFuture<byte[]> result = new CompletableFuture<>();
        CompletableFuture<Void> looking = workers.call(EmbeddedIpfs.BUSY, () -> {
            byte[] here = store.get(cid);
            if (here != null) {
                result.complete(here);
                return null;
            }
            CompletableFuture<byte[]> want = want(cid, timeout);
            result.whenComplete((data, failure) -> want.cancel(false));
            want.whenComplete((data, failure) -> fetched(cid, data, failure, store, workers, result));
            return null;
        });
        looking.whenComplete((none, failure) -> {
            if (failure != null) {
                result.completeExceptionally(failure);
            }
        });
        return result;
    }

    private static void fetched(
            Cid cid,
            byte @Nullable [] data,
            @Nullable Throwable failure,
            Blockstore store,
            Workers workers,
            CompletableFuture<byte[]> result) {
        if (data != null) {
            workers.call(EmbeddedIpfs.BUSY, result, () -> {
                NetworkReader.keep(store, new Block(cid, data));
                return data;
            });
        } else if (failure != null) {
            result.completeExceptionally(NetworkReader.notFetched(cid, failure));
        }
    }

    /** Dials each peer at its addresses; done when all were tried. Addresses without {@code /p2p} are left out. */
    CompletableFuture<Void> connect(List<Multiaddr> addresses) {
        Map<PeerId, List<Multiaddr>> peers = new LinkedHashMap<>();
        for (Multiaddr address : addresses) {
            address.peerId().filter(peer -> !peer.equals(host.id())).ifPresent(peer -> {
                List<Multiaddr> ofPeer = peers.computeIfAbsent(peer, key -> new ArrayList<>());
                if (!address.withoutPeerId().isEmpty()) {
                    ofPeer.add(address.withoutPeerId());
                }
            });
        }
        synchronized (met) {
            met.putAll(peers);
        }
        return dialAll(peers);
    }

    /** Dials those again that {@link #connect} named and that are not connected: they may have been away then. */
    void connectAgain() {
        Map<PeerId, List<Multiaddr>> away;
        synchronized (met) {
            away = new LinkedHashMap<>(met);
        }
        peers().forEach(away::remove);
        dialAll(away);
    }

    /** Not more than are kept when there are too many: those beyond would be closed and dialled for ever. */
    private CompletableFuture<Void> dialAll(Map<PeerId, List<Multiaddr>> peers) {
        if (peers.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        List<Map.Entry<PeerId, List<Multiaddr>>> order = new ArrayList<>(peers.entrySet());
        Collections.shuffle(order);
        CompletableFuture<?>[] dials = order.stream()
                .limit(Math.max(lowWater - peers().size(), MIN_DIALS))
                .map(entry -> tryToReach(entry.getKey(), entry.getValue()))
                .toArray(CompletableFuture[]::new);
        return CompletableFuture.allOf(dials);
    }

    private CompletableFuture<?> tryToReach(PeerId peer, List<Multiaddr> addresses) {
        return reach(peer, addresses).handle((none, failure) -> {
            if (failure != null) {
                LOG.debug("IPFS node {} not reached: {}", peer, failure.getMessage());
            }
            return null;
        });
    }

    @Override
    public void close() {
        lane.close();
        if (gateways != null) {
            gateways.close();
        }
        routing.close();
        exchange.close();
        host.close();
    }
}
