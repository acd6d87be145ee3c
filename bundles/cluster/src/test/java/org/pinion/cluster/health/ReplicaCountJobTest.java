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
package org.pinion.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.cluster.common.Fakes.SELF;
import static org.pinion.cluster.common.Fakes.cid;
import static org.pinion.cluster.common.Fakes.peer;
import static org.pinion.spi.TrackerStatus.PINNED;
import static org.pinion.spi.TrackerStatus.PINNING;
import static org.pinion.spi.TrackerStatus.PIN_ERROR;
import static org.pinion.spi.TrackerStatus.PIN_QUEUED;
import static org.pinion.spi.TrackerStatus.UNEXPECTEDLY_UNPINNED;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.cluster.common.Fakes;
import org.pinion.cluster.heartbeat.MemberProfile;
import org.pinion.cluster.heartbeat.Pings;
import org.pinion.cluster.host.FakeHost;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.Pin;
import org.pinion.spi.PinInfo;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.consensus.internal.NamedCluster;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.observations.Figure;
import org.pinion.spi.query.PeerQueries;
import org.pinion.spi.rpc.RpcException;
import org.pinion.spi.state.internal.PinGroups;

class ReplicaCountJobTest {
    private static final PeerId PINION = peer(2);
    private static final PeerId REFERENCE = peer(3);
    private static final PeerId DEAD = peer(4);

    private final Fakes fakes = new Fakes();
    private final ProblemJob watch = new ProblemJob(fakes.peer, () -> {});
    private final ReplicaCountJob copies = watch.replicaCounts();
    private final Map<PeerId, List<PinInfo>> rows =
            Map.of(SELF, fakes.tracker.rows, PINION, new ArrayList<>(), REFERENCE, new ArrayList<>());

    /** The peers that answer with a digest, and then list only their unfinished pins. */
    private final Map<PeerId, Map<String, Object>> digests = new HashMap<>();

    @BeforeEach
    void start() {
        fakes.services.put(Datastore.class, new TrackerFakes.Store());
        fakes.services.put(PeerQueries.class, new PeerQueries() {
            @Override
            public Cursor<Map<String, Object>> stream(PeerId peer, String name, Map<String, ?> request, Duration idle) {
                return Cursor.empty();
            }

            @Override
            public CompletableFuture<Map<String, Object>> call(
                    PeerId peer, String name, Map<String, ?> request, Duration timeout) {
                return digests.containsKey(peer)
                        ? CompletableFuture.completedFuture(digests.get(peer))
                        : CompletableFuture.failedFuture(
                                new ClusterException(ErrorCode.NOT_SUPPORTED, "an earlier release"));
            }
        });
        FakeHost host = new FakeHost();
        host.identify(PINION);
        fakes.host(host);
        rows.forEach((peer, reported) -> {
            Pings.give(fakes, peer, peer.equals(REFERENCE) ? MemberProfile.UNKNOWN : Pings.WRITER);
            fakes.monitor.give("freespace", peer, 1);
            fakes.rpc.answers.put(peer, method -> reported);
        });
        fakes.problems.setSource(copies);
        watch.start();
    }

    @Test
    void aLivePeerWithoutTheContentIsNoCopy() {
        for (int i = 1; i <= 5; i++) {
            pin(i, 2, 2, SELF, REFERENCE);
            report(SELF, i, PINNED, 0);
        }
        report(REFERENCE, 4, PINNING, 2);
        report(REFERENCE, 1, PINNED, 0);
        report(REFERENCE, 3, PIN_ERROR, 1);
        report(REFERENCE, 2, UNEXPECTEDLY_UNPINNED, 0);
        assertThat(settled()).containsExactly(4.0, 0.0);
        assertThat(watch.history().problems()).singleElement().satisfies(problem -> {
            assertThat(problem.code()).isEqualTo("too-few-copies");
            assertThat(problem.text()).startsWith("4 pins have").contains(cid(2).toString(), "Repinning is off");
        });
        assertThat(fakes.problems.forPings()).as("each sees it by itself").isEmpty();

        rows.get(REFERENCE).clear();
        IntStream.rangeClosed(1, 5).forEach(i -> report(REFERENCE, i, PINNED, 0));
        assertThat(settled()).containsExactly(0.0, 0.0);
        assertThat(watch.history().problems()).isEmpty();
    }

