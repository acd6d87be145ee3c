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
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.DatastoreFactory.OpenDatastore;
import org.pinion.spi.datastore.ForwardingDatastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.StoreFolder;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.WriteBatch.Change;
import org.pinion.spi.flow.Cursor;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The store as others see it: RocksDB, and beside it files (packs) for the large blocks of large DAGs. The engine copies a value
 * four times and sums it up without the processor's instruction for that, all files on one thread; that was a third of the work
 * of a fetch, and its limit. A block is either a row of {@code BLOCKS} or has a place, see {@link PackRows}. Any thread.
 */
final class PackingStore extends ForwardingDatastore implements OpenDatastore {
    /** Of a store from its first pack on. */
    static final int FORMAT = 3;

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.datastore.rocksdb");
    /** On average in a batch. For smaller blocks the calls to the system cost more than the engine does. */
    private static final int MIN_PACKED_BYTES = 16 << 10;

    private final RocksStore rows;
    private final PackFiles files;
    private final PackWriter writer;
    private final PackCompactor compactor;
    /** Held while blocks change; who reads one, or writes other rows, does without. */
    private final Lock changing = new ReentrantLock();

    private final FolderClaim claim;
    private volatile @Nullable String syncFailure;
    private boolean closed;

    private PackingStore(RocksStore rows, FolderClaim claim, @Nullable PackCatalog catalog, Executor sealer)
            throws IOException {
        super(rows);
        this.rows = rows;
        this.claim = claim;
        files = new PackFiles(rows.folder().resolve("packs"));
        writer = new PackWriter(rows, files, sealer);
        compactor = new PackCompactor(rows, files, rows.freeSpace(), changing);
        if (catalog != null) {
            files.skipNumbersUpTo(catalog.lastNumber());
            try {
                rows.write(catalog.corrections(), Durability.SYNC);
            } catch (ClusterException e) {
                LOG.warn(
                        "the list of packs is not updated, the next start reads their index again: {}", e.getMessage());
            }
        }
        writer.recover();
    }

    /**
     * Opens the store in {@code folder}, which is made when missing.
     *
     * @param sealer waits for the disk while the writer goes on
     * @throws ClusterException {@code STORAGE} if it is in use or damaged, or a newer program wrote it
     */
    static PackingStore open(Path folder, Settings settings, Executor sealer) {
        return open(folder, settings, sealer, false);
    }

