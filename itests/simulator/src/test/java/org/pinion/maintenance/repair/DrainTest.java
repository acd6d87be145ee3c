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
import static org.pinion.itests.simulator.SimulatedCluster.await;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.json.model.repair.PeerState;
import org.pinion.maintenance.repair.common.RepairParts;
import org.pinion.maintenance.repair.drain.DrainAudit;
import org.pinion.maintenance.repair.peers.ClusterSnapshot;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Metric;
import org.pinion.spi.cluster.PeerRemoval;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.consensus.internal.NamedCluster;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.spi.placement.PeerEvacuation;
import org.pinion.spi.placement.Placement;
import org.pinion.spi.query.PeerQueries;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.state.internal.PinGroups;

/** A peer is reported as safe to remove exactly when no pin depends on it. */
@Tag("slow")
class DrainTest extends RepairFixture {
    private void drain(int index) {
        commands(0).leave("peer" + index, false, false).close();
    }

    private PeerState state(int index) {
        return commands(0).peers().stream()
                .filter(row -> ("peer" + index).equals(row.name()))
                .findFirst()
                .orElseThrow();
    }

    private List<ClusterRecord> recordedStates() {
        return SimulatedCluster.drain(cluster.peer(1).get(ClusterRecords.class).scan("peer-states", ""));
    }

    private boolean isSafe(int index) {
        return state(index).safeToRemove();
    }

