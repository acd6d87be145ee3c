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
package org.pinion.ipfsconnector.embedded.blockstore;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.datastore.Datastore;

class GcHoldsTest {
    private static final Cid BLOCK = TrackerFakes.cid(1);

    private final Datastore store = new TrackerFakes.Store();
    private final GarbageLedger garbage = new GarbageLedger(store);
    private final GcHolds holds = new GcHolds(store, new ReentrantLock(), garbage);

    private static MarkFilter filter() {
        return new MarkFilter(100, 4096, 0, 1);
    }

    private HeldBlocks holdOnDisk() {
        HeldBlocks held = holds.open();
        assertThat(holds.hold(held, BLOCK)).isTrue();
        held.spill(store);
        return held;
    }

    @Test
    void aBlockIsHeldUntilItsLastHoldEnds() {
        HeldBlocks first = holdOnDisk();
        HeldBlocks second = holdOnDisk();
        assertThat(holds.hold(first, BLOCK)).isFalse();
        first.close();
        assertThat(List.of(BLOCK, TrackerFakes.cid(2)))
                .filteredOn(holds::isHeld)
                .containsExactly(BLOCK);
        assertThat(holds.hasOpen()).isTrue();

        second.close();

        assertThat(holds.hasOpen()).isFalse();
        MarkFilter marks = filter();
        holds.markInto(marks);
        assertThat(marks.spares(BLOCK.multihash())).isFalse();
    }

    @Test
    void aBlockThatACollectionHasSparedIsGarbageAfterItsHold() {
        HeldBlocks before = holdOnDisk();
        holds.markInto(filter());

        for (HeldBlocks held : List.of(before, holdOnDisk())) {
            long version = garbage.version();
            held.close();
            assertThat(garbage.version()).isGreaterThan(version);
        }
    }

    @Test
    void theEndOfAnEarlierCollectionDoesNotStopTheMarksOfALaterOne() {
        MarkFilter earlier = filter();
        MarkFilter later = filter();
        holds.markInto(earlier);
        holds.markInto(later);

        holds.stopMarking(earlier);

        assertThat(List.of(earlier, later)).filteredOn(holds::isMarking).containsExactly(later);
    }
}
