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

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** Components that were compiled against the contracts of earlier releases work in today's peer without being rebuilt. */
class ReleasedContractsTest {
    private static final String CONTENT = "bafkqaaa";
    private static final Duration LIMIT = Duration.ofSeconds(40);

    @TempDir
    Path folder;

    private final int countPort = TestPeer.freePort();
    private final int kuboPort = TestPeer.freePort();
    private final int coresPort = TestPeer.freePort();

    /** One test, because the IPFS connector of the second peer pins in the embedded node of the first. */
    @Test
    void componentsOfBothReleasesLoadAndWork() throws Exception {
        try (TestPeer first = new TestPeer("first", folder.resolve("first"));
                TestPeer second = new TestPeer("second", folder.resolve("second"))) {
            ReleasedBundles older = new ReleasedBundles("67da496", folder);
            first.init(TestCluster.SECRET, this::sampleSections);
            for (String name : List.of("rendezvous", "load", "count", "cores")) {
                older.deploy(name, first.folder());
            }
            first.start();
            theSamplesWork(first);

            second.init(TestCluster.SECRET, this::sectionsOfAllTypes);
            new ReleasedBundles("1bdfff1", folder).deploy("cores", second.folder());
            second.start();
            aPeerOfOneComponentOfEachTypePins(second);
        }
    }

    private void sampleSections(ObjectNode json) {
        json.withObject("/informer/load").put("metric_ttl", "3s");
        json.withObject("/informer/cores").put("metric_ttl", "3s");
        json.putObject("allocator").putObject("rendezvous").putArray("metrics").add("load");
        json.withObject("/api/count").put("http_listen_multiaddress", "/ip4/127.0.0.1/tcp/" + countPort);
        json.withObject("/api/kuborpc").put("listen_multiaddress", "/ip4/127.0.0.1/tcp/" + kuboPort);
    }

    private void theSamplesWork(TestPeer peer) {
        awaitActive(peer, "informer", "load");
        awaitActive(peer, "allocator", "rendezvous");
        awaitActive(peer, "api", "count");
        awaitBody(peer, peer.apiPort(), "/monitor/metrics/cores", peer.id());
        peer.ctl("pin", "add", "--replication", "1", CONTENT).expectSuccess();
        awaitBody(peer, countPort, "/count", "1\n");

        // These bundles have no schema, so only their @Modified method can refuse a value.
        Program.Result refused = peer.service("shell", "-c", "cluster:config-set informer.cores.metric_ttl banana");
        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.err()).contains("informer.cores refused the change", "banana");
    }

    private void sectionsOfAllTypes(ObjectNode json) {
        for (String type : List.of("consensus", "datastore", "monitor", "pin_tracker")) {
            json.putObject(type).putObject("cores");
        }
        json.putObject("informer").putObject("cores").put("metric_ttl", "3s");
        json.putObject("allocator").putObject("cores").put("metric", "cores");
        json.putObject("ipfs_connector").putObject("cores").put("node", "http://127.0.0.1:" + kuboPort);
        json.withObject("/api/cores").put("http_listen_multiaddress", "/ip4/127.0.0.1/tcp/" + coresPort);
    }

    private void aPeerOfOneComponentOfEachTypePins(TestPeer peer) throws Exception {
        for (String type : List.of(
                "api", "consensus", "datastore", "monitor", "pintracker", "informer", "allocator", "ipfsconnector")) {
            awaitActive(peer, type, "cores");
        }
        awaitBody(peer, coresPort, "/cores", "");
        awaitBody(peer, peer.apiPort(), "/monitor/metrics/cores", peer.id());
        assertThat(peer.post("/pins/" + CONTENT + "?replication-min=1&replication-max=1")
                        .status())
                .isEqualTo(200);
        awaitBody(peer, peer.apiPort(), "/pins/" + CONTENT, "\"status\":\"pinned\"");
    }

    private static void awaitBody(TestPeer peer, int port, String path, String text) {
        Await.until(
                "GET " + path + " has " + text,
                LIMIT,
                () -> {
                    Rest.Answer answer = Rest.send("GET", port, path);
                    return answer.status() == 200 && answer.body().contains(text) ? "" : answer.toString();
                },
                peer::log);
    }

    private static void awaitActive(TestPeer peer, String type, String implementation) {
        Await.until(
                type + " " + implementation,
                LIMIT,
                () -> {
                    JsonNode row = ComponentRows.of(peer).row(type, implementation);
                    return row.path("state").asText().equals("active") ? "" : "row: " + row;
                },
                peer::log);
    }
}
