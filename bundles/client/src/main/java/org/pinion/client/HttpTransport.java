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

import com.fasterxml.jackson.core.JsonProcessingException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.pinion.client.http.PathPrefix;
import org.pinion.client.http.Redirect;
import org.pinion.client.http.StreamedBody;
import org.pinion.client.http.Urls;
import org.pinion.common.http.wire.ClientConnection;
import org.pinion.common.http.wire.ConnectionPool;
import org.pinion.common.http.wire.HttpConnection;
import org.pinion.common.http.wire.HttpResponse;
import org.pinion.common.http.wire.Link;
import org.pinion.common.http.wire.SocketConnector;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.adder.AddOutput;
import org.pinion.spi.adder.AddParams;
import org.pinion.spi.adder.AddSource;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.http.internal.StreamEnd;

/** Sends requests to the first endpoint that can be reached and reads answers. Any thread. */
final class HttpTransport implements AutoCloseable {
    private static final int MAX_ERROR_BYTES = 1 << 20;
    private static final int EXPECTATION_FAILED = 417;

    private final ClientSettings settings;
    private final SocketConnector sockets;
    private final @Nullable Supplier<ClientConnection> inProcess;
    private final Offsets offsets = new Offsets();
    private final PeerRelease release = new PeerRelease(this);
    private final Map<String, String> headers = new LinkedHashMap<>();
    private final ConnectionPool connections = new ConnectionPool();

    /** @param inProcess makes the connections, in place of sockets and transports; null if those are used */
    HttpTransport(ClientSettings settings, @Nullable Supplier<ClientConnection> inProcess) {
        this.inProcess = inProcess;
        this.settings = settings;
        this.sockets = sockets(settings.https());
        headers.put("User-Agent", "pinion-client");
        headers.put("Accept", "application/json");
        headers.put(StreamEnd.HEADER, StreamEnd.RECORD);
        settings.credentials().ifPresent(pair -> headers.put("Authorization", HttpConnection.basicAuthorization(pair)));
        settings.token().ifPresent(token -> headers.put("Authorization", "Bearer " + token));
    }

    private SocketConnector sockets(boolean https) {
        return new SocketConnector(
                https, settings.checkCertificate(), settings.tls().orElse(null), settings.proxies().variables);
    }

    /** What follows the head of a request. */
    private interface Body {
        Body NONE = connection -> {};

        void send(ClientConnection connection) throws IOException;

        default boolean isRepeatable() {
            return true;
        }
    }

    PeerRelease release() {
        return release;
    }

    Offsets offsets() {
        return offsets;
    }

    <T> T one(String method, String target, DocumentCursor.Reader<T> reader) {
        return single(method, target, null, reader);
    }

    /** A POST without a body, with a hop-by-hop header whose absence tells the server that a proxy is in between. */
    <T> T postDirect(String target, DocumentCursor.Reader<T> reader) {
        Map<String, String> head = new LinkedHashMap<>(headers);
        head.put("Content-Length", "0");
        head.put("TE", "trailers");
        head.put("Connection", "TE");
        return document(send("POST", target, head, Body.NONE), reader);
    }

    /** A request whose answer has no body. */
    void none(String method, String target) {
        try (HttpExchange exchange = exchange(method, target, null)) {
            exchange.drain();
        }
    }

    /** Every document of a stream, or every item of an array, as it is asked for. */
    <T> Cursor<T> stream(String method, String target, DocumentCursor.Reader<T> reader) {
        return stream(method, target, null, reader);
    }

    <T> Cursor<T> stream(String method, String target, byte @Nullable [] content, DocumentCursor.Reader<T> reader) {
        return new DocumentCursor<>(exchange(method, target, content), reader, null);
    }

    /** The lines of an answer as text, some at a time. */
    Cursor<String> text(String target) {
        return new LineText(exchange("GET", target, null));
    }

    /** The body of a response as it arrives. */
    InputStream body(String method, String target, byte @Nullable [] content) {
        return new ResponseBody(exchange(method, target, content));
    }

    /** A response of any media type; {@code range} is the value of the header {@code Range}, or empty. */
    HttpExchange download(String target, String range) {
        Map<String, String> head = new LinkedHashMap<>(headers);
        head.put("Accept", "*/*");
        if (!range.isEmpty()) {
            head.put("Range", range);
        }
        return send("GET", target, head, Body.NONE);
    }

    String endpoints() {
        return settings.endpoints().toString();
    }

    boolean isClosed() {
        return connections.isClosed();
    }

    boolean hasTimeout() {
        return !settings.timeout().isZero();
    }

    /** A document that is one array. */
    <T> List<T> array(String target, DocumentCursor.Reader<List<T>> reader) {
        try (HttpExchange exchange = exchange("GET", target, null)) {
            return exchange.read(json -> {
                json.nextArray();
                return reader.read(json);
            });
        }
    }

    <T> T single(String method, String target, byte @Nullable [] body, DocumentCursor.Reader<T> reader) {
        return document(exchange(method, target, body), reader);
    }

