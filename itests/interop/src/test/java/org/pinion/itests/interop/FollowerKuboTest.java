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
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.ForeignProcess;
import org.pinion.itests.testkit.KuboNode;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.PeerStarts;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** A follower beside a Kubo that has pins of its own. */
@LongTest
class FollowerKuboTest {
    private static final String PROGRAM = "ipfs-cluster-follow";

    @Test
    void aFollowerDowngradesAndRemovesOnlyThePinsThatItMade(@TempDir Path folder) throws Exception {
        try (KuboNode kubo = new KuboNode(Binaries.kubo(), folder.resolve("kubo"));
                TestPeer owner = new TestPeer("owner", folder.resolve("owner"))) {
            owner.init(
                    TestCluster.SECRET,
                    json -> json.withObject("/consensus/crdt").putArray("trusted_peers"));
            owner.start();
            String earlier = kubo.awaitReady().add("the volunteer's");
            String made = kubo.add("the cluster's");
            kubo.ipfs("pin", "add", earlier);
            owner.ctl("pin", "add", "--ns", earlier).expectSuccess();
            owner.ctl("pin", "add", "--ns", made).expectSuccess();

            Map<String, String> environment = Map.of(
                    "IPFS_CLUSTER_PATH", folder.resolve("followed").toString(),
                    "CLUSTER_IPFSHTTP_NODEMULTIADDRESS", kubo.apiAddress(),
                    "CLUSTER_PORTMAPPING", "false");
            String gateway = kubo.ipfs("config", "Addresses.Gateway").strip();
            String template = "http://127.0.0.1:" + gateway.substring(gateway.lastIndexOf('/') + 1) + "/ipfs/"
                    + kubo.add(owner.ctl("follower-template").expectSuccess());
            List<String> run = List.of(Program.named(PROGRAM), "theirs", "run", "--init", template);
            try (ForeignProcess follower = ForeignProcess.start(folder, environment, run)) {
                PeerStarts.record();
                awaitPins(kubo, follower, Set.of(earlier + " recursive", made + " recursive"));
            }

            owner.ctl("pin", "rm", "--ns", made).expectSuccess();
            owner.ctl("pin", "add", "--ns", "--mode", "direct", made).expectSuccess();
            try (ForeignProcess follower = ForeignProcess.start(folder, environment, run)) {
                PeerStarts.record();
                awaitPins(kubo, follower, Set.of(earlier + " recursive", made + " direct"));
            }

            assertThat(Program.ours(environment, folder, PROGRAM, "theirs", "leave")
                            .expectSuccess())
                    .contains("1 pins were taken", "Kept 1 that the node had pinned before");
            assertThat(pins(kubo)).containsExactly(earlier + " recursive");
        }
    }

    private static void awaitPins(KuboNode kubo, ForeignProcess follower, Set<String> expected) {
        Await.until(
                "Kubo has " + expected,
                MixedCluster.LIMIT,
                () -> pins(kubo).equals(expected) ? "" : pins(kubo).toString(),
                follower::log);
    }

    /** Omits the empty directory, a CIDv0, which some versions of Kubo pin in a new repository. */
    private static Set<String> pins(KuboNode kubo) {
        return kubo.ipfs("pin", "ls")
                .lines()
                .filter(line -> line.startsWith("b"))
                .map(String::strip)
                .collect(Collectors.toSet());
    }
}
