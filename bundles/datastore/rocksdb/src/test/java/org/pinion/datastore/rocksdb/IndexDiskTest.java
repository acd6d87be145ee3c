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
import static org.pinion.datastore.rocksdb.TestStore.MIB;
import static org.pinion.datastore.rocksdb.TestStore.STORED;
import static org.pinion.datastore.rocksdb.TestStore.segmentBytes;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.itests.testkit.DiskFaults;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.internal.DiskSetting;

/** The store's own folder is listed beside a data disk, as the first {@code disks add} leaves it. */
@Tag("slow")
class IndexDiskTest {
    private TestStore test;
    private DiskSetting own;
    private DiskSetting data;

    @BeforeEach
    void prepare(@TempDir Path root) throws IOException {
        test = new TestStore(root);
        own = new DiskSetting(test.folder, 0, false);
        data = test.disk("data", 64);
    }

    @AfterEach
    void close() {
        test.close();
    }

    private void assertSurviveTheLossOfTheIndex(int blocks) throws IOException {
        test.settle();
        assertThat(test.store.moveFailure()).isNull();
        test.restore(test.folder, null);
        IndexRebuild.run(test.folder, test.settings(), line -> {});
        test.restart();
        test.assertHas(IntStream.range(0, blocks));
    }

    @Test
    void newBlocksGoToTheDataDisk() throws IOException {
        test.open(own, data).put(0, 40);
        assertThat(segmentBytes(test.folder)).isZero();
        test.put(40, 50, Durability.LATER);

        assertSurviveTheLossOfTheIndex(50);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void existingPacksSegmentsAndRowsMoveInTheBackground(boolean restarts) throws IOException {
        test.writePacks(1, true);
        test.open().put(10, 40);
        test.put(40, 50, Durability.LATER);

        if (restarts) {
            test.open(own, data);
        } else {
            test.configure(own, data);
        }
        test.settle();

        assertThat(DiskFaults.files(test.folder, ".*(seg|blob)")).isEmpty();
        assertSurviveTheLossOfTheIndex(50);
    }

    @Test
    void aTrickleOfBlocksSharesOneFile() throws IOException {
        test.open(own, data);
        for (int i = 0; i < 10; i++) {
            test.put(i, i + 1, Durability.LATER);
            test.settle();
        }

        assertThat(DiskFaults.files(data.folder(), ".*seg")).hasSize(1);
        assertSurviveTheLossOfTheIndex(10);
    }

    @Test
    void whatAFullDataDiskCannotTakeRestsBesideTheIndexAndIsReported() throws IOException {
        DiskSetting small = test.disk("small", 18);
        test.open().put(0, 320);
        test.configure(own, small);
        test.settle();
        test.put(320, 360);
        test.settle();
        List<Path> files = DiskFaults.files(test.root, ".*seg");

        test.put(360, 370);
        test.settle();

        assertThat(DiskFaults.files(test.root, ".*seg")).containsExactlyInAnyOrderElementsOf(files);
        assertThat(segmentBytes(small.folder())).isGreaterThan(17 * MIB);
        assertThat(test.store.moveFailure()).contains("no data disk has room", test.folder.toString());
        test.configure(own, small, data);
        assertSurviveTheLossOfTheIndex(370);
    }

    @Test
    void blocksThatArriveWhileTheDataDiskHasFailedMoveWhenItReturns() throws IOException {
        test.open(own, data).put(0, 10);
        test.unmount(data);
        test.put(10, 20);
        test.put(20, 30, Durability.LATER);
        test.settle();
        test.assertHas(IntStream.range(10, 30));

        test.mount(data);
        test.store.maintenance().tick(Runnable::run);
        test.put(30, 40);

        assertThat(segmentBytes(test.folder)).isEqualTo(20L * STORED);
        assertSurviveTheLossOfTheIndex(40);
    }

    @Test
    void anIndexDiskThatWasGivenACapacityKeepsItsShare() throws IOException {
        test.open(new DiskSetting(test.folder, 64 * MIB, false), data).put(0, 64);
        test.settle();

        assertThat(segmentBytes(test.folder)).isEqualTo(32L * STORED);
        assertThat(test.store.moveFailure()).isNull();
    }
}
