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
package org.pinion.maintenance.sizes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;
import static org.pinion.itests.testkit.fakes.TrackerFakes.on;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.spi.Metric;
import org.pinion.spi.Pin;
import org.pinion.spi.capacity.FetchProgress;
import org.pinion.spi.capacity.PeerSpace;
import org.pinion.spi.capacity.PeerSpaces;
import org.pinion.spi.capacity.SizeRecorder;
import org.pinion.spi.capacity.SizeReports;
import org.pinion.spi.informer.internal.InformerTrigger;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.placement.AllocationFilter;

/** Reservations and the high-water mark. */
class PeerSpacesTest extends SizesFixture {
    private final SimulatedPeer allocator = add(Map.of("high.water.percent", 80));
    private final SimulatedPeer target = add(Map.of("high.water.percent", 90));
    private final PeerSpaces spaces = allocator.get(PeerSpaces.class);
    private final AllocationFilter filter = (AllocationFilter) spaces;

    private void report(SimulatedPeer peer, long used) {
        peer.node.capacityBytes = 1000;
        peer.node.otherBytes += used - peer.node.usedBytes();
        peer.get(InformerTrigger.class).measureSoon();
        pass(2);
    }

    private void receiveFromTarget(String name, String value) {
        long expiry = Metric.unixNanos(cluster.in(Duration.ofHours(1)));
        allocator.get(Monitor.class).log(new Metric(name, target.id, value, expiry, true, 0, false, 0));
    }

    @Test
    void aPeerGetsNoCopyThatWouldTakeItBeyondItsOwnMark() {
        report(target, 700);
        assertThat(filter.refusal(target.id, 200)).isEmpty();
        assertThat(filter.refusal(target.id, 201)).get().asString().contains("only 200 bytes", "90%");

        spaces.reserve(target.id, cid(1), 200);
        spaces.reserve(target.id, cid(1), 200);

        assertThat(spaces.of(target.id)).contains(new PeerSpace(1000, 700, 200, 900));
        assertThat(filter.refusal(target.id, 0)).contains("has reached its high-water mark of 90%");
    }

    @Test
    void withoutAMarkNothingIsRefused() {
        SimulatedPeer old = add(Map.of());
        report(old, 1000);

        assertThat(filter.refusal(old.id, 5000)).isEmpty();
        assertThat(old.problems()).noneMatch(code -> code.startsWith("high-water"));
    }

    @Test
    void theHolderTakesOverAReservationAndEveryPeerSeesWhatIsStillMissing() {
        Pin pin = on(1, target.id);
        report(target, 100);
        cluster.content.sizes.put(cid(1), 300L);
        target.node.fetchTime = Duration.ofMinutes(1);
        allocator.write(pin);
        allocator.get(SizeRecorder.class).measured(pin, 300);
        spaces.reserve(target.id, cid(1), 300);
        pass(10);

        target.node.fetching.put(cid(1), 120L);
        report(target, 220);

        assertThat(spaces.of(target.id)).contains(new PeerSpace(1000, 220, 180, 900));
        SimulatedPeer late = add(Map.of());
        report(target, 220);
        assertThat(late.get(PeerSpaces.class).of(target.id)).isEqualTo(spaces.of(target.id));
        assertThat(allocator.get(SizeReports.class).fetching(target.id))
                .containsEntry(cid(1), new FetchProgress(120, 300));

        pass(60);
        report(target, 400);
        assertThat(spaces.of(target.id)).contains(new PeerSpace(1000, 400, 0, 900));
    }

    @Test
    void manyReservationsAllCount() {
        report(target, 0);
        for (int number = 0; number < 800; number++) {
            spaces.reserve(target.id, cid(number), 1);
        }

        assertThat(spaces.of(target.id).orElseThrow().reserved()).isEqualTo(800);
    }

    @Test
    void aGoPeerIsHeldToTheMarkOfTheAllocatingPeer() {
        PeerId go = addGoPeer(750, 1000);

        assertThat(spaces.of(go)).contains(new PeerSpace(1000, 750, 0, 800));
        assertThat(filter.refusal(go, 51)).isPresent();
    }

    @Test
    void absurdReportsOverflowNothing() {
        PeerId unlimited = addGoPeer(5, -1);
        assertThat(filter.refusal(unlimited, 1L << 40)).isEmpty();

        String huge = Long.toUnsignedString(-1);
        receiveFromTarget("capacity", "capacity=1 used=" + huge + " incoming=" + huge + " high_water_percent=" + huge);
        for (int number = 0; number < 2000; number++) {
            spaces.reserve(target.id, cid(number), Long.MAX_VALUE);
        }
        assertThat(spaces.of(target.id)).contains(new PeerSpace(1, Bytes.MAX, Bytes.MAX, 1));
        assertThat(filter.refusal(target.id, 0)).isPresent();

        for (String value :
                List.of("", "capacity=-1 used=0 incoming=0 high_water_percent=0", "= ==", "9".repeat(5000))) {
            receiveFromTarget("capacity", value);
            receiveFromTarget("freespace", value);
            assertThat(spaces.of(target.id)).as(value).isEmpty();
        }
    }

    @Test
    void aPeerReportsThatItIsNearItsMarkOrHasReachedIt() {
        report(target, 860);
        assertThat(target.problems()).isEmpty();
        cluster.run(Duration.ofMinutes(6));
        report(target, 860);
        assertThat(target.problems()).containsExactly("high-water-near");
        report(target, 900);
        assertThat(target.problems()).containsExactly("high-water-reached");
        report(target, 100);
        assertThat(target.problems()).isEmpty();
    }
}
