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
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.StampedLock;
import org.jspecify.annotations.Nullable;
import org.pinion.datastore.rocksdb.PackRows.Placed;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;

/**
 * Indexes the blocks in the part of a segment that the index has not accounted for, protects them, and sets the other bytes aside. Each
 * step records its position atomically with its blocks. Steps run under the mover's lock.
 */
final class SegmentRecovery {
    private static final long STEP_BYTES = 64L << 20;
    /** A read error costs this much. */
    private static final int RETRY_BYTES = 64 << 10;

    private final BlockFiles files;
    private final StampedLock leavingRows;
    private final BlockDisk disk;
    private final long number;
    private final long end;
    private final SegmentReader reader;

    SegmentRecovery(BlockFiles files, StampedLock leavingRows, BlockDisk disk, SegmentFile file) throws IOException {
        this.files = files;
        this.leavingRows = leavingRows;
        this.disk = disk;
        number = file.entry().number();
        end = file.committed();
        reader = new SegmentReader(number, file.unindexedFrom(), end, this::read);
        if (disk.isWritable()) {
            // The file may have just been copied here, or its writer killed.
            disk.io().sync(disk.files().segment(number));
            disk.io().sync(disk.files().subfolderOf(number));
        }
    }

    /** Bad sectors read as zeros, in which the reader finds no block. */
    private byte[] read(long offset, int length) throws IOException {
        byte[] whole = tryRead(offset, length);
        if (whole != null) {
            return whole;
        }

        ByteBuffer parts = ByteBuffer.allocate(length);
        for (int at = 0; at < length; at += RETRY_BYTES) {
            byte[] part = tryRead(offset + at, Math.min(RETRY_BYTES, length - at));
            if (part != null) {
                parts.put(at, part);
            }
        }
        return parts.array();
    }

    /** Returns null if only these bytes are unreadable. */
    private byte @Nullable [] tryRead(long offset, int length) throws IOException {
        try {
            return disk.io().read(disk.files().segment(number), offset, length);
        } catch (OverloadException e) {
            throw e;
        } catch (IOException e) {
            if (disk.io().size(number) < end) {
                throw e;
            }
            return null;
        }
    }

    boolean isDone() {
        return reader.position() >= end;
    }

    /** Returns the number of bytes that it has read. No step may follow one that has failed. */
    long step() throws IOException {
        long from = reader.position();
        List<Placed> blocks = new ArrayList<>();
        while (blocks.size() < BlockMover.MAX_BLOCKS) {
            Placed block = reader.next(from + STEP_BYTES);
            if (block == null) {
                break;
            }
            blocks.add(block);
        }

        index(blocks);
        return reader.position() - from;
    }

    private void index(List<Placed> blocks) {
        try (IndexEdit edit = new IndexEdit(files.catalog(), Purpose.RECORDS)) {
            long unidentified = reader.takeUnidentified();
            for (Placed block : blocks) {
                unidentified += place(edit, block) ? 0 : block.place().occupiedBytes();
            }
            long setAside = unidentified;
            edit.update(number, entry -> advance(entry, setAside));

            long stamp = leavingRows.writeLock();
            try {
                files.recovered().protect(edit, blocks.stream().map(Placed::key).toList());
            } finally {
                leavingRows.unlockWrite(stamp);
            }
        }
    }

    /** Without a header no byte describes itself, but those of known blocks need not be set aside. */
    private Segment advance(Segment entry, long setAside) {
        Segment grown = entry.withLength(Math.max(entry.length(), end));
        return grown.withDurable(Math.max(entry.durable(), reader.position()))
                .withIndexed(reader.position())
                .withSetAside(Math.min(grown.garbage(), entry.setAside() + setAside))
                .withState(entry.state() == Segment.State.DRAINED ? Segment.State.SEALED : entry.state());
    }

    /** This copy replaces one that the index has, which may be gone. Returns false if that one has other bytes. */
    private boolean place(IndexEdit edit, Placed block) {
        Datastore rows = files.catalog().rows();
        boolean mayHaveRow = true;
        try {
            Place known = PackRows.placeOf(rows, block.key());
            byte[] row = rows.get(Space.BLOCKS, block.key());
            int checksum = block.place().checksum();
            if ((known != null && known.checksum() != checksum) || (row != null && Place.checksumOf(row) != checksum)) {
                return false;
            }
            mayHaveRow = row != null;
        } catch (CorruptDataException e) {
            // The write replaces the corrupt row.
        }

        if (mayHaveRow) {
            edit.batch().delete(Space.BLOCKS, block.key());
        }
        edit.unplace(block.key());
        edit.place(block.key(), block.place());
        return true;
    }
}
