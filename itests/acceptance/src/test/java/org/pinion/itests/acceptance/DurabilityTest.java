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

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Five peers go through a seeded sequence of changes and faults, and the guarantees of docs/concepts/guarantees.md are checked against
 * the bytes in each peer's store after every step. {@code -Dpinion.seed=N} repeats a sequence.
 */
@Extended
class DurabilityTest {
    static final long STORAGE_BYTES = 150_000_000;

    private static final boolean LONG = Boolean.getBoolean("pinion.long");

    @TempDir
    Path folder;

    private static void configure(ObjectNode json) {
        json.withObject("/cluster").put("disable_repinning", false);
        json.withObject("/maintenance/repair").put("grace_period", "0s");
        json.withObject("/ipfs_connector/embedded").put("storage_max", STORAGE_BYTES / 1_000_000 + "MB");
    }

    @ParameterizedTest
    @ValueSource(strings = {"crdt", "raft"})
    void pinnedContentIsNeverLost(String consensus) throws Exception {
        long seed = Long.getLong("pinion.seed", LONG ? System.nanoTime() : 1);
        long seconds = Long.getLong("pinion.durability.seconds", LONG ? 900 : 0);
        System.out.println("durability under " + consensus + ", -Dpinion.seed=" + seed);
        boolean raft = consensus.equals("raft");
        try (ContentCluster cluster = new ContentCluster(5, raft, folder, DurabilityTest::configure);
                DurabilityScenario scenario = new DurabilityScenario(cluster.start(), raft, new Random(seed), folder)) {
            long end = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
            do {
                scenario.runEveryStepOnce();
            } while (System.nanoTime() < end);
        }
    }
}
