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
package org.pinion.toolkit.credential;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.internal.CredentialTerms;
import org.pinion.spi.access.internal.Users;
import org.pinion.spi.consensus.internal.JoinState;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.RecordCommits;
import org.pinion.spi.records.RecordReader;
import org.pinion.toolkit.internal.CredentialWrites;
import org.pinion.toolkit.internal.RevocationNotices;
import org.pinion.toolkit.job.internal.Dormant;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TableRows;

/**
 * Issues, finds, lists, revokes and prunes the credentials of one {@link CredentialKind}. A revocation is a record of its own, so no order of
 * concurrent writes and no restore undoes it. Any thread; it blocks, and fails as {@link TableRows} does.
 *
 * @param <R> the rows
 * @spec bundles/toolkit/README.md "Issue and revoke credentials"
 */
public final class Credentials<R> {
    private static final Duration BARRIER_TIMEOUT = Duration.ofSeconds(15);

    private final CredentialKind<R> kind;
    private final Parts parts;
    private final TableRows<R> rows;
    private final CredentialWrites writes;
    private final TableRows<String> accounts;
    private final TableRows<String> removals;
    private final Part<Users> users;
    private final Part<JoinState> joining;
    private final Part<RecordCommits> commits;
    private final FirstBarrierJob firstBarrier;
    private final Part<RevocationNotices> notices;
    private final InstantSource clock;
    private final Dormant<PruningJob<R>> pruning;

    Credentials(CredentialKind<R> kind, Parts parts, Executors executors) {
        this.kind = kind;
        this.parts = parts;
        rows = kind.table.open(parts);
        writes = new CredentialWrites(kind.format.table(), parts);
        accounts = Table.of(Users.TABLE, RowCodec.TEXT).open(parts);
        removals = Table.of(Users.REVOCATIONS_TABLE, RowCodec.TEXT).open(parts);
        users = parts.of(Users.class);
        joining = parts.of(JoinState.class);
        commits = parts.of(RecordCommits.class);
        firstBarrier = new FirstBarrierJob(kind.table.name(), rows.storage(), parts, executors);
        notices = parts.of(RevocationNotices.class);
        clock = executors.clock();
        pruning = new Dormant<>(() -> new PruningJob<>(kind, rows, writes, parts, executors));
    }

    /** The table, for what is particular to a kind, such as sealing its secrets again. Its rows include those that have ended. */
    public TableRows<R> rows() {
        return rows;
    }

    /**
     * The owner of a new credential of a user.
     *
     * @throws ClusterException {@code FORBIDDEN} if the user has been removed
     */
    public CredentialOwner owner(String user) {
        Users known = users.get();
        // Read first: after a removal during this request, the credential must not belong to the name's next user.
        int generation = known.generation(user);
        if (known.wasRemoved(user)) {
            throw new ClusterException(ErrorCode.FORBIDDEN, "the user " + user + " was removed; ask an administrator");
        }
        return new CredentialOwner(user, generation, known.exists(user));
    }

    /**
     * Stores a new credential. It works at all peers when this returns, unless no majority has responded; it then follows when they are back.
     *
     * @throws IllegalArgumentException if it would outlast its parent, whose revocation is pruned after the parent's expiry
     */
    public void issue(R row) {
        Credential credential = kind.describe.apply(row);
        Instant expires = credential.expires();
        Instant latest = Optional.ofNullable(credential.parent())
                .flatMap(this::get)
                .map(parent -> kind.describe.apply(parent).expires())
                .orElse(null);
        if (latest != null && (expires == null || expires.isAfter(latest))) {
            throw new IllegalArgumentException(
                    "the credential " + credential.id() + " must expire by " + latest + ", as its parent does");
        }
        pruning.get();
        writes.add(rows, credential.id(), row);
    }

