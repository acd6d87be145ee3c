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
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.KuboNode;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.RunningNode;
import org.pinion.itests.testkit.TestPeer;

/** Kubo resolves our names and we resolve Kubo's. Kubo's command line is the client of both nodes. */
abstract class NamesWithKuboCases {
    private static final String A = "/ipfs/bafkqaalb";
    private static final String B = "/ipfs/bafkqaalc";

    @TempDir
    private Path folder;

    private final int apiPort = TestPeer.freePort();
    private final int gatewayPort = TestPeer.freePort();
    private final String ours = "/ip4/127.0.0.1/tcp/" + apiPort;

    private TestPeer peer(String routing, Consumer<ObjectNode> change) {
        return new TestPeer("ours", folder.resolve("ours"))
                .init("", json -> {
                    json.withObject("/api/kuborpc").put("listen_multiaddress", ours);
                    json.withObject("/api/gateway")
                            .put("http_listen_multiaddress", "/ip4/127.0.0.1/tcp/" + gatewayPort)
                            .put("scope", "all");
                    json.withObject("/ipfs_connector/embedded").putArray("routing_bootstrap");
                    json.withObject("/ipfs_connector/embedded").putArray("routing_endpoints");
                    change.accept(json);
                })
                .with("CLUSTER_EMBEDDED_ROUTING", routing);
    }

    private Program.Result run(String api, String... arguments) {
        List<String> command = new ArrayList<>(List.of(Binaries.kubo().toString(), "--api", api));
        command.addAll(List.of(arguments));
        return Program.run(
                Map.of("IPFS_PATH", folder.resolve("no-repo").toString(), "IPFS_TELEMETRY", "off"),
                folder,
                InputStream.nullInputStream(),
                command);
    }

    private String ipfs(String api, String... arguments) {
        return run(api, arguments).expectSuccess().strip();
    }

    private String post(String api, String command) throws Exception {
        return Rest.send("POST", Integer.parseInt(api.substring(api.lastIndexOf('/') + 1)), "/api/v0/" + command)
                .body();
    }

    private Path saveRecord(String api, String name) throws Exception {
        String encoded = RunningNode.JSON
                .readTree(post(api, "routing/get?arg=/ipns/" + name))
                .path("Extra")
                .asText();
        return Files.write(folder.resolve(name), Base64.getDecoder().decode(encoded));
    }

    @Test
    void namesCrossTheDhtInBothDirectionsAndTheCommandsAgree() throws Exception {
        // A third node is the only server, so that neither side finds a record by asking its publisher.
        try (KuboNode server = new KuboNode(
                        Binaries.kubo(),
                        folder.resolve("server"),
                        config -> config.withObject("/Routing").put("Type", "dhtserver"))
                .awaitReady()) {
            String address =
                    server.ipfs("id", "-f", "<addrs>").lines().findFirst().orElseThrow();
            try (KuboNode kubo = new KuboNode(Binaries.kubo(), folder.resolve("kubo"), config -> {
                        config.withObject("/Routing").put("Type", "dhtclient");
                        config.withArray("/Bootstrap").add(address);
                    });
                    TestPeer peer = peer(
                                    "dhtclient",
                                    json -> json.withArray("/ipfs_connector/embedded/routing_bootstrap")
                                            .add(address))
                            .start()) {
                String theirs = kubo.awaitReady().apiAddress();
                for (String api : List.of(ours, theirs)) {
                    Await.until(
                            api + " has joined",
                            Duration.ofSeconds(60),
                            () -> run(api, "name", "publish", A).err(),
                            peer::log);
                }
                for (String type : List.of("ed25519", "rsa")) {
                    assertResolvesUpdates(ours, theirs, type);
                    assertResolvesUpdates(theirs, ours, type);
                }
                assertKeysMove(kubo, server);
                assertSameResults(theirs);
                assertResolvesBeside(kubo);
            }
        }
    }

    private void assertResolvesUpdates(String publisher, String resolver, String type) {
        String name = ipfs(publisher, "key", "gen", "--type", type, type);
        for (String value : List.of(A, B)) {
            assertThat(ipfs(publisher, "name", "publish", "--key", type, value))
                    .isEqualTo("Published to " + name + ": " + value);
            assertThat(ipfs(resolver, "name", "resolve", "--nocache", name)).isEqualTo(value);
        }
    }

    /** A peer without the embedded node gets records through its Kubo. */
    private void assertResolvesBeside(KuboNode kubo) {
        TestPeer beside = SharedNode.beside(kubo.apiAddress());
        String name = ipfs(ours, "name", "publish", "-Q", "--key", "ed25519", A);
        assertThat(beside.ctl("cat", "/ipns/" + name).expectSuccess()).isEqualTo("a");
        assertThat(beside.ctl("cat", "/ipns/" + ipfs(ours, "key", "gen", "unused"))
                        .toString())
                .contains("Kubo found no IPNS record: routing: not found");
    }

