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
package org.pinion.consensus.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.consensus.raft.TestPins.PATIENCE;
import static org.pinion.consensus.raft.TestPins.cid;
import static org.pinion.consensus.raft.TestPins.pin;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.consensus.common.RaftBackups;
import org.pinion.consensus.raft.log.SegmentScanner;
import org.pinion.consensus.raft.log.SegmentScannerTest;
import org.pinion.consensus.raft.storage.PinStorage;
import org.pinion.datastore.rocksdb.RocksFactory;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.itests.testkit.Await;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.health.Problem;
import org.pinion.spi.state.internal.UnpinHolds;
import org.pinion.state.ProtobufPinCodec;

/** What a start does with a data folder that is damaged or does not match the datastore, and with a log that it replays. */
@Tag("slow")
class RaftRecoveryTest {

    private static final int PINS = 100;

    @TempDir
    Path folder;

    private TestCluster cluster;

    @BeforeEach
    void makeCluster() {
        cluster = new TestCluster(folder);
    }

    @AfterEach
    void stopCluster() {
        cluster.close();
    }

    @Test
    void aDamagedFoundersFileKeepsTheLogAndTheMembers() throws IOException {
        TestPeer first = cluster.start("a");
        TestPeer second = cluster.start("b");
        Path founders = folder.resolve("a/raft/founders");
        byte[] whole = Files.readAllBytes(founders);
        int pins = 0;
        for (byte[] damaged : Arrays.asList(new byte[0], new byte[whole.length], Arrays.copyOf(whole, 50), null)) {
            first.close();
            Files.deleteIfExists(founders);
            if (damaged != null) {
                Files.write(founders, damaged);
            }

            first = cluster.start("a");

            assertThat(first.consensus().peers()).containsExactlyInAnyOrder(first.id(), second.id());
            pin(first, ++pins);
            TestPins.awaitPins(second, pins);
        }
    }

    @Test
    void aZeroedPageInsideTheLastWriteIsTruncated() throws IOException {
        stoppedPeerWithPins();
        Path file = file("log_inprogress");
        byte[] log = Files.readAllBytes(file);
        int end = SegmentScanner.scan(log).end();
        byte[] torn = ByteBuffer.allocate(end + 30_000)
                .put(log, 0, end)
                .put(SegmentScannerTest.entry(20_000))
                .put(SegmentScannerTest.entry(100))
                .array();
        int page = (end / 4096 + 2) * 4096;
        Arrays.fill(torn, page, page + 4096, (byte) 0);
        Files.write(file, torn);

        TestPeer again = cluster.start("a");

        pin(again, PINS);
        assertThat(again.pins().size()).isEqualTo(PINS + 1);
    }

    @Test
    void damageToAcknowledgedEntriesIsRefusedAndNoFileChanges() throws IOException {
        stoppedPeerWithPins();

        assertRefused("log_inprogress", "checksum", log -> {
            Arrays.fill(log, 4096, 8192, (byte) 0);
            return log;
        });
        assertRefused(
                "log_inprogress",
                "checksum",
                log -> Arrays.copyOf(log, SegmentScanner.scan(log).end() - 10));
        assertRefused("log_inprogress", "is missing", log -> new byte[0]);
        assertRefused("log_inprogress", "lacks the acknowledged entries", log -> null);
        assertRefused("raft-meta.conf", "list of members", members -> new byte[0]);
        assertRefused(
                "founders",
                "another datastore",
                name -> (UUID.randomUUID() + "\n").getBytes(StandardCharsets.US_ASCII));

        cluster.start("a").close(); // a new term closes the segment
        assertRefused("log_0-", "checksum", log -> Arrays.copyOf(log, log.length - 10));
        assertThat(cluster.start("a").pins().size()).isEqualTo(PINS);
    }

    @Test
    void aLogWhoseDatastoreIsMissingIsLeftAlone() throws IOException {
        stoppedPeerWithPins();
        Map<Path, String> before = files("a/raft");
        Files.move(folder.resolve("a"), folder.resolve("unmounted"));
        Files.move(
                folder.resolve("unmounted/raft"),
                Files.createDirectory(folder.resolve("a")).resolve("raft"));

        try (TestPeer peer = cluster.startWithoutWaiting("a")) {
            assertThat(awaitRefusal(peer)).contains("the datastore is empty");
        }

        assertThat(files("a/raft")).isEqualTo(before);
    }

    @Test
    void aVanishedLogIsAwaitedAndReplacedOnlyOnRequest() throws IOException {
        stoppedPeerWithPins();
        Path raft = folder.resolve("a/raft");
        Files.move(raft, folder.resolve("unmounted"));
        assertVanished();
        Files.createSymbolicLink(raft, folder.resolve("nowhere"));
        assertVanished();
        Files.delete(raft);
        Files.createDirectory(raft);
        assertVanished();
        assertThat(raft).isEmptyDirectory();

        try (TestPeer waiting = cluster.startWithoutWaiting("a")) {
            awaitRefusal(waiting);
            Files.move(folder.resolve("unmounted"), raft, StandardCopyOption.ATOMIC_MOVE);
            TestCluster.join(waiting.consensus().ready().toCompletableFuture());
        }

        Files.move(raft, folder.resolve("lost"));
        cluster.set(TestPeer.NEW_STORE, true);
        assertThat(cluster.start("a").pins().size()).isEqualTo(PINS);
    }

