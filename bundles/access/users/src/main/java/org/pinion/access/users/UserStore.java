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

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.pinion.spi.access.Users;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TablePolicy;
import org.pinion.toolkit.table.TableRows;

/**
 * Users, tokens and revocations in the cluster records. Records are only ever added, except for the time of a token's last use,
 * and a revocation is a record of its own. No order of concurrent writes, and no import of older records, can therefore undo
 * one. Any thread; reads and writes block.
 */
final class UserStore {
    private static final String TIME = "time";
    private static final String TOKEN_PREFIX = "token/";

    /** By {@link Account#key}. Only the presence of a key counts. */
    private static final Table<Instant> USERS = times("users");

    /** By the token's ID. An unreadable one grants nothing. */
    private static final Table<Token> TOKENS = Table.of("tokens", RowCodec.of(Token::encode, Token::decode))
            .holdingCredentials()
            .skipUnreadable();

    /** By {@code token/ID} or {@code user/ACCOUNT}. Only the presence of a key counts. */
    private static final Table<Instant> REVOCATIONS =
            times(Users.REVOCATIONS_TABLE).withPolicy(new TablePolicy(TablePolicy.Restore.WITHDRAWAL, true));

    /** By the token's ID. */
    private static final Table<Instant> LAST_USES =
            times("token-uses").withPolicy(new TablePolicy(TablePolicy.Restore.ADD_MISSING, false));

    private final TableRows<Instant> users;
    final TableRows<Token> tokens;
    final TableRows<Instant> revocations;
    final TableRows<Instant> lastUses;

    UserStore(Parts parts) {
        users = USERS.open(parts);
        tokens = TOKENS.open(parts);
        revocations = REVOCATIONS.open(parts);
        lastUses = LAST_USES.open(parts);
    }

    private static Table<Instant> times(String name) {
        RowCodec<Instant> codec = RowCodec.of(
                time -> RecordFields.encode(
                        Map.of(TIME, time.truncatedTo(ChronoUnit.SECONDS).toString())),
                (key, value) -> Instant.parse(RecordFields.decode(value).getOrDefault(TIME, "")));
        return Table.of(name, codec).skipUnreadable();
    }

    static String revocationKey(Token token) {
        return TOKEN_PREFIX + token.id();
    }

    /** The keys of the revocations that end a token: its own, its user's and its parent's. */
    static Stream<String> endingKeys(Token token) {
        return Stream.concat(
                Stream.of(revocationKey(token), revocationKey(token.account())),
                Stream.ofNullable(token.parent()).map(TOKEN_PREFIX::concat));
    }

    static String revocationKey(Account account) {
        return "user/" + account.key();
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
        return revocations.contains(revocationKey(account));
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

    /** One write also revokes all tokens of the account, including those that this peer has not received yet. */
    void remove(Account account, Instant now) {
        revocations.put(revocationKey(account), now);
    }

    Optional<Token> token(String id) {
        return TokenText.isId(id) ? tokens.get(id) : Optional.empty();
    }

    /** All tokens of an account, in the order of their names. */
    List<Token> tokens(Account account) {
        List<Token> owned = new ArrayList<>();
        tokens.scan(TokenText.idPrefix(account.user()))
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

    boolean isRevoked(Token token) {
        return endingKeys(token).anyMatch(revocations::contains);
    }

    boolean isActive(Token token, Instant now) {
        return !token.isExpired(now) && !isRevoked(token);
    }

    void add(Token token) {
        tokens.put(token.id(), token);
    }

    void revoke(Token token, Instant now) {
        revocations.put(revocationKey(token), now);
    }
}
