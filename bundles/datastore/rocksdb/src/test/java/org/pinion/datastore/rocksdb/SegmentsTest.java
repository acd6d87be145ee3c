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
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.pinion.datastore.rocksdb.TestStore.BLOCK;
import static org.pinion.datastore.rocksdb.TestStore.MIB;
import static org.pinion.datastore.rocksdb.TestStore.STORED;
import static org.pinion.datastore.rocksdb.TestStore.segmentBytes;
import static org.pinion.itests.testkit.contract.ScanResult.key;
import static org.pinion.itests.testkit.contract.ScanResult.value;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.itests.testkit.DiskFaults;
import org.pinion.itests.testkit.SmallDisk;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.DiskSetting;
import org.pinion.spi.datastore.internal.StoreFolder;

class SegmentsTest {
    private TestStore test;
    private PackFiles files;

    @BeforeEach
    void prepare(@TempDir Path root) {
        test = new TestStore(root);
        files = new PackFiles(test.folder);
    }

    @AfterEach
    void close() {
        test.close();
    }

    @Test
    void syncsDoNotEndASegment() throws IOException {
        test.open(test.disk("index", 6400));
        IntStream.range(0, 30).forEach(i -> test.put(i, i + 1));

        assertThat(DiskFaults.files(test.folder, ".*seg")).containsExactly(test.folder.resolve("packs/000/1.seg"));
    }

    @Test
    @Tag("slow")
    void aLargeStoreStartsWithoutLookingAtEveryFileAndFindsAMissingOneInTheBackground() throws IOException {
        SparseSegments.add(test.folder, 1100);
        Path away = Files.move(files.segment(550), test.root.resolve("away"));

        test.open();
        assertThat(test.store.disks().faultRevision()).isZero();
        assertThat(test.store.approximateBytes(Space.BLOCKS)).isGreaterThanOrEqualTo(1100 * SparseSegments.BYTES);
        test.settle();
        assertThat(test.unavailable()).containsExactly(550);
        assertThat(test.store.disks().describeDamage()).contains("550.seg");

        Files.move(away, files.segment(550));
        test.settle();
        test.settle();
        assertThat(test.unavailable()).isEmpty();
        assertThat(test.store.get(Space.BLOCKS, key(550))).containsExactly(0);

        Files.delete(files.segment(1100));
        assertThatThrownBy(test::restart).hasMessageContainingAll("packs/001/1100.seg", "Nothing was changed");
    }

    @Test
    void onlyALargeStorePartitionsItsIndexesAndKeepsMoreTablesOpen() throws IOException {
        test.open().put(0, 5);
        test.close();
        assertThat(options()).contains("max_open_files=256").doesNotContain("partition_filters=true");

        DiskFaults.truncate(test.folder.resolve("000999.sst"), Tuning.LARGE_TABLE_BYTES);
        test.open().put(5, 10);
        assertThat(options()).contains("max_open_files=384", "partition_filters=true");

        test.open().assertHas(IntStream.range(0, 10));
    }

    private String options() throws IOException {
        return Files.readString(Collections.max(StoreFolder.list(test.folder, "OPTIONS-\\d+")));
    }

    @Test
    void theBackgroundCompactsOnlySegmentsWithMuchGarbageAndThenRests() throws IOException {
        test.open(test.disk("index", 64));
        ManualExecutors executors = new ManualExecutors();
        MaintenanceScheduler scheduler = new MaintenanceScheduler(test.store, executors);
        test.put(0, 64);
        test.remove(IntStream.concat(IntStream.range(0, 24), IntStream.of(40)));

        IntStream.range(0, 5).forEach(tick -> executors.advance(MaintenanceScheduler.TICK));

        assertThat(DiskFaults.files(test.folder, ".*seg"))
                .containsExactly(files.segment(3), files.segment(4), files.segment(5));
        assertThat(files.segment(5)).hasSize(SegmentFormat.HEADER_BYTES + 8L * STORED);
        assertThat(test.store.maintenance().step()).isFalse();
        test.assertHas(IntStream.range(24, 40));
        scheduler.close();
    }

    @Test
    @Tag("slow")
    void aSegmentIsCompactedOnADiskWithLessFreeSpaceThanItsBlocksTake(@TempDir Path place) throws IOException {
        Optional<SmallDisk> mounted = SmallDisk.mount(place, 32);
        assumeTrue(mounted.isPresent());
        try (SmallDisk disk = mounted.get()) {
            test.open(new DiskSetting(disk.folder(), 6400 * MIB, false));
            assertThatThrownBy(() -> test.put(0, 600)).hasMessageStartingWith("disk full");
            assertThat(DiskFaults.files(disk.folder(), ".*seg")).hasSize(1);
            Files.write(disk.folder().resolve("other"), new byte[2 << 20]);
            long free = disk.free();
            test.remove(IntStream.range(0, 400).filter(i -> i % 10 == 0));

            test.store.compact(Space.BLOCKS);

            assertThat(disk.free() - free).as("in whole pages").isBetween(40L * BLOCK, 40L * BLOCK + 4096);
            test.assertHas(IntStream.range(0, 400).filter(i -> i % 10 != 0));
            test.close();
        }
    }

