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
package org.pinion.consensus.raft.writes;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.pinion.consensus.raft.log.ConditionalCommit;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Lane;

/**
 * Sends this peer's conditional commits to the leader. One group is in flight, and what arrives meanwhile is the next, so that they share
 * a request, an entry and an fsync. Unlike a group of {@link GroupCommit} it is sent only once, because a repetition could conflict with
 * the first attempt. Confined to the node's lane.
 */
public final class CommitQueue {

    private static final int MAX_GROUP = 256;
    private static final int MAX_WAITING = 10_000;
    private static final long MAX_WAITING_BYTES = 64L << 20;

    private final Lane lane;
    private final Function<List<ConditionalCommit>, CompletionStage<ConditionalResponse>> leader;
    private final LongSupplier nanos;
    private final Duration timeout;
    private final Deque<Waiting> queue = new ArrayDeque<>();
    private long queuedBytes;
    private boolean isBusy;

    /**
     * The leader's decision about one commit.
     *
     * @param index the entry up to which this peer has to apply the log to see the commit, or what it conflicts with
     */
    public record Verdict(long index, boolean isAccepted) {}

    private record Waiting(ConditionalCommit commit, int bytes, long sinceNanos, CompletableFuture<Verdict> done) {}

    /**
     * Creates an empty queue.
     *
     * @param leader has a group checked and committed, within a time limit
     * @param timeout how long a commit may wait for its turn
     */
    public CommitQueue(
            Lane lane,
            Function<List<ConditionalCommit>, CompletionStage<ConditionalResponse>> leader,
            LongSupplier nanos,
            Duration timeout) {
        this.lane = lane;
        this.leader = leader;
        this.nanos = nanos;
        this.timeout = timeout;
    }

    /** A commit that is {@code alone} gets an entry of its own, and does not wait. Throws if the commit is too large or the queue is full. */
    public CompletionStage<Verdict> submit(ConditionalCommit commit, boolean alone) {
        int bytes = commit.encode().length;
        if (bytes > GroupCommit.MAX_BYTES) {
            throw GroupCommit.tooLarge("a commit with its conditions", bytes);
        }
        if (queue.size() >= MAX_WAITING || queuedBytes + bytes > MAX_WAITING_BYTES) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE, queue.size() + " commits are already waiting for the leader; try again");
        }
        Waiting waiting = new Waiting(commit, bytes, nanos.getAsLong(), new CompletableFuture<>());
        if (alone) {
            send(List.of(waiting), () -> {});
        } else {
            queue.addLast(waiting);
            queuedBytes += bytes;
            if (!isBusy) {
                isBusy = true;
                // Behind the commits that are already on the lane, which then join the group.
                lane.executeAlways(this::sendNext);
            }
        }
        return waiting.done;
    }

    private void sendNext() {
        List<Waiting> group = new ArrayList<>();
        int bytes = 0;
        while (!queue.isEmpty()
                && group.size() < MAX_GROUP
                && bytes + queue.getFirst().bytes <= GroupCommit.MAX_BYTES) {
            Waiting next = queue.removeFirst();
            queuedBytes -= next.bytes;
            if (nanos.getAsLong() - next.sinceNanos > timeout.toNanos()) {
                next.done.completeExceptionally(new ClusterException(
                        ErrorCode.UNAVAILABLE,
                        "the commit was not sent, because the leader has not finished earlier ones within "
                                + timeout.toSeconds() + " s; try again"));
            } else {
                group.add(next);
                bytes += next.bytes;
            }
        }
        isBusy = !group.isEmpty();
        if (isBusy) {
            send(group, () -> lane.executeAlways(this::sendNext));
        }
    }

    private void send(List<Waiting> group, Runnable atEnd) {
        CompletableFuture.completedFuture(group.stream().map(Waiting::commit).toList())
                .thenCompose(leader)
                .whenComplete((response, failure) -> {
                    for (int i = 0; i < group.size(); i++) {
                        if (response != null) {
                            group.get(i)
                                    .done
                                    .complete(new Verdict(
                                            response.index(),
                                            response.accepted().get(i)));
                        } else {
                            group.get(i).done.completeExceptionally(ClusterException.of(failure));
                        }
                    }
                    atEnd.run();
                });
    }

    /** Returns true if no group is queued or in flight. */
    public boolean isIdle() {
        return !isBusy;
    }

    /** Fails the commits that were not sent. Call it after the lane was closed. */
    public void failAll(ClusterException reason) {
        for (Waiting next = queue.pollFirst(); next != null; next = queue.pollFirst()) {
            next.done.completeExceptionally(reason);
        }
    }
}
