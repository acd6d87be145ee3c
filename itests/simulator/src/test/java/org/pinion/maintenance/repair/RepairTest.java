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
import static org.pinion.itests.testkit.fakes.Stubs.stub;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.config.TestSection;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.Feature;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.json.model.repair.RepairStatus;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.pintracker.PinErrors;
import org.pinion.spi.placement.Move;
import org.pinion.spi.placement.MoveSource;
import org.pinion.spi.placement.Placement;
import org.pinion.spi.placement.PlacementView;
import org.pinion.spi.state.internal.PinGroups;

/** Lost, full and failing holders are replaced, within the brakes. */
class RepairTest extends RepairFixture {
    private void startWithoutGrace(int peers) {
        section.put("grace.period", "0s");
        start(peers);
    }

    /** How often a peer's controller reads the groups of pins from now on. */
    private AtomicLong countCensuses(int index) {
        PinGroups real = cluster.peer(index).get(PinGroups.class);
        AtomicLong count = new AtomicLong();
        cluster.peer(index).override(PinGroups.class, "groups", after -> {
            if (StackWalker.getInstance()
                    .walk(frames ->
                            frames.anyMatch(frame -> frame.getClassName().contains(".repair.control.")))) {
                count.incrementAndGet();
            }
            return real.groups((PinGroups.Key) after[0]);
        });
        return count;
    }

    /** The writes that reach the first peer from now on. */
    private List<Pin> recordWrites() {
        List<Pin> writes = new ArrayList<>();
        PinsetListener listener = stub(PinsetListener.class, Map.of("pinned", pin -> writes.add((Pin) pin[0])));
        cluster.peer(0).process().services.add(PinsetListener.class, () -> listener, Map.of());
        return writes;
    }

    @Test
    void aLostPeerIsReplacedAfterTheGracePeriodWhateverTheWallClockDoes() {
        start(4);
        List<Cid> pins = pins(20, 1, 2);
        cluster.run(MINUTE);
        cluster.peer(2).kill();
        cluster.run(MINUTE);
        cluster.peer(0).clockOffset = Duration.ofDays(1);
        cluster.run(Duration.ofMinutes(8));
        assertThat(pins).allMatch(cid -> allocations(cid).equals(List.of(1, 2)));
        cluster.runUntil(Duration.ofMinutes(2), this::isHealed);
    }

    @Test
    void aReplacementThatJoinsLaterGetsTheCopies() {
        startWithoutGrace(3);
        pins(5, 0, 1, 2);
        cluster.run(MINUTE);
        cluster.peer(2).kill();
        cluster.runUntil(Duration.ofMinutes(2), () -> cluster.peer(0).problems().contains("repair-blocked"));
        cluster.run(Duration.ofMinutes(10));
        start(1);
        cluster.runUntil(Duration.ofSeconds(20), this::isHealed);
        cluster.runUntil(MINUTE, () -> cluster.peer(0).problems().isEmpty());
    }

    @Test
    void withRepairOffNothingMovesAndHealthSaysSo() {
        cluster.repinning = false;
        startWithoutGrace(3);
        Cid cid = pin(2, 2, 1, 2);
        cluster.run(MINUTE);
        cluster.peer(2).kill();
        cluster.run(MINUTE);
        assertThat(allocations(cid)).containsExactly(1, 2);
        assertThat(cluster.peer(0).problems()).containsExactly("repair-off");
        commands(1).leave("peer2", true, false).close();
        cluster.runUntil(MINUTE, this::isHealed);
    }

    @Test
    void aMemberThatReplacesALostOneGetsItsCopies() {
        start(3);
        Cid cid = pin(2, 3, 0, 1, 2);
        cluster.run(MINUTE);
        cluster.peer(2).kill();
        cluster.settle();
        cluster.peer(0).operator().removePeer("peer2");
        cluster.run(MINUTE);
        assertThat(allocations(cid)).containsExactly(0, 1);
        assertThat(cluster.peer(0).problems()).isEmpty();

        start(1);

        cluster.runUntil(MINUTE, this::isHealed);
        assertThat(allocations(cid)).containsExactly(0, 1, 3);
    }

