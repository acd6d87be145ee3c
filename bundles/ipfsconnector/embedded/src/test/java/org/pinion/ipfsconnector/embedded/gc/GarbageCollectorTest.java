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
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.ipfsconnector.embedded.FaultyStore;
import org.pinion.ipfsconnector.embedded.TestNetwork;
import org.pinion.ipfsconnector.embedded.TestNode;
import org.pinion.ipfsconnector.embedded.TestStores;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.blockstore.MarkFilter;
import org.pinion.ipfsconnector.embedded.pinstore.PinHealth;
import org.pinion.ipfsconnector.embedded.pinstore.PinStore;
import org.pinion.ipfsconnector.embedded.rows.NodeRows;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.DagCbor;
import org.pinion.ipld.dag.DagLinks;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.RepoGc.Removed;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;
import org.pinion.spi.ipfsnode.NodeBlocks.Keep;

/** Garbage collection with odd pins, little memory, no free space, and races. */
class GarbageCollectorTest {
    @TempDir
    Path folder;

    private final TestNetwork network = new TestNetwork();
    private final FaultyStore store = new FaultyStore();
    private TestNode node;

    @BeforeEach
    void start() {
        node = new TestNode(network, folder, Map.of(), store);
    }

    @AfterEach
    void close() {
        node.close();
    }

    private Cid put(List<Block> blocks) {
        try (Keep keep = node.ipfs.keep()) {
            node.ipfs.put(blocks, keep);
        }
        return blocks.get(blocks.size() - 1).cid();
    }

    private List<Block> garbage() throws Exception {
        List<Block> garbage = TestNode.deepFile(1, 60_000);
        put(garbage);
        return garbage;
    }

    /** The root comes last. */
    private static List<Block> chain(int length) {
        List<Block> chain = new ArrayList<>();
        for (int i = 0; i < length; i++) {
            byte[] data =
                    DagCbor.encode(i == 0 ? List.of() : List.of(chain.get(i - 1).cid()));
            chain.add(new Block(Cid.v1(Cid.DAG_CBOR, Multihash.sha256(data)), data));
        }
        return chain;
    }

    @Test
    void aDirectPinOfAnUnknownCodecNeedsNoDecoding() throws Exception {
        node.ipfs
                .pin(TestNode.direct(Cid.v1(Cid.LIBP2P_KEY, Multihash.identity(new byte[] {1}))))
                .join();
        List<Block> garbage = garbage();

        assertThat(node.collect()).hasSameSizeAs(garbage);
        assertThat(node.ipfs.problems()).isEmpty();
    }

    @Test
    void aRecursivePinThatCannotBeDecodedIsKeptAndNamed() throws Exception {
        byte[] data = "{".getBytes(StandardCharsets.UTF_8);
        Cid odd = put(List.of(new Block(Cid.v1(0x129, Multihash.sha256(data)), data)));
        new PinStore(store).put(odd, PinStore.ALL, () -> false);
        List<Block> garbage = garbage();

        assertThat(node.collect()).hasSameSizeAs(garbage);
        assertThat(node.ipfs.contains(odd)).isTrue();
        assertThat(node.ipfs.problems()).singleElement().asString().contains("ipfs-pin-unsupported", odd.toString());

        node.ipfs.unpin(odd).join();
        assertThat(node.ipfs.problems()).isEmpty();
    }

    @Test
    @Tag("slow")
    void aChainBeyondTheLimitIsRefusedButKeptWholeIfAnEarlierReleasePinnedIt() throws Exception {
        List<Block> chain = chain(DagLinks.MAX_DEPTH + 100);
        Cid root = put(chain);
        Cid justTooDeep = chain.get(DagLinks.MAX_DEPTH).cid();
        assertThatThrownBy(() -> node.pin(justTooDeep)).hasMessageContaining("limit of 100000 levels");
        new PinStore(store).put(root, PinStore.ALL, () -> false);
        long pinned = node.ipfs.count();
        List<Block> garbage = garbage();

        assertThat(node.collect()).hasSameSizeAs(garbage);
        assertThat(node.ipfs.count()).isEqualTo(pinned);
        assertThat(node.ipfs.problems()).singleElement().asString().contains("ipfs-pin-unsupported", root.toString());
    }

    @Test
    void aCollectionWritesOnlyRemovalsAndTheCounts() throws Exception {
        node.pin(put(TestNode.deepFile(2, 60_000)));
        List<Block> garbage = garbage();
        store.beforeWrite = batch -> assertThat(batch.changes())
                .allMatch(change -> change.value() == null || Arrays.equals(change.key(), NodeRows.STAT.key()));

        assertThat(node.collect()).hasSameSizeAs(garbage);
    }

