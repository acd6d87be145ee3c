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
import static org.pinion.datastore.rocksdb.TestStore.STORED;
import static org.pinion.itests.testkit.contract.ScanResult.key;
import static org.pinion.itests.testkit.contract.ScanResult.value;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.itests.testkit.DiskFaults;
import org.pinion.itests.testkit.contract.ScanResult;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.DiskSetting;
import org.pinion.spi.datastore.internal.Salvageable;
import org.pinion.spi.datastore.internal.StoreDisks.State;
import org.pinion.spi.health.Problem;

/** The disks have blocks that the index does not know. */
class IndexRecoveryTest {
    private TestStore test;
    private DiskSetting disk;
    private PackFiles files;

    @BeforeEach
    void prepare(@TempDir Path root) throws IOException {
        test = new TestStore(root);
        disk = test.disk("a", 64);
        files = new PackFiles(disk.folder());
    }

    @AfterEach
    void close() {
        test.close();
    }

    private List<String> loseAndRebuildTheIndex() throws IOException {
        test.close();
        test.restore(test.folder, null);
        List<String> report = IndexRebuild.run(test.folder, test.settings(), line -> {});
        test.restart();
        return report;
    }

    private void collect(int from, int to) {
        test.remove(IntStream.range(from, to));
        test.store.compact(Space.BLOCKS);
    }

    private List<String> problems() {
        return new DiskReport(test.store, new ManualExecutors())
                .problems().stream().map(Problem::code).toList();
    }

    @Test
    void anOlderIndexGetsTheNewerAndTheMovedBlocksAndDeletesNoneUntilTheyAreReleased() throws IOException {
        test.open(disk).put(0, 20);
        Path monday = test.snapshot(test.folder);
        test.put(20, 40);
        collect(0, 10);
        test.restore(test.folder, monday);
        test.restart();

        collect(0, 10);
        test.settle();
        collect(20, 40);

        test.assertHas(IntStream.range(10, 40));
        assertThat(problems()).containsExactly("disk-blocks-recovered");

        test.store.recovered().release(test.store.recovered().page(new byte[0], 100));
        collect(20, 40);
        assertThat(problems()).isEmpty();
        assertThat(TestStore.segmentBytes(disk.folder())).isEqualTo(10L * STORED);
    }

    @Test
    void whatAKilledWriterHadNotCommittedIsGarbage() throws IOException {
        test.open(disk).put(0, 2);
        test.put(2, 8, Durability.UNLOGGED);

        test.kill();
        test.settle();

        assertThat(problems()).isEmpty();
        assertThat(TestStore.segmentBytes(disk.folder())).isEqualTo(2L * STORED);
    }

    @Test
    void aSegmentWhoseNumberWasGivenOutAgainWhileItsDiskWasAwayIsRecovered() throws IOException {
        DiskSetting other = test.disk("b", 64);
        Path empty = test.open(disk).snapshot(test.folder);
        test.put(0, 5);
        test.restore(test.folder, empty);
        test.unmount(disk);
        test.open(disk, other).put(5, 10);

        test.mount(disk);
        test.settle();

        test.assertHas(IntStream.range(0, 10));
    }

