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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.cluster.PeerRemoval;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.placement.PeerEvacuation;
import org.pinion.spi.placement.Placement;
import org.pinion.spi.placement.ReplicaController;

/** A peer is reported as safe to remove exactly when no pin depends on it. */
class DrainTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final SimulatedCluster cluster = new SimulatedCluster();

    private void drain(int index) {
        cluster.anyPeer().commands().leave("peer" + index, false, false).close();
    }

    private Map<?, ?> state(int index) {
        return cluster.anyPeer().commands().peers().stream()
                .filter(row -> ("peer" + index).equals(row.get("name")))
                .findFirst()
                .orElseThrow();
    }

    private boolean isSafe(int index) {
        return Boolean.TRUE.equals(state(index).get("safe_to_remove"));
    }

    /** Runs the drain of {@code peers rm} at one peer for another. */
    private PeerRemoval.Progress remove(int at, int index, Runnable catchUp) {
        PeerEvacuation evacuation =
                cluster.peer(at).process().all(PeerEvacuation.class).get(0);
        try (PeerEvacuation.Job job = evacuation.drain(cluster.peer(index).id, catchUp)) {
            long limit = cluster.steps + Duration.ofMinutes(5).dividedBy(SimulatedCluster.STEP);
            while (!job.isDone()) {
                assertThat(cluster.steps).isLessThan(limit);
                cluster.run(job.advance());
            }
            return job.progress();
        }
    }

    private void assertRemovalIsRefused(Cid example) {
        cluster.run(Duration.ofSeconds(10));
        assertThatThrownBy(() -> remove(1, 2, () -> {}))
                .hasMessageContainingAll("was not removed: 1 pin would", example.toString(), "--force");
        cluster.run(Duration.ofSeconds(1));
        assertThat(state(2).get("state")).isEqualTo("active");
    }

    @Test
    void aDrainShowsItsProgressKeepsAllCopiesAndSurvivesRestarts() {
        cluster.repairOn = false;
        cluster.section.put("max.moves", 2);
        cluster.start(3);
        cluster.peer(2).reference = true;
        cluster.peer(2).start();
        IntStream.range(0, 60).forEach(i -> cluster.demand(cluster.pin(1, 2, 1, 2), 2));
        cluster.run(Duration.ofSeconds(10));
        drain(2);
        cluster.run(Duration.ofSeconds(4));
        assertThat((String) state(2).get("message"))
                .matches("\\d+ of 60 pins left \\(.* kB of 60.0 kB\\), about \\d+s");
        cluster.peer(0).start();
        cluster.peer(1).start();
        cluster.run(Duration.ofSeconds(8));
        assertThat(state(2).get("pins_total")).isEqualTo(60L);
        assertThat(isSafe(2)).isFalse();
        List<Object> messages = new ArrayList<>();
        try (Cursor<Map<?, ?>> reports = cluster.peer(1).commands().leave("peer2", false, true)) {
            for (Map<?, ?> report = reports.next(); report != null; report = reports.next()) {
                messages.add(report.get("message"));
            }
        }
        assertThat(messages).hasSizeGreaterThan(1).endsWith("safe to remove");
        assertThat(cluster.peer(2).copies).isEmpty();
    }

    @Test
    void aDrainingPeerGetsNoNewPinsAndWhatOthersAllocateThereMovesAgain() {
        cluster.start(3);
        drain(2);
        cluster.runUntil(MINUTE, () -> isSafe(2));
        assertThat(cluster.peer(1).process().all(Placement.class).get(0).view().refusal(cluster.peer(2).id, 0))
                .contains("is draining");
        Cid late = cluster.pin(1, 1, 2);
        assertThat(isSafe(2)).isFalse();
        cluster.runUntil(MINUTE, () -> isSafe(2));
        assertThat(cluster.allocations(late)).containsExactly(0);
    }

    @Test
    void resumeCancelsADrain() {
        cluster.section.put("max.moves", 1);
        cluster.start(3).pins(20, 2);
        drain(2);
        cluster.run(Duration.ofSeconds(2));
        cluster.peer(1).commands().resume("peer2");
        cluster.run(MINUTE);
        assertThat(cluster.isHealed()).isTrue();
        assertThat(cluster.peer(2).copies).hasSizeBetween(10, 19);
        assertThat(cluster.peer(1).records).isEmpty();
    }

    @Test
    void twoPeersDrainAtOnceAlthoughTheyHaveTheOnlyCopies() {
        cluster.start(4).pins(10, 0, 1);
        drain(0);
        drain(1);
        cluster.runUntil(MINUTE, () -> isSafe(0) && isSafe(1));
        assertThat(cluster.peer(2).copies).hasSize(10);
        assertThat(cluster.peer(3).copies).hasSize(10);
    }

    @Test
    void withoutRoomTheDrainIsBlockedAndGoesOnWhenThereIsSome() {
        cluster.start(3);
        cluster.peer(0).freeSpace = 0;
        cluster.peer(1).freeSpace = 0;
        Cid cid = cluster.pin(1, 1, 2);
        assertRemovalIsRefused(cid);
        drain(2);
        cluster.run(MINUTE);
        assertThat((String) state(2).get("message")).contains("1 pin cannot be moved", cid.toString());
        assertThat(cluster.peer(2).problems()).contains("drain-blocked");
        cluster.peer(1).freeSpace = 1_000_000;
        cluster.runUntil(MINUTE, () -> isSafe(2));
        assertThat(cluster.peer(1).allocations(cid)).containsExactly(1);
    }

    @Test
    void aPeerOnWhichAPinHasFailedGetsItAgainIfNoOtherPeerCan() {
        cluster.start(3);
        cluster.peer(0).failure = "context deadline exceeded";
        cluster.peer(0).freeSpace *= 2;
        Cid cid = cluster.pin(1, 1, 2);
        cluster.run(Duration.ofSeconds(10));
        drain(2);
        cluster.runUntil(MINUTE, () -> isSafe(2));
        cluster.run(Duration.ofSeconds(2));
        assertThat(cluster.peer(1).allocations(cid)).containsExactly(1);

        cluster.peer(0).failure = "";
        drain(1);

        cluster.runUntil(MINUTE, () -> isSafe(1));
        cluster.run(Duration.ofSeconds(2));
        assertThat(cluster.peer(1).allocations(cid)).containsExactly(0);
    }

    @Test
    void aDrainWaitsOutAPartitionThatCutsThePeerOff() {
        cluster.start(3).pins(30, 2);
        drain(2);
        cluster.run(Duration.ofMillis(800));
        cluster.partition(2);
        cluster.run(Duration.ofMinutes(3));
        assertThat(isSafe(2)).isFalse();
        cluster.partition();
        cluster.runUntil(Duration.ofMinutes(3), () -> isSafe(2));
        assertThat(cluster.isHealed()).isTrue();
    }

    @Test
    void aPinThatIsAllocatedEverywhereNeedsACopyOnAPeerThatStays() {
        cluster.start(3);
        cluster.peer(0).failure = "input/output error";
        Cid cid = cluster.pin(-1, -1, 1, 2);
        drain(2);
        cluster.runUntil(MINUTE, () -> isSafe(2));
        drain(1);
        cluster.run(MINUTE);
        assertThat(isSafe(1) || isSafe(2)).isFalse();
        cluster.peer(0).failure = "";
        cluster.runUntil(MINUTE, () -> isSafe(1) && isSafe(2));
        assertThat(cluster.peer(0).copies).contains(cid);
    }

    @Test
    void removalFailsWhenNoTargetCanPin() {
        cluster.start(3);
        cluster.peer(0).failure = "input/output error";
        cluster.peer(1).failure = "input/output error";
        Cid cid = cluster.pin(1, 1, 2);
        assertRemovalIsRefused(cid);
        assertThat(cluster.allocations(cid)).contains(2);
    }

    @Test
    void removalWaitsForACopyThatThePeerOnlyRetains() {
        cluster.repairOn = false;
        cluster.start(3);
        cluster.peer(0).failure = "input/output error";
        Cid cid = cluster.pin(1, 1, 2);
        cluster.peer(0)
                .write(
                        cid,
                        Objects.requireNonNull(cluster.peer(0).pins.get(cid))
                                .withAllocations(List.of(cluster.peer(0).id)));
        assertRemovalIsRefused(cid);
    }

    @Test
    void removalWaitsForASlowTargetAndSeesAPinThatArrivesDuringItsLastPass() {
        cluster.start(3).pins(1, 2);
        cluster.peer(0).fetchSteps = 600;
        cluster.run(Duration.ofSeconds(1));
        List<Cid> late = new ArrayList<>();
        remove(0, 2, () -> {
            if (late.isEmpty()) {
                late.add(cluster.pin(1, 1, 2));
            }
        });
        assertThat(cluster.peer(0).copies).hasSize(2);
    }

    @Test
    void removalWaitsForAPinThatThePeerIsStillPinningUntilThatFails() {
        cluster.start(3);
        cluster.peer(2).fetchSteps = 600;
        Cid cid = cluster.pinWithoutContent(1, 1, 2);
        cluster.run(Duration.ofSeconds(1));
        long began = cluster.steps;
        assertThat(remove(1, 2, () -> {}).underReplicated()).isEqualTo(1);
        assertThat(cluster.steps - began).isGreaterThan(500);
        assertThat(cluster.allocations(cid)).containsExactly(0);
    }

    @Test
    void aRemovedPeerIsActiveIfItJoinsAgain() {
        cluster.start(3).pins(3, 2);
        cluster.run(Duration.ofSeconds(1));
        assertThat(remove(1, 2, () -> {})).isEqualTo(new PeerRemoval.Progress(3, 0, 0, false));
        assertThat(cluster.peer(1).records).doesNotContainKey("peer-states " + cluster.peer(2).id);
        drain(2);
        cluster.run(Duration.ofSeconds(1));
        remove(1, 2, () -> {});
        cluster.run(MINUTE);
        assertThat(isSafe(2)).isTrue();
        cluster.peer(2).kill();
        cluster.run(MINUTE);
        assertThat(wasRemoved(0, 2)).isTrue();
        assertThat(wasRemoved(1, 2)).isTrue();
        cluster.peer(2).start();
        cluster.run(MINUTE);
        assertThat(state(2).get("state")).isEqualTo("active");
        assertThat(wasRemoved(1, 2)).isFalse();
    }

    private boolean wasRemoved(int asked, int peer) {
        return cluster.peer(asked).process().all(ReplicaController.class).get(0).wasRemoved(cluster.peer(peer).id);
    }

    @Test
    void withoutRecordsRemovalWorksAndDrainSaysWhatItNeeds() {
        cluster.hasRecords = false;
        cluster.start(4).pins(10, 0, 2);
        cluster.run(Duration.ofSeconds(1));
        assertThatThrownBy(() -> drain(2)).hasMessageContaining("needs cluster records");
        assertThat(remove(3, 2, () -> {}).moved()).isEqualTo(10);
        cluster.run(Duration.ofSeconds(2));
        assertThat(cluster.isHealed()).isTrue();
        assertThat(cluster.peer(2).copies).isEmpty();
    }
}
