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
import java.util.List;

/**
 * An encoded {@code multipart/form-data} request body.
 *
 * @param boundary the delimiter of its parts
 * @param pieces its bytes in order, including the delimiters; the arrays are not copied
 */
record MultipartBody(String boundary, List<byte[]> pieces) {
    private static final int BUFFER_BYTES = 16 << 10;

    String contentType() {
        return "multipart/form-data; boundary=" + boundary;
    }

    long length() {
        return pieces.stream().mapToLong(piece -> piece.length).sum();
    }

    void writeTo(OutputStream target) throws IOException {
        OutputStream out = new BufferedOutputStream(target, BUFFER_BYTES);
        for (byte[] piece : pieces) {
            out.write(piece);
        }
        out.flush();
    }
}
