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

import java.util.Map;

/**
 * The values of {@link RecordCounter}s, which a {@link ClusterRecords} may also implement. A count changes in the same atomic write as its row, so
 * it always matches this peer's records, and reading it costs no scan.
 *
 * <p>Any thread; blocks on the disk. The first use of a counter on a peer counts the existing rows. A call that has counted a million
 * fails with {@code UNAVAILABLE}, and the next one continues.
 */
public interface RecordCounts {
    /** The count of one group. */
    Count count(RecordCounter counter, String group);

    /** The counts of all groups that have rows. */
    Map<String, Count> counts(RecordCounter counter);

    /**
     * The rows of one group.
     *
     * @param rows their number
     * @param sum the sum of their {@link RecordCounter#sumField}
     */
    record Count(long rows, long sum) {
        /** The count of a group without rows. */
        public static final Count ZERO = new Count(0, 0);
    }
}
