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
package org.pinion.names.common.store;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import org.pinion.ipld.multiformats.Cid;

/** Reads the fields of a decoded row. A starting peer reads all rows, so they are no documents, which would load Jackson. */
final class RowFields {
    private RowFields() {}

    static long number(Map<?, ?> row, String key) {
        return field(row, key, Number.class).longValue();
    }

    static long numberOrZero(Map<?, ?> row, String key) {
        return row.containsKey(key) ? number(row, key) : 0;
    }

    static String text(Map<?, ?> row, String key) {
        return field(row, key, String.class);
    }

    static String textOrEmpty(Map<?, ?> row, String key) {
        return row.containsKey(key) ? text(row, key) : "";
    }

    static boolean flag(Map<?, ?> row, String key) {
        return field(row, key, Boolean.class);
    }

    static byte[] bytes(Map<?, ?> row, String key) {
        return field(row, key, byte[].class);
    }

    private static <T> T field(Map<?, ?> row, String key, Class<T> type) {
        return type.cast(Objects.requireNonNull(row.get(key), key));
    }

    static Instant time(Map<?, ?> row, String key) {
        return Instant.ofEpochMilli(number(row, key));
    }

    static Cid cid(Map<?, ?> row) {
        return Cid.parse(text(row, "cid"));
    }

    /** A nested map; empty if it is missing. */
    static <V> Map<String, V> map(Map<?, ?> row, String key, BiFunction<Map<?, ?>, String, V> field) {
        Map<String, V> values = new HashMap<>();
        if (row.get(key) instanceof Map<?, ?> nested) {
            nested.keySet()
                    .forEach(name -> values.put(String.valueOf(name), field.apply(nested, String.valueOf(name))));
        }
        return values;
    }

    /** A list of texts; empty if it is missing. */
    static List<String> texts(Map<?, ?> row, String key) {
        return row.get(key) instanceof List<?> values
                ? values.stream().map(String::valueOf).toList()
                : List.of();
    }
}
