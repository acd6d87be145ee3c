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

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.common.BoundedMap;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.RecordCommit;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.claim.ClaimSelector;
import org.pinion.toolkit.claim.UndoRules;
import org.pinion.toolkit.internal.ClaimHistory;
import org.pinion.toolkit.internal.UserTrash;
import org.pinion.toolkit.job.internal.Dormant;
import org.pinion.toolkit.table.Commits;

/**
 * Decides which ended claims count as their users' trash. Thread-safe; blocks.
 *
 * @spec bundles/claims/README.md "A user's trash"
 */
final class LedgerTrash implements UserTrash {
    /** An end that a wrong clock has dated later than this would count long after its content has left the trash. */
    private static final Duration MAX_CLOCK_LEAD = Duration.ofDays(1);

    private static final int MAX_KEEPERS = 1_000;
    private static final Duration MAX_COUNTING = Duration.ofSeconds(20);

    private final Ledger ledger;
    private final Parts parts;
    private final Executors executors;
    private final InstantSource clock;
    private final Dormant<TrashCharges> charges;

    /** By a user and some content, the claim that was last found to keep it. */
    private final Map<Map.Entry<String, Cid>, Keeper> keepers =
            Collections.synchronizedMap(new BoundedMap<>(MAX_KEEPERS, true));

    private record Keeper(KindLedger kind, String id) {
        boolean keeps(String user, Cid cid) {
            return kind.records()
                    .find(cid, id)
                    .filter(claim -> claim.isLive()
                            && claim.type() == Claim.Type.CONTENT
                            && claim.user().equals(user))
                    .isPresent();
        }
    }

    LedgerTrash(Ledger ledger, Parts parts, Executors executors) {
        this.ledger = ledger;
        this.parts = parts;
        this.executors = executors;
        clock = executors.clock();
        charges = new Dormant<>(() -> new TrashCharges(parts));
    }

    private List<KindLedger> kinds() {
        return ledger.kinds().stream()
                .filter(kind -> kind.rules().undo().isPresent())
                .toList();
    }

    /** The earliest end whose content is still in the trash, in milliseconds. */
    private long oldestMillis() {
        Duration reach = ledger.horizon().chargedReach();
        return reach.isZero() ? Long.MAX_VALUE : clock.millis() - reach.toMillis();
    }

    private long latestMillis() {
        return clock.millis() + MAX_CLOCK_LEAD.toMillis();
    }

    /** Applies the current state of some claims. It is safe to repeat. */
    void update(KindLedger kind, List<Claim> claims) {
        for (Claim claim : claims) {
            if (!claim.user().isEmpty()
                    && charges.get().uncountedBefore(claim.user(), kind.name()).isPresent()) {
                kind.rules().undo().ifPresent(rules -> update(kind, rules, claim));
            }
        }
    }

    private void update(KindLedger kind, UndoRules rules, Claim claim) {
        Optional<TrashCharges.Charge> known = charges.get().find(claim.user(), claim.cid());
        if (claim.isLive()) {
            known.filter(charge -> claim.type() == Claim.Type.CONTENT).ifPresent(charges.get()::remove);
            return;
        }
        long ended = claim.endedAt().toEpochMilli();
        if (known.isPresent() && known.get().ended() >= ended) {
            // A scan of the tables comes here in place of the erasure's own change.
            known.filter(charge -> charge.mark().equals(kind.erasures().markOf(claim))
                            && kind.erasures().covers(claim))
                    .ifPresent(charges.get()::remove);
        } else if (claim.bytes() > 0
                && ended >= oldestMillis()
                && ended < latestMillis()
                && !kind.erasures().covers(claim)
                && (claim.type() == Claim.Type.INTERNAL || rules.standing(claim) != UndoRules.Standing.OBSOLETE)
                // A live claim of the user removes the charge, so one that exists spares the search.
                && (known.isPresent() || !keeps(claim.user(), claim.cid()))) {
            charges.get()
                    .add(new TrashCharges.Charge(
                            kind.name(),
                            claim.user(),
                            claim.cid(),
                            claim.bytes(),
                            ended,
                            kind.erasures().markOf(claim)));
        }
    }

    /**
     * Lists the owners only after the end of the claim that it found last time. It takes the first by a hash, so whatever the order in which
     * n equal claims end, they cause about ln n listings.
     */
    private boolean keeps(String user, Cid cid) {
        Map.Entry<String, Cid> content = Map.entry(user, cid);
        Keeper last = keepers.get(content);
        if (last != null && kinds().contains(last.kind) && last.keeps(user, cid)) {
            return true;
        }
        Optional<Keeper> found = kinds().stream()
                .filter(kind -> kind.records().mayOwn(cid))
                .flatMap(kind -> kind.records().owners(cid).stream()
                        .map(owner -> new Keeper(kind, owner.id().id())))
                .sorted(Comparator.comparing(keeper -> Multihash.sha256(keeper.id.getBytes(StandardCharsets.UTF_8))))
                .filter(keeper -> keeper.keeps(user, cid))
                .findFirst();
        found.ifPresent(keeper -> keepers.put(content, keeper));
        return found.isPresent();
    }

