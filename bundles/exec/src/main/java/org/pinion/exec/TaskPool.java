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
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.exec.internal.Workload;

/**
 * The threads and the queue of a lane or of workers. A task goes to the thread that became idle last, so the others end even under a
 * steady load. The JDK's pool rotates through all of its threads, and can leave a task queued while a thread times out.
 *
 * <p>Threads wake one at a time, and each wakes the next if tasks are left. A burst of short tasks therefore runs on the threads
 * that are awake already, without a context switch for each, and no task waits behind one that blocks. Thread-safe.
 */
final class TaskPool {
    /** Longer than the heartbeats of libp2p, which would otherwise start a thread every second. */
    private static final Duration KEEP_ALIVE = Duration.ofMillis(1500);

    private final String name;
    private final int maxThreads;
    private final int maxQueued;
    private final ThreadFactory threads;
    private final Consumer<TaskPool> ended;
    private final AtomicLong done = new AtomicLong();
    private final AtomicLong refused = new AtomicLong();
    private final AtomicLong longestNanos = new AtomicLong();
    /** When a caller began to run a task; 0 if none does. */
    private volatile long hereSinceNanos;

    /** Guards the three collections, {@link #busy} and {@link #waking}. */
    private final ReentrantLock lock = new ReentrantLock();

    private final List<Worker> workers = new ArrayList<>();
    private final Deque<Worker> idle = new ArrayDeque<>();
    private final Deque<Runnable> queue = new ArrayDeque<>();
    private volatile List<Worker> atShutdown = List.of();
    private volatile boolean shutdown;
    private boolean interrupting;

    /** The workers that have taken a task. */
    private int busy;

    /** The worker that was signalled and has not looked at the queue yet. */
    private @Nullable Worker waking;

    /** Starts no thread. {@code ended} is called once, when the pool is shut down and has run its last task. */
    TaskPool(String name, int maxThreads, int maxQueued, Consumer<TaskPool> ended) {
        this.name = name;
        this.maxThreads = maxThreads;
        this.maxQueued = maxQueued;
        this.ended = ended;
        threads = new NamedThreads(name);
    }

    /** Runs a task, or refuses it if the queue is full or the pool is shut down. */
    void execute(Runnable task) {
        execute(task, maxQueued);
    }

    /** As {@link #execute}, for a caller that bounds the tasks itself. */
    void executeUnbounded(Runnable task) {
        execute(task, Integer.MAX_VALUE);
    }

    private void execute(Runnable task, int capacity) {
        lock.lock();
        try {
            if (shutdown) {
                throw closed();
            }
            if (backlog() >= capacity) {
                throw full(maxThreads + " tasks run and " + maxQueued + " wait");
            }
            if (workers.size() < maxThreads && workers.size() <= busy + queue.size()) {
                Worker worker = new Worker();
                worker.thread.start();
                workers.add(worker);
            }
            queue.add(task);
            wakeOne();
        } finally {
            lock.unlock();
        }
    }

    /** The tasks that have to wait until another has ended; negative while threads are free. */
    private int backlog() {
        return busy + queue.size() - maxThreads;
    }

    private void wakeOne() {
        if (waking == null && !queue.isEmpty() && !idle.isEmpty()) {
            waking = idle.pop();
            waking.wakeUp.signal();
        }
    }

    private final class Worker implements Runnable {
        final Thread thread = threads.newThread(this);
        final Condition wakeUp = lock.newCondition();
        /** When its task began; 0 between tasks. */
        volatile long sinceNanos;

        private boolean wasLast;

        @Override
        public void run() {
            for (Runnable task = take(false); task != null; task = take(true)) {
                long began = System.nanoTime() | 1;
                sinceNanos = began;
                try {
                    task.run();
                } catch (Throwable failure) {
                    thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
                }
                sinceNanos = 0;
                count(began);
            }
            if (wasLast) {
                ended.accept(TaskPool.this);
            }
        }

