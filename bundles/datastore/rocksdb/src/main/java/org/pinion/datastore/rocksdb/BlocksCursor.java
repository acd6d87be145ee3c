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
package org.pinion.datastore.rocksdb;

import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.pinion.datastore.rocksdb.PackRows.Placed;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.flow.Cursor;

/** The blocks in the engine and those in files as one scan, in the order of their keys; no key is in both. */
final class BlocksCursor implements Cursor<Row> {
    private final RocksStore store;
    private final BlockFiles files;
    private final Cursor<Row> plain;
    private final Cursor<Placed> places;
    private @Nullable Row nextPlain;
    private @Nullable Placed nextPlace;
    private boolean plainEnded;
    private boolean placesEnded;
    private boolean closed;

    /** The caller sees to it that no block is written meanwhile. */
    BlocksCursor(RocksStore store, BlockFiles files, byte[] from, byte @Nullable [] to) {
        this.store = store;
        this.files = files;
        files.beginScan();
        plain = store.scan(Space.BLOCKS, from, to);
        places = PackRows.places(store, from, to);
    }

    @Override
    public @Nullable Row next() {
        // Either cursor may report corruption here; the row that waits from the other one stays for the next call.
        if (nextPlain == null && !plainEnded) {
            nextPlain = plain.next();
            plainEnded = nextPlain == null;
        }
        if (nextPlace == null && !placesEnded) {
            nextPlace = places.next();
            placesEnded = nextPlace == null;
        }
        Row row = nextPlain;
        Placed place = nextPlace;
        if (place == null || (row != null && Arrays.compareUnsigned(row.key(), place.key()) < 0)) {
            nextPlain = null;
            return row;
        }
        nextPlace = null;
        try {
            return new Row(place.key(), files.read(place.place()));
        } catch (IOException e) {
            throw RocksFailures.reading(store.folder(), place.key(), e);
        }
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            plain.close();
            places.close();
            files.endScan();
        }
    }
}
