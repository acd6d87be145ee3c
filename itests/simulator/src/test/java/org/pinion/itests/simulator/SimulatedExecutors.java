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
package org.pinion.itests.simulator;

import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;
import org.pinion.spi.exec.Call;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.Workers;

/** The threads and clocks of one process. Every task starts after a short random delay, which interleaves the lanes. */
final class SimulatedExecutors implements Executors {
    private static final int MAX_DELAY_NANOS = 500_000;

    final EventLoop.Scope scope = new EventLoop.Scope();

    private final EventLoop loop;
    private final InstantSource clock;

    SimulatedExecutors(EventLoop loop, InstantSource clock) {
        this.loop = loop;
        this.clock = clock;
    }

    @Override
    public Lane lane(String name, int maxQueued) {
        return new Pool(name, 1, maxQueued);
    }

    @Override
    public Workers workers(String name, int maxThreads, int maxQueued) {
        return new Pool(name, maxThreads, maxQueued);
    }

    @Override
    public InstantSource clock() {
        return clock;
    }

    @Override
    public long nanoTime() {
        return loop.nanos() + loop.skippedNanos;
    }

    @Override
    public RandomGenerator random() {
        return loop.random;
    }

    private final class Pool implements Lane, Workers {
        private final String name;
        private final int maxThreads;
        private final int maxQueued;
        private final Deque<Runnable> queue = new ArrayDeque<>();
        private int threads;
        private Thread inside;
        private boolean closed;

        Pool(String name, int maxThreads, int maxQueued) {
            this.name = name;
            this.maxThreads = maxThreads;
            this.maxQueued = maxQueued;
        }

        @Override
        public void execute(Runnable task) {
            if (queue.size() - maxThreads >= maxQueued || !executeAlways(task)) {
                throw new RejectedExecutionException(name + (closed ? " is closed" : " is full"));
            }
        }

        @Override
        public boolean executeAlways(Runnable task) {
            if (!closed) {
                queue.add(task);
                startThread();
            }
            return !closed;
        }

        private void startThread() {
            if (threads < maxThreads && !queue.isEmpty()) {
                threads++;
                loop.schedule(scope, Duration.ofNanos(loop.random.nextInt(MAX_DELAY_NANOS)), this::runOne);
            }
        }

        private void runOne() {
            inside = Thread.currentThread();
            try {
                if (!queue.isEmpty()) {
                    queue.remove().run();
                }
            } finally {
                inside = null;
                threads--;
                startThread();
            }
        }

        @Override
        public void assertInside() {
            if (inside != Thread.currentThread()) {
                throw new IllegalStateException("must run in lane " + name);
            }
        }

        @Override
        public Cancellable schedule(Duration delay, Runnable task) {
            AtomicBoolean cancelled = new AtomicBoolean();
            Cancellable timer = loop.schedule(
                    scope,
                    delay,
                    () -> executeAlways(() -> {
                        if (!cancelled.get()) {
                            task.run();
                        }
                    }));
            return () -> {
                cancelled.set(true);
                timer.cancel();
            };
        }

        @Override
        public void close() {
            close(Duration.ZERO);
        }

        @Override
        public void close(Duration atMost) {
            closed = true;
            while (!queue.isEmpty()) {
                if (queue.remove() instanceof Call<?> call) {
                    call.refuse(new RejectedExecutionException(name + " is closed"));
                }
            }
        }
    }
}
