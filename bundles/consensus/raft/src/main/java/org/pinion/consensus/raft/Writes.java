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
package org.pinion.consensus.raft;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.common.Answers;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.CallerWaits;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Lane;

/**
 * The changes that callers of this peer wait for. One group is on its way to the leader, the next one collects meanwhile, so that
 * many callers share an entry and a sync, and changes keep their order. A group is tried again until a leader took it or its time
 * is over, always with the same number: it counts once. Fields belong to the lane, but for the queue.
 */
final class Writes {
    private static final int MAX_WAITING = 50_000;
    private static final long MAX_WAITING_BYTES = 64L << 20;
    private static final int MAX_GROUP = 4096;
    /** From so many callers on a group waits a moment for those who have just got their answers. */
    private static final int MANY = 8;

    /** To answer one caller and read its next request takes a busy peer up to this. */
    private static final Duration TURNAROUND = Duration.ofNanos(300_000);

    private static final Duration LEAST_GATHERING = Duration.ofMillis(2);
    private static final Duration MAX_GATHERING = Duration.ofMillis(20);
    private static final Duration LOOK_FOR_LEADER = Duration.ofMillis(20);

    private final Lane lane;
    private final Peer peer;
    private final Settings settings;
    private final Answers answers;
    private final LongSupplier nanos;
    private final UUID client = UUID.randomUUID();
    private final Deque<Waiting> queue = new ArrayDeque<>();
    private long queuedBytes;
    private boolean closed;
    private @Nullable Group underWay;
    private @Nullable Cancellable gathering;
    private Duration patience = LEAST_GATHERING;
    /** Who writes at once of late: those who have just got their answer, and those who wait. */
    private int callers;

    private long lastNumber;

    /** What the writes need of the rest of this peer. */
    interface Peer {
        /** Who takes writes now; null = nobody known. */
        @Nullable
        PeerId leader();

        /** Has the leader agree on an entry; gives its index. */
        CompletionStage<Long> agree(PeerId leader, UUID client, long number, byte[] entry, Duration atMost);

        /** Completes when that entry is in the pin set of this peer. */
        CompletableFuture<Void> applied(long index);
    }

    private record Waiting(Change change, CompletableFuture<Void> done, long since) {}

    private record Group(
            long number, byte[] entry, List<CompletableFuture<Void>> done, long start, long deadline, int retries) {
        Group again() {
            return new Group(number, entry, done, start, deadline, retries + 1);
        }
    }

    Writes(Lane lane, Peer peer, Settings settings, Answers answers, LongSupplier nanos) {
        this.lane = lane;
        this.peer = peer;
        this.settings = settings;
        this.answers = answers;
        this.nanos = nanos;
    }

