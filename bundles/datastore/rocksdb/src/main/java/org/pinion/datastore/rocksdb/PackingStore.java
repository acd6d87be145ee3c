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
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.StampedLock;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.common.migration.PackMigration;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.DatastoreFactory.OpenDatastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.WriteBatch.Change;
import org.pinion.spi.datastore.internal.DiskSetting;
import org.pinion.spi.datastore.internal.ForwardingDatastore;
import org.pinion.spi.datastore.internal.PurgeableStore;
import org.pinion.spi.datastore.internal.RecoveredBlocks;
import org.pinion.spi.datastore.internal.StoreFolder;
import org.pinion.spi.flow.Cursor;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The store as others see it: RocksDB, and beside it segments with the bulk of the blocks, on one or several disks. RocksDB
 * copies a value four times and computes its checksum in software on one thread, which would limit every large fetch. A block is
 * either a row of {@code BLOCKS} or has a {@link Place}. Thread-safe.
 */
final class PackingStore extends ForwardingDatastore implements OpenDatastore, PurgeableStore, RecoveredBlocks.Source {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.datastore.rocksdb");
    /** Without data disks, the size of RocksDB's blob files is looked at after this many new bytes. */
    private static final long LOOK_AT_BLOBS_BYTES = 256L << 20;

    private final RocksStore rows;
    private final FolderClaim claim;
    private final SegmentCatalog catalog;
    private final DiskSet disks;
    private final BlockFiles files;
    private final SegmentWriter writer;
    private final BlockWrites writes;
    /** Write-locked while blocks change from rows to places, which a reader could miss between its two lookups. */
    private final StampedLock leavingRows = new StampedLock();

    private volatile @Nullable StoreMaintenance maintenance;
    private volatile @Nullable Scheduler scheduler;
    private boolean closed;

    /** Runs the {@link StoreMaintenance}. Its methods never block. */
    interface Scheduler {
        /** Asks for a tick within some seconds. */
        void soon();

        /** Asks for steps at once. */
        void now();
    }

    private PackingStore(RocksStore rows, FolderClaim claim, Settings settings, StoreIo io) throws IOException {
        super(rows);
        this.rows = rows;
        this.claim = claim;
        catalog = new SegmentCatalog(rows);
        disks = new DiskSet(catalog, settings.disks(), io.dataDisks());
        files = new BlockFiles(catalog, disks, new RecoveredRows(catalog, this::setAsideBytes, this::discardSetAside));
        writer = SegmentWriter.striping(files, io.flusher());
        writes = new BlockWrites(files, writer, leavingRows);
        CrashRecovery.run(files);
    }

    /**
     * Opens the store in {@code folder}, which is made when missing.
     *
     * @param flusher fsyncs a segment while the writer goes on
     * @throws ClusterException {@code STORAGE} if it is in use or damaged, or a newer program wrote it
     */
    static PackingStore open(Path folder, Settings settings, Executor flusher) {
        return open(folder, settings, StoreIo.direct(flusher), false);
    }

    /**
     * As {@link #open(Path, Settings, Executor)}.
     *
     * @param reportsProblems whether the caller reports {@link DamagedLogs}; only then a corrupt log is passed over
     */
    static PackingStore open(Path folder, Settings settings, StoreIo io, boolean reportsProblems) {
        FolderClaim claim = null;
        RocksStore rows = null;
        try {
            StoreFolder.create(folder);
            claim = new FolderClaim(folder);
            boolean lostWrites = inspect(folder, settings, reportsProblems);
            rows = new RocksStore(folder, settings);
            if (PackMigration.isDue(rows, folder)) {
                PackMigration.run(rows, folder, false, LOG::info);
            }
            PackingStore store = new PackingStore(rows, claim, settings, io);
            if (lostWrites) {
                store.disks.adopt(DiskIdentity.disksOf(folder, settings));
            }
            return store;
        } catch (IOException | RocksDBException | RuntimeException e) {
            if (rows != null) {
                rows.close();
            }
            if (claim != null) {
                claim.close();
            }
            throw e instanceof RuntimeException told ? told : RocksFailures.opening(folder, e);
        }
    }

