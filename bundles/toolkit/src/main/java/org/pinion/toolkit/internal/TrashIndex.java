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
package org.pinion.toolkit.internal;

import java.nio.ByteBuffer;
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.owner.OwnerMarks;

/**
 * Encodes the rows that order the entries of the trash by the time of their unpin, the latest first. An entry can change during a scan,
 * so readers compare the two.
 */
final class TrashIndex {
    private static final Column<byte[], byte[]> UNPINS = Column.derived(
            Space.META,
            "trash/n/",
            ColumnCodec.BYTES.describedAs(
                    "u32 0 for every entry or the odd hash of its name, u64 descending time, CID"),
            ColumnCodec.EMPTY,
            "the entries of the trash, the latest unpin first");

    private static final byte[] BEHIND_CIDS = {-1};

    private TrashIndex() {}

    /** Objects are found by their keys, so the name of their pin needs no row. */
    static void put(WriteBatch batch, TrashEntry entry) {
        keys(entry)
                .limit(OwnerMarks.isOwnedOnlyBy(entry.pin(), OwnerMarks.OBJECT) ? 1 : 2)
                .forEach(key -> batch.mark(UNPINS, key));
    }

    static void delete(WriteBatch batch, TrashEntry entry) {
        keys(entry).forEach(key -> batch.delete(UNPINS, key));
    }

    /** The unpins between two times that may be of a pin with a name, or of any pin if that is empty; the latest first. */
    static Cursor<TrashProtocol.Match> scan(Datastore store, String name, long sinceMillis, long untilMillis) {
        if (sinceMillis > untilMillis) {
            return Cursor.empty();
        }
        return UNPINS.scan(store, key(name, untilMillis, new byte[0]), key(name, sinceMillis, BEHIND_CIDS))
                .map(row -> {
                    ByteBuffer in = ByteBuffer.wrap(row.key()).position(Integer.BYTES);
                    long millis = in.getLong() ^ Long.MAX_VALUE;
                    return new TrashProtocol.Match(Cid.read(in), millis);
                });
    }

    private static Stream<byte[]> keys(TrashEntry entry) {
        return Stream.of("", entry.pin().options().name())
                .distinct()
                .map(name -> key(name, entry.unpinnedMillis(), entry.cid().bytes()));
    }

    private static byte[] key(String name, long millis, byte[] cid) {
        return ByteBuffer.allocate(Integer.BYTES + Long.BYTES + cid.length)
                .putInt(name.isEmpty() ? 0 : (name.hashCode() << 1) | 1)
                .putLong(millis ^ Long.MAX_VALUE)
                .put(cid)
                .array();
    }
}
