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
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.privacy.Privacy;

/** Reads the pins of a text that has one a line, and leaves out lines that are none. */
final class PinLines {
    private static final int MAX_REASONS = 100;
    private static final int MAX_LINE = 1 << 20;
    private static final int BUFFER_CHARS = 1 << 16;

    private final Reader text;
    /** What the characters of {@link #text} stand for. */
    private final Charset form;

    private final List<String> reasons = new ArrayList<>();
    private long leftOut;
    private Privacy privacy = Privacy.PUBLIC;
    private int number;

    PinLines(InputStream in) throws IOException {
        BufferedInputStream bytes = new BufferedInputStream(in);
        bytes.mark(3);
        int first = bytes.read();
        int second = bytes.read();
        int third = bytes.read();
        bytes.reset();
        boolean little = first == 0xff && second == 0xfe || first > 0 && second == 0;
        boolean big = first == 0xfe && second == 0xff || first == 0 && second > 0;
        if (little || big) {
            skip(bytes, first > 0x7f ? 2 : 0);
            form = StandardCharsets.UTF_8;
            text = reader(bytes, little ? StandardCharsets.UTF_16LE : StandardCharsets.UTF_16BE);
        } else {
            skip(bytes, first == 0xef && second == 0xbb && third == 0xbf ? 3 : 0);
            // a character for each byte, so that what is no UTF-8 is found where the line is read
            form = StandardCharsets.ISO_8859_1;
            text = reader(bytes, form);
        }
    }

    private static void skip(InputStream in, int count) throws IOException {
        in.readNBytes(count);
    }

    private static Reader reader(InputStream in, Charset charset) {
        return new BufferedReader(new InputStreamReader(in, charset), BUFFER_CHARS);
    }

    /** The next pin, or null at the end. */
    @Nullable
    Pin next() throws IOException {
        for (byte[] line = line(); line != null; line = line()) {
            Pin pin = read(line);
            if (pin != null) {
                return pin;
            }
        }
        return null;
    }

    private @Nullable Pin read(byte[] line) throws IOException {
        if (line.length == 0) {
            return null;
        }
        if (line.length > MAX_LINE) {
            return leaveOut("line " + number + " is longer than " + MAX_LINE + " bytes");
        }
        try (ExportReader json = new ExportReader(new ByteArrayInputStream(line), number)) {
            Pin pin = json.next();
            privacy = privacy.and(json.privacy());
            return pin == null || json.next() == null ? pin : leaveOut("line " + number + " holds more than one pin");
        } catch (ClusterException e) {
            return leaveOut(e.getMessage());
        }
    }

    private @Nullable Pin leaveOut(String reason) {
        leftOut++;
        if (reasons.size() < MAX_REASONS) {
            reasons.add(reason);
        }
        return null;
    }

    /** The bytes of the next line without what is blank around them; a little more than the most if there are more. */
    private byte @Nullable [] line() throws IOException {
        StringBuilder line = new StringBuilder();
        int next = character();
        if (next < 0) {
            return null;
        }
        number++;
        for (; next >= 0 && next != '\n'; next = character()) {
            if (line.length() <= MAX_LINE) {
                line.append((char) next);
            }
        }
        return line.toString().strip().getBytes(form);
    }

    private int character() throws IOException {
        try {
            return text.read();
        } catch (EOFException | ZipException e) {
            // a packed text that is cut off: what came before it counts
            leaveOut("line " + (number + 1) + " and what follows cannot be unpacked: " + e.getMessage());
            return -1;
        }
    }

    /** The strictest privacy of the lines so far. */
    Privacy privacy() {
        return privacy;
    }

    long leftOut() {
        return leftOut;
    }

    List<String> reasons() {
        return List.copyOf(reasons);
    }
}