    /** Runs the drain of {@code peers rm} at one peer for another. */
    private PeerRemoval.Progress remove(int at, int index, Runnable catchUp) {
        PeerEvacuation evacuation = cluster.peer(at).get(PeerEvacuation.class);
        try (PeerEvacuation.Job job = evacuation.drain(cluster.peer(index).id, catchUp)) {
            Instant limit = cluster.in(Duration.ofMinutes(5));
            while (!job.isDone()) {
                assertThat(cluster.now()).isBefore(limit);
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
        assertThat(state(2).state()).isEqualTo("active");
    }

    @Test
    void aDrainShowsItsProgressKeepsAllCopiesAndSurvivesRestarts() {
        cluster.repinning = false;
        section.put("max.moves", 2);
        start(3);
        restartAsGoPeer(2);
        IntStream.range(0, 60).forEach(i -> floor.put(pin(1, 2, 1, 2), 2));
        cluster.run(Duration.ofSeconds(10));
        drain(2);
        cluster.run(Duration.ofSeconds(4));
        assertThat(state(2).message()).matches("\\d+ of 60 pins left \\(.* kB of 60.0 kB\\), about \\d+s");
        cluster.peer(0).start();
        cluster.peer(1).start();
        cluster.run(Duration.ofSeconds(8));
        assertThat(state(2).pinsTotal()).isEqualTo(60L);
        assertThat(isSafe(2)).isFalse();
        List<Object> messages = new ArrayList<>();
        try (Cursor<PeerState> reports = commands(1).leave("peer2", false, true)) {
            for (PeerState report = reports.next(); report != null; report = reports.next()) {
                messages.add(report.message());
            }
        }
        assertThat(messages).hasSizeGreaterThan(1).endsWith("safe to remove");
        assertThat(node(2).copies).isEmpty();
    }

    @Test
    void aDrainingPeerGetsNoNewPinsAndWhatOthersAllocateThereMovesAgain() {
        start(3);
        drain(2);
        cluster.runUntil(MINUTE, () -> isSafe(2));
        assertThat(cluster.peer(1).get(Placement.class).view().refusal(cluster.peer(2).id, 0))
                .contains("is draining");
        Cid late = pin(1, 1, 2);
        assertThat(isSafe(2)).isFalse();
        cluster.runUntil(MINUTE, () -> isSafe(2));
        assertThat(allocations(late)).containsExactly(0);
    }

    @Test
    void resumeCancelsADrain() {
        section.put("max.moves", 1);
        start(3);
        pins(20, 2);
        drain(2);
        cluster.run(Duration.ofSeconds(2));
        commands(1).resume("peer2");
        cluster.run(MINUTE);
        assertThat(isHealed()).isTrue();
        assertThat(node(2).copies).hasSizeBetween(10, 19);
        assertThat(recordedStates()).isEmpty();
    }

    @Test
    void twoPeersDrainAtOnceAlthoughTheyHaveTheOnlyCopies() {
        start(4);
        pins(10, 0, 1);
        drain(0);
        drain(1);
        cluster.runUntil(MINUTE, () -> isSafe(0) && isSafe(1));
        assertThat(node(2).copies).hasSize(10);
        assertThat(node(3).copies).hasSize(10);
    }

    @Test
    void withoutRoomTheDrainIsBlockedAndGoesOnWhenThereIsSome() {
        start(3);
        long expiry = Metric.unixNanos(cluster.in(Duration.ofHours(1)));
        for (SimulatedPeer full : cluster.peers.subList(0, 2)) {
            full.node.capacityBytes = 0;
            cluster.run(Duration.ofSeconds(1));
            // The disk informer publishes nothing now. A peer that is known to be full also gives up control.
            await(full.get(Monitor.class).publish(new Metric("freespace", full.id, "0", expiry, true, 0, false, 0)));
        }
        Cid cid = pin(1, 1, 2);
        assertRemovalIsRefused(cid);
        drain(2);
        cluster.run(MINUTE);
        assertThat(state(2).message()).contains("1 pin cannot be moved", cid.toString());
        assertThat(cluster.peer(2).problems()).contains("drain-blocked");
        node(1).capacityBytes = GB;
        cluster.runUntil(MINUTE, () -> isSafe(2));
        assertThat(allocations(cid)).containsExactly(1);
    }

    @Test
    void aPeerOnWhichAPinHasFailedGetsItAgainIfNoOtherPeerCan() {
        start(3);
        node(0).failure = "context deadline exceeded";
        node(0).capacityBytes *= 2;
        Cid cid = pin(1, 1, 2);
        cluster.run(Duration.ofSeconds(10));
        drain(2);
        cluster.runUntil(MINUTE, () -> isSafe(2));
        cluster.run(Duration.ofSeconds(2));
        assertThat(allocations(cid)).containsExactly(1);

        node(0).failure = "";
        drain(1);

        cluster.runUntil(MINUTE, () -> isSafe(1));
        cluster.run(Duration.ofSeconds(2));
        assertThat(allocations(cid)).containsExactly(0);
    }

    @Test
    void aDrainWaitsOutAPartitionThatCutsThePeerOff() {
        start(3);
        pins(30, 2);
        drain(2);
        cluster.run(Duration.ofMillis(800));
        cluster.partition(2);
        cluster.run(Duration.ofMinutes(3));
        assertThat(isSafe(2)).isFalse();
        cluster.partition();
        cluster.runUntil(Duration.ofMinutes(3), () -> isSafe(2));
        assertThat(isHealed()).isTrue();
    }

    @Test
    void aPinThatIsAllocatedEverywhereNeedsACopyOnAPeerThatStays() {
        start(3);
        node(0).failure = "input/output error";
        Cid cid = pin(-1, -1, 1, 2);
        drain(2);
        cluster.runUntil(MINUTE, () -> isSafe(2));
        drain(1);
        cluster.run(MINUTE);
        assertThat(isSafe(1) || isSafe(2)).isFalse();
        node(0).failure = "";
        cluster.runUntil(Duration.ofMinutes(2), () -> isSafe(1) && isSafe(2));
        assertThat(node(0).copies).contains(cid);
    }

    @Test
    void removalFailsWhenNoTargetCanPin() {
        start(3);
        node(0).failure = "input/output error";
        node(1).failure = "input/output error";
        Cid cid = pin(1, 1, 2);
        assertRemovalIsRefused(cid);
        assertThat(allocations(cid)).contains(2);
    }

    @Test
    void removalWaitsForACopyThatThePeerOnlyRetains() {
        cluster.repinning = false;
        start(3);
        node(0).failure = "input/output error";
        Cid cid = pin(1, 1, 2);
        SimulatedPeer target = cluster.peer(0);
        cluster.run(Duration.ofSeconds(1));
        target.write(target.pin(cid).orElseThrow().withAllocations(List.of(target.id)));
        assertRemovalIsRefused(cid);
    }

    @Test
    void removalWaitsForASlowTargetAndSeesAPinThatArrivesDuringItsLastPass() {
        start(3);
        pins(1, 2);
        node(0).fetchTime = MINUTE;
        cluster.run(Duration.ofSeconds(1));
        List<Cid> late = new ArrayList<>();
        remove(0, 2, () -> {
            if (late.isEmpty()) {
                late.add(pin(1, 1, 2));
            }
        });
        assertThat(node(0).copies).hasSize(2);
    }

    @Test
    void removalWaitsForAPinThatThePeerIsStillPinningUntilThatFails() {
        start(3);
        node(2).fetchTime = MINUTE;
        Cid cid = pinWithoutContent(1, 1, 2);
        cluster.run(Duration.ofSeconds(1));
        Instant began = cluster.now();
        assertThat(remove(1, 2, () -> {}).underReplicated()).isEqualTo(1);
        assertThat(cluster.now()).isAfter(began.plusSeconds(50));
        assertThat(allocations(cid)).containsExactly(0);
    }

    @Test
    void aRemovedPeerIsActiveIfItJoinsAgain() {
        start(3);
        pins(3, 2);
        cluster.run(Duration.ofSeconds(1));
        assertThat(remove(1, 2, () -> {})).isEqualTo(new PeerRemoval.Progress(3, 0, 0, false));
        assertThat(recordedStates()).isEmpty();
        // The next drain begins at a peer that still has the deleted state.
        cluster.recordLog.hold();
        cluster.run(Duration.ofSeconds(1));
        drain(2);
        cluster.recordLog.release();
        cluster.run(Duration.ofSeconds(1));
        remove(1, 2, () -> {});
        cluster.run(MINUTE);
        assertThat(isSafe(2)).isTrue();
        cluster.peer(2).kill();
        cluster.run(MINUTE);
        cluster.peer(2).start();
        cluster.run(MINUTE);
        assertThat(state(2).state()).isEqualTo("active");
    }

    @Test
    void withoutRecordsRemovalWorksAndDrainSaysWhatItNeeds() {
        start(4);
        for (SimulatedPeer peer : cluster.peers) {
            // One component provides all of these.
            Consensus consensus = peer.get(Consensus.class);
            TestServices services = peer.process().services;
            services.remove(ClusterRecords.class);
            services.put(Consensus.class, consensus);
            services.put(TrustPolicy.class, (TrustPolicy) consensus);
            services.put(NamedCluster.class, (NamedCluster) consensus);
        }
        pins(10, 0, 2);
        cluster.run(Duration.ofSeconds(1));
        assertThatThrownBy(() -> drain(2)).hasMessageContaining("needs cluster records");
        assertThat(remove(3, 2, () -> {}).moved()).isEqualTo(10);
        cluster.run(Duration.ofSeconds(2));
        assertThat(isHealed()).isTrue();
        assertThat(node(2).copies).isEmpty();
    }

    @Test
    void peersThatCannotBeAskedInBatchesAreAskedForEachPin() {
        start(3);
        pins(20, 1, 2);
        cluster.peers.forEach(peer -> peer.override(
                PeerQueries.class,
                "call",
                query -> CompletableFuture.failedFuture(new ClusterException(ErrorCode.NOT_SUPPORTED, "no queries"))));
        drain(2);
        cluster.runUntil(MINUTE, () -> isHealed() && node(2).copies.isEmpty());
    }

    @Test
    void aSilentHolderDoesNotHoldUpTheMovesOfOtherPins() {
        start(4);
        pins(2, 2, 3);
        List<Cid> others = pins(2, 1, 2);
        cluster.run(Duration.ofSeconds(10));
        cluster.partition(3);
        drain(2);
        cluster.runUntil(
                Duration.ofSeconds(3),
                () -> others.stream().noneMatch(cid -> allocations(cid).contains(2)));
    }

    @Test
    void anAuditSeesAPinThatChangesToAGroupThatItHasPassed() {
        start(3);
        SimulatedPeer auditor = cluster.peer(1);
        PinGroups real = auditor.get(PinGroups.class);
        AtomicBoolean first = new AtomicBoolean(true);
        auditor.override(PinGroups.class, "groups", after -> {
            List<PinGroups.Group> before = SimulatedCluster.drain(real.groups((PinGroups.Key) after[0]));
            if (first.getAndSet(false)) {
                pin(1, 1, 2);
                cluster.runUntil(MINUTE, cluster::isConverged);
            }
            return Cursor.of(before);
        });
        RepairParts parts = new RepairParts(auditor.id, auditor.process().executors(), auditor.process().parts);
        try (DrainAudit audit = new DrainAudit(
                parts, cluster.peer(2).id, ClusterSnapshot.EMPTY, new DrainAudit.Scope(Set.of(), false, Set.of()))) {
            while (audit.advance()) {
                cluster.run(audit.delay());
            }
            assertThat(audit.remaining()).isOne();
        }
    }

    private void failDisk(int index, Cid cid) {
        floor.remove(cid);
        node(index).copies.remove(cid);
        node(index).pins.remove(cid);
        node(index).unavailable.add(cid);
        node(index).failure = "disk full";
        cluster.peer(index).get(PinTracker.class).recover(cid);
        cluster.run(Duration.ofMinutes(3));
    }

    @Test
    void theOnlyCopyOnAFailedDiskBlocksARemovalAndADrainUntilTheDiskReturns() {
        start(3);
        Cid only = pin(1, 1, 2);
        cluster.run(Duration.ofSeconds(10));
        failDisk(2, only);

        assertRemovalIsRefused(only);
        assertThatThrownBy(() -> SimulatedCluster.drain(commands(1).leave("peer2", false, true)))
                .hasMessageContainingAll("not safe to remove", only.toString());

        node(2).unavailable.clear();
        node(2).copies.add(only);
        node(2).pins.put(only, IpfsPinStatus.RECURSIVE);
        cluster.runUntil(Duration.ofMinutes(15), () -> isSafe(2));
        assertThat(node(allocations(only).get(0)).copies).contains(only);
    }

    @Test
    void aCopyOnAFailedDiskIsReplacedFromAnotherHolder() {
        start(3);
        Cid shared = pin(2, 2, 1, 2);
        cluster.run(Duration.ofSeconds(10));

        failDisk(2, shared);

        assertThat(allocations(shared)).containsExactlyInAnyOrder(0, 1);
    }
}
