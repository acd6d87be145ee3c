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
package org.pinion.consensus.crdt.records;

import org.pinion.consensus.common.RecordCounters;
import org.pinion.spi.datastore.Datastore;

/** The stored parts of one {@link RecordLog}. */
record LogStorage(
        Datastore store,
        RecordLogRows rows,
        ProvisionalRecords provisional,
        CollectionHistory history,
        CatchUpState catchUp,
        RecordCounters counters) {
    /** Blocks on the disk. */
    static LogStorage open(Datastore store, RecordCounters counters) {
        RecordLogRows rows = new RecordLogRows(store);
        return new LogStorage(
                store,
                rows,
                new ProvisionalRecords(store, rows),
                new CollectionHistory(store, rows),
                new CatchUpState(store),
                counters);
    }

    LogBatch newBatch() {
        return new LogBatch(this);
    }

    /** As {@link RecordLogRows#read}, with the origins from the marks. */
    RecordLogRows.Slice read(long after, long last, int maxBytes) {
        return rows.read(after, last, maxBytes, provisional::originOf);
    }
}
