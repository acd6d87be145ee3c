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
package org.pinion.exec;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.exec.Workload;

/** The threads of a lane or of workers, which end when they have nothing to do; counts their tasks. */
final class TaskPool extends ThreadPoolExecutor {
    private static final long KEEP_ALIVE_SECONDS = 20;

    private final String name;
    private final int maxQueued;
    private final NamedThreads threads;
    private final Consumer<TaskPool> ended;
    private final LongAdder done = new LongAdder();
    private final LongAdder refused = new LongAdder();
    private final AtomicLong longestNanos = new AtomicLong();
    private final AtomicInteger unfinished = new AtomicInteger();
    /** Since when a caller runs a task, as of {@link System#nanoTime}; 0 = none does. */
    private volatile long hereSinceNanos;

    /**
     * No thread runs yet.
     *
     * @param queue may have more room than {@code maxQueued}, if the caller refuses what does not fit
     * @param ended hears once of the end of the last thread after the pool was shut down
     */
    TaskPool(String name, int maxThreads, int maxQueued, BlockingQueue<Runnable> queue, Consumer<TaskPool> ended) {
        super(1, maxThreads, KEEP_ALIVE_SECONDS, TimeUnit.SECONDS, queue, new NamedThreads(name));
        this.name = name;
        this.maxQueued = maxQueued;
        this.threads = (NamedThreads) getThreadFactory();
        this.ended = ended;
        allowCoreThreadTimeOut(true);
        setRejectedExecutionHandler((task, pool) -> {
            throw isShutdown() ? closed() : full(maxThreads + " tasks run and " + maxQueued + " wait");
        });
    }

    /** The JDK starts a thread for each task until all are there, also beside idle ones: so it hears of as many as were needed. */
    @Override
    public void execute(Runnable task) {
        int needed = Math.min(unfinished.incrementAndGet(), getMaximumPoolSize());
        if (needed > getCorePoolSize()) {
            grow(needed);
        }
        try {
            super.execute(task);
        } catch (RejectedExecutionException e) {
            unfinished.decrementAndGet();
            throw e;
        }
    }

    private synchronized void grow(int needed) {
        setCorePoolSize(Math.max(needed, getCorePoolSize()));
    }

    /** Counts a task that does not fit. */
    RejectedExecutionException full(String why) {
        refused.increment();
        return new RejectedExecutionException(name + ": " + why + "; no more fit");
    }

    RejectedExecutionException closed() {
        return new RejectedExecutionException(name + " is closed");
    }

    /** Runs a task in the caller's thread and counts it; one at a time. */
    void runHere(Runnable task) {
        long began = System.nanoTime() | 1;
        hereSinceNanos = began;
        try {
            task.run();
        } finally {
            hereSinceNanos = 0;
            count(System.nanoTime() - began);
        }
    }

    @Override
    protected void beforeExecute(Thread thread, Runnable task) {
        NamedThreads.begin(thread);
    }

    @Override
    protected void afterExecute(Runnable task, @Nullable Throwable failure) {
        unfinished.decrementAndGet();
        count(NamedThreads.end(Thread.currentThread()));
    }

    private void count(long took) {
        if (took > longestNanos.get()) {
            longestNanos.accumulateAndGet(took, Math::max);
        }
        done.increment();
    }

    @Override
    protected void terminated() {
        ended.accept(this);
    }

    /** Waits for the end of all threads; an interrupted caller stops waiting and stays interrupted. */
    boolean awaitEnd(Duration atMost) {
        try {
            if (!awaitTermination(atMost.toNanos(), TimeUnit.NANOSECONDS)) {
                return false;
            }
            threads.join(atMost);
            return true;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** How busy it is now. */
    Workload workload() {
        NamedThreads.Running running = threads.running(hereSinceNanos);
        return new Workload(
                name,
                getMaximumPoolSize(),
                maxQueued,
                getQueue().size(),
                running.tasks(),
                Duration.ofNanos(running.longestNanos()),
                done.sum(),
                refused.sum(),
                Duration.ofNanos(longestNanos.get()));
    }
}
