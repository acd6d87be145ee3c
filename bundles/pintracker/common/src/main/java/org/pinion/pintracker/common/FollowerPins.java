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

import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;

/**
 * Records the pins that a follower has made itself; all others on its IPFS node are the volunteer's. A lost entry only keeps
 * a pin, so writes are not synced. {@code ipfs-cluster-follow leave} reads these keys too. Runs in the tracker's lane.
 */
final class FollowerPins {

    private static final Column<Cid, byte[]> MADE = Column.source(
            Space.TRACKER,
            "f",
            ColumnCodec.CID,
            ColumnCodec.EMPTY,
            "the pins that a follower has made itself, and may remove");

    private static final SingleRow<byte[]> ADOPTED = SingleRow.source(
            Space.TRACKER,
            "f",
            ColumnCodec.EMPTY,
            "the pins that were tracked before the first of those rows are among them");
    private static final int BATCH = 512;

    private final Part<Datastore> store;
    private final TrackRows rows;

    FollowerPins(Part<Datastore> store, TrackRows rows) {
        this.store = store;
        this.rows = rows;
    }

    /** The first call adopts the tracked pins, so it has to precede the first new row of a pin that the node has. */
    boolean contains(Cid cid) {
        if (!ADOPTED.exists(store.get())) {
            adopt();
        }
        return MADE.contains(store.get(), cid);
    }

    void add(Cid cid) {
        write(new WriteBatch(Purpose.RECORDS).mark(MADE, cid));
    }

    void remove(Cid cid) {
        write(new WriteBatch(Purpose.MAKING_ROOM).delete(MADE, cid));
    }

    /** A tracker without these entries has treated every pin as its own. A full peer needs the entries to unpin anything. */
    private void adopt() {
        WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);
        try (Cursor<Tracked> all = rows.list(null)) {
            for (Tracked tracked = all.next(); tracked != null; tracked = all.next()) {
                TrackRow row = tracked.row();
                if (row != null && row.phase() != TrackRow.Phase.PIN_ERROR) {
                    batch.mark(MADE, tracked.cid());
                }
                if (batch.changes().size() >= BATCH) {
                    write(batch);
                    batch = new WriteBatch(Purpose.MAKING_ROOM);
                }
            }
        }
        write(batch.mark(ADOPTED));
    }

    private void write(WriteBatch batch) {
        store.get().write(batch, Datastore.Durability.LATER);
    }
}
