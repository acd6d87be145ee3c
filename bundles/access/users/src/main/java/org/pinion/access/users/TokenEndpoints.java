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

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Confirmation;
import org.pinion.json.document.Documents;
import org.pinion.json.model.CommandResult;
import org.pinion.json.model.users.NewUserToken;
import org.pinion.json.model.users.UserToken;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.config.GoDuration;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.credential.Creator;
import org.pinion.toolkit.internal.SelfService;
import org.pinion.toolkit.internal.SiteNames;

/**
 * The endpoints and commands for tokens. Administrators create any token, and other callers within a {@link TokenParent}.
 * They see those of their own tokens that permit no more than the one in use. From the role {@code own} on they can
 * revoke these; below it a token revokes only itself.
 */
final class TokenEndpoints {
    private static final String EXPIRE_IN = "expire-in";
    private static final String KEEP_CREATED = "keep-created";
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

    private static final int MAX_NAMED_MATCHES = 5;
    static final String FIRST_TOKEN =
            "\nThis is the cluster's first token, so authentication is now on: the APIs of all peers refuse requests"
                    + " without credentials, except for the gateway and the metrics.";
    static final ApiSchema ROLE =
            ApiSchema.choice(Arrays.stream(Role.values()).map(Role::text).toArray(String[]::new));

    private final UserStore store;
    private final LastUsesJob lastUses;
    private final BooleanSupplier inUse;
    private final Parts parts;
    private final Lockout lockout;
    private final Creations creations;
    private final InstantSource clock;

    TokenEndpoints(
            UserStore store,
            Creations creations,
            LastUsesJob lastUses,
            BooleanSupplier inUse,
            Parts parts,
            InstantSource clock) {
        this.store = store;
        this.lastUses = lastUses;
        this.creations = creations;
        this.inUse = inUse;
        this.parts = parts;
        this.lockout = new Lockout(store, clock);
        this.clock = clock;
    }

    List<Endpoint> endpoints() {
        return Declaration.bind(declarations(), this);
    }

