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
package org.pinion.maintenance.repair.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.testkit.fakes.Stubs.stub;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.MemoryClusterRecords;
import org.pinion.itests.testkit.fakes.TestSettings;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.maintenance.repair.common.ControllerFixture;
import org.pinion.maintenance.repair.common.RepairSettings;
import org.pinion.spi.Metric;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.internal.Quorum;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;

class ClusterWatchTest extends ControllerFixture {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final Map<PeerId, Metric> pings = new HashMap<>();
    private final Set<PeerId> holders = new HashSet<>();
    private final Set<PeerId> nodeDown = new HashSet<>();
    private final Set<PeerId> notRepairing = new HashSet<>();
    private final PeerStates states = new PeerStates(new Parts(services.context()), executors);
    private final ClusterWatch watch = new ClusterWatch(parts, states);
    private Duration grace = MINUTE;
    private String hours = "";

    @BeforeEach
    void provideServices() {
        new MemoryClusterRecords().registerIn(services);
        services.put(Datastore.class, new TrackerFakes.Store());
        services.put(ClusterConfig.class, TestSettings::cluster);
        services.put(
                Monitor.class,
                stub(Monitor.class, Map.of("latest", call -> Optional.ofNullable(pings.get((PeerId) call[1])))));
        services.put(
                PeerNames.class,
                stub(
                        PeerNames.class,
                        Map.of(
                                "live",
                                none -> online.stream().map(this::member).toList(),
                                "members",
                                none -> List.of(A, B, C, D, E),
                                "isAlive",
                                peer -> online.contains((PeerId) peer[0]))));
        states.start(() -> {});
    }

    private PeerNames.Member member(PeerId peer) {
        boolean writes = !followers.contains(peer);
        return new PeerNames.Member(
                peer, writes, !notRepairing.contains(peer), full.contains(peer), !nodeDown.contains(peer));
    }

    private void ping(PeerId peer) {
        Instant now = executors.clock().instant();
        pings.put(
                peer,
                new Metric(
                        "ping",
                        peer,
                        "",
                        Metric.unixNanos(now.plusSeconds(30)),
                        true,
                        0,
                        false,
                        Metric.unixNanos(now)));
    }

    private ClusterSnapshot observe() {
        return watch.observe(A, holders, new RepairSettings(grace, false, 1, 1, 0, 0, MINUTE, hours));
    }

    private ClusterSnapshot after(Duration time) {
        executors.advance(time);
        online.forEach(this::ping);
        return observe();
    }

    private void stop(PeerId... peers) {
        after(Duration.ZERO);
        online.removeAll(Set.of(peers));
        observe();
    }

    @Test
    void aPeerIsLostAfterItsGracePeriod() {
        stop(E);
        assertThat(after(Duration.ofSeconds(59)))
                .isEqualTo(new ClusterSnapshot(
                        A, online, online, Set.of(), Set.of(), Map.of(), online, Set.of(E), 4, true, false, ""));
        assertThat(watch.graceLeft()).isEqualTo(Map.of(E, Duration.ofSeconds(1)));

        assertThat(after(Duration.ofSeconds(1)).lost()).containsExactly(E);
        assertThat(watch.awaitsPings()).isFalse();
    }

    @Test
    void aPeerThatWasNeverHeardGetsFourPingsAndAStoppedNodeTenMinutes() {
        grace = Duration.ZERO;
        online.remove(E);
        nodeDown.add(D);
        observe();

        assertThat(watch.graceLeft()).isEqualTo(Map.of(E, MINUTE, D, Duration.ofMinutes(10)));
        assertThat(after(Duration.ofMinutes(10)).lost()).containsOnly(D, E);
    }

