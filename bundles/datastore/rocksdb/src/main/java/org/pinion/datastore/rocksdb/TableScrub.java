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

import java.nio.file.Path;
import org.pinion.spi.flow.Cursor;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/**
 * Verifies the checksums of the table files, one file a call. RocksDB can neither bypass its block cache for a read nor
 * empty it, so each file gets a reader of its own. Blobs and packs are never in that cache. Not thread-safe.
 */
final class TableScrub {
    private TableScrub() {}

    /** Each value is the size in bytes of the table that was verified for it. */
    static Cursor<Long> of(RocksStore store) {
        return Cursor.of(store.tables()).map(table -> scrub(store, table));
    }

    private static long scrub(RocksStore store, Path table) {
        try {
            verify(table);
        } catch (RocksDBException e) {
            // A compaction may have replaced the table since it was listed.
            if (store.tables().contains(table)) {
                throw store.readFailure(null, e);
            }
        }
        return table.toFile().length();
    }

    /** Direct I/O also bypasses the page cache, but not every file system has it. */
    private static void verify(Path table) throws RocksDBException {
        try {
            verify(table, true);
        } catch (RocksDBException e) {
            if (RocksFailures.isCorruption(e)) {
                throw e;
            }
            verify(table, false);
        }
    }

    private static void verify(Path table, boolean direct) throws RocksDBException {
        try (Options options = new Options().setUseDirectReads(direct);
                SstFileReader reader = new SstFileReader(options)) {
            reader.open(table.toString());
            reader.verifyChecksum();
        }
    }
}
