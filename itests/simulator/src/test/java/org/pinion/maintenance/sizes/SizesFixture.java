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
package org.pinion.maintenance.sizes;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.spi.endpoint.EndpointProvider;

/** A cluster whose peers differ in their settings. */
abstract class SizesFixture {
    @AutoClose
    final SimulatedCluster cluster = new SimulatedCluster(SimulatedCluster.Mode.CRDT, 1);

    /** Pins keep the holders that a test gives them, also below their maximum. */
    SizesFixture() {
        cluster.section("maintenance.repair").put("replace.above.min", false);
    }

    SimulatedPeer add(Map<String, Object> settings) {
        cluster.section("maintenance.sizes").putAll(settings);
        cluster.start(1).section("maintenance.sizes").clear();
        return cluster.peer(cluster.peers.size() - 1);
    }

    /** A peer of IPFS Cluster, which has no queries and publishes only its free space. */
    PeerId addGoPeer(long used, long capacity) {
        SimulatedPeer peer = cluster.addPeer();
        peer.features.clear();
        peer.node.otherBytes = used;
        peer.node.capacityBytes = capacity;
        peer.start();
        pass(30);
        return peer.id;
    }

    void pass(int seconds) {
        cluster.run(Duration.ofSeconds(seconds));
    }

    static UsageEndpoints usage(SimulatedPeer peer) {
        return peer.process().all(EndpointProvider.class).stream()
                .filter(UsageEndpoints.class::isInstance)
                .map(UsageEndpoints.class::cast)
                .findFirst()
                .orElseThrow();
    }
}
