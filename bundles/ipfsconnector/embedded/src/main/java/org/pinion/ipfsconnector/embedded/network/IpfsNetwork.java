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
package org.pinion.ipfsconnector.embedded.network;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.peers.MemberTunnels;
import org.pinion.ipfsconnector.embedded.peers.PeerLocator;
import org.pinion.ipfsconnector.embedded.peers.PreferredPeers;
import org.pinion.ipfsconnector.embedded.peers.PrivateAddressGate;
import org.pinion.ipfsconnector.embedded.retrieval.GatewayFetcher;
import org.pinion.ipfsconnector.embedded.retrieval.ProviderConnector;
import org.pinion.ipfsconnector.embedded.retrieval.ProviderFinder;
import org.pinion.ipfsconnector.embedded.routing.ContentRouting;
import org.pinion.ipfsconnector.embedded.routing.RoutingChoice;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.BlockExchange;
import org.pinion.libp2p.api.BlockExchanges;
import org.pinion.libp2p.api.Connection;
import org.pinion.libp2p.api.ConnectionLimits;
import org.pinion.libp2p.api.ExchangeSettings;
import org.pinion.libp2p.api.ExchangeStats;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.HostFactory;
import org.pinion.libp2p.api.HostListener;
import org.pinion.libp2p.api.HostSettings;
import org.pinion.libp2p.api.NetworkException;
import org.pinion.libp2p.api.NetworkSecret;
import org.pinion.libp2p.api.PeerInfo;
import org.pinion.libp2p.api.PublicNetwork;
import org.pinion.libp2p.api.Registration;
import org.pinion.libp2p.api.Routings;
import org.pinion.libp2p.api.SecureChannel;
import org.pinion.libp2p.api.Stream;
import org.pinion.libp2p.api.StreamHandler;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.IpfsId;
import org.pinion.spi.cluster.internal.Versions;
import org.pinion.spi.denylist.Denylist;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.health.Reach;
import org.pinion.spi.ipfsconnector.internal.MemberLinks;
import org.pinion.spi.ipfsnode.NodeNetwork;
import org.pinion.spi.ipfsnode.NodeNetwork.Link;
import org.pinion.spi.ipfsnode.NodeNetwork.Traffic;
import org.pinion.toolkit.text.ReportTexts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The node's libp2p host on the public network, with bitswap and content routing. Thread-safe. */
public final class IpfsNetwork implements AutoCloseable {
    /** The error of a task that a full or closed worker pool of the node rejects. */
    public static final String BUSY = "the embedded IPFS node is busy or stopping";

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.ipfsconnector.embedded");
    private static final String PRIVATE =
            "cluster.private is set, so this node connects only to the nodes of trusted peers";
    private static final String PROTOCOL_VERSION = "ipfs/0.1.0";
    /** The connection watermarks of a node with routing; the values are Kubo's. */
    private static final int LOW_WATER = 32;

    private static final int HIGH_WATER = 96;
    private static final Duration GRACE = Duration.ofSeconds(20);
    /** The hard limit for inbound connections. A DHT server far exceeds the high-water mark within one grace period. */
    private static final int MAX_CONNECTIONS = 2048;
    /** Dead providers take at most half, which leaves the rest to the DHT and to members. */
    private static final int MAX_DIALS = 2 * ProviderFinder.MAX_DIALS;
    /** The dial timeout on the public network, where latency can be high. */
    private static final Duration PUBLIC_DIAL = Duration.ofSeconds(5);

    private final Host host;
    private final BlockExchange exchange;
    private final PrivateAddressGate dialGate;
    private final ContentRouting routing;
    private final Lane lane;
    private final PeerLocator locator;
    private final PreferredPeers preferred;
    private final MemberTunnels tunnels;
    private final boolean isPrivate;
    private final ProviderFinder finder;
    private final Set<PeerId> peering = ConcurrentHashMap.newKeySet();
    private final Supplier<Denylist> denylist;
    private final @Nullable GatewayFetcher gateways;

    /** In a private cluster, the only nodes that may connect. */
    private volatile Set<PeerId> admitted = Set.of();

