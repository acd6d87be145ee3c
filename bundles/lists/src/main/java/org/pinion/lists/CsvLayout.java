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
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.pinion.common.text.LineReader;
import org.pinion.ipld.dag.path.ContentReferences;

/**
 * The separator and the columns of a CSV list.
 *
 * @param headingLine the line of the headings; 0 if there is none
 * @param headings one for each column, as written; empty without a row of headings
 * @param cidColumn the column of the CIDs, from 0
 * @param isPadded whether blanks follow the separators, as in a table that was typed
 */
record CsvLayout(char separator, long headingLine, List<String> headings, int cidColumn, boolean isPadded) {
    private static final String USUAL_SEPARATORS = ",;\t|";
    private static final String RARE_SEPARATORS = ":~^!\u00a6\u001f ";
    private static final Pattern DECLARATION = Pattern.compile("(?i)\"?sep=(.)\"?[,;\t]*");

    /** Whether a line is Excel's declaration of the separator. */
    static boolean isDeclaration(String line) {
        return DECLARATION.matcher(line).matches();
    }

    /** The separators that a list with these first lines may have. */
    private static String separators(List<LineReader.Line> preamble, String undeclared) {
        for (LineReader.Line line : preamble) {
            Matcher declared = DECLARATION.matcher(line.text());
            if (declared.matches() && !declared.group(1).equals("\"")) {
                return declared.group(1);
            }
        }
        return undeclared;
    }

    /**
     * Finds the layout.
     *
     * @param preamble the lines before the first one with a CID
     * @param row that line; empty if there is none
     * @return null if the list is not a table
     */
    static @Nullable CsvLayout of(List<LineReader.Line> preamble, String row) {
        CsvLayout layout = withLastHeadings(preamble, row);
        if (layout == null || layout.headings.size() == 1) {
            return layout;
        }
        int width = layout.headingLine == 0 ? split(row, layout.separator).size() : layout.headings.size();
        CsvLayout best = new CsvLayout(layout.separator, 0, List.of(), layout.cidColumn, layout.isPadded);
        for (LineReader.Line line : preamble) {
            CsvLayout other = new CsvLayout(
                    layout.separator,
                    line.number(),
                    split(line.text(), layout.separator),
                    layout.cidColumn,
                    isPadded(line.text(), layout.separator));
            // A row with a mistyped CID is a bad row, not a row of headings.
            boolean isCandidate = line.number() == layout.headingLine
                    || (other.headings.size() == width
                            && !isDeclaration(line.text())
                            && !TextLines.isComment(line.text())
                            && !ContentReferences.resemblesCid(line.text()));
            if (isCandidate && other.likelihood() > best.likelihood()) {
                best = other;
            }
        }
        return best;
    }

    /** How much the headings look like such, rather than like a title, a row of units or a row without a CID; 0 if not at all. */
    private long likelihood() {
        long known =
                headings.stream().filter(text -> ListField.of(text) != null).count();
        if (headings.isEmpty() || (known == 0 && headings.get(cidColumn).isBlank())) {
            return 0;
        }
        return 1
                + known
                + headings.stream()
                        .filter(text -> text.chars().anyMatch(Character::isLetter))
                        .count();
    }

    /** The layout if nothing stands between the headings and the first row with a CID. */
    private static @Nullable CsvLayout withLastHeadings(List<LineReader.Line> preamble, String row) {
        CsvLayout named = withCidHeading(preamble, row);
        if (named != null && (row.isEmpty() || isReference(split(row, named.separator), named.cidColumn))) {
            return named;
        }
        CsvLayout found = byContent(preamble, row);
        // A first row that is damaged or spans lines does not disprove the headings.
        boolean keepsNamed = named != null && (found == null || found.headingLine != named.headingLine);
        return keepsNamed ? named : found;
    }

