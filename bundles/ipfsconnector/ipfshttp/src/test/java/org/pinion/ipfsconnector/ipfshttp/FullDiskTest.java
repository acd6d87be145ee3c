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
package org.pinion.ipfsconnector.ipfshttp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.config.TestSection;
import org.pinion.exec.ExecutorsComponent;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.itests.testkit.ForeignProcess;
import org.pinion.itests.testkit.KuboNode;
import org.pinion.itests.testkit.SmallDisk;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.spi.RepoStat;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.pintracker.PinErrors;

/** A node whose disk is full has no free space, whatever it may hold by its configuration. */
class FullDiskTest {
    private static final int MEBIBYTES = 60;
    private static final RepoStat TOLD = new RepoStat(5, 10_000_000_000L);

    @TempDir
    Path folder;

    private static Block block(Random random) {
        byte[] data = new byte[1 << 20];
        random.nextBytes(data);
        return new Block(Cid.v1(Cid.RAW, Multihash.sha256(data)), data);
    }

    private static boolean hasRoom(IpfsHttp ipfs) {
        RepoStat stat = ipfs.stat().join();
        return stat.storageMaxBytes() > stat.repoBytes();
    }

    @Test
    @Tag("kubo")
    @EnabledIfEnvironmentVariable(named = "KUBO_BIN", matches = ".+")
    void kuboOnAFullDiskIsFullUntilItCollectsItsGarbage() throws Exception {
        Path program = ForeignProcess.find("KUBO_BIN", "ipfs").orElseThrow();
        Optional<SmallDisk> mounted = SmallDisk.mount(Files.createDirectory(folder.resolve("disk")), MEBIBYTES);
        assumeTrue(mounted.isPresent());
        ExecutorsComponent executors = new ExecutorsComponent();
        try (SmallDisk disk = mounted.get();
                KuboNode kubo = new KuboNode(program, disk.folder().resolve("kubo")).awaitReady()) {
            IpfsHttp ipfs = new IpfsHttp(
                    new TestServices().context(),
                    TestSection.of("ipfs_connector.ipfshttp", Map.of("node.multiaddress", kubo.apiAddress())),
                    executors,
                    Optional.empty());
            try {
                assertThat(hasRoom(ipfs)).isTrue();
                Random random = new Random(1);
                assertThatThrownBy(() -> {
                            for (int i = 0; i < MEBIBYTES; i++) {
                                ipfs.putBlocks(Cursor.of(List.of(block(random))))
                                        .join();
                            }
                        })
                        .satisfies(
                                failure -> assertThat(PinErrors.text(failure)).startsWith(PinErrors.DISK_FULL));
                assertThat(hasRoom(ipfs)).isFalse();

                try (var garbage = ipfs.collectGarbage()) {
                    while (garbage.next() != null) {
                        // all of it
                    }
                }
                assertThat(hasRoom(ipfs)).isTrue();
                ipfs.putBlocks(Cursor.of(List.of(block(random)))).join();
            } finally {
                ipfs.close();
            }
        } finally {
            executors.close();
        }
    }

    @Test
    void roomThatOthersMadeIsTriedAfterAWhile() {
        ManualExecutors executors = new ManualExecutors();
        DiskMemory memory = new DiskMemory(executors);
        memory.ended(null);
        memory.ended(new IllegalStateException("nobody has it"));
        assertThat(memory.correct(TOLD)).isEqualTo(TOLD);

        memory.ended(new IllegalStateException("write /data/blocks/x: no space left on device"));
        executors.advance(DiskMemory.LENGTH);
        assertThat(memory.correct(TOLD)).isEqualTo(new RepoStat(5, 5));
        executors.advance(DiskMemory.LENGTH);
        assertThat(memory.correct(TOLD)).isEqualTo(TOLD);
    }
}
