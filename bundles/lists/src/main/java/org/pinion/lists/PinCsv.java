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

import de.siegmar.fastcsv.writer.CsvWriter;
import de.siegmar.fastcsv.writer.QuoteStrategies;
import java.io.StringWriter;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.json.PlainJson;
import org.pinion.json.Rfc3339;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;

/**
 * Writes pins as CSV rows that {@link PinListReader} reads back. A cell that a spreadsheet would evaluate as a formula gets a
 * leading apostrophe. Not thread-safe.
 */
public final class PinCsv {
    /** Apostrophes that are there already count too, so that removing one restores every value. */
    private static final Pattern FORMULA = Pattern.compile("'*+(?:[\\t\\r\\n]|[\\h\\v]*+[-=+@])");

    private final StringWriter text = new StringWriter();
    private final CsvWriter csv = CsvWriter.builder()
            .quoteStrategy(QuoteStrategies.ALWAYS)
            .bufferSize(0)
            .build(text);

    /** Creates a writer. */
    public PinCsv() {}

    /** The row of headings, with its line break. */
    public String headings() {
        return row(List.of(
                "cid",
                "name",
                "type",
                "created",
                "expires",
                "replication_min",
                "replication_max",
                "allocations",
                "metadata",
                "mode",
                "origins"));
    }

    /** The row of a pin, with its line break. */
    public String row(Pin pin) {
        PinOptions options = pin.options();
        return row(List.of(
                pin.cid().toString(),
                options.name(),
                pin.type().text(),
                time(pin.timestamp()),
                time(options.expireAt()),
                Integer.toString(options.replicationMin()),
                Integer.toString(options.replicationMax()),
                joined(pin.allocations()),
                options.metadata().isEmpty() ? "" : PlainJson.text(options.metadata(), ""),
                options.mode().text(),
                joined(options.origins())));
    }

    private String row(List<String> cells) {
        text.getBuffer().setLength(0);
        csv.writeRecord(cells.stream().map(PinCsv::escape).toList());
        return text.toString();
    }

    private static String escape(String cell) {
        return FORMULA.matcher(cell).lookingAt() ? "'" + cell : cell;
    }

    /** Undoes the protection against formulas. */
    static String unescape(String cell) {
        return cell.startsWith("'") && FORMULA.matcher(cell).lookingAt() ? cell.substring(1) : cell;
    }

    /** A time before 1970 is Go's way to say that there is none. */
    private static String time(@Nullable Instant time) {
        return time == null || time.getEpochSecond() <= 0 ? "" : Rfc3339.format(time, ZoneOffset.UTC);
    }

    private static String joined(List<?> items) {
        return items.stream().map(Object::toString).collect(Collectors.joining(" "));
    }
}
