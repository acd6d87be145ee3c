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

import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pinion.ipfsconnector.embedded.FaultyStore.Fault;
import org.pinion.ipfsconnector.embedded.repo.StoppedNodeCheck;
import org.pinion.ipfsconnector.embedded.rows.NodeRows;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.DagCbor;
import org.pinion.ipld.dag.unixfs.ImportOptions;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.itests.testkit.Await;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.RepoGc.Removed;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.health.Problem;
import org.pinion.spi.ipfsconnector.IpfsConnector.IpfsPin;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;
import org.pinion.spi.ipfsnode.NodeBlocks.Keep;
import org.pinion.spi.pintracker.PinTracker;

/** A damaged pin never counts as pinned, and is repaired without an operator. */
class ReadRepairTest {
    @TempDir
    Path folder;

    private final TestNetwork network = new TestNetwork();
    private final FaultyStore store = new FaultyStore();
    private final List<TestNode> nodes = new ArrayList<>();
    private TestNode node;
    private TestNode holder;
    private List<Block> file;
    private Cid root;

    @BeforeEach
    void pinOnTwoNodesThatAreNotConnected() throws Exception {
        node = start("a", store);
        holder = start("b", new MemoryStore());
        // leaves are large enough to have checksums, and inner nodes are not
        file = TestNode.file(
                1, 100_000, ImportOptions.DEFAULT.withChunker("size-5000").withMaxLinks(3));
        root = node.put(file);
        node.pin(root);
        holder.pin(holder.put(file));
    }

    @AfterEach
    void close() {
        nodes.forEach(TestNode::close);
    }

    private TestNode start(String name, Datastore datastore) {
        TestNode started = new TestNode(network, folder.resolve(name), Map.of("pin.timeout", "500ms"), datastore);
        nodes.add(started);
        return started;
    }

    private void restart() {
        nodes.remove(node);
        node.close();
        node = start("a", store);
    }

    private void connect() {
        node.ipfs.connect(holder.ipfs.id().join().addresses()).join();
    }

    private IpfsPinStatus status(Cid cid) {
        return node.ipfs.pinStatus(TestNode.recursive(cid)).join();
    }

    private Block leaf(int index) {
        return file.stream()
                .filter(block -> block.data().length > 4096)
                .toList()
                .get(index);
    }

    private Block inner() {
        return file.stream()
                .filter(block -> block.data().length < 4096)
                .findFirst()
                .orElseThrow();
    }

    private static void await(String what, BooleanSupplier condition) {
        Await.until(what, Duration.ofSeconds(30), () -> condition.getAsBoolean() ? "" : "not yet", () -> "");
    }

    private void awaitRepair() {
        await("the pin is repaired", () -> node.ipfs.problems().isEmpty());
        assertThat(status(root)).isEqualTo(IpfsPinStatus.RECURSIVE);
        assertThat(file).allMatch(block -> Arrays.equals(node.ipfs.get(block.cid()), block.data()));
    }

    private void notice(Block block, Fault fault) {
        store.damage(block, fault);
        assertThat(node.ipfs.get(block.cid())).isNull();
    }

    @ParameterizedTest
    @EnumSource(Fault.class)
    void aReadOfADamagedBlockIsServedFromAnotherHolder(Fault fault) {
        connect();
        long bytes = node.ipfs.stat().join().repoBytes();
        for (Block block : List.of(leaf(0), inner())) {
            store.damage(block, fault);
            assertThat(node.ipfs.getBlock(block.cid()).join()).isEqualTo(block.data());
        }
        awaitRepair();
        assertThat(node.ipfs.stat().join().repoBytes()).isEqualTo(bytes);
    }

