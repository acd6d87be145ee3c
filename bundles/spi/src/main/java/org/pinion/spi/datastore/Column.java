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
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.PluginApi;
import org.pinion.spi.datastore.internal.KeySearch;
import org.pinion.spi.flow.Cursor;

/**
 * The rows of the datastore whose keys begin with one name. A {@link WriteBatch} changes them. Reads block and fail as those of the {@link Datastore}
 * do, and scans follow the order of the encoded keys.
 *
 * <pre>{@code
 * static final Column<Cid, Long> VISITS = Column.source(Space.META, "visits/", ColumnCodec.CID, ColumnCodec.LONG, "how often a CID was read");
 *
 * store.write(new WriteBatch().put(VISITS, cid, 1L), Datastore.Durability.LATER);
 * Long visits = VISITS.get(store, cid);
 * }</pre>
 *
 * @param space where it is stored
 * @param name see {@link LocalRows#name}
 * @param hasPlaceholder whether the name still has its placeholder
 * @param keys the stored form of the keys behind the name
 * @param values the stored form of the values
 * @param isDerived see {@link LocalRows#isDerived}
 * @param meaning what it holds, for people
 * @param <K> the rest of the keys
 * @param <V> the values
 */
@PluginApi
public record Column<K, V>(
        Space space,
        String name,
        boolean hasPlaceholder,
        ColumnCodec<K> keys,
        ColumnCodec<V> values,
        boolean isDerived,
        String meaning)
        implements LocalRows<V> {

    /**
     * A decoded row.
     *
     * @param key the part of its key behind the name
     * @param value its value
     * @param <K> the type of the key
     * @param <V> the type of the value
     */
    public record Entry<K, V>(K key, V value) {}

    /** Declares rows that cannot be made again from others. */
    public static <K, V> Column<K, V> source(
            Space space, String name, ColumnCodec<K> keys, ColumnCodec<V> values, String meaning) {
        return new Column<>(space, name, name.contains("{"), keys, values, false, meaning);
    }

    /** Declares rows that the peer makes again if they are lost. */
    public static <K, V> Column<K, V> derived(
            Space space, String name, ColumnCodec<K> keys, ColumnCodec<V> values, String meaning) {
        return new Column<>(space, name, name.contains("{"), keys, values, true, meaning);
    }

    static String filledName(LocalRows<?> rows, String text) {
        String name = rows.name();
        if (!rows.hasPlaceholder()) {
            throw new IllegalStateException(name + " has no open placeholder");
        }
        return name.substring(0, name.indexOf('{'))
                + asName(text.getBytes(StandardCharsets.UTF_8))
                + name.substring(name.indexOf('}') + 1);
    }

    static byte[] storedName(LocalRows<?> rows) {
        if (rows.hasPlaceholder()) {
            throw new IllegalStateException("the placeholder in " + rows.name() + " has not been filled");
        }
        return rows.name().getBytes(StandardCharsets.ISO_8859_1);
    }

    private static String asName(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    @Override
    public Column<K, V> with(String text) {
        return new Column<>(space, filledName(this, text), false, keys, values, isDerived, meaning);
    }

    /** The rows whose encoded keys begin with some bytes, keyed by what follows them. */
    public <R> Column<R, V> within(byte[] leading, ColumnCodec<R> rest) {
        return new Column<>(space, name + asName(leading), hasPlaceholder, rest, values, isDerived, meaning);
    }

    /** The bytes with which every stored key begins. */
    public byte[] prefix() {
        return storedName(this);
    }

    /** If no key can be empty, the name itself stays free for a {@link SingleRow}. */
    @Override
    public byte[] start() {
        return keys.mayBeEmpty() ? prefix() : KeySearch.successor(prefix());
    }

    @Override
    public byte[] end() {
        return KeySearch.endOf(prefix());
    }

    /** The stored key of a row. */
    public byte[] key(K key) {
        return keys.encodeBehind(prefix(), key);
    }

    /** The inverse of {@link #key}. */
    public K keyOf(byte[] storedKey) {
        return keys.decode(storedKey, name.length());
    }

    /** Decodes a stored row of this column. */
    public Entry<K, V> decode(Datastore.Row row) {
        return new Entry<>(keyOf(row.key()), values.decode(row.value()));
    }

    /** The value of a key; null if there is none. */
    public @Nullable V get(Datastore store, K key) {
        byte[] value = store.get(space, key(key));
        return value == null ? null : values.decode(value);
    }

    /** The value of a key, or a default if there is none. */
    public V getOr(Datastore store, K key, V absent) {
        V value = get(store, key);
        return value == null ? absent : value;
    }

    /** Whether a key has a value. */
    public boolean contains(Datastore store, K key) {
        return store.contains(space, key(key));
    }

    /** Whether there are no rows. */
    public boolean isEmpty(Datastore store) {
        return rows(store).take(1).isEmpty();
    }

    /** All rows as they are stored. */
    public Cursor<Datastore.Row> rows(Datastore store) {
        return rowsAfter(store, null);
    }

    /** The rows behind a key as they are stored, or all if that is null. */
    public Cursor<Datastore.Row> rowsAfter(Datastore store, @Nullable K after) {
        return store.scan(space, after == null ? start() : KeySearch.successor(key(after)), end());
    }

    /** The keys behind one, or all if that is null. It decodes no value. */
    public Cursor<K> keysAfter(Datastore store, @Nullable K after) {
        return rowsAfter(store, after).map(row -> keyOf(row.key()));
    }

    /** All rows. */
    public Cursor<Entry<K, V>> scan(Datastore store) {
        return scanAfter(store, null);
    }

    /** The rows behind a key, or all if that is null. */
    public Cursor<Entry<K, V>> scanAfter(Datastore store, @Nullable K after) {
        return rowsAfter(store, after).map(this::decode);
    }

    /**
     * The rows of a range.
     *
     * @param from included; null for the start
     * @param to not included; null for the end
     */
    public Cursor<Entry<K, V>> scan(Datastore store, @Nullable K from, @Nullable K to) {
        return scanStored(store, from == null ? start() : key(from), to == null ? end() : key(to));
    }

    /** The rows from a key on whose encoded keys begin with the encoding of another, as for a prefix of a text. */
    public Cursor<Entry<K, V>> scanPrefix(Datastore store, K prefix, K from) {
        byte[] first = key(prefix);
        byte[] wanted = key(from);
        return scanStored(store, Arrays.compareUnsigned(wanted, first) > 0 ? wanted : first, KeySearch.endOf(first));
    }

    private Cursor<Entry<K, V>> scanStored(Datastore store, byte[] from, byte[] to) {
        return Arrays.compareUnsigned(from, to) >= 0
                ? Cursor.empty()
                : store.scan(space, from, to).map(this::decode);
    }
}
