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

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.spi.cluster.PeerRemoval;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.records.ClusterRecords;

/** Under CRDT a removal needs so many members that the removed peer can reach no majority afterwards. */
class RemovalQuorumTest {
    @AutoClose
    private final SimulatedCluster cluster = new SimulatedCluster(SimulatedCluster.Mode.CRDT, 1);

    /** The last peer is to be removed. It is stopped, like all but the first {@code running}. */
    private SimulatedPeer start(int members, int running) {
        cluster.joining = true;
        cluster.start(members).settle();
        cluster.peers.stream().skip(running).forEach(SimulatedPeer::kill);
        return cluster.peer(members - 1);
    }

    private static boolean trusts(SimulatedPeer member, SimulatedPeer other) {
        return member.get(TrustPolicy.class).isTrusted(other.id);
    }

    @ParameterizedTest
    @CsvSource({"2,1", "3,2", "4,2", "5,3"})
    void halfOfTheMembersSufficeAndKnowOfTheRemovalWhenItIsReported(int members, int running) {
        SimulatedPeer leaving = start(members, running);

        PeerRemoval.Progress last = cluster.peer(0).operator().removePeer(leaving.id.toString());

        assertThat(last.done()).isTrue();
        assertThat(last.notice()).doesNotContain("stands");
        assertThat(cluster.peers.subList(0, running)).noneMatch(member -> trusts(member, leaving));
    }

    @ParameterizedTest
    @CsvSource({"3,1", "4,1", "5,2"})
    void fewerAreRefusedAndToldWhichMembersToStart(int members, int running) {
        SimulatedPeer leaving = start(members, running);

        assertThatThrownBy(() -> cluster.peer(0).operator().removePeer(leaving.id.toString()))
                .hasMessageContainingAll("was not removed", "peer" + running, "--force");
        assertThat(trusts(cluster.peer(0), leaving)).isTrue();
    }

    @Test
    void theLeavingPeerDoesNotCountEvenIfItAsksItself() {
        SimulatedPeer leaving = start(3, 3);
        cluster.peer(1).kill();
        cluster.settle();

        for (SimulatedPeer at : List.of(cluster.peer(0), leaving)) {
            assertThatThrownBy(() -> at.operator().removePeer(leaving.id.toString()))
                    .hasMessageContaining("Start peer1,");
        }
    }

    @Test
    void aForcedRemovalGoesOnAndSaysWhatItGivesUp() {
        SimulatedPeer leaving = start(3, 1);

        PeerRemoval.Progress last = cluster.peer(0).operator().forceRemoval(leaving.id.toString());

        assertThat(last.done()).isTrue();
        assertThat(last.notice()).contains("until peer1 can hear of it", "stands");
        assertThat(trusts(cluster.peer(0), leaving)).isFalse();
    }

    @Test
    void aRemovalThatTooFewMembersConfirmFailsUntilItIsRepeated() {
        SimulatedPeer leaving = start(3, 2);
        cluster.recordLog.hold(cluster.peer(1));

        assertThatThrownBy(() -> cluster.peer(0).operator().removePeer(leaving.id.toString()))
                .hasMessageContainingAll("is removed at this peer", "peer1", "Run the removal again");

        cluster.recordLog.release();
        assertThat(cluster.peer(0).operator().removePeer(leaving.id.toString()).done())
                .isTrue();
    }

    @Test
    void theRemovingPeerFirstGetsTheRecordsOfTheOthers() {
        SimulatedPeer leaving = start(3, 3);
        SimulatedPeer remover = cluster.peer(0);
        cluster.recordLog.hold(remover);
        SimulatedCluster.await(cluster.peer(1).get(ClusterRecords.class).put("notes", "first", new byte[0]));
        cluster.settle();
        leaving.kill();
        var unused = remover.process().call(() -> {
            cluster.run(Duration.ofSeconds(3));
            cluster.recordLog.release();
            return true;
        });

        remover.operator().removePeer(leaving.id.toString());

        assertThat(remover.get(ClusterRecords.class).get("notes", "first")).isPresent();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aFullDiskDoesNotBlockARemoval(int full) {
        SimulatedPeer leaving = start(3, 2);
        cluster.peer(full).diskFull = true;
        SimulatedCluster.await(cluster.peer(1 - full).get(ClusterRecords.class).put("notes", "first", new byte[0]));

        assertThat(cluster.peer(0).operator().removePeer(leaving.id.toString()).done())
                .isTrue();
        assertThat(cluster.peers.subList(0, 2)).noneMatch(member -> trusts(member, leaving));
    }
}
