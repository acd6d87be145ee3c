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

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.ManualSection;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** Three peers under raft, each a process of its own: joining, losing the leader, leaving, and other consensuses before and after. */
@Extended
class RaftTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    Path folder;

    /** The change, the replacement of a member and the removal are the runbooks of the manual. */
    @Test
    void peersOfAnotherConsensusChangeToRaftWithTheirContentThenJoinAndLeave() throws Exception {
        try (TestCluster cluster =
                TestCluster.of(3, folder, RaftTest::configure).start()) {
            String first = changeToRaft(cluster.peers());
            TestPeer a = cluster.peer(0);
            TestPeer b = cluster.peer(1);
            TestPeer c = cluster.peer(2);
            assertThat(c.ctl("--enc=table", "peers", "ls").expectSuccess()).contains(a.name() + " (leader)");
            JsonNode quorum = b.ctlJson("health", "raft");
            assertThat(quorum.path("leader").asText()).isEqualTo(a.id());
            assertThat(quorum.path("members"))
                    .hasSize(3)
                    .allSatisfy(
                            member -> assertThat(member.path("error").asText()).isEmpty());
            onTheClustersPort(b);

            a.kill();
            String second = add(b, "after the leader was lost");
            awaitPinned(c, second, 2);
            // the others still take it for a member that has what it once acknowledged
            remove(a.folder().resolve("raft"));
            new Runbook(List.of(b, a)).run("operate/recovery.md", "The datastore is gone");
            awaitPinned(a, second, 3);
            new NodeContent(second, "after the leader was lost").awaitOn(List.of(a));
            awaitMembers(a, 3);

            ManualSection removal = ManualSection.of("operate/peers-and-disks.md", "Remove a peer");
            new Runbook(List.of(b, c)).run(removal.block(0));
            assertThat(c.awaitEnd()).isZero();
            assertThat(c.folder().resolve("raft")).doesNotExist();
            assertThat(c.folder().resolve("raft.old.0/pins")).exists();
            awaitMembers(a, 2);
            assertThat(a.ctl("pin", "ls").expectSuccess()).contains(first, second);

            assertThat(b.stop()).isZero(); // it was told to leave then
            awaitMembers(a, 1);
            awaitPinned(a, add(a, "alone"), 1);
        }
    }

    /** The API is there, too, for whoever has the secret. */
    private void onTheClustersPort(TestPeer peer) {
        String[] question = {"--host", peer.clusterAddress(), "--secret", TestCluster.SECRET, "id"};
        assertThat(Program.ours(Map.of(), folder, "ipfs-cluster-ctl", question).expectSuccess())
                .contains(peer.id());
    }

    private static void configure(ObjectNode json) {
        NodeContent.enableReading(json);
        json.withObject("/cluster").put("peer_watch_interval", "1s");
    }

    /** Returns the CID of a pin that was made afterwards. */
    private static String changeToRaft(List<TestPeer> peers) throws Exception {
        TestPeer a = peers.get(0);
        TestPeer c = peers.get(2);
        NodeContent everywhere = NodeContent.add(a, "content of all");
        everywhere.awaitOn(peers);
        NodeContent only = NodeContent.add(a, "only on C", "--rmin", "1", "--rmax", "1", "--allocations", c.id());
        only.awaitOn(List.of(c));
        peers.forEach(peer -> assertThat(peer.stop()).isZero());
        ManualSection change = ManualSection.of("operate/upgrades.md", "Change the consensus");
        Runbook runbook = new Runbook(peers);

        runbook.run(change.block(0));
        peers.forEach(peer -> Runbook.replaceSection(peer, change.block(1)));
        // With --leave, B later leaves the cluster when it stops.
        runbook.run(change.block(2).replace("--bootstrap", "--leave --bootstrap"));

        everywhere.awaitOn(peers);
        only.awaitOn(List.of(c));
        NodeContent after = NodeContent.add(peers.get(1), "added under Raft");
        after.awaitOn(peers);
        return after.cid();
    }

    private static void remove(Path old) throws IOException {
        try (Stream<Path> files = Files.walk(old)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private String add(TestPeer peer, String text) throws IOException {
        Path file = Files.writeString(folder.resolve("content.txt"), text);
        return peer.ctl("add", "-Q", file.toString()).expectSuccess().strip();
    }

    private static void awaitPinned(TestPeer asked, String cid, int count) {
        Await.until(
                cid + " is pinned on " + count,
                LIMIT,
                () -> {
                    String status = asked.get("/pins/" + cid).body();
                    return status.split("\"status\":\"pinned\"", -1).length == count + 1 ? "" : status;
                },
                asked::log);
    }

    private static void awaitMembers(TestPeer asked, int count) {
        Await.until(
                count + " members",
                LIMIT,
                () -> {
                    int members = asked.ctlJsonObjects("peers", "ls").size();
                    return members == count ? "" : "there are " + members;
                },
                asked::log);
    }
}
