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
package org.pinion.consensus.common;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.RecordReader;

/**
 * Remembers reads of records until their table changes. Each request reads its credential, its quota and its bucket, which seldom do. It
 * needs to hear of every write, so it lasts only as long as one run of the engine that writes them. Thread-safe; reads block on the disk.
 */
final class RecordCache implements RecordReader {
    private static final int MAX_BYTES = 1 << 20;

    /** About the size of the objects around a key. */
    private static final int ENTRY_BYTES = 200;

    private static final int MAX_ROWS_OF_SCAN = 8;

    /** Stands for a table that is being written. A commit appears at once in the datastore, but not here. */
    private static final Reads CHANGING = new Reads();

    private final Datastore store;
    private final Map<String, Reads> tables = new ConcurrentHashMap<>();
    private final AtomicLong bytes = new AtomicLong();

    /** What has been read of a table since its last change. A reader that a write overtakes fills an instance that nobody reads again. */
    private static final class Reads {
        final Map<String, Optional<byte[]>> values = new ConcurrentHashMap<>();
        final Map<String, List<ClusterRecord>> scans = new ConcurrentHashMap<>();
    }

    RecordCache(Datastore store) {
        this.store = store;
    }

    boolean isOf(Datastore other) {
        return store.equals(other);
    }

    private Reads readsOf(String table) {
        Reads reads = tables.get(table);
        if (reads == null) {
            count(ENTRY_BYTES);
            return tables.computeIfAbsent(table, first -> new Reads());
        }
        return reads;
    }

    /** Forgets everything at the limit, which costs a request a few reads. */
    private void count(long added) {
        if (bytes.addAndGet(added) > MAX_BYTES) {
            bytes.set(0);
            tables.values().removeIf(reads -> !reads.equals(CHANGING));
        }
    }

    @Override
    public Optional<byte[]> get(String table, String key) {
        Reads reads = readsOf(table);
        Optional<byte[]> value = reads.values.get(key);
        if (value == null) {
            value = RecordRows.value(store, table, key);
            if (!reads.equals(CHANGING)) {
                reads.values.put(key, value);
                count(ENTRY_BYTES + key.length() + value.map(row -> row.length).orElse(0));
            }
        }
        return value.map(byte[]::clone);
    }

    /** Only a short scan that its caller reads to the end is remembered, so none reads further than it would otherwise. */
    @Override
    public Cursor<ClusterRecord> scan(String table, String prefix, String fromKey) {
        if (!prefix.startsWith(fromKey)) {
            return RecordRows.records(store, table, prefix, fromKey);
        }
        Reads reads = readsOf(table);
        List<ClusterRecord> known = reads.scans.get(prefix);
        if (known != null) {
            return Cursor.of(known);
        }
        Cursor<ClusterRecord> stored = RecordRows.records(store, table, prefix);
        return reads.equals(CHANGING) ? stored : new RememberedScan(stored, reads, prefix);
    }

    /** Runs the write of some changes. For the one thread that writes. */
    void write(List<RecordChange> changes, Runnable write) {
        changes.forEach(change -> tables.put(change.table(), CHANGING));
        try {
            write.run();
        } finally {
            changes.forEach(change -> tables.remove(change.table(), CHANGING));
        }
    }

    private final class RememberedScan implements Cursor<ClusterRecord> {
        private final Cursor<ClusterRecord> stored;
        private final Reads reads;
        private final String prefix;

        /** Null once the scan is too long, or has failed. */
        private @Nullable List<ClusterRecord> rows = new ArrayList<>();

        RememberedScan(Cursor<ClusterRecord> stored, Reads reads, String prefix) {
            this.stored = stored;
            this.reads = reads;
            this.prefix = prefix;
        }

        @Override
        public @Nullable ClusterRecord next() {
            List<ClusterRecord> earlier = rows;
            // A caller may go on behind a corrupt row.
            rows = null;
            ClusterRecord row = stored.next();
            if (earlier != null && row == null) {
                reads.scans.put(prefix, List.copyOf(earlier));
                count(earlier.stream()
                                .mapToLong(one -> ENTRY_BYTES + one.key().length() + one.value().length)
                                .sum()
                        + ENTRY_BYTES
                        + prefix.length());
            } else if (earlier != null && earlier.size() < MAX_ROWS_OF_SCAN) {
                earlier.add(row);
                rows = earlier;
            }
            return row;
        }

        @Override
        public void close() {
            stored.close();
        }
    }
}
