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

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.Workers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the steps of a background job one at a time, and pauses after each in proportion to its duration. Any thread. */
final class PacedJob implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.maintenance.sizes");

    /** Changes that come together are handled in one step. */
    private static final Duration GATHER = Duration.ofMillis(200);

    private static final Duration RETRY = Duration.ofSeconds(10);

    /** One step, which may block. */
    @FunctionalInterface
    interface Step {
        /** Returns the time until there is more to do, or null if there is nothing until the next {@link PacedJob#wake}. */
        @Nullable
        Duration run();
    }

    /**
     * How a job pauses.
     *
     * @param factor the pause as a multiple of the step's duration
     * @param longest the longest pause
     */
    record Pace(int factor, Duration longest) {}

    private final String name;
    private final Executors executors;
    private final Pace pace;
    private final Step step;
    private final Lane timers;
    private final Workers worker;

    private volatile boolean woken;
    private boolean running;
    private @Nullable Cancellable timer;
    private long dueNanos;
    private long pausedUntilNanos;

    PacedJob(String name, Executors executors, Pace pace, Step step) {
        this.name = name;
        this.executors = executors;
        this.pace = pace;
        this.step = step;
        timers = executors.lane(name + ".timer", 16);
        worker = executors.workers(name, 1, 1);
        pausedUntilNanos = executors.nanoTime();
    }

    /** Has a step run soon. Only the first call before a step costs more than a volatile read. */
    void wake() {
        if (!woken) {
            synchronized (this) {
                woken = true;
                if (!running) {
                    schedule(GATHER);
                }
            }
        }
    }

    private synchronized void schedule(Duration delay) {
        long now = executors.nanoTime();
        long wait = Math.max(Math.max(delay.toNanos(), pausedUntilNanos - now), 1);
        if (timer != null) {
            if (dueNanos - now <= wait) {
                return;
            }
            timer.cancel();
        }
        dueNanos = now + wait;
        timer = timers.schedule(Duration.ofNanos(wait), this::start);
    }

    private void start() {
        synchronized (this) {
            timer = null;
            if (running) {
                return;
            }
            running = true;
            woken = false;
        }
        worker.execute(this::run);
    }

    private void run() {
        long began = executors.nanoTime();
        Duration next = RETRY;
        try {
            next = step.run();
        } catch (ClusterException e) {
            // The component that failed reports its own problem.
            LOG.debug("{} failed and will be retried", name, e);
        } catch (RuntimeException e) {
            LOG.warn("{} failed and will be retried", name, e);
        } finally {
            finished(began, next);
        }
    }

    private synchronized void finished(long beganNanos, @Nullable Duration next) {
        long now = executors.nanoTime();
        running = false;
        pausedUntilNanos = now
                + Math.min((now - beganNanos) * pace.factor(), pace.longest().toNanos());
        if (woken) {
            schedule(GATHER);
        }
        if (next != null) {
            schedule(next);
        }
    }

    @Override
    public void close() {
        timers.close();
        worker.close();
    }
}
