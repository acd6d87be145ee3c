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
package org.pinion.toolkit.text;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.common.TextTable;

/** Counts, sizes and tables as the commands and log lines of maintenance show them. Pure. */
public final class ReportTexts {
    private ReportTexts() {}

    /** A number with a noun whose plural ends in "s", such as "1 pin" or "2 pins". */
    public static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    /** A number of pins, such as "1 pin". */
    public static String pins(long number) {
        return count(number, "pin");
    }

    /** The first {@code limit} items and the number of the others, such as "a, b and 3 more". */
    public static String firstOf(List<?> items, int limit) {
        String first = items.stream().limit(limit).map(String::valueOf).collect(Collectors.joining(", "));
        return items.size() > limit ? first + " and " + (items.size() - limit) + " more" : first;
    }

    /** Bytes in decimal units, such as "1.5 GB". */
    public static String size(long bytes) {
        if (bytes < 1000) {
            return bytes + " B";
        }
        double value = (double) bytes / 1000;
        int unit = 0;
        // From 999.95 on, the value would be rounded to "1000.0".
        for (; value >= 999.95; unit++) {
            value /= 1000;
        }
        return String.format(Locale.ROOT, "%.1f %cB", value, "kMGTPE".charAt(unit));
    }

    /** One line for each row, with the columns aligned. Each row has as many cells as there are titles. */
    public static List<String> table(List<String> titles, Stream<List<String>> body) {
        List<List<String>> rows = Stream.concat(Stream.of(titles), body).toList();
        return TextTable.align(rows, 2, 0).stream().map(String::stripTrailing).toList();
    }
}
