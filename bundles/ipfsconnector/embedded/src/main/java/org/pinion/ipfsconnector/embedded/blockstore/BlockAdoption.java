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
package org.pinion.ipfsconnector.embedded.blockstore;

import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.rows.NodeRows;
import org.pinion.ipfsconnector.embedded.rows.NodeRows.Entry;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.RecoveredBlocks;

/** Gives the datastore's {@link RecoveredBlocks} their entries when they are first needed, after a check of their hashes. Thread-safe. */
final class BlockAdoption {
    private final Blockstore store;
    private final @Nullable RecoveredBlocks recovered;
    private final Lock lock;
    private final BlockReader reader;
    private final BlockTotals totals;

    BlockAdoption(Blockstore store, Lock lock, BlockReader reader, BlockTotals totals) {
        this.store = store;
        this.lock = lock;
        this.reader = reader;
        this.totals = totals;
        recovered = store.datastore() instanceof RecoveredBlocks.Source source ? source.recovered() : null;
    }

    boolean isRecovered(Multihash hash) {
        return recovered != null && recovered.count() > 0 && recovered.contains(hash.bytes());
    }

    /** The entry of a block, which is written now if the block is recovered and intact; null if there is none. */
    @Nullable
    Entry entry(Multihash hash) {
        Entry known = reader.entry(hash);
        byte[] data = known == null && isRecovered(hash) ? reader.read(hash, false) : null;
        if (data == null) {
            return known;
        }

        byte[] row = NodeRows.entry(Cid.v1(Cid.DAG_PB, hash), data);
        lock.lock();
        try {
            if (!store.isClosed() && reader.entry(hash) == null && isRecovered(hash)) {
                totals.write(new WriteBatch(Purpose.RECORDS).put(NodeRows.BLOCK, hash, row), data.length, 1);
            }
            return reader.entry(hash);
        } finally {
            lock.unlock();
        }
    }
}
