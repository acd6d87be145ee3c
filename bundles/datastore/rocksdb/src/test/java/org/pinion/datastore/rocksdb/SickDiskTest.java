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
import static org.pinion.itests.testkit.contract.ScanResult.key;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.DiskSetting;
import org.pinion.spi.datastore.internal.StoreDisks.State;

/** A data disk that hangs or fails in part. */
class SickDiskTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final FaultyDisks faults = new FaultyDisks();
    private TestStore test;
    private DiskSetting sick;
    private DiskSetting healthy;

    @BeforeEach
    void writeFourBlocksToTheSickDisk(@TempDir Path root) throws IOException {
        test = new TestStore(root);
        test.io = faults.io();
        // Its first stripe has room for the next four blocks too.
        sick = test.disk("sick", 128);
        healthy = test.disk("healthy", 8);
        test.open(sick).put(0, 4);
        test.configure(sick, healthy);
    }

    @AfterEach
    void close() {
        faults.close();
        test.close();
    }

    private void fail(BiPredicate<FileLayer.Access, Path> calls, IOException failure) {
        faults.fault = (access, path) -> {
            if (path.startsWith(sick.folder()) && calls.test(access, path)) {
                throw failure;
            }
        };
    }

    private void assertRecovers() {
        faults.heal();
        test.settle();
        assertThat(test.report(sick).state()).isEqualTo(State.ACTIVE);
        assertThat(test.report(sick).freeBytes()).isPositive();
        assertThat(test.unavailable()).isEmpty();
        test.assertHas(IntStream.range(0, 4));
    }

    @Test
    void aHungFsyncDelaysNeitherThePinSetNorSmallBlocksAndFailsTheDiskAfterTheTimeout() {
        CompletableFuture<Boolean> hangs = new CompletableFuture<>();
        test.put(4, 5, Durability.UNLOGGED);
        faults.fault = (access, path) -> {
            if (path.startsWith(sick.folder())) {
                hangs.complete(true);
                faults.hang();
            }
        };
        CompletableFuture<Void> sync = CompletableFuture.runAsync(test.store::sync);
        assertThat(hangs).succeedsWithin(LIMIT);

        assertThat(CompletableFuture.supplyAsync(() -> {
                    test.put(5, 6, Durability.LATER);
                    test.store.write(new WriteBatch().put(Space.PINS, key(5), key(5)), Durability.LATER);
                    test.store.syncLogged(Duration.ZERO);
                    return test.report(sick).state();
                }))
                .succeedsWithin(LIMIT)
                .isEqualTo(State.ACTIVE);

        faults.passTimeout();
        assertThat(sync).failsWithin(LIMIT).withThrowableThat().withMessageContaining("a disk failed");
        assertThat(test.report(sick).failure()).contains("has not responded for 30 s");
        assertThat(test.unavailable()).containsExactly(0, 1, 2, 3, 4);
        test.put(6, 10);
        test.assertHas(IntStream.range(5, 10));
        assertRecovers();
    }

    @Test
    void anIdleDiskThatTakesNoWritesIsNoticed() {
        fail((access, path) -> access != FileLayer.Access.READ, new IOException("Eingabe-/Ausgabefehler"));

        test.settle();

        assertThat(test.report(sick).state()).isEqualTo(State.FAILED);
        assertRecovers();
    }

    @Test
    void theBlocksOfASegmentThatCannotBeOpenedAreUnavailableWithoutARead() {
        test.settle();
        fail((access, path) -> path.endsWith("1.seg"), new FileNotFoundException("Keine Berechtigung"));

        test.store.maintenance().tick(Runnable::run);

        assertThat(test.unavailable()).hasSize(4);
        assertThat(test.store.disks().describeDamage()).contains("1.seg");
        assertRecovers();
    }

    @Test
    void segmentsThatAreDeletedUnderAnIdleStoreAreNoticed() throws IOException {
        test.close();
        test = new TestStore(test.root.resolve("new")).open();
        ManualExecutors executors = new ManualExecutors();
        MaintenanceScheduler scheduler = new MaintenanceScheduler(test.store, executors);
        test.put(0, 4);
        executors.advance(Duration.ofMinutes(10));

        Files.move(test.folder.resolve("packs"), test.root.resolve("away"));
        executors.advance(MaintenanceScheduler.TICK);

        assertThat(test.unavailable()).hasSize(4);
        scheduler.close();
    }

    @Test
    void aLackOfDescriptorsIsNeitherAFailedDiskNorCorruption() {
        fail((access, path) -> true, new OverloadException("no descriptor", null));

        test.settle();

        assertThatThrownBy(() -> test.store.get(Space.BLOCKS, key(0))).isNotInstanceOf(CorruptDataException.class);
        assertThatThrownBy(() -> test.put(4, 5)).hasMessageContaining("no descriptor");
        assertThat(test.store.disks().faultRevision()).isZero();
        assertRecovers();
    }

    @Test
    void aDiskAtItsQuotaIsFullAndNotFailed() {
        fail((access, path) -> access == FileLayer.Access.WRITE, new IOException("Disk quota exceeded"));

        test.put(4, 8);

        assertThat(test.report(sick).state()).isEqualTo(State.ACTIVE);
        assertThat(test.report(sick).freeBytes()).isZero();
        test.assertHas(IntStream.range(0, 8));
        assertRecovers();
    }

    @Test
    void consecutiveBlocksAreReadInOneCallAndNotKeptBeyondATick() {
        AtomicInteger reads = new AtomicInteger();
        faults.fault = (access, path) -> reads.incrementAndGet();
        test.assertHas(IntStream.range(0, 3));
        assertThat(reads).hasValue(2);

        test.store.maintenance().tick(Runnable::run);
        reads.set(0);
        test.assertHas(IntStream.of(3));
        assertThat(reads).hasValue(1);
    }

    @Test
    @Tag("slow")
    void smallBlocksDoNotWaitForAHungDiskBehindALargeBacklog() {
        test.configure(new DiskSetting(sick.folder(), 0, false));
        test.store.disks().usage().addRowBytes(BlockWrites.THROTTLED_BACKLOG_BYTES);
        faults.fault = (access, path) -> faults.hang();

        assertThat(CompletableFuture.runAsync(
                        () -> IntStream.range(4, 64).forEach(i -> test.put(i, i + 1, Durability.LATER))))
                .succeedsWithin(LIMIT);

        test.assertHas(IntStream.range(4, 64));
        assertRecovers();
        assertThat(test.store.disks().usage().backlog()).isZero();
        test.assertHas(IntStream.range(4, 64));
    }

    @Test
    void writersThatOutrunTheMoverDoNotGrowTheBacklogPastItsLimit() {
        test.configure(new DiskSetting(sick.folder(), 0, false));
        DiskUsage usage = test.store.disks().usage();
        usage.addRowBytes(BlockWrites.MAX_BACKLOG_BYTES - usage.backlog());

        IntStream.range(4, 16).forEach(i -> test.put(i, i + 1, Durability.LATER));

        assertThat(usage.backlog()).isEqualTo(BlockWrites.MAX_BACKLOG_BYTES);
        test.assertHas(IntStream.range(0, 16));
    }
}
