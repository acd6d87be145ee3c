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

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.ManualSection;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** A pin set that is emptied or replaced without an unpin leaves the content on the IPFS node. Each peer has another tracker. */
@Extended
class ReplacedPinsetTest {

    @TempDir
    Path folder;

    private final Map<TestPeer, Integer> nodePorts = new HashMap<>();

    /** By peer, the content by CID that no other peer has. */
    private final Map<TestPeer, Map<String, String>> onlyCopies = new HashMap<>();

    private TestPeer stateless;
    private TestPeer map;

    @AfterEach
    void stopPeers() {
        nodePorts.keySet().forEach(TestPeer::close);
    }

    @Test
    void theRunbooksForAChangeToRaftAndForDisasterRecoveryKeepTheOnlyCopies() throws Exception {
        startCrdtCluster();

        stopBoth();
        ManualSection change = ManualSection.of("operate/upgrades.md", "Change the consensus");
        Runbook runbook = new Runbook(both());
        runbook.run(change.block(0));
        both().forEach(peer -> Runbook.replaceSection(peer, change.block(1)));
        runbook.run(change.block(2));
        assertBothHaveTheirPinsAndContent();

        recoverFromDisaster();
        assertThat(map.folder().resolve("raft.old.1/pins")).exists();
    }

    @Test
    @EnabledIfSystemProperty(
            named = "pinion.long",
            matches = "true",
            disabledReason = "as under Raft: ./pinion test --long")
    void aResyncFromNothingAndDisasterRecoveryUnderCrdtKeepTheOnlyCopies() throws Exception {
        startCrdtCluster();

        map.stop();
        map.service("state", "cleanup", "-f").expectSuccess();
        map.start();
        assertBothHaveTheirPinsAndContent();

        recoverFromDisaster();
    }

    @Test
    void cleanupImportJoiningAndRemovalUnderRaftLeaveTheNodesPins() throws Exception {
        makePeers(RaftPeers::underRaft);
        startBoth();
        String saved = addOnlyCopy(stateless);
        addOnlyCopy(map);
        both().forEach(TestPeer::stop);

        assertThat(stateless.service("state", "cleanup", "-f").err()).contains("raft.old.0");
        Path bad = Files.writeString(folder.resolve("bad.jsonl"), "no pin\n");
        assertThat(map.service("state", "import", "-f", bad.toString()).exitCode())
                .isEqualTo(1);
        assertThat(map.folder().resolve("raft.old.0")).doesNotExist();
        map.service("state", "import", "-f", Files.writeString(bad, "").toString())
                .expectSuccess();
        assertThat(map.folder().resolve("raft.old.0/pins")).exists();
        startBoth();
        for (TestPeer peer : both()) {
            assertThat(RaftPeers.pins(peer)).isEmpty();
            assertContentSurvivesGc(peer);
            addOnlyCopy(peer);
            peer.stop();
        }

        // one gets its first pin set back in the place of the second, and the other joins it with a pin of its own
        new Runbook(both()).run("operate/backup.md", "Earlier pin sets under Raft");
        map.start("--bootstrap", stateless.clusterAddress());
        for (TestPeer peer : both()) {
            assertThat(RaftPeers.pins(peer)).containsExactly(saved);
            assertContentSurvivesGc(peer);
        }

        String everywhere = add(stateless, "on both peers");
        awaitNodePin(map, everywhere, true);
        onlyCopies.get(map).put(everywhere, "on both peers");
        stateless.ctl("peers", "rm", map.id()).expectSuccess();
        assertThat(map.awaitEnd()).isZero();
        map.start();
        assertThat(RaftPeers.pins(map)).isEmpty();
        assertContentSurvivesGc(map);
    }

    private void recoverFromDisaster() throws Exception {
        stopBoth();
        new Runbook(both()).run("operate/recovery.md", "Rebuild the cluster from one pin set");
        assertBothHaveTheirPinsAndContent();
    }

    private void stopBoth() {
        both().forEach(peer -> assertThat(peer.stop()).isZero());
    }

    private void startCrdtCluster() throws Exception {
        makePeers(json -> {});
        TestCluster.of(both());
        for (TestPeer peer : both()) {
            peer.start();
            addOnlyCopy(peer);
        }
        assertBothHaveTheirPinsAndContent();
    }

