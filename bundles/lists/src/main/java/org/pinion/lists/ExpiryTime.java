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
package org.pinion.lists;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pinion.ipld.dag.path.ContentReferences;

/** Reads the time at which a listed pin expires. What it leaves open is taken as late as possible, so that no guess unpins early. Pure. */
final class ExpiryTime {
    /** Go prints the name of the zone behind its offset. */
    private static final Pattern FORM = Pattern.compile(
            "(\\d{4}-\\d\\d-\\d\\d)(?:[T ](\\d\\d:[\\d:.]+))? ?(?:(Z|UTC|GMT)|([+-][\\d:]+)(?: [A-Z]+)?)?");

    /** The zone in which a day ends last. */
    private static final ZoneOffset LAST_ZONE = ZoneOffset.ofHours(-12);

    private ExpiryTime() {}

    /** Throws {@link IllegalArgumentException} unless the text begins with the year, because the order of day and month would be a guess. */
    static Instant parse(String text) {
        Matcher parts = FORM.matcher(text.strip().toUpperCase(Locale.ROOT));
        try {
            if (!parts.matches()) {
                return OffsetDateTime.parse(text.strip().replaceFirst(" ", "T")).toInstant();
            }
            LocalDate day = LocalDate.parse(parts.group(1));
            LocalDateTime time = parts.group(2) == null
                    ? day.plusDays(1).atStartOfDay()
                    : day.atTime(LocalTime.parse(parts.group(2)));
            ZoneOffset named = parts.group(3) == null ? LAST_ZONE : ZoneOffset.UTC;
            return time.toInstant(parts.group(4) == null ? named : ZoneOffset.of(parts.group(4)));
        } catch (DateTimeException e) {
            throw new IllegalArgumentException(
                    "not an RFC 3339 time: " + ContentReferences.quote(text)
                            + "; write it as 2030-12-31 or 2030-12-31T23:59:00Z",
                    e);
        }
    }
}