    @Test
    void aPeerThatIsRetiredBeforeItsPingHasExpiredBecomesSafeToRemove() {
        start(3);
        pin(2, 3, 0, 1, 2);
        cluster.run(MINUTE);
        cluster.peer(2).kill();

        commands(0).leave("peer2", true, false).close();

        cluster.runUntil(MINUTE, () -> commands(0).peers().stream().anyMatch(row -> row.safeToRemove()));
    }

    @Test
    void healthReportsThePinsThatWaitForTheirSecondCopy() {
        section.put("max.moves", 1);
        start(1);
        for (int i = 0; i < 3; i++) {
            pin(1, 2, 0);
        }
        cluster.run(MINUTE);
        assertThat(cluster.peer(0).problems()).isEmpty();

        SimulatedPeer second = cluster.addPeer();
        second.node.fetchTime = MINUTE;
        second.start();

        cluster.runUntil(MINUTE, () -> cluster.peer(0).problems().contains("single-copies"));
        cluster.runUntil(MINUTE.multipliedBy(5), this::isHealed);
        cluster.runUntil(MINUTE, () -> cluster.peer(0).problems().isEmpty());
    }

    @Test
    void aPinAboveItsMinimumIsRepairedUnlessThatIsSwitchedOff() {
        section.put("replace.above.min", false);
        startWithoutGrace(4);
        Cid cid = pin(1, 2, 1, 2);
        cluster.run(MINUTE);
        cluster.peer(2).kill();
        cluster.run(MINUTE);
        assertThat(allocations(cid)).containsExactly(1, 2);
        section.put("replace.above.min", true);
        repair(0).modified(TestSection.of("maintenance.repair", section));
        cluster.runUntil(MINUTE, this::isHealed);
    }

    @Test
    void theOnlyHolderStaysAllocatedUntilItHasSuppliedItsCopy() {
        startWithoutGrace(3);
        Cid cid = pin(1, 1, 2);
        cluster.run(MINUTE);
        cluster.peer(2).kill();
        cluster.run(Duration.ofMinutes(3));
        assertThat(allocations(cid)).containsExactly(0, 2);
        cluster.peer(2).start();
        cluster.runUntil(Duration.ofMinutes(2), this::isHealed);
    }

    @Test
    void pinsWithTheFewestCopiesGoFirstAndThoseWithNoneLast() {
        section.put("max.moves", 1);
        startWithoutGrace(5);
        List<Cid> none = pins(3, 4);
        List<Cid> two = pins(3, 2, 3, 4);
        List<Cid> one = pins(3, 3, 4);
        cluster.run(MINUTE);
        List<Pin> writes = recordWrites();
        cluster.peer(4).kill();
        cluster.run(MINUTE);
        assertThat(writes.stream().map(Pin::cid).distinct())
                .isEqualTo(Stream.of(one, two, none).flatMap(List::stream).toList());
    }

    @ParameterizedTest
    @CsvSource({
        "max.moves,5,5",
        "max.moves.per.peer,3,3",
        "small.pin.size,999,8",
        "small.pin.size,1000,10",
        "max.bytes.in.flight,2500,2",
        "max.bytes.in.flight,10,1"
    })
    @Tag("slow")
    void theLimitsOnMovesAndBytesHold(String key, String value, long fetches) {
        section.put("small.pin.size", "0");
        section.put(key, value);
        startWithoutGrace(3);
        pins(20, 1, 2);
        cluster.run(MINUTE);
        cluster.peer(2).kill();
        AtomicLong most = new AtomicLong();
        cluster.runUntil(
                Duration.ofMinutes(2),
                () -> most.accumulateAndGet(node(0).fetching.size(), Math::max) >= 0 && isHealed());
        assertThat(most).hasValue(fetches);
    }

