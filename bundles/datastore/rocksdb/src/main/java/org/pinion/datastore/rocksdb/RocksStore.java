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
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.DatastoreFactory.OpenDatastore;
import org.pinion.spi.datastore.FreeSpace;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An open RocksDB with one column family per {@link Space}. Concurrent synced writes share one sync of the log: the
 * engine groups writers by itself.
 *
 * <p>A use of a closed native object would crash the process. So every call holds the use lock, {@link #close} waits
 * for those that are under way, and cursors that are still open are released first and fail afterwards.
 *
 * <p>The engine refuses all writes for good once a compaction meets corrupt data. The write that finds it so reopens it
 * without that compaction.
 */
final class RocksStore implements OpenDatastore, RocksCursor.Owner {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.datastore.rocksdb");

    private final Path folder;
    private final Settings settings;
    private final FreeSpace freeSpace;
    private final TableDamage damage;
    private final ReentrantReadWriteLock use = new ReentrantReadWriteLock();
    private final Set<RocksCursor> cursors = ConcurrentHashMap.newKeySet();
    /** Replaced under the write lock; null once the store is closed or could not be reopened. */
    private volatile @Nullable Opening opening;

    private volatile @Nullable String writeFailure;
    private volatile long backgroundErrors;

    private final WriteCounts counts = new WriteCounts();

    private record Opening(RocksEngine engine, RocksWriter writer, DiskRoom room, Compactor compactor) {}

    @FunctionalInterface
    private interface Change {
        void apply(Opening opening) throws RocksDBException, IOException;
    }

    /**
     * Opens the store in a folder that is empty or has passed its {@link StoreInspection}.
     *
     * @throws ClusterException {@code STORAGE} if that fails
     */
    RocksStore(Path folder, Settings settings) {
        this.folder = folder;
        this.settings = settings;
        freeSpace = FreeSpace.of(folder, this::unwrittenBytes);
        damage = new TableDamage(folder);
        try {
            opening = open();
        } catch (RocksDBException | IOException e) {
            throw RocksFailures.opening(folder, e);
        }
    }

    private Opening open() throws RocksDBException, IOException {
        RocksEngine engine = RocksEngine.open(folder, settings, damage.uncompacted());
        try {
            return new Opening(
                    engine,
                    new RocksWriter(engine, folder),
                    new DiskRoom(engine, freeSpace, this::unwrittenBytes),
                    new Compactor(engine.db(), freeSpace));
        } catch (RocksDBException | IOException e) {
            engine.close();
            throw e;
        }
    }

    Path folder() {
        return folder;
    }

    FreeSpace freeSpace() {
        return freeSpace;
    }

    @Override
    public byte @Nullable [] get(Space space, byte[] key) {
        RocksEngine engine = acquire().engine;
        try {
            return engine.db().get(engine.family(space), key);
        } catch (RocksDBException e) {
            throw readFailure(key, e);
        } finally {
            leave();
        }
    }

    @Override
    public boolean contains(Space space, byte[] key) {
        RocksEngine engine = acquire().engine;
        try {
            return engine.exists(space, key);
        } catch (RocksDBException e) {
            throw readFailure(key, e);
        } finally {
            leave();
        }
    }

    @Override
    public ClusterException readFailure(byte @Nullable [] key, RocksDBException failure) {
        damage.note(failure);
        return RocksFailures.reading(folder, key, failure);
    }

    @Override
    public Cursor<Row> scan(Space space, byte[] from, byte @Nullable [] to) {
        RocksEngine engine = acquire().engine;
        try {
            RocksCursor cursor = new RocksCursor(this, engine, space, from, to);
            cursors.add(cursor);
            return cursor;
        } finally {
            leave();
        }
    }

    @Override
    public void write(WriteBatch batch, Durability durability) {
        if (batch.isEmpty()) {
            return;
        }
        watched("writing to", now -> {
            now.room.check(batch);
            now.writer.write(batch, durability);
        });
        counts.written(durability);
        if (writeFailure != null) {
            writeFailure = null;
        }
    }

    /** Fails as {@link #write} does when the disk has no room for a batch. */
    void requireRoom(WriteBatch batch) {
        change("writing to", now -> now.room.check(batch));
    }

    private void watched(String what, Change change) {
        counts.began();
        try {
            change(what, change);
        } finally {
            counts.ended();
        }
    }

    /** Each repetition follows a reopening that has set one more cause aside. */
    private void change(String what, Change change) {
        for (int attempt = 0; ; attempt++) {
            Opening now = acquire();
            Exception failure;
            try {
                change.apply(now);
                return;
            } catch (RocksDBException | IOException e) {
                failure = e;
            } finally {
                leave();
            }
            if (attempt > Space.values().length
                    || !(failure instanceof RocksDBException cause
                            && RocksFailures.isCorruption(cause)
                            && reopen(now, cause))) {
                ClusterException told = RocksFailures.of(what, folder, failure);
                writeFailure = told.getMessage();
                throw told;
            }
        }
    }

    /** Returns whether the opening that failed has been replaced. */
    @SuppressWarnings("ReferenceEquality") // the very same opening
    private boolean reopen(Opening failed, RocksDBException cause) {
        use.writeLock().lock();
        try {
            if (opening != failed) {
                return true;
            }
            if (!damage.isolate(cause, failed.engine)) {
                return false;
            }
            LOG.error("a compaction met corrupt data, reopening the datastore in {}: {}", folder, cause.getMessage());
            WriteBatch unflushed = failed.writer.unflushedRows();
            release(failed);
            Opening next = open();
            try {
                next.writer.write(unflushed, Durability.LATER);
            } catch (RocksDBException | IOException e) {
                // Without those rows the next sync would report them as durable.
                release(next);
                throw e;
            }
            backgroundErrors = 0;
            opening = next;
            return true;
        } catch (RocksDBException | IOException e) {
            cause.addSuppressed(e);
            return false;
        } finally {
            use.writeLock().unlock();
        }
    }

    /** The failure that keeps the store from writing; null while it can. */
    @Nullable
    String writeFailure() {
        return writeFailure;
    }

    /** The table files that are in use. */
    List<Path> tables() {
        RocksEngine engine = acquire().engine;
        try {
            return engine.db().getLiveFilesMetaData().stream()
                    .map(file -> Path.of(file.path(), file.fileName()))
                    .toList();
        } finally {
            leave();
        }
    }

    WriteCounts counts() {
        return counts;
    }

    TableDamage damage() {
        return damage;
    }

    /** Whether {@link #probe} may find a change: a write has failed, or a background job since the last call. */
    boolean needsProbe() {
        long before = backgroundErrors;
        long errors = measure(db -> db.getLongProperty("rocksdb.background-errors"));
        backgroundErrors = errors;
        return writeFailure != null || errors > before;
    }

    /** Finds out whether the store can write, for a peer in which nothing else writes. */
    void probe() {
        change("writing to", now -> now.writer.probe());
        writeFailure = null;
    }

    /** What the engine has in memory only; nothing when it is closed. */
    private long unwrittenBytes() {
        return measure(db -> db.getAggregatedLongProperty("rocksdb.cur-size-all-mem-tables"));
    }

    /** The size of the blob files that hold blocks. */
    long blobBytes() {
        RocksEngine engine = acquire().engine;
        try {
            return measure(db -> db.getLongProperty(engine.family(Space.BLOCKS), "rocksdb.live-blob-file-size"));
        } finally {
            leave();
        }
    }

    /** 0 when the store is closed. */
    private long measure(RocksEngine.Measurement measurement) {
        use.readLock().lock();
        try {
            Opening now = opening;
            return now == null ? 0 : measurement.of(now.engine.db());
        } catch (RocksDBException e) {
            throw RocksFailures.of("measuring", folder, e);
        } finally {
            use.readLock().unlock();
        }
    }

    @Override
    public void sync() {
        watched("syncing", now -> now.writer.sync());
        counts.synced();
    }

    @Override
    public void sync(Duration patience) {
        Opening now = acquire();
        long written;
        try {
            written = now.engine.db().getLatestSequenceNumber();
        } finally {
            leave();
        }
        if (!now.writer.unflushed().isEmpty() || !now.writer.syncs().await(written, patience)) {
            sync();
        }
    }

    /** Bytes a second that writes are slowed down to; 0 = they are not, -1 = they are stopped. */
    long stalledTo() {
        return measure(db -> db.getLongProperty("rocksdb.is-write-stopped") != 0
                ? -1
                : db.getLongProperty("rocksdb.actual-delayed-write-rate"));
    }

    @Override
    public long approximateBytes(Space space) {
        RocksEngine engine = acquire().engine;
        try {
            return engine.bytes(space);
        } catch (RocksDBException e) {
            throw RocksFailures.of("measuring", folder, e);
        } finally {
            leave();
        }
    }

    @Override
    public long availableBytes() {
        enter();
        leave();
        return freeSpace.available();
    }

    @Override
    public void compact(Space space) {
        var unused = compact(space, Compactor.Blobs.WORTHWHILE);
    }

    /** Leaves no removed block in a log, a table or a blob file, or fails. */
    void purgeBlocks() {
        if (!compact(Space.BLOCKS, Compactor.Blobs.ALL)) {
            throw new ClusterException(
                    ErrorCode.STORAGE,
                    "the files in " + folder
                            + " could not be rewritten, because the disk is too full or one is corrupt");
        }
    }

    private boolean compact(Space space, Compactor.Blobs blobs) {
        AtomicBoolean clean = new AtomicBoolean();
        AtomicInteger attempts = new AtomicInteger();
        change("compacting", now -> {
            now.room.dropLogs();
            if (damage.uncompacted().contains(space)) {
                return;
            }
            if (now.engine.isWaitingForRoomToCompact(space)) {
                // A requested compaction would fail too, and RocksDB would stop retrying its own.
                throw RocksFailures.noRoomToCompact(folder);
            }
            // A repetition must not meet the same corrupt blob.
            boolean movesBlobs = attempts.getAndIncrement() == 0;
            clean.set(now.compactor.compact(now.engine.family(space), movesBlobs ? blobs : Compactor.Blobs.NONE));
            if (movesBlobs && space == Space.BLOCKS) {
                damage.blobsCompacted();
            }
        });
        return clean.get();
    }

    /** Takes the use lock; to be followed by {@link #leave}. Fails once the store is closed. */
    private Opening acquire() {
        use.readLock().lock();
        Opening now = opening;
        if (now == null) {
            use.readLock().unlock();
            throw gone();
        }
        return now;
    }

    @Override
    public void enter() {
        acquire();
    }

    @Override
    public void leave() {
        use.readLock().unlock();
    }

    @Override
    public ClusterException gone() {
        return new ClusterException(ErrorCode.UNAVAILABLE, "the datastore in " + folder + " was closed");
    }

    @Override
    public void forget(RocksCursor cursor) {
        use.readLock().lock();
        try {
            if (cursors.remove(cursor)) {
                cursor.release();
            }
        } finally {
            use.readLock().unlock();
        }
    }

    @Override
    public void close() {
        Opening running = opening;
        if (running != null) {
            running.compactor.cancel();
        }
        use.writeLock().lock();
        Opening last = opening;
        try {
            if (last != null) {
                last.writer.flushAll();
            }
        } catch (RocksDBException | IOException e) {
            LOG.warn("flushing the datastore in {} failed, its log is read again: {}", folder, e.toString());
        } finally {
            if (last != null) {
                release(last);
            }
            use.writeLock().unlock();
        }
    }

    /** The caller holds the write lock. */
    private void release(Opening last) {
        opening = null;
        cursors.forEach(RocksCursor::release);
        cursors.clear();
        try (last.writer) {
            last.engine.close();
        } catch (RocksDBException | IOException e) {
            LOG.warn("closing the datastore in {} failed, it will recover when it is opened: {}", folder, e.toString());
        }
    }
}
