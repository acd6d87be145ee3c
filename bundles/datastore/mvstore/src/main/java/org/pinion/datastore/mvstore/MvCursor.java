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
package org.pinion.datastore.mvstore;

import org.h2.mvstore.MVStore.TxCounter;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.flow.Cursor;

/** One snapshot scan. What it shows stays in the file until it ends. */
final class MvCursor implements Cursor<Row> {
    private final MvStore store;
    private final SpaceScan rows;
    private final TxCounter usage;

    /** Takes the snapshot; the caller holds the store's use lock. */
    MvCursor(MvStore store, SpaceMap map, TxCounter usage, byte[] from, byte @Nullable [] to) {
        this.store = store;
        this.usage = usage;
        rows = new SpaceScan(map, from, to);
    }

    @Override
    public @Nullable Row next() {
        return store.reading(null, () -> {
            store.requireOpen(this);
            Row row = rows.next();
            return row == null ? null : new Row(row.key().clone(), row.value().clone());
        });
    }

    /** What keeps its rows in the file. */
    TxCounter usage() {
        return usage;
    }

    @Override
    public void close() {
        store.forget(this);
    }
}
