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
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.DagCbor;
import org.pinion.ipld.dag.DagPb;
import org.pinion.ipld.dag.PbLink;
import org.pinion.ipld.dag.PbNode;
import org.pinion.ipld.dag.unixfs.ImportOptions;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.capacity.ReclaimableContent;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.ForwardingDatastore;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.pintracker.PinErrors;
import org.pinion.spi.placement.CopyState;

/** A node with 1 MB of space fetches pins that may not fit. Files have chunks of 10 kB. */
class PinSpaceTest {
    private final TestNetwork network = new TestNetwork();
    private final Deque<Cid> trash = new ConcurrentLinkedDeque<>();
    private TestNode node;
    private TestNode source;
    private int files;

    /** The number of blocks from which the datastore refuses more, although it reports free space. */
    private volatile long maxBlocks = Long.MAX_VALUE;

    private final class Trash implements ReclaimableContent {
        @Override
        public boolean release(long bytes) {
            Cid oldest = trash.poll();
            if (oldest != null) {
                node.ipfs.unpin(oldest).join();
            }
            return oldest != null;
        }

        @Override
        public String advice() {
            return "the trash holds " + trash.size() + " pins";
        }

        @Override
        public Cursor<Cid> roots() {
            return Cursor.of(List.copyOf(trash));
        }

        @Override
        public boolean isReclaimable(Cid root) {
            return trash.contains(root);
        }
    }

    @BeforeEach
    void start(@TempDir Path folder) {
        Datastore store = new ForwardingDatastore(new MemoryStore()) {
            @Override
            public void write(WriteBatch batch, Datastore.Durability durability) {
                long blocks = batch.changes().stream()
                        .filter(change -> change.space() == Space.BLOCKS && change.value() != null)
                        .count();
                if (blocks > 0 && node.ipfs.count() + blocks > maxBlocks) {
                    throw new ClusterException(ErrorCode.STORAGE, "disk full");
                }
                super.write(batch, durability);
            }
        };
        node = new TestNode(
                network, folder.resolve("node"), Map.of("storage.max", "1MB", "storage.gc.watermark", 85), store);
        source = new TestNode(network, folder.resolve("source"), Map.of());
        new WantedPins().serve(node);
        node.services.put(ReclaimableContent.class, new Trash());
        node.ipfs.connect(source.ipfs.id().join().addresses()).join();
    }

    @AfterEach
    void close() {
        node.close();
        source.close();
    }

    private PbLink file(int kilobytes) throws Exception {
        List<Block> blocks = TestNode.file(
                ++files,
                kilobytes * 1000,
                ImportOptions.DEFAULT.withChunker("size-10000").withMaxLinks(20));
        return new PbLink(
                source.put(blocks),
                "",
                blocks.stream().mapToLong(block -> block.data().length).sum());
    }

    private Cid block(long codec, byte[] data) {
        return source.put(List.of(new Block(Cid.v1(codec, Multihash.sha256(data)), data)));
    }

    private Cid parent(PbLink... links) {
        return block(Cid.DAG_PB, DagPb.encode(new PbNode(List.of(links), null)));
    }

    /** A DAG in which no link declares a size. */
    private Cid undeclared(int kilobytes) throws Exception {
        List<Cid> chunks = new ArrayList<>();
        for (int i = 0; i < kilobytes / 10; i++) {
            chunks.add(file(10).cid());
        }
        return block(Cid.DAG_CBOR, DagCbor.encodeLinks(chunks));
    }

    private Cid pinned(Cid root) {
        node.pin(root);
        assertThat(node.ipfs.measure(TestNode.recursive(root)).join())
                .isEqualTo(source.ipfs.measure(TestNode.recursive(root)).join());
        return root;
    }

    private void trashed(Cid root) {
        trash.add(pinned(root));
    }

    /** Returns the bytes that the first of three attempts has downloaded. */
    private long assertFailsOnce(Cid root) {
        List<Cid> before = List.copyOf(trash);
        long first = downloadOfRefused(root);
        assertThat(trash).containsExactlyElementsOf(before);
        // Cancelled wants of the first attempt may still be served, so the retries are judged by their wants.
        network.mostWanted.set(0);
        downloadOfRefused(root);
        downloadOfRefused(root);
        assertThat(network.mostWanted).as("wants of the retries").hasValue(0);
        assertThat(trash).containsExactlyElementsOf(before);
        return first;
    }

