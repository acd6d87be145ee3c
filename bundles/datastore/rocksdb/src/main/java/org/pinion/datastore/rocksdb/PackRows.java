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
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;

/**
 * The rows of {@code META} that tell of packs.
 *
 * <pre>
 * store/place/     key of a block      its {@link Place}
 * store/unsynced/  number of a pack    nothing: rows name it, but it may not be on the disk
 * store/pack/      number of a pack    its length in bytes
 * store/lastpack                       the highest number that a pack has had
 * </pre>
 */
final class PackRows {
    private static final byte[] PLACES = ascii("store/place/");
    private static final byte[] PLACES_END = ascii("store/place0");
    private static final byte[] UNSYNCED = ascii("store/unsynced/");
    private static final byte[] UNSYNCED_END = ascii("store/unsynced0");
    private static final byte[] LENGTHS = ascii("store/pack/");
    private static final byte[] LENGTHS_END = ascii("store/pack0");
    private static final byte[] LAST_NUMBER = ascii("store/lastpack");

    private PackRows() {}

    static byte[] place(byte[] key) {
        return ByteBuffer.allocate(PLACES.length + key.length)
                .put(PLACES)
                .put(key)
                .array();
    }

    /** The key of the block whose place a row has. */
    static byte[] keyOf(Row place) {
        return Arrays.copyOfRange(place.key(), PLACES.length, place.key().length);
    }

    static Cursor<Row> places(Datastore rows) {
        return rows.scan(Space.META, PLACES, PLACES_END);
    }

    /** The next row that can be read, or null at the end. */
    static @Nullable Row nextReadable(Cursor<Row> rows) {
        while (true) {
            try {
                return rows.next();
            } catch (CorruptDataException e) {
                // The reader of a block gets this exception, too.
            }
        }
    }

    /** Those of a range of blocks; {@code to} is not included, null = to the end. */
    static Cursor<Row> places(Datastore rows, byte[] from, byte @Nullable [] to) {
        return rows.scan(Space.META, place(from), to == null ? PLACES_END : place(to));
    }

    static byte[] unsynced(long pack) {
        return ByteBuffer.allocate(UNSYNCED.length + Long.BYTES)
                .put(UNSYNCED)
                .putLong(pack)
                .array();
    }

    static Set<Long> unsynced(Datastore rows) {
        Set<Long> packs = new HashSet<>();
        try (Cursor<Row> all = rows.scan(Space.META, UNSYNCED, UNSYNCED_END)) {
            for (Row row = nextReadable(all); row != null; row = nextReadable(all)) {
                packs.add(ByteBuffer.wrap(row.key()).getLong(UNSYNCED.length));
            }
        }
        return packs;
    }

    static byte[] length(long pack) {
        return ByteBuffer.allocate(LENGTHS.length + Long.BYTES)
                .put(LENGTHS)
                .putLong(pack)
                .array();
    }

    static void putLength(WriteBatch batch, long pack, long bytes) {
        batch.put(Space.META, length(pack), number(bytes));
    }

    /** By the number of the pack. */
    static Map<Long, Long> lengths(Datastore rows) {
        Map<Long, Long> lengths = new HashMap<>();
        try (Cursor<Row> all = rows.scan(Space.META, LENGTHS, LENGTHS_END)) {
            for (Row row = nextReadable(all); row != null; row = nextReadable(all)) {
                lengths.put(
                        ByteBuffer.wrap(row.key()).getLong(LENGTHS.length),
                        ByteBuffer.wrap(row.value()).getLong());
            }
        }
        return lengths;
    }

    static void putLastNumber(WriteBatch batch, long pack) {
        batch.put(Space.META, LAST_NUMBER, number(pack));
    }

    /** 0 if none is recorded or its row is corrupt. */
    static long lastNumber(Datastore rows) {
        try {
            byte[] value = rows.get(Space.META, LAST_NUMBER);
            return value == null ? 0 : ByteBuffer.wrap(value).getLong();
        } catch (CorruptDataException e) {
            return 0;
        }
    }

    private static byte[] number(long value) {
        return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
