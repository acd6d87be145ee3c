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
package org.pinion.consensus.swap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.consensus.swap.SwapCluster.other;
import static org.pinion.itests.simulator.SimulatedCluster.await;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pinion.consensus.crdt.offline.DagCheck;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedCluster.Mode;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.spi.consensus.internal.ConsensusSwap;
import org.pinion.spi.consensus.internal.TrustRecord;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordCommits;
import org.pinion.spi.records.RecordReader;
import org.pinion.spi.records.RecordSync;
import org.pinion.toolkit.internal.RemovalState;

class ConsensusSwapTest {
    @ParameterizedTest
    @EnumSource(Mode.class)
    void writesAndReadsGoOnThroughASwapAndBack(Mode first) {
        try (SwapCluster swap = new SwapCluster(first, 1, 3)) {
            swap.fill(60);
            swap.startLoad();
            for (Mode target : List.of(other(first), first)) {
                swap.cluster.run(Duration.ofSeconds(1));
                assertThat(swap.swapTo(target))
                        .last()
                        .isEqualTo("the consensus is " + target.name().toLowerCase(Locale.ROOT) + " on all 3 members");
            }
            swap.cluster.run(Duration.ofSeconds(1));
            swap.stopLoad();

            swap.checkWhole();
            assertThat(swap.cluster.completedSwaps).isEqualTo(2);
            assertThat(swap.refusals).isEmpty();
            assertThat(swap.longestWrite).isLessThan(Duration.ofSeconds(1));
            assertThat(swap.longestRead).isLessThan(swap.longestWrite);
        }
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void aRequestThatHasPassedItsBarrierBeforeASwapReadsOnAfterIt(Mode first) {
        try (SwapCluster swap = new SwapCluster(first, 11, 3)) {
            swap.fill(3);
            RecordReader reader =
                    await(swap.cluster.peer(1).get(RecordCommits.class).barrier());

            swap.swapTo(other(first));
            swap.fill(1);
            swap.cluster.settle();

            assertThat(reader.get(SwapCluster.TABLE, "n1")).isPresent();
            assertThat(reader.scan(SwapCluster.TABLE, "", "").take(10))
                    .extracting(ClusterRecord::key)
                    .containsExactly("n1", "n2", "n3", "n4");
        }
    }

    @Test
    void whatRaftHasWrittenCanBeRemovedUnderCrdtAndReachesANewMember() {
        try (SwapCluster swap = new SwapCluster(Mode.RAFT, 2, 3)) {
            swap.fill(300);
            swap.swapTo(Mode.CRDT);
            assertThat(swap.cluster.peers.stream()
                            .map(peer -> peer.get(RemovalState.class).acceptedHistory())
                            .distinct())
                    .as("the heads")
                    .hasSize(1);
            swap.cluster.peers.forEach(
                    peer -> assertThat(new DagCheck().check(peer.disk, false)).isEmpty());

            SimulatedPeer newcomer = swap.cluster.addPeer();
            newcomer.start();
            swap.cluster.runUntil(
                    Duration.ofMinutes(1), () -> newcomer.get(RecordSync.class).hasReceived());
            assertThat(newcomer.get(ClusterRecords.class)
                            .scan(SwapCluster.TABLE, "")
                            .take(1000))
                    .hasSize(300);

            swap.removeAll(1);
            swap.cluster.settle();
            swap.cluster.peers.forEach(swap::checkWrites);
        }
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void aLonePeerSwapsByItself(Mode first) {
        try (SwapCluster swap = new SwapCluster(first, 3, 1)) {
            swap.fill(5);
            await(swap.begin(0, other(first), ConsensusSwap.Mode.LONE_PEER));
            swap.checkWhole();
            assertThat(swap.cluster.mode).isEqualTo(other(first));
        }
    }

    @Test
    void aDryRunWritesNothing() {
        try (SwapCluster swap = new SwapCluster(Mode.CRDT, 4, 3)) {
            assertThat(await(swap.begin(0, Mode.RAFT, ConsensusSwap.Mode.DRY_RUN)))
                    .containsExactly("all 3 members can change from crdt to raft; nothing was changed");
            assertThat(swap.cluster.peers).noneMatch(peer -> SwapState.isStored(peer.disk));
        }
    }

    @Test
    void aRefusalNamesThePeerAndTheCure() {
        try (SwapCluster swap = new SwapCluster(Mode.CRDT, 5, 3)) {
            SimulatedCluster cluster = swap.cluster;
            assertThatThrownBy(() -> swap.swapTo(Mode.CRDT)).hasMessage("the consensus is crdt already");
            assertThatThrownBy(() -> await(swap.begin(0, Mode.RAFT, ConsensusSwap.Mode.LONE_PEER)))
                    .hasMessageContaining("add --cluster");

            cluster.peer(1).diskFull = true;
            assertThatThrownBy(() -> swap.swapTo(Mode.RAFT))
                    .hasMessageContaining("peer1: its datastore has 0 MiB free, and the swap needs 17 MiB; free space");
            cluster.peer(1).diskFull = false;

            cluster.peer(2).kill();
            cluster.settle();
            assertThatThrownBy(() -> swap.swapTo(Mode.RAFT))
                    .hasMessageContaining("peer2 is offline; start it, or remove it");

            cluster.swaps = false;
            cluster.peer(2).start();
            cluster.settle();
            assertThatThrownBy(() -> swap.swapTo(Mode.RAFT))
                    .hasMessageContaining("peer2: it runs IPFS Cluster, or its bundle");

            cluster.peer(2).follower = true;
            cluster.peer(2).start();
            cluster.settle();
            assertThatThrownBy(() -> swap.swapTo(Mode.RAFT)).hasMessageContaining("peer2 is a follower");
            assertThat(cluster.peers).noneMatch(peer -> SwapState.isStored(peer.disk));
        }
    }

    @Test
    void aRaftMemberWhoseRemovalWasInterruptedIsNamed() {
        try (SwapCluster swap = new SwapCluster(Mode.RAFT, 9, 3)) {
            await(swap.cluster
                    .peer(0)
                    .get(ClusterRecords.class)
                    .put(
                            TrustRecord.TABLE,
                            swap.cluster.peer(2).id.toString(),
                            "distrusted".getBytes(StandardCharsets.UTF_8)));

            assertThatThrownBy(() -> swap.swapTo(Mode.CRDT))
                    .hasMessageContaining("peer2 is distrusted by the cluster records");
        }
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void membersThatDoNotConvergeKeepTheirConsensusAndTheirWrites(Mode first) {
        try (SwapCluster swap = new SwapCluster(first, 6, 3)) {
            swap.cluster.pinLog.hold(swap.cluster.peer(2));
            swap.fill(3);
            assertThatThrownBy(() -> swap.swapTo(other(first)))
                    .hasMessageContaining("the consensus stays")
                    .hasMessageContaining("peer2");
            swap.cluster.pinLog.release();
            swap.checkWhole();
            assertThat(swap.cluster.completedSwaps).isZero();
        }
    }

    @Test
    void ofTwoCommandsAtOnceAtMostOneSucceeds() {
        for (int seed = 0; seed < 5; seed++) {
            try (SwapCluster swap = new SwapCluster(Mode.CRDT, seed, 3)) {
                swap.fill(3);
                List<CompletableFuture<List<String>>> commands = List.of(
                        swap.begin(0, Mode.RAFT, ConsensusSwap.Mode.CLUSTER),
                        swap.begin(1, Mode.RAFT, ConsensusSwap.Mode.CLUSTER));
                swap.cluster.runUntil(
                        Duration.ofMinutes(1), () -> commands.stream().allMatch(CompletableFuture::isDone));
                swap.checkWhole();
                assertThat(commands)
                        .filteredOn(command -> !command.isCompletedExceptionally())
                        .hasSize(swap.cluster.completedSwaps);
            }
        }
    }

    @Test
    void aClientThatLeavesBeforeTheDecisionEndsTheSwap() {
        try (SwapCluster swap = new SwapCluster(Mode.RAFT, 7, 3)) {
            swap.fill(20);
            try (Cursor<ConsensusSwap.Progress> lines =
                    swap.cluster.peer(0).get(ConsensusSwap.class).begin("crdt", ConsensusSwap.Mode.CLUSTER)) {
                lines.next();
                assertThat(lines.next().message()).contains("prepared");
                assertThat(SwapCluster.rows(swap.cluster.peer(1), Mode.CRDT)).isPositive();
            }
            swap.checkWhole();
            assertThat(swap.cluster.completedSwaps).isZero();
        }
    }

    @Test
    void aMemberThatDiesAtTheDecisionIsMissed() {
        try (SwapCluster swap = new SwapCluster(Mode.CRDT, 10, 3)) {
            SimulatedPeer victim = swap.cluster.peer(2);
            victim.afterDiskWrite = batch -> {
                SwapState state = SwapState.read(victim.disk);
                if (state != null && state.phase() == SwapState.Phase.COMMITTED) {
                    victim.kill();
                }
            };
            assertThatThrownBy(() -> swap.swapTo(Mode.RAFT)).hasMessageContaining("peer2");

            assertThat(swap.cluster.peer(0).get(PeerNames.class).offlineSince(victim.id))
                    .isPresent();
        }
    }

    @Test
    void theOldDataStaysUntilEveryMemberHasSavedTheNewConsensus() {
        try (SwapCluster swap = new SwapCluster(Mode.CRDT, 8, 3)) {
            swap.fill(3);
            SimulatedPeer full = swap.cluster.peer(2);
            full.afterDiskWrite = batch -> {
                SwapState state = SwapState.read(full.disk);
                full.diskFull = state != null && state.phase() == SwapState.Phase.COMMITTED;
            };
            assertThatThrownBy(() -> swap.swapTo(Mode.RAFT))
                    .hasMessageContaining(
                            "the consensus is raft now, but these members have not finished their switch: peer2");
            swap.cluster.settle();
            assertThat(swap.cluster.peers).allSatisfy(peer -> {
                assertThat(SwapCluster.rows(peer, Mode.CRDT)).isPositive();
                assertThat(peer.problems()).contains("consensus-swap");
            });

            full.afterDiskWrite = batch -> {};
            full.diskFull = false;
            full.start();
            swap.checkWhole();
            assertThat(swap.cluster.completedSwaps).isOne();
        }
    }
}
