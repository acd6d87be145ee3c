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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.PeerImage;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;

/** A removed peer is still in {@code trusted_peers}, which is all that a member with a new datastore knows. */
class ListedRemovedPeerTest {
    private static final Cid CID = TrackerFakes.cid(1);

    @AutoClose
    private final SimulatedCluster cluster = new SimulatedCluster(SimulatedCluster.Mode.CRDT, 1);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void itsUnpinDoesNotReturnThroughAMemberWithANewDatastore(boolean recordsAreLate) {
        cluster.section("maintenance.trash").put("retention", "0s");
        cluster.start(3).settle();
        SimulatedPeer remover = cluster.peer(0);
        SimulatedPeer emptied = cluster.peer(1);
        SimulatedPeer removed = cluster.peer(2);
        remover.operator()
                .pin(Pin.of(CID, PinOptions.builder().replication(-1, -1).build()));
        cluster.settle();
        cluster.partition(removed.index);
        cluster.settle();
        remover.operator().removePeer(removed.id.toString());
        removed.operator().unpin(CID);
        cluster.settle();

        PeerImage.withNewStore(emptied).restore();
        cluster.partition(remover.index);
        cluster.recordLog.hold(emptied);
        emptied.start();
        cluster.run(recordsAreLate ? Duration.ofMinutes(1) : Duration.ofSeconds(1));
        cluster.recordLog.release();
        cluster.settle();
        cluster.partition();
        cluster.settle();

        assertThat(List.of(remover, emptied)).allMatch(member -> member.pin(CID).isPresent());
        assertThat(cluster.content.holders(CID)).contains(remover.index, emptied.index);
    }
}
