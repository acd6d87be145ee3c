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

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;

/**
 * Compares the packs that the rows need with the files. The rows with the lengths of the packs are enough while they match
 * the files. Otherwise the whole index of blocks is read, because earlier releases add and delete packs without such rows.
 */
final class PackCatalog {
    private final Map<Long, Long> sizes;
    private final Map<Long, Long> recorded;
    /** Bytes that each pack must have. */
    private final Map<Long, Long> needed = new HashMap<>();

    private final long recordedLast;
    private final long last;

    /** {@code sizes} has the bytes of each file, by its number. */
    PackCatalog(Datastore rows, Map<Long, Long> sizes) {
        this.sizes = sizes;
        recorded = PackRows.lengths(rows);
        recordedLast = PackRows.lastNumber(rows);
        Set<Long> unsynced = PackRows.unsynced(rows);
        needed.putAll(recorded);
        needed.keySet().removeAll(unsynced);
        if (recordedLast == 0
                || !recorded.keySet().containsAll(sizes.keySet())
                || !damaged().isEmpty()) {
            readIndex(rows);
            needed.keySet().removeAll(unsynced);
        }
        last = Stream.of(sizes.keySet(), recorded.keySet(), needed.keySet(), unsynced)
                .flatMap(Set::stream)
                .reduce(recordedLast, Math::max);
    }

    private void readIndex(Datastore rows) {
        needed.clear();
        try (Cursor<Row> places = PackRows.places(rows)) {
            for (Row row = PackRows.nextReadable(places); row != null; row = PackRows.nextReadable(places)) {
                Place place = Place.decode(row.value());
                needed.merge(place.pack(), place.offset() + place.length(), Math::max);
            }
        }
        // A shorter recorded length is a loss that the operator has accepted.
        needed.replaceAll((pack, end) -> Math.min(end, recorded.getOrDefault(pack, end)));
    }

    /** The packs that are missing or too short. */
    List<Long> damaged() {
        return needed.keySet().stream()
                .filter(pack -> sizes.getOrDefault(pack, 0L) < needed.getOrDefault(pack, 0L))
                .sorted()
                .toList();
    }

    /** The highest number that a pack has ever had. */
    long lastNumber() {
        return last;
    }

    /** The changes that make the rows match the files, which accepts the loss of {@link #damaged} packs. */
    WriteBatch corrections() {
        WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);
        Set<Long> packs = new HashSet<>(sizes.keySet());
        packs.addAll(needed.keySet());
        for (long pack : packs) {
            long size = sizes.getOrDefault(pack, 0L);
            if (recorded.getOrDefault(pack, Long.MAX_VALUE) > size) {
                PackRows.putLength(batch, pack, size);
            }
        }
        recorded.keySet().stream()
                .filter(pack -> !packs.contains(pack))
                .forEach(pack -> batch.delete(Space.META, PackRows.length(pack)));
        if (last > recordedLast) {
            PackRows.putLastNumber(batch, last);
        }
        return batch;
    }
}
