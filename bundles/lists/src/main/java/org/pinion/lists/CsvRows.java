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
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.pinion.common.text.LineReader;
import org.pinion.ipld.dag.path.ContentReferences;
import org.pinion.lists.Finding.Role;

/** Reads the rows of a CSV list whose layout is known. Not thread-safe. */
final class CsvRows {
    private static final int MAX_COLUMNS = 1024;
    private static final int MAX_LISTED_COLUMNS = 10;

    /** After so many rows, or characters, without a CID in another column, the first one counts as the only one. */
    private static final int MAX_HELD_ROWS = 10_000;

    private static final int MAX_HELD_CHARS = 2 << 20;

    /** Quoted cells keep their blanks, so that an exported name is read back exactly. */
    private static final FieldModifier STRIP_UNQUOTED = new FieldModifier() {
        @Override
        public String modify(long line, int column, boolean quoted, String cell) {
            return quoted ? cell : LineReader.strip(cell);
        }
    };

    private final CsvLayout layout;
    private final ItemSelector items;
    private final List<ListField.@Nullable Heading> fields = new ArrayList<>();
    /** The columns that have no meaning, and have had no reference so far. */
    private final BitSet ignored = new BitSet();
    /** Whether a heading says which column has the CIDs. */
    private final boolean hasCidHeading;
    /** Whether a row has had other content in a second column. */
    private boolean hasRivalColumn;

    /** The rows that wait until it is known which columns have CIDs. */
    private final List<Runnable> held = new ArrayList<>();

    private long heldChars;
    private boolean isHolding;

