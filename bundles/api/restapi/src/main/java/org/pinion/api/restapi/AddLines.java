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
package org.pinion.api.restapi;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.Consumer;
import org.pinion.spi.http.Exchange;

/**
 * The lines of a streamed add. Files that arrive in one read share one write. Lines are sent before each read, because a client may
 * wait for them before it uploads more. For one thread.
 */
final class AddLines implements AutoCloseable {
    private static final int LINE_BYTES = 1024;
    private static final int MAX_PENDING_BYTES = 16 << 10;

    private final Exchange exchange;
    private final JsonBuffer pending;

    AddLines(Exchange exchange) {
        this.exchange = exchange;
        pending = new JsonBuffer(LINE_BYTES);
    }

    /** The body of the request, for reading into arrays. */
    InputStream body() throws IOException {
        return new FilterInputStream(exchange.body()) {
            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                flush();
                return in.read(target, offset, length);
            }
        };
    }

    /** The first line is sent at once, and commits the response. */
    void add(Consumer<JsonBuffer> line) throws IOException {
        line.accept(pending);
        pending.raw('\n');
        if (!exchange.isCommitted() || pending.size() >= MAX_PENDING_BYTES) {
            flush();
        }
    }

    /** Sends the remaining lines, also before a failure is reported. */
    @Override
    public void close() throws IOException {
        flush();
    }

    private void flush() throws IOException {
        if (pending.size() == 0) {
            return;
        }
        try {
            Replies.await(exchange.write(pending.view()));
        } finally {
            pending.clear();
        }
    }
}
