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

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;

/** Times in the RFC 3339 form that Go writes. Thread-safe. */
public final class Rfc3339 {
    /** Go's zero time, which stands for a time that is not set. */
    public static final String UNSET = "0001-01-01T00:00:00Z";

    private Rfc3339() {}

    /** Formats a time with up to nine fractional digits and no trailing zeros. */
    public static String format(Instant when, ZoneOffset offset) {
        LocalDateTime time = LocalDateTime.ofEpochSecond(when.getEpochSecond(), when.getNano(), offset);
        if (time.getYear() < 0 || time.getYear() > 9999) {
            // RFC 3339 has no such years; the signed form of ISO 8601 can at least be read back.
            return DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(time.atOffset(offset));
        }
        StringBuilder out = new StringBuilder(35);
        padded(out, time.getYear(), 4).append('-');
        padded(out, time.getMonthValue(), 2).append('-');
        padded(out, time.getDayOfMonth(), 2).append('T');
        padded(out, time.getHour(), 2).append(':');
        padded(out, time.getMinute(), 2).append(':');
        padded(out, time.getSecond(), 2);
        int nanos = time.getNano();
        if (nanos != 0) {
            int digits = 9;
            while (nanos % 10 == 0) {
                nanos /= 10;
                digits--;
            }
            padded(out.append('.'), nanos, digits);
        }
        int minutes = offset.getTotalSeconds() / 60;
        if (minutes == 0) {
            return out.append('Z').toString();
        }
        out.append(minutes < 0 ? '-' : '+');
        padded(out, Math.abs(minutes) / 60, 2).append(':');
        return padded(out, Math.abs(minutes) % 60, 2).toString();
    }

    private static StringBuilder padded(StringBuilder out, int value, int digits) {
        for (int shown = 1, least = 10; shown < digits; shown++, least *= 10) {
            if (value < least) {
                out.append('0');
            }
        }
        return out.append(value);
    }
}
