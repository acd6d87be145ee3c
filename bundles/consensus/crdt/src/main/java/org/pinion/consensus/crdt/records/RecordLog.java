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
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.common.BoundedMap;
import org.pinion.consensus.common.RecordChange;
import org.pinion.consensus.common.RecordCounters;
import org.pinion.consensus.common.RecordPolicies;
import org.pinion.consensus.common.RecordRows;
import org.pinion.consensus.crdt.support.Removals;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.consensus.internal.TrustRecord;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.records.RecordCommit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes and merges this peer's records, and serves their {@linkplain RecordLogRows change log}. Changes from other peers are logged too,
 * so they spread through intermediate peers. While a member may have removed their origin they are
 * {@linkplain ProvisionalRecords provisional}: they are in force, but a removal of that peer reverts them. Confined to one lane, except where
 * a method says otherwise.
 */
final class RecordLog {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.crdt");
    private static final int MAX_OBSERVED_CLOCKS = 16_384;

    private final LogStorage storage;
    private final RecordTrust trust;
    private final RecordLogRows rows;
    private final ProvisionalRecordResolver resolver;

    /** For each source, the dots of the pages since the last one that reached the end of its log. */
    private final Map<PeerId, VersionVector> seenSinceEnd = new HashMap<>();

    /** The peers that have sent deleted records, and have not been asked yet to check theirs. */
    private final Set<PeerId> outdatedReaders = new HashSet<>();

    /** The clocks of the versions that were read at other members, by table and key. A change of such a record has to win over them. */
    private final Map<List<String>, Long> observedClocks =
            Collections.synchronizedMap(new BoundedMap<>(MAX_OBSERVED_CLOCKS, false));

    private volatile boolean hasReceived;
    private boolean lacksBaseRecords;

    RecordLog(Datastore store, RecordTrust trust, RecordCounters counters) {
        this.trust = trust;
        storage = LogStorage.open(store, counters);
        rows = storage.rows();
        resolver = new ProvisionalRecordResolver(storage);
        lacksBaseRecords = BaseRecords.arePending(store);
    }

    /** Logs some of the {@link BaseRecords}, and returns whether more may follow. */
    boolean logBaseRecords() {
        lacksBaseRecords = lacksBaseRecords && BaseRecords.logNext(storage);
        return lacksBaseRecords;
    }

    /** False while a reader would reach the end of this log without having all records. */
    boolean isCompleteFor(LogPosition reader) {
        return !lacksBaseRecords || rows.epochs().sharedWith(reader) > 0;
    }

    /**
     * Writes this peer's own commits durably, and returns the entries of each. Each change gets a clock above the one of the version that it
     * replaces, so it wins over everything that this peer has seen, however wrong any wall clock is. The wall clock only orders concurrent
     * changes.
     *
     * @param commits one that has conditions comes alone, and has no entries if they do not hold
     */
    List<List<LogEntry>> write(List<RecordCommit> commits, long nowMillis) {
        if (!commits.get(0).conditions().stream()
                .allMatch(condition -> condition.isMetBy(
                        RecordRows.records(storage.store(), condition.table(), condition.prefix())))) {
            return List.of(List.of());
        }
        // What this peer has accepted from a peer before removing it stands, and precedes the removal in the log.
        resolver.confirm(commits.stream()
                .flatMap(commit -> commit.writes().stream())
                .filter(write -> isRemoval(write.table(), write.value()))
                .flatMap(removal -> TrustRecord.ofRemoval(removal.key()).stream())
                .map(TrustRecord::peer)
                .collect(Collectors.toSet()));
        LogBatch batch = storage.newBatch();
        List<List<LogEntry>> written = commits.stream()
                .map(commit -> stage(batch, RecordChange.of(commit), nowMillis))
                .toList();
        batch.write();
        return written;
    }

    private List<LogEntry> stage(LogBatch batch, List<RecordChange> commit, long nowMillis) {
        LogPosition dot = batch.nextDot();
        List<LogEntry> entries = new ArrayList<>();
        for (RecordChange change : commit) {
            LogBatch.Version old = batch.current(change);
            long replaced = Math.max(
                    old == null
                            ? storage.history().highestClock()
                            : old.change().clock(),
                    observedClocks.getOrDefault(List.of(change.table(), change.key()), 0L));
            LogEntry entry = new LogEntry(
                    change.at(Math.max(nowMillis, Math.addExact(replaced, 1))), dot, commit.size() > 1, false, null);
            batch.apply(entry, old);
            entries.add(entry);
        }
        return entries;
    }

