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
import java.net.URI;
import java.security.cert.CertificateException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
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
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.part.Parts;
import org.pinion.spi.tls.AuthorityCertificate;
import org.pinion.toolkit.credential.Creator;
import org.pinion.toolkit.internal.RemoteAccess;

/** {@code users invite}: a user, a token and a listener with TLS in one command. Any thread. */
final class InviteEndpoint {
    private final UserStore store;
    private final Parts parts;
    private final RemoteListener listener;
    private final BooleanSupplier inUse;
    private final InstantSource clock;

    InviteEndpoint(UserStore store, Parts parts, BooleanSupplier inUse, InstantSource clock) {
        this.store = store;
        this.parts = parts;
        this.listener = new RemoteListener(parts);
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
                                "HOST or HOST:PORT at which the user reaches this peer; needed only while remote access is closed"),
                        Confirmation.PARAMETER)
                .response(Documents.json(UserInvitation.class))
                .command(EndpointCommand.of("users invite", "name")
                        .describedAs("""
Creates a token, and prints it with the login command for the other machine. After "remote open", that command leads to \
this member's address of remote access. While remote access is closed, --address opens only this peer's REST API instead: by \
default on port 9443 of all interfaces, with a self-signed certificate, saved as api.restapi.remote_listen_multiaddress.
""")
                        .example("{} bob --role own", "lets bob sign in from a laptop, after remote open")
                        .example(
                                "{} ada --role admin --address 192.0.2.7",
                                "lets ada administer the cluster without remote access")
                        .shownAs("{token}"))
                .jsonOf((self, call) ->
                        self.invite(call, call.text("name"), Role.parse(call.text("role")), call.text("address"))));
    }

    /** The account that an invitation would be for. */
    Account check(String user) {
        Account account = store.currentAccount(UserEndpoints.checkName(user));
        if (account.generation() > 0 && !store.wasAdded(account)) {
            throw new HttpStatusException(
                    409,
                    "the name " + account.user()
                            + " belonged to a removed user; choose another name, or see \"users add --help\"");
        }
        return account;
    }

    /** With an empty {@code address}, the invitation needs remote access to be open. */
    UserInvitation invite(EndpointCall call, String user, Role role, String address) throws IOException {
        Account account = check(user);
        Optional<Entrance> remote = remoteEntrance(call, address);
        if (remote.isEmpty() && address.isEmpty()) {
            throw new HttpStatusException(
                    409,
                    "remote access is closed; run \"remote open\" first, or pass --address HOST to open only this peer's REST API");
        }
        Creator creator = store.creators.of(call.exchange().caller());
        String notice = (inUse.getAsBoolean() ? "" : TokenEndpoints.FIRST_TOKEN + Lockout.confirmFirstToken(call, role))
                + (creator.isOperator() ? "" : "\n" + creator.hint("This token"));
        String text = TokenText.generate(account.user());
        String id = TokenText.id(text);
        String name = "invited-" + id.substring(id.length() - 6);
        call.exchange().auditTarget(account.user() + "/" + name + " (" + role.text() + ")");
        Runnable issue = () -> {
            Instant now = clock.instant();
            if (!store.wasAdded(account)) {
                store.add(account, now);
            }
            store.tokens.issue(Token.of(text, account, name, new Token.Grant(role, false, ""), now)
                    .limitedBy(null, null, creator));
        };
        if (remote.isPresent()) {
            issue.run();
            return remote.get().invitation(text, notice);
        }
        // The listener comes first, because a token that is never shown could lock everybody out.
        RemoteListener.Opened opened = listener.open(address, issue);
        return new Entrance(opened.url(), opened.fingerprint().hex())
                .invitation(
                        text,
                        notice
                                + "\nThis port serves only this peer's REST API. \"remote open\" serves the console, the gateway"
                                + " and S3 too, on all members.");
    }

    /** Empty while remote access is closed. */
    private Optional<Entrance> remoteEntrance(EndpointCall call, String address) throws IOException {
        RemoteAccess access = parts.of(RemoteAccess.class).now();
        if (access == null) {
            return Optional.empty();
        }
        URI wanted = address.isEmpty() ? null : RemoteListener.parse(address);
        String host = wanted == null
                ? call.exchange().request().header("host").orElse("").replaceFirst(":[0-9]+$", "")
                : wanted.getHost();
        Optional<String> url = access.url("restapi", host.replaceAll("[\\[\\]]", ""));
        if (url.isEmpty()) {
            return Optional.empty();
        }
        URI served = URI.create(url.get());
        // The other listener is no fallback: a mistyped address would open a port that "remote close" does not close.
        if (wanted != null
                && (!host.equalsIgnoreCase(served.getHost())
                        || (wanted.getPort() >= 0 && wanted.getPort() != served.getPort()))) {
            throw new HttpStatusException(
                    409,
                    "remote access serves this peer at " + served + ", not at " + address
                            + "; omit --address, or set the hosts of this peer with \"remote address\"");
        }
        try {
            Optional<String> pem = access.authority();
            return Optional.of(new Entrance(
                    url.get(),
                    pem.isEmpty()
                            ? ""
                            : AuthorityCertificate.parse(pem.get())
                                    .fingerprint()
                                    .hex()));
        } catch (CertificateException e) {
            throw new IOException("cannot read the certificate of the cluster's authority: " + e.getMessage(), e);
        }
    }

    /** Where a user signs in. The fingerprint is empty for a certificate that the user's system has to trust. */
    private record Entrance(String url, String fingerprint) {
        UserInvitation invitation(String token, String notice) {
            return new UserInvitation(
                    url,
                    fingerprint,
                    token,
                    "Run this on the other machine, and enter the token, which is not shown again:\n  ipfs-cluster-ctl login "
                            + (fingerprint.isEmpty() ? "" : "--fingerprint " + fingerprint + " ") + "'" + url + "'"
                            + notice);
        }
    }
}
