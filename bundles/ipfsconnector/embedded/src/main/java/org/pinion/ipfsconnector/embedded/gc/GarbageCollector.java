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
package org.pinion.ipfsconnector.embedded.gc;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.blockstore.MarkFilter;
import org.pinion.ipfsconnector.embedded.pinstore.PinHealth;
import org.pinion.ipfsconnector.embedded.pinstore.PinScan;
import org.pinion.ipfsconnector.embedded.rows.NodeRows.Entry;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.RepoGc.Removed;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.flow.Cursor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One mark-and-sweep garbage collection. It marks the blocks of pins and those that running adds and pins hold, then
 * removes the rest. Adds and pins continue meanwhile, and their blocks are marked. It writes only deletions, so it
 * works on a full disk.
 *
 * <p>If the links of a pinned block are lost and no other node supplies them, or the block's codec is missing, any
 * unmarked block may belong to that pin. The collection then removes nothing and reports why.
 */
public final class GarbageCollector implements Cursor<Removed> {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.ipfsconnector.embedded");
    private static final int BATCH = 512;
    /** Damaged blocks that a collection fetches for their links; the repair of their pins fetches the rest. */
    private static final int MAX_FETCHES = 64;

    private final Blockstore store;
    private final PinHealth health;
    private final Function<Cid, byte[]> network;
    private final Limits limits;
    private final long startNanos;
    private final Deque<Removed> results = new ArrayDeque<>();
    private int fetchesLeft = MAX_FETCHES;
    private int passes;
    private int nextPass;
    private @Nullable MarkFilter marks;
    private @Nullable Cid sweptTo;
    private @Nullable String obstacle;
    private boolean begun;
    private long removedBlocks;
    private long awaitedBlocks;
    private long awaitedBytes;
    private boolean closed;

    /**
     * The time and memory that a collection may use.
     *
     * @param markBits the maximum size of the mark filter, in bits
     */
    public record Limits(LongSupplier nanoTime, Duration timeout, long markBits) {}

    /**
     * Prepares a collection.
     *
     * @param network fetches a block, or throws {@link ClusterException}
     */
    public GarbageCollector(Blockstore store, PinHealth health, Function<Cid, byte[]> network, Limits limits) {
        this.store = store;
        this.health = health;
        this.network = network;
        this.limits = limits;
        startNanos = limits.nanoTime().getAsLong();
    }

    @Override
    public @Nullable Removed next() {
        if (!begun && !closed) {
            begin();
        }
        while (results.isEmpty() && !closed) {
            step();
        }
        return results.poll();
    }

    private void begin() {
        store.holds().beginCollection();
        begun = true;
        passes = MarkFilter.passes(store.count(), limits.markBits());
        store.pendingPins().expire();
    }

    private void step() {
        checkTime();
        if (obstacle != null) {
            results.add(new Removed(null, "unpinned blocks were kept because " + obstacle));
            finish();
        } else if (marks != null) {
            sweepSome(marks);
        } else if (nextPass < passes) {
            marks = mark(nextPass++);
        } else {
            finish();
        }
    }

    /**
     * Removes a single block unless it is pinned or held.
     *
     * @throws ClusterException {@code STORAGE} if it cannot be determined whether a pin needs the block
     */
    public boolean removeOnly(Cid cid) {
        begin();
        MarkFilter filter = mark(MarkFilter.passOf(cid.multihash(), passes));
        if (obstacle != null) {
            throw new ClusterException(ErrorCode.STORAGE, "block " + cid + " was kept because " + obstacle);
        }
        return !store.sweep(List.of(cid), filter, entry -> {}).isEmpty();
    }

    private MarkFilter mark(int pass) {
        MarkFilter filter = new MarkFilter(store.count(), limits.markBits(), pass, passes);
        store.holds().markInto(filter);
        PinScan scan = new PinScan(store, cid -> {
            checkTime();
            filter.add(cid.multihash());
        });
        boolean readable = health.scanAll(scan.fetching(this::fetch), (root, result) -> {
            if (result.codecFault() != null) {
                obstacle = "they may belong to pin " + root.cid() + ", and " + result.codecFault()
                        + "; install a working bundle with that codec, then try again";
            } else if (result.opaque() != null) {
                obstacle = "they may belong to pin " + root.cid() + ", whose block " + result.opaque()
                        + " cannot be read; try again when the pin is repaired, or add its content again";
            }
        });
        if (!readable) {
            obstacle = PinHealth.UNREADABLE_PINS + ", so any block may be pinned";
        }
        return filter;
    }

    private byte @Nullable [] fetch(Cid cid) {
        try {
            return fetchesLeft-- > 0 ? network.apply(cid) : null;
        } catch (ClusterException unavailable) {
            // one such block decides the outcome, so waiting for more gains nothing
            fetchesLeft = 0;
            return null;
        }
    }

    /** Each batch has a cursor of its own, because an open one keeps the space of removed blocks from being freed. */
    private void sweepSome(MarkFilter filter) {
        List<Cid> some = new ArrayList<>(BATCH);
        try (Cursor<Cid> from = store.list(sweptTo)) {
            for (Cid cid = from.next(); cid != null; cid = some.size() < BATCH ? from.next() : null) {
                some.add(cid);
            }
        }
        List<Cid> gone = sweep(some, filter);
        gone.forEach(cid -> results.add(new Removed(cid, "")));
        removedBlocks += gone.size();
        sweptTo = some.size() < BATCH ? null : some.get(BATCH - 1);
        if (sweptTo == null) {
            marks = null;
        }
    }

    private List<Cid> sweep(List<Cid> some, MarkFilter filter) {
        Consumer<Entry> awaited = entry -> {
            awaitedBlocks++;
            awaitedBytes += entry.bytes();
        };
        try {
            return store.sweep(some, filter, awaited);
        } catch (ClusterException refused) {
            if (refused.code() != ErrorCode.STORAGE) {
                throw refused;
            }
            // removals take space themselves until a compaction has applied them
            store.datastore().compact(Space.NODE);
            store.datastore().compact(Space.BLOCKS);
            return store.sweep(some, filter, awaited);
        }
    }

    private void finish() {
        close();
        if (awaitedBlocks > 0) {
            LOG.info(
                    "garbage collection: {} blocks removed; {} blocks with {} bytes are kept until the pins of their adds arrive, for at most an hour",
                    removedBlocks,
                    awaitedBlocks,
                    awaitedBytes);
        }
        try {
            compact();
        } catch (ClusterException failed) {
            if (failed.code() != ErrorCode.STORAGE) {
                throw failed;
            }
            results.add(new Removed(null, "the space of removed blocks was not freed: " + failed.getMessage()));
        }
    }

    /**
     * A full disk is compacted even if nothing was removed, because an earlier collection may have been interrupted.
     */
    private void compact() {
        boolean isFull = store.datastore().availableBytes() == 0;
        if (isFull) {
            store.datastore().compact(Space.NODE);
        }
        if (isFull || removedBlocks > 0) {
            store.datastore().compact(Space.BLOCKS);
        }
    }

    /** The number of blocks that were kept only because the pin of their add may still arrive. */
    long heldBack() {
        return awaitedBlocks;
    }

    private void checkTime() {
        if (limits.nanoTime().getAsLong() - startNanos > limits.timeout().toNanos()) {
            throw new ClusterException(
                    ErrorCode.TIMEOUT,
                    "the garbage collection took longer than ipfs_connector.embedded.repogc_timeout and was stopped");
        }
    }

    @Override
    public void close() {
        if (begun && !closed) {
            store.holds().endCollection();
        }
        closed = true;
        marks = null;
    }
}
