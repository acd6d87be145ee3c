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
package org.pinion.json;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/** Caches a slow conversion, such as base 58, for the few values that every row of a list repeats. Not thread-safe. */
public final class ConversionCache<K, V> {
    /** A full cache is emptied. */
    private static final int MAX_ENTRIES = 1024;

    private final Map<K, V> entries = new HashMap<>();
    private final Function<K, V> convert;

    /** An empty cache. */
    public ConversionCache(Function<K, V> convert) {
        this.convert = convert;
    }

    /** The converted key. */
    public V get(K key) {
        V value = entries.get(key);
        if (value == null) {
            if (entries.size() == MAX_ENTRIES) {
                entries.clear();
            }
            value = convert.apply(key);
            entries.put(key, value);
        }
        return value;
    }
}