    /** Queues a change. Any thread. */
    CompletionStage<Void> submit(Change change) {
        int most = EngineSettings.MAX_ENTRY_BYTES / 2;
        if (change.bytes() > most) {
            return failed(
                    ErrorCode.TOO_LARGE,
                    "pin " + change.cid() + " takes " + change.bytes() + " bytes, the limit is " + most);
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        synchronized (queue) {
            if (closed) {
                return failed(ErrorCode.UNAVAILABLE, "shutting down. Pin could not be written");
            }
            if (queue.size() >= MAX_WAITING || queuedBytes + change.bytes() > MAX_WAITING_BYTES) {
                return failed(ErrorCode.UNAVAILABLE, queue.size() + " changes wait for the leader already");
            }
            queue.addLast(new Waiting(change, done, nanos.getAsLong()));
            queuedBytes += change.bytes();
            if (queue.size() > 1 && queue.size() != callers) {
                return done; // the first one asked for a look, and the last one that is waited for does
            }
        }
        try {
            if (!CallerWaits.isSo() || !lane.tryRun(this::send)) {
                lane.execute(this::send);
            }
        } catch (RejectedExecutionException e) {
            return failed(ErrorCode.UNAVAILABLE, "shutting down. Pin could not be written");
        }
        return done;
    }

    private static CompletionStage<Void> failed(ErrorCode code, String message) {
        return CompletableFuture.failedFuture(new ClusterException(code, message));
    }

    private void send() {
        if (underWay != null || gather()) {
            return;
        }
        Group group = take();
        if (group != null) {
            underWay = group;
            attempt(group);
        }
    }

    /**
     * Callers who write again as soon as they have their answers would else fall apart into small groups, and a group costs
     * all peers the same, however small it is. So it may wait for as long as it pays: a part of what the last one took,
     * or the time that its callers need to come back.
     */
    private boolean gather() {
        Cancellable timer = gathering;
        synchronized (queue) {
            if (queue.isEmpty() || timer == null && callers >= MANY && queue.size() < callers) {
                if (!queue.isEmpty()) {
                    gathering = lane.schedule(patience, this::gathered);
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
        List<Change> changes = new ArrayList<>();
        List<CompletableFuture<Void>> done = new ArrayList<>();
        long oldest = 0;
        int bytes = 0;
        synchronized (queue) {
            for (Waiting next = queue.peekFirst(); next != null; next = queue.peekFirst()) {
                if (changes.size() == MAX_GROUP || bytes + next.change.bytes() > EngineSettings.MAX_ENTRY_BYTES / 2) {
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
                        Change.encode(changes),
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
                                "timed out waiting for leader: there is none since "
                                        + settings.waitForLeaderTimeout().toSeconds()
                                        + " s; writes need more than half of the peers"));
            } else {
                lane.schedule(LOOK_FOR_LEADER, () -> attempt(group));
            }
            return;
        }
        peer.agree(leader, client, group.number, group.entry, settings.networkTimeout())
                .whenComplete((index, failure) -> {
                    if (failure == null) {
                        atOnce(() -> agreed(group, index));
                    } else {
                        lane.executeAlways(() -> tryAgain(group, ClusterException.of(failure)));
                    }
                });
    }

    /** For what only hands answers on: to wake the lane for it would take longer. False if the lane is closed. */
    private boolean atOnce(Runnable task) {
        return lane.tryRun(task) || lane.executeAlways(task);
    }

    private void agreed(Group group, long index) {
        next(group);
        CompletableFuture<Void> here = peer.applied(index);
        if (here.isDone()) {
            answers.complete(group.done, null);
        } else {
            // it is agreed on: who asks is told so, also if this peer is behind for longer
            here.copy()
                    .orTimeout(settings.networkTimeout().toMillis(), TimeUnit.MILLISECONDS)
                    .whenComplete((done, late) -> {
                        if (!atOnce(() -> answers.complete(group.done, null))) {
                            group.done.forEach(one -> one.complete(null));
                        }
                    });
        }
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
                leaderless ? LOOK_FOR_LEADER : settings.commitRetryDelay(),
                () -> attempt(leaderless ? group : group.again()));
    }

    private void fail(Group group, ClusterException failure) {
        next(group);
        answers.complete(group.done, failure);
    }

    /** Before the answers: who is back by then would count twice, and the next group would wait for nobody. */
    private void next(Group last) {
        underWay = null;
        long worth = Math.max((nanos.getAsLong() - last.start) / 2, last.done.size() * TURNAROUND.toNanos());
        patience = Duration.ofNanos(Math.max(LEAST_GATHERING.toNanos(), Math.min(worth, MAX_GATHERING.toNanos())));
        synchronized (queue) {
            callers = last.done.size() + queue.size();
            if (queue.isEmpty()) {
                return;
            }
        }
        lane.executeAlways(this::send); // this may be a thread of the engine or of the network
    }

    /** Takes no more. Any thread. */
    void refuse() {
        synchronized (queue) {
            closed = true;
        }
    }

    /** Whether nothing waits; in the lane. */
    boolean isIdle() {
        synchronized (queue) {
            return underWay == null && queue.isEmpty();
        }
    }

    /** Fails what waits. After the lane was closed. */
    void failAll() {
        List<CompletableFuture<Void>> lost = new ArrayList<>();
        synchronized (queue) {
            queue.forEach(one -> lost.add(one.done));
            queue.clear();
        }
        if (underWay != null) {
            lost.addAll(underWay.done);
        }
        answers.complete(lost, new ClusterException(ErrorCode.UNAVAILABLE, "shutting down. Pin could not be written"));
    }

    /** What a follower sends to the leader. */
    static byte[] request(UUID client, long number, byte[] entry) {
        return ByteBuffer.allocate(3 * Long.BYTES + entry.length)
                .putLong(client.getMostSignificantBits())
                .putLong(client.getLeastSignificantBits())
                .putLong(number)
                .put(entry)
                .array();
    }
}
