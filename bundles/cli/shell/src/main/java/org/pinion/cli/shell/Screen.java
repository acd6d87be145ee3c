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
package org.pinion.cli.shell;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.PrintStream;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.felix.service.command.Process;
import org.apache.karaf.shell.api.console.Session;
import org.jspecify.annotations.Nullable;
import org.pinion.client.TerminalText;
import org.pinion.client.catalogue.Output;

/**
 * Where a command prints to. On a terminal, what others wrote cannot command it, statuses have colours, and what is
 * longer than a screen stops after each one. For one thread.
 */
final class Screen implements Output {
    private static final String MORE = "-- more: space = next screen, enter = next line, a = all, q = quit --";

    /** The terminal behind a screen. */
    interface Terminal {
        /** Columns; 0 = not known. */
        int columns();

        /** Lines; 0 = not known. */
        int lines();

        boolean colours();

        /** One key, without an echo; negative at the end of the input. */
        int key() throws IOException;
    }

    /** Thrown when the reader has seen enough: the command ends well. */
    static final class Enough extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Enough() {
            super("enough", null, false, false);
        }
    }

    private final PrintStream out;
    private final @Nullable Terminal terminal;
    private boolean paged;
    private int left;

    /** A screen; without a terminal it is a file or a pipe. */
    Screen(PrintStream out, @Nullable Terminal terminal) {
        this.out = out;
        this.terminal = terminal;
        this.paged = terminal != null && terminal.lines() > 2;
        this.left = paged && terminal != null ? terminal.lines() - 1 : 0;
    }

    /** What a command of a session prints to. */
    static Screen of(Session session, Process process) {
        boolean seen = process.isTty(1) && session.getTerminal() instanceof Terminal;
        return new Screen(process.out(), seen ? (Terminal) session.getTerminal() : null);
    }

    @Override
    public void endless() {
        paged = false;
    }

    @Override
    public boolean isTerminal() {
        return terminal != null;
    }

    @Override
    public int columns() {
        return terminal == null ? 0 : terminal.columns();
    }

    @Override
    public void print(String text) {
        if (terminal == null) {
            out.print(text);
            check();
            return;
        }
        String safe = TerminalText.safe(text);
        int start = 0;
        while (start < safe.length()) {
            int end = safe.indexOf('\n', start);
            end = end < 0 ? safe.length() : end + 1;
            line(terminal, safe.substring(start, end));
            start = end;
        }
        out.flush();
        check();
    }

    @Override
    public void raw(String text) {
        out.print(text);
        out.flush();
        check();
    }

    @Override
    public void write(byte[] data, int offset, int length) {
        out.write(data, offset, length);
        check();
    }

    @Override
    public boolean colours() {
        return terminal != null && terminal.colours();
    }

    @Override
    public int lines() {
        return terminal == null ? 0 : terminal.lines();
    }

    private void line(Terminal screen, String line) {
        int high =
                screen.columns() <= 0 ? 1 : 1 + Math.max(0, line.stripTrailing().length() - 1) / screen.columns();
        if (paged && high > left) {
            pause(screen);
        }
        left -= high;
        out.print(screen.colours() ? TerminalText.coloured(line) : line);
    }

    /** Asks a question that one key answers; empty without a terminal. */
    Optional<Predicate<String>> prompt() {
        return Optional.ofNullable(terminal).map(screen -> question -> {
            boolean yes = Character.toLowerCase(ask(screen, question)) == 'y';
            raw(yes ? "y\n" : "n\n");
            return yes;
        });
    }

    private int ask(Terminal screen, String question) {
        out.print(question);
        out.flush();
        try {
            return screen.key();
        } catch (InterruptedIOException e) {
            throw ShellFailure.interrupted();
        } catch (IOException e) {
            return -1;
        }
    }

    private void pause(Terminal screen) {
        int key = ask(screen, MORE);
        out.print("\r" + " ".repeat(MORE.length()) + "\r");
        switch (key) {
            case '\r', '\n' -> left = 1;
            case 'a', 'A' -> paged = false;
            case 'q', 'Q', -1, 4 -> {
                out.flush();
                throw new Enough();
            }
            case 3 -> throw ShellFailure.interrupted();
            default -> left = Math.max(1, screen.lines() - 1);
        }
    }

    private void check() {
        if (Thread.currentThread().isInterrupted()) {
            throw ShellFailure.interrupted();
        }
        if (out.checkError()) {
            // who reads has enough, as behind "| head", or is gone
            throw new Enough();
        }
    }

    @Override
    public void flush() {
        out.flush();
    }
}
