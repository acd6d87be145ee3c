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

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.KeySearch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.RecordReader;
import org.pinion.spi.records.SavedRecord;

/**
 * The rows of the cluster records in {@code META}. CRDT and Raft use the same rows, so records survive a change of consensus.
 * Tombstones have their own prefix, so that scans never step over them. Reads block on the disk; any thread.
 */
public final class RecordRows {
    /** The row that exists while the CRDT's change log lists every record. Its value ends with the 16 bytes of the log's last position. */
    public static final SingleRow<byte[]> CHANGE_LOG_MARK = SingleRow.derived(
            Space.META,
            "consensus/crdt/records/runs",
            ColumnCodec.BYTES.describedAs("u64 epoch and u64 last sequence number of each run"),
            "exists while the CRDT's change log lists every record");

    private static final SingleRow<byte[]> IMPORT_POSITION = SingleRow.source(
            Space.META,
            "consensus/crdt/records-imported",
            ColumnCodec.BYTES.describedAs("u64 epoch, u64 sequence number"),
            "the log position of imported records, until the log is rebuilt");
    private static final int POSITION_BYTES = 2 * Long.BYTES;

    private static final Column<byte[], byte[]> LIVE = Column.source(
            Space.META,
            "records/v",
            ColumnCodec.BYTES.describedAs("table, 0, key"),
            ColumnCodec.BYTES.describedAs("u64 clock, u64 sequence number, value"),
            "the cluster records");

    private static final Column<byte[], byte[]> DELETED = Column.source(
            Space.META,
            "records/d",
            ColumnCodec.BYTES.describedAs("table, 0, key"),
            ColumnCodec.BYTES.describedAs("u64 clock, u64 sequence number"),
            "under CRDT, the tombstones of records");
    private static final int HEAD_BYTES = 2 * Long.BYTES;
    private static final int BATCH_BYTES = 1 << 20;

    private RecordRows() {}

    /**
     * A stored record or tombstone.
     *
     * @param change the change that wrote it
     * @param sequence its number in this peer's CRDT change log; 0 if it has none
     */
    public record Stored(RecordChange change, long sequence) {}

    /** The record or the tombstone with a {@link RecordChange#name}, or null. */
    public static @Nullable Stored find(Datastore store, byte[] name) {
        byte[] row = LIVE.get(store, name);
        if (row != null) {
            return decode(name, row, true);
        }
        row = DELETED.get(store, name);
        return row == null ? null : decode(name, row, false);
    }

    static Optional<byte[]> value(Datastore store, String table, String key) {
        return Optional.ofNullable(LIVE.get(store, RecordChange.name(table, key)))
                .map(row -> Arrays.copyOfRange(row, HEAD_BYTES, row.length));
    }

    /** All records, sorted by name. */
    public static Cursor<RecordChange> records(Datastore store) {
        return LIVE.scan(store).map(row -> decode(row.key(), row.value(), true).change());
    }

    /** All records for an export, from one scan. No record may be written during the call. */
    public static Cursor<SavedRecord> saved(Datastore store) {
        Optional<String> position = logPosition(store);
        return SavedRecord.all(records(store).map(RecordChange::toRecord), position);
    }

    /** The records behind a {@link RecordChange#name}, sorted by name; all of them for an empty one. */
    public static Cursor<Stored> storedAfter(Datastore store, byte[] name) {
        return LIVE.scanAfter(store, name).map(row -> decode(row.key(), row.value(), true));
    }

    /** The records of a table whose keys begin with a prefix, sorted by key. */
    public static Cursor<ClusterRecord> records(Datastore store, String table, String prefix) {
        return records(store, table, prefix, prefix);
    }

    /** The same from a key on. */
    public static Cursor<ClusterRecord> records(Datastore store, String table, String prefix, String fromKey) {
        return versions(store, new RecordRange(table, prefix, fromKey, 1), true).map(RecordChange::toRecord);
    }

    /** The records or the tombstones of a range, whatever its limit, sorted by key. */
    static Cursor<RecordChange> versions(Datastore store, RecordRange range, boolean live) {
        return (live ? LIVE : DELETED)
                .scanPrefix(
                        store,
                        RecordChange.name(range.table(), range.prefix()),
                        RecordChange.name(range.table(), range.fromKey()))
                .map(row -> decode(row.key(), row.value(), live).change());
    }

