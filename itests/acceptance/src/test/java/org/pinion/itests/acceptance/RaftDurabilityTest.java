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

import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The guarantees under Raft, checked against the stored bytes. The cases take turns on four peers, and the last ones shrink the cluster.
 * The simulator's {@code RandomRunsTest} has the seeded sequences of faults under Raft.
 */
class RaftDurabilityTest {
    @TempDir
    static Path folder;

    private static ContentCluster cluster;

    @BeforeAll
    static void start() {
        cluster = DurabilityScenario.startCluster(4, true, folder);
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void ownersKeepTheirContent() throws Exception {
        new SharedContentScenario(cluster).checkOwners(true);
    }

    /** JUnit runs nested classes last. */
    @Nested
    class RemovingPeers extends RemovingPeersCases {
        RemovingPeers() {
            super(cluster);
        }

        @BeforeAll
        static void removeContent() {
            cluster.removeContent();
        }
    }
}
