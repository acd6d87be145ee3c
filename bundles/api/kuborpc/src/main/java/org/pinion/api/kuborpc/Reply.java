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
package org.pinion.api.kuborpc;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.Exchanges;
import org.pinion.api.common.ResponseBody;
import org.pinion.common.http.ByteRange;
import org.pinion.json.PlainJson;
import org.pinion.spi.http.Exchange;

/** Answers as Kubo gives them: one value, a stream of values, or bytes. Writes wait for the socket. For one thread. */
final class Reply {
    static final String STREAM_ERROR = "X-Stream-Error";

    private static final int BUFFER_BYTES = 32 << 10;
    private static final long PATIENCE_NANOS = 100_000_000;

    private Reply() {}

    /** One result. */
    static void single(KuboCall call, @Nullable Object value) throws IOException {
        Exchange exchange = call.exchange();
        byte[] encoded = call.encode(value);
        exchange.header("Content-Type", call.resultType()).announceTrailer(STREAM_ERROR);
        Exchanges.await(exchange.write(ByteBuffer.wrap(encoded)));
    }

    /** A stream of results. The head is sent with the first. */
    static Values values(KuboCall call) {
        return new Values(call);
    }

    /**
     * Bytes, which are sent after the command has returned.
     *
     * @param contentBytes how many bytes of content there are, which need not be how many are sent; negative = unknown
     */
    static void bytes(KuboCall call, String contentType, long contentBytes, ResponseBody body) {
        Exchange exchange = call.exchange();
        call.download().send(body, () -> {
            exchange.header("Content-Type", contentType).header("X-Stream-Output", "1");
            if (contentBytes >= 0) {
                exchange.header("X-Content-Length", Long.toString(contentBytes));
            }
            exchange.announceTrailer(STREAM_ERROR);
        });
    }

    /** Bytes that exist only in memory. */
    static void bytes(KuboCall call, String contentType, byte[] data) {
        bytes(call, contentType, -1, ResponseBody.bytes(data, new ByteRange(0, data.length)));
    }

    /** A failure, as far as it can still be told. */
    static void error(Exchange exchange, int status, String message) throws IOException {
        if (exchange.isCommitted()) {
            exchange.trailer(STREAM_ERROR, message);
            return;
        }
        boolean text = KuboCall.encoding(exchange.request()).equals("text");
        exchange.status(status).header("Content-Type", text ? "text/plain" : "application/json");
        byte[] line = text
                ? message.getBytes(StandardCharsets.UTF_8)
                : PlainJson.line(PlainJson.object("Message", message, "Code", 0, "Type", "error"));
        exchange.header("Content-Length", Integer.toString(line.length));
        Exchanges.await(exchange.write(ByteBuffer.wrap(line)));
    }

    /** A stream of values. */
    static final class Values {
        private final KuboCall call;
        private final byte[] buffer = new byte[BUFFER_BYTES];
        private int size;
        private long lastFlush;
        private boolean begun;

        private Values(KuboCall call) {
            this.call = call;
        }

        /** Sends the head, so that later failures go into the trailer. */
        void begin() throws IOException {
            if (!begun) {
                begun = true;
                call.exchange()
                        .header("Content-Type", call.resultType())
                        .header("X-Chunked-Output", "1")
                        .announceTrailer(STREAM_ERROR);
                lastFlush = call.deadline().now();
                Exchanges.await(call.exchange().write(ByteBuffer.allocate(0)));
            }
        }

        /** Sends a value at once. */
        void now(Object value) throws IOException {
            put(value);
            flush();
        }

        /** Sends a value soon: with others if they come fast. */
        void put(Object value) throws IOException {
            byte[] line = call.encode(value);
            begin();
            if (size + line.length > buffer.length) {
                flush();
            }
            if (line.length > buffer.length) {
                Exchanges.await(call.exchange().write(ByteBuffer.wrap(line)));
                return;
            }
            System.arraycopy(line, 0, buffer, size, line.length);
            size += line.length;
            if (call.deadline().now() - lastFlush > PATIENCE_NANOS) {
                flush();
            }
        }

        void flush() throws IOException {
            begin();
            if (size > 0) {
                Exchanges.await(call.exchange().write(ByteBuffer.wrap(buffer, 0, size)));
                size = 0;
            }
            lastFlush = call.deadline().now();
        }
    }
}
