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
package org.pinion.ipfsconnector.ipfshttp;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** A {@code multipart/form-data} request body with at least one file. */
final class MultipartBody {
    private static final int BUFFER_BYTES = 16 << 10;

    /** Java keeps a direct buffer for each thread that is as large as the thread's largest write. */
    private static final int MAX_WRITE_BYTES = 128 << 10;

    private final String boundary = UUID.randomUUID().toString();
    private final byte[] end = ascii("\r\n--" + boundary + "--\r\n");
    private final List<byte[]> pieces = new ArrayList<>();

    /** Adds a file whose name needs no escaping. The arrays of its content are not copied. */
    MultipartBody add(String name, List<byte[]> content) {
        pieces.add(ascii((pieces.isEmpty() ? "--" : "\r\n--") + boundary
                + "\r\nContent-Disposition: form-data; name=\"file\"; filename=\"" + name
                + "\"\r\nContent-Type: application/octet-stream\r\n\r\n"));
        pieces.addAll(content);
        return this;
    }

    String contentType() {
        return "multipart/form-data; boundary=" + boundary;
    }

    long length() {
        return pieces.stream().mapToLong(piece -> piece.length).sum() + end.length;
    }

    void writeTo(OutputStream target) throws IOException {
        OutputStream out = new BufferedOutputStream(target, BUFFER_BYTES);
        for (byte[] piece : pieces) {
            for (int done = 0; done < piece.length; done += MAX_WRITE_BYTES) {
                out.write(piece, done, Math.min(piece.length - done, MAX_WRITE_BYTES));
            }
        }
        out.write(end);
        out.flush();
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
