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
package org.pinion.api.restapi;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.flow.Cursor;

/**
 * A long list whose next values another thread reads while the last ones are written out: both take about as long. A short one
 * gets no thread, nor does one of many at once. For one thread at a time.
 *
 * @param <T> the values
 */
final class ReadAhead<T> implements Cursor<T> {
    /** Values of a short list, and of one portion, at most. */
    static final int PORTION = 1024;

    /** A portion ends after this, too: large values take little memory so, and rare ones are seen soon. */
    private static final long PORTION_NANOS = 2_000_000;

    private final Cursor<T> source;
    private final Executors executors;
    private final Semaphore places;
    private long given;
    private @Nullable Workers reader;
    private Iterator<T> ready = Collections.emptyIterator();
    private CompletableFuture<Portion<T>> coming =
            CompletableFuture.completedFuture(new Portion<>(List.of(), false, null));

    /** Values, and whether the end or a failure follows them. */
    private record Portion<T>(
            List<T> values, boolean last, @Nullable RuntimeException failure) {}

    /** Takes over {@code source}, which waits for nothing but the disk; holds one of {@code places} while it reads ahead. */
    ReadAhead(Cursor<T> source, Executors executors, Semaphore places) {
        this.places = places;
        this.source = source;
        this.executors = executors;
    }

    @Override
    public @Nullable T next() {
        if (reader == null) {
            if (given++ != PORTION || !places.tryAcquire()) {
                return source.next();
            }
            reader = executors.workers("api.restapi.list", 1, 1);
        }
        while (!ready.hasNext()) {
            Portion<T> portion = Replies.await(coming);
            if (portion.last && portion.values.isEmpty()) {
                if (portion.failure != null) {
                    throw portion.failure;
                }
                return null;
            }
            ready = portion.values.iterator();
            coming = portion.last
                    ? CompletableFuture.completedFuture(new Portion<>(List.of(), true, portion.failure))
                    : reader.call("the list cannot be read", this::read);
        }
        return ready.next();
    }

    private Portion<T> read() {
        List<T> values = new ArrayList<>();
        long start = executors.nanoTime();
        try {
            do {
                T value = source.next();
                if (value == null) {
                    return new Portion<>(values, true, null);
                }
                values.add(value);
            } while (values.size() < PORTION && executors.nanoTime() - start < PORTION_NANOS);
            return new Portion<>(values, false, null);
        } catch (RuntimeException e) {
            return new Portion<>(values, true, e);
        }
    }

    @Override
    public void close() {
        // a datastore's cursor is neither closed nor interrupted while it reads
        coming.handle((portion, failure) -> true).join();
        if (reader != null) {
            reader.close();
            reader = null;
            places.release();
        }
        source.close();
    }
}
