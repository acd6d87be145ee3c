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

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pinion.client.TerminalText;
import org.pinion.client.catalogue.json.JsonRows;
import org.pinion.client.catalogue.json.ReadableValues;
import org.pinion.common.TextTable;
import org.pinion.spi.config.GoDuration;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.EndpointCommand.Column;

/** Prints the response of a contributed command as JSON, as a table, by its template, or field by field. For one thread. */
final class RowPrinter {
    private static final Pattern FIELD = Pattern.compile("\\{([^{}\\s]+)}");

    private final EndpointCommand form;
    private final CommandRun call;
    private final boolean forPeople;
    private final List<Column> declared;

    RowPrinter(EndpointCommand form, CommandRun call) {
        this.form = form;
        this.call = call;
        this.forPeople = call.isForPeople();
        this.declared = form.columns().stream()
                .filter(column -> forPeople || !column.terminalOnly())
                .toList();
    }

    /** A text from the peer as one line without control characters. */
    static String line(String text) {
        return TerminalText.safe(text.replace('\n', ' ').replace('\t', ' '));
    }

    void print(JsonRows rows) throws IOException {
        boolean json = call.encoding().isJson();
        if (!json && (call.encoding() == Encoding.TABLE || !declared.isEmpty())) {
            table(rows);
            return;
        }
        for (boolean first = true; rows.next(); first = false) {
            Object row = call.unlessInterrupted(rows.row());
            if (json) {
                call.print(JsonRows.json(row, true) + "\n");
            } else if (!form.template().isEmpty()) {
                template(call.completeRow(form.words(), row));
            } else if (row instanceof Map<?, ?> fields) {
                call.print(first ? "" : "\n");
                fields("", fields);
            } else {
                call.print(line(JsonRows.text(row)) + "\n");
            }
        }
    }

    private void template(Object row) {
        filled(row).lines().forEach(text -> call.print(line(text) + "\n"));
        hint(row);
    }

    /** The field {@code hint} goes to standard error, so that a script captures only the template's text. */
    private void hint(Object row) {
        String hint = JsonRows.text(row, "hint");
        if (!hint.isEmpty() && !form.template().contains("{hint}")) {
            call.output().flush();
            hint.lines().forEach(text -> call.surroundings().progress().println(line(text)));
        }
    }

    /** Only the field {@code message} may span lines; in any other, a line break could forge a row. */
    private String filled(Object row) {
        return FIELD.matcher(form.template()).replaceAll(field -> {
            String text = cell(row, field.group(1));
            return Matcher.quoteReplacement(field.group(1).equals("message") ? text : line(text));
        });
    }

    /** The text of a field, which may end in {@code :size} for bytes, {@code :duration} for seconds, or {@code :limit}. */
    private String cell(Object row, String field) {
        int colon = field.lastIndexOf(':');
        if (colon < 0) {
            return JsonRows.text(row, field);
        }
        String name = field.substring(0, colon);
        String text = JsonRows.text(row, name);
        return switch (field.substring(colon + 1)) {
            case "size" -> ReadableValues.size(text);
            case "duration" ->
                text.matches("[0-9]{1,9}") ? GoDuration.format(Duration.ofSeconds(Long.parseLong(text))) : text;
            case "limit" -> text.equals("-1") ? "unlimited" : readable(name, text);
            default -> JsonRows.text(row, field);
        };
    }

    private String readable(String field, String text) {
        return forPeople ? ReadableValues.of(field, text, call.now()) : text;
    }

    private void fields(String prefix, Map<?, ?> fields) {
        fields.forEach((key, value) -> {
            if (value instanceof Map<?, ?> inner && !inner.isEmpty()) {
                fields(prefix + key + ".", inner);
            } else {
                String exact = JsonRows.text(value);
                String readable = readable(prefix + key, exact);
                String text = readable.isEmpty() || readable.equals(exact) ? readable : exact + " (" + readable + ")";
                call.print(line(prefix + key + ": " + text).stripTrailing() + "\n");
            }
        });
    }

    private void table(JsonRows rows) throws IOException {
        if (!rows.next()) {
            if (forPeople) {
                call.print("Nothing to list.\n");
            }
            return;
        }
        List<Column> columns = columns(rows.row());
        TextTable table = new TextTable(
                columns.stream().map(column -> line(column.title())).toList(),
                call.output().columns());
        try {
            do {
                Object row = call.unlessInterrupted(rows.row());
                List<String> cells = columns.stream()
                        .map(Column::field)
                        .map(field -> line(field.isEmpty() ? JsonRows.text(row) : readable(field, cell(row, field))))
                        .toList();
                if (columns.get(0).terminalOnly()
                        && cells.get(0).isEmpty()
                        && !form.template().isEmpty()) {
                    call.print(table.finish());
                    template(row);
                } else {
                    call.print(table.add(cells));
                }
            } while (rows.next());
        } finally {
            call.print(table.finish());
        }
    }

    /** The declared columns, else the fields of the template, else those of the first row, else the value itself. */
    private List<Column> columns(Object first) {
        if (!declared.isEmpty()) {
            return declared;
        }
        List<String> names = FIELD.matcher(form.template())
                .results()
                .map(field -> field.group(1))
                .toList();
        if (names.isEmpty() && first instanceof Map<?, ?> fields) {
            names = fields.keySet().stream().map(String::valueOf).toList();
        }
        return names.isEmpty()
                ? List.of(new Column("value", ""))
                : names.stream()
                        .map(name -> new Column(name.split(":", 2)[0], name))
                        .toList();
    }
}