    @Test
    void aTargetThatIsBusyWithOtherPinsGetsNoFurtherMoves() {
        cluster.section("pin_tracker.stateless").put("concurrent.pins", 1);
        startWithoutGrace(3);
        List<Cid> early = pins(2, 1, 2);
        cluster.run(MINUTE);
        node(0).fetchTime = Duration.ofSeconds(130);
        node(1).copies.add(pinWithoutContent(2, 2, 0, 1));
        cluster.peer(2).kill();
        cluster.run(MINUTE);
        List<Cid> late = pins(5, 1, 2);
        cluster.run(MINUTE);
        assertThat(early).allMatch(cid -> allocations(cid).contains(0));
        assertThat(late).noneMatch(cid -> allocations(cid).contains(0));
        node(0).fetchTime = Duration.ofSeconds(1);
        cluster.runUntil(MINUTE, this::isHealed);
    }

    @Test
    void aPauseHoldsForAllPeersAndThroughARestart() {
        startWithoutGrace(4);
        pins(3, 1, 2);
        commands(3).setPaused(true);
        cluster.run(MINUTE);
        cluster.peer(2).kill();
        cluster.peer(0).start();
        cluster.run(Duration.ofMinutes(2));
        assertThat(isHealed()).isFalse();
        assertThat(commands(3).status())
                .extracting(RepairStatus::state, RepairStatus::pinsWaiting)
                .containsExactly("paused", 3L);
        assertThat(cluster.peer(0).problems()).containsExactly("repair-held");
        commands(1).setPaused(false);
        cluster.runUntil(MINUTE, this::isHealed);
    }

    @Test
    void movesStartOnlyWithinTheHours() {
        section.put("hours", "00:05-23:00");
        startWithoutGrace(3);
        pins(3, 1, 2);
        cluster.peer(2).kill();
        cluster.run(Duration.ofMinutes(4));
        assertThat(node(0).copies).isEmpty();
        cluster.runUntil(Duration.ofMinutes(2), this::isHealed);
        assertThat(TestSection.faults("maintenance.repair", "{\"hours\": \"25:00-03:00\"}"))
                .isNotEmpty();
    }

    @Test
    @Tag("slow")
    void theMinorityMovesNothingEvenAfterARestart() {
        startWithoutGrace(5);
        pins(5, 0, 2);
        cluster.run(MINUTE);
        long writes = cluster.peer(0).pinWrites;
        cluster.partition(0, 1);
        cluster.run(MINUTE);
        cluster.peer(0).start();
        cluster.peer(1).start();
        cluster.run(Duration.ofMinutes(15));
        assertThat(cluster.peer(0).pinWrites).isEqualTo(writes);
        assertThat(cluster.peer(0).problems()).containsExactly("repair-held");
        assertThat(isHealedAt(cluster.peer(2))).as("the majority").isTrue();
    }

    @Test
    void theMinorityMovesNothingWhileOnlySomePingsHaveExpired() {
        cluster.section("monitor.pubsubmon").put("check.interval", "200ms");
        startWithoutGrace(3);
        cluster.run(Duration.ofSeconds(3));
        start(2);
        // Their surveys ask only the small side, so they end before the other pings expire.
        pins(1, 1, 2);
        pins(1, 1, 3);
        cluster.run(Duration.ofSeconds(31));
        long writes = cluster.peer(0).pinWrites;

        cluster.partition(0, 1);
        cluster.run(MINUTE);
        assertThat(cluster.peer(0).pinWrites).isEqualTo(writes);
    }

    @Test
    void whenMostPeersVanishTheOperatorRetiresThem() {
        startWithoutGrace(5);
        Cid cid = pin(2, 2, 0, 2);
        cluster.run(MINUTE);
        IntStream.of(2, 3, 4).forEach(index -> cluster.peer(index).kill());
        cluster.run(Duration.ofMinutes(2));
        assertThat(allocations(cid)).containsExactly(0, 2);
        assertThat(commands(1).status().holdReason()).contains("3 of 5", "peers retire");
        commands(1).leave("peer3", true, false).close();
        commands(1).leave("peer4", true, false).close();
        cluster.runUntil(MINUTE, this::isHealed);
    }

