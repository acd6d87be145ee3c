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

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.crowd.Crowd;
import org.pinion.itests.testkit.crowd.CrowdNode;
import org.pinion.itests.testkit.crowd.NodeSetup;

/** The embedded node and Kubo find each other's content through a crowd, without being told of each other. */
@LongTest
class KuboInCrowdTest {
    private static final Duration DEADLINE = Duration.ofSeconds(90);
    private static final int LEAVES = 100;

    @TempDir
    Path folder;

    /** Each direction has a new Kubo, because the first transfer leaves the two nodes connected. */
    @Test
    void eachSideFindsAndFetchesAFileOfTheOther() throws IOException {
        Path binary = Binaries.kubo();
        try (Crowd crowd = new Crowd(Crowd.USUAL_SIZE, 1);
                CrowdNode ours = CrowdNode.pinion(
                        folder.resolve("ours"),
                        NodeSetup.dhtClient(crowd.servers().get(1)))) {
            NodeSetup setup = NodeSetup.dhtClient(crowd.servers().get(0));
            try (CrowdNode kubo = CrowdNode.kubo(binary, folder.resolve("seeker"), setup)) {
                transfer(crowd, ours.awaitJoined(), kubo.awaitJoined(), 1);
            }
            try (CrowdNode kubo = CrowdNode.kubo(binary, folder.resolve("provider"), setup)) {
                transfer(crowd, kubo.awaitJoined(), ours, 2);
            }
        }
    }

    private static void transfer(Crowd crowd, CrowdNode provider, CrowdNode seeker, int seed) throws IOException {
        CrowdNode.AddedFile file = provider.add(LEAVES, seed);
        PeerId id = provider.id();
        Await.until(
                "the root is findable",
                DEADLINE,
                () -> crowd.isFindable(file.root().multihash(), id) ? "" : "it is not",
                provider::log);

        assertThat(seeker.pin(file.root(), DEADLINE).join()).as(seeker::log).isEmpty();
        assertThat(seeker.post("cat?offline=true&arg=" + file.root()).body()).isEqualTo(file.text());
    }
}
