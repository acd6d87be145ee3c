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
package org.pinion.toolkit.job.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Parts;
import org.pinion.spi.state.internal.PinChanges;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.job.Next;

class PinFeedTest {
    private final TestServices services = new TestServices();
    private final ManualExecutors executors = new ManualExecutors();
    private final TrackerFakes.State state = new TrackerFakes.State();
    private final TreeSet<Cid> derived = new TreeSet<>();
    private PinFeed feed;
    private int passed;

    @BeforeEach
    void hundredPins() {
        services.put(Datastore.class, new TrackerFakes.Store());
        services.put(PinState.class, state);
        services.put(PinChanges.class, state);
        IntStream.range(0, 100).forEach(number -> state.add(pin(number)));
        restart();
    }

    @Test
    void aRestartResumesARebuildAndLaterPassesOnlyTheChanges() {
        IntStream.range(0, 5).forEach(any -> step());
        assertThat(feed.isRebuilding()).isTrue();
        restart();
        catchUp();
        assertThat(passed).isEqualTo(100);

        state.pins.pollFirstEntry();
        assertThat(feed.next()).isEqualTo(Next.NOW);
        restart();
        catchUp();
        assertThat(passed).isEqualTo(101);
    }

    @Test
    void derivedRowsFollowThePinSetThroughRestartsAndNewEpochs() {
        Random random = new Random(3);
        for (int round = 0; round < 1000; round++) {
            Pin pin = pin(random.nextInt(120));
            state.pins.compute(pin.cid(), (cid, old) -> old == null ? pin : null);
            switch (random.nextInt(20)) {
                case 0 -> state.newEpoch();
                case 1 -> restart();
                case 2 -> catchUp();
                case 3 -> feed.poll(7);
                default -> step();
            }
        }
    }

    private void restart() {
        feed = new PinFeed(
                new Parts(services.context()),
                executors,
                "test/position",
                after -> Cursor.of(after == null ? derived : derived.tailSet(after, false)));
    }

    private void step() {
        PinFeed.Page page = feed.poll(7);
        page.cids().forEach(derived::remove);
        page.cids().stream().filter(state::contains).forEach(derived::add);
        passed += page.cids().size();
        feed.commit(page, new WriteBatch());
    }

    private void catchUp() {
        while (feed.next().delay().isPresent()) {
            step();
        }
        assertThat(List.copyOf(derived)).isEqualTo(List.copyOf(state.pins.keySet()));
    }

    private static Pin pin(int number) {
        return Pin.of(Cid.v1(Cid.RAW, Multihash.sha256(new byte[] {(byte) number})), PinOptions.NONE);
    }
}
