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
package org.pinion.common;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.flow.Cursor;

/** Builds cursors from others. Each is for one thread, and reads its sources only when it is read. */
public final class Cursors {
    private Cursors() {}

    /** The values of a supplier until it returns null. Each call of {@link Cursor#close} runs {@code onClose}. */
    public static <T> Cursor<T> generate(Supplier<@Nullable T> next, Runnable onClose) {
        return new Cursor<>() {
            @Override
            public @Nullable T next() {
                return next.get();
            }

            @Override
            public void close() {
                onClose.run();
            }
        };
    }

    /** The first values of a cursor, at most {@code max}. */
    public static <T> Cursor<T> limit(Cursor<T> values, long max) {
        AtomicLong left = new AtomicLong(max);
        return generate(() -> left.getAndDecrement() > 0 ? values.next() : null, values::close);
    }

    /** The values of a cursor, and then that of {@code last} unless it is null. It is called at the end, and may throw. */
    public static <T> Cursor<T> followedBy(Cursor<T> values, Supplier<@Nullable T> last) {
        AtomicBoolean ended = new AtomicBoolean();
        return generate(
                () -> {
                    T value = ended.get() ? null : values.next();
                    return value != null || ended.getAndSet(true) ? value : last.get();
                },
                values::close);
    }

    /** The values of the cursors that a function opens for each value of another one, in turn. */
    public static <T, R> Cursor<R> flatMap(Cursor<T> outer, Function<T, Cursor<R>> opener) {
        return new Cursor<>() {
            private Cursor<R> inner = Cursor.empty();

            @Override
            public @Nullable R next() {
                for (R value = inner.next(); ; value = inner.next()) {
                    if (value != null) {
                        return value;
                    }
                    inner.close();
                    T following = outer.next();
                    if (following == null) {
                        return null;
                    }
                    inner = opener.apply(following);
                }
            }

            @Override
            public void close() {
                inner.close();
                outer.close();
            }
        };
    }

    /** Reads the next values, and leaves the cursor open. Fewer than {@code max} mean that it has ended. */
    public static <T> List<T> nextPage(Cursor<T> values, int max) {
        List<T> page = new ArrayList<>();
        for (T value = values.next(); value != null; value = page.size() < max ? values.next() : null) {
            page.add(value);
        }
        return page;
    }

    /** Reads a cursor to its end, closes it, and returns the number of its values. */
    public static long count(Cursor<?> values) {
        AtomicLong count = new AtomicLong();
        values.forEach(value -> count.incrementAndGet());
        return count.get();
    }

    /** The results of a function that are present. */
    public static <T, R> Cursor<R> present(Cursor<T> values, Function<T, Optional<R>> function) {
        return values.map(function).filter(Optional::isPresent).map(Optional::orElseThrow);
    }

    /** A sequence in which each value follows from the one before it, or from none at first. */
    public static <T> Cursor<T> iterate(Function<Optional<T>, Optional<T>> successor) {
        return new Cursor<>() {
            private Optional<T> last = Optional.empty();

            @Override
            public @Nullable T next() {
                last = successor.apply(last);
                return last.orElse(null);
            }

            @Override
            public void close() {}
        };
    }

    /**
     * The values of consecutive pages, so that no snapshot of a store is held while they are read.
     *
     * @param pageAfter gets the last value so far, if there is one; an empty page is the end
     */
    public static <T> Cursor<T> paged(Function<Optional<T>, List<T>> pageAfter) {
        Cursor<List<T>> pages =
                iterate(last -> Optional.of(pageAfter.apply(last.map(page -> page.get(page.size() - 1))))
                        .filter(page -> !page.isEmpty()));
        return flatMap(pages, Cursor::of);
    }
}
