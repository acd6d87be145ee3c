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
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.pinion.consensus.raft.TestPins.PATIENCE;
import static org.pinion.consensus.raft.TestPins.awaitPins;
import static org.pinion.consensus.raft.TestPins.pin;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;

/** What the transfer of a snapshot leaves on the disks, and what a member does while it installs one. */
@Tag("slow")
class RaftSnapshotsTest {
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

    private List<Path> snapshotFiles() throws IOException {
        try (Stream<Path> files =
                Files.find(folder, 5, (file, attributes) -> file.toString().matches(".*/sm/pins-.*"))) {
            return files.toList();
        }
    }

    private void awaitNoSnapshotFile() {
        Await.until(
                "no snapshot file is left",
                PATIENCE,
                () -> {
                    List<Path> files = snapshotFiles();
                    return files.isEmpty() ? "" : files.toString();
                },
                () -> "");
    }

    @Test
    void theLeaderDeletesTheFilesThatItHasSentToNewMembers() {
        TestPeer leader = cluster.start("a");
        pin(leader, 1);
        cluster.start("b");
        pin(leader, 2);

        awaitPins(cluster.start("c"), 2);

        assertThat(leader.counts.snapshotRequests).hasValueGreaterThanOrEqualTo(2);
        awaitNoSnapshotFile();
    }

    @Test
    void noFileIsKeptOrWrittenForAFollowerThatHasDiedDuringTheTransfer() {
        cluster.set("snapshot.threshold", 20L);
        cluster.set("trailing.logs", 0L);
        cluster.start("a");
        cluster.start("b");
        cluster.start("c").close();
        TestPeer leader = cluster.leader();
        TestPins.pinUntilTheLogIsPurged(leader);
        CompletableFuture<Void> died = new CompletableFuture<>();
        leader.counts.snapshotGate = died;
        leader.counts.snapshotRequests.set(0);
        TestPeer dying = cluster.startWithoutWaiting("c");
        Await.until(
                "the transfer begins",
                PATIENCE,
                () -> leader.counts.snapshotRequests.get() > 0 ? "" : "none",
                () -> "");

        dying.close();
        died.complete(null);
        int pins = TestPins.PURGING_PINS + 60;
        IntStream.range(TestPins.PURGING_PINS, pins).forEach(number -> pin(leader, number));

        awaitNoSnapshotFile();
        awaitPins(cluster.start("c"), pins);
        awaitNoSnapshotFile();
    }

    @Test
    void aMemberExportsNothingWhileItInstallsASnapshot() {
        TestPeer leader = cluster.start("a");
        pin(leader, 1);
        List<String> exports = new CopyOnWriteArrayList<>();

        try (TestPeer joining = cluster.startWithoutAdding("b")) {
            joining.beforeWrite(() -> {
                if (joining.changedRecords().contains(TestPeer.SNAPSHOT)
                        && joining.pins().size() == 0) {
                    exports.add(catchThrowable(() -> joining.consensus().checkWhole())
                            .getMessage());
                }
            });
            TestCluster.join(leader.consensus().addPeer(joining.id()).toCompletableFuture());
            awaitPins(joining, 1);
        }

        assertThat(exports).isNotEmpty().allMatch(refusal -> refusal.contains("installing a snapshot"));
    }

    @Test
    void aMemberHasNotCaughtUpWhileItsStateIsHalfInstalled() {
        RaftConsensus member = cluster.start("a").consensus();
        assertThat(member.isCaughtUp()).isTrue();

        member.recordFeed().setHalfInstalled(true);

        assertThat(member.isCaughtUp()).isFalse();
        assertThat(member.isBehind()).isTrue();
    }
}
