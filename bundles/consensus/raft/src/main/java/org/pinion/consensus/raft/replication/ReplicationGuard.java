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

import java.util.Collection;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.DivisionControl;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.raft.support.Recoveries;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/**
 * Decides whether this peer accepts entries and snapshots from a leader. Thread-safe.
 *
 * <p>A peer without a log accepts them only while it is being added. Other peers may still list it as a member, but it
 * has lost entries that it acknowledged, so it must not count towards a quorum until it has been removed and has caught
 * up again.
 *
 * <p>A peer that is a single-member cluster accepts none: the sender leads a different cluster whose entries have the
 * same indexes. Neither does a peer follow or elect a member that a recovery has left behind.
 */
public final class ReplicationGuard {
    private final RaftServer.Division division;
    private final AtomicReference<@Nullable PeerId> foreignLeader = new AtomicReference<>();
    private volatile boolean waiting;

    /** A peer that is catching up may replay entries from a time when it was the only member. */
    private volatile boolean hasFollowed;

    /** Checks whether the peer has a log. */
    public ReplicationGuard(RaftServer.Division division) {
        this.division = division;
        RaftLog log = division.getRaftLog();
        waiting = log.getNextIndex() <= 0
                && log.getSnapshotIndex() < 0
                && division.getRaftConf().getCurrentPeers().isEmpty();
    }

    /** Returns true if this peer has no log and no leader has started to add it. */
    public boolean isWaiting() {
        return waiting;
    }

    /** Returns the leader of another cluster that has sent entries since the last call, or null. */
    public @Nullable PeerId takeForeignLeader() {
        return foreignLeader.getAndSet(null);
    }

    /** Admits a request for a vote. A peer without a log stays out of elections. */
    void check(PeerId candidate, RequestVoteRequestProto request) {
        checkNotLeftBehind(candidate, request.getCandidateTerm());
        if (!waiting) {
            DivisionControl.startVoting(division);
        }
    }

    /** A reply would tell it this peer's term, with which its entries could replace those of the survivors. */
    private void checkNotLeftBehind(PeerId sender, long term) {
        if (Recoveries.separate(term, division.getInfo().getCurrentTerm())
                && division.getRaftConf().getPeer(RaftPeerId.valueOf(sender.toString())) == null) {
            throw new ClusterException(ErrorCode.FORBIDDEN, "the cluster has been recovered without " + sender);
        }
    }

    /** Admits entries if this peer has a log or is receiving its first one. */
    void check(PeerId leader, AppendEntriesRequestProto request) {
        checkNotLeftBehind(leader, request.getLeaderTerm());
        check(leader, request.getInitializing());
    }

    /**
     * Admits a snapshot likewise. A peer that is being added is not yet in the configuration that the leader sends
     * along.
     */
    void check(PeerId leader, InstallSnapshotRequestProto request) {
        checkNotLeftBehind(leader, request.getLeaderTerm());
        LogEntryProto members = request.getLastRaftConfigurationLogEntryProto();
        check(
                leader,
                members.getConfigurationEntry().getPeersList().stream()
                        .noneMatch(member ->
                                member.getId().equals(request.getServerRequest().getReplyId())));
    }

    /** Refuses and notes a leader if this peer is a cluster by itself. */
    public void checkNotAlone(PeerId leader) {
        if (!hasFollowed && isAlone()) {
            foreignLeader.set(leader);
            throw new ClusterException(ErrorCode.UNAVAILABLE, "this peer is a cluster by itself");
        }
    }

    private void check(PeerId leader, boolean adding) {
        checkNotAlone(leader);
        if (waiting && !adding) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE, "this peer has no log: it is not a member until it is added again");
        }
        waiting = false;
        hasFollowed = true;
    }

    private boolean isAlone() {
        Collection<RaftPeer> members = division.getRaftConf().getAllPeers();
        return members.size() == 1 && members.iterator().next().getId().equals(division.getId());
    }
}
