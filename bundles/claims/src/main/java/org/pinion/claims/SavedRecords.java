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

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.pinion.common.Cursors;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.toolkit.claim.BackupRules;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.claim.UndoRules;
import org.pinion.toolkit.internal.RestoreCheck;

/**
 * Decides which claims of one kind return with the records of a backup. For one import; blocks.
 *
 * @spec bundles/claims/README.md "Imports"
 */
final class SavedRecords {
    private static final int PAGE = 256;
    private static final int MAX_NAMED = 10_000;

    private final KindLedger ledger;
    private final BackupRules rules;
    private final boolean isDryRun;
    private final ContentCheck content;

    /** A hash of each place, because an import onto empty nodes leaves all of them out. */
    private final Set<Long> leftOut = new HashSet<>();

    private final List<String> named = new ArrayList<>();
    private long unnamed;

    SavedRecords(KindLedger ledger, BackupRules rules, boolean isDryRun) {
        this.ledger = ledger;
        this.rules = rules;
        this.isDryRun = isDryRun;
        content = new ContentCheck(ledger);
    }

    RestoreCheck.Verdict check(Function<String, Cursor<ClusterRecord>> tables) {
        rules.lostPlaces(tables).forEach(place -> leftOut.add(hash(place)));
        try (Cursor<BackupRules.Saved> all = rules.claims(tables)) {
            for (var page = Cursors.nextPage(all, PAGE); !page.isEmpty(); page = Cursors.nextPage(all, PAGE)) {
                List<Claim> claims = page.stream()
                        .filter(saved ->
                                saved.obstacle().isEmpty() && saved.claim().type() != Claim.Type.EMPTY)
                        .map(BackupRules.Saved::claim)
                        .toList();
                Map<Cid, ContentCheck.Found> found = isDryRun ? content.findSettled(claims) : content.await(claims);
                page.forEach(
                        saved -> decide(saved, found.getOrDefault(saved.claim().cid(), ContentCheck.Found.COMPLETE)));
            }
        }
        if (unnamed > 0) {
            named.add(unnamed + " more: an import names at most " + MAX_NAMED);
        }
        return new RestoreCheck.Verdict(
                row -> !leftOut.isEmpty()
                        && rules.placeOf(row)
                                .map(SavedRecords::hash)
                                .filter(leftOut::contains)
                                .isPresent(),
                named);
    }

    private void decide(BackupRules.Saved saved, ContentCheck.Found found) {
        Claim claim = saved.claim();
        Optional<Claim> ended =
                ledger.records().find(claim.cid(), claim.id().id()).filter(one -> !one.isLive());
        String obstacle = saved.obstacle().isEmpty() ? lack(claim, found, ended.isPresent()) : saved.obstacle();
        long place = hash(saved.place());
        long earlier = named.size() + unnamed;
        if (saved.need() == BackupRules.Need.NONE) {
            ended.ifPresent(any -> leftOut.add(place));
            if (found == ContentCheck.Found.GONE) {
                name(claim, "it is listed, but no member has its content; delete it, or add the content again");
            }
        } else if (saved.need() == BackupRules.Need.PLACE) {
            if (leftOut.contains(place)) {
                name(claim, "it returns only with the live version");
            } else if (!obstacle.isEmpty()) {
                name(claim, "it is listed with the live version, but " + obstacle);
            }
        } else if (saved.need() == BackupRules.Need.ROWS_OR_REVIVAL && ended.isPresent()) {
            leftOut.add(place);
            revive(ended.get(), obstacle);
        } else if (!obstacle.isEmpty()) {
            leftOut.add(place);
            name(claim, obstacle);
        }
        // The last copy must be able to return, so too few of them are reported and refuse nothing.
        if (!isDryRun && named.size() + unnamed == earlier) {
            content.shortfall(claim.cid()).ifPresent(reason -> name(claim, reason));
        }
    }

    /** A dry run has not written the pins, without which the nodes do not say what they have. */
    private String lack(Claim claim, ContentCheck.Found found, boolean hasEnded) {
        return isDryRun
                        && !hasEnded
                        && found == ContentCheck.Found.GONE
                        && content.pinOf(claim.cid()).isEmpty()
                ? "its content is not pinned, so it returns only if a member has that or can fetch it"
                : found.reason();
    }

    /** The saved rows of an ended claim would have no effect. */
    private void revive(Claim ended, String obstacle) {
        UndoRules undo = ledger.rules().undo().orElseThrow();
        if (undo.standing(ended) == UndoRules.Standing.OBSOLETE) {
            return;
        }
        if (!obstacle.isEmpty()) {
            name(ended, obstacle);
        } else if (!isDryRun && !undo.revive(ended, null)) {
            name(ended, SavedClaims.obstacle(ledger, ended));
        }
    }

    private void name(Claim claim, String reason) {
        if (named.size() < MAX_NAMED) {
            named.add(claim.title() + ": " + reason);
        } else {
            unnamed++;
        }
    }

    private static long hash(String place) {
        return ByteBuffer.wrap(
                        Multihash.sha256(place.getBytes(StandardCharsets.UTF_8)).digest())
                .getLong();
    }
}
