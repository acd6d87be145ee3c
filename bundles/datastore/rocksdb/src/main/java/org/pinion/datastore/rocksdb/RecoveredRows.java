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

import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.pinion.common.Cursors;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.RecoveredBlocks;
import org.pinion.spi.flow.Cursor;

/** The rows that protect recovered blocks. Thread-safe. */
final class RecoveredRows implements RecoveredBlocks {
    private static final SingleRow<Long> COUNT =
            SingleRow.derived(Space.META, "store/recovered", ColumnCodec.LONG, "the number of recovered blocks");

    private final SegmentCatalog catalog;
    private final LongSupplier setAside;
    private final LongSupplier discarding;
    private volatile long count;

    /** {@code setAside} does {@link #setAsideBytes}, and {@code discarding} {@link #discardSetAside}. */
    RecoveredRows(SegmentCatalog catalog, LongSupplier setAside, LongSupplier discarding) {
        this.catalog = catalog;
        this.setAside = setAside;
        this.discarding = discarding;
        long stored = PackRows.numberAt(catalog.rows(), COUNT, -1);
        count = stored < 0 ? Cursors.count(scan(catalog.rows(), new byte[0])) : stored;
    }

    private static Cursor<byte[]> scan(Datastore rows, byte[] from) {
        return CorruptDataException.skipIn(KEYS.scan(rows, from, null)).map(Column.Entry::key);
    }

    /** Protects a block in a closed store, which then needs {@link #forgetCount}. */
    static void put(WriteBatch batch, byte[] key) {
        batch.mark(KEYS, key);
    }

    /** Has the next opening count the rows. */
    static void forgetCount(WriteBatch batch) {
        batch.delete(COUNT);
    }

    @Override
    public long count() {
        return count;
    }

    @Override
    public boolean contains(byte[] key) {
        try {
            return count > 0 && KEYS.contains(catalog.rows(), key);
        } catch (CorruptDataException e) {
            return true;
        }
    }

    @Override
    public List<byte[]> page(byte[] from, int limit) {
        return scan(catalog.rows(), from).take(limit);
    }

    /** Commits an edit together with the protection of blocks. */
    void protect(IndexEdit edit, List<byte[]> keys) {
        List<byte[]> added = distinct(keys).filter(key -> !contains(key)).toList();
        added.forEach(key -> put(edit.batch(), key));
        commit(edit, count + added.size());
    }

    @Override
    public void release(List<byte[]> keys) {
        try (IndexEdit edit = new IndexEdit(catalog, Purpose.MAKING_ROOM)) {
            List<byte[]> removed = distinct(keys).filter(this::contains).toList();
            if (!removed.isEmpty()) {
                removed.forEach(key -> edit.batch().delete(KEYS, key));
                commit(edit, count - removed.size());
            }
        }
    }

    private static Stream<byte[]> distinct(List<byte[]> keys) {
        Set<byte[]> distinct = new TreeSet<>(Arrays::compareUnsigned);
        distinct.addAll(keys);
        return distinct.stream();
    }

    private void commit(IndexEdit edit, long newCount) {
        edit.batch().put(COUNT, newCount);
        edit.commit(Durability.LATER);
        count = newCount;
    }

    @Override
    public long setAsideBytes() {
        return setAside.getAsLong();
    }

    @Override
    public long discardSetAside() {
        return discarding.getAsLong();
    }
}
