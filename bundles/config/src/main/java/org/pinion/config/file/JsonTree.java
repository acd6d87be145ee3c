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
package org.pinion.config.file;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Redaction;
import org.pinion.json.GoJson;
import org.pinion.json.PlainJson;

/**
 * JSON as plain Java values that keep order: {@code LinkedHashMap}, {@code ArrayList}, {@code String}, {@code Boolean},
 * {@code Long}, {@code BigInteger} or {@code BigDecimal}, and null. Written as Go's encoder writes it.
 */
public final class JsonTree {
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .streamReadConstraints(
                    StreamReadConstraints.builder().maxNestingDepth(64).build())
            .build();
    private static final Pattern SOURCE = Pattern.compile("at \\[Source: [^\\]]*line: (\\d+), column: (\\d+)\\]");

    private JsonTree() {}

    /**
     * Reads one object and nothing after it.
     *
     * @throws IllegalArgumentException with the place if the text is no JSON object
     */
    @SuppressWarnings("unchecked") // the keys of a JSON object are strings
    public static Map<String, @Nullable Object> parseObject(String text) {
        try (JsonParser in = FACTORY.createParser(text)) {
            if (in.nextToken() != JsonToken.START_OBJECT) {
                throw new IllegalArgumentException("expected an object, that is a text that starts with {");
            }
            Map<String, @Nullable Object> object =
                    (Map<String, @Nullable Object>) Objects.requireNonNull(PlainJson.readExact(in));
            requireEnd(in, "object");
            return object;
        } catch (IOException e) {
            throw invalid(e);
        }
    }

    /**
     * Reads one value of any type and nothing after it.
     *
     * @throws IllegalArgumentException if the text is none
     */
    public static @Nullable Object parseValue(String text) {
        try (JsonParser in = FACTORY.createParser(text)) {
            if (in.nextToken() == null) {
                throw new IllegalArgumentException("expected one value");
            }
            Object value = PlainJson.readExact(in);
            requireEnd(in, "value");
            return value;
        } catch (IOException e) {
            throw invalid(e);
        }
    }

    private static void requireEnd(JsonParser in, String what) throws IOException {
        if (in.nextToken() != null) {
            throw new JsonSyntaxException(
                    "text after the " + what,
                    "line " + in.currentTokenLocation().getLineNr());
        }
    }

    private static IllegalArgumentException invalid(IOException failure) {
        if (!(failure instanceof JsonProcessingException json)) {
            return new IllegalArgumentException(failure.getMessage(), failure);
        }
        String reason = withoutSource(Redaction.redact(json.getOriginalMessage()));
        var place = json.getLocation();
        return place == null
                ? new IllegalArgumentException(reason)
                : new JsonSyntaxException(reason, "line " + place.getLineNr() + ", column " + place.getColumnNr());
    }

    /** Jackson names other places by what it read from, which says nothing about a file: only line and column stay. */
    private static String withoutSource(String message) {
        return SOURCE.matcher(message).replaceAll("in line $1, column $2");
    }

    /** The value over several lines, without a line end after it. */
    public static String pretty(@Nullable Object value, int indent) {
        return GoJson.text(value, " ".repeat(indent));
    }

    /** Names the JSON type of a value, for error messages. */
    public static String typeOf(@Nullable Object json) {
        if (json == null) {
            return "null";
        }
        if (json instanceof Map) {
            return "an object";
        }
        if (json instanceof List) {
            return "a list";
        }
        if (json instanceof String) {
            return "a string";
        }
        return json instanceof Boolean ? "true or false" : "a number";
    }

    /** The value in one line. */
    public static String compact(@Nullable Object value) {
        return GoJson.text(value, "");
    }
}
