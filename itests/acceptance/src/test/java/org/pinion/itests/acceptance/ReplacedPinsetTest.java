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
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/**
 * A pin set that is emptied or replaced without an unpin leaves the content on the IPFS node. Each peer has another tracker.
 * {@link RaftTest} checks the same for the change to Raft and for disaster recovery under Raft.
 */
@Extended
class ReplacedPinsetTest {

    @TempDir
    Path folder;

    private final List<TestPeer> peers = new ArrayList<>();
    private final OnlyCopies onlyCopies = new OnlyCopies();

    private TestPeer stateless;
    private TestPeer map;

    @AfterEach
    void stopPeers() {
        peers.forEach(TestPeer::close);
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
        onlyCopies.assertPinnedAndKept();

        recoverFromDisaster();
    }

    @Test
    void cleanupImportJoiningAndRemovalUnderRaftLeaveTheNodesPins() throws Exception {
        makePeers(RaftPeers::underRaft);
        startBoth();
        String saved = onlyCopies.add(stateless);
        onlyCopies.add(map);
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
            onlyCopies.assertSurviveGc(peer);
            onlyCopies.add(peer);
            peer.stop();
        }

        // one gets its first pin set back in the place of the second, and the other joins it with a pin of its own
        new Runbook(both()).run("operate/backup.md", "Earlier pin sets under Raft");
        map.start("--bootstrap", stateless.clusterAddress());
        for (TestPeer peer : both()) {
            assertThat(RaftPeers.pins(peer)).containsExactly(saved);
            onlyCopies.assertSurviveGc(peer);
        }

        NodeContent everywhere = NodeContent.add(stateless, "on both peers");
        both().forEach(peer -> OnlyCopies.awaitNodePin(peer, everywhere.cid(), true));
        onlyCopies.expect(map, everywhere);
        stateless.ctl("peers", "rm", map.id()).expectSuccess();
        assertThat(map.awaitEnd()).isZero();
        map.start();
        assertThat(RaftPeers.pins(map)).isEmpty();
        onlyCopies.assertSurviveGc(map);
    }

    private void recoverFromDisaster() throws Exception {
        stopBoth();
        new Runbook(both()).run("operate/recovery.md", "Rebuild the cluster from one pin set");
        onlyCopies.assertPinnedAndKept();
    }

    private void stopBoth() {
        both().forEach(peer -> assertThat(peer.stop()).isZero());
    }

    private void startCrdtCluster() throws Exception {
        makePeers(json -> {});
        TestCluster.of(both());
        for (TestPeer peer : both()) {
            peer.start();
            onlyCopies.add(peer);
        }
        onlyCopies.assertPinnedAndKept();
    }

    private void makePeers(Consumer<ObjectNode> consensus) {
        stateless = peer("stateless", consensus);
        map = peer(
                "map", consensus.andThen(json -> json.putObject("pin_tracker").putObject("maptracker")));
    }

    private TestPeer peer(String name, Consumer<ObjectNode> change) {
        TestPeer peer = new TestPeer(name, folder.resolve(name))
                .init(TestCluster.SECRET, change.andThen(NodeContent::enableReading));
        peers.add(peer);
        return peer;
    }

    private List<TestPeer> both() {
        return List.of(stateless, map);
    }

    private void startBoth() {
        both().forEach(TestPeer::startWithoutWaiting);
        both().forEach(peer -> RaftPeers.awaitReady(peer, RaftPeers.LIMIT));
    }
}
