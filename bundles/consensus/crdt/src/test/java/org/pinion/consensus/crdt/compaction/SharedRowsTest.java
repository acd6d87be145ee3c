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

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.pinion.common.migration.Migrations;
import org.pinion.consensus.crdt.TestReplica;
import org.pinion.consensus.crdt.offline.DagCheck;
import org.pinion.consensus.crdt.replica.ReplicaTest;
import org.pinion.consensus.crdt.store.CrdtRows;
import org.pinion.consensus.crdt.store.PrunedNodes;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.consensus.internal.PinWrite.Intent;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.KeySearch;

/** The rows of pruned nodes and packed removals. */
class SharedRowsTest {
    private final TestReplica peer = new TestReplica();

    private void pinUnpinAndCompact(int count) {
        for (int i = 0; i < count; i++) {
            peer.replica.commit(List.of(TestReplica.put(ReplicaTest.pin(i, ""))));
            peer.replica.commit(List.of(TestReplica.remove(ReplicaTest.pin(i, ""))));
        }
        DagCompactionTest.compact(peer, 0);
    }

    private List<Datastore.Row> prunedRows() {
        return CrdtRows.PRUNED.rows(peer.store).take(Integer.MAX_VALUE);
    }

    private List<Datastore.Row> removalRows() {
        byte[] prefix = "consensus/crdt/p/".getBytes(StandardCharsets.US_ASCII);
        return peer.store.scan(Space.META, prefix, KeySearch.endOf(prefix)).take(Integer.MAX_VALUE);
    }

    private byte @Nullable [] version() {
        return CrdtRows.VERSION.get(peer.store);
    }

    @Test
    void aShortHistoryLeavesFewRows() {
        pinUnpinAndCompact(600);

        assertThat(prunedRows()).hasSizeBetween(1, 256);
        assertThat(removalRows()).hasSizeBetween(1, 256);
        assertThat(version()).containsExactly(3);
    }

    @Test
    void aSnapshotAndARepairKeepThatVersion() {
        pinUnpinAndCompact(3);
        TestReplica other = new TestReplica();
        other.write(Intent.OPERATOR, "first");
        other.write(Intent.OPERATOR, "second");
        DagCompactionTest.compact(other, 0);

        peer.replica.snapshotMerge(null).merge(DagCompactionTest.rows(other));
        assertThat(version()).containsExactly(3);

        peer.store.write(new WriteBatch().put(CrdtRows.VERSION, CrdtRows.REPAIRING_VERSION), Datastore.Durability.SYNC);
        new DagCheck().check(peer.store, true);
        assertThat(version()).containsExactly(3);
    }

    @Test
    void dataWithoutSharedRowsGetsThemAfterItsMigration() {
        peer.store.write(new WriteBatch().put(CrdtRows.VERSION, new byte[] {2}), Datastore.Durability.SYNC);
        Migrations.run(peer.store, "memory", line -> {});
        assertThat(version()).containsExactly(3);
        peer.reopen();

        pinUnpinAndCompact(50);

        assertThat(prunedRows()).isNotEmpty().allMatch(row -> row.key().length == 2);
    }

    @Test
    void sharedRowsAreSpreadWhenFullAndASnapshotDoesNotShowThem() {
        Random random = new Random(1);
        List<Multihash> all = new ArrayList<>();
        for (int round = 0; round < 25; round++) {
            List<Multihash> nodes = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                byte[] hash =
                        Multihash.sha256(new byte[] {(byte) round, (byte) i}).bytes();
                hash[2] = (byte) (random.nextInt(4) * 85);
                nodes.add(Multihash.ofBytes(hash));
            }
            PrunedNodes pruned = new PrunedNodes(peer.store, CrdtRows.PRUNED);
            assertThat(nodes).noneMatch(pruned::contains);
            add(peer.store, nodes);
            all.addAll(nodes);
        }

        assertThat(all).allMatch(new PrunedNodes(peer.store, CrdtRows.PRUNED)::contains);
        assertThat(prunedRows())
                .anyMatch(row -> row.key().length == 2)
                .anyMatch(row -> row.key().length == 3)
                .allMatch(row -> row.value().length <= 4096);
        HexFormat hex = HexFormat.of();
        Map<String, String> buckets = new TreeMap<>();
        all.stream()
                .map(node -> hex.formatHex(node.bytes(), 2, 10))
                .sorted()
                .forEach(entry -> buckets.merge("66" + entry.substring(0, 4), entry.substring(4), String::concat));
        assertThat(DagCompactionTest.rows(peer))
                .filteredOn(row -> row.key()[0] == 'f')
                .map(row -> Map.entry(hex.formatHex(row.key()), hex.formatHex(row.value())))
                .containsExactlyElementsOf(buckets.entrySet());
    }

    private static void add(Datastore store, List<Multihash> nodes) {
        WriteBatch batch = new WriteBatch();
        new PrunedNodes(store, CrdtRows.PRUNED).add(batch, nodes);
        store.write(batch, Datastore.Durability.SYNC);
    }
}
