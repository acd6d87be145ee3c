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

import org.jspecify.annotations.Nullable;
import org.pinion.spi.PluginApi;
import org.pinion.spi.datastore.internal.KeySearch;

/**
 * One row of the datastore, whose key is its name. A {@link WriteBatch} changes it. Reads block and fail as those of the {@link Datastore} do.
 *
 * @param space where it is stored
 * @param name see {@link LocalRows#name}
 * @param hasPlaceholder whether the name still has its placeholder
 * @param values the stored form of the values
 * @param isDerived see {@link LocalRows#isDerived}
 * @param meaning what it holds, for people
 * @param <V> its value
 */
@PluginApi
public record SingleRow<V>(
        Space space, String name, boolean hasPlaceholder, ColumnCodec<V> values, boolean isDerived, String meaning)
        implements LocalRows<V> {

    /** Declares a row that cannot be made again from others. */
    public static <V> SingleRow<V> source(Space space, String name, ColumnCodec<V> value, String meaning) {
        return new SingleRow<>(space, name, name.contains("{"), value, false, meaning);
    }

    /** Declares a row that the peer makes again if it is lost. */
    public static <V> SingleRow<V> derived(Space space, String name, ColumnCodec<V> value, String meaning) {
        return new SingleRow<>(space, name, name.contains("{"), value, true, meaning);
    }

    @Override
    public SingleRow<V> with(String text) {
        return new SingleRow<>(space, Column.filledName(this, text), false, values, isDerived, meaning);
    }

    /** The stored key. */
    public byte[] key() {
        return Column.storedName(this);
    }

    @Override
    public byte[] start() {
        return key();
    }

    @Override
    public byte[] end() {
        return KeySearch.successor(key());
    }

    /** The value; null if there is none. */
    public @Nullable V get(Datastore store) {
        byte[] value = store.get(space, key());
        return value == null ? null : values.decode(value);
    }

    /** The value, or a default if there is none. */
    public V getOr(Datastore store, V absent) {
        V value = get(store);
        return value == null ? absent : value;
    }

    /** Whether there is a value. */
    public boolean exists(Datastore store) {
        return store.contains(space, key());
    }
}
