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
import static org.pinion.itests.simulator.SimulatedCluster.await;

import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.consensus.Membership;

class RepeatedRemovalTest {
    @AutoClose
    private final SimulatedCluster cluster = new SimulatedCluster(SimulatedCluster.Mode.RAFT, 1);

    @Test
    void aRemovalThatFailedAfterTheChangeOfMembersIsCompletedWhileThePeerStillRuns() {
        cluster.repinning = false;
        cluster.start(3);
        SimulatedPeer member = cluster.peer(0);
        SimulatedPeer leaving = cluster.peer(2);
        Pin pin = Pin.of(
                TrackerFakes.cid(0), PinOptions.builder().replication(1, 1).build());
        member.write(pin.withAllocations(List.of(leaving.id)));
        cluster.settle();
        await(member.get(Membership.class).removePeer(leaving.id));
        cluster.settle();

        assertThat(member.operator().removePeer(leaving.id.toString()).done()).isTrue();

        assertThat(member.pin(pin.cid()).orElseThrow().allocations()).hasSize(1).doesNotContain(leaving.id);
    }
}
