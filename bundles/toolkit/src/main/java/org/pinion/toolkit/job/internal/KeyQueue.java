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
package org.pinion.toolkit.job.internal;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Backoff;
import org.pinion.spi.ClusterException;
import org.pinion.spi.exec.Executors;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.Next;

/**
 * The keys that a job has to look at, each with a due time. A key that is added twice is looked at once, and one that fails is
 * retried without delaying the others. Thread-safe; {@link #process} is for the job's step.
 *
 * @param <K> the keys
 */
public final class KeyQueue<K> {
    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(2), Duration.ofSeconds(30));

    /** The rest of a step must not wait for a long backlog. */
    private static final Duration SLICE = Duration.ofMillis(500);

    private final Executors executors;
    private final int capacity;
    private final Map<K, Due<K>> byKey = new HashMap<>();
    private final NavigableSet<Due<K>> byTime =
            new TreeSet<>(Comparator.<Due<K>>comparingLong(Due::nanos).thenComparingLong(Due::sequence));
    private long sequence;

    // Only the step uses these.
    private final Map<K, Integer> failures = new HashMap<>();
    private @Nullable ClusterException lastFailure;

    private record Due<K>(K key, long nanos, long sequence) {}

    /** An empty queue for at most {@code capacity} keys. */
    public KeyQueue(Executors executors, int capacity) {
        this.executors = executors;
        this.capacity = capacity;
    }

    /**
     * Makes a key due after a delay, unless it is due sooner. The caller then wakes the job. Never blocks.
     *
     * @return false if the queue is full, so that the caller has to find the key again by a scan
     */
    public synchronized boolean add(K key, Duration delay) {
        if (byKey.size() >= capacity && !byKey.containsKey(key)) {
            return false;
        }
        put(key, delay);
        return true;
    }

    private synchronized void put(K key, Duration delay) {
        Due<K> due = new Due<>(key, executors.nanoTime() + delay.toNanos(), sequence++);
        Due<K> earlier = byKey.get(key);
        if (earlier == null || (due.nanos < earlier.nanos && byTime.remove(earlier))) {
            byKey.put(key, due);
            byTime.add(due);
        }
    }

    /** How many keys wait. */
    public synchronized int size() {
        return byKey.size();
    }

    /**
     * Handles the keys that are due, for half a second at most.
     *
     * @param handler returns when to look at its key again, or {@link Next#IDLE} if it is done
     * @return when the next key is due
     */
    public Next process(JobRun run, Function<K, Next> handler) {
        long began = executors.nanoTime();
        for (int left = size();
                left > 0 && !run.isStopping() && executors.nanoTime() - began < SLICE.toNanos();
                left--) {
            K key = poll(began);
            if (key == null) {
                break;
            }
            try {
                handler.apply(key).delay().ifPresent(delay -> put(key, delay));
                failures.remove(key);
            } catch (RuntimeException e) {
                ClusterException failure = ClusterException.of(e);
                lastFailure = new ClusterException(failure.code(), key + ": " + failure.getMessage(), e);
                put(key, BACKOFF.after(failures.merge(key, 1, Integer::sum)));
            }
        }
        if (lastFailure != null && !failures.isEmpty()) {
            run.partlyFailed(lastFailure);
        }
        run.progress(size() == 0 ? "" : size() + " queued");
        return next();
    }

    private synchronized @Nullable K poll(long nowNanos) {
        if (byTime.isEmpty() || byTime.first().nanos > nowNanos) {
            return null;
        }
        Due<K> first = byTime.first();
        byTime.remove(first);
        byKey.remove(first.key);
        return first.key;
    }

    private synchronized Next next() {
        return byTime.isEmpty() ? Next.IDLE : Next.after(Duration.ofNanos(byTime.first().nanos - executors.nanoTime()));
    }
}
