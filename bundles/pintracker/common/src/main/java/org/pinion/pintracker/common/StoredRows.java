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

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.pintracker.common.share.PinAssignment;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.state.internal.PinState;

/**
 * Stores the tracker's rows in the datastore, atomically with their totals and their entries in the index of unfinished pins. Writes
 * are not synced, because lost rows are rebuilt from the pin set and the IPFS node. Only the tracker's lane writes; any thread reads.
 */
public final class StoredRows implements TrackRows {
    static final Column<Cid, TrackRow> ROWS = Column.derived(
            Space.TRACKER,
            "r",
            ColumnCodec.CID,
            ColumnCodec.ofBytes("as in TrackRow", TrackRow::encode, TrackRow::decode),
            "the phase, attempts, next retry and last error of each pin");
    private static final SingleRow<byte[]> TOTALS = SingleRow.derived(
            Space.TRACKER,
            "c",
            ColumnCodec.BYTES.describedAs("as in RowTotals"),
            "the counts and the digest of those rows, once all are counted");
    private static final int MOST_UNWRITTEN = 10_000;
    private static final int COUNTED_AT_ONCE = 4_096;

    private final Part<Datastore> store;
    private final Part<PinState> state;
    private final UnfinishedIndex index;

    /** Rows that a full disk refused. They stay in memory so that the status can report the full disk. */
    private final Map<Cid, TrackRow> unwritten = new ConcurrentHashMap<>();

    private @Nullable Datastore loadedFrom;
    private volatile RowTotals totals = new RowTotals();
    private boolean exact;

    /** While the rows are being counted, the totals of those up to {@link #recountedTo}. */
    private @Nullable RowTotals recount;

    private @Nullable Cid recountedTo;
    private volatile boolean refreshesTimes;

    StoredRows(Part<Datastore> store, Part<PinState> state, PinAssignment assignment) {
        this.store = store;
        this.state = state;
        index = new UnfinishedIndex(store, assignment);
    }

    UnfinishedIndex index() {
        return index;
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
        return late == null ? written(cid) : late;
    }

    /** The row on which the totals and the index are based. */
    @Nullable
    TrackRow written(Cid cid) {
        return ROWS.get(store.get(), cid);
    }

    Set<Cid> unwritten() {
        return unwritten.keySet();
    }

    /** Whether a pin that was pinned again gets a new time in its row. Only a running listing of the node's pins needs that write. */
    void refreshTimes(boolean on) {
        refreshesTimes = on;
    }

    @Override
    public void put(Cid cid, TrackRow row) {
        putAll(List.of(withPin(cid, row)));
    }

    @Override
    public void putAll(List<Tracked> rows) {
        try {
            write(rows, Purpose.RECORDS);
            rows.forEach(tracked -> unwritten.remove(tracked.cid()));
        } catch (ClusterException e) {
            if (e.code() != ErrorCode.STORAGE || unwritten.size() >= MOST_UNWRITTEN) {
                throw e;
            }
            rows.forEach(tracked -> unwritten.put(tracked.cid(), Objects.requireNonNull(tracked.row())));
        }
    }

    @Override
    public void delete(Cid cid) {
        unwritten.remove(cid);
        List<Tracked> removal = List.of(withPin(cid, null));
        try {
            write(removal, Purpose.MAKING_ROOM);
        } catch (ClusterException e) {
            if (e.code() != ErrorCode.STORAGE || !exact) {
                throw e;
            }
            // A full disk still takes deletions, so the totals stay in memory until the next write of a row.
            store.get().write(new WriteBatch(Purpose.MAKING_ROOM).delete(TOTALS), Datastore.Durability.LATER);
            exact = false;
            try {
                write(removal, Purpose.MAKING_ROOM);
            } finally {
                exact = true;
            }
        }
    }

    private Tracked withPin(Cid cid, @Nullable TrackRow row) {
        return new Tracked(cid, state.get().get(cid).orElse(null), row);
    }

    private void write(List<Tracked> rows, Purpose purpose) {
        Datastore current = loaded();
        WriteBatch batch = new WriteBatch(purpose);
        RowTotals all = totals.copy();
        RowTotals counted = recount == null ? null : recount.copy();
        for (Tracked now : rows) {
            Cid cid = now.cid();
            TrackRow before = written(cid);
            stageRow(batch, cid, before, now.row());
            index.stage(batch, now, before);
            all.replace(cid, before, now.row());
            if (counted != null && recountedTo != null && cid.compareTo(recountedTo) <= 0) {
                counted.replace(cid, before, now.row());
            }
        }
        if (!batch.isEmpty()) {
            current.write(exact ? batch.put(TOTALS, all.encode()) : batch, Datastore.Durability.LATER);
            totals = all;
            recount = counted;
        }
    }

    private void stageRow(WriteBatch batch, Cid cid, @Nullable TrackRow before, @Nullable TrackRow row) {
        if (row == null) {
            if (before != null) {
                batch.delete(ROWS, cid);
            }
        } else if (refreshesTimes || !row.confirms(before)) {
            batch.put(ROWS, cid, row);
        }
    }

    @Override
    public Cursor<Tracked> list(@Nullable Cid after) {
        return ROWS.scanAfter(store.get(), after).map(row -> new Tracked(row.key(), null, row.value()));
    }

    @Override
    public long count(TrackRow.Phase phase) {
        return Math.max(0, totals.count(phase));
    }

    /** The digest of the pinned rows, if they are counted. Runs in the lane. */
    OptionalLong digest() {
        loaded();
        return exact ? OptionalLong.of(totals.digest()) : OptionalLong.empty();
    }

    /** Reads only the totals. */
    @Override
    public @Nullable Cid load(@Nullable Cid after) {
        loaded();
        return null;
    }

    private Datastore loaded() {
        Datastore current = store.get();
        if (!current.equals(loadedFrom)) {
            RowTotals found = RowTotals.decode(derived(TOTALS));
            exact = found != null;
            totals = found == null ? new RowTotals() : found;
            recount = exact ? null : new RowTotals();
            recountedTo = null;
            loadedFrom = current;
        }
        return current;
    }

    /** Reads a row that can be made again, so that a corrupt one counts as missing. */
    byte @Nullable [] derived(SingleRow<byte[]> row) {
        try {
            return row.get(store.get());
        } catch (CorruptDataException unreadable) {
            return null;
        }
    }

    /** Stages the removal of the totals and the index, which are then built again. */
    void dropDerived(WriteBatch batch) {
        startRecount();
        exact = false;
        index.clear(batch.delete(TOTALS));
    }

    /** The present totals are reported until {@link #countMore} has ended. */
    void startRecount() {
        loaded();
        recount = new RowTotals();
        recountedTo = null;
    }

    /** Counts the next rows, if a count is running, and returns whether more are left. */
    boolean countMore() {
        Datastore current = loaded();
        RowTotals counted = recount;
        if (counted == null) {
            return false;
        }
        List<Tracked> some = list(recountedTo).take(COUNTED_AT_ONCE);
        for (Tracked tracked : some) {
            counted.replace(tracked.cid(), null, tracked.row());
            recountedTo = tracked.cid();
        }
        if (some.size() == COUNTED_AT_ONCE) {
            return true;
        }
        totals = counted;
        recount = null;
        exact = true;
        if (!Arrays.equals(derived(TOTALS), counted.encode())) {
            current.write(
                    new WriteBatch(Purpose.MAKING_ROOM).put(TOTALS, counted.encode()), Datastore.Durability.LATER);
        }
        return false;
    }
}
