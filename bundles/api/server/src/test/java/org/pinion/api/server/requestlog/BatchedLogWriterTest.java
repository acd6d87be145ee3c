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
package org.pinion.api.server.requestlog;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pinion.api.server.HandDrivenTimers;

/** The loggers of the tests write to standard error. */
class BatchedLogWriterTest {
    private static final Instant NOON = Instant.parse("2026-01-01T12:00:00.007Z");
    private static final Pattern ON_CONSOLE = Pattern.compile("(\\S+)\tINFO\trestapilog\t(.*)");
    private static final Pattern IN_FILE = Pattern.compile("(\\S+)\tINFO\torg.pinion.api.restapilog\t[^\t]+\t(.*)");

    /** More than may wait. */
    private static final int MANY = 20_000;

    static {
        System.setProperty("org.slf4j.simpleLogger.log.org.pinion.lines", "info");
    }

    private final PrintStream standardError = System.err;
    private final ByteArrayOutputStream log = new ByteArrayOutputStream();
    private final HandDrivenTimers timers = new HandDrivenTimers();
    private final BatchedLogWriter lines = new BatchedLogWriter("org.pinion.api.restapilog");

    @BeforeEach
    void listen() {
        System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
    }

    @AfterEach
    void giveTheConsoleBack() {
        System.setErr(standardError);
    }

    @Test
    void linesWaitForOneTimerAndKeepTheirTime() {
        add("one {}");
        add("two");
        assertThat(found(ON_CONSOLE, 2)).isEmpty();
        assertThat(timers.tasks).hasSize(1);

        timers.tasks.remove().run();

        assertThat(found(ON_CONSOLE, 2)).containsExactly("one {}", "two");
        assertThat(found(IN_FILE, 2)).containsExactly("one {}", "two");
        assertThat(found(IN_FILE, 1))
                .allMatch(time -> OffsetDateTime.parse(time).toInstant().equals(NOON));
    }

    @Test
    @Tag("slow")
    void theCallerWritesWhenTheTimersAreLate() {
        IntStream.range(0, MANY).forEach(number -> add("line " + number));

        assertThat(found(ON_CONSOLE, 2)).hasSizeGreaterThan(MANY / 2);
    }

    @Test
    @Tag("slow")
    void noLineIsLostOrOutOfOrderWhileAnotherThreadWrites() {
        List<String> all =
                IntStream.range(0, MANY).mapToObj(number -> "line " + number).toList();
        CompletableFuture<Void> adding = CompletableFuture.runAsync(() -> all.forEach(this::add));
        while (!adding.isDone() || !timers.tasks.isEmpty()) {
            Runnable due = timers.tasks.poll();
            if (due != null) {
                due.run();
            }
        }

        assertThat(found(ON_CONSOLE, 2)).isEqualTo(all);
        assertThat(found(IN_FILE, 2)).isEqualTo(all);
    }

    @Test
    void closingFlushesAndLaterLinesNeedNoTimer() {
        add("before");
        lines.close();
        assertThat(found(ON_CONSOLE, 2)).containsExactly("before");

        add("after");
        assertThat(found(ON_CONSOLE, 2)).containsExactly("before", "after");
    }

    private void add(String line) {
        lines.add(timers, NOON.toEpochMilli(), line);
    }

    private List<String> found(Pattern line, int group) {
        return line.matcher(log.toString(StandardCharsets.UTF_8))
                .results()
                .map(match -> match.group(group))
                .toList();
    }
}
