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
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Dictionary;
import java.util.HashMap;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.pinion.cluster.common.ClusterLog;
import org.pinion.cluster.heartbeat.MemberSnapshots;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.ConnectionLimits;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.HostFactory;
import org.pinion.libp2p.api.HostSettings;
import org.pinion.libp2p.api.LocalDiscoveries;
import org.pinion.libp2p.api.NetworkSecret;
import org.pinion.libp2p.api.PubSub;
import org.pinion.libp2p.api.PubSubSettings;
import org.pinion.libp2p.api.PubSubs;
import org.pinion.libp2p.api.Registration;
import org.pinion.libp2p.api.Routing;
import org.pinion.libp2p.api.RoutingSettings;
import org.pinion.libp2p.api.Routings;
import org.pinion.libp2p.api.SecureChannel;
import org.pinion.spi.cluster.internal.Bandwidth;
import org.pinion.spi.cluster.internal.Versions;
import org.pinion.spi.config.PeerFolder;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.ClusterSettings;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.observations.FigureSource;
import org.pinion.spi.privacy.Privacy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running cluster host with its pubsub, routing, discovery and registered services. Its owner calls it from one
 * thread at a time.
 */
final class RunningHost {
    private static final int MAX_MESSAGE_BYTES = 1 << 20;
    private static final int PEER_QUEUE = 128;
    private static final long LEAST_MEMORY = 1 << 20;
    private static final String DISCOVERY = "_ipfs-cluster-discovery._udp";
    private static final double GOSSIP_FACTOR = 0.25;

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");

    private final BundleContext context;
    private final RoutedHost host;
    private final PubSub pubsub;
    private final PeerConnector connector;
    private final Registration registration;
    private final List<ServiceRegistration<?>> services;
    private @Nullable Routing routing;
    private @Nullable ServiceRegistration<?> routingService;
    private @Nullable LocalDiscoveries discovering;
    private @Nullable Registration discovery;
    private Set<String> privacyProtocols = Set.of();

    /**
     * What is needed to open a host.
     *
     * @param hosts opens the host itself
     * @param pubsubs opens pubsub on the host
     * @param secrets the identity and the network secret
     * @param folder the folder of the peerstore file
     * @param executors time and threads
     * @param trusted the peers whose connections are protected and whose addresses come first
     */
    record Dependencies(
            HostFactory hosts,
            PubSubs pubsubs,
            Secrets secrets,
            PeerFolder folder,
            Executors executors,
            Predicate<PeerId> trusted) {}

    private RunningHost(
            BundleContext context,
            RoutedHost host,
            PubSub pubsub,
            PeerConnector connector,
            Registration registration,
            List<ServiceRegistration<?>> services) {
        this.context = context;
        this.host = host;
        this.pubsub = pubsub;
        this.connector = connector;
        this.registration = registration;
        this.services = services;
    }

    /**
     * Opens a host, registers its services and starts dialling.
     *
     * @throws IllegalStateException if it cannot listen; the message names the address
     */
    static RunningHost open(
            BundleContext context, Dependencies dependencies, ClusterSettings settings, boolean prefersTls) {
        Host host = host(dependencies, settings, prefersTls);
        ProtocolGate gate = new ProtocolGate(host, dependencies.executors);
        // This listener ends with the host.
        host.listen(gate);
        PubSub pubsub;
        try {
            acceptOtherSecrets(host, dependencies.secrets);
            pubsub = dependencies.pubsubs.open(host, pubsubSettings(settings));
        } catch (RuntimeException e) {
            host.close();
            throw e;
        }
        Path file = dependencies.folder.root().resolve(settings.peerstoreFile());
        PeerConnector connector = new PeerConnector(
                host, file, settings.connections().low(), dependencies.trusted, dependencies.executors);
        Registration registration = host.listen(connector);
        ClusterLog.listening(host.addresses().stream()
                .map(address -> address.withPeerId(host.id()))
                .toList());
        RoutedHost routed = new RoutedHost(host, () -> mismatches(connector, gate));
        routed.setConnector(connector);
        List<ServiceRegistration<?>> services = new ArrayList<>();
        services.add(context.registerService(Host.class, routed, forCluster()));
        services.add(context.registerService(PubSub.class, pubsub, forCluster()));
        services.add(context.registerService(Bandwidth.class, () -> usage(host), null));
        services.add(context.registerService(FigureSource.class, new ClusterHostFigures(host, pubsub), null));
        List<Multiaddr> configured = new ArrayList<>(settings.peerAddresses());
        configured.addAll(settings.bootstrap());
        connector.start(configured);
        return new RunningHost(context, routed, pubsub, connector, registration, services);
    }

    private static Map<PeerId, Mismatch> mismatches(PeerConnector connector, ProtocolGate gate) {
        Map<PeerId, Mismatch> all = new HashMap<>(gate.mismatches());
        all.putAll(connector.mismatches());
        return all;
    }

    /** Applies the settings that a running host can change, without dropping a connection. */
    void configure(ClusterSettings settings) {
        host.delegate().limit(limits(settings), settings.dialPeerTimeout());
        pubsub.configure(pubsubSettings(settings));
        connector.configure(settings.peerAddresses(), settings.connections().low());
    }

    /** Applies the settings for NAT traversal: the relay service and port mapping. */
    void configureNatTraversal(@Nullable ClusterConfig config) {
        host.relay(config != null && config.relays());
        host.mapPorts(config != null && config.mapsPorts());
    }

