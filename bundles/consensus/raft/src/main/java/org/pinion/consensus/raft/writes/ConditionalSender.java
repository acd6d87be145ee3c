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
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.raft.engine.LeaderForwarder;
import org.pinion.consensus.raft.log.ConditionalCommand;
import org.pinion.consensus.raft.log.LogCommand;
import org.pinion.consensus.raft.storage.PinStorage;
import org.pinion.consensus.raft.transport.RaftTransport;
import org.pinion.consensus.raft.transport.RequestType;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/** Sends groups of {@link ConditionalCommand}s to the leader and stores the outcome in each. Thread-safe. */
public final class ConditionalSender implements GroupCommit.Peer {
    private final PeerId self;
    private final GroupCommit.Peer unconditional;
    private final Function<List<ConditionalCommand>, CompletionStage<ConditionalResponse>> asLeader;
    private final RaftTransport transport;
    private final LeaderForwarder forwarder;
    private final PinStorage storage;

    /**
     * Creates a sender.
     *
     * @param unconditional sends ordinary writes
     * @param asLeader commits a group while this peer is the leader
     */
    public ConditionalSender(
            PeerId self,
            GroupCommit.Peer unconditional,
            Function<List<ConditionalCommand>, CompletionStage<ConditionalResponse>> asLeader,
            RaftTransport transport,
            LeaderForwarder forwarder,
            PinStorage storage) {
        this.self = self;
        this.unconditional = unconditional;
        this.asLeader = asLeader;
        this.transport = transport;
        this.forwarder = forwarder;
        this.storage = storage;
    }

    /** Ignores the client and number: a retry may accept other changes, so it must not get a cached response. */
    @Override
    public CompletionStage<Long> commit(
            PeerId leader, UUID client, long number, List<? extends LogCommand> changes, Duration timeout) {
        List<ConditionalCommand> group =
                changes.stream().map(ConditionalCommand.class::cast).toList();
        try {
            return send(leader, group, timeout).thenApply(response -> {
                for (int i = 0; i < group.size(); i++) {
                    group.get(i).accepted().set(response.accepted().get(i));
                }
                return response.index();
            });
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private CompletionStage<ConditionalResponse> send(PeerId leader, List<ConditionalCommand> group, Duration timeout) {
        if (leader.equals(self)) {
            return asLeader.apply(group);
        }
        if (!transport.supportsConditions(leader).orElse(true)) {
            return checkLocally(leader, group, timeout);
        }
        return forwarder
                .forward(leader, RequestType.CONDITIONAL_WRITE, LogCommand.encode(group), timeout)
                .thenApply(ConditionalResponse::decode)
                .exceptionally(thrown -> {
                    ClusterException failure = ClusterException.of(thrown);
                    throw failure.code() == ErrorCode.NOT_SUPPORTED
                            ? new ClusterException(
                                    ErrorCode.UNAVAILABLE, leader + " has not identified itself yet", failure)
                            : failure;
                });
    }

    /** The fallback for a leader of an earlier release. It misses the concurrent writes of other peers. */
    private CompletionStage<ConditionalResponse> checkLocally(
            PeerId leader, List<ConditionalCommand> group, Duration timeout) {
        BitSet accepted = ConditionalCommand.check(group, storage, Set.of());
        if (accepted.isEmpty()) {
            return CompletableFuture.completedFuture(new ConditionalResponse(-1, accepted));
        }
        return unconditional
                .commit(leader, UUID.randomUUID(), 1, ConditionalCommand.changes(group, accepted), timeout)
                // The next group has to be compared with a state that includes this one.
                .thenCompose(index -> applied(index)
                        .copy()
                        .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                        .handle((done, late) -> new ConditionalResponse(index, accepted)));
    }

    @Override
    public @Nullable PeerId leader() {
        return unconditional.leader();
    }

    @Override
    public CompletableFuture<Void> applied(long index) {
        return unconditional.applied(index);
    }
}
