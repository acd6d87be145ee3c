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
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.pinion.consensus.raft.TestPins.large;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.util.AtomicFileOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.SmallDisk;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/** What a peer with a full disk keeps, and how it goes on when there is room. */
class FullDiskTest {
    private static final int DISK_MEBIBYTES = 30;
    private static final int LARGE_PINS = 250;

    @TempDir
    Path folder;

    @Test
    void aFileStaysAsItIsWhenThereIsNoRoomForItsNewContent() throws IOException {
        Optional<SmallDisk> mounted = SmallDisk.mount(folder, 1);
        assumeTrue(mounted.isPresent());
        try (SmallDisk disk = mounted.get()) {
            Path file = Files.writeString(disk.folder().resolve("raft-meta"), "term=7");
            Path filler = disk.folder().resolve("filler");
            fill(filler);

            // as the engine does it
            assertThatThrownBy(() -> write(file, "term=8")).isInstanceOf(IOException.class);

            assertThat(file).hasContent("term=7");
            Files.delete(filler);
            write(file, "term=8");
            assertThat(file).hasContent("term=8");
        }
    }

    @Test
    @Tag("slow")
    void aPeerGetsWhatItMissedByItselfWhenThereIsRoomAgain() throws IOException {
        Optional<SmallDisk> mounted = SmallDisk.mount(Files.createDirectory(folder.resolve("disk")), DISK_MEBIBYTES);
        assumeTrue(mounted.isPresent());
        try (SmallDisk disk = mounted.get();
                TestCluster cluster = new TestCluster(folder)) {
            Files.createSymbolicLink(folder.resolve("full"), disk.folder());
            TestPeer full = cluster.start("full"); // which leads, so that it must not stay so
            TestPeer other = cluster.start("a");
            cluster.start("b");
            Path filler = disk.folder().resolve("filler");
            fill(filler);

            for (int i = 0; i < LARGE_PINS; i++) {
                // more than the log has room for in the file that it made before
                TestCluster.join(other.consensus().logPin(large(i)).toCompletableFuture());
            }
            assertThat(full.pins().size()).isLessThan(LARGE_PINS);
            Files.delete(filler);

            Await.until(
                    "the peer with room again has all pins",
                    Duration.ofSeconds(60),
                    () -> full.pins().size() == LARGE_PINS
                            ? ""
                            : "it has " + full.pins().size(),
                    () -> "");
            TestCluster.join(full.consensus().logPin(large(LARGE_PINS)).toCompletableFuture());
        }
    }

    @Test
    @Tag("slow")
    void anEngineThatEndsWhileTheDiskRefusesAnEntryLetsGoOfItsFolderAndLosesNothing() {
        try (TestCluster cluster = new TestCluster(folder)) {
            TestPeer peer = cluster.start("full");
            CompletableFuture<Void> writing = new CompletableFuture<>();
            peer.beforeWrite(() -> {
                writing.complete(null);
                Await.until("the engine waits for its writer", Duration.ofSeconds(30), FullDiskTest::ending, () -> "");
                peer.beforeWrite(() -> {}); // the snapshot at the end finds room
                throw new ClusterException(ErrorCode.STORAGE, "disk full");
            });
            peer.consensus().logPin(large(1));
            TestCluster.join(writing);
            peer.close();

            TestPeer again = cluster.start("full");

            assertThat(again.pins().contains(large(1).cid())).isTrue();
        }
    }

    @Test
    @Tag("slow")
    void anEngineWhoseDatastoreIsClosedWhileEntriesWaitReleasesItsFolderAndReplaysThem() {
        try (TestCluster cluster = new TestCluster(folder)) {
            TestPeer leader = cluster.start("leader");
            TestPeer peer = cluster.start("full");
            peer.beforeWrite(() -> {
                Await.until("the engine waits for its writer", Duration.ofSeconds(30), FullDiskTest::ending, () -> "");
                peer.store().close();
            });
            for (int i = 0; i < 3; i++) {
                TestCluster.join(leader.consensus().logPin(large(i)).toCompletableFuture());
            }
            peer.close();

            TestPeer again = cluster.start("full");
            Await.until(
                    "the entries are replayed",
                    TestPins.PATIENCE,
                    () -> again.pins().size() == 3 ? "" : "not yet",
                    () -> "");
        }
    }

    @Test
    @Tag("slow")
    void aSnapshotWhoseDatastoreIsClosedUnderItIsInstalledAtTheNextStart() {
        try (TestCluster cluster = new TestCluster(folder)) {
            cluster.set("snapshot.threshold", 20L);
            cluster.set("trailing.logs", 5L);
            TestPeer leader = cluster.start("leader");
            cluster.start("other");
            cluster.start("away").close();
            TestPins.pinUntilTheLogIsPurged(leader);
            TestPeer peer = cluster.startWithoutWaiting("away");
            CompletableFuture<Void> installing = new CompletableFuture<>();
            peer.beforeWrite(() -> {
                if (StackWalker.getInstance()
                        .walk(frames ->
                                frames.anyMatch(frame -> frame.getMethodName().equals("reinitialize")))) {
                    installing.complete(null);
                    Await.until(
                            "the engine waits for its writer", Duration.ofSeconds(30), FullDiskTest::ending, () -> "");
                    peer.store().close();
                }
            });
            TestCluster.join(installing);
            peer.close();

            assertThat(cluster.start("away").pins().size()).isEqualTo(TestPins.PURGING_PINS);
        }
    }

    @Test
    @Tag("slow")
    void anEngineEndsAlsoWithoutRoomForItsLastSnapshot() {
        try (TestCluster cluster = new TestCluster(folder)) {
            TestPeer peer = cluster.start("full");
            TestCluster.join(peer.consensus().logPin(large(1)).toCompletableFuture());
            peer.beforeWrite(() -> {
                throw new ClusterException(ErrorCode.STORAGE, "disk full");
            });
            peer.close();

            assertThat(cluster.start("full").pins().contains(large(1).cid())).isTrue();
        }
    }

    private static String ending() {
        boolean waits = Thread.getAllStackTraces().values().stream()
                .flatMap(Arrays::stream)
                .anyMatch(frame -> frame.getMethodName().equals("stopAndJoin"));
        return waits ? "" : "it does not end yet";
    }

    private static void write(Path file, String text) throws IOException {
        try (Writer out = new BufferedWriter(
                new OutputStreamWriter(new AtomicFileOutputStream(file.toFile()), StandardCharsets.UTF_8))) {
            out.write(text);
            out.flush();
        }
    }

    private static void fill(Path file) throws IOException {
        try (OutputStream out = Files.newOutputStream(file)) {
            while (true) {
                out.write(new byte[4096]);
            }
        } catch (IOException full) {
            assertThat(Files.size(file)).isPositive();
        }
    }
}
