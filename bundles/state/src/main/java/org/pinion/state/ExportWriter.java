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
package org.pinion.state;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.OutputStream;
import java.time.ZoneId;
import org.pinion.json.GoJson;
import org.pinion.json.PinForm;
import org.pinion.json.PinJsonWriter;
import org.pinion.spi.Pin;
import org.pinion.spi.privacy.Privacy;

/** Writes an exported pin set: one JSON object a line, with times in a given zone. */
final class ExportWriter implements AutoCloseable {
    private final JsonGenerator json;
    private final PinJsonWriter pins;
    private final Privacy privacy;

    /** Leaves {@code out} open when closed. */
    ExportWriter(OutputStream out, ZoneId zone, Privacy privacy) throws IOException {
        this.privacy = privacy;
        json = GoJson.compact(out);
        pins = new PinJsonWriter(zone.getRules()::getOffset);
    }

    void write(Pin pin) throws IOException {
        pins.exportedPin(json, pin, PinForm.EXPORTED, privacy);
        json.writeRaw('\n');
    }

    @Override
    public void close() throws IOException {
        json.close();
    }
}
