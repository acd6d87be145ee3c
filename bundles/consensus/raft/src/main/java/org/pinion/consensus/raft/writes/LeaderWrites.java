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
import org.pinion.consensus.common.RecordChange;
import org.pinion.consensus.raft.engine.RatisEngine;
import org.pinion.consensus.raft.log.ConditionalCommand;
import org.pinion.consensus.raft.log.ConditionalCommit;
import org.pinion.consensus.raft.log.EntryChanges;
import org.pinion.consensus.raft.log.LogCommand;
import org.pinion.consensus.raft.log.PinCommand;
import org.pinion.consensus.raft.log.RecordName;
import org.pinion.consensus.raft.log.RequestId;
import org.pinion.consensus.raft.storage.PinStorage;
import org.pinion.consensus.raft.storage.RecordStorage;
import org.pinion.ipld.multiformats.Cid;

/**
 * Appends all changes of pins and records at the leader, and checks the conditional ones. The lock keeps other changes from entering the log
 * between a check and its entry. Thread-safe; methods block on the disk.
 */
public final class LeaderWrites {
    private final RatisEngine engine;
    private final PinStorage storage;
    private final RecordStorage stored;
    private final Duration timeout;
    private final UnappliedChanges<Cid> pins;
    private final UnappliedChanges<RecordName> records;

    /** A conditional commit is never retried, so each is a new request of this client. */
    private final UUID client = UUID.randomUUID();

    private long requests;

    public LeaderWrites(RatisEngine engine, PinStorage storage, RecordStorage stored, Duration timeout) {
        this.stored = stored;
        this.engine = engine;
        this.storage = storage;
        this.timeout = timeout;
        pins = new UnappliedChanges<>(engine);
        records = new UnappliedChanges<>(engine);
    }

    /** Commits an unconditional entry, as {@link RatisEngine#commit} does. Throws if it is malformed. */
    public synchronized CompletableFuture<Long> commit(RequestId id, byte[] entry) {
        EntryChanges changes = EntryChanges.decode(ByteBuffer.wrap(entry));
        return append(id, entry, changes.pins(), changes.records());
    }

    /**
     * Commits the changes of pins whose conditions hold. Throws {@code UNAVAILABLE} unless this peer is a ready leader.
     *
     * @param id must be new, because a retry may accept other changes than the entry in the engine's retry cache
     */
    public synchronized CompletableFuture<ConditionalResponse> commit(RequestId id, List<ConditionalCommand> group) {
        BitSet accepted = ConditionalCommand.check(group, storage, pins.keys());
        if (accepted.isEmpty()) {
            return pins.rejection(timeout);
        }
        List<PinCommand> changes = ConditionalCommand.changes(group, accepted);
        pins.requireLeader();
        return append(id, LogCommand.encode(changes), changes, List.of())
                .thenApply(index -> new ConditionalResponse(index, accepted));
    }

    /** Appends the commits whose conditions hold as one entry. Throws {@code UNAVAILABLE} unless this peer is a ready leader. */
    public synchronized CompletableFuture<ConditionalResponse> commit(List<ConditionalCommit> group) {
        BitSet accepted = ConditionalCommit.check(group, storage, stored.reader(), records.keys(), pins.keys());
        if (accepted.isEmpty()) {
            return records.rejection(timeout);
        }
        EntryChanges changes = EntryChanges.merge(
                accepted.stream().mapToObj(i -> group.get(i).changes()).toList());
        records.requireLeader();
        return append(new RequestId(client, ++requests), changes.encode(), changes.pins(), changes.records())
                .thenApply(index -> new ConditionalResponse(index, accepted));
    }

    private CompletableFuture<Long> append(
            RequestId id, byte[] entry, List<PinCommand> changedPins, List<RecordChange> changedRecords) {
        CompletableFuture<Long> committed = engine.commit(id, entry);
        return records.track(
                changedRecords.stream().map(RecordName::of).toList(),
                pins.track(changedPins.stream().map(PinCommand::cid).toList(), committed));
    }
}
