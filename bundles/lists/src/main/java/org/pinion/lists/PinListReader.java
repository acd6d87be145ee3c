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

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.pinion.common.text.LineReader;
import org.pinion.common.text.TextDecoder;
import org.pinion.ipld.dag.path.ContentReferences;
import org.pinion.spi.ClusterException;
import org.pinion.spi.http.internal.PinParameters;

/**
 * Reads a list of CIDs in bounded memory, and detects its encoding and format from its first lines: plain text with CIDs, paths
 * or URLs, the output of IPFS commands, CSV, JSON lines or a JSON document. A bad line is an item too, and reading continues
 * after it wherever the format allows. Not thread-safe.
 */
public final class PinListReader {
    static final String REST_NOT_READ = "; the rest of the list was not read";

    private static final int MAX_PREAMBLE_LINES = 100;
    private static final Pattern JSON_ARRAY = Pattern.compile("\\[\\s*(?:[\\[{\"\\]].*)?", Pattern.DOTALL);

    private final LineReader text;
    private final ItemSelector items;
    private final JsonLists json;

    private PinListReader(LineReader text, ItemSelector items) {
        this.text = text;
        this.items = items;
        this.json = new JsonLists(items);
    }

    /**
     * Reads a whole list, and passes each item to the listener as soon as it has arrived. What the listener throws ends the
     * reading and is thrown here.
     *
     * @param in stays the caller's to close
     * @param charset the encoding of a list without a byte-order mark; null to detect it
     * @param clock for the field {@code expire_in}
     * @throws IOException if the stream fails
     * @throws ClusterException {@code BAD_REQUEST}, before the first item, if the list is a binary file
     */
    public static ListReport read(
            InputStream in,
            @Nullable Charset charset,
            ListSelection selection,
            InstantSource clock,
            Consumer<ListItem> listener)
            throws IOException {
        TextDecoder decoder = new TextDecoder(in, charset);
        String binary = decoder.binaryFormat();
        if (binary != null) {
            throw PinParameters.bad("the list is " + binary);
        }
        PinListReader reader =
                new PinListReader(LineReader.withLookAhead(decoder), new ItemSelector(selection, clock, listener));
        reader.detectAndRead();
        reader.json.finish();
        if (decoder.hasFallenBack()) {
            reader.items.note(
                    "the list is not UTF-8 and was read as Windows-1252; if names look wrong, give its charset");
        }
        return reader.items.finish();
    }

    static String tooLong(String what) {
        return what + " is longer than " + LineReader.MAX_LINE_CHARS + " characters";
    }

    private void detectAndRead() throws IOException {
        List<LineReader.Line> preamble = new ArrayList<>();
        for (LineReader.Line line = lookAhead(); line != null; line = lookAhead()) {
            String stripped = LineReader.strip(line.text());
            if (stripped.startsWith("{") || JSON_ARRAY.matcher(stripped).matches()) {
                readJson(line, stripped, preamble.stream().allMatch(before -> TextLines.isComment(before.text())));
                return;
            }
            if (line.isTooLong()) {
                break;
            }
            if (TextLines.beginsWithReference(stripped)
                    || TextLines.isCommandOutput(stripped)
                    || CsvLayout.hasReference(preamble, line.text())) {
                readTableOrLines(preamble, line.text());
                return;
            }
            preamble.add(line);
            if (preamble.size() == MAX_PREAMBLE_LINES) {
                break;
            }
        }
        readTableOrLines(preamble, "");
    }

    /** The next line that is not blank; null at the end of the list or of the look-ahead. */
    private LineReader.@Nullable Line lookAhead() throws IOException {
        while (text.lookAheadChars() < 2 * LineReader.MAX_LINE_CHARS) {
            LineReader.Line line = text.nextLine();
            if (line == null
                    || line.isTooLong()
                    || !LineReader.strip(line.text()).isEmpty()) {
                return line;
            }
        }
        return null;
    }

    private void readJson(LineReader.Line first, String stripped, boolean beginsList) throws IOException {
        if (beginsList && (first.isTooLong() || continuesOnNextLine(stripped))) {
            text.rewind(first.number() - 1);
            json.readDocuments(text);
        } else {
            text.rewind(0);
            readLines(null);
        }
    }

    /** Distinguishes an indented document from JSON lines of which the first is damaged. */
    private boolean continuesOnNextLine(String first) throws IOException {
        if (JsonLists.parseOrNull(first) != null) {
            return false;
        }
        if (first.startsWith("[") || first.endsWith("[")) {
            return true;
        }
        LineReader.Line second = lookAhead();
        return second != null
                && "{,:".indexOf(first.charAt(first.length() - 1)) >= 0
                && JsonLists.parseOrNull(second.text()) == null;
    }

    private void readTableOrLines(List<LineReader.Line> preamble, String firstRow) throws IOException {
        CsvLayout layout = CsvLayout.of(preamble, firstRow);
        long headingLine = layout == null ? 0 : layout.headingLine();
        long lastSkipped = headingLine;
        for (LineReader.Line line : preamble) {
            if (line.number() <= headingLine
                    && ContentReferences.resemblesCid(line.text())
                    && !TextLines.isComment(line.text())) {
                for (ListedReference reference : ListedReference.findAll(line.text())) {
                    items.accept(new Finding(
                            line.number(), List.of("title"), reference, new ListRecord(), Finding.Role.EXTRA));
                }
                if (line.number() < headingLine) {
                    items.note("the lines above the headings in line " + headingLine + " are no rows of the table");
                }
            } else if (CsvLayout.isDeclaration(line.text()) && line.equals(preamble.get(0))) {
                lastSkipped = Math.max(lastSkipped, line.number());
            }
        }
        text.rewind(lastSkipped);
        if (layout == null || layout.headings().size() == 1) {
            readLines(layout == null ? null : layout.headings().get(0));
        } else {
            new CsvRows(layout, items).read(text);
        }
    }

    /** Reads each line on its own. Below a heading, a quoted CID is a CSV cell and not a JSON string. */
    private void readLines(@Nullable String heading) throws IOException {
        for (LineReader.Line line = text.nextLine(); line != null; line = text.nextLine()) {
            String stripped = LineReader.strip(line.text());
            if (line.isTooLong()) {
                items.invalid(line.number(), tooLong("line"));
            } else if (stripped.startsWith("{")
                    || stripped.startsWith("[")
                    || (heading == null && stripped.startsWith("\""))) {
                json.readLine(line.number(), stripped);
            } else if (!stripped.isEmpty() && !stripped.equals("\"\"") && !TextLines.isComment(stripped)) {
                TextLines.read(line.number(), stripped, heading == null ? "1" : heading)
                        .forEach(items::accept);
            }
        }
    }
}
