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
package org.pinion.ipfsconnector.embedded.routing;

import java.net.URI;
import java.util.List;
import java.util.Locale;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.libp2p.api.RoutingSettings.Mode;

/**
 * How the node finds content and peers.
 *
 * @param type the setting {@code routing}
 * @param bootstrap {@code routing_bootstrap}: addresses with {@code /p2p} through which the node joins the DHT
 * @param endpoints {@code routing_endpoints}: the delegated routers
 * @param gateways {@code http_retrieval}: whether blocks are fetched from providers that are HTTP gateways
 */
public record RoutingChoice(Type type, List<Multiaddr> bootstrap, List<URI> endpoints, boolean gateways) {
    /** No routing, and no traffic to the public network. */
    public static final RoutingChoice NONE = new RoutingChoice(Type.NONE, List.of(), List.of(), false);

    /** Kinds of routing, with Kubo's names. */
    public enum Type {
        /** No routing. */
        NONE(Mode.OFF, false),
        /** The DHT, as a server while the node is publicly reachable, and delegated routers. */
        AUTO(Mode.AUTO, true),
        /** The DHT as a client, and delegated routers. */
        AUTOCLIENT(Mode.CLIENT, true),
        /** The DHT, as a server while the node is publicly reachable. */
        DHT(Mode.AUTO, false),
        /** The DHT as a client. */
        DHTCLIENT(Mode.CLIENT, false),
        /** The DHT as a server. */
        DHTSERVER(Mode.SERVER, false),
        /** Delegated routers. */
        DELEGATED(Mode.OFF, true);

        private final Mode dht;
        private final boolean delegated;

        Type(Mode dht, boolean delegated) {
            this.dht = dht;
            this.delegated = delegated;
        }

        /** The mode in the public DHT. */
        Mode dht() {
            return dht;
        }

        /** The mode in the DHT of the local network. */
        Mode lan() {
            return dht == Mode.AUTO ? Mode.SERVER : dht;
        }
    }

    /** Copies the lists, and drops the values that the type does not use. */
    public RoutingChoice {
        bootstrap = type.dht == Mode.OFF ? List.of() : List.copyOf(bootstrap);
        endpoints = type.delegated ? List.copyOf(endpoints) : List.of();
        gateways = gateways && type != Type.NONE;
    }

    /** Parses settings that have already been validated. */
    public static RoutingChoice of(String type, List<Multiaddr> bootstrap, List<String> endpoints, boolean gateways) {
        return new RoutingChoice(
                type.isEmpty() ? Type.NONE : Type.valueOf(type.toUpperCase(Locale.ROOT)),
                bootstrap,
                endpoints.stream().map(URI::create).toList(),
                gateways);
    }
}
