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
package org.pinion.api.server.exchange;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.NanoTime;
import org.eclipse.jetty.util.thread.Scheduler;
import org.jspecify.annotations.Nullable;
import org.pinion.api.server.transport.DisconnectAwareEndPoint;
import org.pinion.spi.exec.MemoryBudget;
import org.pinion.spi.exec.MemoryUse;
import org.pinion.spi.exec.Reservation;

/**
 * Bounds what a slow client of a download costs. In a crowd it limits the socket's send buffer, which counts towards a container's memory.
 * It aborts a response that its client has stopped reading, if other work waits for its memory or the send buffers exceed their share. Thread-safe.
 */
final class SlowReaderWatch {
    private static final Duration INTERVAL = Duration.ofSeconds(5);
    private static final Duration MIN_PATIENCE = Duration.ofSeconds(10);

    /** A write completes only when much of the send buffer has been read, so a large buffer hides the progress of a slow client. */
    private static final long MIN_BYTES_PER_SECOND = 8 << 10;

    /** The client's own buffer hides its progress too. It can hold no more than was sent, so each of these amounts earns a second. */
    private static final long SENT_BYTES_PER_SECOND = 16 << 10;

    /** Together with {@link #INTERVAL}, less than a request waits for memory. */
    private static final long MAX_EARNED_SECONDS = 20;

    private static final int MIN_BUFFER_BYTES = 32 << 10;

    /** With a larger share, the kernel's own tuning stays in force. */
    private static final int MAX_BUFFER_BYTES = 512 << 10;

    private final Request request;
    private final MemoryBudget budget;
    private final Reservation reservation;
    private final @Nullable DisconnectAwareEndPoint socket;

    private CompletableFuture<Void> write = CompletableFuture.completedFuture(null);
    private long blockedNanos;
    private long sentBytes;

    /** How long the current write may take; null until it has been checked once. */
    private @Nullable Duration patience;

    private Scheduler.@Nullable Task timer;

    SlowReaderWatch(Request request, MemoryBudget budget, Reservation reservation) {
        this.request = request;
        this.budget = budget;
        this.reservation = reservation;
        socket = DisconnectAwareEndPoint.of(request);
        limitBuffer(socket, budget);
    }

    /** Linux doubles the size, so all buffers together are about as large as the budget. */
    private static long bufferShare(MemoryBudget budget) {
        int downloads = budget.reservations(MemoryUse.DOWNLOAD) + budget.reservations(MemoryUse.EXPORT);
        return budget.totalBytes() / 2 / Math.max(1, downloads);
    }

    private static void limitBuffer(@Nullable DisconnectAwareEndPoint socket, MemoryBudget budget) {
        long share = bufferShare(budget);
        if (socket != null && (share < MAX_BUFFER_BYTES || socket.hasFixedSendBuffer())) {
            socket.fixSendBuffer((int) Math.max(MIN_BUFFER_BYTES, Math.min(share, Integer.MAX_VALUE / 2)));
        }
    }

    /** Takes each write, and watches one that the socket has not accepted at once. */
    synchronized void writing(CompletableFuture<Void> pending, int bytes) {
        sentBytes += bytes;
        if (pending.isDone()) {
            return;
        }
        write = pending;
        blockedNanos = NanoTime.now();
        patience = null;
        if (timer == null) {
            schedule();
        }
    }

    private void schedule() {
        timer = request.getConnectionMetaData().getConnector().getScheduler().schedule(this::check, INTERVAL);
    }

    private void check() {
        if (isAbandoned()) {
            if (socket != null && !RequestBody.isHttp2(request)) {
                // The kernel would keep the unsent bytes of a closed socket for minutes.
                socket.resetOnClose(true);
            }
            RequestBody.abort(
                    request, new TimeoutException("the client has stopped reading, and others need its memory"));
        }
    }

    private synchronized boolean isAbandoned() {
        timer = null;
        if (write.isDone()) {
            return false;
        }
        if (patience == null) {
            long bufferBytes = socket == null ? 0 : socket.sendBufferBytes();
            long earned = Math.min(MAX_EARNED_SECONDS, sentBytes / SENT_BYTES_PER_SECOND);
            patience = Duration.ofSeconds(
                    Math.max(MIN_PATIENCE.toSeconds(), Math.max(earned, bufferBytes / MIN_BYTES_PER_SECOND)));
            limitBuffer(socket, budget);
        }
        if (NanoTime.since(blockedNanos) > patience.toNanos()
                && (reservation.isContended() || bufferShare(budget) < MIN_BUFFER_BYTES)) {
            return true;
        }
        schedule();
        return false;
    }

    synchronized void close() {
        write = CompletableFuture.completedFuture(null);
        if (timer != null) {
            timer.cancel();
        }
    }
}
