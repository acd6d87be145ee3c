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
import de.siegmar.fastcsv.reader.CsvRecordHandler;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import de.siegmar.fastcsv.reader.FieldModifier;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.common.text.LineReader;
import org.pinion.ipld.dag.path.ContentReferences;
import org.pinion.lists.Finding.Role;

/** Reads the rows of a CSV list whose layout is known. Not thread-safe. */
final class CsvRows {
    private static final int MAX_COLUMNS = 1024;
    private static final int MAX_LISTED_COLUMNS = 10;
    /** Quoted cells keep their blanks, so that an exported name is read back exactly. */
    private static final FieldModifier STRIP_UNQUOTED = new FieldModifier() {
        @Override
        public String modify(long line, int column, boolean quoted, String cell) {
            return quoted ? cell : LineReader.strip(cell);
        }
    };

    private final CsvLayout layout;
    private final ItemSelector items;
    private final int cidColumn;
    private final List<ListField.@Nullable Heading> fields = new ArrayList<>();
    /** The columns that have no meaning, and have had no reference so far. */
    private final BitSet ignored = new BitSet();

    CsvRows(CsvLayout layout, ItemSelector items) {
        this.layout = layout;
        this.items = items;
        cidColumn = layout.cidColumn();
        for (String text : layout.headings()) {
            ListField.Heading heading = ListField.of(text);
            boolean isOther = heading == null || heading.field() == ListField.CID;
            ignored.set(fields.size(), isOther && fields.size() != cidColumn && !text.isBlank());
            fields.add(heading);
        }
    }

    @SuppressWarnings("removal") // Lists have text after closing quotes, and FastCSV offers no successor.
    static CsvReader.CsvReaderBuilder parser(char separator, boolean isPadded) {
        return CsvReader.builder()
                .fieldSeparator(separator)
                .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
                .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
                // FastCSV has either of these tolerances, but not both.
                .trimWhitespacesAroundQuotes(isPadded)
                .allowExtraCharsAfterClosingQuote(!isPadded)
                .maxBufferSize(4 * LineReader.MAX_LINE_CHARS);
    }

    static CsvRecordHandler handler() {
        return CsvRecordHandler.builder()
                .maxFields(MAX_COLUMNS)
                .maxFieldSize(4 * LineReader.MAX_LINE_CHARS)
                .maxRecordSize(4 * LineReader.MAX_LINE_CHARS)
                .fieldModifier(STRIP_UNQUOTED)
                .build();
    }

