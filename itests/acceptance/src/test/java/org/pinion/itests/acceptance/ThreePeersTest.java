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
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.SharedClusters;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.UsesSharedCluster;

/** Three daemons with embedded IPFS nodes keep one pin set. */
@UsesSharedCluster(SharedClusters.Kind.CRDT)
class ThreePeersTest {
    private static final String UNKNOWN = "bafkreigh2akiscaildcqabsyg3dfr6chu3fgpregiymsck7e7aqa4s52zy";

    @TempDir
    static Path folder;

    private static TestCluster cluster;

    @BeforeAll
    static void configureOnePeerDifferently(SharedClusters shared) {
        cluster = shared.crdt();
        shell("cluster:config-set cluster.disable_repinning true");
        shell("cluster:config-set cluster.backup.keep 2");
        shell("cluster:config-set cluster.backup.interval 1s");
    }

    @AfterAll
    static void undoTheSettings() {
        shell("cluster:config-reload --discard");
    }

    private static void shell(String line) {
        cluster.peer(2).service("shell", "-c", line).expectSuccess();
    }

    @Test
    void everyPeerSeesAllThreeWithTheirIpfsNodes() {
        List<JsonNode> peers = cluster.peer(1).ctlJsonObjects("peers", "ls");
        assertThat(peers).hasSize(3);
        for (JsonNode peer : peers) {
            assertThat(peer.path("error").asText()).isEmpty();
            assertThat(peer.path("ipfs").path("id").asText()).startsWith("12D3KooW");
            assertThat(peer.path("cluster_peers")).hasSize(3);
        }
    }

    @Test
    void aFileAddedOnOneIsPinnedOnAllAndEachSaysSo() {
        String cid = add(cluster.peer(0), "hello from peer 0\n");
        for (TestPeer peer : cluster.peers()) {
            cluster.awaitStatus(peer, cid, "pinned", 3);
        }
    }

    @Test
    void aFolderKeepsItsNamesAndGetsTheCidThatKuboGives() throws IOException {
        Path tree = Files.createDirectories(folder.resolve("tree/sub"));
        Files.writeString(tree.getParent().resolve("a.txt"), "a\n");
        Files.writeString(tree.resolve("b.txt"), "b\n");
        String out =
                cluster.peer(0).ctl("add", "-r", tree.getParent().toString()).expectSuccess();
        assertThat(out.lines().map(line -> line.replaceFirst("^added \\S+ ", "")))
                .containsExactly("tree/a.txt", "tree/sub/b.txt", "tree/sub", "tree");
        String root = out.lines().reduce((first, last) -> last).orElseThrow().split(" ")[1];
        cluster.awaitStatus(cluster.peer(2), root, "pinned", 3);
    }

    @Test
    void severalMegabytesReachTheOtherPeersBlockByBlock() throws IOException {
        byte[] content = new byte[5 * 1024 * 1024 + 17];
        new Random(42).nextBytes(content);
        Path file = Files.write(folder.resolve("large.bin"), content);
        String cid = cluster.peer(0)
                .ctl("add", "--local", "-Q", file.toString())
                .expectSuccess()
                .strip();
        cluster.awaitStatus(cluster.peer(1), cid, "pinned", 3);
    }

