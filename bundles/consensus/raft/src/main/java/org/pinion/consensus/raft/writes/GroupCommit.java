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
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.common.Answers;
import org.pinion.consensus.raft.engine.RatisProperties;
import org.pinion.consensus.raft.log.LogCommand;
import org.pinion.consensus.raft.log.RequestId;
import org.pinion.consensus.raft.support.RaftSettings;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.InlinePermit;
import org.pinion.spi.exec.Lane;

/**
 * Commits this peer's writes with group commit. One group is in flight to the leader while the next one accumulates, so
 * that many callers share an entry and an fsync, and changes keep their order. A group is retried until a leader
 * commits it or its deadline passes. Retries carry the same number, so it is applied only once. A write succeeds only
 * when this peer's reads show it. The lane owns all fields except the queue.
 */
public final class GroupCommit {
    /** The limit of a change, and of a group. */
    static final int MAX_BYTES = RatisProperties.MAX_ENTRY_BYTES / 2;

    private static final int MAX_WAITING = 50_000;
    private static final long MAX_WAITING_BYTES = 64L << 20;
    private static final int MAX_GROUP = 4096;
    /** With at least this many concurrent callers, a group briefly waits for those that were just acknowledged. */
    private static final int MANY = 8;

    /** The time that a busy peer needs to respond to one caller and read its next request. */
    private static final Duration TURNAROUND = Duration.ofNanos(300_000);

    private static final Duration LEAST_GATHERING = Duration.ofMillis(2);
    private static final Duration MAX_GATHERING = Duration.ofMillis(20);
    private static final Duration LEADER_POLL = Duration.ofMillis(20);

    private final Lane lane;
    private final Peer peer;
    private final RaftSettings settings;
    private final Answers answers;
    private final LongSupplier nanos;
    private final UUID client = UUID.randomUUID();
    private final Deque<Waiting> queue = new ArrayDeque<>();
    private long queuedBytes;
    private boolean closed;
    private @Nullable Group inFlight;
    private @Nullable Cancellable gathering;
    private Duration groupDelay = LEAST_GATHERING;
    /** The recent concurrency: the callers of the last group plus those that are queued. */
    private int callers;

    private long lastNumber;

    /** The number of committed groups that this peer has not applied yet. */
    private int unapplied;

    /** The operations that writes need from the Raft node. */
    public interface Peer {
        /** Returns the current leader, or null if none is known. */
        @Nullable
        PeerId leader();

        /** Has the leader commit the changes as one entry, and returns its index. */
        CompletionStage<Long> commit(PeerId leader, RequestId id, List<? extends LogCommand> changes, Duration timeout);

        /** Completes when the entry has been applied on this peer; fails after the timeout, or if the engine stops. */
        CompletableFuture<Void> applied(long index, Duration timeout);

        /** As {@link #applied}, but a withdrawal that is applied ahead of earlier entries counts too. */
        default CompletableFuture<Void> shown(long index, Duration timeout) {
            return applied(index, timeout);
        }

        /** Completes when a change that is not {@linkplain LogCommand#local local} may be acknowledged; fails if the engine stops. */
        default CompletableFuture<Void> readable(long index, Duration timeout) {
            return applied(index, timeout);
        }
    }

    private record Waiting(LogCommand change, CompletableFuture<Void> done, long since) {}

    private record Group(
            long number,
            List<LogCommand> changes,
            List<CompletableFuture<Void>> done,
            long start,
            long deadline,
            int retries) {
        Group again() {
            return new Group(number, changes, done, start, deadline, retries + 1);
        }
    }

    public GroupCommit(Lane lane, Peer peer, RaftSettings settings, Answers answers, LongSupplier nanos) {
        this.lane = lane;
        this.peer = peer;
        this.settings = settings;
        this.answers = answers;
        this.nanos = nanos;
    }

    /** Queues a change. All changes of one instance must be of one kind. Thread-safe. */
    public CompletionStage<Void> submit(LogCommand change) {
        return submit(change, InlinePermit.NONE);
    }