    @Test
    @Tag("slow")
    void aFlappingPeerIsReplacedOnlyIfItIsMostlyOfflineAndGetsNoMoves() {
        section.put("grace.period", "2m");
        start(4);
        Cid cid = pin(2, 2, 1, 2);
        node(2).capacityBytes *= 2;
        flap(5, Duration.ofSeconds(30), MINUTE);
        assertThat(allocations(cid)).containsExactly(1, 2);
        flap(4, Duration.ofSeconds(80), Duration.ofSeconds(10));
        assertThat(allocations(cid)).containsExactly(1, 0);
        commands(0).leave("peer1", false, false).close();
        cluster.run(MINUTE);
        assertThat(allocations(cid)).containsExactly(0, 3);
    }

    @Test
    void aFlappingPeerGetsACopyThatNoOtherPeerCanTake() {
        start(3);
        Cid cid = pin(2, 2, 0, 1);
        flap(3, MINUTE, Duration.ofSeconds(20));
        commands(0).leave("peer1", false, false).close();
        cluster.run(MINUTE);
        assertThat(allocations(cid)).containsExactly(0, 2);
    }

    private void flap(int times, Duration offline, Duration online) {
        for (int i = 0; i < times; i++) {
            cluster.peer(2).kill();
            cluster.run(offline);
            cluster.peer(2).start();
            cluster.run(online);
        }
    }

    @Test
    void aPeerWhoseIpfsNodeStaysDownIsReplaced() {
        startWithoutGrace(3);
        Cid cid = pin(2, 2, 1, 2);
        node(2).up = false;
        cluster.run(Duration.ofMinutes(9));
        assertThat(allocations(cid)).containsExactly(1, 2);
        cluster.runUntil(Duration.ofMinutes(2), () -> allocations(cid).equals(List.of(1, 0)));
    }

    @Test
    void aCopyThatDoesNotFitMovesEvenWithRepairOffAndIsNotPassedAround() {
        cluster.repinning = false;
        start(4);
        IntStream.of(0, 2, 3).forEach(index -> node(index).failure = PinErrors.DISK_FULL);
        Cid cid = pinWithoutContent(2, 2, 1, 2);
        node(1).copies.add(cid);
        cluster.run(Duration.ofMinutes(5));
        assertThat(allocations(cid)).containsExactly(1, 3);
        assertThat(cluster.pinLog.size()).isEqualTo(3);
        start(1);
        cluster.runUntil(MINUTE, this::isHealed);
    }

    @Test
    void aHolderOfIpfsClusterThatKeepsFailingIsReplaced() {
        start(3);
        restartAsGoPeer(2);
        node(2).failure = "input/output error";
        Cid cid = pinWithoutContent(2, 2, 1, 2);
        node(1).copies.add(cid);
        Cid unavailable = pinWithoutContent(1, 1, 1);
        cluster.runUntil(Duration.ofMinutes(30), () -> allocations(cid).equals(List.of(1, 0)));
        assertThat(allocations(unavailable)).containsExactly(1);
    }

    @Test
    @Tag("slow")
    void aPeerThatLiesAboutItsSpaceStopsAttractingMoves() {
        startWithoutGrace(4);
        node(3).capacityBytes = Long.MAX_VALUE;
        node(3).failure = PinErrors.DISK_FULL;
        pins(200, 1, 2);
        cluster.run(MINUTE);
        List<Pin> writes = recordWrites();
        cluster.peer(2).kill();
        cluster.runUntil(Duration.ofMinutes(2), this::isHealed);
        assertThat(writes)
                .filteredOn(pin -> pin.allocations().contains(cluster.peer(3).id))
                .hasSizeBetween(1, 80);
    }

    @Test
    void aTargetThatStallsIsReplaced() {
        section.put("stall.timeout", "1m");
        startWithoutGrace(4);
        node(0).fetchTime = Duration.ofDays(1);
        Cid cid = pin(2, 2, 1, 2);
        cluster.peer(2).kill();
        cluster.runUntil(Duration.ofMinutes(3), this::isHealed);
        assertThat(allocations(cid)).containsExactly(1, 3);
    }

