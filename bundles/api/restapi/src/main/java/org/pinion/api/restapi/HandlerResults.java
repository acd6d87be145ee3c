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
package org.pinion.api.restapi;

import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.Document;
import org.pinion.json.document.Documents;
import org.pinion.spi.Alert;
import org.pinion.spi.Pin;
import org.pinion.spi.endpoint.JsonHandler;

/** Writes the results of {@link JsonHandler}s and events. Stateless. */
final class HandlerResults {
    private static final int MAX_DEPTH = 64;

    private HandlerResults() {}

    /**
     * Writes a value.
     *
     * @throws IllegalStateException if it has no JSON form
     */
    static void write(JsonBuffer out, @Nullable Object value) {
        write(out, value, 0);
    }

    /** Writes a field of an object. */
    static void field(JsonBuffer out, String name, Object value) {
        write(out.string(name).raw(':'), value, 0);
    }

    private static void write(JsonBuffer out, @Nullable Object value, int depth) {
        if (depth > MAX_DEPTH) {
            throw new IllegalStateException("the response is nested more than " + MAX_DEPTH + " levels deep");
        }
        if (value == null || value instanceof Boolean) {
            out.raw(String.valueOf(value));
        } else if (value instanceof Number number) {
            out.raw(Double.isFinite(number.doubleValue()) ? number.toString() : "null");
        } else if (value instanceof Cid || value instanceof PeerId) {
            out.quoted(value.toString());
        } else if (value instanceof CharSequence || value instanceof Multiaddr) {
            out.string(value.toString());
        } else if (value instanceof Enum<?> constant) {
            out.string(constant.name().toLowerCase(Locale.ROOT));
        } else if (value instanceof Instant time) {
            out.time(time);
        } else if (value instanceof Pin pin) {
            out.pin(pin, false);
        } else if (value instanceof Alert alert) {
            out.json(alert);
        } else if (value instanceof Iterable<?> items) {
            out.array(items, (to, item) -> write(to, item, depth + 1));
        } else {
            Map<?, ?> fields = value instanceof Map<?, ?> map ? map : components(value);
            out.object(fields, (to, field) -> write(to, field, depth + 1));
        }
    }

    private static Map<String, @Nullable Object> components(Object value) {
        if (value instanceof Document && value instanceof Record document) {
            return new LinkedHashMap<>(Documents.toMap(document));
        }
        Class<?> type = value.getClass();
        if (!type.isRecord()) {
            throw new IllegalStateException(
                    "the response contains a " + type.getName() + ", which has no JSON form; use a map or a record");
        }
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        for (RecordComponent component : type.getRecordComponents()) {
            Method accessor = component.getAccessor();
            try {
                // A handler's record is usually private to its bundle.
                accessor.trySetAccessible();
                fields.put(component.getName(), accessor.invoke(value));
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("cannot read " + component.getName() + " of " + type.getName(), e);
            }
        }
        return fields;
    }
}
