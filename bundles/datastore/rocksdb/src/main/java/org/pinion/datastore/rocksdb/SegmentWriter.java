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
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.internal.IoCause;
import org.pinion.spi.datastore.internal.StoreFaults;

/**
 * Appends blocks to open segments, across syncs, and goes on to another disk when one is full or fails. An append only reaches the
 * page cache, so the disks work in parallel if each writes its last stripe back while the next goes to another. A segment of an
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
    private final boolean stripes;
    /** About one for each disk. */
    private final List<OpenSegment> open = new ArrayList<>();

    private final Set<OpenSegment> unsynced = ConcurrentHashMap.newKeySet();
    /** The open segment that gets the next blocks. */
    private @Nullable OpenSegment current;
    /** The bytes that are known to fit on the current segment's disk. */
    private long credit;

    private long bytesInStripe;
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

    /** A writer that uses all disks at once. Nothing depends on whether {@code flusher} runs its tasks. */
    static SegmentWriter striping(BlockFiles files, Executor flusher) {
        return new SegmentWriter(files, flusher, true);
    }

    /** A writer that fills one segment after the other, and fsyncs nothing in the background. */
    static SegmentWriter sequential(BlockFiles files) {
        return new SegmentWriter(files, flush -> {}, false);
    }

    private SegmentWriter(BlockFiles files, Executor flusher, boolean stripes) {
        this.stripes = stripes;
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
                unsynced.add(segment);
                bytesInStripe += bytes;
                credit -= bytes;
                return places;
            } catch (IOException e) {
                credit = 0;
                if (!unsynced.contains(segment)) {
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
        OpenSegment segment = current;
        if (stripes && segment != null && bytesInStripe >= segment.stripeBytes()) {
            BlockDisk next = endStripe(segment, bytes);
            if (next != null && next.id() != segment.disk() && !resume(next)) {
                return begin(next, bytes, reserve);
            }
        }

        // Each round seals one of the open segments.
        while (true) {
            segment = current;
            if (segment != null && takes(segment, bytes, reserve)) {
                return segment;
            }
            if (segment != null) {
                seal(segment);
            }
            BlockDisk next = diskFor(bytes, reserve);
            if (!resume(next)) {
                return begin(next, bytes, reserve);
            }
        }
    }

    private boolean takes(OpenSegment segment, long bytes, @Nullable BlockDisk reserve) throws IOException {
        if (credit < bytes) {
            disks.measure(segment.disk());
        }

        BlockDisk disk = disks.get(segment.disk());
        if (disk == null || !disk.isActive() || usage.overflowCanMove(disk, bytes) || !segment.takesMore()) {
            return false;
        }
        if (credit < bytes) {
            credit = Math.min(usage.room(disk) - unrecordedBytes(segment), bytes + LOOK_EVERY_BYTES);
        }
        if (credit >= bytes || (reserve != null && reserve.id() == disk.id() && disk.roomForCopies() >= bytes)) {
            return true;
        }
        // A refused write must not end the segment, or a full store would get many small ones.
        diskFor(bytes, reserve);
        return false;
    }

    /** Returns the disk for the next stripe; null if there is no choice. */
    private @Nullable BlockDisk endStripe(OpenSegment segment, long bytes) {
        bytesInStripe = 0;
        List<BlockDisk> candidates = usage.withRoom(bytes);
        if (candidates.size() < 2 || candidates.stream().noneMatch(disk -> disk.id() == segment.disk())) {
            return null;
        }

        // The choice precedes the flush, so that a disk which keeps up gets one stripe after the other until it has its
        // share.
        BlockDisk next = leastBusy(candidates);
        segment.flushInBackground();
        return next;
    }

    /** The first of the disks that are idle, or else the one with the least to write back. A disk that may hang comes last. */
    private BlockDisk leastBusy(List<BlockDisk> candidates) {
        return Collections.min(
                candidates,
                Comparator.comparing((BlockDisk disk) -> disk.io().isStalled()).thenComparingLong(disk -> {
                    OpenSegment segment = openOn(disk);
                    return segment == null ? 0 : segment.backlog();
                }));
    }

    private @Nullable OpenSegment openOn(BlockDisk disk) {
        return open.stream()
                .filter(segment -> segment.disk() == disk.id())
                .findFirst()
                .orElse(null);
    }

    /** Continues in a disk's open segment, and returns whether it has one. */
    private boolean resume(BlockDisk disk) {
        current = openOn(disk);
        credit = 0;
        bytesInStripe = 0;
        return current != null;
    }

    private OpenSegment begin(BlockDisk chosen, long bytes, @Nullable BlockDisk reserve) {
        while (true) {
            long number = files.unusedNumber();
            // The lock keeps a disk from being reported as drained between its choice and the new entry.
            catalog.lock();
            try {
                BlockDisk now = disks.get(chosen.id());
                BlockDisk target = now != null && now.isActive() ? now : diskFor(bytes, reserve);
                Segment entry = Segment.empty(
                        number, target.id(), ThreadLocalRandom.current().nextLong() | 1, Segment.State.OPEN);
                if (catalog.add(entry)) {
                    OpenSegment segment = new OpenSegment(entry, target, flusher);
                    open.add(segment);
                    current = segment;
                    return segment;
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
        List<BlockDisk> candidates = stripes ? usage.withRoom(bytes) : List.of();
        BlockDisk disk = candidates.isEmpty() ? usage.choose(bytes) : leastBusy(candidates);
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
        return unsynced.isEmpty() && loss == null;
    }

    /**
     * Fsyncs what was appended, on all disks at once, and records that, which becomes durable with the next sync of the rows. If a disk fails
     * instead, its unsynced blocks become unavailable: see {@link #requireNoLoss} and {@link BlockFiles#isDurable}.
     */
    synchronized void flush() throws IOException {
        List<OpenSegment> segments = open.stream().filter(unsynced::contains).toList();
        if (segments.size() > 1) {
            OpenSegment.commitAll(segments);
        }
        for (OpenSegment segment : segments) {
            flush(segment);
        }
    }

    private void flush(OpenSegment segment) throws IOException {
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
            unsynced.remove(segment);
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
        forget(segment);
        files.loseUnsynced(segment.number());
        files.examine(segment.number());
        unsynced.remove(segment);
    }

    private void forget(OpenSegment segment) {
        open.remove(segment);
        if (!open.contains(current)) {
            current = null;
        }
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

    /** Seals the open segments whose entries meet a condition. */
    synchronized void sealIf(Predicate<Segment> condition) throws IOException {
        for (OpenSegment segment : List.copyOf(open)) {
            Segment entry = catalog.get(segment.number());
            if (entry != null && condition.test(entry)) {
                seal(segment);
            }
        }
    }

    /** Flushes the open segments and ends them. */
    synchronized void seal() throws IOException {
        flush();
        for (OpenSegment segment : List.copyOf(open)) {
            seal(segment);
        }
    }

    private void seal(OpenSegment segment) throws IOException {
        if (unsynced.contains(segment)) {
            flush(segment);
        }
        if (segment.length() == 0) {
            catalog.remove(segment.number());
        } else if (open.contains(segment)) {
            catalog.update(segment.number(), entry -> entry.withState(Segment.State.SEALED));
        }
        forget(segment);
    }
}
