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

import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.pinion.common.Cursors;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.RecoveredBlocks;
import org.pinion.spi.flow.Cursor;

/** The blocks that a salvage has protected. MVStore recovers no others, so their number only falls while it is open. */
final class SalvagedBlocks implements RecoveredBlocks {
    private final Datastore store;
    private volatile long count;

    SalvagedBlocks(Datastore store) {
        this.store = store;
    }

    /** Counts the rows; call it once, when the store has opened. */
    synchronized void load() {
        count = Cursors.count(scan(new byte[0]));
    }

    private Cursor<byte[]> scan(byte[] from) {
        return CorruptDataException.skipIn(KEYS.scan(store, from, null)).map(Column.Entry::key);
    }

    /** Whether the store has to ignore a change, because it deletes one of these blocks. */
    boolean forbids(WriteBatch.Change change) {
        return change.space() == Space.BLOCKS && change.value() == null && contains(change.key());
    }

    @Override
    public long count() {
        return count;
    }

    @Override
    public boolean contains(byte[] key) {
        try {
            return count > 0 && KEYS.contains(store, key);
        } catch (CorruptDataException e) {
            return true;
        }
    }

    @Override
    public List<byte[]> page(byte[] from, int limit) {
        return scan(from).take(limit);
    }

    @Override
    public synchronized void release(List<byte[]> keys) {
        Set<byte[]> released = new TreeSet<>(Arrays::compareUnsigned);
        keys.stream().filter(this::contains).forEach(released::add);
        WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);
        released.forEach(key -> batch.delete(KEYS, key));
        store.write(batch, Datastore.Durability.LATER);
        count -= released.size();
    }

    @Override
    public long setAsideBytes() {
        return 0;
    }

    @Override
    public long discardSetAside() {
        return 0;
    }
}
