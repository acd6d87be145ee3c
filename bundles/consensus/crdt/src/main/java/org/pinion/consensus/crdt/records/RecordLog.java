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
package org.pinion.consensus.crdt.records;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.common.RecordChange;
import org.pinion.consensus.common.RecordJournal;
import org.pinion.consensus.common.RecordPolicies;
import org.pinion.consensus.common.RecordRows;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;

/**
 * This peer's records with their change log, which lists each record and tombstone once, in the order of its last change here.
 * Changes from other peers are logged too, so they spread through intermediate peers. Confined to one lane.
 *
 * <pre>
 * consensus/crdt/records/epochs            = {@link LogEpochs}
 * consensus/crdt/records/log/ u64 sequence = the name of a record
 * consensus/crdt/records/read/ peer ID     = how far that peer's log has been merged
 * </pre>
 */
final class RecordLog {
    private static final String PREFIX = "consensus/crdt/records/";
    private static final byte[] EPOCHS = RecordRows.CHANGE_LOG_MARK.getBytes(StandardCharsets.US_ASCII);
    private static final int REBUILD_BATCH_BYTES = 1 << 20;

    private final Datastore store;
    private final long epoch = UUID.randomUUID().getLeastSignificantBits();
    private LogEpochs epochs = LogEpochs.NONE;

    /** Rebuilds the change log if the records come from an import or from Raft. */
    RecordLog(Datastore store) {
        this.store = store;
        byte[] row = store.get(Space.META, EPOCHS);
        if (row == null) {
            rebuild();
        } else {
            epochs = LogEpochs.decode(row);
        }
    }

    private void rebuild() {
        try (Cursor<Row> outdated = store.scan(Space.META, key(""), key("~"))) {
            if (outdated.next() != null) {
                store.write(
                        new WriteBatch(Purpose.RECORDS).deleteRange(Space.META, key(""), key("~")), Durability.LATER);
            }
        }
        long last = logAll(RecordRows.tombstones(store), logAll(RecordRows.records(store), 0));
        if (last > 0) {
            commit(new WriteBatch(Purpose.RECORDS), last);
        }
    }

    private long logAll(Cursor<RecordChange> changes, long after) {
        long last = after;
        try (changes) {
            WriteBatch batch = new WriteBatch(Purpose.RECORDS);
            for (RecordChange change = changes.next(); change != null; change = changes.next()) {
                stage(batch, change, ++last);
                if (batch.bytes() >= REBUILD_BATCH_BYTES) {
                    store.write(batch, Durability.LATER);
                    batch = new WriteBatch(Purpose.RECORDS);
                }
            }
            if (!batch.isEmpty()) {
                store.write(batch, Durability.LATER);
            }
        }
        return last;
    }

    /**
     * Writes this peer's own changes durably. Each gets a clock above the one of the version that it replaces, so it wins over
     * everything that this peer has seen, however wrong any wall clock is. The wall clock only orders concurrent changes.
     */
    List<RecordChange> write(List<RecordChange> changes, long nowMillis) {
        return apply(
                new WriteBatch(),
                changes,
                (change, old) -> change.at(Math.max(nowMillis, old == null ? 1 : Math.addExact(old.clock(), 1))));
    }

    /** Merges a page of another peer's log durably, and returns the changes that were new. */
    List<RecordChange> merge(PeerId source, RecordProtocol.Page page) {
        if (page.changes().isEmpty()) {
            return List.of();
        }
        WriteBatch batch = new WriteBatch()
                .put(Space.META, key("read/" + source), page.position().encode());
        return apply(batch, page.changes(), RecordLog::newer);
    }

    /** Merges only the withdrawals of a page. The position stays, so the page is read again. */
    List<RecordChange> mergeUrgent(RecordProtocol.Page page) {
        List<RecordChange> urgent = new RecordPolicies(store).urgent(page.changes());
        return urgent.isEmpty() ? urgent : apply(new WriteBatch(), urgent, RecordLog::newer);
    }

