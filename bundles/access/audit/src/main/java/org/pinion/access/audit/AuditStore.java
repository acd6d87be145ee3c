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
package org.pinion.access.audit;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.KeySearch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;

/**
 * The stored log of this peer: a queue of numbered rows for each category. One thread writes, any thread reads, and all methods block on the disk.
 *
 * <p>The oldest rows are packed into blocks, under the category's letter in upper case. They have their own extent.
 */
final class AuditStore {
    private static final SingleRow<Extent> EXTENTS = SingleRow.source(
            Space.META,
            "access/audit/{category}",
            ColumnCodec.ofLongs(
                    "u64 oldest, u64 next, u64 bytes, u64 dropped",
                    extent -> new long[] {extent.oldest, extent.next, extent.bytes, extent.dropped},
                    in -> new Extent(in.getLong(), in.getLong(), in.getLong(), in.getLong())),
            "which entries of a category the audit log has");

    private static final Column<Long, byte[]> ROWS = Column.source(
            Space.META,
            "access/audit/{category}",
            ColumnCodec.LONG.describedAs("u64 inverted number"),
            ColumnCodec.BYTES.describedAs(
                    "an entry; under a capital letter the compressed block of 128 that ends before the number"),
            "this peer's audit log, the newest first");

    private static final int KEY_BYTES = column((byte) 'a').key(0L).length;
    private static final int MAX_TRIMMED = 32_768;
    private static final int MAX_PACKED = 4_096;
    /** Holds the place of a row that a salvage has lost. */
    private static final byte[] LOST = {};

    private final Part<Datastore> store;

    /**
     * What a category holds.
     *
     * @param oldest the number of its oldest row
     * @param next the number that its next row gets
     * @param bytes the size of its keys and values before they are packed
     * @param dropped how many entries were never stored
     */
    record Extent(long oldest, long next, long bytes, long dropped) {
        long entries() {
            return next - oldest;
        }

        private Extent from(long newOldest, long freedBytes) {
            return new Extent(newOldest, next, newOldest == next ? 0 : bytes - freedBytes, dropped);
        }
    }

    record Numbered(long number, AuditRow row) {}

    AuditStore(Part<Datastore> store) {
        this.store = store;
    }

    Extent extent(AuditCategory category) {
        Extent single = extent(category.storedAs());
        Extent packed = extent(category.packedAs());
        return new Extent(single.oldest - packed.entries(), single.next, single.bytes + packed.bytes, single.dropped);
    }

    private Extent extent(byte kind) {
        return extentRow(kind).getOr(store.get(), new Extent(0, 0, 0, 0));
    }

    /** Appends cleaned rows durably, and adds to the count of dropped entries. */
    void append(AuditCategory category, List<AuditRow> rows, long dropped) {
        byte kind = category.storedAs();
        Extent before = extent(kind);
        // Refusals must not use up the reserve of an almost full disk.
        WriteBatch batch = new WriteBatch(category.isChange() ? Purpose.RECORDS : Purpose.CONTENT);
        long next = before.next;
        for (AuditRow row : rows) {
            batch.put(column(kind), ~next++, row.encode());
        }
        batch.put(
                extentRow(kind),
                new Extent(before.oldest, next, before.bytes + batch.bytes(), before.dropped + dropped));
        store.get().write(batch, Datastore.Durability.SYNC);
    }

