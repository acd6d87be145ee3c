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
package org.pinion.common.text;

import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads lines of a bounded length, which {@link java.io.BufferedReader} cannot. LF, CRLF and CR end a line. A read blocks only if it
 * has no line to return, so that a client can wait for the result of a line before it sends the next. Not thread-safe.
 */
public final class LineReader {
    /** The usual limit of a line. */
    public static final int MAX_LINE_CHARS = 64 << 10;
    /** How many characters this reader may have taken from its source beyond the last line. */
    public static final int BUFFER_CHARS = 8 << 10;

    private static final Pattern TERMINAL_COLOURS = Pattern.compile("\\e\\[[0-9;]*m");

    /**
     * A line without its end.
     *
     * @param isTooLong whether the text is only its beginning
     */
    public record Line(long number, String text, boolean isTooLong) {
        /** Whether it has several control characters that no text has. A single one may be damage to a text. */
        public boolean isBinary() {
            return text.chars().filter(c -> c < '\t' || (c > '\r' && c < 0x1a)).count() > 1;
        }
    }

    private final Reader source;
    private final int maxLineChars;
    private final char[] buffer = new char[BUFFER_CHARS];
    private int position;
    private int end;
    private long lineCount;
    private boolean afterCarriageReturn;
    private boolean insideLongLine;

    /** Reads characters. A line with more of them than the limit is {@link Line#isTooLong}. The source stays the caller's to close. */
    public LineReader(Reader source, int maxLineChars) {
        this.source = source;
        this.maxLineChars = maxLineChars;
    }

    /** Reads bytes, which {@link TextFile#reader} decodes. */
    public LineReader(InputStream in, int maxLineChars) throws IOException {
        this(TextFile.reader(in, StandardCharsets.UTF_8), maxLineChars);
    }

    /** The next line, or null at the end. A line that is too long is returned at once, and its rest is skipped by the next call. */
    public @Nullable Line nextLine() throws IOException {
        while (insideLongLine) {
            readLine();
        }
        String text = readLine();
        return text == null ? null : new Line(++lineCount, text, insideLongLine);
    }

    private @Nullable String readLine() throws IOException {
        if (afterCarriageReturn && fill() && buffer[position] == '\n') {
            position++;
        }
        afterCarriageReturn = false;
        insideLongLine = false;
        StringBuilder text = new StringBuilder();
        while (!insideLongLine && fill()) {
            int start = position;
            int limit = Math.min(end, start + maxLineChars + 1 - text.length());
            while (position < limit && buffer[position] != '\n' && buffer[position] != '\r') {
                position++;
            }
            text.append(buffer, start, position - start);
            if (position < limit) {
                afterCarriageReturn = buffer[position++] == '\r';
                return text.toString();
            }
            insideLongLine = text.length() > maxLineChars;
        }
        return text.isEmpty() ? null : text.toString();
    }

    /** Makes a character available; false at the end. */
    private boolean fill() throws IOException {
        if (position == end) {
            end = Math.max(0, source.read(buffer));
            position = 0;
        }
        return position < end;
    }

    /** A text without terminal colours and the blanks around it, including non-breaking ones, the byte-order marks of joined files, NUL padding and the end-of-file character of DOS. */
    public static String strip(String written) {
        String text = written.indexOf('\u001b') < 0
                ? written
                : TERMINAL_COLOURS.matcher(written).replaceAll("");
        int from = 0;
        int to = text.length();
        while (from < to && isBlank(text.charAt(from))) {
            from++;
        }
        while (to > from && isBlank(text.charAt(to - 1))) {
            to--;
        }
        return text.substring(from, to);
    }

    /** Splits a text at its blanks. No word is empty. */
    public static List<String> words(String text) {
        List<String> words = new ArrayList<>();
        for (int from = 0; from < text.length(); ) {
            int to = endOfWord(text, from);
            if (to > from) {
                words.add(text.substring(from, to));
            }
            from = to + 1;
        }
        return words;
    }

    /** The index of the first blank of a text from an index on, or its length if there is none. */
    public static int endOfWord(String text, int from) {
        int end = from;
        while (end < text.length() && !isBlank(text.charAt(end))) {
            end++;
        }
        return end;
    }

    private static boolean isBlank(char c) {
        return (c >= '\t' && c <= '\r')
                || c == 0
                || c == 0x1a
                || c == '\u200b'
                || c == '\ufeff'
                || Character.isSpaceChar(c);
    }
}
