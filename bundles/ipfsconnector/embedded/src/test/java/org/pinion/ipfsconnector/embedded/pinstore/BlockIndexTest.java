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
package org.pinion.ipfsconnector.embedded.pinstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.common.migration.Migrations;
import org.pinion.ipfsconnector.embedded.FaultyStore;
import org.pinion.ipfsconnector.embedded.TestNode;
import org.pinion.ipfsconnector.embedded.TestStores;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.blockstore.HeldBlocks;
import org.pinion.ipfsconnector.embedded.blockstore.MarkFilter;
import org.pinion.ipfsconnector.embedded.pinstore.PinStore.Root;
import org.pinion.ipfsconnector.embedded.rows.NodeRows;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.DagCbor;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.ForwardingDatastore;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsnode.NodePinIndex.Totals;
import org.pinion.toolkit.job.Next;

/** The index from blocks to pins, and the totals of the pins, agree with a walk of all pins. */
class BlockIndexTest {
    private final FaultyStore faulty = new FaultyStore();
    private long rowsRead;
    private final Datastore store = new ForwardingDatastore(faulty) {
        @Override
        public byte[] get(Space space, byte[] key) {
            rowsRead++;
            return super.get(space, key);
        }

        @Override
        public Cursor<Datastore.Row> scan(Space space, byte[] from, byte[] to) {
            return super.scan(space, from, to).map(row -> {
                rowsRead++;
                return row;
            });
        }
    };
    private Blockstore blocks;
    private PinStore pins;
    private PinIndexer indexer;

    @BeforeEach
    void start() {
        faulty.beforeWrite = batch -> {};
        blocks = TestStores.blocks(store, () -> 0);
        pins = new PinStore(store);
        indexer = new PinIndexer(blocks, pins, TestStores.health(blocks, pins));
        indexer.onWork(() -> {});
    }

    private Cid put(long codec, byte[] data) {
        Cid cid = Cid.v1(codec, Multihash.sha256(data));
        blocks.put(List.of(new Block(cid, data)), null);
        return cid;
    }

    private Cid leaf(int number) {
        return put(Cid.RAW, ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
    }

    private Cid node(List<Cid> links) {
        return put(Cid.DAG_CBOR, DagCbor.encodeLinks(links));
    }

    private Cid large() {
        return node(IntStream.range(0, 2 * BlockLists.PAGE_BLOCKS + 5)
                .mapToObj(this::leaf)
                .toList());
    }

    private void pin(Root root, boolean batched) {
        try (HeldBlocks held = blocks.holds().open()) {
            new PinScan(blocks, block -> blocks.holds().hold(held, block)).scan(root);
            if (batched) {
                pins.putNew(Map.of(root, held), cid -> false);
            } else {
                pins.put(root.cid(), root.depth(), held, () -> false);
            }
        }
    }

    private Cid pin(Cid root) {
        pin(new Root(root, PinStore.ALL), false);
        return root;
    }

    private boolean step() {
        return indexer.step(() -> {}).equals(Next.NOW);
    }

    private void settle() {
        for (int steps = 0; step(); steps++) {
            assertThat(steps).isLessThan(100);
        }
    }

    private void assertAgreesWithAWalk() {
        Map<Multihash, Set<Root>> expected = new HashMap<>();
        Totals totals = PinTally.ZERO;
        for (Root root : pins.list().take(Integer.MAX_VALUE)) {
            Set<Cid> walked = new HashSet<>();
            new PinScan(blocks, block -> walked.add(block.toV1())).scan(root);
            walked.forEach(block -> expected.computeIfAbsent(block.multihash(), hash -> new HashSet<>())
                    .add(root));
            Set<Cid> listed = new HashSet<>(Set.of(root.cid().toV1()));
            pins.index().forEachBlock(root.cid(), listed::add);
            assertThat(listed).isEqualTo(walked);
            totals = PinTally.plus(totals, PinTally.of(root.cid(), root.depth()));
        }
        Map<Multihash, Set<Root>> indexed = new HashMap<>();
        blocks.list()
                .map(Cid::multihash)
                .forEach(block -> pins.index()
                        .forEachPin(
                                block,
                                root -> indexed.computeIfAbsent(block, hash -> new HashSet<>())
                                        .add(root)));
        assertThat(pins.index().isComplete()).isTrue();
        assertThat(indexed).isEqualTo(expected);
        assertThat(pins.tally().get()).contains(totals);
    }

    private List<Row> listRows() {
        return store.scan(Space.NODE, new byte[] {'m', 'e'}, new byte[] {'n'}).take(1);
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4})
    @Tag("slow")
    void randomChangesWithCrashesAndRebuildsLeaveAnExactIndex(long seed) throws Exception {
        Random random = new Random(seed);
        List<Block> file = TestNode.deepFile(1, 1000);
        blocks.put(file, null);
        Cid v0 = file.get(file.size() - 1).cid();
        List<Cid> small = List.of(v0, v0.toV1(), file.get(0).cid(), leaf(1), node(List.of(v0, leaf(1))));
        List<Cid> roots = new ArrayList<>(small);
        roots.addAll(List.of(large(), node(List.of(large(), v0)), node(List.of(large(), leaf(7)))));
        for (int change = 1; change <= 120; change++) {
            Root root =
                    new Root(roots.get(random.nextInt(roots.size())), Math.max(PinStore.ALL, random.nextInt(-4, 2)));
            AtomicInteger writesLeft = new AtomicInteger(random.nextInt(10));
            faulty.beforeWrite = batch -> {
                if (writesLeft.getAndDecrement() <= 0) {
                    throw new CancellationException();
                }
            };
            try {
                switch (random.nextInt(16)) {
                    case 0 -> {
                        TestStores.dropPinIndex(store);
                        store.write(
                                new WriteBatch().put(NodeRows.PIN, root.cid(), NodeRows.pinned(root.depth(), "")),
                                Durability.LATER);
                        start();
                    }
                    case 1, 2, 3 -> step();
                    case 4, 5, 6, 7 -> pins.remove(root.cid());
                    default -> pin(root, small.contains(root.cid()) && random.nextBoolean());
                }
            } catch (CancellationException crash) {
                start();
            }
            if (change % 20 == 0) {
                start();
                settle();
                assertAgreesWithAWalk();
            }
        }
        roots.forEach(pins::remove);
        settle();
        TestStores.collect(blocks, MarkFilter.MAX_BITS);
        assertThat(listRows()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 2000})
    void neitherAStartNorALookupReadsMoreWithMorePins(int count) {
        Cid shared = leaf(-1);
        IntStream.range(0, count).forEach(number -> pin(node(List.of(shared, leaf(number)))));
        rowsRead = 0;
        start();
        assertThat(pins.tally().get().orElseThrow().pins()).isEqualTo(count);
        assertThat(rowsRead).isLessThan(80);

        rowsRead = 0;
        assertThat(pins.index().findPin(shared, root -> true)).isPresent();
        assertThat(rowsRead).isEqualTo(2);
    }

