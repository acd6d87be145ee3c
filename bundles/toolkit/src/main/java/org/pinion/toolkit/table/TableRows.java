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
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.PluginApi;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordChanges;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.records.RecordCommits;
import org.pinion.spi.records.RecordCounts;
import org.pinion.spi.records.RecordListener;
import org.pinion.spi.records.RecordReader;
import org.pinion.toolkit.job.JobBuilder;

/**
 * Reads and writes a {@link Table}. Concurrent writes of one key converge on one of them. Any thread. Reads are local and block on
 * the disk; while the records are absent they wait up to 5 s, and then fail with {@code UNAVAILABLE}.
 *
 * @param <R> the rows
 */
@PluginApi
public final class TableRows<R> extends TableReader<R> {
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Parts parts;
    private final Part<ClusterRecords> records;
    private volatile @Nullable TableView<R> view;
    private volatile @Nullable ClusterRecords policyRecordedIn;

    TableRows(Table<R> table, Parts parts) {
        this(table, parts, parts.of(ClusterRecords.class));
    }

    private TableRows(Table<R> table, Parts parts, Part<ClusterRecords> records) {
        super(table, () -> RecordReader.of(records.get()), new UnreadableRows(table.name));
        this.parts = parts;
        this.records = records;
    }

    /** The name of the table. */
    public String name() {
        return table.name;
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

    /** This table as a {@linkplain Commits#barrier barrier} shows it. */
    public TableReader<R> through(RecordReader reader) {
        return new TableReader<>(table, () -> reader, unreadable);
    }

    /**
     * The counts of this peer's rows. Waits for the records like a read.
     *
     * @throws ClusterException {@code NOT_SUPPORTED} if the consensus keeps none
     */
    public RecordCounts counts() {
        if (records.get() instanceof RecordCounts counts) {
            return counts;
        }
        throw new ClusterException(
                ErrorCode.NOT_SUPPORTED,
                "the consensus component cannot count the rows of " + table.name + "; use crdt or raft");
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
            RecordCommit.Write policy = missingPolicy().orElse(null);
            if (policy == null) {
                return store.put(table.name, key, value);
            }
            // The consensus keeps the order of these two, so later writes cannot overtake the row.
            return store.put(policy.table(), policy.key(), Objects.requireNonNull(policy.value()))
                    .runAfterBoth(store.put(table.name, key, value), policyRecorder());
        });
    }

    /** The write that records the table's declared policy, unless that is implied or known to be recorded. */
    Optional<RecordCommit.Write> missingPolicy() {
        TableRules rules = table.rules;
        ClusterRecords recordedIn = policyRecordedIn;
        return rules == null
                        || (recordedIn != null && recordedIn.equals(records.now()) && !isBehind(recordedIn))
                        || rules.equals(ImpliedRules.ALL.get(table.name))
                ? Optional.empty()
                : Optional.of(new RecordCommit.Write(TablePolicies.TABLE, table.name, rules.encode()));
    }

    /** A full peer may not have applied its own declaration, and would then refuse the table's rows the reserve. */
    private static boolean isBehind(ClusterRecords store) {
        return store instanceof RecordCommits commits && commits.isBehind();
    }

    /** What to run once the result of {@link #missingPolicy} is stored. */
    Runnable policyRecorder() {
        ClusterRecords store = records.now();
        return () -> policyRecordedIn = store;
    }

    /**
     * Adds a row with a new key, if the first key under a prefix is the expected one at the commit, and blocks as {@link #put} does. It needs Raft,
     * or a cluster of one member.
     *
     * @param expectedKey empty to require that there is no key under the prefix
     * @return false if the first key differs, or another change under the prefix was being committed; read and decide again
     */
    public boolean addIfFirst(String key, R row, String prefix, String expectedKey) {
        Commit commit = new Commit(parts.of(RecordCommits.class))
                .put(this, key, row)
                .requireFirstKey(this, prefix, expectedKey);
        return commit.commit(RecordCommit.Durability.LOCAL) != RecordCommit.Outcome.REJECTED;
    }

    /** As {@link #delete}, under the rules of {@link #putAsync}. */
    public CompletionStage<Void> deleteAsync(String key) {
        return records.call(store -> store.delete(table.name, key));
    }

    private void await(String key, CompletionStage<Void> write) {
        Waits.await(write, TIMEOUT, "writing the record " + table.name + "/" + key + ", which may still take effect,");
        refreshView(List.of(key));
    }

    void refreshView(List<String> changedKeys) {
        TableView<R> cached = view;
        if (cached != null) {
            changedKeys.forEach(cached::changed);
            cached.refresh();
        }
    }

    /** Passes the key of each row that any peer writes or deletes to a listener, which must not block. */
    public void listen(Consumer<String> changed) {
        listen(changed, () -> {});
    }

    /** As {@link #listen(Consumer)} for all tables, with the name of each, until the parts are closed. One listener is cheaper than several. */
    public static void listenToAll(Parts parts, BiConsumer<String, String> changed) {
        parts.provide(RecordListener.class, changed::accept);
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
