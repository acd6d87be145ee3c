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
package org.pinion.webhooks;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicLong;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.Workers;

/** Real threads with clocks and timers that run faster, and a wall clock that can jump. */
final class FastExecutors implements Executors {
    static final int FAST = 100;

    private final int speed;

    private final Executors real = Executors.onClassPath();
    private final Instant start = real.clock().instant();
    private final long startNanos = real.nanoTime();
    private final AtomicLong skippedNanos = new AtomicLong();

    FastExecutors(int speed) {
        this.speed = speed;
    }

    void skip(Duration time) {
        skippedNanos.addAndGet(time.toNanos());
    }

    @Override
    public Lane lane(String name, int maxQueued) {
        Lane lane = real.lane(name, maxQueued);
        return new Lane() {
            @Override
            public void assertInside() {
                lane.assertInside();
            }

            @Override
            public Cancellable schedule(Duration delay, Runnable task) {
                return lane.schedule(delay.dividedBy(speed), task);
            }

            @Override
            public void close(Duration atMost) {
                lane.close(atMost);
            }

            @Override
            public void execute(Runnable task) {
                lane.execute(task);
            }

            @Override
            public boolean executeAlways(Runnable task) {
                return lane.executeAlways(task);
            }
        };
    }

    @Override
    public Workers workers(String name, int maxThreads, int maxQueued) {
        return real.workers(name, maxThreads, maxQueued);
    }

    @Override
    public InstantSource clock() {
        return () -> start.plusNanos(nanoTime() + skippedNanos.get());
    }

    @Override
    public long nanoTime() {
        return (real.nanoTime() - startNanos) * speed;
    }
}
