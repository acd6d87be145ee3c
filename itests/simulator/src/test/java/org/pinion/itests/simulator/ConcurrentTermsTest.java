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

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;

/** A user asks for two copies while the operator asks for one at another peer, and the operator's version wins the merge. */
class ConcurrentTermsTest {
    private static final Cid CID = TrackerFakes.cid(1);

    @AutoClose
    private final SimulatedCluster cluster = new SimulatedCluster(SimulatedCluster.Mode.CRDT, 1);

    @Test
    void aMoveKeepsItsSourceUntilThePinHasTheTermsOfBoth() {
        cluster.section("maintenance.trash").put("retention", "0s");
        cluster.start(3);
        SimulatedPeer source = cluster.peer(0);
        SimulatedPeer target = cluster.peer(2);
        source.write(withCopies(1).withAllocations(List.of(source.id)));
        cluster.settle();
        cluster.pinLog.hold();
        cluster.recordLog.hold();
        source.as(Caller.user("alice", Role.OWN, "")).pin(withCopies(2));
        // This write raises the priority of the next one.
        target.write(Pin.of(
                TrackerFakes.cid(2), PinOptions.builder().replication(-1, -1).build()));
        target.operator().pin(withCopies(1).withAllocations(List.of(target.id)));
        List<Integer> copiesLeft = new ArrayList<>();
        cluster.content.onDeletion =
                cid -> copiesLeft.add(cluster.content.holders(cid).size());

        cluster.pinLog.release();
        cluster.recordLog.release();
        cluster.runUntil(Duration.ofMinutes(1), () -> {
            Pin pin = target.pin(CID).orElseThrow();
            assertThat(pin.allocations()).hasSize(2);
            return pin.options().replicationMin() == 2;
        });
        cluster.settle();

        assertThat(copiesLeft).allMatch(copies -> copies >= 2);
        assertThat(cluster.content.holders(CID)).hasSize(2);
    }

    @Test
    void aHolderThatOnlyTheLosingVersionAllocatesKeepsItsCopy() {
        cluster.section("maintenance.trash").put("retention", "0s");
        cluster.start(2);
        SimulatedPeer first = cluster.peer(0);
        SimulatedPeer second = cluster.peer(1);
        cluster.pinLog.hold();
        cluster.recordLog.hold();
        first.as(Caller.user("alice", Role.OWN, "")).pin(withCopies(2));
        second.write(Pin.of(
                TrackerFakes.cid(2), PinOptions.builder().replication(-1, -1).build()));
        second.operator().pin(withCopies(1).withAllocations(List.of(second.id)));
        cluster.settle();
        List<Cid> deleted = new ArrayList<>();
        cluster.content.onDeletion = deleted::add;

        cluster.pinLog.release();
        cluster.recordLog.release();
        cluster.settle();

        assertThat(deleted).isEmpty();
        assertThat(cluster.content.holders(CID)).hasSize(2);
    }

    private static Pin withCopies(int copies) {
        return Pin.of(CID, PinOptions.builder().replication(copies, copies).build());
    }
}
