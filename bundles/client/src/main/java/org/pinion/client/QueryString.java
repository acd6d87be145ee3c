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

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.pinion.spi.config.GoDuration;

/** The query parameters of a request, in the text forms that endpoints read. Immutable. */
final class QueryString {
    static final QueryString EMPTY = new QueryString(Map.of());

    private final Map<String, List<String>> values;

    private QueryString(Map<String, List<String>> values) {
        this.values = values;
    }

    /**
     * Sets a parameter; a collection repeats it. An empty collection would leave it out, which often selects
     * everything, so empty values are refused.
     */
    QueryString with(String name, Object value) {
        List<String> texts = value instanceof Collection<?> items
                ? items.stream().map(QueryString::text).toList()
                : List.of(text(value));
        if (texts.isEmpty() || texts.contains("")) {
            throw new IllegalArgumentException("the parameter " + name + " must not be empty");
        }
        return with(new QueryString(Map.of(name, texts)));
    }

    QueryString with(QueryString more) {
        Map<String, List<String>> all = new LinkedHashMap<>(values);
        all.putAll(more.values);
        return new QueryString(all);
    }

    private static String text(Object value) {
        return value instanceof Duration duration ? GoDuration.format(duration) : value.toString();
    }

    /** The percent-encoded query with its question mark, or the empty string. */
    String encoded() {
        StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
        values.forEach((name, texts) -> texts.forEach(text -> query.add(name + "=" + ClusterClient.encode(text))));
        return query.toString();
    }
}
