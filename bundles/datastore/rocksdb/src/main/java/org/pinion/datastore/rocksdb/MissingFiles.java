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
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.pinion.datastore.rocksdb.PackRows.Placed;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.CorruptDataException;
import org.pinion.spi.flow.Cursor;

/**
 * The segments and packs in a closed store's own folder that lack blocks. A start looks at a bounded sample, which is all of a
 * small store and finds an unmounted or half-copied folder of a large one; {@link SegmentCheck} and {@link PackConversion} find
 * the rest. Data disks never keep a store from opening.
 */
final class MissingFiles {
    /** This many of the oldest and of the newest segments, and this many packs. */
    static final int SAMPLE_FILES = 512;

    private static final int SAMPLE_PLACES = 20_000;

    private final Datastore rows;
    private final Path store;
    private final PackFiles files;
    private final Map<Long, Segment> segments = new TreeMap<>();
    private final BitSet packs = new BitSet();

    /** Looks at the sample, or with {@code all} at every file. */
    MissingFiles(Datastore rows, Path store, boolean all) {
        this.rows = rows;
        this.store = store;
        files = new PackFiles(store);
        long last = SegmentRows.lastNumber(rows);
        checkSegments(0, all ? Integer.MAX_VALUE : SAMPLE_FILES);
        if (!all && last > SAMPLE_FILES) {
            checkSegments(last - SAMPLE_FILES + 1, SAMPLE_FILES);
        }
        if (all || last == 0 || PackRows.lastNumber(rows) > 0) {
            checkPacks(all);
        }
    }

    private void checkSegments(long from, int count) {
        for (Segment segment : SegmentRows.segments(rows, from).take(count)) {
            if (segment.disk() == BlockDisk.HOME && segment.state() != Segment.State.LOSS_ACCEPTED) {
                long size = files.segment(segment.number()).toFile().length();
                if (size < segment.durable()
                        && !CorruptDataException.skipIn(
                                        SegmentRows.members(rows, segment.number(), size, segment.durable()))
                                .take(1)
                                .isEmpty()) {
                    segments.put(segment.number(), segment);
                }
            }
        }
    }

    /** Keys are hashes, so the first places are a random sample. */
    private void checkPacks(boolean all) {
        Set<Long> unsynced = PackRows.unsynced(rows);
        Map<Long, Long> sizes = new HashMap<>();
        try (Cursor<Placed> places = PackRows.readablePlaces(rows)) {
            long left = all ? Long.MAX_VALUE : SAMPLE_PLACES;
            for (Placed block = places.next(); block != null && left-- > 0; block = places.next()) {
                long pack = block.place().file();
                if (!block.place().isInPack() || unsynced.contains(pack)) {
                    continue;
                }
                long size = sizes.computeIfAbsent(pack, this::sizeOfPack);
                // A shorter recorded length is a loss that the operator has accepted.
                if (size < block.place().end() && size < PackRows.lengthOf(rows, pack, Long.MAX_VALUE)) {
                    packs.set(Math.toIntExact(pack));
                }
                if (sizes.size() > SAMPLE_FILES) {
                    if (!all) {
                        return;
                    }
                    sizes.clear();
                }
            }
        }
    }

    private long sizeOfPack(long pack) {
        return files.pack(pack).toFile().length();
    }

    int count() {
        return segments.size() + packs.cardinality();
    }

    /** The paths of the files within the store's folder. */
    List<String> names() {
        return Stream.concat(
                        packs.stream().mapToObj(files::pack),
                        segments.keySet().stream().map(files::segment))
                .map(file -> store.relativize(file).toString())
                .toList();
    }

    /** Records the loss, so that the store opens. The rows of the blocks stay, because the files may be put back. */
    void accept(Datastore target) {
        WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);
        for (Segment segment : segments.values()) {
            SegmentRows.put(batch, segment.withState(Segment.State.LOSS_ACCEPTED));
        }
        if (!packs.isEmpty()) {
            PackRows.putLastNumber(batch, Math.max(PackRows.lastNumber(target), packs.length() - 1L));
        }
        for (int pack = packs.nextSetBit(0); pack >= 0; pack = packs.nextSetBit(pack + 1)) {
            PackRows.putLength(batch, pack, sizeOfPack(pack));
            if (batch.changes().size() >= SAMPLE_PLACES) {
                target.write(batch, Durability.LATER);
                batch = new WriteBatch(Purpose.MAKING_ROOM);
            }
        }
        target.write(batch, Durability.LATER);
        target.sync();
    }
}
