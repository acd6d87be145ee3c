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
package org.pinion.maintenance.repair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedCluster.Mode;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.query.PeerNames;

/** Without {@code --force}, a removal never takes the only copy of a pin along. */
class OnlyCopyTest {
    private static final Cid CID = TrackerFakes.cid(1);

    @AutoClose
    private SimulatedCluster cluster;

    private SimulatedPeer first;
    private SimulatedPeer last;

    private void start(Mode mode) {
        cluster = new SimulatedCluster(mode, 1).start(3);
        cluster.settle();
        first = cluster.peer(0);
        last = cluster.peer(2);
        cluster.content.withdrawn.add(CID);
        last.node.copies.add(CID);
    }

    private static Pin on(int copies, SimulatedPeer... holders) {
        return Pin.of(CID, PinOptions.builder().replication(copies, copies).build())
                .withAllocations(List.of(holders).stream().map(peer -> peer.id).toList());
    }

    private void assertRefused() {
        assertThatThrownBy(() -> first.operator().removePeer("peer2"))
                .hasMessageContainingAll("peer2 was not removed", "only copy of 1 pin", CID.toString(), "--force");
        assertThat(first.get(PeerNames.class).members()).contains(last.id);
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void aPeerThatIsSilentForAMomentStaysAndIsDrainedLater(Mode mode) {
        start(mode);
        first.write(on(1, last));
        cluster.settle();

        last.ignoresCalls = true;
        assertRefused();
        last.ignoresCalls = false;

        assertThat(first.operator().removePeer("peer2").done()).isTrue();
        assertThat(cluster.content.holders(CID)).containsAnyOf(0, 1);
    }

    @ParameterizedTest
    @CsvSource({"CRDT,-1", "RAFT,-1", "CRDT,2"})
    void aDeadPeerWhoseCopyTheOthersLackIsRemovedOnlyByForce(Mode mode, int copies) {
        start(mode);
        first.node.failure = "unplugged";
        cluster.peer(1).node.failure = "unplugged";
        first.write(copies < 0 ? on(copies) : on(copies, first, last));
        cluster.settle();
        last.kill();
        cluster.settle();

        assertRefused();

        assertThat(first.operator().forceRemoval("peer2").done()).isTrue();
    }

    @Test
    void aCopyThatThePeerOnlyRetainsCounts() {
        start(Mode.CRDT);
        first.write(on(1, last));
        cluster.run(Duration.ofMinutes(1));
        last.kill();
        first.write(on(1, first));
        cluster.settle();

        assertRefused();
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void aDeadPeerWhosePinsHaveAnotherCopyIsRemovedAtOnce(Mode mode) {
        start(mode);
        first.write(on(2, cluster.peer(1), last));
        Cid nowhere = TrackerFakes.cid(2);
        cluster.content.withdrawn.add(nowhere);
        first.write(Pin.of(nowhere, on(1).options()).withAllocations(List.of(first.id)));
        cluster.settle();
        last.kill();
        cluster.settle();
        Instant began = cluster.now();

        assertThat(first.operator().removePeer("peer2").done()).isTrue();

        assertThat(cluster.now()).isBefore(began.plusSeconds(10));
    }

    @Test
    void aPinThatAnotherMemberHasJustAllocatedIsNotOverlooked() {
        start(Mode.CRDT);
        cluster.pinLog.hold();
        cluster.peer(1).write(on(1, last));
        last.ignoresCalls = true;

        assertThatThrownBy(() -> first.operator().removePeer("peer2")).hasMessageContaining("still behind");
        cluster.pinLog.release();
        assertRefused();
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void anAddWhoseOnlyHolderHasBeenDrainedMeanwhileFails(Mode mode) {
        start(mode);
        first.operator().lines("PeerDrain", "peer=peer2");
        cluster.settle();
        assertThatThrownBy(() -> first.operator().pin(on(1, last))).hasMessageContainingAll("peer2", "add it again");

        first.operator().removePeer("peer2");
        last.kill();
        cluster.run(Duration.ofMinutes(1));
        assertThatThrownBy(() -> first.operator().pin(on(1, last))).hasMessageContaining("add it again");
    }
}