    /**
     * Moves the oldest single rows into blocks, as far as they complete one. Call it after {@link #trim} has finished.
     *
     * @return whether more may be left
     */
    boolean pack(AuditCategory category) {
        Extent single = extent(category.storedAs());
        WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);
        long next = single.oldest;
        long bytes = 0;
        while (AuditBlock.end(next) <= single.next && next - single.oldest < MAX_PACKED) {
            List<byte[]> rows = new ArrayList<>();
            long end = AuditBlock.end(next);
            for (; next < end; next++) {
                byte[] row = single(category, next);
                rows.add(row);
                bytes += size(row);
                batch.delete(column(category.storedAs()), ~next);
            }
            batch.put(column(category.packedAs()), ~end, AuditBlock.encode(rows));
        }
        if (!batch.isEmpty()) {
            Extent packed = extent(category.packedAs());
            long oldest = packed.entries() == 0 ? single.oldest : packed.oldest;
            batch.put(extentRow(category.packedAs()), new Extent(oldest, next, packed.bytes + bytes, 0));
            batch.put(extentRow(category.storedAs()), single.from(next, bytes));
            store.get().write(batch, Datastore.Durability.LATER);
        }
        return AuditBlock.end(next) <= single.next;
    }

    /**
     * Deletes the oldest rows while the category is too large or they are too old.
     *
     * @return whether more may have to go
     */
    boolean trim(AuditCategory category, long maxBytes, long notBeforeMillis) {
        Extent single = extent(category.storedAs());
        Extent packed = extent(category.packedAs());
        // Before a gap, no packed row is within the limits for which the newer rows were deleted.
        long packedLimit = packed.next == single.oldest ? maxBytes - single.bytes : -1;
        long oldest = trimPacked(category, packed, packedLimit, notBeforeMillis);
        return oldest < packed.next
                ? oldest - packed.oldest >= MAX_TRIMMED
                : trimSingle(category, single, maxBytes, notBeforeMillis);
    }

    /** Returns the number of the oldest row that stays. */
    private long trimPacked(AuditCategory category, Extent before, long maxBytes, long notBeforeMillis) {
        WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);
        long oldest = before.oldest;
        long freed = 0;
        while (oldest < before.next && oldest - before.oldest < MAX_TRIMMED) {
            long end = AuditBlock.end(oldest);
            Column<Long, byte[]> blocks = column(category.packedAs());
            byte[] block = blocks.get(store.get(), ~end);
            List<byte[]> rows = block == null ? List.of() : AuditBlock.decode(blocks.key(~end), block);
            int gone = 0;
            while (gone < rows.size() && !stays(rows.get(gone), before.bytes - freed <= maxBytes, notBeforeMillis)) {
                freed += size(rows.get(gone++));
            }
            oldest = end - (rows.size() - gone);
            if (oldest < end) {
                if (gone > 0) {
                    batch.put(blocks, ~end, AuditBlock.encode(rows.subList(gone, rows.size())));
                }
                break;
            }
            batch.delete(blocks, ~end);
        }
        writeTrimmed(batch, category.packedAs(), before.from(oldest, freed));
        return oldest;
    }

    private boolean trimSingle(AuditCategory category, Extent before, long maxBytes, long notBeforeMillis) {
        WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);
        long oldest = before.oldest;
        long freed = 0;
        while (oldest < before.next && oldest - before.oldest < MAX_TRIMMED) {
            byte[] row = single(category, oldest);
            if (stays(row, before.bytes - freed <= maxBytes, notBeforeMillis)) {
                break;
            }
            freed += size(row);
            batch.delete(column(category.storedAs()), ~oldest++);
        }
        writeTrimmed(batch, category.storedAs(), before.from(oldest, freed));
        return oldest - before.oldest == MAX_TRIMMED;
    }

    private void writeTrimmed(WriteBatch batch, byte kind, Extent rest) {
        if (!batch.isEmpty()) {
            batch.put(extentRow(kind), rest);
            store.get().write(batch, Datastore.Durability.LATER);
        }
    }

    private static boolean stays(byte[] row, boolean fits, long notBeforeMillis) {
        return row.length > 0 && fits && ByteBuffer.wrap(row).getLong() >= notBeforeMillis;
    }

    private static long size(byte[] row) {
        return row.length == 0 ? 0 : KEY_BYTES + row.length;
    }

    private byte[] single(AuditCategory category, long number) {
        return Objects.requireNonNullElse(column(category.storedAs()).get(store.get(), ~number), LOST);
    }

    /** The rows with numbers below a limit, the newest first. */
    Cursor<Numbered> below(AuditCategory category, long limit) {
        return new Entries(category, limit);
    }

    /** Opens the blocks only after the last single row, so that it misses no row that is packed in the meantime. */
    private final class Entries implements Cursor<Numbered> {
        private final AuditCategory category;
        private final Deque<Numbered> unread = new ArrayDeque<>();
        private Cursor<Datastore.Row> stored;
        private boolean inBlocks;
        private long limit;

        Entries(AuditCategory category, long limit) {
            this.category = category;
            Extent single = extent(category.storedAs());
            this.limit = Math.min(limit, single.next);
            stored = scan(category.storedAs(), this.limit - 1, single.oldest);
        }

        @Override
        public @Nullable Numbered next() {
            while (unread.isEmpty() && limit > 0) {
                Datastore.Row row = stored.next();
                if (row != null) {
                    long number = ~column(category.storedAs()).keyOf(row.key());
                    if (inBlocks) {
                        add(AuditBlock.decode(row.key(), row.value()), number);
                    } else {
                        add(List.of(row.value()), number + 1);
                    }
                } else if (inBlocks) {
                    limit = 0;
                } else {
                    stored.close();
                    stored = scan(
                            category.packedAs(),
                            AuditBlock.end(limit - 1),
                            AuditBlock.end(extent(category.packedAs()).oldest));
                    inBlocks = true;
                }
            }
            return unread.poll();
        }

        private void add(List<byte[]> rows, long end) {
            for (int i = 1; i <= rows.size(); i++) {
                byte[] row = rows.get(rows.size() - i);
                long number = end - i;
                if (number < limit && row.length > 0) {
                    unread.add(new Numbered(number, AuditRow.decode(row)));
                    limit = number;
                }
            }
        }

        @Override
        public void close() {
            stored.close();
        }
    }

    private Cursor<Datastore.Row> scan(byte kind, long highest, long lowest) {
        return highest < lowest
                ? Cursor.empty()
                : store.get()
                        .scan(
                                Space.META,
                                column(kind).key(~highest),
                                KeySearch.successor(column(kind).key(~lowest)));
    }

    private static SingleRow<Extent> extentRow(byte kind) {
        return EXTENTS.with(Character.toString(kind));
    }

    private static Column<Long, byte[]> column(byte kind) {
        return ROWS.with(Character.toString(kind));
    }
}
