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

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import org.pinion.json.Rfc3339;

/** Times in the text forms of the reference's language. Pure. */
public final class GoTime {
    private static final long MINUTE = 60;
    private static final long HOUR = 60 * MINUTE;
    private static final long DAY = 24 * HOUR;
    private static final long WEEK = 7 * DAY;
    private static final long MONTH = 30 * DAY;
    private static final long YEAR = 12 * MONTH;

    private GoTime() {}

    /** {@code YYYY-MM-DD hh:mm:ss}. */
    static String plain(Instant when, ZoneOffset offset) {
        String text = Rfc3339.format(when, offset);
        return text.substring(0, text.indexOf(':') + ":mm:ss".length()).replace('T', ' ');
    }

    /** How far {@code when} is from {@code now} in words: {@code 18 seconds from now}, {@code 2 days ago}. */
    public static String relative(Instant when, Instant now) {
        Duration gap = Duration.between(when, now).abs();
        long seconds = gap.toSeconds();
        if (seconds < 1) {
            return "now";
        }
        return words(seconds) + (when.isAfter(now) ? " from now" : " ago");
    }

    private static String words(long seconds) {
        if (seconds < MINUTE) {
            return count(seconds, "second");
        }
        if (seconds < HOUR) {
            return count(seconds / MINUTE, "minute");
        }
        if (seconds < DAY) {
            return count(seconds / HOUR, "hour");
        }
        if (seconds < WEEK) {
            return count(seconds / DAY, "day");
        }
        if (seconds < MONTH) {
            return count(seconds / WEEK, "week");
        }
        if (seconds < YEAR) {
            return count(seconds / MONTH, "month");
        }
        if (seconds < 18 * MONTH) {
            return "1 year";
        }
        if (seconds < 2 * YEAR) {
            return "2 years";
        }
        return seconds < 37 * YEAR ? seconds / YEAR + " years" : "a long while";
    }

    private static String count(long number, String unit) {
        return number + " " + unit + (number == 1 ? "" : "s");
    }
}
