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
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.pinion.common.http.wire.HttpResponse;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.http.Exchange;

/**
 * An endpoint's side of an in-process request. The response goes into a pipe. Only the status, the body and
 * the error trailer are passed on; without the other headers, the client cannot be redirected to a socket.
 */
final class PipedExchange implements Exchange {
    private static final String STREAM_ERROR = "x-stream-error";
    private static final int NO_CONTENT = 204;
    private static final int BAD_REQUEST = 400;
    private static final int READ_BYTES = 64 << 10;

    private final Caller caller;
    private final Request request;
    private final BytePipe body;
    private final BytePipe response;
    private final Executor workers;
    private final CompletionStage<Void> abandoned;
    private final Map<String, List<String>> trailers = new ConcurrentHashMap<>();
    private int status = 200;
    private String error = "";
    private String errorBody = "";
    private String auditTarget = "";
    private boolean committed;
    private boolean finished;

    /**
     * How a request ended.
     *
     * @param status 500 if a stream failed after it began
     * @param error the error response or the error of the stream; empty on success
     * @param target what the handler named for the audit log; may be empty
     */
    record Ending(int status, String error, String target) {}

    /** @param abandoned completes when the client closes the connection */
    PipedExchange(
            Caller caller,
            Request request,
            BytePipe body,
            BytePipe response,
            Executor workers,
            CompletionStage<Void> abandoned) {
        this.caller = caller;
        this.request = request;
        this.body = body;
        this.response = response;
        this.workers = workers;
        this.abandoned = abandoned;
    }

    @Override
    public Request request() {
        return request;
    }

    @Override
    public Caller caller() {
        return caller;
    }

    @Override
    public synchronized void auditTarget(String target) {
        auditTarget = target;
    }

    /** The response as the client sees it, once there has been a write or the end. */
    synchronized HttpResponse response() {
        return new HttpResponse(status, Map.of(), response, trailers);
    }

    synchronized Ending ending() {
        return new Ending(
                status < BAD_REQUEST && !error.isEmpty() ? ErrorCode.INTERNAL.httpStatus() : status,
                error.isEmpty() ? errorBody : error,
                auditTarget);
    }

    @Override
    public InputStream body() {
        return body;
    }

    @Override
    public CompletionStage<Optional<ByteBuffer>> read() {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        byte[] bytes = new byte[READ_BYTES];
                        int size = body.read(bytes);
                        return size < 0 ? Optional.empty() : Optional.of(ByteBuffer.wrap(bytes, 0, size));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                workers);
    }

    @Override
    public synchronized Exchange status(int newStatus) {
        if (!committed) {
            status = newStatus;
        }
        return this;
    }

    @Override
    public Exchange header(String name, String value) {
        return this;
    }

    @Override
    public Exchange announceTrailer(String name) {
        return this;
    }

    @Override
    public synchronized Exchange trailer(String name, String value) {
        if (name.equalsIgnoreCase(STREAM_ERROR)) {
            error = value;
        }
        return this;
    }

    @Override
    public synchronized CompletionStage<Void> write(ByteBuffer data) {
        int size = status == NO_CONTENT ? 0 : data.remaining();
        if (status >= BAD_REQUEST && errorBody.isEmpty()) {
            errorBody = StandardCharsets.UTF_8.decode(data.duplicate()).toString();
        }
        byte[] bytes = new byte[size];
        data.get(bytes);
        committed = true;
        return response.write(bytes);
    }

    @Override
    public synchronized boolean isCommitted() {
        return committed;
    }

    @Override
    public void onStop(Runnable task) {
        abandoned.thenRun(() -> {
            if (!isFinished()) {
                task.run();
            }
        });
    }

    private synchronized boolean isFinished() {
        return finished;
    }

    /**
     * Ends the response. A failure becomes an error response or, after the first write, the error trailer.
     *
     * @param beforeEnd runs when the {@link #ending} is known and the client still waits
     */
    synchronized void finish(@Nullable Throwable failure, Runnable beforeEnd) {
        finished = true;
        if (failure != null) {
            ClusterException cause = ClusterException.of(failure);
            error = String.valueOf(cause.getMessage());
            if (!committed) {
                status = cause.httpStatus();
                var unused = write(StandardCharsets.UTF_8.encode(error));
            }
        }
        beforeEnd.run();
        committed = true;
        trailers.put(STREAM_ERROR, List.of(error.replaceAll("[\r\n]+", " ")));
        response.end();
        body.abort();
    }
}
