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
package org.pinion.consensus.raft.replication;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.OpenLogAppender;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.AwaitForSignal;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.raft.snapshot.LazySnapshot;
import org.pinion.ipld.multiformats.PeerId;

/**
 * Ratis's log appender for one follower, with early heartbeats that carry a new commit index and with the three fixes that
 * DEPENDENCIES.md lists. Ratis builds every request, and none is changed here.
 */
final class FollowerAppender extends OpenLogAppender {
    /** How long a follower may have entries without hearing of their commit. The next entries usually carry it sooner. */
    private static final long COMMIT_NOTICE_MILLIS = 50;

    private final PeerId peer;
    private final SnapshotTransfer transfer;
    private final Wakeup wakeup = new Wakeup();

    /** The commit index that the follower should learn without waiting for a regular heartbeat. */
    private final AtomicLong commitToSend = new AtomicLong(-1);

    /** The commit index in the last request to the follower. */
    private volatile long commitSent = -1;

    private volatile boolean stopped;

    /** Confined to the appender's thread. */
    private boolean snapshotReported;

    FollowerAppender(RaftServer.Division server, LeaderState state, FollowerInfo info, SnapshotTransfer transfer) {
        super(server, state, info);
        peer = PeerId.parse(info.getId().toString());
        this.transfer = transfer;
    }

    PeerId peer() {
        return peer;
    }

    /** Sends the current commit index soon: with the next entries if there are any, otherwise in a heartbeat. Any thread. */
    void notifyCommit() {
        commitToSend.accumulateAndGet(getRaftLog().getLastCommittedIndex(), Math::max);
        notifyLogAppender();
    }

    /** The transport is sending a request with this commit index. */
    void sending(long leaderCommit) {
        commitSent = leaderCommit;
    }

    /** {@code triggerHeartbeat} would not do: it delays waiting entries, and is lost while a request is being built. */
    @Override
    public long getHeartbeatWaitTimeMs() {
        long regular = super.getHeartbeatWaitTimeMs();
        if (hasAppendEntries()) {
            return regular;
        }
        if (commitSent < commitToSend.get()) {
            return 0;
        }
        if (commitSent < getRaftLog().getLastCommittedIndex()) {
            return Math.min(
                    regular,
                    COMMIT_NOTICE_MILLIS
                            - getFollower().getLastRpcResponseTime().elapsedTimeMs());
        }
        // While the follower has uncommitted entries, the appender wakes up to check for their commit.
        return commitSent < getFollower().getMatchIndex() ? Math.min(regular, COMMIT_NOTICE_MILLIS) : regular;
    }

    /**
     * Ratis believes that a follower has lost entries only in a reply to entries, because replies to heartbeats may be stale. This
     * transport has one request in flight, so none is stale, and a founder that lost its log would stay empty until the next write.
     */
    @Override
    protected long getNextIndexForInconsistency(long requestFirstIndex, long replyNextIndex) {
        return requestFirstIndex < 0 && replyNextIndex <= getFollower().getMatchIndex()
                ? replyNextIndex
                : super.getNextIndexForInconsistency(requestFirstIndex, replyNextIndex);
    }

    @Override
    public void run() throws InterruptedException, IOException {
        try {
            super.run();
        } finally {
            transfer.keepOnly(null);
        }
    }

    @Override
    public @Nullable SnapshotInfo shouldInstallSnapshot() {
        SnapshotInfo needed = super.shouldInstallSnapshot();
        transfer.keepOnly(needed);
        return needed;
    }

    @Override
    public Iterable<InstallSnapshotRequestProto> newInstallSnapshotRequests(String requestId, SnapshotInfo snapshot) {
        transfer.begin((LazySnapshot) snapshot);
        return super.newInstallSnapshotRequests(requestId, snapshot);
    }

    /** Ratis checks a new member's progress when it has taken entries; after a snapshot alone, only an election timeout later. */
    private void reportSnapshot() {
        if (!snapshotReported && getFollower().hasAttemptedToInstallSnapshot()) {
            snapshotReported = true;
            getLeaderState().onFollowerSuccessAppendEntries(getFollower());
        }
    }

    @Override
    public void notifyLogAppender() {
        if (shouldSendAppendEntries()) {
            wakeup.signal();
        }
    }

    @Override
    public AwaitForSignal getEventAwaitForSignal() {
        return wakeup;
    }

    @Override
    public CompletableFuture<LifeCycle.State> stopAsync() {
        stopped = true;
        return super.stopAsync();
    }

    boolean isStopped() {
        return stopped;
    }

    /**
     * Retains a signal that arrives just before the wait. Ratis's own loses it, and the entry then waits for a
     * heartbeat.
     */
    private final class Wakeup extends AwaitForSignal {
        private final Semaphore signals = new Semaphore(0);

        Wakeup() {
            super("appender");
        }

        @Override
        public boolean await(long time, TimeUnit unit) throws InterruptedException {
            reportSnapshot();
            return signals.tryAcquire(time, unit);
        }

        @Override
        public void signal() {
            if (signals.availablePermits() == 0) {
                signals.release();
            }
        }
    }
}
