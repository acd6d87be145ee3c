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
import static org.pinion.itests.testkit.fakes.Stubs.stub;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.ipfsconnector.embedded.rows.NodeRows;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.testkit.contract.ReceiptsContract;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.capacity.KeptBytesSource;
import org.pinion.spi.capacity.SizeLimit;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.denylist.Denylist;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;
import org.pinion.spi.records.DerivedPin;
import org.pinion.toolkit.guard.Guard;
import org.pinion.toolkit.internal.CopyStore;
import org.pinion.toolkit.internal.CopyStore.Receipt;
import org.pinion.toolkit.internal.NodeReceipts;
import org.pinion.toolkit.internal.NodeReceipts.Dag;
import org.pinion.toolkit.internal.NodeReceipts.State;

class NodeReceiptsTest extends ReceiptsContract {
    private final FaultyStore disk = new FaultyStore();
    private final List<Block> blocks = dag(1);
    private final Cid cid = blocks.get(0).cid();

    @TempDir
    private Path folder;

    private TestNode node;

    @BeforeEach
    void start() {
        node = new TestNode(new TestNetwork(), folder, Map.of(), disk);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private NodeReceipts receipts() {
        return node.services.part(NodeReceipts.class).get();
    }

    @Override
    protected Map<Cid, ErrorCode> store(long id, Map<Cid, List<Block>> dags) {
        List<Dag> batch = dags.entrySet().stream()
                .map(dag -> new Dag(new Receipt(id, dag.getKey()), dag.getValue()))
                .toList();
        return receipts().store(batch).entrySet().stream()
                .collect(Collectors.toMap(
                        refusal -> refusal.getKey().root(),
                        refusal -> refusal.getValue().code()));
    }

    @Override
    protected boolean keeps(Pin wanted) {
        return receipts().keeps(wanted);
    }

    @Override
    protected void settle(long id, Cid cid, boolean isCommitted) {
        receipts().settle(Map.of(new Receipt(id, cid), isCommitted ? State.COMMITTED : State.SETTLED));
    }

    @Override
    protected Map<Long, String> states() {
        return receipts().list().entrySet().stream()
                .collect(Collectors.toMap(
                        one -> one.getKey().id(), one -> one.getValue().name()));
    }

    @Override
    protected void release(long id, Cid cid) {
        receipts().release(List.of(new Receipt(id, cid)));
    }

    @Override
    protected void pinAndUnpin(Pin wanted) {
        node.pin(wanted.cid());
        node.ipfs.unpin(wanted.cid()).join();
    }

    /** It restarts first, because a collection waits for receipts that are new. */
    @Override
    protected boolean survivesCollection(List<Block> dag) {
        disk.write(new WriteBatch().deleteAll(NodeRows.AWAITED), Datastore.Durability.SYNC);
        restart();
        node.collect();
        return node.hasAll(dag);
    }

    @Override
    protected void restart() {
        stop();
        start();
    }

    @Override
    protected void damage(List<Block> dag) {
        disk.damage(dag.get(2), FaultyStore.Fault.WRONG_BYTES);
        assertThat(node.ipfs.get(dag.get(2).cid())).isNull();
    }

    @Override
    protected void fill() {
        long used = node.ipfs.stat().join().repoBytes();
        stop();
        node = new TestNode(
                new TestNetwork(), folder, Map.of("storage.max", Long.toString(used), "pin.timeout", "1s"), disk);
    }

    @Test
    void aBatchTakesTwoWritesAndOneFsyncAndItsPinsNone() {
        store(1, Map.of(dag(9).get(0).cid(), dag(9)));
        Map<Cid, List<Block>> batch = IntStream.range(10, 40)
                .mapToObj(number -> dag(number))
                .collect(Collectors.toMap(dag -> dag.get(0).cid(), dag -> dag));
        AtomicInteger writes = new AtomicInteger();
        Thread own = Thread.currentThread();
        disk.beforeWrite = write -> writes.addAndGet(own.equals(Thread.currentThread()) ? 1 : 0);
        disk.syncs.set(0);

        assertThat(store(1, batch)).isEmpty();
        assertThat(writes).hasValue(2);
        assertThat(disk.syncs).hasValue(1);

        // A walk would find this out, and wait for the root.
        batch.keySet()
                .forEach(root -> disk.corrupt(Space.BLOCKS, root.multihash().bytes()));
        batch.keySet()
                .forEach(root ->
                        assertThat(node.ipfs.pin(TestNode.recursive(root))).succeedsWithin(Duration.ofSeconds(10)));
        assertThat(batch.keySet())
                .allMatch(root -> node.ipfs.pinStatus(TestNode.recursive(root)).join() == IpfsPinStatus.RECURSIVE);
        assertThat(disk.syncs).hasValue(1);

        disk.restoreFiles();
        batch.keySet().forEach(root -> release(1, root));
        assertThat(batch.values())
                .allMatch(dag -> node.findPin(dag.get(2).cid())
                        .equals(Optional.of(dag.get(0).cid())));
    }

    @Test
    void aCommittedWriteThatNobodyWantsIsGarbageAtOnceAndAnotherAwaitsItsPin() {
        List<Block> unpinned = dag(2);
        store(1, Map.of(cid, blocks, unpinned.get(0).cid(), unpinned));
        settle(1, cid, true);
        settle(1, unpinned.get(0).cid(), false);

        CompletableFuture<List<Cid>> collected = CompletableFuture.supplyAsync(node::collect);
        assertThat(collected).as("a collection while receipts are new").failsWithin(Duration.ofMillis(200));
        receipts().release(receipts().list().keySet());

        assertThat(collected.join()).hasSize(3);
        assertThat(node.hasAll(unpinned)).isTrue();
    }

    @Test
    void contentThatWasPinnedAndUnpinnedUnderItsReceiptAwaitsNoPin() {
        store(1, Map.of(cid, blocks));
        pinAndUnpin(TestNode.recursive(cid));
        settle(1, cid, false);

        release(1, cid);

        assertThat(node.collect()).hasSize(3);
    }

    @Test
    void contentThatIsUnpinnedJustAfterANewReceiptStillAwaitsItsPin() {
        node.put(blocks);
        node.pin(cid);
        store(1, Map.of(cid, blocks));
        node.ipfs.unpin(cid).join();
        settle(1, cid, false);

        release(1, cid);
        restart();

        assertThat(node.collect()).isEmpty();
    }

    private Set<Cid> pinReceived(long id, Cid... roots) {
        return node.ipfs.pinReceived(Stream.of(roots)
                .map(root -> new DerivedPin(TestNode.recursive(root), false, id))
                .toList());
    }

    @Test
    void aBlockFromItsStoreToItsPinTakesFiveRowsAndOneFsync() {
        Block first = dag(5).get(1);
        Block block = dag(6).get(1);
        store(1, Map.of(first.cid(), List.of(first)));
        List<WriteBatch.Change> rows = new CopyOnWriteArrayList<>();
        disk.beforeWrite = batch -> batch.changes().stream()
                .filter(row -> HexFormat.of()
                        .formatHex(row.key())
                        .contains(
                                HexFormat.of().formatHex(block.cid().multihash().bytes())))
                .forEach(rows::add);
        disk.syncs.set(0);

        store(2, Map.of(block.cid(), List.of(block)));
        assertThat(pinReceived(2, block.cid())).containsExactly(block.cid());

        // The block, its entry, the receipt, the pin, and the deletion of the receipt.
        assertThat(rows).hasSize(5);
        assertThat(disk.syncs).hasValue(1);
        assertThat(states()).containsOnlyKeys(1L);
        assertThat(survivesCollection(List.of(block))).isTrue();
    }

    @Test
    void theReceiptOfContentThatTheNodeHasPinnedAlreadyIsReleased() {
        store(1, Map.of(cid, blocks));
        pinReceived(1, cid);
        store(2, Map.of(cid, List.of()));

        assertThat(pinReceived(2, cid)).containsExactly(cid);

        assertThat(states()).isEmpty();
        assertThat(survivesCollection(blocks)).isTrue();
    }

    @Test
    void aReceivedPinEndsTheHoldsOfTheStreamThatHasBroughtItsBlocks() {
        node.put(blocks);
        store(1, Map.of(cid, List.of()));

        assertThat(pinReceived(1, cid)).containsExactly(cid);

        assertThat(node.findPin(blocks.get(2).cid())).contains(cid);
        node.ipfs.unpin(cid).join();
        assertThat(node.collect()).hasSize(3);
    }

    @Test
    void onlyTheNamedReceiptOfIntactContentWithoutAPinBecomesOne() {
        List<Block> pinned = dag(2);
        List<Block> ofAnotherWrite = dag(3);
        Cid[] roots = {
            cid, pinned.get(0).cid(), ofAnotherWrite.get(0).cid(), dag(4).get(0).cid()
        };
        store(1, Map.of(cid, blocks, roots[1], pinned));
        store(2, Map.of(roots[2], ofAnotherWrite));
        node.pin(roots[1]);
        damage(blocks);

        assertThat(pinReceived(1, roots)).isEmpty();

        assertThat(receipts().list()).hasSize(3);
        assertThat(node.ipfs.pinStatus(TestNode.recursive(cid)).join()).isEqualTo(IpfsPinStatus.UNPINNED);
    }

    @Test
    void noBlockOfAReceiptCanBeRemovedEvenBelowADamagedRoot() {
        store(1, Map.of(cid, blocks));
        pinAndUnpin(TestNode.recursive(cid));
        disk.damage(blocks.get(0), FaultyStore.Fault.BYTES_MISSING);

        assertThatThrownBy(() -> node.ipfs.remove(blocks.get(1).cid())).hasMessageContaining("pinned or being added");

        release(1, cid);
        node.ipfs.remove(blocks.get(1).cid());
        assertThat(node.ipfs.contains(blocks.get(1).cid())).isFalse();
    }

    @Test
    void aStoredBlockThatIsSilentlyCorruptIsReplacedBeforeTheAcknowledgement() {
        node.put(blocks);
        disk.damage(blocks.get(1), FaultyStore.Fault.WRONG_BYTES);

        assertThat(store(1, Map.of(cid, blocks))).isEmpty();

        assertThat(node.ipfs.get(blocks.get(1).cid())).isEqualTo(blocks.get(1).data());
    }

    @Test
    void aCorruptReceiptStopsTheCollection() {
        store(1, Map.of(cid, blocks));
        disk.corrupt(Space.NODE, NodeRows.RECEIPT.key(new Receipt(1, cid)));

        assertThat(survivesCollection(blocks)).isTrue();
        assertThat(keeps(TestNode.recursive(cid))).isFalse();
    }

    @Test
    void theReceiptOfARootKeepsAndProvesNoMore() {
        node.put(blocks);

        receipts().keepRoot(cid).toCompletableFuture().join();

        assertThat(survivesCollection(blocks)).isFalse();
        assertThat(node.ipfs.contains(cid)).isTrue();
        assertThat(keeps(TestNode.direct(cid))).isTrue();
        assertThat(keeps(TestNode.recursive(cid))).isFalse();
    }

    @Test
    void aDagWithTooManyBlocksGetsNoReceipt() throws Exception {
        Cid large = node.put(TestNode.deepFile(1, 100 * CopyStore.MAX_BLOCKS));

        assertThat(store(1, Map.of(large, List.of()))).containsValue(ErrorCode.NOT_SUPPORTED);
    }

    @Test
    void theDenylistRefusesSentAndStoredBlocksAndTheSizeLimitVoidsTheProof() {
        List<Block> stored = dag(2);
        List<Block> sent = dag(3);
        node.put(stored);
        Set<Cid> blocked = Set.of(stored.get(1).cid(), sent.get(1).cid());
        Denylist denylist = stub(Denylist.class, Map.of("blocks", asked -> blocked.contains((Cid) asked[0])));
        node.services.put(Guard.class, new Limits(denylist, new SizeLimit(10)));

        Map<Cid, ErrorCode> refusals = store(
                1,
                Map.of(cid, blocks, stored.get(0).cid(), List.of(), sent.get(0).cid(), sent));

        assertThat(refusals).containsOnlyKeys(stored.get(0).cid(), sent.get(0).cid());
        assertThat(node.ipfs.contains(sent.get(1).cid())).isFalse();
        assertThat(pinReceived(1, cid)).isEmpty();
        assertThat(keeps(TestNode.recursive(cid))).isFalse();
        assertThat(node.ipfs.pin(TestNode.recursive(cid)))
                .failsWithin(Duration.ofSeconds(10))
                .withThrowableThat()
                .withMessageContaining("max_pin_size");
    }

    private record Limits(Denylist denylist, SizeLimit sizeLimit) implements Guard {
        @Override
        public String name() {
            return "limits";
        }

        @Override
        public Set<Aspect> aspects() {
            return Set.of(Aspect.CONTENT, Aspect.SIZE);
        }

        @Override
        public Use use() {
            return Use.IN_USE;
        }
    }

    @Test
    void theKeptBytesNameReceipts() {
        store(1, Map.of(cid, blocks));

        assertThat(node.services.part(KeptBytesSource.class).get().kept())
                .filteredOn(kept -> kept.kind().equals("receipt"))
                .map(kept -> kept.amount().bytes())
                .containsExactly(blocks.get(0).data().length + 4L);
    }
}
