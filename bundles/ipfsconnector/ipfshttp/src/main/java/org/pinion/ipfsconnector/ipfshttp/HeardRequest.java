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
package org.pinion.ipfsconnector.ipfshttp;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.observations.Operation;
import org.pinion.spi.observations.OperationListener;
import org.pinion.spi.observations.Span;

/** Tells the listeners of one request to the node, once it has ended. */
final class HeardRequest {
    /** As the reference counts requests that got no answer. */
    private static final int NO_ANSWER = 500;

    private final List<OperationListener> listeners;
    private final Executors executors;
    private final String command;
    private final long began;
    private final @Nullable Span span;

    HeardRequest(List<OperationListener> listeners, Executors executors, String command) {
        this.listeners = listeners;
        this.executors = executors;
        this.command = command;
        began = executors.nanoTime();
        span = Span.begin(listeners);
    }

    void addTraceHeader(Map<String, String> headers) {
        if (span != null) {
            headers.put("traceparent", span.traceparent());
        }
    }

    /** {@code status} is 0 if there was no response. */
    void ended(int status, long receivedBytes, long sentBytes) {
        int arguments = command.indexOf('?');
        Operation operation = new Operation(
                        Operation.Kind.HTTP_CLIENT,
                        "ipfshttp",
                        arguments < 0 ? command : command.substring(0, arguments),
                        "POST",
                        Integer.toString(status == 0 ? NO_ANSWER : status),
                        Duration.ofNanos(executors.nanoTime() - began),
                        receivedBytes,
                        sentBytes)
                .in(span, arguments < 0 ? "" : command.substring(arguments + 1));
        listeners.forEach(listener -> listener.ended(operation));
    }
}