    @Test
    void aControllerWhosePinSetIsBehindDoesNotUndoAnUnpin() {
        startWithoutGrace(4);
        Cid shared = pin(2, 2, 1, 2);
        Cid alone = pin(1, 1, 2);
        cluster.run(MINUTE);
        cluster.pinLog.hold(cluster.peer(0));
        floor.clear();
        cluster.peer(1).operator().unpin(shared);
        cluster.peer(1).operator().unpin(alone);
        cluster.peer(2).kill();
        cluster.run(MINUTE);
        cluster.pinLog.release();
        cluster.run(MINUTE);
        assertThat(cluster.peer(1).operator().list()).isEmpty();
    }

    @Test
    void anIdleControllerReadsNothingAndOnlyPollsWhileHealthyPinsArrive() {
        start(3);
        // The exchange of sizes makes calls of its own.
        cluster.peers.forEach(peer -> peer.process().stop(Feature.SIZES));
        // So does the collection of the tombstones that the start has left.
        cluster.run(MINUTE.multipliedBy(2));
        AtomicLong scans = countCensuses(0);
        // Any peer may control for a moment at its start, until the offers of the others arrive.
        cluster.peer(1).calls = 0;
        AtomicLong otherScans = countCensuses(1);
        pins(10, 0, 1, 2);
        cluster.run(MINUTE);
        assertThat(scans.getAndSet(0)).isPositive();
        long calls = cluster.peer(0).calls;
        pins(100, 1, 2);
        pin(-1, -1, 0);
        cluster.run(Duration.ofMinutes(10));
        assertThat(scans).hasValue(0);
        assertThat(cluster.peer(0).calls - calls)
                .as("one poll of each other holder per pin_recover_interval")
                .isLessThanOrEqualTo(2 * 10);
        assertThat(otherScans.get() + cluster.peer(1).calls).isZero();
    }

    @Test
    void proposedMovesKeepAllCopiesAndAFailedOneIsUndone() {
        section.put("replace.above.min", false);
        start(5);
        node(4).failure = "input/output error";
        List<Cid> pins = List.of(pin(1, 3, 1, 2), pin(1, 3, 1, 2));
        pins.forEach(cid -> floor.put(cid, 2));
        cluster.run(MINUTE);
        Queue<Move> proposed = new ArrayDeque<>(List.of(
                new Move(pins.get(0), cluster.peer(1).id, cluster.peer(3).id, 0),
                new Move(pins.get(1), cluster.peer(1).id, cluster.peer(4).id, 0)));
        Map<Cid, Boolean> ends = new HashMap<>();
        cluster.peer(0).process().parts.provide(MoveSource.class, new MoveSource() {
            @Override
            public String reason() {
                return "rebalance";
            }

            @Override
            public Optional<Move> next() {
                return Optional.ofNullable(proposed.poll());
            }

            @Override
            public void finished(Move move, boolean moved) {
                ends.put(move.cid(), moved);
            }
        });
        cluster.run(MINUTE);
        assertThat(ends).isEqualTo(Map.of(pins.get(0), true, pins.get(1), false));
        assertThat(allocations(pins.get(0))).containsExactly(2, 3);
        assertThat(allocations(pins.get(1))).containsExactly(2, 1);
    }

    @Test
    void aCopyThatTheRulesNoLongerPermitMoves() {
        start(3);
        Cid cid = pin(2, 2, 1, 2);
        cluster.run(MINUTE);
        TestServices services = cluster.peer(0).process().services;
        Placement real = services.part(Placement.class).get();
        services.put(Placement.class, () -> {
            PlacementView view = real.view();
            return (PlacementView) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {PlacementView.class},
                    (self, method, arguments) -> method.getName().equals("permits")
                            ? !arguments[1].equals(cluster.peer(2).id)
                            : method.invoke(view, arguments));
        });
        cluster.runUntil(MINUTE, () -> allocations(cid).equals(List.of(1, 0)));
    }
}
