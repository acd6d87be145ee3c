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
package org.pinion.consensus.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.state.internal.UnpinHolds;
import org.pinion.state.PinStateComponent;
import org.pinion.state.ProtobufPinCodec;

class PinRemovalsTest {
    @ParameterizedTest
    @EnumSource
    void allPinsGoInPagesWithTheirHoldAndDeferredOnesAreReportedLater(UnpinHolds.Hold hold) {
        Datastore store = new TrackerFakes.Store();
        TestServices services = new TestServices();
        services.put(Datastore.class, store);
        PinStateComponent pins = new PinStateComponent(services.context(), new ManualExecutors());
        Consumer<WriteBatch> write = batch -> {
            store.write(batch, Datastore.Durability.LATER);
            pins.written();
        };
        WriteBatch initial = new WriteBatch();
        IntStream.range(0, 2001).forEach(number -> pins.put(initial, TrackerFakes.everywhere(number)));
        write.accept(initial);
        List<Integer> reported = new ArrayList<>();

        new PinRemovals(new PinStorage(store, pins, pins, new ProtobufPinCodec()), hold).removeAll((batch, changes) -> {
            write.accept(batch);
            reported.add(changes.size());
            assertThat(pins.size()).isEqualTo(2 - reported.size());
        });

        assertThat(reported).isEqualTo(hold == UnpinHolds.Hold.DEFERRED ? List.of(0, 0) : List.of(2000, 1));
        assertThat(UnpinHolds.of(store, cid(0))).isEqualTo(hold);
    }
}
