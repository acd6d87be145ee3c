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
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/**
 * A pin set that is emptied or replaced without an unpin leaves the content on the IPFS node. Each peer has another tracker.
 * {@link RaftRunbooksTest} checks the same under Raft.
 */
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
    @LongTest
    void aResyncFromNothingAndDisasterRecoveryUnderCrdtKeepTheOnlyCopies() throws Exception {
        startCrdtCluster();

        map.stop();
        map.service("state", "cleanup", "-f").expectSuccess();
        map.start();
        onlyCopies.assertPinnedAndKept();

        recoverFromDisaster();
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
        stateless = peer("stateless", json -> {});
        map = peer("map", json -> json.putObject("pin_tracker").putObject("maptracker"));
        TestCluster.of(both());
        for (TestPeer peer : both()) {
            peer.start();
            onlyCopies.add(peer);
        }
        onlyCopies.assertPinnedAndKept();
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
}
