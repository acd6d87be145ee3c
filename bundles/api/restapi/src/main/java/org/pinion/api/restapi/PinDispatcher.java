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

import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import org.pinion.common.PeerSize;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.InlinePermit;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.internal.NonBlockingHandler;

/**
 * Takes pin requests from the server's selector to a few threads of its own. A pin reads the datastore, so it must not run on the
 * selector. It only queues its write, though, so one thread serves many clients in turn, where the server's pool would wake a
 * thread for every request. Any thread.
 */
final class PinDispatcher implements NonBlockingHandler, AutoCloseable {
    private static final int MAX_QUEUED = 4096;

    private final Workers workers;
    private final BiFunction<Exchange, InlinePermit, CompletionStage<Void>> pin;

    /** Requests that are queued or running here. */
    private final AtomicInteger pending = new AtomicInteger();

    PinDispatcher(Executors executors, BiFunction<Exchange, InlinePermit, CompletionStage<Void>> pin) {
        this.workers = executors.workers("api.restapi.pins", PeerSize.PIN_THREADS.value(), MAX_QUEUED);
        this.pin = pin;
    }

    @Override
    public CompletionStage<Void> start(Exchange exchange) {
        pending.incrementAndGet();
        return workers.call("too many pin requests are waiting, try again", () -> run(exchange))
                .whenComplete((response, failure) -> pending.decrementAndGet())
                .thenCompose(response -> response);
    }

    /** Only a lone request may fsync on this thread. Requests that are queued behind it would miss the group commit. */
    private CompletionStage<Void> run(Exchange exchange) {
        return pending.get() == 1 ? handle(exchange) : pin.apply(exchange, InlinePermit.NONE);
    }

    @Override
    public CompletionStage<Void> handle(Exchange exchange) {
        return pin.apply(exchange, InlinePermit.forCurrentThread());
    }

    @Override
    public void close() {
        workers.close();
    }
}
