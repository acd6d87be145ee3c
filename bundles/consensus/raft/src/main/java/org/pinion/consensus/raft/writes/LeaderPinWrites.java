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
import java.util.concurrent.CompletableFuture;
import org.pinion.consensus.raft.engine.RatisEngine;
import org.pinion.consensus.raft.log.ConditionalCommand;
import org.pinion.consensus.raft.log.LogCommand;
import org.pinion.consensus.raft.log.PinCommand;
import org.pinion.consensus.raft.log.RequestId;
import org.pinion.consensus.raft.storage.PinStorage;
import org.pinion.ipld.multiformats.Cid;

/**
 * Appends all changes of the pin set at the leader, and checks the conditional ones. The lock keeps other changes from
 * entering the log between a check and its entry. Thread-safe; methods block on the disk.
 */
public final class LeaderPinWrites {
    private final RatisEngine engine;
    private final PinStorage storage;
    private final Duration timeout;
    private final UnappliedChanges<Cid> unapplied;

    public LeaderPinWrites(RatisEngine engine, PinStorage storage, Duration timeout) {
        this.engine = engine;
        this.storage = storage;
        this.timeout = timeout;
        unapplied = new UnappliedChanges<>(engine);
    }

    /** Commits an unconditional entry, as {@link RatisEngine#commit} does. Throws if it is malformed. */
    public synchronized CompletableFuture<Long> commit(RequestId id, byte[] entry) {
        List<PinCommand> changes = PinCommand.decode(ByteBuffer.wrap(entry));
        CompletableFuture<Long> committed = engine.commit(id, entry);
        return track(changes, committed);
    }

    /**
     * Commits the changes whose conditions hold. Throws {@code UNAVAILABLE} unless this peer is a ready leader.
     *
     * @param id must be new, because a retry may accept other changes than the entry in the engine's retry cache
     */
    public synchronized CompletableFuture<ConditionalResponse> commit(RequestId id, List<ConditionalCommand> group) {
        BitSet accepted = ConditionalCommand.check(group, storage, unapplied.keys());
        if (accepted.isEmpty()) {
            return unapplied.rejection(timeout);
        }
        List<PinCommand> changes = ConditionalCommand.changes(group, accepted);
        unapplied.requireLeader();
        CompletableFuture<Long> committed = engine.commit(id, LogCommand.encode(changes));
        return track(changes, committed).thenApply(index -> new ConditionalResponse(index, accepted));
    }

    private CompletableFuture<Long> track(List<PinCommand> changes, CompletableFuture<Long> committed) {
        return unapplied.track(changes.stream().map(PinCommand::cid).toList(), committed);
    }
}
