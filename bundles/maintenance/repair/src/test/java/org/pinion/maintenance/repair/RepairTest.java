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

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.pinion.config.TestSection;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.spi.Pin;
import org.pinion.spi.pintracker.PinErrors;
import org.pinion.spi.placement.Move;
import org.pinion.spi.placement.MoveSource;
import org.pinion.spi.placement.Placement;
import org.pinion.spi.placement.PlacementView;

/** Lost, full and failing holders are replaced, within the brakes. */
class RepairTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final SimulatedCluster cluster = new SimulatedCluster();

    private void startWithoutGrace(int peers) {
        cluster.section.put("grace.period", "0s");
        cluster.start(peers);
    }

    @Test
    void aLostPeerIsReplacedAfterTheGracePeriodWhateverTheWallClockDoes() {
        cluster.start(4);
        List<Cid> pins = cluster.pins(20, 1, 2);
        cluster.run(MINUTE);
        cluster.peer(2).kill();
        cluster.run(MINUTE);
        cluster.peer(0).process().executors.setClock(Duration.ofDays(1));
        cluster.run(Duration.ofMinutes(8));
        assertThat(pins).allMatch(cid -> cluster.allocations(cid).equals(List.of(1, 2)));
        cluster.runUntil(Duration.ofMinutes(2), cluster::isHealed);
    }

    @Test
    void aReplacementThatJoinsLaterGetsTheCopies() {
        startWithoutGrace(3);
        cluster.pins(5, 0, 1, 2);
        cluster.run(MINUTE);
        cluster.peer(2).kill();
        cluster.runUntil(Duration.ofMinutes(2), () -> cluster.peer(0).problems().contains("repair-blocked"));
        cluster.run(Duration.ofMinutes(10));
        cluster.start(1);
        cluster.runUntil(Duration.ofSeconds(20), cluster::isHealed);
        cluster.runUntil(MINUTE, () -> cluster.peer(0).problems().isEmpty());
    }

    @Test
    void withRepairOffNothingMovesAndHealthSaysSo() {
        cluster.repairOn = false;
        startWithoutGrace(3);
        Cid cid = cluster.pin(2, 2, 1, 2);
        cluster.run(MINUTE);
        cluster.peer(2).kill();
        cluster.run(MINUTE);
        assertThat(cluster.allocations(cid)).containsExactly(1, 2);
        assertThat(cluster.peer(0).problems()).containsExactly("repair-off");
        cluster.peer(1).commands().leave("peer2", true, false).close();
        cluster.runUntil(MINUTE, cluster::isHealed);
    }

    @Test
    void aPinAboveItsMinimumIsRepairedOnlyIfThatIsSet() {
        startWithoutGrace(4);
        Cid cid = cluster.pin(1, 2, 1, 2);
        cluster.run(MINUTE);
        cluster.peer(2).kill();
        cluster.run(MINUTE);
        assertThat(cluster.allocations(cid)).containsExactly(1, 2);
        cluster.section.put("replace.above.min", true);
        cluster.peer(0).process().repair().modified(TestSection.of("maintenance.repair", cluster.section));
        cluster.runUntil(MINUTE, cluster::isHealed);
    }

    @Test
    void theOnlyHolderStaysAllocatedUntilItHasSuppliedItsCopy() {
        startWithoutGrace(3);
        Cid cid = cluster.pin(1, 1, 2);
        cluster.run(MINUTE);
        cluster.peer(2).kill();
        cluster.run(Duration.ofMinutes(3));
        assertThat(cluster.allocations(cid)).containsExactly(0, 2);
        cluster.peer(2).start();
        cluster.runUntil(Duration.ofMinutes(2), cluster::isHealed);
    }

    @Test
    void pinsWithTheFewestCopiesGoFirstAndThoseWithNoneLast() {
        cluster.section.put("max.moves", 1);
        startWithoutGrace(5);
        List<Cid> none = cluster.pins(3, 4);
        List<Cid> two = cluster.pins(3, 2, 3, 4);
        List<Cid> one = cluster.pins(3, 3, 4);
        cluster.run(MINUTE);
        int before = cluster.log.size();
        cluster.peer(4).kill();
        cluster.run(MINUTE);
        assertThat(cluster.log.stream()
                        .skip(before)
                        .map(SimulatedCluster.Write::key)
                        .distinct())
                .isEqualTo(Stream.of(one, two, none).flatMap(List::stream).toList());
    }

    @Test
    void theLimitsOnMovesAndBytesHold() {
        assertThat(mostFetchesWith("max.moves", 5)).isEqualTo(5);
        assertThat(mostFetchesWith("max.moves.per.peer", 3)).isEqualTo(3);
        assertThat(mostFetchesWith("max.bytes.in.flight", "2500")).isEqualTo(2);
        assertThat(mostFetchesWith("max.bytes.in.flight", "10")).isEqualTo(1);
    }

    private static long mostFetchesWith(String key, Object value) {
        SimulatedCluster cluster = new SimulatedCluster();
        cluster.section.putAll(Map.of("grace.period", "0s", key, value));
        cluster.start(3).pins(20, 1, 2);
        cluster.run(MINUTE);
        cluster.peer(2).kill();
        AtomicLong most = new AtomicLong();
        cluster.runUntil(
                Duration.ofMinutes(2),
                () -> most.accumulateAndGet(cluster.fetching(), Math::max) >= 0 && cluster.isHealed());
        return most.get();
    }

    @Test
    void aTargetThatIsBusyWithOtherPinsGetsNoFurtherMoves() {
        startWithoutGrace(3);
        cluster.pins(2, 1, 2);
        cluster.run(MINUTE);
        cluster.peer(0).busy = true;
        cluster.peer(2).kill();
        cluster.run(MINUTE);
        cluster.pins(5, 1, 2);
        cluster.run(MINUTE);
        assertThat(cluster.peer(0).fetches).hasSize(2);
        cluster.peer(0).busy = false;
        cluster.runUntil(MINUTE, cluster::isHealed);
    }

    @Test
    void aPauseHoldsForAllPeersAndThroughARestart() {
        startWithoutGrace(4);
        cluster.pins(3, 1, 2);
        cluster.peer(3).commands().setPaused(true);
        cluster.run(MINUTE);
        cluster.peer(2).kill();
        cluster.peer(0).start();
        cluster.run(Duration.ofMinutes(2));
        assertThat(cluster.isHealed()).isFalse();
        assertThat(cluster.peer(3).commands().status())
                .containsEntry("state", "paused")
                .containsEntry("pins_waiting", 3L);
        assertThat(cluster.peer(0).problems()).containsExactly("repair-held");
        cluster.peer(1).commands().setPaused(false);
        cluster.runUntil(MINUTE, cluster::isHealed);
    }

    @Test
    void movesStartOnlyWithinTheHours() {
        cluster.section.put("hours", "00:05-23:00");
        startWithoutGrace(3);
        cluster.pins(3, 1, 2);
        cluster.peer(2).kill();
        cluster.run(Duration.ofMinutes(4));
        assertThat(cluster.peer(0).copies).isEmpty();
        cluster.runUntil(Duration.ofMinutes(2), cluster::isHealed);
        assertThat(TestSection.faults("maintenance.repair", "{\"hours\": \"25:00-03:00\"}"))
                .isNotEmpty();
    }

    @Test
    void theMinorityMovesNothingEvenAfterARestart() {
        startWithoutGrace(5);
        cluster.pins(5, 0, 2);
        cluster.run(MINUTE);
        long writes = cluster.pinWrites(cluster.peer(0));
        cluster.partition(0, 1);
        cluster.run(MINUTE);
        cluster.peer(0).start();
        cluster.peer(1).start();
        cluster.run(Duration.ofMinutes(15));
        assertThat(cluster.pinWrites(cluster.peer(0))).isEqualTo(writes);
        assertThat(cluster.peer(0).problems()).containsExactly("repair-held");
        assertThat(cluster.isHealed()).as("the majority").isTrue();
    }

    @Test
    void whenMostPeersVanishTheOperatorRetiresThem() {
        startWithoutGrace(5);
        Cid cid = cluster.pin(2, 2, 0, 2);
        cluster.run(MINUTE);
        IntStream.of(2, 3, 4).forEach(index -> cluster.peer(index).kill());
        cluster.run(Duration.ofMinutes(2));
        assertThat(cluster.allocations(cid)).containsExactly(0, 2);
        assertThat((String) cluster.peer(1).commands().status().get("hold_reason"))
                .contains("3 of 5", "peers retire");
        cluster.peer(1).commands().leave("peer3", true, false).close();
        cluster.peer(1).commands().leave("peer4", true, false).close();
        cluster.runUntil(MINUTE, cluster::isHealed);
    }

    @Test
    void aFlappingPeerIsReplacedOnlyIfItIsMostlyOfflineAndGetsNoMoves() {
        cluster.section.put("grace.period", "2m");
        cluster.start(4);
        Cid cid = cluster.pin(2, 2, 1, 2);
        cluster.peer(2).freeSpace *= 2;
        flap(5, Duration.ofSeconds(30), MINUTE);
        assertThat(cluster.allocations(cid)).containsExactly(1, 2);
        flap(4, Duration.ofSeconds(80), Duration.ofSeconds(10));
        assertThat(cluster.allocations(cid)).containsExactly(1, 0);
        cluster.peer(0).commands().leave("peer1", false, false).close();
        cluster.run(MINUTE);
        assertThat(cluster.allocations(cid)).containsExactly(0, 3);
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
        Cid cid = cluster.pin(2, 2, 1, 2);
        cluster.peer(2).ipfsUp = false;
        cluster.run(Duration.ofMinutes(9));
        assertThat(cluster.allocations(cid)).containsExactly(1, 2);
        cluster.runUntil(Duration.ofMinutes(2), () -> cluster.allocations(cid).equals(List.of(1, 0)));
    }

    @Test
    void aCopyThatDoesNotFitMovesEvenWithRepairOffAndIsNotPassedAround() {
        cluster.repairOn = false;
        cluster.start(4);
        IntStream.of(0, 2, 3).forEach(index -> cluster.peer(index).failure = PinErrors.DISK_FULL);
        Cid cid = cluster.pinWithoutContent(2, 2, 1, 2);
        cluster.peer(1).copies.add(cid);
        cluster.run(Duration.ofMinutes(5));
        assertThat(cluster.allocations(cid)).containsExactly(1, 3);
        assertThat(cluster.log).hasSize(3);
        cluster.start(1);
        cluster.runUntil(MINUTE, cluster::isHealed);
    }

    @Test
    void aHolderOfIpfsClusterThatKeepsFailingIsReplaced() {
        cluster.start(3);
        cluster.peer(2).reference = true;
        cluster.peer(2).failure = "input/output error";
        cluster.peer(2).start();
        Cid cid = cluster.pinWithoutContent(2, 2, 1, 2);
        cluster.peer(1).copies.add(cid);
        Cid unavailable = cluster.pinWithoutContent(1, 1, 1);
        cluster.runUntil(Duration.ofMinutes(30), () -> cluster.allocations(cid).equals(List.of(1, 0)));
        assertThat(cluster.allocations(unavailable)).containsExactly(1);
    }

    @Test
    void aPeerThatLiesAboutItsSpaceStopsAttractingMoves() {
        startWithoutGrace(4);
        cluster.peer(3).freeSpace = Long.MAX_VALUE;
        cluster.peer(3).failure = PinErrors.DISK_FULL;
        cluster.pins(200, 1, 2);
        cluster.run(MINUTE);
        cluster.peer(2).kill();
        cluster.runUntil(Duration.ofMinutes(2), cluster::isHealed);
        assertThat(cluster.log.stream()
                        .filter(write -> write.value() instanceof Pin pin
                                && pin.allocations().contains(cluster.peer(3).id)))
                .hasSizeBetween(1, 80);
    }

    @Test
    void aTargetThatStallsIsReplaced() {
        cluster.section.put("stall.timeout", "1m");
        startWithoutGrace(4);
        cluster.peer(0).fetchSteps = Integer.MAX_VALUE;
        Cid cid = cluster.pin(2, 2, 1, 2);
        cluster.peer(2).kill();
        cluster.runUntil(Duration.ofMinutes(3), cluster::isHealed);
        assertThat(cluster.allocations(cid)).containsExactly(1, 3);
    }

    @Test
    void aControllerWhosePinSetIsBehindDoesNotUndoAnUnpin() {
        startWithoutGrace(4);
        Cid shared = cluster.pin(2, 2, 1, 2);
        Cid alone = cluster.pin(1, 1, 2);
        cluster.run(MINUTE);
        cluster.peer(0).lagging = true;
        cluster.unpin(shared, 1);
        cluster.unpin(alone, 1);
        cluster.peer(2).kill();
        cluster.run(MINUTE);
        cluster.peer(0).lagging = false;
        cluster.run(MINUTE);
        assertThat(cluster.peer(1).pins).isEmpty();
    }

    @Test
    void anIdleControllerReadsNothingAndCallsNobodyWhileHealthyPinsArrive() {
        cluster.start(3).pins(10, 0, 1, 2);
        cluster.run(MINUTE);
        long scans = cluster.peer(0).scans;
        long calls = cluster.peer(0).calls;
        cluster.pins(100, 1, 2);
        cluster.pin(-1, -1, 0);
        cluster.run(Duration.ofMinutes(10));
        assertThat(cluster.peer(0).scans).isEqualTo(scans);
        assertThat(cluster.peer(0).calls).isEqualTo(calls);
        assertThat(cluster.peer(1).scans + cluster.peer(1).calls).isZero();
    }

    @Test
    void proposedMovesKeepAllCopiesAndAFailedOneIsUndone() {
        cluster.start(5);
        cluster.peer(4).failure = "input/output error";
        List<Cid> pins = List.of(cluster.pin(1, 3, 1, 2), cluster.pin(1, 3, 1, 2));
        pins.forEach(cid -> cluster.demand(cid, 2));
        cluster.run(MINUTE);
        Queue<Move> proposed = new ArrayDeque<>(List.of(
                new Move(pins.get(0), cluster.peer(1).id, cluster.peer(3).id, 0),
                new Move(pins.get(1), cluster.peer(1).id, cluster.peer(4).id, 0)));
        Map<Cid, Boolean> ends = new HashMap<>();
        cluster.peer(0).process().repair().addSource(new MoveSource() {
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
        assertThat(cluster.allocations(pins.get(0))).containsExactly(2, 3);
        assertThat(cluster.allocations(pins.get(1))).containsExactly(2, 1);
    }

    @Test
    void aCopyThatTheRulesNoLongerPermitMoves() {
        cluster.start(3);
        Cid cid = cluster.pin(2, 2, 1, 2);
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
        cluster.runUntil(MINUTE, () -> cluster.allocations(cid).equals(List.of(1, 0)));
    }
}