    @Test
    void aCompactionLeavesTheHardLinksOfAPreservedCopyWhole() throws IOException {
        test.open(test.disk("index", 6400)).put(0, 300);
        Path link = Files.createLink(test.root.resolve("link"), files.segment(1));
        test.remove(IntStream.range(10, 290));

        test.store.compact(Space.BLOCKS);

        assertThat(link).hasSize(SegmentFormat.HEADER_BYTES + 300L * STORED);
        assertThat(segmentBytes(test.folder)).isEqualTo(20L * STORED);
    }

    @Test
    void aWrongCountOfLiveBytesDeletesNoBlock() {
        test.open().put(0, 5);
        test.store.disks().catalog().update(1, segment -> segment.withLive(0));

        test.store.compact(Space.BLOCKS);

        test.assertHas(IntStream.range(0, 5));
    }

    @Test
    void salvageRebuildsTheCatalogueFromThePlacesAndPreservesTheDataDisks() throws IOException {
        DiskSetting disk = test.disk("a", 64);
        test.open(disk).put(0, 40);
        test.store.write(new WriteBatch().put(Space.DAG, key(0), value(0, BLOCK)), Durability.SYNC);
        test.close();
        WriteBatch lost = new WriteBatch()
                .delete(SegmentRows.SEGMENTS, 2L)
                .delete(SegmentRows.DISKS, DiskIdentity.read(disk.folder()).id());
        SegmentRows.deleteAllMembers(lost);
        test.writeRows(lost);
        Files.delete(DiskFaults.largest(test.folder, ".*blob"));

        assertThat(RocksSalvage.run(test.folder, test.settings()))
                .anyMatch(line -> line.contains("a/packs/damaged-1-1"));

        test.restart();
        test.assertHas(IntStream.range(0, 40));
        test.settle();
        TestStore.assertIndexIsConsistent(test.store);
        test.remove(IntStream.range(0, 30));
        test.store.compact(Space.BLOCKS);
        test.assertHas(IntStream.range(30, 40));
        assertThat(segmentBytes(disk.folder().resolve("packs/damaged-1-1"))).isEqualTo(40L * STORED);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    @Tag("slow")
    void blocksAndTheirIndexSurviveAnyOrderOfWritesMovesAndCrashes(int seed) throws IOException {
        Random random = new Random(seed);
        DiskSetting a = test.disk("a", 64);
        DiskSetting b = test.disk("b", 64);
        DiskSetting[][] layouts = {{}, {a}, {a, b}, {TestStore.draining(a), b}, {test.disk("index", 64), b}};
        Map<Integer, byte[]> model = new HashMap<>();
        Set<Integer> unsynced = new HashSet<>();
        IntStream.range(0, 60).forEach(i -> model.put(i, value(i, BLOCK)));
        test.writePacks(6, true);
        test.open();
        for (int step = 0; step < 600; step++) {
            int at = random.nextInt(100);
            int kind = random.nextInt(100);
            if (kind < 40) {
                boolean unlogged = kind < 28;
                byte[] value = value(step, kind % 9 == 0 ? 0 : random.nextInt(200_000));
                test.store.write(
                        new WriteBatch().put(Space.BLOCKS, key(at), value),
                        unlogged ? Durability.UNLOGGED : Durability.LATER);
                unsynced.remove(at);
                if (model.put(at, value) == null && unlogged) {
                    unsynced.add(at);
                }
            } else if (kind < 65) {
                test.remove(IntStream.of(at));
                model.remove(at);
            } else if (kind < 90) {
                test.store.maintenance().tick(Runnable::run);
                test.store.maintenance().step();
            } else if (kind < 94) {
                test.store.sync();
                unsynced.clear();
            } else if (kind < 97) {
                test.configure(layouts[at % layouts.length]);
            } else if (kind < 98) {
                test.store.compact(Space.BLOCKS);
            } else {
                test.kill();
                unsynced.stream()
                        .filter(i -> !test.store.contains(Space.BLOCKS, key(i)))
                        .forEach(model::remove);
                TestStore.assertIndexIsConsistent(test.store);
            }
            assertThat(test.store.get(Space.BLOCKS, key(at)))
                    .as("step %d", step)
                    .isEqualTo(model.get(at));
        }
        test.configure(TestStore.draining(a), TestStore.draining(b), test.disk("c", 64));
        test.settle();

        IntStream.range(0, 100)
                .forEach(i -> assertThat(test.store.get(Space.BLOCKS, key(i))).isEqualTo(model.get(i)));
        TestStore.assertIndexIsConsistent(test.store);
        assertThat(DiskFaults.files(test.root, ".*(seg|pack)"))
                .allMatch(file -> file.startsWith(test.root.resolve("c")));
    }
}
