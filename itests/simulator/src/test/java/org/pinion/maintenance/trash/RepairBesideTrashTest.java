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

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.capacity.ReclaimableContent;
import org.pinion.toolkit.internal.TrashProtocol;
import org.pinion.toolkit.query.Queries;

/** A peer that its trash has filled refuses new pins, and takes the copy that a lost holder had. */
class RepairBesideTrashTest {
    @AutoClose
    private final SimulatedCluster cluster = new SimulatedCluster(SimulatedCluster.Mode.CRDT, 1);

    private static Pin on(Cid cid, int copies, SimulatedPeer... holders) {
        return Pin.of(
                cid,
                PinOptions.builder()
                        .replication(copies, copies)
                        .userAllocations(
                                List.of(holders).stream().map(peer -> peer.id).toList())
                        .build());
    }

    @Test
    void anEntryHasItsSizeWheneverTheSizesFollowTheUnpin() {
        cluster.section("maintenance.trash").put("retention", "24h");
        cluster.start(1).settle();
        SimulatedPeer a = cluster.peer(0);
        int pins = 30;
        for (int i = 0; i < pins; i++) {
            cluster.content.sizes.put(cid(i), 1000L);
            a.operator().pin(on(cid(i), 1));
        }
        cluster.run(Duration.ofMinutes(1));

        // An unpin comes at every moment of the delay after which the sizes follow another change.
        for (int i = 0; i < pins; i++) {
            a.operator().pin(on(cid(100 + i), 1));
            cluster.run(Duration.ofMillis(10L * i));
            a.operator().unpin(cid(i));
            cluster.run(Duration.ofSeconds(10));
        }

        assertThat(a.get(ReclaimableContent.class).advice()).contains("30 pins with 30");
    }

    @Test
    void onlyTheRepairDisplacesTheTrashAndThatIsAProblem() {
        cluster.section("maintenance.trash").put("retention", "24h");
        cluster.section("maintenance.sizes").put("high.water.percent", 90);
        cluster.section("maintenance.repair").put("grace.period", "10m");
        cluster.start(3).settle();
        SimulatedPeer a = cluster.peer(0);
        SimulatedPeer lost = cluster.peer(1);
        SimulatedPeer full = cluster.peer(2);
        Cid live = cid(1);
        Cid trashed = cid(2);
        full.node.capacityBytes = 100_000;
        cluster.content.sizes.put(trashed, 95_000L);
        a.operator().pin(on(live, 2, a, lost));
        a.operator().pin(on(trashed, 1, full));
        cluster.run(Duration.ofMinutes(1));
        a.operator().unpin(trashed);
        // The embedded node's part, which AutomaticGcTest covers.
        new Queries(full.process().parts).answer(TrashProtocol.GIVE_WAY, (caller, request) -> {
            long lacking = full.node.usedBytes() + request.freeBytes() - full.node.capacityBytes;
            return new TrashProtocol.Freed(
                    lacking <= 0 || full.get(ReclaimableContent.class).release(lacking));
        });
        cluster.run(Duration.ofMinutes(1));

        assertThatThrownBy(() -> a.operator().pin(on(cid(3), 3)))
                .hasMessageContainingAll("the trash holds 1 pin with 95", "trash empty");
        lost.kill();
        cluster.run(Duration.ofMinutes(5));
        assertThat(full.node.copies).as("within the grace period").containsExactly(trashed);

        cluster.runUntil(Duration.ofMinutes(20), () -> full.node.copies.contains(live));
        assertThat(full.problems()).contains("trash-displaced");
    }
}
