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
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipfsconnector.embedded.rows.NodeRows;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.itests.testkit.Await;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.capacity.ReclaimableContent;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.ipfsnode.NodeBlocks.Keep;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.toolkit.internal.UnpinnedBlocks;

/** The node frees space by itself. Its store takes 100 blocks of 1,000 bytes. */
class AutomaticGcTest {
    @TempDir
    Path folder;

    private final TestNetwork network = new TestNetwork();
    private final FaultyStore store = new FaultyStore();
    private final WantedPins wanted = new WantedPins();
    private final Trash trash = new Trash();
    private final List<TestNode> nodes = new ArrayList<>();
    private final Random random = new Random(1);
    private TestNode node;

    /** Unpins its oldest pins on request. */
    private final class Trash implements ReclaimableContent {
        final Deque<Cid> pins = new ConcurrentLinkedDeque<>();

        @Override
        public boolean release(long bytes) {
            boolean any = !pins.isEmpty();
            for (long freed = 0; freed < bytes && !pins.isEmpty(); freed += 1000) {
                node.ipfs.unpin(pins.remove()).join();
            }
            return any;
        }

        @Override
        public Cursor<Cid> roots() {
            return Cursor.of(List.copyOf(pins));
        }

        @Override
        public boolean isReclaimable(Cid root) {
            return pins.contains(root);
        }

        @Override
        public String advice() {
            return pins.isEmpty() ? "" : "the trash holds " + pins.size() + " pins";
        }
    }

    private void start(int watermark) {
        node = new TestNode(
                network, folder.resolve("a"), Map.of("storage.max", "100KB", "storage.gc.watermark", watermark), store);
        nodes.add(node);
        wanted.serve(node);
        node.services.put(ReclaimableContent.class, trash);
    }

    @AfterEach
    void close() {
        nodes.forEach(TestNode::close);
    }

