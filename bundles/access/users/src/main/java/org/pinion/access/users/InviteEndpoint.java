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
import org.pinion.spi.http.Exchange;
import org.pinion.spi.part.Parts;
import org.pinion.spi.tls.AuthorityCertificate;
import org.pinion.toolkit.credential.Creator;
import org.pinion.toolkit.internal.ApiUrls;
import org.pinion.toolkit.internal.RemoteAccess;

/** {@code users invite}: a user, a token and the command that signs in with it. Any thread. */
final class InviteEndpoint {
    private static final int HTTPS_PORT = 443;

    private final UserStore store;
    private final Parts parts;
    private final BooleanSupplier inUse;
    private final InstantSource clock;

    InviteEndpoint(UserStore store, Parts parts, BooleanSupplier inUse, InstantSource clock) {
        this.store = store;
        this.parts = parts;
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
                                "HOST or HOST:PORT at which the user reaches this peer, if remote access serves it under several hosts"),
                        Confirmation.PARAMETER)
                .response(Documents.json(UserInvitation.class))
                .command(EndpointCommand.of("users invite", "name")
                        .describedAs("""
Creates a token, and prints it with the login command for the other machine. After "remote open", that command leads to \
this member's address of remote access. While remote access is closed, it leads to a listener of the REST API \
that serves other machines over TLS. Without one, the command fails and changes nothing.
""")
                        .example("{} bob --role own", "lets bob sign in from a laptop, after remote open")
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

    /** An empty {@code address} leaves the choice of the host to the peer. */
    UserInvitation invite(EndpointCall call, String user, Role role, String address) throws IOException {
        Account account = check(user);
        Entrance entrance = entrance(call, address);
        Creator creator = store.creators.of(call.exchange().caller());
        String notice = (inUse.getAsBoolean() ? "" : TokenEndpoints.FIRST_TOKEN + Lockout.confirmFirstToken(call, role))
                + (creator.isOperator() ? "" : "\n" + creator.hint("This token"));
        String text = TokenText.generate(account.user());
        String id = TokenText.id(text);
        String name = "invited-" + id.substring(id.length() - 6);
        call.exchange().auditTarget(account.user() + "/" + name + " (" + role.text() + ")");
        Instant now = clock.instant();
        if (!store.wasAdded(account)) {
            store.add(account, now);
        }
        store.tokens.issue(Token.of(text, account, name, new Token.Grant(role, false, ""), now)
                .limitedBy(null, null, creator));
        return entrance.invitation(text, notice);
    }

    private Entrance entrance(EndpointCall call, String address) throws IOException {
        Exchange.Request request = call.exchange().request();
        String host = (address.isEmpty() ? request.header("host").orElse("") : address).replaceFirst(":[0-9]+$", "");
        RemoteAccess access = parts.of(RemoteAccess.class).now();
        Optional<String> remote =
                access == null ? Optional.empty() : access.url("restapi", host.replaceAll("[\\[\\]]", ""));
        URI url = URI.create(remote.orElseGet(() -> listenerUrl(request)));
        if (!address.isEmpty()
                && !address.equalsIgnoreCase(url.getHost())
                && !address.equalsIgnoreCase(url.getHost() + ":" + (url.getPort() < 0 ? HTTPS_PORT : url.getPort()))) {
            throw new HttpStatusException(
                    409,
                    "other machines reach this peer at " + url + ", not at " + address
                            + "; omit --address, or set the hosts of this peer with \"remote address\"");
        }
        return new Entrance(url.toString(), access == null || remote.isEmpty() ? "" : fingerprint(access));
    }

    /** The token would cross the network in the clear through a listener without TLS. */
    private String listenerUrl(Exchange.Request request) {
        ApiUrls urls = parts.of(ApiUrls.class).now();
        String url = urls == null ? "" : urls.locate("restapi", request).url();
        if (!url.startsWith("https:") || ApiUrls.isLoopback(url)) {
            throw new HttpStatusException(
                    409,
                    "remote access is closed, and no listener serves other machines over TLS; run \"remote open\" first");
        }
        return url;
    }

    private static String fingerprint(RemoteAccess access) throws IOException {
        Optional<String> pem = access.authority();
        try {
            return pem.isEmpty()
                    ? ""
                    : AuthorityCertificate.parse(pem.get()).fingerprint().hex();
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
