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

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;

/**
 * The rows of {@code META} that locate blocks, and those that format 3 has for its packs. See also {@link SegmentRows}.
 *
 * <pre>
 * store/place/     key of a block      its {@link Place}
 * store/unsynced/  number of a pack    nothing: rows name the pack, but it may not be durable
 * store/pack/      number of a pack    its length in bytes; early releases do not write it
 * store/lastpack                       the highest number that a pack has had; deleted when all are converted
 * store/bypack/    pack, block's key   the place that the block had; see {@link PackConversion}
 * </pre>
 */
final class PackRows {
    private static final byte[] PLACES = ascii("store/place/");
    private static final byte[] PLACES_END = ascii("store/place0");
    private static final byte[] UNSYNCED = ascii("store/unsynced/");
    private static final byte[] LENGTHS = ascii("store/pack/");
    private static final byte[] BY_PACK = ascii("store/bypack/");
    private static final byte[] LAST_NUMBER = ascii("store/lastpack");

    private PackRows() {}

    static byte[] place(byte[] key) {
        return ByteBuffer.allocate(PLACES.length + key.length)
                .put(PLACES)
                .put(key)
                .array();
    }

    /**
     * The place of a block; null if it has none.
     *
     * @throws CorruptDataException with the block's key
     */
    static @Nullable Place placeOf(Datastore rows, byte[] key) {
        try {
            byte[] place = rows.get(Space.META, place(key));
            return place == null ? null : Place.decode(place);
        } catch (CorruptDataException e) {
            throw new CorruptDataException(String.valueOf(e.getMessage()), key, e);
        }
    }

    /** A block's key with its place. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Placed(byte[] key, Place place) {}

    /** The places of a range of blocks; {@code to} is not included, and null means to the end. */
    static Cursor<Placed> places(Datastore rows, byte[] from, byte @Nullable [] to) {
        return rows.scan(Space.META, place(from), to == null ? PLACES_END : place(to))
                .map(row -> new Placed(
                        Arrays.copyOfRange(row.key(), PLACES.length, row.key().length), Place.decode(row.value())));
    }

    static Cursor<Placed> readablePlaces(Datastore rows) {
        return CorruptDataException.skipIn(places(rows, new byte[0], null));
    }

    static byte[] unsynced(long pack) {
        return numbered(UNSYNCED, pack);
    }

    static Set<Long> unsynced(Datastore rows) {
        Set<Long> packs = new HashSet<>();
        try (Cursor<Row> all = CorruptDataException.skipIn(rows.scan(Space.META, UNSYNCED, unsynced(Long.MAX_VALUE)))) {
            for (Row row = all.next(); row != null; row = all.next()) {
                packs.add(ByteBuffer.wrap(row.key()).getLong(UNSYNCED.length));
            }
        }
        return packs;
    }

    static byte[] length(long pack) {
        return numbered(LENGTHS, pack);
    }

    static void putLength(WriteBatch batch, long pack, long bytes) {
        batch.put(Space.META, length(pack), number(bytes));
    }

    static void putLastNumber(WriteBatch batch, long pack) {
        batch.put(Space.META, LAST_NUMBER, number(pack));
    }

    /** Returns 0 if no number is recorded or its row is corrupt. */
    static long lastNumber(Datastore rows) {
        return numberAt(rows, LAST_NUMBER, 0);
    }

    static void putByPack(WriteBatch batch, Placed block) {
        byte[] key = ByteBuffer.allocate(BY_PACK.length + Long.BYTES + block.key().length)
                .put(BY_PACK)
                .putLong(block.place().file())
                .put(block.key())
                .array();
        batch.put(Space.META, key, block.place().encode());
    }

    /** The blocks that were in the packs from a number on, pack by pack. */
    static Cursor<Placed> byPack(Datastore rows, long from) {
        return rows.scan(Space.META, numbered(BY_PACK, from), numbered(BY_PACK, Long.MAX_VALUE))
                .map(row -> new Placed(
                        Arrays.copyOfRange(row.key(), BY_PACK.length + Long.BYTES, row.key().length),
                        Place.decode(row.value())));
    }

    static void forgetPacks(WriteBatch batch) {
        batch.deleteRange(Space.META, BY_PACK, numbered(BY_PACK, Long.MAX_VALUE));
        batch.deleteRange(Space.META, LENGTHS, length(Long.MAX_VALUE)).delete(Space.META, LAST_NUMBER);
    }

    /** The number in a row, or {@code otherwise} if the row is missing or corrupt. */
    static long numberAt(Datastore rows, byte[] key, long otherwise) {
        try {
            byte[] value = rows.get(Space.META, key);
            return value == null ? otherwise : ByteBuffer.wrap(value).getLong();
        } catch (CorruptDataException e) {
            return otherwise;
        }
    }

    static byte[] numbered(byte[] prefix, long number) {
        return ByteBuffer.allocate(prefix.length + Long.BYTES)
                .put(prefix)
                .putLong(number)
                .array();
    }

    static byte[] number(long value) {
        return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }

    static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
