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

import org.jspecify.annotations.Nullable;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.flow.Cursor;

/** The rows that locate blocks. See also {@link SegmentRows}. */
final class PackRows {
    private static final ColumnCodec<Place> PLACE = ColumnCodec.ofBytes("as in Place", Place::encode, Place::decode);

    static final Column<byte[], Place> PLACES = Column.source(
            Space.META,
            "store/place/",
            ColumnCodec.BYTES.describedAs("the block's key"),
            PLACE,
            "where a block is in a segment");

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

    /** The number in a row, or {@code otherwise} if the row is missing or corrupt. */
    static long numberAt(Datastore rows, SingleRow<Long> row, long otherwise) {
        try {
            return row.getOr(rows, otherwise);
        } catch (CorruptDataException e) {
            return otherwise;
        }
    }
}
