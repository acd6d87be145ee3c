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
package org.pinion.ipfsconnector.embedded;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.NodeRows.Entry;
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
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.health.Problem;

/**
 * The node's blocks in the datastore, with their count and size, and what holds off a collection. Any thread; blocks on
 * the disk. Writes pass one gate, so that a collection and the counters see one change after the other; they are not
 * synced here: a later synced write or {@link #sync} makes all earlier ones durable.
 */
final class Blockstore {
    /** Largest block that is stored; blocks above 2 MiB are not exchanged by bitswap but may come in a CAR. */
    static final int MAX_BLOCK_BYTES = 8 << 20;
    /** From here on one sync at the end costs less than a log of everything: see {@link #putUnlogged}. */
    static final long MANY_BYTES = 4L << 20;

    private final Datastore datastore;
    private final StorageLimit limit;
    private final Consumer<Cid> news;

    private final ReentrantLock gate = new ReentrantLock();
    private final Set<Kept> keeps = new HashSet<>();
    private final Awaited awaited;
    private long nextKeep;
    private boolean collecting;
    /** Takes back the rows of blocks that the datastore refused; stays until the disk has room for that. */
    private @Nullable Runnable undo;

    /** Whether there may be blocks that a crash would lose. */
    private volatile boolean unsettled;

    private volatile long bytes;
    private volatile long blocks;

    /**
     * Opens the blocks of a datastore; what a stopped peer held is let go.
     *
     * @param limit how much may be stored
     * @param news hears of every new block, on the thread that put it
     */
    Blockstore(Datastore datastore, StorageLimit limit, LongSupplier nanoTime, Consumer<Cid> news) {
        this.datastore = datastore;
        this.limit = limit;
        awaited = new Awaited(datastore, nanoTime, gate);
        this.news = news;
        byte[] stat = datastore.get(Space.NODE, NodeRows.STAT);
        if (stat != null) {
            ByteBuffer in = ByteBuffer.wrap(stat);
            bytes = in.getLong();
            blocks = in.getLong();
        }
        datastore.write(
                new WriteBatch()
                        .deleteRange(Space.NODE, NodeRows.from(NodeRows.KEPT), NodeRows.to(NodeRows.KEPT))
                        .deleteRange(Space.NODE, NodeRows.from(NodeRows.AWAITED), NodeRows.to(NodeRows.AWAITED))
                        .deleteRange(Space.NODE, NodeRows.from(NodeRows.MARK), NodeRows.to(NodeRows.MARK)),
                Durability.LATER);
        dropUnsettled();
    }

    /** Removes blocks that a crash came before: no pin needs them, and they may be here or not. */
    private void dropUnsettled() {
        UnsettledRows.forEach(datastore, (batch, row) -> {
            Multihash hash = NodeRows.hashOf(row.key());
            bytes -= NodeRows.entry(row.value()).bytes();
            blocks--;
            batch.delete(Space.BLOCKS, hash.bytes())
                    .delete(Space.NODE, row.key())
                    .put(Space.NODE, NodeRows.STAT, NodeRows.stat(bytes, blocks));
        });
    }

    Datastore datastore() {
        return datastore;
    }

    /** Bytes of blocks, and as many as there may be: the setting, or less when the disk has no room for that. */
    RepoStat stat() {
        return limit.stat(bytes, datastore.availableBytes());
    }

    /** What is wrong now. */
    List<Problem> problems() {
        return limit.problems(bytes);
    }

    /** How many blocks are here. */
    long count() {
        return blocks;
    }

    /** The local block, or null. */
    byte @Nullable [] get(Cid cid) {
        Multihash hash = cid.multihash();
        return hash.code() == Multihash.IDENTITY ? hash.digest() : datastore.get(Space.BLOCKS, hash.bytes());
    }

    /** What is known of a local block without reading it, or null when it is not here. */
    @Nullable
    Entry entry(Multihash hash) {
        Entry settled = settledEntry(hash);
        if (settled != null || !unsettled) {
            return settled;
        }
        byte[] value = datastore.get(Space.NODE, NodeRows.unsettled(hash));
        if (value == null) {
            // it may have become settled between the looks
            return settledEntry(hash);
        }
        // the row comes before the block, which may yet be refused
        return datastore.contains(Space.BLOCKS, hash.bytes()) ? NodeRows.entry(value) : null;
    }

