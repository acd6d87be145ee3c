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

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.KuboNode;
import org.pinion.itests.testkit.TestCluster;

/** The trash of a peer beside Kubo, in a cluster with a peer of the reference. */
class TrashBesideKuboTest {
    @TempDir
    Path folder;

    @Test
    void anUnpinAtTheReferenceIsUndoneAndItsGarbageCollectionSparesTheTrash() throws Exception {
        try (MixedCluster cluster = new MixedCluster(folder, TestCluster.SECRET)) {
            KuboNode kubo = cluster.kubo("our-kubo", json -> {});
            Member theirs = cluster.theirs("theirs", cluster.kubo("their-kubo", json -> {}), json -> {});
            Member ours = cluster.ours("ours", json -> {
                json.withObject("/ipfs_connector").remove("embedded");
                json.withObject("/ipfs_connector/ipfshttp").put("node_multiaddress", kubo.apiAddress());
                json.withObject("/maintenance/trash").put("retention", "1h");
            });
            cluster.introduceAll();
            cluster.start();
            String cid = kubo.add("kept beside Kubo");
            theirs.post("/pins/" + cid + "?name=kept&meta-owner=ada");
            awaitStatus(cluster, cid, "pinned");
            JsonNode before = ours.json("/allocations/" + cid);

            theirs.unpin(cid);
            awaitStatus(cluster, cid, "unpinned");
            kubo.ipfs("repo", "gc");
            assertThat(ours.post("/trash/restore?pin=kept").body()).contains("restored " + cid + " (kept) from ours");
            awaitStatus(cluster, cid, "pinned");
            assertThat(ours.json("/allocations/" + cid)).isEqualTo(before);

            // Kubo refuses a direct pin of what the trash keeps recursively.
            theirs.unpin(cid);
            awaitStatus(cluster, cid, "unpinned");
            ours.post("/pins/" + cid + "?mode=direct");
            awaitStatus(cluster, cid, "pinned");
            assertThat(kubo.ipfs("pin", "ls", "--type", "direct")).contains(cid);

            ours.unpin(cid);
            awaitStatus(cluster, cid, "unpinned");
            assertThat(ours.post("/trash/restore?pin=kept").body()).contains("restored " + cid + " (kept) from ours");
            awaitStatus(cluster, cid, "pinned");
            assertThat(kubo.ipfs("pin", "ls", "--type", "recursive")).contains(cid);
            ours.unpin(cid);
            awaitStatus(cluster, cid, "unpinned");
            assertThat(ours.json("/trash").path("peers").findValuesAsText("supported"))
                    .containsExactlyInAnyOrder("true", "false");
            assertThat(kubo.ipfs("pin", "ls")).contains(cid);
            assertThat(theirs.post("/ipfs/gc").status()).isEqualTo(200);
            assertThat(kubo.has(cid)).isTrue();

            assertThat(ours.delete("/trash?pin=" + cid).body()).contains("1 with a copy");
            assertThat(theirs.post("/ipfs/gc").status()).isEqualTo(200);
            assertThat(kubo.has(cid)).isFalse();
        }
    }

    private static void awaitStatus(MixedCluster cluster, String cid, String status) {
        for (Member member : cluster.members()) {
            Await.until(
                    cid + " is " + status + " at " + member.name(),
                    MixedCluster.LIMIT,
                    () -> {
                        JsonNode own = member.json("/pins/" + cid + "?local=true");
                        return own.findValuesAsText("status").equals(List.of(status)) ? "" : own.toString();
                    },
                    cluster::logs);
        }
    }
}
