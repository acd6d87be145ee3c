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
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.pinion.common.ByteArrays;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;

/** The rows that describe segments and disks. */
final class SegmentRows {
    static final Column<Long, byte[]> SEGMENTS = Column.source(
            Space.META,
            "store/segment/",
            ColumnCodec.LONG.describedAs("u64 segment"),
            ColumnCodec.BYTES.describedAs("as in Segment"),
            "the catalogue of segments");

    private static final Column<byte[], Integer> MEMBERS = Column.derived(
            Space.META,
            "store/within/",
            ColumnCodec.BYTES.describedAs("u64 segment, u64 end, the block's key"),
            ColumnCodec.INT.describedAs("u32 bytes that it occupies"),
            "the blocks of a segment, written with their places");

    static final Column<Long, String> DISKS = Column.source(
            Space.META,
            "store/disk/",
            ColumnCodec.LONG.describedAs("u64 ID"),
            ColumnCodec.TEXT.describedAs("folder"),
            "where a data disk was last seen");

    private static final SingleRow<Long> LAST_NUMBER = SingleRow.source(
            Space.META, "store/lastsegment", ColumnCodec.LONG, "the highest number that a segment has had");

    private SegmentRows() {}

    /** A block as its segment lists it. The row is stale if the block was replaced while its place was corrupt. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Member(long segment, long end, byte[] key, int bytes) {
        static Member of(byte[] key, Place place) {
            return new Member(place.segment(), place.end(), key, place.occupiedBytes());
        }

        private static Member decode(Column.Entry<byte[], Integer> row) {
            ByteBuffer in = ByteBuffer.wrap(row.key());
            long segment = in.getLong();
            long end = in.getLong();
            byte[] key = Arrays.copyOfRange(row.key(), in.position(), in.limit());
            return new Member(segment, end, key, row.value());
        }

        boolean isAt(Place place) {
            return place.segment() == segment && place.end() == end;
        }

        byte[] row() {
            return MEMBERS.key(ByteArrays.concat(position(segment, end), key));
        }

        void putInto(WriteBatch batch) {
            batch.put(MEMBERS, ByteArrays.concat(position(segment, end), key), bytes);
        }
    }

    private static byte[] position(long segment, long end) {
        return ByteBuffer.allocate(2 * Long.BYTES).putLong(segment).putLong(end).array();
    }

    static void put(WriteBatch batch, Segment segment) {
        batch.put(SEGMENTS, segment.number(), segment.encode());
    }

    /** The readable entries of the catalogue from a number on. */
    static Cursor<Segment> segments(Datastore rows, long from) {
        return CorruptDataException.skipIn(SEGMENTS.scan(rows, from, null))
                .map(row -> Segment.decode(row.key(), row.value()));
    }

    /** The blocks that end behind the first {@code bytes} of a segment. */
    static Cursor<Member> membersBehind(Datastore rows, long segment, long bytes) {
        return members(rows, segment, bytes, Long.MAX_VALUE);
    }

    /** The blocks of a segment with {@code after < end <= upTo}, in the order of the file. */
    static Cursor<Member> members(Datastore rows, long segment, long after, long upTo) {

        // Keys are unsigned, so the successor of Long.MAX_VALUE still sorts behind it.
        return MEMBERS.scan(rows, position(segment, after + 1), position(segment, upTo + 1))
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
        batch.deleteAll(MEMBERS);
    }

    static void putLastNumber(WriteBatch batch, long number) {
        batch.put(LAST_NUMBER, number);
    }

    /** Returns 0 if no number is recorded or its row is corrupt. */
    static long lastNumber(Datastore rows) {
        return PackRows.numberAt(rows, LAST_NUMBER, 0);
    }

    static void putDisk(WriteBatch batch, long id, Path folder) {
        batch.put(DISKS, id, folder.toString());
    }

    /** The folders of the data disks by their IDs. */
    static Map<Long, Path> disks(Datastore rows) {
        Map<Long, Path> disks = new HashMap<>();
        CorruptDataException.skipIn(DISKS.scan(rows)).forEach(row -> disks.put(row.key(), Path.of(row.value())));
        return disks;
    }
}
