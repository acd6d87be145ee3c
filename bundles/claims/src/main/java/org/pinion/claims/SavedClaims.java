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

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.access.Caller;
import org.pinion.spi.owner.NotRestored;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.owner.OwnerRestore;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.claim.ClaimKind;
import org.pinion.toolkit.claim.UndoRules;

/**
 * Brings back the claims of one kind that a pin from a backup or from the trash stands for. For one restore of one pin; blocks.
 *
 * @spec bundles/claims/README.md "Imports"
 */
final class SavedClaims {
    /** Claims that ended within this time of each other are taken to have ended with the same unpin. */
    private static final Duration SAME_UNPIN = Duration.ofMinutes(1);

    private static final int MAX_UNLISTED = 100_000;

    private final KindLedger ledger;
    private final ClaimKind.Traits traits;
    private final OwnerRestore saved;
    private final List<NotRestored> missing = new ArrayList<>();
    private ContentCheck.@Nullable Found content;
    private boolean isKept;
    private boolean isLost;
    private boolean isFinal = true;

    SavedClaims(KindLedger ledger, OwnerRestore saved) {
        this.ledger = ledger;
        this.saved = saved;
        traits = ledger.rules().traits();
    }

    /** As {@link org.pinion.spi.owner.OwnerSource#restore(OwnerRestore)}. */
    OwnerRestore.Result bringBack() {
        List<Claim> listed = listed();
        List<Claim> ended = listed.stream().filter(claim -> !claim.isLive()).toList();
        UndoRules rules = ledger.rules().undo().orElse(null);
        if (rules == null) {
            return OwnerRestore.Result.of(ended.isEmpty());
        }
        isKept = ended.size() < listed.size();
        saved.ids().stream()
                .filter(id -> listed.stream().noneMatch(claim -> claim.id().id().equals(id)))
                .forEach(id -> reviveUnknown(rules, id));
        if (traits.hasCurrent() && !traits.isPin()) {
            reviveWithContent(rules, endedSinceExport(rules, listed, ended));
        } else {
            reviveWithContent(rules, ended);
            if (saved.ids().size() >= OwnerMarks.MAX_LISTED && !saved.isDryRun() && missing.isEmpty()) {
                unlisted(ended).forEach(claim -> rules.revive(claim, saved.expiredBefore()));
            }
        }
        OwnerRestore.Outcome outcome = isKept ? OwnerRestore.Outcome.KEPT : OwnerRestore.Outcome.UNWANTED;
        return new OwnerRestore.Result(isLost ? OwnerRestore.Outcome.LOST : outcome, missing, isFinal);
    }

    private List<Claim> listed() {
        return saved.ids().stream()
                .flatMap(id -> ledger.records().find(saved.cid(), id).stream())
                .toList();
    }

    /** The kind may put a later claim with the same content in the place of one that has no record. */
    private void reviveUnknown(UndoRules rules, String id) {
        List<Claim> former = isNameWithoutOwner() ? others(any -> true) : List.of();
        boolean lacksContent = !former.isEmpty() && content(former) != ContentCheck.Found.COMPLETE;
        boolean stays = saved.isDryRun() || lacksContent || rules.reviveUnknown(saved.cid(), id, saved.expiredBefore());
        isKept |= stays;
        isLost |= !stays;
        if (ledger.rules().backup().isPresent() && (!traits.isPin() || isNameWithoutOwner())) {
            missing.add(new NotRestored(
                    "the " + ledger.name() + " with the content " + saved.cid(),
                    "the cluster has no record of it, so only its pin returns; import with --with-records",
                    true));
        }
    }

    /** For a name the content decides, whichever of its attempts and versions the pin lists. */
    private boolean isNameWithoutOwner() {
        return traits.hasCurrent()
                && traits.isPin()
                && ledger.records().owners(saved.cid()).isEmpty();
    }

    private ContentCheck.Found content(List<Claim> claims) {
        if (content == null) {
            content =
                    new ContentCheck(ledger).findSettled(claims).getOrDefault(saved.cid(), ContentCheck.Found.UNKNOWN);
            isFinal = content == ContentCheck.Found.COMPLETE || content == ContentCheck.Found.GONE;
        }
        return content;
    }

