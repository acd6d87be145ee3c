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

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.part.Part;
import org.pinion.spi.records.DerivedPin;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.records.RecordCommit.Durability;
import org.pinion.spi.records.RecordCommit.Outcome;
import org.pinion.spi.records.RecordCommits;

/** Collects the changes of one {@link RecordCommit}. Of two changes of a row, the later one counts. For one thread. */
public final class Commit {
    private final Part<RecordCommits> service;
    private final Map<List<String>, RecordCommit.Write> writes = new LinkedHashMap<>();
    private final Map<TableRows<?>, List<String>> changedKeys = new LinkedHashMap<>();
    private final Map<TableRows<?>, Runnable> declarations = new HashMap<>();
    private final List<RecordCommit.Condition> conditions = new ArrayList<>();
    private final List<DerivedPin> pins = new ArrayList<>();
    private final List<RecordCommit.Condition> conditionsOfPins = new ArrayList<>();
    private final Set<List<String>> quietWithPins = new HashSet<>();
    private int bytes;

    Commit(Part<RecordCommits> service) {
        this.service = service;
    }

    /** Adds or replaces a row. The first row of a table brings the table's declared policy along. */
    public <R> Commit put(TableRows<R> rows, String key, R row) {
        rows.missingPolicy().ifPresent(policy -> {
            add(policy);
            declarations.put(rows, rows.policyRecorder());
        });
        return change(rows, key, rows.table.codec.encode(row));
    }

    /** Deletes a row if it exists. */
    public Commit delete(TableRows<?> rows, String key) {
        return change(rows, key, null);
    }

    private Commit change(TableRows<?> rows, String key, byte @Nullable [] value) {
        add(new RecordCommit.Write(rows.table.name, key, value));
        changedKeys.computeIfAbsent(rows, none -> new ArrayList<>()).add(key);
        return this;
    }

    private void add(RecordCommit.Write write) {
        RecordCommit.Write earlier = writes.put(List.of(write.table(), write.key()), write);
        bytes += write.bytes() - (earlier == null ? 0 : earlier.bytes());
    }

    /** Adds a {@linkplain RecordCommit.Condition condition}. An empty {@code firstKey} requires that there is no key under the prefix. */
    public Commit requireFirstKey(TableRows<?> rows, String prefix, String firstKey) {
        conditions.add(new RecordCommit.Condition(rows.table.name, prefix, firstKey));
        return this;
    }

    /**
     * Adds a pin that follows from one row, such as that of its only owner, on the condition that this row stays as it is and alone under its prefix.
     *
     * @param isBasis gets the key and the row, and decides whether the pin follows from them
     * @return false if the prefix has no such row, or further ones. Nothing is added then
     */
    public <R> boolean addPin(DerivedPin pin, TableReader<R> rows, String prefix, BiPredicate<String, R> isBasis) {
        Optional<RecordCommit.Condition> condition = rows.onlyRow(prefix, isBasis);
        condition.ifPresent(unchanged -> {
            pins.add(pin);
            conditionsOfPins.add(unchanged);
        });
        return condition.isPresent();
    }

    /** Adds a pin that follows from the writes of this commit alone. */
    public Commit addPin(DerivedPin pin) {
        pins.add(pin);
        return this;
    }

    /** Makes the change of a row {@linkplain RecordCommit.Write#isQuiet quiet}, for as long as the commit has its pins. */
    public Commit quiet(TableRows<?> rows, String key) {
        quietWithPins.add(List.of(rows.table.name, key));
        return this;
    }

    /** Whether {@link #addPin} has added one. */
    public boolean hasPins() {
        return !pins.isEmpty();
    }

    /** The number of its writes, for a caller that has to stay within {@link RecordCommit#MAX_WRITES}. */
    public int size() {
        return writes.size();
    }

    /** The size of its writes, for a caller that has to stay within {@link RecordCommit#MAX_BYTES}. */
    public int bytes() {
        return bytes;
    }

    /**
     * Commits, and blocks until the outcome is known and the views of the tables show what this peer has.
     *
     * @throws IllegalArgumentException if it is empty or beyond a limit
     * @throws org.pinion.spi.ClusterException as {@link RecordCommits#commit} fails, or {@code TIMEOUT} after 30 s, when it may still take effect
     */
    public Outcome commit(Durability durability) {
        Outcome outcome = Waits.await(
                commitAsync(durability), TableRows.TIMEOUT, "writing the records, which may still take effect,");
        changedKeys.forEach(TableRows::refreshView);
        return outcome;
    }

    /**
     * As {@link #commit}, but if that is rejected or gets no response with its pins, it is repeated without them. A commit with pins is sent
     * only once, whereas one without waits for an election. Repeating its writes must be harmless. {@link #hasPins} then says which it was.
     */
    public Outcome commitOrDropPins(Durability durability) {
        if (hasPins()) {
            try {
                Outcome outcome = commit(durability);
                if (outcome != Outcome.REJECTED) {
                    return outcome;
                }
            } catch (ClusterException e) {
                if (e.code() != ErrorCode.UNAVAILABLE) {
                    throw e;
                }
            }
            pins.clear();
            conditionsOfPins.clear();
            quietWithPins.clear();
        }
        return commit(durability);
    }

    /** As {@link #commit} without blocking. The views follow shortly after the stage, whose completions must not block. */
    public CompletionStage<Outcome> commitAsync(Durability durability) {
        RecordCommit commit = new RecordCommit(
                writes.entrySet().stream()
                        .map(write ->
                                quietWithPins.contains(write.getKey()) ? asQuiet(write.getValue()) : write.getValue())
                        .toList(),
                durability,
                Stream.concat(conditions.stream(), conditionsOfPins.stream()).toList(),
                pins);
        List<Runnable> recorders = List.copyOf(declarations.values());
        return service.call(commits -> commits.commit(commit)).thenApply(outcome -> {
            if (outcome != Outcome.REJECTED) {
                recorders.forEach(Runnable::run);
            }
            return outcome;
        });
    }

    private static RecordCommit.Write asQuiet(RecordCommit.Write write) {
        return new RecordCommit.Write(write.table(), write.key(), write.value(), true);
    }
}
