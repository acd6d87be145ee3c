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

import static org.pinion.itests.testkit.fakes.Stubs.stub;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.pinion.common.Waits;
import org.pinion.consensus.common.PinChange;
import org.pinion.consensus.common.RecordChange;
import org.pinion.consensus.raft.log.ConditionalCommand;
import org.pinion.consensus.raft.log.EntryChanges;
import org.pinion.consensus.raft.storage.PinStorage;
import org.pinion.consensus.raft.storage.RecordStorage;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.PinVersions;
import org.pinion.spi.consensus.PinWrite;
import org.pinion.spi.consensus.Quorum;
import org.pinion.spi.consensus.QuorumState;
import org.pinion.spi.consensus.TrustInForce;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.state.PinState;
import org.pinion.state.PinStateComponent;

/** Raft as one ordered log. A write needs a quorum, and each peer applies the log with a lag of its own. */
final class SimulatedRaft extends SimulatedConsensus implements Quorum {
    /** After this time a committed write succeeds although this peer has not applied it. */
    private static final Duration APPLY_TIMEOUT = Duration.ofSeconds(10);

    private final RecordStorage records;

    /** The pin set at the end of the log, against which the leader checks conditions. */
    private final PinStorage leaders;

    SimulatedRaft(SimulatedProcess process, PinStateComponent state) {
        super(process, state);
        records = new RecordStorage(new PinStorage(store(), state, state, codec), recordFeed);
        PinState committed =
                stub(PinState.class, Map.of("get", cid -> Optional.ofNullable(cluster.committed.get((Cid) cid[0]))));
        leaders = new PinStorage(store(), committed, state, codec);
    }

    @Override
    CompletionStage<Void> log(Cid cid, Pin pin) {
        Pin stored = pin == null ? null : codec.decode(codec.encode(pin));
        CompletionStage<Void> applied = commit(other -> ((SimulatedRaft) other).apply(cid, stored));
        cluster.committed.put(cid, stored);
        return applied;
    }

    @Override
    CompletionStage<RecordCommit.Outcome> log(RecordCommit commit) {
        List<RecordChange> changes = RecordChange.of(commit);
        records.checkSpace(new EntryChanges(List.of(), changes));
        if (!commit.conditions().stream().allMatch(this::holds)) {
            return commit(other -> {}).thenApply(caughtUp -> RecordCommit.Outcome.REJECTED);
        }
        CompletionStage<Void> applied = commit(other -> ((SimulatedRaft) other).apply(changes));
        for (RecordChange change : changes) {
            String name = change.table() + "/" + change.key();
            if (change.value() == null) {
                cluster.committedRecords.remove(name);
            } else {
                cluster.committedRecords.add(name);
            }
        }
        return applied.thenApply(done -> RecordCommit.Outcome.STORED_AT_MAJORITY);
    }

    @Override
    public CompletionStage<Void> catchUp() {
        return process.call(() -> {
            int index = cluster.pinLog.size();
            for (int polls = 0; !cluster.hasQuorum(peer) || peer.applied.cardinality() < index; polls++) {
                if (polls == 500 || !cluster.hasQuorum(peer)) {
                    throw new ClusterException(ErrorCode.UNAVAILABLE, "no majority has responded");
                }
                Waits.pause(Duration.ofMillis(10), new CompletableFuture<>());
            }
            return null;
        });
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

    private boolean holds(RecordCommit.Condition condition) {
        String table = condition.table() + "/";
        String first = cluster.committedRecords.ceiling(table + condition.prefix());
        return condition
                .firstKey()
                .equals(
                        first != null && first.startsWith(table + condition.prefix())
                                ? first.substring(table.length())
                                : "");
    }

    private void apply(List<RecordChange> changes) {
        records.apply(
                new WriteBatch(Purpose.MAKING_ROOM),
                changes,
                batch -> store().write(batch, Datastore.Durability.LATER));
    }

    @Override
    CompletionStage<Boolean> log(PinWrite write) {
        ConditionalCommand command = ConditionalCommand.of(write, codec);
        if (ConditionalCommand.check(List.of(command), leaders, Set.of()).isEmpty()) {
            return commit(other -> {}).thenApply(caughtUp -> false);
        }
        byte[] value = command.change().value();
        return log(command.change().cid(), value == null ? null : codec.decode(value))
                .thenApply(applied -> true);
    }

    @Override
    public PinVersions read(Cid cid) {
        return PinVersions.of(cid, state.get(cid).orElse(null));
    }

    @Override
    public boolean isCaughtUp() {
        return cluster.hasQuorum(peer);
    }

    private CompletionStage<Void> commit(Consumer<SimulatedConsensus> entry) {
        if (!cluster.hasQuorum(peer)) {
            throw new ClusterException(ErrorCode.UNAVAILABLE, "timed out waiting for leader");
        }
        CompletableFuture<Void> applied = new CompletableFuture<>();
        cluster.pinLog.append(null, (other, none) -> {
            entry.accept(other);
            if (other == this) {
                process.schedule(Duration.ZERO, () -> applied.complete(null));
            }
        });
        return cluster.loop.completeOnTimeout(applied, APPLY_TIMEOUT);
    }

    private void apply(Cid cid, Pin pin) {
        Pin changed = pin == null ? state.get(cid).orElse(null) : pin;
        WriteBatch batch = new WriteBatch(pin == null ? Purpose.MAKING_ROOM : Purpose.RECORDS);
        if (pin == null) {
            state.remove(batch, cid);
        } else {
            state.put(batch, pin);
        }
        try {
            store().write(batch, Datastore.Durability.LATER);
        } catch (ClusterException e) {
            state.discarded();
            throw e;
        }
        state.written();
        feed.synced(changed == null ? List.of() : List.of(new PinChange(changed, pin != null)));
    }

    @Override
    public List<PeerId> peers() {
        return cluster.voters().stream().map(member -> member.id).toList();
    }

    @Override
    public CompletionStage<Void> addPeer(PeerId added) {
        cluster.removed.remove(added);
        return commit(other -> {});
    }

    @Override
    public CompletionStage<Void> removePeer(PeerId removed) {
        return commit(other -> {}).thenRun(() -> cluster.removed.add(removed));
    }

    @Override
    public TrustInForce inForce() {
        return cluster.joining ? TrustInForce.EVERYBODY : listed();
    }

    @Override
    public void trust(PeerId other) {}

    @Override
    public void distrust(PeerId other) {}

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
