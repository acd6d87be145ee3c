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

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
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

/** Members come and go by decision of the leader, one at a time; a peer that was removed finds out. */
final class Members {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.raft");
    private static final int MAX_TASKS = 1024;
    private static final int MAX_CHANGES = 64;
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration WATCH = Duration.ofSeconds(1);
    private static final Duration SURVEY = Duration.ofSeconds(3);
    private static final Duration HAND_OVER = Duration.ofSeconds(2);
    /** For the pins that a new member has to take over before. */
    private static final Duration CHANGE = Duration.ofMinutes(2);

    private final PeerId self;
    private final Engine engine;
    private final Transport transport;
    private final Redirects redirects;
    private final Settings settings;
    private final Lane lane;
    /** For calls of the engine that change something: they wait for its locks, and it answers while it holds them. */
    private final Workers changes;

    private final Executors executors;
    private final Standing standing;
    private volatile @Nullable List<PeerId> membersWithoutUs;
    /** Entry of the newest members that this peer was one of; -1 = none. */
    private long memberSince = -1;
    /** In the lane. */
    private CompletableFuture<Void> handingOver = CompletableFuture.completedFuture(null);

    Members(
            PeerId self,
            Engine engine,
            Transport transport,
            Redirects redirects,
            Settings settings,
            Executors executors) {
        this.self = self;
        this.engine = engine;
        this.transport = transport;
        this.redirects = redirects;
        this.settings = settings;
        this.executors = executors;
        standing = new Standing(executors.clock());
        changes = executors.workers("consensus.raft.changes", 2, MAX_CHANGES);
        lane = executors.lane("consensus.raft.members", MAX_TASKS);
        lane.schedule(WATCH, this::watch);
    }

    /** All of them, sorted; this peer alone before it is one, and without it once it was removed. */
    List<PeerId> now() {
        List<PeerId> members = engine.members();
        look(members);
        List<PeerId> others = membersWithoutUs;
        return others != null ? others : members.contains(self) ? members : List.of(self);
    }

    /** Whether this peer has a vote. */
    boolean isMember() {
        List<PeerId> members = engine.members();
        look(members);
        return members.contains(self);
    }

    /** Whether this peer was a member and is none any more. */
    boolean isRemoved() {
        return membersWithoutUs != null;
    }

    private void look(List<PeerId> members) {
        look(members, engine.membersSince());
    }

    /** Older members than before come back when the leader that made this peer one of them is lost: that is no removal. */
    private synchronized void look(List<PeerId> members, long since) {
        if (members.contains(self)) {
            memberSince = Math.max(memberSince, since);
        } else if (memberSince >= 0 && since > memberSince && !members.isEmpty()) {
            removed(members);
        }
    }

    /** Makes a peer a member, wherever the leader is. */
    CompletableFuture<Void> add(PeerId peer) {
        return atLeader(Question.ADD_PEER, peer, () -> addHere(peer));
    }

    /** Ends a membership, wherever the leader is. */
    CompletableFuture<Void> remove(PeerId peer) {
        if (peer.equals(self) && isRemoved()) {
            return CompletableFuture.completedFuture(null);
        }
        return atLeader(Question.REMOVE_PEER, peer, () -> removeHere(peer)).thenRun(() -> {
            if (peer.equals(self)) {
                membersWithoutUs = engine.members().stream()
                        .filter(one -> !one.equals(self))
                        .toList();
            }
        });
    }

    private CompletableFuture<Void> atLeader(Question question, PeerId peer, Supplier<CompletableFuture<Void>> here) {
        return again(settings.waitForLeaderTimeout(), () -> {
            PeerId leader = engine.leader();
            if (leader == null) {
                return CompletableFuture.failedFuture(
                        new ClusterException(ErrorCode.UNAVAILABLE, "timed out waiting for leader: none is known"));
            }
            return leader.equals(self)
                    ? here.get()
                    : redirects.ask(leader, question, peer.bytes(), CHANGE).thenApply(done -> null);
        });
    }

