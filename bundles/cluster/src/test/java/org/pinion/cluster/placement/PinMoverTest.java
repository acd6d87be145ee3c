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
package org.pinion.cluster.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.cluster.common.Fakes.cid;
import static org.pinion.cluster.common.Fakes.peer;
import static org.pinion.cluster.common.Fakes.pin;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.cluster.common.Fakes;
import org.pinion.cluster.heartbeat.MemberSnapshots;
import org.pinion.cluster.pinning.PinsetService;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.Metric;
import org.pinion.spi.Pin;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.consensus.internal.PinVersions;
import org.pinion.spi.consensus.internal.PinWrite;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.InlinePermit;
import org.pinion.spi.rpc.RpcException;
import org.pinion.spi.rpc.RpcMethods;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.job.Job;

/** Allocations change without dropping a copy that is still needed. */
class PinMoverTest {
    private static final PeerId A = peer(2);
    private static final PeerId B = peer(3);
    private static final PeerId C = peer(4);

    private final Fakes fakes = new Fakes();
    private final PinsetService pinset = fakes.pinset();
    private final PlacementModule placement = fakes.placement();

    @BeforeEach
    void threeOtherPeersOfWhichCHasTheMostSpace() {
        fakes.services.put(Datastore.class, new TrackerFakes.Store());
        fakes.consensus.peers.clear();
        for (int i = 2; i <= 4; i++) {
            fakes.consensus.peers.add(peer(i));
            fakes.monitor.give("freespace", peer(i), i);
            fakes.monitor.give("ping", peer(i), 0);
            reports(peer(i), TrackerStatus.PINNING);
        }
    }

    private void reports(PeerId peer, TrackerStatus status) {
        fakes.rpc.answers.put(peer, method -> Fakes.info(peer, 1, status));
    }

    private Pin stored(int min, int max, PeerId... holders) {
        Pin pin = pin(1, min, max).withAllocations(List.of(holders));
        fakes.state.pins.put(cid(1), pin);
        return pin;
    }

    private void beginMoveFromAToC() {
        Pin old = stored(1, 1, A);
        Fakes.now(placement
                .mover()
                .write(
                        new PinWrite(
                                PinVersions.of(cid(1), old), old.withAllocations(List.of(C)), PinWrite.Intent.OPERATOR),
                        peer -> false,
                        InlinePermit.NONE));
    }

    private List<PeerId> allocations() {
        return fakes.state.pins.get(cid(1)).allocations();
    }

    @Test
    void theSourceGoesOnlyWhenTheTargetReportsPinned() {
        reports(A, TrackerStatus.PINNED);
        beginMoveFromAToC();
        fakes.executors.advance(Duration.ofMinutes(5));
        assertThat(allocations()).containsExactly(C, A);

        reports(C, TrackerStatus.PINNED);
        fakes.executors.advance(PendingMoveJob.BACKOFF.max());
        assertThat(allocations()).containsExactly(C);
    }

    @Test
    void aMoveIsFinishedAfterARestart() {
        beginMoveFromAToC();
        ((Job) fakes.job("pins.moves")).close();
        reports(C, TrackerStatus.PINNED);

        new PlacementModule(fakes.peer, fakes.writer).mover().pending().resume();
        fakes.executors.advance(PendingMoveJob.BACKOFF.first());

        assertThat(allocations()).containsExactly(C);
    }

    @Test
    void aMoveThatAnotherPeerReorderedStillEndsWithoutSurplus() {
        beginMoveFromAToC();
        stored(1, 1, B, C);
        reports(B, TrackerStatus.PINNED);
        fakes.executors.advance(PendingMoveJob.BACKOFF.first());
        assertThat(allocations()).containsExactly(B);
    }

    @Test
    void aTargetThatDiedAndWasReplacedIsDropped() {
        beginMoveFromAToC();
        fakes.monitor.log(new Metric("ping", C, "", 1, true, 0, false, 0));
        stored(1, 1, C, B);
        reports(B, TrackerStatus.PINNED);
        fakes.executors.advance(PendingMoveJob.BACKOFF.first());
        assertThat(allocations()).containsExactly(B);
    }

    @Test
    void aReductionKeepsTheCompleteCopy() {
        stored(2, 2, A, B);
        reports(A, TrackerStatus.PIN_ERROR);
        reports(B, TrackerStatus.PINNED);
        assertThat(Fakes.now(pinset.pin(pin(1, 1, 1))).allocations()).containsExactly(B);
    }