    /** A key that Kubo exported continues its name here, with a higher sequence. */
    private void assertKeysMove(KuboNode kubo, KuboNode server) {
        for (Map.Entry<String, String> each : Map.of(
                        "ed25519", "pem-pkcs8-cleartext", "rsa", "libp2p-protobuf-cleartext")
                .entrySet()) {
            String file = folder.resolve(each.getKey() + ".key").toString();
            String moved = "moved-" + each.getKey();
            kubo.ipfs("key", "export", "--format", each.getValue(), "-o", file, each.getKey());
            String name = ipfs(ours, "key", "import", "--format", each.getValue(), moved, file);
            assertThat(kubo.ipfs("key", "list", "-l")).contains(name);
            ipfs(ours, "name", "publish", "--key", moved, A);
            // The former publisher keeps returning its own record in this small network.
            assertThat(ipfs(server.apiAddress(), "name", "resolve", "--nocache", name))
                    .isEqualTo(A);
            assertThat(ipfs(ours, "key", "rm", moved)).isEqualTo(moved);
        }
    }

    private void assertSameResults(String theirs) throws Exception {
        String inner = ipfs(theirs, "key", "gen", "inner");
        ipfs(theirs, "name", "publish", "--key", "inner", "--v1compat=false", "--ttl=90s", B);
        // A minute after its start, Kubo republishes the record of every key that it has, which would supersede the
        // saved one.
        ipfs(theirs, "key", "rm", "inner");
        String outer = ipfs(ours, "name", "publish", "-Q", "/ipns/" + inner);
        String record = saveRecord(ours, inner).toString();
        for (String command : List.of(
                "name resolve --nocache " + outer,
                "name resolve -r=false /ipns/" + outer,
                "resolve /ipns/" + outer,
                "cat /ipns/" + outer,
                "name inspect --verify " + inner + " " + record,
                "name inspect --enc=json " + saveRecord(theirs, outer),
                "routing put /ipns/" + inner + " " + record,
                "key gen self",
                "key gen rsa",
                "key rm none",
                "name publish --key none " + A,
                "routing get /other/key")) {
            assertThat(run(ours, command.split(" ", -1))).as(command).isEqualTo(run(theirs, command.split(" ", -1)));
        }
        for (String command : List.of("routing/get?arg=/ipns/" + inner, "name/resolve?arg=" + outer)) {
            assertThat(RunningNode.JSON.readTree(post(ours, command)))
                    .as(command)
                    .isEqualTo(RunningNode.JSON.readTree(post(theirs, command)));
        }
    }

    @Test
    void kuboPublishesAndResolvesThroughOurRouterAndWeThroughKubos() throws Exception {
        String ourRouter = "http://127.0.0.1:" + gatewayPort;
        int routerPort = TestPeer.freePort();
        // Kubo's router is a gateway of a DHT server that needs one peer to accept a record.
        try (KuboNode router = new KuboNode(Binaries.kubo(), folder.resolve("router"), config -> {
                    config.withObject("/Routing").put("Type", "dhtserver");
                    config.withObject("/Gateway").put("ExposeRoutingAPI", true);
                    config.withObject("/Addresses").put("Gateway", "/ip4/127.0.0.1/tcp/" + routerPort);
                });
                KuboNode behind = new KuboNode(
                        Binaries.kubo(),
                        folder.resolve("behind"),
                        config -> config.withObject("/Routing").put("Type", "dhtserver"));
                KuboNode client = new KuboNode(Binaries.kubo(), folder.resolve("client"), config -> {
                    config.withObject("/Routing")
                            .put("Type", "delegated")
                            .putArray("DelegatedRouters")
                            .add(ourRouter + "/routing/v1/ipns");
                    config.withObject("/Ipns").putArray("DelegatedPublishers").add(ourRouter + "/routing/v1/ipns");
                    config.withObject("/Provide").put("Enabled", false);
                });
                TestPeer peer = peer(
                                "delegated",
                                json -> json.withArray("/ipfs_connector/embedded/routing_endpoints")
                                        .add("http://127.0.0.1:" + routerPort))
                        .start()) {
            behind.awaitReady()
                    .ipfs(
                            "swarm",
                            "connect",
                            router.awaitReady()
                                    .ipfs("id", "-f", "<addrs>")
                                    .lines()
                                    .findFirst()
                                    .orElseThrow());
            for (String api : List.of(ours, behind.apiAddress())) {
                Await.until(
                        api + " has joined",
                        Duration.ofSeconds(60),
                        () -> run(api, "name", "publish", A).err(),
                        peer::log);
            }
            assertResolvesUpdates(ours, behind.apiAddress(), "rsa");
            assertResolvesUpdates(behind.apiAddress(), ours, "ed25519");

            String name = client.awaitReady()
                    .ipfs("name", "publish", "-Q", "--allow-delegated", B)
                    .strip();
            assertThat(ipfs(ours, "name", "resolve", name)).isEqualTo(B);
            assertThat(client.ipfs("name", "resolve", ipfs(ours, "name", "publish", "-Q", B)))
                    .isEqualToIgnoringNewLines(B);
        }
    }
}