    /** As {@link #submit(LogCommand)}, but may send the group inline. */
    public CompletionStage<Void> submit(LogCommand change, InlinePermit permit) {
        if (change.bytes() > MAX_BYTES) {
            return CompletableFuture.failedFuture(tooLarge(change.subject(), change.bytes()));
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        synchronized (queue) {
            if (closed) {
                return failed(ErrorCode.UNAVAILABLE, "shutting down. Pin could not be written");
            }
            if (queue.size() >= MAX_WAITING || queuedBytes + change.bytes() > MAX_WAITING_BYTES) {
                return failed(ErrorCode.UNAVAILABLE, queue.size() + " changes are already waiting for the leader");
            }
            queue.addLast(new Waiting(change, done, nanos.getAsLong()));
            queuedBytes += change.bytes();
            if (queue.size() > 1 && queue.size() != callers) {
                return done; // Only the first change of a group and the last expected one trigger a send.
            }
        }
        try {
            if (!permit.allowsCurrentThread() || !lane.tryRun(this::send)) {
                lane.execute(this::send);
            }
        } catch (RejectedExecutionException e) {
            return failed(ErrorCode.UNAVAILABLE, "shutting down. Pin could not be written");
        }
        return done;
    }

    static ClusterException tooLarge(String subject, int bytes) {
        return new ClusterException(
                ErrorCode.TOO_LARGE, subject + " takes " + bytes + " bytes, the limit is " + MAX_BYTES);
    }

    private static CompletionStage<Void> failed(ErrorCode code, String message) {
        return CompletableFuture.failedFuture(new ClusterException(code, message));
    }

    private void send() {
        if (inFlight != null || delayForGroup()) {
            return;
        }
        Group group = take();
        if (group != null) {
            inFlight = group;
            attempt(group);
        }
    }

    /**
     * Returns true if sending is delayed to let the group grow. Callers that write again as soon as they are
     * acknowledged would otherwise split into small groups, and a group costs all peers about the same regardless of
     * its size. The delay is half the latency of the last group, or the time that its callers need to return if that is
     * longer.
     */
    private boolean delayForGroup() {
        Cancellable timer = gathering;
        synchronized (queue) {
            if (queue.isEmpty() || timer == null && callers >= MANY && queue.size() < callers) {
                if (!queue.isEmpty()) {
                    gathering = lane.schedule(groupDelay, this::gathered);
                }
                return true;
            }
            if (timer != null && queue.size() < callers) {
                return true;
            }
        }
        if (timer != null) {
            timer.cancel();
            gathering = null;
        }
        return false;
    }

    private void gathered() {
        synchronized (queue) {
            callers = 0;
        }
        send();
    }

    private @Nullable Group take() {
        List<LogCommand> changes = new ArrayList<>();
        List<CompletableFuture<Void>> done = new ArrayList<>();
        long oldest = 0;
        int bytes = 0;
        synchronized (queue) {
            for (Waiting next = queue.peekFirst(); next != null; next = queue.peekFirst()) {
                if (changes.size() == MAX_GROUP
                        || bytes + next.change.bytes() > MAX_BYTES
                        || (!changes.isEmpty() && changes.get(0).urgent() != next.change.urgent())) {
                    break;
                }
                queue.removeFirst();
                oldest = changes.isEmpty() ? next.since : oldest;
                bytes += next.change.bytes();
                changes.add(next.change);
                done.add(next.done);
            }
            queuedBytes -= bytes;
        }
        return changes.isEmpty()
                ? null
                : new Group(
                        ++lastNumber,
                        changes,
                        done,
                        nanos.getAsLong(),
                        oldest + settings.waitForLeaderTimeout().toNanos(),
                        0);
    }

    private void attempt(Group group) {
        PeerId leader = peer.leader();
        Duration left = Duration.ofNanos(group.deadline - nanos.getAsLong());
        if (leader == null) {
            if (left.isNegative()) {
                fail(
                        group,
                        new ClusterException(
                                ErrorCode.UNAVAILABLE,
                                "timed out waiting for leader: there has been none for "
                                        + settings.waitForLeaderTimeout().toSeconds()
                                        + " s; writes need a quorum, a majority of the members"));
            } else {
                lane.schedule(LEADER_POLL, () -> attempt(group));
            }
            return;
        }
        peer.commit(leader, new RequestId(client, group.number), group.changes, settings.networkTimeout())
                .whenComplete((index, failure) -> {
                    if (failure == null) {
                        runInline(() -> committed(group, index));
                    } else {
                        lane.executeAlways(() -> tryAgain(group, ClusterException.of(failure)));
                    }
                });
    }

    /**
     * Runs a short task inline if the lane is idle, which is faster than waking it. Returns false if the lane is
     * closed.
     */
    private boolean runInline(Runnable task) {
        return lane.tryRun(task) || lane.executeAlways(task);
    }

    private void committed(Group group, long index) {
        next(group);
        List<CompletableFuture<Void>> local = new ArrayList<>();
        List<CompletableFuture<Void>> others = new ArrayList<>();
        for (int i = 0; i < group.changes.size(); i++) {
            (group.changes.get(i).local() ? local : others).add(group.done.get(i));
        }
        if (!local.isEmpty()) {
            acknowledge(local, peer.shown(index, settings.networkTimeout()));
        }
        if (!others.isEmpty()) {
            acknowledge(others, peer.readable(index, settings.networkTimeout()));
        }
    }

    private void acknowledge(List<CompletableFuture<Void>> writers, CompletableFuture<Void> visible) {
        if (visible.isDone() && !visible.isCompletedExceptionally()) {
            answers.complete(writers, null);
            return;
        }
        unapplied++;
        visible.whenComplete((done, thrown) -> {
            ClusterException failure = thrown == null ? null : unconfirmed(ClusterException.of(thrown));
            Runnable respond = () -> {
                unapplied--;
                answers.complete(writers, failure);
            };
            if (!runInline(respond)) {
                Answers.completeNow(writers, failure);
            }
        });
    }

    private static ClusterException unconfirmed(ClusterException cause) {
        return new ClusterException(
                ErrorCode.UNAVAILABLE, "the write may have been committed, but " + cause.getMessage(), cause);
    }

    private void tryAgain(Group group, ClusterException failure) {
        boolean leaderless = failure.code().retryable();
        boolean late = nanos.getAsLong() > group.deadline;
        if (late && leaderless) {
            fail(
                    group,
                    new ClusterException(
                            ErrorCode.UNAVAILABLE, "timed out waiting for leader: " + failure.getMessage(), failure));
            return;
        }
        if (late || !leaderless && group.retries >= settings.commitRetries()) {
            fail(group, failure);
            return;
        }
        lane.schedule(
                leaderless ? LEADER_POLL : settings.commitRetryDelay(),
                () -> attempt(leaderless ? group : group.again()));
    }

    private void fail(Group group, ClusterException failure) {
        next(group);
        answers.complete(group.done, failure);
    }

    /**
     * Call it before acknowledging: a caller that has already submitted again would count twice and delay the next
     * group.
     */
    private void next(Group last) {
        inFlight = null;
        long worth = Math.max((nanos.getAsLong() - last.start) / 2, last.done.size() * TURNAROUND.toNanos());
        groupDelay = Duration.ofNanos(Math.max(LEAST_GATHERING.toNanos(), Math.min(worth, MAX_GATHERING.toNanos())));
        synchronized (queue) {
            callers = last.done.size() + queue.size();
            if (queue.isEmpty()) {
                return;
            }
        }
        lane.executeAlways(this::send); // This may be an engine or network thread.
    }

    /** Rejects further changes. Thread-safe. */
    public void stopAccepting() {
        synchronized (queue) {
            closed = true;
        }
    }

    /** Returns true if no change is queued, in flight or waiting to be applied. Call it on the lane. */
    public boolean isIdle() {
        synchronized (queue) {
            return inFlight == null && unapplied == 0 && queue.isEmpty();
        }
    }

    /** Fails all pending changes. Call it after the lane was closed. */
    public void failAll() {
        List<CompletableFuture<Void>> lost = new ArrayList<>();
        synchronized (queue) {
            queue.forEach(one -> lost.add(one.done));
            queue.clear();
        }
        if (inFlight != null) {
            lost.addAll(inFlight.done);
        }
        answers.complete(lost, new ClusterException(ErrorCode.UNAVAILABLE, "shutting down. Pin could not be written"));
    }
}