    private @Nullable Entry settledEntry(Multihash hash) {
        byte[] value = datastore.get(Space.NODE, NodeRows.block(hash));
        return value == null ? null : NodeRows.entry(value);
    }

    private boolean isKnown(Multihash hash) {
        return datastore.contains(Space.NODE, NodeRows.block(hash)) || (unsettled && entry(hash) != null);
    }

    boolean contains(Cid cid) {
        Multihash hash = cid.multihash();
        return hash.code() == Multihash.IDENTITY || isKnown(hash);
    }

    /** All local blocks as raw CIDs. */
    Cursor<Cid> list() {
        return datastore
                .scan(Space.NODE, NodeRows.from(NodeRows.BLOCK), NodeRows.to(NodeRows.BLOCK))
                .map(row -> Cid.v1(Cid.RAW, NodeRows.hashOf(row.key())));
    }

    /** Makes everything put so far durable. */
    void sync() {
        settle();
        datastore.sync();
    }

    /** Puts blocks into files that were put by {@link #putUnlogged}; without such blocks it does nothing. */
    void settle() {
        if (!unsettled) {
            return;
        }
        gate.lock();
        try {
            undoRefused();
            datastore.sync();
            UnsettledRows.forEach(
                    datastore,
                    (batch, row) -> batch.put(Space.NODE, NodeRows.block(NodeRows.hashOf(row.key())), row.value())
                            .delete(Space.NODE, row.key()));
            unsettled = false;
        } finally {
            gate.unlock();
        }
    }

    /**
     * Stores blocks together; those that are here already cost nothing but a look.
     *
     * @param kept what holds them from now on; null = nothing
     * @throws ClusterException {@code STORAGE} if they do not fit any more; then none is stored
     */
    void put(Iterable<Block> all, @Nullable Kept kept) {
        put(all, kept, false);
    }

    /** The same for much data: it is written once, and {@link #sync} makes it durable. */
    void putUnlogged(Iterable<Block> all, @Nullable Kept kept) {
        put(all, kept, true);
    }

    private void put(Iterable<Block> all, @Nullable Kept kept, boolean isUnlogged) {
        WriteBatch batch = new WriteBatch();
        WriteBatch unlogged = new WriteBatch();
        Set<Multihash> fresh = new HashSet<>();
        long freshBytes = 0;
        gate.lock();
        try {
            undoRefused();
            for (Block block : all) {
                Multihash hash = block.cid().multihash();
                if (hash.code() == Multihash.IDENTITY) {
                    continue;
                }
                hold(kept, block.cid());
                if (isKnown(hash) || !fresh.add(hash)) {
                    continue;
                }
                byte[] data = block.data();
                limit.check(block, bytes, freshBytes + data.length);
                freshBytes += data.length;
                (isUnlogged ? unlogged : batch).put(Space.BLOCKS, hash.bytes(), data);
                batch.put(
                        Space.NODE,
                        isUnlogged ? NodeRows.unsettled(hash) : NodeRows.block(hash),
                        NodeRows.entry(data.length, Leaf.is(block.cid(), data)));
            }
            // first the rows: after a crash they tell which blocks may be here
            count(batch, freshBytes, fresh.size());
            if (!unlogged.isEmpty()) {
                writeUnlogged(unlogged, fresh, freshBytes);
            }
        } finally {
            gate.unlock();
        }
        for (Block block : all) {
            if (fresh.contains(block.cid().multihash())) {
                news.accept(block.cid());
            }
        }
    }

    /** Blocks whose rows are written and counted. Inside the gate. */
    private void writeUnlogged(WriteBatch unlogged, Set<Multihash> hashes, long theirBytes) {
        unsettled = true;
        undo = () -> {
            WriteBatch rows = new WriteBatch();
            hashes.forEach(hash -> rows.delete(Space.NODE, NodeRows.unsettled(hash)));
            count(rows, -theirBytes, -hashes.size());
        };
        datastore.write(unlogged, Durability.UNLOGGED);
        undo = null;
    }

    /** Inside the gate. */
    private void undoRefused() {
        if (undo != null) {
            undo.run();
            undo = null;
        }
    }

