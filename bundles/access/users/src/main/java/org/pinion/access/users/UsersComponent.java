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
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.pinion.json.model.users.UserInvitation;
import org.pinion.spi.access.Authenticator;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.access.internal.Users;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.privacy.LocalPrivacy;
import org.pinion.toolkit.internal.RevocationNotices;
import org.pinion.toolkit.internal.UserInviter;

/** Authenticates the cluster's own tokens, serves the endpoints for users and tokens, and receives the notices of all revocations. */
@Component(
        name = UsersComponent.NAME,
        service = {Authenticator.class, Users.class, UserInviter.class, EndpointProvider.class},
        immediate = true)
public final class UsersComponent implements Authenticator, Users, UserInviter, EndpointProvider {
    static final String NAME = "org.pinion.access.users";

    private final Parts parts;
    private final InstantSource clock;
    private final Part<LocalPrivacy> privacy;
    private final UserStore store;
    private final UserContent content;
    private final Creations creations;
    private final InitialToken initial;
    private final LastUsesJob lastUses;
    private final TokenVerifier verifier;
    private final FirstTokenJob firstToken;

    /** Starts without waiting for the records. */
    @Activate
    public UsersComponent(BundleContext context, @Reference Executors executors) {
        parts = new Parts(context);
        clock = executors.clock();
        privacy = parts.of(LocalPrivacy.class);
        store = new UserStore(parts, executors);
        content = new UserContent(parts);
        creations = new Creations(store, parts, clock);
        lastUses = new LastUsesJob(store.lastUses, parts, executors);
        parts.provide(RevocationNotices.class, new RevocationNotices(parts));
        initial = new InitialToken(store, parts, executors);
        verifier = new TokenVerifier(store, initial, lastUses, clock);
        store.tokens.listen(verifier::invalidate);
        firstToken = new FirstTokenJob(store.tokens.rows(), context, parts, executors);
    }

    @Modified
    void modified() {
        initial.read();
        verifier.invalidate();
    }

    @Override
    public String name() {
        return "tokens";
    }

    @Override
    public boolean isInUse() {
        return firstToken.wasCreated() || initial.get().isPresent();
    }

    @Override
    public Optional<Caller> authenticate(String bearerToken, Exchange.Request request) {
        // An initial token has no prefix, so an unknown one may belong to another authenticator.
        boolean own =
                bearerToken.startsWith(TokenText.PREFIX) || (mayBeInitial(bearerToken) && verifier.knows(bearerToken));
        return own ? Optional.of(verifier.verify(bearerToken)) : Optional.empty();
    }

    @Override
    public boolean mayBlock(String bearerToken) {
        return (bearerToken.startsWith(TokenText.PREFIX) || mayBeInitial(bearerToken))
                && !verifier.isCached(bearerToken);
    }

    private boolean mayBeInitial(String bearerToken) {
        return isInUse() && TokenText.isInitial(bearerToken);
    }

    @Override
    public boolean exists(String user) {
        return store.find(user).isPresent();
    }

    @Override
    public boolean wasRemoved(String user) {
        return Account.isName(user) && store.isRemoved(new Account(user, 0)) && !exists(user);
    }

    @Override
    public int generation(String user) {
        return Account.isName(user) ? store.currentAccount(user).generation() : 0;
    }

    @Override
    public List<Endpoint> endpoints() {
        List<Endpoint> all = new ArrayList<>(new UserEndpoints(store, content, creations, clock).endpoints());
        all.addAll(new TokenEndpoints(store, creations, lastUses, this::isClosed, parts, clock).endpoints());
        all.addAll(invitations().endpoints());
        return all;
    }

    @Override
    public void check(String user) {
        invitations().check(user);
    }

    @Override
    public UserInvitation invite(EndpointCall call, String user, Role role) throws IOException {
        return invitations().invite(call, user, role, "");
    }

    private InviteEndpoint invitations() {
        return new InviteEndpoint(store, parts, this::isClosed, clock);
    }

    /** Whether the cluster asks for credentials already, so that a first token changes nothing for other clients. */
    private boolean isClosed() {
        LocalPrivacy local = privacy.now();
        return isInUse() || (local != null && !local.ofContent().isPublic());
    }

    /** Last uses that are still unwritten are dropped. */
    @Deactivate
    public void close() {
        parts.close();
    }
}
