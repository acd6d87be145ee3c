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
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.rows.NodeRows;
import org.pinion.ipfsconnector.embedded.rows.NodeRows.Entry;
import org.pinion.ipfsconnector.embedded.rows.ReadableRows;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.RepoStat;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.KeySearch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.health.Problem;

/**
 * Stores the node's blocks in the datastore, tracks their count and size, and owns the holds that protect them from
 * garbage collection. Thread-safe; methods block on disk I/O. One lock serializes the rows of all writes with the counters and the
 * collector; see {@link BulkWrites} for their data. Writes become durable with a later synced write or {@link #sync}.
 */
public final class Blockstore {
    /**
     * The largest block that is stored. Bitswap does not exchange blocks above 2 MiB, but a CAR file may contain them.
     */
    public static final int MAX_BLOCK_BYTES = 8 << 20;
    /** Beyond this size, one fsync at the end is cheaper than the write-ahead log; see {@link #putUnlogged}. */
    public static final long BULK_BYTES = 4L << 20;

    private final Datastore datastore;
    private final StorageLimit limit;
    private final Consumer<Cid> onNewBlock;

    private final ReentrantLock lock = new ReentrantLock();
    private final DamageRegistry damage;
    private final BlockReader reader;
    private final GcHolds holds;
    private final PendingPinHolds pendingPins;
    private final GarbageLedger garbage;
    private final BlockTotals totals;
    private final BlockRemover remover;
    private final BlockAdoption adoption;
    private final BulkWrites bulk;
    private final BlockLeases leases;
    private final ReceiptTable receipts;
    private volatile boolean closed;

    /**
     * Opens the blocks of a datastore and releases the holds of adds and pins that the last run left unfinished.
     *
     * @param limit the storage limit
     * @param onNewBlock notified of every new block, on the thread that stored it
     */
    public Blockstore(
            Datastore datastore,
            StorageLimit limit,
            DamageRegistry damage,
            LongSupplier nanoTime,
            Consumer<Cid> onNewBlock) {
        this.datastore = datastore;
        this.limit = limit;
        this.damage = damage;
        this.onNewBlock = onNewBlock;
        garbage = new GarbageLedger(datastore);
        holds = new GcHolds(datastore, lock, garbage);
        pendingPins = new PendingPinHolds(datastore, nanoTime, lock, garbage);

        datastore.write(new WriteBatch().deleteAll(NodeRows.KEPT), Durability.LATER);
        totals = new BlockTotals(datastore, UnsyncedBlockRows.drop(datastore, StoredTotals.load(datastore)));
        bulk = new BulkWrites(this, lock, totals);
        reader = new BlockReader(datastore, damage, lock, bulk::hasUnsynced);
        adoption = new BlockAdoption(this, lock, reader, totals);
        leases = new BlockLeases(this, nanoTime);
        remover = new BlockRemover(this, lock, reader, totals);
        receipts = new ReceiptTable(this, nanoTime);
    }

    public Datastore datastore() {
        return datastore;
    }

    /** The size of all blocks and its limit, which is {@code storage_max} or less if the disks lack the free space. */
    public RepoStat stat() {
        return limit.stat(bytes(), datastore.availableBytes(), damage.disks().remainingCapacityBytes());
    }

    /** The problem that is reported while the storage limit is reached. */
    public List<Problem> problems() {
        return limit.problems(bytes());
    }

    /** The number of stored blocks. */
    public long count() {
        return totals.blocks();
    }

    /** The size of all blocks. */
    public long bytes() {
        return totals.bytes();
    }

    /** The bytes that must be freed before a write of the given size fits; zero or less if it does. */
    public long shortfall(long wanted) {
        return limit.shortfall(bytes(), datastore.availableBytes(), wanted);
    }

    /** The local block; null if it is absent or damaged. */
    public byte @Nullable [] get(Cid cid) {
        byte[] data = stored(cid);
        return data == null && EmptyDirectory.is(cid) ? EmptyDirectory.block() : data;
    }

    private byte @Nullable [] stored(Cid cid) {
        Multihash hash = cid.multihash();
        if (hash.code() == Multihash.IDENTITY) {
            return hash.digest();
        }
        return damage.hasBlock(hash) ? null : reader.read(hash, true);
    }

    /** As {@link #get}, but compares the hash, and reads a damaged block too: its file may have been restored. */
    public byte @Nullable [] verify(Multihash hash) {
        byte[] data = reader.read(hash, false);
        if (data != null && damage.hasBlock(hash)) {
            damage.removeBlock(hash);
            onNewBlock.accept(Cid.v1(Cid.RAW, hash));
        }
        return data;
    }

