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

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.blockstore.MarkFilter;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.RepoGc.Removed;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.flow.Cursor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One mark-and-sweep garbage collection, which advances as it is read. Adds and pins continue meanwhile. It needs to write
 * only deletions, so it works on a full disk. For one thread.
 *
 * <p>If the links of a pinned block are lost and no other node supplies them, or the block's codec is missing, any
 * unmarked block may belong to that pin. The collection then removes nothing and reports why.
 */
public final class GarbageCollector implements Cursor<Removed> {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.ipfsconnector.embedded");
    /** The blocks that are removed with one write, during which adds wait. */
    private static final int BATCH = 512;
    /** The blocks that one cursor lists, because an open cursor keeps the space of removed blocks from being freed. */
    private static final int MAX_LISTED = 65_536;

    private final Blockstore store;
    private final LiveBlockMarker marker;
    private final Skip skip;
    private final Deque<Removed> results = new ArrayDeque<>();
    private int passes;
    private int nextPass;
    private @Nullable MarkFilter marks;
    private @Nullable Cid sweptTo;
    private long garbageVersion;
    private boolean seesAllBlocks;
    private long removedBlocks;
    private long removedBytes;
    private long pendingBlocks;
    private long erasure;
    private boolean isResumable;
    private boolean begun;
    private boolean closed;

    /** When the mark and the sweep are omitted, provided that no block can have become garbage since the last ones. */
    public enum Skip {
        /** Nobody waits for the space, so what was known before a restart is good enough. */
        ALSO_AFTER_RESTART,
        ALWAYS,
        /** Only a sweep can count the blocks that wait for their pin. */
        UNLESS_PINS_ARE_PENDING,
        NEVER
    }

    public GarbageCollector(Blockstore store, LiveBlockMarker marker, Skip skip) {
        this.store = store;
        this.marker = marker;
        this.skip = skip;
    }

    /** Leaves out the blocks that were swept before a restart. */
    GarbageCollector resuming() {
        sweptTo = store.garbage().interruptedAt();
        return this;
    }

    /** Also removes the bytes of removed blocks from the datastore's files, if content was erased since that was last done. */
    GarbageCollector purging() {
        erasure = store.garbage().erasure();
        return this;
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
        boolean arePinsPending = store.pendingPins().expire();
        garbageVersion = store.garbage().version();
        isResumable = marker.preferIndex();
        seesAllBlocks = !store.hasUnsynced() && sweptTo == null;
        boolean maySkip = skip == Skip.ALWAYS || (skip == Skip.UNLESS_PINS_ARE_PENDING && !arePinsPending);
        boolean skips = skip == Skip.ALSO_AFTER_RESTART
                ? store.garbage().isProbablyCollected()
                : maySkip && store.garbage().isCollected();
        passes = skips ? 0 : marker.passes();
        begun = true;
    }

    private void step() {
        marker.checkTime();
        if (marker.obstacle() != null) {
            results.add(new Removed(null, "unpinned blocks were kept because " + marker.obstacle()));
            finish();
        } else if (marks != null) {
            sweepSome(marks);
        } else if (nextPass < passes) {
            marks = marker.mark(nextPass++, passes);
        } else {
            if (passes > 0 && seesAllBlocks && !marker.markedOthers()) {
                store.garbage().collected(garbageVersion);
            }
            finish();
        }
    }

    private void sweepSome(MarkFilter filter) {
        List<Cid> unmarked = new ArrayList<>();
        try (Cursor<Cid> blocks = store.list(sweptTo)) {
            for (int listed = 0; listed < MAX_LISTED && unmarked.size() < BATCH; listed++) {
                Cid cid = blocks.next();
                sweptTo = cid;
                if (cid == null) {
                    break;
                }
                if (!filter.spares(cid.multihash())) {
                    unmarked.add(cid);
                }
            }
        }
        List<Cid> unpinned = marker.withoutPin(unmarked);
        if (unpinned == null) {
            return;
        }

        Blockstore.Swept swept = sweep(unpinned, filter);
        if (isResumable) {
            store.garbage().sweptTo(sweptTo);
        }
        swept.removed().forEach(cid -> results.add(new Removed(cid, "")));
        removedBlocks += swept.removed().size();
        removedBytes += swept.removedBytes();
        pendingBlocks += swept.pending();
        if (sweptTo == null) {
            dropMarks();
        }
    }

    private Blockstore.Swept sweep(List<Cid> unmarked, MarkFilter filter) {
        try {
            return store.sweep(unmarked, filter);
        } catch (ClusterException refused) {
            if (refused.code() != ErrorCode.STORAGE) {
                throw refused;
            }
            // removals take space themselves until a compaction has applied them
            GcCompaction.compactIndexIfItFits(store.datastore());
            store.datastore().compact(Space.BLOCKS);
            return store.sweep(unmarked, filter);
        }
    }

    private void finish() {
        close();
        store.garbage().sweptTo(null);
        if (pendingBlocks > 0) {
            LOG.info(
                    "garbage collection: {} blocks are kept until the pins of their adds arrive, for at most an hour",
                    pendingBlocks);
        }
        if (skip == Skip.ALSO_AFTER_RESTART && wasSkipped()) {
            // a full disk would otherwise be compacted again and again
            return;
        }
        try {
            if (erasure == 0) {
                GcCompaction.runIfWorthwhile(store);
            } else {
                GcCompaction.purge(store);
                if (pendingBlocks == 0 && marker.obstacle() == null) {
                    store.garbage().purged(erasure);
                }
            }
        } catch (ClusterException failed) {
            if (failed.code() != ErrorCode.STORAGE) {
                throw failed;
            }
            String what = erasure == 0
                    ? "the space of removed blocks was not freed: "
                    : "erased content may still be in the datastore's files, so run \"ipfs gc\" again when this is resolved: ";
            results.add(new Removed(null, what + failed.getMessage()));
        }
    }

    /** Whether the mark and the sweep were omitted. */
    boolean wasSkipped() {
        return passes == 0;
    }

    long removedBlocks() {
        return removedBlocks;
    }

    long removedBytes() {
        return removedBytes;
    }

    /** The number of blocks that were kept only because the pin of their add may still arrive. */
    long heldBack() {
        return pendingBlocks;
    }

    /** Why nothing more could be removed; null if there is no such reason. */
    @Nullable
    String obstacle() {
        return marker.obstacle();
    }

    private void dropMarks() {
        if (marks != null) {
            store.holds().stopMarking(marks);
            marks = null;
        }
    }

    @Override
    public void close() {
        closed = true;
        dropMarks();
    }
}