    private IpfsNetwork(
            Host host,
            BlockExchange exchange,
            Path peersFile,
            Options settings,
            Parts parts,
            Supplier<@Nullable Blockstore> blocks) {
        this.host = host;
        this.exchange = exchange;
        RoutingChoice choice = settings.routing();
        isPrivate = settings.isPrivate();
        denylist = parts.denylist();
        dialGate = new PrivateAddressGate(() -> PrivateAddressGate.isPublic(host));
        lane = parts.executors().lane("ipfsconnector.embedded.finder", 4096);
        if (isPrivate) {
            host.dialOnly((peer, address, ip) -> admitted.contains(peer));
        } else if (choice.type() != RoutingChoice.Type.NONE) {
            host.dialOnly(dialGate);
            allow(choice.bootstrap());
        }
        routing = ContentRouting.open(host, choice, peersFile, parts.routings(), parts.executors());
        locator = new PeerLocator(host, routing, lane, parts.executors()::nanoTime);
        tunnels = new MemberTunnels(host);
        preferred = new PreferredPeers(host, exchange, locator, dialGate, tunnels);
        gateways = choice.gateways() ? new GatewayFetcher(blocks, parts.executors(), lane) : null;
        finder = new ProviderFinder(
                routing.providerSources(), new ProviderConnector(host, exchange, locator, gateways, dialGate), lane);
    }

    /**
     * The services from which the network is built.
     *
     * @param hosts opens the libp2p host
     * @param exchanges opens bitswap
     * @param routings opens the DHT
     * @param executors provides threads and time
     * @param denylist the blocks that are neither requested nor served
     */
    public record Parts(
            HostFactory hosts,
            BlockExchanges exchanges,
            Routings routings,
            Executors executors,
            Supplier<Denylist> denylist) {}

    /**
     * The settings of the network.
     *
     * @param listen the listen addresses
     * @param announce the addresses that are advertised instead; empty to advertise the real ones
     * @param routing how the node finds content and peers
     * @param portMapping whether the NAT router is asked for a port mapping; ignored without routing
     * @param isPrivate whether only the nodes of trusted cluster peers may connect
     * @param swarmKey the key of a private IPFS network; null for the public one
     */
    public record Options(
            List<Multiaddr> listen,
            List<Multiaddr> announce,
            RoutingChoice routing,
            boolean portMapping,
            boolean isPrivate,
            @Nullable NetworkSecret swarmKey) {}

    /**
     * Begins to serve browsers. The caller closes the result before the network.
     *
     * @throws ClusterException if the node is left without a listen address
     */
    public BrowserAccess serveBrowsers(
            BrowserAccess.Settings settings, org.pinion.spi.part.Parts services, Executors executors) {
        try {
            return new BrowserAccess(settings, host, services, executors);
        } catch (IOException e) {
            throw cannotListen(settings.listen(), e);
        }
    }

    private static ClusterException cannotListen(List<Multiaddr> addresses, IOException cause) {
        return new ClusterException(
                ErrorCode.UNAVAILABLE,
                "ipfs_connector.embedded: cannot listen on listen_multiaddresses " + addresses + ": "
                        + cause.getMessage() + "; stop what uses the port, or change the section",
                cause);
    }

    /** Whether other nodes can reach this one, and at which addresses. */
    public Reach reach() {
        return Reach.of(Reach.State.valueOf(host.reachability().name()), host.addresses(), PublicNetwork::contains);
    }

    /** Allows dials to addresses that the operator or the cluster configured; they carry {@code /p2p}. */
    private void allow(List<Multiaddr> addresses) {
        addresses.forEach(address -> address.peerId().ifPresent(peer -> dialGate.allow(peer, List.of(address))));
    }

