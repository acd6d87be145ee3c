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

import java.nio.ByteBuffer;
import java.util.List;
import java.util.LongSummaryStatistics;
import org.pinion.ipfsconnector.embedded.rows.NodeRows;
import org.pinion.ipfsconnector.embedded.rows.ReadableRows;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;

/** The total size and number of blocks, as read when the datastore is opened. */
record StoredTotals(long bytes, long blocks) {
    /** Reads the totals, or recounts the block entries if their row is corrupt. */
    static StoredTotals load(Datastore datastore) {
        try {
            byte[] stat = NodeRows.STAT.get(datastore);
            if (stat == null) {
                return new StoredTotals(0, 0);
            }
            ByteBuffer in = ByteBuffer.wrap(stat);
            return new StoredTotals(in.getLong(), in.getLong());
        } catch (CorruptDataException corrupt) {
            return recount(datastore);
        }
    }

    private static StoredTotals recount(Datastore datastore) {
        LongSummaryStatistics sizes = new LongSummaryStatistics();
        for (Column<?, ?> column : List.of(NodeRows.BLOCK, NodeRows.UNSYNCED)) {
            ReadableRows.of(datastore, column.prefix(), row -> NodeRows.entry(row.value()))
                    .forEach(entry -> sizes.accept(entry.bytes()));
        }
        return new StoredTotals(sizes.getSum(), sizes.getCount());
    }
}