    /** Reads the rest of a text, of which some lines have been skipped. */
    void read(Reader text, long linesBefore) throws IOException {
        long nextLine = linesBefore + 1;
        try {
            // Closing the parser would close the caller's stream.
            for (CsvRecord row : parser(layout.separator(), layout.isPadded())
                    .skipEmptyLines(false)
                    .build(handler(), text)) {
                long line = linesBefore + row.getStartingLineNumber();
                List<String> cells = row.getFields();
                nextLine = line + (String.join(" ", cells) + " ").lines().count();
                row(line, nextLine - 1, cells);
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (CsvParseException e) {
            // FastCSV also wraps what the input stream throws.
            if (e.getCause() instanceof RuntimeException cause && !(cause instanceof CsvParseException)) {
                throw cause;
            }
            items.invalid(
                    nextLine, "the row is too long, or a quotation mark is misplaced" + PinListReader.REST_NOT_READ);
        }
        if (!ignored.isEmpty()) {
            items.note(ignored.stream()
                    .limit(MAX_LISTED_COLUMNS)
                    .mapToObj(
                            column -> ContentReferences.quote(layout.headings().get(column)))
                    .collect(Collectors.joining(", ", "ignored columns: ", "")));
        }
    }

    private void row(long line, long lastLine, List<String> cells) {
        if (lastLine > line && swallowsRows(cells)) {
            items.invalid(
                    line,
                    "a quotation mark is not closed, so the rows from here to line " + lastLine + " were not read");
        } else if (cells.stream().mapToInt(String::length).sum() > LineReader.MAX_LINE_CHARS) {
            items.invalid(line, PinListReader.tooLong("row"));
        } else {
            List<Finding> found = findings(line, cells);
            if (found.stream().anyMatch(one -> one.reference().path() != null) || !isFiller(cells)) {
                found.forEach(items::accept);
                if (found.isEmpty()) {
                    items.invalid(line, "the row has no CID" + (cidColumn < 0 ? "" : " in column " + (cidColumn + 1)));
                }
            }
        }
    }

    /** Empty rows, comments, and the headings of a second file that was appended. */
    private boolean isFiller(List<String> cells) {
        return cells.stream().allMatch(String::isBlank)
                || (cells.size() == 1 && TextLines.isComment(cells.get(0)))
                || (!fields.isEmpty()
                        && ListField.normalize(cells.toString())
                                .equals(ListField.normalize(layout.headings().toString())));
    }

    private List<Finding> findings(long line, List<String> cells) {
        ListRecord record = options(cells);
        List<Finding> found = new ArrayList<>();
        ListedReference own = null;
        if (cidColumn >= 0 && cidColumn < cells.size() && !cells.get(cidColumn).isBlank()) {
            own = ListedReference.of(cells.get(cidColumn));
            found.add(new Finding(line, field(cidColumn), own, record, Role.LISTED));
        }
        for (int column = 0; column < cells.size(); column++) {
            ListField.Heading heading = column < fields.size() ? fields.get(column) : null;
            Finding other =
                    column == cidColumn ? null : items.extra(line, field(column), heading, cells.get(column), record);
            if (other != null && (own == null || !items.repeats(other, own))) {
                ignored.clear(column);
                found.add(other);
            }
        }
        return fields.isEmpty() && found.size() == 1 ? List.of(withoutHeadings(found.get(0), cells)) : found;
    }

    /** A single cell beside the only CID is its name. A CID that only its name follows is as certain as a line of text. */
    private Finding withoutHeadings(Finding only, List<String> cells) {
        List<String> others = cells.stream()
                .filter(cell -> !cell.isBlank() && !cell.equals(only.reference().text()))
                .toList();
        if (others.size() == 1) {
            only.record().nameIfAbsent(PinCsv.unescape(others.get(0)));
        } else if (others.size() > 1) {
            items.note("rows with several cells beside the CID got no name; add a row of headings such as cid,name");
        }
        return only.as(cells.size() == 2 && others.equals(cells.subList(1, 2)) ? Role.LISTED : Role.UNLABELLED);
    }

    /** A column whose heading is missing or repeated has its number. */
    private List<String> field(int column) {
        String heading = column < fields.size() ? layout.headings().get(column) : "";
        return List.of(
                heading.isBlank() || layout.headings().indexOf(heading) < column
                        ? Integer.toString(column + 1)
                        : heading);
    }

    private ListRecord options(List<String> cells) {
        ListRecord record = new ListRecord(false);
        for (int column = 0; column < cells.size() && !fields.isEmpty(); column++) {
            if (cells.get(column).isEmpty()) {
                continue;
            }
            if (column < fields.size()) {
                record.put(layout.headings().get(column), fields.get(column), PinCsv.unescape(cells.get(column)));
            } else {
                record.refuse(
                        "the row has more cells than the " + fields.size() + " headings; put a value that contains "
                                + ContentReferences.quote(String.valueOf(layout.separator())) + " in double quotes");
            }
        }
        return record;
    }

    /** Whether a cell with line breaks contains what would be a row of its own. */
    private boolean swallowsRows(List<String> cells) {
        return cells.stream()
                .flatMap(cell -> cell.lines().skip(1))
                .map(inner -> CsvLayout.split(inner, layout.separator()))
                .anyMatch(inner -> inner.size() > 1 && CsvLayout.referenceColumn(inner) >= 0);
    }
}
