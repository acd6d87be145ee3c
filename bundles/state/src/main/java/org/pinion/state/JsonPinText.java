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

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.concurrent.Executor;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.privacy.Privacy;
import org.pinion.spi.state.internal.PinFile;
import org.pinion.spi.state.internal.PinText;

/** Pins as lines of JSON, with times in the zone of this machine, as the reference writes them. */
@Component(name = "org.pinion.state.text", service = PinText.class)
public final class JsonPinText implements PinText {
    private static final int BUFFER_BYTES = 1 << 16;
    private static final int GZIP = 0x1f8b;

    private final ZoneId zone = ZoneId.systemDefault();

    /** For the service loader too. */
    @Activate
    public JsonPinText() {}

    @Override
    public String line(Pin pin) {
        return line(pin, Privacy.PUBLIC);
    }

    @Override
    public String line(Pin pin, Privacy privacy) {
        ByteArrayOutputStream line = new ByteArrayOutputStream(512);
        try (ExportWriter json = new ExportWriter(line, zone, privacy)) {
            json.write(pin);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return line.toString(StandardCharsets.UTF_8);
    }

    @Override
    public PinFile read(InputStream text, boolean partial) throws IOException {
        return spool(text, partial, Runnable::run);
    }

    /**
     * Reads all pins.
     *
     * @param writer encodes some while the next are read
     */
    static SpooledPins spool(InputStream text, boolean partial, Executor writer) throws IOException {
        InputStream plain = unpacked(text);
        if (partial) {
            PinLines lines = new PinLines(plain);
            return SpooledPins.of(lines::next, lines::privacy, lines, writer);
        }
        try (ExportReader json = new ExportReader(plain)) {
            return SpooledPins.of(json::next, json::privacy, null, writer);
        }
    }

    /** What a text says, whether it is packed or not; {@code text} stays open. */
    static InputStream unpacked(InputStream text) throws IOException {
        BufferedInputStream buffered = new BufferedInputStream(text, BUFFER_BYTES);
        buffered.mark(2);
        int head = buffered.read() << 8 | buffered.read();
        buffered.reset();
        try {
            return head == GZIP ? new GZIPInputStream(buffered, BUFFER_BYTES) : buffered;
        } catch (EOFException | ZipException e) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST, "it begins like a gzip file, and cannot be unpacked: " + e.getMessage(), e);
        }
    }
}