    /** Tells the other peers who gets this one's content. */
    void announce(Privacy privacy) {
        Set<String> wanted = MemberSnapshots.protocolsOf(privacy);
        privacyProtocols.stream().filter(protocol -> !wanted.contains(protocol)).forEach(host::unhandle);
        wanted.stream()
                .filter(protocol -> !privacyProtocols.contains(protocol))
                .forEach(protocol -> host.handle(protocol, stream -> stream.close()));
        privacyProtocols = wanted;
    }

    private static void acceptOtherSecrets(Host host, Secrets secrets) {
        List<NetworkSecret> others =
                secrets.otherClusterSecrets().stream().map(NetworkSecret::of).toList();
        if (!others.isEmpty()) {
            secrets.clusterSecret().ifPresent(secret -> host.useSecrets(NetworkSecret.of(secret), others));
        }
    }

    private static Host host(Dependencies dependencies, ClusterSettings settings, boolean prefersTls) {
        NetworkSecret secret =
                dependencies.secrets.clusterSecret().map(NetworkSecret::of).orElse(null);
        if (secret == null) {
            ClusterLog.openNetwork();
        }
        HostSettings wanted = HostSettings.of(dependencies.secrets.privateKey())
                .withSecret(secret)
                .withListen(settings.listen())
                .withAnnounce(settings.announce(), settings.noAnnounce())
                .withVersions(Versions.AGENT, ProtocolGate.VERSION)
                .withLimits(limits(settings), settings.dialPeerTimeout());
        if (prefersTls) {
            wanted = wanted.withSecureChannels(List.of(SecureChannel.TLS, SecureChannel.NOISE));
        }
        try {
            return dependencies.hosts.open(wanted);
        } catch (IOException e) {
            // The message names the address. With a cause attached, the operator would be shown the cause's message
            // instead.
            throw new IllegalStateException(e.getMessage());
        }
    }

    /**
     * The limits of the connection manager and the resource manager. The host always bounds received bytes by the heap
     * size, so it cannot honour a larger or unlimited memory setting.
     */
    static ConnectionLimits limits(ClusterSettings settings) {
        ClusterSettings.Connections connections = settings.connections();
        ConnectionLimits limits =
                ConnectionLimits.DEFAULT.withWater(connections.low(), connections.high(), connections.grace());
        ClusterSettings.Resources resources = settings.resources();
        if (!resources.enabled()) {
            return limits.withResources(0, Integer.MAX_VALUE);
        }
        long wanted = resources.memoryBytes();
        long most = Math.max(LEAST_MEMORY, Runtime.getRuntime().maxMemory() / 2);
        long memory = wanted == 0 ? 0 : Math.max(LEAST_MEMORY, Math.min(wanted, most));
        return limits.withResources(memory, (int) Math.min(Integer.MAX_VALUE, resources.fileDescriptors()));
    }

    /** The mesh grows with {@code d_factor} as in the reference. */
    static PubSubSettings pubsubSettings(ClusterSettings settings) {
        ClusterSettings.Pubsub pubsub = settings.pubsub();
        int d = pubsub.dFactor();
        return new PubSubSettings(
                pubsub.heartbeat(),
                new PubSubSettings.Mesh(6 * d, 5 * d, 12 * d, 4 * d, 2 * d, 6 * d),
                GOSSIP_FACTOR,
                pubsub.historyLength(),
                pubsub.historyGossip(),
                pubsub.seenTtl(),
                pubsub.floodPublish(),
                !settings.followerMode(),
                MAX_MESSAGE_BYTES,
                PEER_QUEUE);
    }

    private static SortedMap<String, Bandwidth.Usage> usage(Host host) {
        SortedMap<String, Bandwidth.Usage> usage = new TreeMap<>();
        host.traffic()
                .forEach((protocol, traffic) -> usage.put(
                        protocol,
                        new Bandwidth.Usage(
                                traffic.inBytes(), traffic.outBytes(), traffic.inRate(), traffic.outRate())));
        return usage;
    }

    private static Dictionary<String, Object> forCluster() {
        Dictionary<String, Object> properties = new Hashtable<>();
        properties.put("pinion.host", "cluster");
        return properties;
    }

    /** Starts peer routing through the DHT. */
    void route(Routings routings) {
        unroute();
        try {
            Routing opened = routings.open(host.delegate(), RoutingSettings.CLUSTER);
            routing = opened;
            host.route(opened);
            routingService = context.registerService(Routing.class, opened, forCluster());
        } catch (IllegalStateException e) {
            LOG.warn("cannot start peer routing (DHT): {}", e.getMessage());
        }
    }

    /** Stops peer routing; only known addresses are dialled afterwards. */
    void unroute() {
        Routing old = routing;
        ServiceRegistration<?> service = routingService;
        routing = null;
        routingService = null;
        host.route(null);
        if (service != null) {
            service.unregister();
        }
        if (old != null) {
            old.close();
        }
    }

    /** Starts discovery on the local network, or stops it if {@code wanted} is null. */
    void discover(@Nullable LocalDiscoveries wanted) {
        if (Objects.equals(wanted, discovering)) {
            return;
        }
        Registration old = discovery;
        discovering = wanted;
        discovery = null;
        if (old != null) {
            old.close();
        }
        if (wanted != null) {
            discovery = wanted.open(host.delegate(), DISCOVERY, connector::found);
        }
    }

    /** Called when the set of trusted peers has changed. */
    void trustChanged() {
        connector.trustChanged();
    }

    /** Saves the peerstore, unregisters the services and closes the host. */
    void close() {
        discover(null);
        connector.close();
        registration.close();
        services.forEach(ServiceRegistration::unregister);
        unroute();
        pubsub.close();
        host.close();
    }
}
