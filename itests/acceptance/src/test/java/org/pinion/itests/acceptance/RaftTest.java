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
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.ManualSection;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/**
 * A CRDT cluster changes to Raft, loses its leader, shrinks and is rebuilt, by the runbooks of the manual. The cases run in order on
 * one cluster, and each needs those before it.
 */
@Extended
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RaftTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private Path folder;
    private TestCluster cluster;
    private List<TestPeer> peers;
    private TestPeer a;
    private TestPeer b;
    private TestPeer c;

    /** The CIDs of the content that was added to all peers under Raft. */
    private final List<String> added = new ArrayList<>();

    @BeforeAll
    void startACrdtCluster(@TempDir Path temporary) {
        folder = temporary;
        cluster = TestCluster.of(3, folder, json -> {
            NodeContent.enableReading(json);
            json.withObject("/cluster").put("peer_watch_interval", "1s");
        });
        peers = cluster.peers();
        a = cluster.peer(0);
        b = cluster.peer(1);
        c = cluster.peer(2);
        // Each tracker has to keep its content when its pin set is replaced.
        b.changeConfiguration(json -> json.putObject("pin_tracker").putObject("maptracker"));
        cluster.start();
    }

    @AfterAll
    void stopPeers() {
        cluster.close();
    }

    @Test
    @Order(1)
    void recordsReplicateUnderCrdt() {
        writeRecord(b, "first");

        awaitRecord(a, "first");
        assertThat(a.ctl("records", "ls", "notes").expectSuccess()).containsPattern("first .* hello");
    }

    @Test
    @Order(2)
    void theClusterChangesToRaftAndKeepsItsContentAndOnlyCopies() throws Exception {
        NodeContent everywhere = NodeContent.add(a, "content of all");
        everywhere.awaitOn(peers);
        OnlyCopies onlyCopies = new OnlyCopies();
        for (TestPeer peer : peers) {
            onlyCopies.add(peer);
        }
        onlyCopies.assertPinnedAndKept();
        // A exports, so it must have seen the last unpin.
        Await.until("A is up to date", LIMIT, () -> RaftPeers.pins(a).size() == 4 ? "" : "not yet", a::log);
        peers.forEach(peer -> assertThat(peer.stop()).isZero());
        ManualSection change = ManualSection.of("operate/upgrades.md", "Change the consensus");
        Runbook runbook = new Runbook(peers);

        runbook.run(change.block(0));
        peers.forEach(peer -> Runbook.replaceSection(peer, change.block(1)));
        runbook.run(change.block(2));

        assertThat(c.ctl("--enc=table", "peers", "ls").expectSuccess()).contains(a.name() + " (leader)");
        JsonNode quorum = b.ctlJson("health", "raft");
        assertThat(quorum.path("leader").asText()).isEqualTo(a.id());
        assertThat(quorum.path("members"))
                .hasSize(3)
                .allSatisfy(member -> assertThat(member.path("error").asText()).isEmpty());
        everywhere.awaitOn(peers);
        onlyCopies.assertPinnedAndKept();
        add(b, "added under Raft").awaitOn(peers);
    }

    @Test
    @Order(3)
    void recordsSurviveTheChangeOfConsensusAndReplicateUnderRaft() throws IOException {
        assertThat(Files.getPosixFilePermissions(a.folder().resolve("pins.jsonl.records")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        awaitRecord(b, "first");
        writeRecord(b, "second");
        awaitRecord(a, "second");
        assertThat(a.ctl("records", "tables").expectSuccess()).containsPattern("notes +2 ");

        String export = folder.resolve("pins.jsonl").toString();
        b.ctl("state", "export", "--file", export).expectSuccess();
        Path records = Path.of(export + ".records");
        Files.writeString(records, Files.readString(records).replace("second", "third"));
        assertThat(a.ctl("state", "import", "--with-records", export).err())
                .contains("cluster records added: 1, changed: 0, removed: 0, unchanged: ");
    }

    @Test
    @Order(4)
    void recordsAreImportedAndExportedWithAnEmptyPinSet() throws IOException {
        TestPeer offline =
                new TestPeer("offline", folder.resolve("offline")).init(TestCluster.SECRET, TestPeer::useRaft);
        Path empty = Files.createFile(folder.resolve("empty.jsonl"));
        Files.copy(a.folder().resolve("pins.jsonl.records"), Path.of(empty + ".records"));
        Path export = folder.resolve("again.jsonl");

        assertThat(offline.service("state", "import", "-f", empty.toString()).err())
                .containsPattern("imported [1-9]\\d* cluster records");
        offline.service("state", "export", "-f", export.toString()).expectSuccess();

        assertThat(export).isEmptyFile();
        assertThat(Path.of(export + ".records")).content().contains("\"first\"");
    }

    @Test
    @Order(5)
    void theApiIsServedOnTheClusterPortToClientsWithTheSecret() {
        String[] request = {"--host", b.clusterAddress(), "--secret", TestCluster.SECRET, "id"};

        assertThat(Program.ours(Map.of(), folder, "ipfs-cluster-ctl", request).expectSuccess())
                .contains(b.id());
    }

    @Test
    @Order(6)
    void theQuorumHoldsThroughARotationOfTheSecret() throws IOException {
        RaftPeers raft = new RaftPeers(peers);
        TestPeer leader = raft.leader(a);
        TestPeer follower = raft.besides(leader);
        Keyrings.awaitReports(follower, 3);

        for (String step : List.of("add", "switch", "remove")) {
            follower.ctl("secret", step).expectSuccess();
            add(follower, "after secret " + step);
        }

        assertThat(Keyrings.stored(leader).path("secret").asText()).hasSize(64).isNotEqualTo(TestCluster.SECRET);
    }

    @Test
    @Order(7)
    void aKilledLeaderThatLostItsLogJoinsAgainWithTheNewSecret() throws IOException {
        RaftPeers raft = new RaftPeers(peers);
        TestPeer leader = raft.leader(a);
        TestPeer follower = raft.besides(leader);

        leader.kill();
        NodeContent missed = add(follower, "after the leader was lost");
        cluster.awaitStatus(raft.besides(leader, follower), missed.cid(), "pinned", 2);
        // the others still take it for a member that has what it once acknowledged
        remove(leader.folder().resolve("raft"));
        new Runbook(List.of(follower, leader)).run("operate/recovery.md", "The datastore is gone");

        cluster.awaitStatus(leader, missed.cid(), "pinned", 3);
        missed.awaitOn(List.of(leader));
        awaitMembers(leader, 3);
        add(leader, "after the restart");
        assertThat(RaftPeers.pins(leader)).containsAll(added).hasSize(4 + added.size());
    }

    @Test
    @Order(8)
    void aRemovedMemberEndsAndSetsItsStateAside() {
        ManualSection removal = ManualSection.of("operate/peers-and-disks.md", "Remove a peer");

        new Runbook(List.of(b, c)).run(removal.block(0));

        assertThat(c.awaitEnd()).isZero();
        assertThat(c.folder().resolve("raft")).doesNotExist();
        assertThat(c.folder().resolve("raft.old.0/pins")).exists();
        awaitMembers(a, 2);
        assertThat(a.ctl("pin", "ls").expectSuccess()).contains(added);
    }

    @Test
    @Order(9)
    void disasterRecoveryKeepsTheOnlyCopies() throws Exception {
        List<TestPeer> members = List.of(a, b);
        OnlyCopies onlyCopies = new OnlyCopies();
        // A exports, and its own write comes last, so it has applied both.
        onlyCopies.add(b);
        onlyCopies.add(a);
        members.forEach(peer -> assertThat(peer.stop()).isZero());
        ManualSection rebuild = ManualSection.of("operate/recovery.md", "Rebuild the cluster from one pin set");

        // --leave is for the next case.
        new Runbook(members).run(rebuild.block(0).replace("--bootstrap", "--leave --bootstrap"));

        onlyCopies.assertPinnedAndKept();
        assertThat(b.folder().resolve("raft.old.1/pins")).exists();
    }

    @Test
    @Order(10)
    void aMemberStartedWithLeaveLeavesWhenItStops() throws IOException {
        assertThat(b.stop()).isZero();

        awaitMembers(a, 1);
        cluster.awaitStatus(a, add(a, "alone").cid(), "pinned", 1);
    }

    private NodeContent add(TestPeer peer, String text) throws IOException {
        NodeContent content = NodeContent.add(peer, text);
        added.add(content.cid());
        return content;
    }

    private static void writeRecord(TestPeer peer, String key) {
        Await.until(
                "the peer can write records",
                Duration.ofSeconds(30),
                () -> peer.get("/records").body().contains("\"writable\":true") ? "" : "not yet",
                peer::log);
        peer.bash("echo '{\"table\":\"notes\",\"key\":\"" + key + "\",\"value\":\"aGVsbG8=\"}' |"
                        + " curl -fsS --data-binary @- http://127.0.0.1:" + peer.apiPort() + "/records/import")
                .expectSuccess();
    }

    private static void awaitRecord(TestPeer peer, String key) {
        Await.until(
                "the record arrives",
                Duration.ofSeconds(30),
                () -> peer.get("/records/export").body().contains("\"" + key + "\"") ? "" : "not yet",
                peer::log);
    }

    private static void remove(Path old) throws IOException {
        try (Stream<Path> files = Files.walk(old)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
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
