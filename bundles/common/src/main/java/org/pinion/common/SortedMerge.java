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
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.flow.Cursor;

/**
 * The union of sorted cursors. It holds one value of each, and returns only one of the values that compare as equal. For one thread;
 * blocks as its sources do.
 *
 * @param <T> the values
 */
public final class SortedMerge<T> implements Cursor<T> {
    private final List<Cursor<T>> sources = new ArrayList<>();
    private final Comparator<? super T> order;
    private final PriorityQueue<Head<T>> heads;

    /** The sources whose heads were taken. They advance only at the next call, so the caller can still look at their current value. */
    private final List<Cursor<T>> taken = new ArrayList<>();

    private record Head<T>(T value, Cursor<T> source) {}

    /** A merge without sources. */
    public SortedMerge(Comparator<? super T> order) {
        this.order = order;
        heads = new PriorityQueue<>((first, second) -> order.compare(first.value, second.value));
    }

    /** Opens and owns another source, before the first value is read. If opening fails, the other sources are closed. */
    public SortedMerge<T> add(Supplier<Cursor<T>> opener) {
        try {
            Cursor<T> source = opener.get();
            sources.add(source);
            taken.add(source);
            return this;
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    @Override
    public @Nullable T next() {
        for (Cursor<T> source : taken) {
            T value = source.next();
            if (value != null) {
                heads.add(new Head<>(value, source));
            }
        }
        taken.clear();
        Head<T> first = heads.peek();
        if (first == null) {
            return null;
        }
        while (!heads.isEmpty() && order.compare(heads.element().value, first.value) == 0) {
            taken.add(heads.remove().source);
        }
        return first.value;
    }

    @Override
    public void close() {
        sources.forEach(Cursor::close);
    }
}
