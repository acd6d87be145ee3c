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

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.pinion.datastore.rocksdb.SegmentRows.Member;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;

/**
 * One atomic write that keeps the places of blocks, the members of segments and the catalogue consistent. It holds the
 * catalogue's lock until it is closed.
 */
final class IndexEdit implements AutoCloseable {
    private final SegmentCatalog catalog;
    private final WriteBatch batch;
    private final Map<Long, Segment> segments = new HashMap<>();
    /** The places that this edit has changed; empty for a removed one. */
    private final NavigableMap<byte[], Optional<Place>> places = new TreeMap<>(Arrays::compareUnsigned);

    IndexEdit(SegmentCatalog catalog, Purpose purpose) {
        this.catalog = catalog;
        batch = new WriteBatch(purpose);
        catalog.lock();
    }

    /** For other changes that belong to the same write. */
    WriteBatch batch() {
        return batch;
    }

    /** Gives a place to a block that has none in the store, or whose place this edit has removed. */
    void place(byte[] key, Place place) {
        if (places.containsKey(key)) {
            unplace(key);
        }
        places.put(key, Optional.of(place));
        batch.put(PackRows.PLACES, key, place);
        Member.of(key, place).putInto(batch);
        update(
                place.segment(),
                segment -> segment.withLength(Math.max(segment.length(), place.end()))
                        .withLive(segment.live() + place.occupiedBytes()));
    }

    /** Removes the place of a block, even a corrupt one, and returns whether there was one. */
    boolean unplace(byte[] key) {
        try {
            Optional<Place> changed = places.get(key);
            Place place = changed != null ? changed.orElse(null) : PackRows.placeOf(catalog.rows(), key);
            if (place == null) {
                return false;
            }
            unplace(key, place);
        } catch (CorruptDataException e) {
            batch.delete(PackRows.PLACES, key);
        }
        return true;
    }

    /** Removes a place that the caller has read during this edit. */
    void unplace(byte[] key, Place place) {
        places.put(key, Optional.empty());
        batch.delete(PackRows.PLACES, key);
        removeMember(Member.of(key, place));
    }

    /** Removes the places of a range of blocks, and returns whether there were any. */
    boolean unplaceRange(byte[] from, byte[] to) {
        if (Arrays.compareUnsigned(from, to) >= 0) {
            return false;
        }
        List<byte[]> keys = new ArrayList<>(places.subMap(from, to).keySet());
        CorruptDataException.skipIn(PackRows.places(catalog.rows(), from, to)).forEach(block -> keys.add(block.key()));
        keys.forEach(this::unplace);
        batch.deleteRange(Space.META, PackRows.PLACES.key(from), PackRows.PLACES.key(to));
        return !keys.isEmpty();
    }

    /** Removes a member whose row exists. */
    void removeMember(Member member) {
        batch.delete(Space.META, member.row());
        update(member.segment(), segment -> segment.withLive(Math.max(0, segment.live() - member.bytes())));
    }

    /** Does nothing for a segment whose entry is lost; {@link SegmentCheck} restores it from the members. */
    void update(long number, UnaryOperator<Segment> change) {
        Segment segment = segments.containsKey(number) ? segments.get(number) : catalog.get(number);
        if (segment != null) {
            segments.put(number, change.apply(segment));
        }
    }

    void commit(Durability durability) {
        for (Segment segment : segments.values()) {
            SegmentRows.put(batch, segment);
        }
        catalog.rows().write(batch, durability);
        segments.values().forEach(catalog::remember);
    }

    @Override
    public void close() {
        catalog.unlock();
    }
}
