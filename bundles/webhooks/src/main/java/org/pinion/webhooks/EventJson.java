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

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pinion.json.PlainJson;
import org.pinion.spi.Pin;

/** The payloads of webhooks. Pure. */
final class EventJson {
    /** A pin's metadata is left out beyond this size, and other texts are cut. */
    private static final int MAX_TEXT_CHARS = 4096;

    private EventJson() {}

    /** The envelope that Standard Webhooks recommends. */
    static String body(String type, long timeMillis, Map<String, ?> data) {
        return PlainJson.text(
                PlainJson.object("type", type, "timestamp", Instant.ofEpochMilli(timeMillis), "data", cut(data)), "");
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

    private static Object cut(Object value) {
        if (value instanceof Map<?, ?> fields) {
            Map<Object, Object> copy = new LinkedHashMap<>();
            fields.forEach((key, field) -> copy.put(key, cut(field)));
            return copy;
        }
        if (value instanceof List<?> items) {
            return items.stream().map(EventJson::cut).toList();
        }
        String text = value.toString();
        return value instanceof Integer ? value : text.substring(0, Math.min(text.length(), MAX_TEXT_CHARS));
    }
}
