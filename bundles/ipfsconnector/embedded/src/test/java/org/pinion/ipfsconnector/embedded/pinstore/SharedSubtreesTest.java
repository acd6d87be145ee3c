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

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.common.migration.Migrations;
import org.pinion.ipfsconnector.embedded.MemoryStore;
import org.pinion.ipfsconnector.embedded.TestStores;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.blockstore.HeldBlocks;
import org.pinion.ipfsconnector.embedded.blockstore.MarkFilter;
import org.pinion.ipfsconnector.embedded.rows.NodeRows;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.unixfs.DirectoryBuilder;
import org.pinion.ipld.dag.unixfs.ImportOptions;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.toolkit.internal.BlockLeaseProtocol.End;
import org.pinion.toolkit.internal.BlockLeaseProtocol.Retain;
import org.pinion.toolkit.internal.BlockLeaseProtocol.Retained;
import org.pinion.toolkit.internal.BlockLeaseProtocol.Terms;

/** The versions of a folder share the lists of their subfolders. Each collection runs by marks, and with few marks by the index. */
class SharedSubtreesTest {
    private static final long BY_INDEX = 64;
    private static final int FILES = 40;
    private static final Terms ADD = new Terms("1", "", Long.MAX_VALUE);

    private final MemoryStore store = new MemoryStore();
    private Blockstore blocks;
    private PinStore pins;
    private PinHealth health;

    @BeforeEach
    void start() {
        blocks = TestStores.blocks(store, () -> 0);
        pins = new PinStore(store);
        health = TestStores.health(blocks, pins);
    }

    private Cid file(int number) {
        byte[] data = ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
        Cid cid = Cid.v1(Cid.RAW, Multihash.sha256(data));
        blocks.put(List.of(new Block(cid, data)), null);
        return cid;
    }

    private Cid folder(List<Cid> entries) throws IOException {
        DirectoryBuilder builder = new DirectoryBuilder(ImportOptions.DEFAULT);
        entries.forEach(entry -> builder.put("e" + builder.size(), entry, 4));
        return builder.build((block, bytes) -> blocks.put(List.of(block), null)).cid();
    }

    private Cid folderOfFiles(int count) throws IOException {
        return folder(IntStream.range(0, count).mapToObj(this::file).toList());
    }

    private Cid pinVersion(Cid shared, int version) throws IOException {
        Cid root = folder(List.of(shared, file(-version)));
        try (HeldBlocks held = blocks.holds().open()) {
            assertThat(health.subtrees().putPin(root, held, blocks.damage().findings(), () -> false))
                    .isTrue();
        }
        return root;
    }

    private Retained retain(Terms terms, Cid root) {
        return blocks.leases().retain(new Retain(terms, List.of(root), false, true), cid -> false, health.subtrees());
    }

    private boolean isReportedComplete(Cid root) {
        return retain(ADD, root).blocks().get(0).subtreeBytes() > 0;
    }

    private int listRows() {
        return Stream.of('e', 'i', 'j', 't')
                .mapToInt(kind -> NodeIndexRows.scan(store, new byte[] {'m', (byte) (char) kind}, () -> {})
                        .take(100_000)
                        .size())
                .sum();
    }

    private Set<Cid> pinsOf(Cid block) {
        Set<Cid> found = new HashSet<>();
        assertThat(pins.index().forEachPin(block.multihash(), root -> found.add(root.cid())))
                .isTrue();
        return found;
    }

    @ParameterizedTest
    @ValueSource(longs = {MarkFilter.MAX_BITS, BY_INDEX})
    void theIndexGrowsWithTheChangesAndEndsWithTheLastVersion(long markBits) throws IOException {
        Cid shared = folderOfFiles(BlockLists.PAGE_BLOCKS + 5);
        Cid first = pinVersion(shared, 1);
        int rows = listRows();
        Cid second = pinVersion(shared, 2);
        assertThat(listRows()).isEqualTo(rows + 3);
        assertThat(pinsOf(file(0))).containsExactlyInAnyOrder(first, second);

        pins.remove(first);
        assertThat(TestStores.collect(blocks, markBits)).isEqualTo(2);
        assertThat(pinsOf(file(0))).containsExactly(second);

        pins.remove(second);
        TestStores.collect(blocks, markBits);
        assertThat(blocks.count()).isZero();
        assertThat(listRows()).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {MarkFilter.MAX_BITS, BY_INDEX})
    void aFullDiskLosesTheBlocksOfAListFirstAndItsRowsOnceThereIsRoom(long markBits) throws IOException {
        Cid kept = pinVersion(folderOfFiles(FILES), 1);
        long keptBlocks = blocks.count();
        int keptRows = listRows();
        pins.remove(pinVersion(folderOfFiles(BlockLists.PAGE_BLOCKS + FILES + 5), 2));

        store.availableBytes = 0;
        TestStores.collect(blocks, markBits);

        assertThat(blocks.count()).isEqualTo(keptBlocks);
        assertThat(pins.lists().deleteOrphans(() -> {})).isFalse();
        assertThat(listRows()).isGreaterThan(keptRows + BlockLists.PAGE_BLOCKS);

        store.availableBytes = 1;

        assertThat(pins.lists().deleteOrphans(() -> {})).isTrue();
        assertThat(listRows()).isEqualTo(keptRows);
        assertThat(pins.lists().hasOrphans()).isFalse();
        assertThat(pinsOf(file(0))).containsExactly(kept);
    }

