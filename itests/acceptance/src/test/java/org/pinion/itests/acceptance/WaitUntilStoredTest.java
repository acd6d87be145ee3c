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
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pinion.itests.acceptance.ContentCluster.Content;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.RunningNode;
import org.pinion.itests.testkit.SharedClusters;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.UsesSharedCluster;

/** What a successful wait and a failed one mean on real peers. {@link FollowTest} has the follower whose disk is full. */
@UsesSharedCluster({SharedClusters.Kind.CRDT, SharedClusters.Kind.RAFT})
class WaitUntilStoredTest {
    @TempDir
    Path folder;

    private final Random random = new Random(41);

    @ParameterizedTest
    @EnumSource(names = {"CRDT", "RAFT"})
    void theCopiesExistWhenAWaitSucceedsAndAFailedOneNamesThePeers(SharedClusters.Kind kind, SharedClusters shared)
            throws Exception {
        ContentCluster cluster =
                ContentCluster.of(kind == SharedClusters.Kind.RAFT ? shared.raft() : shared.crdt(), folder);
        cluster.awaitHealthy();
        TestPeer peer = cluster.peer(0);
        Content content = add(peer, "--rmin=1", "--rmax=1");
        assertThat(cluster.holders(content)).isNotEmpty();

        Rest.Answer pinned = peer.post("/pins/" + content.cid() + "?replication=-1&wait=true&wait-timeout=1m");

        assertThat(pinned.status()).as(pinned.body()).isEqualTo(200);
        cluster.collectGarbage();
        assertThat(cluster.holders(content)).isEqualTo(cluster.peers());
        assertThat(cluster.peer(1).get("/pins/" + content.cid() + "/stored").body())
                .contains("3 of 3 required copies");

        Content sharded = add(peer, "--shard", "--shard-size=1000000", "--rmin=3", "--rmax=3");
        cluster.collectGarbage();
        assertThat(cluster.holders(sharded)).isEqualTo(cluster.peers());

        Program.Result late =
                peer.ctl("pin", "add", "--wait", "--wait-timeout=2s", "--rmin=3", "--rmax=3", RunningNode.NOBODY_HAS);
        assertThat(late.exitCode()).as(late.toString()).isEqualTo(62);
        assertThat(late.err()).contains("0 of 3 required copies; waiting for", peer.name() + " (fetching)");
        peer.ctl("pin", "rm", "--wait", RunningNode.NOBODY_HAS, content.cid(), sharded.cid())
                .expectSuccess();
    }

    private Content add(TestPeer peer, String... options) throws IOException {
        byte[] bytes = new byte[3_000_000];
        random.nextBytes(bytes);
        List<String> words = new ArrayList<>(List.of("add", "--wait", "--wait-timeout=1m"));
        words.addAll(List.of(options));
        words.add(Files.write(folder.resolve("data.bin"), bytes).toString());
        String line = peer.ctl(words.toArray(String[]::new))
                .expectSuccess()
                .lines()
                .filter(added -> added.endsWith(" data.bin"))
                .findFirst()
                .orElseThrow();
        return new Content(line.split(" ", -1)[1], bytes);
    }
}
