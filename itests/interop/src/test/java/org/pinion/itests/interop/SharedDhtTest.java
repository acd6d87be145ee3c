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
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.KuboNode;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TeamPeer;
import org.pinion.itests.testkit.TestPeer;

/** The embedded node as a server in a DHT with Kubo daemons on loopback. It is the only server in the first case. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@LongTest
class SharedDhtTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);

    private static final String LISTEN = TeamPeer.address(TestPeer.freePort());

    @TempDir
    static Path folder;

    private static TestPeer peer;

    @BeforeAll
    static void start() {
        Binaries.kubo(); // skips the class before it has started a peer
        peer = new TestPeer("ours", folder.resolve("ours")).init("", json -> {
            json.withObject("/cluster").put("secret", "");
            json.withObject("/api/kuborpc").put("listen_multiaddress", TeamPeer.address(TestPeer.freePort()));
            ObjectNode embedded = json.withObject("/ipfs_connector/embedded");
            embedded.putArray("listen_multiaddresses").add(LISTEN);
            embedded.putArray("routing_bootstrap");
        });
        peer.with("CLUSTER_EMBEDDED_ROUTING", "dhtserver").start();
    }

    @AfterAll
    static void stop() {
        if (peer != null) {
            peer.close();
        }
    }

    private static String nodeId() throws IOException, InterruptedException {
        return Rest.send("POST", peer.port("kuborpc"), "/api/v0/id")
                .body()
                .replaceAll("(?s).*\"ID\":\"([^\"]+)\".*", "$1");
    }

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
    @Order(1)
    void namesResolveAfterThePublisherHasLeftAndTheServerHasRestarted() throws Exception {
        String server = LISTEN + "/p2p/" + nodeId();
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
        // The node starts anew on a reopened datastore, so it knows only what it has stored.
        peer.service(
                        "shell",
                        "-c",
                        "bundle:stop org.pinion.ipfsconnector.embedded; bundle:restart org.pinion.datastore.rocksdb;"
                                + " bundle:start org.pinion.ipfsconnector.embedded")
                .expectSuccess();
        peer.awaitReady();

        try (KuboNode resolver = client("resolver", server)) {
            assertThat(resolver.ipfs("name", "resolve", ed25519Name)).isEqualToIgnoringNewLines(second);
            assertThat(resolver.ipfs("name", "resolve", rsaName)).isEqualToIgnoringNewLines(first);
        }
    }

    private KuboNode kubo(String name, String... known) throws IOException {
        return new KuboNode(Binaries.kubo(), folder.resolve(name), config -> {
                    config.withObject("/Routing").put("Type", "dhtserver");
                    for (String address : known) {
                        config.withArray("/Bootstrap").add(address);
                    }
                })
                .awaitReady();
    }

    @Test
    @Order(2)
    void eachSideFindsAndFetchesWhatTheOtherHas() throws Exception {

        try (KuboNode first = kubo("first")) {
            String address = first.ipfs("swarm", "addrs", "local", "--id")
                    .lines()
                    .findFirst()
                    .orElseThrow();
            try (KuboNode second = kubo("second", address)) {
                peer.reconfigure(json -> json.withArray("/ipfs_connector/embedded/routing_bootstrap")
                        .add(address));

                assertThat(peer.ctl("pin", "add", "--wait", second.add("only Kubo has it"))
                                .expectSuccess())
                        .contains("PINNED");

                String ours = peer.ctlWithInput("only we have it", "add", "-Q", "-")
                        .expectSuccess()
                        .strip();
                String id = nodeId();
                Await.until(
                        "Kubo finds who has it",
                        LIMIT,
                        () -> {
                            String found = second.ipfs("routing", "findprovs", "-n", "1", ours);
                            return found.contains(id) ? "" : "found: " + found;
                        },
                        () -> peer.log() + second.log());
                assertThat(second.ipfs("cat", ours)).isEqualTo("only we have it");
            }
        }
    }
}
