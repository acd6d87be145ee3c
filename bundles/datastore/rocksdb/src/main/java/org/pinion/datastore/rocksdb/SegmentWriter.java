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
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.IoCause;
import org.pinion.spi.datastore.StoreFaults;

/**
 * Appends blocks to one segment at a time, across syncs, and goes on to another disk when one is full or fails. A segment of an
 * earlier opening is never appended to, because a preserved copy of the store may share its file. Thread-safe;
 * whoever shares a writer holds its monitor from an append until the places are in the index.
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

    /** A block with the checksum that its bytes should have. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Content(byte[] key, byte[] bytes, int checksum) {
        static Content of(byte[] key, byte[] bytes) {
            return new Content(key, bytes, Place.checksumOf(bytes));
        }

        int storedBytes() {
            return SegmentFormat.DESCRIPTION_BYTES + key.length + bytes.length;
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
    synchronized List<Place> append(List<Content> blocks, @Nullable BlockDisk reserve) throws IOException {
        long bytes = 0;
        for (Content block : blocks) {
            bytes += block.storedBytes();
        }

        for (int attempts = disks.all().size(); ; attempts--) {
            OpenSegment segment = segmentWithRoom(bytes, reserve);
            try {
                if (segment.length() == 0) {
                    // A file without a durable entry would be taken for recovered content after a power loss.
                    catalog.rows().sync();
                    disks.requireWritable(segment.disk());
                    segment.create();
                }
                List<Place> places = segment.append(blocks);
                unsynced = true;
                credit -= bytes;
                return places;
            } catch (IOException e) {
                credit = 0;
                if (!unsynced) {
                    segment.release();
                }
                disks.writeFailed(segment.disk(), e);
                if (segment.disk() == BlockDisk.HOME || e instanceof OverloadException || attempts == 0) {
                    throw e;
                }
            }
        }
    }

    private OpenSegment segmentWithRoom(long bytes, @Nullable BlockDisk reserve) throws IOException {
        OpenSegment segment = open;
        if (segment != null && credit < bytes) {
            disks.measure(segment.disk());
        }

        BlockDisk disk = segment == null ? null : disks.get(segment.disk());
        if (segment != null
                && disk != null
                && disk.isActive()
                && !usage.overflowCanMove(disk, bytes)
                && segment.takesMore()) {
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
        OpenSegment next = begin(bytes, reserve);
        open = next;
        credit = 0;
        return next;
    }

    private OpenSegment begin(long bytes, @Nullable BlockDisk reserve) {
        while (true) {
            // A refused write uses up no number.
            diskFor(bytes, reserve);
            long number = files.unusedNumber();
            // The lock keeps a disk from being reported as drained between its choice and the new entry.
            catalog.lock();
            try {
                BlockDisk target = diskFor(bytes, reserve);
                Segment entry = Segment.empty(
                        number, target.id(), ThreadLocalRandom.current().nextLong() | 1, Segment.State.OPEN);
                if (catalog.add(entry)) {
                    return new OpenSegment(entry, target, flusher);
                }
            } finally {
                catalog.unlock();
            }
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

    /** Never blocks. */
    boolean isSynced() {
        return !unsynced && loss == null;
    }

    /**
     * Fsyncs what was appended and records that, which becomes durable with the next sync of the rows. If the disk fails
     * instead, its unsynced blocks become unavailable: see {@link #requireNoLoss} and {@link BlockFiles#isDurable}.
     */
    synchronized void flush() throws IOException {
        OpenSegment segment = open;
        if (segment == null || !unsynced) {
            return;
        }
        try {
            segment.sync();
        } catch (IOException e) {
            abandon(segment, e);
            return;
        }
        if (segment.isInPlace()) {
            catalog.update(
                    segment.number(),
                    entry -> entry.withLength(segment.length())
                            .withDurable(segment.length())
                            .withIndexed(segment.length()));
            unsynced = false;
        } else {
            abandon(segment, new IOException("segment " + segment.number() + " vanished while it was written"));
        }
    }

    private void abandon(OpenSegment segment, IOException failure) {
        disks.writeFailed(segment.disk(), failure);
        catalog.update(
                segment.number(),
                entry -> entry.withLength(segment.length())
                        .withIndexed(segment.length())
                        .withState(Segment.State.SEALED));
        loss = failure;
        open = null;
        files.loseUnsynced(segment.number());
        files.examine(segment.number());
        unsynced = false;
    }

    /** Fails once after appended blocks were lost with their disk. */
    synchronized void requireNoLoss() {
        IOException failure = loss;
        loss = null;
        if (failure != null) {
            throw new ClusterException(
                    ErrorCode.STORAGE,
                    StoreFaults.isOutOfSpace(failure)
                            ? "disk full: the last blocks did not become durable (" + failure.getMessage() + "); "
                                    + IoCause.of(failure).advice() + ", and repeat the operation"
                            : "a disk failed before the last blocks were durable (" + failure.getMessage()
                                    + "); repeat the operation",
                    failure);
        }
    }

    /** Seals the open segment if its entry meets a condition. */
    synchronized void sealIf(Predicate<Segment> condition) throws IOException {
        OpenSegment segment = open;
        Segment entry = segment == null ? null : catalog.get(segment.number());
        if (entry != null && condition.test(entry)) {
            seal();
        }
    }

    /** Flushes the open segment and ends it. */
    synchronized void seal() throws IOException {
        flush();
        OpenSegment segment = open;
        if (segment != null && segment.length() == 0) {
            catalog.remove(segment.number());
        } else if (segment != null) {
            catalog.update(segment.number(), entry -> entry.withState(Segment.State.SEALED));
        }
        open = null;
    }
}
