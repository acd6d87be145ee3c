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
import java.net.Socket;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.pinion.common.http.ProxyVariables;
import org.pinion.common.http.wire.ClientConnection;
import org.pinion.common.http.wire.ConnectionPool;
import org.pinion.common.http.wire.HttpConnection;
import org.pinion.common.http.wire.HttpResponse;
import org.pinion.common.http.wire.SocketConnector;
import org.pinion.ipld.multiformats.Multiaddr;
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

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(15);

    private final ConnectionPool pool = new ConnectionPool();
    private final Multiaddr address;
    private final RpcEndpoint endpoint;
    private final Optional<String> authorization;
    private final SocketConnector sockets;
    private final Executor uploads;

    /**
     * Connects to nothing yet.
     *
     * @param authorization the header of that name
     * @param tls called only if the endpoint uses TLS
     * @param uploads sends request bodies, because Kubo may respond before it has read one
     */
    KuboConnections(Multiaddr address, Optional<String> authorization, Supplier<SSLContext> tls, Executor uploads) {
        this.address = address;
        this.endpoint = RpcEndpoint.of(address);
        this.authorization = authorization;
        this.sockets =
                new SocketConnector(endpoint.secure(), true, endpoint.secure() ? tls.get() : null, ProxyVariables.NONE);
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
        private @Nullable HttpResponse response;
        private long receivedBytes;
        private volatile boolean uploading;
        private volatile boolean complete;
        private volatile @Nullable String endReason;

        /** Guarded by this, and null again once another exchange may have it. */
        private @Nullable ClientConnection connection;

        /** The socket of a running attempt to connect. Guarded by this. */
        private @Nullable Socket connecting;

        /**
         * Sends the request and returns the status of the response.
         *
         * @param headers is extended with the headers that every request has
         * @throws ConnectException if nothing was sent because there is no connection
         */
        int post(String target, Map<String, String> headers, @Nullable MultipartBody content) throws IOException {
            ClientConnection open = connect();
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
            response = open.read("POST");
            return response.status();
        }

        private ClientConnection connect() throws IOException {
            for (ClientConnection idle = pool.takeIdle(); idle != null; idle = pool.takeIdle()) {
                if (!idle.isStale()) {
                    hold(idle);
                    return idle;
                }
                pool.discard(idle);
            }
            ClientConnection fresh;
            try {
                fresh = new HttpConnection(sockets.open(address, CONNECT_TIMEOUT, this::newSocket));
            } catch (IOException e) {
                ConnectException failure = new ConnectException(e.getMessage());
                failure.initCause(e);
                throw failure;
            }
            pool.takeIn(fresh);
            hold(fresh);
            return fresh;
        }

        /** That of a channel, so that an interrupt ends a connect, read or write. */
        private synchronized Socket newSocket() throws IOException {
            if (endReason != null) {
                throw new ClosedChannelException();
            }
            connecting = SocketChannel.open().socket();
            return connecting;
        }

        private synchronized void hold(ClientConnection taken) throws IOException {
            if (endReason != null) {
                pool.discard(taken);
                throw new ClosedChannelException();
            }
            connecting = null;
            connection = taken;
        }

        private void upload(ClientConnection open, MultipartBody content) {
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
            if (response == null) {
                throw new IOException("there is no response");
            }
            try {
                int read = response.body().read(target, offset, length);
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
            return response == null ? "" : response.trailer(name);
        }

        long receivedBytes() {
            return receivedBytes;
        }

        /** Frees the connection. An incomplete exchange closes it, which cancels the command at Kubo and fails the reader with {@code reason}. */
        synchronized void end(String reason) {
            endReason = reason;
            ClientConnection held = connection;
            connection = null;
            if (held != null && complete && !uploading) {
                pool.give(held);
            } else if (held != null) {
                pool.discard(held);
            } else if (connecting != null) {
                try {
                    connecting.close();
                } catch (IOException e) {
                    LOG.debug("closing a connection to {}: {}", endpoint, e.toString());
                }
            }
        }
    }
}
