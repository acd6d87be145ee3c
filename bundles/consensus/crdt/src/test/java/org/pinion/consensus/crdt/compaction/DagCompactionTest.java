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
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pinion.consensus.common.PinChange;
import org.pinion.consensus.crdt.TestReplica;
import org.pinion.consensus.crdt.dag.Delta;
import org.pinion.consensus.crdt.dag.SetKey;
import org.pinion.consensus.crdt.offline.DagCheck;
import org.pinion.consensus.crdt.replica.Replica;
import org.pinion.consensus.crdt.replica.ReplicaTest;
import org.pinion.consensus.crdt.replica.SnapshotMerge;
import org.pinion.consensus.crdt.store.CrdtRows;
import org.pinion.consensus.crdt.store.SnapshotRows;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.internal.PinWrite.Intent;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Space;

public class DagCompactionTest {
    @Test
    @Tag("slow")
    void noPinIsLostOrComesBackWhoeverCompactsAndWhoeverComesLate() {
        for (int seed = 0; seed < (Boolean.getBoolean("pinion.long") ? 20_000 : 150); seed++) {
            new History(seed).run();
        }
    }

    @Test
    void concurrentVersionsSurviveCompactionAndASnapshot() {
        TestReplica a = new TestReplica();
        TestReplica b = new TestReplica();
        a.write(Intent.OWNER, "z");
        b.write(Intent.OPERATOR, "o");
        a.hear(b);
        a.write(Intent.MOVE, "once");
        a.write(Intent.MOVE, "twice");
        compact(a, 0);
        assertThat(a.replica.set().elements(SetKey.of(TestReplica.SHARED))).hasSize(2);
        TestReplica late = new TestReplica();
        assertThat(late.replica.snapshotMerge(null).merge(rows(a))).anyMatch(PinChange::conflicted);
        assertThat(late.names()).containsExactly("o", "twice");
    }

    @Test
    void aRemovalOutlivesAnAmendmentInASnapshotAndCompactionPacksItsRow() {
        TestReplica a = new TestReplica();
        TestReplica b = new TestReplica();
        a.write(Intent.OPERATOR, "first");
        b.hear(a);
        a.write(Intent.REMOVE, "");
        b.write(Intent.MOVE, "moved");
        compact(b, 0);
        assertThat(a.replica.snapshotMerge(null).merge(rows(b))).isEmpty();
        assertThat(a.replica.flushLog().nodes()).hasSize(1);
        compact(a, 0);
        assertThat(CrdtRows.REMOVALS.get(a.store, SetKey.of(TestReplica.SHARED)))
                .isNull();
    }

    /** Peers that write, sync partially, compact, are interrupted and restart, in any order. */
    private static final class History {
        private final long seed;
        private final Random random;
        private final List<TestReplica> peers = new ArrayList<>();
        /** Every node that was ever created; used only by the model. */
        private final Map<Cid, byte[]> all = new HashMap<>();

        private boolean ended;

        History(long seed) {
            this.seed = seed;
            random = new Random(seed);
            for (int i = 0; i < 4; i++) {
                peers.add(new TestReplica());
            }
        }

        private TestReplica any(int of) {
            return peers.get(random.nextInt(of));
        }

        void run() {
            int present = 3;
            for (int step = 0; step < 80; step++) {
                TestReplica peer = any(present);
                switch (random.nextInt(10)) {
                    case 0, 1, 2, 3, 4 -> ReplicaTest.write(peer, random, all);
                    case 5, 6, 7 -> hear(peer, any(present), random.nextInt(8));
                    case 8 -> compact(peer);
                    default -> peer.reopen();
                }
                present = step == 60 ? 4 : present;
            }
            ended = true;
            for (int round = 0; round < 3; round++) {
                for (TestReplica peer : peers) {
                    for (TestReplica other : peers) {
                        hear(peer, other, Integer.MAX_VALUE);
                    }
                }
            }
            TestReplica first = peers.get(0);
            for (TestReplica peer : peers) {
                assertThat(peer.values()).as("seed %d", seed).isEqualTo(ReplicaTest.model(all.values()));
                assertThat(peer.replica.heads().cids()).as("seed %d", seed).isEqualTo(ReplicaTest.heads(all));
                assertThat(peer.pinList()).as("seed %d", seed).isEqualTo(first.pinList());
                assertThat((long) peer.pinList().size()).as("seed %d", seed).isEqualTo(peer.pins.size());
                assertThat(ReplicaTest.afterChanges(peer)).as("seed %d", seed).isEqualTo(Set.copyOf(peer.pinList()));
                assertThat(new DagCheck().check(peer.store, false))
                        .as("seed %d", seed)
                        .isEmpty();
            }
        }

