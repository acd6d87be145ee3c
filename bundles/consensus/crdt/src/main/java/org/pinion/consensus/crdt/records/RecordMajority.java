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

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.consensus.common.Majority;
import org.pinion.consensus.common.SharedRounds;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.DocumentField;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.exec.internal.ThreadClock;
import org.pinion.spi.records.RecordCommit.Durability;
import org.pinion.spi.records.RecordCommit.Outcome;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.query.PeerOutcome;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.query.Query;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The majority writes and read barriers of CRDT. Both compare positions in the change logs, whose streams carry the records as usual.
 * Thread-safe; only the handlers of its queries block.
 *
 * @spec bundles/state/cluster-records.md "Commits"
 */
final class RecordMajority {
    static final Duration TIMEOUT = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.crdt");

    /** With up to so many members, a writer and one other member are a majority. */
    private static final int MAX_VOTERS_OF_PAIR = 3;

    private static final Query<Reader, LogProgress.End> END =
            new Query<>("records.end", Reader.class, LogProgress.End.class, TIMEOUT);
    private static final Query<LogProgress.End, Stored> AWAIT =
            new Query<>("records.await", LogProgress.End.class, Stored.class, TIMEOUT.plusSeconds(2));
    private static final Query<Overtaking, Stored> STORE =
            new Query<>("records.store", Overtaking.class, Stored.class, TIMEOUT);
    private static final Query<Query.Empty, LogPosition> POSITION =
            new Query<>("records.position", Query.Empty.class, LogPosition.class, TIMEOUT);
    private static final Query<LogProgress.End, Query.Empty> CONFIRM =
            new Query<>("records.confirm", LogProgress.End.class, Query.Empty.class, TIMEOUT);

    private final LogAccess log;
    private final Voters voters;
    private final Queries queries;
    private final Workers workers;

    /** A majority has merged this peer's log up to here. */
    private volatile LogPosition replicated = LogPosition.START;

    /** A slow member has one request of each kind outstanding, however many callers go on without it. */
    private final Map<PeerId, Member> members = new ConcurrentHashMap<>();

    /** A barrier names the present epoch of its peer, so that it need not wait for the echo of that peer's own pages. */
    record Reader(@DocumentField(optional = true) @Nullable Long epoch) {}

    /** {@code provisional} says that the changes become final only by {@link #CONFIRM}. */
    record Stored(boolean provisional) {}

    /** The encoded entries of whole commits, for a member whose disk refuses the changes before them. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Overtaking(byte[] entries, LogProgress.End end) {}

    RecordMajority(LogAccess log, Voters voters, Queries queries, Workers workers) {
        this.workers = workers;
        this.log = log;
        this.voters = voters;
        this.queries = queries;
    }

    /** Answers the queries of the other peers until the parts are closed. */
    void serve() {
        queries.answer(END, (sender, reader) -> {
            LogProgress own = log.joined().progress();
            LogProgress.End end = reader.epoch == null ? own.end() : own.endFor(sender, reader.epoch);
            log.sendNow(sender, end);
            return end;
        });
        queries.answer(
                AWAIT,
                (sender, end) -> acknowledge(
                        sender,
                        end,
                        () -> Waits.await(
                                log.joined().progress().awaitMerged(sender, end, TIMEOUT),
                                AWAIT.timeout(),
                                "receiving the records")));
        queries.answer(
                STORE,
                (sender, commit) -> acknowledge(
                        sender,
                        commit.end,
                        () -> log.change(open -> open.mergeAhead(
                                sender, LogEntry.decodeAll(ByteBuffer.wrap(commit.entries)), commit.end))));
        queries.answer(POSITION, (sender, none) -> log.joined().positionIn(sender));
        queries.answer(CONFIRM, (sender, end) -> {
            log.run(open -> open.confirm(sender, end));
            return Query.EMPTY;
        });
    }

    private Stored acknowledge(PeerId writer, LogProgress.End end, Runnable store) {
        RecordLog open = log.joined();
        int rewinds = open.progress().rewinds();
        store.run();
        boolean isProvisional = open.storage().provisional().origins().contains(writer);
        if (isProvisional && voters.count() <= MAX_VOTERS_OF_PAIR) {
            log.run(same -> same.confirm(writer, end));
            isProvisional = false;
        }
        if (open.progress().rewinds() != rewinds) {
            throw new ClusterException(ErrorCode.UNAVAILABLE, "it has just reverted the changes of a removed peer");
        }
        return new Stored(isProvisional);
    }

