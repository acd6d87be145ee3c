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
package org.pinion.cli.shell.transport;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * One direction of a connection. Writing never blocks; backpressure comes from the future that a writer awaits before its next
 * write, so the pipe holds {@value #BUFFER_BYTES} bytes and one write at most. One reader; any thread.
 */
final class BytePipe extends InputStream {
    private static final int BUFFER_BYTES = 64 << 10;

    private final Executor callbacks;
    private final Deque<ByteBuffer> queued = new ArrayDeque<>();
    private final List<CompletableFuture<Void>> writers = new ArrayList<>();
    private long queuedBytes;
    private long deadlineNanos;
    private boolean written;
    private boolean ended;
    private boolean closed;

    /** @param callbacks resumes a waiting writer, so that it does not go on writing on the reader's thread */
    BytePipe(Executor callbacks) {
        this.callbacks = callbacks;
    }

    /** Takes over the bytes. The future completes when more may be written, and fails when the reader has gone. */
    synchronized CompletableFuture<Void> write(byte[] bytes) {
        if (closed || ended) {
            return CompletableFuture.failedFuture(gone());
        }
        if (bytes.length > 0) {
            queued.add(ByteBuffer.wrap(bytes));
            queuedBytes += bytes.length;
        }
        written = true;
        notifyAll();
        if (queuedBytes <= BUFFER_BYTES) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> writer = new CompletableFuture<>();
        writers.add(writer);
        return writer;
    }

    /** The reader gets the end of the stream after the queued bytes. */
    synchronized void end() {
        ended = true;
        notifyAll();
    }

    /** The reader's waits fail after this moment of {@code System.nanoTime()}; 0 = never. */
    synchronized void deadline(long nanos) {
        deadlineNanos = nanos;
    }

    /** Waits for the first write, which may be empty, or for the end. */
    void awaitWrite() throws IOException {
        await(() -> written);
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        int size = length == 0 ? 0 : take(target, offset, length);
        resumeWriters();
        return size;
    }

    private synchronized void await(BooleanSupplier condition) throws IOException {
        while (!condition.getAsBoolean() && !ended && !closed) {
            long leftNanos = deadlineNanos == 0 ? Long.MAX_VALUE : deadlineNanos - System.nanoTime();
            if (leftNanos <= 0) {
                throw new SocketTimeoutException("Read timed out");
            }
            try {
                TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted");
            }
        }
        if (closed) {
            throw gone();
        }
    }

    private synchronized int take(byte[] target, int offset, int length) throws IOException {
        await(() -> !queued.isEmpty());
        ByteBuffer first = queued.peek();
        if (first == null) {
            return -1;
        }
        int size = Math.min(length, first.remaining());
        first.get(target, offset, size);
        queuedBytes -= size;
        if (!first.hasRemaining()) {
            queued.remove();
        }
        return size;
    }

    /** Drops the queued bytes, and fails a blocked read and all writes. {@link #close} does not, because parsers close their input. */
    void abort() {
        synchronized (this) {
            closed = true;
            queued.clear();
            queuedBytes = 0;
            notifyAll();
        }
        resumeWriters();
    }

    private void resumeWriters() {
        List<CompletableFuture<Void>> resumed;
        boolean failed;
        synchronized (this) {
            if (writers.isEmpty() || queuedBytes > BUFFER_BYTES) {
                return;
            }
            resumed = List.copyOf(writers);
            writers.clear();
            failed = closed;
        }
        for (CompletableFuture<Void> writer : resumed) {
            if (failed) {
                // Not on a worker, because all workers may be waiting for such a write.
                writer.completeExceptionally(gone());
                continue;
            }
            try {
                callbacks.execute(() -> writer.complete(null));
            } catch (RejectedExecutionException stopping) {
                writer.complete(null);
            }
        }
    }

    private static IOException gone() {
        return new IOException("the in-process connection is closed");
    }
}
