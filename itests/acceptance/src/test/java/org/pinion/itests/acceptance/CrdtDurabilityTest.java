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

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.FakeTime;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.TestPeer;

/** The guarantees under CRDT, checked against the stored bytes. The cases take turns on five peers, and the last ones shrink the cluster. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class CrdtDurabilityTest {
    @TempDir
    static Path folder;

    private static ContentCluster cluster;

    @BeforeAll
    static void start() {
        cluster = DurabilityScenario.startCluster(5, false, folder);
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    @Order(1)
    @LongTest
    void anOperatorOnlyAddsAndRemovesMachines() throws Exception {
        new SelfHealingScenario(cluster).run();
    }

    @Test
    @Order(2)
    void pinnedContentIsNeverLost() throws Exception {
        cluster.removeContent();
        DurabilityScenario.run(cluster, folder);
    }

    @Test
    @Order(3)
    @LongTest
    void ownersKeepTheirContent() throws Exception {
        cluster.removeContent();
        new SharedContentScenario(cluster).checkOwners(false);
    }

    @Test
    @Order(4)
    @LongTest
    void aWrongClockHarmsNobody() throws Exception {
        Optional<Path> library = FakeTime.library();
        assumeTrue(library.isPresent(), "needs libfaketime");
        cluster.removeContent();
        TestPeer ahead = cluster.peer(2);

        new SharedContentScenario(cluster).checkWrongClock(ahead, library.get());

        cluster.peer(0).ctl("peers", "rm", ahead.id()).expectSuccess();
    }

    /** JUnit runs nested classes last. */
    @Nested
    class LeavingPeers extends LeavingPeersCases {
        LeavingPeers() {
            super(cluster);
        }

        @BeforeAll
        static void shrinkToThreePeers() {
            cluster.removeContent();
            for (TestPeer surplus : cluster.peers().subList(3, cluster.peers().size())) {
                cluster.peer(0).ctl("peers", "rm", surplus.id()).expectSuccess();
                cluster.discard(surplus);
            }
        }
    }
}
