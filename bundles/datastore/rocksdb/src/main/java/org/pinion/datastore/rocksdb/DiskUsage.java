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

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.internal.DiskSetting;
import org.pinion.spi.datastore.internal.StoreDisks.Disk;
import org.pinion.spi.datastore.internal.StoreDisks.State;

/** Measures what each disk holds and has room for, and chooses the disk for a new segment. Thread-safe. */
final class DiskUsage {
    private static final long MIN_HEADROOM_BYTES = 256L << 20;

    private final SegmentCatalog catalog;
    private final DiskSet disks;
    private final AtomicLong rowBytesWritten = new AtomicLong();
    private volatile long rowBytesMoved;
    private volatile CountDownLatch nextMove = new CountDownLatch(1);
    private volatile boolean hasOldRows = true;

    DiskUsage(SegmentCatalog catalog, DiskSet disks) {
        this.catalog = catalog;
        this.disks = disks;
    }

    /** The bytes in segments that stay because the index cannot account for them. */
    long setAsideBytes() {
        return catalog.sum(SegmentCatalog.Totals::setAside);
    }

    /** The bytes of the blocks that were written to RocksDB since the opening. */
    long rowBytesWritten() {
        return rowBytesWritten.get();
    }

    void addRowBytes(long bytes) {
        rowBytesWritten.addAndGet(bytes);
    }

    /** How much of {@link #rowBytesWritten} the mover has not dealt with. */
    long backlog() {
        return rowBytesWritten.get() - rowBytesMoved;
    }

    /** Records up to which value of {@link #rowBytesWritten} the mover has got. */
    void setRowBytesMoved(long bytes) {
        rowBytesMoved = bytes;
        CountDownLatch awaited = nextMove;
        nextMove = new CountDownLatch(1);
        awaited.countDown();
    }

