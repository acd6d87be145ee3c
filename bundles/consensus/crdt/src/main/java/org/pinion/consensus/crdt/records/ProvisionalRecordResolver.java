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

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.pinion.consensus.common.RecordChange;
import org.pinion.consensus.common.RecordRows;
import org.pinion.consensus.crdt.records.LogBatch.Version;
import org.pinion.consensus.crdt.records.ProvisionalRecords.Mark;
import org.pinion.consensus.crdt.records.RecordLogRows.Logged;
import org.pinion.consensus.crdt.support.Removals;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.consensus.internal.TrustRecord;
import org.pinion.spi.datastore.Purpose;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the provisional state of changes: reverts those of removed peers, and confirms the others. It follows the log, so no commit is split.
 * Confined to the lane of the {@link RecordLog}.
 */
final class ProvisionalRecordResolver {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.crdt");

    private final LogStorage storage;
    private final ProvisionalRecords provisional;

    ProvisionalRecordResolver(LogStorage storage) {
        this.storage = storage;
        provisional = storage.provisional();
    }

    /** {@code reverted} receives the changes that took effect. */
    void revertRemovedOrigins(RecordTrust trust, Consumer<List<RecordChange>> reverted) {
        Set<PeerId> removed =
                new HashSet<>(Removals.read(storage.store()).accepted().keySet());
        if (removed.isEmpty()) {
            return;
        }
        removed.retainAll(provisional.origins());
        Set<PeerId> origins = withAdmitted(removed);
        // A peer that is starting merges the changes of any origin, but skips the row by which a removed peer has
        // admitted it.
        provisional.origins().stream()
                .filter(peer -> !trust.accepts(peer) && !hasTrustRow(peer))
                .forEach(origins::add);
        Map<PeerId, Set<PeerId>> ownRemovers = new HashMap<>();
        removed.forEach(peer -> ownRemovers.put(peer, voidOnlyThrough(peer, removed)));
        finish(
                origins,
                entry -> false,
                (batch, entries) -> {
                    Map<Boolean, List<Logged>> standing = entries.stream()
                            .collect(Collectors.partitioningBy(
                                    logged -> removesOwnAdmitter(logged.entry(), ownRemovers)));
                    confirm(batch, standing.getOrDefault(true, List.of()));
                    revert(batch, standing.getOrDefault(false, List.of()));
                },
                changes -> {
                    LOG.warn(
                            "reverted {} changes of cluster records that {} made after a removal",
                            changes.size(),
                            origins);
                    reverted.accept(changes);
                });
    }

    /** The trust policy follows these rows a moment later. */
    private boolean hasTrustRow(PeerId peer) {
        RecordRows.Stored row = storage.rows().stored(trustRowName(peer));
        return row != null && row.change().value() != null;
    }

    private static byte[] trustRowName(PeerId peer) {
        return new RecordChange(TrustRecord.TABLE, peer.toString(), null, 0).name();
    }

    /** Some removed origins, and the peers that only those have admitted. */
    private Set<PeerId> withAdmitted(Set<PeerId> removed) {
        Set<PeerId> origins = new HashSet<>(removed);
        for (boolean grown = !origins.isEmpty(); grown; ) {
            grown = false;
            for (PeerId peer : provisional.origins()) {
                Mark grant = provisional.find(trustRowName(peer));
                grown |= grant != null && origins.contains(grant.origin()) && origins.add(peer);
            }
        }
        return origins;
    }

    /** The other origins whose changes are reverted for no reason but the removal of one peer. */
    private Set<PeerId> voidOnlyThrough(PeerId peer, Set<PeerId> removed) {
        Set<PeerId> others = new HashSet<>(removed);
        others.remove(peer);
        Set<PeerId> origins = withAdmitted(Set.of(peer));
        origins.remove(peer);
        origins.removeAll(withAdmitted(others));
        return origins;
    }

    /** Such a removal stands. Reverted, it would admit its author again, whose log has the removal, and so on for ever. */
    private static boolean removesOwnAdmitter(LogEntry entry, Map<PeerId, Set<PeerId>> ownRemovers) {
        RecordChange change = entry.change();
        PeerId origin = entry.origin();
        return origin != null
                && change.table().equals(TrustRecord.REMOVALS_TABLE)
                && change.value() != null
                && TrustRecord.ofRemoval(change.key())
                        .filter(removal -> ownRemovers
                                .getOrDefault(removal.peer(), Set.of())
                                .contains(origin))
                        .isPresent();
    }

    /** A reverted change may have won over one of another peer, so all logs are read again. */
    private void revert(LogBatch batch, List<Logged> entries) {
        for (Logged logged : entries) {
            Version current = logged.entry().superseded()
                    ? null
                    : batch.current(logged.entry().change());
            if (current == null) {
                batch.removeEntry(logged.sequence());
            } else {
                batch.revert(current);
            }
        }
        storage.rows().stageRewind(batch.rows());
        batch.afterWrite(storage.rows().progress()::rewound);
    }

    /** Makes all changes of some origins final. */
    void confirm(Set<PeerId> origins) {
        finish(origins, entry -> false, ProvisionalRecordResolver::confirm, changes -> {});
    }

    /** Makes the changes of an origin final, except those that it has written after an end of its log. */
    void confirm(PeerId origin, LogProgress.End end) {
        finish(Set.of(origin), entry -> end.precedes(entry.dot()), ProvisionalRecordResolver::confirm, changes -> {});
    }

    /** Logs the changes again, which tells the other peers that they are final. */
    private static void confirm(LogBatch batch, List<Logged> entries) {
        for (Logged logged : entries) {
            LogEntry entry = logged.entry().withOrigin(null);
            Version current = batch.current(entry.change());
            if (current != null && !entry.superseded()) {
                batch.move(entry, current);
                continue;
            }
            batch.removeEntry(logged.sequence());
            Mark mark = current == null ? null : current.mark();
            RecordChange lastFinal = mark == null ? null : mark.replaced();
            if (current != null
                    && mark != null
                    && (lastFinal == null || entry.change().supersedes(lastFinal))) {
                batch.setLastFinal(current, entry.change());
            }
            if (entry.grouped() || mark != null) {
                batch.appendSuperseded(entry);
            }
        }
    }

    /** Passes the entries of some origins to an outcome, in batches, up to the first that {@code isTooLate}. */
    private void finish(
            Set<PeerId> origins,
            Predicate<LogEntry> isTooLate,
            BiConsumer<LogBatch, List<Logged>> outcome,
            Consumer<List<RecordChange>> changed) {
        long last = storage.rows().lastSequence();
        for (long after = provisional.firstSequence(origins) - 1; after < last; ) {
            RecordLogRows.Slice slice = storage.read(after, last, RecordLogRows.BATCH_BYTES);
            List<Logged> own = slice.logged().stream()
                    .filter(logged -> logged.entry().origin() != null
                            && origins.contains(logged.entry().origin()))
                    .toList();
            List<Logged> due = own.stream()
                    .takeWhile(logged -> !isTooLate.test(logged.entry()))
                    .toList();
            if (!due.isEmpty()) {
                LogBatch batch = storage.newBatch();
                outcome.accept(batch, due);
                batch.requireDurability();
                List<RecordChange> changes = batch.write(Purpose.MAKING_ROOM);
                if (!changes.isEmpty()) {
                    changed.accept(changes);
                }
            }
            if (due.size() < own.size()) {
                provisional.settledBefore(origins, own.get(due.size()).sequence());
                return;
            }
            after = slice.through();
        }
        provisional.forget(origins);
    }
}
