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
package org.pinion.itests.simulator;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import org.pinion.consensus.raft.log.ConditionalCommand;
import org.pinion.consensus.raft.log.ConditionalCommit;
import org.pinion.consensus.raft.log.EntryChanges;
import org.pinion.consensus.raft.log.LogCommand;
import org.pinion.consensus.raft.log.PinCommand;
import org.pinion.consensus.raft.log.RecordName;
import org.pinion.consensus.raft.membership.RaftTrust;
import org.pinion.consensus.raft.reads.RecordReads;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.QuorumState;
import org.pinion.spi.consensus.internal.PinVersions;
import org.pinion.spi.consensus.internal.PinWrite;
import org.pinion.spi.consensus.internal.Quorum;
import org.pinion.spi.consensus.internal.TrustInForce;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.records.RecordCommit.Outcome;
import org.pinion.spi.records.RecordListener;
import org.pinion.spi.records.RecordQuorum;
import org.pinion.spi.records.RecordReader;
import org.pinion.state.PinStateComponent;

/**
 * Raft as one ordered log, without elections and snapshots. A write needs a quorum, and each peer applies the log with a lag of its own. The
 * entries, their conditions and their application are the real code, and the contract tests compare the rest with real Raft.
 */
final class SimulatedRaft extends SimulatedConsensus implements Quorum {
    /** The default of {@code network_timeout}. */
    private static final Duration APPLY_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(5);

    final SimulatedRaftReplica replica;
    private final RaftTrust trust;
    private TrustInForce configured;

    /** It is caught up once it has applied the entries that existed at its start. */
    private final long lastIndexAtStart;

    SimulatedRaft(SimulatedProcess process, PinStateComponent state) {
        super(process, state, SimulatedCluster.Mode.RAFT);
        trust = new RaftTrust(peer.id, configured(), this::store, this::peers);
        replica = new SimulatedRaftReplica(this);
        lastIndexAtStart = lastIndex();
    }

    private long lastIndex() {
        return cluster.pinLog.size() - 1L;
    }

    @Override
    CompletionStage<Void> log(Cid cid, Pin pin) {
        PinCommand change = new PinCommand(cid, pin == null ? null : codec.encode(pin));
        return shown(append(LogCommand.encode(List.of(change))));
    }

    @Override
    CompletionStage<Boolean> log(PinWrite write) {
        requireQuorum();
        ConditionalCommand request = ConditionalCommand.of(write, codec);
        SimulatedRaftReplica leader = replica.mostAdvanced();
        Set<Cid> changing = new HashSet<>();
        unappliedAt(leader).forEach(entry -> entry.pins().forEach(change -> changing.add(change.cid())));
        return commitIf(
                ConditionalCommand.check(List.of(request), leader.storage, changing)
                        .get(0),
                LogCommand.encode(List.of(request.change())),
                true);
    }

    @Override
    CompletionStage<Outcome> log(RecordCommit commit) {
        ConditionalCommit request = ConditionalCommit.of(commit, codec);
        replica.records.checkSpace(request.changes().records());
        requireQuorum();
        boolean local = commit.durability() == RecordCommit.Durability.LOCAL;
        return commitIf(
                        !request.isConditional() || holdsAtLeader(request),
                        request.changes().encode(),
                        local)
                .thenApply(accepted -> accepted ? Outcome.STORED_AT_MAJORITY : Outcome.REJECTED);
    }

    private CompletionStage<Boolean> commitIf(boolean holds, byte[] entry, boolean local) {
        if (!holds) {
            long index = lastIndex();
            return (local ? applied(index, APPLY_TIMEOUT) : readable(index)).thenApply(done -> false);
        }
        long index = append(entry);
        return (local ? shown(index) : readable(index)).thenApply(done -> true);
    }

    /** The member that has applied the most plays the leader. */
    private boolean holdsAtLeader(ConditionalCommit request) {
        SimulatedRaftReplica leader = replica.mostAdvanced();
        EntryChanges changing = EntryChanges.merge(unappliedAt(leader));
        return ConditionalCommit.check(
                        List.of(request),
                        leader.storage,
                        leader.records.reader(),
                        changing.records().stream().map(RecordName::of).toList(),
                        changing.pins().stream().map(PinCommand::cid).toList())
                .get(0);
    }

    private List<EntryChanges> unappliedAt(SimulatedRaftReplica leader) {
        return LongStream.rangeClosed(leader.appliedIndex() + 1, lastIndex())
                .mapToObj(cluster.pinLog::entry)
                .filter(ByteBuffer::hasRemaining)
                .map(EntryChanges::decode)
                .toList();
    }

    private void requireQuorum() {
        if (!cluster.hasQuorum(peer)) {
            throw new ClusterException(ErrorCode.UNAVAILABLE, "timed out waiting for leader");
        }
    }

    private long append(byte[] entry) {
        requireQuorum();
        return cluster.pinLog.append(entry);
    }

    private CompletableFuture<Void> shown(long index) {
        return within(replica.progress.shown(index), APPLY_TIMEOUT, "the write may have been committed, but ");
    }

    private CompletableFuture<Void> applied(long index, Duration timeout) {
        return within(replica.progress.applied(index), timeout, "");
    }

