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
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.RepoStat;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.internal.ForwardingDatastore;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsnode.LocalPins;

/** What the node says about its room, and what it gives back. */
class StorageTest {
    @TempDir
    Path folder;

    private final TestNetwork network = new TestNetwork();
    private final List<TestNode> nodes = new ArrayList<>();

    private TestNode node(String storageMax, Datastore store) {
        TestNode node = new TestNode(network, folder.resolve("a"), Map.of("storage.max", storageMax), store);
        nodes.add(node);
        return node;
    }

    @AfterEach
    void close() {
        nodes.forEach(TestNode::close);
    }

    @Test
    void fullStoreIsAProblemUntilThereIsRoomForWhatWasRefused() throws Exception {
        TestNode node = node("60KB", new MemoryStore());
        List<Block> first = TestNode.deepFile(15, 20_000);
        Cid root = node.put(first);
        node.pin(root);
        assertThat(node.ipfs.problems()).isEmpty();

        assertThatThrownBy(() -> node.put(TestNode.deepFile(16, 60_000))).isInstanceOf(CompletionException.class);
        assertThat(node.ipfs.problems()).singleElement().satisfies(problem -> {
            assertThat(problem.code()).isEqualTo("ipfs-full");
            assertThat(problem.text()).contains("storage_max is 60000", "ipfs gc");
        });

        node.ipfs.unpin(root).join();
        node.collect();
        assertThat(node.ipfs.problems()).isEmpty();
    }

    @Test
    void diskThatHasLessRoomThanTheSettingAllowsIsTheLimit() throws Exception {
        AtomicLong available = new AtomicLong(5_000);
        Datastore small = new ForwardingDatastore(new MemoryStore()) {
            @Override
            public long availableBytes() {
                return available.get();
            }
        };
        TestNode node = node("10GB", small);
        node.put(TestNode.deepFile(15, 20_000));

        RepoStat stat = node.ipfs.stat().join();
        assertThat(stat.repoBytes()).isGreaterThan(20_000);
        assertThat(stat.storageMaxBytes() - stat.repoBytes()).isEqualTo(5_000);
        available.set(Long.MAX_VALUE);
        assertThat(node.ipfs.stat().join().storageMaxBytes()).isEqualTo(10_000_000_000L);
    }

    @Test
    void whatWasAddedPinnedAndUnpinnedIsGarbageAtOnce() throws Exception {
        TestNode node = node("10GB", new MemoryStore());
        // more than a holder keeps in memory
        List<Block> blocks = TestNode.deepFile(17, 400_000);
        Cid root = node.put(blocks);
        assertThat(node.collect()).isEmpty();

        node.pin(root);
        node.ipfs.unpin(root).join();

        node.collect();
        assertThat(node.ipfs.count()).isZero();
    }

    @Test
    void whatIsPinnedAndAddedAgainIsGarbageAfterItsNextUnpin() throws Exception {
        TestNode node = node("10GB", new MemoryStore());
        List<Block> blocks = TestNode.deepFile(18, 20_000);
        node.pin(node.put(blocks));
        Cid root = node.put(blocks);
        node.pin(root);
        node.ipfs.unpin(root).join();

        node.collect();
        assertThat(node.ipfs.count()).isZero();
    }

    @Test
    void aPinLetsNothingGoOfALaterAddWithTheSameBlocks() throws Exception {
        TestNode node = node("10GB", new MemoryStore());
        List<Block> old = TestNode.deepFile(19, 20_000);
        Cid first = node.put(old);
        List<Block> folder = new ArrayList<>(old.subList(0, old.size() - 1));
        folder.addAll(TestNode.deepFile(20, 20_000));
        node.put(folder);

        node.pin(first);
        node.ipfs.unpin(first).join();
        node.collect();

        assertThat(node.hasAll(folder)).isTrue();
        assertThat(node.ipfs.contains(first)).isFalse();
    }

    @Test
    void whatAnAddBroughtThatWasGivenUpIsGarbageAtOnce() throws Exception {
        TestNode node = node("10GB", new MemoryStore());
        Iterator<Block> blocks = TestNode.deepFile(21, 60_000).iterator();
        CompletableFuture<CompletableFuture<Void>> add = new CompletableFuture<>();
        CountDownLatch ended = new CountDownLatch(1);
        add.complete(node.ipfs.putBlocks(new Cursor<>() {
            private int given;

            @Override
            public Block next() {
                if (++given == 400) {
                    add.join().cancel(false);
                }
                return blocks.next();
            }

            @Override
            public void close() {
                ended.countDown();
            }
        }));

        ended.await();
        assertThat(node.ipfs.count()).isPositive();
        node.collect();
        assertThat(node.ipfs.count()).isZero();
    }

    @Test
    void theClusterNeitherRemovesNorWeakensALocalPin() throws Exception {
        TestNode node = node("1MB", new MemoryStore());
        LocalPins local = node.services.part(LocalPins.class).get();
        List<Block> blocks = TestNode.deepFile(17, 2_000);
        Cid root = node.put(blocks);
        local.pin(TestNode.recursive(root)).join();

        node.ipfs.unpin(root).join();
        assertThatThrownBy(node.ipfs.pin(TestNode.direct(root))::join).hasMessageContaining("Kubo RPC API");
        assertThat(node.collect()).isEmpty();

        local.handOver(root);
        local.pin(TestNode.direct(root)).join();
        node.pin(root);
        node.ipfs.unpin(root).join();
        node.collect();
        assertThat(blocks).map(Block::cid).filteredOn(node.ipfs::contains).containsExactly(root);

        local.handOver(root);
        node.ipfs.unpin(root).join();
        assertThat(node.collect()).hasSize(1);
    }
}
