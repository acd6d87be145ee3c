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
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pinion.itests.acceptance.ContentCluster.Content;
import org.pinion.itests.testkit.SharedClusters;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.UsesSharedCluster;

/** What a peer does with content for which it has no space, and with content for which it has a data disk. */
@UsesSharedCluster({SharedClusters.Kind.CRDT, SharedClusters.Kind.RAFT})
class PeerStorageTest {
    private static final int MEGABYTE = 1_000_000;

    @TempDir
    Path folder;

    private final Random random = new Random(7);
    private ContentCluster cluster;
    private TestPeer peer;

    private void use(SharedClusters.Kind kind, SharedClusters shared) {
        cluster = ContentCluster.of(kind == SharedClusters.Kind.RAFT ? shared.raft() : shared.crdt(), folder);
        cluster.removeContent();
        peer = cluster.peer(2);
    }

    @ParameterizedTest
    @EnumSource(names = {"CRDT", "RAFT"})
    void aPinThatCannotFitLeavesTheTrashAndArrivesWhenThereIsSpace(SharedClusters.Kind kind, SharedClusters shared)
            throws Exception {
        use(kind, shared);
        // Collections spare the blocks of an add that an earlier class has let fail.
        long capacity = storedBytes() * 2 + 6 * MEGABYTE;
        peer.changeConfiguration(
                json -> json.withObject("/ipfs_connector/embedded").put("storage_max", capacity + "B"));
        cluster.reconfigure(json -> json.withObject("/maintenance/trash").put("retention", "24h"));
        Content trashed = cluster.add(peer, random, MEGABYTE, 1, peer);
        cluster.awaitReplicated(trashed);
        peer.ctl("pin", "rm", trashed.cid()).expectSuccess();
        cluster.awaitText(peer, "/trash", trashed.cid());
        Content large = cluster.add(cluster.peer(0), random, (int) capacity + 9 * MEGABYTE, 1, cluster.peer(0));
        cluster.awaitReplicated(large);
        long stored = storedBytes();

        assertThat(peer.post("/pins/" + large.cid() + "?replication-min=-1&replication-max=-1")
                        .status())
                .isEqualTo(200);

        String status = "/pins/" + large.cid() + "?local=true";
        cluster.awaitText(peer, status, "disk full: the pin needs at least");
        peer.post("/pins/" + large.cid() + "/recover?local=true");
        // Without the declared sizes of the chunks, the count ends before it has reached the whole size.
        cluster.awaitText(peer, status, "its root declares");
        assertThat(storedBytes()).isEqualTo(stored);
        peer.ctl("trash", "restore", trashed.cid()).expectSuccess();
        cluster.awaitReplicated(trashed);

        peer.reconfigure(json -> json.withObject("/ipfs_connector/embedded").put("storage_max", "1GB"));
        cluster.awaitText(peer, status, "\"status\":\"pinned\"");
        cluster.collectGarbage();
        assertThat(cluster.hasCopy(peer, trashed)).isTrue();
        assertThat(cluster.hasCopy(peer, large)).isTrue();
        cluster.awaitFreeSpace(peer, bytes -> bytes > 100 * MEGABYTE);
    }

    @ParameterizedTest
    @EnumSource(names = {"CRDT", "RAFT"})
    void blocksLeaveTheIndexDiskUntilTheOperatorAddsItToo(SharedClusters.Kind kind, SharedClusters shared)
            throws Exception {
        use(kind, shared);
        String own = disks().get(0).path("folder").asText();
        String data = Files.createDirectory(folder.resolve("data")).toString();
        Content earlier = cluster.add(peer, random, 10 * MEGABYTE, 1, peer);
        String added = peer.ctl("disks", "add", data).expectSuccess();
        try {
            assertThat(added).contains("disks add " + own);
            Content later = cluster.add(peer, random, 20 * MEGABYTE, 1, peer);
            cluster.awaitReplicated(later);

            cluster.await(
                    "all blocks are on the data disk",
                    () -> usedBytes(own) == 0 && usedBytes(data) >= 30 * MEGABYTE ? "" : disks().toString());
            cluster.collectGarbage();
            assertThat(cluster.hasCopy(peer, earlier)).isTrue();
            assertThat(cluster.hasCopy(peer, later)).isTrue();

            assertThat(peer.ctl("disks", "add", own).expectSuccess()).doesNotContain("The index disk keeps only");
            assertThat(peer.folder().resolve("service.json")).content().contains(own + "=");
        } finally {
            // The peer outlives this test's folder.
            peer.ctl("disks", "drain", data).expectSuccess();
            cluster.awaitText(peer, "/disks", "drained");
            peer.ctl("disks", "rm", data).expectSuccess();
        }
    }

    private long storedBytes() throws Exception {
        return new ObjectMapper()
                .readTree(cluster.rpc(peer, "repo/stat"))
                .required("RepoSize")
                .asLong();
    }

    private JsonNode disks() throws Exception {
        return new ObjectMapper().readTree(peer.get("/disks").body());
    }

    private long usedBytes(String disk) throws Exception {
        return disks().valueStream()
                .filter(row -> row.path("folder").asText().equals(disk))
                .mapToLong(row -> row.path("used_bytes").asLong())
                .sum();
    }
}