    /** Returns whether the store opens without its last writes. */
    private static boolean inspect(Path folder, Settings settings, boolean reportsProblems)
            throws IOException, RocksDBException {
        if (StoreFolder.isHalfReplaced(folder)) {
            throw StoreFolder.refusal(folder, "its salvage was interrupted");
        }
        StoreInspection inspection = new StoreInspection(folder, settings);
        List<StoreInspection.Fault> faults = inspection.faults();
        if (reportsProblems && faults.size() == 1 && faults.get(0).kind() == StoreInspection.Kind.LOG_CORRUPT) {
            Path copy = DamagedLogs.preserve(folder, settings);
            LOG.error(
                    "the datastore in {} is damaged: {}; it is kept as it was in {}",
                    folder,
                    faults.get(0).text(),
                    copy);
        } else if (!faults.isEmpty()) {
            throw StoreFolder.refusal(
                    folder, faults.stream().map(StoreInspection.Fault::text).collect(Collectors.joining("; ")));
        }
        return !faults.isEmpty();
    }

    /** The failure that keeps the store from writing; null while it can. */
    @Nullable
    String writeFailure() {
        return rows.writeFailure();
    }

    /** Finds out whether the store can write, which {@link #writeFailure} then tells. */
    void probe() {
        try {
            rows.probe();
        } catch (ClusterException e) {
            LOG.debug("the datastore cannot write: {}", e.getMessage());
        }
    }

    @Override
    public RecoveredBlocks recovered() {
        return files.recovered();
    }

    private long setAsideBytes() {
        return files.usage().setAsideBytes();
    }

    private long discardSetAside() {
        try {
            return maintenance().discardSetAside();
        } finally {
            schedule(true);
        }
    }

    RocksStore engine() {
        return rows;
    }

    BlockFiles disks() {
        return files;
    }

    /**
     * Changes the disks while the store is in use.
     *
     * @throws ClusterException {@code BAD_REQUEST} if a new folder cannot be used; nothing has changed then
     */
    void configure(List<DiskSetting> settings) {
        disks.configure(settings);
        schedule(true);
    }

    /** Why a drain, conversion or compaction does not get on; null if nothing has failed. */
    @Nullable
    String moveFailure() {
        StoreMaintenance started = maintenance;
        return started == null ? null : started.failure();
    }

    /** Starts the background work, which the offline commands do without. */
    void maintainWith(Scheduler background) {
        scheduler = background;
        if (disks.needsProbes()
                || !catalog.disks().isEmpty()
                || Files.exists(disks.home().files().folder())
                || rows.blobBytes() >= RowMigration.MAX_BLOB_BYTES) {
            background.now();
        }
    }

    synchronized StoreMaintenance maintenance() {
        StoreMaintenance started = maintenance;
        if (started == null) {
            if (closed) {
                throw rows.gone();
            }
            started = new StoreMaintenance(files, writer, leavingRows);
            maintenance = started;
        }
        return started;
    }

    private void schedule(boolean atOnce) {
        Scheduler background = scheduler;
        if (background != null && atOnce) {
            background.now();
        } else if (background != null) {
            background.soon();
        }
    }

    @Override
    public byte @Nullable [] get(Space space, byte[] key) {
        if (space != Space.BLOCKS) {
            return rows.get(space, key);
        }
        while (true) {
            long stamp = leavingRows.tryOptimisticRead();
            byte[] block = readBlock(key);
            if (block != null || noRowLeftSince(stamp)) {
                return block;
            }
        }
    }

    /** Waits for a change that is under way, so that a repeated lookup does not spin. */
    private boolean noRowLeftSince(long stamp) {
        if (leavingRows.validate(stamp)) {
            return true;
        }
        leavingRows.unlockRead(leavingRows.readLock());
        return false;
    }

    private byte @Nullable [] readBlock(byte[] key) {
        Place place = PackRows.placeOf(rows, key);
        while (place != null) {
            try {
                return files.read(place);
            } catch (IOException e) {
                // The mover may have moved it.
                Place now = PackRows.placeOf(rows, key);
                if (place.equals(now)) {
                    investigate(place);
                    throw RocksFailures.reading(rows.folder(), key, e);
                }
                place = now;
            }
        }
        return rows.get(Space.BLOCKS, key);
    }

