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
package org.pinion.itests.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.DnsServer;
import org.pinion.itests.testkit.ForeignProcess;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.RunningNode;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** Names in the built programs, with a real DNS server and no other IPFS node. */
class ResolvingTest {
    private static final String FOLLOW = "ipfs-cluster-follow";

    @TempDir
    private Path folder;

    @Test
    void aDnsLinkIsPinnedReadAndFollowedWithoutKubo() throws Exception {
        assumeTrue(DnsServer.isInstalled(), "dnsmasq is not installed");
        int rpcPort = TestPeer.freePort();
        try (DnsServer dns = new DnsServer(folder.resolve("dns"));
                TestPeer peer = new TestPeer("owner", folder.resolve("owner"))) {
            peer.init(TestCluster.SECRET, json -> {
                        json.withObject("/consensus/crdt").putArray("trusted_peers");
                        json.withObject("/api/kuborpc").put("listen_multiaddress", "/ip4/127.0.0.1/tcp/" + rpcPort);
                    })
                    .with(DnsServer.VARIABLE, dns.address())
                    .with("CLUSTER_EMBEDDED_ROUTING", "dhtserver")
                    .changeConfiguration(
                            json -> json.withObject("/ipfs_connector/embedded").putArray("routing_bootstrap"));
            peer.start();
            String template = peer.ctl("follower-template").expectSuccess();
            String cid = peer.ctlWithInput(template, "add", "-Q", "-")
                    .expectSuccess()
                    .strip();
            String name = rpc(rpcPort, "name/publish?allow-offline=true&arg=" + cid)
                    .path("Name")
                    .asText();
            dns.dnsLink("cluster.test", "/ipns/" + name)
                    .txt("_dnslink.two.test", "dnslink=/ipfs/" + cid, "dnslink=/ipfs/bafkqaaa")
                    .start();

            assertThat(peer.ctl("cat", "/ipns/cluster.test").expectSuccess()).isEqualTo(template);
            assertThat(peer.ctl("pin", "add", "--name", "by-name", "/ipns/cluster.test")
                            .expectSuccess())
                    .contains(cid);
            assertThat(dns.queries("_dnslink.cluster.test")).isOne();
            assertThat(peer.ctl("pin", "add", "/ipns/two.test").toString()).contains("has 2 DNSLinks");
            assertThat(peer.ctl("get", "/ipns/none.test").toString()).contains("has no TXT record");

            String node = "/ip4/127.0.0.1/tcp/" + peer.ipfsPort() + "/p2p/"
                    + rpc(rpcPort, "id").path("ID").asText();
            follow(dns, node, "pinned               " + cid + " by-name");
            assertThat(peer.ctl("pin", "rm", "/ipns/" + name).expectSuccess()).contains(cid);
        }
    }

    private static JsonNode rpc(int port, String command) throws Exception {
        Rest.Answer answer = Rest.send("POST", port, "/api/v0/" + command);
        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
        return RunningNode.JSON.readTree(answer.body());
    }

    /** The follower gets the DNSLink from DNS, the record from the DHT and the template by bitswap. */
    private void follow(DnsServer dns, String bootstrap, String expectedLine) throws IOException {
        Map<String, String> environment = Map.of(
                "IPFS_CLUSTER_PATH",
                folder.resolve("followed").toString(),
                "CLUSTER_EMBEDDED_ROUTING",
                "dhtclient",
                "CLUSTER_EMBEDDED_ROUTINGBOOTSTRAP",
                bootstrap,
                "CLUSTER_EMBEDDED_LISTENMULTIADDRESSES",
                "/ip4/127.0.0.1/tcp/0",
                "CLUSTER_EMBEDDED_PORTMAPPING",
                "false",
                "CLUSTER_LISTENMULTIADDRESS",
                "/ip4/127.0.0.1/tcp/0",
                "CLUSTER_MDNSINTERVAL",
                "0s",
                "CLUSTER_PORTMAPPING",
                "false",
                DnsServer.VARIABLE,
                dns.address());
        assertThat(Program.ours(environment, folder, FOLLOW, "theirs", "init", "--ipfs", "embedded", "cluster.test")
                        .expectSuccess())
                .contains("will fetch the configuration from /ipns/cluster.test");
        assertThat(folder.resolve("followed/theirs/local.json"))
                .content()
                .contains(bootstrap)
                .doesNotContain("libp2p.io");
        try (ForeignProcess running =
                ForeignProcess.start(folder, environment, List.of(Program.named(FOLLOW), "theirs", "run"))) {
            Path socket = folder.resolve("followed/theirs/api-socket");
            Await.until(
                    "the follower has the pin",
                    Duration.ofSeconds(60),
                    () -> Files.exists(socket)
                                    && Program.ours(environment, folder, FOLLOW, "theirs", "list")
                                            .out()
                                            .contains(expectedLine)
                            ? ""
                            : "not yet",
                    running::log);
        }
    }
}
