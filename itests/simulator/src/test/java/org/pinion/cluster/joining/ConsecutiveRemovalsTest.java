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

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;

/** Only the member that has received an unpin directly from a removed peer can undo it. */
class ConsecutiveRemovalsTest {
    private static final Cid CID = TrackerFakes.cid(1);

    @AutoClose
    private final SimulatedCluster cluster = new SimulatedCluster(SimulatedCluster.Mode.CRDT, 1);

    @Test
    void aMemberRestoresWhatARemovedPeerUnpinnedThroughItBeforeItIsRemovedItself() {
        cluster.joining = true;
        cluster.start(4).settle();
        SimulatedPeer remover = cluster.peer(0);
        SimulatedPeer unaware = cluster.peer(1);
        SimulatedPeer relay = cluster.peer(2);
        SimulatedPeer removed = cluster.peer(3);
        remover.operator()
                .pin(Pin.of(CID, PinOptions.builder().replication(-1, -1).build()));
        cluster.settle();
        List.of(unaware, relay, removed).forEach(SimulatedPeer::kill);
        cluster.settle();
        remover.operator().forceRemoval(removed.id.toString());
        remover.kill();

        List.of(relay, removed).forEach(SimulatedPeer::start);
        cluster.settle();
        removed.operator().unpin(CID);
        cluster.runUntil(Duration.ofMinutes(1), () -> relay.pin(CID).isEmpty());
        removed.kill();
        unaware.start();
        cluster.runUntil(Duration.ofMinutes(1), () -> unaware.pin(CID).isEmpty());

        // The relay hears of the first removal only after its own removal has begun.
        cluster.recordLog.hold(relay);
        remover.start();
        cluster.settle();
        cluster.recordLog.release();
        remover.operator().removePeer(relay.id.toString());
        relay.kill();
        cluster.settle();

        assertThat(List.of(remover, unaware))
                .allMatch(member -> member.pin(CID).isPresent() && member.node.copies.contains(CID));
    }
}
