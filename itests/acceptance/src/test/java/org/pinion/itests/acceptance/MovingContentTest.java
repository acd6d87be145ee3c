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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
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
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.SharedClusters;
import org.pinion.itests.testkit.TeamPeer;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.UsesSharedCluster;

/** Under CRDT, content reaches its holders and survives whatever changes its allocations. */
@UsesSharedCluster(SharedClusters.Kind.CRDT)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@LongTest
class MovingContentTest {
    private static final Random RANDOM = new Random(1);
    private static final Map<TestPeer, Integer> METRICS_PORTS = new HashMap<>();

    private static ContentCluster cluster;
    private static TestPeer a;
    private static TestPeer b;

    @BeforeAll
    static void repairAtOnce(SharedClusters shared, @TempDir Path folder) {
        cluster = ContentCluster.of(shared.crdt(), folder);
        a = cluster.peer(0);
        b = cluster.peer(1);
        for (TestPeer peer : cluster.peers()) {
            int port = TestPeer.freePort();
            METRICS_PORTS.put(peer, port);
            peer.changeConfiguration(json -> json.withObject("/observations/metrics")
                    .put("enable_stats", true)
                    .put("prometheus_endpoint", TeamPeer.address(port)));
        }
        cluster.reconfigure(json -> {
            ForwardingScenario.keepMetrics(json);
            json.withObject("/api/kuborpc").put("cluster_pins", false);
            json.withObject("/maintenance/repair").put("grace_period", "0s");
        });
    }

    @BeforeEach
    void unpinWhatEarlierCasesLeft() {
        cluster.removeContent();
    }

    @Test
    @Order(1)
    void eachByteLeavesTheAdderOnceAndAFailingForwarderCostsOnlyItsOwnCopy() throws Exception {
        new ForwardingScenario(cluster).run();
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

    /** The peer that restarts is the killed forwarder of an add through B, which can be either of the others. */
    @Test
    @Order(3)
    void aFormerHolderKeepsItsCopyThroughARestartAndATrackerSwapUntilThePinIsReplicated() throws Exception {
        List<TestPeer> former = List.of(a, cluster.peer(2));
        Content content = cluster.add(a, RANDOM, 100_000, 2, former.toArray(TestPeer[]::new));
        cluster.awaitReplicated(content);
        // Peers of ours never drop a holder in one write, so the state that this leaves is made by hand.
        b.ctl("repair", "pause").expectSuccess();
        a.ctl("pin", "rm", content.cid()).expectSuccess();
        for (TestPeer peer : former) {
            cluster.await(
                    peer.name() + " has unpinned it",
                    () -> ContentCluster.status(peer, content).equals("unpinned") ? "" : "not yet");
            cluster.rpc(peer, "pin/add?arg=" + content.cid());
        }
        ObjectNode elsewhere = savedPin(content, 5);
        elsewhere
                .putArray("allocations")
                .add(PeerId.of(PrivateKey.generate(KeyType.ED25519)).toString());
        a.ctlWithInput(elsewhere.toString(), "state", "import").expectSuccess();
        cluster.peers()
                .forEach(peer -> cluster.awaitText(peer, "/allocations/" + content.cid(), "replication_factor_min"));

        TestPeer restarted = new ForwardingScenario(cluster).killTheForwarder().start();
        awaitRetained(restarted, true);
        // This leaves the copies to the cluster.
        for (TestPeer peer : former) {
            cluster.rpc(peer, "pin/rm?arg=" + content.cid());
        }
        restarted.service("shell", "-c", "cluster:swap pintracker map").expectSuccess();
        awaitRetained(restarted, true);
        cluster.collectGarbage();
        assertThat(ContentCluster.status(restarted, content)).isEqualTo("remote");
        assertThat(cluster.hasCopy(restarted, content)).isTrue();

        cluster.awaitHealthy();
        b.ctl("pin", "add", "--rmin", "1", "--rmax", "1", "--allocations", b.id(), content.cid())
                .expectSuccess();
        b.ctl("repair", "resume").expectSuccess();
        awaitRetained(restarted, false);
        cluster.await("only the new holder has it", () -> {
            cluster.collectGarbage();
            return cluster.holders(content).equals(List.of(b)) ? "" : "not yet";
        });
    }

    private static void awaitRetained(TestPeer peer, boolean some) {
        cluster.await(peer.name() + " retains " + (some ? "a copy" : "nothing"), () -> {
            String line = Rest.send("GET", METRICS_PORTS.get(peer), "/metrics")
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
