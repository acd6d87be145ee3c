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
package org.pinion.cluster.membership;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.BlockingWaits;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.heartbeat.ClusterMembership;
import org.pinion.cluster.heartbeat.MemberSnapshots;
import org.pinion.cluster.pinning.PinRules;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.cluster.PeerRemoval;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.Membership;
import org.pinion.spi.consensus.internal.Quorum;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.placement.PeerEvacuation;
import org.pinion.spi.rpc.RpcClient;
import org.pinion.spi.rpc.RpcMethods;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.internal.Keyring;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Removes peers: drains a live one, ends its membership, and allocates what is left of its pins to others. */
final class PeerRemover implements PeerRemoval {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(1);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);

    private final PeerId self;
    private final Executors executors;
    private final Workers workers;
    private final Part<ClusterConfig> config;
    private final Part<Consensus> consensus;
    private final Part<Membership> membership;
    private final Part<Quorum> quorum;
    private final Part<PinState> state;
    private final Part<RpcClient> rpc;
    private final Part<PeerEvacuation> evacuation;
    private final Part<Keyring> keyring;
    private final MemberSnapshots members;
    private final CrdtRemovals crdt;
    private final RaftRemovals raft;
    private final RemovalCatchUp catchUp;
    private final RemovalQuorum witnesses;
    private final LostMajority lost;
    private final RemovedSecrets secrets;
    private final Consumer<PeerId> forget;
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

    /** {@code forget} removes a peer from the peerstore. */
    PeerRemover(
            LocalPeer peer,
            CrdtRemovals crdt,
            RaftRemovals raft,
            RemovalCatchUp catchUp,
            RemovedSecrets secrets,
            Consumer<PeerId> forget) {
        self = peer.id();
        executors = peer.executors();
        workers = peer.workers();
        config = peer.part(ClusterConfig.class);
        consensus = peer.part(Consensus.class);
        membership = peer.part(Membership.class);
        quorum = peer.part(Quorum.class);
        state = peer.part(PinState.class);
        rpc = peer.part(RpcClient.class);
        evacuation = peer.part(PeerEvacuation.class);
        keyring = peer.part(Keyring.class);
        members = MemberSnapshots.of(peer);
        this.crdt = crdt;
        this.raft = raft;
        this.catchUp = catchUp;
        witnesses = new RemovalQuorum(peer, catchUp);
        lost = new LostMajority(peer);
        this.secrets = secrets;
        this.forget = forget;
    }

    /** From now on, removes the members that ask for it. */
    void answer() {
        crdt.answer((peer, asked) -> peer.equals(self)
                ? start(peer, asked.force(), asked.keepSecrets())
                : new Removal(peer, asked.force(), asked.keepSecrets(), true, true));
    }

    @Override
    public Cursor<Progress> start(PeerId peer, boolean force, boolean keepSecrets) {
        return peer.equals(self)
                ? secrets.outlasting(crdt.delegate(new CrdtRemovals.Leave(force, keepSecrets))
                        .orElseGet(() -> new Removal(self, force, keepSecrets, true, true)))
                : new Removal(peer, force, keepSecrets, true, false);
    }

    @Override
    public String recover(boolean isConfirmed) {
        return lost.recover(isConfirmed, peer -> new Removal(peer, true, true, true, false));
    }

    /** Runs a removal to its end, for as long as it makes progress. Blocks. */
    void remove(PeerId peer) {
        // Each read takes further steps.
        start(peer, false).forEach(progress -> {});
    }

    /**
     * Drains this peer, and ends its membership; under CRDT until its next start. Blocks.
     *
     * @param limit how long the drain may take; checked between its steps
     */
    void leave(Duration limit) {
        long began = executors.nanoTime();
        try (Removal removal = new Removal(self, false, false, false, true)) {
            while (removal.advance()) {
                if (executors.nanoTime() - began > limit.toNanos()) {
                    throw new ClusterException(
                            ErrorCode.TIMEOUT,
                            self + " is still a member: its drain took longer than " + limit.toSeconds()
                                    + " s. Start it again and remove it with \"ipfs-cluster-ctl peers rm\", which has no limit");
                }
            }
        }
        crdt.leave();
    }

    /** Stops the removals in progress. */
    void close() {
        closed.complete(true);
    }

    /** Raft lists only this peer while it is not running, so its configuration has the last word. */
    private void checkNotOnlyMember(PeerId peer) {
        ClusterMembership now = members.snapshot();
        if (now.isOnlyMember(peer) && !catchUp.hasLeftConfiguration(peer)) {
            throw new ClusterException(
                    ErrorCode.NOT_ENOUGH_PEERS,
                    now.of(peer).name()
                            + " was not removed: it is the only member of this cluster; add another member first, or stop its daemon to end the cluster");
        }
    }

    private boolean isReachable(PeerId peer) {
        if (peer.equals(self)) {
            return true;
        }
        RpcClient client = rpc.get();
        try {
            Waits.await(
                    client.call(peer, RpcMethods.CLUSTER_VERSION, null, PROBE_TIMEOUT),
                    PROBE_TIMEOUT.multipliedBy(2),
                    "its response");
            return true;
        } catch (ClusterException e) {
            LOG.info("{} is unreachable and cannot be drained: {}", peer, e.getMessage());
            return false;
        }
    }

    private PeerEvacuation evacuation(PeerId peer) {
        try {
            return evacuation.get();
        } catch (ClusterException e) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    peer + " was not removed: this peer does not run the bundle maintenance/repair, which moves pins."
                            + " Start it, or run the removal at another peer",
                    e);
        }
    }

    /** Waits until this peer's pin set has every acknowledged write, or a drain would overlook the latest pins. */
    private void catchUp(PeerId leaving, boolean reachable) {
        catchUp.withQuorum(this::pause);
        if (reachable && crdt.endsWritesOf(leaving)) {
            catchUp.withWritesOf(leaving, this::pause);
        }
        ClusterMembership now = members.snapshot();
        catchUp.withHistoriesOf(
                now.otherVoters().stream()
                        .filter(peer -> !peer.equals(leaving) && now.of(peer).online())
                        .toList(),
                this::pause);
    }

    private void pause(Duration time) {
        if (!Waits.pause(time, closed)) {
            throw stopping();
        }
    }

    private static ClusterException stopping() {
        return new ClusterException(
                ErrorCode.UNAVAILABLE, "this peer is stopping; run the removal again at another one");
    }

    /** One removal, as a sequence of steps between which progress is reported. Not thread-safe. */
    private final class Removal implements Cursor<Progress> {
        private final PeerId peer;
        private final boolean force;
        private final boolean keepSecrets;
        /** False for a peer that leaves on shutdown. */
        private final boolean distrusts;
        /** Whether the command runs at the peer that it removes. */
        private final boolean ownRequest;
        /** Whether the consensus itself ends memberships. */
        private final boolean hasMembers = quorum.now() != null;

        private @Nullable Runnable step = this::begin;
        private Progress progress = new Progress(0, 0, 0, false);
        private PeerEvacuation.@Nullable Job drain;
        private PeerEvacuation.@Nullable Job lastPass;
        private @Nullable ClusterException refusal;
        private boolean reachable;

        Removal(PeerId peer, boolean force, boolean keepSecrets, boolean distrusts, boolean ownRequest) {
            this.keepSecrets = keepSecrets;
            this.ownRequest = ownRequest;
            this.peer = peer;
            this.distrusts = distrusts;
            this.force = force;
        }

        @Override
        public @Nullable Progress next() {
            if (step == null) {
                if (refusal != null) {
                    throw refusal;
                }
                return null;
            }
            long began = executors.nanoTime();
            while (advance()) {
                if (executors.nanoTime() - began >= REPORT_INTERVAL.toNanos()) {
                    return progress;
                }
            }
            if (refusal != null
                    && progress.moved() + progress.underReplicated() == 0
                    && progress.notice().isEmpty()) {
                throw refusal;
            }
            return new Progress(progress.moved(), 0, progress.underReplicated(), refusal == null, progress.notice());
        }

        /** Takes one step, and returns whether another follows. */
        boolean advance() {
            if (closed.isDone()) {
                throw stopping();
            }
            Objects.requireNonNull(step).run();
            return step != null;
        }

        private void begin() {
            boolean alone = consensus.get().peers().stream().allMatch(peer::equals);
            if (!hasMembers) {
                // The consensus will refuse the removal, which must not look like the end of a drain that never ran.
                PinRules.checkWritable(config.get().settings());
            }
            if (crdt.covers(peer)) {
                crdt.checkRemovable(peer);
            }
            checkNotOnlyMember(peer);
            if (!hasMembers && alone && state.get().size() > 0) {
                throw new ClusterException(
                        ErrorCode.NOT_ENOUGH_PEERS,
                        "the consensus cannot remove peers, and the pins of " + peer
                                + " were not moved: no other peer is online");
            }
            if (alone) {
                endMembership();
                step = null;
                return;
            }
            checkWitnesses();
            checkSecrets();
            PeerEvacuation mover = evacuation(peer);
            reachable = isReachable(peer);
            if (mayHoldCopies()) {
                PeerEvacuation.Job started =
                        reachable ? mover.drain(peer, () -> catchUp(peer, true)) : mover.checkOtherCopies(peer);
                drain = started;
                step = () -> drain(started, mover);
            } else {
                step = () -> remove(mover);
            }
        }

        /** A peer whose membership an earlier attempt has ended may still run, but cannot be drained. */
        private boolean mayHoldCopies() {
            if (force || crdt.wasRemoved(peer)) {
                return false;
            }
            catchUp(peer, reachable);
            return !catchUp.hasLeftConfiguration(peer);
        }

        private void checkWitnesses() {
            if (!force && crdt.covers(peer)) {
                witnesses.requireReachable(peer);
            }
        }

        private void checkSecrets() {
            Optional.ofNullable(keyring.now())
                    .flatMap(sealing -> sealing.lossOnRemoval(peer))
                    .ifPresent(loss -> {
                        if (!force) {
                            throw new ClusterException(
                                    ErrorCode.NOT_ENOUGH_PEERS,
                                    "the peer was not removed: " + loss + ", or use --force");
                        }
                        LOG.warn("{}", loss);
                        progress = new Progress(0, 0, 0, false, loss);
                    });
        }

        private void drain(PeerEvacuation.Job running, PeerEvacuation mover) {
            Duration wait = running.advance();
            progress = running.progress();
            if (running.isDone()) {
                step = () -> remove(mover);
            } else if (!wait.isZero()) {
                pause(wait.compareTo(REPORT_INTERVAL) < 0 ? wait : REPORT_INTERVAL);
            }
        }

        /** The last pass follows the removal, to catch pins allocated until then; a peer that removes itself cannot wait. */
        private void remove(PeerEvacuation mover) {
            if (!force) {
                // During the probe or the drain, members may have stopped, and the peer may have sealed a key.
                checkWitnesses();
                checkSecrets();
            }
            if (!peer.equals(self)) {
                endMembership();
            }
            boolean gone = force || (peer.equals(self) ? hasMembers : refusal == null || crdt.covers(peer));
            PeerEvacuation.Job pass = mover.reallocate(peer, gone, drain != null && reachable);
            lastPass = pass;
            Progress before = progress;
            step = () -> reallocate(pass, before);
        }

        private void reallocate(PeerEvacuation.Job pass, Progress before) {
            pass.advance();
            progress = new Progress(
                    before.moved() + pass.progress().moved(),
                    0,
                    before.underReplicated() + pass.progress().underReplicated(),
                    false,
                    before.notice());
            if (!pass.isDone()) {
                return;
            }
            if (peer.equals(self)) {
                endMembership();
            }
            if (progress.underReplicated() > 0) {
                LOG.warn(
                        "without {}, {} pins have fewer complete copies than replication_factor_min",
                        peer,
                        progress.underReplicated());
            }
            step = null;
        }

        private void endMembership() {
            boolean wasMember = distrusts && secrets.isMember(peer);
            boolean underCrdt = crdt.covers(peer);
            if (underCrdt) {
                endCrdtMembership();
            } else {
                endConsensusMembership();
            }
            // A running peer erases nothing while too few members know of its removal; the operator then repeats it.
            if (distrusts && (refusal == null || (underCrdt && !reachable))) {
                String notice = Stream.of(
                                progress.notice(),
                                secrets.afterRemoval(new RemovedSecrets.Removed(
                                        peer, wasMember, reachable, force, keepSecrets, ownRequest)))
                        .filter(text -> !text.isEmpty())
                        .collect(Collectors.joining(". "));
                progress = new Progress(progress.moved(), 0, progress.underReplicated(), false, notice);
            }
        }

        private void endConsensusMembership() {
            if (hasMembers) {
                raft.record(peer, reachable, distrusts);
            }
            try {
                BlockingWaits.awaitWrite(membership.get().removePeer(peer));
            } catch (ClusterException e) {
                if (hasMembers) {
                    throw e;
                }
                refusal = e;
            }
            if (!reachable) {
                crdt.forget(peer);
            }
            if (!peer.equals(self) && (refusal == null || !reachable)) {
                forget.accept(peer);
            }
        }

        private void endCrdtMembership() {
            Optional<String> doubt =
                    witnesses.carryOut(peer, () -> crdt.remove(peer, reachable), PeerRemover.this::pause);
            if (doubt.isPresent() && !force) {
                refusal = new ClusterException(
                        ErrorCode.UNAVAILABLE,
                        peer + " is removed at this peer, but " + doubt.get() + ". Run the removal again");
            }
            String notice = Stream.of(crdt.notice(reachable), force ? doubt.orElse("") : "", progress.notice())
                    .filter(text -> !text.isEmpty())
                    .collect(Collectors.joining("; "));
            progress = new Progress(progress.moved(), 0, progress.underReplicated(), false, notice);
            forget.accept(peer);
        }

        @Override
        public void close() {
            boolean interrupted = step != null;
            step = null;
            if (drain != null) {
                drain.close();
            }
            PeerEvacuation.Job pass = lastPass;
            lastPass = null;
            if (pass != null && interrupted && !peer.equals(self)) {
                finishInBackground(pass);
            } else if (pass != null) {
                pass.close();
            }
        }

        /**
         * Finishes the last pass after the client has left: the peer is gone already, so nobody would run the removal
         * again.
         */
        private void finishInBackground(PeerEvacuation.Job pass) {
            workers.call("too many concurrent calls", () -> {
                        while (!closed.isDone() && !pass.isDone()) {
                            pass.advance();
                        }
                        return null;
                    })
                    .whenComplete((done, failure) -> {
                        pass.close();
                        if (failure != null) {
                            LOG.warn(
                                    "pins are still allocated to {}; remove it again: {}",
                                    peer,
                                    ClusterException.of(failure).getMessage());
                        }
                    });
        }
    }
}
