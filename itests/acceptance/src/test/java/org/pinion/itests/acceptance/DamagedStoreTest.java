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

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.acceptance.ContentCluster.Content;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.DiskFaults;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.PowerLoss;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TeamPeer;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.contract.ScanResult;

/**
 * What a peer on RocksDB and one on MVStore do with a datastore that a power loss, a disk or an incomplete copy has damaged. The cases
 * run in order, and later ones need the earlier ones.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@LongTest
class DamagedStoreTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    static Path folder;

    private static Optional<PowerLoss> power;
    private static ContentCluster cluster;
    private static TestPeer rocks;
    private static TestPeer mv;

    @BeforeAll
    static void start() throws Exception {
        Path disk = folder.resolve("disk");
        power = PowerLoss.watch(disk, folder.resolve("records"));
        cluster = new ContentCluster(
                2,
                false,
                disk,
                json -> json.withObject("/ipfs_connector/embedded").put("connect_swarms_delay", "1s"));
        rocks = cluster.peer(0);
        mv = cluster.peer(1);
        rocks.changeConfiguration(json ->
                json.withObject("/api/gateway").put("http_listen_multiaddress", TeamPeer.address(TestPeer.freePort())));
        mv.changeConfiguration(json -> json.putObject("datastore").putObject("mvstore"));
        power.ifPresent(recorder -> {
            recorder.syncAll();
            cluster.peers().forEach(peer -> recorder.environment().forEach(peer::with));
        });
        cluster.start().peers().forEach(peer -> peer.with("LD_PRELOAD", ""));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    @Order(1)
    void addedContentSurvivesAPowerLoss() throws Exception {
        assumeTrue(power.isPresent(), "power loss is simulated only on Linux with a C compiler");
        Map<TestPeer, List<Content>> added = new HashMap<>();
        for (TestPeer peer : cluster.peers()) {
            cluster.awaitFreeSpace(peer, bytes -> bytes > 0);
        }
        for (TestPeer peer : cluster.peers()) {
            added.put(peer, List.of(addOnlyCopy(peer, 1000), addOnlyCopy(peer, 9 << 20)));
            peer.kill();
        }
        power.get().cutBack();

        added.forEach((peer, contents) -> {
            assertThat(peer.service("state", "export").expectSuccess())
                    .contains(contents.stream().map(Content::cid).toList());
            assertThat(new Runbook(List.of(peer))
                            .run("operate/recovery.md", "Verify a stopped peer")
                            .get(0))
                    .contains("datastore: fine");
        });
        cluster.start();
        for (TestPeer peer : cluster.peers()) {
            for (Content content : added.get(peer)) {
                assertThat(cluster.hasCopy(peer, content)).as(peer::log).isTrue();
            }
        }
        cluster.removeContent();
    }

    @Test
    @Order(2)
    void aPeerWithMissingFilesRefusesToStartAndGetsItsContentBackAfterSalvage() throws Exception {
        Path store = rocks.folder().resolve("pinion/data/rocksdb");
        Random random = new Random(5);
        Content packed = cluster.add(rocks, random, 12 << 20, 2);
        cluster.awaitReplicated(packed);
        rocks.stop();

        Runbook runbook = new Runbook(List.of(rocks));
        Files.delete(store.resolve("CURRENT"));
        Map<String, String> before = DiskFaults.fingerprint(store);
        assertThat(rocks.startWithoutWaiting().awaitEnd()).isEqualTo(1);
        assertThat(rocks.log()).contains("CURRENT is missing", "ipfs-cluster-service salvage");
        assertThat(DiskFaults.fingerprint(store)).isEqualTo(before);
        assertRefusedUntouched(rocks, store, "CURRENT is missing");
        assertThat(runbook.run("operate/recovery.md", "The datastore is damaged")
                        .get(0))
                .contains("CURRENT names MANIFEST-", "datastore: fine");

        Path away = Files.move(store.resolve("packs"), folder.resolve("away"));
        assertThat(assertRefusedUntouched(rocks, store, "packs/000/"))
                .containsAnyOf(DiskFaults.files(away, ".*seg").stream()
                        .map(file -> "packs/" + away.relativize(file))
                        .toArray(String[]::new));
        assertThat(rocks.service("salvage").out()).contains("segments are missing");
        rocks.start();
        cluster.awaitHealthy();
        cluster.await("the content is back", () -> cluster.hasCopy(rocks, packed) ? "" : "not yet");
        cluster.awaitReplicated(packed);
        Content later = cluster.add(rocks, random, 12 << 20, 1, rocks);

        assertThat(cluster.hasCopy(rocks, later)).isTrue();
        assertThat(DiskFaults.fingerprint(store.resolve("packs")).keySet())
                .isNotEmpty()
                .noneMatch(name -> Files.exists(away.resolve(name)));
        cluster.removeContent();
    }

    @Test
    @Order(3)
    void flippedBitsInAPackAndABlobAreRepairedByWhoeverFindsThem() throws Exception {
        new DamagedBlocksScenario(rocks, mv, folder).flippedBitsInAPackAndABlobAreRepairedByWhoeverFindsThem();
    }

    @Test
    @Order(4)
    void oddPinsAreCollectedAroundAndADeepChainIsExported() throws Exception {
        new DamagedBlocksScenario(rocks, mv, folder).oddPinsAreCollectedAroundAndADeepChainIsExported();
    }

    @Test
    @Order(5)
    void damageThatIsFoundOfflineLastsUntilAnotherHolderRepairsIt() throws Exception {
        new DamagedBlocksScenario(rocks, mv, folder).damageThatIsFoundOfflineLastsUntilAnotherHolderRepairsIt();
    }

    @Test
    @Order(6)
    void mvstoreReportsFailingWritesAndAnEmptyFileIsRefusedUntilItsSalvage() throws Exception {
        assertNotReadyWhileWritesFail(mv, "bafkqaaa");
        mv.kill();

        Path store = mv.folder().resolve("pinion/data/mvstore");
        DiskFaults.damage(store.resolve("pinion.mv"), "empty");

        assertRefusedUntouched(mv, store, "pinion.mv is empty");
        assertThat(mv.service("salvage").expectSuccess()).contains("the store starts empty");
    }

    /** {@code VanishedStoreTest} checks the refusal without the flag. */
    @Test
    @Order(7)
    void aVanishedStoreIsReplacedOnRequestAndADamagedBundleCacheByItself() throws Exception {
        rocks.stop();
        Files.move(rocks.folder().resolve("pinion/data"), folder.resolve("unmounted"));
        DiskFaults.damage(rocks.folder().resolve("pinion/karaf/data/cache/bundle30/bundle.info"), "empty");

        rocks.with("CLUSTER_CLOSEDUNTILJOINED", "false").start("--new-store");

        assertThat(rocks.log()).contains("rebuilding Karaf's bundle cache");
    }

    @Test
    @Order(8)
    void aCorruptLogACorruptTableAndFailingWritesAreProblems() throws Exception {
        Path store = rocks.folder().resolve("pinion/data/rocksdb");
        String unpinned = add(rocks, 1);
        add(rocks, 2);
        // A collection that removes a block ends with a compaction, which writes the others to a table.
        cluster.putBlock(rocks, new byte[100]);
        cluster.rpc(rocks, "repo/gc");
        String lost = add(rocks, 3);
        rocks.kill();
        Path table = flip(store, ".*sst", 2);
        flip(store, ".*log", 3);

        assertThat(rocks.service("state", "export").err()).contains("write-ahead log has a corrupt record");
        rocks.start();

        awaitProblem(rocks, "datastore-log-damaged");
        assertThat(rocks.get("/allocations/" + lost).status()).isEqualTo(404);
        rocks.ctl("pin", "rm", "--no-status", unpinned).expectSuccess();
        cluster.await("a collection meets the damage", () -> {
            rocks.ctl("ipfs", "gc", "--local");
            String problems = rocks.get("/health/cluster").body();
            return problems.contains("datastore-corrupt") ? "" : problems;
        });
        awaitProblem(rocks, table.getFileName().toString());
        add(rocks, 4);
        assertThat(rocks.get("/health/ready").status()).isEqualTo(200);
        assertNotReadyWhileWritesFail(rocks, lost);
    }

    @Test
    @Order(9)
    void aRaftPeerWhoseStoreIsEmptyAfterSalvageGetsPinsAndContentFromTheOthers() throws Exception {
        try (RaftPeers peers = RaftPeers.of(
                        3,
                        folder.resolve("raft"),
                        json -> json.putObject("datastore").putObject("mvstore"))
                .start()) {
            TestPeer peer = peers.all().get(0);
            TestCluster members = TestCluster.of(peers.all());
            String cid = add(peer, 1);
            members.awaitStatus(peer, cid, "pinned", 3);
            peer.stop();
            Files.delete(peer.folder().resolve("pinion/data/mvstore/pinion.mv"));

            assertThat(peer.service("salvage").expectSuccess()).contains("--bootstrap");
            peer.start("--bootstrap", peers.all().get(1).clusterAddress());

            members.awaitStatus(peer, cid, "pinned", 3);
        }
    }

    private static Content addOnlyCopy(TestPeer peer, int size) throws IOException {
        byte[] bytes = ScanResult.value(size + cluster.peers().indexOf(peer), size);
        String file = Files.write(folder.resolve("only"), bytes).toString();
        String cid = peer.ctl(
                        "add", "-Q", "--local", "--wait", "--rmin=1", "--rmax=1", "--allocations=" + peer.id(), file)
                .expectSuccess();
        return new Content(cid.strip(), bytes);
    }

    private static String add(TestPeer peer, int number) throws IOException {
        Path file = Files.write(folder.resolve("file" + number), ScanResult.value(number, 1000));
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

    /** Returns the message. */
    private static String assertRefusedUntouched(TestPeer peer, Path store, String fault) throws IOException {
        Map<String, String> before = DiskFaults.fingerprint(store);

        Program.Result export = peer.service("state", "export");

        assertThat(export.exitCode()).isEqualTo(1);
        assertThat(export.err()).contains(fault, "Nothing was changed", "ipfs-cluster-service salvage");
        assertThat(DiskFaults.fingerprint(store)).isEqualTo(before);
        return export.err();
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
        limitFileSize(peer, "0");

        assertThat(peer.post("/pins/" + cid + "?name=refused").status()).isGreaterThanOrEqualTo(500);

        awaitProblem(peer, "datastore-unwritable");
        assertThat(peer.get("/health/ready").status()).isEqualTo(503);
        assertThat(peer.get("/health/ready").body()).contains("the datastore cannot write");

        limitFileSize(peer, "unlimited");
        cluster.await(
                "the datastore is reopened",
                () -> peer.post("/pins/" + cid + "?name=accepted").status() == 200 ? "" : "not yet");
        peer.awaitReady();
    }

    private static void limitFileSize(TestPeer peer, String bytes) {
        Program.run(
                        Map.of(),
                        peer.folder(),
                        InputStream.nullInputStream(),
                        List.of("prlimit", "--pid", "" + peer.pid(), "--fsize=" + bytes + ":"))
                .expectSuccess();
    }
}
