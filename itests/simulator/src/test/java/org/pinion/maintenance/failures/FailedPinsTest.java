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
package org.pinion.maintenance.failures;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;

import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.itests.simulator.SimulatedClient;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.itests.simulator.SimulatedProcess;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.config.Secrets;

/** The failed pins of three peers, of which the last lacks this bundle. */
class FailedPinsTest {
    @AutoClose
    private final SimulatedCluster cluster = new SimulatedCluster(SimulatedCluster.Mode.RAFT, 1).start(3);

    private final SimulatedClient operator = cluster.peer(0).operator();

    @BeforeEach
    void start() {
        for (SimulatedPeer peer : cluster.peers.subList(0, 2)) {
            SimulatedProcess process = peer.process();
            new FailuresComponent(
                    process.services.context(),
                    process.section("maintenance.failures"),
                    process.executors(),
                    peer.get(Secrets.class));
        }
        cluster.peer(1).node.failure = "no block was received (pin_timeout)";
        cluster.peer(0).write(TrackerFakes.everywhere(1));
        cluster.settle();
    }

    @Test
    void aPeerWithoutTheBundleIsAskedThroughItsTracker() {
        assertThat(operator.column("message", "FailedPins").get(0))
                .contains("not-found on peer1", "complete copies: 2");
        assertThatThrownBy(() -> operator.call("DropFailedPins", "cid=" + cid(1)))
                .hasMessageContaining("complete copy on peer0, peer2");
    }

    @Test
    void aPinIsDroppedOnlyIfEveryPeerHasAnswered() {
        cluster.peer(0).write(TrackerFakes.on(2, cluster.peer(1).id));
        cluster.run(Duration.ofSeconds(2));
        cluster.peer(2).kill();
        assertThat(operator.column("unanswered", "FailedPins")).endsWith("[peer2]");
        assertThatThrownBy(() -> operator.call("DropFailedPins", "cid=" + cid(2)))
                .hasMessageContaining("could not be asked: peer2");
    }
}
