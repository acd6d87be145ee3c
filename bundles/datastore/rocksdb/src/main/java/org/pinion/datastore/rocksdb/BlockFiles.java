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

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Cursors;
import org.pinion.datastore.rocksdb.SegmentRows.Member;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.internal.StoreDisks;
import org.pinion.spi.flow.Cursor;

/** Reads blocks from segments, and knows which of those files are missing or truncated. Thread-safe. */
final class BlockFiles implements StoreDisks {
    private final SegmentCatalog catalog;
    private final DiskSet disks;
    private final DiskUsage usage;
    private final RecoveredRows recovered;
    private final ReadAhead readAhead = new ReadAhead();
    /** How many bytes are usable of each segment that lacks blocks. */
    private final NavigableMap<Long, Long> damagedSegments = new ConcurrentSkipListMap<>();

    private final AtomicLong faults = new AtomicLong();
    private final AtomicInteger scans = new AtomicInteger();

    /** A file does not return the bytes that were written to it. */
    static final class DamagedFileException extends IOException {
        private static final long serialVersionUID = 1L;

        DamagedFileException(String message) {
            super(message);
        }
    }

    BlockFiles(SegmentCatalog catalog, DiskSet disks, RecoveredRows recovered) {
        this.recovered = recovered;
        this.catalog = catalog;
        this.disks = disks;
        usage = new DiskUsage(catalog, disks);
    }

    SegmentCatalog catalog() {
        return catalog;
    }

    DiskSet diskSet() {
        return disks;
    }

    RecoveredRows recovered() {
        return recovered;
    }

    ReadAhead readAhead() {
        return readAhead;
    }

    DiskUsage usage() {
        return usage;
    }

    /** The block at a place; fails if it is not what was written. */
    byte[] read(Place place) throws IOException {
        BlockDisk disk = diskOf(place);
        if (isLost(place)) {
            throw damaged(disk, place, "were not durable when the disk failed");
        }
        byte[] block = read(disk, place, !disk.isHome());
        if (Place.checksumOf(block) != place.checksum()) {
            throw damaged(disk, place, "do not match their checksum");
        }
        return block;
    }

    byte[] readUnchecked(Place place) throws IOException {
        return read(diskOf(place), place, false);
    }

    private byte[] read(BlockDisk disk, Place place, boolean readsAhead) throws IOException {
        Segment segment = readsAhead ? catalog.get(place.segment()) : null;
        try {
            byte[] block = segment != null
                    ? readAhead.read(disk, place, segment.durable())
                    : disk.io().read(disk.files().segment(place.segment()), place.offset(), place.length());
            disks.readEnded(disk, false);
            return block;
        } catch (EOFException cut) {
            throw damaged(disk, place, "are past its end");
        } catch (NoSuchFileException missing) {
            throw damaged(disk, place, "are gone with the file");
        } catch (OverloadException e) {
            throw e;
        } catch (IOException e) {
            disks.readEnded(disk, true);
            throw damaged(disk, place, "cannot be read: " + e.getMessage());
        }
    }

    private BlockDisk diskOf(Place place) throws DamagedFileException {
        Segment segment = catalog.get(place.segment());
        BlockDisk disk = segment == null ? diskWith(place.segment()) : disks.get(segment.disk());
        if (disk == null) {
            throw new DamagedFileException("segment " + place.segment() + " is on none of the disks");
        }
        if (!disk.isReadable()) {
            throw new DamagedFileException("the disk " + disk.folder() + " has failed: " + disk.failure());
        }
        return disk;
    }

    /** Searches the disks for the file of a segment that has no entry. */
    private @Nullable BlockDisk diskWith(long segment) {
        for (BlockDisk disk : disks.all()) {
            try {
                if (disk.isReadable() && disk.io().exists(segment)) {
                    return disk;
                }
            } catch (IOException e) {
                disks.probe(disk.id());
            }
        }
        return null;
    }

    /** A number for a new segment. The index may have lost its last writes, so the disks are searched too. */
    long unusedNumber() {
        long number = catalog.nextNumber();
        while (diskWith(number) != null) {
            number = catalog.nextNumber();
        }
        return number;
    }

    private static DamagedFileException damaged(BlockDisk disk, Place place, String how) {
        return new DamagedFileException(disk.files().segment(place.segment()) + " is damaged, " + place.length()
                + " bytes at " + place.offset() + " " + how);
    }

    /** Whether a place in a segment is fsynced. */
    boolean isDurable(Place place) {
        Segment segment = catalog.get(place.segment());
        return segment != null && place.end() <= segment.durable();
    }

    /** Whether a place will never be fsynced. */
    boolean isLost(Place place) {
        Segment segment = catalog.get(place.segment());
        return segment != null && !segment.isOpen() && place.end() > segment.durable();
    }

    /** Finds out whether a failed read concerns more blocks than one. */
    void investigate(Place place) {
        Segment segment = catalog.get(place.segment());
        if (segment != null && isReadable(segment)) {
            disks.probe(segment.disk());
            examine(segment.number());
        }
    }