    /** Notes a version that was read at another member. Thread-safe. */
    void observed(RecordChange version) {
        observedClocks.merge(List.of(version.table(), version.key()), version.clock(), Math::max);
    }

    /** Merges a page of another peer's log durably, and returns the changes that took effect. */
    List<RecordChange> merge(PeerId source, RecordProtocol.Page page) {
        List<RecordChange> changes;
        try {
            changes = mergePage(source, page);
        } catch (ClusterException refused) {
            rows.progress().stalled(source, refused);
            throw refused;
        }
        int rewinds = rows.progress().rewinds();
        changes = revertAfter(changes);
        if (rows.progress().rewinds() == rewinds) {
            rows.progress().merged(source, page);
        }
        return changes;
    }

    private List<RecordChange> mergePage(PeerId source, RecordProtocol.Page page) {
        LogBatch batch = storage.newBatch();
        LogPosition before = positionIn(source);
        RecordMerger merger = new RecordMerger(storage, trust, batch, source);
        LogEntry.commits(page.entries()).forEach(merger::merge);
        if (!page.position().equals(before)) {
            RecordLogRows.stagePosition(batch.rows(), source, page.position());
        }
        storage.catchUp().stagePage(batch, source, page, merger.committedTables());
        stageSeen(batch, source, page);
        LogProgress.End endBefore = progress().end();
        List<RecordChange> changes = batch.write();
        // The end of an empty log would also let a reader pass that has reverted changes since it sent them.
        if (endBefore.sequence() > 0
                && !changes.isEmpty()
                && progress().end().sequence() - endBefore.sequence() == changes.size()) {
            progress().copied(source, page.position().epoch(), endBefore);
        }
        if (merger.obsolete() > 0 && outdatedReaders.add(source)) {
            LOG.info(
                    "{} still has cluster records that were deleted while it was offline or after its backup; they are ignored",
                    source);
        }
        return changes;
    }

    /** A dot stands for all earlier ones of its epoch, and those may lie anywhere in the log, so it counts only at the end. */
    private void stageSeen(LogBatch batch, PeerId source, RecordProtocol.Page page) {
        VersionVector seen = new VersionVector();
        seen.addAll(seenSinceEnd.getOrDefault(source, seen).positions());
        page.entries().forEach(entry -> seen.add(entry.dot()));
        if (page.isLast()) {
            seen.add(page.position());
            storage.history().stageSeen(batch, seen.positions());
            batch.afterWrite(() -> seenSinceEnd.remove(source));
        } else {
            batch.afterWrite(() -> seenSinceEnd.put(source, seen));
        }
    }

    /** Merges only those commits of a page that withdraw access. The position stays, so the page is read again. */
    List<RecordChange> mergeUrgent(PeerId source, RecordProtocol.Page page) {
        RecordPolicies policies = new RecordPolicies(storage.store());
        LogBatch batch = storage.newBatch();
        RecordMerger merger = new RecordMerger(storage, trust, batch, source);
        LogEntry.commits(page.entries()).stream()
                .filter(commit -> policies.isUrgent(LogEntry.changes(commit)))
                .forEach(merger::merge);
        return revertAfter(batch.write());
    }

    /**
     * Merges commits ahead of the changes that precede them in the log of their sender.
     *
     * @throws ClusterException {@code STORAGE} unless all their writes may use the reserve of a full disk
     */
    List<RecordChange> mergeAhead(PeerId author, List<LogEntry> entries, LogProgress.End end) {
        if (new RecordPolicies(storage.store()).purpose(LogEntry.changes(entries)) != Purpose.MAKING_ROOM) {
            throw new ClusterException(ErrorCode.STORAGE, "the commit needs space, so it has to wait for its turn");
        }
        LogBatch batch = storage.newBatch();
        RecordMerger merger = new RecordMerger(storage, trust, batch, author);
        LogEntry.commits(entries).forEach(merger::merge);
        if (!rows.progress().hasMerged(author, end)) {
            storage.catchUp().stageAhead(batch, author, new LogPosition(end.epoch(), end.sequence()));
        }
        return revertAfter(batch.write());
    }

