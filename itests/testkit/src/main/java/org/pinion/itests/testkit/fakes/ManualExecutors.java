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
package org.pinion.itests.testkit.fakes;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.exec.Call;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.exec.internal.ThreadClock;
import org.pinion.spi.exec.internal.Workload;
import org.pinion.spi.exec.internal.Workloads;

/** Time and tasks that move only when the test says so; everything runs in the test's thread. */
public final class ManualExecutors implements Executors, Workloads {
    private volatile double load = -1;
    private Instant now = Instant.parse("2026-01-01T00:00:00Z");
    private Duration set = Duration.ZERO;
    private final List<Timer> timers = new ArrayList<>();
    private final ArrayDeque<Task> tasks = new ArrayDeque<>();
    private final Map<Executor, Made> open = new LinkedHashMap<>();
    private long doneByClosed;
    private boolean paused;
    private boolean draining;
    private @Nullable Executor running;

    /** What waits, and the lane or pool that was asked for it. */
    private record Task(Executor owner, Runnable work, boolean bounded) {}

    /** A lane or pool that is open, and how many of its tasks ended. */
    private static final class Made {
        final String name;
        final int threads;
        final int maxQueued;
        long done;
        long refused;
        int waiting;

        Made(String name, int threads, int maxQueued) {
            this.name = name;
            this.threads = threads;
            this.maxQueued = maxQueued;
        }
    }

    /** At the start of 2026; nothing waits. */
    public ManualExecutors() {}

    /** Tasks wait from now on until {@link #run}. */
    public void pause() {
        paused = true;
    }

    /** Runs what waits, and what that makes. */
    public void run() {
        paused = false;
        drain();
    }

    /** Runs only the first of what waits; the rest goes on waiting. */
    public void runOne() {
        Task first = tasks.poll();
        if (first != null) {
            run(first);
        }
    }

    private void run(Task task) {
        if (task.bounded && open.containsKey(task.owner)) {
            Objects.requireNonNull(open.get(task.owner)).waiting--;
        }
        Executor outer = running;
        running = task.owner;
        try {
            task.work.run();
        } finally {
            running = outer;
            Made owner = open.get(task.owner);
            if (owner == null) {
                doneByClosed++;
            } else {
                owner.done++;
            }
        }
    }

    private <T extends Executor> T made(T executor, Made made) {
        open.put(executor, made);
        return executor;
    }

    private void closed(Executor executor) {
        Made made = open.remove(executor);
        doneByClosed += made == null ? 0 : made.done;
    }

    /** No time passes in a task here. */
    @Override
    public List<Workload> workloads() {
        List<Workload> all = new ArrayList<>();
        open.forEach((executor, made) -> {
            int waiting =
                    (int) tasks.stream().filter(task -> task.owner == executor).count();
            all.add(workload(made, waiting));
        });
        all.sort(Comparator.comparing(Workload::name));
        Made closed = new Made(CLOSED, 0, 0);
        closed.done = doneByClosed;
        all.add(workload(closed, 0));
        return all;
    }

    private static Workload workload(Made made, int waiting) {
        return new Workload(
                made.name,
                made.threads,
                made.maxQueued,
                waiting,
                0,
                Duration.ZERO,
                made.done,
                made.refused,
                Duration.ZERO);
    }

    /** A pool would hand {@code threads} tasks to its threads, where they do not count against its bound. */
    private void accept(Executor owner, String name, int threads, Runnable work) {
        Made made = open.get(owner);
        if (made == null) {
            throw new RejectedExecutionException(name + " is closed");
        }
        if (made.waiting - threads >= made.maxQueued) {
            made.refused++;
            throw new RejectedExecutionException(name + " is full: " + made.maxQueued + " tasks wait");
        }
        made.waiting++;
        tasks.add(new Task(owner, work, true));
        drain();
    }

    private boolean acceptAlways(Executor owner, Runnable work) {
        if (!open.containsKey(owner)) {
            return false;
        }
        tasks.add(new Task(owner, work, false));
        drain();
        return true;
    }

    private void drop(Executor owner, String name) {
        List<Task> dropped = tasks.stream().filter(task -> task.owner == owner).toList();
        tasks.removeAll(dropped);
        for (Task task : dropped) {
            if (task.work instanceof Call<?> call) {
                call.refuse(new RejectedExecutionException(name + " is closed"));
            }
        }
    }

    private void drain() {
        if (paused || draining) {
            return;
        }
        draining = true;
        try {
            for (Task task = tasks.poll(); task != null; task = tasks.poll()) {
                run(task);
            }
        } finally {
            draining = false;
        }
    }

    private record Timer(Instant at, Executor owner, Runnable task) {}

    /** Moves time and runs what is due, in order. */
    public void advance(Duration by) {
        Instant end = now.plus(by);
        while (true) {
            Timer due = timers.stream()
                    .filter(timer -> !timer.at.isAfter(end))
                    .min(Comparator.comparing(Timer::at))
                    .orElse(null);
            if (due == null) {
                now = end;
                return;
            }
            timers.remove(due);
            now = due.at;
            acceptAlways(due.owner, due.task);
        }
    }

    /** Until the result is closed, a blocking wait of the calling thread advances this clock by its limit instead. */
    public ThreadClock.Binding skipWaits() {
        return new ThreadClock.Binding(new ThreadClock() {
            @Override
            public <T> T get(CompletableFuture<T> future, Duration limit)
                    throws InterruptedException, ExecutionException, TimeoutException {
                if (!future.isDone()) {
                    advance(limit);
                }
                return ThreadClock.super.get(future, Duration.ZERO);
            }
        });
    }

    /** Sets the wall clock forward, or back; no time passes. */
    public void setClock(Duration by) {
        set = set.plus(by);
    }

    @Override
    public Lane lane(String name, int maxQueued) {
        Lane lane = new Lane() {
            @Override
            public void assertInside() {
                if (!equals(running)) {
                    throw new IllegalStateException("must run in lane " + name);
                }
            }

            @Override
            public boolean executeAlways(Runnable task) {
                return acceptAlways(this, task);
            }

            @Override
            public Cancellable schedule(Duration delay, Runnable task) {
                Timer timer = new Timer(now.plus(delay), this, task);
                if (open.containsKey(this)) {
                    timers.add(timer);
                }
                return () -> timers.remove(timer);
            }

            @Override
            public void close(Duration atMost) {
                timers.removeIf(timer -> timer.owner == this);
                closed(this);
            }

            @Override
            public void execute(Runnable task) {
                accept(this, name, 0, task);
            }
        };
        return made(lane, new Made(name, 1, maxQueued));
    }

    @Override
    public Workers workers(String name, int maxThreads, int maxQueued) {
        Workers workers = new Workers() {
            @Override
            public void close(Duration atMost) {
                ManualExecutors.this.drop(this, name);
                closed(this);
            }

            @Override
            public void execute(Runnable task) {
                accept(this, name, maxThreads, task);
            }
        };
        return made(workers, new Made(name, maxThreads, maxQueued));
    }

    @Override
    public InstantSource clock() {
        return () -> now.plus(set);
    }

    /** What {@link #processorLoad} says from now on. */
    public void processorLoad(double share) {
        load = share;
    }

    @Override
    public double processorLoad() {
        return load;
    }

    @Override
    public long nanoTime() {
        return Duration.between(Instant.EPOCH, now).toNanos();
    }
}
