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

import java.util.Optional;
import org.pinion.spi.flow.Cursor;

/** Reads cluster records. Any thread. Reads block on the disk or on other members, and fail with {@code UNAVAILABLE} if those do not respond. */
public interface RecordReader {
    /** The value of a record. */
    Optional<byte[]> get(String table, String key);

    /** The records of a table whose keys begin with a prefix and do not sort before {@code fromKey}, in the order of the keys' bytes. */
    Cursor<ClusterRecord> scan(String table, String prefix, String fromKey);

    /** Reads what this peer has. */
    static RecordReader of(ClusterRecords records) {
        return new RecordReader() {
            @Override
            public Optional<byte[]> get(String table, String key) {
                return records.get(table, key);
            }

            @Override
            public Cursor<ClusterRecord> scan(String table, String prefix, String fromKey) {
                return fromKey.isEmpty() ? records.scan(table, prefix) : records.scan(table, prefix, fromKey);
            }
        };
    }
}