    @Test
    void aReductionFromEverywhereKeepsTheCompleteCopy() {
        stored(-1, -1);
        reports(A, TrackerStatus.PINNED);
        assertThat(Fakes.now(pinset.pin(pin(1, 1, 1))).allocations()).containsExactly(A);
    }

    @Test
    void aPinThatNobodyHasIsReducedAtOnce() {
        stored(3, 3, A, B, C);
        assertThat(Fakes.now(pinset.pin(pin(1, 1, 1))).allocations()).containsExactly(A);
    }

    @Test
    void anAddToOtherPeersKeepsTheHolderUntilTheyHavePinned() {
        stored(1, 1, A);
        reports(A, TrackerStatus.PINNED);
        assertThat(Fakes.now(pinset.pin(pin(1, 1, 1).withAllocations(List.of(B))))
                        .allocations())
                .containsExactly(B, A);
    }

    @Test
    void aPeerOfTheReferenceIsAskedWithItsOwnMethod() {
        fakes.services.put(Members.class, MemberSnapshots.of(fakes.peer));
        fakes.rpc.answers.put(A, method -> {
            if (!method.equals(RpcMethods.TRACKER_STATUS)) {
                throw new RpcException(RpcException.Kind.SERVER, "rpc: can't find method");
            }
            return Fakes.info(A, 1, TrackerStatus.PINNED);
        });
        assertThat(Fakes.now(placement.mover().survey().isReplicated(stored(1, 2, A, B))))
                .isTrue();
        assertThat(Fakes.now(placement.mover().survey().isReplicated(stored(2, 2, A, B))))
                .isFalse();
    }

    @Test
    void newPinsGoToFullPeersOnlyWhenTheOthersAreTooFew() {
        fakes.monitor.give("freespace", A, 0);
        assertThat(Fakes.now(pinset.pin(pin(1, 1, 3))).allocations()).containsExactly(C, B);
        assertThat(Fakes.now(pinset.pin(pin(2, 3, 3))).allocations()).hasSize(3).contains(A);
    }

    @Test
    void aPeerWhosePingHasExpiredGetsNoPins() {
        fakes.monitor.log(new Metric("ping", C, "", 1, true, 0, false, 0));
        assertThat(Fakes.now(pinset.pin(pin(1, 1, 1))).allocations()).containsExactly(B);
    }

    @Test
    void aPinRemovedBeforeTheWriteStaysRemoved() {
        Pin old = stored(1, 1, A);
        fakes.state.pins.clear();
        assertThat(Fakes.now(placement.mover().move(old, List.of(C), 1, Map.of())))
                .isEmpty();
        assertThat(fakes.state.pins).isEmpty();
    }

    @Test
    void aMoveBelowTheMaximumDropsItsSourceAndIsThenForgotten() {
        beginMoveFromAToC();
        stored(1, 2, C, A);
        reports(C, TrackerStatus.PINNED);
        fakes.executors.advance(PendingMoveJob.BACKOFF.first());
        assertThat(allocations()).containsExactly(C);

        stored(1, 2, C, A);
        fakes.executors.advance(PendingMoveJob.BACKOFF.max());
        assertThat(allocations()).containsExactly(C, A);
    }

    @Test
    void aReductionFromEverywhereToAnIncompletePeerKeepsTheCompleteOneAsItsSource() {
        reports(A, TrackerStatus.PINNED);

        reduceFromEverywhereToC(peer -> false);

        assertThat(allocations()).containsExactly(C, A);
    }

    @Test
    void aReductionInALargeClusterAsksTheEligiblePeersFirst() {
        IntStream.range(10, 50).forEach(number -> fakes.consensus.peers.add(0, peer(number)));
        reports(A, TrackerStatus.PINNED);

        reduceFromEverywhereToC(A::equals);

        assertThat(allocations()).containsExactly(A);
    }

    private void reduceFromEverywhereToC(Predicate<PeerId> substitutes) {
        Fakes.now(placement
                .mover()
                .write(
                        new PinWrite(
                                PinVersions.of(cid(1), stored(-1, -1)),
                                pin(1, 1, 1).withAllocations(List.of(C)),
                                PinWrite.Intent.OPERATOR),
                        substitutes,
                        InlinePermit.NONE));
    }
}
