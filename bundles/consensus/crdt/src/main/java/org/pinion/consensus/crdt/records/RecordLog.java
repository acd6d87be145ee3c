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

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.common.RecordChange;
import org.pinion.consensus.common.RecordJournal;
import org.pinion.consensus.common.RecordPolicies;
import org.pinion.consensus.common.RecordRows;
import org.pinion.consensus.crdt.records.ProvisionalRecords.Mark;
import org.pinion.consensus.crdt.records.RecordProtocol.Entry;
import org.pinion.consensus.crdt.support.Removals;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.consensus.TrustRecord;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This peer's records with their change log, which lists each record and tombstone once, in the order of its last change here.
 * Changes from other peers are logged too, so they spread through intermediate peers. While a member may have removed their
 * origin they are {@linkplain ProvisionalRecords provisional}: they are in force, but a removal of that peer reverts them. Confined to one lane.
 *
 * <pre>
 * consensus/crdt/records/epochs            = {@link LogEpochs}
 * consensus/crdt/records/log/ u64 sequence = the name of a record
 * consensus/crdt/records/read/ peer ID     = how far that peer's log has been merged
 * </pre>
 */
final class RecordLog {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.crdt");
    private static final String PREFIX = "consensus/crdt/records/";
    private static final byte[] EPOCHS = RecordRows.CHANGE_LOG_MARK.getBytes(StandardCharsets.US_ASCII);
    private static final int BATCH_BYTES = 1 << 20;

    private final Datastore store;
    private final RecordTrust trust;
    private final ProvisionalRecords provisional;
    private final long epoch = UUID.randomUUID().getLeastSignificantBits();
    private LogEpochs epochs = LogEpochs.NONE;
    private int rewinds;

    /** Rebuilds the change log if the records come from an import or from Raft. */
    RecordLog(Datastore store, RecordTrust trust) {
        this.store = store;
        this.trust = trust;
        byte[] row = store.get(Space.META, EPOCHS);
        if (row == null) {
            rebuild();
        } else {
            epochs = LogEpochs.decode(row);
        }
        provisional = new ProvisionalRecords(store);
    }

    private void rebuild() {
        try (Cursor<Row> outdated = store.scan(Space.META, key(""), key("~"))) {
            if (outdated.next() != null) {
                store.write(
                        new WriteBatch(Purpose.RECORDS).deleteRange(Space.META, key(""), key("~")), Durability.LATER);
            }
        }
        long last = logAll(RecordRows.tombstones(store), logAll(RecordRows.records(store), 0));
        if (last > 0) {
            commit(new WriteBatch(Purpose.RECORDS), last);
        }
    }

    private long logAll(Cursor<RecordChange> changes, long after) {
        long last = after;
        try (changes) {
            WriteBatch batch = new WriteBatch(Purpose.RECORDS);
            for (RecordChange change = changes.next(); change != null; change = changes.next()) {
                stage(batch, change, ++last);
                if (batch.bytes() >= BATCH_BYTES) {
                    store.write(batch, Durability.LATER);
                    batch = new WriteBatch(Purpose.RECORDS);
                }
            }
            if (!batch.isEmpty()) {
                store.write(batch, Durability.LATER);
            }
        }
        return last;
    }

    /**
     * Writes this peer's own changes durably. Each gets a clock above the one of the version that it replaces, so it wins over
     * everything that this peer has seen, however wrong any wall clock is. The wall clock only orders concurrent changes.
     */
    List<RecordChange> write(List<RecordChange> changes, long nowMillis) {
        // What this peer has accepted from a peer before removing it stands, and precedes the removal in the log.
        confirm(changes.stream()
                .filter(RecordLog::isRemoval)
                .flatMap(removal -> TrustRecord.ofRemoval(removal.key()).stream())
                .map(TrustRecord::peer)
                .collect(Collectors.toSet()));
        return apply(
                new WriteBatch(),
                changes.stream().map(change -> new Entry(change, null)).toList(),
                (change, old) -> change.at(Math.max(nowMillis, old == null ? 1 : Math.addExact(old.clock(), 1))));
    }

    /** Merges a page of another peer's log durably, and returns the changes that took effect. */
    List<RecordChange> merge(PeerId source, RecordProtocol.Page page) {
        if (page.entries().isEmpty() && page.position().equals(positionIn(source))) {
            return List.of();
        }
        WriteBatch batch = new WriteBatch()
                .put(Space.META, key("read/" + source), page.position().encode());
        return revertAfter(apply(batch, accepted(source, page), RecordLog::newer));
    }

    /** Merges only the withdrawals of a page. The position stays, so the page is read again. */
    List<RecordChange> mergeUrgent(PeerId source, RecordProtocol.Page page) {
        Set<RecordChange> urgent = new HashSet<>(new RecordPolicies(store).urgent(page.changes()));
        List<Entry> entries = accepted(source, page).stream()
                .filter(entry -> urgent.contains(entry.change()))
                .toList();
        return entries.isEmpty() ? List.of() : revertAfter(apply(new WriteBatch(), entries, RecordLog::newer));
    }