    boolean isReadable(Segment segment) {
        BlockDisk disk = disks.get(segment.disk());
        return disk != null && disk.isReadable();
    }

    /** Compares a segment with its file. Returns the file's size, or -1 if it lacks blocks or cannot be opened. */
    long examine(long number) {
        Segment segment = catalog.get(number);
        BlockDisk disk = segment == null ? null : disks.get(segment.disk());
        if (segment == null || disk == null) {
            damagedSegments.remove(number);
            return -1;
        }
        if (!disk.isReadable()) {
            return -1;
        }
        long size;
        try {
            size = disk.io().size(number);
        } catch (OverloadException e) {
            return -1;
        } catch (IOException e) {
            size = -1;
        }

        long usable = Math.max(0, segment.isOpen() ? size : Math.min(size, segment.durable()));
        if (usable >= segment.length() || !SegmentRows.isUsedBehind(catalog.rows(), number, usable)) {
            if (damagedSegments.remove(number) != null) {
                faults.incrementAndGet();
            }
            return size;
        }
        disks.probe(disk.id());
        if (isReadable(segment) && !Objects.equals(damagedSegments.put(number, usable), usable)) {
            faults.incrementAndGet();
        }
        return -1;
    }

    /** Tells the readers of {@link #faultRevision} that blocks were recovered. */
    void blocksReturned() {
        faults.incrementAndGet();
    }

    /** Makes the blocks beyond a segment's durable length unavailable at once, and keeps them so when their disk returns. */
    void loseUnsynced(long number) {
        Segment segment = catalog.get(number);
        if (segment != null) {
            damagedSegments.merge(number, segment.durable(), Math::min);
            faults.incrementAndGet();
        }
    }

    /** A view of the numbers of the segments that lack blocks even if their disk is readable. */
    NavigableSet<Long> damagedSegments() {
        return damagedSegments.navigableKeySet();
    }

    /** One line about the missing and truncated files; null if there are none. */
    @Nullable
    String describeDamage() {
        Map.Entry<Long, Long> first = damagedSegments.firstEntry();
        Segment segment = first == null ? null : catalog.get(first.getKey());
        BlockDisk disk = segment == null ? null : disks.get(segment.disk());
        if (segment == null || disk == null) {
            return null;
        }
        int others = damagedSegments.size() - 1;
        return disk.files().segment(segment.number()) + (others > 0 ? " and " + others + " more files are" : " is")
                + " missing, truncated or unreadable";
    }

    @Override
    public List<Disk> disks() {
        return usage.report();
    }

    @Override
    public long faultRevision() {
        return faults.get() + disks.faults();
    }

    @Override
    public boolean isOverflow(Path folder) {
        return folder.equals(disks.home().folder()) && disks.isOverflow(disks.home());
    }

    @Override
    public Set<String> unadoptedMarks() {
        return disks.unadoptedMarks();
    }

    @Override
    public void forget(Path folder) {
        disks.forget(folder);
    }

    @Override
    public boolean isUnavailable(byte[] key) {
        if (faultRevision() == 0 || (damagedSegments.isEmpty() && !disks.lacksSegments())) {
            return false;
        }
        try {
            Place place = PackRows.placeOf(catalog.rows(), key);
            return place != null && isUnavailable(place);
        } catch (CorruptDataException e) {
            // No disk is at fault, and a read reports the corrupt row.
            return false;
        }
    }

    private boolean isUnavailable(Place place) {
        Segment segment = catalog.get(place.segment());
        return segment != null && place.end() > usableBytes(segment);
    }

    private long usableBytes(Segment segment) {
        return isReadable(segment) ? damagedSegments.getOrDefault(segment.number(), Long.MAX_VALUE) : 0;
    }

    @Override
    public Cursor<byte[]> unavailableBlocks() {
        return Cursors.flatMap(Cursor.of(catalog.all()), this::unavailableIn);
    }

    private Cursor<byte[]> unavailableIn(Segment segment) {
        long usable = usableBytes(segment);
        if (usable == Long.MAX_VALUE) {
            return Cursor.empty();
        }
        return CorruptDataException.skipIn(SegmentRows.membersBehind(catalog.rows(), segment.number(), usable))
                .filter(this::mayBeCurrent)
                .map(Member::key);
    }

    /** Whether a member's block is still there, or its corrupt place leaves that open. */
    boolean mayBeCurrent(Member member) {
        try {
            Place place = PackRows.placeOf(catalog.rows(), member.key());
            return place != null && member.isAt(place);
        } catch (CorruptDataException e) {
            return true;
        }
    }

    /** A scan sees places that are gone meanwhile, so no file shrinks until {@link #endScan}. */
    void beginScan() {
        scans.incrementAndGet();
    }

    void endScan() {
        scans.decrementAndGet();
    }

    boolean isScanned() {
        return scans.get() > 0;
    }
}
