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

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;
import org.pinion.common.text.LineReader;
import org.pinion.common.text.TextFile;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.privacy.Privacy;

/** Reads the pins of a text that has one a line, and leaves out lines that are none. */
final class PinLines {
    private static final int MAX_REASONS = 100;
    private static final int MAX_LINE = 1 << 20;

    private final LineReader lines;

    private final List<String> reasons = new ArrayList<>();
    private long leftOut;
    private Privacy privacy = Privacy.PUBLIC;
    private int number;

    PinLines(InputStream in) throws IOException {
        lines = new LineReader(in, MAX_LINE);
    }

    /** The next pin, or null at the end. */
    @Nullable
    Pin next() throws IOException {
        try {
            for (LineReader.Line line = lines.nextLine(); line != null; line = lines.nextLine()) {
                Pin pin = read(line);
                if (pin != null) {
                    return pin;
                }
            }
            return null;
        } catch (EOFException | ZipException e) {
            // The lines before the damage of a compressed text count.
            return leaveOut("line " + (number + 1) + " and what follows cannot be unpacked: " + e.getMessage());
        }
    }

    private @Nullable Pin read(LineReader.Line line) throws IOException {
        number++;
        if (line.isTooLong()) {
            return leaveOut("line " + number + " is longer than " + MAX_LINE + " characters");
        }
        if (line.isBinary() || TextFile.isMalformed(line.text())) {
            return leaveOut("line " + number + " " + TextFile.NOT_UTF_8);
        }
        byte[] bytes = line.text().strip().getBytes(StandardCharsets.UTF_8);
        try (ExportReader json = new ExportReader(new ByteArrayInputStream(bytes), number)) {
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