    @Test
    void anIndexWithoutSubtreesStaysValidAfterItsMigration() {
        pin(node(List.of(leaf(1))));
        settle();
        store.write(
                new WriteBatch().delete(NodeIndexRows.STATE).put(Space.NODE, new byte[] {'m'}, new byte[] {1}),
                Durability.LATER);

        Migrations.run(store, "memory", line -> {});
        start();

        assertThat(pins.index().isComplete()).isTrue();
        assertThat(pins.index().findPin(leaf(1), root -> true)).isPresent();
    }

    @Test
    void aBuildResumesAfterARestart() {
        IntStream.range(0, 2000).forEach(number -> pin(node(List.of(leaf(number)))));
        TestStores.dropPinIndex(store);
        start();
        assertThat(pins.tally().get()).isEmpty();
        assertThat(step()).isTrue();
        start();
        assertThat(pins.index().isComplete()).isFalse();
        assertThat(pins.index().builtUpTo()).isNotNull();

        assertThat(step()).isFalse();
        assertAgreesWithAWalk();
    }

    @Test
    void aPinWithUnreadableLinksIsIndexedOnceTheyAreBack() {
        Cid inner = node(List.of(leaf(1)));
        pin(node(List.of(inner)));
        faulty.corrupt(Space.BLOCKS, inner.multihash().bytes());
        TestStores.dropPinIndex(store);
        start();
        settle();
        assertThat(pins.index().isComplete()).isFalse();

        node(List.of(leaf(1)));
        settle();
        assertAgreesWithAWalk();
    }

    @Test
    void aCorruptPinRecordMakesLookupsAndTotalsUnknownUntilItIsReplaced() {
        Cid root = pin(node(List.of(leaf(1))));
        faulty.corrupt(Space.NODE, NodeRows.PIN.key(root));
        assertThatThrownBy(() -> pins.index().findPin(leaf(1), any -> true)).hasMessageContaining("cannot read");
        assertThat(pins.depth(root)).isNull();
        settle();
        assertThat(pins.tally().get()).isEmpty();

        pin(root);
        settle();
        assertAgreesWithAWalk();
    }

    @Test
    void aListWithACorruptPageIsNotTrusted() {
        Cid root = pin(large());
        faulty.corrupt(
                Space.NODE,
                NodeIndexRows.PAGES.key(Map.entry(pins.lists().head(root).id(), 1)));

        assertThat(pins.index().forEachBlock(root, block -> true)).isFalse();
    }

    @Test
    void aDiskThatTakesOnlyDeletionsAllowsAnUnpin() {
        Cid root = pin(large());
        faulty.beforeWrite = batch -> {
            if (batch.changes().stream().anyMatch(change -> change.value() != null)) {
                throw new ClusterException(ErrorCode.STORAGE, "disk full");
            }
        };
        pins.remove(root);

        assertThat(listRows()).isEmpty();
        start();
        settle();
        assertThat(pins.tally().get()).contains(PinTally.ZERO);
    }
}
