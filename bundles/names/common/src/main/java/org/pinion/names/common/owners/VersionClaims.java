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
package org.pinion.names.common.owners;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Cursors;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.names.common.store.NameStore;
import org.pinion.names.common.store.NameVersion;
import org.pinion.names.common.store.Namespace;
import org.pinion.names.common.store.PublishAttempt;
import org.pinion.names.common.store.VersionHistory;
import org.pinion.names.common.store.VersionPolicy;
import org.pinion.names.common.store.VersionSpan;
import org.pinion.spi.PinOptions;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.PinOwner;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.claim.ClaimEnd;
import org.pinion.toolkit.claim.ClaimRecords;
import org.pinion.toolkit.claim.ClaimSelector;
import org.pinion.toolkit.claim.Claims;
import org.pinion.toolkit.table.Commit;
import org.pinion.toolkit.table.TableRows;

/**
 * Presents the versions and the attempts of names as claims. The key of a claim is its name in the table, and its ID is {@code NAME/ID}.
 * Thread-safe.
 */
public final class VersionClaims implements ClaimRecords {
    private static final int MAX_PRUNED = 200;

    private final VersionKind kind;
    private final List<Source> sources;

    VersionClaims(VersionKind kind, TableRows<?> table) {
        this.kind = kind;
        sources = List.of(new Source(table, "", this::keyOf, row -> HistoryPruning.endTimeOf(kind.store(), row)));
    }

    private Optional<String> keyOf(String row) {
        return Optional.of(NameStore.nameOf(row)).filter(kind::covers);
    }

    /** The owner for a {@link NameVersion#id} or a {@link PublishAttempt#claimId()}. */
    public static OwnerId ownerId(Namespace namespace, String name, String id) {
        return new OwnerId(namespace.ownerKind(name), name + "/" + id);
    }

    /** The name in an owner's ID; empty for {@link OwnerMarks#UNLISTED_VERSIONS}. */
    public static String nameOf(String ownerId) {
        return ownerId.substring(0, Math.max(0, ownerId.lastIndexOf('/')));
    }

    /** The ID of the version or the attempt in an owner's ID. */
    static String recordOf(String ownerId) {
        return ownerId.substring(ownerId.lastIndexOf('/') + 1);
    }

    /** The owners of a CID among all names of a store. Never blocks. */
    public static List<PinOwner> owners(NameStore store, Cid cid) {
        List<PinOwner> owners = new ArrayList<>();
        for (VersionHistory history : store.withCid(cid)) {
            history.keptVersions().stream()
                    .filter(version -> version.cid().equals(cid))
                    .forEach(version -> owners.add(owner(store, history, version.id(), version.policy(), false)));
            history.unfinished().stream()
                    .filter(attempt -> attempt.cid().equals(cid))
                    .forEach(attempt -> owners.add(owner(store, history, attempt.claimId(), attempt.policy(), true)));
        }
        return owners;
    }

    private static PinOwner owner(
            NameStore store, VersionHistory history, String id, VersionPolicy given, boolean isAttempt) {
        VersionPolicy policy = history.isFollow() ? history.policy().orElse(given) : given;
        PinOptions terms = policy.pinOptions().name(history.pinName(policy)).build();
        Namespace namespace = store.namespace();
        return new PinOwner(
                ownerId(namespace, history.name(), id),
                terms.name(),
                terms,
                namespace.protection(history.name(), isAttempt));
    }

    Claim claim(NameStore store, VersionHistory history, VersionSpan span) {
        NameVersion version = span.version();
        PinOwner owner = owner(store, history, version.id(), version.policy(), false);
        return new Claim(
                owner,
                version.cid(),
                Claim.Type.CONTENT,
                history.name(),
                kind.user(history.name(), version.owner()),
                owner.terms().name(),
                span.label(),
                version.notes().bytes(),
                span.began(),
                span.end());
    }

    private Claim claim(NameStore store, VersionHistory history, PublishAttempt attempt) {
        PinOwner owner = owner(store, history, attempt.claimId(), attempt.policy(), true);
        Instant ended = attempt.failure().isEmpty() ? attempt.started() : attempt.deadline();
        return new Claim(
                owner,
                attempt.cid(),
                Claim.Type.INTERNAL,
                history.name(),
                kind.user(history.name(), attempt.owner()),
                owner.terms().name(),
                "",
                -1,
                attempt.started(),
                history.unfinished().contains(attempt) ? null : new ClaimEnd(ended, ClaimEnd.Reason.FAILED));
    }

