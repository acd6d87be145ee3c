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
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.flow.Cursor;

/**
 * Empties the segments that are worth it, have no descriptions or are on a draining disk, the emptiest first. It reads only their own rows. A segment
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
    private final Set<Long> purged = new HashSet<>();
    /** The segment that is being emptied; 0 for none. */
    private long current;
    /** The blocks that end behind this position have been dealt with. */
    private long position;

    private boolean blocksRemain;
    private boolean needsRetry;
    private boolean metUnindexed;
    private @Nullable String failure;

    /** A {@code requested} round follows a garbage collection: it frees all that it can, and leaves drains to the background. */
    CompactionRound(BlockFiles files, BlockMover mover, boolean requested) {
        this.files = files;
        this.mover = mover;
        this.requested = requested;
        catalog = files.catalog();
        rows = catalog.rows();
    }

    /** Makes any garbage enough for the segments with these numbers. */
    CompactionRound alsoEmptying(Set<Long> numbers) {
        purged.addAll(numbers);
        return this;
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

    /** Whether a segment was left alone because it needs a {@link SegmentCheck}. */
    boolean metUnindexed() {
        return metUnindexed;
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
        long available = files.usage().available();
        boolean tight = requested && available < garbage;
        Set<Long> crowded = requested ? Set.of() : files.usage().crowded();
        return segment -> {
            BlockDisk disk = files.diskSet().get(segment.disk());
            if (segment.state() == Segment.State.DRAINED) {
                return disk == null || disk.isWritable();
            }
            if (disk != null && disk.isUnlistedDataDisk()) {
                return segment.live() == 0;
            }
            if (disk == null || disk.isLeaving()) {
                return segment.live() == 0 || (!requested && files.isReadable(segment));
            }
            if (!disk.isWritable() || segment.setAside() > 0) {
                return false;
            }
            return segment.live() == 0
                    || segment.garbage() > (tight || purged.contains(segment.number()) ? 0 : segment.live() / 3)
                    || hasLostBlocks(segment)
                    || crowded.contains(disk.id())
                    || (needsDescriptions(segment)
                            && available > 2 * Math.min(segment.live(), BlockMover.stepBytes(disk)));
        };
    }

    /** Blocks that were not fsynced when their disk failed may be intact, and a copy makes them durable. */
    private boolean hasLostBlocks(Segment segment) {
        return segment.durable() < segment.length() && files.damagedSegments().contains(segment.number());
    }

    private boolean needsDescriptions(Segment segment) {
        return !requested && !segment.isDescribed();
    }

    private void shorten(Segment segment) throws IOException {
        files.diskSet().probe(segment.disk());
        BlockDisk disk = files.diskSet().get(segment.disk());
        if (disk != null && !isIndexed(segment, disk)) {
            current = 0;
            return;
        }

        boolean truncates = disk != null && disk.isWritable() && !disk.io().mayBeLinked(current);
        boolean leaves =
                disk == null || disk.isLeaving() || files.usage().crowded().contains(disk.id());
        boolean onlyConverts = !leaves
                && segment.live() > 0
                && segment.garbage() <= (needsDescriptions(segment) ? segment.live() / 3 : 0)
                && !hasLostBlocks(segment);
        if (onlyConverts && !(truncates && needsDescriptions(segment))) {
            // Nothing is left to gain. The conversion of a file that has another name would take its space twice.
            current = 0;
            return;
        }

        long cut = disk == null ? 0 : nextCut(segment, disk);
        moveBehind(cut, truncates && !blocksRemain && !leaves && !onlyConverts ? disk : null);
        // The members alone permit a deletion: they are written atomically with the places.
        blocksRemain |= !SegmentRows.members(rows, current, cut, cut == 0 ? Long.MAX_VALUE : segment.length())
                .take(1)
                .isEmpty();
        position = cut;
        if (files.damagedSegments().contains(current)) {
            files.examine(current);
        }

        if (disk != null && segment.setAside() > 0) {
            failure = disk.files().segment(current) + " has bytes that are set aside; it stays until they are released";
        } else if (!blocksRemain && (cut == 0 || truncates)) {
            release(segment, disk, cut);
        } else if (blocksRemain && disk != null && disk.isLeaving()) {
            failure =
                    disk.files().segment(current) + " has blocks that cannot be read; it stays until they are repaired";
        }

        if (cut == 0 || !files.isReadable(segment)) {
            current = 0;
        }
    }

    private long nextCut(Segment segment, BlockDisk disk) {
        long cut = Math.min(position, segment.length()) - BlockMover.stepBytes(disk);
        return segment.live() == 0 || cut <= segment.headerBytes() ? 0 : cut;
    }

    /** Whether the index has accounted for all that the file has now, or had when its disk failed. */
    private boolean isIndexed(Segment segment, BlockDisk disk) {
        if (!disk.isReadable()) {
            return segment.indexed() >= segment.length();
        }

        try {
            boolean indexed = SegmentFile.read(segment, disk).isIndexed();
            metUnindexed |= !indexed;
            return indexed;
        } catch (IOException e) {
            failure = e.getMessage();
            needsRetry = true;
            return false;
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

    /** Only a recovery, which needs the mover's lock too, puts a place into a sealed segment. */
    private void removeStale(Member member) {
        try (IndexEdit edit = new IndexEdit(catalog, Purpose.MAKING_ROOM)) {
            if (rows.contains(Space.META, member.row())) {
                edit.removeMember(member);
                edit.commit(Durability.LATER);
            }
        }
    }

    /** A crash before the entry follows the file does no harm, because no block is in the missing bytes. */
    private void release(Segment segment, @Nullable BlockDisk disk, long cut) throws IOException {
        if (!mover.mayDelete()) {
            needsRetry = true;
            return;
        }
        if (disk != null && !disk.isWritable()) {
            catalog.update(current, entry -> entry.withState(Segment.State.DRAINED));
            return;
        }

        if (disk != null) {
            shrink(segment, cut);
        }
        if (cut == 0) {
            catalog.remove(current);
        } else {
            catalog.update(current, entry -> entry.resized(cut));
        }
    }

    private void shrink(Segment segment, long cut) throws IOException {
        BlockDisk disk = files.diskSet().requireWritable(segment.disk());
        if (!isIndexed(segment, disk)) {
            throw new IOException(disk.files().segment(current) + " has changed or failed during its compaction");
        }

        try {
            disk.io().shrink(current, cut);
        } catch (IOException e) {
            files.diskSet().writeFailed(disk.id(), e);
            throw e;
        }
    }
}
