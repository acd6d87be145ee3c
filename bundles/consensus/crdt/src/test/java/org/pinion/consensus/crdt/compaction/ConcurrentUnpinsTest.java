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
package org.pinion.consensus.crdt.compaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.consensus.crdt.compaction.DagCompactionTest.compact;
import static org.pinion.consensus.crdt.compaction.DagCompactionTest.rows;
import static org.pinion.consensus.crdt.compaction.DagCompactionTest.tidy;
import static org.pinion.spi.consensus.internal.PinWrite.Intent.ADJUST;
import static org.pinion.spi.consensus.internal.PinWrite.Intent.MOVE;
import static org.pinion.spi.consensus.internal.PinWrite.Intent.OPERATOR;
import static org.pinion.spi.consensus.internal.PinWrite.Intent.OWNER;
import static org.pinion.spi.consensus.internal.PinWrite.Intent.REMOVE;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pinion.consensus.common.PinChange;
import org.pinion.consensus.crdt.TestReplica;
import org.pinion.consensus.crdt.dag.DagNode;
import org.pinion.consensus.crdt.dag.Delta;
import org.pinion.consensus.crdt.dag.Lineage;
import org.pinion.consensus.crdt.dag.SetKey;
import org.pinion.consensus.crdt.replica.ReplicaTest;
import org.pinion.consensus.crdt.store.DagHeads;
import org.pinion.consensus.crdt.store.RemovedElements;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;

/** Unpins that are concurrent with moves, and the tombstones of compaction that look like them. */
class ConcurrentUnpinsTest {
    private static final SetKey KEY = SetKey.of(TestReplica.SHARED);

    private final TestReplica mover = new TestReplica();
    private final TestReplica other = new TestReplica();
    /** It only merges, and never retracts or records a removal. */
    private final TestReplica go = new TestReplica();

    @BeforeEach
    void share() {
        mover.write(OPERATOR, "first");
        other.hear(mover);
        go.hear(mover);
    }

    private static void foreignUnpin(TestReplica peer, Delta.Element... puts) {
        DagHeads heads = peer.replica.heads();
        Delta delta = new Delta(List.of(puts), peer.replica.set().tombstones(KEY), heads.maxHeight() + 1);
        peer.replica.merge(DagNode.create(heads.cids(), delta), true);
    }

    private static void settle(TestReplica peer) {
        peer.replica.remoteRemovals().retract(true);
        peer.replica.flushLog();
    }

    private static void sync(TestReplica peer, TestReplica from) {
        peer.hear(from);
        settle(peer);
    }

    private static void writeOtherPins(TestReplica peer) {
        for (int i = 0; i < 3; i++) {
            peer.replica.commit(List.of(TestReplica.put(ReplicaTest.pin(i, "other"))));
        }
    }

    @Test
    void aForeignUnpinOutlivesMovesAndTheForeignPeerConverges() {
        writeOtherPins(go);
        foreignUnpin(go);
        mover.write(MOVE, "once");
        mover.write(MOVE, "twice");
        mover.hear(go);
        mover.reopen();
        settle(mover);
        go.hear(mover);
        assertThat(mover.names()).isEmpty();
        assertThat(go.pinList()).hasSize(3).isEqualTo(mover.pinList());
    }

    @Test
    void aThirdPeerRetractsMovesThatArriveAfterTheUnpin() {
        foreignUnpin(go);
        sync(other, go);
        for (String name : List.of("once", "twice")) {
            writeOtherPins(mover);
            mover.write(MOVE, name);
            sync(other, mover);
            assertThat(other.names()).isEmpty();
        }
    }

    @Test
    void aMoveThatArrivesWhileARetractionWaitsForItsBatchIsRetractedToo() {
        foreignUnpin(go);
        mover.write(MOVE, "once");
        other.hear(go);
        other.hear(mover);
        other.replica.remoteRemovals().retract(true);
        mover.write(MOVE, "twice");
        other.hear(mover);
        other.replica.flushLog();
        settle(other);
        assertThat(other.names()).isEmpty();
    }