    @Test
    void onlyTheAffectedPinsAreUnpinnedFromTheFirstMomentUntilTheRepairAndAcrossARestart() throws Exception {
        Cid other = node.put(TestNode.deepFile(2, 2_000));
        node.pin(other);
        byte[] link = DagCbor.encodeLinks(List.of(root));
        Cid parent = node.put(List.of(new Block(Cid.v1(Cid.DAG_CBOR, Multihash.sha256(link)), link)));
        node.pin(parent);

        notice(leaf(3), Fault.WRONG_BYTES);

        assertThat(status(root)).isEqualTo(IpfsPinStatus.UNPINNED);
        assertThat(status(other)).isEqualTo(IpfsPinStatus.RECURSIVE);
        assertThatThrownBy(() -> node.pin(root)).hasMessageContaining("no block was received");
        restart();
        assertThat(status(root)).isEqualTo(IpfsPinStatus.UNPINNED);
        await("both pins are named", () -> node.ipfs.problems().toString().contains(parent.toString()));
        assertThat(node.ipfs.problems()).extracting(Problem::code).containsExactly("ipfs-damaged");
        try (Cursor<IpfsPin> pins = node.ipfs.pins(Set.of(IpfsPinStatus.RECURSIVE))) {
            assertThat(pins.next().cid()).isEqualTo(other);
            assertThat(pins.next()).isNull();
        }
        assertThat(node.ipfs.recordedStatus(root)).isEqualTo(IpfsPinStatus.RECURSIVE);

        connect();
        awaitRepair();
    }

    @Test
    void servingAnotherNodeNoticesDamage() {
        TestNode fetching = start("c", new MemoryStore());
        store.damage(leaf(1), Fault.CHECKSUM_FAILS);
        connect();
        fetching.ipfs.connect(node.ipfs.id().join().addresses()).join();

        await(
                "the other node has the pin",
                () -> fetching.ipfs
                        .pin(TestNode.recursive(root))
                        .handle((none, failure) -> failure == null)
                        .join());
        awaitRepair();
    }

    @Test
    void aRepairFindsTheDamageThatNobodyHasReadYet() {
        store.damage(leaf(9), Fault.WRONG_BYTES);
        notice(leaf(0), Fault.CHECKSUM_FAILS);
        assertThat(status(root)).isEqualTo(IpfsPinStatus.UNPINNED);
        connect();

        node.pin(root);

        assertThat(store.get(Space.BLOCKS, leaf(9).cid().multihash().bytes())).isEqualTo(leaf(9).data());
    }

    @ParameterizedTest
    @EnumSource(Fault.class)
    void addingTheFileAgainRepairsDamageThatNobodyNoticed(Fault fault) {
        store.damage(leaf(2), fault);
        node.put(file);
        awaitRepair();
    }

    @Test
    void aFileThatComesBackNeedsNoOtherHolder() {
        notice(leaf(2), Fault.CHECKSUM_FAILS);
        assertThat(status(root)).isEqualTo(IpfsPinStatus.UNPINNED);
        store.restoreFiles();
        awaitRepair();
    }

