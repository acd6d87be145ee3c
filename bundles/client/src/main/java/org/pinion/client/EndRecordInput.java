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
package org.pinion.client;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.http.internal.StreamEnd;

/**
 * A response body without the {@link StreamEnd} record that the server promised. It ends only at a record that reports success;
 * otherwise reading fails once the bytes before the record have been read. For one thread.
 */
final class EndRecordInput extends InputStream {
    private static final String CUT =
            "it was cut off before its end record, so it is incomplete; the logs of the peer and of the proxy may name the cause";

    private final InputStream body;

    /** What has been read after the separator; null until that is found. */
    private @Nullable ByteArrayOutputStream record;

    private @Nullable String error;

    EndRecordInput(InputStream body) {
        this.body = body;
    }

    /** The failure that the server reported; empty if there is none so far. */
    String error() {
        return error == null ? "" : error;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        if (record != null) {
            return end(record);
        }
        int size = body.read(target, offset, length);
        if (size < 0) {
            throw new IOException(CUT);
        }
        for (int i = 0; i < size; i++) {
            if (target[offset + i] == StreamEnd.SEPARATOR) {
                ByteArrayOutputStream start = new ByteArrayOutputStream();
                start.write(target, offset + i + 1, size - i - 1);
                record = start;
                return i > 0 ? i : end(start);
            }
        }
        return size;
    }

    private int end(ByteArrayOutputStream text) throws IOException {
        if (error == null) {
            text.writeBytes(body.readNBytes(StreamEnd.MAX_BYTES));
            error = parse(text.toByteArray());
        }
        if (!error.isEmpty()) {
            throw new IOException(error);
        }
        return -1;
    }

    private static String parse(byte[] text) throws IOException {
        JsonIn json = new JsonIn(new ByteArrayInputStream(text), new Offsets());
        if (text.length == 0 || text[text.length - 1] != '\n' || !json.next()) {
            throw new IOException(CUT);
        }
        return ApiRecords.field(json, "error");
    }
}
