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
package org.pinion.api.common;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.observations.Span;

/**
 * Runs a limited number of download tasks at once. A task that waits for a block from another node gives its place to the next one, so
 * requests for missing content do not delay the others. The threads that wait in this way are limited too. Thread-safe.
 */
final class DownloadThreads implements AutoCloseable {
    /** A shorter wait is not worth another thread. */
    private static final long LONG_WAIT_NANOS = Duration.ofMillis(90).toNanos();

    /** How long a task that finds no room among the waiting ones may delay the queue. */
    private static final long MAX_DELAY_NANOS = Duration.ofSeconds(5).toNanos();

    private final Workers workers;
    private final int maxRunning;
    private final int maxWaiting;
    private final int maxQueued;
    private final Queue<Turn> queue = new ArrayDeque<>();
    private int running;
    private int waiting;
    private boolean isClosed;

    DownloadThreads(String name, int maxRunning, int maxWaiting, int maxQueued, Executors executors) {
        this.maxRunning = maxRunning;
        this.maxWaiting = maxWaiting;
        this.maxQueued = maxQueued;
        workers = executors.workers(name, maxRunning + maxWaiting, maxRunning + maxWaiting);
    }

    /** One task, and the place that it holds. */
    final class Turn {
        private final Runnable task;
        private final Consumer<Throwable> onFailure;
        private boolean hasLeftPlace;

        private Turn(Consumer<Turn> work, Consumer<Throwable> onFailure) {
            this.task = Span.carry(() -> work.accept(this));
            this.onFailure = onFailure;
        }

        /**
         * Reports, on the task's thread, for how long it has been waiting for a block.
         *
         * @throws ClusterException {@code UNAVAILABLE} if it has to end, because others need its thread
         */
        void waitsForBlock(long nanos) {
            if (!hasLeftPlace && nanos >= LONG_WAIT_NANOS) {
                start(leavePlace(this, nanos));
            }
        }
    }

    /** Queues a task without blocking. {@code onFailure} gets what it throws, or {@code UNAVAILABLE} if it will not run. */
    void submit(Consumer<Turn> work, Consumer<Throwable> onFailure) {
        Turn turn = new Turn(work, onFailure);
        if (enqueue(turn)) {
            start(next());
        } else {
            refuse(turn);
        }
    }

    /** Whether another task would be queued. */
    synchronized boolean isBusy() {
        return running == maxRunning;
    }

    private synchronized boolean enqueue(Turn turn) {
        return !isClosed && queue.size() < maxQueued && queue.add(turn);
    }

    private static void refuse(Turn turn) {
        turn.onFailure.accept(new ClusterException(
                ErrorCode.UNAVAILABLE, "too many requests wait, or the API is stopping; try again later"));
    }

    private synchronized @Nullable Turn next() {
        if (running == maxRunning || queue.isEmpty()) {
            return null;
        }
        running++;
        return queue.remove();
    }

    private synchronized @Nullable Turn leavePlace(Turn turn, long waitedNanos) {
        if (waiting < maxWaiting) {
            turn.hasLeftPlace = true;
            waiting++;
            running--;
        } else if (waitedNanos >= MAX_DELAY_NANOS && !queue.isEmpty()) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    "a block has not been found yet, and " + maxWaiting
                            + " other downloads wait for theirs; try again later");
        }
        return next();
    }

    private synchronized @Nullable Turn end(Turn turn) {
        if (turn.hasLeftPlace) {
            waiting--;
        } else {
            running--;
        }
        return next();
    }

    private void start(@Nullable Turn first) {
        if (first == null) {
            return;
        }
        // The thread goes on with the tasks of other requests, so it must not inherit the caller's span.
        Span callers = Span.enter(null);
        try {
            var unused = workers.<Void>call("the API is stopping", () -> {
                        runFrom(first);
                        return null;
                    })
                    .exceptionally(refused -> {
                        first.onFailure.accept(refused);
                        return null;
                    });
        } finally {
            Span.enter(callers);
        }
    }

    private void runFrom(Turn first) {
        for (Turn turn = first; turn != null; turn = end(turn)) {
            try {
                turn.task.run();
            } catch (RuntimeException | Error failure) {
                turn.onFailure.accept(failure);
            }
        }
    }

    /** Refuses the queued tasks and interrupts the others. */
    @Override
    public void close() {
        List<Turn> dropped;
        synchronized (this) {
            isClosed = true;
            dropped = List.copyOf(queue);
            queue.clear();
        }
        dropped.forEach(DownloadThreads::refuse);
        workers.close();
    }
}