    private void makePeers(Consumer<ObjectNode> consensus) {
        stateless = peer("stateless", consensus);
        map = peer(
                "map", consensus.andThen(json -> json.putObject("pin_tracker").putObject("maptracker")));
    }

    private TestPeer peer(String name, Consumer<ObjectNode> change) {
        int port = TestPeer.freePort();
        TestPeer peer = new TestPeer(name, folder.resolve(name))
                .init(
                        TestCluster.SECRET,
                        change.andThen(json -> json.withObject("/api/kuborpc")
                                .put("listen_multiaddress", "/ip4/127.0.0.1/tcp/" + port)));
        nodePorts.put(peer, port);
        onlyCopies.put(peer, new HashMap<>());
        return peer;
    }

    private List<TestPeer> both() {
        return List.of(stateless, map);
    }

    private void startBoth() {
        both().forEach(TestPeer::startWithoutWaiting);
        both().forEach(peer -> RaftPeers.awaitReady(peer, RaftPeers.LIMIT));
    }

    private String addOnlyCopy(TestPeer peer) throws Exception {
        String text = "only " + peer.name() + " has this: " + UUID.randomUUID();
        String cid = addHere(peer, text);
        onlyCopies.get(peer).put(cid, text);
        return cid;
    }

    private String addHere(TestPeer peer, String text) throws Exception {
        Await.until(
                "a metric of " + peer.name(),
                RaftPeers.LIMIT,
                () -> peer.get("/monitor/metrics/freespace").body().contains(peer.id()) ? "" : "none",
                peer::log);
        return add(peer, text, "--rmin", "1", "--rmax", "1", "--allocations", peer.id());
    }

    private String add(TestPeer peer, String text, String... options) throws Exception {
        List<String> command = new ArrayList<>(List.of("add", "-Q"));
        command.addAll(List.of(options));
        command.add(Files.writeString(folder.resolve("content.txt"), text).toString());
        String cid = peer.ctl(command.toArray(String[]::new)).expectSuccess().strip();
        awaitNodePin(peer, cid, true);
        return cid;
    }

    private void assertBothHaveTheirPinsAndContent() throws Exception {
        for (TestPeer peer : both()) {
            for (String cid : both().stream()
                    .flatMap(holder -> onlyCopies.get(holder).keySet().stream())
                    .toList()) {
                Await.until(
                        peer.name() + " has " + cid + " in its pin set",
                        RaftPeers.LIMIT,
                        () -> peer.get("/allocations/" + cid).status() == 200 ? "" : "not yet",
                        peer::log);
            }
            assertContentSurvivesGc(peer);
        }
    }

    /** A real unpin that is queued last shows that the tracker has done its unpins, and that the collection deletes. */
    private void assertContentSurvivesGc(TestPeer peer) throws Exception {
        String garbage = addHere(peer, "garbage " + UUID.randomUUID());
        assertThat(peer.post("/pins/recover?local=true").status()).isBetween(200, 204);
        assertThat(peer.delete("/pins/" + garbage).status()).isEqualTo(200);
        awaitNodePin(peer, garbage, false);

        peer.ctl("ipfs", "gc", "--local").expectSuccess();

        assertThat(node(peer, "cat?offline=true&arg=" + garbage).status()).isNotEqualTo(200);
        for (Map.Entry<String, String> copy : onlyCopies.get(peer).entrySet()) {
            assertThat(node(peer, "cat?offline=true&arg=" + copy.getKey()).body())
                    .as(peer::log)
                    .isEqualTo(copy.getValue());
        }
    }

    private void awaitNodePin(TestPeer peer, String cid, boolean pinned) {
        Await.until(
                cid + (pinned ? " is pinned" : " is unpinned") + " on the node of " + peer.name(),
                RaftPeers.LIMIT,
                () -> node(peer, "pin/ls?type=recursive").body().contains(cid) == pinned ? "" : "not yet",
                peer::log);
    }

    private Rest.Answer node(TestPeer peer, String command) throws IOException, InterruptedException {
        return Rest.send("POST", nodePorts.get(peer), "/api/v0/" + command);
    }
}
