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

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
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
import org.pinion.itests.testkit.DnsServer;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.ManualSection;
import org.pinion.itests.testkit.PeerReset;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestPeer;

/**
 * The pages of Start create a cluster with {@code --consensus crdt}, and the runbooks for CRDT then run on it, all as they stand in the manual. The cases run in
 * order, and later ones need the earlier ones.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@LongTest
class CrdtRunbooksTest {
    private static final String FIRST_CLUSTER = "start/three-machines.md";
    private static final int CHANGES = 1500;
    private static final int STAY = 5;

    private TestPeer a;
    private TestPeer b;
    private TestPeer c;
    private DnsServer dns;
    private List<TestPeer> peers;
    private Runbook runbook;
    private String secret;
    private NodeContent hello;

    @BeforeAll
    void createTheFirstCluster(@TempDir Path folder) throws IOException {
        a = new TestPeer("A", folder.resolve("A"));
        b = new TestPeer("B", folder.resolve("B"));
        c = new TestPeer("C", folder.resolve("C"));
        dns = new DnsServer(Files.createDirectory(folder.resolve("dns"))).ttl(Duration.ofSeconds(1));
        Stream.of(a, b).forEach(peer -> peer.with(DnsServer.VARIABLE, dns.address()));
        // C is added by its runbook later. FirstClusterTest invites two peers.
        peers = List.of(a, b);
        runbook = new Runbook(peers);

        runbook.run(ManualSection.of(FIRST_CLUSTER, "Start the first peer")
                .block(0)
                .replace("--private", "--private --consensus crdt"));
        secret = new ObjectMapper()
                .readTree(a.folder().resolve("service.json").toFile())
                .at("/cluster/secret")
                .asText();
        ManualSection invite = ManualSection.of(FIRST_CLUSTER, "Invite the others");
        List<String> steps = invite.block(0).lines().toList();
        await("A can invite", () -> a.get("/invitations").status() < 300 ? "" : "not yet");
        runbook.with("INVITATION", runbook.run(steps.get(0)).get(0).strip())
                .run(String.join("\n", steps.subList(1, steps.size())));
        await("A lists two peers that see each other", () -> {
            String listed = runbook.run(invite.block(1)).get(0);
            return listed.split("Sees 1 other peer", -1).length == 3 ? "" : listed;
        });

        hello = NodeContent.add(a, "Hello, cluster\n");
    }

    @AfterAll
    void stopPeers() {
        Stream.of(a, b, c).forEach(TestPeer::close);
        dns.close();
    }

    @Test
    @Order(1)
    void theInstalledProgramPrintsItsVersion() {
        String commands =
                ManualSection.of("start/install.md", "Build from source").block(1);

        assertThat(Program.script(RaftPeers.LIMIT, Map.of(), Path.of("..", ".."), commands)
                        .expectSuccess())
                .contains("+pinion");
    }

    @Test
    @Order(2)
    void theFirstFileIsPinnedOnAllPeers() {
        hello.awaitOn(peers);
        String status = runbook.run(FIRST_CLUSTER, "Add content").get(2);
        assertThat(status.split(": PINNED", -1)).as(status).hasSize(peers.size() + 1);
        assertThat(a.log())
                .contains(
                        ManualSection.of(FIRST_CLUSTER, "Start the first peer").inlineCode("** "));
    }

    @Test
    @Order(3)
    void theFirstCommandsOfTroubleshootingShowAHealthyCluster() {
        await("the cluster has no problem", () -> {
            String health = a.get("/health/cluster").body();
            return health.startsWith("{\"problems\":[]") ? "" : health;
        });

        List<String> outputs = runbook.run("operate/troubleshooting.md", "Troubleshooting");

        assertThat(outputs.get(0)).containsIgnoringCase("no problem");
        assertThat(outputs.get(1)).isEmpty();
        assertThat(outputs.get(2)).contains("crdt", "embedded");
    }

    @Test
    @Order(4)
    void contentIsPinnedListedAndUnpinnedAndABackupBringsItBack() throws Exception {
        NodeContent report = NodeContent.add(a, "a report");
        report.awaitOn(peers);
        runbook.run("operate/backup.md", "Export the pin set");

        List<String> pinning = runbook.with("CID", report.cid()).run("use/store.md", "Pin, list and unpin");
        assertThat(pinning.get(1)).contains(report.cid() + " | report |");
        assertThat(pinning.get(2)).contains(": PINNED");
        assertThat(pinning.get(3)).isEmpty();
        awaitUnpinned(report);

        assertThat(runbook.run("operate/backup.md", "Restore into a running cluster"))
                .satisfiesExactly(
                        dryRun -> assertThat(dryRun).startsWith("would be added: 1, changed: 0, removed: 0"),
                        restore -> assertThat(restore).startsWith("added: 1, changed: 0, removed: 0"),
                        download -> assertThat(download).isEmpty(),
                        upload -> assertThat(upload).contains("\"unchanged\":3"));
        report.awaitOn(peers);
    }

    @Test
    @Order(5)
    void garbageCollectionFreesAnUnpinnedFileOnAllPeersAndCompactionKeepsThePins() throws Exception {
        NodeContent garbage = NodeContent.add(a, "garbage");
        garbage.awaitOn(peers);

        runbook.with("CID", garbage.cid()).run("operate/space.md", "Garbage collection");

        for (TestPeer peer : peers) {
            assertThat(garbage.isStoredOn(peer)).as(peer.name()).isFalse();
        }
        assertThat(runbook.run("operate/space.md", "Compaction of the CRDT history"))
                .allSatisfy(output -> assertThat(output).hasLineCount(peers.size()));
        hello.awaitOn(peers);
    }

    @Test
    @Order(6)
    void aDnsLinkIsFollowed() throws Exception {
        assumeTrue(DnsServer.isInstalled(), "dnsmasq is not installed");
        peers.forEach(peer ->
                peer.reconfigure(json -> json.withObject("/names/publisher").put("min_poll_interval", "1s")));
        List<NodeContent> versions = new ArrayList<>();
        for (String text : List.of("old", "new")) {
            NodeContent version = NodeContent.add(a, text, "--no-pin");
            versions.add(version);
            dns.dnsLink("mirror.example.org", "/ipfs/" + version.cid()).start();
            b.ctl("follows", "add", "--keep", "1", "/ipns/mirror.example.org").expectSuccess();
            await(
                    version + " is current",
                    () -> b.ctl("follows", "ls").expectSuccess().contains(version.cid()) ? "" : "not yet");
        }

        awaitUnpinned(versions.get(0));
        a.ctl("follows", "rm", "/ipns/mirror.example.org").expectSuccess();
        awaitUnpinned(versions.get(1));
    }

    @Test
    @Order(7)
    void aRunningClusterForgetsALongHistoryAndNoPin() throws Exception {
        int before = (int) pinSet(b).lines().count();
        for (int i = 0; i < CHANGES; i++) {
            assertThat(b.post("/pins/" + inlineCid(i)).status()).isEqualTo(200);
            if (i >= STAY) {
                assertThat(b.delete("/pins/" + inlineCid(i)).status()).isEqualTo(200);
            }
        }
        String pins = pinSet(b);
        assertThat(pins).hasLineCount(before + STAY);
        awaitPinSet(peers, pins);

        assertThat(b.ctl("state", "compact", "--dry-run").expectSuccess())
                .matches("would prune: [12][0-9]{3} deltas, [0-9]+ tombstones, about [0-9]+ MiB\n");
        for (TestPeer peer : List.of(b, a)) {
            assertThat(peer.ctl("state", "compact").expectSuccess()).startsWith("pruned: ");
        }
        awaitPinSet(peers, pins);
    }

    @Test
    @Order(8)
    void aPeerIsAddedAfterTheCompactionAndUnpinsWhatWasPinnedBeforeIt() throws Exception {
        String pins = pinSet(b);
        // The rotation of the secret needs a peer whose secret is fixed by its environment.
        c.with("CLUSTER_SECRET", secret);

        new Runbook(List.of(a, c))
                .with("SECRET", secret)
                .run(ManualSection.of("operate/peers-and-disks.md", "Add a peer")
                        .block(0)
                        .replace("--private", "--private --consensus crdt"));

        hello.awaitOn(List.of(c));
        awaitPinSet(List.of(c), pins);
        assertThat(c.delete("/pins/" + inlineCid(0)).status()).isEqualTo(200);
        String left = pinSet(c);
        assertThat(left.lines().count()).isEqualTo(pins.lines().count() - 1);
        awaitPinSet(peers, left);
        peers = List.of(a, b, c);
        runbook = new Runbook(peers);
    }

    @Test
    @Order(9)
    void aPeerChangesToMvstoreAndFetchesItsContentAgain() throws Exception {
        ManualSection change = ManualSection.of("operate/upgrades.md", "Change the datastore");
        List<String> pins = b.get("/allocations").body().lines().sorted().toList();
        assertThat(b.stop()).isZero();
        // B wrote the history that was compacted, and can be verified only while it is stopped.
        assertThat(b.service("state", "verify").expectSuccess().lines()).contains("DAG of the CRDT: fine");
        Runbook onB = new Runbook(List.of(a, b));

        Runbook.replaceSection(b, change.block(0));
        onB.run(change.block(1));

        assertThat(b.folder().resolve("pinion/data/mvstore/pinion.mv")).exists();
        assertThat(b.get("/allocations").body().lines().sorted()).isEqualTo(pins);
        hello.awaitOn(peers);
        NodeContent.add(b, "added on MVStore").awaitOn(peers);
    }

    @Test
    @Order(10)
    void aPinIsRenamedAndAddedAgainWithoutLosingItsOptionsAndIsFoundBySearch() throws Exception {
        NodeContent site =
                NodeContent.add(a, "a site", "--metadata", "k=v", "--expire-in", "1h", "--rmin", "2", "--rmax", "2");
        ObjectMapper json = new ObjectMapper();
        ObjectNode expected =
                (ObjectNode) json.readTree(a.get("/allocations/" + site.cid()).body());
        expected.put("name", "report").put("expire_at", "0001-01-01T00:00:00Z");

        runbook.with("CID", site.cid()).run("use/store.md", "Change a pin");
        String curl = "curl -fsSi --oauth2-bearer $(cat operator.token)";
        String added = runbook.run(curl + " -F file=@content.txt 'http://127.0.0.1:9094/add?merge=true'")
                .get(0);

        assertThat(added).contains("X-Pinion-Already-Pinned: true", "\"already_pinned\":true");
        assertThat(json.readTree(a.get("/allocations/" + site.cid()).body())).isEqualTo(expected);
        assertThat(runbook.run(curl + " -X POST http://127.0.0.1:9094/pins/ipfs/CID?merge=true")
                        .get(0))
                .contains("X-Pinion-Already-Pinned: true");
        assertThat(a.get("/allocations?sort=created&reverse=true&limit=1&search=EPOR")
                        .body())
                .contains(site.cid());
        assertThat(a.get("/pins?sort=size&search=" + site.cid().substring(0, 12))
                        .body())
                .contains(site.cid())
                .hasLineCount(1);
        assertThat(a.get("/allocations?sort=name&after=" + site.cid() + "&after-value=zzz")
                        .status())
                .isEqualTo(204);
        assertThat(a.get("/allocations?sort=name&after=bafkqaaa").status()).isEqualTo(404);
        assertThat(a.get("/allocations?sort=colour").status()).isEqualTo(400);
        assertThat(a.post("/pins/" + site.cid() + "?clear=name").status()).isEqualTo(400);
    }

    @Test
    @Order(11)
    void peersStayTogetherThroughARotationOfTheSecretThatShutsOneOut() throws IOException {
        Keyrings.awaitReports(a, 3);
        String exclude = "--exclude=" + c.id();

        assertThat(a.ctl("secrets", "switch").out()).contains("secrets create");
        // The peer whose secret is a variable takes part too. Before a switch, "remove" cancels the rotation.
        a.ctl("secrets", "create").expectSuccess();
        assertThat(c.folder().resolve("pinion/cluster-secret.json"))
                .content()
                .contains(Keyrings.stored(a).path("next_secret").asText());
        a.ctl("secrets", "rm").expectSuccess();
        assertThat(Keyrings.stored(a).has("next_secret")).isFalse();

        String report = a.ctl("secrets", "create", exclude).expectSuccess();
        String next = Keyrings.stored(b).path("next_secret").asText();
        assertThat(next)
                .hasSize(64)
                .isEqualTo(Keyrings.stored(a).path("next_secret").asText());
        assertThat(a.ctl("secrets", "create", exclude).expectSuccess())
                .isEqualTo(report)
                .doesNotContain(next);

        b.ctl("secrets", "switch", exclude).expectSuccess();
        a.ctl("secrets", "switch", exclude).expectSuccess();
        assertThat(Keyrings.stored(a).path("secret").asText()).isEqualTo(next);
        assertThat(Keyrings.stored(a).path("previous_secret").asText()).isEqualTo(secret);

        // A restart in the middle keeps both secrets, so the peer that has only the old one connects again.
        a.kill();
        assertThat(b.ctl("secrets", "rm", exclude).out()).contains("nothing was changed", a.name());
        theFirstFileIsReadFromCWhileAIsDownAndACatchesUpWhenItIsBack();
        Keyrings.awaitReports(a, 3);
        awaitPinned(a, NodeContent.add(a, "during the rotation"), 3);

        Keyrings.awaitReports(a, 3);
        a.ctl("secrets", "rm", exclude).expectSuccess();
        assertThat(Keyrings.stored(b).has("previous_secret")).isFalse();
        Keyrings.awaitReports(c, 1);
        Await.until(
                "the excluded peer is refused",
                RaftPeers.LIMIT,
                () -> c.log().contains("secret differs") ? "" : "not yet",
                c::log);
        await("the excluded peer lists the reason", () -> {
            List<JsonNode> listed = c.ctlJsonObjects("peers", "ls");
            boolean named = listed.stream()
                    .anyMatch(peer -> peer.path("id").asText().equals(a.id())
                            && peer.path("error").asText().contains("secret differs"));
            return named ? "" : listed.toString();
        });
        assertThat(c.log()).doesNotContain(secret);
        awaitPinned(a, NodeContent.add(a, "after the rotation"), 2);
        assertThat(a.log() + b.log()).doesNotContain(next);
    }

    private void theFirstFileIsReadFromCWhileAIsDownAndACatchesUpWhenItIsBack() throws IOException {
        assertThat(runbook.run(FIRST_CLUSTER, "Read it back")).element(2).isEqualTo(hello.text());
        NodeContent missed = NodeContent.add(b, "pinned while A was down");
        a.start();
        await("A sees all peers", () -> {
            List<JsonNode> listed = a.ctlJsonObjects("peers", "ls");
            long seen = listed.stream()
                    .filter(peer -> peer.path("error").asText().isEmpty())
                    .count();
            return seen == 3 ? "" : listed.toString();
        });
        awaitPinned(a, missed, 3);
    }

    @Test
    @Order(12)
    void theClusterIsRebuiltFromThePinSetOfOnePeer() throws IOException {
        peers.forEach(peer -> assertThat(peer.stop()).isZero());
        // The rotation has shut C out.
        peers = List.of(a, b);

        new Runbook(peers).run("operate/recovery.md", "Rebuild the cluster from one pin set");

        hello.awaitOn(peers);
        NodeContent.add(b, "added after the rebuild").awaitOn(peers);
    }

    @Test
    @Order(13)
    void theOnlyCopyOfARemovedPeerMovesToAnother() throws Exception {
        // A alone cannot hold the pins that need two copies.
        PeerReset.removeContent(peers);
        await("B can be allocated pins", () -> {
            String tags = a.get("/monitor/metrics/tag:group").body();
            String space = a.get("/monitor/metrics/freespace").body();
            return tags.contains(b.id()) && space.contains(b.id()) ? "" : tags + space;
        });
        NodeContent only = NodeContent.add(b, "only on B", "--rmin", "1", "--rmax", "1", "--allocations", b.id());
        only.awaitOn(List.of(b));
        await(
                "A's peerstore has the peer",
                () -> Files.readString(a.folder().resolve("peerstore")).contains(b.id()) ? "" : "not yet");

        ManualSection remove = ManualSection.of("operate/peers-and-disks.md", "Remove a peer");
        Program.Result removal = new Runbook(List.of(a, b))
                .attempt(remove.block(0).replace("C_ID", b.name()))
                .get(0);

        removal.expectSuccess();
        assertThat(removal.err()).contains("removed and distrusted");
        assertThat(b.stop()).isZero();
        assertThat(only.isStoredOn(a)).isTrue();
        await(
                "A's peerstore drops the peer",
                () -> Files.readString(a.folder().resolve("peerstore")).contains(b.id()) ? "not yet" : "");
    }

    @Test
    @Order(14)
    void aCopyOfARunningPeerIsTheWholePinSet() throws IOException {

        PeerReset.removeContent(List.of(a));

        SavedStateScenario.checkUnderCrdt(a);
    }

    private void awaitPinned(TestPeer asked, NodeContent content, int count) {
        await(asked.name() + " sees " + count + " copies", () -> {
            String status = asked.get("/pins/" + content.cid()).body();
            return status.split("\"status\":\"pinned\"", -1).length == count + 1 ? "" : status;
        });
    }

    private static String pinSet(TestPeer peer) {
        return peer.ctl("state", "export").expectSuccess();
    }

    private void awaitPinSet(List<TestPeer> expectedOn, String pins) {
        for (TestPeer peer : expectedOn) {
            await(peer.name() + " has the same pins", () -> {
                String here = pinSet(peer);
                return here.equals(pins) ? "" : here.lines().count() + " pins";
            });
        }
    }

    /** A CID that has its content in itself. */
    private static String inlineCid(int number) {
        byte[] text = "%08d".formatted(number).getBytes(StandardCharsets.US_ASCII);
        return "f01550008" + HexFormat.of().formatHex(text);
    }

    private void awaitUnpinned(NodeContent content) {
        for (TestPeer peer : peers) {
            await(
                    peer.name() + " drops the pin",
                    () -> peer.get("/allocations/" + content.cid()).status() == 404 ? "" : "not yet");
        }
    }

    private void await(String what, Await.Condition condition) {
        Await.until(what, RaftPeers.LIMIT, condition, a::log);
    }
}