    /** The last line with a heading for CIDs, because a title such as "CIDs" can precede it. */
    private static @Nullable CsvLayout withCidHeading(List<LineReader.Line> preamble, String row) {
        String separators = separators(preamble, USUAL_SEPARATORS + RARE_SEPARATORS);
        for (int i = preamble.size() - 1; i >= 0; i--) {
            CsvLayout best = null;
            for (char separator : separators.toCharArray()) {
                List<String> headings = split(preamble.get(i).text(), separator);
                List<String> cells = split(row, separator);
                int column = cidHeading(headings, cells);
                // A title such as "CID list" also splits at a rare separator, so the row has to confirm that one.
                boolean isPlausible = RARE_SEPARATORS.indexOf(separator) < 0
                        || (headings.size() == cells.size()
                                && isReference(cells, column)
                                && !TextLines.isCommandOutput(row));
                if (column >= 0
                        && isPlausible
                        && (best == null || (headings.size() > best.headings.size() && separator != ' '))) {
                    best = new CsvLayout(
                            separator,
                            preamble.get(i).number(),
                            headings,
                            column,
                            isPadded(preamble.get(i).text(), separator));
                }
            }
            if (best != null) {
                return best;
            }
        }
        return null;
    }

    /** The preferred heading for CIDs, among those whose column has one if there are such; -1 if there is none. */
    private static int cidHeading(List<String> headings, List<String> cells) {
        return IntStream.range(0, headings.size())
                .filter(column -> ListField.CID.isNamedBy(headings.get(column)))
                .boxed()
                .min(Comparator.comparing((Integer column) -> !isReference(cells, column))
                        .thenComparing(column -> Objects.requireNonNull(ListField.of(headings.get(column)))
                                .rank()))
                .orElse(-1);
    }

    private static @Nullable CsvLayout byContent(List<LineReader.Line> preamble, String row) {
        boolean hasTabbedHeadings = !preamble.isEmpty()
                && row.contains("\t")
                && preamble.get(preamble.size() - 1).text().contains("\t");
        if (!hasTabbedHeadings && TextLines.isCommandOutput(LineReader.strip(row))) {
            return null;
        }
        for (char separator : separators(preamble, USUAL_SEPARATORS).toCharArray()) {
            List<String> cells = split(row, separator);
            int column = firstReference(cells);
            if (column >= 0 && cells.size() > 1) {
                LineReader.Line last = preamble.isEmpty() ? null : preamble.get(preamble.size() - 1);
                List<String> headings = last == null ? List.of() : split(last.text(), separator);
                return last != null
                                && headings.size() == cells.size()
                                && !isDeclaration(last.text())
                                && !ContentReferences.resemblesCid(last.text())
                        ? new CsvLayout(separator, last.number(), headings, column, isPadded(last.text(), separator))
                        : new CsvLayout(separator, 0, List.of(), column, row.contains(separator + " \""));
            }
        }
        return null;
    }

    private static boolean isPadded(String headings, char separator) {
        return !Character.isWhitespace(separator) && headings.contains(separator + " ");
    }

    /** Whether a line has a cell that is a reference to content, with any separator. */
    static boolean hasReference(List<LineReader.Line> preamble, String line) {
        return (line.indexOf('/') >= 0 || ContentReferences.resemblesCid(line))
                && separators(preamble, USUAL_SEPARATORS + RARE_SEPARATORS.strip())
                        .chars()
                        .anyMatch(separator -> firstReference(split(line, (char) separator)) >= 0);
    }

    private static int firstReference(List<String> cells) {
        return IntStream.range(0, cells.size())
                .filter(column -> isReference(cells, column))
                .findFirst()
                .orElse(-1);
    }

    static boolean isReference(List<String> cells, int column) {
        return column >= 0 && column < cells.size() && ContentReferences.isReference(cells.get(column));
    }

    /** The cells of a single line; none if it is not CSV with that separator. */
    static List<String> split(String line, char separator) {
        try {
            return line.isBlank()
                    ? List.of()
                    : CsvRows.parser(separator, false)
                            .ofSingleCsvRecord(CsvRows.handler(), line)
                            .getFields();
        } catch (CsvParseException e) {
            return List.of();
        }
    }
}
