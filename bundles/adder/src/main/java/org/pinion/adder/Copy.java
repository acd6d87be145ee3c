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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.rpc.NodeWithMeta;

/**
 * The blocks of an add that one peer receives, and how long that peer keeps the add waiting. Unless the blocks are
 * pushed, each hash function has a stream of its own, because peers of the reference store a whole stream under the
 * function of its first block. For one thread.
 */
final class Copy {

    private static final int MAX_STREAMS = 8;

    /** How often a wait checks whether the peer has stalled. */
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);

    /** The stall limit of a push while no other peer is ahead. An RPC call has such a timeout of its own. */
    private static final Duration LAST_PUSH_LIMIT = Duration.ofMinutes(5);

    /** A peer beyond the minimum is left behind once it has caused this much, and half, of the add's time. */
    private static final Duration MAX_LAG = Duration.ofSeconds(3);

    private final PeerId peer;
    private final Destinations destinations;
    private final ToLongFunction<Copy> othersAhead;
    private final int minCopies;
    private final long beganNanos;
    private final Map<Kind, Destination> byHash = new HashMap<>();
    private final List<Destination> open = new ArrayList<>();
    private @Nullable Destination push;

    /** The results of the streams in {@link #open}, from {@link #end} until the next block. */
    private @Nullable CompletableFuture<Void> stored;

    private boolean refused;
    private @Nullable ClusterException failure;

    /** The bytes that the peer had taken when it last made progress. */
    private long takenAtProgress;

    /** How long the add has waited for the peer since then. */
    private long waitedNanos;

    /** The part of that time during which another peer was ahead. */
    private long delayedOthersNanos;

    /** How long the add has waited for this peer in all, while the minimum of other peers was ahead. */
    private long lagNanos;

    private boolean isLeftBehind;
    private boolean isPushEmpty;

    private record Kind(long code, int length) {}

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
        this.minCopies = minCopies;
        beganNanos = destinations.nanoTime();
    }

    PeerId peer() {
        return peer;
    }

    /** Why the peer has not stored everything; null as long as that is not known. */
    @Nullable
    ClusterException failure() {
        return failure;
    }

    /** Whether it still takes blocks. */
    boolean isReceiving() {
        return !refused && failure == null;
    }

    boolean isPushed() {
        return push != null && isReceiving();
    }

    /** Whether it has failed only by being slow, so that it stays allocated and fetches the rest when it pins. */
    boolean isLeftBehind() {
        return isLeftBehind;
    }

    long lagNanos() {
        return lagNanos;
    }

    /** Whether the peer has taken nearly every block so far or, after {@link #end}, has stored them all. */
    boolean keepsUp() {
        if (refused || failure != null) {
            return false;
        }
        if (stored != null) {
            return stored.isDone() && !stored.isCompletedExceptionally();
        }
        return open.stream().mapToLong(Destination::backlogBytes).sum() < Destination.PROGRESS_BYTES;
    }

    /** Sends all blocks up to the next {@link #end} by this stream. */
    void use(Destination pushed) {
        push = pushed;
        isPushEmpty = true;
        add(pushed);
    }

    private void add(Destination stream) {
        stored = null;
        open.add(stream);
    }

    /** Hands over a block, waiting while the peer is busy; false once the peer takes no more. */
    boolean put(NodeWithMeta block) throws InterruptedException {
        if (refused || failure != null) {
            return false;
        }
        isPushEmpty = false;
        Destination stream = push != null ? push : streamFor(block.cid());
        refused = !(stream.awaitCapacity(Duration.ZERO) || awaitUnlessStalled(stream::awaitCapacity))
                || !stream.put(block);
        return !refused;
    }

    private Destination streamFor(Cid cid) {
        Kind kind = new Kind(cid.multihash().code(), cid.multihash().digestSize());
        Destination stream = byHash.get(kind);
        if (stream == null) {
            if (byHash.size() >= MAX_STREAMS) {
                throw Roots.bad("content has blocks of more than " + MAX_STREAMS + " hash functions, one is " + cid);
            }
            stream = destinations.open(peer);
            byHash.put(kind, stream);
            add(stream);
        }
        return stream;
    }

    /** Ends the streams; blocks that come after {@link #await} begin new ones. */
    void end() {
        if (push != null && isPushEmpty) {
            // A holder fails a stream that ends without a block.
            push.abort();
            open.remove(push);
            push = null;
        }
        if (failure == null && stored == null) {
            stored = CompletableFuture.allOf(open.stream().map(Destination::end).toArray(CompletableFuture<?>[]::new));
        }
    }

    /** Waits until the peer has stored everything so far, has failed or has stalled. */
    void await() throws InterruptedException {
        end();
        CompletableFuture<Void> result = stored;
        restartClock(takenAtProgress);
        if (failure == null && result != null && !open.isEmpty()) {
            awaitUnlessStalled(timeout -> hasEnded(result, timeout));
        }
        open.clear();
        byHash.clear();
        push = null;
        restartClock(0);
    }

    private boolean hasEnded(CompletableFuture<Void> result, Duration timeout) throws InterruptedException {
        try {
            result.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException failed) {
            fail(ClusterException.of(failed));
        } catch (TimeoutException late) {
            return false;
        }
        return true;
    }

    /** Returns false if the peer was dropped. */
    private boolean awaitUnlessStalled(Wait wait) throws InterruptedException {
        boolean done = false;
        while (!done) {
            long taken = open.stream().mapToLong(Destination::takenBytes).sum();
            if (taken - takenAtProgress >= Destination.PROGRESS_BYTES) {
                restartClock(taken);
            }
            long ahead = othersAhead.applyAsLong(this);
            boolean isDispensable = ahead > 0;
            if (ahead >= minCopies
                    && lagNanos > Math.max(MAX_LAG.toNanos(), (destinations.nanoTime() - beganNanos) / 2)) {
                isLeftBehind = true;
                fail(new ClusterException(ErrorCode.TIMEOUT, "the peer is slower than the others"));
                return false;
            }
            Duration limit = open.get(0).stallLimit();
            if (isDispensable && delayedOthersNanos > limit.toNanos()) {
                return drop("kept the other peers waiting for " + limit.toSeconds() + " s");
            }
            if (push != null && waitedNanos > LAST_PUSH_LIMIT.toNanos()) {
                return drop("kept the add waiting for " + LAST_PUSH_LIMIT.toSeconds() + " s");
            }
            long began = destinations.nanoTime();
            done = wait.await(CHECK_INTERVAL);
            long waited = destinations.nanoTime() - began;
            waitedNanos += waited;
            lagNanos += ahead >= minCopies ? waited : 0;
            delayedOthersNanos += isDispensable ? waited : 0;
        }
        return true;
    }

    private void restartClock(long takenBytes) {
        takenAtProgress = takenBytes;
        waitedNanos = 0;
        delayedOthersNanos = 0;
    }

    private boolean drop(String reason) {
        fail(new ClusterException(
                ErrorCode.TIMEOUT,
                "the peer " + reason + " without taking another " + (Destination.PROGRESS_BYTES >> 20)
                        + " MiB or finishing; check its network and disk"));
        return false;
    }

    void fail(ClusterException why) {
        failure = why;
        abort();
    }

    /** Cancels the streams that are not complete. */
    void abort() {
        open.forEach(Destination::abort);
    }
}
