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

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** Placement rules through ctl and REST, on peers eu0, eu1 and us2. */
@Extended
class PlacementRulesTest {
    private static final String UNPINNED = "bafkqaaa";

    @TempDir
    Path folder;

    @Test
    void copiesFollowTheRulesAndExplainSaysWhy() throws Exception {
        try (TestCluster cluster =
                TestCluster.of(List.of(peer("eu0"), peer("eu1"), peer("us2"))).start()) {
            TestPeer eu0 = cluster.peer(0);
            TestPeer eu1 = cluster.peer(1);
            TestPeer us2 = cluster.peer(2);
            await(cluster, eu0, "/explain/" + UNPINNED + "?replication=3&require=region=eu,region=us", "is choice 3");

            String local = add(eu0, "local", "--local", "--rmin=2", "--rmax=2");
            assertThat(holders(eu0, local)).containsExactlyInAnyOrder(eu0.id(), us2.id());
            assertThat(eu0.ctl("explain", local).expectSuccess())
                    .contains("is pinned", "+ us2 is allocated", "- eu1 is eligible");

            String ruled =
                    add(eu0, "ruled", "--local", "--rmin=1", "--rmax=1", "--require=region=eu", "--exclude=peer=eu0");
            assertThat(holders(eu0, ruled)).containsExactly(eu1.id());
            cluster.awaitStatus(eu0, ruled, "pinned", 1);

            assertThat(eu0.post("/pins/" + ruled + "?replication=1&require=region=us")
                            .status())
                    .isEqualTo(200);
            await(cluster, eu0, "/allocations/" + ruled, "\"allocations\":[\"" + us2.id() + "\"]");

            Rest.Answer wrong = eu0.post("/pins/" + UNPINNED + "?replication=1&spread=regoin");
            assertThat(wrong.status()).isEqualTo(400);
            assertThat(wrong.body()).contains("no peer reports a tag");
            assertThat(eu0.post("/pins/" + UNPINNED + "?replication=2&require=region=us")
                            .body())
                    .contains(
                            "not enough peers to allocate CID", "eu1 has region=eu instead of the required region=us");

            eu0.service("shell", "-c", "cluster:config-set maintenance.placement.exclude region=us")
                    .expectSuccess();
            await(cluster, eu0, "/placement", "is excluded by its tag region=us");
            assertThat(eu0.ctl("placement", "violations").expectSuccess()).contains(ruled, "forbidden");

            eu1.kill();
            await(cluster, eu0, "/explain/" + UNPINNED + "?replication=2", "eu1 is offline");
            assertThat(eu0.ctl("explain", "--replication=2", UNPINNED).expectSuccess())
                    .contains("would be refused", "eu0 is eligible");
        }
    }

    private TestPeer peer(String name) {
        return new TestPeer(name, folder.resolve(name)).init(TestCluster.SECRET, json -> {
            json.withObject("/informer/tags").putObject("tags").put("region", name.substring(0, 2));
            json.withObject("/allocator/balanced")
                    .putArray("allocate_by")
                    .add("tag:region")
                    .add("freespace");
        });
    }

    private String add(TestPeer peer, String content, String... flags) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("add", "-Q"));
        arguments.addAll(List.of(flags));
        arguments.add(Files.writeString(folder.resolve(content), content).toString());
        return peer.ctl(arguments.toArray(String[]::new)).expectSuccess().strip();
    }

    private static List<String> holders(TestPeer peer, String cid) throws Exception {
        List<String> ids = new ArrayList<>();
        new ObjectMapper()
                .readTree(peer.get("/allocations/" + cid).body())
                .path("allocations")
                .forEach(id -> ids.add(id.asText()));
        return ids;
    }

    private static void await(TestCluster cluster, TestPeer peer, String path, String text) {
        Await.until(
                path + " has " + text,
                Duration.ofSeconds(60),
                () -> {
                    String body = peer.get(path).body();
                    return body.contains(text) ? "" : "got " + body;
                },
                cluster::logs);
    }
}
