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
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.acceptance.ContentCluster.Content;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestPeer;

/** A peer with a small store frees its space by itself, and every peer shows that. */
@Extended
class GcWithoutOperatorTest {
    private static final int MEGABYTE = 1_000_000;

    @TempDir
    Path folder;

    @Test
    void readersAndUnpinnedContentGiveWayToPins() throws Exception {
        Random random = new Random(1);
        try (ContentCluster cluster = new ContentCluster(2, false, folder, json -> {})) {
            TestPeer large = cluster.peer(0);
            TestPeer small = cluster.peer(1);
            small.changeConfiguration(
                    json -> json.withObject("/ipfs_connector/embedded").put("storage_max", "10MB"));
            cluster.start();
            Content kept = cluster.add(small, random, MEGABYTE, 1, small);
            Content read = cluster.add(large, random, 15 * MEGABYTE, 1, large);
            cluster.awaitReplicated(read);

            assertThat(cluster.rpc(small, "cat?arg=" + read.cid())).isEqualTo(read.bytes());
            cluster.await("the watermark starts a collection", () -> {
                JsonNode status = statusOf(small, large);
                return status.at("/last/trigger").asText().equals("watermark") ? "" : status.toString();
            });
            assertThat(statusOf(small, large).path("watermark_percent").asInt()).isEqualTo(85);

            for (int i = 0; i < 3; i++) {
                Content passing = addTo(small, random, 6 * MEGABYTE);
                cluster.awaitReplicated(passing);
                assertThat(cluster.hasCopy(small, passing)).isTrue();
                small.ctl("pin", "rm", passing.cid()).expectSuccess();
            }
            assertThat(cluster.hasCopy(small, kept)).isTrue();
            assertThat(large.ctl("gc", "status").expectSuccess()).contains("peer0", "peer1", "10 MB");

            small.kill();
            assertThat(statusOf(small, large).path("state").asText()).isEqualTo("unreachable");
        }
    }

    private Content addTo(TestPeer peer, Random random, int size) throws IOException {
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        Path file = Files.write(folder.resolve("passing"), bytes);
        Program.Result added =
                peer.ctl("add", "-Q", "--rmin", "1", "--rmax", "1", "--allocations", peer.id(), file.toString());
        return new Content(added.expectSuccess().strip(), bytes);
    }

    private static JsonNode statusOf(TestPeer peer, TestPeer asked) throws IOException, InterruptedException {
        String body = asked.get("/gc/status").body();
        for (JsonNode row : new ObjectMapper().readTree(body)) {
            if (row.path("peername").asText().equals(peer.name())) {
                return row;
            }
        }
        throw new AssertionError(peer.name() + " is not in " + body);
    }
}
