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

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/**
 * Health names the faults of a cluster whose second and third peer trust only the first, as {@code init --peers FIRST}
 * leaves them, and whose fourth has another {@code cluster_name}. Each step builds on the one before.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@LongTest
class HealthTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final int EXPIRING = 24;

    @TempDir
    static Path folder;

    private static TestCluster cluster;
    private static TestPeer first;
    private static TestPeer second;
    private static TestPeer third;
    private static TestPeer fourth;
    private static TestPeer copy;

    @BeforeAll
    static void start() throws IOException {
        cluster = TestCluster.of(4, folder, json -> {
            syncOften(json);
            crdt(json).put("admit_by_secret", false).putArray("trusted_peers").add("*");
            json.withObject("/cluster").put("disable_repinning", true);
            ((ObjectNode) json.at("/ipfs_connector/embedded")).put("pin_timeout", "2s");
        });
        first = cluster.peer(0);
        second = cluster.peer(1);
        third = cluster.peer(2);
        fourth = cluster.peer(3);
        for (TestPeer peer : List.of(second, third)) {
            peer.changeConfiguration(
                    json -> crdt(json).putArray("trusted_peers").add(first.id()));
        }
        fourth.changeConfiguration(json -> crdt(json).put("cluster_name", "misspelt"));
        copy = withIdentityOf(fourth, "copy");
        copy.changeConfiguration(json -> crdt(json).put("cluster_name", "misspelt"));
        cluster.peers().forEach(TestPeer::startWithoutWaiting);
        cluster.peers().forEach(peer -> RaftPeers.awaitReady(peer, LIMIT));
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
        if (copy != null) {
            copy.close();
        }
    }

    @Test
    @Order(1)
    void aPeerWithAnotherClusterNameIsNamedAndGetsNoAllocations() throws Exception {
        Await.until(
                "all four peers offer space",
                LIMIT,
                () -> {
                    String metrics = first.get("/monitor/metrics/freespace").body();
                    return cluster.peers().stream().allMatch(peer -> metrics.contains(peer.id())) ? "" : metrics;
                },
                cluster::logs);
        Await.until(
                "a pin goes to the three members only",
                LIMIT,
                () -> {
                    String pin = first.post("/pins/" + inline("shared") + "?replication-min=3&replication-max=4")
                            .body();
                    return pin.contains(third.id()) ? "" : pin;
                },
                cluster::logs);
        assertThat(first.get("/allocations/" + inline("shared")).body()).doesNotContain(fourth.id());
        assertThat(first.post("/pins/" + inline("four") + "?replication-min=4&replication-max=4")
                        .body())
                .contains("not enough peers");
        // for a later step; its time runs meanwhile
        first.ctl(
                        "pin",
                        "add",
                        "--no-status",
                        "--rmin",
                        "1",
                        "--rmax",
                        "1",
                        "--allocations",
                        second.id(),
                        RaftPeers.cid("lost"))
                .expectSuccess();

        awaitProblem(first, "cluster-differs", fourth.id() + " has cluster_name \"misspelt\"");
        assertThat(first.ctl("peers", "ls").expectSuccess()).contains("cluster-differs: it has cluster_name");
        assertThat(cluster.logs()).doesNotContain("identity-duplicated");
        copy.startWithoutWaiting(); // for a later step, too
    }

    @Test
    @Order(2)
    void writersThatDoNotTrustEachOtherAreNamedButNoFollower() {
        awaitProblem(first, "trust-missing", "does not trust " + third.id());
        awaitProblem(first, "trust-missing", "does not trust " + second.id());
        third.service("shell", "-c", "cluster:config-set cluster.follower_mode true")
                .expectSuccess();
        awaitNoProblem(first, "trust-missing");
        second.service("shell", "-c", "cluster:config-set consensus.crdt.trusted_peers '[\"*\"]'")
                .expectSuccess();
    }

    @Test
    @Order(3)
    void pinsExpireAlthoughATrustedPeerIsAFollower() throws Exception {
        assertAllExpire(first);
    }

    @Test
    @Order(4)
    void aPinThatItsLiveHolderCannotFetchHasTooFewCopies() {
        awaitProblem(first, "too-few-copies", "1 pin has", RaftPeers.cid("lost"), "Repinning is off");
    }

    @Test
    @Order(5)
    void twoProcessesWithOneIdentityAreNamedUntilOneEnds() throws Exception {
        awaitProblem(first, "identity-duplicated", fourth.id());
        assertThat(problems(first, "identity-duplicated")).noneMatch(text -> text.contains("more ids"));
        copy.kill();
        second.kill();
        awaitNoProblem(first, "identity-duplicated");
        awaitProblem(first, "peer-away", second.id(), "Repinning is off");
    }

    @Test
    @Order(6)
    void aPeerThatRestartsAtAnotherAddressWhileItsOldConnectionLingersIsNoDuplicate() throws Exception {
        Program.run(
                        Map.of(),
                        folder,
                        InputStream.nullInputStream(),
                        List.of("kill", "-STOP", Long.toString(third.pid())))
                .expectSuccess();
        try (TestPeer moved = withIdentityOf(third, "moved")) {
            moved.start();
            Instant end = Instant.now().plusSeconds(30);
            Await.until(
                    "several checks have run",
                    LIMIT,
                    () -> {
                        assertThat(problems(first, "identity-duplicated")).isEmpty();
                        return Instant.now().isAfter(end) ? "" : "not yet";
                    },
                    cluster::logs);
        }
    }

    private static TestPeer withIdentityOf(TestPeer original, String name) throws IOException {
        TestPeer peer = new TestPeer(name, folder.resolve(name)).init(TestCluster.SECRET, json -> {});
        Files.copy(
                original.folder().resolve("identity.json"),
                peer.folder().resolve("identity.json"),
                StandardCopyOption.REPLACE_EXISTING);
        peer.knows(List.of(first));
        return peer;
    }

    private static void assertAllExpire(TestPeer peer) throws Exception {
        for (int i = 0; i < EXPIRING; i++) {
            String path = "/pins/" + inline("expiring " + i) + "?name=expiring&expire-in=2s";
            assertThat(peer.post(path).status()).isEqualTo(200);
        }
        Await.until(
                "all pins have expired",
                LIMIT,
                () -> {
                    String pins = peer.ctl("pin", "ls").expectSuccess();
                    return pins.contains("expiring") ? pins : "";
                },
                peer::log);
    }

    private static void awaitProblem(TestPeer asked, String code, String... parts) {
        Await.until(
                code + " names " + List.of(parts),
                LIMIT,
                () -> {
                    List<String> found = problems(asked, code);
                    return found.stream().anyMatch(text -> Arrays.stream(parts).allMatch(text::contains))
                            ? ""
                            : found.toString();
                },
                cluster::logs);
    }

    private static void awaitNoProblem(TestPeer asked, String code) {
        Await.until("no peer has " + code, LIMIT, () -> String.join("\n", problems(asked, code)), cluster::logs);
    }

    /** The present problems of all peers with that code, each as its peer and its text. */
    private static List<String> problems(TestPeer asked, String code) throws IOException, InterruptedException {
        return new ObjectMapper()
                .readTree(asked.get("/health/cluster").body()).findParents("code").stream()
                        .filter(problem -> problem.path("code").asText().equals(code) && !problem.hasNonNull("until"))
                        .map(problem -> problem.path("peer").asText() + " "
                                + problem.path("text").asText())
                        .toList();
    }

    private static String inline(String content) {
        return Cid.v1(Cid.RAW, Multihash.identity(content.getBytes(StandardCharsets.UTF_8)))
                .toString();
    }

    private static ObjectNode crdt(ObjectNode json) {
        return (ObjectNode) json.at("/consensus/crdt");
    }

    private static void syncOften(ObjectNode json) {
        ((ObjectNode) json.get("cluster")).put("state_sync_interval", "1s");
    }
}
