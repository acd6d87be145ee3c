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
package org.pinion.spi.http.internal;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * The record that ends a stream of JSON values, for clients that may not receive trailers. A client asks for it with the
 * request header {@code X-Stream-End: record}, and the server promises it with the same response header. A promised record
 * that is missing means that the stream was cut. The server adds it to every JSON response that announces the trailer
 * {@code X-Stream-Error}; handlers do nothing for it.
 *
 * <pre>
 * 0x1E {"error":""} 0x0A              the stream is complete
 * 0x1E {"error":"disk full"} 0x0A     the stream failed
 * </pre>
 *
 * @spec RFC 7464, for the framing
 */
public final class StreamEnd {
    /** The name of the request header and of the response header. */
    public static final String HEADER = "X-Stream-End";

    /** The value of both headers. */
    public static final String RECORD = "record";

    /** The first byte of the record, which cannot occur in JSON text. */
    public static final byte SEPARATOR = 0x1e;

    /** The greatest length of a record, with its separator and line feed. */
    public static final int MAX_BYTES = 64 << 10;

    /** An escaped character takes six bytes at most. */
    private static final int MAX_ERROR_CHARS = MAX_BYTES / 8;

    private StreamEnd() {}

    /**
     * Encodes a record.
     *
     * @param error why the stream failed, or empty if it is complete. It is cut after 8,192 characters, and line
     *     breaks become blanks, as in the trailer
     */
    public static byte[] encode(String error) {
        StringBuilder text = new StringBuilder().append((char) SEPARATOR).append("{\"error\":\"");
        for (int i = 0; i < Math.min(error.length(), MAX_ERROR_CHARS); i++) {
            char c = error.charAt(i);
            if (c == '\r' || c == '\n') {
                text.append(' ');
            } else if (c < ' ') {
                text.append("\\u").append(HexFormat.of().toHexDigits(c));
            } else {
                text.append(c == '"' || c == '\\' ? "\\" : "").append(c);
            }
        }
        return text.append("\"}\n").toString().getBytes(StandardCharsets.UTF_8);
    }
}
