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
import static org.pinion.itests.testkit.contract.ScanResult.key;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.internal.DiskSetting;
import org.pinion.spi.privacy.Privacy;
import org.pinion.spi.privacy.PrivacyMarks;

/** A data disk records that its blocks are private, and no store with an older or a new index serves them before its peer knows. */
class PrivateDisksTest {
    private static final String MARK = PrivacyMarks.mark(Privacy.PRIVATE, "1");
    private static final PrivacyMarks PRIVATE = new PrivacyMarks(Set.of(MARK), Set.of());
    private static final int BLOCKS = 20;

    @AutoClose
    private TestStore test;

    private DiskSetting disk;
    private Path publicIndex;

    @BeforeEach
    void storePrivateBlocks(@TempDir Path root) throws IOException {
        test = new TestStore(root);
        disk = test.disk("a", 64);
        test.open(disk);
        publicIndex = test.snapshot(test.folder);
        PRIVATE.write(test.folder);
        test.put(0, BLOCKS);
        test.settle();
    }

    @Test
    void anOlderIndexUsesTheDiskOnlyOnceItHasTheMark() throws IOException {
        assertThat(PrivacyMarks.read(disk.folder())).isEqualTo(PRIVATE);
        test.restore(test.folder, publicIndex);
        test.restart();
        test.settle();

        assertThat(test.report(disk).failure()).contains("its blocks are private");
        assertThat(test.store.contains(Space.BLOCKS, key(0))).isFalse();
        assertThat(test.store.disks().unadoptedMarks()).containsExactly(MARK);

        PRIVATE.write(test.folder);
        test.settle();

        test.assertHas(IntStream.range(0, BLOCKS));
        assertThat(test.store.disks().unadoptedMarks()).isEmpty();
    }

    @Test
    void aRebuiltIndexTakesTheMark() throws IOException {
        test.restore(test.folder, null);

        IndexRebuild.run(test.folder, test.settings(), line -> {});

        assertThat(PrivacyMarks.read(test.folder)).isEqualTo(PRIVATE);
        test.restart();
        test.assertHas(IntStream.range(0, BLOCKS));
    }

    @Test
    void aDiskThatWasAwayDuringTheReleaseReturns() throws IOException {
        test.unmount(disk);
        PRIVATE.releasing(Set.of(MARK)).write(test.folder);
        test.settle();

        test.mount(disk);
        test.settle();

        test.assertHas(IntStream.range(0, BLOCKS));
        assertThat(PrivacyMarks.read(disk.folder()).required()).isEqualTo(Privacy.PUBLIC);
    }
}
