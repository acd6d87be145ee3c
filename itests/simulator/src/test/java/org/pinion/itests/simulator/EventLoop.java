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

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.pinion.spi.ClusterException;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.internal.ThreadClock;

/**
 * Runs the tasks of all peers in simulated time, in an order that only the seed decides. Tasks may block, so each has a real thread while
 * it runs, but only one thread runs at a time: a task that waits hands the turn to another thread, and gets it back by an event. The
 * test's own thread waits in the same way, and never runs a task.
 */
final class EventLoop implements ThreadClock, AutoCloseable {
    private static final ExecutorService THREADS = java.util.concurrent.Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "simulator");
        thread.setDaemon(true);
        return thread;
    });
    private static final Duration LONGEST_JOIN = Duration.ofHours(1);
    private static final int STUCK_SECONDS = 120;

    final Random random;

    /** The time that {@link SimulatedCluster#skip} has added to the peers' uptime. */
    long skippedNanos;

    private final PriorityQueue<Scheduled> events = new PriorityQueue<>();
    private final Deque<Turn> idle = new ArrayDeque<>();
    private final Set<Wait> waits = new LinkedHashSet<>();
    private final Turn driver = new Turn();
    private final Scope world = new Scope();
    private final ThreadClock.Binding binding = new ThreadClock.Binding(this);
    private Turn running = driver;
    private Scope scope = world;
    private long nanos;
    private long scheduled;
    private Throwable failure;
    private boolean closed;

    /** The tasks of one process, which end together. */
    static final class Scope {
        boolean killed;
    }

    /** Unwinds the stack of a task whose process was killed. */
    static final class Killed extends Error {
        private static final long serialVersionUID = 1L;

        Killed() {
            super("the process was killed", null, false, false);
        }
    }

    private static final class Turn {
        final Semaphore permit = new Semaphore(0);
        Thread thread = Thread.currentThread();
    }

    /** {@code number} tells the waits of one thread apart, because a future can complete after its wait has timed out. */
    private record Wait(Turn turn, Scope scope, long number) {}

    private final class Scheduled implements Comparable<Scheduled>, Cancellable {
        final long due;
        final long order = scheduled++;
        final Scope owner;
        Runnable task;

        Scheduled(long due, Scope owner, Runnable task) {
            this.due = due;
            this.owner = owner;
            this.task = task;
        }

        @Override
        public int compareTo(Scheduled other) {
            return due != other.due ? Long.compare(due, other.due) : Long.compare(order, other.order);
        }

        @Override
        public void cancel() {
            task = null;
        }
    }

    EventLoop(long seed) {
        random = new Random(new SplittableRandom(seed).nextLong());
    }

    long nanos() {
        return nanos;
    }

    /** How many events there have been. Two runs that diverge soon differ in it. */
    long events() {
        return scheduled;
    }

    Cancellable schedule(Duration delay, Runnable task) {
        return schedule(world, delay, task);
    }

    Cancellable schedule(Scope owner, Duration delay, Runnable task) {
        Scheduled event = new Scheduled(nanos + Math.max(0, delay.toNanos()), owner, task);
        events.add(event);
        return event;
    }

    void kill(Scope process) {
        process.killed = true;
        waits.stream()
                .filter(wait -> wait.scope == process)
                .forEach(wait -> schedule(Duration.ZERO, () -> resume(wait)));
    }

    /** Lets everything else run until the future is done or the time is over. */
    void await(CompletableFuture<?> future, Duration limit) {
        if (!future.isDone() && !scope.killed && !closed) {
            Wait wait = new Wait(running, scope, scheduled);
            waits.add(wait);
            Cancellable timeout = schedule(limit, () -> resume(wait));
            future.whenComplete((value, error) -> schedule(Duration.ZERO, () -> resume(wait)));
            handOver(idle.isEmpty() ? newThread() : idle.pop());
            timeout.cancel();
            scope = wait.scope;
        }
        if (running == driver && failure != null) {
            throw new AssertionError("a task of a peer failed: " + failure, failure);
        }
        if (scope.killed || closed) {
            throw new Killed();
        }
    }

    private void resume(Wait wait) {
        if (waits.remove(wait)) {
            idle.push(running);
            handOver(wait.turn);
        }
    }

    private void handOver(Turn next) {
        Turn own = running;
        running = next;
        next.permit.release();
        if (own != driver) {
            own.permit.acquireUninterruptibly();
            return;
        }
        try {
            if (!own.permit.tryAcquire(STUCK_SECONDS, TimeUnit.SECONDS)) {
                AssertionError stuck =
                        new AssertionError("a task blocks without ThreadClock, or on the monitor of a waiting task");
                stuck.setStackTrace(running.thread.getStackTrace());
                closed = true;
                throw stuck;
            }
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private Turn newThread() {
        Turn turn = new Turn();
        THREADS.execute(() -> {
            ThreadClock.Binding bound = new ThreadClock.Binding(this);
            turn.permit.acquireUninterruptibly();
            turn.thread = Thread.currentThread();
            while (!closed) {
                runNext();
            }
            bound.close();
            running = driver;
            driver.permit.release();
        });
        return turn;
    }

    private void runNext() {
        Scheduled event = events.remove();
        if (event.task == null || event.owner.killed) {
            return;
        }
        nanos = event.due;
        scope = event.owner;
        try {
            event.task.run();
        } catch (Killed | ClusterException | RejectedExecutionException expected) {
            // A real executor logs these and goes on.
        } catch (RuntimeException | Error e) {
            failure = failure == null && !event.owner.killed ? e : failure;
        }
    }

    @Override
    public <T> T get(CompletableFuture<T> future, Duration limit)
            throws InterruptedException, ExecutionException, TimeoutException {
        await(future, limit);
        return future.get(0, TimeUnit.SECONDS);
    }

    @Override
    public <T> T join(CompletableFuture<T> future) {
        await(future, LONGEST_JOIN);
        assertThat(future).as("a future after %s", LONGEST_JOIN).isDone();
        return future.join();
    }

    @Override
    public <T> CompletableFuture<T> orTimeout(CompletableFuture<T> future, Duration limit) {
        return onTimeout(future, limit, () -> future.completeExceptionally(new TimeoutException()));
    }

    @Override
    public <T> CompletableFuture<T> completeOnTimeout(CompletableFuture<T> future, Duration limit) {
        return onTimeout(future, limit, () -> future.complete(null));
    }

    private <T> CompletableFuture<T> onTimeout(CompletableFuture<T> future, Duration limit, Runnable action) {
        Cancellable timer = schedule(scope, limit, action);
        future.whenComplete((value, error) -> timer.cancel());
        return future;
    }

    /** Ends all tasks, one after another, and frees their threads. */
    @Override
    public void close() {
        if (!closed) {
            closed = true;
            Stream.concat(waits.stream().map(Wait::turn), idle.stream())
                    .toList()
                    .forEach(this::handOver);
        }
        binding.close();
    }
}
