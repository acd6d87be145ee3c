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

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.pinion.ipfsconnector.embedded.gc.GcSettings;
import org.pinion.ipfsconnector.embedded.network.IpfsNetwork;
import org.pinion.ipfsconnector.embedded.providing.ProvideJobs;
import org.pinion.ipfsconnector.embedded.providing.ProvideRows;
import org.pinion.ipfsconnector.embedded.routing.RoutingChoice;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.libp2p.api.NetworkSecret;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.config.SectionValues;
import org.pinion.spi.config.internal.ByteSize;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.part.Parts;

/**
 * The section {@code ipfs_connector.embedded}.
 *
 * @param listen the listen addresses
 * @param announce the addresses that are advertised instead; empty to advertise the real ones
 * @param neighbours {@code bootstrap}: addresses with {@code /p2p} that are dialled at the start
 * @param peers {@code peering}: addresses with {@code /p2p} of nodes to stay connected to
 * @param storageMaxBytes the maximum total size of blocks
 * @param connectSwarmsDelay the time from readiness until the other peers' nodes are dialled; zero disables it
 * @param pinTimeout how long a pin may make no progress
 * @param gc when garbage is collected, and how long that may take
 * @param informerTriggerInterval the number of store changes after which the informers measure; 0 disables it
 * @param unpinDisable whether unpinning is forbidden
 * @param routing how the node finds content and peers
 * @param announcements what the node provides, and how often
 * @param portMapping whether the NAT router is asked for a port mapping; ignored without routing
 * @param isPrivate {@code cluster.private}
 * @param hasSwarmKey whether the secret {@code swarm_key} is set
 */
record EmbeddedSettings(
        List<Multiaddr> listen,
        List<Multiaddr> announce,
        List<Multiaddr> neighbours,
        List<Multiaddr> peers,
        long storageMaxBytes,
        Duration connectSwarmsDelay,
        Duration pinTimeout,
        GcSettings gc,
        long informerTriggerInterval,
        boolean unpinDisable,
        RoutingChoice routing,
        ProvideJobs.Plan announcements,
        boolean portMapping,
        boolean isPrivate,
        boolean hasSwarmKey) {
    EmbeddedSettings {
        listen = List.copyOf(listen);
        announce = List.copyOf(announce);
        neighbours = List.copyOf(neighbours);
        peers = List.copyOf(peers);
    }

    /** The options of the host, without the listen addresses that need a certificate. */
    IpfsNetwork.Options network(List<Multiaddr> withTls, Parts parts) {
        List<Multiaddr> plain =
                listen.stream().filter(address -> !withTls.contains(address)).toList();
        return new IpfsNetwork.Options(
                plain, announce, routing, portMapping, isPrivate, hasSwarmKey ? swarmKey(parts) : null);
    }

    /** Throws if the key is unavailable, because the node must not start in the public network instead. */
    private static NetworkSecret swarmKey(Parts parts) {
        return NetworkSecret.ofHex(parts.of(Secrets.class)
                .get()
                .value("org.pinion.ipfsconnector.embedded", "swarm_key")
                .orElse(""));
    }

    /** HTTP routers and gateways are outside a private IPFS network, unless its operator has chosen routers alone. */
    private static RoutingChoice routing(SectionValues section, boolean hasSwarmKey) {
        String type = section.text("routing");
        return RoutingChoice.of(
                type,
                section.addresses("routing_bootstrap"),
                hasSwarmKey && !type.equals("delegated") ? List.of() : section.texts("routing_endpoints"),
                !hasSwarmKey && section.flag("http_retrieval"));
    }

    /** Reads the component's properties. */
    static EmbeddedSettings of(Map<String, Object> properties) {
        return of(properties, properties.containsKey(ClusterConfig.SWARM_KEY_PROPERTY));
    }

    static EmbeddedSettings of(Map<String, Object> properties, boolean hasSwarmKey) {
        SectionValues section = SectionValues.of(properties);
        boolean isPrivate = properties.containsKey(ClusterConfig.PRIVATE_PROPERTY);
        String storageMax = section.text("storage_max");
        return new EmbeddedSettings(
                section.addresses("listen_multiaddresses"),
                section.addresses("announce_multiaddresses"),
                section.addresses("bootstrap"),
                section.addresses("peering"),
                storageMax.equals("auto") ? Long.MAX_VALUE : ByteSize.parse(storageMax),
                section.duration("connect_swarms_delay"),
                section.duration("pin_timeout"),
                new GcSettings(
                        (int) section.number("storage_gc_watermark"),
                        section.duration("repogc_timeout"),
                        section.duration("pin_timeout")),
                section.number("informer_trigger_interval"),
                section.flag("unpin_disable"),
                isPrivate ? RoutingChoice.NONE : routing(section, hasSwarmKey),
                new ProvideJobs.Plan(
                        ProvideRows.Strategy.of(section.text("provide_strategy")),
                        section.duration("provide_interval")),
                section.flag("port_mapping"),
                isPrivate,
                hasSwarmKey);
    }
}