    @Test
    void deadForeignAndFailingPeersHoldNoCopy() {
        Pings.underCrdt(fakes).put(REFERENCE, NamedCluster.Affiliation.OTHER);
        pin(1, 1, 1, DEAD);
        pin(2, 1, 1, REFERENCE);
        report(REFERENCE, 2, PINNED, 0);
        pin(3, 1, 1, PINION);
        failWith(PINION, RpcException.Kind.METHOD);
        assertThat(settled()).containsExactly(3.0, 0.0);
    }

    @Test
    void aCopyThatIsReportedTwiceCountsOnce() {
        pin(1, 2, 2, SELF, PINION);
        report(PINION, 1, PINNED, 0);
        report(PINION, 1, PINNED, 0);
        report(SELF, 1, PIN_ERROR, 1);
        assertThat(settled()).containsExactly(1.0, 0.0);
    }

    @Test
    void copiesOnTheirWayRaiseNoAlarmUntilAnAttemptFails() {
        pin(1, 2, 2, SELF, PINION);
        report(SELF, 1, PINNING, 1);
        report(PINION, 1, PIN_QUEUED, 0);
        assertThat(settled()).containsExactly(0.0, 0.0);

        rows.get(PINION).clear();
        report(PINION, 1, PIN_QUEUED, 1);
        fakes.executors.advance(Duration.ofMinutes(12));
        assertThat(settled()).containsExactly(1.0, 0.0);
    }

    @Test
    void aNewPinGetsTimeToReachItsHolders() {
        pin(1, 1, 1, PINION);
        fakes.state.pins.computeIfPresent(
                cid(1), (cid, pin) -> pin.withTimestamp(fakes.executors.clock().instant()));
        fakes.executors.advance(Duration.ofSeconds(115));
        assertThat(copies.problems()).isEmpty();
        assertThat(settled()).containsExactly(1.0, 0.0);
    }

    @Test
    void aReportThatIsMissingOnceRaisesNoAlarm() {
        pin(1, 1, 1, PINION);
        report(PINION, 1, PINNED, 0);
        fakes.rpc.answers.put(PINION, method -> fakes.rpc.calls.size() == 1 ? List.of() : rows.get(PINION));
        settled();
        assertThat(fakes.rpc.calls).hasSize(2);
        assertThat(watch.history().past()).isEmpty();
        assertThat(watch.history().problems()).isEmpty();
    }

    @Test
    void theExtraAllocationOfAMoveIsNoExcessUntilItsCopyIsComplete() {
        pin(1, 1, 1, SELF, PINION);
        report(SELF, 1, PINNED, 0);
        report(PINION, 1, PINNING, 1);
        assertThat(settled()).containsExactly(0.0, 0.0);
        rows.get(PINION).clear();
        report(PINION, 1, PINNED, 0);
        pin(1, 1, 1, SELF, PINION);
        assertThat(settled()).containsExactly(0.0, 1.0);
    }

    @Test
    void aPinThatGoesEverywhereNeedsOneCopyAndOthersAreAskedOnlyIfItIsNotHere() {
        pin(1, -1, -1);
        report(SELF, 1, PINNED, 0);
        assertThat(settled()).containsExactly(0.0, 0.0);
        assertThat(fakes.rpc.calls).isEmpty();

        pin(2, -1, -1);
        pin(3, -1, -1);
        report(SELF, 2, PIN_ERROR, 1);
        report(SELF, 3, PIN_ERROR, 1);
        report(REFERENCE, 2, PINNED, 0);
        assertThat(settled()).containsExactly(1.0, 0.0);
    }

