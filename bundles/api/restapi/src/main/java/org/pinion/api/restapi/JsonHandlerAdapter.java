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
package org.pinion.api.restapi;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.JsonHandler;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.Route;

/** Serves a route with a {@link JsonHandler}: checks the parameters and writes the result as JSON. */
record JsonHandlerAdapter(Endpoint endpoint, JsonHandler handler, Executors executors) implements Route.Handler {
    private static final Duration STREAM_START_LIMIT = Duration.ofMinutes(2);

    @Override
    public CompletionStage<Void> handle(Exchange exchange) throws Exception {
        try {
            Object result = handler.respond(new CheckedCall(endpoint, exchange));
            if (endpoint.response().isLines()) {
                return Replies.lines(executors, exchange, cursor(result), HandlerResults::write);
            }
            return result instanceof CompletionStage<?> later
                    ? later.thenCompose(value -> document(exchange, value))
                            .exceptionallyCompose(failure -> failed(exchange, failure))
                    : document(exchange, result);
        } catch (HttpStatusException e) {
            return failed(exchange, e);
        }
    }

    private static CompletionStage<Void> document(Exchange exchange, @Nullable Object value) {
        return value == null
                ? Replies.empty(exchange)
                : Replies.document(exchange, 200, out -> HandlerResults.write(out, value));
    }

    /** A refusal keeps the headers that its handler has set. The server would reset them, and log a 5xx as a fault. */
    private static CompletionStage<Void> failed(Exchange exchange, Throwable failure) {
        return ClusterException.of(failure) instanceof HttpStatusException refusal && !exchange.isCommitted()
                ? Replies.error(exchange, refusal.status(), refusal.getMessage())
                : CompletableFuture.failedFuture(failure);
    }

    /** Writing a stream blocks, so a stage is awaited on this worker thread. */
    private Cursor<?> cursor(@Nullable Object result) {
        Object source = result instanceof CompletionStage<?> later ? await(later) : result;
        if (source instanceof Cursor<?> cursor) {
            return cursor;
        }
        if (source instanceof Iterable<?> items) {
            return Cursor.of(items);
        }
        if (source == null) {
            return Cursor.empty();
        }
        throw new IllegalStateException("endpoint " + endpoint + " declares lines but returned a "
                + source.getClass().getName() + "; return an iterable or a cursor");
    }

    private @Nullable Object await(CompletionStage<?> later) {
        return Replies.await(
                later.toCompletableFuture().copy().orTimeout(STREAM_START_LIMIT.toSeconds(), TimeUnit.SECONDS));
    }
}
