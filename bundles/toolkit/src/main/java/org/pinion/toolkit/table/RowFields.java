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
package org.pinion.toolkit.table;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.DagCbor;
import org.pinion.ipld.multiformats.Cid;

/**
 * Reads the fields of a row in dag-cbor. Such rows decode faster than JSON, and a starting peer reads them without loading Jackson.
 * Pure. A missing or mistyped field is a {@link RuntimeException}, which makes the row unreadable.
 */
public final class RowFields {
    private RowFields() {}

    /** The fields of an encoded row. */
    public static Map<?, ?> decode(byte[] value) {
        if (DagCbor.decode(value) instanceof Map<?, ?> row) {
            return row;
        }
        throw new IllegalArgumentException("the row is no map");
    }

    /** An integer. */
    public static long number(Map<?, ?> row, String key) {
        return field(row, key, Number.class).longValue();
    }

    /** An integer, or 0 if it is missing. */
    public static long numberOrZero(Map<?, ?> row, String key) {
        return row.containsKey(key) ? number(row, key) : 0;
    }

    /** A text. */
    public static String text(Map<?, ?> row, String key) {
        return field(row, key, String.class);
    }

    /** A text, which is empty if it is missing. */
    public static String textOrEmpty(Map<?, ?> row, String key) {
        return row.containsKey(key) ? text(row, key) : "";
    }

    /** A boolean. */
    public static boolean flag(Map<?, ?> row, String key) {
        return field(row, key, Boolean.class);
    }

    /** A string of bytes. */
    public static byte[] bytes(Map<?, ?> row, String key) {
        return field(row, key, byte[].class);
    }

    /** A field of any type that {@link DagCbor} has. */
    public static <T> T field(Map<?, ?> row, String key, Class<T> type) {
        return type.cast(Objects.requireNonNull(row.get(key), key));
    }

    /** A time that is stored in milliseconds. */
    public static Instant time(Map<?, ?> row, String key) {
        return Instant.ofEpochMilli(number(row, key));
    }

    /** A time that is stored as {@link #exact} returns it; null if it is missing. */
    public static @Nullable Instant exactTime(Map<?, ?> row, String key) {
        return row.get(key) instanceof List<?> parts
                ? Instant.ofEpochSecond((Long) parts.get(0), (Long) parts.get(1))
                : null;
    }

    /** The stored form of a time with its nanoseconds. */
    public static List<Long> exact(Instant time) {
        return List.of(time.getEpochSecond(), (long) time.getNano());
    }

    /** The field {@code cid}, which is a text. */
    public static Cid cid(Map<?, ?> row) {
        return Cid.parse(text(row, "cid"));
    }

    /** A nested map; empty if it is missing. */
    public static <V> Map<String, V> map(Map<?, ?> row, String key, BiFunction<Map<?, ?>, String, V> field) {
        Map<String, V> values = new HashMap<>();
        if (row.get(key) instanceof Map<?, ?> nested) {
            nested.keySet()
                    .forEach(name -> values.put(String.valueOf(name), field.apply(nested, String.valueOf(name))));
        }
        return values;
    }

    /** A list of texts; empty if it is missing. */
    public static List<String> texts(Map<?, ?> row, String key) {
        return row.get(key) instanceof List<?> values
                ? values.stream().map(String::valueOf).toList()
                : List.of();
    }

    /** Adds a text unless it is empty. */
    public static void putText(Map<String, Object> row, String key, String text) {
        if (!text.isEmpty()) {
            row.put(key, text);
        }
    }
}
