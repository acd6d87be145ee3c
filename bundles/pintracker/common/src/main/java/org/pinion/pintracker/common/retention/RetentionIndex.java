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
package org.pinion.pintracker.common.retention;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Cursors;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;

/**
 * The CIDs that {@link Retention} keeps. They are in the datastore because one failed peer can leave millions. The index is
 * derived: the catch-up restores a missing entry from the tracker's rows. Written in the tracker's lane; any thread reads.
 */
public final class RetentionIndex {
    private static final Column<Cid, byte[]> RETAINED = Column.derived(
            Space.TRACKER,
            "k",
            ColumnCodec.CID,
            ColumnCodec.EMPTY,
            "copies that are retained although they are allocated elsewhere");

    private final Part<Datastore> store;
    private final AtomicLong size = new AtomicLong();

    RetentionIndex(Part<Datastore> store) {
        this.store = store;
    }

    /** Counts the entries of a datastore that has just become available. */
    void load() {
        size.set(Cursors.count(list(null)));
    }

    public long size() {
        return size.get();
    }

    /** Returns whether the CID is new. */
    boolean add(Cid cid) {

        Datastore rows = store.get();
        if (RETAINED.contains(rows, cid)) {
            return false;
        }
        // A full peer needs the entry to ever release the copy.
        rows.write(new WriteBatch(Purpose.MAKING_ROOM).mark(RETAINED, cid), Datastore.Durability.LATER);
        size.incrementAndGet();
        return true;
    }

    void remove(Cid cid) {
        if (size.get() == 0) {
            return;
        }

        Datastore rows = store.now();
        if (rows != null && RETAINED.contains(rows, cid)) {
            rows.write(new WriteBatch(Purpose.MAKING_ROOM).delete(RETAINED, cid), Datastore.Durability.LATER);
            size.decrementAndGet();
        }
    }

    /** Lists the entries after a CID in order, or all if it is null. */
    public Cursor<Cid> list(@Nullable Cid after) {
        return RETAINED.keysAfter(store.get(), after);
    }
}
