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
package org.pinion.ipfsconnector.embedded.gc;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.ipfsconnector.embedded.MemoryStore;
import org.pinion.ipfsconnector.embedded.TestNetwork;
import org.pinion.ipfsconnector.embedded.TestNode;
import org.pinion.ipfsconnector.embedded.TestStores;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.pinstore.PinStore;
import org.pinion.ipfsconnector.embedded.rows.NodeRows;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.DagCbor;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.ForwardingDatastore;

/** The collection of a store that is large for its mark filter. */
class IndexedSweepTest {
    private static final long MARK_BITS = 1 << 17;

    private final ManualExecutors time = new ManualExecutors();
    private final AtomicInteger blockReads = new AtomicInteger();
    private final AtomicInteger pinReads = new AtomicInteger();
    private final Datastore store = new ForwardingDatastore(new MemoryStore()) {
        @Override
        public byte[] get(Space space, byte[] key) {
            blockReads.addAndGet(space == Space.BLOCKS ? 1 : 0);
            pinReads.addAndGet(space == Space.NODE && key[0] == 'p' ? 1 : 0);
            return super.get(space, key);
        }
    };
    private final List<Block> live = new ArrayList<>();
    private List<Block> garbage;
    private Blockstore blocks;
    private PinStore pins;

    @BeforeEach
    void pinEveryKindOfRoot(@TempDir Path folder) throws Exception {
        try (TestNode node = new TestNode(new TestNetwork(), folder, Map.of(), store)) {
            live.addAll(TestNode.deepFile(1, 150_000));
            node.pin(node.put(live));
            for (long codec : new long[] {Cid.RAW, Cid.DAG_CBOR}) {
                byte[] data = DagCbor.encode(List.of("codec " + codec));
                Block block = new Block(Cid.v1(codec, Multihash.sha256(data)), data);
                live.add(block);
                node.ipfs.pin(TestNode.direct(node.put(List.of(block)))).join();
            }
            // This one shares its leaves with the first.
            List<Block> shorter = TestNode.deepFile(1, 900);
            garbage = TestNode.deepFile(2, 100_000);
            for (List<Block> file : List.of(shorter, garbage)) {
                Cid root = node.put(file);
                node.pin(root);
                node.ipfs.unpin(root).join();
            }
        }
        restart();
        blockReads.set(0);
    }

    private void restart() {
        blocks = TestStores.blocks(store, time::nanoTime);
        pins = new PinStore(store);
    }

    private GarbageCollector collector() {
        return new GarbageCollector(
                blocks,
                new LiveBlockMarker(
                        blocks,
                        TestStores.health(blocks, pins),
                        cid -> null,
                        new LiveBlockMarker.Limits(time::nanoTime, Duration.ofHours(24), MARK_BITS)),
                GarbageCollector.Skip.NEVER);
    }

    private void assertOnlyLiveBlocksAreLeft() {
        assertThat(live).allMatch(block -> blocks.contains(block.cid()));
        assertThat(blocks.count()).isEqualTo(live.size());
        assertThat(TestStores.blocks(store, time::nanoTime).garbage().interruptedAt())
                .isNull();
    }

    @Test
    void itReadsNoBlockHasNoTimeoutAndSparesWhatIsHeldMeanwhile() {
        GarbageCollector run = collector();
        run.next();
        time.advance(Duration.ofDays(2));
        Block late = garbage.stream()
                .filter(block -> blocks.contains(block.cid()))
                .findFirst()
                .orElseThrow();
        blocks.holds().hold(blocks.holds().open(), late.cid());
        live.add(late);

        run.forEach(removed -> assertThat(removed.cid()).isNotNull());

        assertThat(blockReads).hasValue(0);
        assertOnlyLiveBlocksAreLeft();
    }

    @Test
    void pinnedBlocksAreFoundByScansAndNotBySingleReads(@TempDir Path folder) throws Exception {
        try (TestNode node = new TestNode(new TestNetwork(), folder, Map.of(), store)) {
            for (int i = 0; i < 300; i++) {
                List<Block> file = TestNode.deepFile(100 + i, 200);
                live.addAll(file);
                node.pin(node.put(file));
            }
        }
        restart();
        collector().forEach(removed -> {});
        pinReads.set(0);

        collector().forEach(removed -> {});

        assertOnlyLiveBlocksAreLeft();
        assertThat(pinReads).hasValueLessThan(50);
    }

    @Test
    void theRowsOfALostPinKeepNoBlock() {
        Cid root = live.get(live.size() - 3).cid();
        store.write(new WriteBatch().delete(NodeRows.PIN, root), Datastore.Durability.SYNC);
        live.subList(0, live.size() - 2).clear();

        collector().forEach(removed -> {});

        assertOnlyLiveBlocksAreLeft();
    }

    @Test
    void aRestartResumesBehindTheLastBatch() {
        Cid first = collector().next().cid();
        restart();
        Block passed = garbage.stream()
                .filter(block -> block.cid().multihash().equals(first.multihash()))
                .findFirst()
                .orElseThrow();
        blocks.put(List.of(passed), null);
        live.add(passed);

        collector().resuming().forEach(removed -> {});

        assertOnlyLiveBlocksAreLeft();
        assertThat(blocks.garbage().isCollected()).isFalse();
    }

    @Test
    void aPinWhoseBlocksAreNotIndexedYetEndsIt() {
        GarbageCollector run = collector();
        run.next();
        long left = blocks.count();

        pins.put(garbage.get(garbage.size() - 1).cid(), PinStore.ALL, () -> false);

        assertThat(run.take(10_000)).last().asString().contains("being indexed");
        assertThat(blocks.count()).isEqualTo(left);
    }
}
