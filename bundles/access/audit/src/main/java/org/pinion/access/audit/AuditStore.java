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
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;

/**
 * The stored log of this peer: a queue of numbered rows for each category. One thread writes, any thread reads, and all
 * methods block on the disk. The rows are in {@code META}, and the numbers in their keys are inverted, so that a scan
 * begins with the newest:
 *
 * <pre>
 * access/audit/ | u8 category               = u64 oldest | u64 next | u64 bytes | u64 dropped
 * access/audit/ | u8 category | u64 ~number = row
 * </pre>
 */
final class AuditStore {
    private static final byte[] PREFIX = "access/audit/".getBytes(StandardCharsets.UTF_8);
    private static final int KEY_BYTES = PREFIX.length + 1 + Long.BYTES;
    private static final int MAX_TRIMMED = 32_768;

    private final Part<Datastore> store;

    /**
     * What a category holds.
     *
     * @param oldest the number of its oldest row
     * @param next the number that its next row gets
     * @param bytes the size of its keys and values
     * @param dropped how many entries were never stored
     */
    record Extent(long oldest, long next, long bytes, long dropped) {
        long entries() {
            return next - oldest;
        }
    }

    record Numbered(long number, AuditRow row) {}

    AuditStore(Part<Datastore> store) {
        this.store = store;
    }

    Extent extent(AuditCategory category) {
        byte[] value = store.get().get(Space.META, extentKey(category));
        ByteBuffer in = value == null ? ByteBuffer.allocate(4 * Long.BYTES) : ByteBuffer.wrap(value);
        return new Extent(in.getLong(), in.getLong(), in.getLong(), in.getLong());
    }

    /** Appends cleaned rows durably, and adds to the count of dropped entries. */
    void append(AuditCategory category, List<AuditRow> rows, long dropped) {
        Extent before = extent(category);
        // Refusals must not use up the reserve of an almost full disk.
        WriteBatch batch = new WriteBatch(category.isChange() ? Purpose.RECORDS : Purpose.CONTENT);
        long next = before.next;
        for (AuditRow row : rows) {
            batch.put(Space.META, key(category, next++), row.encode());
        }
        put(batch, category, new Extent(before.oldest, next, before.bytes + batch.bytes(), before.dropped + dropped));
        store.get().write(batch, Datastore.Durability.SYNC);
    }

    /**
     * Deletes the oldest rows while the category is too large or they are too old.
     *
     * @return whether more may have to go
     */
    boolean trim(AuditCategory category, long maxBytes, long notBeforeMillis) {
        Extent before = extent(category);
        WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);
        long oldest = before.oldest;
        long bytes = before.bytes;
        while (oldest < before.next && oldest - before.oldest < MAX_TRIMMED) {
            byte[] value = store.get().get(Space.META, key(category, oldest));
            if (value != null && bytes <= maxBytes && ByteBuffer.wrap(value).getLong() >= notBeforeMillis) {
                break;
            }
            bytes -= value == null ? 0 : KEY_BYTES + value.length;
            batch.delete(Space.META, key(category, oldest++));
        }
        if (!batch.isEmpty()) {
            put(batch, category, new Extent(oldest, before.next, oldest == before.next ? 0 : bytes, before.dropped));
            store.get().write(batch, Datastore.Durability.LATER);
        }
        return oldest - before.oldest == MAX_TRIMMED;
    }

    /** The rows with numbers below a limit, the newest first. */
    Cursor<Numbered> below(AuditCategory category, long limit) {
        Extent extent = extent(category);
        long newest = Math.min(limit, extent.next) - 1;
        if (newest < extent.oldest) {
            return Cursor.empty();
        }
        byte[] end = Arrays.copyOf(key(category, extent.oldest), KEY_BYTES + 1);
        return store.get()
                .scan(Space.META, key(category, newest), end)
                .map(row -> new Numbered(
                        ~ByteBuffer.wrap(row.key()).getLong(KEY_BYTES - Long.BYTES), AuditRow.decode(row.value())));
    }

    private static void put(WriteBatch batch, AuditCategory category, Extent extent) {
        ByteBuffer value = ByteBuffer.allocate(4 * Long.BYTES)
                .putLong(extent.oldest)
                .putLong(extent.next)
                .putLong(extent.bytes)
                .putLong(extent.dropped);
        batch.put(Space.META, extentKey(category), value.array());
    }

    private static byte[] extentKey(AuditCategory category) {
        return Arrays.copyOf(key(category, 0), PREFIX.length + 1);
    }

    private static byte[] key(AuditCategory category, long number) {
        return ByteBuffer.allocate(KEY_BYTES)
                .put(PREFIX)
                .put(category.storedAs())
                .putLong(~number)
                .array();
    }
}
