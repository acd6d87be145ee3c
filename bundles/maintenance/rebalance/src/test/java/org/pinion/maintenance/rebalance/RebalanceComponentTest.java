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
package org.pinion.maintenance.rebalance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.health.Problem;
import org.pinion.spi.placement.Move;
import org.pinion.spi.placement.ReplicaController;

class RebalanceComponentTest {
    private static final long MB = 1_000_000;
    private static final String DONE = "Rebalance done: 50 moves, 50.0 MB (every peer is within 5% of its share)";

    private final RebalanceRig rig = new RebalanceRig();
    private final SimulatedCluster cluster = rig.cluster;
    private final PeerId first = rig.first;
    private final PeerId second = rig.second;

    @BeforeEach
    void startTwoPeersOfWhichOneIsEmpty() {
        cluster.addPins(100, MB, first);
        rig.start(first, Map.of());
        rig.start(second, Map.of());
    }

    private void request() throws Exception {
        rig.call(second, "StartRebalance");
    }

    private List<String> problems() {
        return rig.components.get(first).problems().stream().map(Problem::code).toList();
    }

    @Test
    void nothingIsReadUntilARebalanceIsRequested() throws Exception {
        rig.advance(Duration.ofDays(2));

        assertThat(cluster.listings).isZero();
        assertThat(rig.status(second)).isEqualTo("No rebalance has been requested.");
    }

    @Test
    void aPlanShowsFillAndMovesAndMovesNothing() throws Exception {
        Map<?, ?> plan = (Map<?, ?>) ((List<?>) rig.call(second, "StartRebalance", "plan")).get(0);
        rig.work(move -> true);

        assertThat((String) plan.get("message"))
                .contains(
                        "peer0  10.0 GB     1.0% (100.0 MB)    0.5% (50.0 MB)", "LARGEST MOVES", "1.0 MB  peer0  peer1")
                .endsWith("50 moves, 50.0 MB. Afterwards every peer is within 5% of its share.");
        assertThat(rig.made).isEmpty();
    }

    @Test
    void aRequestAtAnyPeerIsCarriedOutAndASecondOneMovesNothing() throws Exception {
        request();
        rig.take(3);
        rig.finish(move -> true);
        assertThat(rig.status(second)).isEqualTo("Rebalance running: 3 of 50 moves, 3.0 MB of 50.0 MB");
        rig.work(move -> true);
        assertThat(rig.status(second)).isEqualTo(DONE);

        request();
        rig.work(move -> true);
        assertThat(rig.status(first)).startsWith("Rebalance done: 0 moves");
        assertThat(rig.made).hasSize(50);
    }

    @Test
    void moreMovesThanOneBatchAreAllMade() throws Exception {
        cluster.addPins(2900, MB, first);
        request();
        for (int i = 0; i < 3; i++) {
            rig.take(1000);
            rig.finish(move -> true);
        }

        assertThat(rig.status(second)).startsWith("Rebalance done: 1500 moves");
    }

    @Test
    void twoCopiesOfOnePinAreNeverInFlightTogether() throws Exception {
        cluster.pins.clear();
        cluster.addPins(30, MB, first, second);
        for (int i = 0; i < 4; i++) {
            cluster.addPeer(10_000 * MB);
        }
        request();
        rig.take(100);
        assertThat(rig.inFlight).hasSize(30).extracting(Move::cid).doesNotHaveDuplicates();
        rig.work(move -> true);
        assertThat(rig.status(second)).startsWith("Rebalance done: 40 moves");
    }

    @Test
    void anotherControllingPeerFinishesTheRebalance() throws Exception {
        request();
        rig.take(10);
        rig.finish(move -> true);
        rig.advance(Duration.ofSeconds(31));
        rig.stop(first);
        assertThat(rig.status(second)).contains("held: 10 of 50", "the controlling peer peer0 did not respond");

        rig.controlling = second;
        rig.work(move -> true);
        assertThat(rig.status(second)).isEqualTo(DONE);
        assertThat(rig.made).extracting(Move::cid).doesNotHaveDuplicates();
    }

    @Test
    void aRestartedPeerWaitsForTheOthersInsteadOfReportingSuccess() throws Exception {
        request();
        rig.stop(first);
        cluster.offline.add(second);
        rig.start(first, Map.of());
        rig.work(move -> true);
        assertThat(rig.status(first)).contains("held", "the metrics of peer1");

        cluster.offline.clear();
        rig.work(move -> true);
        assertThat(rig.status(first)).isEqualTo(DONE);
    }

    @Test
    void aPeerThatStaysOfflineIsLeftOutAndNamed() throws Exception {
        PeerId lost = cluster.addPeer(10_000 * MB);
        request();
        cluster.offline.add(lost);
        rig.advance(Duration.ofMinutes(11));
        rig.work(move -> true);

        assertThat(rig.status(first)).contains("done: 50 moves", "peer2 is left out because it is offline");
    }

