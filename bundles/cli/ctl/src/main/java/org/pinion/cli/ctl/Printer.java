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
package org.pinion.cli.ctl;

import java.io.PrintStream;
import java.time.InstantSource;
import org.pinion.client.TerminalText;
import org.pinion.client.catalogue.Output;

/** Standard output, which is flushed when it was not for a while: a stream's items appear as they come. */
final class Printer implements Output {
    private static final long FLUSH_MILLIS = 20;

    private final PrintStream out;
    private final Terminal terminal;
    private final boolean coloured;
    private final InstantSource clock;
    private long flushedMillis;

    /**
     * An output.
     *
     * @param plain whether programs read it: no colours then
     */
    Printer(PrintStream out, Terminal terminal, boolean plain, InstantSource clock) {
        this.out = out;
        this.terminal = terminal;
        this.coloured = terminal.colours() && !plain;
        this.clock = clock;
    }

    @Override
    public void print(String text) {
        String shown = terminal.safe(text);
        raw(coloured ? TerminalText.coloured(shown) : shown);
    }

    @Override
    public void raw(String text) {
        out.print(text);
        long now = clock.millis();
        if (now - flushedMillis > FLUSH_MILLIS) {
            flush();
            flushedMillis = now;
        }
    }

    @Override
    public void write(byte[] data, int offset, int length) {
        out.write(data, offset, length);
        flush();
    }

    @Override
    public void flush() {
        if (out.checkError()) {
            throw new CtlException(CtlException.OUTPUT_CLOSED, "output is closed");
        }
    }

    @Override
    public void endless() {
        // nothing stops here in any case
    }

    @Override
    public boolean isTerminal() {
        return terminal.screen();
    }

    @Override
    public boolean colours() {
        return coloured;
    }

    @Override
    public int columns() {
        return terminal.columns();
    }

    @Override
    public int lines() {
        return terminal.lines();
    }
}