    /** Reads the records of a store. */
    public static RecordReader reader(Datastore store) {
        return new RecordReader() {
            @Override
            public Optional<byte[]> get(String table, String key) {
                return value(store, table, key);
            }

            @Override
            public Cursor<ClusterRecord> scan(String table, String prefix, String fromKey) {
                return records(store, table, prefix, fromKey.isEmpty() ? prefix : fromKey);
            }
        };
    }

    /** All tombstones, sorted by name. */
    public static Cursor<RecordChange> tombstones(Datastore store) {
        return DELETED.scan(store)
                .map(row -> decode(row.key(), row.value(), false).change());
    }

    /** Whether there are no records; tombstones do not count. */
    public static boolean isEmpty(Datastore store) {
        return records(store).take(1).isEmpty();
    }

    /** The names of the tables that have records, sorted. It costs one seek for each table. */
    public static List<String> tables(Datastore store) {
        List<String> tables = new ArrayList<>();
        for (byte[] from = {}; ; ) {
            List<Column.Entry<byte[], byte[]>> first =
                    LIVE.scan(store, from, null).take(1);
            if (first.isEmpty()) {
                return tables;
            }
            String table = RecordChange.named(first.get(0).key(), null, 0).table();
            tables.add(table);
            from = KeySearch.endOf(RecordChange.name(table, ""));
        }
    }

    /** Stages a change as CRDT stores it: a deletion leaves a tombstone. */
    public static void stageMergeable(WriteBatch batch, RecordChange change, long sequence) {
        boolean live = change.value() != null;
        batch.delete(live ? DELETED : LIVE, change.name());
        batch.put(live ? LIVE : DELETED, change.name(), encode(change, sequence));
    }

    /** Stages the removal of a record and its tombstone, as if it had never been written. */
    public static void stageErasure(WriteBatch batch, byte[] name) {
        batch.delete(LIVE, name).delete(DELETED, name);
    }

    /** Stages the removal of all tombstones. */
    public static void stageTombstoneErasure(WriteBatch batch) {
        batch.deleteAll(DELETED);
    }

    /** Stages a change that needs no merging, as under Raft: a deletion leaves nothing. */
    public static void stage(WriteBatch batch, RecordChange change) {
        stageLogInvalidation(batch);
        if (change.value() == null) {
            batch.delete(LIVE, change.name());
        } else {
            stageMergeable(batch, change, 0);
        }
    }

    /** Whether nothing of the CRDT's log or tombstones is left, so that {@link #stagePlain} suffices until the CRDT runs again. */
    public static boolean isPlain(Datastore store) {
        try {
            return !CHANGE_LOG_MARK.exists(store) && tombstones(store).take(1).isEmpty();
        } catch (CorruptDataException unknown) {
            return false;
        }
    }

    /** As {@link #stage}, in one row, for records that are {@linkplain #isPlain plain}. */
    public static void stagePlain(WriteBatch batch, RecordChange change) {
        if (change.value() == null) {
            batch.delete(LIVE, change.name());
        } else {
            batch.put(LIVE, change.name(), encode(change, 0));
        }
    }

    /** The CRDT then builds its change log anew, and forgets which records it has had. */
    private static void stageLogInvalidation(WriteBatch batch) {
        batch.delete(CHANGE_LOG_MARK);
    }

    /**
     * The position in a CRDT change log that none of the records is newer than, as 32 hexadecimal digits: the end of this peer's log, or else what
     * {@link #setImportPosition} has stored.
     */
    public static Optional<String> logPosition(Datastore store) {
        try {
            return Stream.of(CHANGE_LOG_MARK, IMPORT_POSITION)
                    .map(mark -> mark.get(store))
                    .filter(row -> row != null && row.length >= POSITION_BYTES)
                    .findFirst()
                    .map(row -> HexFormat.of().formatHex(row, row.length - POSITION_BYTES, row.length));
        } catch (CorruptDataException unknown) {
            return Optional.empty();
        }
    }