    /** Returns the entry of a local block without reading its data; null if it is absent or known to be damaged. */
    public @Nullable Entry entry(Multihash hash) {
        return damage.hasBlock(hash) ? null : adoption.entry(hash);
    }

    /** The entry of a block even if it is damaged. */
    public @Nullable Entry recordedEntry(Multihash hash) {
        return adoption.entry(hash);
    }

    /** Whether the datastore keeps a block because its pin may have been lost with the index. */
    public boolean isRecovered(Multihash hash) {
        return adoption.isRecovered(hash);
    }

    public boolean contains(Cid cid) {
        return cid.multihash().code() == Multihash.IDENTITY || entry(cid.multihash()) != null || EmptyDirectory.is(cid);
    }

    /** All local blocks as raw CIDs, damaged ones included. */
    public Cursor<Cid> list() {
        return list(null);
    }

    /** Lists the local blocks that follow {@code after}, or all if it is null. */
    public Cursor<Cid> list(@Nullable Cid after) {
        byte[] from =
                after == null ? NodeRows.BLOCK.prefix() : KeySearch.successor(NodeRows.BLOCK.key(after.multihash()));
        return ReadableRows.of(datastore, from, row -> Cid.v1(Cid.RAW, NodeRows.BLOCK.keyOf(row.key())));
    }

    /** Makes all stored blocks durable. */
    public void sync() {
        syncUnlogged();
        datastore.sync();
    }

    /** Whether there may be blocks that {@link #list} omits because they are not durable yet. */
    public boolean hasUnsynced() {
        return bulk.hasUnsynced();
    }

    /** Makes the blocks from {@link #putUnlogged} durable; does nothing if there are none. */
    public void syncUnlogged() {
        bulk.sync();
    }

    /** As {@link #syncUnlogged()}, but does nothing and waits for no data disk unless the hold has such a block. For the hold's own thread. */
    public void syncUnlogged(HeldBlocks held) {
        if (bulk.hasUnsynced(held)) {
            bulk.sync();
        }
    }

    /**
     * Stores blocks atomically. Blocks that already exist are verified, and replaced if they are damaged. If they do
     * not fit, the call waits for the {@link SpaceReclaimer}.
     *
     * @param held the hold that protects them from garbage collection; null for none
     * @throws ClusterException {@code STORAGE} if they exceed the limit, in which case none is stored
     */
    public void put(Iterable<Block> all, @Nullable HeldBlocks held) {
        put(all, held, false);
    }

    /** Stores bulk data without the write-ahead log; {@link #sync} makes it durable. */
    public void putUnlogged(Iterable<Block> all, @Nullable HeldBlocks held) {
        put(all, held, true);
    }

    /** Stores a block that was only read, unless its space is reserved for pins. Never waits for free space. */
    public void cache(Block block) {
        if (damage.hasBlock(block.cid().multihash()) || limit.reclaimer().allowsCaching(stat())) {
            write(List.of(block), null, false, new ArrayList<>());
        }
    }

    private void put(Iterable<Block> all, @Nullable HeldBlocks held, boolean isUnlogged) {
        List<Block> present = new ArrayList<>();
        if (held != null && held.highWaterPercent() > 0) {
            limit.awaitSpaceBelow(this, all, held.highWaterPercent());
        }
        limit.retryingWhenFull(
                this, all, held != null && held.isForRepair(), () -> write(all, held, isUnlogged, present));
        List<Block> damaged =
                present.stream().filter(block -> stored(block.cid()) == null).toList();
        if (!damaged.isEmpty()) {
            write(damaged, held, false, new ArrayList<>());
        }
    }

    /** Adds to {@code present} the blocks that already existed and are new to {@code held}. */
    private void write(Iterable<Block> all, @Nullable HeldBlocks held, boolean isUnlogged, List<Block> present) {
        // Checksums are computed outside the locks, which all adds and pins share.
        List<byte[]> entries = new ArrayList<>();
        all.forEach(block -> entries.add(NodeRows.entry(block.cid(), block.data())));
        Set<Multihash> fresh = new HashSet<>();
        if (isUnlogged || !tryWrite(all, entries.iterator(), held, false, present, fresh)) {
            bulk.inTurn(() -> tryWrite(all, entries.iterator(), held, isUnlogged, present, fresh));
        }

        for (Block block : all) {
            if (fresh.contains(block.cid().multihash())) {
                onNewBlock.accept(block.cid());
            }
        }
        limit.reclaimer().stored(bytes());
    }

