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

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.common.RecordChange;
import org.pinion.consensus.common.RecordPolicies;
import org.pinion.consensus.common.RecordRows;
import org.pinion.consensus.crdt.store.CrdtRows;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.KeySearch;
import org.pinion.spi.flow.Cursor;

/**
 * The stored change log. It lists each record and tombstone in the order of its last change on this peer, and the superseded changes of recent
 * commits. Written on the lane of the {@link RecordLog}; positions can be read on any thread.
 */
final class RecordLogRows {
    static final int BATCH_BYTES = 1 << 20;

    /** All rows with this prefix belong to the log, and are deleted when it is rebuilt. */
    private static final String PREFIX = "consensus/crdt/records/";

    private static final Column<Long, byte[]> ENTRIES = Column.derived(
            Space.META,
            "consensus/crdt/records/log/",
            ColumnCodec.LONG.describedAs("u64 sequence number"),
            ColumnCodec.BYTES.describedAs(
                    "the head of an entry and the name of its record, or a whole superseded entry"),
            "the records' change log");

    private static final Column<PeerId, LogPosition> READ = Column.derived(
            Space.META,
            "consensus/crdt/records/read/",
            CrdtRows.PEER_ID,
            LogPosition.CODEC,
            "how far another peer's log has been merged");

    private final Datastore store;
    private final long epoch = UUID.randomUUID().getLeastSignificantBits();
    private final LogProgress progress = new LogProgress();
    private volatile LogEpochs epochs = LogEpochs.NONE;

    /** An entry with its place in this log. */
    record Logged(long sequence, LogEntry entry) {}

    /** Whole commits in the order of the log. {@code through} is the last sequence number that they account for. */
    record Slice(List<Logged> logged, long through) {}

    /** Rebuilds the log if the records come from an import or from Raft. */
    RecordLogRows(Datastore store) {
        this.store = store;
        byte[] row = RecordRows.CHANGE_LOG_MARK.get(store);
        if (row == null) {
            rebuild();
        } else {
            setEpochs(LogEpochs.decode(row));
        }
    }

    /** Stages an empty log that begins behind a position, and the position from which it reads the logs of some peers. */
    static void stageStart(WriteBatch batch, LogPosition start, List<PeerId> sources, LogPosition read) {
        batch.put(RecordRows.CHANGE_LOG_MARK, LogEpochs.NONE.extendedTo(start).encode());
        sources.forEach(source -> stagePosition(batch, source, read));
    }

    private void rebuild() {
        byte[] first = ColumnCodec.TEXT.encode(PREFIX);
        if (!store.scan(Space.META, first, KeySearch.endOf(first)).take(1).isEmpty()) {
            store.write(new WriteBatch(Purpose.RECORDS).deleteAll(Space.META, PREFIX), Durability.LATER);
        }
        LogPosition imported = RecordRows.logPosition(store)
                .map(position ->
                        LogPosition.decode(ByteBuffer.wrap(HexFormat.of().parseHex(position))))
                .orElse(null);
        long last = logAll(RecordRows.tombstones(store), imported, logAll(RecordRows.records(store), imported, 0));
        if (last > 0 || imported != null) {
            WriteBatch batch = new WriteBatch(Purpose.RECORDS);
            RecordRows.stageImportEnd(batch);
            commit(batch, last);
        }
    }

