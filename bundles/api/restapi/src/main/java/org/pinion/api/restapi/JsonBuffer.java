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

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.pinion.json.ClusterResponses;
import org.pinion.json.GoJson;
import org.pinion.json.PinForm;
import org.pinion.json.PinJsonWriter;
import org.pinion.json.RecordWriter;
import org.pinion.json.Rfc3339;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.Pin;

/**
 * Writes JSON as the reference does: compact, UTF-8, {@code <>&} escaped. A reused byte array, because lists of 200,000
 * pins pass through here. For one thread at a time.
 */
final class JsonBuffer {
    private static final ZoneId LOCAL = ZoneId.systemDefault();
    /** A buffer of this capacity holds a list, and keeps one generator for all its values. */
    private static final int LIST_BYTES = 16 << 10;

    /** Writes one JSON value. */
    interface Value {
        void write(JsonGenerator json) throws IOException;
    }

    private final ZoneId zone;
    private final OutputStream appender = new OutputStream() {
        @Override
        public void write(int value) {
            raw((char) value);
        }

        @Override
        public void write(byte[] source, int offset, int length) {
            reserve(length);
            System.arraycopy(source, offset, bytes, size, length);
            size += length;
        }
    };
    private byte[] bytes;
    private int size;
    private @Nullable JsonGenerator idle;
    private @Nullable PinJsonWriter pins;

    JsonBuffer(int capacity) {
        this(capacity, LOCAL);
    }

    JsonBuffer(int capacity, ZoneId zone) {
        this.bytes = new byte[capacity];
        this.zone = zone;
    }

    int size() {
        return size;
    }

    void clear() {
        size = 0;
    }

    /** The bytes so far; shared with this buffer, so it may be written to again only when they were sent. */
    ByteBuffer view() {
        return ByteBuffer.wrap(bytes, 0, size);
    }

    void append(JsonBuffer other) {
        reserve(other.size);
        System.arraycopy(other.bytes, 0, bytes, size, other.size);
        size += other.size;
    }

    /** Text that is JSON already: ASCII only. */
    @SuppressWarnings("deprecation") // copies the low bytes, which is all that ASCII has
    JsonBuffer raw(String ascii) {
        int length = ascii.length();
        reserve(length);
        ascii.getBytes(0, length, bytes, size);
        size += length;
        return this;
    }

    JsonBuffer raw(char ascii) {
        reserve(1);
        bytes[size++] = (byte) ascii;
        return this;
    }

    /** Any text, without escapes, for a response that is not JSON. */
    JsonBuffer utf8(String text) {
        byte[] encoded = text.getBytes(StandardCharsets.UTF_8);
        reserve(encoded.length);
        System.arraycopy(encoded, 0, bytes, size, encoded.length);
        size += encoded.length;
        return this;
    }

    /** A name or identifier that needs no escapes: ASCII only. */
    JsonBuffer quoted(String ascii) {
        return raw('"').raw(ascii).raw('"');
    }

    JsonBuffer number(long value) {
        return raw(Long.toString(value));
    }

    /** Any text, escaped. */
    JsonBuffer string(String text) {
        return value(json -> json.writeString(GoJson.wellFormed(text)));
    }

    /** RFC 3339 in the local zone with the shortest fraction; null = the reference's unset time. */
    JsonBuffer time(@Nullable Instant when) {
        return quoted(
                when == null
                        ? Rfc3339.UNSET
                        : Rfc3339.format(when, zone.getRules().getOffset(when)));
    }

    /** An array of these items. */
    <T> JsonBuffer array(Iterable<T> items, BiConsumer<JsonBuffer, T> item) {
        String separator = "";
        raw('[');
        for (T each : items) {
            item.accept(raw(separator), each);
            separator = ",";
        }
        return raw(']');
    }

    /** An object whose field names are the keys as text. */
    <T> JsonBuffer object(Map<?, T> fields, BiConsumer<JsonBuffer, T> value) {
        String separator = "";
        raw('{');
        for (Map.Entry<?, T> field : fields.entrySet()) {
            value.accept(raw(separator).string(String.valueOf(field.getKey())).raw(':'), field.getValue());
            separator = ",";
        }
        return raw('}');
    }

    /** Appends a value that is written with a generator. */
    JsonBuffer value(Value value) {
        try {
            if (bytes.length < LIST_BYTES) {
                // Closing returns the generator's buffers to Jackson's pool.
                try (JsonGenerator json = GoJson.compact(appender)) {
                    value.write(json);
                }
                return this;
            }
            JsonGenerator json = idle == null ? GoJson.compact(appender) : idle;
            // A generator that failed in the middle of a value is not used again.
            idle = null;
            value.write(json);
            json.flush();
            idle = json;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return this;
    }

    /** The writer of pins, in this buffer's zone. */
    PinJsonWriter pins() {
        if (pins == null) {
            pins = new PinJsonWriter(zone.getRules()::getOffset);
        }
        return pins;
    }

    /**
     * A pin.
     *
     * @param submitted whether it is the answer to a pin call, which has other empty values than one read from the state
     */
    JsonBuffer pin(Pin pin, boolean submitted) {
        return value(json -> pins().pin(json, pin, submitted ? PinForm.SUBMITTED : PinForm.STORED));
    }

    JsonBuffer status(GlobalPinInfo info) {
        return value(json -> pins().status(json, info));
    }

    /** Any other response of a built-in endpoint; see {@link RecordWriter}. */
    JsonBuffer json(@Nullable Object response) {
        return value(json -> new RecordWriter(zone.getRules()::getOffset).write(json, response));
    }

    JsonBuffer error(int status, String message) {
        return json(new ClusterResponses.ErrorResponse(status, message));
    }

    private void reserve(int more) {
        if (bytes.length - size < more) {
            bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, Math.addExact(size, more)));
        }
    }
}
