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
package org.pinion.ipld.dag;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;

/**
 * The values that codecs read and write: {@link Map} with string keys, {@link List}, {@link String}, {@code byte[]},
 * {@link Cid} (a link), {@link Boolean}, {@link Double}, {@link Long} ({@link BigInteger} beyond 63 bits) and null.
 *
 * <p>A string in a block need not be valid UTF-8. The built-in binary codecs decode each invalid byte {@code b} as the
 * unpaired surrogate {@code 0xDC00 + b} and encode it as that byte again, so the CID survives a round trip.
 *
 * @spec https://ipld.io/docs/data-model/kinds/ IPLD data model kinds
 */
public final class DataModel {
    /** The longest block that is decoded to a value, in bytes; twice what bitswap carries. */
    public static final int MAX_BLOCK_BYTES = 4 << 20;
    /** The deepest nesting of lists and maps in one block. */
    public static final int MAX_DEPTH = 256;

    private DataModel() {}

    /**
     * Returns the links in a value, depth first, repetitions included.
     *
     * @throws IllegalArgumentException if the value is nested deeper than {@link #MAX_DEPTH}
     */
    public static List<Cid> links(@Nullable Object value) {
        List<Cid> links = new ArrayList<>();
        collect(value, 0, links);
        return links;
    }

    private static void collect(@Nullable Object value, int depth, List<Cid> links) {
        checkDepth(depth);
        if (value instanceof Cid link) {
            links.add(link);
        } else if (value instanceof Map<?, ?> map) {
            map.values().forEach(field -> collect(field, depth + 1, links));
        } else if (value instanceof Collection<?> list) {
            list.forEach(element -> collect(element, depth + 1, links));
        }
    }

    /** Whether a path segment is a key of a map or an index of a list. */
    public static boolean has(@Nullable Object value, String segment) {
        if (value instanceof List<?> list) {
            return segment.matches("[0-9]{1,9}") && Integer.parseInt(segment) < list.size();
        }
        return value instanceof Map<?, ?> map && map.containsKey(segment);
    }

    /**
     * Returns what a path segment selects in a map or a list.
     *
     * @throws IllegalArgumentException unless the value {@link #has} the segment
     */
    public static @Nullable Object get(@Nullable Object value, String segment) {
        if (value instanceof Map<?, ?> map && has(map, segment)) {
            return map.get(segment);
        }
        if (value instanceof List<?> list && has(list, segment)) {
            return list.get(Integer.parseInt(segment));
        }
        throw new IllegalArgumentException("key not found: \"" + segment + "\"");
    }

    static void checkDepth(int depth) {
        if (depth > MAX_DEPTH) {
            throw new IllegalArgumentException("value nested deeper than " + MAX_DEPTH);
        }
    }

    static byte[] checkSize(String codec, byte[] block) {
        if (block.length > MAX_BLOCK_BYTES) {
            throw new IllegalArgumentException(
                    codec + " block of " + block.length + " bytes, the limit is " + MAX_BLOCK_BYTES);
        }
        return block;
    }

    /** Casts a part of a value; {@code what} names it in the error, as in "Hash of a dag-pb link". */
    static <T> T expect(Class<T> kind, @Nullable Object value, String what) {
        if (!kind.isInstance(value)) {
            throw new IllegalArgumentException(what + " must be " + kindName(kind) + ", but is "
                    + (value == null ? "missing or null" : kindName(value.getClass())));
        }
        return kind.cast(value);
    }

    static void checkKeys(Map<?, ?> map, List<String> allowed, String what) {
        for (Object key : map.keySet()) {
            if (!(key instanceof String name) || !allowed.contains(name)) {
                throw new IllegalArgumentException(what + " has the field \"" + key + "\"; allowed are " + allowed);
            }
        }
    }

    private static String kindName(Class<?> type) {
        if (Map.class.isAssignableFrom(type)) {
            return "a map";
        } else if (Collection.class.isAssignableFrom(type)) {
            return "a list";
        } else if (Number.class.isAssignableFrom(type)) {
            return "a number";
        }
        return type == Cid.class ? "a link" : type == byte[].class ? "bytes" : "a " + type.getSimpleName();
    }
}
