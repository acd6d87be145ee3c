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
import static org.pinion.consensus.raft.TestPins.awaitPins;
import static org.pinion.consensus.raft.TestPins.cid;
import static org.pinion.consensus.raft.TestPins.pin;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.consensus.raft.log.SegmentScanner;
import org.pinion.itests.testkit.Await;
import org.pinion.spi.health.Problem;
import org.pinion.spi.state.internal.UnpinHolds;

/** Peers whose folders are old, lost or damaged. */
@Tag("slow")
class RaftFolderTest {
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
    void whoJoinsTakesOverTheClustersPinsAndKeepsItsOldOnesAsABackup() throws IOException {
        TestPeer late = cluster.start("late");
        pin(late, 7);
        pin(late, 8);
        late.close();
        TestPeer first = cluster.start("a");
        IntStream.range(0, 8).forEach(i -> pin(first, i));

        TestPeer joined = cluster.rejoin("late");

        awaitPins(joined, 8);
        assertThat(joined.pins().contains(cid(8))).isFalse();
        assertThat(UnpinHolds.of(joined.store(), cid(8))).isEqualTo(UnpinHolds.Hold.KEPT);

        // a later unpin by a user counts
        pin(first, 8);
        TestCluster.join(joined.consensus().logUnpin(TestPins.pinOf(8)).toCompletableFuture());
        Await.until(
                "the hold ends",
                PATIENCE,
                () -> UnpinHolds.of(joined.store(), cid(8)) == UnpinHolds.Hold.NONE ? "" : "it is still there",
                () -> "");
        assertThat(Files.size(folder.resolve("late/raft.old.0/pins"))).isPositive();
    }

    @Test
    void aMemberThatJoinsAgainKeepsItsLogOnlyIfTheOthersAreNoMajority() {
        TestPeer first = cluster.start("a");
        TestPeer second = cluster.start("b");
        pin(first, 1);
        second.close();

        pin(cluster.rejoin("b"), 2);
        assertThat(folder.resolve("b/raft.old.0")).doesNotExist();

        cluster.start("c").close();
        TestPeer third = cluster.rejoin("c");
        assertThat(folder.resolve("c/raft.old.0/pins")).exists();
        awaitPins(third, 2);
    }

    @Test
    void aMemberThatLostItsFolderIsAddedAgainAndCountsOnlyThen() throws IOException {
        TestPeer first = cluster.start("a");
        TestPeer second = cluster.start("b");
        TestPeer lost = cluster.start("c");
        pin(first, 1);
        lost.close();
        lose("c");
        pin(first, 2);

        TestPeer back = cluster.rejoin("c");

        awaitPins(back, 2);
        pin(back, 3);
        assertThat(second.consensus().peers()).contains(back.id()).hasSize(3);
        // with another one away it has to agree
        second.close();
        pin(first, 4);
        awaitPins(back, 4);
    }

    @Test
    void aBackupInThePlaceOfTheFolderIsTheBeginningOfACluster() throws IOException {
        TestPeer first = cluster.start("a");
        TestPeer removed = cluster.start("b");
        pin(first, 1);
        pin(first, 2);
        TestCluster.join(first.consensus().removePeer(removed.id()).toCompletableFuture());
        removed.awaitRemoved();
        removed.close();
        first.close();
        Files.move(folder.resolve("b/raft.old.0"), folder.resolve("b/raft"));

        TestPeer alone = cluster.start("b");

        assertThat(alone.pins().size()).isEqualTo(2);
        pin(alone, 3);
        assertThat(alone.consensus().peers()).containsExactly(alone.id());
    }

