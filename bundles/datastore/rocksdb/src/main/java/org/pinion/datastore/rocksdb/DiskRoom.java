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

import java.util.function.LongSupplier;
import org.pinion.spi.ClusterException;
import org.pinion.spi.datastore.FreeSpace;
import org.pinion.spi.datastore.WriteBatch;
import org.rocksdb.RocksDBException;

/** Refuses batches that the disk has no room for. The caller keeps the database open. */
final class DiskRoom {
    /** Less in memory is not worth small files. */
    private static final long WORTH_FLUSHING_BYTES = 8L << 20;

    private static final long LOOK_EVERY_MILLIS = 10;
    private static final int MAX_LOOKS = 200;

    private final RocksEngine engine;
    private final FreeSpace freeSpace;
    private final LongSupplier unwritten;

    DiskRoom(RocksEngine engine, FreeSpace freeSpace, LongSupplier unwritten) {
        this.engine = engine;
        this.freeSpace = freeSpace;
        this.unwritten = unwritten;
    }

    /**
     * Returns when there is room for a batch. What waits in memory is written to files first: that makes logs superfluous,
     * which take more.
     *
     * @throws ClusterException {@code STORAGE} if there is none
     */
    void check(WriteBatch batch) throws RocksDBException {
        try {
            freeSpace.check(batch);
        } catch (ClusterException full) {
            flush();
            awaitFlushes();
            freeSpace.check(batch);
        }
    }

    private synchronized void flush() throws RocksDBException {
        if (unwritten.getAsLong() >= WORTH_FLUSHING_BYTES && freeSpace.look().free() > 0) {
            dropLogs();
        }
    }

    /** What is being flushed counts twice, in memory and in its file, and its log is still there. */
    private synchronized void awaitFlushes() throws RocksDBException {
        for (int i = 0; i < MAX_LOOKS && engine.db().getLongProperty("rocksdb.num-running-flushes") > 0; i++) {
            try {
                wait(LOOK_EVERY_MILLIS);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    /** Writes all that is in memory to files, so that no log is needed any more. */
    void dropLogs() throws RocksDBException {
        engine.flush(engine.handles());
    }
}
