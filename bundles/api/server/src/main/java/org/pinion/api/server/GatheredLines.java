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
package org.pinion.api.server;

import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.util.thread.Scheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lines of the log, written many at a time: the way of a single one through the logging library can take longer than the
 * request that it tells of. They look as the library would write them, and come up to a tenth of a second later. Any thread.
 */
final class GatheredLines {
    /** System property: true if the log has its plain form, which is the one known here. */
    private static final String PLAIN = "pinion.log.plain";

    private static final long WAIT_MILLIS = 100;
    /** From so many on they are written without that wait. */
    private static final int ENOUGH_CHARS = 64 << 10;
    /** From so many on by who adds one, who then waits for the log. */
    private static final int MAX_CHARS = 4 * ENOUGH_CHARS;

    /** The appenders of these write what they get, and add nothing. */
    private final Logger toConsole = LoggerFactory.getLogger("org.pinion.lines.console");

    private final Logger toFile = LoggerFactory.getLogger("org.pinion.lines.file");
    private final ZoneId zone = ZoneId.systemDefault();
    private final SecondText seconds =
            new SecondText(DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss").withZone(zone));
    private final SecondText offsets =
            new SecondText(DateTimeFormatter.ofPattern("XXX").withZone(zone));
    private final String logger;
    private final StringBuilder console = new StringBuilder();
    private final StringBuilder file = new StringBuilder();
    /** Held by who writes, to keep the order; lines are added meanwhile. */
    private final Object writing = new Object();

    private boolean closed;

    /** Lines in the name of a logger, of level info. */
    GatheredLines(String logger) {
        this.logger = logger;
    }

    /** Whether the log has the form of these lines. */
    static boolean areKnown() {
        return Boolean.getBoolean(PLAIN);
    }

    /**
     * One line more.
     *
     * @param timers writes it soon
     * @param millis when it happened, since 1970
     */
    void add(Scheduler timers, long millis, String line) {
        if (!gather(timers, millis, line)) {
            write();
        }
    }

    /** False if it cannot be left to the timers. */
    private synchronized boolean gather(Scheduler timers, long millis, String line) {
        int before = console.length();
        start(console, millis).append(logger, logger.lastIndexOf('.') + 1, logger.length());
        console.append('\t').append(line).append('\n');
        start(file, millis)
                .append(logger)
                .append('\t')
                .append(Thread.currentThread().getName());
        file.append('\t').append(line).append('\n');
        if (closed || console.length() >= MAX_CHARS) {
            return false;
        }
        boolean enough = before < ENOUGH_CHARS && console.length() >= ENOUGH_CHARS;
        if (enough || before == 0) {
            timers.schedule(this::write, enough ? 0 : WAIT_MILLIS, TimeUnit.MILLISECONDS);
        }
        return true;
    }

    private StringBuilder start(StringBuilder to, long millis) {
        long second = Math.floorDiv(millis, 1000L);
        String rest = String.valueOf(1000 + Math.floorMod(millis, 1000L));
        to.append(seconds.of(second)).append('.').append(rest, 1, 4);
        return to.append(offsets.of(second)).append("\tINFO\t");
    }

    private void write() {
        synchronized (writing) {
            String forConsole;
            String forFile;
            synchronized (this) {
                forConsole = console.toString();
                forFile = file.toString();
                console.setLength(0);
                file.setLength(0);
            }
            if (!forConsole.isEmpty()) {
                toConsole.info(forConsole);
                toFile.info(forFile);
            }
        }
    }

    /** Writes what is left; lines that come after it are written at once. */
    void close() {
        synchronized (this) {
            closed = true;
        }
        write();
    }
}
