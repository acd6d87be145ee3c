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

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.ForeignProcess;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.PeerStarts;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.TestTrash;

/** {@code ipfs-cluster-follow}, from the published configuration to pinned content. */
@LongTest
class FollowTest {
    private static final String NAME = "ipfs-cluster-follow";
    private static final String CLUSTER = "their pictures";
    private static final Duration LIMIT = Duration.ofSeconds(40);

    /** As for every other peer, whose start competes with those of other classes. */
    private static final Duration START = Duration.ofMinutes(3);

    @TempDir
    private Path folder;

    private Program.Result follow(String... arguments) {
        return Program.ours(environment(), folder, NAME, arguments);
    }

    private Map<String, String> environment() {
        return Map.of(
                "IPFS_CLUSTER_PATH", folder.resolve("followed").toString(),
                "CLUSTER_EMBEDDED_ROUTING", "none",
                "CLUSTER_PORTMAPPING", "false");
    }

    @Test
    void whatTheClusterPinsIsPinnedAndListedAlsoWhileEverythingElseIsAway() throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        try (TestPeer peer = new TestPeer("theirs", folder.resolve("theirs"))) {
            peer.init(TestCluster.SECRET, json -> {
                ((ObjectNode) json.get("cluster")).put("pin_only_on_trusted_peers", true);
                ((ObjectNode) json.at("/consensus/crdt"))
                        .put("cluster_name", "pictures")
                        .putArray("trusted_peers");
            });
            peer.start();
            byte[] template = template(peer).getBytes(UTF_8);
            AtomicInteger fetched = new AtomicInteger();
            server.createContext("/service.json", exchange -> {
                fetched.incrementAndGet();
                exchange.sendResponseHeaders(200, template.length);
                exchange.getResponseBody().write(template);
                exchange.close();
            });
            server.start();
            String cid = peer.ctlWithInput("a picture", "add", "-Q", "--name", "picture", "-")
                    .expectSuccess()
                    .strip();

            String url = "http://127.0.0.1:" + server.getAddress().getPort() + "/service.json";
            assertThat(follow(CLUSTER, "init", "--ipfs", "embedded", url).expectSuccess())
                    .contains("Cluster \"" + CLUSTER + "\" follower peer initialized.")
                    .doesNotContain("IPFS daemon");
            Files.writeString(
                    folder.resolve("followed").resolve(CLUSTER).resolve("local.json"),
                    "{\"ipfs_connector\": {\"embedded\": {\"storage_max\": \"2MB\", \"listen_multiaddresses\": [\"/ip4/127.0.0.1/tcp/0\"]}}}");
            try (ForeignProcess running = run()) {
                Path socket = folder.resolve("followed").resolve(CLUSTER).resolve("api-socket");
                // An earlier "list" would open the store itself, and the start would find the folder locked.
                Await.until("the API is there", START, () -> Files.exists(socket) ? "" : "no socket", running::log);
                assertThat(fetched).as("one start asks once").hasValue(1);
                awaitListed("pinned               " + cid + " picture", running);
                assertThat(follow(CLUSTER).expectSuccess())
                        .contains("Config source URL: Available (" + url + ")")
                        .contains("Cluster Peer online: true", "IPFS peer online: true");
                Program.Result refused = Program.ours(
                        Map.of(), folder, "ipfs-cluster-ctl", "--host", "/unix" + socket, "pin", "rm", cid);
                assertThat(refused.out()).contains("this peer is configured to be in follower mode");
                assertOnlyTheVolunteerCollectsGarbage(peer, socket, running);
                assertAFullVolunteerFailsNoNightlyJob(peer, running);
                running.kill();
            }

            server.stop(0);
            peer.stop();

            assertThat(follow(CLUSTER, "list").expectSuccess()).isEqualTo("offline              " + cid + " picture\n");
            try (ForeignProcess running = run()) {
                // The killed run has left its socket, and its lines in the log.
                Await.until(
                        "the API is there again",
                        START,
                        () -> running.log()
                                                .lines()
                                                .filter(line -> line.contains("RESTAPI (HTTP)"))
                                                .count()
                                        > 1
                                ? ""
                                : "not yet",
                        running::log);
                awaitListed("pinned               " + cid + " picture", running);
                assertThat(follow(CLUSTER).expectSuccess()).contains("failed retrieving configuration source (" + url);
                assertThat(follow(CLUSTER, "leave").err()).contains("someone else has the lock");
            }
            assertThat(follow(CLUSTER, "leave").expectSuccess())
                    .isEqualTo("Cluster \"" + CLUSTER + "\" is not followed any more.\n");
            assertThat(folder.resolve("followed").resolve(CLUSTER)).doesNotExist();
        } finally {
            server.stop(0);
        }
    }

    private void assertAFullVolunteerFailsNoNightlyJob(TestPeer owner, ForeignProcess running) throws IOException {
        Path file = folder.resolve("backup.bin");
        byte[] bytes = new byte[3_000_000];
        List<String> versions = new ArrayList<>();
        for (int night = 0; night < 2; night++) {
            new Random(night).nextBytes(bytes);
            Files.write(file, bytes);
            versions.add(owner.ctl("add", "-Q", "--name", "nightly", "--replace", file.toString())
                    .expectSuccess()
                    .strip());
        }
        String last = versions.get(1);
        Await.until(
                "the follower is full",
                LIMIT,
                () -> owner.ctl("status", last).out().contains("disk full") ? "" : "not yet",
                running::log);
        owner.ctl("pin", "add", "--wait", "--merge", last).expectSuccess();
        assertThat(owner.ctl("pin", "ls").expectSuccess()).contains(last).doesNotContain(versions.get(0));

        TestTrash.empty(owner);
        owner.ctl("ipfs", "gc").expectSuccess();
        Path restored = folder.resolve("restored.bin");
        owner.ctl("get", "-o", restored.toString(), last).expectSuccess();
        assertThat(restored).hasBinaryContent(bytes);

        owner.ctl("versions", "rm", "nightly").expectSuccess();
        owner.ctl("pin", "rm", last).expectSuccess();
        Await.until(
                "the follower has dropped the backup",
                LIMIT,
                () -> follow(CLUSTER, "list").out().contains(last) ? "not yet" : "",
                running::log);
    }

    private void assertOnlyTheVolunteerCollectsGarbage(TestPeer owner, Path socket, ForeignProcess running)
            throws IOException {
        String host = "/unix" + socket;
        String follower = new ObjectMapper()
                .readTree(Program.ours(Map.of(), folder, "ipfs-cluster-ctl", "--host", host, "--enc", "json", "id")
                        .expectSuccess())
                .path("id")
                .asText();
        Await.until(
                "the owner knows the follower",
                LIMIT,
                () -> owner.ctl("peers", "ls").out().lines().anyMatch(line -> line.startsWith(follower))
                        ? ""
                        : "not yet",
                running::log);

        // Without these metrics the problem metrics-missing would appear after a minute.
        for (String metric : List.of("freespace", "tag:group")) {
            Await.until(
                    "the follower reports " + metric,
                    LIMIT,
                    () -> owner.get("/monitor/metrics/" + metric).body().contains(follower) ? "" : "not yet",
                    running::log);
        }
        assertThat(owner.ctl("health", "cluster").exitCode()).isZero();

        assertThat(owner.ctl("--enc", "json", "ipfs", "gc").expectSuccess())
                .contains(owner.id())
                .doesNotContain(follower);
        assertThat(Program.ours(
                                Map.of(),
                                folder,
                                "ipfs-cluster-ctl",
                                "--host",
                                host,
                                "--enc",
                                "json",
                                "ipfs",
                                "gc",
                                "--local")
                        .expectSuccess())
                .contains(follower);
    }

    /** The printed template, with a port that is taken and sections that a follower must ignore. */
    private static String template(TestPeer peer) throws IOException {
        ObjectMapper json = new ObjectMapper();
        ObjectNode template =
                (ObjectNode) json.readTree(peer.ctl("follower-template").expectSuccess());
        ((ObjectNode) template.get("cluster")).put("listen_multiaddress", "/ip4/127.0.0.1/tcp/" + peer.clusterPort());
        // Theirs, and refused or replaced here.
        template.putObject("api").putObject("restapi").put("http_listen_multiaddress", "/ip4/0.0.0.0/tcp/1");
        template.putObject("ipfs_connector").putObject("ipfshttp").put("node_multiaddress", "/ip4/127.0.0.1/tcp/1");
        return json.writeValueAsString(template);
    }

    private ForeignProcess run() throws IOException {
        PeerStarts.record();
        return ForeignProcess.start(folder, environment(), List.of(Program.named(NAME), CLUSTER, "run"));
    }

    private void awaitListed(String line, ForeignProcess running) {
        Await.until(
                line,
                LIMIT,
                () -> {
                    Program.Result list = follow(CLUSTER, "list");
                    return list.out().contains(line) ? "" : list.toString();
                },
                running::log);
    }

    @Test
    void wrongUseIsAnErrorThatSaysWhatToDo() {
        assertThat(follow().expectSuccess()).contains("No clusters configured yet!");
        for (String command : List.of("info", "list", "run")) {
            Program.Result result = follow("new", command);
            assertThat(result.exitCode()).isEqualTo(1);
            assertThat(result.out()).contains("Try running \"" + NAME + " new init <config-url>\" first.");
        }
        assertThat(follow("new", "init").err()).contains("configuration URL not provided");
        assertThat(follow("../elsewhere", "info").err()).contains("cannot be the name of its folder");
        assertThat(follow("new", "init", "--share", "much", "example.org").err())
                .contains("\"much\" is neither a number of pins nor a size like 100GB");
        assertThat(follow("new", "init", "example.org").expectSuccess()).contains("/ipns/example.org");
        assertThat(follow("new", "init", "example.org").exitCode()).isEqualTo(1);
        assertThat(follow().expectSuccess()).contains(NAME + " \"new\"");
    }
}
