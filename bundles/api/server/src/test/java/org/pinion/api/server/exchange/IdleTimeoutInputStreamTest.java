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
package org.pinion.api.server.exchange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.eclipse.jetty.util.thread.ScheduledExecutorScheduler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.api.server.HandDrivenTimers;

class IdleTimeoutInputStreamTest {
    private final ScheduledExecutorScheduler timers = new ScheduledExecutorScheduler("timers", true);

    @BeforeEach
    void start() throws Exception {
        timers.start();
    }

    @AfterEach
    void stop() throws Exception {
        timers.stop();
    }

    /** Gives some bytes and then nothing until it is broken. */
    private static final class Stuck extends InputStream {
        private final CountDownLatch broken = new CountDownLatch(1);
        private int left = 3;

        @Override
        public int read() throws IOException {
            if (left-- > 0) {
                return 'x';
            }
            try {
                broken.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            throw new IOException("closed");
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            if (length == 0) {
                return 0;
            }
            target[offset] = (byte) read();
            return 1;
        }
    }

    @Test
    void aReadThatWaitsTooLongFailsWithTheReason() throws IOException {
        Stuck stuck = new Stuck();
        AtomicInteger cuts = new AtomicInteger();
        try (IdleTimeoutInputStream body = new IdleTimeoutInputStream(stuck, Duration.ofMillis(20), timers, reason -> {
            cuts.incrementAndGet();
            stuck.broken.countDown();
        })) {
            assertThat(body.readNBytes(3)).hasSize(3);
            assertThatThrownBy(body::read).hasMessage("no data of the request body was received for 20ms");
        }
        assertThat(cuts).hasValue(1);
    }

    @Test
    void aSkipIsTimedLikeARead() throws IOException {
        HandDrivenTimers hand = new HandDrivenTimers();
        try (IdleTimeoutInputStream body = new IdleTimeoutInputStream(
                new ByteArrayInputStream(new byte[100]), Duration.ofHours(1), hand, reason -> {})) {
            body.skipNBytes(10);
            assertThat(hand.tasks).hasSize(1);
        }
    }

    @Test
    void aBodyThatWasReadIsNotCut() throws IOException {
        AtomicInteger cuts = new AtomicInteger();
        HandDrivenTimers hand = new HandDrivenTimers();
        try (IdleTimeoutInputStream body = new IdleTimeoutInputStream(
                new ByteArrayInputStream(new byte[100]),
                Duration.ofMillis(1),
                hand,
                reason -> cuts.incrementAndGet())) {
            assertThat(body.read()).isZero();
            Runnable late = hand.tasks.element();
            assertThat(body.readAllBytes()).hasSize(99);
            late.run();
        }
        assertThat(cuts).hasValue(0);
        assertThat(hand.tasks).isEmpty();
    }

    @Test
    void aBodyThatIsLeftInTheMiddleHoldsNoTimer() throws IOException {
        HandDrivenTimers hand = new HandDrivenTimers();
        try (IdleTimeoutInputStream body = new IdleTimeoutInputStream(
                new ByteArrayInputStream(new byte[100]), Duration.ofHours(1), hand, reason -> {})) {
            assertThat(body.readNBytes(10)).hasSize(10);
            assertThat(hand.tasks).hasSize(1);
            body.cancelTimer();
            assertThat(hand.tasks).isEmpty();
            assertThat(body.read()).isZero();
            assertThat(hand.tasks).isEmpty();
        }
    }
}