    /**
     * As {@link #open(Path, Settings, Executor)}.
     *
     * @param reportsProblems whether the caller reports {@link DamagedLogs}; only then a corrupt log is passed over
     */
    static PackingStore open(Path folder, Settings settings, Executor sealer, boolean reportsProblems) {
        FolderClaim claim = null;
        RocksStore rows = null;
        try {
            StoreFolder.create(folder);
            claim = new FolderClaim(folder);
            PackCatalog catalog = inspect(folder, settings, reportsProblems);
            rows = new RocksStore(folder, settings);
            return new PackingStore(rows, claim, catalog, sealer);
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

    private static @Nullable PackCatalog inspect(Path folder, Settings settings, boolean reportsProblems)
            throws IOException, RocksDBException {
        if (StoreFolder.isHalfReplaced(folder)) {
            throw StoreFolder.refusal(folder, "its salvage was interrupted");
        }
        StoreInspection inspection = new StoreInspection(folder, settings);
        List<StoreInspection.Fault> faults = inspection.faults();
        if (reportsProblems && faults.size() == 1 && faults.get(0).kind() == StoreInspection.Kind.LOG_CORRUPT) {
            Path copy = DamagedLogs.preserve(folder);
            LOG.error(
                    "the datastore in {} is damaged: {}; it is kept as it was in {}",
                    folder,
                    faults.get(0).text(),
                    copy);
        } else if (!faults.isEmpty()) {
            throw StoreFolder.refusal(
                    folder, faults.stream().map(StoreInspection.Fault::text).collect(Collectors.joining("; ")));
        }
        return inspection.catalog();
    }

    /** The failure that keeps the store from writing; null while it can. */
    @Nullable
    String writeFailure() {
        String packs = syncFailure;
        return packs != null ? packs : rows.writeFailure();
    }

    /** Finds out whether the store can write, which {@link #writeFailure} then tells. */
    void probe() {
        try {
            rows.probe();
            if (syncFailure != null) {
                syncPacks();
            }
        } catch (ClusterException e) {
            LOG.debug("the datastore cannot write: {}", e.getMessage());
        }
    }

    RocksStore engine() {
        return rows;
    }

    @Override
    public byte @Nullable [] get(Space space, byte[] key) {
        Place place = space == Space.BLOCKS ? placeOf(key) : null;
        while (place != null) {
            try {
                return files.read(place);
            } catch (IOException e) {
                // a compaction may have moved it
                Place now = placeOf(key);
                if (place.equals(now)) {
                    throw RocksFailures.reading(rows.folder(), key, e);
                }
                place = now;
            }
        }
        return rows.get(space, key);
    }

    private @Nullable Place placeOf(byte[] key) {
        try {
            byte[] place = rows.get(Space.META, PackRows.place(key));
            return place == null ? null : Place.decode(place);
        } catch (CorruptDataException e) {
            throw new CorruptDataException(String.valueOf(e.getMessage()), key, e);
        }
    }

    /** A corrupt row counts as present, so that a write replaces it. */
    private boolean mayHave(Space space, byte[] key) {
        try {
            return rows.contains(space, key);
        } catch (CorruptDataException e) {
            return true;
        }
    }

    private boolean mayHavePlace(byte[] key) {
        return mayHave(Space.META, PackRows.place(key));
    }

    @Override
    public boolean contains(Space space, byte[] key) {
        return (space == Space.BLOCKS && placeOf(key) != null) || rows.contains(space, key);
    }

    @Override
    public Cursor<Row> scan(Space space, byte[] from, byte @Nullable [] to) {
        if (space != Space.BLOCKS) {
            return rows.scan(space, from, to);
        }
        enter();
        try {
            return new BlocksCursor(rows, files, from, to);
        } finally {
            changing.unlock();
        }
    }

    @Override
    public void write(WriteBatch batch, Durability durability) {
        if (!changesBlocks(batch)) {
            rows.write(batch, durability);
            return;
        }
        enter();
        try {
            if (durability == Durability.UNLOGGED && isForPacks(batch)) {
                rows.requireRoom(batch);
                writer.append(batch);
            } else {
                writeRows(batch, durability);
            }
        } catch (IOException e) {
            throw RocksFailures.of("writing to", rows.folder(), e);
        } finally {
            changing.unlock();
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

    /** Only new blocks: a pack that is dropped after a crash must not take an earlier value with it. */
    private boolean isForPacks(WriteBatch batch) {
        return batch.bytes() / batch.changes().size() >= MIN_PACKED_BYTES
                && batch.changes().stream()
                        .allMatch(change -> change.space() == Space.BLOCKS
                                && change.value() != null
                                && !mayHavePlace(change.key())
                                && !mayHave(Space.BLOCKS, change.key()));
    }

    /** Blocks that the batch removes or writes anew lose their places with it. */
    private void writeRows(WriteBatch batch, Durability durability) {
        WriteBatch all = new WriteBatch(batch.purpose());
        boolean removes = false;
        for (Change change : batch.changes()) {
            byte[] key = change.key();
            byte[] value = change.value();
            byte[] end = change.rangeEnd();
            if (value != null) {
                all.put(change.space(), key, value);
            } else if (end != null) {
                all.deleteRange(change.space(), key, end);
            } else {
                all.delete(change.space(), key);
            }
            if (change.space() == Space.BLOCKS && end != null) {
                all.deleteRange(Space.META, PackRows.place(key), PackRows.place(end));
            } else if (change.space() == Space.BLOCKS && mayHavePlace(key)) {
                all.delete(Space.META, PackRows.place(key));
                removes = true;
            }
            removes |= value == null;
        }
        // only the log keeps the order of changes in two spaces
        rows.write(all, removes && durability == Durability.UNLOGGED ? Durability.LATER : durability);
    }

    @Override
    public void sync() {
        syncPacks();
        rows.sync();
    }

    @Override
    public void sync(Duration patience) {
        syncPacks();
        rows.sync(patience);
    }

    private void syncPacks() {
        if (writer.isSynced() && syncFailure == null) {
            return;
        }
        enter();
        try {
            writer.sync();
            syncFailure = null;
        } catch (IOException e) {
            ClusterException told = RocksFailures.of("syncing", rows.folder(), e);
            syncFailure = told.getMessage();
            throw told;
        } finally {
            changing.unlock();
        }
    }

    @Override
    public long approximateBytes(Space space) {
        return rows.approximateBytes(space) + (space == Space.BLOCKS ? files.bytes() : 0);
    }

    @Override
    public void compact(Space space) {
        try {
            if (space == Space.BLOCKS) {
                compactor.compact(writer);
            }
        } catch (IOException e) {
            throw RocksFailures.of("compacting", rows.folder(), e);
        } finally {
            rows.compact(space);
        }
    }

    /** Takes {@link #changing}; fails once the store is closed, when its files may be another's. */
    private void enter() {
        changing.lock();
        if (closed) {
            changing.unlock();
            throw rows.gone();
        }
    }

    @Override
    public void close() {
        compactor.cancel();
        changing.lock();
        if (closed) {
            changing.unlock();
            return;
        }
        try {
            closed = true;
            writer.sync();
        } catch (IOException | ClusterException e) {
            LOG.warn(
                    "syncing the packs in {} failed, blocks that no pin has yet are dropped: {}",
                    rows.folder(),
                    e.toString());
        } finally {
            changing.unlock();
            rows.close();
            claim.close();
        }
    }
}
