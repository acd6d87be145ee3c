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

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pinion.common.http.ForwardingExchange;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.endpoint.internal.EndpointRegistry;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.Route;

/**
 * A request from inside the peer. It does what the HTTP server does for other requests: the head of the response is held back
 * until the first write, so that a failure can still replace it.
 */
final class InProcessExchange extends ForwardingExchange {
    private static final Caller IN_PROCESS = Caller.operator("", "in-process");

    private final Exchange caller;
    private final List<Runnable> head = new ArrayList<>();
    private boolean hasErrorTrailer;
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();

    InProcessExchange(Exchange caller, Map<String, String> variables) {
        super(caller, variables, caller.request().headers());
        this.caller = caller;
    }

    /** Code inside the peer is the operator, unless it names a caller. */
    @Override
    public Caller caller() {
        Caller named = super.caller();
        return named.kind() == Caller.Kind.ANONYMOUS ? IN_PROCESS : named;
    }

    /** Runs a handler and reports its failure as {@link EndpointRegistry#dispatch} specifies. */
    CompletionStage<Void> run(Route.Handler handler) {
        CompletionStage<Void> response;
        try {
            response = handler.handle(this);
        } catch (Exception | LinkageError e) {
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            response = CompletableFuture.failedFuture(e);
        }
        return response.thenRun(this::sendHead).exceptionallyCompose(this::failed);
    }

    private CompletionStage<Void> failed(Throwable failure) {
        ClusterException error = ClusterException.of(failure);
        if (!isCommitted()) {
            return Replies.error(caller, error.httpStatus(), error.getMessage());
        }
        if (!hasErrorTrailer) {
            return CompletableFuture.failedFuture(error);
        }
        caller.trailer(Replies.STREAM_ERROR, error.getMessage());
        return CompletableFuture.completedFuture(null);
    }

    /** Ends a handler that waits, and fails the following writes of one that is streaming. */
    void stop() {
        stopped.complete(null);
    }

    @Override
    public void onStop(Runnable task) {
        stopped.thenRun(task);
        caller.onStop(this::stop);
    }

    private void sendHead() {
        head.forEach(Runnable::run);
        head.clear();
    }

    @Override
    public Exchange status(int status) {
        head.add(() -> caller.status(status));
        return this;
    }

    @Override
    public Exchange header(String name, String value) {
        head.add(() -> caller.header(name, value));
        return this;
    }

    @Override
    public Exchange announceTrailer(String name) {
        hasErrorTrailer |= name.equalsIgnoreCase(Replies.STREAM_ERROR);
        head.add(() -> caller.announceTrailer(name));
        return this;
    }

    @Override
    public Exchange trailer(String name, String value) {
        head.add(() -> caller.trailer(name, value));
        return this;
    }

    @Override
    public CompletionStage<Void> write(ByteBuffer data) {
        if (stopped.isDone()) {
            return CompletableFuture.failedFuture(new ClusterException(ErrorCode.UNAVAILABLE, "restapi is stopping"));
        }
        sendHead();
        return caller.write(data);
    }
}
