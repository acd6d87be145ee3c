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
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.access.internal.CredentialTerms;
import org.pinion.spi.access.internal.Users;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.table.Table;

/**
 * The declaration of a kind of credential: its tables, and how a row is read. Immutable.
 *
 * <pre>{@code
 * static final CredentialKind<Ticket> TICKETS = CredentialKind.of(
 *         Table.of("tickets", RowCodec.json(Ticket.class)).skipUnreadable(),
 *         "ticket-revocations",
 *         ticket -> new Credential(ticket.id(), ticket.owner(), ticket.expires()));
 * }</pre>
 *
 * @param <R> the rows
 * @spec bundles/toolkit/README.md "Issue and revoke credentials"
 */
public final class CredentialKind<R> {
    /** A revocation has to outlast its credential on every clock that could still accept the credential. */
    private static final Duration MIN_RETENTION = Duration.ofDays(1);

    final Table<R> table;
    final Function<R, Credential> describe;
    final Format format;
    final Cleanup cleanup;

    /** A null {@code value} stands for the expiry in RFC 3339, or the empty text if there is none. */
    record Format(String table, String keyPrefix, @Nullable Function<Instant, String> value) {}

    record Cleanup(Duration retention, boolean deletesRevoked, boolean keepsLastRow, List<Table<?>> companions) {}

    private CredentialKind(Table<R> table, Function<R, Credential> describe, Format format, Cleanup cleanup) {
        this.table = table;
        this.describe = describe;
        this.format = format;
        this.cleanup = cleanup;
    }

    /**
     * A kind whose credentials are pruned with their revocations a day after they expire.
     *
     * @param table has a row for each credential, under its ID. Its name has at most 50 characters, and begins with a letter.
     * @param revocationTable the name of a table for this kind alone. It is declared as a withdrawal, which no restore undoes.
     * @param describe reads a row; pure
     */
    public static <R> CredentialKind<R> of(Table<R> table, String revocationTable, Function<R, Credential> describe) {
        return new CredentialKind<>(
                table,
                describe,
                new Format(revocationTable, "", null),
                new Cleanup(MIN_RETENTION, false, false, List.of()));
    }

    /**
     * This kind, for a table of revocations that already has a format.
     *
     * @param keyPrefix precedes the ID in the key
     * @param value makes the value from the time of the revocation; it is never read
     */
    public CredentialKind<R> withRevocationFormat(String keyPrefix, Function<Instant, String> value) {
        return new CredentialKind<>(table, describe, new Format(format.table, keyPrefix, value), cleanup);
    }

    /** This kind, whose rows stay for some time after they expire. Throws {@link IllegalArgumentException} for less than a day. */
    public CredentialKind<R> withRetention(Duration retention) {
        if (retention.compareTo(MIN_RETENTION) < 0) {
            throw new IllegalArgumentException(
                    "the retention of " + table.name() + " is " + retention + "; it must be at least a day");
        }
        return with(new Cleanup(retention, cleanup.deletesRevoked, cleanup.keepsLastRow, cleanup.companions));
    }

    /** This kind, whose row is deleted by its revocation, for example because it has a sealed secret. */
    public CredentialKind<R> deletingRevokedRows() {
        return with(new Cleanup(cleanup.retention, true, cleanup.keepsLastRow, cleanup.companions));
    }

    /** This kind, whose last row is never pruned. A table that is {@link Table#holdingCredentials} needs that to keep the APIs closed. */
    public CredentialKind<R> keepingLastRow() {
        return with(new Cleanup(cleanup.retention, cleanup.deletesRevoked, true, cleanup.companions));
    }

    /** This kind, with another table whose keys are the IDs, and whose rows are pruned with the credentials. */
    public CredentialKind<R> alsoPruning(Table<?> companion) {
        List<Table<?>> all = Stream.concat(cleanup.companions.stream(), Stream.<Table<?>>of(companion))
                .toList();
        return with(new Cleanup(cleanup.retention, cleanup.deletesRevoked, cleanup.keepsLastRow, all));
    }

    private CredentialKind<R> with(Cleanup changed) {
        return new CredentialKind<>(table, describe, format, changed);
    }

    /** Opens the kind until the parts are closed. Call it once, when the component starts, because it then catches up with a majority. Never blocks. */
    public Credentials<R> open(Parts parts, Executors executors) {
        return new Credentials<>(this, parts, executors);
    }

    CredentialTerms.Revocation revocation(String id) {
        return new CredentialTerms.Revocation(format.table, format.keyPrefix + id);
    }

    String revocationValue(Credential credential, InstantSource clock) {
        return format.value == null ? Objects.toString(credential.expires(), "") : format.value.apply(clock.instant());
    }

    CredentialTerms terms(Credential credential) {
        return new CredentialTerms(
                Stream.of(
                                Stream.of(revocation(credential.id())),
                                Stream.ofNullable(credential.parent()).map(this::revocation),
                                Stream.ofNullable(credential.owner()).map(CredentialOwner::removal),
                                credential.tokenRevocations().stream()
                                        .map(key -> new CredentialTerms.Revocation(Users.REVOCATIONS_TABLE, key)))
                        .flatMap(Function.identity())
                        .distinct()
                        .toList(),
                credential.expires());
    }
}
