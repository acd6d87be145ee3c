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
package org.pinion.pintracker.map;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.pintracker.common.StoredRows;
import org.pinion.pintracker.common.TrackRow;
import org.pinion.pintracker.common.TrackRow.Phase;
import org.pinion.pintracker.common.TrackRows;
import org.pinion.pintracker.common.Tracked;
import org.pinion.spi.flow.Cursor;

/**
 * Keeps all rows in memory and writes them through to the datastore. Only the reasons of failures are read from the
 * datastore on demand. Until loading has finished, reads go to the datastore, so statuses are always correct.
 */
final class MemoryRows implements TrackRows {
    /** The number of rows that are loaded before the lane processes changes of the pin set again. */
    private static final int ROWS_AT_ONCE = 4096;

    private static final String REASON_AWAY = "the reason cannot be read because the datastore is unavailable";

    /** Added to the phase in the table for a row that is {@link TrackRow#recursive}. */
    private static final int RECURSIVE = Phase.values().length;

    private final StoredRows stored;
    private volatile CidTable table = new CidTable();
    private volatile boolean loaded;

    MemoryRows(StoredRows stored) {
        this.stored = stored;
    }

    @Override
    public boolean isThere() {
        return stored.isThere();
    }

    /** Loaded rows remain readable while the datastore is unavailable. */
    @Override
    public boolean isReadable() {
        return loaded || stored.isThere();
    }

    @Override
    public @Nullable Cid load(@Nullable Cid after) {
        if (after == null) {
            loaded = false;
            table = new CidTable();
        }
        Cid last = after;
        try (Cursor<Tracked> rows = stored.list(after)) {
            for (int i = 0; i < ROWS_AT_ONCE; i++) {
                Tracked next = rows.next();
                TrackRow row = next == null ? null : next.row();
                if (next == null || row == null) {
                    loaded = true;
                    return null;
                }
                last = next.cid();
                remember(last, row);
            }
        }
        return last;
    }

    @Override
    public @Nullable TrackRow get(Cid cid) {
        if (!loaded) {
            return stored.get(cid);
        }
        CidTable.Entry entry = table.get(cid);
        return entry == null ? null : row(cid, entry);
    }

    @Override
    public void put(Cid cid, TrackRow row) {
        stored.put(cid, row);
        remember(cid, row);
    }

    @Override
    public void putAll(List<Tracked> rows) {
        stored.putAll(rows);
        rows.forEach(tracked -> remember(tracked.cid(), Objects.requireNonNull(tracked.row())));
    }

    private void remember(Cid cid, TrackRow row) {
        table.put(cid, phase(row), row.sinceMillis());
    }

    @Override
    public void delete(Cid cid) {
        stored.delete(cid);
        table.remove(cid);
    }

    @Override
    public Cursor<Tracked> list(@Nullable Cid after) {
        if (!loaded) {
            return stored.list(after);
        }
        return table.list(after).map(entry -> {
            Cid cid = entry.cid();
            return new Tracked(cid, null, row(cid, entry));
        });
    }

    @Override
    public long count(Phase phase) {
        return table.count((byte) phase.ordinal()) + table.count((byte) (phase.ordinal() + RECURSIVE));
    }

    private TrackRow row(Cid cid, CidTable.Entry entry) {
        Phase phase = Phase.values()[entry.phase() % RECURSIVE];
        TrackRow row = switch (phase) {
            case PINNED -> TrackRow.pinned(entry.sinceMillis());
            case LOST -> TrackRow.lost(entry.sinceMillis());
            case PIN_ERROR, UNPIN_ERROR -> failed(cid, phase, entry.sinceMillis());
        };
        return row.withRecursive(entry.phase() >= RECURSIVE);
    }

    private TrackRow failed(Cid cid, Phase phase, long sinceMillis) {
        if (!stored.isThere()) {
            // a listing would wait for the datastore at every row
            return new TrackRow(phase, 0, false, sinceMillis, REASON_AWAY);
        }
        TrackRow row = stored.get(cid);
        // null if the row has just been deleted
        return row == null ? new TrackRow(phase, 0, false, sinceMillis, "") : row;
    }

    private static byte phase(TrackRow row) {
        return (byte) (row.phase().ordinal() + (row.recursive() ? RECURSIVE : 0));
    }
}
