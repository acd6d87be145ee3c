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
import static org.pinion.datastore.rocksdb.TestStore.STORED;
import static org.pinion.itests.testkit.contract.ScanResult.key;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.StampedLock;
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
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;

class PackConversionTest {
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

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void everyByteIsReadBeforeDuringAndAfterAConversionThatIsKilledOften(boolean withLengths) throws IOException {
        test.writePacks(7, withLengths);
        Map<String, String> before = DiskFaults.fingerprint(files.folder());
        test.open().assertHas(IntStream.range(0, 70));
        assertThat(DiskFaults.fingerprint(files.folder())).isEqualTo(before);

        int kills = 0;
        for (; test.store.unconvertedBytes() > 0 && kills < 20; kills++) {
            BlockFiles blocks = test.store.disks();
            PackConversion conversion = new PackConversion(blocks, new BlockMover(blocks, new StampedLock()), 15);
            conversion.restart(false);
            for (int step = 0; step < 5 && conversion.step(); step++) {
                test.assertHas(IntStream.range(0, 70));
            }
            test.kill();
        }

        assertThat(kills).isBetween(3, 19);
        assertThat(files.hasPacks()).isFalse();
        assertThat(TestStore.segmentBytes(test.folder)).isEqualTo(70L * STORED);
        test.assertHas(IntStream.range(0, 70));
        TestStore.assertIndexIsConsistent(test.store);
    }

    @Test
    @Tag("slow")
    void theRowsThatAConversionReadsGrowOnlyInProportionToTheBlocks() throws IOException {
        test.writePacks(30, true);
        BlockFiles blocks = test.open().store.disks();
        PackConversion conversion = new PackConversion(blocks, new BlockMover(blocks, new StampedLock()), 20);
        conversion.restart(false);
        conversion.step();
        test.remove(IntStream.range(285, 300));

        for (int steps = 0; conversion.step(); steps++) {
            assertThat(steps).isLessThan(100);
        }

        assertThat(conversion.placesRead()).as("for 15 windows").isLessThan(5 * 300);
        assertThat(files.hasPacks()).isFalse();
        assertThat(PackRows.byPack(test.store, 0).take(1)).isEmpty();
        test.assertHas(IntStream.range(0, 285));
    }

    @Test
    void aPackThatAnEarlierReleaseLeftUnsyncedIsDropped() throws IOException {
        test.writePacks(2, true);
        test.writeRows(new WriteBatch().mark(PackRows.UNSYNCED, 2L));
        DiskFaults.truncate(files.pack(2), 7);

        test.open().settle();

        test.assertHas(IntStream.range(0, 10));
        assertThat(test.store.contains(Space.BLOCKS, key(10))).isFalse();
        assertThat(test.store.unconvertedBytes()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void damagedPacksAreRefusedAndAfterSalvageWaitForTheirRepair(boolean withLengths) throws IOException {
        test.writePacks(3, withLengths);
        Path away = Files.move(files.pack(1), test.root.resolve("away"));
        DiskFaults.damage(files.pack(3), "truncated");
        assertThatThrownBy(test::open).hasMessageContainingAll("packs/1.pack, packs/3.pack", "Nothing was changed");
        RocksSalvage.run(test.folder, test.settings());

        test.open().settle();
        assertThat(test.unavailable()).hasSize(15).isEqualTo(test.damaged(30));
        assertThat(test.store.maintenance().step()).isFalse();

        Files.move(away, files.pack(1));
        test.put(25, 30);
        test.settle();
        assertThat(test.damaged(30)).isEmpty();
        assertThat(test.store.missingFiles()).isNull();
        assertThat(test.store.unconvertedBytes()).isZero();
    }

    @Test
    void aPackThatTheIndexDoesNotKnowStaysUntilItIsDiscarded() throws IOException {
        test.writePacks(1, true);
        Files.copy(files.pack(1), files.pack(2));

        test.open().settle();
        test.store.compact(Space.BLOCKS);
        assertThat(DiskFaults.files(test.folder, ".*pack")).containsExactly(files.pack(2));

        assertThat(test.store.recovered().discardSetAside()).isEqualTo(10L * BLOCK);
        assertThat(files.hasPacks()).isFalse();
    }

    @Test
    @Tag("slow")
    void noPackIsDeletedWhileTheirIndexIsCorrupt() throws IOException {
        test.writePacks(40, true);
        DiskFaults.flipBit(DiskFaults.largest(test.folder, ".*sst"), 4000);

        test.open().settle();
        test.store.compact(Space.BLOCKS);

        assertThat(test.damaged(400)).isNotEmpty();
        assertThat(DiskFaults.files(test.folder, ".*pack")).hasSize(40);
    }

    @Test
    void aFullDiskIsConvertedWithinItsReserve(@TempDir Path place) throws IOException {
        Optional<SmallDisk> mounted = SmallDisk.mount(place, 32);
        assumeTrue(mounted.isPresent());
        try (SmallDisk disk = mounted.get();
                TestStore small = new TestStore(disk.folder())) {
            small.writePacks(20, true);
            small.open();
            Files.write(disk.folder().resolve("other"), new byte[(int) small.store.availableBytes()]);

            small.settle();

            assertThat(small.store.unconvertedBytes())
                    .as(small.store.moveFailure())
                    .isZero();
            small.assertHas(IntStream.range(0, 200));
        }
    }
}
