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
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.datastore.rocksdb.PackRows.Placed;
import org.pinion.datastore.rocksdb.SegmentRows.Member;
import org.pinion.spi.ClusterException;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.DurableFiles;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.flow.Cursor;

/**
 * Empties the segments that are worth it or whose disk is drained, the emptiest first. It reads only their own rows. A segment
 * is emptied from its end and truncated after each step, so a few free megabytes are enough to compact any amount. Steps run
 * under the mover's lock.
 */
final class CompactionRound {
    private final BlockFiles files;
    private final SegmentCatalog catalog;
    private final RocksStore rows;
    private final BlockMover mover;
    private final boolean requested;
    private final Set<Long> visited = new HashSet<>();
    private final Set<Long> skippedDisks = new HashSet<>();
    /** The segment that is being emptied; 0 for none. */
    private long current;
    /** The blocks that end behind this position have been dealt with. */
    private long position;

    private boolean blocksRemain;
    private boolean needsRetry;
    private @Nullable String failure;

    /** A {@code requested} round follows a garbage collection: it frees all that it can, and leaves drains to the background. */
    CompactionRound(BlockFiles files, BlockMover mover, boolean requested) {
        this.files = files;
        this.mover = mover;
        this.requested = requested;
        catalog = files.catalog();
        rows = catalog.rows();
    }

    /** Why a segment could not be emptied; null if none failed. */
    @Nullable
    String failure() {
        return failure;
    }

    /** Whether another round may get further although no block and no disk has changed. */
    boolean needsRetry() {
        return needsRetry;
    }

    /** Moves some megabytes; returns false when the round is over. */
    boolean step() {
        if (files.isScanned()) {
            needsRetry = true;
            return false;
        }
        Segment segment = catalog.get(current);
        if (segment == null) {
            segment = choose();
            if (segment == null) {
                return false;
            }
            current = segment.number();
            position = Long.MAX_VALUE;
            blocksRemain = false;
            visited.add(current);
        }
        try {
            shorten(segment);
        } catch (CorruptDataException e) {
            failure = e.getMessage();
            current = 0;
        } catch (IOException | ClusterException e) {
            failure = e.getMessage();
            current = 0;
            skippedDisks.add(segment.disk());
            needsRetry = true;
        }
        return true;
    }

    private @Nullable Segment choose() {
        Predicate<Segment> isWorthwhile = selection();
        Segment best = null;
        for (Segment segment : catalog.all()) {
            if (!segment.isOpen()
                    && isWorthwhile.test(segment)
                    && !visited.contains(segment.number())
                    && !skippedDisks.contains(segment.disk())) {
                if (segment.live() == 0) {
                    return segment;
                }
                if (best == null || (double) segment.live() / segment.length() < (double) best.live() / best.length()) {
                    best = segment;
                }
            }
        }
        return best;
    }

    /** Which segments this round would empty now. */
    Predicate<Segment> selection() {
        long garbage = files.diskSet().all().stream()
                .filter(BlockDisk::isActive)
                .mapToLong(disk -> catalog.totals(disk.id()).garbage())
                .sum();
        boolean tight = requested && files.usage().available() < garbage;
        Set<Long> crowded = requested ? Set.of() : files.usage().crowded();
        return segment -> {
            BlockDisk disk = files.diskSet().get(segment.disk());
            if (disk == null || disk.isLeaving()) {
                return segment.live() == 0 || (!requested && files.isReadable(segment));
            }
            if (!disk.isWritable() || (segment.state() == Segment.State.UNINDEXED && !requested)) {
                return false;
            }
            return segment.live() == 0
                    || segment.garbage() > (tight ? 0 : segment.live() / 3)
                    || hasLostBlocks(segment)
                    || crowded.contains(disk.id());
        };
    }

    /** Blocks that were not fsynced when their disk failed may be intact, and a copy makes them durable. */
    private boolean hasLostBlocks(Segment segment) {
        return segment.durable() < segment.length() && files.damagedSegments().contains(segment.number());
    }