    @Test
    void contentThatNobodyHasHoldsUpNothing() throws Exception {
        List<String> hopeless = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            byte[] content = ("nobody has " + i).getBytes(StandardCharsets.UTF_8);
            hopeless.add(Cid.v1(Cid.RAW, Multihash.sha256(content)).toString());
        }
        for (String cid : hopeless) {
            assertThat(cluster.peer(1).post("/pins/" + cid).status()).isEqualTo(200);
        }
        String cid = add(cluster.peer(0), "three peers: is there\n", "--local");
        cluster.awaitStatus(cluster.peer(2), cid, "pinned", 3);
        for (String gone : hopeless) {
            assertThat(cluster.peer(1).delete("/pins/" + gone).status()).isEqualTo(200);
        }
    }

    @Test
    void unpinningOnOneUnpinsEverywhere() {
        String cid = add(cluster.peer(0), "three peers: soon gone\n");
        cluster.awaitStatus(cluster.peer(0), cid, "pinned", 3);
        cluster.peer(2).ctl("pin", "rm", cid).expectSuccess();
        cluster.awaitStatus(cluster.peer(1), cid, "unpinned", 3);
        Program.Result again = cluster.peer(2).ctl("pin", "rm", cid);
        assertThat(again.exitCode()).isEqualTo(2);
        assertThat(again.out()).contains("Code: 404").contains("pin is not part of the pinset");
    }

    @Test
    void twoOfThreeGivesTwoAllocationsAndOneRemote() {
        String cid = add(cluster.peer(0), "three peers: two of three\n", "--rmin", "2", "--rmax", "2");
        cluster.awaitStatus(cluster.peer(0), cid, "pinned", 2);
        cluster.awaitStatus(cluster.peer(0), cid, "remote", 1);
        assertThat(cluster.peer(1).ctlJson("pin", "ls", cid).path("allocations"))
                .hasSize(2);
    }

    @Test
    void morePeersThanThereAreCannotBeAllocated() {
        Program.Result result = cluster.peer(0).ctl("pin", "add", "--rmin", "4", "--rmax", "4", UNKNOWN);
        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.out()).contains("not enough peers to allocate CID");
    }

    @Test
    void namesAndMetadataAreKept() {
        String cid = add(cluster.peer(0), "three peers: named\n", "--name", "a name", "--metadata", "kind=text");
        JsonNode pin = cluster.peer(0).ctlJson("pin", "ls", cid);
        assertThat(pin.path("name").asText()).isEqualTo("a name");
        assertThat(pin.path("metadata").path("kind").asText()).isEqualTo("text");
        cluster.awaitStatus(cluster.peer(2), cid, "pinned", 3);
    }

    @Test
    void aSettingThatOnePeerHasDifferentlyIsNamed() {
        String there = cluster.peer(2).id();
        assertThat(cluster.peer(0).ctl("config", "diff", there).expectSuccess())
                .contains("cluster.disable_repinning")
                .doesNotContain("secret", "backup");
        assertThat(cluster.peer(0).ctl("config", "diff", cluster.peer(1).id()).expectSuccess())
                .doesNotContain("cluster.");
    }

    @Test
    void copiesOfThePinSetAreMadeAndCanBeImported() throws IOException {
        String cid = add(cluster.peer(0), "three peers: saved\n", "--name", "saved");
        Path copies = cluster.peer(2).folder().resolve("backups");
        // The backups rotate every second, so the test works on a copy.
        Path newest = folder.resolve("newest.jsonl.gz");
        Await.until(
                "a second copy, the newest with the pin",
                Duration.ofSeconds(30),
                () -> {
                    Files.copy(copies.resolve("pins.0.jsonl.gz"), newest, StandardCopyOption.REPLACE_EXISTING);
                    String pins = unpacked(newest);
                    return pins.contains(cid) && Files.exists(copies.resolve("pins.1.jsonl.gz")) ? "" : pins;
                },
                cluster::logs);
        assertThat(copies.resolve("pins.2.jsonl.gz")).doesNotExist();
        assertThat(cluster.peer(1)
                        .ctl("state", "import", "--dry-run", newest.toString())
                        .expectSuccess())
                .isNotBlank();
    }

    private static String unpacked(Path file) throws IOException {
        try (InputStream in = new GZIPInputStream(Files.newInputStream(file))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void metricsOfAllPeersArriveEverywhere() {
        String out = cluster.peer(2).ctl("health", "metrics", "freespace").expectSuccess();
        for (TestPeer peer : cluster.peers()) {
            assertThat(out).containsAnyOf(peer.name(), peer.id());
        }
    }

    @Test
    void badInputIsNamedWithTheRightExitCode() {
        Program.Result badCid = cluster.peer(0).ctl("pin", "add", "nonsense");
        assertThat(badCid.exitCode()).isNotZero();
        assertThat(badCid.out() + badCid.err()).contains("nonsense");
        assertThat(cluster.peer(0).ctl("status", "--filter", "purple").exitCode())
                .isEqualTo(1);
        assertThat(cluster.peer(0).ctl("nonsense").exitCode()).isEqualTo(3);
        assertThat(cluster.peer(0).ctl("id", "--nonsense").exitCode()).isEqualTo(1);
    }

    @Test
    void contentThatArrivesOnStandardInputIsAdded() {
        List<String> cids = new ArrayList<>();
        cids.add(cluster.peer(0)
                .ctlWithInput("three peers: from stdin\n", "add", "-Q", "-")
                .expectSuccess()
                .strip());
        cids.add(add(cluster.peer(1), "three peers: from stdin\n"));
        assertThat(cids.get(0)).isEqualTo(cids.get(1));
    }

    static String add(TestPeer peer, String content, String... flags) {
        try {
            Path file = Files.createTempFile(folder, "content", ".txt");
            Files.writeString(file, content);
            List<String> arguments = new ArrayList<>(List.of("add", "-Q"));
            arguments.addAll(List.of(flags));
            arguments.add(file.toString());
            return peer.ctl(arguments.toArray(String[]::new)).expectSuccess().strip();
        } catch (IOException failed) {
            throw new AssertionError(failed);
        }
    }
}
