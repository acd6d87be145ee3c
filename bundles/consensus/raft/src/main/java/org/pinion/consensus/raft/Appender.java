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

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.OpenLogAppender;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.util.AwaitForSignal;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * Sends a leader's entries to one follower. What is sent, and what an answer means, is the engine's; when, is decided here: at
 * the {@link Pace}, and without waking a thread that has nothing to send.
 */
final class Appender extends OpenLogAppender {
    private final Pace pace;
    private final Pace.Follower follower;
    private final LongSupplier nanos;
    private final Bell bell = new Bell();

    /** Up to which entry the follower is to hear that it is agreed, and up to which it was told so. */
    private volatile long toTell = -1;

    private volatile long told = -1;
    private volatile boolean stopped;

    /** The last entry of the message on its way, -1 = it has none; when it left, and what it tells as agreed; of the appender's thread. */
    private long lastSent = -1;

    private long sentAt;
    private long telling = -1;
    private boolean isSnapshotTold;

    Appender(RaftServer.Division server, LeaderState state, FollowerInfo info, Pace pace, LongSupplier nanos) {
        super(server, state, info);
        this.pace = pace;
        this.nanos = nanos;
        follower = pace.add(nanos.getAsLong());
    }

    /** The follower passed a write on. Any thread. */
    void writes() {
        pace.writes(follower, nanos.getAsLong());
    }

    /** Tells what is agreed by now, with entries if there are any. Any thread. */
    synchronized void tellCommit() {
        toTell = getRaftLog().getLastCommittedIndex();
        notifyLogAppender();
    }

    @Override
    public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
            throws RaftLogIOException {
        AppendEntriesRequestProto request = super.newAppendEntriesRequest(callId, heartbeat);
        if (request == null) {
            return null;
        }
        int entries = request.getEntriesCount();
        lastSent = entries == 0 ? -1 : request.getEntries(entries - 1).getIndex();
        if (mayNewsWait(request)) {
            request = request.toBuilder().setLeaderCommit(told).build();
        }
        telling = request.getLeaderCommit();
        return request;
    }

    /** Never with a change of the members: who is removed hears nothing after it, and keeps what it knows as agreed. */
    private boolean mayNewsWait(AppendEntriesRequestProto request) {
        return request.getEntriesCount() > 0
                && told >= toTell
                && !pace.isNewsDue(follower, nanos.getAsLong())
                && request.getEntriesList().stream().allMatch(LogEntryProto::hasStateMachineLogEntry);
    }

    /** The engine's loop makes some messages twice; it calls this when the last one leaves. */
    @Override
    protected void resetHeartbeatTrigger() {
        super.resetHeartbeatTrigger();
        sentAt = nanos.getAsLong();
        if (telling > told) {
            pace.told(follower, sentAt);
        }
        told = telling;
    }

    /** The engine's loop asks after each answer, and before each message. */
    @Override
    public boolean hasAppendEntries() {
        if (lastSent >= 0 && getFollower().getMatchIndex() >= lastSent) {
            pace.delivered(
                    follower, new Pace.Delivery(sentAt, lastSent, getRaftLog().getNextIndex() - 1));
            lastSent = -1;
        }
        tellOfSnapshot();
        return areEntriesDue();
    }

    /** The leader looks how far a new member is when that has taken entries; without any, only after an election's timeout. */
    private void tellOfSnapshot() {
        if (!isSnapshotTold && getFollower().hasAttemptedToInstallSnapshot()) {
            isSnapshotTold = true;
            getLeaderState().onFollowerSuccessAppendEntries(getFollower());
        }
    }

    /**
     * The engine takes a follower's word that it lacks what it once had only in an answer to entries, as others may be old. Here
     * none is, and a founder that lost its log would stay empty until the next write.
     */
    @Override
    protected long getNextIndexForInconsistency(long requestFirstIndex, long replyNextIndex) {
        return requestFirstIndex < 0 && replyNextIndex <= getFollower().getMatchIndex()
                ? replyNextIndex
                : super.getNextIndexForInconsistency(requestFirstIndex, replyNextIndex);
    }

    private boolean areEntriesDue() {
        return super.hasAppendEntries() && pace.rest(follower, nanos.getAsLong()) == 0;
    }

    @Override
    public long getHeartbeatWaitTimeMs() {
        return told < toTell && !super.hasAppendEntries() ? 0 : super.getHeartbeatWaitTimeMs();
    }

    @Override
    public void notifyLogAppender() {
        if (areEntriesDue() || getHeartbeatWaitTimeMs() <= 0) {
            bell.signal();
        }
    }

    @Override
    public AwaitForSignal getEventAwaitForSignal() {
        return bell;
    }

    @Override
    public CompletableFuture<LifeCycle.State> stopAsync() {
        stopped = true;
        pace.remove(follower);
        return super.stopAsync();
    }

    boolean isStopped() {
        return stopped;
    }

    /** Keeps a signal that comes just before the wait. The engine's own loses it, and the entry waits for a heartbeat. */
    private final class Bell extends AwaitForSignal {
        private final Semaphore rung = new Semaphore(0);

        Bell() {
            super("appender");
        }

        @Override
        public boolean await(long time, TimeUnit unit) throws InterruptedException {
            long rest = pace.rest(follower, nanos.getAsLong());
            long wait = rest > 0 ? Math.min(rest, unit.toNanos(time)) : unit.toNanos(time);
            return areEntriesDue() || rung.tryAcquire(wait, TimeUnit.NANOSECONDS);
        }

        @Override
        public void signal() {
            if (rung.availablePermits() == 0) {
                rung.release();
            }
        }
    }
}
