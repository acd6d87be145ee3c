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
import static org.pinion.datastore.rocksdb.TestStore.draining;
import static org.pinion.datastore.rocksdb.TestStore.segmentBytes;
import static org.pinion.itests.testkit.contract.ScanResult.key;
import static org.pinion.itests.testkit.contract.ScanResult.value;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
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
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.DiskSetting;
import org.pinion.spi.datastore.internal.StoreDisks.Disk;
import org.pinion.spi.datastore.internal.StoreDisks.State;

@Tag("slow")
class DataDisksTest {
    private TestStore test;
    private DiskSetting a;
    private DiskSetting b;

    @BeforeEach
    void prepare(@TempDir Path root) throws IOException {
        test = new TestStore(root);
        a = test.disk("a", 8);
        b = test.disk("b", 16);
    }

    @AfterEach
    void close() {
        test.close();
    }

    @Test
    void disksFillEvenlyUpToTheirCapacitiesAndANewOneMakesRoom() throws IOException {
        long segment = SegmentFormat.HEADER_BYTES + 16L * STORED;
        test.open(a, b).put(0, 192);
        assertThat(test.report(a).usedBytes()).isEqualTo(4 * segment);
        assertThat(test.store.availableBytes()).isEqualTo(24 * MIB - 12 * segment);

        assertThatThrownBy(() -> test.put(192, 400))
                .hasMessageContainingAll("disk full", a.folder().toString());
        // The rests of both disks add up to more than one block.
        assertThatThrownBy(() -> test.put(500, 502, Durability.LATER)).hasMessageStartingWith("disk full");
        assertThat(segmentBytes(a.folder())).isBetween(7 * MIB, 8 * MIB);
        assertThat(segmentBytes(b.folder())).isBetween(15 * MIB, 16 * MIB);
        assertThat(test.store.writeFailure()).isNull();

        test.configure(a, b, test.disk("c", 8));
        test.put(380, 400);
        test.assertHas(IntStream.range(0, 400));
    }

    @Test
    void blocksOfEverySizeLeaveTheIndexAndAreNeverMissedOnTheWay() throws IOException {
        test.open().put(0, 10);
        test.put(10, 20, Durability.LATER);
        test.configure(a);
        AtomicInteger newest = new AtomicInteger();
        CompletableFuture<Void> moving = CompletableFuture.runAsync(() -> {
            for (int i = 20; i < 120; i++) {
                test.store.write(new WriteBatch().put(Space.BLOCKS, key(i), value(i, 100)), Durability.LATER);
                newest.set(i);
                test.settle();
            }
        });
        while (!moving.isDone()) {
            assertThat(test.store.get(Space.BLOCKS, key(newest.get())) != null
                            && test.store.contains(Space.BLOCKS, key(newest.get())))
                    .isTrue();
        }
        moving.join();

        assertThat(segmentBytes(a.folder())).isEqualTo(20L * STORED + 100 * (STORED - BLOCK + 100));
        assertThat(DiskFaults.files(test.folder, ".*(seg|blob)")).isEmpty();
        assertThat(test.store.disks().disks()).extracting(Disk::folder).containsExactly(a.folder());
    }

