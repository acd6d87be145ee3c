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

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a declared command prints into a terminal, and what into a pipe. */
class TerminalRowsTest {
    private static final Terminal TERMINAL = new Terminal(true, true, false, 80, 24);
    private static final String COMMANDS = """
            [{"words":"boxes ls","summary":"Lists","method":"GET","path":"/boxes","template":"{message}",
              "terminal_columns":[{"title":"NAME","field":"name"},{"title":"MAX","field":"max_bytes:limit"}]},
             {"words":"boxes history","summary":"Lists","method":"GET","path":"/history",
              "columns":[{"title":"NAME","field":"name"},{"title":"TIME","field":"time"}]},
             {"words":"boxes show","summary":"Shows","method":"GET","path":"/box"}]
            """;

    private final Bench bench = new Bench().answer("GET /commands", COMMANDS);

    @AfterEach
    void close() {
        bench.close();
    }

    private String printed(Terminal terminal, String line) {
        bench.terminal = terminal;
        assertThat(bench.run(line.split(" ", -1))).as(() -> bench.err).isZero();
        return bench.out;
    }

    @Test
    void aListOfLinesIsATableWithItsClosingNote() {
        bench.answer("GET /boxes", """
                {"name":"a","max_bytes":1500,"message":"first"}
                {"name":"b","max_bytes":-1,"message":"second"}
                {"message":"peer2 did not respond"}
                """);

        assertThat(printed(TERMINAL, "boxes ls"))
                .isEqualTo("NAME  MAX\na     1.5 kB\nb     unlimited\npeer2 did not respond\n");
        assertThat(printed(Terminal.NONE, "boxes ls"))
                .isEqualTo("first\nsecond\npeer2 did not respond\n")
                .isEqualTo(printed(TERMINAL, "--enc text boxes ls"));
    }

    @Test
    void timesAreRelativeButANameThatLooksLikeOneIsKept() {
        bench.answer("GET /history", """
                {"name":"2026-11-22T11:00:00Z","time":"2026-11-22T09:54:30+01:00"}
                {"name":"later","time":"2026-12-22T12:00:00Z"}
                {"name":"unset","time":"0001-01-01T00:00:00Z"}
                {"name":"other","time":"never"}
                """);

        assertThat(printed(TERMINAL, "boxes history")).isEqualTo("""
                NAME                  TIME
                2026-11-22T11:00:00Z  3h5m ago
                later                 in 30d
                unset
                other                 never
                """);
        assertThat(printed(Terminal.NONE, "boxes history")).contains("2026-11-22T09:54:30+01:00");
    }

    @Test
    void oneItemAlsoShowsItsExactValues() {
        bench.answer("GET /box", "{\"bytes\":1500,\"last\":{\"finished\":\"2026-11-22T11:59:15Z\"}}");

        assertThat(printed(TERMINAL, "boxes show"))
                .isEqualTo("bytes: 1500 (1.5 kB)\nlast.finished: 2026-11-22T11:59:15Z (45s ago)\n");
        assertThat(printed(Terminal.NONE, "boxes show"))
                .isEqualTo("bytes: 1500\nlast.finished: 2026-11-22T11:59:15Z\n");
    }

    @Test
    void onlyATerminalIsToldThatAListIsEmpty() {
        bench.answer("GET /history", "[]");

        assertThat(printed(TERMINAL, "boxes history")).isEqualTo("Nothing to list.\n");
        assertThat(printed(Terminal.NONE, "boxes history")).isEmpty();
    }
}
