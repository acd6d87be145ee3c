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
package org.pinion.maintenance.trash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;

import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;

/** An erasure succeeds only if no peer keeps the content. */
class TrashErasureTest {
    private static final Cid X = cid(1);

    @AutoClose
    private final SimulatedCluster cluster = new SimulatedCluster(SimulatedCluster.Mode.CRDT, 1);

    private SimulatedPeer a;
    private SimulatedPeer b;

    @BeforeEach
    void pinOnB() {
        cluster.section("maintenance.trash").put("retention", "1h");
        cluster.start(3).settle();
        a = cluster.peer(0);
        b = cluster.peer(1);
        a.operator()
                .pin(Pin.of(
                        X,
                        PinOptions.builder()
                                .replication(1, 1)
                                .userAllocations(List.of(b.id))
                                .build()));
        cluster.settle();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void itWaitsForAPeerThatTheUnpinHasNotReached(boolean isNamed) {
        a.operator().unpin(X);
        assertThat(b.pin(X)).isPresent();

        a.operator().lines("TrashEmpty", isNamed ? new String[] {"pin=" + X} : new String[0]);

        assertThat(cluster.content.holders(X)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theWholeTrashIsEmptiedOnFullDisks(boolean unpinnedBefore) {
        cluster.peers.forEach(peer -> peer.diskFull = !unpinnedBefore);
        a.operator().unpin(X);
        cluster.settle();
        cluster.peers.forEach(peer -> peer.diskFull = true);

        a.operator().lines("TrashEmpty");

        assertThat(cluster.content.holders(X)).isEmpty();
    }

    @Test
    void itFailsForAsLongAsANodeHasAPinOfItsOwn() {
        SimulatedPeer c = cluster.peer(2);
        a.operator().unpin(X);
        cluster.settle();
        c.node.pins.put(X, IpfsPinStatus.DIRECT);

        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> a.operator().lines("TrashEmpty", "pin=" + X))
                    .hasMessageContaining(c + " keeps " + X + ": its IPFS node still has the pin");
        }

        c.node.pins.remove(X);
        a.operator().lines("TrashEmpty", "pin=" + X);
    }
}