    @Test
    void movesThatAReplacedControllerNeverReportsArePlannedAgain() throws Exception {
        request();
        rig.take(5);
        rig.inFlight.clear();
        rig.work(move -> true);
        rig.work(move -> true);

        assertThat(rig.status(second)).isEqualTo(DONE);
    }

    @Test
    void aHoldIsShownWithItsReasonAndBecomesAProblemAfterADay() throws Exception {
        rig.hold = Optional.of("paused");
        request();
        rig.advance(Duration.ofMinutes(1));
        assertThat(rig.status(second)).isEqualTo("Rebalance held (the replica controller takes no moves: paused)");
        assertThat(problems()).isEmpty();
        rig.executors.get(first).setClock(Duration.ofHours(25));
        assertThat(problems()).containsExactly("rebalance-held");

        rig.hold = Optional.empty();
        rig.work(move -> true);
        assertThat(rig.status(second)).isEqualTo(DONE);
    }

    @Test
    void noMoveBeginsAfterAStopAndAWaitFails() throws Exception {
        request();
        rig.take(4);
        rig.finish(move -> true);
        rig.call(second, "StopRebalance");
        rig.work(move -> true);

        assertThat(rig.made).hasSize(4);
        try (Cursor<?> wait = (Cursor<?>) rig.call(second, "WaitForRebalance")) {
            assertThatThrownBy(wait::next).hasMessage("Rebalance stopped: 4 of 50 moves, 4.0 MB of 50.0 MB");
        }
    }

    @Test
    void aWaitEndsWithTheResult() throws Exception {
        try (Cursor<?> wait = (Cursor<?>) rig.call(second, "StartRebalance", "wait")) {
            assertThat(((Map<?, ?>) wait.next()).get("state")).isEqualTo("running");
            rig.work(move -> true);
            assertThat(((Map<?, ?>) wait.next()).get("message")).isEqualTo(DONE);
            assertThat(wait.next()).isNull();
        }
    }

    @Test
    void aTargetThatKeepsFailingIsGivenUpAndTheRebalanceEndsIncomplete() throws Exception {
        PeerId broken = cluster.addPeer(10_000 * MB);
        request();
        rig.work(move -> !move.target().equals(broken));

        assertThat(cluster.allocated(second)).isEqualTo(50 * MB);
        assertThat(rig.status(second)).contains("incomplete", "peer2 received none of the copies");
        assertThat(problems()).containsExactly("rebalance-incomplete");
        rig.call(second, "StopRebalance");
        assertThat(problems()).isEmpty();
    }

    @Test
    void movesThatTheControllerGivesUpOnceAreTriedAgain() throws Exception {
        request();
        rig.take(40);
        rig.finish(move -> false);
        rig.work(move -> true);

        assertThat(rig.status(second)).startsWith("Rebalance done: 50 moves, 50.0 MB, 40 given up");
    }

    @Test
    void anotherPinTakesThePlaceOfOneThatCannotBeMoved() throws Exception {
        Set<Cid> stuck = Set.copyOf(cluster.pins.keySet().stream().limit(5).toList());
        request();
        rig.work(move -> !stuck.contains(move.cid()));

        assertThat(rig.status(second)).startsWith("Rebalance done: 50 moves, 50.0 MB, 10 given up");
    }

    @Test
    void aFullTargetOrUnknownSizesEndItIncomplete() throws Exception {
        cluster.garbage.put(second, 8990 * MB);
        request();
        rig.work(move -> true);
        assertThat(rig.status(second)).contains("incomplete: 10 moves", "peer1 has too little free space");

        cluster.sizes.clear();
        request();
        assertThat(rig.status(second)).contains("incomplete", "the size of 100 of 100 pins is not known yet");
    }

    @Test
    void aRequestNamesWhatItLacks() {
        rig.records.setUnavailable("peer2 is too old");
        assertThatThrownBy(this::request).hasMessage("a rebalance needs cluster records: peer2 is too old");
        rig.records.setUnavailable(null);
        rig.services.get(second).remove(ReplicaController.class);
        assertThatThrownBy(this::request).hasMessageContaining("needs the replica controller");
    }

    @Test
    void anAutomaticRebalanceStartsOnlyBeyondTheThresholdAndReadsNothingWhileNothingChanges() throws Exception {
        cluster.addPins(80, MB, second);
        rig.stop(first);
        rig.start(first, Map.of("automatic", true));
        rig.advance(Duration.ofMinutes(61));
        int listings = cluster.listings;
        rig.advance(Duration.ofHours(5));
        assertThat(cluster.listings).isPositive().isEqualTo(listings);
        assertThat(rig.status(second)).startsWith("No rebalance");

        cluster.addPins(80, MB, first);
        rig.advance(Duration.ofHours(1));
        rig.work(move -> true);
        assertThat(rig.status(second)).startsWith("Automatic rebalance done: 50 moves");
    }
}
