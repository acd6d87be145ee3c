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
package org.pinion.maintenance.trash;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/** Reads the fields of the documents that peers exchange. A missing or mistyped field is a {@code BAD_REQUEST}. */
final class Documents {
    private Documents() {}

    static long number(Map<?, ?> document, String key) {
        return field(document, key, Number.class).longValue();
    }

    static String text(Map<?, ?> document, String key) {
        return field(document, key, String.class);
    }

    static boolean flag(Map<?, ?> document, String key) {
        return field(document, key, Boolean.class);
    }

    static byte[] bytes(Map<?, ?> document, String key) {
        return field(document, key, byte[].class);
    }

    static List<Cid> cids(Map<?, ?> document, String key) {
        List<?> items = field(document, key, List.class);
        return items.stream().map(item -> Cid.parse(String.valueOf(item))).toList();
    }

    static List<Map<?, ?>> documents(Map<?, ?> document, String key) {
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

    private static <T> T field(Map<?, ?> document, String key, Class<T> type) {
        Object value = document.get(key);
        if (value == null || !type.isInstance(value)) {
            throw malformed(key);
        }
        return type.cast(value);
    }

    private static ClusterException malformed(String key) {
        return new ClusterException(ErrorCode.BAD_REQUEST, "a message about the trash has no valid field " + key);
    }
}