    /**
     * Finds the credential that a request names. It reads this peer's records, and takes a barrier only for an ID that is not in them, or
     * while the peer has not caught up since its start.
     *
     * @return empty if the cluster has no such row, or not that of its user
     * @throws ClusterException {@code UNAVAILABLE} if that barrier fails
     */
    public Optional<FoundCredential<R>> find(String id) {
        if (!knowsRevocations()) {
            firstBarrier.awaitMajority();
        }
        if (Optional.ofNullable(joining.now()).flatMap(JoinState::waiting).isPresent()) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE, "this peer does not have the records of its cluster yet; try again later");
        }
        pruning.get();
        if (knowsRevocations()) {
            Optional<FoundCredential<R>> found = find(id, null);
            if (found.isPresent() || isStoredHere(kind.revocation(id))) {
                return found;
            }
        }
        return find(id, barrier());
    }

    private Optional<FoundCredential<R>> find(String id, @Nullable RecordReader barrier) {
        return read(id, barrier).filter(row -> hasOwner(row, barrier)).map(row -> {
            CredentialTerms terms = terms(row);
            return new FoundCredential<>(row, terms, isRevoked(terms, barrier), barrier);
        });
    }

    /** Credentials are listed by user, so one without its user's record would work unseen. */
    private boolean hasOwner(R row, @Nullable RecordReader barrier) {
        CredentialOwner owner = kind.describe.apply(row).owner();
        return owner == null
                || !owner.added()
                || FoundCredential.read(accounts, barrier).contains(owner.account());
    }

    /** Whether this peer has caught up since its start. Only then may a result of {@link #find} be cached until the next {@linkplain #listen change}. */
    public boolean knowsRevocations() {
        return firstBarrier.isCaughtUp();
    }

    /** Calls a listener, which must not block, after each change that may have ended a credential. */
    public void listen(Runnable changed) {
        rows.storage().listen(changed);
        rows.listen(id -> changed.run());
        new Creators(parts).listen(changed);
        if (!kind.format.table().equals(Users.REVOCATIONS_TABLE)) {
            writes.revocations().listen(key -> changed.run());
        }
    }

    /**
     * The row with an ID, valid or not, for a command that manages it. It takes a barrier only if this peer has neither the row nor its
     * revocation. A request is checked with {@link #find} instead.
     */
    public Optional<R> get(String id) {
        return read(id, rows.contains(id) || isStoredHere(kind.revocation(id)) ? null : barrier());
    }

    /** Null if the consensus has no barriers. */
    private @Nullable RecordReader barrier() {
        if (!writes.hasCommits()) {
            return null;
        }
        try {
            return Waits.await(commits.call(RecordCommits::barrier), BARRIER_TIMEOUT, "reading from a majority");
        } catch (ClusterException e) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    "this peer has to ask the other members about the credential: " + e.getMessage(),
                    e);
        }
    }

    /** A row that was copied under another key would escape its revocation. */
    private Optional<R> read(String id, @Nullable RecordReader barrier) {
        return FoundCredential.read(rows, barrier)
                .get(id)
                .filter(row -> kind.describe.apply(row).id().equals(id));
    }

    /** This peer's rows whose IDs have a prefix, including those that have ended and are not pruned yet. */
    public Cursor<R> list(String idPrefix) {
        pruning.get();
        return rows.entries(idPrefix)
                .filter(row -> kind.describe.apply(row.getValue()).id().equals(row.getKey()))
                .map(Map.Entry::getValue);
    }

    /** Whether this peer knows that a credential or its parent has been revoked, or that it has ended with its user. For lists and limits. */
    public boolean isRevoked(R row) {
        return isRevoked(terms(row), null);
    }

    /** Whether a credential is neither {@linkplain #isRevoked revoked} nor expired. For lists and limits. */
    public boolean isValid(R row, Instant now) {
        return !terms(row).isExpired(now) && !isRevoked(row);
    }

    /** The valid credentials that a key of their {@link Credential#tokenRevocations} would end; see {@link CreatedCredentials}. */
    public List<R> endingWith(String revocation) {
        Instant now = clock.instant();
        return rows.scan("")
                .filter(row -> kind.describe.apply(row).tokenRevocations().contains(revocation) && isValid(row, now))
                .take(Integer.MAX_VALUE);
    }

    /** What ends a credential. */
    public CredentialTerms terms(R row) {
        return kind.terms(kind.describe.apply(row));
    }

    /** Whether a running request may go on. Its caller comes from {@link FoundCredential#authorize}. It takes no barrier. */
    public boolean isStillValid(Caller caller) {
        return CredentialTerms.of(caller)
                .filter(terms -> !terms.isExpired(clock.instant()) && !isRevoked(terms, null))
                .isPresent();
    }

    private boolean isRevoked(CredentialTerms terms, @Nullable RecordReader barrier) {
        RevocationNotices received = notices.now();
        return (received != null && terms.revocations().stream().anyMatch(received::wasReceived))
                || terms.revocations().stream().anyMatch(this::isStoredHere)
                || (barrier != null && terms.isRevoked(barrier));
    }

    private boolean isStoredHere(CredentialTerms.Revocation revocation) {
        return (revocation.table().equals(Users.REVOCATIONS_TABLE) ? removals : writes.revocations())
                .contains(revocation.key());
    }

    /**
     * Revokes a credential for good. Under CRDT that needs no majority, so it works at whichever peers are left. It may be repeated.
     *
     * @return empty if the ID has neither a row nor a revocation
     */
    public Optional<RevocationResult> revoke(String id) {
        String key = kind.revocation(id).key();
        List<CredentialWrites.Deletion> deletions =
                kind.cleanup.deletesRevoked() ? List.of(new CredentialWrites.Deletion(rows, id)) : List.of();
        pruning.get();
        return writes.revocations()
                .get(key)
                .or(() -> get(id).map(row -> kind.revocationValue(kind.describe.apply(row), clock)))
                .map(value -> new RevocationResult(writes.revoke(key, value, deletions)));
    }
}
