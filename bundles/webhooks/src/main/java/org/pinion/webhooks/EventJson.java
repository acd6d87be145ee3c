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
package org.pinion.webhooks;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pinion.spi.Pin;

/** The payloads of webhooks. Pure. */
final class EventJson {
    /** A pin's metadata is left out beyond this size, and other texts are cut. */
    private static final int MAX_TEXT_CHARS = 4096;

    private static final JsonFactory JSON = new JsonFactory();

    private EventJson() {}

    /** The envelope that Standard Webhooks recommends. */
    static String body(String type, long timeMillis, Map<String, ?> data) {
        Map<String, Object> envelope = new LinkedHashMap<>();
        envelope.put("type", type);
        envelope.put("timestamp", Instant.ofEpochMilli(timeMillis));
        envelope.put("data", data);
        StringWriter text = new StringWriter();
        try (JsonGenerator out = JSON.createGenerator(text)) {
            write(out, envelope);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }

    /** The fields that all events of a pin have, in a map that can take more. */
    static Map<String, Object> pin(Pin pin) {
        Map<String, Object> data = new LinkedHashMap<>();
        data.put("cid", pin.cid());
        data.put("name", pin.options().name());
        data.put("pin_type", pin.type().text());
        Optional.ofNullable(pin.timestamp())
                .ifPresent(time -> data.put("created", time.truncatedTo(ChronoUnit.SECONDS)));
        data.put("replication_factor_min", pin.options().replicationMin());
        data.put("replication_factor_max", pin.options().replicationMax());
        if (pin.options().metadata().toString().length() <= MAX_TEXT_CHARS) {
            data.put("metadata", pin.options().metadata());
        }
        return data;
    }

    private static void write(JsonGenerator out, Object value) throws IOException {
        if (value instanceof Map<?, ?> fields) {
            out.writeStartObject();
            for (Map.Entry<?, ?> field : fields.entrySet()) {
                out.writeFieldName(field.getKey().toString());
                write(out, field.getValue());
            }
            out.writeEndObject();
        } else if (value instanceof List<?> items) {
            out.writeStartArray();
            for (Object item : items) {
                write(out, item);
            }
            out.writeEndArray();
        } else if (value instanceof Integer number) {
            out.writeNumber(number);
        } else {
            String text = value.toString();
            out.writeString(text.substring(0, Math.min(text.length(), MAX_TEXT_CHARS)));
        }
    }
}
