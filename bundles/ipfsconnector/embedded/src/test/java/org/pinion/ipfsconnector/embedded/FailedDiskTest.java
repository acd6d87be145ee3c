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
package org.pinion.ipfsconnector.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.testkit.Await;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.ForwardingDatastore;
import org.pinion.spi.datastore.internal.StoreDisks;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.health.Problem;
import org.pinion.spi.ipfsnode.NodeBlocks.Keep;

/** A failed disk costs the node only the pins that have blocks on it. */
class FailedDiskTest {
    @TempDir
    Path folder;

    private final TestNetwork network = new TestNetwork();
    private final TwoDisks store = new TwoDisks();
    private TestNode node;
    private List<Block> file;
    private Cid root;

    /** A datastore whose second disk has the blocks that a test chooses. */
    private static final class TwoDisks extends ForwardingDatastore implements StoreDisks {
        final Set<byte[]> lost = new ConcurrentSkipListSet<>(Arrays::compareUnsigned);
        final Set<byte[]> read = new ConcurrentSkipListSet<>(Arrays::compareUnsigned);
        final AtomicLong revision = new AtomicLong();
        volatile Runnable onSync = () -> {};

        TwoDisks() {
            super(new MemoryStore());
        }

        void lose(List<Block> blocks) {
            blocks.forEach(block -> lost.add(key(block)));
            revision.incrementAndGet();
        }

        void mountAgain() {
            lost.clear();
            revision.incrementAndGet();
        }

        @Override
        public byte[] get(Space space, byte[] key) {
            if (space == Space.BLOCKS) {
                read.add(key);
                if (lost.contains(key)) {
                    throw new CorruptDataException("the disk has failed", key, null);
                }
            }
            return super.get(space, key);
        }

        @Override
        public void write(WriteBatch batch, Durability durability) {
            super.write(batch, durability);
            batch.changes().forEach(change -> lost.remove(change.key()));
        }

        @Override
        public void sync() {
            onSync.run();
        }

        @Override
        public List<Disk> disks() {
            State second = lost.isEmpty() ? State.ACTIVE : State.FAILED;
            return List.of(
                    new Disk(Path.of("/a"), State.ACTIVE, 500_000, 100_000, 400_000, ""),
                    new Disk(Path.of("/b"), second, 500_000, 0, 0, ""));
        }

        @Override
        public Cursor<byte[]> unavailableBlocks() {
            return Cursor.of(List.copyOf(lost));
        }

        @Override
        public boolean isUnavailable(byte[] key) {
            return lost.contains(key);
        }

        @Override
        public long faultRevision() {
            return revision.get();
        }

        @Override
        public void forget(Path disk) {}
    }

    @BeforeEach
    void pinAFile() throws Exception {
        start();
        file = TestNode.deepFile(1, 5_000);
        root = node.put(file);
        node.pin(root);
    }

    private void start() {
        node = new TestNode(network, folder.resolve("a"), Map.of("pin.timeout", "300ms", "storage.max", "auto"), store);
    }

    @AfterEach
    void close() {
        node.close();
    }

    private static byte[] key(Block block) {
        return block.cid().multihash().bytes();
    }

    private boolean isPinned(Cid cid) {
        return node.ipfs.pinStatus(TestNode.recursive(cid)).join().isPinned(-1);
    }

    private void awaitProblems(String... codes) {
        Await.until(
                "the problems are " + List.of(codes),
                Duration.ofSeconds(30),
                () -> node.ipfs.problems().stream().map(Problem::code).toList().equals(List.of(codes))
                        ? ""
                        : node.ipfs.problems().toString(),
                () -> "");
    }

    private void assertIntact() {
        awaitProblems();
        assertThat(isPinned(root)).isTrue();
        assertThat(node.ipfs.isUnavailable(root).join()).isFalse();
        assertThat(file).allMatch(block -> Arrays.equals(node.ipfs.get(block.cid()), block.data()));
    }

    @Test
    void aPinStopsCountingAtOnceAndIsRepairedFromAnotherHolderAfterARestart() throws Exception {
        Cid other = node.put(TestNode.deepFile(2, 2_000));
        node.pin(other);

        store.lose(file.subList(0, 1));

        assertThat(isPinned(root)).isFalse();
        assertThat(isPinned(other)).isTrue();
        assertThat(node.ipfs.isUnavailable(root).join()).isTrue();
        assertThat(node.ipfs.isUnavailable(other).join()).isFalse();
        assertThat(node.ipfs.stat().join().storageMaxBytes()).isEqualTo(500_000);
        node.close();
        start();
        try (TestNode holder = new TestNode(network, folder.resolve("b"), Map.of())) {
            holder.put(file);
            node.ipfs.connect(holder.ipfs.id().join().addresses()).join();
            assertIntact();
        }
    }

    @Test
    void neitherOtherPinsNorLeavesAreReadWhenADiskFailsAndReturns() throws Exception {
        List<Block> untouched = new ArrayList<>(TestNode.deepFile(2, 2_000));
        node.pin(node.put(untouched));
        untouched.add(file.get(1));
        store.read.clear();

        store.lose(file.subList(0, 1));
        awaitProblems("ipfs-damaged");
        store.mountAgain();
        assertThat(node.ipfs.get(file.get(0).cid())).isEqualTo(file.get(0).data());
        awaitProblems();

        assertThat(untouched).noneMatch(block -> store.read.contains(key(block)));
        assertIntact();
    }

    @Test
    void garbageIsCollectedAndEverythingBelowALostRootIsKept() throws Exception {
        List<Block> garbage = TestNode.deepFile(2, 2_000);
        try (Keep keep = node.ipfs.keep()) {
            node.ipfs.put(garbage, keep);
        }
        store.lose(List.of(file.get(file.size() - 1), garbage.get(0)));

        assertThat(node.collect()).hasSameSizeAs(garbage).doesNotContainNull();

        store.mountAgain();
        assertIntact();
    }

    @Test
    void anAddFailsIfItsBlocksAreLostBeforeItEnds() throws Exception {
        List<Block> added = TestNode.deepFile(2, 2_000);
        store.onSync = () -> store.lose(added);

        assertThatThrownBy(() -> node.put(added)).hasMessageContaining("a disk failed");
    }
}