    private static <T> T document(HttpExchange exchange, DocumentCursor.Reader<T> reader) {
        try (exchange) {
            return exchange.read(json -> {
                if (!json.next()) {
                    throw new IOException("it has no content");
                }
                return reader.read(json);
            });
        }
    }

    /** A request whose body is sent while rows of the answer are read. */
    <T> DocumentCursor<T> upload(String target, StreamedBody body, Executor sender, DocumentCursor.Reader<T> reader) {
        // The check leaves an idle connection, so it comes first.
        release.check("POST", target);
        // an idle connection may turn out to be closed when a part of the source is gone already
        connections.dropIdle();
        Map<String, String> head = body.headers(headers);
        Body started = new Body() {
            @Override
            public void send(ClientConnection connection) throws IOException {
                if (!body.start()) {
                    throw new IOException("what was sent before cannot be read again");
                }
                sender.execute(() -> body.run(connection));
            }

            @Override
            public boolean isRepeatable() {
                return !body.isStarted();
            }
        };
        try {
            return new DocumentCursor<>(send("POST", target, head, started), reader, body);
        } catch (ApiException e) {
            if (e.code() == EXPECTATION_FAILED && head.remove("Expect") != null) {
                // an old proxy that does not pass on questions
                return new DocumentCursor<>(send("POST", target, head, started), reader, body);
            }
            IOException local = body.failure();
            if (local != null) {
                throw new UncheckedIOException(local);
            }
            throw e;
        }
    }

    /** {@code params} are those with which the peer builds the blocks for this target. */
    void add(
            String target,
            AddSource source,
            AddParams params,
            Executor sender,
            AddOutput output,
            DocumentCursor.Reader<AddOutput.Added> reader)
            throws IOException {
        ResumableUpload.run(
                this,
                source,
                params,
                (changed, body, lines) -> add(changed.apply(target), body, sender, lines, reader),
                output);
    }

