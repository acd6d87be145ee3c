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
package org.pinion.common.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.pinion.common.BulkInputStream;

/** The response of an outside server. It is valid only during its {@link OutboundHttp.ResponseReader}, and for that thread. */
public final class OutboundResponse {
    private final HttpURLConnection connection;
    private final int status;
    private final InputStream body;

    /** The body exceeds the request's limit. */
    public static final class ResponseTooLargeException extends IOException {
        private static final long serialVersionUID = 1L;

        ResponseTooLargeException(int maxBytes) {
            super("the response has more than " + maxBytes + " bytes");
        }
    }

    OutboundResponse(HttpURLConnection connection, int maxBytes, BooleanSupplier aborted) throws IOException {
        this.connection = connection;
        status = connection.getResponseCode();
        if (status < HttpURLConnection.HTTP_OK) {
            throw new IOException("the response is not valid HTTP");
        }
        InputStream raw =
                status < HttpURLConnection.HTTP_BAD_REQUEST ? connection.getInputStream() : connection.getErrorStream();
        body = raw == null
                ? InputStream.nullInputStream()
                : new LimitedBody(raw, connection.getContentLengthLong(), maxBytes, aborted);
    }

    /** The status code, from 200 up. */
    public int status() {
        return status;
    }

    /** The last value of a header; empty if it is missing. */
    public String header(String name) {
        return Objects.requireNonNullElse(connection.getHeaderField(name), "");
    }

    /** The body as it arrives. A read blocks, and fails if the body breaks off or exceeds the request's limits. */
    public InputStream body() {
        return body;
    }

    /**
     * How long a 429 or 503 asks the client to wait, up to {@code max}; otherwise zero. A date in {@code Retry-After} is compared with
     * the header {@code Date}, so the clocks need not agree.
     */
    public Duration retryAfter(Duration max) {
        if (status != 429 && status != HttpURLConnection.HTTP_UNAVAILABLE) {
            return Duration.ZERO;
        }
        // Without the server's time, only a number of seconds can be used.
        Instant now = HttpDates.parse(header("Date")).orElse(Instant.MAX);
        Duration delay = HttpDates.retryAfter(header("Retry-After"), now);
        return delay.compareTo(max) < 0 ? delay : max;
    }

    private static final class LimitedBody extends BulkInputStream {
        private final InputStream source;
        private final long announcedBytes;
        private final int maxBytes;
        private final BooleanSupplier aborted;
        private long received;

        LimitedBody(InputStream source, long announcedBytes, int maxBytes, BooleanSupplier aborted) {
            this.source = source;
            this.announcedBytes = announcedBytes;
            this.maxBytes = maxBytes;
            this.aborted = aborted;
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            if (aborted.getAsBoolean()) {
                throw new InterruptedIOException("the request was aborted");
            }
            int count = source.read(target, offset, length);
            received += Math.max(0, count);
            if (received > maxBytes) {
                throw new ResponseTooLargeException(maxBytes);
            }
            if (count < 0 && received < announcedBytes) {
                throw new IOException("the response ended after " + received + " of " + announcedBytes + " bytes");
            }
            return count;
        }

        @Override
        public void close() throws IOException {
            source.close();
        }
    }
}
