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
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.common.RecordChange;
import org.pinion.consensus.common.RecordPolicies;
import org.pinion.consensus.crdt.records.LogBatch.Version;
import org.pinion.consensus.crdt.support.Removals;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.consensus.internal.TrustRecord;
import org.pinion.toolkit.table.TablePolicies;

/** Stages the commits that one peer has sent. Each is applied, and logged for further peers, as a whole. For one batch, on the lane. */
final class RecordMerger {
    private final LogStorage storage;
    private final RecordTrust trust;
    private final LogBatch batch;
    private final PeerId source;
    private final RecordPolicies policies;
    private final Set<String> admitted = new HashSet<>();
    private final Set<String> committedTables = new HashSet<>();
    private final boolean isCertain;
    private @Nullable Set<PeerId> removed;
    private int obsolete;

    /** How a received change relates to the stored version of its record. */
    private enum Verdict {
        NEWER,
        /** It equals a provisional version, and has another origin. It then stands, whichever of the two is removed. */
        CONFIRMING,
        KNOWN,
        /** Its record was deleted, and the tombstone collected. */
        OBSOLETE
    }

    RecordMerger(LogStorage storage, RecordTrust trust, LogBatch batch, PeerId source) {
        this.storage = storage;
        this.trust = trust;
        this.batch = batch;
        this.source = source;
        policies = new RecordPolicies(storage.store());
        isCertain = trust.isCertain();
    }

    void merge(List<LogEntry> commit) {
        commit.forEach(entry -> policies.learn(entry.change()));
        if (commit.stream().anyMatch(this::isSkipped)) {
            return;
        }
        List<LogEntry> entries = withOrigins(commit);
        List<Verdict> verdicts = entries.stream().map(this::judge).toList();
        boolean isLogged = verdicts.contains(Verdict.NEWER) || verdicts.contains(Verdict.CONFIRMING);
        for (int i = 0; i < entries.size(); i++) {
            stage(entries.get(i), verdicts.get(i), isLogged);
        }
        for (int i = 0; i < entries.size(); i++) {
            if (verdicts.get(i) == Verdict.KNOWN) {
                repeatTombstone(entries.get(i));
            }
        }
    }

    /** An origin without trust may have been admitted by a removed peer. A skipped commit is sent again if it becomes final. */
    private boolean isSkipped(LogEntry entry) {
        PeerId origin = entry.origin();
        if (origin == null || !trust.removalsApply()) {
            return false;
        }
        if (removed == null) {
            removed = Removals.read(storage.store()).accepted().keySet();
        }
        return !removed.isEmpty()
                && (removed.contains(origin) || !(trust.accepts(origin) || admitted.contains(origin.toString())));
    }

    /** The entries with the origins that they have here. */
    private List<LogEntry> withOrigins(List<LogEntry> commit) {
        List<LogEntry> entries = new ArrayList<>();
        for (LogEntry entry : commit) {
            PeerId origin = entry.origin() == null && !isCertain ? source : entry.origin();
            entries.add(
                    entry.withOrigin(Objects.equals(origin, trust.self()) || !trust.removalsApply() ? null : origin));
            if (entry.change().table().equals(TrustRecord.TABLE)) {
                admitted.add(entry.change().key());
            }
        }
        return entries.stream().anyMatch(entry -> entry.origin() != null) && revokes(commit)
                ? entries.stream().map(entry -> entry.withOrigin(null)).toList()
                : entries;
    }

    /** A revocation may be older than the removal of its origin, and reverting it would let a credential in again. */
    private boolean revokes(List<LogEntry> commit) {
        return commit.stream().map(LogEntry::change).anyMatch(policies::isRevocation)
                || commit.stream().allMatch(entry -> entry.change().table().equals(TablePolicies.TABLE));
    }

    private Verdict judge(LogEntry entry) {
        RecordChange change = entry.change();
        Version old = batch.current(change);
        if (old == null) {
            boolean isOld = entry.hasDot() && storage.history().stable().covers(entry.dot());
            return isOld && storage.rows().isAbsent(change.name()) ? Verdict.OBSOLETE : Verdict.NEWER;
        }
        if (change.supersedes(old.change())) {
            return Verdict.NEWER;
        }
        return old.mark() != null && !old.change().supersedes(change) && !Objects.equals(entry.origin(), old.origin())
                ? Verdict.CONFIRMING
                : Verdict.KNOWN;
    }

    private void stage(LogEntry entry, Verdict verdict, boolean isLogged) {
        RecordChange change = entry.change();
        switch (verdict) {
            case NEWER -> {
                batch.apply(entry, batch.current(change));
                if (entry.grouped() && !change.table().equals(TablePolicies.TABLE)) {
                    committedTables.add(change.table());
                }
            }
            case CONFIRMING -> batch.move(entry.withOrigin(null), Objects.requireNonNull(batch.current(change)));
            case KNOWN -> {
                if (isLogged) {
                    batch.appendSuperseded(entry);
                }
            }
            case OBSOLETE -> obsolete += change.value() == null || entry.superseded() ? 0 : 1;
        }
    }

    /** A peer that has already collected this tombstone may accept the version that it has beaten here, and then needs it again. */
    private void repeatTombstone(LogEntry loser) {
        Version current = loser.superseded() || loser.change().value() == null ? null : batch.current(loser.change());
        if (current != null && current.change().value() == null) {
            batch.repeat(current);
        }
    }

    /** The tables in which changes of commits with several writes were applied. */
    Set<String> committedTables() {
        return committedTables;
    }

    /** How many records the source still has although they were deleted. */
    int obsolete() {
        return obsolete;
    }
}
