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
package org.pinion.ipfsconnector.ipfshttp;

import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.pinion.common.http.wire.ConnectionPool;
import org.pinion.common.http.wire.HttpConnection;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.cluster.internal.Versions;
import org.pinion.spi.ipfsconnector.internal.RpcEndpoint;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * HTTP exchanges with Kubo over kept-alive connections. The calling thread sends the request and reads the response, so a call wakes
 * no other thread, and the callers' pools bound the number of connections. Thread-safe.
 */
final class KuboConnections implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.ipfsconnector.ipfshttp");

    private final ConnectionPool pool = new ConnectionPool();
    private final RpcEndpoint endpoint;
    private final Optional<String> authorization;
    private final @Nullable SSLContext tls;
    private final Executor uploads;

    /**
     * Connects to nothing yet.
     *
     * @param authorization the header of that name
     * @param tls called only if the endpoint uses TLS
     * @param uploads sends request bodies, because Kubo may respond before it has read one
     */
    KuboConnections(RpcEndpoint endpoint, Optional<String> authorization, Supplier<SSLContext> tls, Executor uploads) {
        this.endpoint = endpoint;
        this.authorization = authorization;
        this.tls = endpoint.secure() ? tls.get() : null;
        this.uploads = uploads;
    }

    RpcEndpoint endpoint() {
        return endpoint;
    }

    Exchange newExchange() {
        return new Exchange();
    }

    /** Fails the running exchanges and all later ones. */
    @Override
    public void close() {
        pool.close();
    }

    /** One request, and the body of its response. One thread sends and reads; any thread may call {@link #end}. */
    final class Exchange extends InputStream {
        private HttpConnection.@Nullable Body body;
        private long receivedBytes;
        private volatile boolean uploading;
        private volatile boolean complete;
        private volatile @Nullable String endReason;

        /** Guarded by this, and null again once another exchange may have it. */
        private @Nullable HttpConnection connection;

        /**
         * Sends the request and returns the status of the response.
         *
         * @param headers is extended with the headers that every request has
         * @throws ConnectException if nothing was sent because there is no connection
         */
        int post(String target, Map<String, String> headers, @Nullable MultipartBody content) throws IOException {
            HttpConnection open = connect();
            headers.put("User-Agent", Versions.AGENT);
            authorization.ifPresent(value -> headers.put("Authorization", value));
            headers.put("Content-Length", content == null ? "0" : Long.toString(content.length()));
            if (content != null) {
                headers.put("Content-Type", content.contentType());
            }
            open.send("POST", target, headers);
            if (content != null) {
                upload(open, content);
            }
            HttpConnection.Answer response = open.read("POST");
            body = response.body();
            return response.status();
        }

        private HttpConnection connect() throws IOException {
            for (HttpConnection idle = pool.takeIdle(); idle != null; idle = pool.takeIdle()) {
                if (!idle.isStale()) {
                    hold(idle);
                    return idle;
                }
                pool.discard(idle);
            }
            KuboLink link = new KuboLink(endpoint);
            HttpConnection fresh = new HttpConnection(link);
            pool.takeIn(fresh);
            hold(fresh);
            try {
                link.connect(tls);
            } catch (IOException e) {
                ConnectException failure = new ConnectException(
                        (e instanceof UnknownHostException ? "unknown host " : "") + e.getMessage());
                failure.initCause(e);
                throw failure;
            }
            return fresh;
        }

        private synchronized void hold(HttpConnection taken) throws IOException {
            if (endReason != null) {
                pool.discard(taken);
                throw new ClosedChannelException();
            }
            connection = taken;
        }

        private void upload(HttpConnection open, MultipartBody content) {
            uploading = true;
            try {
                uploads.execute(() -> {
                    try {
                        content.writeTo(open.out());
                        uploading = false;
                    } catch (IOException e) {
                        // The reader gets the node's refusal, or the same failure.
                        LOG.debug("sending a request body to {}: {}", endpoint, e.toString());
                    }
                });
            } catch (RejectedExecutionException e) {
                throw new ClusterException(
                        ErrorCode.UNAVAILABLE, "too many concurrent uploads to the IPFS node: " + e.getMessage(), e);
            }
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            if (body == null) {
                throw new IOException("there is no response");
            }
            try {
                int read = body.read(target, offset, length);
                if (read < 0) {
                    complete = true;
                } else {
                    receivedBytes += read;
                }
                return read;
            } catch (IOException e) {
                String reason = endReason;
                throw reason == null ? e : new IOException(reason, e);
            }
        }

        /** Returns a trailer by its lower-case name, or an empty text. The body must have been read to its end. */
        String trailer(String name) {
            List<String> values = body == null ? null : body.trailers().get(name);
            return values == null ? "" : values.get(0);
        }

        long receivedBytes() {
            return receivedBytes;
        }

        /** Frees the connection. An incomplete exchange closes it, which cancels the command at Kubo and fails the reader with {@code reason}. */
        synchronized void end(String reason) {
            endReason = reason;
            HttpConnection held = connection;
            connection = null;
            if (held != null && complete && !uploading) {
                pool.give(held);
            } else if (held != null) {
                pool.discard(held);
            }
        }
    }
}
