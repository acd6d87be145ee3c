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
package org.pinion.consensus.common;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.records.ClusterRecord;

/**
 * A request for some records of one table, which a peer that is behind sends to one that is not. It is a document.
 *
 * @param table the table
 * @param prefix what the keys begin with
 * @param fromKey the lowest key
 * @param limit the most rows of the response, from 1 to {@link #MAX_ROWS}
 */
public record RecordRange(String table, String prefix, String fromKey, int limit) {
    /** The highest limit. */
    public static final int MAX_ROWS = 1024;

    /** A page ends with the row that reaches this size. */
    private static final int PAGE_BYTES = 256 * 1024;

    /** Throws {@link IllegalArgumentException} if the table or the limit is invalid. */
    public RecordRange {
        if (!ClusterRecord.isTable(table) || limit < 1 || limit > MAX_ROWS) {
            throw new IllegalArgumentException("the table \"" + table + "\" or the limit " + limit + " is invalid");
        }
    }

    /**
     * The rows of a range up to some key. It is a document.
     *
     * @param rows encoded {@link RecordChange}s, sorted by key
     * @param nextKey where the next page begins; empty if the range has ended
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Page(byte[] rows, String nextKey) {
        /** A page of changes that are sorted by key. */
        public static Page of(Collection<RecordChange> changes, String nextKey) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            changes.forEach(change -> out.writeBytes(change.encode()));
            return new Page(out.toByteArray(), nextKey);
        }

        /** The records and tombstones. Throws {@link IllegalArgumentException} if they are malformed. */
        public List<RecordChange> changes() {
            return RecordChange.decodeAll(ByteBuffer.wrap(rows));
        }
    }

    /** The first page of this peer's records. Blocks on the disk. */
    public Page readRecords(Datastore store) {
        return page(RecordRows.versions(store, this, true));
    }

    /** The first page of this peer's tombstones. Blocks on the disk. */
    public Page readTombstones(Datastore store) {
        return page(RecordRows.versions(store, this, false));
    }

    private Page page(Cursor<RecordChange> rows) {
        List<RecordChange> changes = new ArrayList<>();
        int bytes = 0;
        try (rows) {
            for (RecordChange row = rows.next(); row != null; row = rows.next()) {
                if (changes.size() == limit || bytes >= PAGE_BYTES) {
                    return Page.of(changes, row.key());
                }
                changes.add(row);
                bytes += row.bytes();
            }
        }
        return Page.of(changes, "");
    }
}
