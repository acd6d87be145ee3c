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

import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.pinion.common.text.LineReader;
import org.pinion.ipld.dag.path.ContentReferences;

/**
 * The separator and the headings of a CSV list.
 *
 * @param headingLine the line of the headings; 0 if there is none
 * @param headings one for each column, as written; empty without a row of headings
 * @param isPadded whether blanks follow the separators, as in a table that was typed
 */
record CsvLayout(char separator, long headingLine, List<String> headings, boolean isPadded) {
    static final String SEPARATORS = ",;\t|";
    private static final Pattern DECLARATION = Pattern.compile("(?i)\"?sep=([^\"])\"?[,;\t]*");

    /** The separator that a line declares as Excel does; empty if it is no declaration. */
    static String declaredBy(String line) {
        Matcher declared = DECLARATION.matcher(line);
        return declared.matches() ? declared.group(1) : "";
    }

    /** Whether a line has a reference in a cell, with any of the separators. */
    static boolean isRow(String line, String separators) {
        return separators.chars().anyMatch(separator -> referenceColumn(split(line, (char) separator)) >= 0);
    }

    /**
     * Finds the layout. The headings are the line that has the most known ones, so that titles above it and rows without a CID
     * below it do no harm.
     *
     * @param preamble the lines before the first one with a CID
     * @param row that line; empty if there is none
     * @return null if the list is not a table
     */
    static @Nullable CsvLayout of(List<LineReader.Line> preamble, String row, String separators) {
        List<CsvLayout> candidates = new ArrayList<>();
        for (char separator : separators.toCharArray()) {
            List<String> cells = split(row, separator);
            int column = cells.size() > 1 ? referenceColumn(cells) : -1;
            for (LineReader.Line line : preamble) {
                List<String> headings = split(line.text(), separator);
                CsvLayout layout = new CsvLayout(
                        separator, line.number(), headings, line.text().contains(separator + " "));
                boolean isComment = TextLines.isComment(line.text()) && headings.size() == 1;
                boolean fitsRow = column >= 0
                        && headings.size() >= cells.size()
                        && !headings.get(column).isEmpty()
                        && !ContentReferences.resemblesCid(line.text());
                if (fitsRow || (layout.cidColumn() >= 0 && !isComment)) {
                    candidates.add(layout);
                }
            }
            if (column >= 0 && !TextLines.isCommandOutput(LineReader.strip(row))) {
                candidates.add(new CsvLayout(separator, 0, List.of(), row.contains(separator + " \"")));
            }
        }
        return candidates.stream()
                .max(Comparator.comparing((CsvLayout layout) -> layout.headings.size() > 1)
                        .thenComparing(layout -> layout.headings.isEmpty())
                        .thenComparing(layout -> layout.count(heading -> ListField.of(heading) != null))
                        .thenComparing(layout ->
                                layout.count(heading -> heading.chars().anyMatch(Character::isLetter))))
                .orElse(null);
    }

    private long count(Predicate<String> test) {
        return headings.stream().filter(test).count();
    }

    /** The column with the most preferred heading for CIDs, from 0; -1 if there is none. */
    int cidColumn() {
        return IntStream.range(0, headings.size())
                .filter(column -> ListField.CID.isNamedBy(headings.get(column)))
                .boxed()
                .min(Comparator.comparing(column -> Objects.requireNonNull(ListField.of(headings.get(column)))
                        .rank()))
                .orElse(-1);
    }

    /** The first of the cells that is a reference, from 0; -1 if there is none. */
    static int referenceColumn(List<String> cells) {
        return IntStream.range(0, cells.size())
                .filter(column -> ListedReference.find(cells.get(column)) != null)
                .findFirst()
                .orElse(-1);
    }

    /** The cells of one line; none if it cannot be split. */
    static List<String> split(String line, char separator) {
        try (CsvReader<CsvRecord> rows =
                CsvRows.parser(separator, line.contains(separator + " \"")).build(CsvRows.handler(), line)) {
            return rows.stream().findFirst().map(CsvRecord::getFields).orElse(List.of());
        } catch (IOException | CsvParseException e) {
            return List.of();
        }
    }
}
