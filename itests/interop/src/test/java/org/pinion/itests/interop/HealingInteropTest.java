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
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.ForeignProcess;
import org.pinion.itests.testkit.KuboNode;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.SmallDisk;
import org.pinion.itests.testkit.TestCluster;

/** Drains and repairs beside Kubo and in a cluster with a peer of IPFS Cluster. Every byte is read back. */
@LongTest
class HealingInteropTest {
    private final Random random = new Random(41);
    private final Map<Member, KuboNode> nodes = new HashMap<>();
    private final Map<String, String> contents = new LinkedHashMap<>();
    private MixedCluster cluster;

    @TempDir
    Path folder;

    @BeforeEach
    void create() {
        cluster = new MixedCluster(folder, TestCluster.SECRET);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void aReferencePeerIsSourceAndTargetOfDrainsAndOfARepair() throws Exception {
        KuboNode kubo = cluster.kubo("kubo", config -> {});
        Member theirs = cluster.theirs("theirs", kubo, json -> {});
        nodes.put(theirs, kubo);
        Member first = beside("first", cluster.kubo("first-kubo", config -> {}));
        Member second = beside("second", cluster.kubo("second-kubo", config -> {}));
        start();
        add(first, 1, theirs);
        add(theirs, 2, theirs, first);
        add(first, 2, first, second);

        drain(first, theirs);
        assertCopies(List.of(first, second));
        assertThat(MixedCluster.pinset(theirs).keySet()).containsExactlyInAnyOrderElementsOf(contents.keySet());
        assertThat(theirs.log()).as("records are invisible to it").doesNotContain("peer-states", "unmarshal");
        first.ourCtl("peers", "resume", "theirs").expectSuccess();

        drain(first, second);
        assertCopies(List.of(first, theirs));
        first.ourCtl("peers", "resume", "second").expectSuccess();

        theirs.kill();
        kubo.close();
        await("the lost peer's copies are replaced", () -> {
            String pins = first.get("/allocations").body();
            return pins.contains(theirs.id()) ? pins + first.get("/repair").body() : "";
        });
        assertCopies(List.of(first, second));
    }

    /** Kubo reports its free space from {@code StorageMax}, whatever the disk has. */
    @Test
    void aDrainGoesAroundAPeerThatOverstatesItsFreeSpace() throws Exception {
        Optional<SmallDisk> mounted = SmallDisk.mount(Files.createDirectories(folder.resolve("disk")), 1);
        assumeTrue(mounted.isPresent());
        try (SmallDisk disk = mounted.get()) {
            Path blocks = folder.resolve("liar-kubo/repo/blocks");
            Member liar = beside("liar", cluster.kubo("liar-kubo", config -> {
                config.withObject("/Datastore").put("StorageMax", "500GB");
                moveTo(disk, blocks);
            }));
            Member honest = beside("honest", cluster.kubo("honest-kubo", config -> {}));
            Member leaving = beside("leaving", cluster.kubo("leaving-kubo", config -> {}));
            start();
            for (int i = 0; i < 4; i++) {
                add(leaving, 1, leaving);
            }

            drain(honest, leaving);

            assertCopies(List.of(honest));
            assertThat(cluster.members())
                    .as(cluster::logs)
                    .anyMatch(peer -> peer.log().contains("did not arrive at liar"));
            assertThat(honest.get("/allocations").body()).doesNotContain(liar.id());
        }
    }

    private static void moveTo(SmallDisk disk, Path blocks) {
        String script = "mv \"$0\" \"$1\" && ln -s \"$1/blocks\" \"$0\"";
        ForeignProcess.run(
                blocks.getParent(),
                Map.of(),
                List.of("sh", "-c", script, blocks.toString(), disk.folder().toString()));
    }

    private Member beside(String name, KuboNode kubo) {
        Member peer = cluster.ours(name, json -> {
            json.withObject("/ipfs_connector").remove("embedded");
            json.withObject("/ipfs_connector/ipfshttp").put("node_multiaddress", kubo.apiAddress());
            json.withObject("/maintenance/repair").put("grace_period", "10s");
            json.get("informer").forEach(informer -> ((ObjectNode) informer).put("metric_ttl", "10s"));
        });
        nodes.put(peer, kubo);
        return peer;
    }

    private void start() {
        cluster.introduceAll();
        cluster.start();
        // A peer is a candidate for copies only once the others have its metrics.
        cluster.awaitMetrics(cluster.members(), cluster.members(), SharedCluster.METRICS);
    }

    private void add(Member through, int copies, Member... holders) throws Exception {
        byte[] bytes = new byte[750_000];
        random.nextBytes(bytes);
        String text = HexFormat.of().formatHex(bytes);
        String cid = nodes.get(holders[0]).add(text);
        String ids = Stream.of(holders).map(Member::id).collect(Collectors.joining(","));
        await("the pin is allocated as requested", () -> {
            Rest.Answer pin = through.post("/pins/" + cid + "?replication=" + copies + "&user-allocations=" + ids);
            String allocations =
                    Member.JSON.readTree(pin.body()).path("allocations").toString();
            if (Stream.of(holders).allMatch(holder -> allocations.contains(holder.id()))) {
                return "";
            }
            through.delete("/pins/" + cid);
            return pin.body();
        });
        cluster.awaitStatus(cid, cluster.members(), List.of(holders), "pinned");
        contents.put(cid, text);
    }

    private void drain(Member at, Member leaving) {
        assertThat(at.ourCtl("peers", "drain", "--wait", leaving.name()).expectSuccess())
                .as(cluster::logs)
                .contains("safe to remove");
    }

    /** Asserts that these peers alone have as many complete copies as each pin needs. */
    private void assertCopies(List<Member> peers) throws Exception {
        peers.forEach(peer -> nodes.get(peer).ipfs("repo", "gc"));
        for (Map.Entry<String, String> content : contents.entrySet()) {
            int copies = 0;
            for (Member peer : peers) {
                String read = nodes.get(peer).has(content.getKey())
                        ? nodes.get(peer).ipfs("--offline", "cat", content.getKey())
                        : "";
                copies += read.equals(content.getValue()) ? 1 : 0;
            }
            JsonNode pin = peers.get(0).json("/allocations/" + content.getKey());
            assertThat(copies)
                    .as(() -> pin + cluster.logs())
                    .isGreaterThanOrEqualTo(pin.path("replication_factor_min").asInt(1));
        }
    }

    private void await(String what, Await.Condition condition) {
        Await.until(what, MixedCluster.LIMIT, condition, cluster::logs);
    }
}
