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

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.simulator.Feature;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.json.model.sizes.PeerUsage;
import org.pinion.json.model.sizes.TotalUsage;
import org.pinion.spi.Pin;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.internal.DiskUse;

/** The counters behind {@code usage} agree with the pin set without reading it. */
class UsageCountersTest extends SizesFixture {
    private final SimulatedPeer writer = add(Map.of());
    private final SimulatedPeer counter = add(Map.of());

    private void write(int number, PeerId... holders) {
        cluster.content.sizes.put(TrackerFakes.cid(number), 100L + number);
        writer.write(holders.length == 0 ? TrackerFakes.everywhere(number) : TrackerFakes.on(number, holders));
    }

    private void assertUsageMatchesThePinSet() {
        List<Pin> pins = SimulatedCluster.drain(counter.get(PinState.class).list(null));
        PinSizes sizes = counter.get(PinSizes.class);
        assertThat(usage(counter).total().pins()).isEqualTo(pins.size());
        for (PeerUsage row : usage(counter).peers()) {
            List<OptionalLong> held = pins.stream()
                    .filter(pin -> !pin.isRemote(row.peer()))
                    .map(sizes::sizeAtDepth)
                    .toList();
            assertThat(row)
                    .returns((long) held.size(), PeerUsage::pins)
                    .returns(held.stream().mapToLong(size -> size.orElse(0)).sum(), PeerUsage::bytes)
                    .returns(held.stream().filter(OptionalLong::isEmpty).count(), PeerUsage::unknownPins);
        }
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3})
    @Tag("slow")
    void theCountersSurviveChangesCrashesAndImports(int seed) {
        Random random = new Random(seed);
        IntStream.range(0, 8).mapToObj(TrackerFakes::cid).forEach(cluster.content.withdrawn::add);
        for (int step = 0; step < 150; step++) {
            int number = random.nextInt(24);
            switch (random.nextInt(12)) {
                case 0 -> counter.start();
                case 1 -> write(number);
                case 2, 3, 4 ->
                    writer.pin(TrackerFakes.cid(number))
                            .ifPresent(pin -> writer.operator().unpin(pin.cid()));
                case 5, 6 -> write(number, writer.id, counter.id);
                default -> write(number, cluster.peer(random.nextInt(2)).id);
            }
            if (step == 100) {
                cluster.importOffline(List.of(TrackerFakes.on(1, writer.id), TrackerFakes.on(20, counter.id)));
            }
            cluster.run(Duration.ofMillis(1L << random.nextInt(13)));
            assertUsageMatchesThePinSet();
        }
    }

    @Test
    void aRestartFindsMissedChangesAndUnknownSizesWithoutListingThePinSet() {
        cluster.content.withdrawn.add(TrackerFakes.cid(0));
        IntStream.range(0, 200).forEach(number -> write(number, writer.id));
        cluster.settle();
        AtomicLong scans = counter.countScans(Feature.SIZES);
        PinState state = counter.get(PinState.class);
        counter.process().stop(Feature.SIZES);
        cluster.content.withdrawn.clear();
        writer.get(PinTracker.class).recover(TrackerFakes.cid(0));
        write(200, writer.id);

        counter.process().start(Feature.SIZES);
        cluster.settle();
        counter.operator().unpin(TrackerFakes.cid(1));

        assertThat(usage(counter).total())
                .returns(state.size(), TotalUsage::pins)
                .returns(0L, TotalUsage::unknownPins);
        assertThat(scans).hasValue(0);
    }

    @Test
    void theRowsOfAnEarlierReleaseAreCountedAndKeepTheirSizes() {
        write(1, writer.id);
        pass(10);
        writer.kill();
        counter.kill();
        byte[] first = "sizes".getBytes(StandardCharsets.US_ASCII);
        byte[] sizes = "sizes/".getBytes(StandardCharsets.US_ASCII);
        WriteBatch earlier = new WriteBatch().deleteRange(Space.META, first, sizes);
        counter.disk
                .scan(Space.META, sizes, "sizes0".getBytes(StandardCharsets.US_ASCII))
                .forEach(row -> earlier.put(Space.META, row.key(), Arrays.copyOf(row.value(), SizeRow.LENGTH)));
        counter.disk.write(earlier, Datastore.Durability.SYNC);

        counter.start();
        pass(5);

        assertThat(counter.get(DiskUse.class).allocatedBytes(writer.id, false)).hasValue(101);
    }
}