    /** Tries until it is done, the time is over, or it fails for good. */
    private CompletableFuture<Void> again(Duration atMost, Supplier<CompletableFuture<Void>> task) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        attempt(task, executors.nanoTime() + atMost.toNanos(), result);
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
            if (over || !lane.executeAlways(() -> lane.schedule(PAUSE, () -> attempt(task, deadline, result)))) {
                result.completeExceptionally(failure);
            }
        });
    }

    /** This peer leads: makes another one a member. It gets the pins before it has a vote. */
    CompletableFuture<Void> addHere(PeerId peer) {
        return change(peer, () -> {
            List<PeerId> members = engine.members();
            if (!members.contains(peer)) {
                return addNew(members, peer);
            }
            if (peer.equals(self)) {
                return CompletableFuture.completedFuture(null);
            }
            // a member that lost its log must not vote before it has one again
            return ask(peer).thenCompose(view -> {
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
        // the engine would keep all other changes of the members waiting for a peer that is not there
        return ask(peer)
                .exceptionally(silent -> {
                    throw new ClusterException(
                            ErrorCode.UNAVAILABLE,
                            "only a peer that runs under raft and can be reached is added: "
                                    + ClusterException.of(silent).getMessage());
                })
                .thenAccept(view -> {
                    if (view.members().equals(List.of(peer))) {
                        throw new ClusterException(
                                ErrorCode.BAD_REQUEST, peer + " is a cluster by itself: start it with --bootstrap");
                    }
                })
                .thenCompose(there -> free(() -> engine.takeSnapshot(settings.networkTimeout())))
                .thenCompose(taken -> setMembers(more));
    }

    private CompletableFuture<Void> setMembers(Collection<PeerId> members) {
        return free(() -> engine.setMembers(members));
    }

    /** Whoever goes on when the engine has answered does so without its locks. */
    private CompletableFuture<Void> free(Supplier<CompletableFuture<Void>> change) {
        return changes.call("raft stops or is busy", change)
                .thenCompose(answer -> answer)
                .whenCompleteAsync((done, failure) -> {}, changes);
    }

    /** This peer leads: ends a membership, perhaps its own. */
    CompletableFuture<Void> removeHere(PeerId peer) {
        return change(peer, () -> {
            List<PeerId> members = engine.members();
            if (!members.contains(peer)) {
                return CompletableFuture.completedFuture(null);
            }
            if (members.size() == 1) {
                return CompletableFuture.failedFuture(
                        new ClusterException(ErrorCode.INTERNAL, "cannot remove ourselves from a 1-peer cluster"));
            }
            // an engine that leads and is removed ends at once, and takes answers with it
            return peer.equals(self)
                    ? handOver()
                            .thenCompose(done -> CompletableFuture.failedFuture(new ClusterException(
                                    ErrorCode.UNAVAILABLE, "another peer leads now and has to be asked")))
                    : setMembers(without(members, peer));
        });
    }

    private CompletableFuture<Void> change(PeerId peer, Supplier<CompletableFuture<Void>> change) {
        if (!engine.leads()) {
            return CompletableFuture.failedFuture(
                    new ClusterException(ErrorCode.UNAVAILABLE, "this peer does not lead any more"));
        }
        return change.get().thenRun(() -> LOG.info("{} came or went, members are {}", peer, engine.members()));
    }

    private static List<PeerId> without(List<PeerId> members, PeerId peer) {
        return members.stream().filter(one -> !one.equals(peer)).toList();
    }

    /** How another peer sees the cluster. */
    CompletableFuture<PeerView> ask(PeerId peer) {
        return ask(peer, settings.networkTimeout());
    }

    private CompletableFuture<PeerView> ask(PeerId peer, Duration atMost) {
        return peer.equals(self)
                ? CompletableFuture.completedFuture(engine.view())
                : transport.ask(peer, Question.STATUS, new byte[0], atMost).thenApply(PeerView::decode);
    }

    /** How all members stand, each as it says itself. */
    CompletionStage<QuorumState> state() {
        PeerView here = engine.view();
        List<CompletableFuture<QuorumState.Member>> answers = new ArrayList<>();
        for (PeerId member : here.members()) {
            answers.add(ask(member, SURVEY).handle((view, failure) -> {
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

    /** What an operator should know. */
    List<Problem> problems() {
        return standing.problems();
    }

    private void watch() {
        if (engine.isAlive()) {
            PeerView view = engine.view();
            transport.keep(without(view.members(), self));
            standing.look(view, engine.agreed());
            standing.claimedBy(engine.takeStranger());
        }
        if (isMember() && !isRemoved() && (!engine.isAlive() || engine.leader() == null)) {
            askWhetherRemoved();
        }
        lane.schedule(WATCH, this::watch);
    }

    /** A removed member hears nothing any more, not even that; its engine just ends when it asks the leader for a vote. */
    private void askWhetherRemoved() {
        long since = engine.membersSince();
        for (PeerId other : without(engine.members(), self)) {
            ask(other).thenAccept(theirs -> {
                if (theirs.membersSince() > since) {
                    look(theirs.members(), theirs.membersSince());
                }
            });
        }
    }

    private void removed(List<PeerId> others) {
        if (membersWithoutUs == null) {
            LOG.info("this peer was removed; members are {}", others);
            membersWithoutUs = others;
        }
    }

    /** Makes another member lead, the first one that can; fails when none does. */
    private CompletableFuture<Void> handOver() {
        CompletableFuture<Void> done = CompletableFuture.failedFuture(
                new ClusterException(ErrorCode.UNAVAILABLE, "there is no other member that could lead"));
        for (PeerId next : without(engine.members(), self)) {
            done = done.exceptionallyCompose(nobody -> ask(next, HAND_OVER.dividedBy(4))
                            .thenCompose(alive -> free(() -> engine.transferTo(next, HAND_OVER))))
                    .toCompletableFuture();
        }
        return done;
    }

    /** Another member leads soon, if this one does and there is one that can. Any thread; does not block. */
    void leadNoMoreSoon() {
        lane.executeAlways(() -> {
            if (engine.leads() && handingOver.isDone()) {
                handingOver = handOver().handle((done, nobody) -> null);
            }
        });
    }

    /** Before this peer stops: another one leads, if this one does. Blocks for a few seconds at most. */
    void leadNoMore() {
        if (!engine.leads() || engine.members().size() == 1) {
            return;
        }
        try {
            handOver().get(2 * HAND_OVER.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.info("no other peer leads yet: {}", ClusterException.of(e).getMessage());
        }
    }

    void close() {
        look(engine.members());
        lane.close();
        changes.close();
    }
}
