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

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.spi.access.ApiAuthentication;
import org.pinion.spi.access.Authenticator;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Users;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.QueryHandler;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordListener;
import org.pinion.spi.start.PendingStart;

/** Authenticates the cluster's own tokens, and serves the endpoints for users and tokens. It has no settings. */
@Component(
        name = UsersComponent.NAME,
        service = {Authenticator.class, Users.class, EndpointProvider.class, RecordListener.class},
        immediate = true)
public final class UsersComponent implements Authenticator, Users, EndpointProvider, RecordListener {
    static final String NAME = "org.pinion.access.users";
    private static final int MAX_TASKS = 64;

    private final Parts parts;
    private final InstantSource clock;
    private final Lane lane;
    private final UserStore store;
    private final LastUses lastUses;
    private final RevocationNotices notices;
    private final ServiceRegistration<QueryHandler> noticeHandler;
    private final TokenVerifier verifier;
    private final FirstToken firstToken;
    private final CompletableFuture<Void> searched = new CompletableFuture<>();

    /** Starts without waiting for the records. */
    @Activate
    public UsersComponent(BundleContext context, @Reference Executors executors) {
        parts = new Parts(context);
        Part<ClusterRecords> records = parts.of(ClusterRecords.class);
        clock = executors.clock();
        lane = executors.lane("access.users", MAX_TASKS);
        store = new UserStore(records);
        lastUses = new LastUses(store, lane);
        notices = new RevocationNotices(parts, this::invalidateTokens);
        verifier = new TokenVerifier(store, notices, lastUses, clock);
        firstToken = new FirstToken(parts.of(ApiAuthentication.class), store, lane);
        Runnable reread = () -> {
            verifier.invalidate();
            lane.executeAlways(() -> firstToken.search(records));
        };
        records.listen(reread);
        reread.run();
        noticeHandler = context.registerService(QueryHandler.class, notices, null);
        awaitDatastore(context, records);
    }

    /**
     * While the datastore opens, it is unknown whether it holds tokens, which a restore may have added. The APIs refuse requests as
     * long as the start of an authenticator is pending.
     */
    private void awaitDatastore(BundleContext context, Part<ClusterRecords> records) {
        Part<PendingStart> opening = parts.of(PendingStart.class, PendingStart.filter("org.pinion.datastore.*"));
        if (opening.now() == null) {
            return;
        }
        ServiceRegistration<?> pending = new PendingStart(NAME).register(context);
        searched.thenRun(pending::unregister);
        Runnable search = () -> {
            if (opening.now() == null) {
                firstToken.search(records);
                searched.complete(null);
            }
        };
        opening.listen(() -> lane.executeAlways(search));
        lane.executeAlways(search);
    }

    private void invalidateTokens() {
        verifier.invalidate();
    }

    @Override
    public String name() {
        return "tokens";
    }

    @Override
    public boolean isInUse() {
        return firstToken.wasCreated();
    }

    @Override
    public Optional<Caller> authenticate(String bearerToken, Exchange.Request request) {
        return bearerToken.startsWith(TokenText.PREFIX) ? Optional.of(verifier.verify(bearerToken)) : Optional.empty();
    }

    @Override
    public boolean mayBlock(String bearerToken) {
        return bearerToken.startsWith(TokenText.PREFIX) && !verifier.isCached(bearerToken);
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
    public void changed(String table, String key) {
        if (table.equals(UserStore.TOKENS)) {
            firstToken.created();
            verifier.invalidate();
        } else if (table.equals(UserStore.REVOCATIONS)) {
            verifier.invalidate();
        }
    }

    @Override
    public List<Endpoint> endpoints() {
        List<Endpoint> all = new ArrayList<>(new UserEndpoints(store, notices, clock).endpoints());
        all.addAll(new TokenEndpoints(store, notices, lastUses, this::isInUse, clock).endpoints());
        return all;
    }

    /** Last uses that are still unwritten are dropped. */
    @Deactivate
    public void close() {
        noticeHandler.unregister();
        parts.close();
        lane.close();
        searched.complete(null);
    }
}
