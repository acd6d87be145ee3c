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
package org.pinion.datastore.mvstore;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.h2.mvstore.MVStoreException;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.DatastoreFactory.OpenDatastore;
import org.pinion.spi.datastore.FreeSpace;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.RecoveredBlocks;
import org.pinion.spi.datastore.internal.SyncMark;
import org.pinion.spi.flow.Cursor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An open MVStore with one map per {@link Space}. The engine's commit takes in whatever the maps hold, so batches are
 * applied one at a time, and commits happen between batches only. Whoever wants its batch on disk commits and syncs
 * for everybody who came meanwhile: concurrent writers share one sync.
 */
final class MvStore implements OpenDatastore, RecoveredBlocks.Source {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.datastore.mvstore");

    /** Rows in memory that are in no commit yet, at most. */
    private static final long MOST_UNSAVED_BYTES = 8L << 20;
    /** After so many bytes written the emptiest parts of the file are written together. */
    private static final long TIDY_EVERY_BYTES = 16L << 20;

    private static final int MOST_COMPACTION_STEPS = 10_000;
    private static final int MOST_IDLE_STEPS = 4;

    private final Path path;
    /** Null if the store is open for reading only. */
    private final @Nullable SyncMark mark;

    private final FreeSpace freeSpace;
    private final SalvagedBlocks salvaged = new SalvagedBlocks(this);
    /** Held for reading by every use of a map, for writing while a batch is applied or committed. */
    private final ReentrantReadWriteLock use = new ReentrantReadWriteLock();

    private final Set<MvCursor> cursors = ConcurrentHashMap.newKeySet();
    private final Object syncing = new Object();
    private long applied;
    private volatile long unsavedBytes;
    private long synced;
    private long untidyBytes;
    private volatile boolean closing;
    private boolean closed;
    /** Replaced under the write lock. */
    private volatile MvEngine engine;
    /** Stays once it is set: the engine closes itself after a failed write, and a failed fsync loses pages for good. */
    private volatile @Nullable String writeFailure;

    private volatile boolean corruptPageSeen;

    MvStore(Path folder, MvEngine engine, @Nullable SyncMark mark) {
        path = folder.resolve(MvEngine.FILE);
        this.engine = engine;
        this.mark = mark;
        freeSpace = FreeSpace.of(folder, () -> unsavedBytes);
    }

    /** See {@link MvOpener#open}. */
    static MvStore open(Path folder) {
        MvStore store = MvOpener.open(folder);
        try {
            store.salvaged.load();
        } catch (RuntimeException e) {
            store.close();
            throw e;
        }
        return store;
    }

    @Override
    public RecoveredBlocks recovered() {
        return salvaged;
    }

    /** For one thread. Throws the engine's own exception. */
    static MvStore openReadOnly(Path folder) throws IOException {
        return new MvStore(folder, new MvEngine(folder.resolve(MvEngine.FILE), true), null);
    }

    MvEngine engine() {
        return engine;
    }

    /** The failure that keeps the store from writing; null while it can. */
    @Nullable
    String writeFailure() {
        return writeFailure;
    }

    /** One line for people; null if no page is known to be corrupt. */
    @Nullable
    String damage() {
        return corruptPageSeen || engine.hasOverlay()
                ? "a page of " + path + " is corrupt, so the file cannot be fully compacted"
                : null;
    }

    @Override
    public byte @Nullable [] get(Space space, byte[] key) {
        return reading(key, () -> {
            byte[] value = engine.map(space).get(key);
            return value == null ? null : value.clone();
        });
    }

    @Override
    public boolean contains(Space space, byte[] key) {
        return Boolean.TRUE.equals(reading(key, () -> engine.map(space).get(key) != null));
    }

    @Override
    public Cursor<Row> scan(Space space, byte[] from, byte @Nullable [] to) {
        Cursor<Row> opened = reading(null, () -> {
            MvCursor cursor =
                    new MvCursor(this, engine.map(space), engine.store().registerVersionUsage(), from.clone(), to);
            cursors.add(cursor);
            return cursor;
        });
        return Objects.requireNonNull(opened);
    }