    private List<Block> blocks(int count) {
        List<Block> blocks = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            byte[] data = new byte[1000];
            random.nextBytes(data);
            blocks.add(new Block(Cid.v1(Cid.RAW, Multihash.sha256(data)), data));
        }
        return blocks;
    }

    private static List<Block> unpinned(TestNode at, List<Block> blocks) {
        try (Keep keep = at.ipfs.keep()) {
            at.ipfs.put(blocks, keep);
        }
        return blocks;
    }

    /** Adds the blocks with one write, and pins each. */
    private List<Block> pinned(int count) {
        List<Block> blocks = blocks(count);
        node.put(blocks);
        blocks.forEach(block -> node.pin(block.cid()));
        return blocks;
    }

    private List<Block> trashed(int count) {
        List<Block> blocks = pinned(count);
        blocks.forEach(block -> trash.pins.add(block.cid()));
        return blocks;
    }

    /** Blocks that only a connected node has. */
    private List<Block> remote(int count) {
        TestNode other = new TestNode(
                network, folder.resolve("b"), Map.of("listen.multiaddresses", new String[] {"/ip4/127.0.0.1/tcp/4002"
                }));
        nodes.add(other);
        node.ipfs.connect(other.ipfs.id().join().addresses()).join();
        return unpinned(other, blocks(count));
    }

    private Map<String, Object> status() {
        return node.ask("gc.status", Map.of());
    }

    private List<String> problems() {
        return node.services.part(ProblemSource.class).get().problems().stream()
                .map(Problem::code)
                .toList();
    }

    private void await(String what, BooleanSupplier condition) {
        Await.until(what, Duration.ofSeconds(20), () -> condition.getAsBoolean() ? "" : "not yet", () -> "" + status());
    }

    private void awaitRuns(long runs) {
        await(runs + " collections", () -> status().get("runs").equals(runs));
    }

    @Test
    void theWatermarkRemovesGarbageAndLeavesTheTrashAloneIfThatIsEnough() {
        start(85);
        List<Block> kept = trashed(20);
        List<Block> garbage = unpinned(node, blocks(64));
        assertThat(node.hasAll(garbage)).isTrue();

        List<Block> last = pinned(1);

        awaitRuns(1);
        assertThat(node.ipfs.count()).isEqualTo(21);
        assertThat(node.hasAll(kept) && node.hasAll(last)).isTrue();
        assertThat(trash.pins).hasSize(20);
        assertThat(status()).containsEntry("removed_bytes", 64_000L).containsEntry("used_percent", 21L);
        assertThat(status())
                .containsOnlyKeys(
                        "state",
                        "used_bytes",
                        "capacity_bytes",
                        "used_percent",
                        "watermark_percent",
                        "runs",
                        "removed_bytes",
                        "last");
        assertThat(status().get("last"))
                .asString()
                .matches(
                        ".trigger=watermark, finished=[-0-9T:]+Z, seconds=[0-9.]+, removed_blocks=64, removed_bytes=64000.");
    }

    @Test
    void theTrashStaysAboveTheWatermark() {
        start(85);
        List<Block> old = trashed(40);
        unpinned(node, blocks(5));
        List<Block> added = pinned(50);
        await("the problem", () -> problems().equals(List.of("ipfs-above-watermark")));
        assertThat(node.ipfs.count()).isEqualTo(90);
        assertThat(node.hasAll(old) && node.hasAll(added)).isTrue();
        assertThat(status().get("message")).asString().contains("the trash holds 40 pins");
    }

    @Test
    void aRepairTakesTheOldestTrashButOnlyIfThatIsEnough() {
        start(0);
        List<Block> old = trashed(40);
        unpinned(node, blocks(5));
        pinned(50);
        assertThat(giveWay(10_000)).as("the garbage is enough").isTrue();
        assertThat(giveWay(51_000)).isFalse();
        assertThat(trash.pins).hasSize(40);

        assertThat(giveWay(20_000)).isTrue();
        assertThat(trash.pins).as("2% more than is needed").hasSize(28);
        assertThat(node.hasAll(old.subList(12, 40))).isTrue();
    }

    private boolean giveWay(long bytes) {
        return (boolean) node.ask("trash.give-way", Map.of("free_bytes", bytes)).get("enough");
    }

    @Test
    void withoutAWatermarkGarbageStaysUntilAnAddNeedsItsSpace() {
        start(0);
        List<Block> kept = trashed(30);
        List<Block> garbage = unpinned(node, blocks(65));
        pinned(5);
        assertThat(node.hasAll(garbage)).isTrue();

        List<Block> added = pinned(60);

        assertThat(node.hasAll(added) && node.hasAll(kept)).isTrue();
        assertThat(node.ipfs.problems()).isEmpty();

        assertThatThrownBy(() -> pinned(15)).hasMessageContainingAll("disk full", "the trash holds 30 pins");
        assertThat(node.hasAll(kept)).isTrue();
        assertThat(trash.pins).hasSize(30);
    }

    @Test
    void readersCannotFillTheStoreAndAPinDisplacesWhatTheyRead() {
        start(0);
        List<Block> remote = remote(180);
        for (Block block : remote.subList(0, 120)) {
            assertThat(node.ipfs.getBlock(block.cid()).join()).isEqualTo(block.data());
        }
        assertThat(node.ipfs.count()).isEqualTo(85);
        assertThat(node.ipfs.problems()).isEmpty();

        remote.subList(120, 180).forEach(block -> node.pin(block.cid()));

        assertThat(node.hasAll(remote.subList(120, 180))).isTrue();
    }

    @Test
    void aStoreFullOfPinsIsReportedAndNotWalkedAgain() {
        start(85);
        List<Block> pinned = pinned(90);
        await("the problem", () -> problems().equals(List.of("ipfs-above-watermark")));

        pinned(5);
        assertThatThrownBy(() -> node.put(blocks(6))).hasMessageContaining("storage_max is 100000");

        assertThat(status()).containsEntry("runs", 1L);
        pinned.forEach(block -> node.ipfs.unpin(block.cid()).join());
        node.collect();
        await("the end of the problem", () -> problems().isEmpty());
    }

    @Test
    void aRestartAboveTheWatermarkCollectsOnlyAfterAnUnpin() {
        start(85);
        List<Block> pinned = pinned(90);
        await("the problem", () -> problems().equals(List.of("ipfs-above-watermark")));

        assertThat(runsAfterRestart()).isEqualTo(0L);

        node.ipfs.unpin(pinned.get(0).cid()).join();
        runsAfterRestart();
        assertThat(node.ipfs.contains(pinned.get(0).cid())).isFalse();
    }

    private Object runsAfterRestart() {
        nodes.remove(node);
        node.close();
        start(85);
        pinned(1);
        await("the problem", () -> problems().equals(List.of("ipfs-above-watermark")));
        return status().get("runs");
    }

    @Test
    void aPinThatFetchedNothingCausesNoCollection() {
        node = new TestNode(network, folder.resolve("a"), Map.of("pin.timeout", "300ms"), store);
        nodes.add(node);
        CompletableFuture<Void> unavailable =
                node.ipfs.pin(TestNode.recursive(blocks(1).get(0).cid()));
        pinned(3);
        node.collect();

        assertThatThrownBy(unavailable::join).hasMessageContaining("no block was received");
        node.collect();

        assertThat(status()).containsEntry("runs", 1L);
    }

    @Test
    void aBlockedCollectionIsReportedAndCostsNoTrash() {
        start(85);
        List<Block> kept = trashed(20);
        store.corrupt(Space.NODE, NodeRows.PIN.key(kept.get(0).cid()));

        unpinned(node, blocks(70));

        await("the problem", () -> problems().equals(List.of("ipfs-gc-blocked")));
        assertThat(node.ipfs.count()).isEqualTo(90);
        assertThat(trash.pins).hasSize(20);
    }

    @ParameterizedTest
    @ValueSource(strings = {"pin_queued", "pin_error", "pinned"})
    void aCompleteCopyThatTheClusterWantsSurvivesWithoutItsPinButAPartialOneDoesNot(String status) throws Exception {
        start(0);
        wanted.status = TrackerStatus.ofText(status);
        List<Block> whole = unpinned(node, TestNode.deepFile(1, 10_000));
        List<Block> file = TestNode.deepFile(2, 10_000);
        List<Block> partial = unpinned(node, file.subList(1, file.size()));
        wanted.pins.add(TestNode.recursive(whole.get(whole.size() - 1).cid()));
        wanted.pins.add(TestNode.recursive(file.get(file.size() - 1).cid()));

        pinned(75);

        awaitRuns(1);
        assertThat(node.hasAll(whole)).isTrue();
        assertThat(partial).noneMatch(block -> node.ipfs.contains(block.cid()));
    }

    @Test
    void nothingIsCollectedAutomaticallyWhileTheTrackerCannotSayWhatIsWanted() {
        start(0);
        List<Block> unknown = unpinned(node, blocks(90));
        node.services.remove(PinTracker.class);

        assertThatThrownBy(() -> node.put(blocks(20))).hasMessageContaining("disk full");

        assertThat(node.hasAll(unknown)).isTrue();
    }

    @Test
    @Tag("slow")
    void aWriteThatDoesNotFitDoesNotWaitForTheBackoffOfFailedCollections() {
        start(0);
        unpinned(node, blocks(90));
        node.services.remove(PinTracker.class);
        // six failures would add up to a minute of backoff
        CompletableFuture<List<Block>> added = CompletableFuture.supplyAsync(() -> {
            for (int i = 0; i < 6; i++) {
                assertThatThrownBy(() -> node.put(blocks(20))).hasMessageContaining("disk full");
            }
            wanted.serve(node);
            return pinned(20);
        });

        assertThat(added).succeedsWithin(Duration.ofSeconds(30));
    }

    @Test
    void anOperatorsCollectionLeavesTheTrashAlone() {
        start(0);
        List<Block> kept = trashed(10);
        unpinned(node, blocks(3));
        assertThat(node.collect()).hasSize(3);
        assertThat(node.hasAll(kept)).isTrue();
    }

    @Test
    void contentIsReportedAsKeptWhileAPinContainsItOrAnAddHoldsOneOfItsBlocks() throws Exception {
        start(0);
        List<Block> file = TestNode.deepFile(1, 2_000);
        Cid root = node.put(file);
        Cid chunk = file.get(0).cid();
        node.pin(root);
        UnpinnedBlocks blocks = node.services.part(UnpinnedBlocks.class).get();
        assertThat(blocks.keepers(List.of(chunk))).containsEntry(chunk, "it is a part of the pin " + root);

        node.ipfs.unpin(root).join();
        try (Keep add = node.ipfs.keep()) {
            node.ipfs.put(file.subList(0, 1), add);
            assertThat(blocks.keepers(List.of(root))).containsOnlyKeys(root);
        }
        assertThat(blocks.keepers(List.of(root, chunk))).isEmpty();
    }

    @Test
    void concurrentAddsOfManyTimesTheCapacityAllSucceedAndStayWholeWhilePinned() {
        start(85);
        List<CompletableFuture<Void>> writers = new ArrayList<>();
        for (int writer = 0; writer < 4; writer++) {
            int seeds = writer * 1000;
            writers.add(CompletableFuture.runAsync(() -> churn(seeds), task -> new Thread(task).start()));
        }
        writers.forEach(CompletableFuture::join);
        assertThat((long) status().get("removed_bytes")).isGreaterThan(300_000);
    }

    private void churn(int seeds) {
        for (int i = 0; i < 30; i++) {
            List<Block> file;
            try {
                // every second file is one that was garbage a moment ago
                file = TestNode.deepFile(seeds + i / 2, 4_000);
            } catch (Exception impossible) {
                throw new AssertionError(impossible);
            }
            Cid root = node.put(file);
            node.pin(root);
            assertThat(node.hasAll(file)).isTrue();
            node.ipfs.unpin(root).join();
        }
    }
}
