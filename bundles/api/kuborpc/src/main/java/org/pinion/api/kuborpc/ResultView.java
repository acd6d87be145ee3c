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
package org.pinion.api.kuborpc;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads the fields of a command's result as {@link PlainJson} would write them. What is missing reads as empty or zero, like a
 * field that Kubo omits.
 */
record ResultView(@Nullable Object value) {
    ResultView get(String field) {
        return new ResultView(value instanceof Map<?, ?> map ? map.get(field) : null);
    }

    boolean has(String field) {
        return get(field).value() != null;
    }

    /** The value as text; a link gives its CID. */
    String text() {
        return value == null ? "" : has("/") ? text("/") : value.toString();
    }

    String text(String field) {
        return get(field).text();
    }

    long number(String field) {
        return get(field).value() instanceof Number number ? number.longValue() : 0;
    }

    List<ResultView> list(String field) {
        return get(field).value() instanceof Collection<?> items
                ? items.stream().map(ResultView::new).toList()
                : List.of();
    }

    List<String> keys() {
        return value instanceof Map<?, ?> map
                ? map.keySet().stream().map(String::valueOf).toList()
                : List.of();
    }

    /** One line for each item of a list. */
    String lines(String field, Function<ResultView, String> line) {
        return list(field).stream().map(item -> line.apply(item) + "\n").collect(Collectors.joining());
    }
}
