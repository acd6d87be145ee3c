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
package org.pinion.itests.interop;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.DiskFaults;
import org.pinion.itests.testkit.KuboNode;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** Two peers, one beside a Kubo daemon and one with a node inside: what one has gets to both, and repairs Kubo's blocks. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MixedNodesTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final int CHUNK = 256 << 10;
    private static final String EMBEDDED_NODE = "org.pinion.ipfsconnector.embedded";

    @TempDir
    static Path folder;

    private static KuboNode kubo;
    private static List<TestPeer> peers = List.of();

    @BeforeAll
    static void start() throws IOException {
        // A smaller cache than Kubo's default only makes its eviction by the scrub faster.
        kubo = new KuboNode(
                        Binaries.kubo(),
                        folder.resolve("kubo"),
                        config -> config.withObject("/Datastore").put("BlockKeyCacheSize", 256))
                .awaitReady();
        TestPeer besideKubo = new TestPeer("kubo-peer", folder.resolve("kubo-peer")).init(TestCluster.SECRET, json -> {
            json.withObject("/ipfs_connector").remove("embedded");
            ObjectNode section = json.withObject("/ipfs_connector/ipfshttp");
            section.put("node_multiaddress", kubo.apiAddress());
            section.put("connect_swarms_delay", "1s");
        });
        TestPeer embedded = new TestPeer("embedded", folder.resolve("embedded")).init(TestCluster.SECRET, json -> {});
        peers = List.of(besideKubo, embedded);
        for (TestPeer peer : peers) {
            peer.knows(peers);
            peer.startWithoutWaiting();
        }
        awaitWhole();
    }

    private static void awaitWhole() {
        peers.forEach(TestPeer::awaitReady);
        for (TestPeer peer : peers) {
            Await.until(
                    peer.name() + " sees all peers",
                    LIMIT,
                    () -> {
                        List<String> lines = peer.get("/peers").body().lines().toList();
                        boolean whole = lines.size() == peers.size()
                                && lines.stream().allMatch(line -> line.contains("\"error\":\"\""));
                        return whole ? "" : lines.toString();
                    },
                    MixedNodesTest::logs);
        }
    }

    @AfterAll
    static void stop() {
        peers.forEach(TestPeer::close);
        if (kubo != null) {
            kubo.close();
        }
    }

    private static String logs() {
        StringBuilder all = new StringBuilder(kubo.log());
        peers.forEach(peer -> all.append(peer.log()));
        return all.toString();
    }

    private static void awaitPinnedByAll(String cid) {
        for (TestPeer asked : peers) {
            Await.until(
                    cid + " is pinned everywhere, as " + asked.name() + " sees it",
                    LIMIT,
                    () -> {
                        JsonNode answer = asked.ctlJson("status", cid);
                        long pinned = answer.path("peer_map").findValuesAsText("status").stream()
                                .filter("pinned"::equals)
                                .count();
                        return pinned == peers.size() ? "" : answer.toString();
                    },
                    MixedNodesTest::logs);
        }
    }

    @Test
    void whatIsAddedThroughAnyPeerGetsToTheNodesOfAll() throws IOException {
        for (TestPeer peer : peers) {
            Path tree = Files.createDirectories(folder.resolve("from-" + peer.name()));
            Files.writeString(tree.resolve("text.txt"), "added through " + peer.name() + "\n");
            Files.writeString(tree.resolve("large.txt"), (peer.name() + " ").repeat(200_000));
            String cid = lastLine(
                    peer.ctl("add", "-r", "-q", "--local", tree.toString()).expectSuccess());
            awaitPinnedByAll(cid);
            assertThat(kubo.ipfs("cat", cid + "/text.txt")).isEqualTo("added through " + peer.name() + "\n");
            assertThat(kubo.ipfs("pin", "ls", "--type=recursive", "-q")).contains(cid);
            Path copy = folder.resolve("copy-" + peer.name());
            kubo.ipfs("get", "-o", copy.toString(), cid);
            assertThat(copy.resolve("large.txt")).hasSameBinaryContentAs(tree.resolve("large.txt"));
        }
    }

    @Test
    void whatOnlyKuboHasIsFetchedByTheOthers() throws IOException {
        Path tree = Files.createDirectories(folder.resolve("only-kubo"));
        for (int i = 0; i < 50; i++) {
            Files.writeString(tree.resolve("file" + i), "number " + i);
        }
        String cid = kubo.ipfs("add", "-rQ", "--pin=false", tree.toString()).strip();
        peers.get(1).ctl("pin", "add", "--name", "from Kubo", cid).expectSuccess();
        awaitPinnedByAll(cid);
        peers.get(1).ctl("pin", "rm", cid).expectSuccess();
        Await.until(
                "Kubo unpinned it",
                LIMIT,
                () -> kubo.ipfs("pin", "ls", "--type=recursive", "-q").contains(cid) ? "still pinned" : "",
                MixedNodesTest::logs);
    }

    /** It is the last test, because it stops a node and damages Kubo's repository. */
    @Test
    @Order(Integer.MAX_VALUE)
    void kubosCorruptAndMissingBlocksAreRepairedAndOnlyWithAGoodCopy() throws IOException {
        TestPeer beside = peers.get(0);
        TestPeer embedded = peers.get(1);
        byte[] content = new byte[3 * CHUNK];
        new Random(1).nextBytes(content);
        String file = Files.write(folder.resolve("content"), content).toString();
        for (String metric : List.of("freespace", "tag:group")) {
            await(beside, "/monitor/metrics/" + metric, beside.id());
            await(beside, "/monitor/metrics/" + metric, embedded.id());
        }
        String holders = beside.id() + "," + embedded.id();
        String cid = beside.ctl(
                        "add", "-Q", "--raw-leaves", "--wait", "--rmin", "2", "--rmax", "2", "--allocs", holders, file)
                .expectSuccess()
                .strip();
        Path corrupt = fileOf(Arrays.copyOfRange(content, 0, CHUNK));
        Path missing = fileOf(Arrays.copyOfRange(content, CHUNK, 2 * CHUNK));

        embedded.service("shell", "-c", "bundle:stop " + EMBEDDED_NODE).expectSuccess();
        DiskFaults.flipBit(corrupt, 100);
        Files.delete(missing);
        beside.ctl("scrub", "start", "kubo-peer").expectSuccess();
        await(beside, "/scrub?peer=kubo-peer", "\"unrepairable\":2");
        await(beside, "/scrub?peer=kubo-peer", "\"state\":\"idle\"");
        assertThat(beside.ctl("scrub", "status", "kubo-peer").expectSuccess())
                .contains("2 found, 0 repaired, 2 unrepairable");
        assertThat(corrupt).hasSize(CHUNK);

        embedded.service("shell", "-c", "bundle:start " + EMBEDDED_NODE).expectSuccess();
        awaitWhole();
        beside.ctl("scrub", "start", "kubo-peer").expectSuccess();
        await(beside, "/scrub?peer=kubo-peer", "\"found\":2,\"repaired\":2,\"unrepairable\":0");
        await(embedded, "/scrub/copies/" + cid, "kubo-peer: last verified");
        assertThat(corrupt).hasBinaryContent(Arrays.copyOfRange(content, 0, CHUNK));
        assertThat(kubo.ipfs("repo", "verify")).contains("all blocks validated");
        assertThat(missing).exists();
    }

    private static Path fileOf(byte[] block) throws IOException {
        for (Path file : DiskFaults.files(folder.resolve("kubo/repo/blocks"), ".*\\.data")) {
            if (Arrays.equals(Files.readAllBytes(file), block)) {
                return file;
            }
        }
        throw new AssertionError("Kubo has no file with that block");
    }

    private static void await(TestPeer peer, String path, String text) {
        Await.until(
                path + " has " + text,
                LIMIT,
                () -> {
                    String body = peer.get(path).body();
                    return body.contains(text) ? "" : "it is: " + body;
                },
                MixedNodesTest::logs);
    }

    private static String lastLine(String text) {
        return Stream.of(text.strip().split("\n"))
                .reduce((first, second) -> second)
                .orElseThrow();
    }
}
