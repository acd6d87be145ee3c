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

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.placement.ReplicaController;
import org.pinion.spi.placement.ReplicaMover;
import org.pinion.spi.records.ClusterRecords;

/** One peer controls the moves, and hands over when it cannot make them. */
class ControllingPeerTest extends RepairFixture {
    private List<Integer> controllers() {
        return cluster.peers.stream()
                .filter(SimulatedPeer::isUp)
                .map(peer -> peer.get(ReplicaController.class).controllingPeer().orElseThrow())
                .map(id -> cluster.peer(id).index)
                .toList();
    }

    private void startWithPinsOnTheLastPeer() {
        section.put("grace.period", "0s");
        start(4);
        pins(3, 2, 3);
        cluster.settle();
        assertThat(controllers()).containsOnly(0);
    }

    @ParameterizedTest
    @CsvSource({"org.pinion.spi.placement.Placement,view", "org.pinion.spi.placement.ReplicaMover,move"})
    void anExceptionInTheControllerOrItsMovesIsAProblemAndAnotherPeerRepairs(Class<?> service, String method) {
        startWithPinsOnTheLastPeer();
        cluster.peer(0).override(service, method, arguments -> {
            throw new IllegalStateException("out of ink");
        });
        cluster.peer(3).kill();

        cluster.runUntil(Duration.ofMinutes(2), this::isHealed);

        assertThat(controllers()).containsOnly(1);
        assertThat(cluster.peer(0).problems()).contains("job-failing");
        assertThat(cluster.peer(1).operator().column("message", "JobList").get(0))
                .containsPattern("repair.control +peer0 +failing .*out of ink");
    }

    @Test
    void aFullPeerGivesUpControlUntilItHasSpace() {
        startWithPinsOnTheLastPeer();
        cluster.peer(0).diskFull = true;
        cluster.peer(3).kill();

        cluster.runUntil(MINUTE, () -> isHealedAt(cluster.peer(1)));
        assertThat(controllers()).containsOnly(1);

        cluster.peer(0).diskFull = false;
        cluster.settle();
        assertThat(controllers()).containsOnly(0);
    }

    @Test
    void aPeerWithRepinningOffOrADrainingOneComesLast() {
        cluster.repinning = false;
        start(1);
        cluster.repinning = true;
        start(2);
        cluster.run(Duration.ofSeconds(2));
        assertThat(controllers()).containsOnly(1);

        commands(0).leave("peer1", false, false).close();
        cluster.run(Duration.ofMillis(200));
        assertThat(controllers()).containsOnly(2);
    }

    @Test
    void aPeerThatTheOthersDoNotTrustLeavesControlToThem() {
        start(3);
        cluster.peers
                .subList(1, 3)
                .forEach(peer -> peer.trusts = List.of(cluster.peer(1).id, cluster.peer(2).id)::contains);
        // The simulated network does not authorize calls.
        cluster.peer(0).override(ReplicaMover.class, "failedCopies", peer -> {
            throw new ClusterException(ErrorCode.FORBIDDEN, peer[0] + " does not trust this peer");
        });
        cluster.run(Duration.ofMinutes(2));
        assertThat(controllers()).containsOnly(1);
    }

    @Test
    void aPeerThatWasRefusedOnlyUntilItsAdmissionTakesControlAgain() {
        startWithPinsOnTheLastPeer();
        AtomicBoolean isAdmitted = new AtomicBoolean();
        SimulatedPeer first = cluster.peer(0);
        ReplicaMover mover = first.get(ReplicaMover.class);
        first.override(ReplicaMover.class, "failedCopies", arguments -> {
            if (!isAdmitted.get()) {
                throw new ClusterException(ErrorCode.FORBIDDEN, arguments[0] + " does not trust this peer");
            }
            return mover.failedCopies((PeerId) arguments[0]);
        });
        cluster.runUntil(Duration.ofMinutes(2), () -> controllers().get(0) == 1);

        isAdmitted.set(true);
        cluster.peer(3).kill();

        cluster.runUntil(Duration.ofMinutes(2), this::isHealed);
        assertThat(controllers()).containsOnly(0);
    }

    @Test
    void anUnreadableStateMovesNothingAndDoesNotHideTheOthers() {
        start(4);
        Cid cid = pin(2, 2, 2, 3);
        ClusterRecords records = cluster.peer(0).get(ClusterRecords.class);
        SimulatedCluster.await(records.put("peer-states", cluster.peer(2).id.toString(), new byte[] {1}));
        SimulatedCluster.await(records.put("peer-states", "nobody", "draining 1".getBytes(StandardCharsets.UTF_8)));
        commands(1).leave("peer3", false, false).close();
        cluster.settle();
        assertThat(allocations(cid)).containsExactly(2, 0);
    }
}
