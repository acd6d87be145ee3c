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
package org.pinion.itests.testkit.fakes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordChanges;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.records.RecordCommits;
import org.pinion.spi.records.RecordCounter;
import org.pinion.spi.records.RecordCounts;
import org.pinion.spi.records.RecordListener;
import org.pinion.spi.records.RecordReader;

/**
 * Cluster records in memory. The peers of a test share one instance. A write completes at once, and notifies the listeners on
 * the caller's thread. Thread-safe.
 */
public final class MemoryClusterRecords implements ClusterRecords, RecordCommits, RecordChanges, RecordCounts {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Comparator<String> BY_BYTES =
            Comparator.comparing(key -> key.getBytes(StandardCharsets.UTF_8), Arrays::compareUnsigned);

    private final Map<String, Map<String, ClusterRecord>> tables = new TreeMap<>();
    private final List<RecordListener> listeners = new CopyOnWriteArrayList<>();
    private final List<Change> changes = new ArrayList<>();
    private volatile @Nullable String unavailable;

    /** No records yet. */
    public MemoryClusterRecords() {}

    /** Notifies a listener of all later changes. */
    public void listen(RecordListener listener) {
        listeners.add(listener);
    }

    /** Provides these records to a peer, and notifies its listeners. Returns this. */
    public MemoryClusterRecords registerIn(TestServices services) {
        List<RecordListener> registered = new Parts(services.context()).all(RecordListener.class, () -> {});
        listen((table, key) -> registered.forEach(listener -> listener.changed(table, key)));
        services.put(ClusterRecords.class, this);
        services.put(RecordCommits.class, this);
        return this;
    }

    /** Refuses writes with a reason, or accepts them again if it is null. */
    public void setUnavailable(@Nullable String reason) {
        unavailable = reason;
    }

    @Override
    public CompletionStage<Void> put(String table, String key, byte[] value) {
        return write(new RecordCommit.Write(table, key, value));
    }

    @Override
    public CompletionStage<Void> delete(String table, String key) {
        return write(new RecordCommit.Write(table, key, null));
    }

    private CompletionStage<Void> write(RecordCommit.Write write) {
        return commit(new RecordCommit(List.of(write), RecordCommit.Durability.LOCAL))
                .thenAccept(stored -> {});
    }

    @Override
    public CompletionStage<RecordCommit.Outcome> commit(RecordCommit commit) {
        String reason = unavailable;
        if (reason != null) {
            return CompletableFuture.failedFuture(new ClusterException(ErrorCode.NOT_SUPPORTED, reason));
        }
        synchronized (this) {
            if (!commit.pins().isEmpty()
                    || !commit.conditions().stream()
                            .allMatch(condition -> condition.isMetBy(scan(condition.table(), condition.prefix())))) {
                return CompletableFuture.completedFuture(RecordCommit.Outcome.REJECTED);
            }
            commit.writes().forEach(this::apply);
        }
        commit.writes().forEach(write -> listeners.forEach(listener -> listener.changed(write.table(), write.key())));
        return CompletableFuture.completedFuture(RecordCommit.Outcome.STORED_AT_MAJORITY);
    }

    private void apply(RecordCommit.Write write) {
        byte[] value = write.value();
        ClusterRecord record = value == null ? null : new ClusterRecord(write.table(), write.key(), value);
        tables.computeIfAbsent(write.table(), name -> new TreeMap<>(BY_BYTES))
                .compute(write.key(), (same, old) -> record);
        tables.values().removeIf(Map::isEmpty);
        changes.add(new Change(write.table(), write.key()));
    }

    @Override
    public CompletionStage<RecordReader> barrier() {
        return CompletableFuture.completedFuture(RecordReader.of(this));
    }

    @Override
    public boolean isBehind() {
        return false;
    }

    @Override
    public synchronized Optional<byte[]> get(String table, String key) {
        return Optional.ofNullable(tables.getOrDefault(table, Map.of()).get(key))
                .map(ClusterRecord::value);
    }

    @Override
    public synchronized Cursor<ClusterRecord> scan(String table, String prefix) {
        return Cursor.of(tables.getOrDefault(table, Map.of()).values().stream()
                .filter(record -> record.key().startsWith(prefix))
                .toList());
    }

    @Override
    public synchronized List<String> tables() {
        return List.copyOf(tables.keySet());
    }

    @Override
    public Optional<String> unavailable() {
        return Optional.ofNullable(unavailable);
    }

    @Override
    public synchronized long nextChange() {
        return changes.size();
    }

    @Override
    public synchronized Optional<List<Change>> changesFrom(long sequence, int limit) {
        return Optional.of(changes.stream().skip(sequence).limit(limit).toList());
    }

    @Override
    public Count count(RecordCounter counter, String group) {
        return counts(counter).getOrDefault(group, Count.ZERO);
    }

    /** Scans the table. */
    @Override
    public Map<String, Count> counts(RecordCounter counter) {
        Map<String, Count> counts = new TreeMap<>();
        scan(counter.table(), counter.keyPrefix()).forEach(row -> {
            JsonNode group = field(row, counter.groupField());
            if (group.isTextual()) {
                counts.merge(
                        group.textValue(),
                        new Count(1, field(row, counter.sumField()).longValue()),
                        (one, other) -> new Count(one.rows() + other.rows(), one.sum() + other.sum()));
            }
        });
        return counts;
    }

    private static JsonNode field(ClusterRecord row, String path) {
        try {
            return JSON.readTree(row.value()).at("/" + path.replace('.', '/'));
        } catch (IOException noJson) {
            return MissingNode.getInstance();
        }
    }
}
