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
package org.pinion.api.server.auth;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pinion.api.server.auth.Decision.Source;
import org.pinion.common.OperatorToken;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Authenticator;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Requirement;
import org.pinion.spi.config.internal.JoinSettings;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.http.AccessSettings;
import org.pinion.spi.http.ApiAuthenticator;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.part.Part;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Authenticates and authorizes the requests of one API with one version of its settings. Thread-safe. */
public final class ApiGuard {
    /** While an address is rate-limited, authenticators still get credentials of this length, which cannot be guessed. */
    static final int MIN_TOKEN_CHARS = 32;

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.api.server");
    private static final Decision OPEN = Decision.accepted(Caller.operator("", ""), Source.OPEN_API);
    private static final Decision ANONYMOUS = Decision.accepted(Caller.ANONYMOUS, Source.NOTHING);
    private static final Decision INTERNAL = Decision.accepted(Caller.operator("", "internal"), Source.INTERNAL);

    private static final Decision OPERATOR =
            Decision.accepted(Caller.operator("", OperatorToken.FILE), Source.EXPIRING);
    private static final Decision AWAITS_MEMBER = unavailable(
            "this peer is new, and does not know yet whether its cluster requires authentication; try again when it is ready and has"
                    + " met one of the peers that it was given. ipfs-cluster-ctl works on its machine. If it is the first peer,"
                    + " delete pinion/" + JoinSettings.AWAITS_MEMBER_FILE + " in its folder");

    private final AccessControl access;
    private final AccessSettings settings;
    private final RequestAuthenticator operators;
    private final @Nullable OwnAuthentication own;

    /** Creates the guard of an API whose {@code basic_auth_credentials} are {@code passwords}. */
    public ApiGuard(AccessControl access, AccessSettings settings, Map<String, String> passwords) {
        this.access = access;
        this.settings = settings;
        this.operators = new RequestAuthenticator(passwords, access.clock());
        this.own = null;
    }

    private ApiGuard(ApiGuard base, Part<ApiAuthenticator> authenticator) {
        this.access = base.access;
        this.settings = base.settings;
        this.operators = base.operators;
        this.own = new OwnAuthentication(access, authenticator);
    }

    /** A guard that accepts only the credentials of an API's own authenticator. */
    public ApiGuard with(Part<ApiAuthenticator> authenticator) {
        return new ApiGuard(this, authenticator);
    }

    /** Whether this guard comes from {@link #with}. */
    public boolean hasOwnAuthenticator() {
        return own != null;
    }

    /** Whether the API needs credentials. */
    public boolean isRequired() {
        return own != null
                || operators.isRequired()
                || switch (settings.authentication()) {
                    case AUTO -> access.isRequired();
                    case REQUIRED -> true;
                    case NONE -> false;
                };
    }

    /** Whether {@link #decide} may block for a request with this header {@code Authorization}. */
    public boolean mayBlock(@Nullable String authorization, boolean needsCaller) {
        if (own != null) {
            return true;
        }
        if (!isRequired() || (authorization == null && !needsCaller)) {
            return false;
        }
        String token =
                access.credential(authorization == null ? "" : authorization).token();
        for (Authenticator authenticator : access.authenticators()) {
            if (authenticator.mayBlock(token)) {
                return true;
            }
        }
        return false;
    }

    /** Decides about a new request. A route that requires nothing is served to a caller with wrong credentials, too. */
    public Decision decide(Exchange.Request request, Requirement requirement) {
        if (own != null) {
            return authorize(own.authenticate(request, client(request)), requirement);
        }
        if (settings.authentication() == AccessSettings.Authentication.AUTO && !operators.isRequired()) {
            Optional<String> closed = access.joining();
            if (closed.isPresent() || access.isUndecided()) {
                return requirement.permission() == Permission.NONE
                        ? ANONYMOUS
                        : unavailable(
                                closed.orElse(
                                        "the peer is still opening its datastore or starting an authenticator; try again when it is ready"));
            }
        }
        if (!isRequired()) {
            return awaitsMember(request) ? authorize(AWAITS_MEMBER, requirement) : OPEN;
        }
        Credential credential = credential(request);
        boolean optional = requirement.permission() == Permission.NONE;
        if (optional && credential.header().isEmpty()) {
            return ANONYMOUS;
        }
        return authorize(authenticateWithinLimit(credential, request), requirement);
    }

    private boolean awaitsMember(Exchange.Request request) {
        return access.awaitsMember()
                && settings.authentication() == AccessSettings.Authentication.AUTO
                && !access.isOperatorToken(credential(request).token());
    }

    private static Decision authorize(Decision decision, Requirement requirement) {
        if (decision.refusal() != null) {
            return requirement.permission() == Permission.NONE ? ANONYMOUS : decision;
        }
        return decision.caller().meets(requirement) ? decision : forbidden(decision, requirement);
    }

    /** Identifies the caller of a running request again. This is not a login, so the rate limit does not apply. */
    public Decision recheck(Exchange.Request request, Caller caller) {
        if (own != null) {
            return own.recheck(request, caller);
        }
        return isRequired() ? authenticate(credential(request), request, true) : OPEN;
    }

    private Credential credential(Exchange.Request request) {
        return access.credential(request.header("authorization").orElse(""));
    }

    /** The client's address for the rate limit and the audit log. */
    public String client(Exchange.Request request) {
        return ClientAddresses.of(request, settings.trustedProxies());
    }