    /** Applies a record of {@link Erasures} that exists. */
    void erased(KindLedger kind, String mark) {
        OptionalLong until = kind.erasures().untilOf(mark);
        if (until.isPresent()) {
            charges.get()
                    .ended(0, until.getAsLong() + 1)
                    .filter(charge -> charge.kind().equals(kind.name()))
                    .forEach(charges.get()::remove);
        } else {
            charges.get().withMark(mark).ifPresent(charges.get()::remove);
        }
    }

    /** Stops counting what has left the trash. */
    void expire() {
        if (ledger.horizon().allowsPruning()) {
            charges.get().ended(0, oldestMillis()).forEach(charges.get()::remove);
            charges.get().ended(latestMillis(), Long.MAX_VALUE).forEach(charges.get()::remove);
        }
    }

    @Override
    public long bytesOf(String user) {
        count(user);
        kinds().forEach(KindLedger::previewChanges);
        return charges.get().bytesOf(user);
    }

    @Override
    public long currentBytesOf(String user) {
        var unused = catchUp();
        expire();
        count(user);
        return charges.get().bytesOf(user);
    }

    /** Begins to count the trash of a user at the first question. Nobody asks about most users, whose deletions are cheaper for that. */
    private void count(String user) {
        long began = executors.nanoTime();
        for (KindLedger kind : unfinishedKinds(user)) {
            for (long before = charges.get().uncountedBefore(user, kind.name()).orElseThrow(); before > 0; ) {
                if (executors.nanoTime() - began > MAX_COUNTING.toNanos()) {
                    throw new ClusterException(
                            ErrorCode.UNAVAILABLE, "this peer is still counting the trash of " + user + "; try again");
                }
                before = kind.countTrash(user, oldestMillis(), before);
                charges.get().setUncountedBefore(user, kind.name(), before);
            }
        }
    }

    /** All kinds begin before one counts, because a live claim of any kind removes a charge. */
    private List<KindLedger> unfinishedKinds(String user) {
        List<KindLedger> unfinished = new ArrayList<>();
        for (KindLedger kind : kinds()) {
            OptionalLong before = charges.get().uncountedBefore(user, kind.name());
            if (before.isEmpty()) {
                charges.get().setUncountedBefore(user, kind.name(), Long.MAX_VALUE);
            }
            if (before.orElse(Long.MAX_VALUE) > 0 && kind.isReadable()) {
                unfinished.add(kind);
            }
        }
        return unfinished;
    }

    /** Returns the indexes of the kinds that are in use. */
    private Map<KindLedger, EndIndex> catchUp() {
        new Commits(parts).catchUpIfPossible();
        return indexes();
    }

    private Map<KindLedger, EndIndex> indexes() {
        Map<KindLedger, EndIndex> indexes = new LinkedHashMap<>();
        kinds().stream()
                .filter(kind -> kind.isReadable() && kind.hasRecords())
                .forEach(kind -> indexes.put(kind, kind.index()));
        return indexes;
    }

    @Override
    public boolean has(String user, Cid content) {
        return keeps(user, content) || isInTrash(indexes(), content, user::equals);
    }

    private boolean isInTrash(Map<KindLedger, EndIndex> indexes, Cid cid, Predicate<String> users) {
        long oldest = oldestMillis();
        return indexes.entrySet().stream()
                .anyMatch(kind -> !kind.getValue()
                        .claims(kind.getValue()
                                .withCid(cid)
                                .filter(entry -> entry.listed() && entry.ended() >= oldest && users.test(entry.user())))
                        .filter(claim -> !kind.getKey().erasures().covers(claim))
                        .take(1)
                        .isEmpty());
    }

    @Override
    public void erase(String user, ClaimHistory.@Nullable Selection selection, Consumer<Cid> unwanted) {
        Map<KindLedger, EndIndex> indexes = catchUp();
        Consumer<Cid> release = cid -> {
            if (kinds().stream().allMatch(kind -> kind.owners(cid).isEmpty())
                    && !isInTrash(indexes, cid, other -> !other.equals(user))) {
                unwanted.accept(cid);
            }
        };
        CommitBatch marks = new CommitBatch(parts, RecordCommit.Durability.MAJORITY_IF_REACHABLE);
        for (KindLedger kind : indexes.keySet()) {
            ClaimHistory.Selection claims = selection != null
                    ? selection
                    : new ClaimHistory.Selection(
                            Set.of(kind.name()), ClaimSelector.allOf(user), null, oldestMillis(), Long.MAX_VALUE, "");
            if (claims.kinds().contains(kind.name())) {
                KindHistory history = kind.history();
                history.all(claims).filter(claim -> claim.user().equals(user)).forEach(claim -> {
                    marks.add(commit -> kind.erasures().add(commit, claim));
                    Stream.of(claim.cid())
                            .filter(cid -> claim.type() != Claim.Type.EMPTY)
                            .forEach(release);
                    history.rules().remains(claim).parts().forEach(release);
                });
            }
        }
        marks.flush();
        if (selection == null) {
            // What is left has no label, such as the parts of an aborted upload.
            var unused = indexes();
            count(user);
            charges.get().of(user).forEach(charge -> {
                marks.add(commit -> ledger.require(charge.kind()).erasures().add(commit, charge.mark()));
                release.accept(charge.cid());
            });
            marks.flush();
        }
    }
}
