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

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.ZoneOffset;
import org.jspecify.annotations.Nullable;
import org.pinion.client.http.ChunkedOutput;
import org.pinion.client.http.StreamedBody;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.GoJson;
import org.pinion.json.PinForm;
import org.pinion.json.PinJsonWriter;
import org.pinion.spi.Pin;
import org.pinion.spi.flow.Cursor;

/** Sends items as lines of JSON, and closes them. */
final class LineUpload<T> extends StreamedBody {
    /** What is collected before it is sent; answers come for what was sent. */
    private static final int LINES = 512;

    private final Cursor<T> items;
    private final Form<T> form;

    /** Writes one item. */
    interface Form<T> {
        void write(JsonGenerator out, T item) throws IOException;
    }

    LineUpload(Cursor<T> items, Form<T> form) {
        super("application/x-ndjson");
        this.items = items;
        this.form = form;
    }

    @Override
    protected void write(ChunkedOutput out) throws IOException {
        try (items) {
            int lines = 0;
            for (byte[] line = line(); line != null; line = line()) {
                out.bytes(line, line.length);
                lines++;
                if (lines % LINES == 0) {
                    out.flush();
                }
            }
        }
    }

    /** The next line; null at the end. */
    private byte @Nullable [] line() throws SourceFailure {
        try {
            T item = items.next();
            if (item == null) {
                return null;
            }
            ByteArrayOutputStream line = new ByteArrayOutputStream(256);
            try (JsonGenerator json = GoJson.compact(line)) {
                form.write(json, item);
            }
            line.write('\n');
            return line.toByteArray();
        } catch (IOException | RuntimeException e) {
            throw new SourceFailure(
                    e instanceof IOException io
                            ? io
                            : new IOException("the items cannot be read: " + e.getMessage(), e));
        }
    }

    static void cid(JsonGenerator out, Cid cid) throws IOException {
        out.writeString(cid.toString());
    }

    /** The CID and the options; the cluster decides the rest. */
    static void pin(JsonGenerator out, Pin pin) throws IOException {
        new PinJsonWriter(time -> ZoneOffset.UTC).pin(out, Pin.of(pin.cid(), pin.options()), PinForm.STORED);
    }
}