    /** Issues a token for a user in {@code basic_auth_credentials}. */
    public String token(String user, @Nullable Duration lifetime) {
        return operators.token(user, lifetime);
    }

    private Decision authenticateWithinLimit(Credential credential, Exchange.Request request) {
        if (credential.token().isEmpty()) {
            return authenticate(credential, request, true);
        }
        String client = client(request);
        long waitSeconds = access.logins().waitSeconds(client);
        if (waitSeconds > 0) {
            // A password is not checked at all, or the response would still tell a right guess from a wrong one.
            Decision token =
                    credential.token().length() < MIN_TOKEN_CHARS ? null : authenticate(credential, request, false);
            return token != null && token.refusal() == null ? token : tooManyFailures(client, waitSeconds);
        }
        Decision decision = authenticate(credential, request, true);
        Decision.Refusal refusal = decision.refusal();
        if (refusal != null && (refusal.status() == 401 || (operators.isRequired() && credential.mayBeOperators()))) {
            access.logins().failed(client, credential.header());
        }
        return decision;
    }

    private Decision authenticate(Credential credential, Exchange.Request request, boolean checkPasswords) {
        String reason = credential.basic()
                ? "wrong user or password"
                : credential.token().isEmpty()
                        ? "access denied"
                        : "token is refused: it is not a token of this cluster";
        if (checkPasswords && operators.isRequired() && credential.mayBeOperators()) {
            RequestAuthenticator.Outcome outcome = operators.check(credential);
            if (outcome.user() != null) {
                return Decision.accepted(Caller.operator(outcome.user(), "basic_auth_credentials"), Source.PASSWORD);
            }
            reason = outcome.reason();
        }
        if (access.isInternalToken(credential.token())) {
            return INTERNAL;
        }
        if (access.isOperatorToken(credential.token())) {
            return OPERATOR;
        }
        // Without the records, a revoked token or a removed user would be accepted.
        Optional<String> joining = access.joining();
        if (joining.isPresent()) {
            return credential.token().isEmpty() || (operators.isRequired() && credential.mayBeOperators())
                    ? unauthorized(reason, credential, request)
                    : unavailable(joining.get());
        }
        for (Authenticator authenticator : access.authenticators()) {
            Decision decision = ask(authenticator, credential, request);
            if (decision != null) {
                return decision;
            }
        }
        List<String> missing = credential.token().isEmpty() ? List.of() : access.missing();
        return missing.isEmpty()
                ? unauthorized(reason, credential, request)
                : unavailable("the credential cannot be checked, because the authenticator "
                        + String.join(" and ", missing) + " is not running; try again");
    }

    /** Returns null if the credential is not of the authenticator's kind. */
    private @Nullable Decision ask(Authenticator authenticator, Credential credential, Exchange.Request request) {
        try {
            return authenticator
                    .authenticate(credential.token(), request)
                    .filter(caller -> caller.kind() != Caller.Kind.ANONYMOUS)
                    .map(caller ->
                            Decision.accepted(caller, authenticator.isRevocable() ? Source.REVOCABLE : Source.EXPIRING))
                    .orElse(null);
        } catch (ClusterException e) {
            String message = String.valueOf(e.getMessage());
            return e.code() == ErrorCode.UNAUTHORIZED || e.code() == ErrorCode.FORBIDDEN
                    ? unauthorized(message, credential, request)
                    : unavailable(message);
        } catch (RuntimeException | LinkageError e) {
            // The message may quote the credential.
            LOG.warn(
                    "authenticator={} failed with {}",
                    authenticator.name(),
                    e.getClass().getName());
            return unavailable("the authenticator " + authenticator.name() + " failed; try again");
        }
    }

    private Decision unauthorized(String reason, Credential credential, Exchange.Request request) {
        String realm = "realm=\"Restricted IPFS Cluster API\"";
        List<String> challenges;
        if (credential.basic()) {
            challenges = List.of("Basic " + realm);
        } else if (!credential.token().isEmpty()) {
            challenges = List.of("Bearer " + realm + ", error=\"invalid_token\"");
        } else if (operators.isRequired() || request.header("accept").orElse("").contains("text/html")) {
            challenges = List.of("Bearer " + realm, "Basic " + realm);
        } else {
            // Basic would make a browser ask for a password in front of the console's sign-in form.
            challenges = List.of("Bearer " + realm);
        }
        String message = reason.startsWith("unauthorized") ? reason : "unauthorized: " + reason;
        return Decision.refused(401, message, Map.of("WWW-Authenticate", challenges));
    }

    static Decision unavailable(String message) {
        return Decision.refused(503, message, Map.of());
    }

    static Decision tooManyFailures(String client, long waitSeconds) {
        return Decision.refused(
                429,
                "too many failed logins from " + (client.isEmpty() ? "this socket" : client) + "; try again in "
                        + waitSeconds + " s",
                Map.of("Retry-After", List.of(Long.toString(waitSeconds))));
    }

    private static Decision forbidden(Decision known, Requirement requirement) {
        Caller caller = known.caller();
        String message = "forbidden: this request needs the role "
                + requirement.leastRole().orElseThrow().text() + ", and "
                + (caller.credential().isEmpty() ? caller.user() : caller.credential()) + " has the role "
                + caller.role().text() + "; ask an administrator for a token with that role";
        return new Decision(caller, known.source(), new Decision.Refusal(403, message, Map.of()));
    }
}