    /** Imported rows are as old as their export, so that those deleted since are recognized. A withdrawal is never given up for that. */
    private long logAll(Cursor<RecordChange> changes, @Nullable LogPosition imported, long after) {
        RecordPolicies policies = imported == null ? null : new RecordPolicies(store);
        long last = after;
        try (changes) {
            WriteBatch batch = new WriteBatch(Purpose.RECORDS);
            for (RecordChange change = changes.next(); change != null; change = changes.next()) {
                last++;
                LogPosition dot =
                        imported == null || policies == null || policies.isWithdrawal(change) ? ownDot(last) : imported;
                stage(batch, LogEntry.single(change, null).withDot(dot), last);
                if (batch.bytes() >= BATCH_BYTES) {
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

    long lastSequence() {
        return epochs.end().sequence();
    }

    /** The dot of a change that this peer writes at a sequence number. */
    LogPosition ownDot(long sequence) {
        return new LogPosition(epoch, sequence);
    }

    LogEpochs epochs() {
        return epochs;
    }

    /** Returns null if there is no such record or tombstone, or if its row is corrupt. */
    RecordRows.@Nullable Stored stored(byte[] name) {
        try {
            return RecordRows.find(store, name);
        } catch (CorruptDataException replacedByTheWrite) {
            return null;
        }
    }

    /** Whether it is certain that there is neither a record nor a tombstone with a name. */
    boolean isAbsent(byte[] name) {
        try {
            return RecordRows.find(store, name) == null;
        } catch (CorruptDataException unknown) {
            return false;
        }
    }

    /** Stages an entry, and unless it is superseded also the version of its record. The origin of a current entry is in its mark. */
    void stage(WriteBatch batch, LogEntry entry, long sequence) {
        ByteArrayOutputStream row = new ByteArrayOutputStream();
        if (entry.superseded()) {
            entry.writeTo(row);
        } else {
            entry.writeHead(row);
            row.writeBytes(entry.change().name());
            RecordRows.stageMergeable(batch, entry.change(), sequence);
        }
        batch.put(ENTRIES, sequence, row.toByteArray());
    }

    void stageRemoval(WriteBatch batch, long sequence) {
        batch.delete(ENTRIES, sequence);
    }

    /** Writes a batch durably, as the entries up to the sequence number {@code last}. */
    void commit(WriteBatch batch, long last) {
        LogEpochs extended = epochs.extendedTo(ownDot(last));
        store.write(batch.put(RecordRows.CHANGE_LOG_MARK, extended.encode()), Durability.SYNC);
        setEpochs(extended);
    }

    private void setEpochs(LogEpochs now) {
        epochs = now;
        progress.written(new LogProgress.End(now.end().epoch(), epoch, now.end().sequence()));
    }

    /** Thread-safe. */
    LogProgress progress() {
        return progress;
    }

    LogPosition positionIn(PeerId source) {
        return READ.getOr(store, source, LogPosition.START);
    }

    static void stagePosition(WriteBatch batch, PeerId source, LogPosition position) {
        batch.put(READ, source, position);
    }

    /** Stages the reset of the positions in all other logs. */
    void stageRewind(WriteBatch batch) {
        batch.deleteAll(READ);
    }

    /** The entry of a stored version, without its origin. One whose row in the log is damaged has no dot. */
    LogEntry entryOf(RecordRows.Stored stored) {
        try {
            byte[] row = ENTRIES.get(store, stored.sequence());
            if (row != null) {
                return withHead(ByteBuffer.wrap(row)).apply(stored.change());
            }
        } catch (CorruptDataException replacedByTheWrite) {
            // The same as a missing row.
        }
        return LogEntry.single(stored.change(), null);
    }

    /** Reads the head of a current entry, and leaves the name in the buffer. */
    private static Function<RecordChange, LogEntry> withHead(ByteBuffer row) {
        boolean grouped = LogEntry.isGrouped(row.get());
        LogPosition dot = LogPosition.readCompact(row);
        return change -> new LogEntry(change, dot, grouped, false, null);
    }

    /**
     * The commits behind a sequence number and up to another, until they reach a size.
     *
     * @param originOf returns the origin of the current version of a name, or null if that is final
     */
    Slice read(long after, long last, int maxBytes, Function<byte[], @Nullable PeerId> originOf) {
        List<Logged> logged = new ArrayList<>();
        int bytes = 0;
        try (Cursor<Column.Entry<Long, byte[]>> rows =
                after >= last ? Cursor.empty() : ENTRIES.scan(store, after + 1, last + 1)) {
            for (var row = rows.next(); row != null; row = rows.next()) {
                long sequence = row.key();
                LogEntry entry = decode(ByteBuffer.wrap(row.value()), sequence, originOf);
                if (entry == null) {
                    continue;
                }
                if (bytes >= maxBytes && !entry.sharesCommitWith(logged.get(logged.size() - 1).entry)) {
                    return new Slice(logged, sequence - 1);
                }
                logged.add(new Logged(sequence, entry));
                bytes += entry.change().bytes();
            }
        }
        return new Slice(logged, last);
    }

    private @Nullable LogEntry decode(ByteBuffer row, long sequence, Function<byte[], @Nullable PeerId> originOf) {
        if (LogEntry.isSuperseded(row.get(0))) {
            return LogEntry.read(row);
        }
        Function<RecordChange, LogEntry> entryOf = withHead(row);
        byte[] name = Arrays.copyOfRange(row.array(), row.position(), row.limit());
        RecordRows.Stored stored = RecordRows.find(store, name);
        // The entry of a version that was corrupt when it was replaced has stayed.
        return stored == null || stored.sequence() != sequence
                ? null
                : entryOf.apply(stored.change()).withOrigin(originOf.apply(name));
    }
}