    @Test
    void aTrackerThatComesLateIsAskedToRecover() {
        notice(leaf(0), Fault.WRONG_BYTES);
        assertThat(status(root)).isEqualTo(IpfsPinStatus.UNPINNED);
        List<Object> recovered = new CopyOnWriteArrayList<>();
        Object tracker = Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {PinTracker.class}, (self, method, arguments) -> {
                    if (method.getDeclaringClass() == Object.class) {
                        return method.invoke(this, arguments);
                    }
                    recovered.add(List.of(method.getName(), arguments[0]));
                    return CompletableFuture.completedFuture(null);
                });
        node.services.put(PinTracker.class, (PinTracker) tracker);
        await("the tracker is notified", () -> recovered.contains(List.of("recover", root)));
    }

    @Test
    void unpinningEndsTheProblemAndTheRepairDoesNotBringThePinBack() {
        notice(leaf(0), Fault.WRONG_BYTES);
        assertThat(status(root)).isEqualTo(IpfsPinStatus.UNPINNED);

        node.ipfs.unpin(root).join();
        connect();

        await("the problem ends", () -> node.ipfs.problems().isEmpty());
        assertThat(node.ipfs.recordedStatus(root)).isEqualTo(IpfsPinStatus.UNPINNED);
        await("everything is collected", () -> node.collect() != null && node.ipfs.count() == 0);
    }

    @Test
    void damageIsKnownAlthoughItCannotBeWritten() {
        store.beforeWrite = batch -> {
            throw new ClusterException(ErrorCode.STORAGE, "disk full");
        };
        notice(leaf(0), Fault.WRONG_BYTES);
        assertThat(status(root)).isEqualTo(IpfsPinStatus.UNPINNED);

        store.beforeWrite = batch -> {};
        connect();
        awaitRepair();
    }

    @Test
    void aCollectionKeepsEverythingBelowAnInnerBlockThatNobodyCanSupply() throws Exception {
        List<Block> garbage = addGarbage();
        store.damage(inner(), Fault.CHECKSUM_FAILS);

        assertThat(node.collect()).hasSameSizeAs(garbage).doesNotContainNull();

        assertThat(file).filteredOn(block -> !node.ipfs.contains(block.cid())).containsExactly(inner());
        assertThatThrownBy(() -> node.ipfs.remove(leaf(0).cid())).hasMessageContaining("pin");
        assertThat(status(root)).isEqualTo(IpfsPinStatus.UNPINNED);
    }

    @Test
    void aCollectionRemovesNothingIfLinksWereLostBeforeTheirPinWasIndexed() throws Exception {
        List<Block> garbage = addGarbage();
        store.damage(inner(), Fault.CHECKSUM_FAILS);
        TestStores.dropPinIndex(store);
        restart();

        try (Cursor<Removed> run = node.ipfs.collectGarbage()) {
            assertThat(run.next().error())
                    .contains(root.toString(), inner().cid().toString());
            assertThat(run.next()).isNull();
        }

        assertThatThrownBy(() -> node.ipfs.remove(leaf(0).cid())).hasMessageContaining("was kept");
        assertThat(node.hasAll(garbage)).isTrue();
        assertThatThrownBy(() -> node.findPin(leaf(0).cid())).hasMessageContaining("cannot tell");
    }

    @Test
    void aCollectionFetchesAnAbsentInnerBlockAndCollectsTheRest() throws Exception {
        List<Block> garbage = addGarbage();
        store.erase(inner());
        connect();

        assertThat(node.collect()).hasSameSizeAs(garbage).doesNotContainNull();
        awaitRepair();
    }

    @Test
    void aDamagedLeafDoesNotHoldUpACollection() throws Exception {
        List<Block> garbage = addGarbage();
        notice(leaf(0), Fault.CHECKSUM_FAILS);

        assertThat(node.collect()).hasSameSizeAs(garbage).doesNotContainNull();
    }

    private List<Block> addGarbage() throws Exception {
        List<Block> garbage = TestNode.deepFile(3, 2_000);
        try (Keep keep = node.ipfs.keep()) {
            node.ipfs.put(garbage, keep);
        }
        return garbage;
    }

    @Test
    void corruptEntriesAndCountsAreRebuiltFromTheBlocks() {
        long count = node.ipfs.count();
        store.corrupt(Space.NODE, NodeRows.STAT.key());
        restart();
        assertThat(node.ipfs.count()).isEqualTo(count);

        store.corrupt(Space.NODE, NodeRows.BLOCK.key(inner().cid().multihash()));
        assertThat(node.collect()).isEmpty();
        awaitRepair();
    }

    @Test
    void aCorruptPinRowStopsCollectionsUntilThePinIsMadeAgain() {
        store.corrupt(Space.NODE, NodeRows.PIN.key(root));

        assertThat(node.collect()).containsOnlyNulls();
        assertThat(node.ipfs.problems()).extracting(Problem::code).containsExactly("ipfs-pins-unreadable");
        assertThat(status(root)).isEqualTo(IpfsPinStatus.UNPINNED);

        node.pin(root);
        assertThat(node.collect()).isEmpty();
        awaitRepair();
    }

    @Test
    void theOfflineCheckListsAllDamageAndMarksItUnlessItIsADryRun() {
        node.close();
        nodes.remove(node);
        store.damage(leaf(0), Fault.CHECKSUM_FAILS);
        store.damage(leaf(5), Fault.WRONG_BYTES);
        store.erase(leaf(7));
        int writes = store.writes.get();

        List<String> lines = new ArrayList<>();
        new StoppedNodeCheck().check(store, false, lines::add);

        assertThat(store.writes).hasValue(writes);
        assertThat(lines).hasSize(4);
        assertThat(lines.get(2)).contains("pin " + root, "" + leaf(0).cid(), "" + leaf(5).cid(), "" + leaf(7).cid());
        assertThat(lines.get(3)).contains("2 blocks are corrupt and 1 pins are incomplete", "without --dry-run");

        new StoppedNodeCheck().check(store, true, line -> {});
        node = start("a", store);
        assertThat(status(root)).isEqualTo(IpfsPinStatus.UNPINNED);
        connect();
        awaitRepair();
    }
}
