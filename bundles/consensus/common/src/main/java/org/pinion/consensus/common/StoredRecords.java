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
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordChanges;

/** Reads cluster records from {@link RecordRows} and checks writes. A consensus component adds the replication. */
public abstract class StoredRecords implements ClusterRecords, RecordChanges {
    /** Why a follower cannot write records. */
    protected static final String FOLLOWER =
            "this peer is in follower mode and cannot write cluster records; use a trusted peer";

    /** For subclasses. */
    protected StoredRecords() {}

    /** The datastore; it may block for a bounded time. */
    protected abstract Datastore store();

    /** Replicates a valid change whose clock is 0. It must not block. */
    protected abstract CompletionStage<Void> replicate(RecordChange change);

    @Override
    public final CompletionStage<Void> put(String table, String key, byte[] value) {
        return write(new RecordChange(table, key, value.clone(), 0));
    }

    @Override
    public final CompletionStage<Void> delete(String table, String key) {
        return write(new RecordChange(table, key, null, 0));
    }

    private CompletionStage<Void> write(RecordChange change) {
        Optional<String> reason = unavailable();
        return reason.isPresent()
                ? CompletableFuture.failedFuture(new ClusterException(ErrorCode.NOT_SUPPORTED, reason.get()))
                : replicate(change);
    }

    @Override
    public final Optional<byte[]> get(String table, String key) {
        return ClusterRecord.isTable(table) ? RecordRows.value(store(), table, key) : Optional.empty();
    }

    @Override
    public final Cursor<ClusterRecord> scan(String table, String prefix) {
        return ClusterRecord.isTable(table) ? RecordRows.records(store(), table, prefix) : Cursor.empty();
    }

    @Override
    public final Cursor<ClusterRecord> scan(String table, String prefix, String fromKey) {
        return ClusterRecord.isTable(table) ? RecordRows.records(store(), table, prefix, fromKey) : Cursor.empty();
    }

    @Override
    public final List<String> tables() {
        return RecordRows.tables(store());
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
