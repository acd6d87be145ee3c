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
package org.pinion.itests.interop;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.KuboNode;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestPeer;

/** Kubo publishes and resolves IPNS names in a DHT whose only server is the embedded node. */
class IpnsServerTest {
    @TempDir
    Path folder;

    private KuboNode client(String name, String server) throws IOException {
        KuboNode kubo = new KuboNode(Binaries.kubo(), folder.resolve(name), config -> {
            config.withObject("/Routing").put("Type", "dhtclient");
            config.withArray("/Bootstrap").add(server);
        });
        try {
            kubo.awaitReady();
            String id = server.substring(server.lastIndexOf('/') + 1);
            Await.until(
                    name + " has the server in its routing table",
                    Duration.ofSeconds(60),
                    () -> kubo.ipfs("stats", "dht", "lan").contains(id) ? "" : "it has not",
                    kubo::log);
            return kubo;
        } catch (RuntimeException | AssertionError e) {
            kubo.close();
            throw e;
        }
    }

    @Test
    void namesResolveAfterThePublisherHasLeftAndTheServerHasRestarted() throws Exception {
        Binaries.kubo(); // skips the test before it has started a peer
        int apiPort = TestPeer.freePort();
        String listen = "/ip4/127.0.0.1/tcp/" + TestPeer.freePort();
        try (TestPeer peer = new TestPeer("server", folder.resolve("server"))) {
            peer.init("", json -> {
                        ((ObjectNode) json.get("cluster")).put("secret", "");
                        json.withObject("/api/kuborpc").put("listen_multiaddress", "/ip4/127.0.0.1/tcp/" + apiPort);
                        ObjectNode embedded = json.withObject("/ipfs_connector/embedded");
                        embedded.putArray("listen_multiaddresses").add(listen);
                        embedded.putArray("routing_bootstrap");
                    })
                    .with("CLUSTER_EMBEDDED_ROUTING", "dhtserver")
                    .start();
            String server = listen + "/p2p/"
                    + Rest.send("POST", apiPort, "/api/v0/id").body().replaceAll("(?s).*\"ID\":\"([^\"]+)\".*", "$1");

            String first;
            String second;
            String ed25519Name;
            String rsaName;
            try (KuboNode publisher = client("publisher", server)) {
                first = "/ipfs/" + publisher.add("first");
                second = "/ipfs/" + publisher.add("second");
                publisher.ipfs("name", "publish", first);
                ed25519Name = publisher.ipfs("name", "publish", "-Q", second).strip();
                // An RSA key does not fit into its name, so Kubo also stores it under /pk/.
                publisher.ipfs("key", "gen", "--type=rsa", "--size=2048", "rsa");
                rsaName = publisher
                        .ipfs("name", "publish", "-Q", "--key=rsa", "--v1compat=false", first)
                        .strip();
            }
            peer.stop();
            peer.start();

            try (KuboNode resolver = client("resolver", server)) {
                assertThat(resolver.ipfs("name", "resolve", ed25519Name)).isEqualToIgnoringNewLines(second);
                assertThat(resolver.ipfs("name", "resolve", rsaName)).isEqualToIgnoringNewLines(first);
            }
        }
    }
}