    static List<Declaration<TokenEndpoints>> declarations() {
        return List.of(
                Endpoint.post(
                                "TokenCreate",
                                "/tokens",
                                "Creates a token and shows it once; the first one switches authentication on")
                        .tag(UserEndpoints.TAG)
                        .permission(Permission.WRITE)
                        .callerScoped()
                        .sensitive()
                        .parameters(
                                Parameter.query(
                                        "user", ApiSchema.USER, "The user who owns the token; by default yourself"),
                                Parameter.query(
                                                "role",
                                                ROLE,
                                                "read and add cannot unpin; own also removes the user's own pins; manage covers all pins")
                                        .asRequired(),
                                Parameter.query("name", ApiSchema.STRING, "The token's name, such as ci")
                                        .asRequired(),
                                Parameter.query(
                                        EXPIRE_IN,
                                        ApiSchema.STRING.with("format", "duration"),
                                        "How long the token is valid, such as 720h; without it, until it is revoked"),
                                Parameter.query(
                                        "all-pins", ApiSchema.BOOLEAN, "Lets the token read the pins of all users"),
                                Parameter.query(
                                        "publish",
                                        ApiSchema.SITE,
                                        "Lets the token publish this one name of the cluster"),
                                Confirmation.PARAMETER)
                        .response(Documents.json(NewUserToken.class))
                        .command(EndpointCommand.of("tokens create")
                                .describedAs("""
Administrators create any token, for a user from "users add". After "config set access.selfservice.tokens true", \
users with the role own create tokens too, which permit no more than the one in use.
                                        A token ends with the token that has created it. One that the operator creates ends only by itself or with its user.
""")
                                .example(
                                        "{} --user admin --role admin --name admin",
                                        "creates an administrator's token, which should be the first")
                                .example(
                                        "{} --user alice --role own --name laptop",
                                        "lets alice pin and unpin her own content")
                                .example(
                                        "{} --role add --name ci --publish blog",
                                        "creates a token of your own that can publish one name")
                                .shownAs("{token}"))
                        .jsonOf(TokenEndpoints::create),
                Endpoint.get("TokenList", "/tokens", "Lists your tokens; administrators see everybody's")
                        .tag(UserEndpoints.TAG)
                        .permission(Permission.READ)
                        .callerScoped()
                        .parameters(
                                Parameter.query("user", ApiSchema.USER, "Only the tokens of this user"),
                                Parameter.query("all", ApiSchema.BOOLEAN, "Includes revoked tokens"))
                        .response(Documents.lines(UserToken.class))
                        .command(EndpointCommand.of("tokens ls")
                                .describedAs("""
                                        The last use is that on any peer, and is updated at most once an hour. Users other than \
                                        administrators see those of their tokens that permit no more than the one in use.
                                        """)
                                .example("{} --user alice", "lists the tokens of alice")
                                .column("USER", "user")
                                .column("NAME", "name")
                                .column("ROLE", "role")
                                .column("STATE", "state")
                                .column("EXPIRES", "expires")
                                .column("LAST USED", "last_used")
                                .column("ID", "id"))
                        .jsonOf(TokenEndpoints::list),
                Endpoint.delete("TokenRevoke", "/tokens/{name}", "Revokes a token on all peers, for good")
                        .tag(UserEndpoints.TAG)
                        .permission(Permission.READ)
                        .sensitive()
                        .callerScoped()
                        .parameters(
                                Parameter.path(
                                        "name",
                                        ApiSchema.STRING.with("format", "token"),
                                        "The token's name, or its ID from the list of tokens"),
                                Parameter.query(
                                        "user",
                                        ApiSchema.USER,
                                        "The token's owner, if several users have a token of that name"),
                                Parameter.query(
                                        KEEP_CREATED,
                                        ApiSchema.BOOLEAN,
                                        "Leaves valid what the token has created; not for a token that may have leaked"),
                                Lockout.FORCE,
                                Confirmation.PARAMETER)
                        .response(Documents.json(CommandResult.class))
                        .command(EndpointCommand.of("tokens rm", "name")
                                .describedAs("""
                                        Also ends the running requests of the token, and the tokens, access keys, links, invitations and webhooks that \
                                        were created with it or with those tokens. The command names them. A derived token, or one with the role read or add, can revoke only itself.
                                        """)
                                .example("{} laptop", "revokes that token, and all that was created with it")
                                .example(
                                        "{} --keep-created initial",
                                        "revokes the initial token, but not the tokens that it has created")
                                .shownAs("{message}"))
                        .jsonOf(TokenEndpoints::revoke));
    }

    private NewUserToken create(EndpointCall call) {
        Caller caller = call.exchange().caller();
        String user = owner(call);
        TokenParent parent =
                caller.role() == Role.ADMIN ? null : TokenParent.of(caller, user, SelfService.of(parts), store);
        Account account = parent == null
                ? UserEndpoints.require(store, user)
                : parent.token().account();
        String name = newName(call, account);
        Token.Grant grant = grant(call);
        Instant now = clock.instant();
        Instant expires = expiry(call.text(EXPIRE_IN), now);
        if (parent != null) {
            grant = parent.limit(grant);
            expires = parent.limit(expires);
        }
        Creator creator = store.creators.of(caller);
        String text = TokenText.generate(account.user());
        Token token = Token.of(text, account, name, grant, now)
                .limitedBy(expires, parent == null ? null : parent.token().id(), creator);
        boolean isFirst = !inUse.getAsBoolean();
        String hint = hint(isFirst)
                + (isFirst ? Lockout.confirmFirstToken(call, grant.role()) : "")
                + (creator.isOperator() ? "" : "\n" + creator.hint("This token"));
        UserToken shown = describe(token);
        store.tokens.issue(token);
        return new NewUserToken(
                shown.id(),
                name,
                shown.user(),
                shown.role(),
                shown.allPins(),
                shown.publish(),
                shown.state(),
                shown.created(),
                token.expires(),
                null,
                text,
                hint);
    }

