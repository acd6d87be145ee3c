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
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.exec.Executors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Measures pins one at a time, and at most a fifth of the time. Any thread. */
final class MeasurementQueue implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.maintenance.sizes");
    private static final PacedJob.Pace PACE = new PacedJob.Pace(4, Duration.ofMinutes(5));
    private static final long STEP_NANOS = Duration.ofMillis(50).toNanos();
    private static final int MAX_WAITING = 4096;
    private static final int BUSY = 1024;

    private final Executors executors;
    private final Function<Cid, Optional<SizeRow>> method;
    private final BiConsumer<Cid, SizeRow> results;
    private final PacedJob job;
    private final Set<Cid> waiting = new LinkedHashSet<>();
    private volatile boolean lastFailed;

    /**
     * Creates an empty queue.
     *
     * @param method blocks; it returns nothing for a pin that cannot be measured yet
     */
    MeasurementQueue(
            String name,
            Executors executors,
            Function<Cid, Optional<SizeRow>> method,
            BiConsumer<Cid, SizeRow> results) {
        this.executors = executors;
        this.method = method;
        this.results = results;
        job = new PacedJob(name, executors, PACE, this::step);
    }

    /** Drops the pin if the queue is full; the caller retries every pin until it has a size. */
    void offer(Cid cid) {
        synchronized (this) {
            if (waiting.size() < MAX_WAITING) {
                waiting.add(cid);
            }
        }
        job.wake();
    }

    /** Whether a pass over the pin set should wait. It does not wait for a queue whose measurements fail. */
    synchronized boolean isBusy() {
        return waiting.size() > BUSY && !lastFailed;
    }

    private synchronized @Nullable Cid first() {
        return waiting.isEmpty() ? null : waiting.iterator().next();
    }

    private synchronized void remove(Cid cid) {
        waiting.remove(cid);
    }

    private @Nullable Duration step() {
        long began = executors.nanoTime();
        for (Cid cid = first(); cid != null; cid = first()) {
            try {
                Optional<SizeRow> size = method.apply(cid);
                lastFailed = false;
                if (size.isPresent()) {
                    results.accept(cid, size.get());
                }
            } catch (ClusterException | IllegalArgumentException e) {
                lastFailed = true;
                LOG.debug("pin {} could not be measured: {}", cid, e.getMessage());
            } finally {
                remove(cid);
            }
            if (executors.nanoTime() - began > STEP_NANOS
                    || Thread.currentThread().isInterrupted()) {
                return Duration.ZERO;
            }
        }
        return null;
    }

    @Override
    public void close() {
        job.close();
    }
}
