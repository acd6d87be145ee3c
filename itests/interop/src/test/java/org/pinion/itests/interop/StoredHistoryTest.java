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
package org.pinion.itests.interop;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.KuboNode;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestCluster;

/** Peers of ours leave their history away beside a peer of the reference, which keeps its own. */
class StoredHistoryTest {
    /** More than stay for those who were away for a short time. */
    private static final int CHANGES = 1200;

    private static final Duration QUIET = Duration.ofSeconds(5);

    @TempDir
    Path folder;

    @Test
    void aPeerOfTheReferenceGoesOnWhenOursForgetTheirHistory() throws Exception {
        Binaries.kubo();
        Binaries.referenceService();
        try (MixedCluster cluster = new MixedCluster(folder, TestCluster.SECRET)) {
            KuboNode kubo = cluster.kubo("kubo", config -> {});
            Member theirs = cluster.theirs("go", kubo, json -> {});
            Member first = cluster.ours("our0", json -> {});
            Member second = cluster.ours("our1", json -> {});
            cluster.introduceAll();
            cluster.start();
            String stays = InlineCids.of("stays");
            first.pin(stays);
            for (int i = 0; i < CHANGES; i++) {
                String cid = InlineCids.of("comes and goes " + i);
                first.pin(cid);
                first.unpin(cid);
            }
            awaitQuiet(theirs);
            cluster.awaitSamePinsets(1, cluster.members());

            Program.Result refused = first.ourCtl("state", "compact");
            assertThat(refused.exitCode()).isNotZero();
            assertThat(refused.out() + refused.err()).contains(theirs.id());
            for (Member ours : List.of(first, second)) {
                assertThat(ours.ourCtl("state", "compact", "--force").expectSuccess())
                        .startsWith("pruned: ");
            }

            String byTheirs = InlineCids.of("by the reference afterwards");
            theirs.pin(byTheirs);
            first.pin(InlineCids.of("by ours afterwards"));
            theirs.unpin(stays);
            cluster.awaitSamePinsets(2, cluster.members());

            theirs.stop();
            second.unpin(byTheirs);
            theirs.start();
            cluster.awaitSamePinsets(1, cluster.members());

            // Nothing shows whether it has read the history or has joined later.
            Program.Result everywhere =
                    first.ourCtl("pin", "add", "--rmin", "3", "--rmax", "3", InlineCids.of("thrice"));
            assertThat(everywhere.exitCode()).isNotZero();
            assertThat(everywhere.out() + everywhere.err()).contains("cannot read the compacted history");
        }
    }

    /**
     * Waits until a peer of the reference has read all changes, as it logs each. Its pin set may be the right one for a moment
     * before that.
     */
    private static void awaitQuiet(Member theirs) {
        int[] last = {0};
        long[] since = {System.nanoTime()};
        Await.until(
                theirs.name() + " has read all changes",
                MixedCluster.LIMIT,
                () -> {
                    int length = theirs.log().length();
                    if (length != last[0]) {
                        last[0] = length;
                        since[0] = System.nanoTime();
                    }
                    return System.nanoTime() - since[0] > QUIET.toNanos() ? "" : "it logs more";
                },
                theirs::log);
    }
}
