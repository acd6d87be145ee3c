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
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.pinion.common.BoundedMap;
import org.pinion.common.Cursors;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.owner.OwnerId;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.claim.ClaimEnd;
import org.pinion.toolkit.claim.ClaimKind;
import org.pinion.toolkit.claim.ClaimSelector;
import org.pinion.toolkit.claim.UndoRules;
import org.pinion.toolkit.internal.ClaimHistory.Action;
import org.pinion.toolkit.internal.ClaimHistory.Selection;
import org.pinion.toolkit.internal.ClaimHistory.Step;

/**
 * Selects the ended claims of one kind for one command, and decides which of them return. Any thread; blocks.
 *
 * @spec bundles/claims/README.md "Restores"
 */
record KindHistory(KindLedger ledger, UndoRules rules, EndIndex index, Erasures erasures) {
    /** Equal claims that are further apart than this are listed twice. */
    private static final int MAX_REMEMBERED = 10_000;

    private Cursor<EndIndex.Entry> entries(Selection selection, boolean isLatestFirst) {
        ClaimSelector labels = selection.labels();
        Cid cid = selection.cid();
        Cursor<EndIndex.Entry> candidates;
        if (cid != null) {
            candidates = index.withCid(cid);
        } else if (!labels.isPrefix() || (!isLatestFirst && !labels.label().isEmpty())) {
            candidates = index.matching(labels);
        } else {
            candidates = index.latest(labels.user(), selection.sinceMillis(), selection.untilMillis());
        }
        return candidates.filter(entry -> entry.listed()
                && entry.ended() >= selection.sinceMillis()
                && entry.ended() <= selection.untilMillis()
                && entry.label().contains(selection.text())
                && labels.matches(entry.user(), entry.label()));
    }

    /** All selected claims, whatever has become of them. */
    Cursor<Claim> all(Selection selection) {
        return index.claims(entries(selection, false));
    }

    Cursor<Claim> ended(Selection selection, boolean isForErasing) {
        boolean showsAll = isForErasing && !ledger.rules().traits().isPin();
        Set<List<Object>> seen = BoundedMap.newSet(MAX_REMEMBERED);
        return index.claims(entries(selection, true))
                .filter(claim ->
                        showsAll || (!erasures.covers(claim) && rules.standing(claim) != UndoRules.Standing.OBSOLETE))
                .filter(claim -> seen.add(List.of(claim.user(), claim.label(), claim.cid())));
    }

    Cursor<Step> undo(Selection selection) {
        ClaimKind.Traits traits = ledger.rules().traits();
        if (traits.isPin() || !traits.hasCurrent()) {
            // Such claims do not compete for their label.
            return ended(selection, false).map(claim -> new Step(Action.RESTORE, claim));
        }
        if (selection.cid() != null) {
            return ended(selection, false)
                    .map(claim -> new Step(
                            rules.standing(claim) == UndoRules.Standing.FREE ? Action.RESTORE : Action.REFUSE_TAKEN,
                            claim));
        }
        Cursor<EndIndex.Entry> deleted = entries(selection, false).filter(entry -> !entry.wasReplaced());
        return Cursors.present(index.claims(deleted).filter(this::isLastDeleted), this::undoDeletion);
    }

    Optional<Step> undo(Selection selection, OwnerId id) {
        return index
                .claims(entries(selection, false).filter(entry -> entry.id().equals(id.id())))
                .filter(claim -> claim.id().equals(id))
                .take(1)
                .stream()
                .findFirst()
                .map(claim -> {
                    boolean replaces =
                            ledger.needsContent() && EndIndex.Entry.of(claim).wasReplaced();
                    return new Step(
                            erasures.covers(claim) ? Action.REFUSE_ERASED : replaces ? Action.REPLACE : Action.RESTORE,
                            claim);
                });
    }

    private boolean isLastDeleted(Claim claim) {
        EndIndex.Entry entry = EndIndex.Entry.of(claim);
        return index.claims(index.matching(entry.place()).filter(other -> !other.wasReplaced())).take(1).stream()
                .anyMatch(last -> EndIndex.Entry.of(last).equals(entry));
    }

