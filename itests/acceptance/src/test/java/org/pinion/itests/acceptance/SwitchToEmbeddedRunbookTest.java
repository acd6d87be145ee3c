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
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.ForeignProcess;
import org.pinion.itests.testkit.KuboNode;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.ManualSection;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.TestTrash;

/** The runbook that switches a peer from Kubo to the embedded node, in a cluster of two, with a real Kubo. */
@Tag("kubo")
@LongTest
class SwitchToEmbeddedRunbookTest {
    @TempDir
    Path folder;

    @Test
    void theNodeKeepsItsPeerIdAndAllContent() throws Exception {
        Optional<Path> ipfs = ForeignProcess.find("KUBO_BIN", "ipfs");
        assumeTrue(ipfs.isPresent(), "no Kubo; set KUBO_BIN");
        Path repository = folder.resolve("kubo/repo");
        String offlinePort = Integer.toString(TestPeer.freePort());
        List<String> steps =
                ManualSection.of("use/moving-in.md", "Switch a peer from Kubo to the embedded node").blocks().stream()
                        .map(block -> block.replace("5002", offlinePort)
                                .replace("~/.ipfs", repository.toString())
                                .replaceAll("(?m)^ipfs ", ipfs.orElseThrow() + " "))
                        .toList();
        Map<String, String> kuboEnvironment = Map.of("IPFS_PATH", repository.toString(), "IPFS_TELEMETRY", "off");
        try (KuboNode kubo = new KuboNode(ipfs.orElseThrow(), folder.resolve("kubo")).awaitReady();
                TestCluster cluster = TestCluster.of(2, folder, NodeContent::enableReading)) {
            TestPeer peer = cluster.peer(0);
            kuboEnvironment.forEach(peer::with);
            peer.changeConfiguration(json -> {
                json.withObject("/api").remove("kuborpc");
                json.putObject("ipfs_connector").putObject("ipfshttp").put("node_multiaddress", kubo.apiAddress());
            });
            cluster.start();
            NodeContent onlyHere = NodeContent.add(
                    peer,
                    "the only copy",
                    "--wait",
                    "--name",
                    "only",
                    "--rmin",
                    "1",
                    "--rmax",
                    "1",
                    "--allocations",
                    peer.id());
            NodeContent everywhere = NodeContent.add(peer, "on both peers", "--wait");
            String large = "sharded " + "0123456".repeat(100_000);
            NodeContent.add(
                    peer,
                    large,
                    "--shard",
                    "--shard-size",
                    "400000",
                    "--rmin",
                    "1",
                    "--rmax",
                    "1",
                    "--allocations",
                    peer.id());
            String metaPin = peer.ctlJson("pin", "ls", "--filter", "meta-pin")
                    .path("cid")
                    .asText();
            NodeContent sharded = new NodeContent(metaPin, large);
            Await.until(
                    "everything is pinned",
                    Duration.ofSeconds(60),
                    () -> peer.get("/pins?filter=pinning,pin_queued,unexpectedly_unpinned")
                            .body()
                            .strip(),
                    cluster::logs);
            NodeContent kubosOwn = new NodeContent(kubo.add("pinned only in Kubo"), "pinned only in Kubo");
            kubo.ipfs("pin", "add", kubosOwn.cid());
            NodeContent inMfs = new NodeContent(kubo.add("only in MFS"), "only in MFS");
            kubo.ipfs("files", "cp", "/ipfs/" + inMfs.cid(), "/note");
            List<String> pinsBefore = peer.get("/allocations").body().lines().toList();
            Runbook runbook = new Runbook(List.of(peer));

            assertThat(peer.service("config", "switch-to-embedded", repository.toString())
                            .exitCode())
                    .as("while the peer runs")
                    .isEqualTo(1);
            peer.stop();
            runbook.run(steps.get(0));
            Await.until(
                    "Kubo has ended",
                    Duration.ofSeconds(60),
                    () -> ProcessHandle.of(kubo.pid()).isEmpty() ? "" : "it runs",
                    kubo::log);
            List<String> daemons = steps.get(1).lines().toList();
            try (ForeignProcess offline = ForeignProcess.start(
                    folder, kuboEnvironment, List.of(daemons.get(0).split(" ", -1)))) {
                offline.awaitLine("Daemon is ready", Duration.ofSeconds(60));
                runbook.run(daemons.get(1));
                List<String> outputs = runbook.run(steps.get(2));
                assertThat(outputs.get(0)).contains("imported " + onlyHere.cid());
                assertThat(outputs.get(1)).contains("IPFS: " + kubo.peerId());
                runbook.run(steps.get(3));
            }

            assertThat(peer.get("/allocations").body().lines()).containsAll(pinsBefore);
            TestTrash.empty(peer);
            peer.ctl("ipfs", "gc", "--local").expectSuccess();
            for (NodeContent content : List.of(onlyHere, everywhere, sharded, kubosOwn, inMfs)) {
                assertThat(content.isStoredOn(peer)).as(content.cid()).isTrue();
            }
        }
    }
}