    private static @Nullable RecordChange newer(RecordChange change, @Nullable RecordChange old) {
        return old == null || change.supersedes(old) ? change : null;
    }

    /** Decides what a change does to the stored version of its record. */
    @FunctionalInterface
    private interface Resolution {
        /** Returns the new version, or null to keep the old one. */
        @Nullable
        RecordChange resolve(RecordChange change, @Nullable RecordChange old);
    }

    private List<RecordChange> apply(WriteBatch batch, List<RecordChange> changes, Resolution resolution) {
        Map<List<String>, RecordRows.Stored> staged = new HashMap<>();
        List<RecordChange> applied = new ArrayList<>();
        long last = epochs.end().sequence();
        for (RecordChange change : changes) {
            List<String> name = List.of(change.table(), change.key());
            RecordRows.Stored old = staged.containsKey(name) ? staged.get(name) : stored(change);
            RecordChange winner = resolution.resolve(change, old == null ? null : old.change());
            if (winner != null) {
                if (old != null) {
                    batch.delete(Space.META, logKey(old.sequence()));
                }
                stage(batch, winner, ++last);
                staged.put(name, new RecordRows.Stored(winner, last));
                applied.add(winner);
            }
        }
        batch.purpose(new RecordPolicies(store).purpose(applied));
        if (applied.isEmpty()) {
            store.write(batch, Durability.LATER); // A position that a crash loses only causes a page to be read again.
        } else {
            new RecordJournal(store).stage(batch, applied);
            commit(batch, last);
        }
        return applied;
    }

    private RecordRows.@Nullable Stored stored(RecordChange change) {
        try {
            return RecordRows.find(store, change.name());
        } catch (CorruptDataException replacedByTheWrite) {
            return null;
        }
    }

    private static void stage(WriteBatch batch, RecordChange change, long sequence) {
        RecordRows.stageMergeable(batch, change, sequence);
        batch.put(Space.META, logKey(sequence), change.name());
    }

    private void commit(WriteBatch batch, long last) {
        LogEpochs extended = epochs.extendedTo(new LogPosition(epoch, last));
        store.write(batch.put(Space.META, EPOCHS, extended.encode()), Durability.SYNC);
        epochs = extended;
    }

    /** How far another peer's log has been merged. */
    LogPosition positionIn(PeerId source) {
        byte[] row = store.get(Space.META, key("read/" + source));
        return row == null ? LogPosition.START : LogPosition.decode(ByteBuffer.wrap(row));
    }

    boolean hasChangesAfter(LogPosition reader) {
        return epochs.sharedWith(reader) < epochs.end().sequence();
    }

    /** The next changes for a reader. */
    RecordProtocol.Page pageAfter(LogPosition reader) {
        LogPosition end = epochs.end();
        List<RecordChange> changes = new ArrayList<>();
        if (!hasChangesAfter(reader)) {
            return new RecordProtocol.Page(end, changes);
        }
        int bytes = 0;
        try (Cursor<Row> rows = store.scan(Space.META, logKey(epochs.sharedWith(reader) + 1), key("log0"))) {
            for (Row row = rows.next(); row != null; row = rows.next()) {
                RecordRows.Stored stored = RecordRows.find(store, row.value());
                if (stored != null) {
                    changes.add(stored.change());
                    bytes += stored.change().bytes();
                }
                if (bytes >= RecordProtocol.PAGE_BYTES) {
                    long sequence = ByteBuffer.wrap(row.key()).getLong(row.key().length - Long.BYTES);
                    return new RecordProtocol.Page(new LogPosition(end.epoch(), sequence), changes);
                }
            }
        }
        return new RecordProtocol.Page(end, changes);
    }

    private static byte[] logKey(long sequence) {
        byte[] prefix = key("log/");
        return ByteBuffer.allocate(prefix.length + Long.BYTES)
                .put(prefix)
                .putLong(sequence)
                .array();
    }

    private static byte[] key(String name) {
        return (PREFIX + name).getBytes(StandardCharsets.US_ASCII);
    }
}
