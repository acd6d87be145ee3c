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
package org.pinion.pintracker.common;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;

/**
 * Stores the tracker's rows, and the marks of a reconciliation, in the datastore. Writes are not synced, because lost
 * rows are rebuilt from the pin set and the IPFS node. Only the tracker's lane writes rows, and only the running
 * reconciliation writes marks; any thread reads.
 *
 * <pre>
 * r &lt;CID bytes&gt; = row        m &lt;CID bytes&gt; = one byte, the pin status on the IPFS node
 * </pre>
 */
public final class StoredRows implements TrackRows {
    private static final byte ROW = 'r';
    private static final byte MARK = 'm';
    private static final int MARKS_AT_ONCE = 512;
    private static final int MOST_UNWRITTEN = 10_000;

    private final Part<Datastore> store;
    private final AtomicLongArray counts = new AtomicLongArray(TrackRow.Phase.values().length);
    /** Whether {@link #counts} match the datastore. */
    private volatile boolean counted;
    /** Rows that a full disk refused. They stay in memory so that the status can report the full disk. */
    private final Map<Cid, TrackRow> unwritten = new ConcurrentHashMap<>();

    /** Looks up the current datastore for each call. */
    public StoredRows(Part<Datastore> store) {
        this.store = store;
    }

    @Override
    public boolean isThere() {
        return store.now() != null;
    }

    @Override
    public boolean isReadable() {
        return isThere();
    }

    @Override
    public @Nullable TrackRow get(Cid cid) {
        TrackRow late = unwritten.get(cid);
        return late == null ? stored(cid) : late;
    }

    private @Nullable TrackRow stored(Cid cid) {
        byte[] value = store.get().get(Space.TRACKER, key(ROW, cid));
        return value == null ? null : TrackRow.decode(value);
    }

    @Override
    public void put(Cid cid, TrackRow row) {
        putAll(Map.of(cid, row));
    }

    @Override
    public void putAll(Map<Cid, TrackRow> rows) {
        WriteBatch batch = new WriteBatch(Purpose.RECORDS);
        List<TrackRow> replaced = new ArrayList<>();
        rows.forEach((cid, row) -> {
            TrackRow old = stored(cid);
            if (old != null) {
                replaced.add(old);
            }
            batch.put(Space.TRACKER, key(ROW, cid), row.encode());
        });
        try {
            store.get().write(batch, Durability.LATER);
        } catch (ClusterException e) {
            if (e.code() != ErrorCode.STORAGE || unwritten.size() >= MOST_UNWRITTEN) {
                throw e;
            }
            unwritten.putAll(rows);
            return;
        }
        replaced.forEach(old -> count(old, -1));
        rows.forEach((cid, row) -> {
            unwritten.remove(cid);
            count(row, 1);
        });
    }

    @Override
    public void delete(Cid cid) {
        unwritten.remove(cid);
        TrackRow old = stored(cid);
        if (old != null) {
            store.get().write(new WriteBatch().delete(Space.TRACKER, key(ROW, cid)), Durability.LATER);
            count(old, -1);
        }
    }

    @Override
    public Cursor<Tracked> list(@Nullable Cid after) {
        return scan(ROW, after).map(row -> new Tracked(cid(row.key()), null, TrackRow.decode(row.value())));
    }

    /** Skips the scan if there are no failures, which is the usual case. */
    @Override
    public Cursor<Tracked> failed() {
        if (counted && count(TrackRow.Phase.PIN_ERROR) + count(TrackRow.Phase.UNPIN_ERROR) == 0) {
            return Cursor.empty();
        }
        return scan(ROW, null)
                .filter(row -> TrackRow.isFailure(row.value()))
                .map(row -> new Tracked(cid(row.key()), null, TrackRow.decode(row.value())));
    }

    @Override
    public long count(TrackRow.Phase phase) {
        return counts.get(phase.ordinal());
    }

    /** Counts all rows in one call, which takes about a second per million. */
    @Override
    public @Nullable Cid load(@Nullable Cid after) {
        counted = false;
        long[] found = new long[counts.length()];
        scan(ROW, null)
                .forEach(row -> found[TrackRow.decode(row.value()).phase().ordinal()]++);
        for (int phase = 0; phase < found.length; phase++) {
            counts.set(phase, found[phase]);
        }
        counted = true;
        return null;
    }

    private void count(TrackRow row, int by) {
        counts.addAndGet(row.phase().ordinal(), by);
    }

    @Override
    public Marks marks() {
        clearMarks();
        return new StoredMarks();
    }

    private void clearMarks() {
        store.get()
                .write(
                        new WriteBatch().deleteRange(Space.TRACKER, new byte[] {MARK}, new byte[] {MARK + 1}),
                        Durability.LATER);
    }

    /** In the datastore: no set of CIDs is ever in memory. */
    private final class StoredMarks implements Marks {
        private WriteBatch batch = new WriteBatch(Purpose.RECORDS);

        @Override
        public void add(Cid cid, int ipfsStatus) {
            batch.put(Space.TRACKER, key(MARK, cid), new byte[] {(byte) ipfsStatus});
            if (batch.changes().size() >= MARKS_AT_ONCE) {
                write();
            }
        }

        private void write() {
            store.get().write(batch, Durability.LATER);
            batch = new WriteBatch(Purpose.RECORDS);
        }

        @Override
        public Cursor<Mark> list(@Nullable Cid after) {
            if (!batch.isEmpty()) {
                write();
            }
            return scan(MARK, after).map(row -> new Mark(cid(row.key()), row.value()[0]));
        }

        @Override
        public void close() {
            if (isThere()) {
                clearMarks(); // otherwise the next reconciliation clears them
            }
        }
    }

    private Cursor<Row> scan(byte prefix, @Nullable Cid after) {
        byte[] from = {prefix};
        if (after != null) {
            byte[] last = key(prefix, after);
            from = java.util.Arrays.copyOf(last, last.length + 1); // the first key after it
        }
        return store.get().scan(Space.TRACKER, from, new byte[] {(byte) (prefix + 1)});
    }

    private static byte[] key(byte prefix, Cid cid) {
        java.nio.ByteBuffer out = java.nio.ByteBuffer.allocate(1 + cid.size());
        out.put(prefix);
        cid.writeTo(out);
        return out.array();
    }

    private static Cid cid(byte[] key) {
        return Cid.ofBytes(java.util.Arrays.copyOfRange(key, 1, key.length));
    }
}
