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
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.StoreFormat;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;

/**
 * The rows of {@code META} that describe segments and disks. Numbers have 8 bytes, big-endian.
 *
 * <pre>
 * store/segment/  segment                    its {@link Segment}, to which format 5 appends three numbers
 * store/within/   segment, end, block's key  the bytes that the block occupies; written with the block's place
 * store/lastsegment                          the highest number that a segment has had
 * store/disk/     ID of a data disk          the folder in which it was last seen
 * </pre>
 */
final class SegmentRows {
    private static final byte[] SEGMENTS = PackRows.ascii("store/segment/");
    private static final byte[] MEMBERS = PackRows.ascii("store/within/");
    private static final byte[] DISKS = PackRows.ascii("store/disk/");
    private static final byte[] LAST_NUMBER = PackRows.ascii("store/lastsegment");

    private SegmentRows() {}

    /** A block as its segment lists it. The row is stale if the block was replaced while its place was corrupt. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Member(long segment, long end, byte[] key, int bytes) {
        static Member of(byte[] key, Place place) {
            return new Member(place.segment(), place.end(), key, place.occupiedBytes());
        }

        private static Member decode(Row row) {
            ByteBuffer in = ByteBuffer.wrap(row.key()).position(MEMBERS.length);
            long segment = in.getLong();
            long end = in.getLong();
            byte[] key = Arrays.copyOfRange(row.key(), in.position(), in.limit());
            return new Member(segment, end, key, ByteBuffer.wrap(row.value()).getInt());
        }

        boolean isAt(Place place) {
            return place.segment() == segment && place.end() == end;
        }

        byte[] row() {
            return ByteBuffer.allocate(MEMBERS.length + 2 * Long.BYTES + key.length)
                    .put(MEMBERS)
                    .putLong(segment)
                    .putLong(end)
                    .put(key)
                    .array();
        }

        void putInto(WriteBatch batch) {
            batch.put(
                    Space.META,
                    row(),
                    ByteBuffer.allocate(Integer.BYTES).putInt(bytes).array());
        }
    }

    static byte[] segment(long number) {
        return PackRows.numbered(SEGMENTS, number);
    }

    static void put(WriteBatch batch, Segment segment) {
        batch.put(Space.META, segment(segment.number()), segment.encode());
    }

    /** The readable entries of the catalogue from a number on. */
    static Cursor<Segment> segments(Datastore rows, long from) {
        return CorruptDataException.skipIn(rows.scan(Space.META, segment(from), segment(Long.MAX_VALUE)))
                .map(row -> Segment.decode(ByteBuffer.wrap(row.key()).getLong(SEGMENTS.length), row.value()));
    }

    /** The blocks that end behind the first {@code bytes} of a segment. */
    static Cursor<Member> membersBehind(Datastore rows, long segment, long bytes) {
        return members(rows, segment, bytes, Long.MAX_VALUE);
    }

    /** The blocks of a segment with {@code after < end <= upTo}, in the order of the file. */
    static Cursor<Member> members(Datastore rows, long segment, long after, long upTo) {
        byte[] prefix = PackRows.numbered(MEMBERS, segment);
        // Keys are unsigned, so the successor of Long.MAX_VALUE still sorts behind it.
        return rows.scan(Space.META, PackRows.numbered(prefix, after + 1), PackRows.numbered(prefix, upTo + 1))
                .map(Member::decode);
    }

    /** Whether a block ends behind the first {@code bytes} of a segment, or corrupt rows leave that open. */
    static boolean isUsedBehind(Datastore rows, long segment, long bytes) {
        try (Cursor<Member> members = membersBehind(rows, segment, bytes)) {
            return members.next() != null;
        } catch (CorruptDataException e) {
            return true;
        }
    }

    static void deleteAllMembers(WriteBatch batch) {
        batch.deleteRange(Space.META, MEMBERS, PackRows.numbered(MEMBERS, Long.MAX_VALUE));
    }

    static void putLastNumber(WriteBatch batch, long number) {
        StoreFormat.mark(batch, PackingStore.FORMAT);
        batch.put(Space.META, LAST_NUMBER, PackRows.number(number));
    }

    /** Returns 0 if no number is recorded or its row is corrupt. */
    static long lastNumber(Datastore rows) {
        return PackRows.numberAt(rows, LAST_NUMBER, 0);
    }

    static byte[] disk(long id) {
        return PackRows.numbered(DISKS, id);
    }

    static void putDisk(WriteBatch batch, long id, Path folder) {
        batch.put(Space.META, disk(id), folder.toString().getBytes(StandardCharsets.UTF_8));
    }

    /** The folders of the data disks by their IDs. */
    static Map<Long, Path> disks(Datastore rows) {
        Map<Long, Path> disks = new HashMap<>();
        try (Cursor<Row> all = CorruptDataException.skipIn(rows.scan(Space.META, DISKS, disk(-1)))) {
            for (Row row = all.next(); row != null; row = all.next()) {
                disks.put(
                        ByteBuffer.wrap(row.key()).getLong(DISKS.length),
                        Path.of(new String(row.value(), StandardCharsets.UTF_8)));
            }
        }
        return disks;
    }
}
