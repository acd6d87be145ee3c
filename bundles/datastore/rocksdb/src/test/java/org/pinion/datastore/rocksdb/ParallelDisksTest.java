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
package org.pinion.datastore.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.datastore.rocksdb.TestStore.BLOCK;
import static org.pinion.datastore.rocksdb.TestStore.segmentBytes;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.datastore.rocksdb.FileLayer.Access;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.LimitedDisk;
import org.pinion.itests.testkit.contract.ScanResult;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.internal.DiskSetting;
import org.pinion.spi.datastore.internal.StoreDisks.State;

/** Bulk writes to four data disks, each with segments of 8 MiB. */
class ParallelDisksTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final int STRIPE_BLOCKS = (2 << 20) / BLOCK;
    private static final int ROUND_BLOCKS = 4 * STRIPE_BLOCKS;

    private final FaultyDisks faults = new FaultyDisks();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<DiskSetting> disks = new ArrayList<>();
    private TestStore test;

    @BeforeEach
    void prepare(@TempDir Path root) throws IOException {
        test = new TestStore(root);
        test.io = new StoreIo(threads, faults.io().dataDisks());
        for (String name : List.of("a", "b", "c", "d")) {
            disks.add(test.disk(name, 512));
        }
    }

    @AfterEach
    void close() {
        faults.heal();
        test.close();
        faults.close();
        threads.shutdown();
    }

    private void open() {
        test.open(disks.toArray(DiskSetting[]::new));
    }

    private Path diskOf(Path file) {
        return test.root.resolve(test.root.relativize(file).getName(0));
    }

    private static boolean syncsBlocks(Access access, Path path) {
        return access == Access.SYNC && path.toFile().isFile() && path.toFile().length() > BLOCK;
    }

    private static void awaitSize(Set<Path> hanging, int size) {
        Await.until(size + " disks hang", LIMIT, () -> hanging.size() == size ? "" : hanging.toString(), () -> "");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    @Tag("slow")
    void addsKeepAllLimitedDisksBusyAtOnce(int adds) throws IOException {
        Map<Path, LimitedDisk> limited = new HashMap<>();
        disks.forEach(disk -> limited.put(disk.folder(), new LimitedDisk(2 << 20)));
        Set<Path> busy = ConcurrentHashMap.newKeySet();
        AtomicInteger mostBusy = new AtomicInteger();
        open();
        faults.fault = (access, path) -> {
            if (syncsBlocks(access, path) && mostBusy.get() < 4) {
                busy.add(diskOf(path));
                mostBusy.accumulateAndGet(busy.size(), Math::max);
                limited.get(diskOf(path)).writeBack(path);
                busy.remove(diskOf(path));
            }
        };
        AtomicInteger blocks = new AtomicInteger();
        Runnable add = () -> {
            while (mostBusy.get() < 4 && blocks.get() < 3 * ROUND_BLOCKS) {
                int number = blocks.getAndIncrement();
                test.put(number, number + 1, Durability.UNLOGGED);
            }
        };

        IntStream.range(0, adds)
                .mapToObj(i -> CompletableFuture.runAsync(add, threads))
                .toList()
                .forEach(CompletableFuture::join);

        Await.until(
                "four disks write at once", LIMIT, () -> mostBusy.get() == 4 ? "" : "at most " + mostBusy, () -> "");
        test.store.sync();
        test.kill();
        test.assertHas(IntStream.range(0, blocks.get()));
        TestStore.assertIndexIsConsistent(test.store);
    }

    @Test
    void aSyncWaitsForAllDisksAtOnce() {
        open();
        test.put(0, ROUND_BLOCKS, Durability.UNLOGGED);
        Set<Path> committing = ConcurrentHashMap.newKeySet();
        // Only a sync writes the headers.
        faults.fault = (access, path) -> {
            if (access == Access.WRITE) {
                committing.add(diskOf(path));
                faults.hang();
            }
        };

        CompletableFuture<Void> sync = CompletableFuture.runAsync(test.store::sync, threads);

        awaitSize(committing, 4);
        assertThat(sync).isNotDone();
        faults.heal();
        assertThat(sync).succeedsWithin(LIMIT);
    }

    @Test
    void aDiskThatHangsGetsNoFurtherStripe() throws IOException {
        open();
        test.put(0, ROUND_BLOCKS);
        DiskSetting sick = disks.get(0);
        long durable = segmentBytes(sick.folder());
        Set<Path> hanging = ConcurrentHashMap.newKeySet();
        faults.fault = (access, path) -> {
            if (access == Access.SYNC && path.startsWith(sick.folder())) {
                hanging.add(diskOf(path));
                faults.hang();
            }
        };
        int count = ROUND_BLOCKS;
        for (; segmentBytes(sick.folder()) < durable + (long) STRIPE_BLOCKS * BLOCK; count++) {
            test.put(count, count + 1, Durability.UNLOGGED);
        }
        // A disk that was idle gets two stripes if it is filled least.
        test.put(count, count + STRIPE_BLOCKS + 1, Durability.UNLOGGED);
        count += STRIPE_BLOCKS + 1;
        awaitSize(hanging, 1);
        faults.pass(DiskWatchdog.STALL);
        long before = segmentBytes(sick.folder());

        test.put(count, count + ROUND_BLOCKS, Durability.UNLOGGED);

        assertThat(segmentBytes(sick.folder())).isEqualTo(before);
        assertThat(test.report(sick).state()).isEqualTo(State.ACTIVE);
    }

    @Test
    void anIdleDiskWhoseProbeHangsDelaysNoWrite() {
        test.io = faults.io();
        open();
        test.put(0, ROUND_BLOCKS);
        BlockFiles files = test.store.disks();
        long first = PackRows.placeOf(test.store.engine(), ScanResult.key(0)).segment();
        BlockDisk sick = files.diskSet().get(files.catalog().get(first).disk());
        Set<Path> hanging = ConcurrentHashMap.newKeySet();
        faults.fault = (access, path) -> {
            if (path.startsWith(sick.folder())) {
                hanging.add(sick.folder());
                faults.hang();
            }
        };
        threads.execute(() -> files.diskSet().probe(sick.id()));
        awaitSize(hanging, 1);
        faults.pass(DiskWatchdog.STALL);

        assertThat(CompletableFuture.runAsync(() -> test.put(ROUND_BLOCKS, 2 * ROUND_BLOCKS), threads))
                .succeedsWithin(LIMIT);
    }

    @Test
    void aFailedFsyncCostsOnlyTheBlocksOfItsDisk() throws IOException {
        test.io = faults.io();
        open();
        test.put(0, ROUND_BLOCKS, Durability.UNLOGGED);
        faults.fault = (access, path) -> {
            if (access != Access.READ && path.startsWith(disks.get(0).folder())) {
                throw new IOException("Input/output error");
            }
        };

        assertThatThrownBy(test.store::sync).hasMessageContaining("a disk failed");

        assertThat(test.unavailable()).hasSize(STRIPE_BLOCKS).isEqualTo(test.damaged(ROUND_BLOCKS));
        assertThat(test.report(disks.get(0)).state()).isEqualTo(State.FAILED);
        test.put(ROUND_BLOCKS, 2 * ROUND_BLOCKS);
        test.assertHas(IntStream.range(ROUND_BLOCKS, 2 * ROUND_BLOCKS));
    }

    @Test
    void aDrainEndsTheOpenSegmentOfADiskThatWaitsForItsTurn() {
        test.io = faults.io();
        open();
        test.put(0, ROUND_BLOCKS, Durability.UNLOGGED);

        test.configure(TestStore.draining(disks.get(0)), TestStore.draining(disks.get(1)), disks.get(2), disks.get(3));
        test.put(ROUND_BLOCKS, 2 * ROUND_BLOCKS, Durability.UNLOGGED);
        test.settle();

        assertThat(disks.subList(0, 2)).allMatch(disk -> test.report(disk).state() == State.DRAINED);
        test.assertHas(IntStream.range(0, 2 * ROUND_BLOCKS));
    }

    @Test
    void aSingleDiskGetsNoFsyncForItsStripes() {
        test.io = faults.io();
        test.open(disks.get(0));
        AtomicInteger syncs = new AtomicInteger();
        faults.fault = (access, path) -> syncs.addAndGet(syncsBlocks(access, path) ? 1 : 0);

        test.put(0, 3 * STRIPE_BLOCKS);

        assertThat(syncs).hasValue(1);
    }
}
