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
package org.pinion.maintenance.sizes;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.capacity.PeerSpace;

/**
 * What a peer publishes about its storage, in bytes. The value of the metric is {@code capacity=N used=N incoming=N
 * high_water_percent=N}; unknown keys are ignored.
 *
 * @param incoming what is still missing of the pins that it has queued or is fetching, as far as their sizes are known
 * @param highWaterPercent 0 if it has no mark
 */
record SpaceReport(long capacity, long used, long incoming, int highWaterPercent) {
    /** The name of the metric. */
    static final String METRIC = "capacity";

    private static final int MAX_CHARS = 1024;

    SpaceReport {
        capacity = Bytes.clamp(capacity);
        used = Bytes.clamp(used);
        incoming = Bytes.clamp(incoming);
    }

    /** Null if the value is malformed. */
    static @Nullable SpaceReport parse(String value) {
        if (value.length() > MAX_CHARS) {
            return null;
        }
        Map<String, String> fields = new HashMap<>();
        for (String field : value.split(" ", -1)) {
            int equals = field.indexOf('=');
            fields.put(field.substring(0, Math.max(equals, 0)), field.substring(equals + 1));
        }
        try {
            long percent = number(fields, "high_water_percent");
            return new SpaceReport(number(fields, "capacity"), number(fields, "used"), number(fields, "incoming"), (int)
                    Math.min(percent, 100));
        } catch (NumberFormatException malformed) {
            return null;
        }
    }

    private static long number(Map<String, String> fields, String key) {
        return Bytes.clamp(Long.parseUnsignedLong(fields.getOrDefault(key, "")));
    }

    String format() {
        return "capacity=" + capacity + " used=" + used + " incoming=" + incoming + " high_water_percent="
                + highWaterPercent;
    }

    /** The space of the peer, with what this peer has reserved since. */
    PeerSpace space(long reserved) {
        long mark = highWaterPercent == 0 ? capacity : capacity * highWaterPercent / 100;
        return new PeerSpace(capacity, used, Bytes.clamp(Bytes.sum(incoming, reserved)), mark);
    }
}
