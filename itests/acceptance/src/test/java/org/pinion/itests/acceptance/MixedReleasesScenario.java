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
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** A peer of the last release beside one of this release: they answer each other's queries, and the shared jobs get done. */
final class MixedReleasesScenario {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Each asks the other peer, or reads rows that it wrote. */
    private static final String REPORTS =
            "/audit?limit=0 /audit/status /denylist /gc/status /names /names/blog/versions /placement /quotas"
                    + " /rebalance /rebalance/plan /records/tables /repair /requests?user=alice /scrub /secret /trash /usage /users /webhook-deliveries";

    private final TestCluster cluster;
    private final TokenClient admin;

    /** The cluster has a {@link TeamContent}, and nobody else writes to it meanwhile. */
    MixedReleasesScenario(TestCluster cluster, TokenClient admin) {
        this.cluster = cluster;
        this.admin = admin;
    }

    void check(TestPeer old, TestPeer current) throws Exception {
        try (WebhookReceiver receiver = new WebhookReceiver()) {
            current.ctl("webhooks", "add", "ci", receiver.url("/")).expectSuccess();
            admin.require(current, "POST", "/denylist?rule=/ipns/blocked.example");
            admin.require(old, "POST", "/scrub/start");
            admin.require(current, "POST", "/pins/bafkqaaa");
            await("a webhook arrives", () -> receiver.deliveries().isEmpty() ? "none" : "");

            for (String path : REPORTS.split(" ", -1)) {
                await(path + " is the same at both", () -> {
                    Set<JsonNode> theirs = documents(admin.require(old, "GET", path));
                    Set<JsonNode> ours = documents(admin.require(current, "GET", path));
                    return !ours.isEmpty() && ours.equals(theirs) ? "" : theirs + "\n" + ours;
                });
            }
            assertThat(current.ctl("jobs").expectSuccess()).doesNotContain("are unknown", "failing");
            String controller = cluster.peers().stream()
                    .map(peer -> PeerId.parse(peer.id()))
                    .sorted()
                    .findFirst()
                    .orElseThrow()
                    .toString();
            assertThat(admin.require(old, "POST", "/repair/peers/" + controller + "/drain?wait=true"))
                    .contains("\"safe_to_remove\":true");
            current.ctl("peers", "resume", controller).expectSuccess();
            admin.require(current, "DELETE", "/webhooks/ci");
        }
        checkNightlyJob(old, current);
    }

    /** At the older peer the client unpins. The newer one takes that pin over, and the older one holds a version of which it knows nothing. */
    private void checkNightlyJob(TestPeer old, TestPeer current) throws IOException {
        Path file = current.folder().resolve("nightly.txt");
        int night = 0;
        for (TestPeer peer : List.of(old, old, current)) {
            Files.writeString(file, "night " + ++night);
            String cid = peer.ctl(
                            "add",
                            "-Q",
                            "--name",
                            "nightly",
                            "--replace",
                            "--replication-min",
                            "-1",
                            "--replication-max",
                            "-1",
                            file.toString())
                    .expectSuccess()
                    .strip();
            for (TestPeer asked : List.of(old, current)) {
                await("only " + cid + " has the name", () -> {
                    String pins = admin.require(asked, "GET", "/allocations?name=nightly");
                    return pins.contains(cid) && pins.lines().count() == 1 ? "" : pins;
                });
            }
        }
        assertThat(old.ctl("cat", "nightly").expectSuccess()).isEqualTo("night 3");
    }

    private void await(String what, Await.Condition condition) {
        Await.until(what, RaftPeers.LIMIT, condition, cluster::logs);
    }

    /** Times depend on the moment of the request, and so may the order of lines with the same time. */
    private static Set<JsonNode> documents(String body) throws IOException {
        return JSON.readerFor(JsonNode.class)
                .<JsonNode>readValues(body.replaceAll("\\d{4}-\\d\\d-\\d\\dT[\\d:.Z+-]+", "TIME"))
                .readAll(new HashSet<>());
    }
}
