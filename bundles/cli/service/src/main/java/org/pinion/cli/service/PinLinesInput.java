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
package org.pinion.cli.service;

import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import org.pinion.spi.Pin;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.state.internal.PinFile;
import org.pinion.spi.state.internal.PinText;

/** The pins of a file as text again, with changes and without the lines that were left out. Closing it closes the file. */
final class PinLinesInput extends InputStream {
    private final PinText text;
    private final PinFile file;
    private final Cursor<Pin> pins;
    private byte[] line = {};
    private int at;

    PinLinesInput(PinText text, PinFile file, PinChanges changes) {
        this.text = text;
        this.file = file;
        pins = file.pins().map(changes::apply);
    }

    private boolean isAtEnd() {
        if (at == line.length) {
            Pin pin = pins.next();
            line = pin == null ? new byte[0] : text.line(pin, file.privacy()).getBytes(StandardCharsets.UTF_8);
            at = 0;
        }
        return line.length == 0;
    }

    @Override
    public int read() {
        return isAtEnd() ? -1 : line[at++] & 0xff;
    }

    @Override
    public int read(byte[] target, int offset, int length) {
        if (isAtEnd()) {
            return -1;
        }
        int count = Math.min(length, line.length - at);
        System.arraycopy(line, at, target, offset, count);
        at += count;
        return count;
    }

    @Override
    public void close() {
        pins.close();
        file.close();
    }
}
