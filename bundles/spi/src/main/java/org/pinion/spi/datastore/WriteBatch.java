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
package org.pinion.spi.datastore;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.PluginApi;
import org.pinion.spi.datastore.internal.KeySearch;

/** Changes that are applied together, in the order they were added. Not for several threads. */
@PluginApi
public final class WriteBatch {
    private static final byte[] EMPTY = {};

    private final List<Change> changes = new ArrayList<>();
    private Purpose purpose = Purpose.CONTENT;
    private long bytes;

    /** An empty batch. */
    public WriteBatch() {}

    /** An empty batch for that purpose, which counts when the disk is almost full. */
    public WriteBatch(Purpose purpose) {
        this.purpose = purpose;
    }

    /** Sets a value. The arrays must not be changed afterwards. */
    public WriteBatch put(Space space, byte[] key, byte[] value) {
        changes.add(new Change(space, key, value, null));
        bytes += key.length + value.length;
        return this;
    }

    /** Sets the value of a key in a column. */
    public <K, V> WriteBatch put(Column<K, V> column, K key, V value) {
        return put(column.space(), column.key(key), column.values().encode(value));
    }

    /** Sets the value of a row. */
    public <V> WriteBatch put(SingleRow<V> row, V value) {
        return put(row.space(), row.key(), row.values().encode(value));
    }

    /** Gives a key in a column an empty value. */
    public <K> WriteBatch mark(Column<K, byte[]> column, K key) {
        return put(column, key, EMPTY);
    }

    /** Gives a row an empty value. */
    public WriteBatch mark(SingleRow<byte[]> row) {
        return put(row, EMPTY);
    }

    /** Removes a key; harmless when it has no value. */
    public WriteBatch delete(Space space, byte[] key) {
        changes.add(new Change(space, key, null, null));
        bytes += key.length;
        return this;
    }

    /** Removes a key from a column. */
    public <K> WriteBatch delete(Column<K, ?> column, K key) {
        return delete(column.space(), column.key(key));
    }

    /** Removes a row. */
    public WriteBatch delete(SingleRow<?> row) {
        return delete(row.space(), row.key());
    }

    /** Removes all rows of a column. */
    public WriteBatch deleteAll(Column<?, ?> column) {
        return deleteRange(column.space(), column.start(), column.end());
    }

    /** Removes all rows whose keys begin with a text in UTF-8, which is not empty. */
    public WriteBatch deleteAll(Space space, String prefix) {
        byte[] first = prefix.getBytes(StandardCharsets.UTF_8);
        return deleteRange(space, first, KeySearch.endOf(first));
    }

    /** Removes all keys from {@code from} (included) to {@code to} (not included). */
    public WriteBatch deleteRange(Space space, byte[] from, byte[] to) {
        changes.add(new Change(space, from, null, to));
        bytes += from.length + to.length;
        return this;
    }

    /** Says what the batch is for, when that comes out only while it is filled. */
    public WriteBatch purpose(Purpose now) {
        purpose = now;
        return this;
    }

    /** What the batch is for; {@link Purpose#CONTENT} unless said otherwise. */
    public Purpose purpose() {
        return purpose;
    }

    /** The changes in order; a view. */
    public List<Change> changes() {
        return changes;
    }

    /** Bytes of keys and values so far. */
    public long bytes() {
        return bytes;
    }

    /** Whether nothing was added. */
    public boolean isEmpty() {
        return changes.isEmpty();
    }

    /**
     * One change: a put when there is a value, a range removal when there is {@code rangeEnd}, else a removal.
     *
     * @param space where
     * @param key the key, or the start of the range
     * @param value the new value; null = removal
     * @param rangeEnd end of the removed range, not included; null = a single key
     */
    @SuppressWarnings("ArrayRecordComponent") // changes are applied once and never compared
    public record Change(Space space, byte[] key, byte @Nullable [] value, byte @Nullable [] rangeEnd) {}
}
