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
package org.pinion.itests.testkit.crowd;

import java.net.URI;
import java.util.List;
import org.pinion.ipld.multiformats.Multiaddr;

/**
 * How a node joins a crowd.
 *
 * @param routing the routing type, by Kubo's name
 * @param bootstrap the DHT peers to join through, with {@code /p2p}
 * @param peering the peers to stay connected to, with {@code /p2p}
 * @param routers the delegated routers
 */
public record NodeSetup(String routing, List<Multiaddr> bootstrap, List<Multiaddr> peering, List<URI> routers) {
    public NodeSetup {
        bootstrap = List.copyOf(bootstrap);
        peering = List.copyOf(peering);
        routers = List.copyOf(routers);
    }

    /** A DHT client that joins through one peer. */
    public static NodeSetup dhtClient(CrowdPeer bootstrap) {
        return new NodeSetup("dhtclient", List.of(bootstrap.address()), List.of(), List.of());
    }
}
