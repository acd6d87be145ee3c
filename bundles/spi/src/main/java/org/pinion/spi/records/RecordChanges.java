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
package org.pinion.spi.records;

import java.util.List;
import java.util.Optional;

/**
 * A bounded log of the records that were written or deleted on this peer, which a {@link ClusterRecords} may also implement. An entry is
 * written atomically with its change, and listeners are notified before the next write. Imports add no entries, so
 * a sequence number is valid only within the epoch of {@code PinChanges} in which it was read. Thread-safe; blocks on the disk.
 */
public interface RecordChanges {
    /** The sequence number of the next change. */
    long nextChange();

    /** Up to {@code limit} consecutive changes, beginning with a sequence number; empty if the log does not reach back to it. */
    Optional<List<Change>> changesFrom(long sequence, int limit);

    /**
     * Names a changed record.
     *
     * @param table its table
     * @param key its key
     */
    record Change(String table, String key) {}
}
