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

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.itests.testkit.Await;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;

/** Several peers: who decides, who comes and goes, and what they know afterwards. */
class RaftClusterTest {
    private static final Duration PATIENCE = Duration.ofSeconds(40);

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
    void aFollowerLetsOtherThreadsGoFirstWhileItAppliesAndALeaderDoesNot() {
        TestPeer leader = cluster.start("a");
        TestPeer follower = cluster.start("b");
        pin(leader, 1);
        awaitPins(follower, 1);
        assertThat(follower.gaveWay()).isPositive();
        assertThat(leader.gaveWay()).isZero();
    }

    @Test
    void anyPeerWritesAndChangesTheMembers() {
        TestPeer first = cluster.start("a");
        TestPeer second = cluster.start("b");
        TestPeer third = cluster.start("c");

        pin(second, 1);
        assertThat(second.pins().contains(cid(1))).isTrue();
        pin(third, 2);
        awaitPins(first, 2);
        assertThat(third.consensus().peers())
                .containsExactlyInAnyOrder(first.id(), second.id(), third.id())
                .isSorted();

        // asked at a follower
        TestCluster.join(second.consensus().removePeer(third.id()).toCompletableFuture());
        assertThat(first.consensus().peers()).hasSize(2);
        Await.until(
                "the removed peer knows",
                PATIENCE,
                () -> third.consensus().peers().contains(third.id()) ? "it is still a member" : "",
                () -> "");
        third.close();

        assertThat(folder.resolve("c/raft")).doesNotExist();
        assertThat(folder.resolve("c/raft.old.0/pins")).exists();
        pin(first, 3);
        awaitPins(second, 3);
    }

    @Test
    void whoWasRemovedWhileItWasAwayFindsOutAndCleans() {
        TestPeer first = cluster.start("a");
        cluster.start("b");
        TestPeer away = cluster.start("c");
        pin(away, 1);
        away.close();
        TestCluster.join(first.consensus().removePeer(away.id()).toCompletableFuture());

        TestPeer back = cluster.startWithoutWaiting("c");
        Await.until(
                "the removed peer knows",
                PATIENCE,
                () -> back.consensus().peers().contains(back.id()) ? "it is still a member" : "",
                () -> "");
        back.close();

        assertThat(folder.resolve("c/raft")).doesNotExist();
        assertThat(folder.resolve("c/raft.old.0/pins")).exists();
    }

    /** Were it left to heartbeats, twice a second, these would not be done within the patience. */
    @Test
    void aFollowerHearsOfEachOfItsWritesWithoutWaitingForAHeartbeat() {
        List<TestPeer> peers = List.of(cluster.start("a"), cluster.start("b"), cluster.start("c"));
        TestPeer follower = cluster.other(cluster.leader());

        assertThat(CompletableFuture.runAsync(() -> {
                    for (int number = 1; number <= 400; number++) {
                        pin(follower, number);
                        assertThat(follower.pins().contains(cid(number))).isTrue();
                    }
                }))
                .succeedsWithin(PATIENCE);
        peers.forEach(peer -> awaitPins(peer, 400));
    }

    /** The engine would look by itself after both timeouts together, which is beyond the patience. */
    @Test
    void whoJoinsAQuietClusterIsAMemberAsSoonAsItHasThePins() {
        cluster.set("election.timeout", "2m");
        pin(cluster.start("a"), 1);

        TestPeer joined = cluster.start("b");

        assertThat(joined.consensus().peers()).hasSize(2);
        assertThat(joined.pins().contains(cid(1))).isTrue();
    }

    @Test
    void theLastMemberCannotBeRemovedAndUnknownOnesNeedNot() {
        TestPeer alone = cluster.start("a");

        TestCluster.join(alone.consensus()
                .removePeer(PeerId.of(PrivateKey.generate(KeyType.ED25519)))
                .toCompletableFuture());
        assertThatThrownBy(() -> TestCluster.join(
                        alone.consensus().removePeer(alone.id()).toCompletableFuture()))
                .hasMessageContaining("cannot remove ourselves from a 1-peer cluster");
    }

    @Test
    void theLeaderCanLeaveToo() {
        cluster.start("a");
        cluster.start("b");
        cluster.start("c");
        for (int left = 2; left > 0; left--) {
            TestPeer leader = cluster.leader();
            TestPeer other = cluster.other(leader);
            pin(leader, left);

            TestCluster.join(leader.consensus().removePeer(leader.id()).toCompletableFuture());

            assertThat(leader.consensus().peers()).doesNotContain(leader.id());
            leader.close();
            assertThat(folder.resolve(leader.name() + "/raft")).doesNotExist();
            pin(other, 100 + left);
            assertThat(other.consensus().peers()).hasSize(left);
        }
        assertThat(cluster.leader().pins().size()).isEqualTo(4);
    }

