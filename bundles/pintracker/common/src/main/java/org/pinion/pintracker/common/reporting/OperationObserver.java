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
package org.pinion.pintracker.common.reporting;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.pinion.pintracker.common.queue.TrackerOperation;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.observations.OperationListener;
import org.pinion.spi.observations.Span;

/** Starts calls to the IPFS node, traces them, and notifies the operation listeners when they end. Thread-safe. */
public final class OperationObserver {
    private final Executors executors;
    private final String part;
    private final List<OperationListener> listeners = new CopyOnWriteArrayList<>();

    /** Takes the name of the tracker, under which operations are reported. */
    public OperationObserver(Executors executors, String part) {
        this.executors = executors;
        this.part = part;
    }

    public void add(OperationListener listener) {
        listeners.add(listener);
    }

    public void remove(OperationListener listener) {
        listeners.remove(listener);
    }

    /** Starts a call. An exception from the connector becomes a failed future. */
    public CompletableFuture<Void> begin(TrackerOperation operation, Supplier<CompletableFuture<Void>> work) {
        if (listeners.isEmpty()) {
            return begin(work);
        }
        long began = executors.nanoTime();
        // the request that woke the tracker is not the parent of this operation
        Span before = Span.enter(null);
        try {
            Span span = Span.begin(listeners);
            Span.enter(span);
            CompletableFuture<Void> future = begin(work);
            future.whenComplete((nothing, failure) -> {
                String outcome = failure == null ? "ok" : future.isCancelled() ? "cancelled" : "error";
                org.pinion.spi.observations.Operation ended = new org.pinion.spi.observations.Operation(
                                org.pinion.spi.observations.Operation.Kind.PIN_TRACKER,
                                part,
                                operation.kind() == TrackerOperation.Kind.PIN ? "pin" : "unpin",
                                "",
                                outcome,
                                Duration.ofNanos(executors.nanoTime() - began),
                                0,
                                0)
                        .in(span, operation.cid().toString());
                listeners.forEach(listener -> listener.ended(ended));
            });
            return future;
        } finally {
            Span.enter(before);
        }
    }

    private static CompletableFuture<Void> begin(Supplier<CompletableFuture<Void>> work) {
        try {
            return work.get();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
