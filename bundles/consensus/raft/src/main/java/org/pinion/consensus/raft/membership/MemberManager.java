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
package org.pinion.consensus.raft.membership;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.raft.engine.LeaderForwarder;
import org.pinion.consensus.raft.engine.RatisEngine;
import org.pinion.consensus.raft.support.MemberStatus;
import org.pinion.consensus.raft.support.RaftSettings;
import org.pinion.consensus.raft.transport.RaftTransport;
import org.pinion.consensus.raft.transport.RequestType;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.consensus.QuorumState;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.health.Problem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds and removes members through the leader, one at a time, and transfers leadership.
 */
public final class MemberManager {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.raft");
    private static final int MAX_TASKS = 1024;
    private static final int MAX_CHANGES = 64;
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);
    private static final Duration WATCH_INTERVAL = Duration.ofSeconds(1);
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration NOTICE_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(2);
    /** The timeout of a membership change, which includes sending the pin set to a new member. */
    private static final Duration CHANGE_TIMEOUT = Duration.ofMinutes(2);

    private final PeerId self;
    private final RatisEngine engine;
    private final RaftTransport transport;
    private final LeaderForwarder forwarder;
    private final RaftSettings settings;
    private final Lane lane;
    /**
     * Runs the engine calls that change state. They wait for the engine's locks, and their futures complete under them.
     */
    private final Workers changes;

    private final Executors executors;
    private final RaftHealth health;
    private final RaftTrust trust;
    private final RemovalWatch removal;
    private final CompletableFuture<?> firstInquiry;
    private volatile @Nullable Long yieldsUntilNanos;

    /** The only other member, while it is out of the configuration because it has lost its log. */
    private volatile @Nullable PeerId returning;

    /** Confined to the lane. */
    private CompletableFuture<Void> handingOver = CompletableFuture.completedFuture(null);

    public MemberManager(
            PeerId self,
            RatisEngine engine,
            RaftTransport transport,
            LeaderForwarder redirects,
            RaftTrust trust,
            RaftSettings settings,
            Executors executors) {
        this.trust = trust;
        this.self = self;
        this.engine = engine;
        this.transport = transport;
        this.forwarder = redirects;
        this.settings = settings;
        this.executors = executors;
        health = new RaftHealth(executors.clock());
        changes = executors.workers("consensus.raft.changes", 2, MAX_CHANGES);
        lane = executors.lane("consensus.raft.members", MAX_TASKS);
        removal = new RemovalWatch(self, engine, peer -> status(peer, STATUS_TIMEOUT));
        firstInquiry = removal.ask(engine.members());
        lane.schedule(WATCH_INTERVAL, this::watch);
    }

    /**
     * Returns the members, sorted. That is only this peer before it has been added, and excludes it after its removal.
     */
    public List<PeerId> current() {
        List<PeerId> members = removal.members();
        List<PeerId> others = removal.membersWithoutUs();
        PeerId partner = returning;
        if (others == null && partner != null && members.equals(List.of(self))) {
            return Stream.of(self, partner).sorted().toList();
        }
        return others != null ? others : members.contains(self) ? members : List.of(self);
    }

    /** Keeps counting the only other member until it is added again, because a cluster of one accepts writes with one copy. */
    public void expectReturn(PeerId partner) {
        returning = partner;
    }

    /** Returns true if this peer is a voting member. */
    boolean isMember() {
        return removal.members().contains(self);
    }

    /** Returns true if this peer was a member and has been removed. */
    public boolean isRemoved() {
        return removal.membersWithoutUs() != null;
    }

    /** Adds a member, forwarding the request to the leader if necessary. */
    public CompletableFuture<Void> add(PeerId peer) {
        return atLeader(RequestType.ADD_PEER, peer, () -> addAsLeader(peer));
    }

    /** Removes a member, forwarding the request to the leader if necessary. */
    public CompletableFuture<Void> remove(PeerId peer) {
        return atLeader(RequestType.REMOVE_PEER, peer, () -> removeAsLeader(peer))
                .thenRun(() -> {
                    if (peer.equals(self)) {
                        removal.removed(without(engine.members(), self));
                    }
                });
    }

    private CompletableFuture<Void> atLeader(RequestType type, PeerId peer, Supplier<CompletableFuture<Void>> here) {
        return withRetries(settings.waitForLeaderTimeout(), () -> {
            if (type == RequestType.REMOVE_PEER && peer.equals(self) && isRemoved()) {
                return CompletableFuture.completedFuture(null);
            }
            PeerId leader = engine.leader();
            if (leader == null) {
                return CompletableFuture.failedFuture(
                        new ClusterException(ErrorCode.UNAVAILABLE, "timed out waiting for leader: none is known"));
            }
            return leader.equals(self)
                    ? here.get()
                    : forwarder
                            .forward(leader, type, peer.bytes(), CHANGE_TIMEOUT)
                            .thenApply(done -> null);
        });
    }

    /** Retries a task until it succeeds, the timeout expires, or it fails with an error that is not retryable. */
    private CompletableFuture<Void> withRetries(Duration timeout, Supplier<CompletableFuture<Void>> task) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        attempt(task, executors.nanoTime() + timeout.toNanos(), result);
        return result;
    }

    private void attempt(Supplier<CompletableFuture<Void>> task, long deadline, CompletableFuture<Void> result) {
        task.get().whenComplete((done, thrown) -> {
            if (thrown == null) {
                result.complete(null);
                return;
            }
            ClusterException failure = ClusterException.of(thrown);
            boolean over = !failure.code().retryable() || executors.nanoTime() > deadline;
            if (over || !lane.executeAlways(() -> lane.schedule(RETRY_DELAY, () -> attempt(task, deadline, result)))) {
                result.completeExceptionally(failure);
            }
        });
    }

    /** Adds a trusted peer on the leader. The new member catches up before it gets a vote. */
    public CompletableFuture<Void> addAsLeader(PeerId peer) {
        return change(peer, () -> {
            List<PeerId> members = engine.members();
            if (!members.contains(peer)) {
                return CompletableFuture.completedFuture(peer)
                        .thenAccept(trust::require)
                        .thenCompose(trusted -> addNew(members, peer));
            }
            if (peer.equals(self)) {
                return CompletableFuture.completedFuture(null);
            }
            // A member that lost its log must not vote until it has caught up again.
            return status(peer).thenCompose(view -> {
                if (!view.waiting()) {
                    return CompletableFuture.completedFuture(null);
                }

                List<PeerId> others = without(members, peer);
                return setMembers(others).thenCompose(removed -> addNew(others, peer));
            });
        });
    }

    private CompletableFuture<Void> addNew(List<PeerId> members, PeerId peer) {
        TreeSet<PeerId> more = new TreeSet<>(members);
        more.add(peer);
        // An unreachable peer would block all other membership changes in Ratis, so check it first.
        return status(peer)
                .exceptionally(silent -> {
                    throw new ClusterException(
                            ErrorCode.UNAVAILABLE,
                            "only a reachable peer that runs raft can be added: "
                                    + ClusterException.of(silent).getMessage());
                })
                .thenAccept(view -> {
                    if (view.members().equals(List.of(peer))) {
                        throw new ClusterException(
                                ErrorCode.BAD_REQUEST, peer + " is a cluster by itself: start it with --bootstrap");
                    }
                })
                .thenCompose(there -> outsideEngineLocks(() -> engine.takeSnapshot(settings.networkTimeout())))
                .thenCompose(taken -> setMembers(more));
    }

    private CompletableFuture<Void> setMembers(Collection<PeerId> members) {
        return outsideEngineLocks(() -> engine.setMembers(members));
    }

    /** Runs an engine call so that dependent stages do not run under the engine's locks. */
    private CompletableFuture<Void> outsideEngineLocks(Supplier<CompletableFuture<Void>> change) {
        return changes.call("raft is shutting down or overloaded", change)
                .thenCompose(answer -> answer)
                .whenCompleteAsync((done, failure) -> {}, changes);
    }

    /** Removes a member on the leader, possibly the leader itself. */
    public CompletableFuture<Void> removeAsLeader(PeerId peer) {
        return change(peer, () -> {
            if (Objects.equals(peer, returning)) {
                returning = null;
            }
            List<PeerId> members = engine.members();
            if (!members.contains(peer)) {
                return CompletableFuture.completedFuture(null);
            }
            if (members.size() == 1) {
                return CompletableFuture.failedFuture(
                        new ClusterException(ErrorCode.INTERNAL, "cannot remove ourselves from a 1-peer cluster"));
            }
            // A leader that removes itself stops immediately and loses pending responses, so transfer leadership first.
            return peer.equals(self)
                    ? transferLeadership()
                            .thenCompose(done -> CompletableFuture.failedFuture(new ClusterException(
                                    ErrorCode.UNAVAILABLE, "leadership was transferred; retry with the new leader")))
                    : setMembers(without(members, peer)).thenCompose(removed -> announceRemoval(peer));
        });
    }

    /** The caller may cut the former member off next. One that does not respond finds out when it asks. */
    private CompletableFuture<Void> announceRemoval(PeerId peer) {
        return transport
                .request(peer, RequestType.REMOVED, engine.view().encode(), NOTICE_TIMEOUT)
                .handle((done, silent) -> null);
    }

    /** Takes note of the status of a leader that has removed this peer. */
    public void learn(MemberStatus leaders) {
        removal.learn(leaders);
    }

    private CompletableFuture<Void> change(PeerId peer, Supplier<CompletableFuture<Void>> change) {
        if (!engine.isLeader()) {
            return CompletableFuture.failedFuture(
                    new ClusterException(ErrorCode.UNAVAILABLE, "this peer is no longer the leader"));
        }
        return change.get().thenRun(() -> {
            List<PeerId> members = engine.members();
            LOG.info("peer {} {}; members are {}", peer, members.contains(peer) ? "added" : "removed", members);
        });
    }

    private static List<PeerId> without(List<PeerId> members, PeerId peer) {
        return members.stream().filter(one -> !one.equals(peer)).toList();
    }

    /** Requests another peer's view of the cluster. */
    CompletableFuture<MemberStatus> status(PeerId peer) {
        return status(peer, settings.networkTimeout());
    }

    private CompletableFuture<MemberStatus> status(PeerId peer, Duration timeout) {
        return peer.equals(self) ? CompletableFuture.completedFuture(engine.view()) : transport.status(peer, timeout);
    }

    /** Collects the state of all members, as each reports it. */
    public CompletionStage<QuorumState> state() {
        MemberStatus here = engine.view();
        List<CompletableFuture<QuorumState.Member>> answers = new ArrayList<>();
        for (PeerId member : here.members()) {
            answers.add(status(member, STATUS_TIMEOUT).handle((view, failure) -> {
                if (failure != null) {
                    return new QuorumState.Member(
                            member, -1, -1, -1, -1, ClusterException.of(failure).getMessage());
                }
                long lag = Math.max(0, Math.max(here.committed(), view.committed()) - view.applied());
                return new QuorumState.Member(member, view.last(), view.applied(), view.snapshot(), lag, "");
            }));
        }
        PeerId leader = here.leader().isEmpty() ? null : PeerId.parse(here.leader());
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(all -> new QuorumState(
                        here.term(),
                        leader,
                        answers.stream().map(CompletableFuture::join).toList()));
    }

    /** Returns the current health problems. */
    public List<Problem> problems(boolean abstaining) {
        return health.problems(abstaining);
    }

    private void watch() {
        if (engine.isAlive()) {
            MemberStatus view = engine.view();
            if (view.members().size() > 1 && !view.leader().isEmpty() && !engine.isChangingMembers()) {
                returning = null;
            }
            transport.protect(without(view.members(), self));
            health.sample(view, engine.highestCommitIndex());
            health.claimedBy(engine.takeForeignLeader());
            engine.dropFormerFollowers();
            if (isRemoved() && engine.isLeader()) {
                // Its followers were left behind too, and ask about that only when they have no leader.
                var unused = outsideEngineLocks(this::resign);
            }
        }
        removal.askIfInDoubt();
        lane.schedule(WATCH_INTERVAL, this::watch);
    }

    /** Transfers leadership to the first member that can take it; fails if none can. */
    private CompletableFuture<Void> transferLeadership() {
        CompletableFuture<Void> done = CompletableFuture.failedFuture(
                new ClusterException(ErrorCode.UNAVAILABLE, "no other member can take over leadership"));
        for (PeerId next : without(engine.members(), self)) {
            done = done.exceptionallyCompose(nobody -> status(next, TRANSFER_TIMEOUT.dividedBy(4))
                            .thenCompose(alive -> outsideEngineLocks(() -> engine.transferTo(next, TRANSFER_TIMEOUT))))
                    .toCompletableFuture();
        }
        return done;
    }

    /** Starts to give up the leadership, if this peer has it. Thread-safe; does not block. */
    public void stepDownAsync() {
        lane.executeAlways(() -> {
            if (engine.isLeader() && handingOver.isDone()) {
                handingOver = transferLeadership().handle((done, nobody) -> null);
            } else if (engine.isLeaderWithoutBeingReady() && handingOver.isDone()) {
                handingOver = resignIfOvertaken().handle((done, failed) -> null);
            }
        });
    }

    /** A member that cannot apply the log may still win an election. It never gets ready, so it has to make way for one that can. */
    private CompletableFuture<Void> resignIfOvertaken() {
        return state().toCompletableFuture()
                .thenCompose(
                        state -> state.members().stream().anyMatch(member -> member.applied() > engine.appliedIndex())
                                ? outsideEngineLocks(this::resign)
                                : CompletableFuture.completedFuture(null));
    }

    /** A follower can take two election timeouts to notice that it has no leader, so the former leader would mostly stand first. */
    private CompletableFuture<Void> resign() {
        Duration longestTimeout = settings.heartbeatTimeout().plus(settings.electionTimeout());
        yieldsUntilNanos = executors.nanoTime() + longestTimeout.multipliedBy(3).toNanos();
        return engine.transferTo(null, TRANSFER_TIMEOUT);
    }

    /**
     * Whether this peer leaves elections to the others. It does when it has just resigned, when it has been removed, and after its start until it
     * has asked whether the cluster has gone on without it. Thread-safe.
     */
    public boolean isYielding() {
        Long until = yieldsUntilNanos;
        return isRemoved() || !firstInquiry.isDone() || (until != null && executors.nanoTime() - until < 0);
    }

    /** Transfers leadership before this peer stops. Blocks for a few seconds at most. */
    public void stepDown() {
        if (!engine.isLeader() || engine.members().size() == 1) {
            return;
        }
        try {
            transferLeadership().get(2 * TRANSFER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.info(
                    "leadership was not transferred: {}", ClusterException.of(e).getMessage());
        }
    }

    public void close() {
        var unused = removal.members();
        lane.close();
        changes.close();
    }
}
