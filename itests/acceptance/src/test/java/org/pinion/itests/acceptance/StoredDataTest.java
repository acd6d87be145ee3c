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
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.TestTrash;

/** What earlier releases stored, with blocks of the embedded node, opens whole. {@code stored/README.md} says how it was made. */
@LongTest
class StoredDataTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"rocksdb", "mvstore"})
    void theFolderOfTheFirstVersionOpensWhole(String store) throws IOException {
        try (TestPeer peer = new TestPeer("old", folder.resolve("peer")).with("TZ", "UTC")) {
            peer.init(TestCluster.SECRET, json -> {
                ((ObjectNode) json.get("datastore")).removeAll();
                ((ObjectNode) json.get("datastore")).putObject(store);
            });
            Path own = Files.createDirectories(peer.folder().resolve("pinion"));
            Path archive = Files.write(folder.resolve("data.tgz"), stored(store + ".tgz"));
            Program.script(RaftPeers.LIMIT, Map.of(), own, "tar xzf " + archive).expectSuccess();
            String pins = new String(stored(store + ".jsonl"), StandardCharsets.UTF_8);
            assertThat(peer.service("state", "verify", "--dry-run", "--blocks")
                            .expectSuccess()
                            .lines())
                    .contains("datastore: fine", "pins and indexes: fine", "DAG of the CRDT: fine");
            assertThat(peer.service("state", "export").expectSuccess()).isEqualTo(pins);
            peer.start();
            String cid = peer.ctlJsonObjects("pin", "ls", "--name", "a folder")
                    .get(0)
                    .get("cid")
                    .asText();
            Await.until(
                    "the folder is pinned",
                    RaftPeers.LIMIT,
                    () -> {
                        String status = peer.ctl("status", cid).expectSuccess();
                        return status.contains(": PINNED") ? "" : status;
                    },
                    peer::log);
            peer.ctl("pin", "rm", "--no-status", cid).expectSuccess();
            assertThat(peer.ctl("state", "export").expectSuccess().lines())
                    .hasSize((int) pins.lines().count() - 1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"crdt", "raft"})
    void aCompactedHistoryPacksAndARaftLogOfTheSecondReleaseOpenWhole(String consensus) throws IOException {
        boolean raft = consensus.equals("raft");
        try (TestPeer peer = new TestPeer("old", folder.resolve("peer")).with("TZ", "UTC")) {
            peer.init(TestCluster.SECRET, raft ? RaftPeers::underRaft : json -> {});
            Path archive = Files.write(folder.resolve("data.tgz"), stored(consensus + "-1bdfff1.tgz"));
            Program.script(RaftPeers.LIMIT, Map.of(), peer.folder(), "tar xzf " + archive)
                    .expectSuccess();

            if (!raft) {
                assertThat(peer.service("state", "verify", "--dry-run", "--blocks")
                                .out())
                        .contains("datastore: fine");
            }
            peer.start();
            assertThat(peer.ctl("state", "export").expectSuccess())
                    .isEqualTo(new String(stored(consensus + "-1bdfff1.jsonl"), StandardCharsets.UTF_8));
            peer.ctl("pin", "rm", "--no-status", "bafkqaaa").expectSuccess();
            TestTrash.empty(peer);
            peer.ctl("ipfs", "gc").expectSuccess();
            assertThat(peer.ctl("cat", "a folder/text").expectSuccess()).isEqualTo("stored by an earlier release\n");
            if (!raft) {
                assertHasLargeFile(peer);
                Path packs = peer.folder().resolve("pinion/data/rocksdb/packs");
                Await.until(
                        "the pack is converted",
                        RaftPeers.LIMIT,
                        () -> Files.exists(packs.resolve("000/1.seg")) ? "not yet" : "",
                        peer::log);
                assertThat(packs.resolve("000/2.seg")).isNotEmptyFile();
                assertHasLargeFile(peer);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"crdt", "raft"})
    void usersRequestsNamesAndTheTrashOfTheThirdReleaseOpenWhole(String consensus) throws Exception {
        String requested = "QmWo2F8Udwswm9pcPM5Sx7PNt3G3PVaxAKBC5BrsVEpv5d";
        String trashed = "QmTvTgu7DFKCRQPjQen2E1hxvf3TqVw9qs8toN9V49dFJD";
        try (TestPeer peer = new TestPeer("old", Files.createDirectory(folder.resolve("peer")))) {
            Path archive = Files.write(folder.resolve("data.tgz"), stored(consensus + "-986b243.tgz"));
            Program.script(RaftPeers.LIMIT, Map.of(), peer.folder(), "tar xzf " + archive)
                    .expectSuccess();
            List<String> tokens = Files.readAllLines(peer.folder().resolve("tokens.txt"));
            peer.configure(json -> json.withObject("/maintenance/trash").put("retention", "876000h"));
            peer.start();

            assertThat(peer.get("/allocations").status()).isEqualTo(401);
            TokenClient alice = new TokenClient(tokens.get(1));
            Await.until(
                    "the user sees her pin alone",
                    RaftPeers.LIMIT,
                    () -> {
                        String pins = alice.require(peer, "GET", "/allocations");
                        return pins.lines().count() == 1 && pins.contains(requested) ? "" : "pins: " + pins;
                    },
                    peer::log);
            peer.with("CLUSTER_TOKEN", tokens.get(0))
                    .ctl("trash", "restore", trashed)
                    .expectSuccess();
            TestCluster.of(List.of(peer)).awaitStatus(peer, trashed, "pinned", 1);
            TestTrash.empty(peer);
            peer.ctl("ipfs", "gc").expectSuccess();

            assertThat(peer.ctl("pin", "owners", requested).expectSuccess()).containsPattern("request +alice");
            assertThat(peer.ctl("cat", requested).expectSuccess()).isEqualTo("requested by a user");
            assertThat(peer.ctl("cat", trashed).expectSuccess()).isEqualTo("unpinned by mistake");

            String name = peer.ctlJson("names", "ls").path("path").asText();
            assertThat(peer.ctl("cat", name).expectSuccess()).isEqualTo("second version");
            peer.ctl("names", "rollback", "blog").expectSuccess();
            assertThat(peer.ctl("cat", name).expectSuccess()).isEqualTo("first version");
        }
    }

    private static void assertHasLargeFile(TestPeer peer) {
        String large =
                IntStream.rangeClosed(1, 40).mapToObj("%262144d"::formatted).collect(Collectors.joining());
        assertThat(peer.ctl("cat", "a folder/large").expectSuccess().equals(large))
                .as("the packed file has its bytes")
                .isTrue();
    }

    private static byte[] stored(String name) throws IOException {
        try (InputStream in = StoredDataTest.class.getResourceAsStream("/stored/" + name)) {
            return Objects.requireNonNull(in, name).readAllBytes();
        }
    }
}
