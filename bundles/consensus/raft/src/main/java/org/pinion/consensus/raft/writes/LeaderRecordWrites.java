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
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.pinion.consensus.common.RecordChange;
import org.pinion.consensus.raft.engine.RatisEngine;
import org.pinion.consensus.raft.log.ConditionalCommit;
import org.pinion.consensus.raft.log.LogCommand;
import org.pinion.consensus.raft.log.RecordCommand;
import org.pinion.consensus.raft.log.RecordName;
import org.pinion.consensus.raft.log.RequestId;
import org.pinion.spi.datastore.Datastore;

/**
 * Appends all changes of records at the leader, and checks the conditional ones under the same lock. Thread-safe; methods block on the disk.
 */
public final class LeaderRecordWrites {
    private final RatisEngine engine;
    private final Datastore store;
    private final Duration timeout;
    private final UnappliedChanges<RecordName> unapplied;

    /** A conditional commit is never retried, so each is a new request of this client. */
    private final UUID client = UUID.randomUUID();

    private long requests;

    public LeaderRecordWrites(RatisEngine engine, Datastore store, Duration timeout) {
        this.engine = engine;
        this.store = store;
        this.timeout = timeout;
        unapplied = new UnappliedChanges<>(engine);
    }

    /** Commits an unconditional entry, as {@link RatisEngine#commit} does. Throws if it is malformed. */
    public synchronized CompletableFuture<Long> commit(RequestId id, byte[] entry) {
        List<RecordChange> changes = RecordCommand.decode(ByteBuffer.wrap(entry));
        return track(changes, engine.commit(id, entry));
    }

    /**
     * Appends the commits whose conditions hold as one entry. For its conditions, those before a commit count as unapplied. Throws {@code
     * UNAVAILABLE} unless this peer is a ready leader.
     */
    public synchronized CompletableFuture<ConditionalResponse> commit(List<ConditionalCommit> group) {
        List<RecordName> changing = new ArrayList<>(unapplied.keys());
        List<RecordChange> records = new ArrayList<>();
        BitSet accepted = new BitSet();
        for (int i = 0; i < group.size(); i++) {
            ConditionalCommit commit = group.get(i);
            if (commit.holds(store, changing)) {
                accepted.set(i);
                records.addAll(commit.records());
                commit.records().forEach(change -> changing.add(RecordName.of(change)));
            }
        }
        if (accepted.isEmpty()) {
            return unapplied.rejection(timeout);
        }
        unapplied.requireLeader();
        byte[] entry = LogCommand.encode(List.of(new RecordCommand(records, true, false)));
        return track(records, engine.commit(new RequestId(client, ++requests), entry))
                .thenApply(index -> new ConditionalResponse(index, accepted));
    }

    private CompletableFuture<Long> track(List<RecordChange> changes, CompletableFuture<Long> committed) {
        return unapplied.track(changes.stream().map(RecordName::of).toList(), committed);
    }
}
