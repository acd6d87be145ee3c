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
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.StampedLock;
import org.pinion.datastore.rocksdb.SegmentWriter.Content;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.WriteBatch.Change;

/** Decides whether the blocks of a batch go to a segment or to RocksDB, and writes the batch. Thread-safe. */
final class BlockWrites {
    /** On average in a batch. For smaller blocks the system calls cost more than RocksDB does. */
    private static final int MIN_APPENDED_BYTES = 16 << 10;
    /** Once this many bytes wait in RocksDB for a data disk, writers keep pace with the mover. */
    static final long THROTTLED_BACKLOG_BYTES = 256L << 20;

    /** Bounds what a lost index costs if the mover is so slow that writers stop waiting for it. */
    static final long MAX_BACKLOG_BYTES = 2 * THROTTLED_BACKLOG_BYTES;

    private static final Duration MAX_THROTTLE = Duration.ofSeconds(1);

    private final BlockFiles files;
    private final RocksStore rows;
    private final DiskSet disks;
    private final DiskUsage usage;
    private final SegmentWriter writer;
    private final StampedLock leavingRows;

    BlockWrites(BlockFiles files, SegmentWriter writer, StampedLock leavingRows) {
        this.files = files;
        this.writer = writer;
        this.leavingRows = leavingRows;
        rows = files.catalog().rows();
        disks = files.diskSet();
        usage = files.usage();
    }

    /** Returns whether the batch has turned bytes of a segment or pack into garbage. */
    boolean write(WriteBatch batch, Durability durability) throws IOException {
        List<Change> puts = new ArrayList<>();
        long bytes = 0;
        for (Change change : batch.changes()) {
            byte[] value = change.value();
            if (change.space() == Space.BLOCKS && value != null) {
                puts.add(change);
                bytes += change.key().length + value.length;
            }
        }
        if (bytes > 0 && !disks.isDefault() && batch.purpose() == Purpose.CONTENT && usage.available() < bytes) {
            throw usage.full(bytes);
        }
        if (durability == Durability.UNLOGGED
                && puts.size() == batch.changes().size()
                && (disks.usesDataDisks() || bytes / puts.size() >= MIN_APPENDED_BYTES)
                && puts.stream().allMatch(this::isNew)
                && appendUnsynced(batch)) {
            return false;
        }
        if (bytes > 0 && disks.usesDataDisks()) {
            // The alternative to waiting for a data disk here would be to fill the disk of the index.
            if (usage.backlog() + bytes > Math.min(MAX_BACKLOG_BYTES, rows.availableBytes() / 4)) {
                synchronized (writer) {
                    return appendSynced(batch, puts, durability);
                }
            }
            if (usage.backlog() + bytes > THROTTLED_BACKLOG_BYTES) {
                usage.awaitMover(MAX_THROTTLE);
            }
        }
        boolean madeGarbage = commit(batch, Collections.emptyIterator(), durability);
        usage.addRowBytes(bytes);
        return madeGarbage;
    }

    /** An unsynced block that is dropped after a crash must not take an earlier value with it, not even a corrupt one. */
    private boolean isNew(Change put) {
        try {
            return !PackRows.PLACES.contains(rows, put.key()) && !rows.contains(Space.BLOCKS, put.key());
        } catch (CorruptDataException e) {
            return false;
        }
    }

    /** Returns false if somebody else has written one of the blocks meanwhile. */
    private boolean appendUnsynced(WriteBatch blocks) throws IOException {
        if (!disks.usesDataDisks()) {
            // This frees the space of write-ahead logs before it refuses.
            rows.requireRoom(blocks);
        }
        synchronized (writer) {
            Iterator<Place> places = append(blocks.changes()).iterator();
            try (IndexEdit edit = new IndexEdit(files.catalog(), Purpose.RECORDS)) {
                if (!blocks.changes().stream().allMatch(this::isNew)) {
                    return false;
                }
                blocks.changes().forEach(put -> edit.place(put.key(), places.next()));
                edit.commit(Durability.LATER);
                return true;
            }
        }
    }

    /** Any later synced write makes a logged batch durable, so its blocks are fsynced before their rows are written. */
    private boolean appendSynced(WriteBatch batch, List<Change> puts, Durability durability) throws IOException {
        List<Place> places = append(puts);
        writer.flush();
        if (!places.stream().allMatch(files::isDurable)) {
            throw new IOException("a disk failed before the blocks were durable");
        }
        files.catalog().lock();
        long stamp = leavingRows.writeLock();
        try {
            return commit(batch, places.iterator(), durability);
        } finally {
            leavingRows.unlockWrite(stamp);
            files.catalog().unlock();
        }
    }

    private List<Place> append(List<Change> puts) throws IOException {
        return writer.append(
                puts.stream()
                        .map(put -> Content.of(put.key(), Objects.requireNonNull(put.value())))
                        .toList(),
                null);
    }

    /** The batch's blocks get {@code places}, or become rows if there are none. Changed blocks lose their old places. */
    private boolean commit(WriteBatch batch, Iterator<Place> places, Durability durability) {
        boolean madeGarbage = false;
        boolean needsLog = places.hasNext();
        boolean onlyRemoves = true;
        try (IndexEdit edit = new IndexEdit(files.catalog(), batch.purpose())) {
            for (Change change : batch.changes()) {
                byte[] key = change.key();
                byte[] value = change.value();
                byte[] end = change.rangeEnd();
                boolean isBlock = change.space() == Space.BLOCKS;
                if (isBlock && value == null && end == null && files.recovered().contains(key)) {
                    continue;
                }

                madeGarbage |= isBlock && (end == null ? edit.unplace(key) : edit.unplaceRange(key, end));
                needsLog |= value == null;
                onlyRemoves &= value == null;
                if (end != null) {
                    edit.batch().deleteRange(change.space(), key, end);
                } else if (value == null) {
                    edit.batch().delete(change.space(), key);
                } else if (isBlock && places.hasNext()) {
                    edit.batch().delete(Space.BLOCKS, key);
                    edit.place(key, places.next());
                } else {
                    edit.batch().put(change.space(), key, value);
                }
            }
            if (onlyRemoves) {
                // The changed entries of the catalogue must not make a full disk refuse a removal.
                edit.batch().purpose(Purpose.MAKING_ROOM);
            }
            // Only the log keeps the order of changes in two spaces.
            edit.commit((needsLog || madeGarbage) && durability == Durability.UNLOGGED ? Durability.LATER : durability);
        }
        return madeGarbage;
    }
}