    private void investigate(Place place) {
        long before = files.faultRevision();
        files.investigate(place);
        if (files.faultRevision() != before) {
            maintenance().checkAgain();
            schedule(true);
        }
    }

    @Override
    public boolean contains(Space space, byte[] key) {
        if (space != Space.BLOCKS) {
            return rows.contains(space, key);
        }
        while (true) {
            long stamp = leavingRows.tryOptimisticRead();
            boolean found = PackRows.placeOf(rows, key) != null || rows.contains(space, key);
            if (found || noRowLeftSince(stamp)) {
                return found;
            }
        }
    }

    @Override
    public Cursor<Row> scan(Space space, byte[] from, byte @Nullable [] to) {
        if (space != Space.BLOCKS) {
            return rows.scan(space, from, to);
        }
        catalog.lock();
        try {
            return new BlocksCursor(rows, files, from, to);
        } finally {
            catalog.unlock();
        }
    }

    @Override
    public void write(WriteBatch batch, Durability durability) {
        if (!changesBlocks(batch)) {
            rows.write(batch, durability);
            return;
        }
        try {
            if (writes.write(batch, durability)) {
                maintenance().garbageGrew();
                schedule(false);
            }
        } catch (IOException e) {
            throw RocksFailures.of("writing to", rows.folder(), e);
        }
        if (files.usage().backlog() >= (disks.usesDataDisks() ? RowMigration.URGENT_BYTES : LOOK_AT_BLOBS_BYTES)) {
            schedule(true);
        } else if (!catalog.disks().isEmpty()) {
            // Files are watched from the first segment on.
            schedule(false);
        }
    }

    private static boolean changesBlocks(WriteBatch batch) {
        for (Change change : batch.changes()) {
            if (change.space() == Space.BLOCKS) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void sync() {
        syncSegments();
        rows.sync();
    }

    @Override
    public void sync(Duration patience) {
        syncSegments();
        rows.sync(patience);
    }

    @Override
    public void syncLogged(Duration patience) {
        if (patience.isZero()) {
            rows.sync();
        } else {
            rows.sync(patience);
        }
    }

    private void syncSegments() {
        if (writer.isSynced()) {
            return;
        }

        synchronized (writer) {
            try {
                writer.flush();
            } catch (IOException e) {
                throw RocksFailures.of("syncing", rows.folder(), e);
            }
            if (!writer.isSynced()) {
                maintenance().checkAgain();
                schedule(true);
            }
            writer.requireNoLoss();
        }
    }

    @Override
    public long approximateBytes(Space space) {
        return rows.approximateBytes(space) + (space == Space.BLOCKS ? catalog.bytes() : 0);
    }

    @Override
    public long availableBytes() {
        // Content needs rows in the index, too.
        return rows.availableBytes() == 0 ? 0 : files.usage().available();
    }

    @Override
    public void purgeBlocks() {
        String obstacle;
        try {
            obstacle = maintenance().purge();
            schedule(false);
        } catch (IOException e) {
            throw RocksFailures.of("compacting", rows.folder(), e);
        } finally {
            rows.purgeBlocks();
        }
        if (obstacle != null) {
            throw new ClusterException(ErrorCode.STORAGE, obstacle);
        }
    }

    @Override
    public void compact(Space space) {
        try {
            if (space == Space.BLOCKS) {
                maintenance().compact();
                schedule(false);
            }
        } catch (IOException e) {
            throw RocksFailures.of("compacting", rows.folder(), e);
        } finally {
            rows.compact(space);
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
        }
        StoreMaintenance started = maintenance;
        if (started != null) {
            started.close();
        }
        synchronized (writer) {
            sealAndRelease();
        }
    }

    private void sealAndRelease() {
        try {
            writer.seal();
        } catch (IOException | ClusterException e) {
            LOG.warn(
                    "syncing the last segment of {} failed, blocks that no pin has yet are dropped: {}",
                    rows.folder(),
                    e.toString());
        } finally {
            catalog.close();
            disks.close();
            rows.close();
            claim.close();
        }
    }
}
