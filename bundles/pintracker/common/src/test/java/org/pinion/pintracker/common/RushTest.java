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
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.itests.testkit.fakes.TrackerWorld;
import org.pinion.spi.PinInfo;
import org.pinion.spi.StatusFilter;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.flow.Cursor;

/** Acknowledgements go before pinning while processors are short, and only then. */
class RushTest {
    private static final int PER_SECOND = 200;

    private final TrackerWorld world = new TrackerWorld();
    private TestTracker tracker;
    private int sent;

    @BeforeEach
    void start() {
        world.serve();
        world.ipfs.holds = false;
        world.executors.processorLoad(0.9);
        tracker = new TestTracker(world);
        world.executors.advance(Duration.ofSeconds(10));
    }

    private void send(int pins, int perSecond) {
        for (int i = 0; i < pins; i++) {
            world.executors.advance(Duration.ofSeconds(1).dividedBy(perSecond));
            world.state.add(everywhere(sent));
            tracker.track(everywhere(sent++));
        }
    }

    @Test
    void fewPinsBeginInARushAndAllRightAfterIt() {
        send(PER_SECOND, PER_SECOND);
        long before = tracker.pinned();
        send(5 * PER_SECOND, PER_SECOND);

        assertThat(tracker.pinned() - before).isBetween(4L, 6L);

        world.executors.advance(Duration.ofMillis(250));
        assertThat(tracker.pinned()).isEqualTo(sent);
    }

    @Test
    void aPinThatWasJustAcknowledgedIsQueuedAndNotLost() {
        send(PER_SECOND, PER_SECOND);
        for (int i = 0; i < 5; i++) {
            send(1, PER_SECOND);
            assertThat(tracker.status(cid(sent - 1))
                            .toCompletableFuture()
                            .join()
                            .status()
                            .status())
                    .isEqualTo(TrackerStatus.PIN_QUEUED);
            send(1, PER_SECOND);
            try (Cursor<PinInfo> lost = tracker.statusAll(StatusFilter.parse("unexpectedly_unpinned"))) {
                assertThat(lost.next()).isNull();
            }
        }
    }

    @Test
    void nothingWaitsWhereProcessorsAreLeft() {
        world.executors.processorLoad(0.1);
        send(2 * PER_SECOND, PER_SECOND);

        assertThat(tracker.pinned()).isEqualTo(sent);
    }

    @Test
    void aCalmStreamAndAFewAtOnceAreNoRush() {
        send(500, Rush.CALM_RATE);
        send(Rush.FEW - 5, 100_000);

        assertThat(tracker.pinned()).isEqualTo(sent);
    }

    @Test
    void aRushWithoutAnEndHoldsNoPinUpForLong() {
        int longest = (int) Rush.LONGEST_WAIT.toSeconds();
        send((longest + 30) * PER_SECOND, PER_SECOND);

        assertThat(tracker.pinned()).isBetween(29L * PER_SECOND, 31L * PER_SECOND);
    }
}