    /** A pin lists one of several equal objects, and can lag behind a deletion, so the time of the export decides. */
    private List<Claim> endedSinceExport(UndoRules rules, List<Claim> listed, List<Claim> ended) {
        Instant time = saved.exportedAt();
        List<Claim> chosen = new ArrayList<>(ended);
        if (time != null) {
            chosen.removeIf(claim -> claim.endedAt().isBefore(time));
            chosen.addAll(others(
                    claim -> !claim.began().isAfter(time) && claim.endedAt().isAfter(time)));
            return chosen;
        }
        Predicate<Claim> overlaps = claim -> listed.stream()
                .anyMatch(one -> claim.endedAt().isAfter(one.began())
                        && (one.isLive() || claim.began().isBefore(one.endedAt())));
        others(claim -> overlaps.test(claim) && rules.standing(claim) == UndoRules.Standing.FREE)
                .forEach(
                        claim -> name(
                                claim,
                                "the export does not say whether it existed then; import with --with-records, or use \"trash restore\""));
        return chosen;
    }

    /** The ended claims of the CID that the pin does not list. */
    private List<Claim> others(Predicate<Claim> wanted) {
        if (!ledger.hasRecords()) {
            return List.of();
        }
        EndIndex index = ledger.index();
        return index.claims(index.withCid(saved.cid())
                        .filter(entry -> entry.listed() && !saved.ids().contains(entry.id())))
                .filter(wanted)
                .take(MAX_UNLISTED);
    }

    /** A key or a name promises its content, whereas a request is only the wish for a pin. */
    private void reviveWithContent(UndoRules rules, List<Claim> claims) {
        for (Claim claim : claims) {
            boolean needsContent = isNameWithoutOwner()
                    || (traits.hasCurrent()
                            && claim.type() == Claim.Type.CONTENT
                            && rules.standing(claim) != UndoRules.Standing.OBSOLETE);
            if (needsContent && content(claims) != ContentCheck.Found.COMPLETE) {
                name(claim, content(claims).reason());
                // What its user knows as a pin returns as one, in case another IPFS node has the content.
                isLost |= traits.isPin();
            } else {
                revive(rules, claim);
            }
        }
    }

    private void revive(UndoRules rules, Claim claim) {
        boolean returns = saved.isDryRun()
                ? rules.standing(claim) != UndoRules.Standing.TAKEN
                : rules.revive(claim, saved.expiredBefore());
        isKept |= returns;
        isLost |= !returns;
        if (!returns && claim.type() != Claim.Type.INTERNAL) {
            name(claim, obstacle(ledger, claim) + "; the operator keeps its content pinned");
        }
    }

    /** Why a claim was not revived. */
    static String obstacle(KindLedger ledger, Claim claim) {
        if (ledger.rules().traits().isPin()) {
            return ledger.rules().traits().hasCurrent()
                    ? "its name has released it, or is a removed site, which needs --with-records"
                    : "it cannot return to its user";
        }
        Pin content = Pin.of(claim.cid(), claim.owner().terms());
        try {
            var unused = ledger.rules()
                    .undo()
                    .orElseThrow()
                    .restore(
                            claim,
                            new UndoRules.Restore(content, List.of(), false, Caller.operator("", ""), true, false));
            return "it has changed during the import";
        } catch (ClusterException refusal) {
            return String.valueOf(refusal.getMessage());
        }
    }

    private void name(Claim claim, String reason) {
        String label = claim.label().isEmpty() ? claim.cid().toString() : claim.title();
        missing.add(new NotRestored(label, reason, ledger.rules().backup().isPresent()));
    }

    /** The claims that ended with the listed ones, but for which the pin's list had no room; the newest first. */
    private List<Claim> unlisted(List<Claim> ended) {
        String lowest = Collections.min(saved.ids());
        Instant since = ended.stream()
                .filter(claim -> claim.id().id().equals(lowest))
                .map(claim -> claim.endedAt().minus(SAME_UNPIN))
                .findFirst()
                .orElse(Instant.MAX);
        return others(claim ->
                        claim.id().id().compareTo(lowest) < 0 && claim.endedAt().isAfter(since))
                .stream()
                .sorted(Comparator.comparing((Claim claim) -> claim.id().id()).reversed())
                .toList();
    }
}
