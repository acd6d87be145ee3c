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

import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.regex.Pattern;
import org.pinion.spi.config.internal.ByteSize;

/**
 * Sizes and times as a terminal shows them. The name of a field decides, so that a pin that is named like a time keeps its name.
 * Stateless.
 */
public final class ReadableValues {
    private static final Pattern TIME =
            Pattern.compile("(.*[._])?(at|time|since|until|added|created|updated|finished|expires|last_used)");
    private static final Pattern SIZE = Pattern.compile("(.*[._])?bytes");

    private ReadableValues() {}

    /** The text of a field for people; unchanged unless it is a size or a time. */
    public static String of(String field, String text, Instant now) {
        if (SIZE.matcher(field).matches()) {
            return size(text);
        }
        if (text.isEmpty() || !TIME.matcher(field).matches()) {
            return text;
        }
        try {
            return relative(OffsetDateTime.parse(text).toInstant(), now);
        } catch (DateTimeParseException notATime) {
            return text;
        }
    }

    /** A number of bytes with its unit, such as {@code 1.5 GB}; any other text unchanged. */
    public static String size(String text) {
        return text.matches("[0-9]{1,18}") ? ByteSize.format(Long.parseLong(text)) : text;
    }

    /** A time in at most two units, such as {@code 3h5m ago} or {@code in 30d}. Empty for Go's zero time, which means none. */
    public static String relative(Instant time, Instant now) {
        if (time.getEpochSecond() <= 0) {
            return "";
        }
        Duration span = Duration.between(time, now).abs();
        String text;
        if (span.toDays() > 0) {
            text = span.toDays() + "d" + unlessZero(span.toHoursPart(), "h");
        } else if (span.toHours() > 0) {
            text = span.toHours() + "h" + unlessZero(span.toMinutesPart(), "m");
        } else {
            text = unlessZero(span.toMinutesPart(), "m") + unlessZero(span.toSecondsPart(), "s");
        }
        return text.isEmpty() ? "now" : time.isAfter(now) ? "in " + text : text + " ago";
    }

    private static String unlessZero(int count, String unit) {
        return count == 0 ? "" : count + unit;
    }
}
