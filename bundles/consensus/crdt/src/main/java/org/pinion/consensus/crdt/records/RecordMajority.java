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
package org.pinion.consensus.crdt.records;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.pinion.common.Waits;
import org.pinion.consensus.common.Majority;
import org.pinion.consensus.common.SharedRounds;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.RecordCommit;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.query.PeerOutcome;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.query.Query;

/**
 * The majority writes and read barriers of CRDT. Both only compare positions in the change logs, whose streams carry the records as usual.
 * Thread-safe; only the handlers of its queries block.
 */
final class RecordMajority {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Query<Query.Empty, LogProgress.End> END =
            new Query<>("records.end", Query.Empty.class, LogProgress.End.class, TIMEOUT);
    private static final Query<LogProgress.End, Query.Empty> AWAIT =
            new Query<>("records.await", LogProgress.End.class, Query.Empty.class, TIMEOUT.plusSeconds(2));

    private final PeerId self;
    private final Supplier<LogProgress> progress;
    private final Predicate<PeerId> lacksRecords;
    private final Queries queries;
    private final Part<Members> members;

    /** A slow member has one request of each kind outstanding, however many callers go on without it. */
    private final Map<PeerId, Rounds> rounds = new ConcurrentHashMap<>();

    private record Rounds(SharedRounds barriers, SharedRounds writes) {}

    /**
     * @param progress throws while the log is not open, and while this peer is joining, because its log would pass for the cluster's
     * @param lacksRecords whether a peer is known to run another program
     */
    RecordMajority(PeerId self, Parts parts, Supplier<LogProgress> progress, Predicate<PeerId> lacksRecords) {
        this.self = self;
        this.progress = progress;
        this.lacksRecords = lacksRecords;
        members = parts.of(Members.class);
        queries = new Queries(parts);
    }

    /** Answers the queries of the other peers until the parts are closed. */
    void serve() {
        queries.answer(END, (sender, none) -> progress.get().end());
        queries.answer(AWAIT, (sender, end) -> {
            Waits.await(progress.get().awaitMerged(sender, end, TIMEOUT), AWAIT.timeout(), "receiving the records");
            return Query.EMPTY;
        });
    }

    CompletionStage<Void> catchUp() {
        return askMajority(Rounds::barriers);
    }

    CompletionStage<Void> replicate() {
        return askMajority(Rounds::writes);
    }

    /** Waits until a commit that this peer has just stored is as durable as it has asked for. */
    CompletionStage<RecordCommit.Outcome> acknowledge(RecordCommit.Durability durability) {
        if (durability == RecordCommit.Durability.LOCAL) {
            return CompletableFuture.completedFuture(RecordCommit.Outcome.STORED_LOCALLY);
        }
        CompletionStage<RecordCommit.Outcome> replicated =
                replicate().thenApply(done -> RecordCommit.Outcome.STORED_AT_MAJORITY);
        return durability == RecordCommit.Durability.MAJORITY
                ? replicated
                : replicated.exceptionally(noMajority -> RecordCommit.Outcome.STORED_LOCALLY);
    }

    /** The members beside this one. An offline member counts, whatever it may run. */
    List<MemberState> otherVoters() {
        Members known = members.now();
        if (known == null) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE, "the members are not known while the peer starts; try again");
        }
        return known.snapshot().peers().stream()
                .filter(peer -> peer.trusted() && peer.role() == MemberState.Role.MEMBER)
                .filter(peer -> !peer.peer().equals(self) && !lacksRecords.test(peer.peer()))
                .toList();
    }

    private CompletionStage<Void> catchUpWith(PeerId peer) {
        LogProgress own = progress.get();
        return queries.send(peer, END, Query.EMPTY)
                .thenCompose(outcome -> own.awaitMerged(peer, outcome.orThrow(), TIMEOUT));
    }

    private CompletionStage<Void> replicateTo(PeerId peer) {
        return queries.send(peer, AWAIT, progress.get().end()).thenAccept(PeerOutcome::orThrow);
    }

    private Rounds roundsOf(PeerId peer) {
        return new Rounds(new SharedRounds(() -> catchUpWith(peer)), new SharedRounds(() -> replicateTo(peer)));
    }

    private CompletionStage<Void> askMajority(Function<Rounds, SharedRounds> kind) {
        List<Map.Entry<String, CompletionStage<?>>> responses = new ArrayList<>();
        List<MemberState> others;
        try {
            responses.add(Map.entry("this peer", CompletableFuture.completedFuture(progress.get())));
            others = otherVoters();
        } catch (ClusterException starting) {
            return CompletableFuture.failedFuture(starting);
        }
        if (rounds.size() > others.size()) {
            rounds.keySet().retainAll(others.stream().map(MemberState::peer).toList());
        }
        for (MemberState member : others) {
            responses.add(Map.entry(
                    member.name(),
                    member.online()
                            ? kind.apply(rounds.computeIfAbsent(member.peer(), this::roundsOf))
                                    .join()
                            : CompletableFuture.failedFuture(
                                    new ClusterException(ErrorCode.UNAVAILABLE, "it is offline"))));
        }
        return Majority.of(responses);
    }
}
