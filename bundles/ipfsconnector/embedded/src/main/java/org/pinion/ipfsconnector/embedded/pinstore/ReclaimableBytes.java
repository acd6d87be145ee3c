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
package org.pinion.ipfsconnector.embedded.pinstore;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.blockstore.HeldBlocks;
import org.pinion.ipfsconnector.embedded.rows.NodeRows.Entry;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.capacity.ReclaimableContent;
import org.pinion.spi.flow.Cursor;

/**
 * Counts, from the block index, the bytes that releasing the trash would free. The sizes of its pins would overstate that, because
 * versions share most of their blocks. The counts never decide that a block is removed. Thread-safe; methods block on disk I/O.
 */
public final class ReclaimableBytes {
    private static final long SLOW_COUNT_NANOS = Duration.ofMillis(500).toNanos();

    /** A slow count is reused for this multiple of its duration, so that many refused pins do not keep the disk busy. */
    private static final int REUSE_FACTOR = 10;

    private final Blockstore store;
    private final PinStore pins;
    private final LongSupplier nanoTime;
    private volatile @Nullable Total lastTotal;

    private record Total(long bytes, long untilNanos) {}

    public ReclaimableBytes(Blockstore store, PinStore pins, LongSupplier nanoTime) {
        this.store = store;
        this.pins = pins;
        this.nanoTime = nanoTime;
    }

    /** The bytes of the blocks that only the trash keeps. The count may stop once it has reached {@code enough}. */
    public long count(ReclaimableContent trash, long enough) {
        long begun = nanoTime.getAsLong();
        Total last = lastTotal;
        if (last != null && last.bytes() < enough && begun - last.untilNanos() < 0) {
            return last.bytes();
        }
        long bytes = 0;
        try (Cursor<Cid> roots = trash.roots()) {
            for (Cid root = roots.next(); root != null && bytes < enough; root = roots.next()) {
                bytes += pins.depth(root) == null ? 0 : countPin(root, trash);
            }
        }
        long took = nanoTime.getAsLong() - begun;
        lastTotal = bytes < enough && took >= SLOW_COUNT_NANOS ? new Total(bytes, begun + took * REUSE_FACTOR) : null;
        return bytes;
    }

    private long countPin(Cid root, ReclaimableContent trash) {
        AtomicLong bytes = new AtomicLong();
        Predicate<Cid> visitor = block -> {
            if (store.holds().isHeld(block)) {
                return false;
            }
            // A block of several pins counts for the first one in the index.
            boolean isFirst = pins.index()
                    .findPin(block, any -> true)
                    .filter(first -> first.cid().equals(root))
                    .isPresent();
            if (isFirst) {
                bytes.addAndGet(sizeUnlessKept(block, pin -> !trash.isReclaimable(pin.cid())));
            }
            return true;
        };
        if (BlockLists.isImplied(root)) {
            var unused = visitor.test(root);
        }
        pins.index().forEachBlock(root, visitor);
        return bytes.get();
    }

    /** The bytes of a hold's blocks that are garbage once it is closed; 0 while the index cannot tell. */
    public long countHeld(HeldBlocks held) {
        AtomicLong bytes = new AtomicLong();
        if (pins.index().isComplete()) {
            held.forEach(
                    store.datastore(),
                    some -> some.forEach(block -> bytes.addAndGet(sizeUnlessKept(block, pin -> true))));
        }
        return bytes.get();
    }

    private long sizeUnlessKept(Cid block, Predicate<PinStore.Root> stays) {
        Entry entry = store.recordedEntry(block.multihash());

        return entry == null || pins.index().findPin(block, stays).isPresent() ? 0 : entry.bytes();
    }
}
