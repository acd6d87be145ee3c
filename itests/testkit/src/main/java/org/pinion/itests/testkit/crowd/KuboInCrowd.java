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
import java.io.IOException;
import java.nio.file.Path;
import org.pinion.itests.testkit.KuboNode;
import org.pinion.itests.testkit.TestPeer;

/** A Kubo daemon that knows only what the setup names. */
final class KuboInCrowd extends CrowdNode {
    private final KuboNode kubo;

    KuboInCrowd(Path binary, Path folder, NodeSetup setup) throws IOException {
        kubo = new KuboNode(binary, folder, config -> {
                    config.withObject("/Addresses")
                            .putArray("Swarm")
                            .add(CrowdNetwork.tcp(CrowdNetwork.nextIp(), TestPeer.freePort()));
                    ObjectNode routing = config.withObject("/Routing");
                    routing.put("Type", setup.routing()).put("LoopbackAddressesOnLanDHT", true);
                    ArrayNode routers = routing.putArray("DelegatedRouters");
                    setup.routers().forEach(router -> routers.add(router.toString()));
                    config.withObject("/Provide").put("Enabled", setup.routers().isEmpty());
                    setup.bootstrap()
                            .forEach(address -> config.withArray("/Bootstrap").add(address.toString()));
                    ArrayNode peers = config.withObject("/Peering").putArray("Peers");
                    setup.peering()
                            .forEach(address -> peers.addObject()
                                    .put("ID", address.peerId().orElseThrow().toString())
                                    .putArray("Addrs")
                                    .add(address.withoutPeerId().toString()));
                    // By default Kubo asks no connected stranger for a block; the scenarios expect a node to ask them.
                    config.withObject("/Internal/Bitswap/BroadcastControl").put("Enable", false);
                    // Kubo saves its peers hourly, and no scenario lasts that long.
                    config.withObject("/Internal").put("BackupBootstrapInterval", "1s");
                })
                .awaitReady();
    }

    @Override
    int rpcPort() {
        return kubo.apiPort();
    }

    @Override
    public void restart() throws IOException {
        kubo.restart();
    }

    @Override
    public long pid() {
        return kubo.pid();
    }

    @Override
    public String log() {
        return kubo.log();
    }

    @Override
    public void close() {
        kubo.close();
    }
}
