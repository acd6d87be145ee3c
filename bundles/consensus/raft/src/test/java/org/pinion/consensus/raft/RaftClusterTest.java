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
import static org.pinion.consensus.raft.TestPins.PATIENCE;
import static org.pinion.consensus.raft.TestPins.awaitPins;
import static org.pinion.consensus.raft.TestPins.cid;
import static org.pinion.consensus.raft.TestPins.log;
import static org.pinion.consensus.raft.TestPins.pin;
import static org.pinion.consensus.raft.TestPins.pinOf;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;

/** Several peers: who decides, who comes and goes, and what they know afterwards. */
class RaftClusterTest {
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
    @Tag("slow")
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
        third.awaitRemoved();
        third.close();

        assertThat(folder.resolve("c/raft")).doesNotExist();
        assertThat(folder.resolve("c/raft.old.0/pins")).exists();
        pin(first, 3);
        awaitPins(second, 3);
    }

    /** A forced removal replaces the cluster secret next, after which the removed member could ask nobody. */
    @Test
    @Tag("slow")
    void aRemovedMemberKnowsItWhenTheRemovalReturns() {
        TestPeer first = cluster.start("a");
        TestPeer removed = cluster.start("b");

        TestCluster.join(first.consensus().removePeer(removed.id()).toCompletableFuture());
        removed.disconnect();

        removed.awaitRemoved();
    }

    @Test
    @Tag("slow")
    void whoWasRemovedWhileItWasAwayFindsOutAndCleans() {
        TestPeer first = cluster.start("a");
        cluster.start("b");
        TestPeer away = cluster.start("c");
        pin(away, 1);
        away.close();
        TestCluster.join(first.consensus().removePeer(away.id()).toCompletableFuture());

        TestPeer back = cluster.startWithoutWaiting("c");
        back.awaitRemoved();
        back.close();

        assertThat(folder.resolve("c/raft")).doesNotExist();
        assertThat(folder.resolve("c/raft.old.0/pins")).exists();
    }

    /** Were it left to heartbeats, twice a second, these would not be done within the patience. */
    @Test
    @Tag("slow")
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
    @Tag("slow")
    void whoJoinsAQuietClusterIsAMemberAsSoonAsItHasThePins() {
        cluster.set("election.timeout", "2m");
        pin(cluster.start("a"), 1);

        TestPeer joined = cluster.start("b");

        assertThat(joined.consensus().peers()).hasSize(2);
        assertThat(joined.pins().contains(cid(1))).isTrue();
    }

    @Test
    @Tag("slow")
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
    @Tag("slow")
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
    @Tag("slow")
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
    @Tag("slow")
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
    @Tag("slow")
    void aPeerThatIsNotThereIsNotAddedAndNamed() {
        cluster.set("wait.for.leader.timeout", "1s");
        TestPeer alone = cluster.start("a");
        PeerId nobody = PeerId.of(PrivateKey.generate(KeyType.ED25519));

        assertThatThrownBy(
                        () -> TestCluster.join(alone.consensus().addPeer(nobody).toCompletableFuture()))
                .hasMessageContainingAll("only a reachable peer that runs raft", "no response from " + nobody);
        assertThat(alone.consensus().peers()).containsExactly(alone.id());
    }

    @Test
    @Tag("slow")
    void aWriteThatArrivesWhileTheEngineStartsIsCommitted() {
        cluster.start("a").close();

        TestPeer restarted = cluster.startWithoutWaiting("a");
        pin(restarted, 1);

        assertThat(restarted.pins().contains(cid(1))).isTrue();
    }
}