    private static boolean isRemoval(String table, byte @Nullable [] value) {
        return table.equals(TrustRecord.REMOVALS_TABLE) && value != null;
    }

    /** Listeners must not hear of a removal while the trust that the removed peer has granted is still stored. */
    private List<RecordChange> revertAfter(List<RecordChange> merged) {
        List<RecordChange> changes = new ArrayList<>(merged);
        if (merged.stream().anyMatch(change -> isRemoval(change.table(), change.value()))) {
            settle(changes::addAll);
        }
        return changes;
    }

    /**
     * Reverts the provisional changes of removed peers, and makes the others final once all members agree. After a failure of the disk, the
     * next call goes on.
     *
     * @param reverted receives the changes that took effect
     */
    void settle(Consumer<List<RecordChange>> reverted) {
        try {
            if (hasProvisional() && trust.removalsApply()) {
                resolver.revertRemovedOrigins(trust, reverted);
            }
            if (hasProvisional() && trust.isCertain()) {
                resolver.confirm(Set.copyOf(storage.provisional().origins()));
            }
        } catch (ClusterException e) {
            LOG.debug("the provisional records have to wait: {}", e.getMessage());
        }
    }

    /**
     * Makes the changes of a peer up to an end of its log final, because a majority has them.
     *
     * @throws ClusterException {@code FORBIDDEN} if this peer knows of its removal
     */
    void confirm(PeerId author, LogProgress.End end) {
        if (trust.removalsApply() && Removals.read(storage.store()).accepted().containsKey(author)) {
            throw new ClusterException(ErrorCode.FORBIDDEN, author + " was removed from the cluster");
        }
        resolver.confirm(author, end);
    }

    /** Thread-safe. */
    boolean hasProvisional() {
        return !storage.provisional().origins().isEmpty();
    }

    /** Whether this peer has yet to resynchronize with a trusted one, and so may still have deleted records. Thread-safe. */
    boolean hasUncheckedRecords() {
        return storage.catchUp().resyncSources().stream().anyMatch(trust.policy()::isTrusted);
    }

    /** The parts of it say which of their methods are thread-safe. */
    LogStorage storage() {
        return storage;
    }

    /** Thread-safe. */
    RecordTrust trust() {
        return trust;
    }

    /** Thread-safe. */
    LogProgress progress() {
        return rows.progress();
    }

    /** Whether the whole log of some peer has been merged since this one was opened, and the records checked against it. Thread-safe. */
    boolean hasReceived() {
        if (!hasReceived
                && rows.progress()
                        .anyReachedEnd(
                                source -> !storage.catchUp().resyncSources().contains(source))) {
            hasReceived = true;
        }
        return hasReceived;
    }

    /** How far another peer's log has been merged. Thread-safe. */
    LogPosition positionIn(PeerId source) {
        return rows.positionIn(source);
    }

    /** Whether a reader at a position may have missed deletions whose tombstones are gone. Thread-safe. */
    boolean skipsDeletions(LogPosition reader) {
        return rows.epochs().sharedWith(reader) < storage.history().collectedThrough();
    }

    boolean hasPageFor(PeerId reader, LogPosition position) {
        return rows.epochs().sharedWith(position) < rows.lastSequence() || outdatedReaders.contains(reader);
    }

    /** The next commits for a reader. */
    RecordProtocol.Page pageFor(PeerId reader, LogPosition position) {
        LogPosition end = rows.epochs().end();
        RecordLogRows.Slice slice =
                storage.read(rows.epochs().sharedWith(position), end.sequence(), RecordProtocol.PAGE_BYTES);
        return new RecordProtocol.Page(
                new LogPosition(end.epoch(), slice.through()),
                slice.logged().stream().map(RecordLogRows.Logged::entry).toList(),
                slice.through() == end.sequence(),
                outdatedReaders.remove(reader) || skipsDeletions(position));
    }
}
