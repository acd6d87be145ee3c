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

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.pinion.ipld.dag.Block;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.internal.BlocksMadeHere;

/** Stores a stream of blocks in batches and fsyncs at its end, and at checkpoints from which an upload can resume after a crash. */
public final class BlockWriter {
    private static final int GROUP_BYTES = 1 << 20;
    private static final int GROUP_BLOCKS = 256;
    private static final int LARGE_BLOCK_BYTES = 64 << 10;

    private static final long MIN_CHECKPOINT_BYTES = 64 << 20;

    /** A crash loses at most this fraction of a long stream. */
    private static final int CHECKPOINT_DIVISOR = 20;

    private BlockWriter() {}

    /**
     * Stores all blocks of a cursor and holds them until their pin arrives, unless the write fails or is cancelled.
     *
     * @param stop checked before each block; true cancels the write
     * @throws ClusterException {@code BAD_REQUEST} if there is no block or one does not match its CID; earlier batches
     *     stay stored
     */
    public static void write(Cursor<Block> from, Blockstore store, BooleanSupplier stop) {
        write(from, from instanceof BlocksMadeHere, store, stop);
    }

    /** The same; {@code isVerified} says that the cursor returns only blocks that match their CIDs. */
    public static void write(Cursor<Block> from, boolean isVerified, Blockstore store, BooleanSupplier stop) {
        HeldBlocks held = store.holds().open();
        long begun = store.pendingPins().streamStarted();
        long disks = store.damage().disks().revision();
        long total = 0;
        boolean complete = false;
        try {
            long blocks = 0;
            long checkpoint = MIN_CHECKPOINT_BYTES;
            List<Block> group = new ArrayList<>();
            int bytes = 0;
            for (Block block = from.next(); block != null && !stop.getAsBoolean(); block = from.next()) {
                if (!isVerified) {
                    verify(block);
                }
                blocks++;
                group.add(block);
                bytes += block.data().length;
                if (bytes >= GROUP_BYTES || group.size() >= GROUP_BLOCKS) {
                    store.pendingPins().checkStream(begun);
                    total += bytes;
                    put(group, store, held, total);
                    group.clear();
                    bytes = 0;
                }
                if (total >= checkpoint) {
                    store.syncUnlogged();
                    checkpoint = total + Math.max(MIN_CHECKPOINT_BYTES, total / CHECKPOINT_DIVISOR);
                }
            }
            if (blocks == 0) {
                throw new ClusterException(ErrorCode.BAD_REQUEST, "the block stream is empty");
            }
            put(group, store, held, total);
            if (!stop.getAsBoolean()) {
                store.pendingPins().checkStream(begun);
                // before the sync: the hold must survive every crash that the acknowledged blocks survive
                store.pendingPins().hold(held);
            }
            store.syncUnlogged(held);
            store.datastore().syncLogged(Duration.ZERO);
            if (store.damage().disks().revision() != disks) {
                requireAvailable(held, store);
            }
            complete = !stop.getAsBoolean();
        } finally {
            store.pendingPins().streamEnded(begun, complete);
            held.close();
            if (!complete && total >= GROUP_BYTES) {
                store.syncUnlogged();
            }
        }
    }

    /** Only one of the writers that a failing disk affects gets an error from its sync. */
    static void requireAvailable(HeldBlocks held, Blockstore store) {
        held.forEach(store.datastore(), some -> {
            if (some.stream().anyMatch(cid -> store.damage().disks().hasLost(cid.multihash()))) {
                throw new ClusterException(
                        ErrorCode.STORAGE, "a disk failed while the blocks were being stored; add the content again");
            }
        });
    }

    static void put(List<Block> group, Blockstore store, HeldBlocks held, long total) {
        // Large blocks are appended to a segment, which costs one more fsync and saves writing them three times.
        long bytes = group.stream().mapToLong(block -> block.data().length).sum();
        // The rest of a stream shares that fsync with its earlier groups.
        boolean isLarge =
                Math.max(bytes, total) >= GROUP_BYTES && bytes >= (long) LARGE_BLOCK_BYTES * Math.max(1, group.size());
        if (total < Blockstore.BULK_BYTES && !isLarge) {
            store.put(group, held);
        } else {
            store.putUnlogged(group, held);
        }
    }

    /** Throws {@code BAD_REQUEST} unless the data of a block matches its CID. */
    public static void verify(Block block) {
        if (!block.cid().multihash().matches(block.data())) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "the " + block.data().length + " bytes received for block " + block.cid() + " do not match it");
        }
    }
}
