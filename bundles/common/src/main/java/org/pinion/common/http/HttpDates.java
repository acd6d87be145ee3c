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
package org.pinion.common.http;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/**
 * Parses and formats the dates in headers. Pure.
 *
 * @spec RFC 9110 sections 5.6.7 and 10.2.3
 */
public final class HttpDates {
    private static final Pattern WEEKDAY = Pattern.compile("^\\p{Alpha}{3,9},? ");

    /** The preferred format, that of RFC 850 and that of C's {@code asctime}, each without the day of the week. */
    private static final DateTimeFormatter ACCEPTED = new DateTimeFormatterBuilder()
            .parseCaseInsensitive()
            .appendPattern("[d MMM uuuu HH:mm[:ss] ['GMT']['UTC'][xx]][d-MMM-")
            .appendValueReduced(ChronoField.YEAR, 2, 2, 1977)
            .appendPattern(" HH:mm:ss 'GMT'][MMM [ ]d HH:mm:ss uuuu]")
            .toFormatter(Locale.US)
            .withResolverStyle(ResolverStyle.STRICT)
            .withZone(ZoneOffset.UTC);

    private static final DateTimeFormatter PREFERRED = DateTimeFormatter.ofPattern(
                    "EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US)
            .withZone(ZoneOffset.UTC);

    private HttpDates() {}

    /**
     * Parses any of the three formats, and the zones {@code UTC} and {@code +0000} that S3 clients send. The day of the week
     * is not compared with the date, and a year of two digits is one from 1977 to 2076. Empty for any other text, including a
     * list of dates, which HTTP treats as a missing header.
     */
    public static Optional<Instant> parse(String text) {
        try {
            return Optional.of(ACCEPTED.parse(WEEKDAY.matcher(text.trim()).replaceFirst(""), Instant::from));
        } catch (DateTimeException noDate) {
            return Optional.empty();
        }
    }

    /** Formats a time such as {@code Sun, 06 Nov 1994 08:49:37 GMT}. */
    public static String format(Instant time) {
        return PREFERRED.format(time);
    }

    /** The delay that {@code Retry-After} asks for in seconds or by a date; zero if it is malformed or has passed. */
    public static Duration retryAfter(String header, Instant now) {
        OptionalLong seconds = HttpNumbers.parse(header);
        return seconds.isPresent()
                ? Duration.ofSeconds(seconds.getAsLong())
                : parse(header)
                        .filter(now::isBefore)
                        .map(date -> Duration.between(now, date))
                        .orElse(Duration.ZERO);
    }
}
