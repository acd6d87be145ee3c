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
package org.pinion.maintenance.trash;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.claim.ClaimEnd;
import org.pinion.toolkit.claim.ClaimKind;
import org.pinion.toolkit.claim.ClaimSelector;
import org.pinion.toolkit.claim.Claims;
import org.pinion.toolkit.internal.ClaimHistory;
import org.pinion.toolkit.internal.SelfService;
import org.pinion.toolkit.internal.TrashReach;

/**
 * What one command may see of the trash, and has asked for. For one thread at a time.
 *
 * @param history null if the ledger is not running
 * @param reach null if the ledger is not running
 * @param coversAll whether the caller is not limited to their own claims
 * @param pins selects removed pins; null if the command is only about claims
 * @param claims selects ended claims, however long ago they ended
 * @param missingKinds says which of the wanted kinds of claims only other members can read, and which those are; empty if there is none
 */
record TrashScope(
        Caller caller,
        ClusterTrash cluster,
        @Nullable ClaimHistory history,
        @Nullable TrashReach reach,
        boolean coversAll,
        @Nullable TrashFilter pins,
        ClaimHistory.Selection claims,
        String missingKinds,
        long nowMillis) {
    /** The value of {@code kind} that selects no claims. */
    static final String PIN = "pin";

    /**
     * What a caller has asked for.
     *
     * @param user null for everybody, and empty for the operator
     * @param kind empty for all
     */
    record Wish(TrashFilter filter, @Nullable String user, String kind) {}

    /** Without self-service, a user who could have nothing but pins is refused before any peer is asked. */
    static TrashScope open(
            Parts parts, Caller caller, boolean coversAll, Wish wish, Supplier<ClusterTrash> cluster, long nowMillis) {
        ClaimHistory history = parts.of(ClaimHistory.class).now();
        Map<String, ClaimKind.Traits> known = history == null ? Map.of() : history.kinds();
        boolean seesPins = coversAll || SelfService.of(parts).restore();
        List<String> labelled = labelledKinds(history);
        if (!seesPins && labelled.isEmpty()) {
            throw withoutSelfService();
        }
        checkUser(caller, coversAll, wish);
        ClusterTrash peers = cluster.get();
        String missingKinds = missingKinds(peers, known.keySet(), wish);
        checkKind(wish, known.keySet(), missingKinds);
        Set<String> kinds = new TreeSet<>(seesPins ? known.keySet() : labelled);
        kinds.removeIf(kind -> !wish.kind.isEmpty() && !kind.equals(wish.kind));
        // A link does not return, so a pin that only links have kept is no row either.
        List<String> hidden =
                Stream.concat(labelled.stream(), Stream.of(OwnerMarks.LINK)).toList();
        TrashFilter given = wish.filter;
        boolean wantsPins = coversAll
                && (wish.user == null || wish.user.isEmpty())
                && (wish.kind.isEmpty() || wish.kind.equals(PIN));
        return new TrashScope(
                caller,
                peers,
                history,
                parts.of(TrashReach.class).now(),
                coversAll,
                wantsPins
                        ? new TrashFilter(given.sinceMillis(), given.untilMillis(), given.name(), false, hidden)
                        : null,
                new ClaimHistory.Selection(
                        kinds,
                        ClaimSelector.allOf(coversAll ? wish.user : caller.user()),
                        null,
                        given.sinceMillis(),
                        given.untilMillis(),
                        given.name()),
                missingKinds,
                nowMillis);
    }

    /** The kinds whose claims users know by their labels, and not as pins. */
    static List<String> labelledKinds(@Nullable ClaimHistory history) {
        return history == null
                ? List.of()
                : history.kinds().values().stream()
                        .filter(kind -> !kind.isPin())
                        .map(ClaimKind.Traits::name)
                        .toList();
    }

    private static String missingKinds(ClusterTrash cluster, Set<String> known, Wish wish) {
        return cluster.peersByKind().entrySet().stream()
                .filter(kind ->
                        !known.contains(kind.getKey()) && (wish.kind.isEmpty() || wish.kind.equals(kind.getKey())))
                .map(kind -> "this peer does not run the bundle for the kind \"" + kind.getKey() + "\"; ask "
                        + String.join(" or ", cluster.names(kind.getValue())))
                .collect(Collectors.joining("; "));
    }

    /** As {@link TrashText#doubts}, with the kinds that this peer cannot search. */
    String doubts() {
        return TrashText.doubts(cluster) + (missingKinds.isEmpty() ? "" : " (" + missingKinds + ")");
    }

    private static void checkUser(Caller caller, boolean coversAll, Wish wish) {
        if (!coversAll && wish.user != null && !wish.user.equals(caller.user())) {
            throw new ClusterException(
                    ErrorCode.FORBIDDEN, "the trash of others needs the role manage; leave out --user and --operator");
        }
    }

    private static void checkKind(Wish wish, Set<String> kinds, String missingKinds) {
        if (!wish.kind.isEmpty() && !missingKinds.isEmpty()) {
            throw new ClusterException(ErrorCode.NOT_SUPPORTED, missingKinds);
        }
        if (!wish.kind.isEmpty() && !wish.kind.equals(PIN) && !kinds.contains(wish.kind)) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "the trash has no kind \"" + wish.kind + "\"; give one of "
                            + Stream.concat(Stream.of(PIN), kinds.stream()).collect(Collectors.joining(", ")));
        }
    }

    static ClusterException withoutSelfService() {
        return new ClusterException(
                ErrorCode.FORBIDDEN,
                "users cannot undo their unpins in this cluster, so ask somebody with the role manage; for later unpins, "
                        + SelfService.advice("restore true"));
    }

    /** Whether users know a claim as a pin. */
    boolean isPin(Claim claim) {
        return isPin(claim.id().kind());
    }

    boolean isPin(String kind) {
        return traits(kind).map(ClaimKind.Traits::isPin).orElse(false);
    }

    boolean hasCurrent(String kind) {
        return traits(kind).map(ClaimKind.Traits::hasCurrent).orElse(false);
    }

    private Optional<ClaimKind.Traits> traits(String kind) {
        return Optional.ofNullable(history).map(ledger -> ledger.kinds().get(kind));
    }

    /** The selected claims of the kinds that pass a test. */
    ClaimHistory.Selection claims(Predicate<String> kinds) {
        return claims.withKinds(claims.kinds().stream().filter(kinds).collect(Collectors.toSet()));
    }

    /** Claims that ended before this time have lost their content, unless somebody else keeps it. */
    long retainedSinceMillis() {
        Duration retention = cluster.longestRetention();
        return retention.isZero() ? Long.MAX_VALUE : nowMillis - span(retention).toMillis();
    }

    private Duration span(Duration uptime) {
        return reach == null ? uptime : reach.span(uptime);
    }

    long retentionMillis() {
        return cluster.longestRetention().toMillis();
    }

    /** How far back the ledger has the ends of claims, at most. */
    Duration historyLength() {
        return span(Collections.max(List.of(cluster.longestRetention(), Claims.MIN_RETENTION)));
    }

    /** Whether the caller may undo the end of a claim. */
    boolean mayUndo(Claim claim) {
        ClaimEnd end = claim.end();
        return coversAll || end == null || end.reason().isUsersOwn();
    }

    /** A user sees only the pins that they can restore. The labels of other kinds are for their users and for the role manage. */
    boolean sees(Claim ended) {
        if (!isPin(ended)) {
            return caller.role().includes(Role.MANAGE) || ended.user().equals(caller.user());
        }
        return coversAll || (mayUndo(ended) && ended.endedAt().toEpochMilli() >= retainedSinceMillis());
    }

    /** The ended claims that the caller sees, the latest first. */
    Cursor<Claim> ended(ClaimHistory.Selection selection, boolean isForErasing) {
        return history == null
                ? Cursor.empty()
                : history.ended(selection, isForErasing).filter(this::sees);
    }

    /** The steps that undo the deletions which the caller sees. */
    Cursor<ClaimHistory.Step> undo(ClaimHistory.Selection selection) {
        return history == null ? Cursor.empty() : history.undo(selection).filter(step -> sees(step.claim()));
    }

    /** The ledger, for a command that has found a claim or cannot do without. */
    ClaimHistory ledger() {
        if (history == null) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    "the bundle org.pinion.claims is not running on this peer; use another peer");
        }
        return history;
    }

    /** Whether the command also selects a removed pin that brings a claim back with it. */
    boolean isCoveredBy(Claim claim, @Nullable TrashedPin removed) {
        return pins != null
                && removed != null
                && isPin(claim)
                && pins.matches(removed.pin(), removed.unpinnedMillis())
                && OwnerMarks.of(removed.pin()).listed().contains(claim.id());
    }
}
