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

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.DiskFaults;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.SharedClusters;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.UsesSharedCluster;

/** Content that is large enough for segments, between the embedded nodes of two peers. */
@UsesSharedCluster(SharedClusters.Kind.WITH_USERS)
@LongTest
class LargeContentTest {
    private static final int BYTES = 48 << 20;

    @TempDir
    Path folder;

    @Test
    void whatWasAddedOrFetchedSurvivesKillNineAndItsRoomComesBack(SharedClusters shared) throws Exception {
        byte[] content = new byte[BYTES];
        new SplittableRandom(1).nextBytes(content);
        Path file = Files.write(folder.resolve("file"), content);
        TestCluster cluster = shared.withUsers();
        TestPeer fetching = cluster.peer(1);
        String cid = cluster.peer(0)
                .ctl("add", "-Q", "--local", file.toString())
                .expectSuccess()
                .strip();
        cluster.awaitStatus(fetching, cid, "pinned", 2);
        if (OS.LINUX.isCurrentOs()) {
            assertThat(Path.of("/proc/" + fetching.pid() + "/maps")).content().contains("libnetty_tcnative");
        }

        cluster.peers().forEach(TestPeer::kill);

        for (TestPeer peer : cluster.peers()) {
            assertThat(peer.service("state", "verify", "--dry-run", "--blocks").out())
                    .contains("datastore: fine");
            // the first 4 MiB of a stream of blocks are rows, and an add is two streams
            assertThat(packedBytes(peer)).as(peer.name()).isGreaterThan(BYTES - (8 << 20));
        }
        fetching.start();
        // Without its majority, the peer accepts no other token.
        String operator = "--token=" + fetching.operatorToken();
        fetching.ctl(operator, "pin", "rm", "--no-status", cid).expectSuccess();
        Await.until(
                "the segments are gone",
                Duration.ofSeconds(60),
                () -> {
                    fetching.ctl(operator, "ipfs", "gc", "--local").expectSuccess();
                    return packedBytes(fetching) == 0 ? "" : packedBytes(fetching) + " bytes";
                },
                fetching::log);
    }

    private static long packedBytes(TestPeer peer) throws IOException {
        return DiskFaults.files(peer.folder().resolve("pinion/data/rocksdb/packs"), ".*seg").stream()
                .mapToLong(file -> file.toFile().length())
                .sum();
    }
}
