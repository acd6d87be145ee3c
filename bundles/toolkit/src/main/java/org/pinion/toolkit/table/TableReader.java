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
package org.pinion.toolkit.table;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.pinion.common.Cursors;
import org.pinion.spi.ClusterException;
import org.pinion.spi.PluginApi;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.records.RecordReader;

/**
 * Reads the rows of a {@link Table}. Any thread; reads block, and fail as those of a {@link RecordReader} do.
 *
 * @param <R> the rows
 */
@PluginApi
public class TableReader<R> {
    final Table<R> table;
    final UnreadableRows unreadable;
    private final Supplier<RecordReader> records;

    TableReader(Table<R> table, Supplier<RecordReader> records, UnreadableRows unreadable) {
        this.table = table;
        this.records = records;
        this.unreadable = unreadable;
    }

    /** The row with a key. */
    public Optional<R> get(String key) {
        return records.get().get(table.name, key).flatMap(value -> decode(key, value));
    }

    /** Whether a key has a row, readable or not. */
    public boolean contains(String key) {
        return records.get().get(table.name, key).isPresent();
    }

    /** Whether there is no row, readable or not. */
    public boolean isEmpty() {
        return keys("").take(1).isEmpty();
    }

    /** The keys with a prefix in the order of their bytes, including those of unreadable rows. */
    public Cursor<String> keys(String prefix) {
        return keys(prefix, "");
    }

    /** As {@link #keys(String)}, beginning with a key or the first one behind it. */
    public Cursor<String> keys(String prefix, String fromKey) {
        return records.get().scan(table.name, prefix, fromKey).map(ClusterRecord::key);
    }

    /** The rows whose keys have a prefix, in the order of the keys' bytes. */
    public Cursor<R> scan(String prefix) {
        return entries(prefix).map(Map.Entry::getValue);
    }

    /** As {@link #scan}, with the keys. */
    public Cursor<Map.Entry<String, R>> entries(String prefix) {
        return entries(prefix, "");
    }

    /** As {@link #entries(String)}, beginning with a key or the first one behind it. */
    public Cursor<Map.Entry<String, R>> entries(String prefix, String fromKey) {
        return decoded(records.get().scan(table.name, prefix, fromKey));
    }

    /** The condition that the only row under a prefix stays as it is; empty unless there is exactly one, and it passes a test. */
    Optional<RecordCommit.Condition> onlyRow(String prefix, BiPredicate<String, R> test) {
        List<ClusterRecord> rows = records.get().scan(table.name, prefix, "").take(2);
        return rows.stream()
                .filter(row -> rows.size() == 1
                        && decode(row.key(), row.value())
                                .filter(decoded -> test.test(row.key(), decoded))
                                .isPresent())
                .findFirst()
                .map(row -> new RecordCommit.Condition(
                        table.name, prefix, row.key(), RecordCommit.Condition.digest(row.value())));
    }

    private Cursor<Map.Entry<String, R>> decoded(Cursor<ClusterRecord> all) {
        return Cursors.present(
                all, stored -> decode(stored.key(), stored.value()).map(row -> Map.entry(stored.key(), row)));
    }

    private Optional<R> decode(String key, byte[] value) {
        try {
            return Optional.of(table.codec.decode(key, value));
        } catch (RuntimeException e) {
            if (ClusterException.of(e).code().retryable()) {
                throw e;
            }
            ClusterException failure = unreadable.report(key, e);
            if (table.unreadable == null) {
                throw failure;
            }
            return table.unreadable.apply(key);
        }
    }
}
