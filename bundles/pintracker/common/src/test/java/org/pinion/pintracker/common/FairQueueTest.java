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
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.itests.testkit.fakes.TrackerWorld;
import org.pinion.spi.Pin;
import org.pinion.spi.TrackerStatus;

/** Users take turns in the queue and in the slots. */
class FairQueueTest {
    private static final int MANY = 25_000;

    private final TrackerWorld world = new TrackerWorld();
    private TestTracker tracker = start();

    private TestTracker start() {
        world.serve();
        TestTracker started = new TestTracker(world);
        world.executors.advance(Duration.ofSeconds(10));
        return started;
    }

    private Pin add(String user, int number) {
        Pin plain = everywhere(number);
        Pin pin = plain.withOptions(plain.options().toBuilder()
                .metadata(Map.of("pinion.requests.queue", user))
                .build());
        world.state.add(pin);
        return pin;
    }

    private void pin(String user, int from, int count) {
        for (int i = from; i < from + count; i++) {
            tracker.track(add(user, i));
        }
    }

    private TrackerStatus status(int number) {
        return tracker.status(cid(number)).toCompletableFuture().join().status().status();
    }

    private long running(int from, int count) {
        return IntStream.range(from, from + count)
                .filter(i -> status(i) == TrackerStatus.PINNING)
                .count();
    }

    @Test
    void aBacklogOfUnreachableContentDelaysNeitherAnotherUserNorTheOperator() {
        world.ipfs.waiting = cid -> Duration.ofMinutes(1);
        pin("mallory", 0, MANY);
        world.executors.advance(Duration.ofSeconds(5));

        pin("alice", MANY, 1);
        world.state.add(everywhere(MANY + 1));
        tracker.track(everywhere(MANY + 1));

        assertThat(running(MANY, 2)).isEqualTo(2);
        int starts = Collections.frequency(world.ipfs.order, cid(MANY));
        world.executors.advance(Duration.ofSeconds(30));
        assertThat(Collections.frequency(world.ipfs.order, cid(MANY)))
                .as("a slow search is not restarted")
                .isEqualTo(starts);
    }

    @Test
    void longDownloadsGiveUpHalfOfTheSlots() {
        pin("mallory", 0, 100);
        pin("alice", 100, 100);

        assertThat(running(0, 100)).isEqualTo(5);
        assertThat(running(100, 100)).isEqualTo(5);
    }

    @Test
    void moreUsersThanSlotsTakeTurns() {
        tracker.reconfigure(new TrackerSettings(1_000, 1, Duration.ofDays(1), 5));
        pin("a", 0, 3);
        pin("b", 10, 3);
        pin("c", 20, 3);
        for (int i = 0; i < 9; i++) {
            Objects.requireNonNull(world.ipfs.pinning.get(world.ipfs.order.get(i)))
                    .complete(null);
        }

        assertThat(world.ipfs.order.stream().map(TrackerFakes::number))
                .containsExactly(0, 1, 10, 20, 2, 11, 21, 12, 22);
    }

    @Test
    void aSharedPinWaitsInTheShorterQueue() {
        pin("mallory", 0, 100);
        pin("alice", 99, 1);

        assertThat(status(99)).isEqualTo(TrackerStatus.PINNING);
    }

    @Test
    @Tag("slow")
    void afterARestartAPinBehindABacklogStartsAndTheBacklogIsCompletedLater() {
        tracker.stop();
        for (int i = 0; i < MANY; i++) {
            add("mallory", i);
        }
        add("alice", MANY);
        tracker = start();

        assertThat(status(MANY)).isEqualTo(TrackerStatus.PINNING);

        world.ipfs.holds = false;
        List.copyOf(world.ipfs.pinning.values()).forEach(pin -> pin.complete(null));
        world.executors.advance(Duration.ofMinutes(1));
        assertThat(tracker.pinned()).isEqualTo(MANY + 1);
        assertThat(tracker.pinQueueSize()).isZero();
    }
}