    private Stream<Claim> claims(NameStore store, VersionHistory history) {
        return Stream.concat(
                VersionSpan.of(history).stream().map(span -> claim(store, history, span)),
                history.attempts().stream().map(attempt -> claim(store, history, attempt)));
    }

    @Override
    public List<Source> sources() {
        return sources;
    }

    /** A history outlasts the retention of the ledger, which would ask in vain to have its older ends pruned. */
    @Override
    public Group read(String key) {
        NameStore store = kind.store();
        VersionHistory history = store.read(key);
        Instant now = kind.now();
        Instant oldest = now.minus(kind.reach(Claims.MIN_RETENTION));
        return new Group(
                claims(store, history)
                        .filter(claim -> claim.isLive() || claim.endedAt().isAfter(oldest))
                        .toList(),
                pruneAt(store, history, now),
                history.cids());
    }

    /** The settling comes first, because the pruning deletes the versions from which others inherit. */
    private @Nullable Instant pruneAt(NameStore store, VersionHistory history, Instant now) {
        if (!history.unsettled().isEmpty()) {
            return null;
        }
        Duration reach = kind.reach(Duration.ZERO);
        return HistoryPruning.changes(store, history, now, reach).isEmpty()
                ? HistoryPruning.nextDue(store, history, now, reach).orElse(null)
                : Instant.EPOCH;
    }

    @Override
    public boolean mayOwn(Cid cid) {
        NameStore store = kind.storeIfLoaded();
        return store != null
                && !store.withCid(cid).isEmpty()
                && !owners(store, cid).isEmpty();
    }

    @Override
    public List<PinOwner> owners(Cid cid) {
        NameStore store = kind.storeIfLoaded();
        return store == null || store.withCid(cid).isEmpty()
                ? List.of()
                : owners(store, cid).stream()
                        .filter(owner -> owner.id().kind().equals(kind.traits().name()))
                        .toList();
    }

    @Override
    public Optional<Claim> find(Cid cid, String id) {
        NameStore store = kind.storeIfLoaded();
        if (store == null) {
            return Optional.empty();
        }
        VersionHistory history = store.get(nameOf(id));
        return claims(store, history)
                .filter(claim -> claim.cid().equals(cid) && claim.id().id().equals(id))
                .findFirst()
                .or(() -> hasEndedWithoutRow(store, history, cid, id)
                        ? Optional.of(withoutRow(cid, id))
                        : Optional.empty());
    }

    /** An end can precede its version, and a version takes the place of its attempt and of an unlisted owner. */
    private boolean hasEndedWithoutRow(NameStore store, VersionHistory history, Cid cid, String id) {
        if (id.isEmpty()) {
            return !store.withCid(cid).isEmpty() && kind.listsAllVersions();
        }
        return history.ends().containsKey(recordOf(id))
                || history.allVersions().stream()
                        .anyMatch(version -> version.cid().equals(cid)
                                && PublishAttempt.claimId(version.id()).equals(recordOf(id)));
    }

    private Claim withoutRow(Cid cid, String id) {
        return new Claim(
                new PinOwner(new OwnerId(kind.traits().name(), id), "", PinOptions.NONE, ""),
                cid,
                Claim.Type.INTERNAL,
                nameOf(id),
                "",
                "",
                "",
                -1,
                Instant.EPOCH,
                new ClaimEnd(Instant.EPOCH, ClaimEnd.Reason.UNKNOWN));
    }

    @Override
    public Cursor<Claim> live(ClaimSelector selector) {
        NameStore store = kind.store();
        store.refresh();
        String user = selector.user();
        return Cursors.flatMap(
                Cursor.of(user == null ? store.all() : store.ofUser(user))
                        .filter(history -> kind.covers(history.name())
                                && history.keptVersions().stream()
                                        .anyMatch(version -> selector.matches(
                                                kind.user(history.name(), version.owner()),
                                                history.pinName(version.policy())))),
                history -> Cursor.of(claims(store, history)
                        .filter(claim ->
                                claim.isLive() && claim.type() == Claim.Type.CONTENT && selector.matches(claim))
                        .toList()));
    }

    @Override
    public void end(Commit commit, Cid cid, String id, ClaimEnd end) {
        kind.store()
                .change(nameOf(id))
                .end(recordOf(id), end.time(), end.reason().isUsersOwn())
                .addTo(commit, 1);
    }

    @Override
    public void prune(Commit commit, String key, Instant now, Instant oldestKept) {
        NameStore store = kind.store();
        VersionHistory history = store.read(key);
        if (history.unsettled().isEmpty()) {
            HistoryPruning.changes(store, history, now, kind.reach(Duration.ZERO))
                    .addTo(commit, MAX_PRUNED);
        }
    }
}