    private Optional<Step> undoDeletion(Claim deleted) {
        return switch (rules.standing(deleted)) {
            case FREE ->
                Optional.of(new Step(erasures.covers(deleted) ? Action.REFUSE_ERASED : Action.RESTORE, deleted));
            // An end without a reason may be the overwrite that has taken the label.
            case TAKEN ->
                Objects.requireNonNull(deleted.end()).reason() == ClaimEnd.Reason.UNKNOWN
                        ? Optional.empty()
                        : Optional.of(new Step(Action.REFUSE_TAKEN, deleted));
            case OBSOLETE -> Optional.empty();
        };
    }

    /** One claim of each user that has one with a selected label. */
    List<Claim> samples(ClaimSelector labels) {
        Map<String, Claim> byUser = new TreeMap<>();
        index.claims(index.matching(labels).filter(entry -> !byUser.containsKey(entry.user())))
                .forEach(claim -> byUser.put(claim.user(), claim));
        ledger.records().live(labels).forEach(claim -> byUser.putIfAbsent(claim.user(), claim));
        return List.copyOf(byUser.values());
    }

    /** The labels with ended claims come first. Restoring them begins new claims, which the second pass knows by those ends. */
    Cursor<Step> asOf(ClaimSelector labels, Instant time) {
        ledger.pruned().requireHistoryAt(time);
        List<Supplier<Cursor<Step>>> passes = List.of(
                () -> Cursors.present(
                        index.places(labels),
                        place -> stepBack(live(place.place()), lastEndedAfter(place, time), time)),
                () -> Cursors.present(
                        ledger.records()
                                .live(labels)
                                .filter(claim -> claim.began().isAfter(time)),
                        claim -> stepBackWithoutEnds(claim, time)));
        return Cursors.flatMap(Cursor.of(passes), Supplier::get);
    }

    private List<Claim> live(ClaimSelector place) {
        return ledger.records().live(place).take(MAX_REMEMBERED);
    }

    private Optional<Claim> lastEndedAfter(EndIndex.Entry place, Instant time) {
        long millis = time.toEpochMilli();
        return index.claims(index.begunBy(place, millis).filter(entry -> entry.ended() > millis)).take(1).stream()
                .findFirst();
    }

    private Optional<Step> stepBackWithoutEnds(Claim claim, Instant time) {
        ClaimSelector place = ClaimSelector.like(claim);
        if (!index.matching(place).take(1).isEmpty()) {
            return Optional.empty();
        }
        List<Claim> live = live(place);
        boolean isCurrent = latest(live.stream())
                .filter(current -> current.id().equals(claim.id()))
                .isPresent();
        return isCurrent ? stepBack(live, Optional.empty(), time) : Optional.empty();
    }

    private static Optional<Claim> latest(Stream<Claim> claims) {
        return claims.max(Comparator.comparing(Claim::began));
    }

    private Optional<Step> stepBack(List<Claim> live, Optional<Claim> ended, Instant time) {
        Optional<Claim> current = latest(live.stream());
        Claim former = latest(
                        Stream.concat(live.stream().filter(one -> !one.began().isAfter(time)), ended.stream()))
                .orElse(null);
        long displacedBytes = Math.max(0, current.map(Claim::bytes).orElse(0L));
        if (former == null) {
            return current.map(claim -> new Step(Action.RELEASE, claim, displacedBytes));
        }
        // Equal content can have other metadata, which only the rules know.
        if (current.filter(claim -> claim.cid().equals(former.cid())).isPresent()
                && (former.isLive() || rules.standing(former) == UndoRules.Standing.OBSOLETE)) {
            return Optional.empty();
        }
        return Optional.of(new Step(
                !former.isLive() && erasures.covers(former) ? Action.REFUSE_ERASED : Action.REPLACE,
                former,
                displacedBytes));
    }
}
