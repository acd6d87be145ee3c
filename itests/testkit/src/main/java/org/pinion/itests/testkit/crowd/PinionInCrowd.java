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

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** A peer of the distribution whose embedded node knows only what the setup names. */
final class PinionInCrowd extends CrowdNode {
    private final int rpcPort = TestPeer.freePort();
    private final TestPeer peer;

    PinionInCrowd(Path folder, NodeSetup setup) {
        // With the usual intervals, the cluster does not unpin what a scenario pins at the node.
        peer = new TestPeer("crowd", folder).initUnhurried(TestCluster.SECRET, json -> {
            json.withObject("/api/kuborpc")
                    .put("listen_multiaddress", "/ip4/127.0.0.1/tcp/" + rpcPort)
                    .put("cluster_pins", false);
            ObjectNode node = json.withObject("/ipfs_connector/embedded").put("port_mapping", false);
            putTexts(
                    node,
                    "listen_multiaddresses",
                    List.of(CrowdNetwork.tcp(CrowdNetwork.nextIp(), TestPeer.freePort())));
            putTexts(node, "routing_bootstrap", setup.bootstrap());
            putTexts(node, "routing_endpoints", setup.routers());
            putTexts(node, "peering", setup.peering());
        });
        peer.with("CLUSTER_EMBEDDED_ROUTING", setup.routing()).start();
    }

    private static void putTexts(ObjectNode section, String key, List<?> values) {
        ArrayNode texts = section.putArray(key);
        values.forEach(value -> texts.add(value.toString()));
    }

    @Override
    int rpcPort() {
        return rpcPort;
    }

    @Override
    public void restart() {
        peer.stop();
        peer.start();
    }

    @Override
    public long pid() {
        return peer.pid();
    }

    @Override
    public String log() {
        return peer.log()
                .lines()
                .filter(line -> !line.contains("\tkuborpclog\t"))
                .collect(Collectors.joining("\n"));
    }

    @Override
    public void close() {
        peer.close();
    }
}
