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
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.observations.Span;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A lane on one thread of its own, which ends when there is nothing to do. A caller that waits may run its task itself; who
 * runs one has the {@link #turn}.
 */
final class SerialLane implements Lane {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.exec");

    private final String name;
    private final int maxQueued;
    private final ScheduledExecutorService timers;
    /** Tasks that count against the bound. */
    private final AtomicInteger queued = new AtomicInteger();

    /** Tasks that were accepted and have not ended, whatever bounds them. */
    private final AtomicInteger unfinished = new AtomicInteger();

    private final ReentrantLock turn = new ReentrantLock();
    private final Set<Timer> planned = ConcurrentHashMap.newKeySet();
    private final TaskPool serial;

    SerialLane(String name, int maxQueued, ScheduledExecutorService timers, Pools pools) {
        this.name = name;
        this.maxQueued = maxQueued;
        this.timers = timers;
        serial = pools.add(new TaskPool(name, 1, maxQueued, pools::ended));
    }

    @Override
    public void execute(Runnable task) {
        if (queued.incrementAndGet() > maxQueued) {
            queued.decrementAndGet();
            throw serial.isShutdown() ? serial.closed() : serial.full(maxQueued + " tasks wait");
        }
        try {
            Runnable carried = Span.carry(task);
            enqueue(() -> {
                queued.decrementAndGet();
                run(carried);
            });
        } catch (RejectedExecutionException closed) {
            queued.decrementAndGet();
            throw closed;
        }
    }

    @Override
    public boolean executeAlways(Runnable task) {
        try {
            Runnable carried = Span.carry(task);
            enqueue(() -> run(carried));
            return true;
        } catch (RejectedExecutionException closed) {
            return false;
        }
    }

    private void enqueue(Runnable task) {
        unfinished.incrementAndGet();
        try {
            serial.executeUnbounded(() -> {
                turn.lock();
                try {
                    task.run();
                } finally {
                    turn.unlock();
                    unfinished.decrementAndGet();
                }
            });
        } catch (RejectedExecutionException closed) {
            unfinished.decrementAndGet();
            throw closed;
        }
    }

    @Override
    public boolean tryRun(Runnable task) {
        if (!unfinished.compareAndSet(0, 1)) {
            return false;
        }
        boolean mine = turn.tryLock();
        try {
            if (!mine || serial.isShutdown()) {
                return false;
            }
            serial.runHere(() -> run(task));
            return true;
        } finally {
            if (mine) {
                turn.unlock();
            }
            unfinished.decrementAndGet();
        }
    }

    private void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error failure) { // one bad task must not end the lane
            LOG.error("{}: a task failed", name, failure);
        }
    }

    @Override
    public void assertInside() {
        if (!turn.isHeldByCurrentThread()) {
            throw new IllegalStateException("must run in lane " + name + ", is in "
                    + Thread.currentThread().getName());
        }
    }

    @Override
    public Cancellable schedule(Duration delay, Runnable task) {
        Timer timer = new Timer(task);
        planned.add(timer);
        try {
            timer.due = timers.schedule(timer::isDue, delay.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException ended) {
            timer.cancel();
        }
        if (serial.isShutdown()) {
            timer.cancel(); // close() may have looked before this one was there
        }
        return timer;
    }

    /** A task that waits for its time. It never counts against the bound: it was accepted when it was planned. */
    private final class Timer implements Cancellable {
        private final Runnable task;
        private volatile @Nullable ScheduledFuture<?> due;
        private volatile boolean cancelled;

        Timer(Runnable task) {
            this.task = task;
        }

        private void isDue() {
            planned.remove(this);
            executeAlways(() -> {
                if (!cancelled) {
                    task.run();
                }
            });
        }

        @Override
        public void cancel() {
            cancelled = true;
            planned.remove(this);
            ScheduledFuture<?> waiting = due;
            if (waiting != null) {
                waiting.cancel(false);
            }
        }
    }

    @Override
    public void close(Duration atMost) {
        serial.shutdown();
        planned.forEach(Timer::cancel);
        if (turn.isHeldByCurrentThread()) {
            return; // closing from inside: the rest of the queue still runs
        }
        if (!serial.awaitEnd(atMost) || !awaitTurn(atMost)) {
            int dropped = serial.shutdownNow().size();
            LOG.warn("{}: still busy after {} s, interrupted; {} tasks dropped", name, atMost.toSeconds(), dropped);
        }
    }

    @Override
    public void closeNow() {
        if (!turn.isHeldByCurrentThread()) {
            serial.shutdownNow();
        }
        close();
    }

    /** Waits for a caller that runs its task. */
    private boolean awaitTurn(Duration atMost) {
        try {
            if (!turn.tryLock(atMost.toNanos(), TimeUnit.NANOSECONDS)) {
                return false;
            }
            turn.unlock();
            return true;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
