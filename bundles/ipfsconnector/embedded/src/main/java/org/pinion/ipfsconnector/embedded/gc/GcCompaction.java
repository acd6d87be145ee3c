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

import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.internal.PurgeableStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts the datastore after a collection. A compaction rewrites all small blocks, however few were removed, so it
 * waits until it frees enough or the disk needs the space.
 */
final class GcCompaction {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.ipfsconnector.embedded");

    /** The datastore keeps larger blocks in files that it rewrites only if they contain much garbage. */
    private static final long MAX_ROW_BYTES = 4096;

    private static final long KEY_BYTES = 40;
    private static final long NEGLIGIBLE_BYTES = 16 << 20;
    private static final int MAX_WRITTEN_PER_FREED_BYTE = 10;

    private GcCompaction() {}

    static void runIfWorthwhile(Blockstore store) {
        Datastore datastore = store.datastore();
        long available = datastore.availableBytes();
        long removed = store.garbage().uncompactedBytes();
        // A full disk is compacted even if nothing was removed, because an earlier collection may have been
        // interrupted.
        if (available == 0) {
            compactIndexIfItFits(datastore);
        }
        if (available == 0 || isWorthwhile(removed, store.bytes(), store.count(), available)) {
            datastore.compact(Space.BLOCKS);
            store.garbage().compacted(removed);
        }
    }

    /** Compacts whatever it costs, as an erasure needs it. */
    static void purge(Blockstore store) {
        Datastore datastore = store.datastore();
        long removed = store.garbage().uncompactedBytes();
        if (datastore.availableBytes() == 0) {
            compactIndexIfItFits(datastore);
        }
        if (datastore instanceof PurgeableStore files) {
            files.purgeBlocks();
        } else {
            datastore.compact(Space.BLOCKS);
        }
        store.garbage().compacted(removed);
    }

    /** The index can be larger than the free space, and must not keep the blocks from being compacted, which makes room for it. */
    static void compactIndexIfItFits(Datastore datastore) {
        try {
            datastore.compact(Space.NODE);
        } catch (ClusterException failed) {
            if (failed.code() != ErrorCode.STORAGE) {
                throw failed;
            }
            LOG.info("garbage collection: the index is compacted later: {}", failed.getMessage());
        }
    }

    /** All sizes are in bytes: of the removed blocks, of the remaining blocks, and of the disk's free space. */
    static boolean isWorthwhile(long removed, long stored, long blocks, long available) {
        long written = Math.min(stored, blocks * MAX_ROW_BYTES) + blocks * KEY_BYTES;
        boolean isDiskTight = available < stored;
        return removed > 0
                && (isDiskTight || written <= Math.max(NEGLIGIBLE_BYTES, removed * MAX_WRITTEN_PER_FREED_BYTE));
    }
}
