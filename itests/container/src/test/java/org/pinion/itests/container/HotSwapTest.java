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

import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TeamPeer;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** In one peer, each type of component is stopped, updated, replaced and put back while pins keep arriving. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@UsesSharedPeers
class HotSwapTest {
    private static final String SECTION = "## Swap a component while it runs";

    @TempDir
    static Path folder;

    private static SwapPeer peer;
    private static TestPeer node;

    @BeforeAll
    static void start(SharedPeers peers) {
        // The Kubo RPC API of a peer of another cluster stands in for Kubo.
        node = peers.bundleHost();
        TestPeer swapped = new TestPeer("swap", folder.resolve("peer"))
                .init(TestCluster.SECRET, json -> {})
                .with("CLUSTER_IPFSHTTP_NODEMULTIADDRESS", TeamPeer.address(node.port("kuborpc")));
        peer = new SwapPeer(swapped, folder);
        swapped.start();
    }

    @AfterAll
    static void stop() {
        peer.peer().close();
    }

    /** It runs first, because the other node would have to pin everything that the other tests leave. */
    @Test
    @Order(1)
    void pinsKeepArrivingWhileKuboTakesThePlaceOfTheEmbeddedNodeAndBack() {
        String nodeId = node.ctlJson("id").path("ipfs").path("id").asText();
        String embeddedId = peer.peer().ctlJson("id").path("ipfs").path("id").asText();
        new Swapping(peer, "ipfsconnector", "embedded", "IpfsConnector is not available").during(() -> {
            peer.shell("cluster:swap ipfsconnector ipfshttp");
            peer.awaitState("ipfsconnector", "ipfshttp", "active");
            awaitIpfsId(nodeId);
            // The last swap needs the port that the one before it has just released.
            peer.shell("cluster:swap ipfsconnector embedded; cluster:swap ipfsconnector ipfshttp;"
                    + " cluster:swap ipfsconnector embedded");
            peer.awaitState("ipfsconnector", "embedded", "active");
            awaitIpfsId(embeddedId);
        });
    }

    /** A peer answers from its cache while it asks the new node. */
    private static void awaitIpfsId(String id) {
        Await.until(
                "the peer reports the IPFS node " + id,
                Duration.ofSeconds(30),
                () -> {
                    String reported = peer.peer().ctl("id").expectSuccess();
                    return reported.contains("IPFS: " + id) ? "" : reported;
                },
                peer.peer()::log);
    }

    @Test
    @Order(2)
    void theThreeCommandsOfTheReadmeSwapTheTrackerAndBack() throws Exception {
        List<String> commands = commands();
        assertThat(commands).hasSize(3);
        new Swapping(peer, "pintracker", "stateless", "PinTracker is not available").during(() -> {
            assertThat(run(commands.get(0))).contains("pintracker", "stateless");
            run(commands.get(1));
            peer.awaitState("pintracker", "map", "active");
            peer.awaitState("pintracker", "stateless", "off");
            run(commands.get(2));
            peer.awaitState("pintracker", "stateless", "active");
            peer.awaitState("pintracker", "map", "off");
        });
    }

    @ParameterizedTest
    @Order(3)
    @CsvSource({
        "pintracker, stateless, PinTracker is not available",
        "ipfsconnector, embedded, IpfsConnector is not available",
        "datastore, rocksdb, Datastore is not available",
        "consensus, crdt, Consensus is not available",
        "monitor, pubsubmon, Monitor is not available",
        "allocator, balanced, Allocator is not available",
        "informer, disk, ''"
    })
    void pinsKeepArrivingWhileAComponentIsReplaced(String type, String implementation, String missing) {
        new Swapping(peer, type, implementation, missing).run();
    }

    @Test
    void pinsKeepArrivingWhileTheApiIsReplaced() {
        new Swapping(peer, "api", "restapi", "").ofTheApi().run();
    }

    private static List<String> commands() throws Exception {
        String readme = Files.readString(Path.of("../../README.md"));
        int begin = readme.indexOf(SECTION);
        assertThat(begin).isPositive();
        String section = readme.substring(begin, readme.indexOf("\n## ", begin + SECTION.length()));
        return section.lines()
                .filter(line -> line.startsWith("    "))
                .map(String::strip)
                .toList();
    }

    private static String run(String command) {
        Map<String, String> environment = Map.of(
                "IPFS_CLUSTER_PATH",
                peer.peer().folder().toString(),
                "PATH",
                Program.distribution().resolve("bin") + ":" + System.getenv("PATH"));
        List<String> bash = List.of("bash", "-c", command);
        return Program.run(environment, Path.of("").toAbsolutePath(), InputStream.nullInputStream(), bash)
                .expectSuccess();
    }
}
