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

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.DiskFaults;
import org.pinion.itests.testkit.PowerLoss;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.contract.ScanResult;

/** What a peer does with a datastore that a disk or an incomplete copy has damaged. */
@Extended
class DamagedStoreTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    Path folder;

    @Test
    void aPeerWithMissingFilesRefusesToStartAndGetsItsContentBackAfterSalvage() throws Exception {
        try (TestCluster cluster = TestCluster.of(2, folder, NodeContent::enableReading)) {
            cluster.peer(1).startWithoutWaiting();
            TestPeer peer = cluster.peer(0).start();
            Path store = peer.folder().resolve("pinion/data/rocksdb");
            String cid = add(peer, 1, 12 << 20);
            cluster.awaitStatus(peer, cid, "pinned", 2);
            NodeContent text = NodeContent.add(peer, "large enough for a pack\n".repeat(20_000), "--wait");
            text.awaitOn(cluster.peers());
            peer.stop();
            Runbook runbook = new Runbook(List.of(peer));

            Files.delete(store.resolve("CURRENT"));
            assertRefusedUntouched(peer, store, "CURRENT is missing");
            assertThat(runbook.run("operate/recovery.md", "The datastore is damaged")
                            .get(0))
                    .contains("CURRENT names MANIFEST-", "datastore: fine");

            Path away = Files.move(store.resolve("packs"), folder.resolve("away"));
            assertRefusedUntouched(peer, store, "packs/000/1.seg");
            assertThat(peer.service("salvage").out()).contains("packs are missing");

            peer.start();
            cluster.awaitStatus(peer, cid, "pinned", 2);
            text.awaitOn(List.of(peer));
            add(peer, 2, 12 << 20);
            peer.stop();
            assertThat(runbook.run("operate/recovery.md", "Verify a stopped peer")
                            .get(0))
                    .contains("datastore: fine");
            assertThat(DiskFaults.fingerprint(store.resolve("packs")).keySet())
                    .isNotEmpty()
                    .noneMatch(name -> Files.exists(away.resolve(name)));
        }
    }

    /** The new store that replaces the vanished one is the one that gets corrupted, which saves a start. */
    @Test
    void aVanishedStoreIsRefusedAndCorruptionOfTheNextOneIsReported() throws Exception {
        try (TestPeer peer = peer(json -> {}).start()) {
            assertAVanishedStoreNeedsTheFlagAndADamagedBundleCacheNeedsNothing(peer);
            assertACorruptLogACorruptTableAndFailingWritesAreProblems(peer);
        }
    }

    private void assertAVanishedStoreNeedsTheFlagAndADamagedBundleCacheNeedsNothing(TestPeer peer) throws Exception {
        peer.stop();
        Path store = peer.folder().resolve("pinion/data");
        Files.move(store, folder.resolve("unmounted"));
        assertThat(peer.startWithoutWaiting().awaitEnd()).isEqualTo(1);
        assertThat(peer.log()).contains("missing or empty", "--new-store");
        assertThat(store).doesNotExist();

        DiskFaults.damage(peer.folder().resolve("pinion/karaf/data/cache/bundle30/bundle.info"), "empty");
        peer.with("CLUSTER_CLOSEDUNTILJOINED", "false").start("--new-store");

        assertThat(peer.log()).contains("rebuilding Karaf's bundle cache");
    }

    private void assertACorruptLogACorruptTableAndFailingWritesAreProblems(TestPeer peer) throws Exception {
        Path store = peer.folder().resolve("pinion/data/rocksdb");
        String unpinned = add(peer, 1, 1000);
        add(peer, 2, 1000);
        peer.stop();
        Path table = flip(store, ".*sst", 2);
        peer.start();
        String lost = add(peer, 3, 1000);
        peer.kill();
        flip(store, ".*log", 3);

        assertThat(peer.service("state", "export").err()).contains("write-ahead log has a corrupt record");
        peer.start();
        awaitProblem(peer, "datastore-log-damaged");
        assertThat(peer.get("/allocations/" + lost).status()).isEqualTo(404);

        peer.ctl("pin", "rm", "--wait", unpinned).expectSuccess();
        peer.ctl("ipfs", "gc", "--local");
        awaitProblem(peer, "datastore-corrupt");
        awaitProblem(peer, table.getFileName().toString());
        add(peer, 4, 1000);
        assertThat(peer.get("/health/ready").status()).isEqualTo(200);

        assertNotReadyWhileWritesFail(peer, lost);
    }

    @Test
    @EnabledIfSystemProperty(named = "pinion.long", matches = "true", disabledReason = "./pinion test --long has it")
    void aRaftPeerWhoseStoreIsEmptyAfterSalvageGetsPinsAndContentFromTheOthers() throws Exception {
        try (RaftPeers peers = RaftPeers.of(
                        3, folder, json -> json.putObject("datastore").putObject("mvstore"))
                .start()) {
            TestPeer peer = peers.all().get(0);
            TestCluster cluster = TestCluster.of(peers.all());
            String cid = add(peer, 1, 1000);
            cluster.awaitStatus(peer, cid, "pinned", 3);
            peer.stop();
            Files.delete(peer.folder().resolve("pinion/data/mvstore/pinion.mv"));

            assertThat(peer.service("salvage").expectSuccess()).contains("--bootstrap");
            peer.start("--bootstrap", peers.all().get(1).clusterAddress());

            cluster.awaitStatus(peer, cid, "pinned", 3);
        }
    }

    @Test
    void anEmptyMvstoreFileIsRefusedUntilItsSalvage() throws Exception {
        try (TestPeer peer = peer(json -> json.putObject("datastore").putObject("mvstore"))) {
            Path store = peer.folder().resolve("pinion/data/mvstore");
            peer.service(
                            "state",
                            "import",
                            "-f",
                            Files.writeString(
                                            folder.resolve("pins"),
                                            "{\"cid\":\"bafkqaaa\",\"type\":\"pin\",\"max_depth\":-1}\n")
                                    .toString())
                    .expectSuccess();

            DiskFaults.damage(store.resolve("pinion.mv"), "empty");

            assertRefusedUntouched(peer, store, "pinion.mv is empty");
            assertThat(peer.service("salvage").expectSuccess()).contains("the store starts empty");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"rocksdb", "mvstore"})
    void addedContentSurvivesAPowerLoss(String datastore) throws Exception {
        int rpc = TestPeer.freePort();
        try (TestPeer peer = peer(json -> {
            json.putObject("datastore").putObject(datastore);
            ((ObjectNode) json.get("api")).putObject("kuborpc").put("listen_multiaddress", "/ip4/127.0.0.1/tcp/" + rpc);
        })) {
            Optional<PowerLoss> power =
                    PowerLoss.watch(peer.folder().resolve("pinion/data"), folder.resolve("records"));
            assumeTrue(power.isPresent());
            power.get().environment().forEach(peer::with);
            peer.start().with("LD_PRELOAD", "");
            byte[] large = ScanResult.value(2, 9 << 20);
            List<String> cids = List.of(add(peer, 1, 1000), add(peer, 2, large.length));
            peer.kill();

            power.get().cutBack();

            assertThat(peer.service("state", "export").expectSuccess()).contains(cids);
            assertThat(peer.service("state", "verify", "--dry-run", "--blocks").expectSuccess())
                    .contains("datastore: fine");
            peer.start();
            HttpURLConnection cat =
                    (HttpURLConnection) URI.create("http://127.0.0.1:" + rpc + "/api/v0/cat?arg=" + cids.get(1))
                            .toURL()
                            .openConnection();
            cat.setRequestMethod("POST");
            cat.setReadTimeout((int) LIMIT.toMillis());
            try (InputStream content = cat.getInputStream()) {
                assertThat(Arrays.mismatch(content.readAllBytes(), large)).isEqualTo(-1);
            }
            if (datastore.equals("mvstore")) {
                assertNotReadyWhileWritesFail(peer, cids.get(0));
            }
        }
    }

    private TestPeer peer(Consumer<ObjectNode> change) {
        return new TestPeer("peer", folder.resolve("peer")).init(TestCluster.SECRET, change);
    }

    private String add(TestPeer peer, int number, int bytes) throws IOException {
        Path file = Files.write(folder.resolve("file" + number), ScanResult.value(number, bytes));
        return peer.ctl("add", "-Q", "--local", "--wait", file.toString())
                .expectSuccess()
                .strip();
    }

    /** Flips a bit of the file that {@link #add} added with that number. */
    private static Path flip(Path store, String name, int number) throws IOException {
        for (Path file : DiskFaults.files(store, name)) {
            int at = DiskFaults.find(file, ScanResult.value(number, 1000));
            if (at >= 0) {
                DiskFaults.flipBit(file, at);
                return file;
            }
        }
        throw new AssertionError("no file " + name + " has that content");
    }

    private static void assertRefusedUntouched(TestPeer peer, Path store, String fault) throws IOException {
        Map<String, String> before = DiskFaults.fingerprint(store);

        assertThat(peer.startWithoutWaiting().awaitEnd()).isEqualTo(1);
        Program.Result export = peer.service("state", "export");

        assertThat(peer.log()).contains(fault, "ipfs-cluster-service salvage");
        assertThat(export.exitCode()).isEqualTo(1);
        assertThat(export.err()).contains(fault, "Nothing was changed");
        assertThat(DiskFaults.fingerprint(store)).isEqualTo(before);
    }

    private static void awaitProblem(TestPeer peer, String text) {
        Await.until(
                text + " is reported",
                LIMIT,
                () -> {
                    String problems = peer.get("/health/cluster").body();
                    return problems.contains(text) ? "" : "problems: " + problems;
                },
                peer::log);
    }

    /** Lets the system refuse the daemon's writes to files, as a file system does that has become read-only. */
    private static void assertNotReadyWhileWritesFail(TestPeer peer, String cid) throws Exception {
        if (Files.notExists(Path.of("/usr/bin/prlimit"))) {
            System.out.println("skipped what needs prlimit");
            return;
        }
        Program.run(
                        Map.of(),
                        peer.folder(),
                        InputStream.nullInputStream(),
                        List.of("prlimit", "--pid", "" + peer.pid(), "--fsize=0"))
                .expectSuccess();

        assertThat(peer.post("/pins/" + cid + "?name=refused").status()).isGreaterThanOrEqualTo(500);

        awaitProblem(peer, "datastore-unwritable");
        assertThat(peer.get("/health/ready").status()).isEqualTo(503);
        assertThat(peer.get("/health/ready").body()).contains("the datastore cannot write");
    }
}