        /** Receives another peer's heads and fetches a limited number of their ancestors. */
        private void hear(TestReplica peer, TestReplica other, int steps) {
            for (Cid head : other.replica.heads().cids()) {
                if (!peer.replica.has(head.multihash()) && !peer.replica.isWanted(head.multihash())) {
                    peer.merge(head, other::block, true);
                }
            }
            for (int i = 0; i < steps; i++) {
                List<Cid> wanted = peer.replica.wanted(3, null, Set.of());
                if (wanted.isEmpty()) {
                    return;
                }
                Cid next = wanted.get(random.nextInt(wanted.size()));
                TestReplica source = source(next);
                if (source.block(next) != null) {
                    peer.merge(next, source::block, false);
                } else {
                    take(peer, source);
                }
            }
        }

        private void mergeOne(TestReplica peer) {
            List<Cid> wanted = peer.replica.wanted(1, null, Set.of());
            if (!wanted.isEmpty() && source(wanted.get(0)).block(wanted.get(0)) != null) {
                TestReplica source = peers.stream()
                        .filter(one -> one.block(wanted.get(0)) != null)
                        .findFirst()
                        .orElseThrow();
                peer.merge(wanted.get(0), source::block, false);
            }
        }

        /** Every linked node has been merged by some peer. */
        private TestReplica source(Cid node) {
            List<TestReplica> able = peers.stream()
                    .filter(peer -> peer.replica.has(node.multihash()))
                    .toList();
            return able.get(random.nextInt(able.size()));
        }

        private void take(TestReplica peer, TestReplica source) {
            List<Row> rows = rows(source);
            SnapshotMerge intake = peer.replica.snapshotMerge(null);
            int done = 0;
            while (done < rows.size()) {
                int next = Math.min(rows.size(), done + 1 + random.nextInt(12));
                peer.changes.addAll(intake.merge(rows.subList(done, next)));
                done = next;
                if (random.nextInt(12) == 0) {
                    peer.replica.endSnapshotMerge(); // The stream was interrupted.
                    return;
                }
                if (random.nextInt(3) == 0) {
                    mergeOne(peer);
                }
                if (!ended && random.nextInt(4) == 0) {
                    ReplicaTest.write(peer, random, all);
                }
                if (random.nextInt(20) == 0) {
                    peer.reopen();
                    return;
                }
            }
        }

        /** Compacts down to a few nodes, and sometimes stops midway. */
        private void compact(TestReplica peer) {
            if (random.nextBoolean()) {
                List<Pin> pins = peer.pinList();
                tidy(peer, "seed " + seed, node -> all.put(node, peer.block(node)));
                assertThat(peer.pinList()).as("seed %d", seed).isEqualTo(pins);
            }
            DagCompaction compaction = new DagCompaction(peer.replica, random.nextInt(6), false);
            if (random.nextBoolean()
                    && compaction.keepAbove(peer.replica.heads().maxHeight() - random.nextInt(4))) {
                SupersededElements superseded = new SupersededElements(peer.replica);
                while (superseded.scan()) {}
                peer.replica
                        .tombstoneSuperseded(superseded.nextTombstones(compaction::prunes))
                        .nodes()
                        .forEach(node -> all.put(node, peer.block(node)));
            }
            while (compaction.step()) {
                if (random.nextInt(4) == 0) {
                    ReplicaTest.write(peer, random, all);
                }
                if (random.nextInt(6) == 0) {
                    peer.reopen();
                    return;
                }
            }
        }
    }

