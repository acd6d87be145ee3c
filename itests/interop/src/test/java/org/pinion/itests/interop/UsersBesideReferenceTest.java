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
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.KuboNode;
import org.pinion.itests.testkit.TestCluster;

/** Users and names in a cluster with a peer of the reference, which knows nothing of either. */
class UsersBesideReferenceTest {
    @TempDir
    static Path folder;

    private static MixedCluster cluster;
    private static KuboNode kubo;
    private static Member ours;
    private static Member theirs;
    private static String root;
    private static String alice;
    private static String bob;

    @BeforeAll
    static void start() {
        Binaries.kubo();
        Binaries.referenceService();
        cluster = new MixedCluster(folder, TestCluster.SECRET);
        kubo = cluster.kubo("kubo", config -> {});
        ours = cluster.ours("ours", json -> {});
        theirs = cluster.theirs("theirs", kubo, json -> {});
        cluster.introduceAll();
        cluster.start();
        cluster.awaitMetrics(cluster.members(), cluster.members(), "freespace");
        Await.until(
                "users can be added",
                MixedCluster.LIMIT,
                () -> ours.post("/users/root").status() == 200 ? "" : "not yet",
                cluster::logs);
        root = "--token="
                + ours.ourCtl("tokens", "create", "--user", "root", "--role", "admin", "--name", "test")
                        .expectSuccess()
                        .strip();
        alice = token("alice");
        bob = token("bob");
    }

    @AfterAll
    static void end() {
        if (cluster != null) {
            cluster.close();
        }
    }

    private static String ctl(String credential, String... words) {
        return ours.ourCtl(
                        Stream.concat(Stream.of(credential), Stream.of(words)).toArray(String[]::new))
                .expectSuccess()
                .strip();
    }

    private static String token(String user) {
        ctl(root, "users", "add", user);
        return "--token=" + ctl(root, "tokens", "create", "--user", user, "--role", "own", "--name", "test");
    }

    /** Waits until the reference's pin of a CID, or its error if it has none, is as expected. */
    private static void awaitTheirPin(String cid, Predicate<JsonNode> expected) {
        Await.until(
                "the reference's pin of " + cid,
                MixedCluster.LIMIT,
                () -> {
                    JsonNode pin = theirs.json("/allocations/" + cid);
                    return expected.test(pin) ? "" : pin.toString();
                },
                cluster::logs);
    }

    private static boolean expires(JsonNode pin) {
        return pin.has("cid") && !pin.path("expire_at").asText().startsWith("0001-");
    }

    @Test
    void healthNamesTheMemberThatEnforcesNoRoles() {
        Await.until(
                "roles-not-enforced",
                MixedCluster.LIMIT,
                () -> {
                    String health =
                            ours.ourCtl(root, "--enc=json", "health", "cluster").out();
                    return health.contains("roles-not-enforced") ? "" : health;
                },
                cluster::logs);
        assertThat(ctl(root, "audit", "status")).contains("no audit log");
    }

    @Test
    void theReferenceSeesOneOrdinaryPinWithTheStrongestTerms() throws Exception {
        String cid = kubo.add("wanted by two users");
        ctl(alice, "pin", "add", "--no-status", cid);
        ctl(bob, "pin", "add", "--no-status", "--expire-in", "1h", cid);
        awaitTheirPin(cid, pin -> pin.at("/metadata/pinion.requests").asText().contains(",") && !expires(pin));
        cluster.awaitStatus(cid, List.of(theirs), cluster.members(), "pinned");
        assertThat(theirs.get("/allocations/" + cid).body()).doesNotContain("alice", "bob");

        ctl(alice, "pin", "rm", "--no-status", cid);
        awaitTheirPin(cid, UsersBesideReferenceTest::expires);
        ctl(bob, "pin", "rm", "--no-status", cid);
        awaitTheirPin(cid, pin -> !pin.has("cid"));
    }

    @Test
    void anUnpinAtTheReferenceEndsRequestsButNotAVersion() throws Exception {
        String requested = kubo.add("requested");
        ctl(alice, "pin", "add", "--no-status", requested);
        Path page = Files.writeString(folder.resolve("index.html"), "published");
        String published =
                ctl(root, "publish", page.toString(), "--name", "blog").replaceAll("(?s).*/ipfs/(\\w+).*", "$1");
        cluster.awaitInPinset(requested, List.of(theirs));

        theirs.unpin(requested);
        theirs.unpin(published);

        Await.until(
                "the request has ended",
                MixedCluster.LIMIT,
                () -> ctl(alice, "requests", "ls").contains(requested) ? "not yet" : "",
                cluster::logs);
        cluster.awaitStatus(published, List.of(theirs), cluster.members(), "pinned");
        kubo.ipfs("repo", "gc");
        assertThat(kubo.ipfs("--offline", "cat", published)).isEqualTo("published");
    }
}
