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
package org.pinion.itests.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** What the number of Raft members costs: the start of a single one beside CRDT, and pins at the leader of a new cluster. */
record RaftMembersBench(Path folder, Table table) {
    private static final int STARTS = 3;

    void run() throws IOException, InterruptedException {
        starts();
        try (PinClient client = new PinClient()) {
            for (int members : List.of(3, 5, 9)) {
                pins(client, members);
            }
        }
    }

    private void starts() {
        try (TestPeer raft = RaftCluster.newPeer(Program.distribution(), folder, "raft");
                TestPeer crdt =
                        new TestPeer("crdt", folder.resolve("crdt")).initUnhurried(TestCluster.SECRET, json -> {})) {
            List<Double> ofRaft = new ArrayList<>();
            List<Double> ofCrdt = new ArrayList<>();
            for (int round = 0; round < STARTS; round++) {
                ofCrdt.add(secondsToStart(crdt));
                ofRaft.add(secondsToStart(raft));
            }
            table.row("one member is ready under CRDT", "s", Bench.median(ofCrdt));
            table.row("    under Raft", "s", Bench.median(ofRaft));
        }
    }

    private static double secondsToStart(TestPeer peer) {
        long start = System.nanoTime();
        peer.start();
        double seconds = (System.nanoTime() - start) / 1e9;
        peer.stop();
        return seconds;
    }

    private void pins(PinClient client, int members) throws IOException, InterruptedException {
        try (RaftCluster cluster = new RaftCluster(folder.resolve("of-" + members))) {
            cluster.startPinion(Program.distribution(), members, json -> {});
            int leader = cluster.leader().apiPort();
            client.perSecond(leader, 32, 1_000, true);
            for (int clients : List.of(1, 32)) {
                CompareTurns.pins(
                                client,
                                members + " members",
                                leader,
                                clients,
                                clients == 1 ? 200 : 2_000,
                                cluster.peers())
                        .forEach(figure -> table.row(figure.work(), figure.unit(), figure.value()));
            }
        }
    }
}
