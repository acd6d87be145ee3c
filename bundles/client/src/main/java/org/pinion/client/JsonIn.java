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

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.ConversionCache;
import org.pinion.json.JsonSequence;
import org.pinion.json.PinJsonReader;
import org.pinion.json.PlainJson;
import org.pinion.json.RecordShape;
import org.pinion.json.Rfc3339;
import org.pinion.json.document.Documents;
import org.pinion.spi.Alert;
import org.pinion.spi.IpfsId;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.TrackerStatus;

/**
 * Reads the documents of a response as records, by their {@link RecordShape}. As in Go, keys match in any case and unknown ones are
 * skipped. A field that is missing or has another type is empty. A CID, a peer ID, a time or a record has no empty value, so it is
 * required unless its shape says otherwise or its component is an {@link Optional}. For one thread.
 */
final class JsonIn {

    private static final long MAX_DOCUMENT_BYTES = 64 << 20;
    private static final Field NO_OTHERS = key -> {};

    private final JsonSequence documents;
    private final JsonParser parser;
    private final Offsets offsets;
    private final PinJsonReader pins;

    // lists repeat the same few peers and addresses in every row
    private final ConversionCache<String, PeerId> peers = new ConversionCache<>(PeerId::parse);
    private final ConversionCache<String, Multiaddr> addresses = new ConversionCache<>(Multiaddr::parse);

    JsonIn(InputStream in, Offsets offsets) throws IOException {
        this.documents = new JsonSequence(in, MAX_DOCUMENT_BYTES);
        this.parser = documents.parser();
        this.offsets = offsets;
        this.pins = new PinJsonReader(PinType.DATA, -1, offsets::saw);
    }

    /** Takes a field of an object; the parser stands at its value. */
    interface Field {
        void read(String name) throws IOException;
    }

    /** Reads one value; null is left out of lists and maps. */
    interface Value<T> {
        @Nullable
        T read() throws IOException;
    }

    /**
     * Moves to the next document, or into an array of documents.
     *
     * @return false at the end
     */
    boolean next() throws IOException {
        JsonToken token = documents.next();
        while (token == JsonToken.START_ARRAY || token == JsonToken.END_ARRAY) {
            token = parser.nextToken();
        }
        offsets.clear();
        return token != null && token != JsonToken.VALUE_NULL;
    }

    /** Moves to a document that is an array. */
    void nextArray() throws IOException {
        documents.next();
        offsets.clear();
    }

    /** Reads the object at the current token as a record. */
    <T extends Record> T read(Class<T> type) throws IOException {
        return read(type, NO_OTHERS);
    }

    /** The same, and first offers the fields of all its records to {@code others}, with their keys in lower case. */
    <T extends Record> T read(Class<T> type, Field others) throws IOException {
        return type.cast(record(type, others));
    }