    /** Adds the new blocks to {@code fresh}. Returns false, and does nothing, while a bulk write is storing one of the blocks. */
    private boolean tryWrite(
            Iterable<Block> all,
            Iterator<byte[]> entry,
            @Nullable HeldBlocks held,
            boolean isUnlogged,
            List<Block> present,
            Set<Multihash> fresh) {
        WriteBatch batch = new WriteBatch();
        WriteBatch unlogged = new WriteBatch();
        long freshBytes = 0;
        lock.lock();
        try {
            checkOpen();
            if (bulk.isWritingAny(all)) {
                return false;
            }
            bulk.rollBack();
            for (Block block : all) {
                Multihash hash = block.cid().multihash();
                byte[] row = entry.next();
                if (hash.code() == Multihash.IDENTITY) {
                    continue;
                }
                boolean first = holds.hold(held, block.cid());
                if (damage.hasBlock(hash)) {
                    replace(block);
                    continue;
                }
                if (reader.entry(hash) != null) {
                    if (first) {
                        present.add(block);
                    }
                    continue;
                }
                if (!fresh.add(hash)) {
                    continue;
                }
                byte[] data = block.data();
                limit.check(block, bytes(), freshBytes + data.length);
                freshBytes += data.length;
                (isUnlogged ? unlogged : batch).put(Space.BLOCKS, hash.bytes(), data);
                batch.put(isUnlogged ? NodeRows.UNSYNCED : NodeRows.BLOCK, hash, row);
            }
            // the rows come first, because after a crash they show which blocks may exist
            totals.write(batch, freshBytes, fresh.size());
            if (held == null) {
                garbage.cached(freshBytes);
            } else if (!fresh.isEmpty()) {
                held.mayLeaveGarbage();
            }
            if (!unlogged.isEmpty()) {
                bulk.stage(fresh, freshBytes);
            }
        } finally {
            lock.unlock();
        }

        if (!unlogged.isEmpty()) {
            bulk.write(unlogged);
        }
        return true;
    }

    /** After closing, the rows of unsynced blocks may belong to a successor. Called under the lock. */
    void checkOpen() {
        if (closed) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE, "the IPFS node was stopped while it stored blocks; try again");
        }
    }

    /**
     * Overwrites a damaged block regardless of {@code storage_max}. A corrupt one may use the reserve of a full disk, which the blocks of
     * a failed disk would exhaust. Called under the lock.
     */
    private void replace(Block block) {
        Multihash hash = block.cid().multihash();
        boolean isCounted = reader.entry(hash) != null;
        WriteBatch batch = (damage.disks().hasLost(hash) ? new WriteBatch() : new WriteBatch(Purpose.RECORDS))
                .put(Space.BLOCKS, hash.bytes(), block.data())
                .put(NodeRows.BLOCK, hash, NodeRows.entry(block.cid(), block.data()))
                .delete(NodeRows.UNSYNCED, hash);
        reader.changed(hash);
        totals.write(batch, isCounted ? 0 : block.data().length, isCounted ? 0 : 1);
        damage.removeBlock(hash);
        onNewBlock.accept(block.cid());
    }

    public StorageLimit limit() {
        return limit;
    }

    public GcHolds holds() {
        return holds;
    }

    public BlockLeases leases() {
        return leases;
    }

    public ReceiptTable receipts() {
        return receipts;
    }

    public PendingPinHolds pendingPins() {
        return pendingPins;
    }

    public GarbageLedger garbage() {
        return garbage;
    }

    public DamageRegistry damage() {
        return damage;
    }

    /** Deletes a damaged block, provided that no pin needs any damaged block and no add or pin is running. */
    public void dropIfUnneeded(Multihash hash) {
        remover.dropIfUnneeded(hash);
    }

    /**
     * The result of a sweep.
     *
     * @param pending the number of blocks that were kept only because the pin of their add may still arrive
     */
    public record Swept(List<Cid> removed, long removedBytes, int pending) {}

    /**
     * Removes the candidates that are unmarked and await no pin.
     *
     * @param marks the filter that was last passed to {@link GcHolds#markInto}, after all pins were marked in it
     */
    public Swept sweep(List<Cid> candidates, MarkFilter marks) {
        return remover.sweep(candidates, marks);
    }

    boolean isClosed() {
        return closed;
    }

    /** Rejects further writes, because work that is still running cannot see the holds of a successor. */
    public void close() {
        closed = true;
        holds.close();
    }

    /** Waits for a write that began before {@link #close}. */
    public void awaitWrites() {
        bulk.inTurn(() -> {
            lock.lock();
            lock.unlock();
        });
    }
}