    void add(
            String target,
            StreamedBody body,
            Executor sender,
            AddOutput output,
            DocumentCursor.Reader<AddOutput.Added> reader)
            throws IOException {
        try (DocumentCursor<AddOutput.Added> rows = upload(target, body, sender, reader)) {
            AddOutput.Added last = null;
            for (AddOutput.Added row = rows.next(); row != null; row = rows.next()) {
                last = row.cid() == null ? last : row;
                output.added(row);
            }
            if (rows.isUnconfirmed()) {
                AddConfirmation.require(target, last, root -> none("GET", "/allocations/" + root));
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** A stream of events. */
    EventStream events(String target, String after) {
        Map<String, String> head = new LinkedHashMap<>(headers);
        head.put("Accept", "text/event-stream");
        return new EventStream(send("GET", target, head, Body.NONE), after);
    }

    private HttpExchange exchange(String method, String target, byte @Nullable [] body) {
        Map<String, String> all = headers;
        if (body != null || method.equals("POST")) {
            all = new LinkedHashMap<>(headers);
            all.put("Content-Length", Integer.toString(body == null ? 0 : body.length));
        }
        return send(
                method,
                target,
                all,
                body == null
                        ? Body.NONE
                        : connection -> {
                            connection.out().write(body);
                            connection.out().flush();
                        });
    }

    /** Sends a request, follows where servers send it on to, and reads the head of the answer. */
    private HttpExchange send(String method, String target, Map<String, String> head, Body body) {
        release.check(method, target);
        OverloadRetries retries = retries();
        while (true) {
            try {
                HttpExchange exchange = first(method, prefix -> prefix + target, head, body);
                return exchange.location(method).isEmpty() ? exchange : follow(exchange, method, head, body);
            } catch (ApiException e) {
                if (!body.isRepeatable() || !retries.awaitRetry(e)) {
                    throw e;
                }
            }
        }
    }

    /** The retries of a request that begins now. */
    OverloadRetries retries() {
        return new OverloadRetries(settings.timeout());
    }

    private HttpExchange follow(HttpExchange moved, String method, Map<String, String> head, Body body) {
        HttpExchange exchange = moved;
        String url = (settings.https() ? "https://" : "http://") + moved.host() + moved.target();
        Map<String, String> others = new LinkedHashMap<>(head);
        others.remove("Authorization");
        try {
            Redirect start = Redirect.of(Urls.parse(url));
            Redirect at = start;
            boolean home = true;
            boolean authorized = true;
            int hops = 0;
            for (String next = exchange.location(method); !next.isEmpty(); next = exchange.location(method)) {
                exchange.discard();
                at = at.next(next);
                url = at.url();
                if (++hops > Redirect.MAX) {
                    throw new IOException("it was sent on more than " + Redirect.MAX + " times");
                }
                home &= at.isSameServer(start);
                String path = at.target();
                // Beside the prefix, a reverse proxy serves other applications, which must not get the token.
                authorized &= settings.token().isEmpty() || PathPrefix.contains(moved.pathPrefix(), path);
                exchange = home
                        ? first(method, prefix -> path, authorized ? head : others, body)
                        : away(at, method, others, body);
            }
            return exchange;
        } catch (IOException | IllegalArgumentException e) {
            IOException cause = e instanceof IOException io ? io : new IOException(e.getMessage(), e);
            throw new ApiException(
                    "the server sends this request on to " + url + ", which failed: " + text(cause), cause);
        }
    }

    /** Asks a server that only another one named. */
    private HttpExchange away(Redirect to, String method, Map<String, String> head, Body body) throws IOException {
        Link channel = sockets(to.https()).open(to.address(), settings.connectTimeout());
        ClientConnection connection = new HttpConnection(channel, true, "");
        connections.takeIn(connection);
        return ask(connection, method, to.target(), head, body);
    }

    /**
     * Sends a request, to the endpoints in order until one answers, and reads the head of the answer.
     *
     * @param target makes the request target from the path prefix of an endpoint
     */
    private HttpExchange first(String method, UnaryOperator<String> target, Map<String, String> head, Body body) {
        StringJoiner failures = new StringJoiner("; ");
        IOException last = new IOException("no endpoint");
        for (Multiaddr endpoint : settings.endpoints()) {
            ClientConnection used = connections.takeIdle();
            if (used != null) {
                try {
                    return ask(used, method, target.apply(used.pathPrefix()), head, body);
                } catch (IOException e) {
                    // an idle connection may have been closed by the server: ask again on a fresh one
                    if (used.anyByte()) {
                        throw new ApiException(text(e), e);
                    }
                }
            }
            ClientConnection fresh = null;
            try {
                fresh = inProcess == null ? connect(endpoint) : inProcess.get();
                connections.takeIn(fresh);
                return ask(fresh, method, target.apply(fresh.pathPrefix()), head, body);
            } catch (IOException e) {
                last = e;
                failures.add((fresh == null ? "cannot connect to " : "request to ")
                        + endpoint
                        + (fresh == null ? ": " : " failed: ")
                        + text(e));
                if (fresh != null && fresh.anyByte()) {
                    break;
                }
            }
        }
        throw new ApiException(failures.toString(), last);
    }

    private ClientConnection connect(Multiaddr endpoint) throws IOException {
        Transport transport = null;
        for (Transport other : settings.transports()) {
            transport = other.takes(endpoint) ? other : transport;
        }
        long millis = settings.connectTimeout().toMillis();
        if (!settings.timeout().isZero()) {
            millis = Math.max(1, Math.min(millis, settings.timeout().toMillis()));
        }
        Duration timeout = Duration.ofMillis(millis);
        Link link = transport == null ? sockets.open(endpoint, timeout) : transport.open(endpoint, timeout);
        return new HttpConnection(link, false, PathPrefix.of(endpoint));
    }

    private HttpExchange ask(
            ClientConnection connection, String method, String target, Map<String, String> head, Body body)
            throws IOException {
        boolean asked = false;
        try {
            connection.deadline(
                    settings.timeout().isZero()
                            ? 0
                            : System.nanoTime() + settings.timeout().toNanos());
            connection.send(method, target, head);
            HttpResponse answer = head.containsKey("Expect") ? connection.early(method) : null;
            if (answer == null || answer.status() < 300) {
                body.send(connection);
            }
            answer = answer == null ? connection.read(method) : answer;
            HttpExchange exchange = new HttpExchange(
                    connections,
                    connection,
                    answer,
                    new HttpExchange.Request(method + " " + target, offsets, this::text));
            asked = true;
            if ((answer.status() < 200 || answer.status() > 299) && !Redirect.is(answer, method)) {
                try (exchange) {
                    throw failure(answer).withRetryDelay(OverloadRetries.requestedDelay(answer));
                }
            }
            return exchange;
        } finally {
            if (!asked) {
                connections.give(connection);
            }
        }
    }

    /** What an answer with an error says. */
    private ApiException failure(HttpResponse answer) throws IOException {
        byte[] body = answer.body().readNBytes(MAX_ERROR_BYTES);
        try {
            JsonIn json = new JsonIn(new ByteArrayInputStream(body), offsets);
            ApiException error = json.next() ? ApiRecords.error(json) : null;
            if (error != null) {
                return error;
            }
        } catch (IOException notJson) {
            // told as it is, below
        }
        String text = new String(body, StandardCharsets.UTF_8).strip();
        return new ApiException(answer.status(), text.isEmpty() ? "HTTP status " + answer.status() : text);
    }

    private String text(IOException e) {
        if (connections.isClosed()) {
            return "the client was closed";
        }
        if (e instanceof SocketTimeoutException && !settings.timeout().isZero()) {
            BigDecimal seconds = BigDecimal.valueOf(settings.timeout().toMillis(), 3);
            return "no complete answer within the timeout of "
                    + seconds.stripTrailingZeros().toPlainString() + " s";
        }
        String text = e instanceof JsonProcessingException json ? json.getOriginalMessage() : e.getMessage();
        if (text != null && text.endsWith(SocketConnector.NO_TLS)) {
            return text + ", or add force-http to basic-auth";
        }
        return text == null || text.isEmpty() ? e.getClass().getSimpleName() : text.replaceAll("[\r\n]+ *", " ");
    }

    @Override
    public void close() {
        connections.close();
        settings.transports().forEach(Transport::close);
    }
}