    /** Completes when this peer has merged the logs of a majority up to their present ends. */
    CompletionStage<Void> catchUp() {
        return majorityOf(ask(Member::catchUp));
    }

    /** Completes when a majority has the changes that this peer had before the call, and they are final. */
    CompletionStage<Void> replicate() {
        return replicate(List.of());
    }

    /** Waits until a commit that this peer has just written is as durable as it has asked for. It has no entries if it was rejected. */
    CompletionStage<Outcome> acknowledge(List<LogEntry> commit, Durability durability) {
        if (commit.isEmpty() || durability == Durability.LOCAL) {
            return CompletableFuture.completedFuture(commit.isEmpty() ? Outcome.REJECTED : Outcome.STORED_LOCALLY);
        }
        CompletionStage<Outcome> replicated = replicate(commit).thenApply(done -> Outcome.STORED_AT_MAJORITY);
        return durability == Durability.MAJORITY
                ? replicated
                : replicated.exceptionally(noMajority -> Outcome.STORED_LOCALLY);
    }

    /** Members confirm only after a majority has stored the changes. A removed peer reaches none, so its changes stay provisional. */
    private CompletionStage<Void> replicate(List<LogEntry> commit) {
        RecordLog open = log.now();
        LogProgress.End end =
                open == null ? LogProgress.End.NONE : open.progress().end();
        List<Response> merged = ask(member -> member.sendLog(end));
        majorityOf(merged).thenRun(() -> replicated = new LogPosition(end.epoch(), end.sequence()));
        List<Response> stored = merged.stream()
                .map(response -> response.or((member, refusal) -> member.overtake(commit, end, refusal)))
                .toList();
        CompletionStage<Void> atMajority = majorityOf(stored);
        return atMajority.thenCompose(reached -> majorityOf(stored.stream()
                .map(response -> response.then(member -> member.confirm(end)))
                .toList()));
    }

    /** Completes when this peer has merged the log of another up to its present end. */
    CompletionStage<Void> mergeLogOf(PeerId peer) {
        return mergeLogOf(peer, true);
    }

    private CompletionStage<Void> mergeLogOf(PeerId peer, boolean withEcho) {
        LogProgress own = Objects.requireNonNullElseGet(log.now(), log::joined).progress();
        return queries.send(peer, END, new Reader(withEcho ? null : own.end().nextEpoch()))
                .thenCompose(outcome -> own.awaitMerged(peer, outcome.orThrow(), TIMEOUT));
    }

    /** Completes when another peer has merged this one's log up to its present end. */
    CompletionStage<Stored> sendLogTo(PeerId peer) {
        LogProgress.End end = log.joined().progress().end();
        log.sendNow(peer, end);
        return queries.send(peer, AWAIT, end).thenApply(PeerOutcome::orThrow);
    }

    /** The response of one voter. {@code member} is null for this peer. */
    private record Response(String name, @Nullable Member member, CompletionStage<Void> done) {
        Response then(Function<Member, CompletionStage<Void>> next) {
            Member other = member;
            return other == null ? this : new Response(name, other, done.thenCompose(first -> next.apply(other)));
        }

        Response or(BiFunction<Member, ClusterException, CompletionStage<Void>> fallback) {
            Member other = member;
            return other == null
                    ? this
                    : new Response(
                            name,
                            other,
                            done.exceptionallyCompose(thrown -> fallback.apply(other, ClusterException.of(thrown))));
        }
    }

    private List<Response> ask(Function<Member, CompletionStage<Void>> request) {
        List<MemberState> others;
        try {
            log.joined();
            others = voters.others();
        } catch (ClusterException starting) {
            return List.of(new Response("this peer", null, CompletableFuture.failedFuture(starting)));
        }
        if (members.size() > others.size()) {
            members.keySet().retainAll(others.stream().map(MemberState::peer).toList());
        }
        List<Response> responses =
                new ArrayList<>(List.of(new Response("this peer", null, CompletableFuture.completedFuture(null))));
        for (MemberState voter : others) {
            Member member = members.computeIfAbsent(voter.peer(), Member::new);
            responses.add(new Response(
                    voter.name(),
                    member,
                    voter.online() ? request.apply(member) : CompletableFuture.failedFuture(Voters.offline())));
        }
        return responses;
    }

    private static CompletionStage<Void> majorityOf(List<Response> responses) {
        return responses.size() == 1
                ? responses.get(0).done
                : Majority.of(responses.stream()
                        .map(response -> Map.<String, CompletionStage<?>>entry(response.name, response.done))
                        .toList());
    }

