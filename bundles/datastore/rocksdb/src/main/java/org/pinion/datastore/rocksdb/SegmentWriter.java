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
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.StoreFolder;

/**
 * Appends blocks to one segment at a time, across syncs, and goes on to another disk when one is full or fails. A segment of an
 * earlier opening is never appended to, because a preserved copy of the store may share its file. One thread at a time, except
 * for {@link #isSynced}.
 */
final class SegmentWriter {
    private static final long LOOK_EVERY_BYTES = 1L << 20;

    private final BlockFiles files;
    private final SegmentCatalog catalog;
    private final DiskSet disks;
    private final DiskUsage usage;
    private final Executor flusher;
    private @Nullable OpenSegment open;
    /** The bytes that are known to fit on the open segment's disk. */
    private long credit;

    private volatile boolean unsynced;
    private volatile @Nullable IOException loss;

    /** The bytes of a block with the checksum that they should have. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Content(byte[] bytes, int checksum) {
        static Content of(byte[] bytes) {
            return new Content(bytes, Place.checksumOf(bytes));
        }
    }

    SegmentWriter(BlockFiles files, Executor flusher) {
        this.files = files;
        this.flusher = flusher;
        catalog = files.catalog();
        disks = files.diskSet();
        usage = files.usage();
    }

    /**
     * Appends blocks to one segment, so that a crash keeps all or none of them.
     *
     * @param reserve the disk whose reserve may be used if no disk has room, because the caller frees as much there next
     * @throws ClusterException {@code STORAGE} if no disk has room
     */
    List<Place> append(List<Content> blocks, @Nullable BlockDisk reserve) throws IOException {
        long bytes = 0;
        for (Content block : blocks) {
            bytes += Math.max(1, block.bytes().length);
        }
        for (int attempts = disks.all().size(); ; attempts--) {
            OpenSegment segment = segmentWithRoom(bytes, reserve);
            try {
                if (segment.length() == 0) {
                    create(segment);
                }
                List<Place> places = new ArrayList<>();
                unsynced = true;
                for (Content block : blocks) {
                    places.add(segment.append(block.bytes(), block.checksum()));
                }
                credit -= bytes;
                return places;
            } catch (IOException e) {
                credit = 0;
                boolean hasFailed = segment.disk() != BlockDisk.HOME
                        && !RocksFailures.isDiskFull(e)
                        && !RocksFailures.isOutOfFiles(e);
                if (hasFailed) {
                    disks.writeFailed(segment.disk(), e);
                }
                if (!hasFailed || attempts == 0) {
                    throw e;
                }
            }
        }
    }

    private OpenSegment segmentWithRoom(long bytes, @Nullable BlockDisk reserve) throws IOException {
        OpenSegment segment = open;
        BlockDisk disk = segment == null ? null : disks.get(segment.disk());
        if (segment != null && disk != null && disk.isActive() && segment.length() > 0 && segment.takesMore()) {
            if (credit < bytes) {
                credit = Math.min(usage.room(disk) - unrecordedBytes(segment), bytes + LOOK_EVERY_BYTES);
            }
            if (credit >= bytes || (reserve != null && reserve.id() == disk.id() && disk.roomForCopies() >= bytes)) {
                return segment;
            }
            // A refused write must not end the segment, or a full store would get many small ones.
            diskFor(bytes, reserve);
        }
        seal();
        // The lock keeps a disk from being reported as drained between its choice and the new entry.
        catalog.lock();
        try {
            BlockDisk target = diskFor(bytes, reserve);
            long number = catalog.lastNumber() + 1;
            // The index may have lost its last writes.
            while (files.diskWith(number) != null) {
                number++;
            }
            catalog.add(new Segment(number, target.id(), 0, 0, 0, Segment.State.OPEN));
            OpenSegment next = new OpenSegment(number, target, flusher);
            open = next;
            credit = 0;
            return next;
        } finally {
            catalog.unlock();
        }
    }

    private long unrecordedBytes(OpenSegment segment) {
        Segment entry = catalog.get(segment.number());
        return entry == null ? 0 : segment.length() - entry.length();
    }

    private BlockDisk diskFor(long bytes, @Nullable BlockDisk reserve) {
        BlockDisk disk = usage.choose(bytes);
        if (disk != null) {
            return disk;
        }
        disk = reserve == null ? null : disks.get(reserve.id());
        if (disk == null || !disk.isActive() || disk.roomForCopies() < bytes) {
            throw usage.full(bytes);
        }
        return disk;
    }

    private void create(OpenSegment segment) throws IOException {
        disks.probe(segment.disk());
        BlockDisk disk = disks.get(segment.disk());
        if (disk == null || !disk.isWritable()) {
            throw new IOException("the disk for segment " + segment.number() + " has failed");
        }
        catalog.lock();
        try {
            if (disk.isHome()) {
                StoreFolder.create(disk.files().folder());
            }
            disk.files().createSegment(segment.number());
        } finally {
            catalog.unlock();
        }
    }

    boolean isSynced() {
        return !unsynced && loss == null;
    }

    /**
     * Fsyncs what was appended and records that, which becomes durable with the next sync of the rows. If a data disk fails
     * instead, its unsynced blocks become unavailable: see {@link #requireNoLoss} and {@link BlockFiles#isDurable}.
     */
    void flush() throws IOException {
        OpenSegment segment = open;
        if (segment == null || !unsynced) {
            return;
        }
        try {
            segment.sync();
        } catch (IOException e) {
            if (segment.disk() == BlockDisk.HOME) {
                throw e;
            }
            abandon(segment, e);
            return;
        }
        if (segment.isInPlace()) {
            catalog.update(
                    segment.number(),
                    entry -> entry.withLength(segment.length()).withDurable(segment.length()));
            unsynced = false;
        } else {
            abandon(segment, new IOException("segment " + segment.number() + " vanished while it was written"));
        }
    }

    private void abandon(OpenSegment segment, IOException failure) {
        disks.writeFailed(segment.disk(), failure);
        catalog.update(
                segment.number(), entry -> entry.withLength(segment.length()).withState(Segment.State.SEALED));
        loss = failure;
        open = null;
        files.loseUnsynced(segment.number());
        files.examine(segment.number());
        unsynced = false;
    }

    /** Fails once after appended blocks were lost with their disk. */
    void requireNoLoss() {
        IOException failure = loss;
        loss = null;
        if (failure != null) {
            throw new ClusterException(
                    ErrorCode.STORAGE,
                    "a disk failed before the last blocks were durable (" + failure.getMessage()
                            + "); repeat the operation",
                    failure);
        }
    }

    /** Seals the open segment if its entry meets a condition. */
    void sealIf(Predicate<Segment> condition) throws IOException {
        OpenSegment segment = open;
        Segment entry = segment == null ? null : catalog.get(segment.number());
        if (entry != null && condition.test(entry)) {
            seal();
        }
    }

    /** Flushes the open segment and ends it. */
    void seal() throws IOException {
        flush();
        OpenSegment segment = open;
        if (segment != null && segment.length() == 0 && !segment.isInPlace()) {
            catalog.remove(segment.number());
        } else if (segment != null) {
            catalog.update(segment.number(), entry -> entry.withState(Segment.State.SEALED));
        }
        open = null;
    }
}
