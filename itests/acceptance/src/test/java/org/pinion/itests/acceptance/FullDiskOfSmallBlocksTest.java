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
package org.pinion.itests.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.SmallDisk;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** A garbage collection needs no space in proportion to the blocks that it keeps or removes. */
@LongTest
class FullDiskOfSmallBlocksTest {
    private static final Duration LIMIT = Duration.ofMinutes(5);

    @TempDir
    Path folder;

    @Test
    void aFullDiskWithHalfAMillionBlocksIsFreed() throws Exception {
        Optional<SmallDisk> mounted = SmallDisk.mount(Files.createDirectory(folder.resolve("disk")), 500);
        assumeTrue(mounted.isPresent());
        try (SmallDisk disk = mounted.get();
                TestPeer peer = new TestPeer("small", folder.resolve("small"))
                        .init(TestCluster.SECRET, json -> {
                            json.withObject("/maintenance/sizes").put("high_water_percent", 0);
                            json.putObject("datastore")
                                    .putObject("rocksdb")
                                    .put("folder", disk.folder().toString());
                        })
                        .start();
                TestCluster cluster = TestCluster.of(List.of(peer))) {
            List<String> small = new ArrayList<>();
            for (int i = 0; i < 10; i++) {
                small.add(add(peer, 5_000_000, "size-100").expectSuccess().strip());
                cluster.awaitStatus(peer, small.get(i), "pinned", 1);
            }
            String large = add(peer, 150_000_000, "size-262144").expectSuccess().strip();
            fill(peer, disk);
            unpinAndCollect(peer, disk, List.of(large), 120_000_000);

            fill(peer, disk);
            unpinAndCollect(peer, disk, small, 50_000_000);
        }
    }

    private void fill(TestPeer peer, SmallDisk disk) throws Exception {
        Program.Result last = add(peer, 10_000_000, "size-262144");
        for (int i = 0; i < 50 && last.exitCode() == 0; i++) {
            last = add(peer, 10_000_000, "size-262144");
        }
        assertThat(last.out() + last.err()).contains("disk full");
        // other files take most of the reserve
        Path other = disk.folder().resolve("other-" + System.nanoTime());
        Files.write(other, new byte[(int) Math.max(0, disk.free() - 30_000_000)]);
    }

    private static void unpinAndCollect(TestPeer peer, SmallDisk disk, List<String> cids, long freed) throws Exception {
        long before = disk.free();
        for (String cid : cids) {
            peer.ctl("pin", "rm", cid).expectSuccess();
        }
        Await.until(
                "space is freed",
                LIMIT,
                () -> {
                    String result = peer.ctl("ipfs", "gc", "--local").out();
                    assertThat(result.contains("disk full"))
                            .as(result.substring(Math.max(0, result.length() - 400)))
                            .isFalse();
                    return disk.free() - before > freed ? "" : (disk.free() - before) + " bytes are freed";
                },
                peer::log);
    }

    private Program.Result add(TestPeer peer, int bytes, String chunker) throws IOException {
        byte[] content = new byte[bytes];
        new Random().nextBytes(content);
        Path file = Files.write(folder.resolve("file"), content);
        return peer.ctl("add", "-Q", "--chunker", chunker, file.toString());
    }
}
