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
package org.pinion.api.server.exchange;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.eclipse.jetty.io.IdleTimeout;
import org.eclipse.jetty.util.thread.Scheduler;
import org.jspecify.annotations.Nullable;
import org.pinion.common.BulkInputStream;
import org.pinion.spi.config.GoDuration;

/**
 * A request body whose reads time out. Only the time in which a read is blocked counts, so a slow handler is not
 * penalized. There is one timer for each body instead of one for each read. One thread reads.
 */
final class IdleTimeoutInputStream extends BulkInputStream {
    private final InputStream in;
    private final IdleTimeout timeout;
    private volatile boolean waiting;
    private volatile boolean ended;
    private volatile @Nullable String failure;

    /**
     * Wraps a body.
     *
     * @param limit the maximum time that a read may block
     * @param cut must make the blocked read fail; called on a thread of {@code timers}
     */
    IdleTimeoutInputStream(InputStream body, Duration limit, Scheduler timers, Consumer<TimeoutException> cut) {
        in = body;
        timeout = new IdleTimeout(timers) {
            @Override
            protected void onIdleExpired(TimeoutException expired) {
                // A read may have begun since the time was measured.
                if (waiting && getIdleFor() >= getIdleTimeout()) {
                    ended = true;
                    failure = "no data of the request body was received for " + GoDuration.format(limit);
                    cut.accept(new TimeoutException(failure));
                }
            }

            @Override
            public boolean isOpen() {
                return !ended;
            }
        };
        timeout.setIdleTimeout(limit.toMillis());
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        timeout.notIdle();
        waiting = true;
        try {
            int size = in.read(target, offset, length);
            if (size < 0) {
                cancelTimer();
            }
            return size;
        } catch (IOException e) {
            cancelTimer();
            throw failure == null ? e : new IOException(failure, e);
        } finally {
            waiting = false;
        }
    }

    @Override
    public int available() throws IOException {
        return in.available();
    }

    @Override
    public void close() throws IOException {
        cancelTimer();
        in.close();
    }

    /** Lets go of the timer, which would otherwise keep the request in memory. */
    void cancelTimer() {
        ended = true;
        timeout.onClose();
    }
}