        /** Returns the next task, or null once this worker has left the pool. */
        private @Nullable Runnable take(boolean wasBusy) {
            lock.lock();
            try {
                if (wasBusy) {
                    busy--;
                }
                awaitTask();
                Runnable task = queue.poll();
                if (task == null) {
                    workers.remove(this);
                    wasLast = shutdown && workers.isEmpty();
                    return null;
                }
                busy++;
                wakeOne();
                if (interrupting) {
                    thread.interrupt();
                } else {
                    // An interrupt that was meant for an earlier task must not reach this one.
                    Thread.interrupted();
                }
                return task;
            } finally {
                lock.unlock();
            }
        }

        private void awaitTask() {
            long leftNanos = KEEP_ALIVE.toNanos();
            while (queue.isEmpty() && !shutdown && leftNanos > 0) {
                idle.push(this);
                try {
                    leftNanos = wakeUp.awaitNanos(leftNanos);
                } catch (InterruptedException e) {
                    thread.interrupt();
                    leftNanos = 0;
                }
                if (equals(waking)) {
                    waking = null;
                } else {
                    idle.removeLastOccurrence(this);
                }
            }
        }
    }

    /** Counts a task that does not fit. The adders of other peers recognize a busy holder by the end of this message. */
    RejectedExecutionException full(String why) {
        refused.incrementAndGet();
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
            count(began);
        }
    }

    private void count(long beganNanos) {
        long took = System.nanoTime() - beganNanos;
        if (took > longestNanos.get()) {
            longestNanos.accumulateAndGet(took, Math::max);
        }
        done.incrementAndGet();
    }

    boolean isShutdown() {
        return shutdown;
    }

    /** Refuses new tasks. The queued ones still run. */
    void shutdown() {
        lock.lock();
        try {
            if (shutdown) {
                return;
            }
            atShutdown = List.copyOf(workers);
            shutdown = true;
            idle.forEach(worker -> worker.wakeUp.signal());
        } finally {
            lock.unlock();
        }
        if (atShutdown.isEmpty()) {
            ended.accept(this);
        }
    }

    /** Refuses new tasks, interrupts the running ones, and returns those that will not run. */
    List<Runnable> shutdownNow() {
        shutdown();
        lock.lock();
        try {
            interrupting = true;
            Deque<Runnable> dropped = new ArrayDeque<>();
            while (backlog() > 0) {
                dropped.addFirst(queue.removeLast());
            }
            workers.forEach(worker -> worker.thread.interrupt());
            return List.copyOf(dropped);
        } finally {
            lock.unlock();
        }
    }

    /** After a shutdown, waits for the end of all threads. An interrupted caller stops waiting and stays interrupted. */
    boolean awaitEnd(Duration atMost) {
        long deadline = System.nanoTime() + atMost.toNanos();
        try {
            for (Worker worker : atShutdown) {
                TimeUnit.NANOSECONDS.timedJoin(worker.thread, deadline - System.nanoTime());
                if (worker.thread.isAlive()) {
                    return false;
                }
            }
            return true;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** How busy it is now. */
    Workload workload() {
        lock.lock();
        try {
            long here = hereSinceNanos;
            long now = System.nanoTime();
            int running = (here == 0 ? 0 : 1) + Math.min(maxThreads, busy + queue.size());
            long oldestNanos = here == 0 ? 0 : now - here;
            for (Worker worker : workers) {
                long since = worker.sinceNanos;
                if (since != 0) {
                    oldestNanos = Math.max(oldestNanos, now - since);
                }
            }
            return new Workload(
                    name,
                    maxThreads,
                    maxQueued,
                    Math.max(0, backlog()),
                    running,
                    Duration.ofNanos(oldestNanos),
                    done.get(),
                    refused.get(),
                    Duration.ofNanos(longestNanos.get()));
        } finally {
            lock.unlock();
        }
    }
}
