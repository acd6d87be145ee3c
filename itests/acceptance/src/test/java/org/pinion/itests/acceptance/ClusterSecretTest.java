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
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** Rotates the cluster secret of running peers. */
@Extended
class ClusterSecretTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    Path folder;

    private static JsonNode stored(TestPeer peer) throws IOException {
        return new ObjectMapper()
                .readTree(peer.folder().resolve("service.json").toFile())
                .path("cluster");
    }

    private static void awaitKeyrings(TestPeer asked, int count) {
        Await.until(
                count + " peers report their secrets",
                LIMIT,
                () -> {
                    String body = asked.get("/secret").body();
                    return body.lines()
                                            .filter(line -> line.contains("\"current\":\"")
                                                    && !line.contains("\"current\":\"\""))
                                            .count()
                                    == count
                            ? ""
                            : body;
                },
                asked::log);
    }

    private void addAndAwait(TestCluster cluster, TestPeer at, String name, int copies) throws IOException {
        Path file = Files.writeString(folder.resolve(name), name);
        String cid = at.ctl("add", "-Q", "--rmin", "-1", "--rmax", "-1", file.toString())
                .expectSuccess()
                .strip();
        cluster.awaitStatus(at, cid, "pinned", copies);
    }

    @Test
    void raftKeepsItsQuorumThroughARotationAndRestartsWithTheNewSecret() throws Exception {
        try (RaftPeers raft = RaftPeers.of(3, folder, json -> {}).start()) {
            TestPeer leader = raft.leader(raft.all().get(0));
            TestPeer follower = raft.besides(leader);
            awaitKeyrings(follower, 3);
            for (String step : List.of("add", "switch", "remove")) {
                follower.ctl("secret", step).expectSuccess();
                assertThat(follower.post("/pins/" + RaftPeers.cid(step)).status())
                        .isEqualTo(200);
            }
            assertThat(stored(leader).path("secret").asText()).hasSize(64).isNotEqualTo(TestCluster.SECRET);

            leader.kill();
            leader.start();
            assertThat(leader.post("/pins/" + RaftPeers.cid("after")).status()).isEqualTo(200);
            assertThat(RaftPeers.pins(leader)).hasSize(4);
        }
    }

    @Test
    void peersStayTogetherThroughARotationThatShutsOneOut() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, folder, json -> {})) {
            TestPeer first = cluster.peer(0);
            TestPeer second = cluster.peer(1);
            TestPeer outsider = cluster.peer(2).with("CLUSTER_SECRET", TestCluster.SECRET);
            cluster.start();
            awaitKeyrings(first, 3);
            String exclude = "--exclude=" + outsider.id();

            assertThat(first.ctl("secret", "switch").out()).contains("secrets create");
            assertThat(first.ctl("secret", "add").out()).contains("nothing was changed", "CLUSTER_SECRET", "--exclude");
            assertThat(stored(first).has("next_secret")).isFalse();

            String added = first.ctl("secret", "add", exclude).expectSuccess();
            String secret = stored(second).path("next_secret").asText();
            assertThat(secret)
                    .hasSize(64)
                    .isEqualTo(stored(first).path("next_secret").asText());
            assertThat(first.ctl("secret", "add", exclude).expectSuccess())
                    .isEqualTo(added)
                    .doesNotContain(secret);

            second.ctl("secret", "switch", exclude).expectSuccess();
            first.ctl("secret", "switch", exclude).expectSuccess();
            assertThat(stored(first).path("secret").asText()).isEqualTo(secret);
            assertThat(stored(first).path("previous_secret").asText()).isEqualTo(TestCluster.SECRET);

            // A restart in the middle keeps both secrets, so the peer that has only the old one connects again.
            second.kill();
            assertThat(first.ctl("secret", "remove", exclude).out()).contains("nothing was changed", second.name());
            second.start();
            awaitKeyrings(second, 3);
            addAndAwait(cluster, second, "during", 3);

            awaitKeyrings(first, 3);
            first.ctl("secret", "remove", exclude).expectSuccess();
            assertThat(stored(second).has("previous_secret")).isFalse();
            awaitKeyrings(outsider, 1);
            Await.until(
                    "the excluded peer is refused",
                    LIMIT,
                    () -> outsider.log().contains("secret differs") ? "" : "not yet",
                    outsider::log);
            addAndAwait(cluster, first, "after", 2);
            assertThat(first.log() + second.log()).doesNotContain(secret);
        }
    }
}
