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
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.KuboNode;
import org.pinion.itests.testkit.TestCluster;

/** Our peer finds faults of peers of the reference, which announce neither their cluster nor their role. */
class ReferenceHealthTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);

    @TempDir
    static Path folder;

    private static MixedCluster cluster;
    private static KuboNode kubo;
    private static Member ours;
    private static Member follower;
    private static Member misnamed;
    private static Member distrustful;

    @BeforeAll
    static void start() {
        Binaries.kubo();
        Binaries.referenceService();
        cluster = new MixedCluster(folder, TestCluster.SECRET);
        kubo = cluster.kubo("kubo", config -> {});
        ours = cluster.ours("ours", json -> ((ObjectNode) json.get("cluster")).put("state_sync_interval", "1s"));
        follower = cluster.theirs("follower", kubo, json -> {
            ((ObjectNode) json.get("cluster")).put("follower_mode", true);
            ((ObjectNode) json.at("/ipfs_connector/ipfshttp")).put("pin_timeout", "2s");
        });
        misnamed = cluster.theirs("misnamed", kubo, json -> crdt(json).put("cluster_name", "misspelt"));
        distrustful = cluster.theirs("distrustful", kubo, json -> crdt(json).putArray("trusted_peers"));
        cluster.introduceAll();
        kubo.awaitReady();
        cluster.members().forEach(Member::start);
        cluster.awaitMetrics(List.of(ours), cluster.members(), "freespace", "tag:group");
    }

    @AfterAll
    static void end() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void aPeerWithAnotherClusterNameIsNamedAndGetsNoAllocations() throws Exception {
        assertThat(ours.post("/pins/" + InlineCids.of("shared") + "?replication-min=1&replication-max=4")
                        .body())
                .contains(follower.id())
                .doesNotContain(misnamed.id());
        awaitProblem("cluster-differs", misnamed.id() + " has another cluster_name");
    }

    @Test
    void aPeerThatDoesNotTrustOursIsNamedButNoFollower() {
        awaitProblem("trust-missing", "is not trusted by " + distrustful.id() + ";");
    }

    @Test
    void copiesOnAPeerOfTheReferenceCountOnlyWhenTheyAreComplete() throws Exception {
        String lost = Cid.v1(Cid.RAW, Multihash.sha256(new byte[] {1})).toString();
        for (String cid : List.of(kubo.add("held"), lost)) {
            String path = "/pins/" + cid + "?replication-min=1&replication-max=1&user-allocations=" + follower.id();
            assertThat(ours.post(path).status()).isEqualTo(200);
        }
        awaitProblem("too-few-copies", "1 pin has", lost);
    }

    @Test
    void pinsExpireAlthoughATrustedPeerIsAFollower() throws Exception {
        for (int i = 0; i < 24; i++) {
            String path = "/pins/" + InlineCids.of("expiring " + i) + "?name=expiring&expire-in=2s";
            assertThat(ours.post(path).status()).isEqualTo(200);
        }
        Await.until(
                "all pins have expired",
                LIMIT,
                () -> ours.ourCtl("pin", "ls").expectSuccess().contains("expiring") ? "not yet" : "",
                cluster::logs);
    }

    @Test
    void twoProcessesWithOneIdentityAreNamed() throws Exception {
        assertThat(ours.log()).doesNotContain("identity-duplicated");
        try (Member copy = cluster.theirs("copy", kubo, json -> crdt(json).put("cluster_name", "misspelt"))) {
            Files.copy(
                    misnamed.folder().resolve("identity.json"),
                    copy.folder().resolve("identity.json"),
                    StandardCopyOption.REPLACE_EXISTING);
            copy.knows(List.of(ours.clusterAddress()));
            copy.start();
            awaitProblem("identity-duplicated", misnamed.id());
        }
        // the end of the copy can take the subscriptions of both with it
        assertThat(ours.post("/pins/" + InlineCids.of("later") + "?replication-min=1&replication-max=4")
                        .body())
                .contains(follower.id())
                .doesNotContain(misnamed.id());
    }

    private static void awaitProblem(String code, String... parts) {
        Await.until(
                code + " names " + List.of(parts),
                LIMIT,
                () -> {
                    JsonNode health = ours.json("/health/cluster");
                    boolean found = health.findParents("code").stream()
                            .filter(problem -> problem.path("code").asText().equals(code))
                            .anyMatch(problem -> Arrays.stream(parts)
                                    .allMatch(problem.path("text").asText()::contains));
                    return found ? "" : health.toString();
                },
                cluster::logs);
    }

    private static ObjectNode crdt(ObjectNode json) {
        return (ObjectNode) json.at("/consensus/crdt");
    }
}
