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
package org.pinion.consensus.raft.engine;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.pinion.consensus.common.Majority;
import org.pinion.consensus.common.SharedRounds;
import org.pinion.consensus.raft.support.MemberStatus;
import org.pinion.consensus.raft.transport.RaftTransport;
import org.pinion.consensus.raft.transport.RequestType;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/**
 * Raft's read index, from the members' status responses: the leader names its commit index, and a majority confirms that no later term has
 * begun. Thread-safe; never blocks.
 */
public final class ReadBarrier {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private static final int MAX_MEMBERS_OF_PAIR = 3;

    private final PeerId self;
    private final RatisEngine engine;
    private final RaftTransport transport;
    private final CommitNotices notices;
    private final SharedRounds rounds = new SharedRounds(this::run);
    private final AtomicLong confirmed = new AtomicLong(-1);

    /** The followers that owe a response to an earlier round. Further requests would pile up, because the rounds end without them. */
    private final Set<PeerId> unanswered = ConcurrentHashMap.newKeySet();

    public ReadBarrier(PeerId self, RatisEngine engine, RaftTransport transport, CommitNotices notices) {
        this.self = self;
        this.notices = notices;
        this.engine = engine;
        this.transport = transport;
    }

    /** Completes with a committed index that covers every entry that was committed before the call. */
    public CompletionStage<Long> readIndex() {
        return rounds.join().thenApply(done -> confirmed.get());
    }

    private CompletionStage<Void> run() {
        PeerId leader = engine.leader();
        if (leader == null) {
            throw unavailable("there is no leader, which takes a majority of the members");
        }
        CompletionStage<MemberStatus> leading = status(leader, true).thenApply(status -> {
            if (!status.leader().equals(leader.toString())) {
                throw unavailable(leader + " is no longer the leader");
            }
            return status;
        });
        List<PeerId> members = engine.members();
        // Of up to three, a follower and its leader are a majority, and the third has nothing to add.
        boolean isPair = members.size() <= MAX_MEMBERS_OF_PAIR
                && !leader.equals(self)
                && members.contains(self)
                && members.contains(leader);
        List<Map.Entry<String, CompletionStage<?>>> confirmations = new ArrayList<>();
        for (PeerId member : isPair ? List.of(leader, self) : members) {
            confirmations.add(Map.entry(
                    member.toString(),
                    member.equals(leader)
                            ? leading
                            : statusOfFollower(member).thenAcceptBoth(leading, ReadBarrier::requireNoLaterTerm)));
        }
        return Majority.of(confirmations)
                .thenCompose(majority -> leading)
                .thenAccept(status -> confirmed.accumulateAndGet(status.committed(), Math::max));
    }

    private static void requireNoLaterTerm(MemberStatus member, MemberStatus leader) {
        if (member.term() > leader.term() || member.waiting()) {
            throw unavailable("it does not follow this leader");
        }
    }

    private CompletionStage<MemberStatus> statusOfFollower(PeerId member) {
        return unanswered.add(member)
                ? status(member, false).whenComplete((status, failure) -> unanswered.remove(member))
                : CompletableFuture.failedFuture(unavailable("it has not responded to an earlier request"));
    }

    private CompletionStage<MemberStatus> status(PeerId member, boolean isLeader) {
        if (member.equals(self)) {
            return CompletableFuture.completedFuture(engine.view());
        }
        return (isLeader
                        ? notices.request(member, RequestType.STATUS, new byte[0], TIMEOUT)
                        : transport.request(member, RequestType.STATUS, new byte[0], TIMEOUT))
                .thenApply(MemberStatus::decode);
    }

    private static ClusterException unavailable(String reason) {
        return new ClusterException(ErrorCode.UNAVAILABLE, reason + "; try again");
    }
}
