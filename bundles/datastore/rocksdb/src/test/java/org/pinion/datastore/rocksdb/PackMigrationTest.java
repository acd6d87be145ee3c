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
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.common.migration.PackMigration;
import org.pinion.itests.testkit.DiskFaults;
import org.pinion.itests.testkit.SmallDisk;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.ForwardingDatastore;

class PackMigrationTest {
    private TestStore test;

    @BeforeEach
    void prepare(@TempDir Path root) {
        test = new TestStore(root);
    }

    @AfterEach
    void close() {
        test.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void everyByteIsReadAfterAMigrationThatStopsAfterAnyBatch(boolean withLengths) throws IOException {
        boolean finished = false;
        for (int batches = 0; !finished; batches++) {
            test.close();
            test = new TestStore(Files.createTempDirectory(test.root, "run"));
            // A segment of a later release has the number of the first pack.
            test.open().put(70, 80);
            test.close();
            test.writePacks(7, withLengths);
            finished = migrate(batches);
            assertThat(finished).isEqualTo(batches == 3);

            test.open().assertHas(IntStream.range(0, 80));
            assertThat(PackMigration.isDue(test.store, test.folder)).isFalse();
            TestStore.assertIndexIsConsistent(test.store);
            test.settle();
            assertThat(TestStore.segmentBytes(test.folder)).isEqualTo(80L * STORED);
            test.assertHas(IntStream.range(0, 80));
        }
    }

    /** Also ends a batch after the first ten places, as a large store would. Returns whether the migration has finished. */
    private boolean migrate(int batches) throws IOException {
        AtomicInteger left = new AtomicInteger(batches);
        try (RocksStore rows = new RocksStore(test.folder, test.settings())) {
            Datastore failing = new ForwardingDatastore(rows) {
                @Override
                public void write(WriteBatch batch, Durability durability) {
                    boolean isLarge = batch.changes().size() > 20;
                    if (isLarge) {
                        WriteBatch first = new WriteBatch();
                        batch.changes().subList(0, 20).forEach(put -> first.put(put.space(), put.key(), put.value()));
                        write(first, durability);
                    }
                    if (left.getAndDecrement() <= 0) {
                        throw new CancellationException();
                    }
                    super.write(batch, durability);
                }
            };
            PackMigration.run(failing, test.folder, false, line -> {});
            return true;
        } catch (CancellationException killed) {
            return false;
        }
    }

    @Test
    void aPackThatAnEarlierReleaseLeftUnsyncedIsDropped() throws IOException {
        test.writePacks(2, true);
        test.writeRows(new WriteBatch().put(Space.META, TestStore.packRow("store/unsynced/", 2), new byte[0]));
        DiskFaults.truncate(test.pack(2), 7);

        test.open().settle();

        test.assertHas(IntStream.range(0, 10));
        assertThat(test.store.contains(Space.BLOCKS, key(10))).isFalse();
        assertThat(test.undescribedBytes()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void damagedPacksAreRefusedAndAfterSalvageWaitForTheirRepair(boolean withLengths) throws IOException {
        test.writePacks(3, withLengths);
        Path away = Files.move(test.pack(1), test.root.resolve("away"));
        DiskFaults.damage(test.pack(3), "truncated");
        assertThatThrownBy(test::open).hasMessageContainingAll("packs/1.pack, packs/3.pack", "Nothing was changed");
        RocksSalvage.run(test.folder, test.settings());

        test.open().settle();
        assertThat(test.unavailable()).hasSize(15).isEqualTo(test.damaged(30));
        assertThat(test.store.maintenance().step()).isFalse();

        Files.move(away, test.pack(1));
        test.restart();
        test.put(25, 30);
        test.settle();
        assertThat(test.damaged(30)).isEmpty();
        assertThat(test.store.disks().describeDamage()).isNull();
        assertThat(test.undescribedBytes()).isZero();
    }

    @Test
    void aPackThatTheIndexDoesNotKnowStaysUntilItIsDiscarded() throws IOException {
        test.writePacks(1, true);
        Files.copy(test.pack(1), test.pack(2));

        test.open().settle();
        test.store.compact(Space.BLOCKS);
        Path unknown = new PackFiles(test.folder).segment(2);
        assertThat(unknown).hasSize(10L * BLOCK);
        assertThat(test.store.recovered().discardSetAside()).isEqualTo(10L * BLOCK);
        test.settle();
        assertThat(unknown).doesNotExist();
    }

    @Test
    @Tag("slow")
    void noPackIsDeletedWhileTheirIndexIsCorrupt() throws IOException {
        test.writePacks(40, true);
        DiskFaults.flipBit(DiskFaults.largest(test.folder, ".*sst"), 4000);

        test.open().settle();
        test.store.compact(Space.BLOCKS);

        assertThat(test.damaged(400)).isNotEmpty();
        assertThat(TestStore.segmentBytes(test.folder)).isGreaterThanOrEqualTo(399L * BLOCK);
    }

    @Test
    void aFullDiskIsMigratedWithinItsReserve(@TempDir Path place) throws IOException {
        Optional<SmallDisk> mounted = SmallDisk.mount(place, 32);
        assumeTrue(mounted.isPresent());
        try (SmallDisk disk = mounted.get();
                TestStore small = new TestStore(disk.folder())) {
            small.writePacks(20, true);
            try (RocksStore rows = new RocksStore(small.folder, small.settings())) {
                Files.write(disk.folder().resolve("other"), new byte[(int) rows.availableBytes()]);
            }

            small.open().settle();

            small.assertHas(IntStream.range(0, 200));
        }
    }
}
