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
package org.pinion.packages;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a program prints for --help: headed blocks, with bodies three spaces in.
 *
 * @param blocks the lines of each block, by its heading, without the margin
 */
record HelpPage(Map<String, List<String>> blocks) {
    private static final Pattern HEADING = Pattern.compile("([A-Z][A-Z -]*):");
    private static final Pattern ROW = Pattern.compile("(\\S.*?) {2,}(\\S.*)");
    private static final String MARGIN = "   ";

    /**
     * A row of a table.
     *
     * @param name the first column
     * @param text the second one, without its breaks
     */
    record Row(String name, String text) {}

    /** Reads what a program printed. */
    static HelpPage of(String printed) {
        Map<String, List<String>> blocks = new LinkedHashMap<>();
        List<String> current = new ArrayList<>();
        for (String line : printed.lines().toList()) {
            Matcher heading = HEADING.matcher(line);
            if (heading.matches()) {
                current = blocks.computeIfAbsent(heading.group(1), name -> new ArrayList<>());
            } else {
                current.add(line.startsWith(MARGIN) ? line.substring(MARGIN.length()) : line);
            }
        }
        blocks.values().forEach(HelpPage::strip);
        if (!blocks.containsKey("NAME") || !blocks.containsKey("USAGE")) {
            throw new IllegalArgumentException("this is no help page: " + printed);
        }
        return new HelpPage(blocks);
    }

    private static void strip(List<String> lines) {
        while (!lines.isEmpty() && lines.get(lines.size() - 1).isBlank()) {
            lines.remove(lines.size() - 1);
        }
    }

    /** The lines of a block; none if there is no such block. */
    List<String> block(String heading) {
        return blocks.getOrDefault(heading, List.of());
    }

    /** What stands behind the name. */
    String summary() {
        String name = String.join(" ", block("NAME").stream().map(String::strip).toList());
        return name.substring(name.indexOf(" - ") + 3);
    }

    /** A block that is a table of two columns. */
    List<Row> rows(String heading) {
        List<Row> rows = new ArrayList<>();
        for (String line : block(heading)) {
            Matcher row = ROW.matcher(line);
            if (row.matches()) {
                rows.add(new Row(row.group(1), row.group(2)));
            } else if (!rows.isEmpty()) {
                Row last = rows.remove(rows.size() - 1);
                rows.add(new Row(last.name(), last.text() + " " + line.strip()));
            }
        }
        return rows;
    }

    /** Command lines, and what they do. */
    List<Row> examples() {
        List<Row> rows = new ArrayList<>();
        for (String line : block("EXAMPLES")) {
            if (line.startsWith(" ")) {
                Row last = rows.remove(rows.size() - 1);
                rows.add(new Row(last.name(), (last.text() + " " + line.strip()).strip()));
            } else {
                rows.add(new Row(line, ""));
            }
        }
        return rows;
    }

    /** The rows of all blocks of commands, of which a program may have one for each task. */
    List<Row> commands() {
        return blocks.keySet().stream()
                .filter(heading -> heading.endsWith("COMMANDS"))
                .flatMap(heading -> rows(heading).stream())
                .toList();
    }
}