    /** Runs a task on the maps; none of them changes meanwhile. {@code key} is the one that it reads, if only one. */
    <T> @Nullable T reading(byte @Nullable [] key, Supplier<@Nullable T> task) {
        use.readLock().lock();
        try {
            checkOpen();
            return task.get();
        } catch (MVStoreException e) {
            if (MvFailures.isCorruption(e)) {
                corruptPageSeen = true;
            }
            throw MvFailures.reading(path, key, e);
        } finally {
            use.readLock().unlock();
        }
    }

    /** Fails for a cursor of an earlier opening. The caller holds the use lock. */
    void requireOpen(MvCursor cursor) {
        if (!cursors.contains(cursor)) {
            throw new ClusterException(ErrorCode.UNAVAILABLE, "a scan of the datastore in " + path + " was closed");
        }
    }

    /** Lets the file forget what a cursor showed; nothing happens when the store is closed, which did so already. */
    void forget(MvCursor cursor) {
        use.readLock().lock();
        try {
            if (cursors.remove(cursor)) {
                engine.store().deregisterVersionUsage(cursor.usage());
            }
        } finally {
            use.readLock().unlock();
        }
    }

    @Override
    public void write(WriteBatch batch, Durability durability) {
        if (batch.isEmpty()) {
            return;
        }
        freeSpace.check(batch);
        List<WriteBatch.Change> changes = salvaged.count() == 0
                ? batch.changes()
                : batch.changes().stream()
                        .filter(change -> !salvaged.forbids(change))
                        .toList();
        long mine;
        boolean save;
        use.writeLock().lock();
        try {
            checkWritable();
            changes.forEach(this::apply);
            mine = ++applied;
            unsavedBytes += batch.bytes();
            save = durability == Durability.SYNC || unsavedBytes > MOST_UNSAVED_BYTES;
        } catch (MVStoreException e) {
            throw failed("writing to", e);
        } finally {
            use.writeLock().unlock();
        }
        if (save) {
            syncUpTo(mine);
        }
    }

    private void apply(WriteBatch.Change change) {
        byte[] end = change.rangeEnd();
        if (end == null) {
            engine.map(change.space()).set(change.key(), change.value());
        } else {
            engine.map(change.space()).removeRange(change.key(), end);
        }
    }

    @Override
    public void sync() {
        long all;
        use.readLock().lock();
        try {
            checkOpen();
            all = applied;
        } finally {
            use.readLock().unlock();
        }
        syncUpTo(all);
    }

    /** Whoever waits here while another one syncs is mostly done by the next sync together with all others. */
    private void syncUpTo(long wanted) {
        synchronized (syncing) {
            if (synced >= wanted) {
                return;
            }
            long upTo;
            use.writeLock().lock();
            try {
                checkWritable();
                upTo = applied;
                engine.store().commit();
                untidyBytes += unsavedBytes;
                unsavedBytes = 0;
                if (untidyBytes > TIDY_EVERY_BYTES && rewriting(() -> MvCompaction.tidy(engine, freeSpace))) {
                    untidyBytes = 0;
                    engine.store().commit();
                }
            } catch (MVStoreException e) {
                throw failed("writing to", e);
            } finally {
                use.writeLock().unlock();
            }
            syncFile();
            synced = upTo;
        }
    }

    /** The caller holds {@link #syncing}. */
    private void syncFile() {
        try {
            engine.file().sync();
            if (mark != null) {
                mark.advance(engine.version(), 0);
            }
        } catch (MVStoreException | IOException e) {
            throw failed("syncing", e);
        }
    }

    private ClusterException failed(String what, Exception failure) {
        ClusterException told = MvFailures.of(what, path, failure);
        writeFailure = told.getMessage();
        return told;
    }

