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
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Cursors;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.internal.ScanBudget;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.Next;

/**
 * A resumable pass over sorted rows, such as the pin set. It reads in batches within the time budget that all scans of the peer share,
 * and holds no cursor between them, so it sees rows that change ahead of its position. Not thread-safe; blocks on the disk.
 *
 * @param <K> the keys by which the rows are sorted
 * @param <T> the rows
 */
public final class Scan<K, T> {
    private static final int BATCH = 2048;

    private final Executors executors;
    private final Part<ScanBudget> shared;
    private final ScanBudget own = new ScanBudget();
    private final Source<K, T> source;
    private final Function<T, K> keyOf;
    private @Nullable K position;
    private long count;
    private long notBeforeNanos;

    /**
     * Lists rows in the order of their keys.
     *
     * @param <K> the keys
     * @param <T> the rows
     */
    @FunctionalInterface
    public interface Source<K, T> {
        /** The rows behind a key, or all if it is null. */
        Cursor<T> after(@Nullable K key);
    }

    /** A scan at the start of its rows. */
    public Scan(Parts parts, Executors executors, Source<K, T> source, Function<T, K> keyOf) {
        this.executors = executors;
        this.source = source;
        this.keyOf = keyOf;
        shared = parts.of(ScanBudget.class);
        notBeforeNanos = executors.nanoTime();
    }

    /** A scan at the start of the pin set. */
    public static Scan<Cid, Pin> ofPins(Parts parts, Executors executors) {
        Part<PinState> state = parts.of(PinState.class);
        return new Scan<>(parts, executors, after -> state.get().list(after), Pin::cid);
    }

    /**
     * Passes the next batch to a sink; nothing while the budget is spent. The sink's time counts, so it should not wait for the network.
     *
     * @param sink returns false to end the batch after this row. If it throws, the next batch begins with the same row.
     * @return whether the last row has been passed; otherwise {@link #next} says when to go on
     */
    public boolean advance(Predicate<T> sink) {
        long began = executors.nanoTime();
        if (notBeforeNanos - began > 0) {
            return false;
        }
        try (Cursor<T> rows = source.after(position)) {
            boolean wanted = true;
            for (int read = 0; wanted && read < BATCH; read++) {
                T row = rows.next();
                if (row == null) {
                    return true;
                }
                wanted = sink.test(row);
                position = keyOf.apply(row);
                count++;
            }
            return false;
        } finally {
            notBeforeNanos = Objects.requireNonNullElse(shared.now(), own).charge(began, executors.nanoTime());
        }
    }

    /** Passes all remaining rows to a sink, and blocks while the budget is spent. Returns false if the job had to stop first. */
    public boolean finish(JobRun run, Consumer<T> sink) {
        while (run.pause(next().delay().orElseThrow())) {
            boolean ended = advance(row -> {
                sink.accept(row);
                return true;
            });
            run.progress(count + " scanned");
            if (ended) {
                return true;
            }
        }
        return false;
    }

    /**
     * The remaining rows. Reading them blocks while the budget is spent.
     *
     * @param pause waits before each batch; if it returns false, reading fails with a {@link CancellationException}
     */
    public Cursor<T> remaining(Predicate<Duration> pause) {
        AtomicBoolean ended = new AtomicBoolean();
        return Cursors.paged(last -> {
            List<T> batch = new ArrayList<>();
            while (batch.isEmpty() && !ended.get()) {
                if (!pause.test(next().delay().orElseThrow())) {
                    throw new CancellationException("the scan was interrupted");
                }
                ended.set(advance(batch::add));
            }
            return batch;
        });
    }

    /** When the budget allows the next batch. */
    public Next next() {
        return Next.after(Duration.ofNanos(notBeforeNanos - executors.nanoTime()));
    }

    /** Continues behind a key, or from the start if it is null. */
    public void seek(@Nullable K after) {
        position = after;
        count = 0;
    }

    /** The rows that were passed since the start or the last {@link #seek}. */
    public long count() {
        return count;
    }
}
