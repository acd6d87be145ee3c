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
package org.pinion.datastore.rocksdb;

import org.jspecify.annotations.Nullable;
import org.pinion.spi.datastore.FreeSpace;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Gives the disk space of removed rows back. First only rows are written anew, which is little: files of large values in
 * which nothing is left go with that. Files with something left are emptied when it is worth it, the oldest first and
 * only so many at once as the disk has room for: what is left in them is written again before they go.
 */
final class Compactor {
    private static final int MOST_STEPS = 64;

    private final RocksDB db;
    private final FreeSpace freeSpace;
    private volatile @Nullable CompactRangeOptions running;
    private volatile boolean cancelled;

    Compactor(RocksDB db, FreeSpace freeSpace) {
        this.db = db;
        this.freeSpace = freeSpace;
    }

    /** Which files of large values a compaction empties. */
    enum Blobs {
        NONE,
        WORTHWHILE,
        /** All, if any has garbage. The engine chooses them only by their age. */
        ALL
    }

    /** Returns whether no removed value is left in the family's files. The caller keeps the database open. One at a time. */
    synchronized boolean compact(ColumnFamilyHandle family, Blobs blobs) throws RocksDBException {
        compact(family, BottommostLevelCompaction.kIfHaveCompactionFilter);
        for (int step = 0; blobs != Blobs.NONE && step < MOST_STEPS && !cancelled; step++) {
            double share = shareToEmpty(family, blobs == Blobs.ALL);
            if (share == 0) {
                break;
            }
            db.setOptions(
                    family,
                    MutableColumnFamilyOptions.builder()
                            .setEnableBlobGarbageCollection(true)
                            .setBlobGarbageCollectionAgeCutoff(share)
                            .build());
            try {
                compact(family, BottommostLevelCompaction.kForce);
            } finally {
                db.setOptions(family, Tuning.LEAVE_BLOBS);
            }
            if (share == 1) {
                // Whatever garbage there is now comes from later removals.
                return !cancelled;
            }
        }
        return !cancelled && blobGarbage(family) == 0;
    }

    /** The share of the files of large values, oldest first, that the next step empties; 0 = it is not worth it. */
    private double shareToEmpty(ColumnFamilyHandle family, boolean purges) throws RocksDBException {
        long bytes = db.getLongProperty(family, "rocksdb.live-blob-file-size");
        long files = db.getLongProperty(family, "rocksdb.num-blob-files");
        long garbage = blobGarbage(family);

        boolean tight = freeSpace.available() < garbage;
        long enough = tight ? Tuning.BLOB_FILE_BYTES : Math.max(bytes / 4, Tuning.BLOB_FILE_BYTES);
        if (files == 0 || garbage < (purges ? 1 : enough)) {
            return 0;
        }
        long spare = roomForCopies(freeSpace.available(), freeSpace.look().free());
        long atOnce = Math.min(files, spare / Math.max(1, bytes / files));
        // a little more than the quotient, which the engine rounds down
        return atOnce == 0 ? 0 : Math.min(1, (atOnce + 0.5) / files);
    }

    /** The bytes of removed values in the files of large values. */
    private long blobGarbage(ColumnFamilyHandle family) throws RocksDBException {
        return db.getLongProperty(family, "rocksdb.live-blob-file-garbage-size");
    }

    /** Bytes that one step may write before it frees any: what content may take, or half of all that is free. */
    static long roomForCopies(long available, long free) {
        return Math.max(available, free / 2);
    }

    private void compact(ColumnFamilyHandle family, BottommostLevelCompaction bottom) throws RocksDBException {
        try (CompactRangeOptions options = new CompactRangeOptions()) {
            options.setExclusiveManualCompaction(false).setBottommostLevelCompaction(bottom);
            running = options;
            if (!cancelled) {
                db.compactRange(family, null, null, options);
            }
        } finally {
            running = null;
        }
    }

    /** Ends a compaction that runs, which would hold up the closing. */
    void cancel() {
        cancelled = true;
        CompactRangeOptions now = running;
        if (now != null) {
            now.setCanceled(true);
        }
    }
}
