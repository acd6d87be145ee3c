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
package org.pinion.itests.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;
import static org.pinion.itests.testkit.fakes.TrackerFakes.everywhere;

import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.spi.capacity.PinSizes;

/** The datastore writes and fsyncs of a pin until it is pinned and measured, at a peer whose optional features are installed and unused. */
class PinCostTest {
    @AutoClose
    private final SimulatedCluster cluster = new SimulatedCluster(SimulatedCluster.Mode.CRDT, 1).start(1);

    private final SimulatedPeer peer = cluster.peer(0);
    private int sent;

    @BeforeEach
    void settle() {
        peer.node.fetchTime = Duration.ofMillis(1);
        pin(1);
        peer.diskWrites = 0;
        peer.fsyncs = 0;
    }

    /** One client sends a pin every millisecond. */
    private void pin(int count) {
        for (int i = 0; i < count; i++) {
            cluster.content.sizes.put(cid(sent), 100L);
            peer.node.copies.add(cid(sent));
            peer.operator().pin(everywhere(sent++));
            cluster.run(Duration.ofMillis(1));
        }
        cluster.run(Duration.ofSeconds(10));
        assertThat(peer.node.pins).hasSize(sent);
        assertThat(SimulatedCluster.drain(peer.get(PinSizes.class).list())).hasSize(sent);
    }

    @Test
    void aLonePinTakesOneFsyncAndOneWriteEachForPinSetTrackerAndSize() {
        pin(1);

        assertThat(peer.fsyncs).isOne();
        assertThat(peer.diskWrites).isLessThanOrEqualTo(3);
    }

    @Test
    void inABurstTheRowsOfTrackerAndSizesShareTheirWrites() {
        pin(500);

        assertThat(peer.fsyncs).isEqualTo(500);
        assertThat(peer.diskWrites).isLessThanOrEqualTo(650);
    }
}
