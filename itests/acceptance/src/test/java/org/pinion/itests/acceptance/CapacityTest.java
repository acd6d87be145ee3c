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

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.SharedClusters;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.UsesSharedCluster;

/** Sizes, the high-water mark and the size limit, with real peers. */
@UsesSharedCluster(SharedClusters.Kind.WITH_USERS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@LongTest
class CapacityTest {

    @TempDir
    Path folder;

    private ContentCluster cluster;

    @BeforeEach
    void emptyThePeers(SharedClusters shared) {
        cluster = ContentCluster.of(shared.withUsers(), folder);
        cluster.removeContent();
    }

    private String file(String name, int bytes) throws IOException {
        byte[] content = new byte[bytes];
        new Random(name.hashCode()).nextBytes(content);
        return Files.write(folder.resolve(name), content).toString();
    }

    private static String add(TestPeer peer, String file, String... options) {
        List<String> words = new ArrayList<>(List.of("add", "-Q", "--rmin", "1", "--rmax", "1"));
        words.addAll(List.of(options));
        words.add(file);
        return peer.ctl(words.toArray(String[]::new)).expectSuccess().strip();
    }

    @Test
    void everyPeerShowsSizesAndFillAndTheLimitsHold() throws Exception {
        cluster.reconfigure(json -> {
            json.withObject("/ipfs_connector/embedded").put("storage_max", "4MB");
            json.withObject("/maintenance/sizes").put("max_pin_size", "2MB").put("high_water_percent", 50);
        });
        TestPeer holder = cluster.peer(1);
        TestPeer other = cluster.peer(0);
        cluster.peers().forEach(peer -> cluster.awaitFreeSpace(peer, bytes -> bytes > 1_000_000 && bytes <= 4_000_000));

        String cid = add(holder, file("one", 1_500_000), "--allocations", holder.id(), "--metadata", "owner=ada");

        cluster.awaitText(other, "/allocations/" + cid + "?size=true", "\"size\":1500");
        assertThat(other.get("/allocations/" + cid).body()).doesNotContain("\"size\"");
        assertThat(other.ctl("pin", "ls", "--size").expectSuccess()).endsWith(" | Size: 1.5 MB\n");
        assertThat(other.ctl("status", "--size", cid).expectSuccess()).contains(" | Size: 1.5 MB:\n");
        assertThat(other.ctl("usage", "by", "owner").expectSuccess()).containsPattern("ada +1 +1.5 MB");

        Program.Result tooLarge =
                holder.ctl("add", "--allocations", other.id(), "--rmin", "1", "--rmax", "1", file("large", 2_500_000));
        assertThat(tooLarge.exitCode()).isNotZero();
        assertThat(tooLarge.out() + tooLarge.err()).contains("pin too large");

        add(holder, file("two", 700_000), "--allocations", holder.id());
        cluster.awaitText(other, "/usage", "\"bytes\":2200");
        cluster.awaitText(other, "/usage", "\"available\":0");
        cluster.awaitText(holder, "/id", "high-water mark of 50%");
        assertThat(other.ctl("usage").expectSuccess()).containsPattern(holder.name() + " +\\w+ +2 +2.2 MB +0 +4.0 MB");

        String everywhere = other.ctl("add", "-Q", file("everywhere", 100_000))
                .expectSuccess()
                .strip();
        cluster.awaitText(holder, "/pins/" + everywhere + "?local=true", "above the high-water mark of 50%");
    }

    /** Comes first, while the other peer has all its space. */
    @Test
    @Order(1)
    void whatAFullPeerShouldGetIsTakenByTheNextOne() throws IOException {
        TestPeer roomy = cluster.peer(0);
        TestPeer full = cluster.peer(1);
        full.reconfigure(json -> json.withObject("/ipfs_connector/embedded").put("storage_max", "1KB"));
        cluster.awaitFreeSpace(full, bytes -> bytes <= 1_024);
        cluster.awaitFreeSpace(roomy, bytes -> bytes > 1_000_000);
        String file = file("content.bin", 300_000);

        add(roomy, file, "--allocations", full.id(), "--cid-version", "1");
        add(roomy, file, "--allocations", full.id(), "--shard");

        assertThat(roomy.ctl("pin", "ls").expectSuccess()).contains(roomy.id()).doesNotContain(full.id());
    }
}