    private void shorten(Segment segment) throws IOException {
        BlockDisk disk = files.diskSet().get(segment.disk());
        long cut = disk == null || segment.live() == 0
                ? 0
                : Math.max(0, Math.min(position, segment.length()) - BlockMover.stepBytes(disk));
        boolean truncates = disk != null
                && disk.isWritable()
                && !PackFiles.mayBeLinked(disk.files().segment(current));
        boolean leaves =
                disk == null || disk.isLeaving() || files.usage().crowded().contains(disk.id());
        moveBehind(cut, truncates && !blocksRemain && !leaves ? disk : null);
        // The members alone permit a deletion: they are written atomically with the places.
        blocksRemain |= !SegmentRows.members(rows, current, cut, cut == 0 ? Long.MAX_VALUE : position)
                .take(1)
                .isEmpty();
        position = cut;
        if (files.damagedSegments().contains(current)) {
            files.examine(current);
        }
        if (!blocksRemain && (cut == 0 || truncates)) {
            release(disk, cut);
        } else if (blocksRemain && disk != null && disk.isLeaving()) {
            failure =
                    disk.files().segment(current) + " has blocks that cannot be read; it stays until they are repaired";
        }
        Segment rest = catalog.get(current);
        if (cut == 0
                || rest == null
                || !files.isReadable(rest)
                || (!leaves && rest.garbage() <= 0 && !hasLostBlocks(rest))) {
            current = 0;
        }
    }

    private void moveBehind(long cut, @Nullable BlockDisk reserve) throws IOException {
        List<Placed> blocks = new ArrayList<>();
        try (Cursor<Member> members = SegmentRows.members(rows, current, cut, position)) {
            for (Member member = members.next(); member != null; member = members.next()) {
                Place place = PackRows.placeOf(rows, member.key());
                if (place != null && member.isAt(place)) {
                    blocks.add(new Placed(member.key(), place));
                } else {
                    removeStale(member);
                }
                if (blocks.size() == BlockMover.MAX_BLOCKS) {
                    mover.move(blocks, reserve);
                    blocks.clear();
                }
            }
        }
        mover.move(blocks, reserve);
    }

    /** No place ever points into a sealed segment again once it has left it. */
    private void removeStale(Member member) {
        try (IndexEdit edit = new IndexEdit(catalog, Purpose.MAKING_ROOM)) {
            if (rows.contains(Space.META, member.row())) {
                edit.removeMember(member);
                edit.commit(Durability.LATER);
            }
        }
    }

    /** A crash before the entry follows the file does no harm, because no block is in the missing bytes. */
    private void release(@Nullable BlockDisk disk, long cut) throws IOException {
        if (!mover.mayDelete()) {
            needsRetry = true;
            return;
        }
        if (disk != null && disk.isWritable()) {
            shrink(disk, cut);
        }
        if (cut == 0) {
            catalog.remove(current);
        } else {
            catalog.update(current, entry -> entry.withLength(cut).withDurable(Math.min(cut, entry.durable())));
        }
    }

    private void shrink(BlockDisk disk, long cut) throws IOException {
        // Since the last probe the disk of another store may have been mounted in this place.
        files.diskSet().probe(disk.id());
        BlockDisk probed = files.diskSet().get(disk.id());
        if (probed == null || !probed.isWritable()) {
            throw new IOException("the disk " + disk.folder() + " has failed");
        }
        Path path = probed.files().segment(current);
        try {
            if (cut == 0 && Files.deleteIfExists(path)) {
                DurableFiles.syncParent(path);
            } else if (path.toFile().length() > cut) {
                try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
                    file.setLength(cut);
                    file.getFD().sync();
                }
            }
        } catch (IOException e) {
            files.diskSet().writeFailed(disk.id(), e);
            throw e;
        }
    }
}
