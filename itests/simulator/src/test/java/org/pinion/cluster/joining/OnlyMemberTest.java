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
package org.pinion.cluster.joining;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.cluster.PeerRemoval;

class OnlyMemberTest {
    @ParameterizedTest
    @EnumSource(SimulatedCluster.Mode.class)
    void itIsNotRemovedEvenByForceAndItsPinsDoNotGoToAFollower(SimulatedCluster.Mode mode) {
        try (SimulatedCluster cluster = new SimulatedCluster(mode, 1)) {
            cluster.start(1).settle();
            SimulatedPeer member = cluster.peer(0);
            Pin pin = Pin.of(
                    TrackerFakes.cid(0), PinOptions.builder().replication(1, 1).build());
            member.operator().pin(pin);
            SimulatedPeer follower = cluster.addPeer();
            follower.follower = true;
            follower.start();
            cluster.settle();

            for (boolean force : List.of(false, true)) {
                assertThatThrownBy(() -> member.get(PeerRemoval.class)
                                .start(member.id, force)
                                .take(100))
                        .hasMessageContainingAll("peer0 was not removed", "only member");
            }
            assertThat(member.pin(pin.cid()).orElseThrow().allocations()).containsExactly(member.id);
        }
    }
}
