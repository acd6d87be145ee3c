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
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pinion.client.http.PathPrefix;
import org.pinion.client.http.Redirect;
import org.pinion.client.http.Urls;
import org.pinion.common.http.ProxyVariables;
import org.pinion.common.http.wire.ClientConnection;
import org.pinion.common.http.wire.ConnectionPool;
import org.pinion.common.http.wire.HttpConnection;
import org.pinion.common.http.wire.HttpResponse;
import org.pinion.common.http.wire.Link;
import org.pinion.common.http.wire.SocketConnector;
import org.pinion.ipld.multiformats.Multiaddr;

/**
 * Read-only requests to an HTTP API that is not a cluster's, such as Kubo's RPC API or a pinning service. Proxies and
 * trusted authorities are those of {@link ClusterClient}. Redirects are never followed, so the credentials reach only the
 * given address. Any thread; closing fails the requests in progress.
 */
public final class ExternalApi implements AutoCloseable {
    private final Multiaddr address;
    private final String pathPrefix;
    private final SocketConnector sockets;
    private final Duration idleTimeout;
    private final Map<String, String> headers = new LinkedHashMap<>();
    private final ConnectionPool connections = new ConnectionPool();

    /**
     * Creates a client that connects when it is used.
     *
     * @param location an {@code http} or {@code https} URL, {@code host:port}, or a multiaddress with TCP or a Unix socket
     * @param authorization the value of the {@code Authorization} header; empty for none
     * @param idleTimeout how long the server may send nothing before a read fails with {@link SocketTimeoutException}
     * @param environment may name proxies, see {@link Proxies#of}
     * @throws IllegalArgumentException if the location or the authorization is malformed; the message repeats neither
     */
    public ExternalApi(String location, String authorization, Duration idleTimeout, Map<String, String> environment) {
        boolean https;
        if (location.startsWith("/")) {
            address = multiaddress(location);
            pathPrefix = PathPrefix.of(address);
            https = address.has("https") || address.has("tls");
        } else {
            Redirect url = url(location.contains("://") ? location : "http://" + location);
            address = url.address();
            pathPrefix = url.target().replaceFirst("/+$", "");
            https = url.https();
        }
        if (!authorization.chars().allMatch(c -> c >= 0x20 && c < 0x7f)) {
            throw new IllegalArgumentException("the token contains a line break or a character that is not ASCII");
        }
        this.sockets = new SocketConnector(https, true, null, new ProxyVariables(environment));
        this.idleTimeout = idleTimeout;
        headers.put("User-Agent", "pinion-client");
        headers.put("Accept", "application/json, */*");
        if (!authorization.isEmpty()) {
            headers.put("Authorization", authorization);
        }
    }

    private static Multiaddr multiaddress(String text) {
        Multiaddr parsed = Multiaddr.parse(text);
        if (!parsed.has("tcp") && !parsed.has("unix")) {
            throw new IllegalArgumentException("the address has neither a TCP port nor a Unix socket");
        }
        return parsed;
    }

    private static Redirect url(String text) {
        URI uri;
        Redirect url;
        try {
            uri = Urls.parse(text);
            url = Redirect.of(uri);
        } catch (IOException | IllegalArgumentException malformed) {
            // The cause is dropped because it quotes the text, which may contain a password.
            throw new IllegalArgumentException("the address is not an http or https URL, HOST:PORT or a multiaddress");
        }
        if (uri.getRawUserInfo() != null || uri.getRawQuery() != null) {
            throw new IllegalArgumentException("the URL must contain neither credentials nor a query");
        }
        return url;
    }

    /**
     * Sends a request without a body, and returns the response whatever its status. The request is repeated if the server
     * has closed an idle connection.
     *
     * @param target the path below the location and the query, percent-encoded
     * @throws IOException if there is no response
     */
    public Response request(String method, String target) throws IOException {
        ClientConnection idle = connections.takeIdle();
        if (idle != null) {
            try {
                return send(idle, method, target);
            } catch (IOException e) {
                if (idle.anyByte() || e instanceof SocketTimeoutException) {
                    throw e;
                }
            }
        }
        Duration timeout = Collections.min(List.of(idleTimeout, ClientSettings.CONNECT_TIMEOUT));
        Link link = sockets.open(address, timeout);
        link.readTimeout(idleTimeout);
        ClientConnection fresh = new HttpConnection(link);
        connections.takeIn(fresh);
        return send(fresh, method, target);
    }

    private Response send(ClientConnection connection, String method, String target) throws IOException {
        Map<String, String> head = new LinkedHashMap<>(headers);
        if (method.equals("POST")) {
            head.put("Content-Length", "0");
        }
        try {
            connection.send(method, pathPrefix + target, head);
            return new Response(connection, connection.read(method));
        } catch (IOException e) {
            connections.discard(connection);
            throw e;
        }
    }

    @Override
    public void close() {
        connections.close();
    }

    /** A response, whose body is read from this stream. The caller closes it. For one thread. */
    public final class Response extends InputStream {
        private final ClientConnection connection;
        private final HttpResponse answer;
        private boolean closed;

        private Response(ClientConnection connection, HttpResponse answer) {
            this.connection = connection;
            this.answer = answer;
        }

        /** The HTTP status. */
        public int status() {
            return answer.status();
        }

        /** The first header with a name in lower case; empty if there is none. */
        public String header(String name) {
            return answer.header(name);
        }

        /** The trailers with a name in lower case, once the body has been read; empty if there are none. */
        public String trailer(String name) {
            return answer.trailer(name);
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            if (closed) {
                throw new IOException("the response is closed");
            }
            return answer.body().read(target, offset, length);
        }

        @Override
        public void close() {
            if (!closed) {
                closed = true;
                connections.give(connection);
            }
        }
    }
}