    @Test
    void aNewStoreLeavesTheDiskAloneUntilARebuildThatCanBeResumed() throws IOException {
        test.open(disk).put(0, 40);
        test.settle();
        test.store.write(new WriteBatch().put(Space.BLOCKS, key(99), key(1)), Durability.SYNC);
        test.close();
        test.restore(test.folder, null);
        test.restart();
        test.settle();
        assertThat(test.report(disk).failure()).contains(Salvageable.COMMAND);
        test.close();

        assertThatThrownBy(() -> IndexRebuild.run(test.folder, test.settings(), line -> {
                    throw new CancellationException(line);
                }))
                .hasMessage("indexing blocks: 1 of 2 MB");
        List<String> progress = new ArrayList<>();
        assertThat(IndexRebuild.run(test.folder, test.settings(), progress::add))
                .singleElement()
                .asString()
                .startsWith("41 blocks were recovered");

        assertThat(progress).containsExactly("indexing blocks: 1 of 1 MB");
        test.restart();
        test.assertHas(IntStream.range(0, 40));
        assertThat(test.store.get(Space.BLOCKS, key(99))).isEqualTo(key(1));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 4, 5, 6, 9, 10, 14, 18, 22, STORED - 1})
    @Tag("slow")
    void aFlippedBitCostsOneBlockWhoseBytesAreSetAside(int offset) throws IOException {
        test.open(disk).put(0, 5);
        DiskFaults.flipBit(files.segment(1), SegmentFormat.HEADER_BYTES + 2L * STORED + offset);

        assertThat(loseAndRebuildTheIndex()).last().asString().startsWith(STORED + " bytes");

        test.assertHas(IntStream.of(0, 1, 3, 4));
        assertThat(test.store.contains(Space.BLOCKS, key(2))).isFalse();
    }

    @Test
    void aDamagedHeaderCostsNoBlockAndASegmentThatIsContentYieldsNone() throws IOException {
        test.open(disk).put(0, 2);
        byte[] segment = Files.readAllBytes(files.segment(1));
        collect(0, 2);
        test.store.write(new WriteBatch().put(Space.BLOCKS, key(2), segment), Durability.UNLOGGED);
        test.put(3, 5);
        DiskFaults.flipBit(files.segment(2), 5);
        DiskFaults.flipBit(files.segment(2), SegmentFormat.HEADER_BYTES);

        loseAndRebuildTheIndex();

        assertThat(ScanResult.of(test.store, Space.BLOCKS).rows()).containsExactly(3, 4);
    }

    @Test
    void bytesWithoutDescriptionsSurviveCollectionsAndDrainsUntilTheyAreDiscarded() throws IOException {
        test.writeFormat4(disk, 1);
        Files.write(files.segment(1), value(10, BLOCK), StandardOpenOption.APPEND);
        Files.write(files.segment(2), value(11, BLOCK));
        Map<String, String> before = DiskFaults.fingerprint(files.folder());

        test.open(disk);
        collect(0, 8);
        test.configure(TestStore.draining(disk), test.disk("b", 64));
        test.settle();
        collect(0, 8);
        assertThat(DiskFaults.fingerprint(files.folder())).isEqualTo(before);
        assertThat(problems()).containsExactly("disk-blocks-recovered");

        assertThat(test.store.recovered().discardSetAside()).isEqualTo(2L * BLOCK);
        test.settle();
        assertThat(test.report(disk).state()).isEqualTo(State.DRAINED);
        test.assertHas(IntStream.range(8, 10));
    }

    @Test
    void format4OpensUnchangedAndGainsItsDescriptionsOnADiskWithoutRoomForACopy() throws IOException {
        test.writeFormat4(disk, 10);
        test.open(test.disk("a", 8)).assertHas(IntStream.range(0, 100));

        test.settle();
        loseAndRebuildTheIndex();

        test.assertHas(IntStream.range(0, 100));
    }

    @Test
    void aDamagedLogThatHadADrainCostsNoBlockAndItsKeptFilesAreNamed() throws IOException {
        DiskSetting target = test.disk("b", 64);
        test.open(disk).put(0, 20);
        test.restart();
        test.store.write(new WriteBatch().put(Space.PINS, key(0), value(0, 200)), Durability.SYNC);
        test.configure(TestStore.draining(disk), target);
        test.settle();
        test.restore(test.folder, test.snapshot(test.folder));
        Path log = DiskFaults.largest(test.folder, ".*log");
        DiskFaults.flipBit(log, DiskFaults.find(log, value(0, 200)));

        test.restart();
        test.settle();

        test.assertHas(IntStream.range(0, 20));
        assertThat(new DamagedLogs(test.store.disks().diskSet()).describe())
                .contains(
                        "rocksdb/damaged-log-1 (",
                        "b/packs/damaged-log-1-1 (" + (20L * STORED + 2 * SegmentFormat.HEADER_BYTES) + " bytes)");
    }

    @Test
    void aRestoredDiskWhoseSegmentHasTheNumberOfALaterOneIsRecovered() throws IOException {
        DiskSetting only = test.disk("only", 64);
        test.open(only);
        Path index = test.snapshot(test.folder);
        Path empty = test.snapshot(only.folder());
        test.put(0, 4);
        Path first = test.snapshot(only.folder());
        test.restore(test.folder, index);
        test.restore(only.folder(), empty);
        test.restart();
        test.put(4, 8);

        test.restore(only.folder(), first);
        test.restart();
        test.settle();

        test.assertHas(IntStream.range(0, 4));
        assertThat(test.unavailable()).containsExactlyInAnyOrder(4, 5, 6, 7);
    }
}
