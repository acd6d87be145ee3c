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

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** The stored history is compacted while the cluster runs, and a new peer needs none of it. */
@Extended
class StoredHistoryTest {
    private static final int CHANGES = 1500;
    private static final int STAY = 5;

    @TempDir
    Path folder;

    @Test
    void aRunningClusterForgetsItsHistoryAndNoPin() throws Exception {
        try (TestCluster cluster = TestCluster.of(2, folder, json -> {}).start();
                TestPeer late = new TestPeer("late", folder.resolve("late")).init(TestCluster.SECRET, json -> {})) {
            TestPeer first = cluster.peer(0);
            TestPeer second = cluster.peer(1);
            for (int i = 0; i < CHANGES; i++) {
                assertThat(first.post("/pins/" + cid(i)).status()).isEqualTo(200);
                if (i >= STAY) {
                    assertThat(first.delete("/pins/" + cid(i)).status()).isEqualTo(200);
                }
            }
            String pins = first.ctl("state", "export").expectSuccess();
            assertThat(pins.lines()).hasSize(STAY);
            awaitPins(second, pins);

            assertThat(first.ctl("state", "compact", "--dry-run").expectSuccess())
                    .matches("would prune: [12][0-9]{3} deltas, [0-9]+ tombstones, about [0-9]+ MiB\n");
            for (TestPeer peer : List.of(first, second)) {
                assertThat(peer.ctl("state", "compact").expectSuccess()).startsWith("pruned: ");
            }
            late.knows(List.of(first, second));
            late.start();
            awaitPins(late, pins);
            assertThat(late.delete("/pins/" + cid(0)).status()).isEqualTo(200);
            String left = late.ctl("state", "export").expectSuccess();
            assertThat(left.lines()).hasSize(STAY - 1);
            awaitPins(first, left);
            awaitPins(second, left);

            assertThat(first.stop()).isZero();
            assertThat(first.service("state", "verify").expectSuccess().lines()).contains("DAG of the CRDT: fine");
        }
    }

    private static void awaitPins(TestPeer peer, String pins) {
        Await.until(
                peer.name() + " has the same pins",
                Duration.ofSeconds(60),
                () -> {
                    String here = peer.ctl("state", "export").expectSuccess();
                    return here.equals(pins) ? "" : here.lines().count() + " pins";
                },
                peer::log);
    }

    /** A CID that has its content in itself. */
    private static String cid(int number) {
        byte[] text = ("%08d".formatted(number)).getBytes(StandardCharsets.US_ASCII);
        return "f01550008" + HexFormat.of().formatHex(text);
    }
}
