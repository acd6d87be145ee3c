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

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.acceptance.ContentCluster.Content;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.FakeTime;
import org.pinion.itests.testkit.Links;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestPeer;

/**
 * Four real peers are drained and repaired under faults, and every byte is read back. All their connections pass relays
 * that can be cut. With libfaketime, one clock is an hour ahead and one an hour behind throughout.
 */
@LongTest
class HealingFaultsTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String IPFS = "-ipfs";

    private final Random random = new Random(41);
    private final Links links = new Links();

    /** What was added, with the number of copies that it needs. */
    private final Map<Content, Integer> contents = new LinkedHashMap<>();

    private ContentCluster cluster;

    @TempDir
    Path folder;

    @AfterEach
    void stop() {
        cluster.close();
        links.close();
    }

    @Test
    void underCrdt() throws Exception {
        run(false);
    }

    @Test
    void underRaft() throws Exception {
        run(true);
    }

    private void run(boolean raft) throws Exception {
        start(raft);
        drainThroughPartitions(cluster.peer(1));
        drainShards(cluster.peer(2));
        moveMisplacedCopy();
        drainBesideFlappingPeer(cluster.peer(1), cluster.peer(3));
    }

    private void start(boolean raft) throws IOException {
        cluster = new ContentCluster(4, raft, folder, json -> {
            // With shorter intervals a busy machine makes every peer flap.
            json.withObject("/cluster").put("monitor_ping_interval", "3s");
            json.withObject("/ipfs_connector/embedded").put("pin_timeout", "5s");
            json.get("informer").forEach(informer -> ((ObjectNode) informer).put("metric_ttl", "10s"));
        });
        List<String> addresses = new ArrayList<>();
        for (TestPeer peer : cluster.peers()) {
            String relay = "/ip4/127.0.0.1/tcp/" + links.inFrontOf(peer.name(), peer.clusterPort());
            String ipfsRelay = "/ip4/127.0.0.1/tcp/" + links.inFrontOf(peer.name() + IPFS, peer.ipfsPort());
            links.process(peer.name(), peer::pid);
            addresses.add(relay + "/p2p/" + peer.id());
            peer.changeConfiguration(json -> {
                json.withObject("/cluster").putArray("announce_multiaddress").add(relay);
                json.withObject("/ipfs_connector/embedded")
                        .putArray("announce_multiaddresses")
                        .add(ipfsRelay);
            });
        }
        for (TestPeer peer : cluster.peers()) {
            Files.write(
                    peer.folder().resolve("peerstore"),
                    addresses.stream().filter(one -> !one.endsWith(peer.id())).toList());
        }
        FakeTime.library()
                .ifPresentOrElse(
                        library -> {
                            FakeTime.shiftClock(cluster.peer(1), library, "+1h");
                            FakeTime.shiftClock(cluster.peer(2), library, "-1h");
                        },
                        () -> System.out.println("the clocks agree: no libfaketime (Debian: libfaketime)"));
        cluster.start();
    }

    private void drainThroughPartitions(TestPeer leaving) throws Exception {
        TestPeer first = cluster.peer(0);
        Content onlyCopy = add(leaving, 1, leaving);
        add(first, 2, leaving, cluster.peer(2));
        add(cluster.peer(2), 2, leaving, first);

        // The cluster's links are cut too, because blocks would otherwise take a tunnel through them.
        links.allow((from, to) -> isOneSide(Set.of(leaving), from, to));
        drain(leaving);
        awaitPing(first, leaving, false);
        awaitPing(leaving, first, false);
        assertNeeded(leaving, onlyCopy);

        links.allow((from, to) -> isOneSide(Set.of(first, cluster.peer(3)), from, to));
        awaitPing(first, cluster.peer(2), false);
        cluster.collectGarbage();
        assertThat(cluster.holders(onlyCopy)).as(cluster::logs).isNotEmpty().isSubsetOf(leaving, cluster.peer(2));
        assertThat(first.get("/repair").body()).as(cluster::logs).doesNotContain("\"safe_to_remove\":true");

        links.allow((from, to) -> true);
        finishDrain(leaving);
    }

    private static boolean isOneSide(Set<TestPeer> side, String from, String to) {
        return side.stream().anyMatch(peer -> from.startsWith(peer.name()))
                == side.stream().anyMatch(peer -> to.startsWith(peer.name()));
    }

    private void assertNeeded(TestPeer leaving, Content onlyCopy) throws Exception {
        cluster.collectGarbage();
        assertThat(cluster.holders(onlyCopy)).as(cluster::logs).containsExactly(leaving);
        for (TestPeer asked : cluster.peers()) {
            assertThat(asked.get("/repair").body()).as(cluster::logs).doesNotContain("\"safe_to_remove\":true");
        }
    }

    private void drainShards(TestPeer leaving) throws Exception {
        TestPeer first = cluster.peer(0);
        byte[] bytes = new byte[5_000_000];
        random.nextBytes(bytes);
        Path file = Files.write(first.folder().resolve("sharded"), bytes);
        first.ctl(
                        "add",
                        "-Q",
                        "--shard",
                        "--shard-size=1500000",
                        "--rmin=1",
                        "--rmax=1",
                        "--allocations=" + leaving.id(),
                        file.toString())
                .expectSuccess();
        String root = JSON.readTree(first.get("/allocations?filter=meta-pin").body())
                .path("cid")
                .asText();
        assertThat(first.get("/allocations?filter=shard-pin").body()).contains(leaving.id());

        drain(leaving);
        awaitSafe(leaving);
        assertThat(first.get("/allocations?filter=shard-pin").body()).doesNotContain(leaving.id());
        cluster.collectGarbage();
        links.allow((from, to) -> isOneSide(Set.of(leaving), from, to));
        assertThat(Arrays.equals(cluster.rpc(first, "cat?arg=" + root), bytes))
                .as(cluster::logs)
                .isTrue();
        links.allow((from, to) -> true);
        finishDrain(leaving);
    }

    /** The rule is a default that changes after the pin was placed, so only the controller can move the copy. */
    private void moveMisplacedCopy() throws Exception {
        TestPeer excluded = cluster.peer(3);
        Content content = add(excluded, 1, excluded);
        setExclude("[\"peer=" + excluded.id() + "\"]");
        await("no pin is allocated to the excluded peer", () -> {
            String pins = cluster.peer(0).get("/allocations?filter=all").body();
            return pins.contains(excluded.id()) ? pins : "";
        });
        cluster.awaitReplicated(content);
        assertCopiesWithout(excluded);
        setExclude("[]");
    }

    private void setExclude(String terms) {
        for (TestPeer peer : cluster.peers()) {
            peer.service("shell", "-c", "cluster:config-set maintenance.placement.exclude '" + terms + "'")
                    .expectSuccess();
        }
    }

    private void drainBesideFlappingPeer(TestPeer leaving, TestPeer flapping) throws Exception {
        TestPeer first = cluster.peer(0);
        Content stays = add(first, 1, flapping);
        add(first, 2, leaving, flapping);
        add(first, 1, leaving);
        for (int flap = 0; flap < 4; flap++) {
            Program.signal("STOP", flapping.pid());
            if (flap == 0) {
                // The paused peer still counts as live, and may be chosen as a target or be the controller.
                drain(leaving);
            }
            awaitPing(first, flapping, false);
            Program.signal("CONT", flapping.pid());
            awaitPing(first, flapping, true);
        }
        finishDrain(leaving);
        assertThat(ContentCluster.allocations(first, stays))
                .as("the grace period has not passed")
                .containsExactly(flapping.id());
    }

    private Content add(TestPeer through, int copies, TestPeer... holders) throws Exception {
        for (TestPeer holder : holders) {
            await(holder.name() + " is eligible", () -> {
                String explanation =
                        through.get("/explain/bafkqaaa?replication=4").body();
                return explanation.contains(holder.name() + " is choice") ? "" : explanation;
            });
        }
        Content content = cluster.add(through, random, 1_500_000, copies, holders);
        cluster.awaitReplicated(content);
        contents.put(content, copies);
        return content;
    }

    /** Under Raft the first record has to wait until this peer has been connected to all members. */
    private void drain(TestPeer leaving) {
        await(leaving.name() + " is draining", () -> {
            Rest.Answer response = cluster.peer(0).post("/repair/peers/" + leaving.id() + "/drain");
            return response.status() == 200 ? "" : response.body();
        });
    }

    private void awaitPing(TestPeer asked, TestPeer other, boolean valid) {
        await(asked.name() + (valid ? " hears " : " misses ") + other.name(), () -> {
            String pings = asked.get("/monitor/metrics/ping").body();
            return pings.contains("\"peer\":\"" + other.id()) == valid ? "" : pings;
        });
    }

    private void awaitSafe(TestPeer leaving) {
        await(leaving.name() + " is safe to remove", () -> {
            String status = cluster.peer(0).get("/repair").body();
            for (JsonNode row : JSON.readTree(status).path("peers")) {
                if (row.path("peer").asText().equals(leaving.id())
                        && row.path("safe_to_remove").asBoolean()) {
                    return "";
                }
            }
            return status;
        });
    }

    private void finishDrain(TestPeer leaving) throws Exception {
        awaitSafe(leaving);
        assertCopiesWithout(leaving);
        cluster.awaitHealthy();
        cluster.peer(0).ctl("peers", "resume", leaving.id()).expectSuccess();
    }

    private void assertCopiesWithout(TestPeer peer) throws Exception {
        cluster.collectGarbage();
        for (Map.Entry<Content, Integer> content : contents.entrySet()) {
            assertThat(cluster.holders(content.getKey()))
                    .filteredOn(holder -> !holder.equals(peer))
                    .as(cluster::logs)
                    .hasSizeGreaterThanOrEqualTo(content.getValue());
        }
    }

    private void await(String what, Await.Condition condition) {
        Await.until(what, LIMIT, condition, cluster::logs);
    }
}
