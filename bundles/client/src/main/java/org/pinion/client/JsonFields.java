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
package org.pinion.client;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The wanted fields of one JSON object. Declare each by its key in lower case, call {@link #read}, and then take the values
 * from the suppliers; a missing field has the empty value of its type. Other fields are skipped and take no memory. Rows
 * of long lists use {@link JsonIn#object} directly, which allocates less. For one thread.
 */
final class JsonFields {
    private final JsonIn in;
    private final Map<String, JsonIn.Field> readers = new HashMap<>();

    JsonFields(JsonIn in) {
        this.in = in;
    }

    /** A field whose value is null if it is missing. */
    <T> Supplier<@Nullable T> optional(String key, JsonIn.Value<T> value) {
        AtomicReference<@Nullable T> found = new AtomicReference<>();
        readers.put(key, name -> found.set(value.read()));
        return found::get;
    }

    private <T> Supplier<T> field(String key, JsonIn.Value<T> value, T empty) {
        Supplier<@Nullable T> found = optional(key, value);
        return () -> Objects.requireNonNullElse(found.get(), empty);
    }

    Supplier<String> text(String key) {
        return field(key, in::text, "");
    }

    Supplier<Long> number(String key) {
        return field(key, in::number, 0L);
    }

    Supplier<Boolean> bool(String key) {
        return field(key, in::bool, false);
    }

    <T> Supplier<List<T>> list(String key, JsonIn.Value<T> item) {
        return field(key, () -> in.list(item), List.of());
    }

    /** Reads the object at the current token. */
    void read() throws IOException {
        in.object(key -> {
            JsonIn.Field reader = readers.get(key);
            if (reader != null) {
                reader.read(key);
            }
        });
    }
}
