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

import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.pinion.ipfsconnector.embedded.rows.NodeRows;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.WriteBatch;

/**
 * Writes and fsyncs the blocks that bypass the write-ahead log. Both can wait for a data disk, so they take turns under a lock of their own,
 * which is taken before the blockstore's and which small adds and pins do not need. Thread-safe.
 */
final class BulkWrites {
    private final Blockstore store;
    private final Lock rows;
    private final BlockTotals totals;
    private final Lock turn = new ReentrantLock();

    /** The blocks that are counted and have their rows, but whose write has not succeeded yet. Guarded by {@link #rows}. */
    private Set<Multihash> staged = Set.of();

    private long stagedBytes;
    private boolean writing;
    private volatile boolean unsynced;

    /** {@code rows} is the lock of the blockstore. */
    BulkWrites(Blockstore store, Lock rows, BlockTotals totals) {
        this.store = store;
        this.rows = rows;
        this.totals = totals;
    }

    /** Runs a task while no other bulk write or sync runs. */
    void inTurn(Runnable task) {
        Locks.run(turn, task);
    }

    /** Whether one of the blocks is being written. Called under the blockstore's lock. */
    boolean isWritingAny(Iterable<Block> blocks) {
        if (writing) {
            for (Block block : blocks) {
                if (staged.contains(block.cid().multihash())) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Announces a {@link #write}. Called in turn, under the blockstore's lock. */
    void stage(Set<Multihash> hashes, long bytes) {
        staged = hashes;
        stagedBytes = bytes;
        writing = true;
        unsynced = true;
    }

    /** Writes the staged blocks. Called in turn, without the blockstore's lock. */
    void write(WriteBatch blocks) {
        try {
            store.datastore().write(blocks, Durability.UNLOGGED);
            Locks.run(rows, () -> staged = Set.of());
        } finally {
            Locks.run(rows, () -> writing = false);
        }
    }

    /** Removes the rows of a failed write, which may have to wait until the disk has space. Called under the blockstore's lock. */
    void rollBack() {
        if (!writing && !staged.isEmpty()) {
            WriteBatch batch = new WriteBatch();
            staged.forEach(hash -> batch.delete(NodeRows.UNSYNCED, hash));
            totals.write(batch, -stagedBytes, -staged.size());
            staged = Set.of();
        }
    }

    /** Whether there may be blocks that a crash would lose. */
    boolean hasUnsynced() {
        return unsynced;
    }

    /** Whether a crash may lose a block of a hold. One that has outgrown memory is not searched. */
    boolean hasUnsynced(HeldBlocks held) {
        try {
            return unsynced
                    && (held.isSpilled()
                            || held.recent().stream()
                                    .anyMatch(cid -> NodeRows.UNSYNCED.contains(store.datastore(), cid.multihash())));
        } catch (CorruptDataException unknown) {
            return true;
        }
    }

    void sync() {
        if (unsynced) {
            inTurn(() -> {
                Locks.run(rows, this::checkRows);
                store.datastore().sync();
                Locks.run(rows, () -> {
                    store.checkOpen();
                    UnsyncedBlockRows.markSynced(store.datastore());
                    unsynced = false;
                });
            });
        }
    }

    private void checkRows() {
        store.checkOpen();
        rollBack();
    }
}