    /**
     * Opens the host and bitswap.
     *
     * @param blocks returns the blockstore, or null while the datastore is unavailable
     * @throws ClusterException if the host cannot listen; the message names the address and the section
     */
    public static IpfsNetwork open(Options settings, Path keyFile, Parts parts, Supplier<@Nullable Blockstore> blocks) {
        HostSettings wanted = HostSettings.of(NodeKey.at(keyFile))
                // TLS first, as in Kubo; it is several times faster than Noise on Java 17
                .withSecureChannels(List.of(SecureChannel.TLS, SecureChannel.NOISE))
                .withSecret(settings.swarmKey())
                .withListen(settings.listen())
                .withAnnounce(settings.announce(), List.of())
                .withVersions(Versions.AGENT, PROTOCOL_VERSION);
        if (settings.routing().type() != RoutingChoice.Type.NONE) {
            ConnectionLimits usual = wanted.limits();
            wanted = wanted.withLimits(
                    new ConnectionLimits(
                            LOW_WATER,
                            HIGH_WATER,
                            GRACE,
                            usual.maxInboundPerPeer(),
                            usual.maxStreamsPerConnection(),
                            MAX_DIALS,
                            usual.maxReceivedBytes(),
                            MAX_CONNECTIONS),
                    PUBLIC_DIAL);
        }
        Host host;
        try {
            host = parts.hosts().open(wanted);
        } catch (IOException e) {
            throw cannotListen(settings.listen(), e);
        }
        try {
            if (settings.isPrivate()) {
                host.admitOnly(Set.of());
            }
            BlockExchange exchange = parts.exchanges()
                    .open(host, new BitswapBlockstore(blocks, parts.denylist()), ExchangeSettings.DEFAULT);
            LOG.info("IPFS node {} listens on {}", host.id(), host.listenAddresses());
            host.mapPorts(settings.portMapping() && settings.routing().type() != RoutingChoice.Type.NONE);
            return new IpfsNetwork(host, exchange, keyFile.resolveSibling("peers"), settings, parts, blocks);
        } catch (RuntimeException e) {
            host.close();
            throw e;
        }
    }

    public BlockExchange exchange() {
        return exchange;
    }

    public Denylist denylist() {
        return denylist.get();
    }

    PreferredPeers preferred() {
        return preferred;
    }

    public ContentRouting routing() {
        return routing;
    }

    /** Also asks the known gateways for a block that was requested by bitswap. */
    public void wanted(Cid block, CompletableFuture<byte[]> want) {
        if (gateways != null) {
            gateways.ask(block, want);
        }
    }

    /** Requests a block from connected nodes, and searches for providers while none sends it. */
    public CompletableFuture<byte[]> want(Cid cid, Duration timeout) {
        denylist().check(cid);
        CompletableFuture<byte[]> want = exchange.get(cid, timeout);
        wanted(cid, want);
        finder.searchWhile(cid, want);
        return want;
    }

    /** Redials preferred peers, and searches for providers of a block and of the root of its DAG. */
    public void findProviders(Cid block, Cid root) {
        preferred.redial();
        BooleanSupplier missing = () -> exchange.isWanted(block);
        finder.search(root, missing);
        if (!block.multihash().equals(root.multihash())) {
            finder.search(block, missing);
        }
    }

    /** Describes the result of {@link #findProviders} for an error message; empty if there was no search. */
    public String outcome(Cid block, Cid root) {
        return isPrivate
                ? PRIVATE
                : List.of(finder.outcome(root, block), keyMismatch()).stream()
                        .filter(text -> !text.isEmpty())
                        .collect(Collectors.joining("; "));
    }

    /** Names the nodes of {@code peering} whose last dial has shown another swarm key; empty if there are none. */
    public String keyMismatch() {
        List<PeerId> refusing = peering.stream()
                .filter(peer ->
                        NetworkException.isSecretDiffers(host.lastFailure(peer).orElse(null)))
                .sorted()
                .toList();
        return refusing.isEmpty()
                ? ""
                : "the swarm key of " + ReportTexts.firstOf(refusing, 3)
                        + " in ipfs_connector.embedded.peering is not this node's;"
                        + " give both the same swarm.key, or remove that entry";
    }

    public void haveNewBlock(Cid cid) {
        exchange.haveNewBlock(cid);
    }

    public IpfsId id() {
        List<Multiaddr> addresses = host.addresses().stream()
                .map(address -> address.withPeerId(host.id()))
                .toList();
        return new IpfsId(host.id(), addresses, "");
    }

    public PeerId peerId() {
        return host.id();
    }

    /** Serves a protocol until the host closes. */
    public void handle(String protocol, StreamHandler handler) {
        host.handle(protocol, handler);
    }

    /** Opens a stream to the node of a cluster member, even at a private address. */
    public CompletionStage<Stream> newStream(PeerId member, List<Multiaddr> addresses, String protocol) {
        dialGate.allow(member, addresses);
        return host.connect(member, addresses).thenCompose(connection -> host.newStream(member, List.of(protocol)));
    }

    /** Exempts the connections of a peer from trimming until the result is closed. */
    public Registration retain(PeerId peer) {
        return tunnels.retain(peer);
    }