    /** Waits for the mover's next step. After a timeout nobody waits for that step again, because its disk may hang. */
    void awaitMover(Duration timeout) {
        CountDownLatch awaited = nextMove;
        try {
            if (!awaited.await(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                awaited.countDown();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Whether RocksDB may have more blocks than the {@link #backlog}. */
    boolean hasOldRows() {
        return hasOldRows;
    }

    void setHasOldRows(boolean value) {
        hasOldRows = value;
    }

    private long used(BlockDisk disk) {
        long segments = catalog.totals(disk.id()).bytes();
        if (!disk.isHome()) {
            return segments;
        }
        return segments + (hasOldRows || !disks.usesDataDisks() ? catalog.rows().approximateBytes(Space.BLOCKS) : 0);
    }

    /** The bytes of content that a disk takes, within its capacity and its file system. */
    long room(BlockDisk disk) {
        if (!disk.isActive()) {
            return 0;
        }
        long available = availableOn(disk);
        return disk.capacity() == 0 ? available : Math.max(0, Math.min(available, disk.capacity() - used(disk)));
    }

    private long availableOn(BlockDisk disk) {
        return Math.max(0, disk.available() - headroom(disk));
    }

    /** What a disk leaves free for the index to grow while disks on other file systems fill: about 1% of their size. */
    private long headroom(BlockDisk disk) {
        if (!disks.usesDataDisks() || !disks.isBesideIndex(disk)) {
            return 0;
        }
        long others = disks.all().stream()
                .filter(other -> other.isActive() && !disks.isBesideIndex(other))
                .mapToLong(BlockDisk::size)
                .sum();
        return others == 0 ? 0 : Math.min(disk.fileSystemBytes() / 16, Math.max(MIN_HEADROOM_BYTES, others / 100));
    }

    /** The IDs of the disks whose segments should move to another disk that has room: the overflow, and those whose space the index needs. */
    Set<Long> crowded() {
        return disks.all().stream()
                .filter(disk -> disk.isActive()
                        && catalog.totals(disk.id()).bytes() > 0
                        && (overflowCanMove(disk, 0)
                                || (disk.available() < headroom(disk) / 2 && leastFilled(disk.segmentBytes()) != null)))
                .map(BlockDisk::id)
                .collect(Collectors.toSet());
    }

    /**
     * Whether a disk is the overflow, and a data disk has room for its blocks, or a whole step of them, and for {@code bytes} more. With
     * less room, writers would alternate between the disks and leave many small segments.
     */
    boolean overflowCanMove(BlockDisk disk, long bytes) {
        return disks.isOverflow(disk)
                && leastFilled(Math.min(liveBytes(disk), BlockMover.MAX_STEP_BYTES)
                                + SegmentFormat.HEADER_BYTES
                                + bytes)
                        != null;
    }

    private long liveBytes(BlockDisk disk) {
        SegmentCatalog.Totals totals = catalog.totals(disk.id());
        return totals.bytes() - totals.garbage();
    }

    /** Why blocks stay on the index disk although the operator has not chosen it; null if none do. */
    @Nullable
    String describeOverflow() {
        BlockDisk home = disks.home();
        if (!disks.isOverflow(home) || liveBytes(home) == 0 || overflowCanMove(home, 0)) {
            return null;
        }
        return "no data disk has room for the " + liveBytes(home)
                + " bytes on the index disk, which would be lost with it; add a disk, or keep them there with \"disks add "
                + home.folder() + "\"";
    }

    /** As {@link #room}, but disks on one file system get shares of its free space. */
    private Map<BlockDisk, Long> sharedRoom() {
        Map<BlockDisk, Long> rooms = new HashMap<>();
        Map<Object, Long> sums = new HashMap<>();
        for (BlockDisk disk : disks.all()) {
            long room = room(disk);
            rooms.put(disk, room);
            sums.put(disk.fileSystem(), sums.getOrDefault(disk.fileSystem(), 0L) + room);
        }
        for (Map.Entry<BlockDisk, Long> disk : rooms.entrySet()) {
            long room = disk.getValue();
            long sum = sums.getOrDefault(disk.getKey().fileSystem(), room);
            if (room > 0 && sum > room) {
                disk.setValue((long) (room * Math.min(1, (double) availableOn(disk.getKey()) / sum)));
            }
        }
        return rooms;
    }

    /** The bytes of content that all disks take beyond those that are on their way to them. */
    long available() {
        if (disks.isDefault()) {
            return room(disks.home());
        }
        long room = sharedRoom().values().stream().mapToLong(Long::longValue).sum();
        return Math.max(0, room - (disks.usesDataDisks() ? backlog() : 0));
    }

    /** The disk with room for {@code bytes} that is filled least, or else the overflow; null if there is none. */
    @Nullable
    BlockDisk choose(long bytes) {
        BlockDisk best = leastFilled(bytes);
        return best == null && room(disks.home()) >= bytes && disks.isOverflow(disks.home()) ? disks.home() : best;
    }

    private @Nullable BlockDisk leastFilled(long bytes) {
        return withRoom(bytes).stream().findFirst().orElse(null);
    }

    /** The disks other than the overflow that have room for {@code bytes}, the least filled first. */
    List<BlockDisk> withRoom(long bytes) {
        Map<BlockDisk, Double> fills = new LinkedHashMap<>();
        for (BlockDisk disk : disks.all()) {
            long room = room(disk);
            if (room > 0 && room >= bytes && !disks.isOverflow(disk)) {
                fills.put(disk, (catalog.totals(disk.id()).bytes() + 1.0) / room);
            }
        }
        return fills.entrySet().stream()
                .sorted(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .toList();
    }

    ClusterException full(long bytes) {
        String states = report().stream()
                .map(disk -> disk.folder()
                        + (disk.state() == State.ACTIVE
                                ? " has " + disk.freeBytes() + " free"
                                : " is " + disk.state().name().toLowerCase(Locale.ROOT)))
                .collect(Collectors.joining(", "));
        return new ClusterException(
                ErrorCode.STORAGE,
                "disk full: no disk has room for " + bytes + " more bytes (" + states
                        + "); free some space or add a disk, and retry");
    }

    /** See {@link StoreDisks#disks}. */
    List<Disk> report() {
        List<Disk> report = new ArrayList<>();
        for (Map.Entry<BlockDisk, Long> room : sharedRoom().entrySet()) {
            BlockDisk disk = room.getKey();
            long used = used(disk);
            boolean isEmpty = used == 0 && catalog.totals(disk.id()).segments() == 0;
            if (!isEmpty || disk.role() != BlockDisk.Role.UNLISTED) {
                State state = stateOf(disk, isEmpty);
                used -= state == State.FAILED ? catalog.totals(disk.id()).garbage() : 0;
                report.add(new Disk(
                        disks.nameOf(disk),
                        state,
                        disk.size(),
                        used,
                        room.getValue(),
                        state == State.FAILED ? disk.failure() : ""));
            }
        }
        for (Map.Entry<DiskSetting, String> rejected : disks.rejected().entrySet()) {
            DiskSetting setting = rejected.getKey();
            report.add(new Disk(setting.folder(), State.FAILED, setting.capacityBytes(), 0, 0, rejected.getValue()));
        }
        report.sort(Comparator.comparing(Disk::folder));
        return report;
    }

    private static State stateOf(BlockDisk disk, boolean isEmpty) {
        if (disk.isLeaving() && isEmpty) {
            return State.DRAINED;
        }
        if (!disk.isWritable()) {
            return State.FAILED;
        }
        return disk.isLeaving() ? State.DRAINING : State.ACTIVE;
    }
}
