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

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Lock;
import org.pinion.ipfsconnector.embedded.rows.NodeRows;
import org.pinion.ipfsconnector.embedded.rows.NodeRows.Entry;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;

/** Deletes blocks. It decides under the write lock, so no add or pin can take hold of a block meanwhile. Thread-safe. */
final class BlockRemover {
    private final Blockstore store;
    private final Lock lock;
    private final BlockReader reader;
    private final BlockTotals totals;

    BlockRemover(Blockstore store, Lock lock, BlockReader reader, BlockTotals totals) {
        this.store = store;
        this.lock = lock;
        this.reader = reader;
        this.totals = totals;
    }

    /** See {@link Blockstore#dropIfUnneeded}. */
    void dropIfUnneeded(Multihash hash) {
        DamageRegistry damage = store.damage();
        Locks.run(lock, () -> {
            if (!store.isClosed() && !store.holds().hasOpen() && damage.hasBlock(hash) && damage.affectsNoPin()) {
                Entry entry = reader.entry(hash);
                WriteBatch batch = delete(new WriteBatch(), hash).delete(NodeRows.UNSYNCED, hash);
                totals.write(batch, entry == null ? 0 : -entry.bytes(), entry == null ? 0 : -1);
                damage.removeBlock(hash);
            }
        });
    }

    /** See {@link Blockstore#sweep}. */
    Blockstore.Swept sweep(List<Cid> candidates, MarkFilter marks) {
        WriteBatch batch = new WriteBatch();
        List<Cid> removed = new ArrayList<>();
        long removedBytes = 0;
        int pending = 0;
        lock.lock();
        try {
            // a filter that has missed a single hold could lose content
            if (store.isClosed() || !store.holds().isMarking(marks)) {
                throw new ClusterException(
                        ErrorCode.UNAVAILABLE, "the IPFS node was stopped during the garbage collection; run it again");
            }
            for (Cid cid : candidates) {
                Entry entry = marks.spares(cid.multihash()) || store.isRecovered(cid.multihash())
                        ? null
                        : reader.syncedEntry(cid.multihash());
                if (entry != null && store.pendingPins().isPending(cid)) {
                    pending++;
                } else if (entry != null) {
                    delete(batch, cid.multihash());
                    removedBytes += entry.bytes();
                    removed.add(cid);
                }
            }
            if (!removed.isEmpty()) {
                totals.write(batch, -removedBytes, -removed.size());
                store.garbage().removed(removedBytes);
                removed.forEach(cid -> store.damage().removeBlock(cid.multihash()));
            }
        } finally {
            lock.unlock();
        }
        return new Blockstore.Swept(removed, removedBytes, pending);
    }

    private WriteBatch delete(WriteBatch batch, Multihash hash) {
        reader.changed(hash);
        return batch.delete(Space.BLOCKS, hash.bytes()).delete(NodeRows.BLOCK, hash);
    }
}