    /** The entries to merge, with the origins that they have here. One that is left out is sent again if it becomes final. */
    private List<Entry> accepted(PeerId source, RecordProtocol.Page page) {
        PeerId direct = trust.isCertain() ? null : source;
        Set<String> admitted = new HashSet<>();
        List<Entry> entries = new ArrayList<>();
        for (Entry entry : page.entries()) {
            PeerId origin = entry.origin();
            if (origin == null || trust.accepts(origin) || admitted.contains(origin.toString())) {
                boolean isFinal = Objects.equals(origin, trust.self()) || !trust.removalsApply();
                PeerId from = origin == null ? direct : origin;
                entries.add(new Entry(entry.change(), isFinal ? null : from));
                if (entry.change().table().equals(TrustRecord.TABLE)) {
                    admitted.add(entry.change().key());
                }
            }
        }
        return entries;
    }

    private static boolean isRemoval(RecordChange change) {
        return change.table().equals(TrustRecord.REMOVALS_TABLE) && change.value() != null;
    }

    /** Listeners must not hear of a removal while the trust that the removed peer has granted is still stored. */
    private List<RecordChange> revertAfter(List<RecordChange> merged) {
        List<RecordChange> changes = new ArrayList<>(merged);
        if (merged.stream().anyMatch(RecordLog::isRemoval)) {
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
                revert(voidOrigins(), reverted);
            }
            if (hasProvisional() && trust.isCertain()) {
                confirm(Set.copyOf(provisional.origins()));
            }
        } catch (ClusterException e) {
            LOG.debug("the provisional records have to wait: {}", e.getMessage());
        }
    }

    boolean hasProvisional() {
        return !provisional.origins().isEmpty();
    }

    /** The origins that were removed, and the peers that only those have admitted. */
    private Set<PeerId> voidOrigins() {
        Set<PeerId> origins = new HashSet<>(Removals.read(store).accepted().keySet());
        origins.retainAll(provisional.origins());
        for (boolean grown = !origins.isEmpty(); grown; ) {
            grown = false;
            for (PeerId peer : provisional.origins()) {
                Mark grant = provisional.find(new RecordChange(TrustRecord.TABLE, peer.toString(), null, 0).name());
                grown |= grant != null && origins.contains(grant.origin()) && origins.add(peer);
            }
        }
        return origins;
    }

    /** A reverted change may have won over one of another peer, so all logs are read again. */
    private void revert(Set<PeerId> origins, Consumer<List<RecordChange>> reverted) {
        finish(
                origins,
                (batch, mark, current, sequence) -> {
                    RecordChange replaced = mark.replaced();
                    if (replaced == null) {
                        RecordRows.stageErasure(batch, mark.name());
                        return new RecordChange(current.table(), current.key(), null, 0);
                    }
                    stage(batch, replaced, sequence);
                    return replaced;
                },
                changes -> {
                    rewinds++;
                    LOG.warn(
                            "reverted {} changes of cluster records that {} made after a removal",
                            changes.size(),
                            origins);
                    reverted.accept(changes);
                });
    }

    /** Logs the changes again, which tells the other peers that they are final. */
    private void confirm(Set<PeerId> origins) {
        finish(
                origins,
                (batch, mark, current, sequence) -> {
                    stage(batch, current, sequence);
                    return null;
                },
                changes -> {});
    }

    /** What becomes of a provisional change. */
    @FunctionalInterface
    private interface Outcome {
        /** Stages the record's final version, and returns it unless it is the current one. */
        @Nullable
        RecordChange stage(WriteBatch batch, Mark mark, RecordChange current, long sequence);
    }

    /** Removes the marks of some origins, in batches. */
    private void finish(Set<PeerId> origins, Outcome outcome, Consumer<List<RecordChange>> changed) {
        if (Collections.disjoint(origins, provisional.origins())) {
            return;
        }
        try (Cursor<Mark> marks = provisional.all().filter(mark -> origins.contains(mark.origin()))) {
            for (Mark mark = marks.next(); mark != null; ) {
                WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);
                List<RecordChange> changes = new ArrayList<>();
                long last = epochs.end().sequence();
                for (; mark != null && batch.bytes() < BATCH_BYTES; mark = marks.next()) {
                    provisional.stageRemoval(batch, mark.name());
                    RecordRows.Stored current = stored(mark.name());
                    if (current != null) {
                        batch.delete(Space.META, logKey(current.sequence()));
                        Optional.ofNullable(outcome.stage(batch, mark, current.change(), ++last))
                                .ifPresent(changes::add);
                    }
                }
                if (changes.isEmpty()) {
                    commit(batch, last);
                } else {
                    new RecordJournal(store).stage(batch, changes);
                    commit(batch.deleteRange(Space.META, key("read/"), key("read0")), last);
                    changed.accept(changes);
                }
            }
        }
        provisional.forget(origins);
    }

    /** How often the positions in the logs of the other peers were reset. A stream that is older than that has to begin again. */
    int rewinds() {
        return rewinds;
    }

    private static @Nullable RecordChange newer(RecordChange change, @Nullable RecordChange old) {
        return old == null || change.supersedes(old) ? change : null;
    }

    /** Decides what a change does to the stored version of its record. */
    @FunctionalInterface
    private interface Resolution {
        /** Returns the new version, or null to keep the old one. */
        @Nullable
        RecordChange resolve(RecordChange change, @Nullable RecordChange old);
    }

    private List<RecordChange> apply(WriteBatch batch, List<Entry> entries, Resolution resolution) {
        Map<List<String>, RecordRows.Stored> staged = new HashMap<>();
        List<RecordChange> applied = new ArrayList<>();
        long last = epochs.end().sequence();
        for (Entry entry : entries) {
            RecordChange change = entry.change();
            List<String> name = List.of(change.table(), change.key());
            RecordRows.Stored old = staged.containsKey(name) ? staged.get(name) : stored(change.name());
            RecordChange before = old == null ? null : old.change();
            RecordChange winner = resolution.resolve(change, before);
            Mark mark = provisional.find(change.name());
            PeerId origin = entry.origin();
            // A change that has come from two origins stands, whichever of them was removed.
            boolean confirms = winner == null
                    && mark != null
                    && before != null
                    && !before.supersedes(change)
                    && !Objects.equals(origin, mark.origin());
            if (winner == null && !confirms) {
                continue;
            }
            if (old != null) {
                batch.delete(Space.META, logKey(old.sequence()));
            }
            RecordChange current = Objects.requireNonNullElse(winner, change);
            stage(batch, current, ++last);
            staged.put(name, new RecordRows.Stored(current, last));
            if (origin != null && !confirms) {
                provisional.stage(batch, new Mark(change.name(), origin, mark == null ? before : mark.replaced()));
            } else if (mark != null) {
                provisional.stageRemoval(batch, change.name());
            }
            if (!confirms) {
                applied.add(current);
            }
        }
        batch.purpose(new RecordPolicies(store).purpose(applied));
        if (staged.isEmpty()) {
            store.write(batch, Durability.LATER); // A position that a crash loses only causes a page to be read again.
        } else {
            new RecordJournal(store).stage(batch, applied);
            commit(batch, last);
        }
        return applied;
    }

    private RecordRows.@Nullable Stored stored(byte[] name) {
        try {
            return RecordRows.find(store, name);
        } catch (CorruptDataException replacedByTheWrite) {
            return null;
        }
    }

    private static void stage(WriteBatch batch, RecordChange change, long sequence) {
        RecordRows.stageMergeable(batch, change, sequence);
        batch.put(Space.META, logKey(sequence), change.name());
    }

    private void commit(WriteBatch batch, long last) {
        LogEpochs extended = epochs.extendedTo(new LogPosition(epoch, last));
        store.write(batch.put(Space.META, EPOCHS, extended.encode()), Durability.SYNC);
        epochs = extended;
    }

    /** How far another peer's log has been merged. */
    LogPosition positionIn(PeerId source) {
        byte[] row = store.get(Space.META, key("read/" + source));
        return row == null ? LogPosition.START : LogPosition.decode(ByteBuffer.wrap(row));
    }

    boolean hasChangesAfter(LogPosition reader) {
        return epochs.sharedWith(reader) < epochs.end().sequence();
    }

    /** The next changes for a reader. */
    RecordProtocol.Page pageAfter(LogPosition reader) {
        LogPosition end = epochs.end();
        List<Entry> changes = new ArrayList<>();
        if (!hasChangesAfter(reader)) {
            return new RecordProtocol.Page(end, changes);
        }
        int bytes = 0;
        try (Cursor<Row> rows = store.scan(Space.META, logKey(epochs.sharedWith(reader) + 1), key("log0"))) {
            for (Row row = rows.next(); row != null; row = rows.next()) {
                RecordRows.Stored stored = RecordRows.find(store, row.value());
                if (stored != null) {
                    Mark mark = provisional.find(row.value());
                    changes.add(new Entry(stored.change(), mark == null ? null : mark.origin()));
                    bytes += stored.change().bytes();
                }
                if (bytes >= RecordProtocol.PAGE_BYTES) {
                    long sequence = ByteBuffer.wrap(row.key()).getLong(row.key().length - Long.BYTES);
                    return new RecordProtocol.Page(new LogPosition(end.epoch(), sequence), changes);
                }
            }
        }
        return new RecordProtocol.Page(end, changes);
    }

    private static byte[] logKey(long sequence) {
        byte[] prefix = key("log/");
        return ByteBuffer.allocate(prefix.length + Long.BYTES)
                .put(prefix)
                .putLong(sequence)
                .array();
    }

    private static byte[] key(String name) {
        return (PREFIX + name).getBytes(StandardCharsets.US_ASCII);
    }
}
