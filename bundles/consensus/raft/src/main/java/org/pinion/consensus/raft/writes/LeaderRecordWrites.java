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

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.pinion.consensus.common.RecordRows;
import org.pinion.consensus.raft.engine.RatisEngine;
import org.pinion.consensus.raft.log.LogCommand;
import org.pinion.consensus.raft.log.RecordCommand;
import org.pinion.consensus.raft.log.RequestId;
import org.pinion.consensus.raft.membership.RecordGate;
import org.pinion.spi.ClusterException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.records.RecordCommit;

/** Appends all changes of records at the leader, and checks the conditional ones under the same lock. Thread-safe; methods block on the disk. */
public final class LeaderRecordWrites {
    private final RatisEngine engine;
    private final Datastore store;
    private final RecordGate gate;
    private final Duration timeout;
    private final UnappliedChanges<Name> unapplied;

    /** A conditional write is never retried, so each is a new request of this client. */
    private final UUID client = UUID.randomUUID();

    private long requests;

    private record Name(String table, String key) {}

    public LeaderRecordWrites(RatisEngine engine, Datastore store, RecordGate gate, Duration timeout) {
        this.engine = engine;
        this.store = store;
        this.gate = gate;
        this.timeout = timeout;
        unapplied = new UnappliedChanges<>(engine);
    }

    /** Commits an unconditional entry, as {@link RatisEngine#commit} does. Throws if it is malformed. */
    public synchronized CompletableFuture<Long> commit(RequestId id, byte[] entry) {
        List<Name> names = RecordCommand.decode(ByteBuffer.wrap(entry)).stream()
                .map(change -> new Name(change.table(), change.key()))
                .toList();
        try {
            gate.admitRecords(engine::members);
        } catch (ClusterException refused) {
            return CompletableFuture.failedFuture(refused);
        }
        return unapplied.track(names, engine.commit(id, entry));
    }

    /** Commits a record if its condition holds. Throws {@code UNAVAILABLE} unless this peer is a ready leader. */
    public synchronized CompletableFuture<ConditionalResponse> commit(ConditionalRecord write) {
        String table = write.change().table();
        boolean conflicts = unapplied.keys().stream()
                .anyMatch(name -> name.table.equals(table) && name.key.startsWith(write.prefix()));
        if (conflicts
                || !RecordRows.holds(store, new RecordCommit.Condition(table, write.prefix(), write.expectedKey()))) {
            return unapplied.rejection(timeout);
        }
        unapplied.requireLeader();
        return commit(
                        new RequestId(client, ++requests),
                        LogCommand.encode(List.of(new RecordCommand(List.of(write.change())))))
                .thenApply(index -> new ConditionalResponse(index, BitSet.valueOf(new long[] {1})));
    }
}
