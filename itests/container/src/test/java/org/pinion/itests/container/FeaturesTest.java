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

import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestPeer;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/** Features are uninstalled and installed in a running peer, from the repository of the distribution. */
@UsesSharedPeers
class FeaturesTest {
    private static final Duration LIMIT = Duration.ofSeconds(40);
    private static final String FEATURE = "pinion-api-ipfsproxy";
    private static final String BUNDLE = "org.pinion.api.ipfsproxy";

    @Test
    void aFeatureIsUninstalledAndInstalledAgainWhileNothingElseNoticesIt(SharedPeers peers) throws Exception {
        TestPeer peer = peers.pair().peer(0);
        int proxy = peer.port("ipfsproxy");
        awaitProxy(peer, proxy, true);
        awaitInstalled(peer, features -> features.contains(FEATURE));
        Map<String, String> before = ComponentRows.of(peer).startsExceptOf(BUNDLE);
        List<String> bundles = bundles(peer);
        assertThat(bundles)
                .as("what was not chosen is not started")
                .filteredOn(line -> line.matches(".*org\\.pinion\\..*\\.(raft|mvstore|ipfshttp)\\b.*"))
                .hasSize(3)
                .noneMatch(line -> line.contains("Active"));
        assertThat(ComponentRows.of(peer).row("consensus", "raft").path("state").asText())
                .isEqualTo("off");

        shell(peer, "feature:uninstall " + FEATURE);
        awaitProxy(peer, proxy, false);
        awaitInstalled(peer, features -> !features.contains(FEATURE));
        assertThat(ComponentRows.of(peer).row("api", "ipfsproxy").path("reason").asText())
                .isEqualTo("no bundle provides it; it belongs to the feature " + FEATURE);
        awaitOthersUnchanged(peer, before, bundles);
        peer.ctl("pin", "add", "bafkqaaa").expectSuccess();

        shell(peer, "feature:install " + FEATURE);
        awaitProxy(peer, proxy, true);
        awaitInstalled(peer, features -> features.contains(FEATURE));
        awaitOthersUnchanged(peer, before, bundles);
        assertThat(ComponentRows.of(peer).startsExceptOf(BUNDLE)).isEqualTo(before);

        assertThat(peer.log()).doesNotContain("FrameworkEvent ERROR");
        aFeatureThatOthersNeedIsRefusedAsThePageShows(peer);
        aRemovalOutlastsKarafsCache(peer, proxy);

        shell(peer, "feature:install " + FEATURE);
        awaitProxy(peer, proxy, true);
        peers.pair().peers().forEach(peers.pair()::awaitAllPeersSeenBy);
    }

    /** A proxy that started even for a moment would find its port taken, which ends the peer. */
    private void aRemovalOutlastsKarafsCache(TestPeer peer, int proxy) throws IOException {
        shell(peer, "feature:uninstall " + FEATURE);
        peer.kill();
        Files.move(peer.folder().resolve("pinion/karaf"), peer.folder().resolve("earlier-karaf"));

        try (ServerSocket taken = new ServerSocket()) {
            taken.bind(new InetSocketAddress("127.0.0.1", proxy));
            peer.start();
            awaitInstalled(peer, features -> features.contains("pinion-api-gateway") && !features.contains(FEATURE));
        }
    }

    private static void aFeatureThatOthersNeedIsRefusedAsThePageShows(TestPeer peer) {
        Program.Result refused = PeerShell.run(peer, "feature:uninstall -v pinion-api-server/" + Maven.version());
        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.err()).contains("cannot uninstall pinion-api-server", FEATURE, "pinion-api-restapi");

        PageExample.of("extend/shell.md", "Choose what a peer runs").forEach(example -> example.runIn(peer));

        assertThat(shell(peer, "feature:list -i")).contains("pinion-api-kuborpc", "pinion-api-gateway");
    }

    @Test
    void everyFeatureHasADescriptionOfItsOwn() throws Exception {
        NodeList features = DocumentBuilderFactory.newDefaultInstance()
                .newDocumentBuilder()
                .parse(new File("../../features/src/main/feature/features.xml"))
                .getDocumentElement()
                .getChildNodes();
        List<String> descriptions = new ArrayList<>();
        for (int i = 0; i < features.getLength(); i++) {
            if (features.item(i) instanceof Element feature) {
                assertThat(feature.getAttribute("description"))
                        .as("the description of %s", feature.getAttribute("name"))
                        .isNotBlank();
                descriptions.add(feature.getAttribute("description"));
            }
        }
        assertThat(descriptions).isNotEmpty().doesNotHaveDuplicates();
    }

    /** A deployment starts the bundles on standby for a moment. A component that was restarted never gets its old time back. */
    private static void awaitOthersUnchanged(TestPeer peer, Map<String, String> starts, List<String> bundles) {
        Await.until(
                "the other components and bundles are as before",
                LIMIT,
                () -> {
                    Map<String, String> changed = new TreeMap<>(starts);
                    changed.entrySet()
                            .removeAll(ComponentRows.of(peer)
                                    .startsExceptOf(BUNDLE)
                                    .entrySet());
                    if (!changed.isEmpty()) {
                        return "changed: " + changed;
                    }
                    List<String> now = bundles(peer);
                    return now.equals(bundles)
                            ? ""
                            : "changed: "
                                    + now.stream()
                                            .filter(line -> !bundles.contains(line))
                                            .toList();
                },
                peer::log);
    }

    private static void awaitProxy(TestPeer peer, int port, boolean wanted) {
        Await.until(
                "the proxy " + (wanted ? "answers" : "is closed"),
                LIMIT,
                () -> answers(port) == wanted ? "" : "it is not so",
                peer::log);
    }

    private static boolean answers(int port) throws InterruptedException {
        try {
            return Rest.send("POST", port, "/api/v0/pin/ls").status() == 200;
        } catch (IOException closed) {
            return false;
        }
    }

    private static void awaitInstalled(TestPeer peer, Predicate<String> wanted) {
        Await.until(
                "the list of features",
                LIMIT,
                () -> {
                    // Karaf registers its commands on a thread of its own, which the shell's socket can overtake.
                    Program.Result listed = PeerShell.run(peer, "feature:list -i");
                    return listed.exitCode() == 0 && wanted.test(listed.out()) ? "" : listed.out() + listed.err();
                },
                peer::log);
    }

    /** All bundles but the one, with their numbers: what is installed again gets a new one. */
    private static List<String> bundles(TestPeer peer) {
        return shell(peer, "bundle:list -t 0 -s")
                .lines()
                .filter(line -> !line.contains(BUNDLE))
                .toList();
    }

    private static String shell(TestPeer peer, String line) {
        return PeerShell.run(peer, line).expectSuccess();
    }
}
