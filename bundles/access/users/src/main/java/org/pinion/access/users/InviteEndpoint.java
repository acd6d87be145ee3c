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

import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.pinion.common.Confirmation;
import org.pinion.json.document.Documents;
import org.pinion.json.model.users.UserInvitation;
import org.pinion.spi.access.Role;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.HttpStatusException;
import org.pinion.spi.endpoint.Parameter;

/** {@code users invite}: a user, a token and a listener with TLS in one command. Any thread. */
final class InviteEndpoint {
    private final UserStore store;
    private final RemoteListener listener;
    private final BooleanSupplier inUse;
    private final InstantSource clock;

    InviteEndpoint(UserStore store, RemoteListener listener, BooleanSupplier inUse, InstantSource clock) {
        this.store = store;
        this.listener = listener;
        this.inUse = inUse;
        this.clock = clock;
    }

    List<Endpoint> endpoints() {
        return Declaration.bind(declarations(), this);
    }

    static List<Declaration<InviteEndpoint>> declarations() {
        return List.of(Endpoint.post(
                        "UserInvite", "/users/{name}/invitation", "Lets a user sign in from another machine, over TLS")
                .tag(UserEndpoints.TAG)
                .sensitive()
                .parameters(
                        Parameter.path("name", ApiSchema.STRING, "The user, who is added if necessary"),
                        Parameter.query("role", TokenEndpoints.ROLE, "The role of the new token")
                                .asRequired(),
                        Parameter.query(
                                        "address",
                                        ApiSchema.STRING,
                                        "HOST or HOST:PORT at which the user reaches this peer; the default port is 9443")
                                .asRequired(),
                        Confirmation.PARAMETER)
                .response(Documents.json(UserInvitation.class))
                .command(EndpointCommand.of("users invite", "name")
                        .describedAs("""
Creates a token, and prints it with the login command for the other machine. The first invitation opens a port on all \
interfaces, with a self-signed certificate, and saves it as api.restapi.remote_listen_multiaddress.
""")
                        .example(
                                "{} ada --role admin --address 192.0.2.7",
                                "lets ada administer the cluster from a laptop")
                        .shownAs("{token}"))
                .jsonOf(InviteEndpoint::invite));
    }

    private UserInvitation invite(EndpointCall call) throws IOException {
        Account account = store.currentAccount(UserEndpoints.checkName(call.text("name")));
        Role role = Role.parse(call.text("role"));
        if (account.generation() > 0 && !store.wasAdded(account)) {
            throw new HttpStatusException(
                    409,
                    "the name " + account.user()
                            + " belonged to a removed user; choose another name, or see \"users add --help\"");
        }
        String notice = inUse.getAsBoolean() ? "" : TokenEndpoints.FIRST_TOKEN + Lockout.confirmFirstToken(call, role);
        String text = TokenText.generate(account.user());
        String id = TokenText.id(text);
        String name = "invited-" + id.substring(id.length() - 6);
        call.exchange().auditTarget(account.user() + "/" + name + " (" + role.text() + ")");
        // The listener comes first, because a token that is never shown could lock everybody out.
        RemoteListener.Opened opened = listener.open(call.text("address"), () -> {
            Instant now = clock.instant();
            if (!store.wasAdded(account)) {
                store.add(account, now);
            }
            store.tokens.issue(Token.of(text, account, name, new Token.Grant(role, false, ""), now));
        });
        String fingerprint = opened.fingerprint().hex();
        return new UserInvitation(
                opened.url(),
                fingerprint,
                text,
                "Run this on the other machine, and enter the token, which is not shown again:\n  ipfs-cluster-ctl login --fingerprint "
                        + fingerprint + " '" + opened.url() + "'" + notice);
    }
}
