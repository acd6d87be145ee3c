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
package org.pinion.maintenance.common;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/** Reads the fields of the documents that peers exchange. A required field that is missing or mistyped is a {@code BAD_REQUEST}. Pure. */
public final class Documents {
    private Documents() {}

    /** A required number. */
    public static long number(Map<?, ?> document, String key) {
        return field(document, key, Number.class).longValue();
    }

    /** A required text. */
    public static String text(Map<?, ?> document, String key) {
        return field(document, key, String.class);
    }

    /** A required boolean. */
    public static boolean flag(Map<?, ?> document, String key) {
        return field(document, key, Boolean.class);
    }

    /** A required array of bytes. */
    public static byte[] bytes(Map<?, ?> document, String key) {
        return field(document, key, byte[].class);
    }

    /** A required list of CIDs. */
    public static List<Cid> cids(Map<?, ?> document, String key) {
        List<?> items = field(document, key, List.class);
        return items.stream().map(item -> Cid.parse(String.valueOf(item))).toList();
    }

    /** A required list of documents. */
    public static List<Map<?, ?>> documents(Map<?, ?> document, String key) {
        List<?> items = field(document, key, List.class);
        List<Map<?, ?>> all = new ArrayList<>();
        for (Object item : items) {
            if (!(item instanceof Map<?, ?> map)) {
                throw malformed(key);
            }
            all.add(map);
        }
        return all;
    }

    /** An optional number; 0 if it is missing. */
    public static long numberOrZero(Map<?, ?> document, String key) {
        return document.get(key) instanceof Number number ? number.longValue() : 0;
    }

    /** An optional text; empty if it is missing. */
    public static String textOrEmpty(Map<?, ?> document, String key) {
        return document.get(key) instanceof String text ? text : "";
    }

    private static <T> T field(Map<?, ?> document, String key, Class<T> type) {
        Object value = document.get(key);
        if (value == null || !type.isInstance(value)) {
            throw malformed(key);
        }
        return type.cast(value);
    }

    private static ClusterException malformed(String key) {
        return new ClusterException(ErrorCode.BAD_REQUEST, "a message from another peer has no valid field " + key);
    }
}
