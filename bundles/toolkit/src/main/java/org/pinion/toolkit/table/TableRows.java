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

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.spi.ClusterException;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordChanges;
import org.pinion.spi.records.RecordListener;
import org.pinion.spi.records.RecordQuorum;
import org.pinion.toolkit.job.JobBuilder;

/**
 * Reads and writes a {@link Table}. Concurrent writes of one key converge on one of them. Any thread. Reads are local and block on
 * the disk; while the records are absent they wait up to 5 s, and then fail with {@code UNAVAILABLE}.
 *
 * @param <R> the rows
 */
public final class TableRows<R> {
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(30);

    private final Table<R> table;
    private final Parts parts;
    private final Part<ClusterRecords> records;
    private final UnreadableRows unreadable;
    private volatile @Nullable TableView<R> view;
    private volatile @Nullable ClusterRecords policyRecordedIn;

    TableRows(Table<R> table, Parts parts) {
        this.table = table;
        this.parts = parts;
        records = parts.of(ClusterRecords.class);
        unreadable = new UnreadableRows(table.name);
    }

    /** The component that stores the table, for {@link JobBuilder#needs}. Changes may be missed while it is replaced. */
    public Part<?> storage() {
        return records;
    }

    /** Whether reads need not wait. A third-party consensus may have no records at all. Never blocks. */
    public boolean isReadable() {
        return records.now() != null;
    }

    /** The log of the changes of all tables; empty if the consensus keeps none. Waits for the records like a read. */
    public Optional<RecordChanges> changeLog() {
        return records.get() instanceof RecordChanges log ? Optional.of(log) : Optional.empty();
    }

    /** Why this peer cannot write now; empty if it can. Never blocks. */
    public Optional<String> unwritable() {
        ClusterRecords current = records.now();
        return current == null
                ? Optional.of("the consensus component is not running or provides no cluster records")
                : current.unavailable();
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
        return records.get().scan(table.name, prefix).map(ClusterRecord::key);
    }

    /** The rows whose keys have a prefix, in the order of the keys' bytes. */
    public Cursor<R> scan(String prefix) {
        return entries(prefix).map(Map.Entry::getValue);
    }

    /** As {@link #scan}, with the keys. */
    public Cursor<Map.Entry<String, R>> entries(String prefix) {
        return decoded(records.get().scan(table.name, prefix));
    }

    /** As {@link #entries(String)}, beginning with a key or the first one behind it. */
    public Cursor<Map.Entry<String, R>> entries(String prefix, String fromKey) {
        return decoded(records.get().scan(table.name, prefix, fromKey));
    }

    private Cursor<Map.Entry<String, R>> decoded(Cursor<ClusterRecord> all) {
        return all.map(stored -> decode(stored.key(), stored.value()).map(row -> Map.entry(stored.key(), row)))
                .filter(Optional::isPresent)
                .map(Optional::orElseThrow);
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

    /**
     * Adds or replaces a row, and blocks until it is durable and in the view.
     *
     * @throws ClusterException {@code NOT_SUPPORTED} while {@link #unwritable} has a reason; {@code TIMEOUT} after 30 s, when the write may
     *     still take effect
     */
    public void put(String key, R row) {
        await(key, putAsync(key, row));
    }

    /** Deletes a row if it exists, and blocks as {@link #put} does. */
    public void delete(String key) {
        await(key, deleteAsync(key));
    }

    /** As {@link #put} without blocking. The view follows shortly after the stage, whose completions must not block. */
    public CompletionStage<Void> putAsync(String key, R row) {
        byte[] value = table.codec.encode(row);
        return records.call(store -> {
            TableRules rules = table.rules;
            if (rules == null || store.equals(policyRecordedIn) || rules.equals(ImpliedRules.ALL.get(table.name))) {
                return store.put(table.name, key, value);
            }
            // The consensus keeps the order of these two. If the row waited for the policy, later writes could overtake
            // it.
            return store.put(TablePolicies.TABLE, table.name, rules.encode())
                    .runAfterBoth(store.put(table.name, key, value), () -> policyRecordedIn = store);
        });
    }

    /**
     * Adds a row with a new key on a condition, as {@link RecordQuorum#addIfFirst} does, and blocks as {@link #put} does. It is not for a table
     * with a declared policy.
     */
    public boolean addIfFirst(String key, R row, String prefix, String expectedKey) {
        if (table.rules != null) {
            throw new IllegalStateException("the table " + table.name + " has a policy, which only put records");
        }
        ClusterRecord added = new ClusterRecord(table.name, key, table.codec.encode(row));
        return Waits.await(
                parts.of(RecordQuorum.class).call(quorum -> quorum.addIfFirst(added, prefix, expectedKey)),
                WRITE_TIMEOUT,
                "writing the record " + table.name + "/" + key + ", which may still take effect,");
    }

    /** As {@link #delete}, under the rules of {@link #putAsync}. */
    public CompletionStage<Void> deleteAsync(String key) {
        return records.call(store -> store.delete(table.name, key));
    }

    private void await(String key, CompletionStage<Void> write) {
        Waits.await(
                write,
                WRITE_TIMEOUT,
                "writing the record " + table.name + "/" + key + ", which may still take effect,");
        TableView<R> cached = view;
        if (cached != null) {
            cached.changed(key);
            cached.refresh();
        }
    }

    /** Passes the key of each row that any peer writes or deletes to a listener, which must not block. */
    public void listen(Consumer<String> changed) {
        listen(changed, () -> {});
    }

    /** As {@link #listen(Consumer)}. {@code reordered} is called before changes that are not in the order of their writes. */
    public void listen(Consumer<String> changed, Runnable reordered) {
        parts.provide(RecordListener.class, new RecordListener() {
            @Override
            public void changed(String name, String key) {
                if (name.equals(table.name)) {
                    changed.accept(key);
                }
            }

            @Override
            public void installingSnapshot() {
                reordered.run();
            }
        });
    }

    /**
     * Creates the table's one view, for a small table that is read often. It is empty until {@link TableView#start}.
     *
     * @param maxRows the most rows that it holds; with more, its job fails
     */
    public TableView<R> view(Executors executors, int maxRows) {
        TableView<R> created = new TableView<>(this, table.name, maxRows, parts, executors);
        view = created;
        return created;
    }
}
