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
package org.pinion.consensus.crdt.store;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.pinion.common.ByteArrays;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;

/**
 * Entries of a fixed length in 65,536 buckets. A row for each bucket would cost a small set a key for almost every entry, so the
 * 256 buckets with the same first byte share a row for their newest entries. When it is full, they move to the buckets' own rows.
 *
 * <pre>
 * prefix | first byte               = (second byte | entry)*
 * prefix | first byte | second byte = entry*
 * </pre>
 *
 * One thread writes, and any thread reads.
 */
final class BucketRows {
    private static final int MAX_SHARED_BYTES = 4096;

    private final Datastore store;
    private final Column<byte[], byte[]> column;
    private final int entryBytes;
    private final UnaryOperator<byte[]> normalize;

    /** @param normalize makes the value of a bucket's own row from its entries, which come oldest first and may repeat */
    BucketRows(Datastore store, Column<byte[], byte[]> column, int entryBytes, UnaryOperator<byte[]> normalize) {
        this.store = store;
        this.column = column;
        this.entryBytes = entryBytes;
        this.normalize = normalize;
    }

    /** Returns the entries of a bucket, oldest first. */
    byte[] get(short bucket) {
        // Entries only move from the shared row to the own one, so this order misses none during a write.
        byte[] shared = read(sharedKey((byte) (bucket >> 8)));
        ByteArrayOutputStream entries = new ByteArrayOutputStream();
        entries.writeBytes(read(ownKey(bucket)));
        for (int at = 0; at < shared.length; at += 1 + entryBytes) {
            if (shared[at] == (byte) bucket) {
                entries.write(shared, at + 1, entryBytes);
            }
        }
        return entries.toByteArray();
    }

    /**
     * Stages additions. Call it at most once per batch.
     *
     * @param entries each is two bytes that name its bucket, and then the entry
     */
    void add(WriteBatch batch, List<byte[]> entries) {
        Map<Byte, ByteArrayOutputStream> groups = new TreeMap<>();
        for (byte[] entry : entries) {
            groups.computeIfAbsent(entry[0], first -> new ByteArrayOutputStream())
                    .write(entry, 1, 1 + entryBytes);
        }
        groups.forEach((first, added) -> {
            byte[] key = sharedKey(first);
            byte[] before = read(key);
            byte[] shared = ByteArrays.concat(before, added.toByteArray());
            if (shared.length <= MAX_SHARED_BYTES) {
                batch.put(column.space(), key, shared);
                return;
            }
            spread(new Row(key, shared)).forEach((own, moved) -> addToOwnRow(batch, own, moved));
            if (before.length > 0) {
                batch.delete(column.space(), key);
            }
        });
    }

    /** Stages additions to the row with this key. Call it at most once per batch and row. */
    void addToOwnRow(WriteBatch batch, byte[] key, byte[] entries) {
        batch.put(column.space(), key, normalize.apply(ByteArrays.concat(read(key), entries)));
    }

    /** Opens a cursor over the buckets that have entries, in order, as if each had only its own row. */
    Cursor<Row> scan() {
        return new Buckets(column.rows(store));
    }

    /** Returns the entries of a shared row by the keys of their buckets' own rows. */
    private NavigableMap<byte[], byte[]> spread(Row shared) {
        NavigableMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
        byte[] value = shared.value();
        for (int at = 0; at < value.length; at += 1 + entryBytes) {
            rows.merge(
                    ByteArrays.concat(shared.key(), new byte[] {value[at]}),
                    Arrays.copyOfRange(value, at + 1, at + 1 + entryBytes),
                    ByteArrays::concat);
        }
        return rows;
    }

    private byte[] sharedKey(byte first) {
        return column.key(new byte[] {first});
    }

    private byte[] ownKey(short bucket) {
        return column.key(new byte[] {(byte) (bucket >> 8), (byte) bucket});
    }

    private byte[] read(byte[] key) {
        return Objects.requireNonNullElse(store.get(column.space(), key), CrdtRows.NOTHING);
    }

    /** Merges each shared row with the own rows of its buckets, which follow it in the scan. */
    private final class Buckets implements Cursor<Row> {
        private final Cursor<Row> stored;
        private NavigableMap<byte[], byte[]> pending = new TreeMap<>(Arrays::compareUnsigned);
        private @Nullable Row ahead;
        private boolean started;

        Buckets(Cursor<Row> stored) {
            this.stored = stored;
        }

        @Override
        public @Nullable Row next() {
            if (!started) {
                started = true;
                ahead = stored.next();
            }
            while (pending.isEmpty() && ahead != null && column.keyOf(ahead.key()).length == 1) {
                pending = spread(ahead);
                ahead = stored.next();
            }
            Row own = ahead;
            if (own != null && (pending.isEmpty() || Arrays.compareUnsigned(own.key(), pending.firstKey()) <= 0)) {
                ahead = stored.next();
                byte[] newer = pending.remove(own.key());
                return newer == null ? own : new Row(own.key(), normalize.apply(ByteArrays.concat(own.value(), newer)));
            }
            Map.Entry<byte[], byte[]> first = pending.pollFirstEntry();
            return first == null ? null : new Row(first.getKey(), normalize.apply(first.getValue()));
        }

        @Override
        public void close() {
            stored.close();
        }
    }
}
