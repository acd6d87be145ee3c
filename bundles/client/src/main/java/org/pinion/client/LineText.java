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
package org.pinion.client;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.flow.Cursor;

/** The lines of an answer as they are, as many at a time as have come. For one thread. */
final class LineText implements Cursor<String> {
    private static final int BUFFER_BYTES = 64 << 10;
    private static final int MAX_LINE_BYTES = 64 << 20;

    private final HttpExchange exchange;
    private byte[] buffer = new byte[BUFFER_BYTES];
    private int size;

    LineText(HttpExchange exchange) {
        this.exchange = exchange;
    }

    @Override
    public @Nullable String next() {
        try {
            String lines = exchange.isWithoutContent() ? null : read(exchange.body());
            if (lines == null) {
                exchange.drain();
                if (exchange.lacksResult()) {
                    throw new IOException(
                            "it may be incomplete, because the trailer X-Stream-Error did not arrive; a proxy"
                                    + " drops it, so connect to this peer directly");
                }
            }
            return lines;
        } catch (IOException e) {
            throw exchange.broken(e);
        }
    }

    private @Nullable String read(InputStream in) throws IOException {
        while (true) {
            if (size == buffer.length) {
                if (size >= MAX_LINE_BYTES) {
                    throw new IOException("a line has more than " + MAX_LINE_BYTES + " bytes");
                }
                buffer = Arrays.copyOf(buffer, 2 * size);
            }
            int count = in.read(buffer, size, buffer.length - size);
            if (count < 0) {
                String last = size == 0 ? null : new String(buffer, 0, size, StandardCharsets.UTF_8);
                size = 0;
                return last;
            }
            int end = size + count;
            int line = end;
            while (line > size && buffer[line - 1] != '\n') {
                line--;
            }
            if (line > size) {
                String lines = new String(buffer, 0, line, StandardCharsets.UTF_8);
                System.arraycopy(buffer, line, buffer, 0, end - line);
                size = end - line;
                return lines;
            }
            size = end;
        }
    }

    @Override
    public void close() {
        exchange.close();
    }
}
