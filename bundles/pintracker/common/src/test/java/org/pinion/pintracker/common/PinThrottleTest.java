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
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;
import static org.pinion.itests.testkit.fakes.TrackerFakes.everywhere;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.itests.testkit.fakes.TrackerWorld;
import org.pinion.pintracker.common.intake.PinThrottle;
import org.pinion.pintracker.common.intake.PinsetChangeQueue;
import org.pinion.spi.PinInfo;
import org.pinion.spi.StatusFilter;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.flow.Cursor;

/** Pins are throttled during a burst of changes if {@code pin_throttle_rate} is set, and never otherwise. */
class PinThrottleTest {
    private static final int PER_SECOND = 200;

    private final TrackerWorld world = new TrackerWorld();
    private TestTracker tracker;
    private int sent;

    @BeforeEach
    void start() {
        world.serve();
        world.ipfs.holds = false;
        tracker = new TestTracker(world);
        world.executors.advance(Duration.ofSeconds(10));
    }

    private void throttleTo(int rate) {
        tracker.reconfigure(TrackerSettings.of(Map.of("pin.throttle.rate", rate), "test"));
    }

    private void send(int pins, int perSecond) {
        for (int i = 0; i < pins; i++) {
            world.executors.advance(Duration.ofSeconds(1).dividedBy(perSecond));
            world.state.add(everywhere(sent));
            tracker.track(everywhere(sent++));
        }
    }

    @Test
    void nothingIsThrottledByDefaultEvenOnABusyMachine() {
        world.executors.processorLoad(1);
        send(2 * PER_SECOND, PER_SECOND);
        world.executors.advance(PinsetChangeQueue.BATCH_INTERVAL);

        assertThat(tracker.pinned()).isEqualTo(sent);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 30, 100})
    void pinsStartAtTheConfiguredRateDuringABurstAndAllRightAfterIt(int rate) {
        world.executors.processorLoad(0);
        throttleTo(rate);
        send(PER_SECOND, PER_SECOND);
        long before = tracker.pinned();
        send(5 * PER_SECOND, PER_SECOND);

        assertThat(tracker.pinned() - before).isBetween(4L * rate, 6L * rate);

        world.executors.advance(Duration.ofMillis(250));
        assertThat(tracker.pinned()).isEqualTo(sent);
    }

    @Test
    void switchingTheThrottleOffReleasesTheQueueDuringABurst() {
        throttleTo(1);
        send(PER_SECOND, PER_SECOND);
        assertThat(tracker.pinned()).isLessThan(sent / 2);

        throttleTo(0);
        send(PER_SECOND / 10, PER_SECOND);
        world.executors.advance(PinsetChangeQueue.BATCH_INTERVAL);

        assertThat(tracker.pinned()).isEqualTo(sent);
    }

    @Test
    void aThrottledPinIsQueuedAndNotLost() {
        throttleTo(1);
        send(PER_SECOND, PER_SECOND);
        for (int i = 0; i < 5; i++) {
            send(1, PER_SECOND);
            PinInfo last = tracker.status(cid(sent - 1)).toCompletableFuture().join();
            assertThat(last.status().status()).isEqualTo(TrackerStatus.PIN_QUEUED);
            send(1, PER_SECOND);
            try (Cursor<PinInfo> lost = tracker.statusAll(StatusFilter.parse("unexpectedly_unpinned"))) {
                assertThat(lost.next()).isNull();
            }
        }
    }

    @Test
    void aSlowStreamAndAShortBurstAreNotThrottled() {
        throttleTo(1);
        send(500, PinThrottle.BURST_RATE);
        send(PinThrottle.BURST_ALLOWANCE - 5, 100_000);

        assertThat(tracker.pinned()).isEqualTo(sent);
    }

    @Test
    void anEndlessBurstDelaysNoPinForMoreThanAMinute() {
        throttleTo(1);
        send(((int) PinThrottle.MAX_DELAY.toSeconds() + 30) * PER_SECOND, PER_SECOND);

        assertThat(tracker.pinned()).isBetween(29L * PER_SECOND, 31L * PER_SECOND);
    }

    @Test
    void aNegativeRateIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> throttleTo(-1))
                .withMessageContaining("pin_throttle_rate");
    }
}
