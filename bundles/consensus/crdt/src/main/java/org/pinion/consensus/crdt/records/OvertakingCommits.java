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

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.consensus.common.RecordChange;
import org.pinion.consensus.common.RecordPolicies;
import org.pinion.consensus.common.RecordRows;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.Purpose;
import org.pinion.toolkit.table.TablePolicies;

/**
 * Chooses what one full member has to store for a commit that it acknowledges ahead of its turn. The commit may rest on earlier ones that no
 * majority has: it deletes a row that has replaced another, or its writer has found a row absent. Without their deletions, the member would keep
 * a row that the client was told is gone. Confined to the log's lane.
 */
final class OvertakingCommits {
    private static final long MAX_UNSENT_BYTES = 16 << 20;

    /** The commits with deletions that neither the member nor a majority is known to have, by their last sequence numbers. */
    private final NavigableMap<Long, List<LogEntry>> unsent = new TreeMap<>();

    private long unsentBytes;
    private long readThrough;

    /** The commits to send, the oldest first, and the keys in {@link #unsent} that they account for. */
    record Selection(List<List<LogEntry>> commits, List<Long> sequences) {}

    /**
     * The commit, after the earlier ones of its tables that need no space once their overwritten rows are left out.
     *
     * @param known the sequence number up to which the member or a majority has this log
     * @throws ClusterException {@code STORAGE} if the commit has to wait for its turn
     */
    Selection select(LogStorage storage, List<LogEntry> commit, long known, long end) {
        RecordPolicies policies = new RecordPolicies(storage.store());
        if (policies.purpose(LogEntry.changes(commit)) != Purpose.MAKING_ROOM) {
            throw hasToWait("it needs space");
        }
        sent(List.copyOf(unsent.headMap(known, true).keySet()));
        read(storage, known, end);
        Set<String> tables =
                commit.stream().map(entry -> entry.change().table()).collect(Collectors.toSet());
        Map<List<String>, Long> clocks = new HashMap<>();
        note(commit, clocks);
        Selection selection = new Selection(new ArrayList<>(List.of(commit)), new ArrayList<>());
        unsent.headMap(end, true).descendingMap().forEach((sequence, earlier) -> {
            if (earlier.stream()
                    .noneMatch(entry -> tables.contains(entry.change().table()))) {
                return;
            }
            List<LogEntry> rest = earlier.stream()
                    .filter(entry -> !isOverwritten(entry.change(), clocks))
                    .toList();
            if (policies.purpose(LogEntry.changes(rest)) == Purpose.MAKING_ROOM) {
                note(rest, clocks);
                selection.commits.add(rest);
                selection.sequences.add(sequence);
            } else if (earlier.stream()
                    .map(LogEntry::change)
                    .anyMatch(change -> isRow(change) && isOverwritten(change, clocks))) {
                throw hasToWait("it rests on a commit that needs space");
            }
        });
        selection.commits.removeIf(List::isEmpty);
        selection.commits.addAll(declarations(storage, selection.commits));
        Collections.reverse(selection.commits);
        return selection;
    }

    private static boolean isRow(RecordChange change) {
        return change.value() != null && !change.table().equals(TablePolicies.TABLE);
    }

    /** The member learns only from a table's declared policy that its rows may use the reserve. */
    private static List<List<LogEntry>> declarations(LogStorage storage, List<List<LogEntry>> commits) {
        return commits.stream()
                .flatMap(commit -> LogEntry.changes(commit).stream())
                .filter(OvertakingCommits::isRow)
                .map(RecordChange::table)
                .distinct()
                .map(table ->
                        RecordRows.find(storage.store(), new RecordChange(TablePolicies.TABLE, table, null, 0).name()))
                .flatMap(Stream::ofNullable)
                .map(stored -> List.of(LogEntry.single(stored.change(), null)))
                .toList();
    }

    /** The member has stored these commits. */
    void sent(List<Long> sequences) {
        for (long sequence : sequences) {
            List<LogEntry> commit = unsent.remove(sequence);
            unsentBytes -= commit == null ? 0 : bytes(commit);
        }
    }

    private void read(LogStorage storage, long known, long end) {
        readThrough = Math.max(readThrough, known);
        while (readThrough < end) {
            if (unsentBytes > MAX_UNSENT_BYTES) {
                throw hasToWait("more than " + (MAX_UNSENT_BYTES >> 20) + " MiB of changes precede it");
            }
            RecordLogRows.Slice slice = storage.read(readThrough, end, RecordProtocol.PAGE_BYTES);
            int count = 0;
            for (List<LogEntry> commit : LogEntry.commits(
                    slice.logged().stream().map(RecordLogRows.Logged::entry).toList())) {
                count += commit.size();
                if (commit.stream().anyMatch(entry -> entry.change().value() == null)) {
                    unsent.put(slice.logged().get(count - 1).sequence(), List.copyOf(commit));
                    unsentBytes += bytes(commit);
                }
            }
            readThrough = slice.through();
        }
    }

    static long bytes(List<LogEntry> commit) {
        return commit.stream().mapToLong(entry -> entry.change().bytes()).sum();
    }

    private static void note(List<LogEntry> commit, Map<List<String>, Long> clocks) {
        LogEntry.changes(commit)
                .forEach(change -> clocks.merge(List.of(change.table(), change.key()), change.clock(), Math::max));
    }

    private static boolean isOverwritten(RecordChange change, Map<List<String>, Long> clocks) {
        return change.clock() <= clocks.getOrDefault(List.of(change.table(), change.key()), Long.MIN_VALUE);
    }

    private static ClusterException hasToWait(String reason) {
        return new ClusterException(ErrorCode.STORAGE, "the commit has to wait for its turn, because " + reason);
    }
}
