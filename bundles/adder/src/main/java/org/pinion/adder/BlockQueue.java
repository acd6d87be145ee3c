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
package org.pinion.adder;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.replication.PushStream;
import org.pinion.spi.rpc.NodeWithMeta;

/**
 * Blocks between the builder of a DAG and one destination. The builder waits while too much is queued, the destination
 * while nothing is. Each side may give up; the other one hears of it at its next call.
 */
final class BlockQueue implements Cursor<NodeWithMeta> {
    private final long maxBytes;
    private final Queue<NodeWithMeta> queued = new ArrayDeque<>();
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private long bytes;
    private long takenBytes;
    private boolean ended;
    private boolean aborted;
    private boolean abandoned;

    /** Creates a queue that is full from {@code maxBytes} on. */
    BlockQueue(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Waits until the queue is not full, or the destination has given up; false after the timeout. */
    boolean awaitCapacity(Duration timeout) throws InterruptedException {
        lock.lock();
        try {
            long left = timeout.toNanos();
            while (!abandoned && bytes >= maxBytes) {
                if (left <= 0) {
                    return false;
                }
                left = changed.awaitNanos(left);
            }
            return true;
        } finally {
            lock.unlock();
        }
    }

    /** Queues a block without waiting; false if the destination has given up. */
    boolean put(NodeWithMeta block) {
        lock.lock();
        try {
            if (abandoned) {
                return false;
            }
            queued.add(block);
            bytes += weight(block);
            changed.signalAll();
            return true;
        } finally {
            lock.unlock();
        }
    }

    /** The bytes that a block counts in queues; small blocks cost memory too. */
    static long weight(NodeWithMeta block) {
        return (long) block.data().length + PushStream.BLOCK_OVERHEAD_BYTES;
    }

    long queuedBytes() {
        return read(() -> bytes);
    }

    /** The bytes that the destination has taken. */
    long takenBytes() {
        return read(() -> takenBytes);
    }

    private long read(LongSupplier value) {
        lock.lock();
        try {
            return value.getAsLong();
        } finally {
            lock.unlock();
        }
    }

    /** No more blocks will come. */
    void end() {
        set(() -> ended = true);
    }

    /** The blocks so far are not all there should be: the destination fails. */
    void abort() {
        set(() -> aborted = true);
    }

    private void set(Runnable change) {
        lock.lock();
        try {
            change.run();
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public @Nullable NodeWithMeta next() {
        lock.lock();
        try {
            while (queued.isEmpty() && !ended && !aborted && !abandoned) {
                changed.await();
            }
            if (aborted || abandoned) {
                throw new ClusterException(ErrorCode.UNAVAILABLE, "the add was given up");
            }
            NodeWithMeta block = queued.poll();
            if (block != null) {
                bytes -= weight(block);
                takenBytes += weight(block);
                changed.signalAll();
            }
            return block;
        } catch (InterruptedException e) {
            throw Delivery.interrupted(e);
        } finally {
            lock.unlock();
        }
    }

    /** The destination takes no more. */
    @Override
    public void close() {
        set(() -> {
            abandoned = true;
            queued.clear();
            bytes = 0;
        });
    }
}
