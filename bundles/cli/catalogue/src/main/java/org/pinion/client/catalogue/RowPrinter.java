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
import org.pinion.client.TextRenderer;
import org.pinion.client.TextTable;
import org.pinion.client.catalogue.json.JsonRows;
import org.pinion.spi.config.GoDuration;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.EndpointCommand.Column;

/** Prints the response of a contributed command as JSON, as a table, by its template, or field by field. For one thread. */
final class RowPrinter {
    private static final Pattern FIELD = Pattern.compile("\\{([^{}\\s]+)}");

    private final EndpointCommand form;
    private final CommandRun call;

    RowPrinter(EndpointCommand form, CommandRun call) {
        this.form = form;
        this.call = call;
    }

    /** A text from the peer as one line without control characters. */
    static String line(String text) {
        return TerminalText.safe(text.replace('\n', ' ').replace('\t', ' '));
    }

    void print(JsonRows rows) throws IOException {
        boolean json = call.encoding().isJson();
        if (!json && (call.encoding() == Encoding.TABLE || !form.columns().isEmpty())) {
            table(rows);
            return;
        }
        for (boolean first = true; rows.next(); first = false) {
            Object row = call.unlessInterrupted(rows.row());
            if (json) {
                call.print(JsonRows.json(row, true) + "\n");
            } else if (!form.template().isEmpty()) {
                filled(row).lines().forEach(text -> call.print(line(text) + "\n"));
                hint(row);
            } else if (row instanceof Map<?, ?> fields) {
                call.print(first ? "" : "\n");
                fields("", fields);
            } else {
                call.print(line(JsonRows.text(row)) + "\n");
            }
        }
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

    /** The text of a field, which may end in {@code :size} for bytes or {@code :duration} for seconds. */
    private static String cell(Object row, String field) {
        boolean size = field.endsWith(":size");
        if (!size && !field.endsWith(":duration")) {
            return JsonRows.text(row, field);
        }
        String text = JsonRows.text(row, field.substring(0, field.lastIndexOf(':')));
        if (!text.matches(size ? "[0-9]{1,18}" : "[0-9]{1,9}")) {
            return text;
        }
        long number = Long.parseLong(text);
        return size ? TextRenderer.bytes(number) : GoDuration.format(Duration.ofSeconds(number));
    }

    private void fields(String prefix, Map<?, ?> fields) {
        fields.forEach((key, value) -> {
            if (value instanceof Map<?, ?> inner && !inner.isEmpty()) {
                fields(prefix + key + ".", inner);
            } else {
                call.print(line(prefix + key + ": " + JsonRows.text(value)).stripTrailing() + "\n");
            }
        });
    }

    private void table(JsonRows rows) throws IOException {
        if (!rows.next()) {
            return;
        }
        List<Column> columns = columns(rows.row());
        TextTable table = new TextTable(
                columns.stream().map(column -> line(column.title())).toList(),
                call.output().columns());
        try {
            do {
                Object row = call.unlessInterrupted(rows.row());
                call.print(table.add(columns.stream()
                        .map(column -> line(column.field().isEmpty() ? JsonRows.text(row) : cell(row, column.field())))
                        .toList()));
            } while (rows.next());
        } finally {
            call.print(table.finish());
        }
    }

    /** The declared columns, else the fields of the template, else those of the first row, else the value itself. */
    private List<Column> columns(Object first) {
        if (!form.columns().isEmpty()) {
            return form.columns();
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
