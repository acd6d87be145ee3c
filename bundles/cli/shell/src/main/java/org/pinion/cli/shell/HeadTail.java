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

import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** {@code head} and {@code tail}: lines, or characters, from the start or the end. For one run. */
final class HeadTail implements TextFilter {
    private static final PosixOptions.Known KNOWN =
            new PosixOptions.Known("qv", "nc", Map.of("lines", 'n', "bytes", 'c', "quiet", 'q', "verbose", 'v'));
    private static final int USUAL = 10;
    /** What is kept back at most. */
    private static final long MAX_KEPT = 1_000_000;

    private final PosixOptions options;
    private final boolean characters;
    /** How many at the start: these only, or for {@code tail} all but these; negative = the end counts. */
    private final long first;
    /** How many at the end: these only, or for {@code head} all but these. */
    private final long last;

    private final boolean head;
    private boolean second;

    private HeadTail(String name, List<String> words) {
        options = new PosixOptions(name, KNOWN, words);
        head = name.equals("head");
        characters = options.has('c');
        char letter = characters ? 'c' : 'n';
        long count = options.number(letter, options.number('#', USUAL));
        boolean signed = options.values(letter).stream().anyMatch(text -> text.startsWith(head ? "-" : "+"));
        // head -n -3 leaves the last three out, tail -n +3 begins with the third
        boolean start = head != signed;
        first = start ? Math.max(0, head ? count : count - 1) : -1;
        last = start ? 0 : Math.abs(count);
        if (last > MAX_KEPT) {
            throw ShellFailure.usage(name + ": keeps at most " + MAX_KEPT + " lines or characters, not " + last);
        }
    }

    static HeadTail head(List<String> words) {
        return new HeadTail("head", words);
    }

    static HeadTail tail(List<String> words) {
        return new HeadTail("tail", words);
    }

    @Override
    public List<String> files() {
        return options.operands();
    }

    @Override
    public void read(String name, BufferedReader in, Screen out) throws IOException {
        if ((files().size() > 1 && !options.has('q')) || options.has('v')) {
            out.print((second ? "\n" : "") + "==> " + name + " <==\n");
            second = true;
        }
        if (first >= 0) {
            start(in, out);
        } else {
            end(in, out);
        }
    }

    private void start(BufferedReader in, Screen out) throws IOException {
        long number = 0;
        while (!head || number < first) {
            String next = next(in);
            if (next == null) {
                return;
            }
            if (head || number >= first) {
                out.print(next);
            }
            number++;
        }
    }

    private void end(BufferedReader in, Screen out) throws IOException {
        Deque<String> kept = new ArrayDeque<>();
        for (String next = next(in); next != null; next = next(in)) {
            kept.addLast(next);
            if (kept.size() > last) {
                String before = kept.removeFirst();
                if (head) {
                    out.print(before);
                }
            }
        }
        if (!head) {
            out.print(String.join("", kept));
        }
    }

    private @Nullable String next(BufferedReader in) throws IOException {
        if (!characters) {
            String line = in.readLine();
            return line == null ? null : line + "\n";
        }
        int one = in.read();
        if (one < 0) {
            return null;
        }
        return Character.isHighSurrogate((char) one) ? "" + (char) one + (char) in.read() : String.valueOf((char) one);
    }
}
