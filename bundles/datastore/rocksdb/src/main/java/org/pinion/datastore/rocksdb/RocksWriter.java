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
package org.pinion.datastore.rocksdb;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.Stream;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.SyncMark;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteOptions;

/**
 * Writes and syncs for one opening of the engine, and keeps its {@link SyncMark}. Any thread; the caller keeps the engine
 * open.
 */
final class RocksWriter implements AutoCloseable {
    private static final int BATCH_HEAD_BYTES = 12;
    /** Kind, family and two lengths. */
    private static final int CHANGE_HEAD_BYTES = 16;

    private static final int MAX_RESERVED_BYTES = 8 << 20;

    private final RocksEngine engine;
    private final RocksDB db;
    private final SyncMark mark;
    private final WriteOptions syncWrites = new WriteOptions().setSync(true);
    private final WriteOptions laterWrites = new WriteOptions().setSync(false);
    private final WriteOptions unloggedWrites = new WriteOptions().setDisableWAL(true);
    private final SyncedWrites syncs = new SyncedWrites();
    /** A sequence number that the log has reached; unlogged writes use up numbers that no log has. */
    private final AtomicLong logged = new AtomicLong();
    /** By space, how many unlogged writes there were, and how many of them a completed flush has covered. */
    private final AtomicLongArray unlogged = new AtomicLongArray(Space.values().length);

    private final AtomicLongArray flushed = new AtomicLongArray(Space.values().length);

    RocksWriter(RocksEngine engine, Path folder) throws RocksDBException, IOException {
        this.engine = engine;
        db = engine.db();
        mark = SyncMark.open(folder, new SyncMark.Position(db.getLatestSequenceNumber(), engine.oldestLog()));
    }

    @SuppressWarnings("EnumOrdinal") // an index that is never stored
    private static int index(Space space) {
        return space.ordinal();
    }

    void write(WriteBatch batch, Durability durability) throws RocksDBException, IOException {
        try (org.rocksdb.WriteBatch changes = new org.rocksdb.WriteBatch(reserved(batch))) {
            for (WriteBatch.Change change : batch.changes()) {
                add(changes, change);
            }
            if (durability == Durability.UNLOGGED) {
                db.write(unloggedWrites, changes);
                batch.changes().forEach(change -> unlogged.incrementAndGet(index(change.space())));
                return;
            }
            long before = db.getLatestSequenceNumber();
            db.write(durability == Durability.SYNC ? syncWrites : laterWrites, changes);
            logged.accumulateAndGet(before + 1, Math::max);
            if (durability == Durability.SYNC) {
                syncs.written(before);
                mark.advance(before + 1, engine.oldestLog());
            }
        }
    }

    /** Room for all, or a large batch is copied while it grows. */
    private static int reserved(WriteBatch batch) {
        return (int) Math.min(
                batch.bytes()
                        + BATCH_HEAD_BYTES
                        + (long) CHANGE_HEAD_BYTES * batch.changes().size(),
                MAX_RESERVED_BYTES);
    }

    private void add(org.rocksdb.WriteBatch changes, WriteBatch.Change change) throws RocksDBException {
        ColumnFamilyHandle family = engine.family(change.space());
        byte[] value = change.value();
        byte[] end = change.rangeEnd();
        if (value != null) {
            changes.put(family, change.key(), value);
        } else if (end != null) {
            changes.deleteRange(family, change.key(), end);
        } else {
            changes.delete(family, change.key());
        }
    }

    void sync() throws RocksDBException, IOException {
        for (Space space : Space.values()) {
            // The count moves only after the flush, so a concurrent caller waits for the flush, too.
            long writes = unlogged.get(index(space));
            if (writes > flushed.get(index(space))) {
                engine.flush(List.of(engine.family(space)));
                flushed.accumulateAndGet(index(space), writes, Math::max);
            }
        }
        long inLog = logged.get();
        long before = db.getLatestSequenceNumber();
        db.syncWal();
        syncs.reached(before);
        mark.advance(inLog, engine.oldestLog());
    }

    /** The spaces with rows that are in no log and perhaps in no file. */
    List<Space> unflushed() {
        return Stream.of(Space.values())
                .filter(space -> unlogged.get(index(space)) > flushed.get(index(space)))
                .toList();
    }

    SyncedWrites syncs() {
        return syncs;
    }

    /** Fails if the engine refuses writes; changes no row. */
    void probe() throws RocksDBException {
        // The default family has no rows.
        db.delete(syncWrites, new byte[0]);
    }

    /** The rows of {@link #unflushed} spaces that are in memory, at most two memtables of each. */
    WriteBatch unflushedRows() throws RocksDBException {
        WriteBatch rows = new WriteBatch();
        for (Space space : unflushed()) {
            try (ReadOptions memory = new ReadOptions().setReadTier(ReadTier.MEMTABLE_TIER);
                    RocksIterator row = db.newIterator(engine.family(space), memory)) {
                for (row.seekToFirst(); row.isValid(); row.next()) {
                    rows.put(space, row.key(), row.value());
                }
                row.status();
            }
        }
        return rows;
    }

    /** Everything into files, so that the next opening has no log to read. No write may run meanwhile. */
    void flushAll() throws RocksDBException, IOException {
        db.syncWal();
        engine.flush(engine.handles());
        mark.advance(db.getLatestSequenceNumber(), engine.oldestLog());
    }

    @Override
    public void close() throws IOException {
        syncWrites.close();
        laterWrites.close();
        unloggedWrites.close();
        mark.close();
    }
}