    private final class Member {
        private final PeerId peer;
        private final SharedRounds barriers;
        private final SharedRounds writes;
        private final OvertakingCommits overtaking = new OvertakingCommits();

        /** As its last response said. Once that is false, it has no provisional change of this peer. */
        private volatile boolean hasProvisional;

        private LogProgress.End awaited = LogProgress.End.NONE;
        private CompletableFuture<Boolean> acknowledgement = CompletableFuture.completedFuture(false);

        Member(PeerId peer) {
            this.peer = peer;
            barriers = new SharedRounds(() -> mergeLogOf(peer, false).thenRun(this::requireResynced));
            writes = new SharedRounds(() -> sendLogTo(peer).thenAccept(this::note));
        }

        private void requireResynced() {
            if (log.joined().storage().catchUp().resyncSources().contains(peer)) {
                throw new ClusterException(
                        ErrorCode.UNAVAILABLE, "this peer is still checking which records it has deleted");
            }
        }

        private void note(Stored response) {
            hasProvisional = response.provisional;
        }

        CompletionStage<Void> catchUp() {
            return barriers.join();
        }

        /** The acknowledgement of a page is enough, unless the member is full or has provisional changes. */
        CompletionStage<Void> sendLog(LogProgress.End end) {
            if (hasProvisional) {
                return writes.join();
            }
            return acknowledgementOf(end)
                    .thenCompose(isFinal -> isFinal ? CompletableFuture.completedFuture(null) : writes.join());
        }

        /** The commits of one fsync share a wait. */
        private synchronized CompletionStage<Boolean> acknowledgementOf(LogProgress.End end) {
            if (acknowledgement.isDone() || !end.equals(awaited)) {
                awaited = end;
                acknowledgement = ThreadClock.current()
                        .orTimeout(log.acknowledged(peer, end), TIMEOUT)
                        .exceptionally(late -> {
                            throw LogProgress.late(TIMEOUT);
                        });
            }
            return acknowledgement;
        }

        /** Has a member that is full store a commit ahead of its turn. Fails with the refusal of the log if that is impossible. */
        CompletionStage<Void> overtake(List<LogEntry> commit, LogProgress.End end, ClusterException refusal) {
            if (commit.isEmpty() || refusal.code() != ErrorCode.STORAGE) {
                throw refusal;
            }
            return queries.send(peer, POSITION, Query.EMPTY)
                    .thenCompose(position -> onLane(open -> select(open, commit, position.orThrow(), end)))
                    .thenCompose(selection -> store(selection.commits(), end)
                            .thenCompose(stored -> onLane(open -> {
                                overtaking.sent(selection.sequences());
                                return selection;
                            })))
                    .handle((selection, failure) -> {
                        if (failure != null) {
                            LOG.debug("{} did not store a commit ahead of its turn: {}", peer, failure.getMessage());
                            throw refusal;
                        }
                        return null;
                    });
        }

        private <T> CompletionStage<T> onLane(Function<RecordLog, T> task) {
            return workers.call("too many commits wait for a full member", () -> log.call(task));
        }

        private OvertakingCommits.Selection select(
                RecordLog open, List<LogEntry> commit, LogPosition position, LogProgress.End end) {
            LogEpochs epochs = open.storage().rows().epochs();
            long known = Math.max(epochs.sharedWith(position), epochs.sharedWith(replicated));
            return overtaking.select(open.storage(), commit, known, end.sequence());
        }

        /** Sends commits in their order, a page at a time. */
        private CompletionStage<Void> store(List<List<LogEntry>> commits, LogProgress.End end) {
            List<LogEntry> page = new ArrayList<>();
            int count = 0;
            for (long bytes = 0; count < commits.size() && bytes < RecordProtocol.PAGE_BYTES; count++) {
                page.addAll(commits.get(count));
                bytes += OvertakingCommits.bytes(commits.get(count));
            }
            List<List<LogEntry>> rest = commits.subList(count, commits.size());
            CompletionStage<Void> stored = queries.send(peer, STORE, new Overtaking(LogEntry.encodeAll(page), end))
                    .thenAccept(outcome -> note(outcome.orThrow()));
            return rest.isEmpty() ? stored : stored.thenCompose(done -> store(rest, end));
        }

        CompletionStage<Void> confirm(LogProgress.End end) {
            return hasProvisional
                    ? queries.send(peer, CONFIRM, end).thenAccept(PeerOutcome::orThrow)
                    : CompletableFuture.completedFuture(null);
        }
    }
}