    @Test
    void whoeverStopsHandsOverSoThatWritersOnlyWait() {
        cluster.start("a");
        cluster.start("b");
        cluster.start("c");
        for (int round = 0; round < 3; round++) {
            TestPeer leader = cluster.leader();
            TestPeer writer = cluster.other(leader);
            List<CompletableFuture<Void>> writes = new ArrayList<>();
            int from = round * 1000;
            writes.add(log(writer, from));
            CompletableFuture<Void> stopped = CompletableFuture.runAsync(leader::close);
            for (int i = 1; !stopped.isDone() || i < 20; i++) {
                CompletableFuture<Void> write = log(writer, from + i);
                TestCluster.join(write);
            }
            stopped.join();
            cluster.start(leader.name());
            awaitPins(cluster.other(writer), writer.pins().size());
        }
    }

    @Test
    void whoWasAwayForLongGetsAllPinsAtOnceAndKeepsWhatIsEqual() {
        cluster.set("snapshot.threshold", 20L);
        cluster.set("trailing.logs", 5L);
        TestPeer first = cluster.start("a");
        cluster.start("b");
        TestPeer away = cluster.start("c");
        pin(first, 0);
        awaitPins(away, 1);
        away.close();
        for (int i = 1; i < 100; i++) {
            pin(first, i);
        }
        TestCluster.join(first.consensus().logUnpin(pinOf(0)).toCompletableFuture());

        TestPeer back = cluster.start("c");

        awaitPins(back, 99);
        assertThat(back.pins().contains(cid(0))).isFalse();
        pin(back, 200);
        awaitPins(first, 100);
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
    void aPeerThatIsNotThereIsNotAddedAndNamed() {
        cluster.set("wait.for.leader.timeout", "1s");
        TestPeer alone = cluster.start("a");
        PeerId nobody = PeerId.of(PrivateKey.generate(KeyType.ED25519));

        assertThatThrownBy(
                        () -> TestCluster.join(alone.consensus().addPeer(nobody).toCompletableFuture()))
                .hasMessageContainingAll("only a peer that runs under raft", "no answer from " + nobody);
        assertThat(alone.consensus().peers()).containsExactly(alone.id());
    }

    @Test
    void aMemberThatLostItsFolderIsAddedAgainAndCountsOnlyThen() throws IOException {
        TestPeer first = cluster.start("a");
        TestPeer second = cluster.start("b");
        TestPeer lost = cluster.start("c");
        pin(first, 1);
        lost.close();
        try (Stream<Path> files = Files.walk(folder.resolve("c"))) {
            files.sorted(Comparator.reverseOrder())
                    .forEach(file -> file.toFile().delete());
        }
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
        Await.until(
                "the removed peer knows",
                PATIENCE,
                () -> removed.consensus().peers().contains(removed.id()) ? "it is still a member" : "",
                () -> "");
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
        int end = log.length;
        while (log[end - 1] == 0) {
            end--;
        }
        byte[] begun = {(byte) 0x90, 1, 'b', 'e', 'g', 'u', 'n'};
        byte[] torn = Arrays.copyOf(log, Math.max(log.length, end + 1000));
        System.arraycopy(begun, 0, torn, end, begun.length);
        assertThat(TornTail.find(log)).isEqualTo(-1);
        assertThat(TornTail.find(torn)).isEqualTo(end);
        Files.write(inProgress("a"), torn);

        TestPeer again = cluster.start("a");

        assertThat(again.pins().size()).isEqualTo(2);
        pin(again, 3);
    }

    private Path inProgress(String name) throws IOException {
        try (Stream<Path> files = Files.walk(folder.resolve(name + "/raft"))) {
            return files.filter(file -> file.getFileName().toString().startsWith("log_inprogress"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static void pin(TestPeer peer, int number) {
        TestCluster.join(log(peer, number));
    }

    private static CompletableFuture<Void> log(TestPeer peer, int number) {
        return peer.consensus().logPin(pinOf(number)).toCompletableFuture();
    }

    private static Pin pinOf(int number) {
        return Pin.of(
                cid(number),
                PinOptions.builder().name("n" + number).replication(-1, -1).build());
    }

    private static Cid cid(int number) {
        return Cid.v1(Cid.RAW, Multihash.sha256(new byte[] {(byte) number, (byte) (number >> 8)}));
    }

    private static void awaitPins(TestPeer peer, long count) {
        Await.until(
                count + " pins",
                PATIENCE,
                () -> peer.pins().size() == count
                        ? ""
                        : "there are " + peer.pins().size(),
                () -> "");
    }
}
