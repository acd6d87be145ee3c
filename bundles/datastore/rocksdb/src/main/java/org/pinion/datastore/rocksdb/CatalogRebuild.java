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

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.pinion.datastore.rocksdb.PackRows.Placed;
import org.pinion.datastore.rocksdb.SegmentRows.Member;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;

/**
 * Derives the members and the entries of all segments from the places in a salvaged copy, before that replaces the store. The
 * copy may lack any row or have an older version of it, and a missing member would let a compaction delete its block.
 */
final class CatalogRebuild {
    private static final int BATCH_BYTES = 1 << 20;

    private final Datastore rows;
    private WriteBatch batch = new WriteBatch();

    private CatalogRebuild(Datastore rows) {
        this.rows = rows;
    }

    /**
     * Rebuilds the rows.
     *
     * @param dataDisks the folders of the store's disks by their IDs, whose rows may be lost as well
     * @param knowsAllBlocks false if places or pins are lost; all segments are then read again
     */
    static void run(Datastore copy, Map<Long, Path> dataDisks, boolean knowsAllBlocks) {
        new CatalogRebuild(copy).run(dataDisks, knowsAllBlocks);
    }

    private void run(Map<Long, Path> dataDisks, boolean knowsAllBlocks) {
        dataDisks.forEach((id, folder) -> SegmentRows.putDisk(batch, id, folder));
        Map<Long, Segment> segments = new HashMap<>();
        SegmentRows.segments(rows, 0)
                .forEach(segment -> segments.put(
                        segment.number(),
                        (knowsAllBlocks ? segment : segment.withIndexed(0).withSetAside(0))
                                .withLive(0)
                                .withState(Segment.State.SEALED)));
        long last = SegmentRows.lastNumber(rows);
        SegmentRows.deleteAllMembers(batch);
        try (Cursor<Placed> places = PackRows.places(rows, new byte[0], null)) {
            for (Placed block = places.next(); block != null; block = places.next()) {
                Place place = block.place();
                // The migration that follows the salvage gives the other places a segment.
                if (place.segment() > 0) {
                    Member.of(block.key(), place).putInto(nextBatch());
                    last = Math.max(last, place.segment());
                    // SegmentCheck adds the segments that have no entry, when it finds their files.
                    segments.computeIfPresent(place.segment(), (number, segment) -> including(segment, place));
                }
            }
        }
        segments.values().forEach(segment -> SegmentRows.put(nextBatch(), segment));
        protectPlacedBlocks();
        if (last > 0) {
            SegmentRows.putLastNumber(batch, last);
        }
        rows.write(batch, Durability.UNLOGGED);
        rows.sync();
    }

    /** The copy has protected the blocks that are rows. */
    private void protectPlacedBlocks() {
        PackRows.places(rows, new byte[0], null).forEach(block -> RecoveredRows.put(nextBatch(), block.key()));
        RecoveredRows.forgetCount(batch);
    }

    /** The recorded durable length may be outdated, so each block is kept and its checksum decides. */
    private static Segment including(Segment segment, Place place) {
        return segment.withLive(segment.live() + place.occupiedBytes())
                .withLength(Math.max(segment.length(), place.end()))
                .withDurable(Math.max(segment.durable(), place.end()));
    }

    private WriteBatch nextBatch() {
        if (batch.bytes() >= BATCH_BYTES) {
            rows.write(batch, Durability.UNLOGGED);
            batch = new WriteBatch();
        }
        return batch;
    }
}