    /**
     * Runs a step that rewrites pages, unless one is known to be corrupt. The engine closes itself when the step meets such
     * a page; the caller has committed everything before, so the file is opened again.
     */
    private boolean rewriting(BooleanSupplier step) {
        try {
            return damage() == null && step.getAsBoolean();
        } catch (MVStoreException e) {
            if (!MvFailures.isCorruption(e)) {
                throw e;
            }
            LOG.error("a compaction met corrupt data, reopening the datastore in {}: {}", path, e.getMessage());
            corruptPageSeen = true;
            cursors.clear();
            engine.store().closeImmediately();
            try {
                engine = new MvEngine(path, false);
            } catch (IOException unopened) {
                throw failed("reopening", unopened);
            }
            return false;
        }
    }

    FreeSpace freeSpace() {
        return freeSpace;
    }

    @Override
    public long availableBytes() {
        return freeSpace.available();
    }

    @Override
    public long approximateBytes(Space space) {
        Long bytes = reading(null, () -> {
            long all = Stream.of(Space.values())
                    .mapToLong(each -> engine.map(each).rows().sizeAsLong())
                    .sum();
            long rows = engine.map(space).rows().sizeAsLong();
            return rows == 0 ? 0 : Math.max(1, (long) (engine.file().size() * ((double) rows / all)));
        });
        return bytes == null ? 0 : bytes;
    }

    /**
     * Compacts the one file of all spaces, in short steps between which others have their turn. Each writes a little of
     * what is left in the emptiest parts again, so that those can be used for the next; the engine's own way needs room
     * for everything at once, and breaks on a disk that is almost full.
     */
    @Override
    public void compact(Space space) {
        sync();
        long smallest = Long.MAX_VALUE;
        int fullest = 0;
        int idle = 0;
        for (int step = 0; step < MOST_COMPACTION_STEPS && idle < MOST_IDLE_STEPS && !closing; step++) {
            boolean some = compactStep(() -> rewriting(() -> MvCompaction.rewriteEmptiest(engine, freeSpace)));
            if (!some && !compactStep(() -> MvCompaction.closeGaps(engine, freeSpace))) {
                return;
            }
            SteadyFile file = engine.file();
            boolean better = file.size() < smallest || file.getChunksFillRate() > fullest;
            idle = better ? 0 : idle + 1;
            smallest = Math.min(smallest, file.size());
            fullest = Math.max(fullest, file.getChunksFillRate());
        }
    }

    private boolean compactStep(BooleanSupplier step) {
        synchronized (syncing) {
            use.writeLock().lock();
            try {
                checkWritable();
                if (engine.store().hasUnsavedChanges()) {
                    // The step may reuse the space that this commit frees.
                    engine.store().commit();
                    syncFile();
                }
                engine.store().setRetentionTime(0);
                boolean some = step.getAsBoolean();
                engine.store().commit();
                unsavedBytes = 0;
                // the next step may use the place of what this one wrote anew
                syncFile();
                return some;
            } catch (MVStoreException e) {
                throw failed("compacting", e);
            } finally {
                engine.store().setRetentionTime(MvEngine.RETENTION_MILLIS);
                use.writeLock().unlock();
            }
        }
    }

    private void checkWritable() {
        checkOpen();
        String failure = writeFailure;
        if (failure != null) {
            throw new ClusterException(ErrorCode.STORAGE, failure);
        }
    }

    private void checkOpen() {
        if (closed) {
            throw new ClusterException(ErrorCode.UNAVAILABLE, "the datastore in " + path + " was closed");
        }
    }

    @Override
    public void close() {
        closing = true;
        synchronized (syncing) {
            use.writeLock().lock();
            try {
                if (closed) {
                    return;
                }
                closed = true;
                cursors.forEach(cursor -> engine.store().deregisterVersionUsage(cursor.usage()));
                cursors.clear();
                try (mark) {
                    engine.store().close();
                    if (mark != null && writeFailure == null) {
                        mark.advance(engine.version(), 0);
                    }
                }
            } catch (MVStoreException | IOException e) {
                LOG.warn("closing the datastore in {} failed, it recovers when it is opened: {}", path, e.toString());
                engine.store().closeImmediately();
            } finally {
                use.writeLock().unlock();
            }
        }
    }
}
