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
package org.pinion.consensus.raft.reads;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.pinion.common.Waits;
import org.pinion.consensus.common.RecordRange;
import org.pinion.consensus.raft.engine.CommitNotices;
import org.pinion.consensus.raft.engine.RatisEngine;
import org.pinion.consensus.raft.engine.ReadBarrier;
import org.pinion.consensus.raft.statemachine.PinStateMachine;
import org.pinion.consensus.raft.transport.RaftTransport;
import org.pinion.consensus.raft.transport.RequestType;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.records.RecordReader;

/** Makes the readers of barriers, and serves the reads of members that are full or behind. Thread-safe. */
public final class RecordReads implements BarrierReader.Replica {
    /** How long a request waits for this peer to apply an entry before its reads go to another member. */
    public static final Duration LOCAL_WAIT = Duration.ofSeconds(1);

    /** A working peer is always a few entries behind the leader, which {@link #isBehind} ignores. */
    private static final int USUAL_LAG = 1000;

    private static final Duration SERVING_WAIT = Duration.ofSeconds(2);
    private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(5);
    private static final int MAX_SOURCES = 3;

    private final PeerId self;
    private final RatisEngine engine;
    private final PinStateMachine machine;
    private final RaftTransport transport;
    private final Datastore store;
    private final ReadBarrier barrier;
    private final AtomicLong acknowledged = new AtomicLong(-1);

    /** The highest index for which a barrier has stopped waiting. */
    private final AtomicLong missed = new AtomicLong(-1);

    public RecordReads(
            PeerId self,
            RatisEngine engine,
            PinStateMachine machine,
            RaftTransport transport,
            CommitNotices notices,
            Datastore store) {
        this.self = self;
        this.engine = engine;
        this.machine = machine;
        this.transport = transport;
        this.store = store;
        barrier = new ReadBarrier(self, engine, transport, notices);
    }

    /** Completes when this peer has applied every entry that was committed before the call. Never blocks. */
    public CompletionStage<Void> catchUp() {
        return barrier.readIndex().thenCompose(index -> engine.applied(index, FETCH_TIMEOUT));
    }

    /** A read barrier, whose reader uses {@code local} while this peer is caught up. Never blocks. */
    public CompletionStage<RecordReader> barrier(RecordReader local) {
        return barrier.readIndex()
                .thenCompose(index -> awaitUnlessRemote(index).thenApply(done -> {
                    missed.accumulateAndGet(index, Math::max);
                    return new BarrierReader(index, local, this);
                }));
    }

    private CompletableFuture<Void> awaitUnlessRemote(long index) {
        if (index <= engine.appliedIndex() || sources().isEmpty()) {
            return engine.applied(index, FETCH_TIMEOUT);
        }
        return machine.isBlocked() ? CompletableFuture.completedFuture(null) : brieflyAwait(index);
    }

    /** Completes when all readers show a committed entry: once this peer has applied it, or cannot do so soon. Never blocks. */
    public CompletableFuture<Void> readable(long index) {
        return brieflyAwait(index).thenRun(() -> acknowledged.accumulateAndGet(index, Math::max));
    }

    /** As {@link #readable} for the leader's last entry at a rejection, which may never be committed. Never blocks. */
    public CompletableFuture<Void> readableIfCommitted(long index) {
        return brieflyAwait(index)
                .thenRun(() -> acknowledged.accumulateAndGet(Math.min(index, engine.commitIndex()), Math::max));
    }

    private CompletableFuture<Void> brieflyAwait(long index) {
        return machine.examined(index).copy().completeOnTimeout(null, LOCAL_WAIT.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Whether this peer lacks committed entries, beyond those that it is about to apply. */
    public boolean isBehind() {
        long known = Math.max(Math.max(acknowledged.get(), missed.get()), engine.highestCommitIndex() - USUAL_LAG);
        return machine.isBlocked() || known > engine.appliedIndex();
    }

    @Override
    public boolean isRunning() {
        return engine.isAlive();
    }

    @Override
    public long appliedIndex() {
        return engine.appliedIndex();
    }

    @Override
    public long acknowledgedIndex() {
        return acknowledged.get();
    }

    @Override
    public RangeRead.Response fetch(RangeRead read) {
        List<String> failures = new ArrayList<>();
        for (PeerId source : sources()) {
            try {
                return RangeRead.Response.decode(ByteBuffer.wrap(Waits.await(
                        transport.request(source, RequestType.READ_RECORDS, read.encode(), FETCH_TIMEOUT),
                        FETCH_TIMEOUT.multipliedBy(2),
                        "reading records")));
            } catch (ClusterException e) {
                failures.add(source + ": " + e.getMessage());
            }
        }
        try {
            return readHere(read);
        } catch (ClusterException e) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    "no other member has served the records of " + read.range().table() + " " + failures + ", and "
                            + e.getMessage(),
                    e);
        }
    }

    /** The other members that run, the leader first. */
    private List<PeerId> sources() {
        PeerId leader = engine.leader();
        return engine.members().stream()
                .filter(member -> !member.equals(self) && transport.isServing(member))
                .sorted(Comparator.comparing(member -> !Objects.equals(member, leader)))
                .limit(MAX_SOURCES)
                .toList();
    }

    /** Responds to a {@link RangeRead}. Blocks for a few seconds at most. */
    public byte[] serve(byte[] request) {
        return readHere(RangeRead.decode(ByteBuffer.wrap(request))).encode();
    }

    private RangeRead.Response readHere(RangeRead read) {
        if (machine.isBlocked() && read.index() > engine.appliedIndex()) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    "this peer cannot write the entries of the raft log to its datastore; free disk space, or ask another peer");
        }
        Waits.await(engine.applied(read.index(), SERVING_WAIT), FETCH_TIMEOUT, "applying the raft log");
        RecordRange.Page page = read.range().readRecords(store);
        // The applied index advances only after an entry has become readable.
        return new RangeRead.Response(engine.commitIndex(), page);
    }
}