    @Test
    void aForeignUnpinDropsAMoveThatWaitsForItsBatch() {
        mover.replica.append(List.of(mover.operation(MOVE, "moved")));
        foreignUnpin(go);
        sync(mover, go);
        assertThat(mover.names()).isEmpty();
        assertThat(mover.values()).isEmpty();
    }

    @Test
    void aForeignUnpinOutlivesTheMoveOfAPinFromPrunedHistory() {
        writeOtherPins(mover);
        go.hear(mover);
        compact(mover, 0);
        foreignUnpin(go);
        mover.write(MOVE, "moved");
        sync(mover, go);
        assertThat(mover.names()).isEmpty();
    }

    @Test
    void anUnpinOutlivesItsPeersCompaction() {
        other.write(REMOVE, "");
        writeOtherPins(other);
        compact(other, 0);
        other.reopen();
        mover.write(MOVE, "moved");
        sync(other, mover);
        assertThat(other.names()).isEmpty();
    }

    @Test
    void anUnpinOutlivesTheCompactionOfBothPeers() {
        other.write(REMOVE, "");
        writeOtherPins(other);
        compact(other, 0);
        mover.write(MOVE, "moved");
        compact(mover, 0);
        other.replica.snapshotMerge(null).merge(rows(mover));
        assertThat(other.names()).isEmpty();
    }

    @Test
    void packedRemovalsOfOneNodeStayWithTheirKeys() {
        List<Pin> pins =
                IntStream.range(0, 2000).mapToObj(i -> ReplicaTest.pin(i, "")).toList();
        Cid node = other.replica
                .commit(pins.stream().map(TestReplica::put).toList())
                .nodes()
                .get(0);
        List<Pin> removed = pins.subList(0, 1000);
        other.replica.commit(removed.stream().map(TestReplica::remove).toList());
        compact(other, 0);
        RemovedElements recorded = new RemovedElements(other.store);
        assertThat(pins)
                .filteredOn(pin -> recorded.of(SetKey.of(pin.cid())).contains(Lineage.fingerprint(node.multihash())))
                .isEqualTo(removed);
    }

    @Test
    void aFollowerLeavesTheRetractionToOthers() {
        foreignUnpin(go);
        mover.write(MOVE, "moved");
        other.hear(go);
        other.hear(mover);
        assertThat(other.replica.remoteRemovals().retract(false)).isEmpty();
        assertThat(other.replica.remoteRemovals().isPending()).isFalse();
    }

    @Test
    void aBatchThatUnpinsAndPinsAgainKeepsThePin() {
        foreignUnpin(go, Delta.Element.put(KEY, go.operation(OPERATOR, "again").value()));
        mover.write(MOVE, "moved");
        sync(mover, go);
        assertThat(mover.names()).contains("again");
    }

    @Test
    void anOwnerThatWaitsForItsBatchKeepsThePin() {
        mover.write(MOVE, "moved");
        foreignUnpin(go);
        mover.hear(go);
        mover.replica.append(List.of(mover.operation(OWNER, "user")));
        settle(mover);
        assertThat(mover.names()).containsExactly("user");
    }

    @Test
    void aTombstoneThatArrivesBeforeTheReplacementKeepsThePin() {
        other.write(OPERATOR, "second");
        tidy(other, "", node -> {});
        writeOtherPins(mover);
        mover.write(MOVE, "moved");
        mover.merge(other.replica.heads().cids().get(0), other::block, true);
        settle(mover);
        assertThat(mover.names()).containsExactly("moved");
    }

    @Test
    void theCompactionOfAMovedPinIsNoUnpin() {
        other.write(MOVE, "there");
        tidy(other, "", node -> {});
        mover.write(MOVE, "here");
        sync(mover, other);
        assertThat(mover.names()).containsExactlyInAnyOrder("here", "there");
    }

    @Test
    void aConcurrentPinThatLostSurvivesAMoveACompactionAndAnUnpin() {
        other.write(OPERATOR, "winner");
        mover.write(OPERATOR, "loser");
        mover.hear(other);
        mover.write(MOVE, "moved");
        tidy(mover, "", node -> {});
        other.write(REMOVE, "");
        sync(other, mover);
        assertThat(other.names()).contains("loser");
    }