    @Test
    void aLossCountsOnlyOnceAMajorityHasPingedSince() {
        grace = Duration.ZERO;
        followers.add(D);
        stop(E);
        executors.advance(Duration.ofSeconds(30));
        ping(B);
        ping(D);
        assertThat(observe().lost()).isEmpty();
        assertThat(watch.awaitsPings()).isTrue();
        assertThat(watch.graceLeft()).containsEntry(E, Duration.ofSeconds(15));

        ping(C);
        assertThat(observe().lost()).containsExactly(E);

        services.remove(Monitor.class);
        assertThat(observe().lost()).isEmpty();
    }

    @Test
    void aPingFromAClockThatIsAheadDoesNotDelayTheLoss() {
        stop(E);
        pings.put(E, pings.get(E).shifted(Duration.ofDays(1).toNanos()));
        assertThat(after(MINUTE).lost()).containsExactly(E);
    }

    @Test
    void theMajorityForgetsAnEmptyPeerAfterTenMinutesUntilItReturns() {
        holders.add(D);
        stop(D, E);
        assertThat(after(Duration.ofMinutes(9)).missing()).containsOnly(D, E);
        assertThat(after(MINUTE).missing()).containsOnly(D);

        online.add(E);
        assertThat(after(MINUTE).present()).isEqualTo(4);
    }

    @Test
    void forgottenAndLeavingPeersDoNotKeepTheMajorityFromForgettingOthers() {
        states.set(D, new Departure(false, 1, false));
        stop(D, E);
        after(Duration.ofMinutes(10));
        stop(C);

        assertThat(after(Duration.ofMinutes(10)).missing()).containsOnly(D);
    }

    @Test
    void halfOfTheClusterNeedsADayToForgetTheOtherHalf() {
        followers.add(C);
        stop(D, E);
        assertThat(after(Duration.ofHours(23)).hasMajority()).isFalse();
        assertThat(watch.awaitsPings()).isFalse();

        assertThat(after(Duration.ofHours(1)).hasMajority()).isTrue();
    }

    @Test
    void aRetiredPeerCountsOnlyWhileItRunsOrRaftListsIt() {
        states.addLocal(E, new Departure(true, 1, false));
        states.set(D, new Departure(true, 1, false));
        stop(E);
        assertThat(observe().leaving()).containsOnlyKeys(D, E);
        assertThat(observe().missing()).isEmpty();
        assertThat(observe().present()).isEqualTo(4);

        services.put(Quorum.class, CompletableFuture::new);
        services.put(Consensus.class, stub(Consensus.class, Map.of("peers", none -> List.of(A, B, E))));
        assertThat(observe().missing()).containsOnly(E);
    }

    @Test
    void aPeerThatKeepsLeavingIsFlapping() {
        for (int round = 0; round < 3; round++) {
            assertThat(observe().flapping()).isEmpty();
            stop(E);
            online.add(E);
        }
        assertThat(observe().flapping()).containsOnly(E);
    }

    @Test
    void nothingIsKnownBeforeThisPeerHasPinged() {
        online.remove(A);
        assertThat(observe()).isEqualTo(ClusterSnapshot.EMPTY);
    }

    @Test
    void aPauseAndTheHoursSuspendMoves() {
        hours = "01:00-02:00";
        assertThat(observe().suspension()).startsWith("outside the hours");
        states.setPaused(true);
        assertThat(observe().suspension()).startsWith("paused");
    }

    @Test
    void aPeerThatRepairsIsPreferredAndThenOneThatStays() {
        notRepairing.add(B);
        states.set(C, new Departure(false, 1, false));
        assertThat(Stream.of(B, C, D).map(this::member).sorted(watch.preference()))
                .map(PeerNames.Member::peer)
                .containsExactly(D, C, B);
    }

    @Test
    void aPeerThatItsDeputyRefusesRanksLastForTenMinutes() {
        watch.refusedByDeputy();
        assertThat(watch.preference().compare(member(A), member(B))).isPositive();
        executors.advance(Duration.ofMinutes(10));
        assertThat(watch.preference().compare(member(A), member(B))).isZero();
    }
}
