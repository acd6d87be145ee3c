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
package org.pinion.cli.shell.transport;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pinion.common.http.wire.ClientConnection;
import org.pinion.common.http.wire.HttpResponse;
import org.pinion.spi.http.Exchange;

/**
 * The client's side of one in-process request. Closing it cancels the request as a disconnect does: the handler's reads and
 * writes fail. The handler's thread is not interrupted, because it may be writing to the datastore.
 */
final class InProcessCall implements ClientConnection {
    private final ShellUser user;
    private final Executor workers;
    private final Consumer<PipedExchange> server;
    private final BytePipe request = new BytePipe(Runnable::run);
    private final BytePipe response;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private @Nullable PipedExchange exchange;
    private boolean streamed;

    /** @param server starts the handler on another thread */
    InProcessCall(ShellUser user, Executor workers, Consumer<PipedExchange> server) {
        this.user = user;
        this.workers = workers;
        this.server = server;
        this.response = new BytePipe(workers);
    }

    @Override
    public void send(String method, String target, Map<String, String> headers) {
        Map<String, List<String>> fields = new LinkedHashMap<>(Map.of("host", List.of(host())));
        headers.forEach((name, value) -> fields.put(name.toLowerCase(Locale.ROOT), List.of(value)));
        streamed = fields.containsKey("transfer-encoding");
        String[] parts = target.split("\\?", 2);
        String path = decode(parts[0].replace("+", "%2B"));
        Exchange.Request head = new Exchange.Request(
                method, path, Map.of(), query(parts.length < 2 ? "" : parts[1]), fields, target, "shell");
        exchange = new PipedExchange(user.caller(), head, request, response, workers, closed);
        server.accept(exchange);
    }

    private static Map<String, List<String>> query(String text) {
        Map<String, List<String>> query = new LinkedHashMap<>();
        for (String parameter : text.split("&", -1)) {
            String[] pair = parameter.split("=", 2);
            if (!parameter.isEmpty()) {
                query.computeIfAbsent(decode(pair[0]), name -> new ArrayList<>())
                        .add(pair.length < 2 ? "" : decode(pair[1]));
            }
        }
        return query;
    }

    private static String decode(String text) {
        return URLDecoder.decode(text, StandardCharsets.UTF_8);
    }

    @Override
    public OutputStream out() {
        return new OutputStream() {
            @Override
            public void write(int one) throws IOException {
                write(new byte[] {(byte) one}, 0, 1);
            }

            @Override
            public void write(byte[] source, int offset, int length) throws IOException {
                CompletableFuture<Void> taken = request.write(Arrays.copyOfRange(source, offset, offset + length));
                try {
                    // A document is written by the thread that reads the response, which may be a refusal of it.
                    if (streamed) {
                        taken.get();
                    }
                } catch (ExecutionException e) {
                    throw new IOException("the endpoint no longer reads the request", e);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new InterruptedIOException("interrupted");
                }
            }

            @Override
            public void close() {
                request.end();
            }
        };
    }

    @Override
    public HttpResponse read(String method) throws IOException {
        if (!streamed) {
            request.end();
        }
        response.awaitWrite();
        return Objects.requireNonNull(exchange).response();
    }

    @Override
    public void deadline(long nanos) {
        response.deadline(nanos);
    }

    @Override
    public boolean anyByte() {
        return true;
    }

    @Override
    public String host() {
        return "localhost";
    }

    @Override
    public void close() {
        request.abort();
        response.abort();
        closed.complete(null);
    }
}
