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
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.DiskFaults;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.SharedClusters;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.UsesSharedCluster;

/** The commands {@code scrub} and {@code failed} with two real peers, of which one is paused at times. */
@UsesSharedCluster(SharedClusters.Kind.WITH_USERS)
@LongTest
class ScrubAndFailedPinsTest {
    private static final String MISSING = "bafkreigh2akiscaildcqabsyg3dfr6chu3fgpregiymsck7e7aqa4s52zy";

    @TempDir
    Path folder;

    @Test
    void damageIsRepairedAndOnlyPinsWithoutACopyAreDropped(SharedClusters shared) throws Exception {
        TestCluster cluster = shared.withUsers();
        ContentCluster.of(cluster, folder)
                .reconfigure(json -> json.withObject("/ipfs_connector/embedded").put("pin_timeout", "1s"));
        TestPeer first = cluster.peer(0);
        TestPeer second = cluster.peer(1);
        byte[] content = new byte[12 << 20];
        new Random(1).nextBytes(content);
        Path file = Files.write(folder.resolve("content"), content);
        String cid = first.ctl("add", "-Q", "--raw-leaves", file.toString())
                .expectSuccess()
                .strip();
        cluster.awaitStatus(first, cid, "pinned", 2);
        assertThat(first.ctl("scrub", "copies", cid).expectSuccess()).contains("peer1: never verified");

        first.ctl("pin", "add", "--no-status", "--metadata", "pinion.deadline=1ms", MISSING)
                .expectSuccess();
        await(cluster, first, "/failed", "\"reason\":\"not-found\"");
        await(cluster, first, "/failed", "\"peername\":\"peer0\"");
        assertThat(first.ctl("failures", "retry").expectSuccess()).contains(MISSING + " is being retried on ");
        await(cluster, first, "/failed?reason=deadline", "\"retrying\":false");
        assertThat(first.ctl("failures", "ls").expectSuccess())
                .contains(MISSING + " | deadline on peer0, peer1", "complete copies: 0");

        Program.signal("STOP", second.pid());
        try {
            Program.Result refused = first.ctl("failures", "rm", MISSING);
            assertThat(refused.exitCode()).isNotZero();
            assertThat(refused.out() + refused.err()).contains("could not be asked: peer1");
            assertThat(first.get("/failed?reason=disk-full").body())
                    .contains("\"unanswered\":[\"peer1\"]")
                    .doesNotContain(MISSING);

            corrupt(first, Arrays.copyOfRange(content, 11 << 20, (11 << 20) + 32));
            Program.Result started = first.ctl("scrub", "start");
            assertThat(started.exitCode()).isNotZero();
            assertThat(started.out()).contains("peer0: running", "peer1: did not answer");
            await(cluster, first, "/scrub?peer=peer0", "\"state\":\"idle\"");
            assertThat(first.ctl("scrub", "status", "peer0").expectSuccess())
                    .contains("1 found, 0 repaired, 1 unrepairable");
            assertThat(first.get("/scrub/damage").body()).contains(cid, "no reachable peer has an intact copy");
            assertThat(first.get("/scrub/copies/" + cid).body()).contains("\"state\":\"damaged\"");
            await(cluster, first, "/failed", cid);
            assertThat(first.post("/failed/drop?cid=" + cid).body()).contains("damaged copy");

        } finally {
            Program.signal("CONT", second.pid());
        }
        // The peer answers before its next ping has arrived, and the scrub asks only the holders that are online.
        await(cluster, first, "/monitor/metrics/ping", "\"peer\":\"" + second.id());
        cluster.awaitAllPeersSeenBy(first);
        first.ctl("scrub", "start").expectSuccess();
        await(cluster, second, "/scrub?peer=peer0", "\"found\":1,\"repaired\":1,\"unrepairable\":0");
        await(cluster, second, "/scrub/copies/" + cid, "peer0: last verified");
        await(cluster, first, "/scrub/copies/" + cid, "peer1: last verified");
        cluster.awaitStatus(first, cid, "pinned", 2);
        assertThat(first.post("/scrub/pause?peer=peer1").body()).contains("peer1: paused until");

        assertThat(first.post("/failed/drop").status()).isEqualTo(400);
        assertThat(first.post("/failed/drop?force=true&cid=" + cid).status()).isEqualTo(409);
        assertThat(second.ctl("failures", "rm", "--reason", "deadline").expectSuccess())
                .contains(MISSING + " was dropped");
        assertThat(second.get("/allocations").body()).contains(cid).doesNotContain(MISSING);
    }

    /** The peer keeps running, as when a disk rots. */
    private static void corrupt(TestPeer peer, byte[] bytes) throws IOException {
        int damaged = 0;
        for (Path file : DiskFaults.files(peer.folder(), ".*")) {
            int at = file.toString().contains("/packs/") ? DiskFaults.find(file, bytes) : -1;
            if (at >= 0) {
                DiskFaults.flipBit(file, at);
                damaged++;
            }
        }
        assertThat(damaged).isPositive();
    }

    private static void await(TestCluster cluster, TestPeer peer, String path, String text) {
        Await.until(
                path + " has " + text,
                Duration.ofSeconds(60),
                () -> {
                    String body = peer.get(path).body();
                    return body.contains(text) ? "" : "it is: " + body;
                },
                cluster::logs);
    }
}
