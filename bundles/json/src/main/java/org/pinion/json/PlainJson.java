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
package org.pinion.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.jr.ob.JSON;
import com.fasterxml.jackson.jr.ob.JacksonJrExtension;
import com.fasterxml.jackson.jr.ob.api.ExtensionContext;
import com.fasterxml.jackson.jr.ob.api.ReaderWriterProvider;
import com.fasterxml.jackson.jr.ob.api.ValueWriter;
import com.fasterxml.jackson.jr.ob.impl.JSONWriter;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * JSON as mutable maps, lists, strings, numbers, booleans and null, read and written by Jackson jr. A map keeps the order of its
 * keys, and a duplicate key has its last value. A value of any other type is written as its string. Any thread.
 */
public final class PlainJson {

    private static final JSON VALUES = JSON.builder()
            .enable(JSON.Feature.WRITE_NULL_PROPERTIES)
            .disable(
                    JSON.Feature.USE_DEFERRED_MAPS,
                    JSON.Feature.FAIL_ON_DUPLICATE_MAP_KEYS,
                    JSON.Feature.HANDLE_JAVA_BEANS,
                    JSON.Feature.FLUSH_AFTER_WRITE_VALUE)
            .register(new JacksonJrExtension() {
                @Override
                protected void register(ExtensionContext context) {
                    context.insertProvider(new RawWriter());
                }
            })
            .build();
    private static final JSON EXACT = VALUES.with(JSON.Feature.USE_BIG_DECIMAL_FOR_FLOATS);

    /** Text that is JSON already, and is written as it is. */
    public record Raw(String json) {}

    private PlainJson() {}

    /** An object with its fields in this order: key, value, key, value and so on. */
    public static Map<String, @Nullable Object> object(@Nullable Object... fields) {
        Map<String, @Nullable Object> object = new LinkedHashMap<>();
        for (int i = 0; i < fields.length; i += 2) {
            object.put(String.valueOf(fields[i]), fields[i + 1]);
        }
        return object;
    }

    /**
     * Reads the value that begins at the parser's current token, and clears that token. A number is the first of Integer, Long
     * and BigInteger that holds it, or a Double.
     */
    public static @Nullable Object read(JsonParser in) throws IOException {
        return VALUES.anyFrom(in);
    }

    /** As {@link #read}, but a number is a Long, a BigInteger or a BigDecimal, and so keeps its digits. */
    public static @Nullable Object readExact(JsonParser in) throws IOException {
        return EXACT.anyFrom(new JsonParserDelegate(in) {
            @Override
            public NumberType getNumberType() throws IOException {
                return in.getNumberType() == NumberType.INT ? NumberType.LONG : in.getNumberType();
            }
        });
    }

    /**
     * Reads one object and nothing after it.
     *
     * @throws IllegalArgumentException with the cause and the place; the message may quote the text
     */
    public static Map<String, @Nullable Object> readObject(byte[] json) {
        try (JsonParser in = VALUES.createParser(json)) {
            if (in.nextToken() != JsonToken.START_OBJECT) {
                throw new IllegalArgumentException("not a JSON object");
            }
            Map<String, @Nullable Object> object = VALUES.mapFrom(in);
            if (in.nextToken() != null) {
                throw new IllegalArgumentException("more than one JSON value");
            }
            return object;
        } catch (IOException e) {
            throw new IllegalArgumentException(reason(e), e);
        }
    }

    /**
     * The fields of an object whose values are all strings.
     *
     * @throws IllegalArgumentException naming the first field that is not a string
     */
    public static SortedMap<String, String> strings(Map<?, ?> object) {
        SortedMap<String, String> strings = new TreeMap<>();
        object.forEach((key, value) -> {
            if (!(value instanceof String text)) {
                throw new IllegalArgumentException("the field \"" + key + "\" is not a string");
            }
            strings.put(key.toString(), text);
        });
        return strings;
    }

    /** Why reading failed, in one line, with the line and the column if the text is at fault. */
    public static String reason(IOException failure) {
        if (!(failure instanceof JsonProcessingException json)) {
            return String.valueOf(failure.getMessage());
        }
        String reason = json.getOriginalMessage().replaceFirst("(?s)(\n| \\((start marker|for \\w+ starting) ).*", "");
        JsonLocation place = json.getLocation();
        return place == null ? reason : reason + " in line " + place.getLineNr() + ", column " + place.getColumnNr();
    }

    /** Writes a value with the generator's escapes and indentation. */
    public static void write(JsonGenerator out, @Nullable Object value) throws IOException {
        VALUES.write(value, out);
    }

    /** A value in UTF-8, without white space. */
    public static byte[] bytes(@Nullable Object value) {
        try {
            return VALUES.asBytes(value);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A value in UTF-8 on a line of its own. */
    public static byte[] line(@Nullable Object value) {
        byte[] json = bytes(value);
        byte[] line = Arrays.copyOf(json, json.length + 1);
        line[json.length] = '\n';
        return line;
    }

    /** A value as text, on one line if the indentation of a level is empty. */
    public static String text(@Nullable Object value, String indent) {
        return text(VALUES.getStreamingFactory(), value, indent);
    }

    static String text(JsonFactory factory, @Nullable Object value, String indent) {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = factory.createGenerator(text)) {
            write(indent.isEmpty() ? out : GoJson.indent(out, indent), value);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }

    private static final class RawWriter extends ReaderWriterProvider implements ValueWriter {

        @Override
        public @Nullable ValueWriter findValueWriter(JSONWriter context, Class<?> type) {
            return type == Raw.class ? this : null;
        }

        @Override
        public void writeValue(JSONWriter context, JsonGenerator out, Object value) throws IOException {
            out.writeRawValue(((Raw) value).json());
        }

        @Override
        public Class<?> valueType() {
            return Raw.class;
        }
    }
}
