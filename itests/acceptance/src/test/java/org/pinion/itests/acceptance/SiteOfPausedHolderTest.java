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

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.acceptance.ContentCluster.Content;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.RawResponse;
import org.pinion.itests.testkit.SharedClusters;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.UsesSharedCluster;

/** A gateway serves a published site of which it has no copy while one of the two holders does not respond. */
@UsesSharedCluster(SharedClusters.Kind.CRDT)
class SiteOfPausedHolderTest {
    @TempDir
    Path folder;

    @Test
    void theOtherHolderSuppliesThePage(SharedClusters shared) throws Exception {
        ContentCluster cluster = ContentCluster.of(shared.crdt(), folder);
        cluster.reconfigure(json -> json.withObject("/api/gateway").put("scope", "cluster"));
        byte[] severalBlocks = new byte[500_000];
        new Random(1).nextBytes(severalBlocks);
        String page = HexFormat.of().formatHex(severalBlocks);
        Path site = Files.createDirectories(folder.resolve("dist"));
        Files.writeString(site.resolve("index.html"), page);
        TestPeer publisher = cluster.peer(0);
        String path = publisher
                .ctl("publish", "--quiet", "--name", "paused", "--rmin", "2", "--rmax", "2", site.toString())
                .expectSuccess()
                .strip();
        String cid = publisher.ctlJson("names", "show", "paused").path("cid").asText();
        List<String> holders = ContentCluster.allocations(publisher, new Content(cid, new byte[0]));
        Map<Boolean, List<TestPeer>> byHolding =
                cluster.peers().stream().collect(Collectors.partitioningBy(peer -> holders.contains(peer.id())));
        TestPeer reader = byHolding.get(false).get(0);
        TestPeer paused = byHolding.get(true).get(0);
        cluster.awaitText(reader, "/names/paused", "\"live\"");

        Program.signal("STOP", paused.pid());
        try {
            RawResponse response = RawResponse.get(reader.port("gateway"), "127.0.0.1", path + "/");

            assertThat(response.status()).as(response.head()).isEqualTo(200);
            assertThat(response.body().equals(page)).as("the page is intact").isTrue();
        } finally {
            Program.signal("CONT", paused.pid());
        }
    }
}
