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
package org.pinion.claims;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.pinion.json.document.Documents;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;

/**
 * What this peer's clock has shown at each moment of its uptime. Thread-safe; blocks on the disk.
 *
 * @spec bundles/claims/README.md "How long an end is kept"
 */
final class ClockHistory {
    private static final SingleRow<Saved> ROW = SingleRow.derived(
            Space.META,
            "ledger/clock",
            Documents.columnCodec(Saved.class),
            "the uptime by which ended claims age, and where the clock has left it");

    private static final long TOLERANCE_MILLIS = Duration.ofMinutes(1).toMillis();
    private static final long SAVE_INTERVAL_MILLIS = Duration.ofMinutes(10).toMillis();
    private static final int MAX_STRETCHES = 200;

    /** From the uptime {@code from} until the next stretch, the clock has shown the uptime plus {@code offset}. Both are in milliseconds. */
    record Stretch(long from, long offset) {}

    /** {@code late} has the uptime at which an end has arrived, and what its writer's clock had shown, less that uptime. */
    record Saved(long uptime, List<Stretch> stretches, List<Stretch> late) {}

    private final Executors executors;
    private final Part<Datastore> store;
    private final List<Stretch> stretches;
    private final List<Stretch> late;
    private final long openedNanos;
    private final long openedUptime;
    private long savedUptime;
    private boolean hasNewStretch;

    ClockHistory(Parts parts, Executors executors) {
        this.executors = executors;
        store = parts.of(Datastore.class);
        Saved saved = read(store.get());
        stretches = new ArrayList<>(saved.stretches);
        late = new ArrayList<>(saved.late);
        openedNanos = executors.nanoTime();
        openedUptime = saved.uptime;
        savedUptime = saved.uptime;
    }

    private static Saved read(Datastore store) {
        Saved none = new Saved(0, List.of(), List.of());
        try {
            return ROW.getOr(store, none);
        } catch (CorruptDataException damaged) {
            return none;
        }
    }

    /** Reads both clocks, and returns the uptime. */
    private long sample() {
        long uptime = openedUptime + TimeUnit.NANOSECONDS.toMillis(executors.nanoTime() - openedNanos);
        long offset = executors.clock().millis() - uptime;
        if (stretches.isEmpty() || Math.abs(offset - stretches.get(stretches.size() - 1).offset) > TOLERANCE_MILLIS) {
            stretches.add(new Stretch(uptime, offset));
            hasNewStretch = true;
        }
        limit(stretches);
        return uptime;
    }

    private static void limit(List<Stretch> list) {
        if (list.size() > MAX_STRETCHES) {
            // The smaller offset makes the trash reach further back.
            Stretch oldest = list.remove(0);
            list.set(0, new Stretch(list.get(0).from, Math.min(oldest.offset, list.get(0).offset)));
        }
    }

    /** Goes back to before any time that this clock has shown during a length of uptime. The first stretch also stands for the time before it. */
    synchronized Duration span(Duration length) {
        long uptime = sample();
        int index = stretches.size() - 1;
        long current = stretches.get(index).offset;
        long lowest = current;
        while (index > 0 && stretches.get(index).from > uptime - length.toMillis()) {
            lowest = Math.min(lowest, stretches.get(--index).offset);
        }
        return length.plusMillis(current - lowest);
    }

    boolean isLate(Instant ended) {
        return ended.toEpochMilli() < executors.clock().millis() - TOLERANCE_MILLIS;
    }

    /** Notes the time of an end that has just arrived. It is long ago if its writer's clock was behind, or its writer was cut off. */
    synchronized void arrived(Instant ended) {
        long uptime = sample();
        if (isLate(ended)) {
            long offset = ended.toEpochMilli() - uptime;
            late.removeIf(earlier -> earlier.offset >= offset);
            late.add(new Stretch(uptime, offset));
            limit(late);
            hasNewStretch = true;
        }
    }

    /** As {@link #span}, and also back to before every end that has {@link #arrived} during that length of uptime. */
    synchronized Duration spanOfArrivals(Duration length) {
        Duration own = span(length);
        long uptime = sample();
        long current = stretches.get(stretches.size() - 1).offset;
        return Duration.ofMillis(late.stream()
                .filter(arrival -> arrival.from > uptime - length.toMillis())
                .mapToLong(arrival -> length.toMillis() + current - arrival.offset)
                .reduce(own.toMillis(), Math::max));
    }

    /** Saves the history if it is due, without what is older than a length of uptime. Uptime that a crash loses counts as downtime. */
    void save(Duration length) {
        Datastore disk = store.get();
        synchronized (this) {
            long uptime = sample();
            if (hasNewStretch || uptime - savedUptime >= SAVE_INTERVAL_MILLIS) {
                while (stretches.size() > 1 && stretches.get(1).from <= uptime - length.toMillis()) {
                    stretches.remove(0);
                }
                late.removeIf(arrival -> arrival.from <= uptime - length.toMillis());
                disk.write(
                        ClaimTasks.newBatch().put(ROW, new Saved(uptime, stretches, late)), Datastore.Durability.LATER);
                savedUptime = uptime;
                hasNewStretch = false;
            }
        }
    }
}
