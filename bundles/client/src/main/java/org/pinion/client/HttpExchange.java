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
import java.io.OutputStream;
import java.time.DateTimeException;
import java.time.Duration;
import java.util.Locale;
import java.util.function.Function;
import org.pinion.client.http.Redirect;
import org.pinion.common.http.wire.ClientConnection;
import org.pinion.common.http.wire.ConnectionPool;
import org.pinion.common.http.wire.HttpResponse;
import org.pinion.spi.http.internal.StreamEnd;

/** A request that was answered without an error; its body is still to be read. */
final class HttpExchange implements AutoCloseable {
    private static final String STREAM_ERROR = "x-stream-error";

    private final ConnectionPool connections;
    private final ClientConnection connection;
    private final HttpResponse answer;
    private final Request request;
    private final InputStream body;
    private boolean ended;

    /**
     * What was asked.
     *
     * @param line method and target
     * @param offsets gets the offsets of times in the answer
     * @param reason says what a failure means
     */
    record Request(String line, Offsets offsets, Function<IOException, String> reason) {}

    HttpExchange(ConnectionPool connections, ClientConnection connection, HttpResponse answer, Request request) {
        this.connections = connections;
        this.connection = connection;
        this.answer = answer;
        this.request = request;
        boolean promised =
                answer.header(StreamEnd.HEADER.toLowerCase(Locale.ROOT)).equals(StreamEnd.RECORD);
        this.body = promised && !isWithoutContent() ? new EndRecordInput(answer.body()) : answer.body();
    }

    /** Reads one value. */
    interface Action<T> {
        T on(JsonIn json) throws IOException;
    }

    /** Reads one value and the rest of the body. */
    <T> T read(Action<T> action) {
        try {
            T value = action.on(new JsonIn(body, request.offsets));
            drain();
            return value;
        } catch (IOException | IllegalArgumentException | ArithmeticException | DateTimeException e) {
            throw broken(e);
        }
    }

    /** Where the server sends the request on to; empty = nowhere. */
    String location(String method) {
        return Redirect.is(answer, method) ? answer.header("location") : "";
    }

    /** The server that answered, as requests call it. */
    String host() {
        return connection.host();
    }

    String pathPrefix() {
        return connection.pathPrefix();
    }

    /** The target as it was sent, with its path prefix. */
    String target() {
        return request.line.substring(request.line.indexOf(' ') + 1);
    }

    /** A header of the response; empty if it is missing. */
    String header(String lowerCaseName) {
        return answer.header(lowerCaseName);
    }

    boolean isWithoutContent() {
        return answer.status() == 204;
    }

    InputStream body() {
        return body;
    }

    Offsets times() {
        return request.offsets;
    }

    /** Lets the reader wait so long from now on, whatever was said before. */
    void allow(Duration time) {
        connection.deadline(System.nanoTime() + time.toNanos());
    }

    /** Reads the rest of the body, and throws the failure that the server reports at its end. */
    void drain() {
        try {
            body.transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            throw broken(e);
        }
        String text = answer.trailer(STREAM_ERROR);
        if (!text.isEmpty()) {
            throw new ApiException(500, text);
        }
    }

    /** After {@link #drain}: whether the server announced its result in a trailer only, and that has not arrived. */
    boolean lacksResult() {
        return !(body instanceof EndRecordInput)
                && !isWithoutContent()
                && answer.header("trailer").toLowerCase(Locale.ROOT).contains(STREAM_ERROR)
                && !answer.trailers().containsKey(STREAM_ERROR);
    }

    /** Whether a proxy has left its mark. Peers of IPFS Cluster send no {@code Server} header. */
    boolean isProxied() {
        String server = answer.header("server");
        return !answer.header("via").isEmpty() || !(server.isEmpty() || server.startsWith("pinion/"));
    }

    ApiException broken(Exception e) {
        if (body instanceof EndRecordInput stream && !stream.error().isEmpty()) {
            return new ApiException(500, stream.error());
        }
        IOException cause = e instanceof IOException io ? io : new IOException(e.getMessage(), e);
        String path = request.line.replaceFirst("\\?.*", "");
        return new ApiException("the answer to " + path + " cannot be used: " + request.reason.apply(cause), cause);
    }

    /** Closes the connection: the request may still be on its way. */
    void discard() {
        ended = true;
        connections.discard(connection);
    }

    @Override
    public void close() {
        if (!ended) {
            ended = true;
            connections.give(connection);
        }
    }
}
