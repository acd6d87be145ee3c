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
import java.util.concurrent.CompletionStage;
import org.pinion.ipld.dag.Utf8Order;
import org.pinion.spi.flow.Cursor;

/**
 * A replicated store of small records, ordered by key within named tables. The consensus component provides it; one that
 * does not has no such service. Only trusted peers write and receive records, and peers of IPFS Cluster never see them.
 * Concurrent writes of one key converge on one of them, and a record is not atomic with the pin set. Any thread; reads are
 * local and may block on the disk; completions must not block.
 */
public interface ClusterRecords {
    /** The longest name of a table, which consists of lower-case letters, digits and dashes. */
    int MAX_TABLE_LENGTH = 64;

    /** The longest key, in bytes of UTF-8. A key is not empty. */
    int MAX_KEY_BYTES = 512;

    /** The largest value, in bytes. */
    int MAX_VALUE_BYTES = 64 * 1024;

    /**
     * Adds or replaces a record. The stage completes when the record is durable and readable on this peer. It fails with
     * {@code NOT_SUPPORTED} and the reason while {@link #unavailable} has one.
     *
     * @throws IllegalArgumentException if the table, key or value is beyond its limit
     */
    CompletionStage<Void> put(String table, String key, byte[] value);

    /** Deletes a record if it exists, under the rules of {@link #put}. */
    CompletionStage<Void> delete(String table, String key);

    /** The value of a record. */
    Optional<byte[]> get(String table, String key);

    /** The records of a table whose keys begin with a prefix, in the order of the keys' bytes. */
    Cursor<ClusterRecord> scan(String table, String prefix);

    /** As {@link #scan(String, String)}, without the keys that sort before {@code fromKey}. The default steps over them. */
    default Cursor<ClusterRecord> scan(String table, String prefix, String fromKey) {
        return scan(table, prefix).filter(record -> Utf8Order.INSTANCE.compare(record.key(), fromKey) >= 0);
    }

    /** The names of the tables that have records, sorted. */
    List<String> tables();

    /** Why this peer cannot write records now, as a sentence with the next step; empty if it can. Never blocks. */
    Optional<String> unavailable();
}
