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
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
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
import org.pinion.itests.testkit.Folders;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.ManualSection;
import org.pinion.itests.testkit.PeerReset;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.TestTrash;

/**
 * A Raft cluster is created, loses its leader and its quorum, changes to CRDT and back, and is rebuilt, by the runbooks as they stand in
 * the manual. The cases run in order, and later ones need the earlier ones.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@LongTest
class RaftRunbooksTest {
    private static final ManualSection CHANGE_CONSENSUS =
            ManualSection.of("operate/upgrades.md", "Change the consensus of stopped peers");

    /** The CIDs of the content that was added to all members. */
    private final List<String> added = new ArrayList<>();

    private final OnlyCopies onlyCopies = new OnlyCopies();
    private Path folder;
    private TestPeer a;
    private TestPeer b;
    private TestPeer c;

    /** The members. */
    private List<TestPeer> peers;

    private NodeContent first;
    private String settingsOfTheRemoved;
    private Set<String> pinsBeforeTheRebuild;

    @BeforeAll
    void createARaftCluster(@TempDir Path temporary) throws IOException {
        folder = temporary;
        a = new TestPeer("A", folder.resolve("A"));
        b = new TestPeer("B", folder.resolve("B"));
        c = new TestPeer("C", folder.resolve("C"));
        peers = List.of(a, b, c);

        List<String> outputs = new Runbook(peers)
                .with("SECRET", TestCluster.SECRET)
                .run("operate/peers-and-disks.md", "Create a Raft cluster");

        assertThat(outputs.get(outputs.size() - 1)).contains(a.id(), b.id(), c.id());
        // Each tracker has to keep its content when its pin set is replaced.
        b.changeConfiguration(json -> json.putObject("pin_tracker").putObject("maptracker"));
        peers.forEach(
                peer -> peer.reconfigure(json -> json.withObject("/cluster").put("peer_watch_interval", "1s")));
        first = add(b, "added to the new cluster");
        first.awaitOn(peers);
    }

    @AfterAll
    void stopPeers() {
        List.of(a, b, c).forEach(TestPeer::close);
    }

    @Test
    @Order(1)
    void theApiIsServedOnTheClusterPortToClientsWithTheSecretAndAToken() {
        String[] request = {"--host", b.clusterAddress(), "--secret", TestCluster.SECRET, "id"};

        assertThat(Program.ours(Map.of(), folder, "ipfs-cluster-ctl", request).out())
                .contains("Code: 401");
        assertThat(Program.ours(Map.of("CLUSTER_TOKEN", b.token()), folder, "ipfs-cluster-ctl", request)
                        .expectSuccess())
                .contains(b.id());
    }

    @Test
    @Order(2)
    void theQuorumHoldsThroughARotationOfTheSecret() throws IOException {
        RaftPeers raft = new RaftPeers(peers);
        TestPeer leader = raft.leader(a);
        TestPeer follower = raft.besides(leader);
        Keyrings.awaitReports(follower, 3);

        for (String step : List.of("create", "switch", "rm")) {
            follower.ctl("secrets", step).expectSuccess();
            add(follower, "after secret " + step);
        }

        assertThat(Keyrings.stored(leader).path("secret").asText()).hasSize(64).isNotEqualTo(TestCluster.SECRET);
    }

    @Test
    @Order(3)
    void aKilledLeaderThatLostItsLogJoinsAgainWithTheNewSecret() throws IOException {
        RaftPeers raft = new RaftPeers(peers);
        TestPeer leader = raft.leader(a);
        TestPeer follower = raft.besides(leader);
        leader.kill();
        NodeContent missed = add(follower, "after the leader was lost");
        missed.awaitOn(List.of(follower, raft.besides(leader, follower)));

        // The others still take it for a member that has what it once acknowledged.
        Folders.delete(leader.folder().resolve("raft"));
        leader.start("--new-store");

        missed.awaitOn(peers);
        awaitMembers(leader, 3);
        add(leader, "after the restart");
        assertThat(RaftPeers.pins(leader)).containsExactlyInAnyOrderElementsOf(added);
    }

    @Test
    @Order(4)
    void aMemberChangesToMvstoreAndKeepsItsOnlyCopy() throws Exception {
        ManualSection change = ManualSection.of("operate/upgrades.md", "Change the datastore");
        OnlyCopies only = new OnlyCopies();
        String cid = only.add(c);
        assertThat(c.stop()).isZero();

        Runbook.replaceSection(c, change.block(0));
        new Runbook(peers).run(change.block(1));

        only.assertSurviveGc(c);
        c.ctl("pin", "rm", cid).expectSuccess();

        assertThat(c.folder().resolve("pinion/data/mvstore/pinion.mv")).exists();
        first.awaitOn(peers);
        add(c, "added on MVStore").awaitOn(peers);
    }

    @Test
    @Order(5)
    void aRemovedMemberEndsErasesItsSecretsAndSetsItsStateAside() throws IOException {
        settingsOfTheRemoved = Files.readString(c.folder().resolve("service.json"));
        ManualSection removal = ManualSection.of("operate/peers-and-disks.md", "Remove a peer");

        new Runbook(List.of(b, c)).run(removal.block(0));

        peers = List.of(a, b);
        assertThat(c.awaitEnd()).isZero();
        assertThat(Stream.of(
                        "raft",
                        "raft-member",
                        "service.json",
                        "service.json.old.0",
                        "operator.token",
                        "pinion/removed"))
                .noneMatch(name -> Files.exists(c.folder().resolve(name)));
        assertThat(c.folder().resolve("raft.old.0/pins")).exists();
        awaitMembers(a, 2);
        assertThat(a.ctl("pin", "ls").expectSuccess()).contains(added);
    }

    @Test
    @Order(6)
    void theOnlySurvivorGoesOnAndTheLostMemberJoinsItAsANewOne() throws IOException {
        assertThat(a.ctl("health", "cluster").out()).contains("Two Raft members tolerate no failure");
        b.kill();
        Await.until(
                "no leader",
                Duration.ofMinutes(1),
                () -> a.ctl("health", "raft").out().contains("no leader") ? "" : "it leads",
                a::log);
        assertThat(a.ctl("peers", "recover").out()).contains("nothing was changed", "--force");

        new Runbook(peers).run("operate/recovery.md", "Raft: the quorum is lost for good");

        add(a, "added at the survivor").awaitOn(List.of(a));
        a.ctl("peers", "trust", b.id()).expectSuccess();
        b.start("--bootstrap", a.clusterAddress());
        first.awaitOn(peers);
        add(b, "added with a new quorum").awaitOn(peers);
    }

    @Test
    @Order(7)
    void theClusterChangesToCrdtAndKeepsItsOnlyCopies() throws Exception {
        onlyCopies.add(b);
        onlyCopies.add(a);
        NodeContent last = add(a, "the last write under Raft");
        last.awaitOn(peers);
        stopMembers();

        Runbook runbook = new Runbook(peers);
        runbook.run(CHANGE_CONSENSUS.block(0));
        for (String section : List.of("\"consensus\": { \"crdt\"", "\"datastore\"")) {
            peers.forEach(peer -> Runbook.replaceSection(peer, CHANGE_CONSENSUS.inlineCode(section)));
        }
        runbook.run(CHANGE_CONSENSUS.block(2));

        last.awaitOn(peers);
        onlyCopies.assertPinnedAndKept();
        add(b, "added under CRDT").awaitOn(peers);
    }

    @Test
    @Order(8)
    void recordsReplicateUnderCrdt() {
        writeRecord(b, "first");

        awaitRecord(a, "first");
        assertThat(a.ctl("records", "ls", "notes").expectSuccess()).containsPattern("first .* hello");
    }

    @Test
    @Order(9)
    void theClusterChangesBackToRaftAndKeepsItsContentAndOnlyCopies() throws Exception {
        // A exports, so it must have seen B's last unpin.
        Await.until(
                "A is up to date",
                RaftPeers.LIMIT,
                () -> RaftPeers.pins(a).equals(RaftPeers.pins(b)) ? "" : "not yet",
                a::log);
        stopMembers();
        assertThat(a.service("state", "crdt", "info").expectSuccess()).contains("Number of heads");

        Runbook runbook = new Runbook(peers);
        runbook.run(CHANGE_CONSENSUS.block(0));
        peers.forEach(peer -> Runbook.replaceSection(peer, CHANGE_CONSENSUS.block(1)));
        runbook.run(CHANGE_CONSENSUS.block(2));

        assertThat(b.ctl("--enc=table", "peers", "ls").expectSuccess()).contains(a.name() + " (leader)");
        JsonNode quorum = b.ctlJson("health", "raft");
        assertThat(quorum.path("leader").asText()).isEqualTo(a.id());
        assertThat(quorum.path("members"))
                .hasSize(2)
                .allSatisfy(member -> assertThat(member.path("error").asText()).isEmpty());
        first.awaitOn(peers);
        onlyCopies.assertPinnedAndKept();
        add(b, "added under Raft").awaitOn(peers);
    }

    @Test
    @Order(10)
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
    @Order(11)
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
    @Order(12)
    void anOfflineImportSetsTheStateAsideOnlyIfItSucceeds() throws IOException {
        TestPeer offline = new TestPeer("offline", folder.resolve("offline"));
        Path file = Files.writeString(folder.resolve("other.jsonl"), "no pin\n");

        assertThat(offline.service("state", "import", "-f", file.toString()).exitCode())
                .isEqualTo(1);
        assertThat(offline.folder().resolve("raft.old.0")).doesNotExist();

        offline.service("state", "import", "-f", Files.writeString(file, "").toString())
                .expectSuccess();
        assertThat(offline.folder().resolve("raft.old.0/pins")).exists();
    }

    @Test
    @Order(13)
    void disasterRecoveryKeepsTheOnlyCopies() throws Exception {
        // A exports, and its own write comes last, so it has applied both.
        onlyCopies.add(b);
        onlyCopies.add(a);
        pinsBeforeTheRebuild = RaftPeers.pins(a);
        stopMembers();

        ManualSection rebuild = ManualSection.of("operate/recovery.md", "Rebuild the cluster from one pin set");
        // --leave is for the next case.
        new Runbook(peers).run(rebuild.block(0).replace("--bootstrap", "--leave --bootstrap"));

        onlyCopies.assertPinnedAndKept();
        assertThat(b.folder().resolve("raft.old.0/pins")).exists();
    }

    @Test
    @Order(14)
    void aMemberStartedWithLeaveMovesItsPinsAndLeavesWhenItStops() throws Exception {
        String text = IntStream.range(0, 500_000).mapToObj("%10d"::formatted).collect(Collectors.joining());
        NodeContent only = NodeContent.add(b, text, "--rmin", "1", "--rmax", "1", "--allocations", b.id());
        assertThat(only.isStoredOn(a)).isFalse();

        assertThat(b.stop()).isZero();

        TestTrash.empty(a);
        a.ctl("ipfs", "gc", "--local").expectSuccess();
        assertThat(only.isStoredOn(a)).as(b::log).isTrue();
        awaitMembers(a, 1);
        assertThat(a.get("/health/raft").body()).doesNotContain(b.id());
        add(a, "alone").awaitOn(List.of(a));
    }

    @Test
    @Order(15)
    void aRemovedMemberStartsWithoutPinsAndKeepsItsContent() throws Exception {
        Files.writeString(c.folder().resolve("service.json"), settingsOfTheRemoved);
        Runbook.replaceSection(c, CHANGE_CONSENSUS.block(1));
        c.with("CLUSTER_CLOSEDUNTILJOINED", "false").start();
        peers = List.of(a, c);

        assertThat(RaftPeers.pins(c)).isEmpty();
        OnlyCopies kept = new OnlyCopies();
        kept.expect(c, first);
        kept.assertSurviveGc(c);
    }

    @Test
    @Order(16)
    void anEarlierPinSetComesBackAndAJoiningPeerGivesUpItsOwnButNoContent() throws Exception {
        OnlyCopies later = new OnlyCopies();
        later.add(a);
        later.add(c);
        stopMembers();

        new Runbook(peers).run("operate/backup.md", "Earlier pin sets under Raft");
        c.start("--bootstrap", a.clusterAddress());

        for (TestPeer peer : peers) {
            assertThat(RaftPeers.pins(peer)).isEqualTo(pinsBeforeTheRebuild);
        }
        for (TestPeer peer : peers) {
            later.assertSurviveGc(peer);
        }
    }

    @Test
    @Order(17)
    void aPeerStartsWithoutPinsAfterACleanupAndAnEmptyImportAndKeepsItsContent() throws Exception {
        OnlyCopies kept = new OnlyCopies();
        kept.add(a);
        stopMembers();

        assertThat(a.service("state", "cleanup", "-f").err()).contains("raft.old.0");
        a.service("state", "import", "-f", folder.resolve("empty.jsonl").toString())
                .expectSuccess();
        peers = List.of(a.start());

        assertThat(RaftPeers.pins(a)).isEmpty();
        kept.assertSurviveGc(a);
    }

    @Test
    @Order(18)
    void aCopyOfARunningPeerIsTheWholePinSet() throws IOException {
        PeerReset.removeContent(peers);

        SavedStateScenario.checkUnderRaft(a);
    }

    private void stopMembers() {
        peers.forEach(peer -> assertThat(peer.stop()).isZero());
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
                        + " curl -fsS --oauth2-bearer $(cat operator.token) --data-binary @- http://127.0.0.1:"
                        + peer.apiPort() + "/records/import")
                .expectSuccess();
    }

    private static void awaitRecord(TestPeer peer, String key) {
        Await.until(
                "the record arrives",
                Duration.ofSeconds(30),
                () -> peer.get("/records/export").body().contains("\"" + key + "\"") ? "" : "not yet",
                peer::log);
    }

    private static void awaitMembers(TestPeer asked, int count) {
        Await.until(
                count + " members",
                RaftPeers.LIMIT,
                () -> {
                    int members = asked.ctlJsonObjects("peers", "ls").size();
                    return members == count ? "" : "there are " + members;
                },
                asked::log);
    }
}
