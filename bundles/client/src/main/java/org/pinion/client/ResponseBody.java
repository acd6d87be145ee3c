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
import java.time.Duration;

/** A response body that throws, at its end, the failure that the server reported there. For one thread. */
final class ResponseBody extends InputStream {
    private final HttpExchange exchange;
    private final Duration silenceLimit;

    ResponseBody(HttpExchange exchange) {
        this(exchange, Duration.ZERO);
    }

    /** @param silenceLimit how long each read may wait; zero leaves the timeout of the request in force */
    ResponseBody(HttpExchange exchange, Duration silenceLimit) {
        this.exchange = exchange;
        this.silenceLimit = silenceLimit;
    }

    @Override
    public int read() {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] target, int offset, int length) {
        if (!silenceLimit.isZero()) {
            exchange.allow(silenceLimit);
        }
        try {
            int size = exchange.body().read(target, offset, length);
            if (size < 0) {
                exchange.drain();
            }
            return size;
        } catch (IOException e) {
            throw exchange.broken(e);
        }
    }

    @Override
    public void close() {
        exchange.close();
    }
}
