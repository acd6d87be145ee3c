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
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import org.pinion.client.Transport;
import org.pinion.spi.access.internal.AuditLog;
import org.pinion.spi.endpoint.internal.EndpointRegistry;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.part.Part;

/**
 * The client's side of one in-process request. Closing it cancels the request as a disconnect does: the handler's reads and
 * writes fail. The handler's thread is not interrupted, because it may be writing to the datastore.
 */
final class InProcessChannel implements Transport.Channel {
    private final Executor workers;
    private final BytePipe request = new BytePipe(Runnable::run);
    private final BytePipe response;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    InProcessChannel(Executor workers) {
        this.workers = workers;
        this.response = new BytePipe(workers);
    }

    /** Reads the request and starts its handler, which may block this thread until the response is complete. */
    void serve(EndpointRegistry endpoints, Part<AuditLog> audit, ShellUser user) {
        PipedExchange exchange;
        try {
            RequestReader reader = new RequestReader(request);
            Exchange.Request head = reader.head();
            if (head.header("expect").isPresent()) {
                var unused = response.write("HTTP/1.1 100 Continue\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            }
            exchange = new PipedExchange(user.caller(), head, reader.body(head), response, workers, closed);
        } catch (IOException | RuntimeException e) {
            // the client reports that the connection ended without a response
            request.close();
            response.end();
            return;
        }
        // the stage also captures what dispatch throws
        CompletableFuture.completedStage(exchange)
                .thenCompose(endpoints::dispatch)
                .whenComplete((none, failure) -> {
                    exchange.finish(failure, () -> {
                        AuditLog log = audit.now();
                        if (log != null) {
                            RequestAudit.record(log, user, endpoints.endpoints(), exchange);
                        }
                    });
                    request.close();
                });
    }

    @Override
    public String host() {
        return "localhost";
    }

    @Override
    public InputStream in() {
        return response;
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
                try {
                    request.write(Arrays.copyOfRange(source, offset, offset + length))
                            .get();
                } catch (ExecutionException e) {
                    throw new IOException("the endpoint no longer reads the request", e);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new InterruptedIOException("interrupted");
                }
            }
        };
    }

    @Override
    public void readTimeout(Duration timeout) {
        response.readTimeout(timeout);
    }

    @Override
    public boolean keepsAlive() {
        return false;
    }

    @Override
    public void close() {
        request.close();
        response.close();
        closed.complete(null);
    }
}
