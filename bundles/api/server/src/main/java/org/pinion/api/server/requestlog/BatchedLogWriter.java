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

import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.util.DateCache;
import org.eclipse.jetty.util.thread.Scheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes log lines in batches, because passing a single line through the logging library can take longer than the
 * request that it describes. The lines have the library's format and appear up to 100 ms late. Thread-safe.
 */
final class BatchedLogWriter {
    /** A system property that is true if the log has the plain format, the only one that this class writes. */
    private static final String PLAIN = "pinion.log.plain";

    private static final long WAIT_MILLIS = 100;
    /** A batch of this size is written without delay. */
    private static final int FLUSH_CHARS = 64 << 10;
    /** Backpressure: at this size the caller writes the batch itself. */
    private static final int MAX_CHARS = 4 * FLUSH_CHARS;

    /** The appenders of these loggers write their messages verbatim. */
    private final Logger toConsole = LoggerFactory.getLogger("org.pinion.lines.console");

    private final Logger toFile = LoggerFactory.getLogger("org.pinion.lines.file");
    private final DateCache times = new DateCache("yyyy-MM-dd'T'HH:mm:ss.SSSXXX", Locale.ROOT);
    private final String logger;
    private final StringBuilder console = new StringBuilder();
    private final StringBuilder file = new StringBuilder();
    /** Keeps batches in order. Lines can be added while it is held. */
    private final Object writing = new Object();

    private boolean closed;

    /** Creates a writer of INFO lines under the name of a logger. */
    BatchedLogWriter(String logger) {
        this.logger = logger;
    }

    /** Whether the log is configured with the format that this class writes. */
    static boolean isSupported() {
        return Boolean.getBoolean(PLAIN);
    }

    /**
     * Adds a line.
     *
     * @param timers schedules the write of the batch
     * @param millis the time of the event, in milliseconds since the epoch
     */
    void add(Scheduler timers, long millis, String line) {
        if (!gather(timers, millis, line)) {
            write();
        }
    }

    /** Buffers a line; returns false if the caller must write the batch itself. */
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
        boolean enough = before < FLUSH_CHARS && console.length() >= FLUSH_CHARS;
        if (enough || before == 0) {
            timers.schedule(this::write, enough ? 0 : WAIT_MILLIS, TimeUnit.MILLISECONDS);
        }
        return true;
    }

    private StringBuilder start(StringBuilder to, long millis) {
        return to.append(times.format(millis)).append("\tINFO\t");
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

    /** Writes the remaining lines. Later lines are written immediately. */
    void close() {
        synchronized (this) {
            closed = true;
        }
        write();
    }
}
