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
package org.pinion.cluster.health;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.pinion.cluster.common.ProblemCodes;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;

/** The pause after a count of the copies follows its work, and not its timeouts. */
class CountAfterTimeoutTest {
    @Test
    void healthFollowsWithinMinutesWhenAPeerStopsAndResumesResponding() {
        try (SimulatedCluster cluster = new SimulatedCluster(SimulatedCluster.Mode.CRDT, 1)) {
            cluster.checksHealth = true;
            cluster.repinning = false;
            SimulatedPeer counting = cluster.start(2).peer(0);
            counting.operator()
                    .pin(Pin.of(
                            TrackerFakes.cid(1),
                            PinOptions.builder().replication(2, 2).build()));
            cluster.run(Duration.ofMinutes(2));

            // The calls of the next count are lost, while the pings still arrive.
            cluster.peer(1).ignoresCalls = true;
            cluster.runUntil(Duration.ofMinutes(5), () -> reportsTooFewCopies(counting));
            cluster.peer(1).ignoresCalls = false;

            cluster.runUntil(Duration.ofMinutes(3), () -> !reportsTooFewCopies(counting));
        }
    }

    private static boolean reportsTooFewCopies(SimulatedPeer peer) {
        return peer.problems().contains(ProblemCodes.TOO_FEW_COPIES);
    }
}