    /** Writes a batch that changes the number of blocks. Inside the gate. */
    private void count(WriteBatch batch, long moreBytes, long moreBlocks) {
        if (moreBlocks < 0) {
            batch.purpose(Purpose.MAKING_ROOM);
        }
        if (moreBlocks != 0) {
            batch.put(Space.NODE, NodeRows.STAT, NodeRows.stat(bytes + moreBytes, blocks + moreBlocks));
        }
        datastore.write(batch, Durability.LATER);
        bytes += moreBytes;
        blocks += moreBlocks;
    }

    /** Starts to hold blocks. */
    Kept keep() {
        gate.lock();
        try {
            Kept kept = new Kept(this, nextKeep++);
            keeps.add(kept);
            return kept;
        } finally {
            gate.unlock();
        }
    }

    /**
     * Holds a block, whether it is here or not: if it is here after this call, no collection takes it. Returns whether
     * it was not held by {@code kept} before.
     */
    boolean hold(@Nullable Kept kept, Cid cid) {
        gate.lock();
        try {
            boolean added = kept == null || kept.add(cid.toV1(), datastore);
            if (collecting && added && !datastore.contains(Space.NODE, NodeRows.mark(cid.multihash()))) {
                datastore.write(
                        new WriteBatch(Purpose.MAKING_ROOM)
                                .put(Space.NODE, NodeRows.mark(cid.multihash()), new byte[] {0}),
                        Durability.LATER);
            }
            return added;
        } finally {
            gate.unlock();
        }
    }

    /** Lets blocks go. */
    void release(Kept kept) {
        gate.lock();
        try {
            if (keeps.remove(kept)) {
                kept.clear(datastore);
            }
        } finally {
            gate.unlock();
        }
    }

    /** Lets blocks go when their pin has come. */
    void releaseWhenPinned(Kept kept) {
        awaited.hold(kept);
        release(kept);
    }

    Awaited awaited() {
        return awaited;
    }

    /**
     * Begins a collection: from now on what is put or held gets a mark. What is held now is marked too.
     *
     * @throws ClusterException {@code UNAVAILABLE} if one runs already
     */
    void beginCollection() {
        gate.lock();
        try {
            if (collecting) {
                throw new ClusterException(
                        ErrorCode.UNAVAILABLE, "a garbage collection of this IPFS node runs already; wait for its end");
            }
            WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM)
                    .deleteRange(Space.NODE, NodeRows.from(NodeRows.MARK), NodeRows.to(NodeRows.MARK));
            keeps.forEach(kept ->
                    kept.recent().forEach(v1 -> batch.put(Space.NODE, NodeRows.mark(v1.multihash()), new byte[] {0})));
            datastore.write(batch, Durability.LATER);
            collecting = true;
        } finally {
            gate.unlock();
        }
    }

    /** Ends a collection and drops its marks. */
    void endCollection() {
        gate.lock();
        try {
            collecting = false;
            datastore.write(
                    new WriteBatch().deleteRange(Space.NODE, NodeRows.from(NodeRows.MARK), NodeRows.to(NodeRows.MARK)),
                    Durability.LATER);
        } finally {
            gate.unlock();
        }
    }

    /**
     * Removes those of the blocks that have no mark; returns them. Only while a collection runs.
     *
     * @param awaitedOnes hears of those that are here only because their pin is awaited
     */
    List<Cid> sweep(List<Cid> candidates, Consumer<Entry> awaitedOnes) {
        WriteBatch batch = new WriteBatch();
        List<Cid> removed = new ArrayList<>();
        long lessBytes = 0;
        gate.lock();
        try {
            for (Cid cid : candidates) {
                Multihash hash = cid.multihash();
                Entry entry = settledEntry(hash);
                byte[] mark = datastore.get(Space.NODE, NodeRows.mark(hash));
                if (entry != null && mark != null && mark[0] == Marks.AWAITED) {
                    awaitedOnes.accept(entry);
                }
                if (entry == null || mark != null) {
                    continue;
                }
                batch.delete(Space.BLOCKS, hash.bytes());
                batch.delete(Space.NODE, NodeRows.block(hash));
                lessBytes += entry.bytes();
                removed.add(cid);
            }
            count(batch, -lessBytes, -removed.size());
            return removed;
        } finally {
            gate.unlock();
        }
    }
}