    @ParameterizedTest
    @ValueSource(longs = {MarkFilter.MAX_BITS, BY_INDEX})
    void aLeaseOnItsRootKeepsASubtreeWithoutAPinAlsoAcrossACrash(long markBits) throws IOException {
        List<Cid> entries = new ArrayList<>(List.of(folderOfFiles(FILES)));
        IntStream.range(FILES, 2 * FILES).mapToObj(this::file).forEach(entries::add);
        Cid shared = folder(entries);
        long sharedBlocks = blocks.count();
        Cid old = pinVersion(shared, 1);
        assertThat(isReportedComplete(shared)).isTrue();

        pins.remove(old);
        TestStores.collect(blocks, markBits);
        blocks.leases().end(new End(ADD, retain(ADD, shared).instance(), List.of(shared)), health.subtrees());
        store.crash();
        start();
        TestStores.collect(blocks, markBits);
        assertThat(blocks.count()).isEqualTo(sharedBlocks);

        blocks.pendingPins().endAll();
        TestStores.collect(blocks, markBits);
        assertThat(blocks.count()).isZero();
    }

    @Test
    void aLeaseUnderAQuotaKeepsOnlyTheBlocksThatItHasCounted() throws IOException {
        Cid shared = folderOfFiles(FILES);
        pins.remove(pinVersion(shared, 1));

        assertThat(retain(new Terms("1", "ada", 10_000), shared).blocks().get(0).subtreeBytes())
                .isZero();
        TestStores.collect(blocks, MarkFilter.MAX_BITS);

        assertThat(blocks.count()).isOne();
    }

    @Test
    void aPinOfLimitedDepthDoesNotContainTheBlocksBelowASubtreesRoot() throws IOException {
        Cid shared = folderOfFiles(FILES);
        Cid recursive = pinVersion(shared, 1);
        try (HeldBlocks held = blocks.holds().open()) {
            blocks.holds().hold(held, shared);
            pins.put(folder(List.of(shared)), 1, held, () -> false);
        }
        assertThat(pinsOf(file(0))).containsExactly(recursive);

        pins.remove(recursive);
        TestStores.collect(blocks, BY_INDEX);
        assertThat(blocks.count()).isEqualTo(2);
    }

    @Test
    void knownDamageMakesASubtreeIncompleteAndFailsTheAddThatReliedOnIt() throws IOException {
        Cid shared = folderOfFiles(FILES);
        Cid leaf = file(7);
        pinVersion(shared, 1);
        long instance = retain(ADD, shared).instance();

        store.write(
                new WriteBatch().put(Space.BLOCKS, leaf.multihash().bytes(), new byte[4]), Datastore.Durability.SYNC);
        assertThat(blocks.get(leaf)).isNull();

        assertThatThrownBy(() -> blocks.leases().end(new End(ADD, instance, List.of(shared)), health.subtrees()))
                .hasMessageContaining("found damaged");
        assertThat(isReportedComplete(shared)).isFalse();
        file(7);
        assertThat(isReportedComplete(shared)).isTrue();
    }

    @Test
    void aBlockThatWasLostWhileTheNodeWasStoppedMakesItsSubtreeIncomplete() throws IOException {
        Cid shared = folderOfFiles(FILES);
        pinVersion(shared, 1);
        Multihash lost = file(7).multihash();
        store.write(
                new WriteBatch().delete(Space.BLOCKS, lost.bytes()).delete(NodeRows.BLOCK, lost),
                Datastore.Durability.SYNC);

        start();

        assertThat(isReportedComplete(shared)).isFalse();
    }

    @Test
    void anIndexOfFlatListsStaysValidAndLosesTheRowThatItsReleaseTrusts() throws IOException {
        Cid root = folder(List.of(folderOfFiles(FILES)));
        try (HeldBlocks held = blocks.holds().open()) {
            new PinScan(blocks, block -> blocks.holds().hold(held, block)).scan(new PinStore.Root(root, PinStore.ALL));
            pins.put(root, PinStore.ALL, held, () -> false);
        }
        byte[] releasedState = {'m'};
        store.write(
                new WriteBatch().delete(NodeIndexRows.STATE).put(Space.NODE, releasedState, new byte[] {1}),
                Datastore.Durability.SYNC);

        Migrations.run(store, "memory", line -> {});
        start();

        assertThat(pinsOf(file(0))).containsExactly(root);
        assertThat(store.contains(Space.NODE, releasedState)).isFalse();
    }

    @Test
    void aRebuiltIndexSharesSubtreesToo() throws IOException {
        Cid shared = folderOfFiles(FILES);
        Set<Cid> versions = Set.of(pinVersion(shared, 1), pinVersion(shared, 2));
        int rows = listRows();
        TestStores.dropPinIndex(store);

        start();
        new PinIndexer(blocks, pins, health).step(() -> {});

        assertThat(pinsOf(file(0))).isEqualTo(versions);
        assertThat(listRows()).isEqualTo(rows);
    }
}
