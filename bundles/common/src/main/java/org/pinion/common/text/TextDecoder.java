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
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the bytes of a text. A byte-order mark or the zero bytes of the first character select UTF-16 or UTF-32. Everything
 * else is UTF-8, in which each invalid byte is read as Windows-1252, so no look-ahead is needed. Not thread-safe.
 */
public final class TextDecoder {
    private static final int BUFFER_BYTES = 16 << 10;
    private static final int MARK_BYTES = 4;
    private static final int SAMPLE_CHARS = 1024;
    private static final Charset WINDOWS = Charset.forName("windows-1252");

    private final InputStream in;
    private final ByteBuffer bytes = ByteBuffer.allocate(BUFFER_BYTES).flip();
    private final CharsetDecoder decoder;
    private final @Nullable String binaryFormat;
    private boolean ended;
    private boolean hasFallenBack;

    /**
     * Reads the first bytes. The stream stays the caller's to close.
     *
     * @param charset the encoding of a text without a byte-order mark; null to detect it
     */
    public TextDecoder(InputStream in, @Nullable Charset charset) throws IOException {
        this.in = in;
        while (bytes.remaining() < MARK_BYTES && !ended) {
            readBytes();
        }
        Charset detected = detect();
        Charset chosen = detected != null ? detected : charset != null ? charset : StandardCharsets.UTF_8;
        boolean fallsBack = detected == null && charset == null;
        decoder = chosen.newDecoder();
        if (!fallsBack) {
            decoder.onMalformedInput(CodingErrorAction.REPLACE).onUnmappableCharacter(CodingErrorAction.REPLACE);
        }
        binaryFormat = detectBinary(chosen);
    }

    /** Null if the first bytes are text. Otherwise the format and the remedy, as the rest of the sentence "the file is". */
    public @Nullable String binaryFormat() {
        return binaryFormat;
    }

    /** Whether a byte was read as Windows-1252. */
    public boolean hasFallenBack() {
        return hasFallenBack;
    }

    /** Decodes at least one character into a buffer with room for two, and blocks only for that; false at the end. */
    boolean decode(CharBuffer out) throws IOException {
        int start = out.position();
        while (true) {
            CoderResult result = decoder.decode(bytes, out, ended);
            if (result.isError() && out.hasRemaining()) {
                hasFallenBack = true;
                out.put(new String(new byte[] {bytes.get()}, WINDOWS));
            } else if (out.position() > start || ended) {
                return out.position() > start;
            } else {
                readBytes();
            }
        }
    }

    private void readBytes() throws IOException {
        bytes.compact();
        int count = in.read(bytes.array(), bytes.position(), bytes.remaining());
        ended = count < 0;
        bytes.position(bytes.position() + Math.max(0, count)).flip();
    }

    private @Nullable Charset detect() {
        if (startsWith(0xef, 0xbb, 0xbf)) {
            return StandardCharsets.UTF_8;
        }
        if (startsWith(0xff, 0xfe, 0, 0)) {
            return Charset.forName("UTF-32LE");
        }
        if (startsWith(0, 0, 0xfe, 0xff)) {
            return Charset.forName("UTF-32BE");
        }
        if (startsWith(0xff, 0xfe) || hasZerosAt(1)) {
            return StandardCharsets.UTF_16LE;
        }
        return startsWith(0xfe, 0xff) || hasZerosAt(0) ? StandardCharsets.UTF_16BE : null;
    }

    private boolean hasZerosAt(int offset) {
        return bytes.limit() >= MARK_BYTES && bytes.get(offset) == 0 && bytes.get(offset + 2) == 0;
    }

    private boolean startsWith(int... prefix) {
        for (int i = 0; i < prefix.length; i++) {
            if (i >= bytes.limit() || (bytes.get(i) & 0xff) != prefix[i]) {
                return false;
            }
        }
        return true;
    }

    private @Nullable String detectBinary(Charset charset) {
        if (startsWith('P', 'K', 3, 4) || startsWith(0xd0, 0xcf, 0x11, 0xe0)) {
            return "a workbook or a ZIP archive; save the sheet as CSV, or unpack the archive";
        }
        if (startsWith(0x1f, 0x8b)) {
            return "compressed with gzip; decompress it first";
        }
        long controls = charset.decode(bytes.duplicate())
                .chars()
                .limit(SAMPLE_CHARS)
                .filter(c -> c < '\t' || (c > '\r' && c < 0x1a))
                .count();
        // One damaged line is reported as a line. Random bytes have 8% of these characters.
        if (startsWith('%', 'P', 'D', 'F') || controls > 2 + Math.min(bytes.limit(), SAMPLE_CHARS) / 64) {
            return "a binary file; save it as text";
        }
        return null;
    }
}