    private CompletableFuture<Void> within(CompletableFuture<Void> progress, Duration timeout, String preface) {
        return awaitAtMost(progress, timeout).thenRun(() -> {
            if (!progress.isDone()) {
                throw new ClusterException(
                        ErrorCode.UNAVAILABLE, preface + "this peer has not caught up with the leader");
            }
        });
    }

    /** Completes in a task of this process, so never after a kill. */
    private CompletableFuture<Void> awaitAtMost(CompletableFuture<Void> progress, Duration timeout) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        Cancellable timer = process.schedule(timeout, () -> over.complete(null));
        progress.thenRun(() -> {
            timer.cancel();
            process.schedule(Duration.ZERO, () -> over.complete(null));
        });
        return over;
    }

    /** The leader responds once it has applied the entry. This peer then waits only briefly for itself. */
    private CompletableFuture<Void> readable(long index) {
        return within(replica.appliedByAnyMember(index), APPLY_TIMEOUT, "the write may have been committed, but ")
                .thenCompose(responded -> brieflyAwait(index))
                .thenRun(() -> replica.acknowledge(index));
    }

    private CompletableFuture<Void> brieflyAwait(long index) {
        return awaitAtMost(replica.progress.examined(index), RecordReads.LOCAL_WAIT);
    }

    private CompletableFuture<Long> readIndex() {
        return process.call(() -> {
            if (!cluster.hasQuorum(peer)) {
                throw new ClusterException(ErrorCode.UNAVAILABLE, "no majority has responded");
            }
            return lastIndex();
        });
    }

    @Override
    public CompletionStage<Void> catchUp() {
        return quorumCall(
                RecordQuorum::catchUp, () -> readIndex().thenCompose(index -> applied(index, CATCH_UP_TIMEOUT)));
    }

    @Override
    CompletionStage<RecordReader> barrier(RecordReader local) {
        return readIndex().thenCompose(index -> {
            CompletableFuture<Void> waited = voters() == 1
                    ? applied(index, CATCH_UP_TIMEOUT)
                    : replica.isBlocked() ? CompletableFuture.completedFuture(null) : brieflyAwait(index);
            return waited.thenApply(done -> replica.reader(index, local));
        });
    }

    @Override
    public boolean isBehind() {
        return !isCaughtUp() || replica.isBehind();
    }

    @Override
    public CompletionStage<Void> replicate() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public int voters() {
        return cluster.voters().size();
    }

    @Override
    public boolean checksConditions() {
        return true;
    }

    @Override
    public boolean commitsPins() {
        return true;
    }

    @Override
    public PinVersions read(Cid cid) {
        return PinVersions.of(cid, state.get(cid).orElse(null));
    }

    @Override
    public boolean isCaughtUp() {
        return cluster.hasQuorum(peer) && replica.appliedIndex() >= lastIndexAtStart;
    }

    @Override
    public List<PeerId> peers() {
        return cluster.voters().stream().map(member -> member.id).toList();
    }

    @Override
    public CompletionStage<Void> addPeer(PeerId added) {
        if (peers().contains(added)) {
            return add(added);
        }
        SimulatedRaft leader = leader().map(
                        id -> (SimulatedRaft) cluster.peer(id).process().consensus)
                .orElse(this);
        // A real leader has applied a write, such as an admission, before its writer goes on.
        return awaitAtMost(leader.replica.progress.applied(lastIndex()), APPLY_TIMEOUT)
                .thenCompose(applied -> {
                    leader.requireTrusted(added);
                    return add(added);
                });
    }

    private CompletionStage<Void> add(PeerId added) {
        cluster.removed.remove(added);
        return brieflyAwait(append(new byte[0]));
    }

    @Override
    public CompletionStage<Void> removePeer(PeerId removed) {
        if (peers().equals(List.of(removed))) {
            return CompletableFuture.failedFuture(
                    new ClusterException(ErrorCode.INTERNAL, "cannot remove ourselves from a 1-peer cluster"));
        }
        return brieflyAwait(append(new byte[0])).thenRun(() -> cluster.removed.add(removed));
    }

    @Override
    public TrustInForce inForce() {
        if (!configured().equals(configured)) {
            configured = configured();
            trust.configure(configured);
        }
        return trust.inForce();
    }

    private void requireTrusted(PeerId other) {
        inForce();
        trust.require(other);
    }

    @Override
    List<RecordListener> recordListeners() {
        return trust.ahead(super.recordListeners());
    }

    @Override
    public void trust(PeerId other) {
        trust.trust(other);
    }

    @Override
    public void distrust(PeerId other) {
        trust.distrust(other);
    }

    @Override
    public Optional<PeerId> leader() {
        return cluster.peers.stream()
                .filter(other -> cluster.connected(peer, other) && cluster.hasQuorum(other))
                .map(other -> other.id)
                .findFirst();
    }

    @Override
    public CompletionStage<QuorumState> state() {
        return CompletableFuture.completedFuture(new QuorumState(
                1,
                leader().orElse(null),
                cluster.voters().stream()
                        .map(other -> new QuorumState.Member(
                                other.id,
                                cluster.pinLog.size(),
                                other.applied.cardinality(),
                                -1,
                                cluster.pinLog.size() - other.applied.cardinality(),
                                cluster.connected(peer, other) ? "" : "unreachable"))
                        .toList()));
    }
}