    @Test
    void allocationsOfPeersThatMayNotBeAskedCountAsCopies() {
        pin(1, 1, 1, PINION);
        pin(2, 2, 2, PINION, SELF);
        report(SELF, 2, PIN_ERROR, 1);
        failWith(PINION, RpcException.Kind.AUTHORIZATION);
        assertThat(settled()).containsExactly(1.0, 0.0);

        fakes.settings(Fakes.settings(true, true));
        fakes.rpc.calls.clear();
        pin(3, -1, -1);
        report(SELF, 3, PIN_ERROR, 1);
        assertThat(settled()).containsExactly(1.0, 0.0);
        assertThat(fakes.rpc.calls).isEmpty();
    }

    @Test
    void anUntrustedPeerThatRefusesHidesNoLostPinThatGoesEverywhere() {
        pin(1, -1, -1);
        report(SELF, 1, PIN_ERROR, 1);
        fakes.consensus.distrust(PINION);
        failWith(PINION, RpcException.Kind.AUTHORIZATION);
        assertThat(settled()).containsExactly(1.0, 0.0);
    }

    @Test
    void anIdleClusterIsCountedOncePerRecoverInterval() {
        pin(1, 1, 1, PINION);
        report(PINION, 1, PINNED, 0);
        fakes.executors.advance(Duration.ofMinutes(30));
        assertThat(fakes.rpc.calls).hasSize(3);
    }

    @Test
    void aSteadyFlowOfHealthyPinsIsNotCountedInEveryRound() {
        settled();
        for (int i = 0; i < 120; i++) {
            pin(i, 1, 1, REFERENCE);
            report(REFERENCE, i, PINNED, 0);
            fakes.executors.advance(ProblemJob.ROUND);
        }
        assertThat(fakes.state.listings).isBetween(4, 5);
    }

    @Test
    void aMatchingDigestAndADeadPeerNeedNoPassOverThePinSet() {
        IntStream.range(0, 100).forEach(i -> pin(i, 2, 2, SELF, i < 60 ? PINION : DEAD));
        knows(60, 0);
        report(PINION, 5, PIN_ERROR, 1);
        report(SELF, 70, PIN_ERROR, 1);

        assertThat(settled()).containsExactly(41.0, 0.0);
        assertThat(fakes.state.listings).isZero();
    }

    @Test
    void changesInTransitExplainADifferenceOnlyWhileTheyLast() {
        IntStream.range(0, 2_010).forEach(i -> pin(i, 1, 1, PINION));
        knows(2_000, 10);
        assertThat(settled()).containsExactly(0.0, 0.0);
        assertThat(fakes.state.listings).isZero();

        knows(2_000, 0);
        IntStream.range(0, 2_000).forEach(i -> report(PINION, i, PINNED, 0));
        rows.get(PINION).sort(Comparator.comparing(PinInfo::cid));
        pin(0, 1, 1, PINION);
        assertThat(settled()).containsExactly(10.0, 0.0);
    }

    private void knows(int pins, long recentChanges) {
        long digest =
                IntStream.range(0, pins).mapToLong(i -> PinGroups.hash(cid(i))).sum();
        digests.put(PINION, Map.of("pins", (long) pins, "digest", digest, "changes", recentChanges, "partial", false));
    }

    /** Too few and too many, after enough time for several counts. */
    private List<Double> settled() {
        fakes.executors.advance(Duration.ofMinutes(3));
        return copies.figures().stream().map(Figure::value).toList();
    }

    private void pin(int number, int min, int max, PeerId... holders) {
        Pin pin = Fakes.pin(number, min, max).withAllocations(List.of(holders));
        fakes.state.pins.put(pin.cid(), pin);
        copies.pinned(pin);
    }

    private void report(PeerId peer, int number, TrackerStatus status, int attempts) {
        PeerPinStatus row = new PeerPinStatus("", null, List.of(), status, null, "", attempts, false);
        rows.get(peer).add(PinInfo.of(Fakes.pin(number, 1, 1), peer, row));
    }

    private void failWith(PeerId peer, RpcException.Kind kind) {
        fakes.rpc.answers.put(peer, method -> {
            throw new RpcException(kind, "no");
        });
    }
}
