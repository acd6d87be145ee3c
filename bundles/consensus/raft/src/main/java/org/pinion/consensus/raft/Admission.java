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

import java.util.Collection;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/**
 * A peer without a log hears of entries only once it is being added. Others may still take it for a member: it said of entries
 * that they are on its disk, and they are not any more, so it must not count before it was removed and has all of them again. A
 * peer that is a cluster by itself hears of none: who sends some leads another cluster, whose entries have the same numbers. Any
 * thread.
 */
final class Admission {
    private final RaftServer.Division division;
    private final AtomicReference<@Nullable PeerId> stranger = new AtomicReference<>();
    private volatile boolean waiting;

    /** Who catches up may pass through entries of a time when it was the only member. */
    private volatile boolean hasFollowed;

    /** Looks whether there is a log. */
    Admission(RaftServer.Division division) {
        this.division = division;
        RaftLog log = division.getRaftLog();
        waiting = log.getNextIndex() <= 0
                && log.getSnapshotIndex() < 0
                && division.getRaftConf().getCurrentPeers().isEmpty();
    }

    /** Whether nobody adds this peer yet. */
    boolean isWaiting() {
        return waiting;
    }

    /** The leader of another cluster that has sent entries since the last call; null = none has. */
    @Nullable
    PeerId takeStranger() {
        return stranger.getAndSet(null);
    }

    /** Lets entries in for a peer that has a log or gets its first one. */
    void check(PeerId leader, AppendEntriesRequestProto request) {
        check(leader, request.getInitializing());
    }

    /** As the other one; a leader sends the members along, and who is being added is none yet. */
    void check(PeerId leader, InstallSnapshotRequestProto request) {
        LogEntryProto members = request.getLastRaftConfigurationLogEntryProto();
        check(
                leader,
                members.getConfigurationEntry().getPeersList().stream()
                        .noneMatch(member ->
                                member.getId().equals(request.getServerRequest().getReplyId())));
    }

    private void check(PeerId leader, boolean adding) {
        if (!hasFollowed && isAlone()) {
            stranger.set(leader);
            throw new ClusterException(ErrorCode.UNAVAILABLE, "this peer is a cluster by itself");
        }
        if (waiting && !adding) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE, "this peer has no log: it is no member before it is added again");
        }
        waiting = false;
        hasFollowed = true;
    }

    private boolean isAlone() {
        Collection<RaftPeer> members = division.getRaftConf().getAllPeers();
        return members.size() == 1 && members.iterator().next().getId().equals(division.getId());
    }
}