    private void assertVanished() {
        try (TestPeer peer = cluster.startWithoutWaiting("a")) {
            assertThat(awaitRefusal(peer)).contains("--new-store");
        }
    }

    @Test
    void aLogThatTheDatastoreHasDisownedIsSetAside() throws IOException {
        stoppedPeerWithPins();
        Map<Path, String> before = files("a/raft");
        try (var store = new RocksFactory().open(folder.resolve("a"), Map.of())) {
            WriteBatch batch = new WriteBatch();
            PinStorage.forget(batch);
            store.write(batch, Durability.SYNC);
        }

        cluster.start("a");

        assertThat(files("a/raft.orphan.0")).isEqualTo(before);
    }

    @Test
    void aRestoredBackupIsCheckedFirstAndKeepsTheContentOfThePinsItReplaces() throws IOException {
        stoppedPeerWithPins();
        TestPeer peer = cluster.start("a");
        RaftBackups backups = new RaftBackups(folder.resolve("a/raft"), 6);
        Path saved = backups.savePins(peer.store(), new ProtobufPinCodec()).orElseThrow();
        pin(peer, PINS);
        peer.close();
        backups.deleteLog();
        Files.move(saved, folder.resolve("a/raft"));

        assertRefused("pins", "damaged", pins -> Arrays.copyOf(Arrays.copyOf(pins, 14), pins.length));
        assertRefused("pins", "damaged", pins -> Arrays.copyOf(pins, pins.length / 2));
        peer = cluster.start("a");

        assertThat(peer.pins().size()).isEqualTo(PINS);
        assertThat(UnpinHolds.of(peer.store(), cid(PINS))).isEqualTo(UnpinHolds.Hold.KEPT);
        assertThat(folder.resolve("a/raft.old.0/pins")).exists();
    }

    @Test
    void aReplayReportsOnlyTheUnpinsThatWereNotUndone() {
        TestPeer first = cluster.start("a");
        cluster.start("b");
        TestPeer absent = cluster.start("c");
        pin(absent, 1);
        pin(absent, 2);
        absent.close();
        TestCluster.join(first.consensus().logUnpin(TestPins.pinOf(1)).toCompletableFuture());
        TestCluster.join(first.consensus().logUnpin(TestPins.pinOf(2)).toCompletableFuture());
        pin(first, 1);
        List<Cid> unpinned = new CopyOnWriteArrayList<>();

        TestPeer back = cluster.start("c", List.of(new PinsetListener() {
            @Override
            public void pinned(Pin pin) {}

            @Override
            public void unpinned(Pin pin) {
                unpinned.add(pin.cid());
            }
        }));

        Await.until("the unpin that stands", PATIENCE, () -> unpinned.contains(cid(2)) ? "" : "not yet", () -> "");
        assertThat(unpinned).containsExactly(cid(2));
        assertThat(back.pins().contains(cid(1))).isTrue();
        assertThat(UnpinHolds.of(back.store(), cid(2))).isEqualTo(UnpinHolds.Hold.NONE);
    }

    private void stoppedPeerWithPins() {
        TestPeer peer = cluster.start("a");
        IntStream.range(0, PINS).forEach(number -> pin(peer, number));
        peer.close();
    }

    /** Damages a file, or deletes it if {@code damage} returns null; expects a refusal; and restores the file. */
    private void assertRefused(String name, String reason, UnaryOperator<byte[]> damage) throws IOException {
        Path file = file(name);
        byte[] whole = Files.readAllBytes(file);
        byte[] damaged = damage.apply(whole.clone());
        Files.delete(file);
        if (damaged != null) {
            Files.write(file, damaged);
        }
        Map<Path, String> before = files("a/raft");
        try (TestPeer peer = cluster.startWithoutWaiting("a")) {
            assertThat(awaitRefusal(peer)).contains(reason);
            assertThat(peer.pins().size()).isGreaterThanOrEqualTo(PINS);
        }
        assertThat(files("a/raft")).isEqualTo(before);
        Files.write(file, whole);
    }

    private static String awaitRefusal(TestPeer peer) {
        Await.until("a problem", PATIENCE, () -> peer.consensus().problems().isEmpty() ? "none" : "", () -> "");
        Problem problem = peer.consensus().problems().get(0);
        assertThat(problem.code()).isEqualTo("raft-stopped");
        return problem.text();
    }

    private Path file(String prefix) throws IOException {
        try (Stream<Path> files = Files.walk(folder.resolve("a/raft"))) {
            return files.filter(file -> file.getFileName().toString().startsWith(prefix))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private Map<Path, String> files(String name) throws IOException {
        Path root = folder.resolve(name);
        Map<Path, String> digests = new TreeMap<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                digests.put(
                        root.relativize(file),
                        Multihash.sha256(Files.readAllBytes(file)).toString());
            }
        }
        return digests;
    }
}