    /** Durably has the CRDT build its change log anew, from records that are no newer than a {@link #logPosition}. */
    public static void setImportPosition(Datastore store, String position) {
        WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM)
                .put(IMPORT_POSITION, HexFormat.of().parseHex(position));
        stageLogInvalidation(batch);
        store.write(batch, Datastore.Durability.SYNC);
    }

    /** Stages the deletion of what {@link #setImportPosition} has stored. */
    public static void stageImportEnd(WriteBatch batch) {
        batch.delete(IMPORT_POSITION);
    }

    /** Durably removes all records and tombstones without reading them. */
    public static void clear(Datastore store) {
        clearFrom(store, new WriteBatch(Purpose.MAKING_ROOM), LIVE.start());
    }

    /** Durably removes all tombstones and the records that are not kept. It only deletes ranges, so it works on a full disk. */
    public static void retain(Datastore store, Predicate<RecordChange> kept) {
        WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);
        byte[] gap = null;
        try (Cursor<RecordChange> all = records(store)) {
            for (RecordChange record = all.next(); record != null; record = all.next()) {
                if (!kept.test(record)) {
                    gap = gap == null ? LIVE.key(record.name()) : gap;
                } else if (gap != null) {
                    batch.deleteRange(Space.META, gap, LIVE.key(record.name()));
                    gap = null;
                }
            }
        }
        clearFrom(store, batch, gap);
    }

    private static void clearFrom(Datastore store, WriteBatch batch, byte @Nullable [] first) {
        if (first != null) {
            batch.deleteRange(Space.META, first, LIVE.end());
        }
        stageTombstoneErasure(batch);
        stageLogInvalidation(batch);
        store.write(batch, Datastore.Durability.SYNC);
    }

    /** Chooses between the stored and the wanted record of a key. */
    @FunctionalInterface
    public interface Choice {
        /** Returns the record to have. Null stands for none. */
        @Nullable
        RecordChange choose(@Nullable RecordChange stored, @Nullable RecordChange wanted);
    }

    /**
     * Makes the stored records equal to others by writing only the differences, so it can be interrupted and repeated.
     *
     * @param wanted sorted by name; the caller closes it
     * @param choice decides what each key gets
     * @param write writes a batch with those changes
     */
    public static void replace(
            Datastore store,
            Cursor<RecordChange> wanted,
            Choice choice,
            BiConsumer<WriteBatch, List<RecordChange>> write) {
        WriteBatch batch = new WriteBatch(Purpose.RECORDS);
        List<RecordChange> changes = new ArrayList<>();
        try (Cursor<RecordChange> stored = records(store)) {
            RecordChange old = stored.next();
            RecordChange next = wanted.next();
            while (old != null || next != null) {
                int order = old == null ? 1 : next == null ? -1 : Arrays.compareUnsigned(old.name(), next.name());
                RecordChange before = order <= 0 ? old : null;
                RecordChange change = difference(before, choice.choose(before, order >= 0 ? next : null));
                old = order <= 0 ? stored.next() : old;
                next = order >= 0 ? wanted.next() : next;
                if (change != null) {
                    stage(batch, change);
                    changes.add(change);
                }
                if (batch.bytes() >= BATCH_BYTES || (old == null && next == null && !changes.isEmpty())) {
                    write.accept(batch, changes);
                    batch = new WriteBatch(Purpose.RECORDS);
                    changes = new ArrayList<>();
                }
            }
        }
    }

    private static @Nullable RecordChange difference(@Nullable RecordChange old, @Nullable RecordChange wanted) {
        if (old == null) {
            return wanted;
        }
        if (wanted == null) {
            return new RecordChange(old.table(), old.key(), null, 0);
        }
        return Arrays.equals(old.value(), wanted.value()) ? null : wanted;
    }

    private static byte[] encode(RecordChange change, long sequence) {
        byte[] value = Objects.requireNonNullElse(change.value(), new byte[0]);
        return ByteBuffer.allocate(HEAD_BYTES + value.length)
                .putLong(change.clock())
                .putLong(sequence)
                .put(value)
                .array();
    }

    private static Stored decode(byte[] name, byte[] row, boolean live) {
        ByteBuffer head = ByteBuffer.wrap(row);
        byte[] value = live ? Arrays.copyOfRange(row, HEAD_BYTES, row.length) : null;
        return new Stored(RecordChange.named(name, value, head.getLong()), head.getLong());
    }
}