    CsvRows(CsvLayout layout, ItemSelector items) {
        this.layout = layout;
        this.items = items;
        for (String text : layout.headings()) {
            ListField.Heading heading = ListField.of(text);
            boolean isOwn = fields.size() == layout.cidColumn();
            boolean isOther = heading == null || heading.field() == ListField.CID;
            ignored.set(fields.size(), isOther && !isOwn && !text.isBlank());
            fields.add(isOther || isOwn ? null : heading);
        }
        hasCidHeading =
                !fields.isEmpty() && ListField.CID.isNamedBy(layout.headings().get(layout.cidColumn()));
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

    /** Reads the rest of the text. */
    void read(LineReader text) throws IOException {
        isHolding = !hasCidHeading && items.needsCertainColumn();
        long offset = text.lineCount();
        long nextLine = offset + 1;
        try (CsvReader<CsvRecord> rows = parser(layout.separator(), layout.isPadded())
                .skipEmptyLines(false)
                .build(handler(), text)) {
            for (CsvRecord row : rows) {
                long line = offset + row.getStartingLineNumber();
                List<String> cells = row.getFields();
                nextLine = line + 1 + lineBreaks(cells);
                if (!isFiller(cells)) {
                    rowInTurn(line, nextLine - 1, cells);
                }
            }
            release();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (CsvParseException e) {
            // FastCSV also wraps what the input stream throws.
            if (e.getCause() instanceof RuntimeException cause && !(cause instanceof CsvParseException)) {
                throw cause;
            }
            release();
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

    private static long lineBreaks(List<String> cells) {
        long count = 0;
        for (String cell : cells) {
            if (cell.indexOf('\n') >= 0 || cell.indexOf('\r') >= 0) {
                count += (cell + ".").lines().count() - 1;
            }
        }
        return count;
    }

    /** Empty rows, comments, and the headings of a second file that was appended. */
    private boolean isFiller(List<String> cells) {
        return cells.stream().allMatch(String::isBlank)
                || (TextLines.isComment(cells.get(0))
                        && !CsvLayout.isReference(cells, layout.cidColumn())
                        && cells.size() <= Math.max(1, layout.cidColumn()))
                || (cells.size() == fields.size()
                        && (!cells.get(layout.cidColumn()).isEmpty() || cells.equals(layout.headings()))
                        && cells.get(layout.cidColumn())
                                .replace("\ufeff", "")
                                .equals(layout.headings().get(layout.cidColumn())));
    }

    private void rowInTurn(long line, long lastLine, List<String> cells) {
        if (!isHolding) {
            row(line, lastLine, cells);
            return;
        }
        held.add(() -> row(line, lastLine, cells));
        heldChars += cells.stream().mapToInt(cell -> cell.length() + 1).sum();
        // Looking for the findings notices a rival column.
        findings(line, cells, fields.isEmpty() ? withoutHeadings(cells) : options(cells));
        if (hasRivalColumn || held.size() >= MAX_HELD_ROWS || heldChars > MAX_HELD_CHARS) {
            release();
        }
    }

    private void release() {
        isHolding = false;
        held.forEach(Runnable::run);
        held.clear();
    }

    private void row(long line, long lastLine, List<String> cells) {
        if (lastLine > line && swallowsRows(cells)) {
            items.invalid(
                    line,
                    "a quotation mark is not closed, so the rows from here to line " + lastLine + " were not read");
        } else if (cells.stream().mapToInt(String::length).sum() > LineReader.MAX_LINE_CHARS) {
            items.invalid(line, PinListReader.tooLong("row"));
        } else {
            findings(line, cells, fields.isEmpty() ? withoutHeadings(cells) : options(cells))
                    .forEach(items::accept);
        }
    }

    private List<Finding> findings(long line, List<String> cells, ListRecord record) {
        int cidColumn = layout.cidColumn();
        String cell = cidColumn < cells.size() ? cells.get(cidColumn) : "";
        ListedReference own = cell.isBlank()
                ? new ListedReference(cell, null, "the row has no CID in column " + (cidColumn + 1))
                : ListedReference.of(cell);
        List<Finding> found = new ArrayList<>();
        for (int column = 0; column < cells.size(); column++) {
            if (column == cidColumn) {
                continue;
            }
            for (ListedReference other : items.references(field(column), cells.get(column))) {
                ignored.clear(column);
                found.add(new Finding(line, field(column), other, record, Role.EXTRA)
                        .beside(own, column < fields.size() ? fields.get(column) : null, record.describesPin()));
            }
        }
        boolean hasExtras = found.stream().anyMatch(other -> other.role() == Role.EXTRA);
        hasRivalColumn |= hasExtras;
        List<ListedReference> inCell =
                own.path() == null || cell.contains("/") ? ListedReference.findAll(cell) : List.of();
        if (inCell.size() > 1 || (own.path() == null && !inCell.isEmpty())) {
            inCell.forEach(one -> found.add(new Finding(line, field(cidColumn), one, record, Role.EXTRA)));
        } else if (!cell.isBlank() || !hasExtras) {
            Role role = hasCidHeading || !hasRivalColumn ? Role.LISTED : Role.GUESSED;
            found.add(
                    0,
                    new Finding(
                            line, field(cidColumn), own, record, hasExtras && fields.isEmpty() ? Role.EXTRA : role));
        }
        return found;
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
        ListRecord record = new ListRecord();
        for (int column = 0; column < cells.size(); column++) {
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

    /** Only a single other cell, apart from a status, is taken for the name. */
    private ListRecord withoutHeadings(List<String> cells) {
        List<String> others = IntStream.range(0, cells.size())
                .filter(column -> column != layout.cidColumn())
                .mapToObj(cells::get)
                .filter(cell -> cells.size() < 3
                        || !TextLines.REMOTE_STATUS.matcher(cell).matches())
                .filter(cell -> !cell.isBlank() && !ListedReference.isWhole(ListedReference.findAll(cell), cell))
                .toList();
        ListRecord record = new ListRecord();
        if (others.size() == 1) {
            record.nameIfAbsent(PinCsv.unescape(others.get(0)));
        } else if (others.size() > 1) {
            items.note("rows with several cells beside the CID got no name; add a row of headings such as cid,name");
        }
        return record;
    }

    /** Whether a cell with line breaks contains what would be a row of its own. */
    private boolean swallowsRows(List<String> cells) {
        return cells.stream()
                .flatMap(cell -> cell.lines().skip(1))
                .map(inner -> CsvLayout.split(inner, layout.separator()))
                .anyMatch(inner -> CsvLayout.isReference(inner, layout.cidColumn()));
    }
}
