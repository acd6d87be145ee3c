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
import java.util.function.Predicate;
import org.pinion.common.Confirmation;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.toolkit.internal.SelfService;

/** Keeps administrators from losing their access to the APIs without knowing it. Any thread; blocks on the disk. */
final class Lockout {
    /** The way back in, which needs no credentials. */
    private static final String RECOVERY =
            "To create an administrator's token afterwards, run this on the machine of a peer:\n"
                    + "  ipfs-cluster-service shell -c 'cluster:users-add admin'\n"
                    + "  ipfs-cluster-service shell -c 'cluster:tokens-create --user admin --role admin --name admin'";

    /** A token that the one in use creates would end with it. */
    static final String CREATE_ANOTHER = "create another one first, as the operator on the machine of a peer";

    /** The parameter that overrides {@link #check}. */
    static final Parameter FORCE =
            Parameter.query("force", ApiSchema.BOOLEAN, "Proceeds even if no token with the role admin remains");

    private final UserStore store;
    private final InstantSource clock;

    Lockout(UserStore store, InstantSource clock) {
        this.store = store;
        this.clock = clock;
    }

    /** Returns a warning for the hint, or nothing. A caller with a name has a password or an issuer, and keeps that access. */
    static String confirmFirstToken(EndpointCall call, Role role) {
        if (role == Role.ADMIN || !call.exchange().caller().user().isEmpty()) {
            return "";
        }
        String warning = "Warning: the first token switches authentication on, and one with the role " + role.text()
                + " cannot administer the cluster or create other tokens. ";
        Confirmation.require(
                call,
                warning + "It is easier to cancel, and to begin with \"users add admin\","
                        + " \"tokens create --user admin --role admin --name admin\" and \"login\". " + RECOVERY);
        return "\n" + warning + RECOVERY;
    }

    /** Refuses with 409 if an administrator is about to end the token in use by a revocation, and no other administrator's token remains. */
    void check(EndpointCall call, String revocation, String advice) {
        Predicate<Token> revoked = token -> store.endsWith(token, revocation);
        Caller caller = call.exchange().caller();
        boolean revokesItself = caller.role() == Role.ADMIN
                && store.token(caller.attributes().getOrDefault(SelfService.TOKEN_ID, ""))
                        .filter(revoked)
                        .isPresent();
        if (revokesItself && !call.flag(FORCE.name()) && !hasAdministratorBesides(revoked)) {
            throw new HttpStatusException(
                    409,
                    "this would revoke the last token with the role admin; " + advice + "; --force revokes it"
                            + " anyway, and the local shell of a peer can then create a new one");
        }
    }

    private boolean hasAdministratorBesides(Predicate<Token> revoked) {
        Instant now = clock.instant();
        return store.accounts("").stream()
                .flatMap(account -> store.tokens(account).stream())
                .anyMatch(token ->
                        token.grant().role() == Role.ADMIN && !revoked.test(token) && store.tokens.isValid(token, now));
    }
}