    @Test
    void aLargeStoreWhosePinsAreNotIndexedIsCollectedInPasses() throws Exception {
        List<Block> pinned = TestNode.deepFile(2, 60_000);
        node.pin(put(pinned));
        List<Block> garbage = garbage();
        TestStores.dropPinIndex(store);
        Blockstore blocks = TestStores.blocks(store, System::nanoTime);
        assertThat(MarkFilter.passes(blocks.count(), 4096)).isGreaterThan(4);

        // false positives keep about one block in a million here
        assertThat(TestStores.collect(blocks, 4096)).isBetween(garbage.size() - 5L, (long) garbage.size());
        assertThat(node.hasAll(pinned)).isTrue();
    }

    @Test
    void aCollectionOfAStoppedNodeDeletesNothingThatItsSuccessorPinned() throws Exception {
        List<Block> file = TestNode.deepFile(3, 200_000);
        try (Cursor<Removed> old = collectionThatHasBegun(file)) {
            node.close();
            node = new TestNode(network, folder, Map.of(), store);
            node.pin(node.put(file));

            assertThatThrownBy(() -> drain(old)).hasMessageContaining("was stopped");
        }
        assertThat(node.hasAll(file)).isTrue();
    }

    @Test
    void aDirectPinThatBecomesRecursiveDuringACollectionStaysWhole() throws Exception {
        List<Block> file = TestNode.deepFile(4, 200_000);
        Cid root = put(file);
        node.ipfs.pin(TestNode.direct(root)).join();
        try (Cursor<Removed> run = collectionThatHasBegun(file)) {
            put(file.stream().filter(block -> !node.ipfs.contains(block.cid())).toList());
            node.pin(root);
            drain(run);
        }
        assertThat(node.hasAll(file)).isTrue();
    }

    private Cursor<Removed> collectionThatHasBegun(List<Block> unpinned) {
        put(unpinned);
        Cursor<Removed> run = node.ipfs.collectGarbage();
        assertThat(run.next()).isNotNull();
        return run;
    }

    private static void drain(Cursor<Removed> run) {
        while (run.next() != null) {
            // only the effect matters
        }
    }

    @Test
    void aPinIsSyncedBeforeItIsReportedAsPinned() throws Exception {
        Cid root = put(TestNode.deepFile(5, 500));
        PinStore pins = new PinStore(store);
        PinHealth health = TestStores.health(TestStores.blocks(store, System::nanoTime), pins);
        pins.put(root, PinStore.ALL, () -> false);
        int before = store.syncs.get();

        assertThat(health.status(root, PinStore.ALL)).isEqualTo(IpfsPinStatus.RECURSIVE);
        assertThat(health.status(root, PinStore.ALL)).isEqualTo(IpfsPinStatus.RECURSIVE);

        assertThat(store.syncs).hasValue(before + 1);
    }

    @Test
    void fourBytesOfHeapForEachBlockLetALargeStoreBeCollectedInOnePass() {
        long blocks = 400_000_000;
        long defaultHeap = 256L << 20;

        assertThat(MarkFilter.passes(blocks, MarkFilter.maxBits(defaultHeap))).isEqualTo(24);
        assertThat(MarkFilter.passes(blocks, MarkFilter.maxBits(defaultHeap + 4 * blocks)))
                .isOne();
    }

    @Test
    void aDiskThatIsTooFullForTheRemovalsIsCompactedFirst() throws Exception {
        List<Block> garbage = garbage();
        Set<Space> compacted = ConcurrentHashMap.newKeySet();
        store.beforeCompaction = compacted::add;
        store.beforeWrite = batch -> {
            if (!compacted.containsAll(Set.of(Space.NODE, Space.BLOCKS))) {
                throw new ClusterException(ErrorCode.STORAGE, "disk full");
            }
        };

        assertThat(node.collect()).hasSameSizeAs(garbage);
    }

    @Test
    void aFailedCompactionIsReportedAfterTheRemovedBlocks() throws Exception {
        int removed = garbage().size();
        store.beforeCompaction = space -> {
            throw new ClusterException(ErrorCode.STORAGE, "disk full");
        };

        assertThat(node.ipfs.collectGarbage().take(removed + 2))
                .hasSize(removed + 1)
                .last()
                .asString()
                .contains("was not freed: disk full");
    }
}