    private Object record(Class<?> type, Field others) throws IOException {
        RecordShape shape = RecordShape.of(type);
        List<RecordShape.Field> fields = shape.fields();
        @Nullable Object[] values = new Object[fields.size()];
        object(exact -> {
            String key = exact.toLowerCase(Locale.ROOT);
            others.read(key);
            for (int i = 0; i < values.length; i++) {
                if (fields.get(i).key().equals(key)) {
                    values[i] = value(fields.get(i).type(), others);
                    break;
                }
            }
        });
        for (int i = 0; i < values.length; i++) {
            RecordShape.Field field = fields.get(i);
            // At the end of the object, every type reads as its empty value.
            values[i] = values[i] == null ? value(field.type(), others) : values[i];
            if (values[i] == null && !field.nullable() && !field.optional()) {
                throw invalid("the field " + field.key() + " is missing", null);
            }
        }
        try {
            return shape.constructor().newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw invalid(
                    String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage()), e);
        }
    }

    private @Nullable Object value(Type type, Field others) throws IOException {
        if (type instanceof ParameterizedType generic) {
            return container(generic.getRawType(), generic.getActualTypeArguments(), others);
        } else if (type == String.class) {
            return text();
        } else if (type == long.class || type == Long.class) {
            return number();
        } else if (type == int.class) {
            return (int) number();
        } else if (type == boolean.class || type == Boolean.class) {
            return bool();
        } else if (type == double.class) {
            return parser.getValueAsDouble();
        } else if (type == TrackerStatus.class) {
            return TrackerStatus.ofText(text());
        } else if (type == PeerId.class) {
            return parsed(text(), peers::get);
        } else if (type == Multiaddr.class) {
            return parsed(text(), addresses::get);
        } else if (type == Cid.class) {
            return parsed(parser.isExpectedStartObjectToken() ? ApiRecords.field(this, "/") : text(), Cid::parse);
        } else if (type == Instant.class) {
            return time();
        } else if (!parser.isExpectedStartObjectToken()) {
            return null;
        } else if (type == Pin.class) {
            return pin(null);
        } else if (type == Alert.class) {
            return ApiRecords.alert(this);
        }
        Object record = record((Class<?>) type, others);
        // Go writes an empty object for a node that was not asked.
        return record instanceof IpfsId node
                        && node.id() == null
                        && node.error().isEmpty()
                ? null
                : record;
    }

    private Object container(Type kind, Type[] arguments, Field others) throws IOException {
        if (kind == Optional.class) {
            boolean isAbsent = isNull() || parser.currentToken().isStructEnd();
            return Optional.ofNullable(isAbsent ? null : value(arguments[0], others));
        } else if (kind == List.class) {
            return list(() -> value(arguments[0], others));
        }
        Map<Object, Object> all = kind == SortedMap.class ? new TreeMap<>() : new LinkedHashMap<>();
        if (parser.isExpectedStartObjectToken()) {
            object(name -> {
                Object key = arguments[0] == PeerId.class ? parsed(name, peers::get) : name;
                Object value = value(arguments[1], others);
                if (key != null && value != null) {
                    all.put(key, value);
                }
            });
        }
        return all;
    }

    /** Offers each field of the object at the current token, and skips what is not read; null is an object without fields. */
    void object(Field field) throws IOException {
        if (isNull()) {
            return;
        }
        if (!parser.isExpectedStartObjectToken()) {
            throw invalid("expected a JSON object, found " + parser.currentToken(), null);
        }
        for (String key = parser.nextFieldName(); key != null; key = parser.nextFieldName()) {
            parser.nextToken();
            field.read(key);
            parser.skipChildren();
        }
    }

    <T> List<T> list(Value<T> item) throws IOException {
        List<T> all = new ArrayList<>();
        if (parser.isExpectedStartArrayToken()) {
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                T value = item.read();
                if (value != null) {
                    all.add(value);
                }
                parser.skipChildren();
            }
        }
        return all;
    }

    /** The key of the object in which the current scalar stands. */
    String parentKey() {
        return parser.getParsingContext().getParent().getCurrentName();
    }

    String text() throws IOException {
        return parser.hasToken(JsonToken.VALUE_STRING) ? parser.getText() : "";
    }

    long number() throws IOException {
        return parser.hasToken(JsonToken.VALUE_NUMBER_INT)
                ? parser.getNumberValue().longValue()
                : 0;
    }

    boolean isNull() {
        return parser.hasToken(JsonToken.VALUE_NULL);
    }

    boolean bool() {
        return parser.hasToken(JsonToken.VALUE_TRUE);
    }

    /** A time; the unset time is null. */
    @Nullable
    Instant time() throws IOException {
        String text = text();
        OffsetDateTime time = text.equals(Rfc3339.UNSET) ? null : parsed(text, OffsetDateTime::parse);
        if (time == null) {
            return null;
        }
        offsets.saw(time);
        return time.toInstant();
    }

    /** Reads a pin, and first offers each field that is not null to {@code others}, which may read those that pins do not have. */
    Pin pin(@Nullable Field others) throws IOException {
        try {
            return pins.read(
                    parser,
                    others == null
                            ? null
                            : (key, in, options) -> {
                                others.read(key);
                                return false;
                            });
        } catch (IllegalArgumentException e) {
            throw new IOException("the response has an invalid pin: " + e.getMessage(), e);
        }
    }

    /** The current value as a {@linkplain Documents document}. */
    <T extends Record> T document(Class<T> type) throws IOException {
        if (!(PlainJson.read(parser) instanceof Map<?, ?> fields)) {
            throw new IOException("the response is not a valid " + type.getSimpleName() + ": it is not a JSON object");
        }
        try {
            return Documents.fromMap(fields, type);
        } catch (IllegalArgumentException e) {
            throw new IOException("the response is " + e.getMessage(), e);
        }
    }

    private <T> @Nullable T parsed(String text, Function<String, T> parse) throws IOException {
        try {
            return text.isEmpty() ? null : parse.apply(text);
        } catch (IllegalArgumentException | DateTimeException e) {
            throw invalid(String.valueOf(e.getMessage()), e);
        }
    }

    private IOException invalid(String reason, @Nullable Exception cause) {
        String place = parser.getParsingContext().pathAsPointer().toString();
        return new IOException(place.isEmpty() ? reason : reason + ", at " + place, cause);
    }
}
