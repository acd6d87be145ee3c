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
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.StepwiseTask;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.exec.MemoryBudget;
import org.pinion.spi.exec.MemoryUse;
import org.pinion.spi.exec.Reservation;
import org.pinion.spi.http.Exchange;

/**
 * Writes a body as far as the socket takes it without waiting. While the budget has no memory for its current block, it sends a resumable
 * body through a small buffer, drops the block at each pause, and reads and verifies it again afterwards. For one thread at a time.
 */
final class BodySender implements AutoCloseable {
    /** Nothing is sent before this much has been read, so that an early failure can still become a status. */
    private static final int MIN_BATCH_BYTES = 64 << 10;

    /** The JDK copies each write into a direct buffer of its size, which the thread then keeps. */
    private static final int MAX_WRITE_BYTES = 256 << 10;

    private static final int SMALL_BUFFER_BYTES = 8 << 10;

    /** A usual block, and the decoded nodes above it. */
    private static final int KEPT_BYTES = 384 << 10;

    /** A fast client gives up its thread after this much, so that others get their turn. */
    private static final int TURN_BYTES = 8 << 20;

    private final Exchange exchange;
    private final ResponseBody body;
    private final Runnable head;
    private final Runnable trim;
    private final MemoryBudget budget;
    private final UnsentBytes unsent = new UnsentBytes();

    /** Covers the current block; null while a resumable body has none. */
    private @Nullable Reservation kept;

    private long keptBytes;
    private @Nullable ByteBuffer smallBuffer;
    private @Nullable StepwiseTask task;
    private boolean isWritten;

    /** Thrown once the bytes before it have been sent. */
    private @Nullable Exception failure;

    private long position;

    /**
     * Prepares to send a body whose reservation has been granted.
     *
     * @param head sets the status and the headers
     * @param trim drops what the source of the blocks has in memory
     */
    BodySender(
            Exchange exchange,
            ResponseBody body,
            Reservation granted,
            Runnable head,
            Runnable trim,
            MemoryBudget budget) {
        this.exchange = exchange;
        this.body = body;
        this.head = head;
        this.trim = trim;
        this.budget = budget;
        kept = body.isResumable() ? null : granted;
        keptBytes = body.isResumable() ? KEPT_BYTES : body.reservedBytes();
    }

    /** Returns the write after which it has to be called again, or null once everything has been sent. Blocks only for blocks. */
    @Nullable
    CompletableFuture<Void> sendSome() throws Exception {
        long end = position + TURN_BYTES;
        boolean hasAskedForMemory = false;
        while (fill()) {
            if (kept == null && !hasAskedForMemory && unsent.size() > SMALL_BUFFER_BYTES) {
                hasAskedForMemory = true;
                kept = budget.tryReserve(MemoryUse.KEPT_BLOCK, "", keptBytes).orElse(null);
            }
            CompletableFuture<Void> write = writeNext();
            if (!write.isDone() || position >= end) {
                if (kept == null) {
                    dropBlock();
                }
                return write;
            }
            Exchanges.await(write);
        }
        commit();
        return null;
    }

    /** Returns whether there is anything left to send. */
    private boolean fill() throws Exception {
        if (unsent.size() == 0) {
            try {
                while (!isWritten && unsent.size() < MIN_BATCH_BYTES) {
                    task = task == null ? body.writer().open(unsent, position) : task;
                    isWritten = !task.step();
                }
            } catch (IOException | RuntimeException e) {
                isWritten = true;
                failure = e;
            }
        }
        if (failure != null
                && (unsent.size() == 0 || (failure instanceof HttpStatusException && !exchange.isCommitted()))) {
            throw failure;
        }
        return unsent.size() > 0;
    }

    private CompletableFuture<Void> writeNext() {
        ByteBuffer next;
        if (kept != null) {
            if (unsent.size() + ResponseBody.STATE_BYTES > keptBytes) {
                keptBytes = unsent.size() + ResponseBody.STATE_BYTES;
                kept.resize(keptBytes);
            }
            next = unsent.take(MAX_WRITE_BYTES);
        } else {
            // A slice would keep the whole block in memory until the write completes.
            if (smallBuffer == null) {
                smallBuffer = ByteBuffer.allocate(
                        isWritten ? (int) Math.min(unsent.size(), SMALL_BUFFER_BYTES) : SMALL_BUFFER_BYTES);
            }
            next = unsent.moveTo(smallBuffer);
        }
        position += next.remaining();
        commit();
        return exchange.write(next).toCompletableFuture();
    }

    private void commit() {
        if (!exchange.isCommitted()) {
            head.run();
        }
    }

    private void dropBlock() {
        if (unsent.size() > 0) {
            isWritten = false;
            failure = null;
        }
        task = null;
        unsent.clear();
        trim.run();
    }

    @Override
    public void close() {
        if (kept != null) {
            kept.close();
        }
    }
}
