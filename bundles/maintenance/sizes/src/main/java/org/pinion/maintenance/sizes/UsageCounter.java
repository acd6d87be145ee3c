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
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.pinion.common.SortedLookup;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.state.internal.PinState;

/**
 * Adds up the sizes of pins: from the counters if they have the answer, and otherwise in one pass over the pin set.
 * A sharded pin is counted through its parts, which have its metadata.
 * Any thread that may block.
 */
final class UsageCounter {
    /** Beyond these, values of a metadata key are counted together. */
    private static final int MAX_VALUES = 10_000;

    private static final int MAX_VALUE_CHARS = 512;

    /** A pass that took longer is reused for ten times its duration, even if pins have changed. */
    private static final long SLOW_NANOS = Duration.ofSeconds(1).toNanos();

    private static final int REUSE_FACTOR = 10;
    private static final int MAX_PASSES = 2;

    /** The pins with one value of a metadata key, counted once and with all their copies. */
    record Sum(UsageSum once, UsageSum replicated) {
        Sum() {
            this(new UsageSum(), new UsageSum());
        }

        private void add(@Nullable SizeRow size, int copies) {
            once.add(size, 1);
            replicated.add(size, copies);
        }

        void add(Sum other) {
            once.add(other.once);
            replicated.add(other.replicated);
        }
    }

    /** The sums of the whole pin set, which must not be changed. */
    record Totals(UsageTotals sums, Instant countedAt) {}

    /**
     * The sums by the value of one metadata key.
     *
     * @param other the pins whose values did not fit
     * @param unset the pins without the key
     */
    record Groups(Map<String, Sum> byValue, Sum other, Sum unset) {}

    private record Cached(Totals totals, long reuseUntilNanos) {}

    private final Executors executors;
    private final Part<PinState> state;
    private final SizeStore store;
    private final SizeLedger ledger;
    private final Semaphore passes = new Semaphore(MAX_PASSES);
    private volatile @Nullable Cached cached;

    UsageCounter(Executors executors, Part<PinState> state, SizeStore store, SizeLedger ledger) {
        this.executors = executors;
        this.state = state;
        this.store = store;
        this.ledger = ledger;
    }

    /** Reads the pin set only while the counters are being rebuilt. */
    Totals totals() {
        return ledger.currentTotals()
                .map(sums -> new Totals(sums, executors.clock().instant()))
                .orElseGet(this::count);
    }

    private Totals count() {
        long began = executors.nanoTime();
        Cached last = cached;
        if (last != null && last.reuseUntilNanos() - began > 0) {
            return last.totals();
        }
        Totals totals = new Totals(new UsageTotals(0), executors.clock().instant());
        forEachPin(totals.sums()::add);
        long now = executors.nanoTime();
        cached = new Cached(totals, now - began > SLOW_NANOS ? now + REUSE_FACTOR * (now - began) : now);
        return totals;
    }

    Groups byMetadata(String key, int peers) {
        Groups groups = new Groups(new HashMap<>(), new Sum(), new Sum());
        forEachPin((pin, size) -> {
            String value = pin.options().metadata().get(key);
            Sum sum = value == null ? groups.unset() : groups.byValue().get(value);
            if (sum == null) {
                boolean fits =
                        value != null && groups.byValue().size() < MAX_VALUES && value.length() <= MAX_VALUE_CHARS;
                sum = fits ? groups.byValue().computeIfAbsent(value, any -> new Sum()) : groups.other();
            }
            sum.add(size, copies(pin, peers));
        });
        return groups;
    }

    private static int copies(Pin pin, int peers) {
        return pin.isEverywhere() ? peers : pin.allocations().size();
    }

    private void forEachPin(BiConsumer<Pin, @Nullable SizeRow> visitor) {
        acquire();
        try (SortedLookup<Cid, SizeStore.Stored> sizes = new SortedLookup<>(store.scan(null), SizeStore.Stored::cid)) {
            state.get().list(null).filter(pin -> pin.type() != PinType.META).forEach(pin -> {
                SizeRow saved = sizes.find(pin.cid()).map(SizeStore.Stored::row).orElse(null);
                visitor.accept(pin, SizeRow.best(pin, saved, store.unsaved(pin.cid())));
            });
        } finally {
            passes.release();
        }
    }

    private void acquire() {
        try {
            if (!passes.tryAcquire(5, TimeUnit.SECONDS)) {
                throw new ClusterException(
                        ErrorCode.UNAVAILABLE,
                        "this peer is already counting the pin set for " + MAX_PASSES + " requests; try again later");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClusterException(ErrorCode.UNAVAILABLE, "interrupted while waiting to count the pin set", e);
        }
    }
}
