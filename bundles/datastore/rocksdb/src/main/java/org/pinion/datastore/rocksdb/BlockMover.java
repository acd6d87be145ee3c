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
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.StampedLock;
import org.jspecify.annotations.Nullable;
import org.pinion.datastore.rocksdb.PackRows.Placed;
import org.pinion.datastore.rocksdb.SegmentWriter.Content;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;

/**
 * Moves blocks into segments for drains and compactions: it copies them, fsyncs the copies, and switches the rows
 * of those that nobody has changed meanwhile. The caller deletes the originals after {@link #mayDelete}. A crash at any point
 * leaves only garbage. One thread at a time.
 */
final class BlockMover {
    /** The most blocks that a caller should pass at once, because writers wait while the rows are switched. */
    static final int MAX_BLOCKS = 4096;

    static final long MAX_STEP_BYTES = 16L << 20;
    private static final long MIN_STEP_BYTES = 256L << 10;

    private final BlockFiles files;
    private final RocksStore rows;
    private final SegmentWriter writer;
    private final StampedLock leavingRows;

    /** {@code leavingRows} is write-locked while blocks leave RocksDB, so that a reader does not miss them. */
    BlockMover(BlockFiles files, StampedLock leavingRows) {
        this.files = files;
        this.leavingRows = leavingRows;
        rows = files.catalog().rows();
        // A step is short and ends with an fsync, so it needs none in the background.
        writer = SegmentWriter.sequential(files);
    }

    SegmentWriter writer() {
        return writer;
    }

    /** How much to move from a disk before its space is freed. */
    static long stepBytes(BlockDisk source) {
        return source.isActive()
                ? Math.max(MIN_STEP_BYTES, Math.min(MAX_STEP_BYTES, source.roomForCopies() / 2))
                : MAX_STEP_BYTES;
    }

    /**
     * Moves blocks out of their files. One that cannot be read keeps its place.
     *
     * @param reserve see {@link SegmentWriter#append}
     */
    void move(List<Placed> blocks, @Nullable BlockDisk reserve) throws IOException {
        List<Placed> originals = new ArrayList<>();
        List<Place> copies = new ArrayList<>();
        try {
            for (Placed block : blocks) {
                if (!isCurrent(block)) {
                    continue;
                }
                Content content = read(block.key(), block.place());
                if (content != null) {
                    copies.addAll(writer.append(List.of(content), reserve));
                    originals.add(block);
                }
            }
        } finally {
            // Copies that were made before the disks filled up would otherwise be garbage.
            switchPlaces(originals, copies);
        }
    }

    /** A corrupt block is copied with its old checksum, so that it stays corrupt but does not hold up its file. */
    private @Nullable Content read(byte[] key, Place place) throws IOException {
        try {
            byte[] bytes = files.readUnchecked(place);
            return files.isLost(place) && Place.checksumOf(bytes) != place.checksum()
                    ? null
                    : new Content(key, bytes, place.checksum());
        } catch (BlockFiles.DamagedFileException e) {
            files.investigate(place);
            return null;
        }
    }

    private boolean isCurrent(Placed block) {
        return block.place().equals(PackRows.placeOf(rows, block.key()));
    }

    private void switchPlaces(List<Placed> originals, List<Place> copies) throws IOException {
        syncCopies();
        try (IndexEdit edit = new IndexEdit(files.catalog(), Purpose.MAKING_ROOM)) {
            for (int i = 0; i < copies.size(); i++) {
                Placed original = originals.get(i);
                if (isCurrent(original)) {
                    edit.unplace(original.key(), original.place());
                    edit.place(original.key(), copies.get(i));
                }
            }
            edit.commit(Durability.LATER);
        }
    }

    /** Moves blocks out of RocksDB. */
    void moveRows(List<Row> blocks) throws IOException {
        List<Place> copies = new ArrayList<>();
        try {
            for (Row block : blocks) {
                copies.addAll(writer.append(List.of(Content.of(block.key(), block.value())), null));
            }
        } finally {
            switchRows(blocks, copies);
        }
    }

    private void switchRows(List<Row> originals, List<Place> copies) throws IOException {
        syncCopies();
        try (IndexEdit edit = new IndexEdit(files.catalog(), Purpose.MAKING_ROOM)) {
            for (int i = 0; i < copies.size(); i++) {
                byte[] key = originals.get(i).key();
                if (Arrays.equals(originals.get(i).value(), rows.get(Space.BLOCKS, key))) {
                    edit.batch().delete(Space.BLOCKS, key);
                    // A salvaged store can have both a row and a place for a block.
                    edit.unplace(key);
                    edit.place(key, copies.get(i));
                }
            }
            long stamp = leavingRows.writeLock();
            try {
                edit.commit(Durability.LATER);
            } finally {
                leavingRows.unlockWrite(stamp);
            }
        }
        if (!copies.isEmpty()) {
            // After a power loss the copies would otherwise be held as recovered blocks.
            rows.sync();
        }
    }

    private void syncCopies() throws IOException {
        writer.flush();
        writer.requireNoLoss();
    }

    /** Makes all changes of places durable, and returns whether bytes that no row names any more may now be deleted. */
    boolean mayDelete() {
        rows.sync();
        return !files.isScanned();
    }
}