    public List<PeerId> peers() {
        return host.connections().stream()
                .map(Connection::remotePeer)
                .distinct()
                .toList();
    }

    /** The open connections. */
    public List<Link> links() {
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

    /** The addresses of other nodes in the peerstore. */
    public Map<PeerId, List<Multiaddr>> knownPeers() {
        Map<PeerId, List<Multiaddr>> known = new TreeMap<>();
        for (PeerId peer : host.peerstore().peers()) {
            List<Multiaddr> addresses = host.peerstore().addresses(peer);
            if (!addresses.isEmpty()) {
                known.put(peer, addresses);
            }
        }
        return known;
    }

    public List<Multiaddr> listenAddresses() {
        return host.listenAddresses();
    }

    boolean isConnected(PeerId peer) {
        return host.connections().stream()
                .anyMatch(connection -> connection.remotePeer().equals(peer) && connection.isOpen());
    }

    public boolean disconnect(PeerId peer) {
        List<Connection> open = host.connections().stream()
                .filter(connection -> connection.remotePeer().equals(peer))
                .toList();
        open.forEach(Connection::close);
        return !open.isEmpty();
    }

    Registration listen(HostListener listener) {
        return host.listen(listener);
    }

    public Traffic traffic() {
        ExchangeStats stats = exchange.stats();
        return new Traffic(
                stats.blocksReceived(),
                stats.bytesReceived(),
                stats.blocksSent(),
                stats.bytesSent(),
                stats.duplicateBlocks());
    }

    /** The bytes transferred on streams, by protocol. */
    public Map<String, NodeNetwork.Usage> bandwidth() {
        Map<String, NodeNetwork.Usage> usage = new TreeMap<>();
        host.traffic()
                .forEach((protocol, bytes) -> usage.put(
                        protocol,
                        new NodeNetwork.Usage(bytes.inBytes(), bytes.outBytes(), bytes.inRate(), bytes.outRate())));
        return usage;
    }

    /** Connects to a peer that the operator or an authorized caller named, even at a private address. */
    public CompletableFuture<Void> reach(PeerId peer, List<Multiaddr> addresses) {
        if (peer.equals(host.id())) {
            return CompletableFuture.failedFuture(
                    new ClusterException(ErrorCode.BAD_REQUEST, "dial to self attempted: " + peer));
        }
        if (!admits(peer)) {
            return CompletableFuture.failedFuture(
                    new ClusterException(ErrorCode.FORBIDDEN, peer + " is not dialled: " + PRIVATE));
        }
        dialGate.allow(peer, addresses);
        return locator.connect(peer, addresses);
    }

    /** Protects the connections of a peer that the operator named, and asks it for blocks first, until the node stops. */
    void protect(PeerId peer) {
        peering.add(peer);
        host.protect(peer);
        exchange.prefer(peer);
    }

    /** Dials the nodes of members and keeps their connections; see {@link org.pinion.ipfsconnector.embedded.peers.PreferredPeers#addMembers}. */
    public CompletableFuture<Void> connect(List<Multiaddr> addresses) {
        return preferred.addMembers(admittedOf(addresses));
    }

    /** Dials the origins of a pin and keeps their connections until the result is closed. */
    public Registration connectOrigins(List<Multiaddr> addresses) {
        return preferred.addOrigins(admittedOf(addresses));
    }

    /** Not even the host names of the others are resolved. */
    private List<Multiaddr> admittedOf(List<Multiaddr> addresses) {
        return isPrivate
                ? addresses.stream()
                        .filter(address -> address.peerId().filter(this::admits).isPresent())
                        .toList()
                : addresses;
    }

    private boolean admits(PeerId node) {
        return !isPrivate || admitted.contains(node);
    }

    public MemberTunnels tunnels() {
        return tunnels;
    }

    /** See {@link MemberLinks#setMembers}. */
    public void setMembers(List<MemberLinks.Member> members) {
        if (isPrivate) {
            admitted = members.stream()
                    .filter(MemberLinks.Member::confidential)
                    .map(MemberLinks.Member::node)
                    .collect(Collectors.toSet());
            host.admitOnly(admitted);
        }
        tunnels.setMembers(members);
    }

    @Override
    public void close() {
        tunnels.close();
        lane.close();
        if (gateways != null) {
            gateways.close();
        }
        routing.close();
        exchange.close();
        host.close();
    }
}
