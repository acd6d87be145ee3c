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
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** Three peers under raft, each a process of its own: joining, losing the leader, leaving, and other consensuses before and after. */
class RaftTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    Path folder;

    /** The change as docs/concepts/consensus.md says. */
    @Test
    void peersOfAnotherConsensusChangeToRaftWithTheirContentThenJoinAndLeave() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, folder, json -> {}).start()) {
            String first = pinsAndContentOutlive(cluster, true);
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
            a.start("--bootstrap", b.clusterAddress());
            awaitPinned(a, second, 3);
            awaitMembers(a, 3);

            b.ctl("peers", "rm", c.id()).expectSuccess();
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

    /** As docs/concepts/consensus.md says. */
    @Test
    @EnabledIfSystemProperty(
            named = "pinion.long",
            matches = "true",
            disabledReason = "the other way is the same: ./pinion test --long")
    void pinsAndContentOutliveAChangeToCrdt() throws Exception {
        try (RaftPeers peers = RaftPeers.of(3, folder, json -> {}).start()) {
            pinsAndContentOutlive(TestCluster.of(peers.all()), false);
        }
    }

    /** Gives the last pin. */
    private String pinsAndContentOutlive(TestCluster cluster, boolean toRaft) throws Exception {
        TestPeer a = cluster.peer(0);
        TestPeer b = cluster.peer(1);
        TestPeer c = cluster.peer(2);
        String everywhere = add(a, "content of all");
        awaitPinned(a, everywhere, 3);
        Path file = Files.writeString(
                folder.resolve("alone.txt"), "content that only c has, so that nobody can give it to c");
        String onlyHere = a.ctl("add", "-Q", "--rmin", "1", "--rmax", "1", "--allocations", c.id(), file.toString())
                .expectSuccess()
                .strip();
        awaitPinned(c, onlyHere, 1);
        cluster.peers().forEach(peer -> assertThat(peer.stop()).isZero());

        String pins = folder.resolve("pins.json").toString();
        a.service("state", "export", "-f", pins).expectSuccess();
        cluster.peers().forEach(peer -> peer.changeConfiguration(toRaft ? RaftPeers::underRaft : RaftTest::underCrdt));
        a.service("state", "import", "-f", pins).expectSuccess();
        a.start();
        for (TestPeer other : List.of(b, c)) {
            other.service("state", "cleanup", "-f").expectSuccess();
            other.startWithoutWaiting(
                    toRaft ? new String[] {"--bootstrap", a.clusterAddress(), "--leave"} : new String[0]);
        }
        awaitPinned(b, everywhere, 3);
        awaitPinned(c, onlyHere, 1);
        String after = add(b, "agreed on in the new way");
        awaitPinned(a, after, 3);
        return after;
    }

    private static void underCrdt(ObjectNode json) {
        ObjectNode consensus = (ObjectNode) json.get("consensus");
        consensus.remove("raft");
        consensus.putObject("crdt").putArray("trusted_peers").add("*");
        json.putObject("datastore").putObject("rocksdb");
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
