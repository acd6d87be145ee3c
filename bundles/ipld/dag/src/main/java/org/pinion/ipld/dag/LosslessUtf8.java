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
package org.pinion.ipld.dag;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;

/** UTF-8 that preserves invalid bytes as unpaired surrogates, as {@link DataModel} describes. */
final class LosslessUtf8 {
    private static final int ESCAPE = 0xdc00;
    private static final char REPLACEMENT = 0xfffd;

    private LosslessUtf8() {}

    static String decode(byte[] bytes) {
        return decode(bytes, 0, bytes.length);
    }

    static String decode(byte[] bytes, int from, int to) {
        String text = new String(bytes, from, to - from, StandardCharsets.UTF_8);
        if (text.indexOf(REPLACEMENT) < 0) {
            return text;
        }
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer in = ByteBuffer.wrap(bytes, from, to - from);
        CharBuffer out = CharBuffer.allocate(to - from);
        while (decoder.decode(in, out, true).isError()) {
            out.put((char) (ESCAPE | (in.get() & 0xff)));
        }
        return out.flip().toString();
    }

    static byte[] encode(String text) {
        ByteArrayOutputStream out = null;
        int start = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if ((c & 0xff80) == (ESCAPE | 0x80) && isUnpaired(text, i)) {
                out = out == null ? new ByteArrayOutputStream() : out;
                out.writeBytes(text.substring(start, i).getBytes(StandardCharsets.UTF_8));
                out.write(c & 0xff);
                start = i + 1;
            }
        }
        byte[] rest = text.substring(start).getBytes(StandardCharsets.UTF_8);
        if (out == null) {
            return rest;
        }
        out.writeBytes(rest);
        return out.toByteArray();
    }

    /** Whether the character at an index is a surrogate without its other half. */
    static boolean isUnpaired(CharSequence text, int index) {
        char c = text.charAt(index);
        if (Character.isHighSurrogate(c)) {
            return index + 1 == text.length() || !Character.isLowSurrogate(text.charAt(index + 1));
        }
        return Character.isLowSurrogate(c) && (index == 0 || !Character.isHighSurrogate(text.charAt(index - 1)));
    }

    /** Replaces each unpaired surrogate by U+FFFD. */
    static String replaceUnpaired(StringBuilder text) {
        for (int i = 0; i < text.length(); i++) {
            if (isUnpaired(text, i)) {
                text.setCharAt(i, REPLACEMENT);
            }
        }
        return text.toString();
    }
}