    private long downloadOfRefused(Cid root) {
        long before = network.receivedBytes.get();
        assertThatThrownBy(() -> node.pin(root))
                .satisfies(failure -> assertThat(CopyState.of(TrackerStatus.PIN_ERROR, PinErrors.text(failure), 1))
                        .as(failure.toString())
                        .isEqualTo(CopyState.NO_SPACE));
        return network.receivedBytes.get() - before;
    }

    @Test
    void aFileLargerThanTheStoreIsRefusedWithoutItsChunks() throws Exception {
        trashed(file(100).cid());
        PbLink large = file(2500);

        assertThat(assertFailsOnce(large.cid())).isLessThan(20_000);

        assertThatThrownBy(() -> node.pin(large.cid()))
                .hasMessageContainingAll("declares " + large.tsize(), "storage_max is 1000000", "recover");
    }

    @Test
    void aPinThatFitsOnlyWithoutTheTrashIsRefusedUntilThatIsEmptied() throws Exception {
        trashed(file(500).cid());
        Cid wanted = file(700).cid();
        assertFailsOnce(wanted);
        assertThatThrownBy(() -> node.pin(wanted)).hasMessageContaining("the trash holds 1 pins");

        node.ipfs.unpin(trash.remove()).join();
        pinned(wanted);
    }

    @Test
    void trashThatSharesItsBlocksCountsOnlyWithWhatItWouldFree() throws Exception {
        PbLink live = file(400);
        PbLink old = file(200);
        pinned(live.cid());
        trashed(parent(live, old, file(10)));
        trashed(parent(live, old, file(10)));
        assertThat(node.ask("trash.give-way", Map.of("free_bytes", 650_000L))).containsEntry("enough", false);
        assertThat(trash).hasSize(2);

        assertThat(node.ask("trash.give-way", Map.of("free_bytes", 550_000L))).containsEntry("enough", true);
        pinned(file(550).cid());
    }

    @Test
    void repeatedAndSharedBlocksDoNotCountAgainstAPin() throws Exception {
        PbLink live = file(500);
        pinned(live.cid());
        trashed(file(100).cid());
        PbLink repeated = file(300);

        pinned(parent(live, repeated, repeated, repeated, repeated));
    }

    @Test
    void contentWithoutADeclaredSizeIsPinnedOnlyIfItFits() throws Exception {
        trashed(file(100).cid());

        assertFailsOnce(undeclared(1500));

        pinned(undeclared(800));
    }

    @Test
    void aRootThatUnderstatesItsSizeCostsNoTrash() throws Exception {
        trashed(file(300).cid());

        assertFailsOnce(parent(new PbLink(file(1500).cid(), "", 1000)));
    }

    @Test
    void garbageGivesWayBeforeAPinIsRefused() throws Exception {
        node.ipfs.unpin(pinned(file(800).cid())).join();

        pinned(file(800).cid());
    }

    @Test
    void aRefusedPinSucceedsOnceAnotherPinHasBroughtItsBlocks() throws Exception {
        Cid live = pinned(file(500).cid());
        PbLink wanted = file(700);
        assertFailsOnce(wanted.cid());
        node.ipfs.unpin(live).join();
        pinned(parent(wanted));

        pinned(wanted.cid());
    }

    @Test
    void aRecoveryPinsContentWhoseChunksAreSmallerThanDeclared() {
        Cid root = parent(new PbLink(block(Cid.RAW, new byte[100]), "", 2_000_000));
        assertFailsOnce(root);

        node.ipfs.reconsider(root::equals);

        pinned(root);
    }

    @Test
    void ofTwoRefusedPinsThatFitOnlyAloneOneSucceeds() throws Exception {
        Cid live = pinned(file(700).cid());
        List<Cid> roots = List.of(file(700).cid(), file(700).cid());
        roots.forEach(this::assertFailsOnce);
        node.ipfs.unpin(live).join();

        List<CompletableFuture<Boolean>> results = roots.stream()
                .map(root -> node.ipfs.pin(TestNode.recursive(root)).handle((none, failure) -> failure == null))
                .toList();

        assertThat(results).map(CompletableFuture::join).containsExactlyInAnyOrder(true, false);
    }

    @Test
    void downloadsEndIfTheDiskHoldsLessThanItReports() throws Exception {
        maxBlocks = 70;
        Cid root = file(900).cid();
        downloadOfRefused(root);

        assertFailsOnce(root);
    }
}
