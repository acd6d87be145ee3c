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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Backoff;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.rpc.NodeWithMeta;

/**
 * The blocks of an add that one peer receives. Unless they are pushed, each hash function has a stream of its own, because Go peers
 * store a whole stream under the function of its first block. For one thread.
 */
final class Copy {
    private static final int MAX_STREAMS = 8;

    /** How often a wait checks whether the peer has stalled. */
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);

    /** How long a peer may leave a new stream unread before the add releases its streams at the others. */
    private static final Duration ACCEPT_LIMIT = Duration.ofSeconds(2);

    private static final Backoff BUSY_BACKOFF = new Backoff(Duration.ofMillis(10), Duration.ofMillis(500));

    private final PeerId peer;
    private final Destinations destinations;
    private final ToLongFunction<Copy> othersAhead;
    private final StallClock clock;
    private final Map<HashKind, ResendableStream> byHash = new HashMap<>();
    private final List<ResendableStream> open = new ArrayList<>();
    private @Nullable ResendableStream push;
    private @Nullable ClusterException failure;
    private boolean isLeftBehind;

    private record HashKind(long code, int length) {}

    /** A wait that returns false after its timeout. */
    @FunctionalInterface
    private interface Wait {
        boolean await(Duration timeout) throws InterruptedException;
    }

    /**
     * Sends nothing before the first block.
     *
     * @param othersAhead how many copies other than the given one keep up
     */
    Copy(PeerId peer, Destinations destinations, ToLongFunction<Copy> othersAhead, int minCopies) {
        this.peer = peer;
        this.destinations = destinations;
        this.othersAhead = othersAhead;
        clock = new StallClock(peer, destinations, minCopies);
    }

    PeerId peer() {
        return peer;
    }

    /** Why the peer was dropped; null if it was not. */
    @Nullable
    ClusterException failure() {
        return failure;
    }

    /** Whether it still takes blocks, which a busy peer does. */
    boolean isReceiving() {
        return failure == null && !isLeftBehind;
    }

    boolean isPushed() {
        return push != null && isReceiving();
    }

    long lagNanos() {
        return clock.lagNanos();
    }

    /** Whether the peer has taken nearly every block so far or, after {@link #end}, has stored them all. */
    boolean keepsUp() {
        return isReceiving() && open.stream().allMatch(ResendableStream::keepsUp);
    }

    /** Whether the peer is busy, and has to be awaited before the next block. */
    boolean needsCheckpoint() {
        for (ResendableStream stream : open) {
            if (stream.needsCheckpoint()) {
                return true;
            }
        }
        return false;
    }

    /** After {@link #end}, whether blocks are known to need another attempt. */
    boolean isRefused() {
        return open.stream().anyMatch(ResendableStream::isRefused);
    }

    /** Sends all blocks up to the next {@link #end} by this stream. */
    void use(Destination pushed) {
        push = new ResendableStream(pushed);
        open.add(push);
    }

    /** Hands over a block, and waits while the peer's backlog is full. Does nothing once the peer takes no more. */
    void put(NodeWithMeta block) throws InterruptedException {
        if (!isReceiving()) {
            return;
        }
        ResendableStream stream = push != null ? push : streamFor(block.cid());
        if (awaitCapacity(stream) && !stream.put(block) && awaitResult(stream)) {
            fail(Objects.requireNonNull(stream.failure()));
        }
    }

    private boolean awaitCapacity(ResendableStream stream) throws InterruptedException {
        return stream.awaitCapacity(Duration.ZERO)
                || awaitUnlessStalled(timeout -> {
                    if (clock.isSilentFor(ACCEPT_LIMIT)) {
                        stream.suspectQueued();
                    }
                    return stream.awaitCapacity(timeout);
                });
    }

    private ResendableStream streamFor(Cid cid) {
        HashKind kind = new HashKind(cid.multihash().code(), cid.multihash().digestSize());
        ResendableStream stream = byHash.get(kind);
        if (stream == null) {
            if (byHash.size() >= MAX_STREAMS) {
                throw Roots.bad("content has blocks of more than " + MAX_STREAMS + " hash functions, one is " + cid);
            }
            stream = new ResendableStream(destinations.open(peer));
            byHash.put(kind, stream);
            open.add(stream);
        }
        return stream;
    }

    /** Ends the streams; blocks that come after {@link #await} begin new ones. */
    void end() {
        if (push != null && push.isEmpty()) {
            // A holder fails a stream that ends without a block.
            push.abort();
            open.remove(push);
            push = null;
        }
        open.forEach(ResendableStream::end);
    }

    /** Waits until the peer has stored everything so far, has failed or has stalled. The other copies must have ended their streams. */
    void await() throws InterruptedException {
        end();
        for (ResendableStream stream : List.copyOf(open)) {
            if (isReceiving()) {
                awaitStored(stream);
            }
        }
        forgetStreams();
    }

    private void awaitStored(ResendableStream stream) throws InterruptedException {
        long began = destinations.nanoTime();
        for (int retries = 0; awaitResult(stream); retries++) {
            ClusterException why = stream.failure();
            if (why == null) {
                return;
            }
            Duration left = StallClock.MAX_WAIT.minusNanos(destinations.nanoTime() - began);
            if (!stream.isRefused() || left.isNegative()) {
                fail(stream.isRefused() ? busyForTooLong(why) : why);
                return;
            }
            // The first refusal may concern only the slots for streams, which a batch does not use.
            if (retries > 0) {
                destinations.pause(BUSY_BACKOFF.after(retries, ThreadLocalRandom.current()));
            }
            stream.resend(destinations.openBatch(peer, left));
        }
    }

    private static ClusterException busyForTooLong(ClusterException refusal) {
        return new ClusterException(
                ErrorCode.UNAVAILABLE,
                "the peer was busy for " + StallClock.MAX_WAIT.toSeconds() + " s (" + refusal.getMessage()
                        + "); try again when fewer adds run",
                refusal);
    }

    private boolean awaitResult(ResendableStream stream) throws InterruptedException {
        clock.restart();
        return stream.awaitResult(Duration.ZERO) || awaitUnlessStalled(stream::awaitResult);
    }

    /** Returns false if the peer was dropped or left behind. */
    private boolean awaitUnlessStalled(Wait wait) throws InterruptedException {
        boolean done = false;
        while (!done) {
            clock.observe(open.stream().mapToLong(ResendableStream::takenBytes).sum());
            long ahead = othersAhead.applyAsLong(this);
            isLeftBehind = clock.isLagging(ahead);
            failure = isLeftBehind ? null : clock.stall(ahead);
            if (!isReceiving()) {
                abort();
                return false;
            }
            long began = destinations.nanoTime();
            done = wait.await(CHECK_INTERVAL);
            clock.waited(destinations.nanoTime() - began, ahead);
        }
        return true;
    }

    void fail(ClusterException why) {
        failure = why;
        abort();
    }

    /** Cancels the streams that are not complete. */
    void abort() {
        open.forEach(ResendableStream::abort);
        forgetStreams();
    }

    private void forgetStreams() {
        open.clear();
        byHash.clear();
        push = null;
        clock.restart();
    }
}
