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

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;

/** Decodes text as editors save it: UTF-8 or UTF-16 with a byte-order mark, and UTF-8 without one. */
public final class TextFile {
    /** The reason for refusing a text that {@link #isMalformed}, as the rest of a sentence about it. */
    public static final String NOT_UTF_8 = "is not UTF-8: the file is damaged or in another encoding; save it as UTF-8";

    /** A noncharacter stands for invalid bytes, because an exception of the decoder would name no line and end the reading. */
    private static final String MALFORMED = "\uffff";

    private TextFile() {}

    /**
     * The characters of a stream, without its byte-order mark. The caller checks what it uses with {@link #isMalformed}.
     *
     * @param unmarked the encoding of a stream without a byte-order mark
     */
    public static Reader reader(InputStream in, Charset unmarked) throws IOException {
        BOMInputStream bytes = BOMInputStream.builder()
                .setInputStream(in)
                .setByteOrderMarks(ByteOrderMark.UTF_8, ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE)
                .get();
        Charset charset = bytes.hasBOM() ? Charset.forName(bytes.getBOMCharsetName()) : unmarked;
        return new InputStreamReader(
                bytes,
                charset.newDecoder()
                        .onMalformedInput(CodingErrorAction.REPLACE)
                        .onUnmappableCharacter(CodingErrorAction.REPLACE)
                        .replaceWith(MALFORMED));
    }

    /** Whether a part of a decoded text had bytes that are invalid in its encoding. */
    public static boolean isMalformed(String text) {
        return text.contains(MALFORMED);
    }

    /**
     * Reads a whole file.
     *
     * @throws IOException if it cannot be read, or is in another encoding; the message says what to do then
     */
    public static String read(Path file) throws IOException {
        try {
            return decode(Files.readAllBytes(file));
        } catch (NoSuchFileException e) {
            throw e;
        } catch (AccessDeniedException e) {
            throw new IOException("open " + file + ": permission denied", e);
        } catch (IOException e) {
            throw new IOException("read " + file + ": " + e.getMessage(), e);
        } catch (IllegalArgumentException e) {
            throw new IOException(file + ": " + e.getMessage(), e);
        }
    }

    /**
     * Decodes a whole text.
     *
     * @throws IllegalArgumentException if it is in another encoding, with the line and what to do
     */
    public static String decode(byte[] bytes) {
        String text = decodeLeniently(bytes);
        // UTF-16 without a byte-order mark is valid UTF-8 with a zero beside each letter.
        int fault = text.replace("\0", MALFORMED).indexOf(MALFORMED);
        if (fault >= 0) {
            throw new IllegalArgumentException(
                    "line " + text.substring(0, fault + 1).lines().count() + " " + NOT_UTF_8);
        }
        return text;
    }

    /** Decodes a whole text of which only the ASCII parts matter. */
    public static String decodeLeniently(byte[] bytes) {
        try (Reader in = reader(new ByteArrayInputStream(bytes), StandardCharsets.UTF_8)) {
            StringWriter text = new StringWriter();
            in.transferTo(text);
            return text.toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
