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
package org.pinion.api.common;

import java.io.IOException;
import java.util.concurrent.CompletionStage;
import org.pinion.common.PeerSize;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.http.Exchange;

/** Serves the requests of an API that read content. A request holds a thread while it reads blocks, and none while its client reads. Thread-safe. */
public final class Downloads implements AutoCloseable {
    /** Few, because each holds a block while it waits for a core. */
    private static final int MAX_SENDING = Math.max(32, 4 * Runtime.getRuntime().availableProcessors());

    /** The queue holds each download at most once, and the memory budget admits fewer. */
    private static final int MAX_QUEUED_SENDS = 1 << 20;

    /** A queued request has no reservation yet, so the size of the budget limits their number. */
    private static final int QUEUED_PER_MIB = 32;

    /** The threads that may wait for blocks from other nodes, beside those that work. */
    private static final int WAITING_PER_MIB = 3;

    /** Beyond this budget, threads are scarcer than memory. */
    private static final int MAX_MIB = 512;

    private final Executors executors;
    private final DownloadThreads handlers;
    private final DownloadThreads senders;

    /** Looks up what a request asks for. It responds itself, or leaves a body with {@link Download#send}. May block. */
    @FunctionalInterface
    public interface Handler {
        /** Its failure goes to the {@link FailureHandler}. */
        void handle(Download download) throws Exception;
    }

    /** Reports the failure of a handler or of its body, which may have begun. May block. */
    @FunctionalInterface
    public interface FailureHandler {
        /** What it throws is left to the server. */
        void handle(Exception failure) throws IOException;
    }

    /** {@code name} is that of the threads, and {@code maxHandlers} the number of handlers that run at once. */
    public Downloads(String name, int maxHandlers, Executors executors) {
        this.executors = executors;
        int mib = Math.min(MAX_MIB, PeerSize.TRANSFER_MIB.value());
        handlers = new DownloadThreads(name, maxHandlers, mib * WAITING_PER_MIB, mib * QUEUED_PER_MIB, executors);
        senders = new DownloadThreads(name + ".send", MAX_SENDING, mib * WAITING_PER_MIB, MAX_QUEUED_SENDS, executors);
    }

    /** Serves a request without blocking. The result fails with {@code UNAVAILABLE} if too many wait for a thread. */
    public CompletionStage<Void> serve(Exchange exchange, Handler handler, FailureHandler failures) {
        Download download = new Download(exchange, failures, senders, executors);
        download.submit(handlers, () -> download.start(handler));
        return download.end();
    }

    /** As {@link #serve}, but runs the handler on the calling thread. */
    public CompletionStage<Void> serveHere(Exchange exchange, Handler handler, FailureHandler failures) {
        Download download = new Download(exchange, failures, senders, executors);
        download.start(handler);
        return download.end();
    }

    /** Interrupts the running work. A download that waits for its client ends with its next write. */
    @Override
    public void close() {
        handlers.close();
        senders.close();
    }
}
