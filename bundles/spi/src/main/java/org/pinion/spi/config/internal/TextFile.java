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
package org.pinion.spi.config.internal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Text as editors save it: UTF-8 or UTF-16, with a byte-order mark or without. */
public final class TextFile {
    private static final int MARK = 0xfeff;

    private TextFile() {}

    /**
     * Reads a whole file, without its byte-order mark.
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
     * Decodes a whole text, without its byte-order mark.
     *
     * @throws IllegalArgumentException if it is in another encoding, with the place and what to do
     */
    public static String decode(byte[] bytes) {
        Charset charset = charset(bytes);
        CharsetDecoder decoder = charset.newDecoder();
        ByteBuffer in = ByteBuffer.wrap(bytes);
        CharBuffer out = CharBuffer.allocate((int) Math.ceil(bytes.length * (double) decoder.maxCharsPerByte()));
        CoderResult result = decoder.decode(in, out, true);
        out.flip();
        if (result.isError()) {
            long line = out.chars().filter(c -> c == '\n').count() + 1;
            throw new IllegalArgumentException("line " + line + " is not " + charset.name()
                    + ": the file is damaged or in an older encoding; save it as UTF-8");
        }
        boolean marked = out.hasRemaining() && out.charAt(0) == MARK;
        return out.subSequence(marked ? 1 : 0, out.remaining()).toString();
    }

    /** What a text begins with is ASCII in all of our files, so that its zeros tell UTF-16 without a mark. */
    private static Charset charset(byte[] bytes) {
        if (bytes.length < 2) {
            return StandardCharsets.UTF_8;
        }
        int start = (bytes[0] & 0xff) << 8 | bytes[1] & 0xff;
        if (start == 0xfffe || (start & 0xff) == 0 && start != 0) {
            return StandardCharsets.UTF_16LE;
        }
        return start == MARK || start >> 8 == 0 && start != 0 ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_8;
    }
}
