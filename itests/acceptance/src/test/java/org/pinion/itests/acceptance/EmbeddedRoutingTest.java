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
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.DnsServer;
import org.pinion.itests.testkit.ForeignProcess;
import org.pinion.itests.testkit.PeerStarts;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.RunningNode;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** Peers of different clusters find content and resolve names, with a DHT and a DNS server of their own on this machine. */
class EmbeddedRoutingTest {
    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String FOLLOW = "ipfs-cluster-follow";
    private static final Ports OWNER = new Ports();
    private static final Ports SEEKER = new Ports();

    @TempDir
    static Path folder;

    private static DnsServer dns;
    private static TestPeer owner;
    private static TestPeer seeker;
    private static String ownerNode;

    private record Ports(int rpc, int gateway) {
        Ports() {
            this(TestPeer.freePort(), TestPeer.freePort());
        }

        String rpc(String command) throws IOException, InterruptedException {
            return CLIENT.send(
                            HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + rpc + "/api/v0/" + command))
                                    .POST(HttpRequest.BodyPublishers.noBody())
                                    .build(),
                            HttpResponse.BodyHandlers.ofString())
                    .body();
        }

        String get(String path) throws IOException, InterruptedException {
            return CLIENT.send(
                            HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + gateway + path))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString())
                    .body();
        }
    }

    private static TestPeer peer(String name, Ports ports, String... known) {
        return new TestPeer(name, folder.resolve(name))
                .init(TestCluster.SECRET, json -> {
                    ObjectNode api = (ObjectNode) json.get("api");
                    api.putObject("kuborpc").put("listen_multiaddress", "/ip4/127.0.0.1/tcp/" + ports.rpc());
                    api.putObject("gateway")
                            .put("http_listen_multiaddress", "/ip4/127.0.0.1/tcp/" + ports.gateway())
                            .put("scope", "all");
                    json.withObject("/consensus/crdt").putArray("trusted_peers");
                    ArrayNode bootstrap =
                            json.withObject("/ipfs_connector/embedded").putArray("routing_bootstrap");
                    for (String address : known) {
                        bootstrap.add(address);
                    }
                })
                .with("CLUSTER_EMBEDDED_ROUTING", "dhtserver");
    }

    private static void await(String what, Ports at, String command, String text) {
        Await.until(
                what,
                LIMIT,
                () -> {
                    String answer = at.rpc(command);
                    return answer.contains(text) ? "" : "not yet: " + answer;
                },
                () -> "");
    }

    @BeforeAll
    static void startTwoClustersOfOnePeer() throws Exception {
        dns = new DnsServer(folder.resolve("dns"));
        owner = peer("owner", OWNER);
        owner.start();
        ownerNode = rpc(OWNER.rpc(), "id").path("ID").asText();
        seeker = peer("seeker", SEEKER, "/ip4/127.0.0.1/tcp/" + owner.ipfsPort() + "/p2p/" + ownerNode);
        seeker.with(DnsServer.VARIABLE, dns.address()).start();
    }

    @AfterAll
    static void endThem() {
        Stream.of(owner, seeker).filter(peer -> peer != null).forEach(TestPeer::close);
        dns.close();
    }

    @Test
    void aPinOfContentThatAnotherClusterHasIsFoundAndFetched() throws Exception {
        String cid = owner.ctlWithInput("found by strangers", "add", "-Q", "-")
                .expectSuccess()
                .strip();
        await(
                "the owner announced it",
                SEEKER,
                "routing/findprovs?arg=" + cid,
                "\"ID\":\"" + ownerNode + "\"}],\"Type\":4");
        Await.until(
                "the gateway tells it too",
                LIMIT,
                () -> {
                    String found = SEEKER.get("/routing/v1/providers/" + cid);
                    return found.contains("\"Providers\":[{\"Schema\":\"peer\",\"ID\":\"" + ownerNode + "\"")
                            ? ""
                            : found;
                },
                seeker::log);
        await(
                "where the owner is",
                SEEKER,
                "routing/findpeer?arg=" + ownerNode,
                "/ip4/127.0.0.1/tcp/" + owner.ipfsPort());
        assertThat(OWNER.rpc("provide/stat")).contains("\"LastReprovideBatchSize\":1,");

        seeker.ctl("pin", "add", "--wait", cid).expectSuccess();
        assertThat(seeker.ctl("status", cid).out()).contains("PINNED");
    }

    /** Uses the seeker, because the other case counts what the owner provides. */
    @Test
    void aDnsLinkIsPinnedReadAndFollowedWithoutKubo() throws Exception {
        assumeTrue(DnsServer.isInstalled(), "dnsmasq is not installed");
        String template = seeker.ctl("follower-template").expectSuccess();
        String cid =
                seeker.ctlWithInput(template, "add", "-Q", "-").expectSuccess().strip();
        String name = rpc(SEEKER.rpc(), "name/publish?allow-offline=true&arg=" + cid)
                .path("Name")
                .asText();
        dns.dnsLink("cluster.test", "/ipns/" + name)
                .txt("_dnslink.two.test", "dnslink=/ipfs/" + cid, "dnslink=/ipfs/bafkqaaa")
                .start();

        assertThat(seeker.ctl("cat", "/ipns/cluster.test").expectSuccess()).isEqualTo(template);
        assertThat(seeker.ctl("pin", "add", "--name", "by-name", "/ipns/cluster.test")
                        .expectSuccess())
                .contains(cid);
        assertThat(dns.queries("_dnslink.cluster.test")).isOne();
        assertThat(seeker.ctl("pin", "add", "/ipns/two.test").toString()).contains("has 2 DNSLinks");
        assertThat(seeker.ctl("get", "/ipns/none.test").toString()).contains("has no TXT record");

        String node = "/ip4/127.0.0.1/tcp/" + seeker.ipfsPort() + "/p2p/"
                + rpc(SEEKER.rpc(), "id").path("ID").asText();
        follow(node, "pinned               " + cid + " by-name");
        assertThat(seeker.ctl("pin", "rm", "/ipns/" + name).expectSuccess()).contains(cid);
    }

    private static JsonNode rpc(int port, String command) throws Exception {
        Rest.Answer answer = Rest.send("POST", port, "/api/v0/" + command);
        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
        return RunningNode.JSON.readTree(answer.body());
    }

    /** The follower gets the DNSLink from DNS, the record from the DHT and the template by bitswap. */
    private static void follow(String bootstrap, String expectedLine) throws IOException {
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
            PeerStarts.record();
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
