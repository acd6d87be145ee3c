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
package org.pinion.ipfsconnector.embedded.push;

import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.libp2p.api.MessageReader;
import org.pinion.libp2p.api.Stream;
import org.pinion.spi.ClusterException;
import org.pinion.spi.replication.PushStream;

/**
 * Reads the messages and blocks of an authenticated stream ahead of a worker. The event loop assembles them, so the
 * worker is woken once for a block and not for each network packet. Thread-safe.
 */
final class PushReader {

    private static final int READ_AHEAD_BYTES = 1 << 20;

    private final Stream stream;
    private final MessageReader messages;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition arrived = lock.newCondition();
    private final Queue<byte[]> queue = new ArrayDeque<>();
    private long queuedBytes;
    private boolean paused;
    private @Nullable Throwable failure;

    private PushReader(Stream stream) {
        this.stream = stream;
        messages = new MessageReader(stream, Blockstore.MAX_BLOCK_BYTES);
    }

    /** Takes over all reading of a stream. */
    static PushReader start(Stream stream) {
        PushReader reader = new PushReader(stream);
        reader.readAhead();
        return reader;
    }

    /** Loops while messages are at hand, because recursion could exhaust the stack. */
    private void readAhead() {
        while (true) {
            CompletableFuture<Optional<byte[]>> next = messages.read().toCompletableFuture();
            if (!next.isDone() || next.isCompletedExceptionally()) {
                next.whenComplete((message, error) -> {
                    if (error != null ? fail(error) : add(message)) {
                        readAhead();
                    }
                });
                return;
            }
            if (!add(next.join())) {
                return;
            }
        }
    }

    /** Returns whether to read on. */
    private boolean add(Optional<byte[]> message) {
        if (message.isEmpty()) {
            return fail(new EOFException("the stream ended before the last block"));
        }
        lock.lock();
        try {
            queue.add(message.get());
            queuedBytes += message.get().length + PushStream.BLOCK_OVERHEAD_BYTES;
            paused = queuedBytes >= READ_AHEAD_BYTES;
            arrived.signal();
            return !paused;
        } finally {
            lock.unlock();
        }
    }

    private boolean fail(Throwable error) {
        lock.lock();
        try {
            failure = error;
            arrived.signal();
            return false;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Returns the next message, or the data that follows a {@code BLOCK}.
     *
     * @throws IOException if the stream has ended or failed, or nothing arrives within the timeout
     */
    byte[] take(long timeoutNanos) throws IOException, InterruptedException {
        byte[] message;
        boolean resume;
        lock.lock();
        try {
            long left = timeoutNanos;
            while (queue.isEmpty()) {
                if (failure != null) {
                    throw new IOException(ClusterException.of(failure).getMessage(), failure);
                }
                if (left <= 0) {
                    throw new IOException("the next block from " + stream.remotePeer() + " did not arrive in time");
                }
                left = arrived.awaitNanos(left);
            }
            message = queue.remove();
            queuedBytes -= message.length + PushStream.BLOCK_OVERHEAD_BYTES;
            resume = paused && queuedBytes <= READ_AHEAD_BYTES / 2;
            paused &= !resume;
        } finally {
            lock.unlock();
        }
        if (resume) {
            readAhead();
        }
        return message;
    }

    /** Returns whether {@link #take} has a message without waiting. */
    boolean hasMessage() {
        lock.lock();
        try {
            return !queue.isEmpty();
        } finally {
            lock.unlock();
        }
    }
}
