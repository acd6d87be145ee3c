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
package org.pinion.pintracker.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;
import static org.pinion.itests.testkit.fakes.TrackerFakes.everywhere;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pinion.itests.testkit.fakes.TrackerWorld;
import org.pinion.pintracker.common.intake.PinsetChangeQueue;
import org.pinion.pintracker.common.queue.OperationTable;
import org.pinion.spi.Pin;
import org.pinion.spi.PinInfo;
import org.pinion.spi.StatusFilter;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.ForwardingDatastore;
import org.pinion.spi.flow.Cursor;

/** Of millions that wait few are in memory, and none is forgotten. */
class LongQueueTest {
    private static final int PINS = OperationTable.MAX_IN_MEMORY + 10_000;

    private final TrackerWorld world = new TrackerWorld();
    private TestTracker tracker;

    @BeforeEach
    void start() {
        world.serve();
        tracker = new TestTracker(world);
        world.executors.advance(Duration.ofSeconds(10));
    }

    private void pinAll() {
        for (int i = 0; i < PINS; i++) {
            world.state.add(everywhere(i));
            tracker.track(everywhere(i));
        }
        world.executors.advance(PinsetChangeQueue.BATCH_INTERVAL);
    }

    private TrackerStatus status(int number) {
        return tracker.status(cid(number)).toCompletableFuture().join().status().status();
    }

    private long count(String filter) {
        long count = 0;
        try (Cursor<PinInfo> all = tracker.statusAll(StatusFilter.parse(filter))) {
            while (all.next() != null) {
                count++;
            }
        }
        return count;
    }

    private void goOn() {
        world.ipfs.holds = false;
        List.copyOf(world.ipfs.pinning.values()).forEach(pin -> pin.complete(null));
        List.copyOf(world.ipfs.unpinning.values()).forEach(unpin -> unpin.complete(null));
        world.executors.advance(Duration.ofMinutes(1));
    }

    @Test
    @Tag("slow")
    void pinsThatDoNotFitIntoMemoryArriveWhenThereIsRoom() {
        pinAll();
        assertThat(tracker.pinQueueSize()).isEqualTo(PINS - TrackerSettings.DEFAULT.concurrentPins());
        assertThat(status(PINS - 1)).isEqualTo(TrackerStatus.PIN_QUEUED);
        assertThat(count("pin_queued")).isEqualTo(tracker.pinQueueSize());

        goOn();

        assertThat(tracker.pinned()).isEqualTo(PINS);
        assertThat(world.ipfs.held).hasSize(PINS);
        assertThat(tracker.pinQueueSize()).isZero();
    }

    @Test
    void whatIsNewDoesNotWaitForOldPins() {
        for (int i = 0; i < PINS; i++) {
            Pin old = everywhere(i).withTimestamp(Instant.EPOCH);
            world.state.add(old);
            tracker.track(old);
        }
        world.state.add(everywhere(PINS));
        tracker.track(everywhere(PINS));
        world.executors.advance(PinsetChangeQueue.BATCH_INTERVAL);

        world.ipfs.pinning.get(cid(0)).complete(null);

        assertThat(status(PINS)).isEqualTo(TrackerStatus.PINNING);
    }

    @Test
    @Tag("slow")
    void aComparisonMeanwhileMakesNoneLookLost() {
        pinAll();
        tracker.reconcile();
        assertThat(status(PINS - 1)).isEqualTo(TrackerStatus.PIN_QUEUED);
        goOn();
        assertThat(tracker.pinned()).isEqualTo(PINS);
    }

    @Test
    @Tag("slow")
    void theirNumberIsThatOfAllAlsoWhenTheyAreTriedOnceMore() {
        pinAll();
        for (int i = 0; i < 2; i++) {
            try (Cursor<PinInfo> again = tracker.recoverAll()) {
                while (again.next() != null) {
                    // each is queued, or left
                }
            }
            assertThat(tracker.pinQueueSize()).isEqualTo(PINS - TrackerSettings.DEFAULT.concurrentPins());
        }
    }

    @Test
    @Tag("slow")
    void unpinsThatDoNotFitIntoMemoryAreDoneToo() {
        world.ipfs.holds = false;
        pinAll();
        world.executors.advance(Duration.ofMinutes(1));
        assertThat(tracker.pinned()).isEqualTo(PINS);
        world.ipfs.holds = true;
        for (int i = 0; i < PINS; i++) {
            world.state.pins.remove(cid(i));
            tracker.untrack(everywhere(i));
        }

        goOn();

        assertThat(world.ipfs.held).isEmpty();
        assertThat(tracker.pinned()).isZero();
    }

    @Test
    void pinsThatCompleteTogetherShareOneWrite() {
        List<Integer> writes = new ArrayList<>();
        world.serve(new ForwardingDatastore(world.store) {
            @Override
            public void write(WriteBatch batch, Durability durability) {
                writes.add(batch.changes().size());
                super.write(batch, durability);
            }
        });
        world.executors.advance(Duration.ofSeconds(10));
        for (int i = 0; i < 8; i++) {
            world.state.add(everywhere(i));
            tracker.track(everywhere(i));
        }
        writes.clear();

        world.executors.pause();
        List.copyOf(world.ipfs.pinning.values()).forEach(pin -> pin.complete(null));
        world.executors.run();

        assertThat(writes).as("eight rows and their totals").containsExactly(9);
        assertThat(tracker.pinned()).isEqualTo(8);
    }

    @Test
    void aPinThatSomebodyWaitsForWaitsForNoBatch() {
        for (int i = 0; i < 200; i++) {
            world.state.add(everywhere(i));
            tracker.track(everywhere(i));
        }
        world.executors.advance(PinsetChangeQueue.BATCH_INTERVAL);
        world.state.add(everywhere(200));
        tracker.reconcile(cid(200)).toCompletableFuture().join();
        tracker.reconcile(cid(2)).toCompletableFuture().join();
        long queued = tracker.pinQueueSize();

        tracker.track(everywhere(200));
        assertThat(tracker.pinQueueSize()).isEqualTo(queued + 1);

        world.ipfs.pinning.get(cid(0)).complete(null);
        world.ipfs.pinning.get(cid(1)).complete(null);
        assertThat(tracker.pinned()).isOne();
        world.ipfs.pinning.get(cid(2)).complete(null);
        assertThat(tracker.pinned()).isEqualTo(3);
    }

    @Test
    void behindALongQueueSlotsAreFreedAtOnceAndRowsFollowInABatchWithoutUndoingAnUnpin() {
        for (int i = 0; i < 200; i++) {
            world.state.add(everywhere(i));
            tracker.track(everywhere(i));
        }
        world.executors.advance(Duration.ofMillis(500));

        for (int i = 0; i < 30; i++) {
            world.ipfs.pinning.get(cid(i)).complete(null);
        }
        assertThat(tracker.pinned()).isOne();
        tracker.untrack(everywhere(5));
        world.executors.advance(PinsetChangeQueue.BATCH_INTERVAL);

        assertThat(tracker.pinned()).isEqualTo(29);
        assertThat(world.ipfs.unpinning).containsOnlyKeys(cid(5));
    }
}
