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
package org.pinion.api.common;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.io.JsonEOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Guesses the media type of a file from its first bytes. It has the patterns of the WHATWG standard and some that Kubo adds.
 * Unlike the standard, it never applies the signature of a binary format to text, because words such as "BMW" begin with
 * one. Pure.
 *
 * @spec https://mimesniff.spec.whatwg.org/ "Identifying a resource with an unknown MIME type"
 */
public final class ContentSniffer {
    /** How much of a file is examined; the same as in Kubo. */
    public static final int HEAD_BYTES = 3072;

    private static final JsonFactory JSON = JsonFactory.builder()
            .streamReadConstraints(
                    StreamReadConstraints.builder().maxNestingDepth(256).build())
            .build();

    /** A pattern over the bytes as ISO 8859-1 characters, anchored at the start of the file. */
    private record Signature(Pattern pattern, String type) {
        Signature(String pattern, String type) {
            this(Pattern.compile(pattern, Pattern.DOTALL), type);
        }
    }

    private static final String BOM = "(?:\\xef\\xbb\\xbf)?";
    private static final String BLANKS = BOM + "[\\t\\n\\f\\r ]*+";

    private static final List<Signature> TEXT_FORMATS = List.of(
            new Signature(BLANKS + "(?:<(?:\\?xml|!--|!DOCTYPE svg).*)?<svg[\\s>/]", "image/svg+xml"),
            new Signature(
                    BLANKS + "<(?i:!doctype html|html|head|script|iframe|h1|div|font|table|a|style|title|b|body|br|p"
                            + "|!--)[\\s>]",
                    MediaTypes.HTML),
            new Signature(BLANKS + "<\\?xml", "text/xml; charset=utf-8"),
            new Signature("%PDF-", "application/pdf"),
            new Signature("%!PS-Adobe-", "application/postscript"),
            new Signature("#EXTM3U", "application/vnd.apple.mpegurl"),
            new Signature(BOM + "WEBVTT(?:\\s|$)", "text/vtt"));

    private static final List<Signature> BINARY_FORMATS = List.of(
            new Signature("\\xff\\xfe", "text/plain; charset=utf-16le"),
            new Signature("\\xfe\\xff", "text/plain; charset=utf-16be"),
            new Signature("\\x89PNG\\r\\n\\x1a\\n", "image/png"),
            new Signature("\\xff\\xd8\\xff", "image/jpeg"),
            new Signature("GIF8[79]a", "image/gif"),
            new Signature("BM.{12}[\\x0c\\x10\\x28\\x34\\x38\\x40\\x6c\\x7c]\\x00{3}", "image/bmp"),
            new Signature("\\x00\\x00[\\x01\\x02]\\x00", "image/x-icon"),
            new Signature("II\\*\\x00|MM\\x00\\*", "image/tiff"),
            new Signature("RIFF.{4}WEBP", "image/webp"),
            new Signature("RIFF.{4}WAVE", "audio/wav"),
            new Signature("RIFF.{4}AVI ", "video/x-msvideo"),
            new Signature("FORM.{4}AIFF", "audio/aiff"),
            new Signature("MThd\\x00{3}\\x06", "audio/midi"),
            new Signature(".{4}ftypavi[fs]", "image/avif"),
            new Signature(".{4}ftyphei", "image/heic"),
            new Signature(".{4}ftypqt", "video/quicktime"),
            new Signature(".{4}ftypM4A", "audio/x-m4a"),
            new Signature(".{4}ftyp3gp", "video/3gpp"),
            new Signature(".{4}ftyp", "video/mp4"),
            new Signature("ID3|\\xff[\\xfa\\xfb\\xf2\\xf3\\xe2\\xe3]", "audio/mpeg"),
            new Signature("OggS\\x00.{23}(?:\\x01vorbis|OpusHead)", "audio/ogg"),
            new Signature("OggS\\x00", "application/ogg"),
            new Signature("fLaC", "audio/flac"),
            new Signature("\\x1aE\\xdf\\xa3.{0,34}B\\x82.{1,8}matroska", "video/x-matroska"),
            new Signature("\\x1aE\\xdf\\xa3", "video/webm"),
            new Signature("\\x1f\\x8b\\x08", "application/gzip"),
            new Signature("PK\\x03\\x04", "application/zip"),
            new Signature("Rar!\\x1a\\x07", "application/x-rar-compressed"),
            new Signature("7z\\xbc\\xaf'\\x1c", "application/x-7z-compressed"),
            new Signature("\\xfd7zXZ\\x00", "application/x-xz"),
            new Signature("\\x28\\xb5\\x2f\\xfd", "application/zstd"),
            new Signature("BZh[1-9]", "application/x-bzip2"),
            new Signature(".{257}ustar", "application/x-tar"),
            new Signature("\\x00asm", "application/wasm"),
            new Signature("wOFF", "font/woff"),
            new Signature("wOF2", "font/woff2"),
            new Signature("\\x00\\x01\\x00\\x00", "font/ttf"),
            new Signature("OTTO", "font/otf"),
            new Signature("ttcf", "font/collection"),
            new Signature(".{8}[\\x00-\\x02]\\x00[\\x01\\x02]\\x00.{22}LP", "application/vnd.ms-fontobject"));