    @Test
    void whatAPowerCutLeftAtTheEndOfTheLogIsCutOff() throws IOException {
        TestPeer peer = cluster.start("a");
        pin(peer, 1);
        pin(peer, 2);
        // as after a power cut: nothing tidies the log up, and a third entry has only its beginning on the disk
        Path file = inProgress("a");
        byte[] log = Files.readAllBytes(file);
        peer.close();
        int end = SegmentScanner.scan(log).end();
        byte[] begun = {(byte) 0x90, 1, 'b', 'e', 'g', 'u', 'n'};
        byte[] torn = Arrays.copyOf(log, Math.max(log.length, end + 1000));
        System.arraycopy(begun, 0, torn, end, begun.length);
        assertThat(SegmentScanner.scan(log).tail()).isEqualTo(SegmentScanner.Tail.CLEAN);
        assertThat(SegmentScanner.scan(torn).tail()).isEqualTo(SegmentScanner.Tail.TORN);
        Files.write(inProgress("a"), torn);

        TestPeer again = cluster.start("a");

        assertThat(again.pins().size()).isEqualTo(2);
        pin(again, 3);
    }

    @Test
    void aFounderThatLostItsFolderCatchesUpThoughNobodyWrites() throws IOException {
        cluster.set("max.append.entries", 1L);
        TestPeer lost = cluster.start("c"); // the only member in the first entries
        TestPeer first = cluster.start("a");
        TestPeer second = cluster.start("b");
        lost.close();
        TestPeer follower = cluster.start("c");
        pin(follower, 1); // the leader knows that it has everything
        follower.close();
        lose("c");
        cluster.set("init.peerset", first.id() + "," + second.id());

        assertThat(cluster.start("c").pins().contains(cid(1))).isTrue();
    }

    @Test
    void aMemberThatBeginsAClusterByItselfTakesNothingOfTheOldOneAndSaysSo() throws IOException {
        TestPeer lost = cluster.start("c");
        cluster.start("a");
        cluster.start("b");
        pin(lost, 1);
        lost.close(); // the others are in a later term then
        lose("c");
        TestPeer leader = cluster.leader();

        TestPeer alone = cluster.start("c");
        assertThat(awaitProblem(alone, "raft-apart")).contains(leader.id().toString(), "--bootstrap");
        pin(leader, 2);
        assertThat(alone.consensus().peers()).containsExactly(alone.id());
        assertThat(alone.pins().size()).isZero();

        TestCluster.join(leader.consensus().removePeer(alone.id()).toCompletableFuture());
        assertThat(leader.consensus().addPeer(alone.id()))
                .failsWithin(PATIENCE)
                .withThrowableThat()
                .withMessageContaining("is a cluster by itself");
    }

    @Test
    void aLogThatIsDamagedInItsMiddleIsNamedAndLeftAsItIs() throws IOException {
        TestPeer peer = cluster.start("a");
        IntStream.range(0, 20).forEach(number -> pin(peer, number));
        peer.close();
        byte[] log = Files.readAllBytes(inProgress("a"));
        log[new String(log, StandardCharsets.ISO_8859_1).indexOf("n10")] ^= 1;
        Files.write(inProgress("a"), log);

        TestPeer again = cluster.startWithoutWaiting("a");

        assertThat(awaitProblem(again, "raft-stopped"))
                .contains(folder.resolve("a/raft").toString(), "checksum");
        assertThat(inProgress("a")).hasBinaryContent(log);
        assertThat(again.pins().size()).isEqualTo(20);
    }

    private static String awaitProblem(TestPeer peer, String code) {
        StringBuilder text = new StringBuilder();
        Await.until(
                code,
                PATIENCE,
                () -> {
                    List<Problem> all = peer.consensus().problems();
                    all.stream().filter(one -> one.code().equals(code)).forEach(one -> text.append(one.text()));
                    return text.isEmpty() ? "there are " + all : "";
                },
                () -> "");
        return text.toString();
    }

    private void lose(String name) throws IOException {
        try (Stream<Path> files = Files.walk(folder.resolve(name))) {
            files.sorted(Comparator.reverseOrder())
                    .forEach(file -> file.toFile().delete());
        }
    }

    private Path inProgress(String name) throws IOException {
        try (Stream<Path> files = Files.walk(folder.resolve(name + "/raft"))) {
            return files.filter(file -> file.getFileName().toString().startsWith("log_inprogress"))
                    .findFirst()
                    .orElseThrow();
        }
    }
}
