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
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.acceptance.ContentCluster.Content;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.SharedClusters;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.UsesSharedCluster;

/**
 * What becomes of unpinned content: a peer with a small store collects it by itself, and an unpin is undone from the command line
 * at any peer. The case of the full store runs first, while the stores are empty.
 */
@UsesSharedCluster(SharedClusters.Kind.WITH_USERS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class TrashAndGcTest {
    @TempDir
    static Path folder;

    private static final int MEGABYTE = 1_000_000;
    private static final Random RANDOM = new Random(41);
    private static ContentCluster cluster;
    private static TestPeer asked;
    private static TestPeer holder;

    @BeforeAll
    static void giveOnePeerASmallStore(SharedClusters shared) {
        cluster = ContentCluster.of(shared.withUsers(), folder);
        asked = cluster.peer(0);
        holder = cluster.peer(1);
        holder.changeConfiguration(
                json -> json.withObject("/ipfs_connector/embedded").put("storage_max", "10MB"));
        cluster.reconfigure(json -> {
            json.withObject("/maintenance/trash").put("retention", "24h");
            // The pins are then the operator's, and not requests of the token's user.
            json.withObject("/api/restapi").put("authentication", "none");
        });
        cluster.awaitFreeSpace(holder, bytes -> bytes <= 10 * MEGABYTE);
    }

    /** A metric from the moment before a collection would give the next pin to the other peer. */
    private static void awaitHolderBelowHighWater() {
        for (TestPeer peer : cluster.peers()) {
            cluster.await(peer.name() + " sees space at the holder", () -> {
                String usage = peer.get("/usage").body();
                return usage.contains("\"available\":0") ? usage : "";
            });
        }
    }

    private static Content add(String options) throws Exception {
        awaitHolderBelowHighWater();
        Content content = cluster.add(asked, RANDOM, 50_000, 1, holder);
        assertThat(asked.post("/pins/" + content.cid() + "?replication-min=1&replication-max=1&" + options)
                        .status())
                .isEqualTo(200);
        cluster.awaitReplicated(content);
        return content;
    }

    private static void unpin(String cid) throws Exception {
        Rest.Answer answer = asked.delete("/pins/" + cid);
        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
        awaitUnpinned(cid);
    }

    private static void awaitUnpinned(String cid) {
        for (TestPeer peer : cluster.peers()) {
            cluster.await(
                    peer.name() + " sees the unpin",
                    () -> peer.get("/allocations/" + cid).status() == 404 ? "" : "pinned");
        }
    }

    private static String failure(String... command) {
        Program.Result result = asked.ctl(command);
        assertThat(result.exitCode()).as(result.toString()).isNotZero();
        return result.out() + result.err();
    }

    private static Content addOnce(TestPeer peer, int size) throws IOException {
        byte[] bytes = new byte[size];
        RANDOM.nextBytes(bytes);
        Path file = Files.write(folder.resolve("passing"), bytes);
        Program.Result added =
                peer.ctl("add", "-Q", "--rmin", "1", "--rmax", "1", "--allocations", peer.id(), file.toString());
        return new Content(added.expectSuccess().strip(), bytes);
    }

    private static JsonNode gcStatus(TestPeer peer) throws IOException, InterruptedException {
        String body = asked.get("/gc/status").body();
        for (JsonNode row : new ObjectMapper().readTree(body)) {
            if (row.path("peername").asText().equals(peer.name())) {
                return row;
            }
        }
        throw new AssertionError(peer.name() + " is not in " + body);
    }

    private static Set<String> blocksOfTheHolder() throws IOException, InterruptedException {
        String refs = new String(cluster.rpc(holder, "refs/local"), StandardCharsets.UTF_8);
        return new HashSet<>(refs.lines().toList());
    }

    @Test
    @Order(1)
    void readersAndUnpinnedContentGiveWayToPins() throws Exception {
        cluster.set("maintenance.trash.retention", "0s");
        // Collections spare the blocks of an add that has failed for some time, also those of earlier classes.
        Set<String> spared = blocksOfTheHolder();
        try {
            Content kept = cluster.add(holder, RANDOM, MEGABYTE, 1, holder);
            Content read = cluster.add(asked, RANDOM, 15 * MEGABYTE, 1, asked);
            cluster.awaitReplicated(read);

            assertThat(cluster.rpc(holder, "cat?arg=" + read.cid())).isEqualTo(read.bytes());
            cluster.await("the watermark starts a collection", () -> {
                JsonNode status = gcStatus(holder);
                return status.at("/last/trigger").asText().equals("watermark") ? "" : status.toString();
            });
            assertThat(gcStatus(holder).path("watermark_percent").asInt()).isEqualTo(85);

            for (int i = 0; i < 3; i++) {
                awaitHolderBelowHighWater();
                Content passing = addOnce(holder, 6 * MEGABYTE);
                cluster.awaitReplicated(passing);
                assertThat(cluster.hasCopy(holder, passing)).isTrue();
                holder.ctl("pin", "rm", passing.cid()).expectSuccess();
            }
            assertThat(cluster.hasCopy(holder, kept)).isTrue();
            assertThat(asked.ctl("gc", "status").expectSuccess()).contains("peer0", "peer1", "10 MB");
        } finally {

            cluster.removeContent();
            cluster.await("the small store is empty", () -> {
                cluster.collectGarbage();
                Set<String> left = blocksOfTheHolder();
                left.removeAll(spared);
                return String.join("\n", left);
            });
            cluster.set("maintenance.trash.retention", "24h");
        }
    }

    @Test
    void aPinComesBackByNameAsItWas() throws Exception {
        Content content = add("name=thesis&meta-owner=ada&expire-in=100h");
        JsonNode before = ContentCluster.pin(asked, content);
        unpin(content.cid());
        assertThat(ContentCluster.status(holder, content)).isEqualTo("unpinned");
        assertThat(asked.ctl("trash", "ls", "--name", "thes").expectSuccess())
                .containsPattern(content.cid() + " +\\S+ ago +2\\dh\\S+ +1 +thesis");

        assertThat(asked.ctl("trash", "restore", "thesis").expectSuccess())
                .contains("restored " + content.cid() + " (thesis) from " + holder.name());
        assertThat(ContentCluster.pin(asked, content)).isEqualTo(before);
        cluster.awaitReplicated(content);
        cluster.collectGarbage();
        assertThat(cluster.holders(content)).containsExactly(holder);
        assertThat(failure("trash", "restore", "ipfs://" + content.cid())).contains("is pinned");
    }

    @Test
    void shardedContentComesBackWithItsShards() throws Exception {
        awaitHolderBelowHighWater();
        byte[] bytes = new byte[1_500_000];
        RANDOM.nextBytes(bytes);
        Path file = Files.write(folder.resolve("large"), bytes);
        asked.ctl(
                        "add",
                        "-Q",
                        "--shard",
                        "--shard-size=600000",
                        "--rmin=1",
                        "--rmax=1",
                        "--allocations=" + holder.id(),
                        file.toString())
                .expectSuccess();
        String cid = new ObjectMapper()
                .readTree(asked.get("/allocations?filter=meta-pin").body())
                .path("cid")
                .asText();
        List<String> shards = asked.ctlJsonObjects("pin", "ls", "--filter", "shard-pin").stream()
                .map(shard -> shard.path("cid").asText())
                .toList();
        assertThat(shards).hasSize(3);
        // Until the holder has heard of them, nothing is queued there either.
        shards.forEach(shard -> cluster.awaitText(holder, "/pins/" + shard + "?local=true", "\"status\":\"pinned\""));
        cluster.await(
                "all parts are pinned",
                () -> asked.get("/pins?filter=queued,pinning,error").body().strip());
        List<String> before =
                asked.get("/allocations?filter=all").body().lines().toList();
        unpin(cid);
        assertThat(asked.get("/allocations?filter=all").body()).doesNotContain("shard-pin");
        cluster.await(
                "the holder sees the unpins of all parts",
                () -> holder.get("/allocations?filter=shard-pin,clusterdag-pin")
                        .body()
                        .strip());

        assertThat(holder.post("/trash/restore?pin=" + cid).body()).contains("restored " + cid);

        cluster.await("all parts are back", () -> {
            List<String> now =
                    asked.get("/allocations?filter=all").body().lines().toList();
            return now.equals(before) ? "" : now + " instead of " + before;
        });
        cluster.collectGarbage();
        assertThat(cluster.rpc(asked, "cat?arg=" + cid)).isEqualTo(bytes);
    }

    @Test
    void onlyEmptiedContentIsCollected() throws Exception {
        Content emptied = add("name=emptied");
        Content kept = add("name=kept");
        unpin(emptied.cid());
        unpin(kept.cid());
        assertThat(asked.ctl("trash", "restore", "--dry-run", "kept").expectSuccess())
                .contains("from " + holder.name());
        assertThat(asked.ctl("trash", "empty", "emptied").expectSuccess())
                .contains(holder.name() + ": removed 1 pin, 1 with a copy");
        // The node's port does not list the trash, so only the collection shows what the node still pins.
        assertThat(new String(cluster.rpc(holder, "pin/ls?type=recursive"), StandardCharsets.UTF_8))
                .doesNotContain(kept.cid(), emptied.cid());

        assertThat(holder.post("/ipfs/gc?local=true").status()).isEqualTo(200);
        assertThat(cluster.holders(emptied)).isEmpty();
        assertThat(cluster.holders(kept)).containsExactly(holder);

        assertThat(asked.delete("/trash").status()).isEqualTo(200);
        assertThat(asked.post("/trash/restore?pin=kept").status()).isEqualTo(404);
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aHolderThatWasDownDuringTheUnpinKeepsItsCopy() throws Exception {
        Content content = add("name=missed");
        holder.kill();
        assertThat(gcStatus(holder).path("state").asText()).isEqualTo("unreachable");
        assertThat(asked.delete("/pins/" + content.cid()).status()).isEqualTo(200);
        assertThat(asked.ctl("trash", "ls").expectSuccess())
                .contains(content.cid(), "No response from " + holder.name());
        assertThat(failure("trash", "empty", "nothing")).contains("no response from " + holder.name());

        holder.start();
        cluster.awaitHealthy();
        awaitUnpinned(content.cid());
        assertThat(asked.post("/trash/restore?pin=missed").body()).contains("from " + holder.name());
        cluster.awaitReplicated(content);
        assertThat(cluster.holders(content)).containsExactly(holder);
    }
}
