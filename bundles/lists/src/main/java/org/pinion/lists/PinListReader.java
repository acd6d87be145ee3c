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

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.charset.Charset;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.pinion.common.text.LineReader;
import org.pinion.common.text.TextFile;
import org.pinion.ipld.dag.path.ContentReferences;
import org.pinion.spi.ClusterException;
import org.pinion.spi.http.internal.PinParameters;

/**
 * Reads a list of CIDs in bounded memory, and tells its format from its first lines: plain text with CIDs, paths or URLs, the output
 * of IPFS commands, CSV, JSON lines or a JSON document. A bad line is an item too, and reading continues after it wherever the format
 * allows. Not thread-safe.
 */
public final class PinListReader {
    static final String REST_NOT_READ = "; the rest of the list was not read";
    static final String NOT_DECODED =
            "the line is not UTF-8, or not in the encoding that was named; save the list as UTF-8, or name its"
                    + " encoding, as in --charset windows-1252";
    private static final int MAX_PREAMBLE_LINES = 100;
    private static final Pattern JSON_ARRAY = Pattern.compile("\\[\\s*(?:[\\[{\"\\]].*)?", Pattern.DOTALL);

    private final BufferedReader text;
    private final LineReader ahead;
    private final ItemSelector items;
    private final JsonLists json;
    private int aheadChars;

    private PinListReader(Reader source, ItemSelector items) throws IOException {
        text = new BufferedReader(source);
        text.mark(2 * (LineReader.MAX_LINE_CHARS + LineReader.BUFFER_CHARS));
        ahead = new LineReader(text, LineReader.MAX_LINE_CHARS);
        this.items = items;
        json = new JsonLists(items);
    }

    /**
     * Reads a whole list, and passes each item to the listener as soon as it has arrived. What the listener throws ends the
     * reading and is thrown here.
     *
     * @param in stays the caller's to close
     * @param charset the encoding of a list without a byte-order mark
     * @param clock for the field {@code expire_in}
     * @throws IOException if the stream fails
     * @throws ClusterException {@code BAD_REQUEST}, before the first item, if the list is a binary file
     */
    public static ListReport read(
            InputStream in, Charset charset, ListSelection selection, InstantSource clock, Consumer<ListItem> listener)
            throws IOException {
        PinListReader reader =
                new PinListReader(TextFile.reader(in, charset), new ItemSelector(selection, clock, listener));
        reader.detectAndRead();
        reader.json.finish();
        return reader.items.finish();
    }

    static String tooLong(String what) {
        return what + " is longer than " + LineReader.MAX_LINE_CHARS + " characters";
    }

    private void detectAndRead() throws IOException {
        List<LineReader.Line> preamble = new ArrayList<>();
        LineReader.Line line = lookAhead();
        String declared = line == null ? "" : CsvLayout.declaredBy(line.text());
        String separators = declared.isEmpty() ? CsvLayout.SEPARATORS : declared;
        long skipped = 0;
        if (line != null && !declared.isEmpty()) {
            skipped = line.number();
            line = lookAhead();
        }
        for (; line != null && preamble.size() < MAX_PREAMBLE_LINES; line = lookAhead()) {
            String stripped = LineReader.strip(line.text());
            if (line.isBinary() && !hasReference(stripped, separators)) {
                throw PinParameters.bad(
                        "the list is a binary file, or UTF-16 without a byte-order mark; save the sheet as CSV,"
                                + " unpack the archive, or name the encoding, as in --charset UTF-16LE");
            }
            if (stripped.startsWith("{") || JSON_ARRAY.matcher(stripped).matches()) {
                readJson(line, stripped, preamble.stream().allMatch(before -> TextLines.isComment(before.text())));
                return;
            }
            if (line.isTooLong() || hasReference(stripped, separators)) {
                break;
            }
            preamble.add(line);
        }
        readTableOrLines(CsvLayout.of(preamble, line == null ? "" : line.text(), separators), preamble, skipped);
    }

    private static boolean hasReference(String stripped, String separators) {
        return !stripped.isEmpty()
                && !TextLines.isComment(stripped)
                && (TextLines.read(0, stripped, "").stream()
                                .anyMatch(found -> found.reference().path() != null)
                        || CsvLayout.isRow(stripped, separators));
    }

    /** The next line that is not blank; null at the end of the list or of the look-ahead. */
    private LineReader.@Nullable Line lookAhead() throws IOException {
        while (aheadChars < LineReader.MAX_LINE_CHARS) {
            LineReader.Line line = ahead.nextLine();
            if (line == null) {
                return null;
            }
            aheadChars += line.text().length() + "\r\n".length();
            if (line.isTooLong()
                    || line.isBinary()
                    || !LineReader.strip(line.text()).isEmpty()) {
                return line;
            }
        }
        return null;
    }

    /** Ends the look-ahead, and continues after some of its lines. */
    private void rewind(long skippedLines) throws IOException {
        text.reset();
        for (long i = 0; i < skippedLines; i++) {
            text.readLine();
        }
    }

    private void readJson(LineReader.Line first, String stripped, boolean beginsList) throws IOException {
        if (beginsList && (first.isTooLong() || continuesOnNextLine(stripped))) {
            rewind(first.number() - 1);
            json.readDocuments(text, first.number() - 1);
        } else {
            readLines(0, null);
        }
    }

    /** Distinguishes an indented document from JSON lines of which the first is damaged. */
    private boolean continuesOnNextLine(String first) throws IOException {
        if (JsonLists.fault(first) == null) {
            return false;
        }
        if (first.startsWith("[") || first.endsWith("[")) {
            return true;
        }
        LineReader.Line second = lookAhead();
        return second != null
                && "{,:".indexOf(first.charAt(first.length() - 1)) >= 0
                && JsonLists.fault(second.text()) != null;
    }

    private void readTableOrLines(@Nullable CsvLayout layout, List<LineReader.Line> preamble, long declarationLine)
            throws IOException {
        long skipped = Math.max(declarationLine, layout == null ? 0 : layout.headingLine());
        if (preamble.stream()
                .anyMatch(line -> line.number() < skipped && ContentReferences.resemblesCid(line.text()))) {
            items.note("the lines above the headings in line " + skipped + " are no rows of the table");
        }
        if (layout == null || layout.headings().size() == 1) {
            readLines(skipped, layout == null ? null : layout.headings().get(0));
        } else {
            rewind(skipped);
            new CsvRows(layout, items).read(text, skipped);
        }
    }

    /** Reads each line on its own. Below a heading, a quoted CID is a CSV cell and not a JSON string. */
    private void readLines(long skipped, @Nullable String heading) throws IOException {
        rewind(skipped);
        LineReader lines = new LineReader(text, LineReader.MAX_LINE_CHARS);
        for (LineReader.Line line = lines.nextLine(); line != null; line = lines.nextLine()) {
            long number = skipped + line.number();
            String stripped = LineReader.strip(line.text());
            if (line.isTooLong()) {
                items.invalid(number, tooLong("line"));
            } else if (stripped.startsWith("{")
                    || stripped.startsWith("[")
                    || (heading == null && stripped.startsWith("\""))) {
                json.readLine(number, stripped);
            } else if (!stripped.isEmpty() && !stripped.equals("\"\"") && !TextLines.isComment(stripped)) {
                TextLines.read(number, stripped, heading == null ? "1" : heading)
                        .forEach(items::accept);
            }
        }
    }
}
