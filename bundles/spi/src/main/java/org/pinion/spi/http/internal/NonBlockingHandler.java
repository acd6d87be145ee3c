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
package org.pinion.spi.http.internal;

import java.util.concurrent.CompletionStage;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.Route;

/**
 * A handler that can start a request without blocking, so the server may call it on the selector thread. That saves a thread
 * hand-off, and the route is still answered when every worker thread is busy. A request is on a worker thread if the
 * check of its credential may block.
 */
@FunctionalInterface
public interface NonBlockingHandler extends Route.Handler {
    /**
     * Starts the response and returns at once. This method must not read the datastore, call {@link Exchange#body}, wait for a
     * stage or call other components: while it runs, no other connection of the listener is served. Failures are reported as for
     * {@link Route.Handler#handle}.
     */
    CompletionStage<Void> start(Exchange exchange);

    /** Called instead of {@link #start} when the request is on a worker thread, which may block. */
    @Override
    default CompletionStage<Void> handle(Exchange exchange) {
        return start(exchange);
    }
}
