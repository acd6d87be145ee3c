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
package org.pinion.names.resolver;

import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/**
 * Caches the results of lookups for their TTL. Concurrent callers share one lookup, and an entry that is used shortly
 * before it expires is refreshed in the background, so that a busy site never waits. Thread-safe; a hit takes no lock.
 */
final class ExpiringCache<K, V> {
    static final int MAX_ENTRIES = 4096;
    private static final int MAX_LOOKUPS = 1024;
    /** An entry is refreshed during the last fifth of its TTL. */
    private static final int REFRESH_DIVISOR = 5;

    private final Function<K, CompletableFuture<Timed<V>>> source;
    private final BiPredicate<V, V> isBetter;
    private final Duration failureTtl;
    private final LongSupplier nanoTime;
    private final Map<K, Entry<V>> entries = new ConcurrentHashMap<>();
    private final Map<K, CompletableFuture<Timed<V>>> lookups = new ConcurrentHashMap<>();

    /** A value and how much longer it may be used. */
    record Timed<V>(V value, Duration ttl) {}

    /** A value or a failure. */
    private record Entry<V>(
            @Nullable V value,
            @Nullable Throwable failure,
            long expiresNanos,
            long ttlNanos,
            AtomicBoolean refreshed) {}

    /**
     * Creates an empty cache.
     *
     * @param isBetter whether a live entry, given first, is kept instead of a new value
     * @param failureTtl how long a failed lookup is not repeated
     */
    ExpiringCache(
            Function<K, CompletableFuture<Timed<V>>> source,
            BiPredicate<V, V> isBetter,
            Duration failureTtl,
            LongSupplier nanoTime) {
        this.source = source;
        this.isBetter = isBetter;
        this.failureTtl = failureTtl;
        this.nanoTime = nanoTime;
    }

    /** Cancelling the result does not affect other callers. */
    CompletableFuture<Timed<V>> get(K key, boolean useCache) {
        Entry<V> entry = useCache ? entries.get(key) : null;
        long leftNanos = entry == null ? 0 : leftNanos(entry);
        if (entry == null || leftNanos <= 0) {
            return lookUp(key).copy();
        }
        V value = entry.value;
        if (value == null) {
            return CompletableFuture.failedFuture(Objects.requireNonNull(entry.failure));
        }
        if (leftNanos < entry.ttlNanos / REFRESH_DIVISOR && !entry.refreshed.getAndSet(true)) {
            lookUp(key);
        }
        return CompletableFuture.completedFuture(new Timed<>(value, Duration.ofNanos(leftNanos)));
    }

    /** Returns the latest value, even if its TTL has ended. */
    @Nullable
    V latest(K key) {
        Entry<V> entry = entries.get(key);
        return entry == null ? null : entry.value;
    }

    /** Stores a value unless a better one is live, and returns the one that is cached then. */
    Timed<V> put(K key, Timed<V> timed) {
        Entry<V> fresh = entry(timed.value, null, timed.ttl);
        Entry<V> kept = store(key, fresh, old -> isBetter.test(old, timed.value));
        V value = Objects.requireNonNull(kept.value);
        return kept.equals(fresh) ? timed : new Timed<>(value, Duration.ofNanos(Math.max(0, leftNanos(kept))));
    }

    private CompletableFuture<Timed<V>> lookUp(K key) {
        if (lookups.size() >= MAX_LOOKUPS && !lookups.containsKey(key)) {
            return CompletableFuture.failedFuture(new ClusterException(
                    ErrorCode.UNAVAILABLE, MAX_LOOKUPS + " names are being looked up already; try again later"));
        }
        CompletableFuture<Timed<V>> result = new CompletableFuture<>();
        CompletableFuture<Timed<V>> running = lookups.putIfAbsent(key, result);
        if (running != null) {
            return running;
        }
        CompletableFuture.completedFuture(key)
                .thenCompose(source)
                .thenApply(found -> put(key, found))
                .whenComplete((found, failure) -> {
                    if (failure != null && !failureTtl.isZero()) {
                        store(key, entry(null, failure, failureTtl), old -> true);
                    }
                    lookups.remove(key);
                    if (failure == null) {
                        result.complete(found);
                    } else {
                        result.completeExceptionally(failure);
                    }
                });
        return result;
    }

    private Entry<V> store(K key, Entry<V> fresh, Predicate<V> keepLive) {
        if (entries.size() >= MAX_ENTRIES && !entries.containsKey(key)) {
            evict();
        }
        return entries.merge(
                key,
                fresh,
                (old, next) -> old.value != null && leftNanos(old) > 0 && keepLive.test(old.value) ? old : next);
    }

    /** Removes the quarter that expires first, which includes failures and expired entries. */
    private synchronized void evict() {
        if (entries.size() >= MAX_ENTRIES) {
            long now = nanoTime.getAsLong();
            entries.entrySet().stream()
                    .sorted(Comparator.comparingLong(each -> each.getValue().expiresNanos - now))
                    .limit(MAX_ENTRIES / 4)
                    .toList()
                    .forEach(each -> entries.remove(each.getKey(), each.getValue()));
        }
    }

    private Entry<V> entry(@Nullable V value, @Nullable Throwable failure, Duration ttl) {
        return new Entry<>(value, failure, nanoTime.getAsLong() + ttl.toNanos(), ttl.toNanos(), new AtomicBoolean());
    }

    private long leftNanos(Entry<V> entry) {
        return entry.expiresNanos - nanoTime.getAsLong();
    }
}
