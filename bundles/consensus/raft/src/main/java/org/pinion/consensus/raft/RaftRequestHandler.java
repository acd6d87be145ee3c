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

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pinion.consensus.raft.engine.CommitNotices;
import org.pinion.consensus.raft.engine.RatisEngine;
import org.pinion.consensus.raft.log.ConditionalCommand;
import org.pinion.consensus.raft.log.ConditionalCommit;
import org.pinion.consensus.raft.log.RequestId;
import org.pinion.consensus.raft.membership.MajorityRecovery;
import org.pinion.consensus.raft.membership.MemberManager;
import org.pinion.consensus.raft.membership.VoteGate;
import org.pinion.consensus.raft.reads.RecordReads;
import org.pinion.consensus.raft.replication.Libp2pRaftRpc;
import org.pinion.consensus.raft.support.MemberStatus;
import org.pinion.consensus.raft.transport.RequestType;
import org.pinion.consensus.raft.writes.ConditionalResponse;
import org.pinion.consensus.raft.writes.LeaderWrites;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.state.internal.PinState;

/** Serves the requests of other peers to one {@link RaftNode}. Thread-safe; methods block on the disk. */
record RaftRequestHandler(
        RatisEngine engine,
        Libp2pRaftRpc rpc,
        LeaderWrites leaderWrites,

        MemberManager members,
        MajorityRecovery recovery,
        VoteGate votes,
        RecordReads reads,
        CommitNotices notices,
        PinState pins) {
    CompletionStage<byte[]> handle(PeerId sender, RequestType type, byte[] content) throws IOException {
        return handle(sender, type, content, () -> rpc.notifyCommit(sender));
    }

    /** {@code notifyCommit} tells the sender the commit index, for which it is about to wait. */
    private CompletionStage<byte[]> handle(PeerId sender, RequestType type, byte[] content, Runnable notifyCommit)
            throws IOException {
        return switch (type) {
            case WITH_COMMIT_INDEX -> {
                RequestType inner = content.length == 0 ? null : RequestType.of(content[0]);
                if (inner == null || inner == RequestType.WITH_COMMIT_INDEX) {
                    throw new ClusterException(ErrorCode.NOT_SUPPORTED, "the wrapped request is of no known type");
                }
                yield handle(sender, inner, Arrays.copyOfRange(content, 1, content.length), () -> {})
                        .thenApply(response -> engine.commitNotice().prependTo(response));
            }
            case APPEND -> engine.handle(sender, type, content).whenComplete((reply, failure) -> notices.catchUp());
            case WRITE -> {
                ByteBuffer request = ByteBuffer.wrap(content);
                RequestId id = RequestId.read(request);
                byte[] entry = new byte[request.remaining()];
                request.get(entry);
                yield leaderWrites.commit(id, entry).thenApply(index -> {
                    notifyCommit.run();
                    return ByteBuffer.allocate(Long.BYTES).putLong(index).array();
                });
            }
            case CONDITIONAL_WRITE -> {
                ByteBuffer request = ByteBuffer.wrap(content);
                yield respond(
                        notifyCommit, leaderWrites.commit(RequestId.read(request), ConditionalCommand.decode(request)));
            }
            case CONDITIONAL_COMMIT ->
                respond(notifyCommit, leaderWrites.commit(ConditionalCommit.decodeAll(ByteBuffer.wrap(content))));
            case READ_RECORDS -> CompletableFuture.completedFuture(reads.serve(content));
            case ADD_PEER -> add(PeerId.ofBytes(content)).thenApply(done -> new byte[0]);
            case LAST_ENTRY -> CompletableFuture.completedFuture(recovery.lastEntry());
            case RECOVER -> {
                recovery.recoverFor(sender, content);
                yield CompletableFuture.completedFuture(new byte[0]);
            }
            case REMOVE_PEER -> members.removeAsLeader(PeerId.ofBytes(content)).thenApply(done -> new byte[0]);
            case REMOVED -> {
                members.learn(MemberStatus.decode(content));
                yield CompletableFuture.completedFuture(new byte[0]);
            }
            case STATUS ->
                CompletableFuture.completedFuture(
                        engine.view().withPins(pins.size()).encode());
            case VOTE -> {
                votes.requireVoter();
                yield engine.handle(sender, type, content);
            }
            default -> engine.handle(sender, type, content);
        };
    }

    private CompletionStage<Void> add(PeerId peer) {

        return recovery.makeRoomFor(peer, () -> members.expectReturn(peer))
                .thenCompose(done -> members.addAsLeader(peer));
    }

    private static CompletionStage<byte[]> respond(
            Runnable notifyCommit, CompletionStage<ConditionalResponse> committed) {
        return committed.thenApply(response -> {
            notifyCommit.run();
            return response.encode();
        });
    }
}
