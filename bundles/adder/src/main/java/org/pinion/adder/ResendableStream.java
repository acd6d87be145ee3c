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
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.rpc.NodeWithMeta;

/** One stream to a holder. It keeps its blocks until the holder can no longer refuse it as busy. For one thread. */
final class ResendableStream {
    /** A stream with less than this in transit keeps up. */
    private static final long MAX_BACKLOG_BYTES = 1 << 20;

    /** More than the initial flow control window of a stream. */
    private static final long MIN_WINDOW_BYTES = 1 << 20;

    private enum State {
        /** The destination takes blocks. */
        OPEN,
        /** The holder has not begun to read, probably because the call is in its queue. */
        QUEUED,
        /** The destination takes no more, so further blocks are only kept. */
        BROKEN,
        /** The result is awaited. */
        ENDED
    }

    private Destination destination;
    private State state = State.OPEN;

    /** All blocks so far; null once the holder has accepted the stream and they exceed the buffer. */
    private @Nullable BlockBuffer kept = new BlockBuffer();

    private long largestBytes;

    /** Whether the destination has missed a block. */
    private boolean isIncomplete;

    ResendableStream(Destination destination) {
        this.destination = destination;
    }

    boolean isEmpty() {
        return largestBytes == 0;
    }

    long takenBytes() {
        return destination.takenBytes();
    }

    boolean awaitCapacity(Duration timeout) throws InterruptedException {
        return state != State.OPEN || destination.awaitCapacity(timeout);
    }

    /**
     * An RPC call has no acceptance. A holder that refuses it reads one block, the window grows by at most twice as much, and the
     * sender then blocks in the next one.
     */
    private boolean isAccepted() {
        return destination instanceof PushDestination || takenBytes() > MIN_WINDOW_BYTES + 4 * largestBytes;
    }

    /** Stops waiting for capacity and asks for a checkpoint, unless the holder has accepted the stream. */
    void suspectQueued() {
        if (state == State.OPEN && kept != null && !isAccepted()) {
            state = State.QUEUED;
        }
    }

    /** Hands over a block without waiting; false if the stream has failed for good. */
    boolean put(NodeWithMeta block) {
        largestBytes = Math.max(largestBytes, BlockQueue.weight(block));
        if (state == State.BROKEN || !destination.put(block)) {
            state = State.BROKEN;
            isIncomplete = true;
        } else if (kept != null && !kept.fits(block) && isAccepted()) {
            kept = null;
        }
        if (kept != null) {
            kept.add(block);
        }
        return state != State.BROKEN || (kept != null && (failure() == null || isRefused()));
    }

    /** Whether the add has to wait for the holder's turn before the next block. */
    boolean needsCheckpoint() {
        return state == State.QUEUED
                || (state == State.BROKEN && kept != null && kept.bytes() >= BlockBuffer.CAPACITY_BYTES);
    }

    /** Whether the holder has taken nearly every block so far or, after {@link #end}, has stored them all. */
    boolean keepsUp() {
        return switch (state) {
            case OPEN -> destination.backlogBytes() < MAX_BACKLOG_BYTES;
            case QUEUED, BROKEN -> false;
            case ENDED -> destination.end().isDone() && failure() == null;
        };
    }

    void end() {
        state = State.ENDED;
        var unused = destination.end();
    }

    /** Waits for the result of an ended or broken stream; false after the timeout. */
    boolean awaitResult(Duration timeout) throws InterruptedException {
        return Elsewhere.ended(destination.end(), timeout);
    }

    /** Why an ended or broken stream was not stored; null if it was, or has no result yet. */
    @Nullable
    ClusterException failure() {
        CompletableFuture<Void> result = destination.end();
        if (!result.isDone()) {
            return null;
        }
        try {
            result.join();
        } catch (CompletionException failed) {
            return ClusterException.of(failed);
        }
        return isIncomplete
                ? new ClusterException(ErrorCode.INTERNAL, "the peer ended the stream before the last block")
                : null;
    }

    /** Whether an ended or broken stream has met a busy holder, and {@link #resend} can repeat it. */
    boolean isRefused() {
        ClusterException failure = failure();
        return kept != null && failure != null && Backpressure.isRefusal(failure);
    }

    /** Hands all blocks of a refused stream to another destination, and ends that. */
    void resend(Destination next) {
        destination = next;
        isIncomplete = !Objects.requireNonNull(kept).blocks().stream().allMatch(next::put);
        end();
    }

    void abort() {
        destination.abort();
    }
}
