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
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.raft.engine.LeaderForwarder;
import org.pinion.consensus.raft.log.ConditionalCommand;
import org.pinion.consensus.raft.log.LogCommand;
import org.pinion.consensus.raft.log.PinCommand;
import org.pinion.consensus.raft.log.RequestId;
import org.pinion.consensus.raft.transport.RequestType;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.exec.Lane;

/**
 * Sends groups of {@link ConditionalCommand}s to the leader, one at a time, and stores the outcome in each. An attempt that
 * failed may have been committed, so a group is sent again only if this peer has caught up without finding its entry. Thread-safe.
 */
public final class ConditionalSender implements GroupCommit.Peer {
    private final PeerId self;
    private final GroupCommit.Peer unconditional;
    private final LeaderWrites asLeader;
    private final LeaderForwarder forwarder;
    private final Lane lane;
    private final AtomicLong attempts = new AtomicLong();
    private volatile @Nullable PendingWrites pending;

    /**
     * Creates a sender.
     *
     * @param unconditional sends ordinary writes
     * @param asLeader commits a group while this peer is the leader
     */
    public ConditionalSender(
            PeerId self, GroupCommit.Peer unconditional, LeaderWrites asLeader, LeaderForwarder forwarder, Lane lane) {
        this.self = self;
        this.unconditional = unconditional;
        this.asLeader = asLeader;
        this.forwarder = forwarder;
        this.lane = lane;
    }

    @Override
    public CompletionStage<Long> commit(
            PeerId leader, RequestId request, List<? extends LogCommand> changes, Duration timeout) {
        RequestId id = new RequestId(request.client(), attempts.incrementAndGet());
        PendingWrites earlier = pending;
        try {
            if (earlier != null && earlier.request().equals(request)) {
                return retry(leader, id, earlier, timeout);
            }
            PendingWrites group = new PendingWrites(
                    changes.stream().map(ConditionalCommand.class::cast).toList(), request, id);
            pending = group;
            return send(leader, id, group.commands(), timeout).thenApply(group::complete);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Reports an entry with pins, before the applied index advances. */
    public void entryApplied(RequestId id, long index, List<PinCommand> changes) {
        PendingWrites group = pending;
        if (group != null) {
            group.entryApplied(id, index, changes);
        }
    }

    /** Reports that a snapshot has replaced entries, before the applied index advances. */
    public void snapshotInstalled() {
        PendingWrites group = pending;
        if (group != null) {
            group.snapshotInstalled();
        }
    }

    private CompletionStage<Long> retry(PeerId leader, RequestId id, PendingWrites group, Duration timeout) {
        // An empty group adds no entry. Its response has the leader's last index.
        return send(leader, id, List.of(), timeout)
                .thenCompose(barrier -> applied(barrier.index(), timeout))
                .thenComposeAsync(
                        caughtUp -> {
                            OptionalLong index = group.completeFromLog();
                            return index.isPresent()
                                    ? CompletableFuture.completedFuture(index.getAsLong())
                                    : send(leader, id, group.commands(), timeout)
                                            .thenApply(group::complete);
                        },
                        lane::executeAlways);
    }

    private CompletionStage<ConditionalResponse> send(
            PeerId leader, RequestId id, List<ConditionalCommand> group, Duration timeout) {
        if (leader.equals(self)) {
            return asLeader.commit(id, group);
        }
        return forwarder
                .forward(leader, RequestType.CONDITIONAL_WRITE, id.prependTo(ConditionalCommand.encode(group)), timeout)
                .thenApply(ConditionalResponse::decode);
    }

    @Override
    public @Nullable PeerId leader() {
        return unconditional.leader();
    }

    @Override
    public CompletableFuture<Void> applied(long index, Duration timeout) {
        return unconditional.applied(index, timeout);
    }
}
