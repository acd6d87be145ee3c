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
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.pinion.consensus.common.RecordChange;
import org.pinion.consensus.raft.engine.RatisEngine;
import org.pinion.consensus.raft.log.ConditionalCommit;
import org.pinion.consensus.raft.log.RecordCommand;
import org.pinion.consensus.raft.reads.RecordReads;
import org.pinion.consensus.raft.storage.RecordStorage;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.records.RecordCommit.Outcome;
import org.pinion.spi.state.internal.PinCodec;

/**
 * Sends this peer's commits of records to the leader. Concurrent ones share entries. One with conditions is sent once, because a
 * repetition could conflict with the first attempt. Call it on the node's lane; it blocks on the disk.
 *
 * @param group sends the unconditional commits
 * @param conditional sends the others
 * @param timeout of a request to the leader, and of the wait for this peer to apply a commit
 */
public record CommitSender(
        RatisEngine engine,
        GroupCommit group,
        CommitQueue conditional,
        RecordStorage records,
        PinCodec codec,
        RecordReads reads,
        Duration timeout) {
    /** Does what {@link org.pinion.spi.records.RecordCommits#commit} specifies, but may also throw. */
    public CompletionStage<Outcome> send(RecordCommit commit) {
        ConditionalCommit request = ConditionalCommit.of(commit, codec);
        List<RecordChange> changes = request.changes().records();
        boolean local = commit.durability() == RecordCommit.Durability.LOCAL;
        records.checkSpace(changes);
        boolean isUrgent = records.isUrgent(changes);
        if (!request.isConditional()) {
            return group.submit(new RecordCommand(changes, local, isUrgent))
                    .thenApply(done -> Outcome.STORED_AT_MAJORITY);
        }
        requireLeader(engine);
        // A withdrawal overtakes at a full member only as a whole entry.
        return conditional
                .submit(request, isUrgent)
                .thenCompose(verdict -> outcome(verdict.index(), verdict.isAccepted(), local));
    }

    /** Throws {@code UNAVAILABLE} if no leader is known. */
    public static PeerId requireLeader(RatisEngine engine) {
        PeerId leader = engine.leader();
        if (leader == null) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE, "there is no leader, which takes a majority of the members; try again");
        }
        return leader;
    }

    /** Also after a rejection the caller's next read has to show the log up to the response. */
    private CompletionStage<Outcome> outcome(long index, boolean isAccepted, boolean local) {
        return isAccepted
                ? (local ? engine.shown(index, timeout) : reads.readable(index))
                        .thenApply(done -> Outcome.STORED_AT_MAJORITY)
                : (local ? engine.applied(index, timeout) : reads.readableIfCommitted(index))
                        .thenApply(done -> Outcome.REJECTED);
    }
}