    public static List<Row> rows(TestReplica source) {
        List<Row> rows = new ArrayList<>();
        try (SnapshotRows snapshot = source.replica.snapshot()) {
            snapshot.writeTo(row -> rows.add(SnapshotRows.decode(SnapshotRows.encode(row))));
        } catch (java.io.IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
        return rows;
    }

    static void tidy(TestReplica peer, String who, Consumer<Cid> made) {
        SupersededElements superseded = new SupersededElements(peer.replica);
        while (superseded.scan()) {}
        for (List<Delta.Element> some = superseded.nextTombstones(); some != null; some = superseded.nextTombstones()) {
            Replica.Written written = peer.replica.tombstoneSuperseded(some);
            assertThat(written.changes()).as(who).isEmpty();
            written.nodes().forEach(made);
        }
    }

    public static void compact(TestReplica peer, int keep) {
        tidy(peer, "", node -> {});
        DagCompaction compaction = new DagCompaction(peer.replica, keep, false);
        while (compaction.step()) {}
    }

    private static long bytes(TestReplica peer) {
        long bytes = 0;
        for (Space space : List.of(Space.DAG, Space.ELEMENTS)) {
            for (Map.Entry<byte[], byte[]> row : peer.store.rows(space).entrySet()) {
                bytes += row.getKey().length + row.getValue().length;
            }
        }
        return bytes;
    }

    /** Adds and removes pins until ten remain. */
    private static TestReplica busy(int changes) {
        TestReplica peer = new TestReplica();
        for (int i = 0; i < changes; i++) {
            Pin pin = ReplicaTest.pin(i % 20, "n" + i);
            peer.replica.commit(List.of(i % 20 < 10 ? TestReplica.put(pin) : TestReplica.remove(pin)));
            peer.replica.commit(List.of(TestReplica.put(ReplicaTest.pin(100 + i, "for a moment"))));
            peer.replica.commit(List.of(TestReplica.remove(ReplicaTest.pin(100 + i, ""))));
        }
        return peer;
    }

    @Test
    void historyCostsAFewBytesForEachNode() {
        TestReplica little = busy(20);
        TestReplica much = busy(2000);
        for (TestReplica peer : List.of(little, much)) {
            compact(peer, 1);
            peer.replica.commit(List.of(TestReplica.put(ReplicaTest.pin(0, "the last"))));
            compact(peer, 1);
        }
        assertThat(much.pinList()).hasSize(10);
        long nodes = much.replica.heads().maxHeight();
        assertThat(nodes).isGreaterThan(5000);
        assertThat(bytes(much)).isLessThan(bytes(little) + 10 * nodes);
    }

    @Test
    void aDryRunCountsWhatWillGoAndChangesNothing() {
        TestReplica peer = busy(200);
        long before = bytes(peer);
        DagCompaction dry = new DagCompaction(peer.replica, 1, true);
        while (dry.step()) {}
        assertThat(bytes(peer)).isEqualTo(before);
        DagCompaction real = new DagCompaction(peer.replica, 1, false);
        while (real.step()) {}
        assertThat(dry.nodes()).isEqualTo(real.nodes()).isPositive();
        assertThat(dry.tombstones()).isPositive();
        assertThat(dry.bytes()).isBetween((before - bytes(peer)) / 2, 2 * (before - bytes(peer)));
    }

    @Test
    void aWriteThatFailsLeavesAllAsItWas() {
        TestReplica peer = busy(300);
        List<Pin> pins = peer.pinList();
        DagCompaction compaction = new DagCompaction(peer.replica, 1, false);
        assertThat(compaction.step()).isTrue();
        peer.store.refused = batch -> true;
        assertThatThrownBy(compaction::step).isInstanceOf(ClusterException.class);
        peer.store.refused = batch -> false;
        peer.reopen();
        assertThat(new DagCheck().check(peer.store, false)).isEmpty();
        compact(peer, 1);
        assertThat(peer.pinList()).isEqualTo(pins);
        assertThat(peer.values()).hasSize(pins.size());
    }

    @Test
    void aNewPeerGetsWhatIsLeftOfALongHistory() {
        TestReplica old = busy(300);
        compact(old, 3);
        TestReplica fresh = new TestReplica();
        fresh.merge(old.replica.heads().cids().get(0), old::block, true);
        SnapshotMerge intake = fresh.replica.snapshotMerge(null);
        List<Row> rows = rows(old);
        assertThat(rows).hasSizeLessThan(1000);
        fresh.changes.addAll(intake.merge(rows));
        for (List<Cid> left = fresh.replica.wanted(1, null, Set.of());
                !left.isEmpty();
                left = fresh.replica.wanted(1, null, Set.of())) {
            fresh.merge(left.get(0), old::block, false);
        }
        assertThat(fresh.pinList()).isEqualTo(old.pinList()).hasSize(10);
        assertThat(fresh.values()).isEqualTo(old.values());
        // It also removes a pin that it knows only from the snapshot.
        Pin pin = fresh.pinList().get(0);
        List<Cid> nodes = fresh.replica.commit(List.of(TestReplica.remove(pin))).nodes();
        old.merge(nodes.get(0), fresh::block, true);
        assertThat(old.pinList()).hasSize(9).doesNotContain(pin);
    }

    @Test
    void badRowsAreRefused() {
        TestReplica peer = busy(3);
        Set<String> reasons = new HashSet<>();
        for (byte[] frame : List.of(
                new byte[] {0}, new byte[] {9, 1}, new byte[] {2, 'f', 1}, new byte[] {3, 'f', 1, 1, 5}, new byte[] {
                    1, 'x'
                })) {
            try {
                peer.replica.snapshotMerge(null).merge(List.of(SnapshotRows.decode(frame)));
            } catch (IllegalArgumentException e) {
                reasons.add(Arrays.toString(frame) + e.getMessage());
            }
        }
        assertThat(reasons).hasSize(5).allMatch(reason -> reason.contains("bad "));
    }
}
