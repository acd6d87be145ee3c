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
package org.pinion.client.catalogue.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import java.io.Closeable;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.client.ApiException;
import org.pinion.json.JsonSequence;
import org.pinion.json.PlainJson;

/**
 * Reads a response of unknown shape one value at a time, as maps, lists, strings and literals. Only one value is in memory. For
 * one thread.
 */
public final class JsonRows implements Closeable {
    private static final PlainJson.Raw NULL = new PlainJson.Raw("null");

    private final JsonSequence body;
    private final boolean splitArrays;
    private Object row = NULL;

    /**
     * Takes over a response body.
     *
     * @param splitArrays whether each item of a top-level array is a row of its own
     * @param maxRowBytes reading fails for a row that is longer by more than the parser's buffer
     * @param beforeRead runs before each read that may block
     */
    public JsonRows(InputStream response, boolean splitArrays, int maxRowBytes, Runnable beforeRead) {
        this.splitArrays = splitArrays;
        InputStream announced = new FilterInputStream(response) {
            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                beforeRead.run();
                return super.read(target, offset, length);
            }
        };
        this.body = new JsonSequence(announced, maxRowBytes);
    }

    /** The first value of a body, which is then closed; nothing if the body is empty. */
    public static Optional<Object> first(InputStream body, int maxBytes) throws IOException {
        try (JsonRows rows = new JsonRows(body, false, maxBytes, () -> {})) {
            return rows.next() ? Optional.of(rows.row()) : Optional.empty();
        }
    }

    /** Moves to the next row; false at the end of the response. */
    public boolean next() throws IOException {
        JsonParser in = body.parser();
        for (JsonToken token = body.next(); token != null; token = in.nextToken()) {
            boolean opensRows = splitArrays
                    && token == JsonToken.START_ARRAY
                    && in.getParsingContext().getParent().inRoot();
            if (!opensRows && token != JsonToken.END_ARRAY) {
                row = Objects.requireNonNullElse(PlainJson.readExact(in), NULL);
                return true;
            }
        }
        return false;
    }

    public Object row() {
        return row;
    }

    @Override
    public void close() throws IOException {
        body.close();
    }

    /** The failure for a response that could not be read, with the code of a request that got no usable response. */
    public static ApiException unusable(String request, IOException e) {
        String reason = e instanceof JsonProcessingException json ? json.getOriginalMessage() : e.getMessage();
        return new ApiException("the response to " + request + " cannot be used: " + reason, e);
    }

    /** The items of an array in a field; none if the field is missing. */
    public static List<?> items(Object value, String field) {
        return field(value, field) instanceof List<?> items ? items : List.of();
    }

    /** The text of a field, named by its keys joined with dots; empty if it is missing or null. */
    public static String text(Object value, String field) {
        return text(field(value, field));
    }

    /** A value as text: a string without quotes, an array separated by commas, an object as JSON, and null as nothing. */
    public static String text(@Nullable Object value) {
        if (value instanceof List<?> items) {
            return items.stream().map(JsonRows::text).collect(Collectors.joining(", "));
        }
        return value == null || value.equals(NULL) ? "" : value instanceof Map ? json(value, false) : value.toString();
    }

    /** The value of a field, named by its keys joined with dots. */
    public static Object field(@Nullable Object value, String name) {
        if (!(value instanceof Map<?, ?> fields)) {
            return NULL;
        }
        Object found = fields.get(name);
        if (found != null) {
            return found;
        }
        int dot = name.indexOf('.');
        Object inner = dot < 0 ? null : fields.get(name.substring(0, dot));
        return inner == null ? NULL : field(inner, name.substring(dot + 1));
    }

    /** A value as JSON, on one line or indented as the built-in commands do. */
    public static String json(@Nullable Object value, boolean indented) {
        return PlainJson.text(value, indented ? "    " : "");
    }
}
