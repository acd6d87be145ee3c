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

import java.time.DateTimeException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.pinion.spi.access.Users;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.ClusterRecords;

/**
 * Users, tokens and revocations in the cluster records. Records are only ever added, except for the time of a token's last use,
 * and a revocation is a record of its own. No order of concurrent writes, and no import of older records, can therefore undo
 * one. Any thread; reads block on the disk.
 */
final class UserStore {
    /** By {@link Account#key}. */
    static final String USERS = "users";

    /** By the token's ID. */
    static final String TOKENS = "tokens";

    /** By {@code token/ID} or {@code user/ACCOUNT}. Only the presence of a key counts. */
    static final String REVOCATIONS = Users.REVOCATIONS_TABLE;

    /** By the token's ID. */
    static final String LAST_USES = "token-uses";

    private static final String TIME = "time";

    private final Part<ClusterRecords> records;

    UserStore(Part<ClusterRecords> records) {
        this.records = records;
    }

    static String revocationKey(Token token) {
        return "token/" + token.id();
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
        return records.get().get(USERS, account.key()).isPresent();
    }

    Optional<Instant> addedAt(Account account) {
        return time(USERS, account.key());
    }

    boolean isRemoved(Account account) {
        return records.get().get(REVOCATIONS, revocationKey(account)).isPresent();
    }

    /** The accounts of one user, or of all if the name is empty, in the order of the names. Removed ones are included. */
    List<Account> accounts(String user) {
        List<Account> accounts = new ArrayList<>();
        scan(
                USERS,
                user.isEmpty() ? "" : user + "/",
                record -> Account.ofKey(record.key()).ifPresent(accounts::add));
        accounts.sort(Comparator.comparing(Account::user).thenComparing(Account::generation));
        return accounts;
    }

    CompletionStage<Void> add(Account account, Instant now) {
        return putTime(USERS, account.key(), now);
    }

    /** One write also revokes all tokens of the account, including those that this peer has not received yet. */
    CompletionStage<Void> remove(Account account, Instant now) {
        return putTime(REVOCATIONS, revocationKey(account), now);
    }

    boolean hasTokens() {
        try (Cursor<ClusterRecord> all = records.get().scan(TOKENS, "")) {
            return all.next() != null;
        }
    }

    Optional<Token> token(String id) {
        return TokenText.isId(id)
                ? records.get().get(TOKENS, id).flatMap(value -> Token.decode(id, value))
                : Optional.empty();
    }

    /** All tokens of an account, in the order of their names. */
    List<Token> tokens(Account account) {
        List<Token> tokens = new ArrayList<>();
        scan(
                TOKENS,
                TokenText.idPrefix(account.user()),
                record -> Token.decode(record.key(), record.value())
                        .filter(token -> token.account().equals(account))
                        .ifPresent(tokens::add));
        tokens.sort(Comparator.comparing(Token::name).thenComparing(Token::created));
        return tokens;
    }

    boolean isRevoked(Token token) {
        return records.get().get(REVOCATIONS, revocationKey(token)).isPresent() || isRemoved(token.account());
    }

    boolean isActive(Token token, Instant now) {
        return !token.isExpired(now) && !isRevoked(token);
    }

    CompletionStage<Void> add(Token token) {
        return records.get().put(TOKENS, token.id(), token.encode());
    }

    CompletionStage<Void> revoke(Token token, Instant now) {
        return putTime(REVOCATIONS, revocationKey(token), now);
    }

    Optional<Instant> lastUse(String tokenId) {
        return time(LAST_USES, tokenId);
    }

    /** Never blocks. */
    CompletionStage<Void> setLastUse(String tokenId, Instant time) {
        return putTime(LAST_USES, tokenId, time);
    }

    private CompletionStage<Void> putTime(String table, String key, Instant time) {
        byte[] value = RecordFields.encode(
                Map.of(TIME, time.truncatedTo(ChronoUnit.SECONDS).toString()));
        return records.call(store -> store.put(table, key, value));
    }

    private Optional<Instant> time(String table, String key) {
        try {
            return records.get()
                    .get(table, key)
                    .map(value -> RecordFields.decode(value).get(TIME))
                    .map(Instant::parse);
        } catch (DateTimeException damaged) {
            return Optional.empty();
        }
    }

    private void scan(String table, String prefix, Consumer<ClusterRecord> each) {
        try (Cursor<ClusterRecord> cursor = records.get().scan(table, prefix)) {
            for (ClusterRecord record = cursor.next(); record != null; record = cursor.next()) {
                each.accept(record);
            }
        }
    }
}
