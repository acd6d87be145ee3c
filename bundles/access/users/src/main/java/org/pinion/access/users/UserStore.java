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
package org.pinion.access.users;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pinion.spi.access.internal.Users;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.credential.Creator;
import org.pinion.toolkit.credential.Creators;
import org.pinion.toolkit.credential.CredentialKind;
import org.pinion.toolkit.credential.Credentials;
import org.pinion.toolkit.credential.RevocationResult;
import org.pinion.toolkit.internal.CredentialWrites;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TablePolicy;
import org.pinion.toolkit.table.TableRows;

/** Users and their tokens in the cluster records. A removal is a record of its own, like a revocation. Any thread; reads and writes block. */
final class UserStore {
    private static final String TIME = "time";
    private static final String REVOKED = "token/";
    private static final RowCodec<Instant> TIMES = RowCodec.of(
            time -> RecordFields.encode(
                    Map.of(TIME, time.truncatedTo(ChronoUnit.SECONDS).toString())),
            (key, value) -> Instant.parse(RecordFields.decode(value).getOrDefault(TIME, "")));

    /** How long an expired token stays listed, and is refused as expired rather than unknown. */
    private static final Duration RETENTION = Duration.ofDays(30);

    /** By {@link Account#key}. Only the presence of a key counts. */
    private static final Table<Instant> USERS = Table.of(Users.TABLE, TIMES).skipUnreadable();

    /** By the token's ID. */
    private static final Table<Instant> LAST_USES = Table.of("token-uses", TIMES)
            .skipUnreadable()
            .withPolicy(new TablePolicy(TablePolicy.Restore.ADD_MISSING, false));

    /** An unreadable token grants nothing. The revocations share their table with the removals of users. */
    private static final CredentialKind<Token> TOKENS = CredentialKind.of(
                    Table.of("tokens", RowCodec.of(Token::encode, Token::decode))
                            .holdingCredentials()
                            .skipUnreadable(),
                    Users.REVOCATIONS_TABLE,
                    Token::credential)
            .withRevocationFormat(REVOKED, UserStore::revocationValue)
            .withRetention(RETENTION)
            .keepingLastRow()
            .alsoPruning(LAST_USES);

    private final TableRows<Instant> users;
    private final CredentialWrites removals;
    final Credentials<Token> tokens;
    final Creators creators;
    final TableRows<Instant> lastUses;

    UserStore(Parts parts, Executors executors) {
        users = USERS.open(parts);
        removals = new CredentialWrites(Users.REVOCATIONS_TABLE, parts);
        tokens = TOKENS.open(parts, executors);
        creators = new Creators(parts);
        lastUses = LAST_USES.open(parts);
    }

    private static String revocationValue(Instant now) {
        return new String(TIMES.encode(now), StandardCharsets.UTF_8);
    }

    /** The account that a name has now, or would get if it were added. */
    Account currentAccount(String user) {
        Account account = new Account(user, 0);
        while (isRemoved(account)) {
            account = new Account(user, account.generation() + 1);
        }
        return account;
    }

    /** The account of a user who has been added and not removed. */
    Optional<Account> find(String user) {
        return Optional.of(user)
                .filter(Account::isName)
                .map(this::currentAccount)
                .filter(this::wasAdded);
    }

    boolean wasAdded(Account account) {
        return users.contains(account.key());
    }

    Optional<Instant> addedAt(Account account) {
        return users.get(account.key());
    }

    boolean isRemoved(Account account) {
        return removals.revocations().contains(account.owner().removal().key());
    }

    /** The accounts of one user, or of all if the name is empty, in the order of the names. Removed ones are included. */
    List<Account> accounts(String user) {
        List<Account> accounts = new ArrayList<>();
        users.keys(user.isEmpty() ? "" : user + "/")
                .forEach(key -> Account.ofKey(key).ifPresent(accounts::add));
        accounts.sort(Comparator.comparing(Account::user).thenComparing(Account::generation));
        return accounts;
    }

    void add(Account account, Instant now) {
        users.put(account.key(), now);
    }

    /** One write also ends all credentials of the account, including those that this peer has not received yet. */
    RevocationResult remove(Account account, Instant now) {
        return new RevocationResult(removals.revoke(account.owner().removal().key(), revocationValue(now), List.of()));
    }

    /** The key of the record that ends a token and all that it has created. */
    static String revocationOf(Token token) {
        return REVOKED + token.id();
    }

    /** Revokes a token, but not what it has created. A later {@link Credentials#revoke} still ends that. */
    RevocationResult revokeOnly(Token token, Instant now) {
        return new RevocationResult(removals.revoke(Creator.ONLY_ITSELF + token.id(), revocationValue(now), List.of()));
    }

    /** Whether the record with a key in {@link Users#REVOCATIONS_TABLE} ends a token. */
    boolean endsWith(Token token, String revocation) {
        return tokens.terms(token).revocations().stream()
                .anyMatch(one -> one.key().equals(revocation));
    }

    Optional<Token> token(String id) {
        return TokenText.isId(id) ? tokens.rows().get(id) : Optional.empty();
    }

    /** All tokens of an account, in the order of their names. */
    List<Token> tokens(Account account) {
        List<Token> owned = new ArrayList<>();
        tokens.list(TokenText.idPrefix(account.user()))
                .filter(token -> token.account().equals(account))
                .forEach(owned::add);
        owned.sort(Comparator.comparing(Token::name).thenComparing(Token::created));
        return owned;
    }

    /** The tokens that were created with one, including those that have ended. */
    List<Token> derivedFrom(Token parent) {
        return tokens(parent.account()).stream()
                .filter(token -> parent.id().equals(token.parent()))
                .toList();
    }
}
