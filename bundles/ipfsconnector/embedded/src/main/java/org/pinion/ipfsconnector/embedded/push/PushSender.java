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

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntSupplier;
import org.pinion.ipfsconnector.embedded.network.IpfsNetwork;
import org.pinion.ipld.dag.Block;
import org.pinion.libp2p.api.Stream;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.replication.PushStream;

/**
 * The adding node's end of a push to one holder. It sends the blocks, or only their CIDs if another holder forwards the
 * data. It keeps every block until the holder has acknowledged it, so that it can take over when forwarding fails.
 * Thread-safe.
 */
final class PushSender implements PushStream {

    /** The most unacknowledged bytes at which the adder waits. All holders of an add share the arrays. */
    static final long WINDOW_BYTES = 4 << 20;

    /** What a holder reads ahead of its disk, and more than it leaves unacknowledged. */
    private static final long MIN_WINDOW_BYTES = 1 << 20;

    /** What all pushes to one holder share beyond that. Its host resets streams when too many bytes wait for their readers. */
    private static final long SHARED_WINDOW_BYTES = 12 << 20;

    private final PushDialer.Accepted holder;
    private final PushWriter writer;
    private final Lane lane;
    private final IntSupplier pushesToHolder;
    private final Runnable onForwardingFailed;
    private final CompletableFuture<Void> stored = new CompletableFuture<>();
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final Queue<Block> unacknowledged = new ArrayDeque<>();
    private long receivedBlocks;
    private volatile long receivedBytes;
    private volatile long backlogBytes;
    private boolean forwarded;
    private boolean ended;

    /**
     * Prepares a push on a stream whose ticket was accepted.
     *
     * @param lane handles the holder's responses, which may cause writes
     * @param pushesToHolder how many pushes run from this node to that holder; at least 1
     */
    PushSender(PushDialer.Accepted holder, Lane lane, IntSupplier pushesToHolder, Runnable onForwardingFailed) {
        this.holder = holder;
        this.writer = new PushWriter(holder.stream());
        this.lane = lane;
        this.pushesToHolder = pushesToHolder;
        this.onForwardingFailed = onForwardingFailed;
    }

    /** Sends the holder its position in the chain; returns the result, as {@link #end} does. */
    CompletableFuture<Void> start(ChainPosition position) {
        forwarded = position.previous() != null;
        holder.stream().write(position.encode().frame());
        readResponse();
        return stored;
    }

    @Override
    public boolean awaitCapacity(Duration timeout) throws InterruptedException {
        lock.lock();
        try {
            long left = timeout.toNanos();
            long window = Math.min(WINDOW_BYTES, MIN_WINDOW_BYTES + SHARED_WINDOW_BYTES / pushesToHolder.getAsInt());
            while (backlogBytes >= window && !stored.isDone()) {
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

    @Override
    public boolean send(Block block) {
        lock.lock();
        try {
            if (stored.isDone()) {
                return false;
            }
            unacknowledged.add(block);
            backlogBytes = backlogBytes + PushWriter.weight(block);
            if (forwarded) {
                writer.forwarded(block);
            } else {
                writer.block(block);
            }
            return true;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public long receivedBytes() {
        return receivedBytes;
    }

    @Override
    public long backlogBytes() {
        return backlogBytes;
    }

    @Override
    public CompletableFuture<Void> end() {
        lock.lock();
        try {
            if (!ended && !stored.isDone()) {
                ended = true;
                writer.end();
            }
            return stored;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void abort() {
        fail(ErrorCode.UNAVAILABLE, "the push was cancelled");
    }

    private void readResponse() {
        holder.responses().read().whenComplete((message, error) -> {
            if (error != null || message.isEmpty()) {
                String reason = error == null
                        ? "the stream ended"
                        : ClusterException.of(error).getMessage();
                String text = "the push to IPFS node " + holder.stream().remotePeer() + " broke off: " + reason;
                fail(
                        error == null
                                ? new ClusterException(ErrorCode.TIMEOUT, text)
                                : new ClusterException(ErrorCode.TIMEOUT, text, error));
            } else if (!lane.executeAlways(() -> respond(message.get()))) {
                fail(ErrorCode.UNAVAILABLE, IpfsNetwork.BUSY);
            }
        });
    }

    private void respond(byte[] bytes) {
        lock.lock();
        try {
            if (!stored.isDone()) {
                handle(PushMessage.decode(bytes));
            }
        } catch (IllegalArgumentException malformed) {
            fail(ErrorCode.INTERNAL, String.valueOf(malformed.getMessage()));
        } finally {
            lock.unlock();
        }
        if (!stored.isDone()) {
            readResponse();
        }
    }

    private void handle(PushMessage response) {
        switch (response.type()) {
            case RECEIVED -> acknowledge(response.count());
            case RESEND -> {
                if (!forwarded) {
                    throw response.unexpected();
                }
                acknowledge(response.count());
                resend();
            }
            case STORED -> {
                if (!ended) {
                    throw response.unexpected();
                }
                acknowledge(response.count());
                if (!unacknowledged.isEmpty()) {
                    throw new IllegalArgumentException("the holder lacks " + unacknowledged.size() + " blocks");
                }
                holder.stream().close();
                stored.complete(null);
            }
            case FAILED -> fail(ErrorCode.INTERNAL, response.text());
            case STORAGE_FAILED -> fail(ErrorCode.STORAGE, response.text());
            default -> throw response.unexpected();
        }
    }

    private void acknowledge(long blocks) {
        if (blocks < receivedBlocks || blocks > receivedBlocks + unacknowledged.size()) {
            throw new IllegalArgumentException("the holder acknowledged " + blocks + " blocks, but "
                    + (receivedBlocks + unacknowledged.size()) + " were sent");
        }
        long bytes = 0;
        for (; receivedBlocks < blocks; receivedBlocks++) {
            bytes += PushWriter.weight(unacknowledged.remove());
        }
        receivedBytes = receivedBytes + bytes;
        backlogBytes = backlogBytes - bytes;
        changed.signal();
    }

    private void resend() {
        forwarded = false;
        writer.rewind(receivedBytes);
        unacknowledged.forEach(writer::block);
        if (ended) {
            writer.end();
        } else {
            writer.flush();
        }
        onForwardingFailed.run();
    }

    private void fail(ErrorCode code, String reason) {
        fail(new ClusterException(code, reason));
    }

    private void fail(ClusterException failure) {
        lock.lock();
        try {
            if (stored.completeExceptionally(failure)) {
                holder.stream().reset(Stream.RESET_NONE);
                unacknowledged.clear();
                changed.signal();
            }
        } finally {
            lock.unlock();
        }
    }
}
