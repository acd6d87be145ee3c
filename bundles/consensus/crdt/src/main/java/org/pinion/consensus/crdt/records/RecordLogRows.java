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
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.common.RecordChange;
import org.pinion.consensus.common.RecordRows;
import org.pinion.consensus.crdt.records.RecordProtocol.Entry;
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
 * The stored change log, which lists each record and tombstone once, in the order of its last change on this peer. Confined to the lane of
 * the {@link RecordLog}.
 *
 * <pre>
 * consensus/crdt/records/epochs            = {@link LogEpochs}
 * consensus/crdt/records/log/ u64 sequence = the name of a record
 * consensus/crdt/records/read/ peer ID     = how far that peer's log has been merged
 * </pre>
 */
final class RecordLogRows {
    static final int BATCH_BYTES = 1 << 20;

    private static final String PREFIX = "consensus/crdt/records/";
    private static final byte[] EPOCHS = RecordRows.CHANGE_LOG_MARK.getBytes(StandardCharsets.US_ASCII);

    private final Datastore store;
    private final long epoch = UUID.randomUUID().getLeastSignificantBits();
    private final LogProgress progress = new LogProgress();
    private LogEpochs epochs = LogEpochs.NONE;

    /** Rebuilds the log if the records come from an import or from Raft. */
    RecordLogRows(Datastore store) {
        this.store = store;
        byte[] row = store.get(Space.META, EPOCHS);
        if (row == null) {
            rebuild();
        } else {
            setEpochs(LogEpochs.decode(row));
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

    /** Returns null if there is no such record or tombstone, or if its row is corrupt. */
    RecordRows.@Nullable Stored stored(byte[] name) {
        try {
            return RecordRows.find(store, name);
        } catch (CorruptDataException replacedByTheWrite) {
            return null;
        }
    }

    /** Stages a version of a record and its entry in the log. */
    void stage(WriteBatch batch, RecordChange change, long sequence) {
        RecordRows.stageMergeable(batch, change, sequence);
        batch.put(Space.META, logKey(sequence), change.name());
    }

    void stageRemoval(WriteBatch batch, long sequence) {
        batch.delete(Space.META, logKey(sequence));
    }

    /** Writes a batch durably, as the entries up to the sequence number {@code last}. */
    void commit(WriteBatch batch, long last) {
        LogEpochs extended = epochs.extendedTo(new LogPosition(epoch, last));
        store.write(batch.put(Space.META, EPOCHS, extended.encode()), Durability.SYNC);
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
        byte[] row = store.get(Space.META, key("read/" + source));
        return row == null ? LogPosition.START : LogPosition.decode(ByteBuffer.wrap(row));
    }

    void stagePosition(WriteBatch batch, PeerId source, LogPosition position) {
        batch.put(Space.META, key("read/" + source), position.encode());
    }

    /** Stages the reset of the positions in all other logs. */
    void stageRewind(WriteBatch batch) {
        batch.deleteRange(Space.META, key("read/"), key("read0"));
    }

    boolean hasChangesAfter(LogPosition reader) {
        return epochs.sharedWith(reader) < lastSequence();
    }

    /** {@code originOf} returns the origin of the record with a name, or null if its version is final. */
    RecordProtocol.Page pageAfter(LogPosition reader, Function<byte[], @Nullable PeerId> originOf) {
        LogPosition end = epochs.end();
        List<Entry> changes = new ArrayList<>();
        if (!hasChangesAfter(reader)) {
            return new RecordProtocol.Page(end, changes);
        }
        int bytes = 0;
        try (Cursor<Row> rows = store.scan(Space.META, logKey(epochs.sharedWith(reader) + 1), key("log0"))) {
            for (Row row = rows.next(); row != null; row = rows.next()) {
                RecordRows.Stored stored = RecordRows.find(store, row.value());
                if (stored != null) {

                    changes.add(new Entry(stored.change(), originOf.apply(row.value())));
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
