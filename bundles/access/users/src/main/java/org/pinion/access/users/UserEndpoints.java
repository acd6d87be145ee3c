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
import java.time.InstantSource;
import java.util.List;
import org.pinion.common.Confirmation;
import org.pinion.json.document.Documents;
import org.pinion.json.model.CommandResult;
import org.pinion.json.model.users.KeptContent;
import org.pinion.json.model.users.RemovedUser;
import org.pinion.json.model.users.User;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.flow.Cursor;

/** The endpoints and commands for users. All of them are for administrators. */
final class UserEndpoints {
    static final String TAG = "Users";

    private static final String REUSE_NAME = "reuse-name";

    private final UserStore store;
    private final Lockout lockout;
    private final UserContent content;
    private final Creations creations;
    private final InstantSource clock;

    UserEndpoints(UserStore store, UserContent content, Creations creations, InstantSource clock) {
        this.content = content;
        this.creations = creations;
        this.store = store;
        this.lockout = new Lockout(store, clock);
        this.clock = clock;
    }

    List<Endpoint> endpoints() {
        return Declaration.bind(declarations(), this);
    }

    static List<Declaration<UserEndpoints>> declarations() {
        return List.of(
                Endpoint.post("UserAdd", "/users/{name}", "Adds a user, who can then be given tokens")
                        .tag(TAG)
                        .sensitive()
                        .parameters(
                                Parameter.path(
                                        "name", "Up to 64 lower-case letters, digits and . _ - @, such as alice"),
                                Parameter.query(
                                        REUSE_NAME,
                                        ApiSchema.BOOLEAN,
                                        "Takes over the name of a removed user, with their pins and quota but not their tokens"))
                        .response(Documents.json(CommandResult.class))
                        .command(EndpointCommand.of("users add", "name")
                                .describedAs("""
Next, give the user a token with "tokens create". "config get access.selfservice" shows whether users may \
create further tokens, undo their unpins and publish names of their own.
""")
                                .example("{} alice", "adds the user alice")
                                .shownAs("{message}"))
                        .jsonOf(UserEndpoints::add),
                Endpoint.get("UserList", "/users", "Lists the users")
                        .tag(TAG)
                        .response(Documents.lines(User.class))
                        .command(EndpointCommand.of("users ls")
                                .example("{}", "lists the users with the number of their tokens")
                                .column("NAME", "name")
                                .column("TOKENS", "tokens")
                                .column("CREATED", "created"))
                        .jsonOf((users, call) -> users.list()),
                Endpoint.get(
                                "UserContent",
                                "/users/{name}/content",
                                "Sums up all that a user keeps, also a removed one")
                        .tag(TAG)
                        .parameters(Parameter.path("name", ApiSchema.USER, "The user's name"))
                        .response(Documents.lines(KeptContent.class))
                        .command(EndpointCommand.of("users claims", "name")
                                .example("{} alice", "lists the pins, named pins, sites, buckets and links of alice")
                                .shownAs("{message}"))
                        .jsonOf((users, call) -> Cursor.of(users.content.of(call.text("name")))),
                Endpoint.delete(
                                "UserRemove",
                                "/users/{name}",
                                "Lists what a user keeps, removes the user and revokes their tokens; their content stays")
                        .tag(TAG)
                        .sensitive()
                        .parameters(
                                Parameter.path("name", ApiSchema.USER, "The user's name"),
                                Lockout.FORCE,
                                UserRemoval.HAND_OVER,
                                Confirmation.PARAMETER)
                        .response(Documents.json(RemovedUser.class))
                        .command(EndpointCommand.of("users rm", "name")
                                .describedAs("""
                                        All that the user has created ends too: share links, access keys, invitations, webhooks, and the tokens of \
                                        other users. What is handed over counts against the quota of its new user, who may then be \
                                        over it.
                                        """)
                                .example("{} alice", "ends all access of alice")
                                .example("{} --hand-over bob alice", "gives her content to bob first")
                                .shownAs("{message}"))
                        .jsonOf(UserEndpoints::remove));
    }

    /** The account of a user, or 404. */
    static Account require(UserStore store, String user) {
        return store.find(checkName(user))
                .orElseThrow(() -> new ClusterException(
                        ErrorCode.NOT_FOUND,
                        "there is no user " + user + "; \"users ls\" lists the users, and \"users add\" adds one"));
    }

    /** The error does not repeat the text, which may be a token that was pasted into the wrong place. */
    static String checkName(String user) {
        if (!Account.isName(user)) {
            throw new IllegalArgumentException("a user's name must have 1 to 64 lower-case letters, digits and the"
                    + " characters . _ - @, and begin with a letter or digit");
        }
        return user;
    }

    private CommandResult add(EndpointCall call) {
        String user = checkName(call.text("name"));
        Account account = store.currentAccount(user);
        if (store.wasAdded(account)) {
            throw new HttpStatusException(409, "the user " + user + " already exists");
        }
        if (account.generation() > 0 && !call.flag(REUSE_NAME)) {
            throw new HttpStatusException(
                    409,
                    "the name " + user
                            + " belonged to a removed user, whose pins are kept under it; choose another name; --"
                            + REUSE_NAME + " hands those pins to the new user");
        }
        store.add(account, clock.instant());
        return new CommandResult("user " + user + " was added");
    }

    private Cursor<User> list() {
        return Cursor.of(store.accounts(""))
                .filter(account -> !store.isRemoved(account))
                .map(this::describe);
    }

    private RemovedUser remove(EndpointCall call) {
        Account account = require(store, call.text("name"));
        String revocation = account.owner().removal().key();
        lockout.check(call, revocation, Lockout.CREATE_ANOTHER);
        String created =
                creations.endingWith(revocation, token -> token.account().equals(account));
        return new UserRemoval(store, content, created, clock).remove(call, account);
    }

    private User describe(Account account) {
        Instant now = clock.instant();
        return new User(
                account.user(),
                store.addedAt(account).orElse(null),
                store.tokens(account).stream()
                        .filter(token -> store.tokens.isValid(token, now))
                        .count());
    }
}
