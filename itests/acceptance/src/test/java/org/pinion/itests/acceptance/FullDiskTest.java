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

import com.fasterxml.jackson.databind.node.ObjectNode;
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

/** A peer whose disk is full says so, can be emptied, and goes on. */
@LongTest
class FullDiskTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int FILE_BYTES = 20_000_000;

    @TempDir
    Path folder;

    @Test
    void aFullPeerSaysSoIsEmptiedAndTakesContentAgainWithoutARestart() throws Exception {
        Optional<SmallDisk> mounted = SmallDisk.mount(Files.createDirectory(folder.resolve("disk")), 120);
        assumeTrue(mounted.isPresent());
        try (SmallDisk disk = mounted.get();
                TestPeer peer = new TestPeer("small", folder.resolve("small"))
                        .init(TestCluster.SECRET, json -> storeIn(json, disk.folder()))
                        .start()) {
            List<String> pinned = fill(peer);
            assertThat(pinned).hasSizeBetween(2, 6);
            // A batch of blocks is refused as a whole, so up to its size can still be free.
            Files.write(disk.folder().resolve("rest"), new byte[2_000_000]);
            awaitFreeSpace(peer, true);
            Await.until(
                    "the full disk is an alert",
                    LIMIT,
                    () -> {
                        String alerts = peer.get("/health/alerts").body();
                        return alerts.contains("disk-full") ? "" : alerts;
                    },
                    peer::log);

            for (String cid : pinned) {
                peer.ctl("pin", "rm", cid).expectSuccess();
            }
            Await.until(
                    "blocks are given back",
                    LIMIT,
                    () -> {
                        peer.ctl("trash", "empty").expectSuccess();
                        peer.ctl("ipfs", "gc").expectSuccess();
                        return disk.free() > 80_000_000 ? "" : disk.free() + " bytes are free";
                    },
                    peer::log);

            awaitFreeSpace(peer, false);
            assertThat(fill(peer)).hasSizeBetween(2, 6);
        }
    }

    private static void storeIn(ObjectNode json, Path place) {
        json.withObject("/maintenance/trash").put("retention", "24h");
        json.withObject("/maintenance/sizes").put("high_water_percent", 0);
        json.putObject("datastore").putObject("rocksdb").put("folder", place.toString());
    }

    /** Adds files until one is refused. */
    private List<String> fill(TestPeer peer) throws IOException {
        List<String> cids = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            byte[] content = new byte[FILE_BYTES];
            new Random().nextBytes(content);
            Path file = Files.write(folder.resolve("file"), content);
            Program.Result added = peer.ctl("add", "-Q", file.toString());
            if (added.exitCode() != 0) {
                assertThat(added.out()).contains("disk full"); // where the reference's ctl tells errors of the API, too
                return cids;
            }
            cids.add(added.out().strip());
        }
        throw new AssertionError("a disk of 120 MB took 200 MB");
    }

    /** Of a peer without free space the metric is not valid, so that it is not listed: content goes to others. */
    private static void awaitFreeSpace(TestPeer peer, boolean none) {
        Await.until(
                none ? "no free space is told" : "free space is told",
                LIMIT,
                () -> {
                    String metrics = peer.get("/monitor/metrics/freespace").body();
                    return metrics.contains("\"peer\"") != none ? "" : metrics;
                },
                peer::log);
    }
}
