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
package org.pinion.api.server.dispatch;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.eclipse.jetty.io.EofException;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;
import org.pinion.api.server.exchange.JettyExchange;
import org.pinion.api.server.exchange.ResponseWriter;
import org.pinion.api.server.requestlog.RequestSecrets;
import org.pinion.spi.ClusterException;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.Route;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the routes of one API, tracks the running requests, and turns failures into responses. Thread-safe. */
final class RouteRunner {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.api.server");
    private static final Duration CLOSE_WAIT = Duration.ofSeconds(2);

    private final HttpApi api;
    private final @Nullable Route otherwise;
    private final Map<JettyExchange, CompletableFuture<Void>> running = new ConcurrentHashMap<>();
    private volatile @Nullable String stopping;

    RouteRunner(HttpApi api, @Nullable Route otherwise) {
        this.api = api;
        this.otherwise = otherwise;
    }

    boolean isStopping() {
        return stopping != null;
    }

    /** Ends the running requests with an error and waits briefly for them. */
    void stop() {
        String reason = api.name() + " is stopping";
        stopping = reason;
        running.keySet().forEach(exchange -> exchange.stop(reason));
        try {
            ended().get(CLOSE_WAIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            LOG.debug("api={} closed with {} requests running", api.name(), running.size());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        // The budget outlives the server, which drops the tasks that would end these requests.
        running.keySet().forEach(exchange -> exchange.memory().close());
    }

    /** Completes when the requests that are running now have ended. */
    CompletableFuture<Void> ended() {
        return CompletableFuture.allOf(running.values().toArray(CompletableFuture<?>[]::new));
    }

    /** Runs the handler of a route and completes {@code end} when its response has ended. */
    void run(Route route, Route.Handler handler, JettyExchange exchange, Callback end) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        running.put(exchange, ended);
        Callback last = Callback.from(end, () -> {
            exchange.ended();
            running.remove(exchange);
            ended.complete(null);
        });
        String reason = stopping;
        if (reason != null) {
            refuse(exchange, 503, reason, last);
            return;
        }
        CompletionStage<Void> stage;
        try {
            stage = handler.handle(exchange);
        } catch (Throwable failure) {
            if (failure instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            stage = CompletableFuture.failedFuture(failure);
            rethrowFatal(failure, last);
        }
        stage.whenComplete((done, failure) -> {
            if (exchange.isCompleteWithoutBody()) {
                exchange.finish(last);
            } else if (failure != null) {
                failed(route, exchange, failure, last);
            } else if (!exchange.streamError().isEmpty() && exchange.prefersErrorResponse()) {
                String error = exchange.streamError();
                exchange.reset();
                refuse(exchange, 500, error, last);
            } else {
                exchange.finish(last);
            }
        });
    }

    private static void rethrowFatal(Throwable failure, Callback last) {
        if (failure instanceof VirtualMachineError fatal) {
            last.failed(fatal);
            throw fatal;
        }
    }

    private void failed(Route route, JettyExchange exchange, Throwable failure, Callback last) {
        ClusterException error = ClusterException.of(failure);
        int status = error.httpStatus();
        exchange.failed(status, String.valueOf(error.getMessage()));
        if (error.getCause() instanceof EofException) {
            LOG.debug("api={} route={} client left: {}", api.name(), route.name(), error.getMessage());
            exchange.abort(last, failure);
            return;
        }
        log(route, exchange, error, failure);
        if (!exchange.isCommitted() || exchange.prefersErrorResponse()) {
            exchange.reset();
            refuse(exchange, status, error.getMessage(), error, last);
        } else if (!route.equals(otherwise) && exchange.hasTrailer(ResponseWriter.STREAM_ERROR)) {
            exchange.trailer(ResponseWriter.STREAM_ERROR, String.valueOf(error.getMessage()));
            exchange.finish(last);
        } else {
            exchange.abort(last, failure);
        }
    }

    private void log(Route route, JettyExchange exchange, ClusterException error, Throwable failure) {
        int status = error.httpStatus();
        // The budget reports its refusals itself, once a minute, and a client may leave at any time.
        boolean isRoutine = status < 500 || exchange.memory().isRefused() || exchange.hasLostClient();
        if (isRoutine && !LOG.isDebugEnabled()) {
            return;
        }
        String message = String.valueOf(error.getMessage());
        String clean = RequestSecrets.message(api, exchange.request(), message);
        String line = clean.replaceAll("[\\r\\n]+", " ");
        if (isRoutine) {
            LOG.debug("api={} route={} status={} error={}", api.name(), route.name(), status, line);
            return;
        }
        LOG.warn("api={} route={} status={} error={}", api.name(), route.name(), status, line);
        // The stack trace repeats the message.
        if (clean.equals(message)) {
            LOG.debug("api={} route={}", api.name(), route.name(), failure);
        }
    }

    /** Sends an error response in the API's format. */
    void refuse(JettyExchange exchange, int status, String message, Callback end) {
        refuse(exchange, status, message, null, end);
    }

    /** The same for an exception that the API may know; {@code cause} is null if there is none. */
    void refuse(JettyExchange exchange, int status, String message, @Nullable ClusterException cause, Callback end) {
        exchange.failed(status, message);
        try {
            exchange.allowErrorResponse();
            if (cause == null) {
                api.fail(exchange, status, message);
            } else {
                api.fail(exchange, cause);
            }
            exchange.finish(end);
        } catch (RuntimeException e) {
            LOG.warn("api={} could not respond with status={}: {}", api.name(), status, e.toString());
            end.failed(e);
        }
    }
}