    @Test
    void aPinInAnotherRootOfTheDagIsNotSuperseded() {
        TestReplica late = new TestReplica();
        late.write(OPERATOR, "late");
        other.write(OPERATOR, "second");
        late.hear(other);
        tidy(late, "", node -> {});
        other.write(REMOVE, "");
        sync(late, other);
        assertThat(late.names()).containsExactly("late");
    }

    @Test
    void aPinThatComesAndGoesWhileARemovalWaitsForItsBatchIsGone() {
        mover.replica.append(List.of(mover.operation(REMOVE, "")));
        other.write(OPERATOR, "second");
        mover.hear(other);
        other.write(REMOVE, "");
        sync(mover, other);
        assertThat(mover.names()).isEmpty();
    }

    @Test
    @Tag("slow")
    void aPinStaysExactlyIfNoUnpinHasSeenOneOfItsPuts() {
        for (int seed = 0; seed < (Boolean.getBoolean("pinion.long") ? 20_000 : 400); seed++) {
            runHistory(seed);
        }
    }

    /** Odd seeds tombstone superseded elements, after which an unpin may lose but a pin must not. */
    private static void runHistory(int seed) {
        Random random = new Random(seed);
        boolean compacts = seed % 2 == 1;
        List<TestReplica> peers = List.of(new TestReplica(), new TestReplica(), new TestReplica());
        List<Cid> puts = new ArrayList<>();
        List<List<Cid>> unpins = new ArrayList<>();
        for (int step = 0; step < 30; step++) {
            TestReplica peer = peers.get(random.nextInt(peers.size()));
            int action = random.nextInt(14);
            if (step == 0 || (action < 3 && step < 12)) {
                puts.addAll(peer.write(random.nextBoolean() ? OPERATOR : OWNER, "p" + step));
            } else if (action < 7 || peer.names().isEmpty()) {
                sync(peer, peers.get(random.nextInt(peers.size())));
            } else if (action == 7) {
                unpins.add(puts.stream()
                        .filter(put -> peer.replica.has(put.multihash()))
                        .toList());
                if (random.nextBoolean()) {
                    foreignUnpin(peer);
                } else {
                    peer.write(REMOVE, "");
                }
            } else if (action < 10 && compacts) {
                tidy(peer, "", node -> {});
            } else {
                peer.write(random.nextBoolean() ? MOVE : ADJUST, "m" + step);
            }
        }
        for (int round = 0; round < 3; round++) {
            peers.forEach(peer -> peers.forEach(from -> sync(peer, from)));
        }
        for (TestReplica peer : peers) {
            assertThat(peer.pinList())
                    .as("seed %d", seed)
                    .isEqualTo(peers.get(0).pinList());
            if (!unpins.stream().flatMap(List::stream).toList().containsAll(puts)) {
                assertThat(peer.pinList()).as("seed %d", seed).hasSize(1);
            } else if (!compacts) {
                assertThat(peer.pinList()).as("seed %d", seed).isEmpty();
            }
        }
    }

    @Test
    void aRetractionIsReportedAndIsNotPendingAfterARestart() {
        foreignUnpin(go);
        mover.write(MOVE, "moved");
        mover.hear(go);
        assertThat(mover.replica.remoteRemovals().isPending()).isTrue();

        assertThat(mover.replica.remoteRemovals().retract(true))
                .extracting(PinChange::pinned)
                .containsExactly(false);

        mover.reopen();
        assertThat(mover.replica.remoteRemovals().isPending()).isFalse();
    }

    @Test
    void theCompactionOfAMovedPinNeedsNoSearchOfTheHistory() {
        mover.write(MOVE, "moved");
        sync(other, mover);
        DagCompactionTest.compact(mover, 100);

        other.hear(mover);

        assertThat(other.replica.set().elements(KEY)).hasSize(1);
        assertThat(other.replica.remoteRemovals().isPending()).isFalse();
    }
}
