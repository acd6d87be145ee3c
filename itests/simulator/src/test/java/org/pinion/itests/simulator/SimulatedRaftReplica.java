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
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.ratis.server.protocol.TermIndex;
import org.pinion.consensus.raft.log.EntryChanges;
import org.pinion.consensus.raft.reads.BarrierReader;
import org.pinion.consensus.raft.reads.RangeRead;
import org.pinion.consensus.raft.statemachine.ApplyProgress;
import org.pinion.consensus.raft.statemachine.EntryApplier;
import org.pinion.consensus.raft.statemachine.WithdrawalLookahead;
import org.pinion.consensus.raft.storage.PinRemovals;
import org.pinion.consensus.raft.storage.PinStorage;
import org.pinion.consensus.raft.storage.RecordStorage;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.records.RecordReader;
import org.pinion.spi.state.internal.UnpinHolds;

/** One process's state machine under {@link SimulatedRaft}, and its reads from other members. */
final class SimulatedRaftReplica implements BarrierReader.Replica {
    private static final Duration POLL = Duration.ofMillis(20);
    private static final int MAX_POLLS = 100;

    final PinStorage storage;
    final RecordStorage records;
    final ApplyProgress progress = new ApplyProgress();

    private final SimulatedRaft raft;
    private final SimulatedPeer peer;
    private final SimulatedProcess process;
    private final SimulatedCluster cluster;
    private final EntryApplier applier;
    private final WithdrawalLookahead lookahead;
    private boolean blocked;
    private long acknowledged = -1;
    private long missed = -1;

    SimulatedRaftReplica(SimulatedRaft raft) {
        this.raft = raft;
        peer = raft.peer;
        process = raft.process;
        cluster = raft.cluster;
        storage = new PinStorage(process.store, raft.state, raft.state, raft.codec);
        records = new RecordStorage(storage, raft.recordFeed);
        raft.recordFeed.startCaching(process.store);
        applier = new EntryApplier(storage, records, raft.feed::synced);
        lookahead = new WithdrawalLookahead(records, progress);
        progress.advance(appliedIndex());
    }

    static SimulatedRaftReplica of(SimulatedPeer peer) {
        return ((SimulatedRaft) peer.process().consensus).replica;
    }

    /** Applies the next entry, or throws if the disk refuses it. */
    void apply(long index) {
        ByteBuffer data = cluster.pinLog.entry(index);
        try {
            if (data.hasRemaining()) {
                applier.apply(
                        lookahead.inTurn(EntryChanges.decode(data), index),
                        TermIndex.valueOf(1, index),
                        new PinRemovals(storage, UnpinHolds.Hold.NONE));
            }
        } catch (ClusterException refused) {
            blocked = true;
            lookAhead();
            throw refused;
        }
        blocked = false;
        progress.advance(index);
    }

    /** Lets a blocked peer examine the entries that have arrived since its last attempt. */
    void lookAhead() {
        if (blocked && cluster.hasQuorum(peer) && !cluster.pinLog.isHeld(peer)) {
            lookahead.advance(cluster.pinLog::entry, appliedIndex(), cluster.pinLog.size() - 1L);
        }
    }

    boolean isBlocked() {
        return blocked;
    }

    boolean isBehind() {
        return blocked || Math.max(acknowledged, missed) > appliedIndex();
    }

    void acknowledge(long index) {
        acknowledged = Math.max(acknowledged, index);
    }

    RecordReader reader(long readIndex, RecordReader local) {
        missed = Math.max(missed, readIndex);
        return new BarrierReader(readIndex, local, this);
    }

    private Stream<SimulatedRaftReplica> reachable() {
        return cluster.voters().stream()
                .filter(other -> cluster.exchanges(peer, other))
                .map(SimulatedRaftReplica::of);
    }

    /** Of the members that this peer reaches, and itself. */
    SimulatedRaftReplica mostAdvanced() {
        return reachable().reduce(this, (best, other) -> other.appliedIndex() > best.appliedIndex() ? other : best);
    }

    CompletableFuture<Void> appliedByAnyMember(long index) {
        CompletableFuture<Void> first = new CompletableFuture<>();
        reachable().forEach(member -> member.progress.applied(index).thenRun(() -> first.complete(null)));
        return first;
    }

    @Override
    public boolean isRunning() {
        return raft.isRunning;
    }

    @Override
    public long appliedIndex() {
        return peer.applied.nextClearBit(0) - 1L;
    }

    @Override
    public long acknowledgedIndex() {
        return acknowledged;
    }

    @Override
    public RangeRead.Response fetch(RangeRead read) {
        for (int polls = 0; polls < MAX_POLLS; polls++) {
            cluster.run(POLL);
            process.checkAlive();
            SimulatedRaftReplica source = mostAdvanced();
            if (source.appliedIndex() >= read.index()) {
                return new RangeRead.Response(
                        source.appliedIndex(), read.range().readRecords(source.storage.store()));
            }
        }
        throw new ClusterException(
                ErrorCode.UNAVAILABLE,
                "no other member has served the records of " + read.range().table());
    }
}
