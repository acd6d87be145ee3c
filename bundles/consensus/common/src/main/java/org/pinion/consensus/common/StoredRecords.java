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
package org.pinion.consensus.common;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordChanges;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.records.RecordCommits;
import org.pinion.spi.records.RecordCounter;
import org.pinion.spi.records.RecordCounts;
import org.pinion.spi.records.RecordQuorum;
import org.pinion.spi.records.RecordReader;
import org.pinion.spi.records.StateSnapshot;

/** Reads cluster records from {@link RecordRows} and checks writes. A consensus component adds the replication. */
public abstract class StoredRecords
        implements ClusterRecords, RecordCommits, RecordQuorum, RecordChanges, RecordCounts, StateSnapshot.Source {
    /** Why a follower cannot write records. */
    protected static final String FOLLOWER =
            "this peer is in follower mode and cannot write cluster records; use a trusted peer";

    /** For subclasses. */
    protected StoredRecords() {}

    /** The datastore; it may block for a bounded time. */
    protected abstract Datastore store();

    /** Throws {@code UNAVAILABLE} while a table must not be read. By default every table may. */
    protected void checkReadable(String table) {}

    /** Throws {@code UNAVAILABLE} while the stored state may have a part of a commit. By default it never has. */
    protected void checkWhole() {}

    private Datastore storeOf(String table) {
        checkReadable(table);
        return store();
    }

    private RecordReader readerOf(String table) {
        return recordFeed().reader(storeOf(table));
    }

    /** The feed through which this consensus writes and reports its changes. */
    protected abstract RecordFeed recordFeed();

    /** The gate through which its commits pass; null, as by default, if this consensus takes no part in swaps. */
    protected @Nullable EngineGate gate() {
        return null;
    }

    /** Applies a commit whose conditions this consensus supports, as {@link #commit} specifies. It must not block. */
    protected abstract CompletionStage<RecordCommit.Outcome> submit(RecordCommit commit);

    @Override
    public final CompletionStage<Void> put(String table, String key, byte[] value) {
        return write(new RecordCommit.Write(table, key, value.clone()));
    }

    @Override
    public final CompletionStage<Void> delete(String table, String key) {
        return write(new RecordCommit.Write(table, key, null));
    }

    private CompletionStage<Void> write(RecordCommit.Write write) {
        return commit(new RecordCommit(List.of(write), RecordCommit.Durability.LOCAL))
                .thenAccept(stored -> {});
    }

    @Override
    public final CompletionStage<RecordCommit.Outcome> commit(RecordCommit commit) {
        EngineGate gate = gate();
        return gate == null
                ? commitHere(commit)
                : gate.write(RecordCommits.class, next -> commitAfterSwap(next, commit), () -> commitHere(commit));
    }

    /** The writer of a rejected commit reads again, and then finds out what the new consensus supports. */
    private static CompletionStage<RecordCommit.Outcome> commitAfterSwap(RecordCommits next, RecordCommit commit) {
        return next instanceof StoredRecords records
                        && records.unsupported(commit).isPresent()
                ? CompletableFuture.completedFuture(RecordCommit.Outcome.REJECTED)
                : next.commit(commit);
    }

    private CompletionStage<RecordCommit.Outcome> commitHere(RecordCommit commit) {
        try {
            Optional<String> obstacle = unavailable().or(() -> unsupported(commit));
            if (!commit.pins().isEmpty() && !commitsPins()) {
                // A swap of the consensus has come between the writer's question and its commit.
                return CompletableFuture.completedFuture(RecordCommit.Outcome.REJECTED);
            }
            return obstacle.isPresent()
                    ? CompletableFuture.failedFuture(new ClusterException(ErrorCode.NOT_SUPPORTED, obstacle.get()))
                    : submit(commit);
        } catch (ClusterException starting) {
            return CompletableFuture.failedFuture(starting);
        }
    }

    private Optional<String> unsupported(RecordCommit commit) {
        if (!commit.conditions().isEmpty() && !checksConditions()) {
            return Optional.of(
                    "a CRDT cluster of several members cannot check the condition of a write; change to Raft with \"ipfs-cluster-ctl peers swap consensus raft\"");
        }
        return Optional.empty();
    }

    @Override
    public final Count count(RecordCounter counter, String group) {
        return recordFeed().counters().count(storeOf(counter.table()), counter, group);
    }

    @Override
    public final Map<String, Count> counts(RecordCounter counter) {
        return recordFeed().counters().counts(storeOf(counter.table()), counter);
    }

    @Override
    public final Optional<byte[]> get(String table, String key) {
        return ClusterRecord.isTable(table) ? readerOf(table).get(table, key) : Optional.empty();
    }

    @Override
    public final Cursor<ClusterRecord> scan(String table, String prefix) {
        return scan(table, prefix, "");
    }

    @Override
    public final Cursor<ClusterRecord> scan(String table, String prefix, String fromKey) {
        return ClusterRecord.isTable(table) ? readerOf(table).scan(table, prefix, fromKey) : Cursor.empty();
    }

    @Override
    public final List<String> tables() {
        return RecordRows.tables(store());
    }

    @Override
    public final StateSnapshot snapshot(Supplier<Cursor<Pin>> pins) {
        Datastore store = store();
        // The first listing may build indexes, for which no commit should wait.
        pins.get().close();
        return recordFeed().counters().betweenWrites(() -> {
            checkWhole();
            Cursor<Pin> listed = pins.get();
            try {
                // An installation of a snapshot can begin with its pins, which the lock does not hold up.
                checkWhole();
                return new StateSnapshot(listed, RecordRows.saved(store));
            } catch (RuntimeException e) {
                listed.close();
                throw e;
            }
        });
    }

    @Override
    public final long nextChange() {
        return new RecordJournal(store()).nextChange();
    }

    @Override
    public final Optional<List<RecordChanges.Change>> changesFrom(long sequence, int limit) {
        return new RecordJournal(store()).changesFrom(sequence, limit);
    }
}
