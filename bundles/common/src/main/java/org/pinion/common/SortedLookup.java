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

import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.flow.Cursor;

/**
 * Looks up ascending keys in a cursor that is sorted by them, as one side of a merge join. For one thread.
 *
 * @param <K> the keys
 * @param <T> the rows
 */
public final class SortedLookup<K extends Comparable<K>, T> implements AutoCloseable {
    private final Cursor<T> rows;
    private final Function<T, K> keyOf;
    private @Nullable T head;
    private boolean ended;

    /** Closing it closes the rows. */
    public SortedLookup(Cursor<T> rows, Function<T, K> keyOf) {
        this.rows = rows;
        this.keyOf = keyOf;
    }

    /** The row with a key, which must not be lower than the one before. */
    public Optional<T> find(K key) {
        while (!ended && (head == null || keyOf.apply(head).compareTo(key) < 0)) {
            head = rows.next();
            ended = head == null;
        }
        return Optional.ofNullable(head).filter(row -> keyOf.apply(row).equals(key));
    }

    @Override
    public void close() {
        rows.close();
    }
}
