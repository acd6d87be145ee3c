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
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.common.RecordChange;
import org.pinion.consensus.common.RecordCounters;
import org.pinion.consensus.common.RecordPolicies;
import org.pinion.consensus.common.RecordRows;
import org.pinion.consensus.crdt.records.ProvisionalRecords.Mark;
import org.pinion.consensus.crdt.records.RecordProtocol.Entry;
import org.pinion.consensus.crdt.support.Removals;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.access.Users;
import org.pinion.spi.consensus.TrustRecord;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.WriteBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes and merges this peer's records, and serves their {@linkplain RecordLogRows change log}. Changes from other peers are logged too,
 * so they spread through intermediate peers. While a member may have removed their origin they are
 * {@linkplain ProvisionalRecords provisional}: they are in force, but a removal of that peer reverts them. Confined to one lane.
 */
final class RecordLog {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.crdt");

    private final Datastore store;
    private final RecordTrust trust;
    private final RecordLogRows rows;
    private final ProvisionalRecords provisional;
    private final ProvisionalRecordResolver resolver;

    private final RecordCounters counters;

    RecordLog(Datastore store, RecordTrust trust, RecordCounters counters) {
        this.counters = counters;
        this.store = store;
        this.trust = trust;
        rows = new RecordLogRows(store);
        provisional = new ProvisionalRecords(store);
        resolver = new ProvisionalRecordResolver(store, rows, provisional, counters);
    }

    /**
     * Writes this peer's own changes durably. Each gets a clock above the one of the version that it replaces, so it wins over
     * everything that this peer has seen, however wrong any wall clock is. The wall clock only orders concurrent changes.
     */
    List<RecordChange> write(List<RecordChange> changes, long nowMillis) {
        // What this peer has accepted from a peer before removing it stands, and precedes the removal in the log.
        resolver.confirm(changes.stream()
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
        List<RecordChange> changes = List.of();
        if (!page.entries().isEmpty() || !page.position().equals(positionIn(source))) {
            WriteBatch batch = new WriteBatch();
            rows.stagePosition(batch, source, page.position());
            changes = revertAfter(apply(batch, accepted(source, page), RecordLog::newer));
        }
        if (page.isLast()) {
            rows.progress().mergedToEnd(source, page.position());
        }
        return changes;
    }

    /** Thread-safe. */
    LogProgress progress() {
        return rows.progress();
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
        Set<PeerId> removed = trust.removalsApply() && page.entries().stream().anyMatch(entry -> entry.origin() != null)
                ? Removals.read(store).accepted().keySet()
                : Set.of();
        List<Entry> entries = new ArrayList<>();
        for (Entry entry : page.entries()) {
            RecordChange change = entry.change();
            PeerId origin = entry.origin();
            // An origin without trust may have been admitted by a removed peer.
            boolean skipped = origin != null
                    && !removed.isEmpty()
                    && (removed.contains(origin) || !(trust.accepts(origin) || admitted.contains(origin.toString())));
            if (!skipped) {
                boolean isFinal =
                        Objects.equals(origin, trust.self()) || !trust.removalsApply() || isRevocation(change);
                PeerId from = origin == null ? direct : origin;
                entries.add(new Entry(change, isFinal ? null : from));
                if (change.table().equals(TrustRecord.TABLE)) {
                    admitted.add(change.key());
                }
            }
        }
        return entries;
    }

    /** A revocation may be older than the removal of its origin, and reverting it would let a token in again. */
    private static boolean isRevocation(RecordChange change) {
        return change.table().equals(Users.REVOCATIONS_TABLE) && change.value() != null;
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
                resolver.revertRemovedOrigins(reverted);
            }
            if (hasProvisional() && trust.isCertain()) {
                resolver.confirm(Set.copyOf(provisional.origins()));
            }
        } catch (ClusterException e) {
            LOG.debug("the provisional records have to wait: {}", e.getMessage());
        }
    }

    boolean hasProvisional() {
        return !provisional.origins().isEmpty();
    }

    /** How often the positions in the logs of the other peers were reset. A stream that is older than that has to begin again. */
    int rewinds() {
        return resolver.rewinds();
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
        long last = rows.lastSequence();
        for (Entry entry : entries) {
            RecordChange change = entry.change();
            List<String> name = List.of(change.table(), change.key());
            RecordRows.Stored old = staged.containsKey(name) ? staged.get(name) : rows.stored(change.name());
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
                rows.stageRemoval(batch, old.sequence());
            }
            RecordChange current = Objects.requireNonNullElse(winner, change);
            rows.stage(batch, current, ++last);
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
            long end = last;
            counters.write(store, batch, applied, () -> rows.commit(batch, end));
        }
        return applied;
    }

    /** How far another peer's log has been merged. */
    LogPosition positionIn(PeerId source) {
        return rows.positionIn(source);
    }

    boolean hasChangesAfter(LogPosition reader) {
        return rows.hasChangesAfter(reader);
    }

    /** The next changes for a reader. */
    RecordProtocol.Page pageAfter(LogPosition reader) {
        return rows.pageAfter(reader, name -> {
            Mark mark = provisional.find(name);
            return mark == null ? null : mark.origin();
        });
    }
}