    /** The standard's "binary data bytes": control characters that text does not contain. */
    private static final Pattern BINARY_BYTE = Pattern.compile("[\\x00-\\x08\\x0b\\x0e-\\x1a\\x1c-\\x1f]");

    /** Control characters in ISO 8859-1, but punctuation in Windows-1252. */
    private static final Pattern WINDOWS_BYTE = Pattern.compile("[\\x80-\\x9f]");

    private static final Pattern JSON_START = Pattern.compile(BLANKS + "[\\[{]");

    private ContentSniffer() {}

    /**
     * The media type of a file.
     *
     * @param head its first bytes, at most {@link #HEAD_BYTES}
     * @param whole whether the file ends with them
     */
    public static String typeOf(byte[] head, boolean whole) {
        if (head.length == 0) {
            return "text/plain";
        }
        String bytes = new String(head, StandardCharsets.ISO_8859_1);
        boolean binary = BINARY_BYTE.matcher(bytes).find();
        boolean utf8 = !binary && isUtf8(head, whole);
        for (List<Signature> formats : utf8 ? List.of(TEXT_FORMATS) : List.of(TEXT_FORMATS, BINARY_FORMATS)) {
            for (Signature signature : formats) {
                if (signature.pattern().matcher(bytes).lookingAt()) {
                    return signature.type();
                }
            }
        }
        if (binary) {
            return "application/octet-stream";
        }
        if (!utf8) {
            return "text/plain; charset=" + (WINDOWS_BYTE.matcher(bytes).find() ? "windows-1252" : "iso-8859-1");
        }
        return JSON_START.matcher(bytes).lookingAt() && isJson(head, whole)
                ? "application/json"
                : "text/plain; charset=utf-8";
    }

    /** The head of a longer file may end inside a character. */
    private static boolean isUtf8(byte[] head, boolean whole) {
        return !StandardCharsets.UTF_8
                .newDecoder()
                .decode(ByteBuffer.wrap(head), CharBuffer.allocate(head.length), whole)
                .isError();
    }

    /** The head of a longer file may end inside a token, so there an error near the end does not count. */
    private static boolean isJson(byte[] head, boolean whole) {
        try (JsonParser parser = JSON.createParser(head)) {
            try {
                while (parser.nextToken() != null) {
                    continue;
                }
                return true;
            } catch (JsonEOFException truncated) {
                return !whole;
            } catch (IOException malformed) {
                return !whole && parser.currentLocation().getByteOffset() >= head.length - "false".length();
            }
        } catch (IOException unreadable) {
            return false;
        }
    }
}
