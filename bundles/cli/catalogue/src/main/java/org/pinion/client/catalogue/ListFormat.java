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
package org.pinion.client.catalogue;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.pinion.client.catalogue.json.ReadableValues;
import org.pinion.client.command.Option;
import org.pinion.common.TextTable;
import org.pinion.spi.flow.Cursor;

/**
 * How the items of a list are shown: as text, JSON, or rows of a table, in the order they come or sorted. Without sorting
 * every item is printed as it comes.
 *
 * @param text prints one as text
 * @param json prints one as JSON
 * @param header names of the columns of a table
 * @param cells rows for one item, each with a cell per column
 * @param keys what can be sorted by
 */
record ListFormat<T>(
        Function<T, String> text,
        Function<T, String> json,
        List<String> header,
        Function<T, List<List<String>>> cells,
        Map<String, Function<T, String>> keys) {
    /** What sorting keeps in memory at most. */
    private static final int MAX_SORTED_ROWS = 50_000;
    /** The same in characters of text: rows can be long. */
    private static final long MAX_SORTED_CHARS = 50_000_000;

    /** The columns that a terminal shows only with {@code --enc table}. */
    private static final List<String> DETAILS = List.of("type", "mode", "peers", "metadata", "attempts", "ipfs");

    private static final Comparator<String> NATURAL = ListFormat::compare;

    /** The options of lists that have these keys. */
    static List<Option> options(String... keys) {
        return List.of(
                Option.choice(List.of(keys), "sort by: " + String.join(", ", keys), "sort"),
                Option.flag("reverse the sort order", "reverse"));
    }

    private record Keyed(String key, String text) {}

    /** Prints a single item; as a table it has a header, too. */
    void show(CommandRun call, T item) {
        if (call.encoding() == Encoding.TABLE) {
            call.table(header, cells.apply(item));
        } else {
            call.print(form(call, item));
        }
    }

    /** An item as text or JSON. */
    String form(CommandRun call, T item) {
        return (call.encoding().isJson() ? json : text).apply(item);
    }

    /** Prints everything and closes the cursor. */
    void showAll(CommandRun call, Cursor<T> all) {
        try (Cursor<T> rows = all.map(call::unlessInterrupted)) {
            if (call.isForPeople() || call.encoding() == Encoding.TABLE) {
                table(call, sorted(call, rows));
            } else {
                print(call, rows);
            }
        }
    }

    /** Prints a list of pins. A user's list lacks the pins of their sites, so an empty one says where those are. */
    void showAllPins(CommandRun call, Cursor<T> all) {
        AtomicBoolean isEmpty = new AtomicBoolean(true);
        showAll(call, all.map(row -> {
            isEmpty.set(false);
            return row;
        }));
        if (isEmpty.get()
                && call.isForPeople()
                && !call.given("filter")
                && !call.given("name")
                && !call.given("local")) {
            call.note("You have no pins. If you have published a site, \"names ls\" shows it.");
        }
    }

    private void print(CommandRun call, Cursor<T> rows) {
        Function<T, String> key = keys.get(call.option("sort"));
        List<Keyed> kept = new ArrayList<>();
        long chars = 0;
        try {
            for (T row = rows.next(); row != null; row = rows.next()) {
                if (key == null) {
                    call.print(form(call, row));
                } else {
                    // the text is smaller than what it was made of
                    Keyed shown = new Keyed(key.apply(row), form(call, row));
                    kept.add(shown);
                    chars += shown.text.length();
                    if (kept.size() > MAX_SORTED_ROWS || chars > MAX_SORTED_CHARS) {
                        int count = kept.size() - 1;
                        kept.clear();
                        throw tooMany(call, count);
                    }
                }
            }
        } finally {
            kept.sort(order(call, Keyed::key));
            kept.forEach(row -> call.print(row.text));
        }
    }

    private Cursor<T> sorted(CommandRun call, Cursor<T> rows) {
        Function<T, String> key = keys.get(call.option("sort"));
        if (key == null) {
            return rows;
        }
        List<T> all = new ArrayList<>();
        for (T row = rows.next(); row != null; row = rows.next()) {
            all.add(row);
            if (all.size() > MAX_SORTED_ROWS) {
                throw tooMany(call, MAX_SORTED_ROWS);
            }
        }
        all.sort(order(call, key));
        return Cursor.of(all);
    }

    private static RuntimeException tooMany(CommandRun call, int rows) {
        return call.failed(
                "sorting", "the list has more than " + rows + " rows, too many to sort: use a filter, or omit --sort");
    }

    private void table(CommandRun call, Cursor<T> rows) {
        boolean brief = call.encoding() != Encoding.TABLE;
        List<String> shown = header.stream()
                .filter(column -> !brief || !DETAILS.contains(column))
                .toList();
        // A brief table is never cut, so that its IDs can be copied and its errors read.
        TextTable table = new TextTable(shown, brief ? 0 : call.output().columns());
        try {
            for (T row = rows.next(); row != null; row = rows.next()) {
                for (List<String> line : cells.apply(row)) {
                    call.print(table.add(brief ? readable(call, shown, line) : line));
                }
            }
        } finally {
            call.print(table.finish());
        }
    }

    private List<String> readable(CommandRun call, List<String> shown, List<String> line) {
        return shown.stream()
                .map(column -> ReadableValues.of(column, RowPrinter.line(line.get(header.indexOf(column))), call.now()))
                .toList();
    }

    private static <E> Comparator<E> order(CommandRun call, Function<E, String> key) {
        Comparator<E> order = Comparator.comparing(key, NATURAL);
        return call.flag("reverse") ? order.reversed() : order;
    }

    /** Whole numbers by their value, everything else as text. */
    private static int compare(String left, String right) {
        boolean numbers = left.matches("-?[0-9]{1,18}") && right.matches("-?[0-9]{1,18}");
        return numbers ? Long.compare(Long.parseLong(left), Long.parseLong(right)) : left.compareTo(right);
    }
}
