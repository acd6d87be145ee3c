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
package org.pinion.claims;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.pinion.common.Cursors;
import org.pinion.common.SortedMerge;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.RecordCommit;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.claim.ClaimKind;
import org.pinion.toolkit.claim.UndoRules;
import org.pinion.toolkit.internal.ClaimHistory;
import org.pinion.toolkit.table.Commits;

/** The ended claims of all kinds. Thread-safe. */
final class LedgerHistory implements ClaimHistory {
    private static final int MAX_OF_ONE_LABEL = 100_000;
    private static final Comparator<Claim> LATEST_FIRST = Comparator.comparing(Claim::endedAt)
            .reversed()
            .thenComparing(claim -> claim.id().toString())
            .thenComparing(Claim::cid);

    private final Ledger ledger;
    private final Parts parts;

    LedgerHistory(Ledger ledger, Parts parts) {
        this.ledger = ledger;
        this.parts = parts;
    }

    @Override
    public Map<String, ClaimKind.Traits> kinds() {
        Map<String, ClaimKind.Traits> restorable = new TreeMap<>();
        ledger.kinds().stream()
                .filter(kind -> kind.rules().undo().isPresent())
                .forEach(kind -> restorable.put(kind.name(), kind.rules().traits()));
        return restorable;
    }

    /**
     * The histories of some kinds, with the records of a majority if one responds.
     *
     * @param needsMajority the kinds for which a choice among outdated records could overwrite something
     */
    private List<KindHistory> open(Set<String> names, Predicate<ClaimKind.Traits> needsMajority) {
        List<KindLedger> kinds = names.stream()
                .sorted()
                .map(ledger::require)
                .filter(KindLedger::isReadable)
                .toList();
        if (kinds.isEmpty()) {
            return List.of();
        }
        ClusterException outage = new Commits(parts).catchUpIfPossible().orElse(null);
        List<KindLedger> used = kinds.stream().filter(KindLedger::hasRecords).toList();
        if (outage != null
                && used.stream()
                        .anyMatch(kind -> needsMajority.test(kind.rules().traits()))) {
            throw outage;
        }
        return used.stream().map(KindLedger::history).toList();
    }

    @Override
    public Cursor<Claim> ended(Selection selection, boolean isForErasing) {
        List<KindHistory> kinds = open(selection.kinds(), traits -> false);
        if (selection.isExact()) {
            // The index has the claims of a label or a CID in another order.
            return Cursor.of(kinds.stream()
                    .flatMap(kind -> kind.ended(selection, isForErasing).take(MAX_OF_ONE_LABEL).stream())
                    .sorted(LATEST_FIRST)
                    .toList());
        }
        SortedMerge<Claim> merged = new SortedMerge<>(LATEST_FIRST);
        kinds.forEach(kind -> merged.add(() -> kind.ended(selection, isForErasing)));
        return merged;
    }

    @Override
    public Cursor<Step> undo(Selection selection) {
        return Cursors.flatMap(
                Cursor.of(open(selection.kinds(), traits -> !traits.isPin())), kind -> kind.undo(selection));
    }

    @Override
    public Optional<Step> undo(Selection selection, OwnerId id) {
        return open(selection.kinds(), traits -> !traits.isPin()).stream()
                .flatMap(kind -> kind.undo(selection, id).stream())
                .findFirst();
    }

    @Override
    public List<Claim> samples(Selection selection) {
        return open(selection.kinds(), traits -> false).stream()
                .flatMap(kind -> kind.samples(selection.labels()).stream())
                .toList();
    }

    @Override
    public Cursor<Step> asOf(Selection selection, Instant time) {
        return Cursors.flatMap(
                Cursor.of(open(selection.kinds(), traits -> true))
                        .filter(kind -> kind.ledger().rules().traits().hasCurrent()),
                kind -> kind.asOf(selection.labels(), time));
    }

    @Override
    public String apply(Step step, UndoRules.Restore how) {
        Claim claim = step.claim();
        UndoRules rules = ledger.require(claim.id().kind()).rules().undo().orElseThrow();
        return switch (step.action()) {
            case RESTORE, REPLACE -> rules.restore(claim, how);
            case RELEASE -> {
                String refusal = rules.release(claim, how.caller(), how.isDryRun());
                if (!refusal.isEmpty()) {
                    throw new ClusterException(ErrorCode.BAD_REQUEST, refusal);
                }
                yield "";
            }
            case REFUSE_TAKEN ->
                throw new ClusterException(
                        ErrorCode.BAD_REQUEST, "it has been written again since; --as-of replaces what it has now");
            case REFUSE_ERASED -> throw new ClusterException(ErrorCode.NOT_FOUND, "\"trash empty\" has erased it");
        };
    }

    @Override
    public void erase(Selection selection, BiConsumer<Claim, UndoRules.Remains> erased) {
        CommitBatch marks = new CommitBatch(parts, RecordCommit.Durability.MAJORITY_IF_REACHABLE);
        for (KindHistory kind : open(selection.kinds(), traits -> false)) {
            kind.all(selection).forEach(claim -> {
                marks.add(commit -> kind.erasures().add(commit, claim));
                erased.accept(claim, kind.rules().remains(claim));
            });
        }
        marks.flush();
    }

    @Override
    public void eraseAll() {
        CommitBatch marks = new CommitBatch(parts, RecordCommit.Durability.MAJORITY_IF_REACHABLE);
        for (KindHistory kind : open(kinds().keySet(), traits -> false)) {
            // A mark in the future would hide the deletions until then, so such ends get a mark each.
            long now = kind.ledger().executors().clock().millis();
            kind.index()
                    .claims(kind.index().latest(null, now, Long.MAX_VALUE))
                    .forEach(claim -> marks.add(commit -> kind.erasures().add(commit, claim)));
            for (EndIndex.Entry latest : kind.index().latest(null, 0, now - 1).take(1)) {
                marks.add(commit -> kind.erasures().addUntil(commit, latest));
            }
        }
        marks.flush();
    }
}
