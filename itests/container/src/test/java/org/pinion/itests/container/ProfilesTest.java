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
package org.pinion.itests.container;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.ManualSection;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** One cluster with a peer of each profile but {@code full}, which all other tests use. */
@LongTest
class ProfilesTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final String CID = "bafkqaaa";

    @TempDir
    Path folder;

    @Test
    void peersOfDifferentProfilesFormOneCluster() throws Exception {
        try (TestPeer classic = peer("classic");
                TestPeer minimal = peer("minimal");
                TestPeer follower = peer("follower")) {
            List<TestPeer> peers = List.of(classic, minimal, follower);
            minimal.knows(List.of(classic));
            follower.knows(List.of(classic));
            peers.forEach(peer -> peer.startWithoutWaiting());
            for (TestPeer peer : peers) {
                takesADeployedBundleAndASwap(peer.awaitReady());
            }
            namesTheFeaturesThatItLacks(minimal);
            repins(classic, follower, minimal);
            closesWithoutUsersOnceTheClusterHasThem(minimal, classic);
        }
    }

    private TestPeer peer(String profile) {
        return new TestPeer(profile, folder.resolve(profile))
                .with("CLUSTER_PROFILE", profile)
                .init(TestCluster.SECRET, json -> {
                    ((ObjectNode) json.get("cluster"))
                            .put("disable_repinning", false)
                            .put("closed_until_joined", false);
                    if (json.at("/maintenance/repair") instanceof ObjectNode repair) {
                        repair.put("grace_period", "0s");
                    }
                    ((ObjectNode) json.at("/consensus/crdt"))
                            .putArray("trusted_peers")
                            .add("*");
                });
    }

    private void takesADeployedBundleAndASwap(TestPeer peer) throws Exception {
        StationInformer.deploy(
                "weather",
                true,
                Files.createTempDirectory(folder, "build"),
                peer.folder().resolve("deploy"));
        awaitText(peer, "/health/components", "weather");

        assertThat(PeerShell.run(peer, "cluster:config-set informer.weather.station.id 7; cluster:swap pintracker map")
                        .expectSuccess())
                .contains("informer.weather: added", "pin_tracker.maptracker replaced");
    }

    private static void namesTheFeaturesThatItLacks(TestPeer peer) throws Exception {
        // The stream of events never ends.
        Matcher route = Pattern.compile("`GET (/(?!events)[a-z/-]+)`")
                .matcher(ManualSection.of("reference/rest-api.md", "Routes").text());
        while (route.find()) {
            assertThat(peer.get(route.group(1)).body()).as(route.group()).doesNotContain("\"not found\"");
        }
        assertThat(peer.get("/trash").status()).isEqualTo(404);
        assertNames(peer.ctl("trash", "ls"), "pinion-maintenance-trash");
        assertNames(peer.ctl("cat", CID), "pinion-api-content");
        assertNames(PeerShell.run(peer, "cluster:users-ls"), "pinion-access-users");
    }

    private static void assertNames(Program.Result result, String feature) {
        assertThat(result.exitCode()).isNotZero();
        assertThat(result.out() + result.err()).contains("feature:install " + feature);
    }

    private static void repins(TestPeer classic, TestPeer lost, TestPeer spare) throws Exception {
        for (String metric : List.of("freespace", "tag:group", "ping")) {
            for (TestPeer peer : List.of(classic, lost, spare)) {
                awaitText(classic, "/monitor/metrics/" + metric, peer.id());
            }
        }
        classic.post("/pins/" + CID + "?replication-min=2&replication-max=2&user-allocations=" + classic.id() + ","
                + lost.id());
        awaitText(lost, "/pins/" + CID + "?local=true", "\"pinned\"");

        lost.kill();

        awaitText(spare, "/pins/" + CID + "?local=true", "\"pinned\"");
    }

    private static void closesWithoutUsersOnceTheClusterHasThem(TestPeer peer, TestPeer other) {
        PeerShell.run(other, "feature:install users").expectSuccess();
        other.ctl("users", "add", "root").expectSuccess();
        other.ctl("tokens", "create", "--user", "root", "--role", "admin", "--name", "first")
                .expectSuccess();

        awaitText(peer, "/pins", "\"code\":401");
    }

    private static void awaitText(TestPeer peer, String path, String text) {
        Await.until(
                path + " of " + peer.name() + " has " + text,
                LIMIT,
                () -> {
                    String body = peer.get(path).body();
                    return body.contains(text) ? "" : "it is: " + body;
                },
                peer::log);
    }
}