    @Test
    void aDrainWaitsForRoomGoesOnAfterACrashAndReleasesItsDisk() throws IOException {
        test.open(b).put(0, 160);
        test.configure(a, draining(b));
        test.settle();
        assertThat(test.report(b).state()).isEqualTo(State.DRAINING);
        assertThat(test.store.moveFailure()).startsWith("disk full");

        DiskSetting c = test.disk("c", 8);
        test.configure(a, draining(b), c);
        test.kill();
        test.settle();
        assertThat(test.report(b).state()).isEqualTo(State.DRAINED);
        assertThat(test.store.moveFailure()).isNull();

        test.configure(a, c);
        test.settle();
        assertThat(DiskFaults.files(b.folder(), ".*")).isEmpty();
        test.assertHas(IntStream.range(0, 160));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUnmountedDiskCostsOnlyItsBlocksAndServesAgainWhenItReturns(boolean restart) throws IOException {
        test.open(a).put(0, 24);
        test.configure(a, b);
        assertThat(test.store.disks().faultRevision()).isZero();
        test.unmount(a);
        if (restart) {
            test.restart();
        }

        test.put(24, 60);
        assertThat(test.damaged(60)).hasSize(24).isEqualTo(test.unavailable());
        assertThat(test.report(a).state()).isEqualTo(State.FAILED);
        assertThat(test.store.disks().isUnavailable(key(30))).isFalse();
        test.put(0, 16, Durability.LATER);
        test.settle();
        test.store.compact(Space.BLOCKS);
        assertThat(test.report(a).usedBytes()).isEqualTo(SegmentFormat.HEADER_BYTES + 8L * STORED);
        long revision = test.store.disks().faultRevision();

        test.mount(a);
        test.settle();
        assertThat(test.store.disks().faultRevision()).isGreaterThan(revision);
        assertThat(test.unavailable()).isEmpty();
        assertThat(test.damaged(60)).isEmpty();
        assertThat(test.report(a).state()).isEqualTo(State.ACTIVE);
        assertThat(segmentBytes(a.folder()))
                .as("the repaired blocks are garbage")
                .isEqualTo(8L * STORED);
    }

    @Test
    void aSyncFailsOnceForBlocksThatVanishedWithTheirDiskAndIntactOnesAreRescuedLater() throws IOException {
        test.open(a).put(0, 4);
        test.put(4, 8, Durability.UNLOGGED);
        test.configure(a, b);
        test.unmount(a);

        assertThatThrownBy(test.store::sync).hasMessageContaining("a disk failed");
        assertThat(test.store.writeFailure()).isNull();
        test.put(8, 10);

        test.mount(a);
        test.store.disks().diskSet().watch(Runnable::run, false);
        assertThat(test.unavailable())
                .as("what a writer finds whose own sync succeeded")
                .containsExactly(4, 5, 6, 7);
        DiskFaults.flipBit(DiskFaults.largest(a.folder(), ".*seg"), 7L * STORED + 100);
        test.restart();
        test.settle();
        assertThat(test.unavailable()).containsExactly(7).isEqualTo(test.damaged(10));
    }

    @Test
    void aDrainLosesNothingWhenItsTargetVanishes() throws IOException {
        test.open(a).put(0, 40);
        test.configure(draining(a), b);
        for (int steps = 0; steps < 100 && segmentBytes(b.folder()) == 0; steps++) {
            test.store.maintenance().step();
        }
        test.unmount(b);
        long left = segmentBytes(a.folder());
        test.store.maintenance().step();
        test.settle();
        assertThat(segmentBytes(a.folder())).isPositive().isEqualTo(left);

        test.mount(b);
        test.settle();
        assertThat(test.report(a).state()).isEqualTo(State.DRAINED);
        test.assertHas(IntStream.range(0, 40));
    }

    @Test
    void aDiskThatCannotBeWrittenStillServesAndCanBeDrained() throws IOException {
        test.open(a).put(0, 20);
        test.configure(a, b);
        // Unlike permissions, a folder in the place of the probe's draft also stops a privileged user.
        Files.createDirectories(a.folder().resolve(DiskIdentity.FILE + ".part/blocked"));
        test.store
                .disks()
                .diskSet()
                .writeFailed(DiskIdentity.read(a.folder()).id(), new IOException("Read-only file system"));
        test.settle();

        test.put(20, 40);
        assertThat(test.report(a).failure()).contains("can be read but not written");
        assertThat(test.damaged(40)).isEmpty();
        assertThat(test.unavailable()).isEmpty();

        test.configure(draining(a), b);
        test.settle();
        assertThat(test.report(a).state()).isEqualTo(State.DRAINED);
        assertThat(segmentBytes(b.folder())).isEqualTo(40L * STORED);
    }

    @Test
    void aForgottenDiskMakesWayForANewOneAndIsRecognizedAtAnotherPath() throws IOException {
        test.open(a).put(0, 10);
        assertThatThrownBy(() -> test.store.disks().forget(a.folder())).hasMessageContaining("not a failed disk");
        test.unmount(a);

        test.store.disks().forget(a.folder());
        test.put(10, 20);
        test.restart();
        test.settle();
        assertThat(test.unavailable()).hasSize(10).isEqualTo(test.damaged(20));

        test.configure(a, test.disk("a.away", 8));
        assertThat(test.damaged(20)).isEmpty();
    }

    @Test
    void disksThatHaveSwappedTheirMountPointsAreRecognized() throws IOException {
        test.open(a, b).put(0, 40);
        test.close();
        Path away = Files.move(a.folder(), test.root.resolve("away"));
        Files.move(b.folder(), a.folder());
        Files.move(away, b.folder());

        test.restart();

        assertThat(test.damaged(40)).isEmpty();
    }

    @Test
    void neitherAnotherStoreNorACopyTouchesADiskButAMovedStoreKeepsIt() throws IOException {
        test.open(a).put(0, 10);
        test.close();
        Map<String, String> before = DiskFaults.fingerprint(a.folder());
        try (TestStore other = new TestStore(test.root.resolve("other")).open();
                TestStore copy = new TestStore(Files.createDirectory(test.root.resolve("copy")))) {
            assertThatThrownBy(() -> other.configure(b, a))
                    .hasMessageContaining("belongs to the datastore in " + test.folder);
            assertThat(b.folder()).isEmptyDirectory();
            other.open(a).settle();
            assertThat(other.report(a).state()).isEqualTo(State.FAILED);

            DiskFaults.copy(test.folder.getParent(), copy.folder.getParent());
            copy.open(a).settle();
            assertThat(copy.report(a).state()).isEqualTo(State.FAILED);
            assertThat(DiskFaults.fingerprint(a.folder())).isEqualTo(before);

            Files.move(test.folder, test.root.resolve("obsolete"));
            copy.settle();
            copy.assertHas(IntStream.range(0, 10));
        }
    }

    @Test
    void aFullIndexDiskGetsRoomFromANewDiskAndLoggedBlocksDoNotFillItAgain(@TempDir Path place) throws IOException {
        Optional<SmallDisk> mounted = SmallDisk.mount(place, 48);
        assumeTrue(mounted.isPresent());
        try (SmallDisk disk = mounted.get();
                TestStore small = new TestStore(disk.folder()).open()) {
            assertThatThrownBy(() -> small.put(0, 800)).hasMessageStartingWith("disk full");

            small.configure(small.disk("index", 0), b);
            small.settle();
            small.put(1000, 1150, Durability.LATER);

            assertThat(small.store.availableBytes()).isPositive();
            small.kill();
            small.assertHas(IntStream.concat(IntStream.range(0, 600), IntStream.range(1000, 1150)));
            TestStore.assertIndexIsConsistent(small.store);
        }
    }

    @Test
    void aDiskThatIsMissingFromTheSettingsKeepsItsBlocksAndGetsNoNewOnes() throws IOException {
        test.open(a).put(0, 10);
        long before = TestStore.segmentBytes(a.folder());

        test.configure();
        test.restart();
        test.put(10, 20);
        test.settle();

        assertThat(TestStore.segmentBytes(a.folder())).isEqualTo(before);
        test.assertHas(IntStream.range(0, 20));
    }
}
