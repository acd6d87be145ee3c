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

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.PowerLoss;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** The folders of Raft peers are cut back to what was fsynced; see {@link PowerLoss}. */
@Extended
class RaftPowerLossTest {

    @TempDir
    Path folder;

    private Path root;
    private PowerLoss disk;

    @BeforeEach
    void recordFsyncs() throws Exception {
        root = folder.resolve("disk");
        Optional<PowerLoss> recorder = PowerLoss.watch(root, folder.resolve("records"));
        assumeTrue(recorder.isPresent(), "power loss is simulated only on Linux with a C compiler");
        disk = recorder.get();
    }

    @Test
    void everyAcknowledgedPinAndEveryMemberSurvivesOnAllPeersAtOnce() throws Exception {
        try (TestPeer a = peer("a");
                TestPeer b = peer("b")) {
            a.start();
            Set<String> acknowledged = new HashSet<>(pin(a, "before b joined"));
            b.start("--bootstrap", a.clusterAddress());
            acknowledged.addAll(pin(b, "after b joined"));
            CompletableFuture<Set<String>> underWay = CompletableFuture.supplyAsync(() -> pinUntilItFails(a));
            acknowledged.addAll(pin(b, "beside another client"));

            a.kill();
            b.kill();
            acknowledged.addAll(underWay.join());
            disk.cutBack();
            a.with("LD_PRELOAD", "").knows(List.of(b));
            b.with("LD_PRELOAD", "").knows(List.of(a));
            a.startWithoutWaiting();
            b.startWithoutWaiting();

            for (TestPeer peer : List.of(a, b)) {
                RaftPeers.awaitReady(peer, RaftPeers.LIMIT);
                assertThat(RaftPeers.pins(peer)).containsAll(acknowledged);
                assertThat(peer.ctlJson("health", "raft").path("members")).hasSize(2);
            }
        }
    }

    @Test
    void theFilesOfOfflineCommandsSurviveOnceTheyHaveExited() throws Exception {
        try (TestPeer peer = watched("offline")) {
            peer.service("init", "--consensus", "raft").expectSuccess();
            String id = peer.id();
            String cid = RaftPeers.cid("saved");
            Path pins = Files.writeString(folder.resolve("pins.jsonl"), "{\"cid\":\"" + cid + "\",\"type\":\"pin\"}\n");
            Path export = peer.folder().resolve("export.jsonl");
            peer.service("state", "import", "-f", pins.toString()).expectSuccess();
            peer.service("state", "export", "-f", export.toString()).expectSuccess();
            peer.service("state", "cleanup", "-f").expectSuccess();
            byte[] backup = Files.readAllBytes(peer.folder().resolve("raft.old.0/pins"));
            disk.cutBack();

            assertThat(peer.id()).isEqualTo(id);
            assertThat(peer.folder().resolve("service.json")).content().contains("raft");
            assertThat(export).content().contains(cid);
            assertThat(peer.folder().resolve("raft.old.0/pins")).hasBinaryContent(backup);
        }
    }

    private TestPeer watched(String name) {
        TestPeer peer = new TestPeer(name, root.resolve(name));
        disk.environment().forEach(peer::with);
        return peer;
    }

    private TestPeer peer(String name) {
        TestPeer peer = watched(name).init(TestCluster.SECRET, RaftPeers::underRaft);
        // the test kit has edited this file without an fsync
        List<String> sync =
                List.of("sync", peer.folder().resolve("service.json").toString());
        Program.run(disk.environment(), folder, InputStream.nullInputStream(), sync)
                .expectSuccess();
        return peer;
    }

    private static Set<String> pin(TestPeer peer, String name) throws Exception {
        Set<String> cids = new HashSet<>();
        for (int i = 0; i < 10; i++) {
            String cid = RaftPeers.cid(name + i);
            assertThat(peer.post("/pins/" + cid).status()).isEqualTo(200);
            cids.add(cid);
        }
        return cids;
    }

    private static Set<String> pinUntilItFails(TestPeer peer) {
        Set<String> cids = new HashSet<>();
        try {
            for (String cid = RaftPeers.cid("first");
                    peer.post("/pins/" + cid).status() == 200;
                    cid = RaftPeers.cid(cid)) {
                cids.add(cid);
            }
        } catch (IOException killed) {
            // the pin that was under way is not acknowledged
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return cids;
    }
}
