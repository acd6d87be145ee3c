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
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.itests.acceptance.ContentCluster.Content;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestPeer;

/**
 * Under CRDT, content reaches its holders and survives whatever changes its allocations. The cases share three peers and run in
 * order: the first needs peers that have pushed nothing, and the last two shrink the cluster.
 */
@Extended
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MovingContentTest {
    @TempDir
    static Path folder;

    private static final Random RANDOM = new Random(1);
    private static final int METRICS = TestPeer.freePort();

    private static ContentCluster cluster;
    private static TestPeer a;
    private static TestPeer b;
    private static String shippedGracePeriod;

    @BeforeAll
    static void start() {
        cluster = new ContentCluster(3, false, folder, json -> {
            ForwardingScenario.keepMetrics(json);
            ObjectNode repair = json.withObject("/maintenance/repair");
            shippedGracePeriod = repair.required("grace_period").asText();
            repair.put("grace_period", "0s");
        });
        a = cluster.peer(0);
        b = cluster.peer(1);
        b.changeConfiguration(json -> json.withObject("/observations/metrics")
                .put("enable_stats", true)
                .put("prometheus_endpoint", "/ip4/127.0.0.1/tcp/" + METRICS));
        cluster.start();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void unpinWhatEarlierCasesLeft() {
        cluster.unpinAll();
    }

    @Test
    @Order(1)
    void eachByteLeavesTheAdderOnceAndAFailingForwarderCostsOnlyItsOwnCopy() throws Exception {
        TestPeer killed = new ForwardingScenario(cluster).run();

        killed.start();
        cluster.awaitHealthy();
    }

    @Test
    @Order(2)
    void aHolderThatWasPausedUntilItsPinsMovedStillSuppliesThem() throws Exception {
        Content content = cluster.add(a, RANDOM, 100_000, 1, b);
        cluster.awaitReplicated(content);

        Program.signal("STOP", b.pid());
        try {
            cluster.await(
                    "the pin gets another peer",
                    () -> ContentCluster.allocations(a, content).equals(List.of(b.id())) ? "not yet" : "");
            assertThat(ContentCluster.allocations(a, content)).hasSize(2).endsWith(b.id());
        } finally {
            Program.signal("CONT", b.pid());
        }
        cluster.collectGarbage();

        cluster.awaitReplicated(content);
        cluster.collectGarbage();
        assertThat(cluster.holders(content)).isNotEmpty();
        cluster.awaitHealthy();
    }

    @Test
    @Order(3)
    void aFormerHolderKeepsItsCopyThroughARestartAndATrackerSwapUntilThePinIsReplicated() throws Exception {
        Content content = cluster.add(a, RANDOM, 100_000, 1, b);
        cluster.awaitReplicated(content);

        // Peers of ours never drop a holder in one write, so the state that this leaves is made by hand.
        a.ctl("repair", "pause").expectSuccess();
        a.ctl("pin", "rm", content.cid()).expectSuccess();
        cluster.await(
                "b has unpinned it", () -> ContentCluster.status(b, content).equals("unpinned") ? "" : "not yet");
        cluster.rpc(b, "pin/add?arg=" + content.cid());
        ObjectNode elsewhere = savedPin(content, 5);
        elsewhere
                .putArray("allocations")
                .add(PeerId.of(PrivateKey.generate(KeyType.ED25519)).toString());
        a.ctlWithInput(elsewhere.toString(), "state", "import").expectSuccess();
        b.stop();
        b.start();
        awaitRetained(true);
        // This leaves the copy to the cluster.
        cluster.rpc(b, "pin/rm?arg=" + content.cid());
        b.service("shell", "-c", "cluster:swap pintracker map").expectSuccess();
        awaitRetained(true);
        cluster.collectGarbage();
        assertThat(ContentCluster.status(b, content)).isEqualTo("remote");
        assertThat(cluster.hasCopy(b, content)).isTrue();

        cluster.awaitHealthy();
        a.ctl("pin", "add", "--rmin", "1", "--rmax", "1", "--allocations", a.id(), content.cid())
                .expectSuccess();
        a.ctl("repair", "resume").expectSuccess();
        awaitRetained(false);
        cluster.await("only the new holder has it", () -> {
            cluster.collectGarbage();
            return cluster.holders(content).equals(List.of(a)) ? "" : "not yet";
        });
    }

    @Test
    @Order(4)
    void aPeerIsDrainedAndResumedAndThenReplacesALostOne() throws Exception {
        cluster.set("maintenance.repair.grace_period", shippedGracePeriod);
        // This is the peer whose tracker was swapped.
        TestPeer lost = b;
        TestPeer drained = cluster.peer(2);
        Content content = cluster.add(a, RANDOM, 2_000_000, 2, drained, lost);
        cluster.awaitReplicated(content);
        assertThat(a.ctl("peers", "drain", "nobody").exitCode()).isNotZero();

        assertThat(a.ctl("peers", "drain", "--wait", drained.id())
                        .expectSuccess()
                        .strip())
                .endsWith("safe to remove");
        assertThat(cluster.holders(content)).contains(a, lost);
        cluster.await("another peer shows the result", () -> {
            String states = lost.ctl("peers", "states").expectSuccess();
            return states.contains("draining") && states.contains("safe to remove") ? "" : states;
        });
        lost.ctl("peers", "resume", drained.id()).expectSuccess();
        awaitNobodyDraining();

        cluster.discard(lost);
        awaitText("/repair", "its copies are replaced in");
        assertThat(a.ctl("repair", "status").expectSuccess()).contains("Repair of lost copies: on");
        assertThat(ContentCluster.allocations(a, content)).contains(lost.id());
        awaitText("/explain/" + RaftPeers.cid("unpinned") + "?replication=3", lost.name() + " is offline");
        assertThat(a.ctl("explain", "--replication=3", RaftPeers.cid("unpinned"))
                        .expectSuccess())
                .contains("would be refused", a.name() + " is eligible");

        a.ctl("peers", "retire", "--wait", lost.id()).expectSuccess();
        cluster.awaitReplicated(content);
        assertThat(cluster.holders(content)).containsExactly(a, drained);
        a.ctl("peers", "rm", lost.id()).expectSuccess();
    }

    @Test
    @Order(5)
    void leaveOnShutdownDrainsThePeerAndKeepsItsPinsIfNobodyCanTakeThem() throws Exception {
        assertThat(cluster.peers())
                .as("the peers that the previous case leaves")
                .hasSize(2);
        cluster.set("cluster.leave_on_shutdown", "true");
        TestPeer leaving = cluster.peer(1);
        Content content = cluster.add(leaving, RANDOM, 2_000_000, 1, leaving);
        cluster.awaitReplicated(content);

        assertThat(leaving.stop()).isZero();
        assertThat(leaving.log()).doesNotContain("leaving cluster:");
        cluster.rpc(a, "repo/gc");
        assertThat(cluster.hasCopy(a, content)).as(cluster::logs).isTrue();

        // The last peer has nobody to move the pin to.
        assertThat(a.stop()).isZero();
        assertThat(a.log()).contains("leaving cluster:");
        cluster.start();
        cluster.collectGarbage();
        assertThat(cluster.holders(content)).as(cluster::logs).contains(a);
        awaitNobodyDraining();
    }

    private static void awaitNobodyDraining() {
        cluster.await("all peers are active again", () -> {
            String status = a.get("/repair").body();
            return status.contains("\"controller\"") && !status.contains("draining") ? "" : status;
        });
    }

    private static void awaitText(String path, String text) {
        cluster.await(path + " has " + text, () -> {
            String body = a.get(path).body();
            return body.contains(text) ? "" : "got " + body;
        });
    }

    private static void awaitRetained(boolean some) {
        cluster.await("b retains " + (some ? "a copy" : "nothing"), () -> {
            String line = Rest.send("GET", METRICS, "/metrics")
                    .body()
                    .lines()
                    .filter(metric -> metric.startsWith("pinion_pins_retained"))
                    .findFirst()
                    .orElse("no metric");
            return line.endsWith(some ? " 1.0" : " 0.0") ? "" : line;
        });
    }

    private static ObjectNode savedPin(Content content, int copies) {
        return new ObjectMapper()
                .createObjectNode()
                .put("cid", content.cid())
                .put("type", "pin")
                .put("max_depth", -1)
                .put("replication_factor_min", copies)
                .put("replication_factor_max", copies);
    }
}