    private static String owner(EndpointCall call) {
        Caller caller = call.exchange().caller();
        String user = call.text("user");
        if (user.isEmpty() && caller.kind() != Caller.Kind.USER) {
            throw new IllegalArgumentException("name the token's owner with --user; \"users add\" adds a user");
        }
        return user.isEmpty() ? caller.user() : user;
    }

    private String newName(EndpointCall call, Account account) {
        String name = call.text("name");
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "a token's name must have 1 to 64 letters, digits and the characters . _ -,"
                            + " and begin with a letter or digit");
        }
        call.exchange().auditTarget(account.user() + "/" + name + " (" + call.text("role") + ")");
        if (TokenText.isId(name)) {
            throw new IllegalArgumentException(
                    "the name " + name + " looks like the ID of a token; choose another one");
        }
        Instant now = clock.instant();
        if (store.tokens(account).stream()
                .anyMatch(other -> other.name().equals(name) && store.tokens.isValid(other, now))) {
            throw new HttpStatusException(
                    409,
                    account.user() + " already has a token named " + name
                            + "; choose another name, or revoke that token");
        }
        return name;
    }

    private static Token.Grant grant(EndpointCall call) {
        Role role = Role.parse(call.text("role"));
        String publish = call.text("publish");
        if (!publish.isEmpty() && !SiteNames.isValid(publish)) {
            throw new IllegalArgumentException(
                    "publish must be a name of 1 to 63 lower-case letters, digits and dashes, such as blog");
        }
        if (!publish.isEmpty() && !role.includes(Role.ADD)) {
            throw new IllegalArgumentException("a token with the role read cannot publish; give it the role add");
        }
        return new Token.Grant(role, call.flag("all-pins"), publish);
    }

    private static @Nullable Instant expiry(String expireIn, Instant now) {
        if (expireIn.isEmpty()) {
            return null;
        }
        Duration lifetime = GoDuration.parse(expireIn);
        if (lifetime.compareTo(Duration.ofSeconds(1)) < 0) {
            throw new IllegalArgumentException(EXPIRE_IN + " is " + expireIn
                    + "; it must be at least 1s, or be omitted for a token that does not expire");
        }
        return now.plus(lifetime).plusMillis(999).truncatedTo(ChronoUnit.SECONDS);
    }

    private static String hint(boolean first) {
        String hint =
                "Store this token now; it is not shown again. Sign in with \"ipfs-cluster-ctl login URL\", or set CLUSTER_TOKEN.";
        return first ? hint + FIRST_TOKEN : hint;
    }

    /** Reads one user's tokens at a time. */
    private Cursor<UserToken> list(EndpointCall call) {
        Caller caller = call.exchange().caller();
        boolean all = call.flag("all");
        Iterator<Token> tokens = visibleTokens(caller, call.text("user")).iterator();
        return Cursor.of(() -> tokens)
                .filter(token -> all || !store.tokens.isRevoked(token))
                .map(this::describe);
    }

    private Stream<Token> visibleTokens(Caller caller, String user) {
        boolean administrator = caller.role() == Role.ADMIN;
        if (!administrator && (caller.user().isEmpty() || !(user.isEmpty() || user.equals(caller.user())))) {
            throw new ClusterException(
                    ErrorCode.FORBIDDEN, "only administrators have access to the tokens of other users");
        }
        List<Account> accounts = administrator
                ? store.accounts(user.isEmpty() ? "" : UserEndpoints.checkName(user))
                : store.find(caller.user()).stream().toList();
        return accounts.stream()
                .flatMap(account -> store.tokens(account).stream())
                .filter(token -> token.isVisibleTo(caller));
    }

    private CommandResult revoke(EndpointCall call) {
        Caller caller = call.exchange().caller();
        Token token = select(caller, call);
        call.exchange().auditTarget(token.account().user() + "/" + token.name());
        if (!caller.role().includes(Role.OWN) && !token.isUsedBy(caller)) {
            throw new ClusterException(
                    ErrorCode.FORBIDDEN,
                    "a token with the role " + caller.role().text() + " can revoke only itself");
        }
        return new CommandResult(call.flag(KEEP_CREATED) ? revokeOnly(call, token) : revokeWithCreations(call, token));
    }

    private String revokeOnly(EndpointCall call, Token token) {
        String revoked = revoked(token);
        lockout.check(call, Creator.ONLY_ITSELF + token.id(), "create another one first");
        String created = creations.endingWith(UserStore.revocationOf(token), token::equals);
        return store.revokeOnly(token, clock.instant()).message(revoked)
                + (created.isEmpty() ? "" : "\nWhat it has created stays valid:" + created);
    }

    private String revokeWithCreations(EndpointCall call, Token token) {
        String revoked = revoked(token);
        String revocation = UserStore.revocationOf(token);
        String created = creations.endingWith(revocation, token::equals);
        String keeping =
                "--" + KEEP_CREATED + " revokes only the " + token.title() + ", which is safe unless it has leaked";
        lockout.check(
                call,
                revocation,
                created.isEmpty()
                        ? Lockout.CREATE_ANOTHER
                        : "what a token has created ends with it, so " + Lockout.CREATE_ANOTHER + "; " + keeping);
        if (!created.isEmpty()) {
            Confirmation.require(
                    call, "What the " + token.title() + " has created ends with it:" + created + "\n" + keeping + ".");
        }
        return store.tokens.revoke(token.id()).orElseThrow().message(revoked)
                + (created.isEmpty() ? "" : "\nWhat it had created has ended with it:" + created);
    }

    private String revoked(Token token) {
        return token.title() + (store.tokens.isRevoked(token) ? " was already revoked" : " was revoked");
    }

    /** Of several tokens with one name, an active one comes before an expired one, and that before a revoked one. */
    private Token select(Caller caller, EndpointCall call) {
        String name = call.text("name");
        if (!NAME.matcher(name).matches()) {
            call.exchange().auditTarget("");
            throw new IllegalArgumentException(
                    "give the token's name or ID from \"tokens ls\"; the ID is also the part of a token between its underscores");
        }
        Instant now = clock.instant();
        List<Token> named = visibleTokens(caller, call.text("user"))
                .filter(token -> token.name().equals(name) || token.id().equals(name))
                .toList();
        List<Token> unrevoked =
                named.stream().filter(token -> !store.tokens.isRevoked(token)).toList();
        List<Token> active =
                unrevoked.stream().filter(token -> !token.isExpired(now)).toList();
        if (active.size() > 1) {
            throw ambiguous(name, active);
        }
        return Stream.of(active, unrevoked, named)
                .flatMap(List::stream)
                .findFirst()
                .orElseThrow(() -> new ClusterException(
                        ErrorCode.NOT_FOUND,
                        "there is no token " + name + " among those that \"tokens ls\" shows you"));
    }

    private static HttpStatusException ambiguous(String name, List<Token> tokens) {
        String some = tokens.stream()
                .limit(MAX_NAMED_MATCHES)
                .map(token -> token.id() + " of " + token.account().user())
                .collect(Collectors.joining(", "));
        return new HttpStatusException(
                409,
                tokens.size() + " tokens are named " + name + " (" + some
                        + (tokens.size() > MAX_NAMED_MATCHES ? ", ..." : "")
                        + "), so none was revoked; add --user, or give the ID instead of the name");
    }

    private UserToken describe(Token token) {
        Token.Grant grant = token.grant();
        return new UserToken(
                token.id(),
                token.name(),
                token.account().user(),
                grant.role().text(),
                grant.allPins(),
                grant.publish().isEmpty() ? null : grant.publish(),
                store.tokens.isRevoked(token) ? "revoked" : token.isExpired(clock.instant()) ? "expired" : "active",
                token.created(),
                token.expires(),
                lastUses.of(token.id())
                        .map(time -> time.truncatedTo(ChronoUnit.SECONDS))
                        .orElse(null),
                token.parent());
    }
}
