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
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import org.pinion.json.ClusterResponses;
import org.pinion.json.GoJson;
import org.pinion.json.PinForm;
import org.pinion.json.PinJsonWriter;
import org.pinion.json.RecordWriter;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.Pin;
import org.pinion.spi.capacity.Sized;

/** Renders the API's records as {@code ipfs-cluster-ctl --enc json} prints them: indented, with a final line break. */
public final class JsonRenderer {
    private final Offsets offsets;

    /** A renderer that writes times with these offsets. */
    public JsonRenderer(Offsets offsets) {
        this.offsets = offsets;
    }

    private interface Form<T> {
        void write(JsonGenerator out, T value) throws IOException;
    }

    private static <T> String document(T value, Form<T> form) {
        ByteArrayOutputStream text = new ByteArrayOutputStream(1024);
        try (JsonGenerator out = GoJson.indented(text)) {
            form.write(out, value);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        text.write('\n');
        return text.toString(StandardCharsets.UTF_8);
    }

    private String pin(Pin pin, PinForm form) {
        return document(pin, (out, value) -> new PinJsonWriter(offsets::of).pin(out, value, form));
    }

    /** A response other than a pin or a status: a record, or a list or map of records and texts. */
    public String of(Object response) {
        return document(response, new RecordWriter(offsets::of)::write);
    }

    /** An error. */
    public String error(int code, String message) {
        return of(new ClusterResponses.ErrorResponse(code, message));
    }

    /** A pin that was read from the pin set. */
    public String pin(Pin pin) {
        return pin(pin, PinForm.STORED);
    }

    /** The response to a pin request. */
    public String submitted(Pin pin) {
        return pin(pin, PinForm.SUBMITTED);
    }

    /** The status of a pin. */
    public String status(GlobalPinInfo info) {
        return document(info, new PinJsonWriter(offsets::of)::status);
    }

    /** A stored pin with its size. */
    public String sizedPin(Sized<Pin> pin) {
        return document(pin, new PinJsonWriter(offsets::of)::sizedPin);
    }

    /** A status with the size of its pin and the progress of fetches. */
    public String sizedStatus(Sized<GlobalPinInfo> status) {
        return document(status, new PinJsonWriter(offsets::of)::sizedStatus);
    }
}
