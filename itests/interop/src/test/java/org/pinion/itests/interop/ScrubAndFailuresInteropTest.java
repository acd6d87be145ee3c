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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.KuboNode;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestCluster;

/** The scrub and failed pins in a cluster with a peer of IPFS Cluster. */
class ScrubAndFailuresInteropTest {
    private static final String MISSING = "bafkreigh2akiscaildcqabsyg3dfr6chu3fgpregiymsck7e7aqa4s52zy";

    @TempDir
    Path folder;

    @Test
    void failuresAndCopiesOfAReferencePeerCount() throws Exception {
        try (MixedCluster cluster = new MixedCluster(folder, TestCluster.SECRET)) {
            KuboNode kubo = cluster.kubo("kubo", config -> {});
            cluster.theirs(
                    "theirs",
                    kubo,
                    json -> json.withObject("/ipfs_connector/ipfshttp").put("pin_timeout", "1s"));
            Member ours = cluster.ours(
                    "ours",
                    json -> json.withObject("/ipfs_connector/embedded")
                            .put("pin_timeout", "1s")
                            .put("storage_max", "1KB"));
            cluster.introduceAll();
            cluster.start();
            String onlyTheirs = kubo.add("too much for the other peer ".repeat(100));
            ours.pin(MISSING);
            ours.pin(onlyTheirs);

            await(cluster, ours, "/failed?reason=not-found", "not-found on ours, theirs");
            await(cluster, ours, "/failed?reason=disk-full", "\"complete_copies\":1");
            Program.Result dropped = ours.ourCtl("failures", "rm", "--all");
            assertThat(dropped.exitCode()).isNotZero();
            assertThat(dropped.out()).contains(MISSING + " was dropped", "it has a complete copy on theirs");
            assertThat(ours.ourCtl("scrub", "status").expectSuccess()).contains("theirs: cannot scrub");
            assertThat(ours.ourCtl("failures", "rm", "--force", onlyTheirs).expectSuccess())
                    .contains("was dropped");
        }
    }

    private static void await(MixedCluster cluster, Member peer, String path, String text) {
        Await.until(
                path + " has " + text,
                Duration.ofSeconds(90),
                () -> {
                    String body = peer.get(path).body();
                    return body.contains(text) ? "" : "it is: " + body;
                },
                cluster::logs);
    }
}
