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
import static org.pinion.consensus.raft.TestPins.awaitPins;
import static org.pinion.consensus.raft.TestPins.cid;
import static org.pinion.consensus.raft.TestPins.pin;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.LongTest;

/** What survivors do when members are gone for good. */
@Tag("slow")
class LostMajorityTest {
    @TempDir
    Path folder;

    private TestCluster cluster;

    @BeforeEach
    void makeCluster() {
        cluster = new TestCluster(folder);
        // The tests need to know the leader, which a busy machine must not replace.
        cluster.set("heartbeat.timeout", "2s");
    }

    @AfterEach
    void stopCluster() {
        cluster.close();
    }

    @Test
    void theSurvivorKeepsAWriteOfWhoseCommitItNeverHeardAndTheLostMembersStayOut() {
        TestPeer leader = cluster.start("a");
        TestPeer other = cluster.start("b");
        TestPeer survivor = cluster.start("c");
        crash(other);
        leader.counts.heartbeatGate = new CompletableFuture<>();
        pin(leader, 1);
        crash(leader);
        assertThat(survivor.pins().contains(cid(1))).isFalse();

        assertThat(recover(survivor)).containsExactlyInAnyOrder(leader.id(), other.id());

        assertThat(survivor.pins().contains(cid(1))).isTrue();
        pin(survivor, 2);
        survivor.close();
        TestPeer restarted = cluster.start("c");
        List<TestPeer> returned = List.of(cluster.startWithoutWaiting("a"), cluster.startWithoutWaiting("b"));
        returned.forEach(TestPeer::awaitRemoved);
        assertThat(returned).allMatch(peer -> peer.consensus().leader().isEmpty());
        assertThat(restarted.consensus().peers()).containsExactly(survivor.id());
        awaitPins(cluster.start("new"), 2);
    }

    @Test
    void theSurvivorWithTheNewestLogLeadsWhereverTheCommandRuns() {
        List<TestPeer> peers = Stream.of("a", "b", "c", "d").map(cluster::start).toList();
        crash(peers.get(3));
        pin(peers.get(0), 1);
        crash(peers.get(0));
        crash(peers.get(1));
        TestPeer stale = cluster.startWithoutWaiting("d");
        awaitNoLeader(peers.get(2));
        await("its engine", () -> stale.consensus().peers().size() == 4);

        assertThat(recover(stale)).hasSize(2);

        awaitPins(stale, 1);
        assertThat(stale.consensus().peers())
                .containsExactlyInAnyOrder(stale.id(), peers.get(2).id());
    }

    @Test
    void lostMembersThatHaveElectedALeaderStopWhenTheyReachTheSurvivor() {
        List<TestPeer> peers = Stream.of("a", "b", "c").map(cluster::start).toList();
        crash(peers.get(0));
        crash(peers.get(1));
        assertThat(recover(peers.get(2))).hasSize(2);
        pin(peers.get(2), 1);
        peers.get(2).close();
        List<TestPeer> returned = List.of(cluster.startWithoutWaiting("a"), cluster.start("b"));
        pin(returned.get(1), 2);

        TestPeer survivor = cluster.start("c");

        returned.forEach(TestPeer::awaitRemoved);
        assertThat(survivor.pins().contains(cid(1))).isTrue();
        assertThat(survivor.pins().contains(cid(2))).isFalse();
    }

    @Test
    @LongTest
    void nineMembersOutlastTheLossOfFour() {
        List<TestPeer> peers = IntStream.range(0, 9)
                .mapToObj(number -> cluster.start("peer" + number))
                .toList();
        pin(peers.get(0), 1);

        peers.subList(0, 4).forEach(LostMajorityTest::crash);

        await(
                "a new leader",
                () -> peers.subList(4, 9).stream()
                        .anyMatch(peer -> peer.consensus().leader().equals(Optional.of(peer.id()))));
        pin(peers.get(8), 2);
        peers.subList(4, 9).forEach(peer -> awaitPins(peer, 2));
    }

    @Test
    void aClusterWithAMajorityIsLeftAlone() {
        List<TestPeer> peers = Stream.of("a", "b", "c").map(cluster::start).toList();
        crash(peers.get(2));

        assertThatThrownBy(() ->
                        peers.get(1).consensus().recover().toCompletableFuture().join())
                .hasMessageContaining("nothing was changed");

        assertThat(peers.get(1).consensus().peers()).hasSize(3);
    }

    private static List<PeerId> recover(TestPeer survivor) {
        awaitNoLeader(survivor);
        return survivor.consensus().recover().toCompletableFuture().join();
    }

    private static void awaitNoLeader(TestPeer peer) {
        await("no leader", () -> peer.consensus().leader().isEmpty());
    }

    private static void crash(TestPeer peer) {
        peer.disconnect();
        peer.close();
    }

    private static void await(String what, BooleanSupplier condition) {
        Await.until(what, TestPins.PATIENCE, () -> condition.getAsBoolean() ? "" : "not yet", () -> "");
    }
}
