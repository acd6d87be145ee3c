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
import java.io.Reader;
import java.nio.CharBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The characters of a text, line by line or as a stream. LF, CRLF and CR end a line. A read blocks only if it
 * has nothing to return, so that a client can wait for the result of a line before it sends the next. Not thread-safe.
 */
public final class LineReader extends Reader {
    /** The default limit of a line. */
    public static final int MAX_LINE_CHARS = 64 << 10;

    private static final int READ_CHARS = 16 << 10;
    private static final Pattern TERMINAL_COLOURS = Pattern.compile("\\e\\[[0-9;]*m");

    /**
     * A line without its end and without a byte-order mark, which concatenated files also have in the middle.
     *
     * @param isTooLong whether the text is only its beginning
     */
    public record Line(long number, String text, boolean isTooLong) {}

    private final TextDecoder decoder;
    private final int maxLineChars;
    private char[] buffer = new char[2 * READ_CHARS];
    private int position;
    private int end;
    private long lineCount;
    private boolean afterCarriageReturn;
    private boolean insideLongLine;
    private boolean isRemembering;

    /** Reads in bounded memory. A line with more characters than the limit is {@link Line#isTooLong}. */
    public LineReader(TextDecoder decoder, int maxLineChars) {
        this.decoder = decoder;
        this.maxLineChars = maxLineChars;
    }

    /** A reader that keeps everything that is read in memory until {@link #rewind}; the caller bounds it. */
    public static LineReader withLookAhead(TextDecoder decoder) {
        LineReader reader = new LineReader(decoder, MAX_LINE_CHARS);
        reader.isRemembering = true;
        return reader;
    }

    /** Ends the look-ahead of {@link #withLookAhead}, and continues after this number of lines. Call it at most once. */
    public void rewind(long skippedLines) throws IOException {
        position = 0;
        lineCount = 0;
        afterCarriageReturn = false;
        insideLongLine = false;
        isRemembering = false;
        for (long i = 0; i < skippedLines; i++) {
            nextLine();
        }
    }

    /** The characters of the look-ahead so far. */
    public int lookAheadChars() {
        return position;
    }

    /** The number of lines that {@link #nextLine} has returned or {@link #rewind} has skipped. */
    public long lineCount() {
        return lineCount;
    }

    /** The next line, or null at the end. */
    public @Nullable Line nextLine() throws IOException {
        while (insideLongLine && available(1)) {
            char c = buffer[position++];
            afterCarriageReturn = c == '\r';
            insideLongLine = c != '\r' && c != '\n';
        }
        if (!skipLineFeedAndMark()) {
            return null;
        }
        int length = 0;
        while (length <= maxLineChars && available(length + 1)) {
            char c = buffer[position + length];
            if (c == '\n' || c == '\r') {
                afterCarriageReturn = c == '\r';
                return take(length, 1);
            }
            length++;
        }
        insideLongLine = length > maxLineChars;
        return take(length, 0);
    }

    private Line take(int length, int terminator) {
        Line line = new Line(++lineCount, new String(buffer, position, length), insideLongLine);
        position += length + terminator;
        return line;
    }

    /** Moves to the first character of a line; false at the end. */
    private boolean skipLineFeedAndMark() throws IOException {
        if (afterCarriageReturn && available(1) && buffer[position] == '\n') {
            position++;
        }
        afterCarriageReturn = false;
        if (available(1) && buffer[position] == '\ufeff') {
            position++;
        }
        return available(1);
    }

    private boolean available(int count) throws IOException {
        while (end - position < count) {
            if (!isRemembering) {
                System.arraycopy(buffer, position, buffer, 0, end - position);
                end -= position;
                position = 0;
            }
            if (buffer.length - end < READ_CHARS) {
                buffer = Arrays.copyOf(buffer, 2 * buffer.length);
            }
            CharBuffer free = CharBuffer.wrap(buffer, end, READ_CHARS);
            if (!decoder.decode(free)) {
                return false;
            }
            end = free.position();
        }
        return true;
    }

    @Override
    public int read(char[] target, int offset, int length) throws IOException {
        if (!skipLineFeedAndMark()) {
            return -1;
        }
        int count = Math.min(length, end - position);
        System.arraycopy(buffer, position, target, offset, count);
        position += count;
        return count;
    }

    /** The stream stays the caller's to close. */
    @Override
    public void close() {}

    /** A text without terminal colours and the blanks around it, including non-breaking ones, NUL padding and the end-of-file character of DOS. */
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
        int from = 0;
        while (from < text.length()) {
            int to = endOfWord(text, from);
            if (to > from) {
                words.add(text.substring(from, to));
            }
            from = to + 1;
        }
        return words;
    }

    /** The index of the first blank of a text, or its length if it has none. */
    public static int endOfWord(String text) {
        return endOfWord(text, 0);
    }

    private static int endOfWord(String text, int from) {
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
