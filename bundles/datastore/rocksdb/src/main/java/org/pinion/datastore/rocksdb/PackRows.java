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

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.CorruptDataException;
import org.pinion.spi.flow.Cursor;

/** The rows that locate blocks, and those that format 3 has for its packs. See also {@link SegmentRows}. */
final class PackRows {
    private static final ColumnCodec<Place> PLACE = ColumnCodec.ofBytes("as in Place", Place::encode, Place::decode);

    static final Column<byte[], Place> PLACES = Column.source(
            Space.META,
            "store/place/",
            ColumnCodec.BYTES.describedAs("the block's key"),
            PLACE,
            "where a block is in a segment or pack");

    static final Column<Long, byte[]> UNSYNCED = Column.source(
            Space.META,
            "store/unsynced/",
            ColumnCodec.LONG.describedAs("u64 pack"),
            ColumnCodec.EMPTY,
            "rows name a pack of format 3 that may not be durable");

    static final Column<Long, Long> LENGTHS = Column.source(
            Space.META,
            "store/pack/",
            ColumnCodec.LONG.describedAs("u64 pack"),
            ColumnCodec.LONG.describedAs("u64 bytes"),
            "the length of a pack; early releases do not write it");

    private static final Column<Map.Entry<Long, byte[]>, Place> BY_PACK = Column.derived(
            Space.META,
            "store/bypack/",
            ColumnCodec.pair(ColumnCodec.LONG, ColumnCodec.BYTES).describedAs("u64 pack, the block's key"),
            PLACE,
            "the place that a block had, while the packs are converted");

    private static final SingleRow<Long> LAST_NUMBER = SingleRow.source(
            Space.META,
            "store/lastpack",
            ColumnCodec.LONG,
            "the highest number that a pack has had, until all are converted");

    private PackRows() {}

    /**
     * The place of a block; null if it has none.
     *
     * @throws CorruptDataException with the block's key
     */
    static @Nullable Place placeOf(Datastore rows, byte[] key) {
        try {
            return PLACES.get(rows, key);
        } catch (CorruptDataException e) {
            throw new CorruptDataException(String.valueOf(e.getMessage()), key, e);
        }
    }

    /** A block's key with its place. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Placed(byte[] key, Place place) {}

    /** The places of a range of blocks; {@code to} is not included, and null means to the end. */
    static Cursor<Placed> places(Datastore rows, byte[] from, byte @Nullable [] to) {
        return PLACES.scan(rows, from, to).map(row -> new Placed(row.key(), row.value()));
    }

    static Cursor<Placed> readablePlaces(Datastore rows) {
        return CorruptDataException.skipIn(places(rows, new byte[0], null));
    }

    static Set<Long> unsynced(Datastore rows) {
        Set<Long> packs = new HashSet<>();
        CorruptDataException.skipIn(UNSYNCED.keysAfter(rows, null)).forEach(packs::add);
        return packs;
    }

    /** The length of a pack, or {@code otherwise} if its row is missing or corrupt. */
    static long lengthOf(Datastore rows, long pack, long otherwise) {
        try {
            return LENGTHS.getOr(rows, pack, otherwise);
        } catch (CorruptDataException e) {
            return otherwise;
        }
    }

    static void putLength(WriteBatch batch, long pack, long bytes) {
        batch.put(LENGTHS, pack, bytes);
    }

    static void putLastNumber(WriteBatch batch, long pack) {
        batch.put(LAST_NUMBER, pack);
    }

    /** Returns 0 if no number is recorded or its row is corrupt. */
    static long lastNumber(Datastore rows) {
        return numberAt(rows, LAST_NUMBER, 0);
    }

    static void putByPack(WriteBatch batch, Placed block) {
        batch.put(BY_PACK, Map.entry(block.place().file(), block.key()), block.place());
    }

    /** The blocks that were in the packs from a number on, pack by pack. */
    static Cursor<Placed> byPack(Datastore rows, long from) {
        return BY_PACK.scan(rows, Map.entry(from, new byte[0]), null)
                .map(row -> new Placed(row.key().getValue(), row.value()));
    }

    static void forgetPacks(WriteBatch batch) {
        batch.deleteAll(BY_PACK).deleteAll(LENGTHS).delete(LAST_NUMBER);
    }

    /** The number in a row, or {@code otherwise} if the row is missing or corrupt. */
    static long numberAt(Datastore rows, SingleRow<Long> row, long otherwise) {
        try {
            return row.getOr(rows, otherwise);
        } catch (CorruptDataException e) {
            return otherwise;
        }
    }
}
