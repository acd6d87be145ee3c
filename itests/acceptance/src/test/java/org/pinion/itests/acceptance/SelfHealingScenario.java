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
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.pinion.itests.acceptance.ContentCluster.Content;
import org.pinion.itests.testkit.TestPeer;

/** Five peers of uneven sizes go through the runbooks for peers and recovery, and every byte is read back. */
final class SelfHealingScenario {
    private static final String PEERS = "operate/peers-and-disks.md";
    private static final String RECOVERY = "operate/recovery.md";

    private static final int COPIES = 2;

    private final Random random = new Random(41);
    private final List<Content> contents = new ArrayList<>();
    private final ContentCluster cluster;

    /** The cluster is new, so that its next peers are a large and a small one. */
    SelfHealingScenario(ContentCluster cluster) {
        this.cluster = cluster;
    }

    void run() throws Exception {
        cluster.set("maintenance.repair.grace_period", "2s");
        cluster.set("maintenance.trash.retention", "24h");
        try {
            for (int i = 0; i < 24; i++) {
                contents.add(cluster.add(cluster.peer(i % 5), random, 300_000 + random.nextInt(900_000), COPIES));
            }
            contents.forEach(cluster::awaitReplicated);

            losePeer();
            addTwoPeersAndRebalance();
            drainPeer();
            corruptPackAndScrub();
            unpinAndRestore();

            cluster.collectGarbage();
            for (Content content : contents) {
                assertThat(cluster.holders(content)).as(cluster::logs).hasSizeGreaterThanOrEqualTo(COPIES);
            }
        } finally {
            cluster.restore("maintenance.trash.retention");
        }
    }

    private void losePeer() throws Exception {
        TestPeer lost = cluster.holders(contents.get(0)).stream()
                .filter(peer -> !peer.equals(cluster.peer(0)))
                .findFirst()
                .orElseThrow();
        lost.kill();
        cluster.discard(lost);
        contents.forEach(cluster::awaitReplicated);
        assertThat(follow(RECOVERY, "A peer is lost", lost).get(1)).contains("safe to remove");
    }

    private void addTwoPeersAndRebalance() throws Exception {
        TestPeer large = cluster.join();
        TestPeer small = cluster.join();
        follow(PEERS, "Fill a new peer", large);
        cluster.peer(0).ctl("usage", "ls").expectSuccess();
        contents.forEach(cluster::awaitReplicated);

        assertThat(pinnedBytes(small)).isPositive().isLessThan(pinnedBytes(large));
        assertThat(new ObjectMapper()
                        .readTree(small.get("/rebalance/plan").body())
                        .path("moves")
                        .asInt(-1))
                .as("moves of a second rebalance")
                .isZero();
    }

    private long pinnedBytes(TestPeer peer) throws Exception {
        long bytes = 0;
        for (Content content : contents) {
            bytes += ContentCluster.status(peer, content).equals("pinned") ? content.bytes().length : 0;
        }
        return bytes;
    }

    private void drainPeer() throws Exception {
        TestPeer leaving = cluster.peer(1);
        assertThat(pinnedBytes(leaving)).isPositive();
        assertThat(follow(PEERS, "Take a peer out", leaving).get(0)).contains("safe to remove");
        leaving.kill();
        cluster.discard(leaving);
        // A scrub fails for a peer that counts as online and does not answer.
        cluster.await("the ping of the stopped peer has expired", () -> {
            String pings = cluster.peer(0).get("/monitor/metrics/ping").body();
            return pings.contains("\"peer\":\"" + leaving.id()) ? pings : "";
        });
        for (Content content : contents) {
            assertThat(cluster.holders(content)).as(cluster::logs).hasSizeGreaterThanOrEqualTo(COPIES);
        }
    }

    private void corruptPackAndScrub() throws Exception {
        TestPeer victim = cluster.peer(1);
        Content large = cluster.add(victim, random, 12_000_000, COPIES, victim);
        contents.add(large);
        cluster.awaitReplicated(large);
        assertThat(ContentCluster.flipBit(victim, large, 11_000_000))
                .anyMatch(file -> file.toString().contains("/packs/"));

        follow(RECOVERY, "Check the disks", victim);

        cluster.await("the scrub has repaired the block", () -> {
            JsonNode status = ContentCluster.scrubStatus(victim);
            return status.path("repaired").asInt() == 1 ? "" : status.toString();
        });
        assertThat(cluster.hasCopy(victim, large)).isTrue();
    }

    private void unpinAndRestore() throws Exception {
        Content content = contents.get(0);
        TestPeer first = cluster.peer(0);
        JsonNode before = ContentCluster.pin(first, content);
        first.ctl("pin", "rm", content.cid()).expectSuccess();
        cluster.await("the pin is in the trash", () -> {
            String trash = first.get("/trash").body();
            return new ObjectMapper().readTree(trash).at("/pins/0/holders").size() == COPIES ? "" : trash;
        });

        assertThat(follow(RECOVERY, "Pins were removed by mistake", first).get(0))
                .contains(content.cid());

        cluster.awaitReplicated(content);
        JsonNode after = ContentCluster.pin(first, content);
        for (String field : List.of("name", "replication_factor_min", "replication_factor_max", "timestamp")) {
            assertThat(after.get(field)).isEqualTo(before.get(field));
        }
    }

    private List<String> follow(String page, String heading, TestPeer subject) {
        return new Runbook(List.of(cluster.peer(0), subject))
                .with("CID", contents.get(0).cid())
                .run(page, heading);
    }
}
