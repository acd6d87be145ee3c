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
package org.pinion.api.server;

import static org.osgi.service.component.annotations.ReferenceCardinality.MULTIPLE;
import static org.osgi.service.component.annotations.ReferencePolicy.DYNAMIC;

import java.io.IOException;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.api.server.ApiServer.GuestRegistration;
import org.pinion.api.server.dispatch.ApiHandler;
import org.pinion.api.server.dispatch.StoppedApis;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.MemoryBudget;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.observations.OperationListener;

/** Opens socket listeners for every registered {@link HttpApi}, and closes them when no API uses them. */
@Component(
        name = "org.pinion.api.server",
        service = ProblemSource.class,
        immediate = true,
        configurationPolicy = ConfigurationPolicy.IGNORE)
public final class HttpServers implements ProblemSource {
    private static final int MAX_CLOSING = 64;
    private static final String REST_API = "restapi";

    private final ServerRegistry servers;
    private final PeerAccess access;
    private final MemoryBudget memory;
    private final Workers closing;
    private final Lane retries;
    /** The bindings of the APIs that are served; guarded by the lock of {@code servers}. */
    private final Map<HttpApi, ApiBinding> bindings = new IdentityHashMap<>();

    private final StoppedApis stoppedApis = new StoppedApis();

    /** Notified of every request. */
    @Reference(cardinality = MULTIPLE, policy = DYNAMIC)
    volatile List<OperationListener> listeners = List.of();

    /** Opens nothing; APIs are bound through {@link #addApi}. */
    @Activate
    public HttpServers(BundleContext bundles, @Reference Executors executors, @Reference PeerAccess access) {
        this.access = access;
        this.memory = executors.memory();
        this.closing = executors.workers("api.server.closing", 2, MAX_CLOSING);
        this.retries = executors.lane("api.server", MAX_CLOSING);
        this.servers = new ServerRegistry(bundles, executors.clock(), retries, closing);
    }

    /** Opens an API's listeners or shares those of other APIs. A failure is logged, published and retried. */
    @Reference(name = "apis", cardinality = MULTIPLE, policy = DYNAMIC, unbind = "removeApi", updated = "apiChanged")
    public void addApi(HttpApi api) {
        servers.open(api, before -> opened(api, before));
    }

    /** Reopens the listeners whose settings changed. All other settings apply without that. */
    public void apiChanged(HttpApi api) {
        synchronized (servers) {
            servers.reopen(api);
            List.copyOf(bindings.entrySet()).stream()
                    .filter(one -> one.getValue().hasConflict())
                    .forEach(one -> servers.forceReopen(one.getKey()));
            servers.retry();
        }
    }

    /** Binds an API; called under the lock of {@code servers}. */
    private ServerRegistry.Opened opened(HttpApi api, @Nullable RunningServer before) throws IOException {
        ApiBinding old = before instanceof ApiBinding binding ? binding : null;
        List<Multiaddr> alone = new ArrayList<>(api.settings().listen());
        Map<ApiServer, List<Multiaddr>> hosts = hosts(api, alone);
        hosts.values().forEach(alone::removeAll);
        ApiHandler guest = hosts.isEmpty() ? null : handler(api);
        OwnServer own = null;
        try {
            if (guest != null) {
                requireNoConflict(guest, hosts);
            }
            if (guest == null || !alone.isEmpty()) {
                own = own(api, alone, old == null ? List.of() : old.socketDonors());
            }
        } catch (IOException | RuntimeException e) {
            if (guest != null) {
                guest.requestLog().close();
            }
            throw e;
        }
        List<GuestRegistration> registrations = new ArrayList<>();
        if (guest != null) {
            hosts.forEach((host, addresses) -> registrations.add(host.addGuest(guest, addresses)));
        }
        ApiBinding next = new ApiBinding(own == null ? null : own.server, guest, registrations);
        bindings.put(api, next);
        stoppedApis.started(api.name());
        if (api.name().equals(REST_API)) {
            access.restApiListens(next.addresses());
        }
        if (old != null) {
            moveGuests(old);
        }
        return new ServerRegistry.Opened(next, own == null ? null : own.failure);
    }

    private ApiHandler handler(HttpApi api) throws IOException {
        return new ApiHandler(api, access.control(), () -> listeners, memory, stoppedApis);
    }

    /** Returns the servers of other APIs that listen at some of the addresses, each with those addresses. */
    private Map<ApiServer, List<Multiaddr>> hosts(HttpApi api, List<Multiaddr> listen) {
        Map<ApiServer, List<Multiaddr>> hosts = new LinkedHashMap<>();
        bindings.forEach((other, binding) -> {
            ApiServer server = binding.own();
            if (server != null && !other.equals(api)) {
                List<Multiaddr> same = new ArrayList<>(server.addresses());
                same.retainAll(listen);
                if (!same.isEmpty()) {
                    hosts.put(server, same);
                }
            }
        });
        return hosts;
    }

    private static void requireNoConflict(ApiHandler guest, Map<ApiServer, List<Multiaddr>> hosts) throws IOException {
        for (Map.Entry<ApiServer, List<Multiaddr>> host : hosts.entrySet()) {
            String conflict = host.getKey().conflict(guest, host.getValue());
            if (conflict != null) {
                throw new IOException("listen " + host.getValue().get(0) + ": " + conflict);
            }
        }
    }

    /** Rebinds the guests of a server that is about to close, so that they take over its sockets. */
    private void moveGuests(ApiBinding old) {
        ApiServer server = old.own();
        if (server != null) {
            server.leave();
            server.guests().forEach(servers::forceReopen);
        }
    }

    /**
     * The server that an API owns.
     *
     * @param failure why it does not match the settings; null if it does
     */
    private record OwnServer(ApiServer server, @Nullable String failure) {}

    private OwnServer own(HttpApi api, List<Multiaddr> listen, List<ApiServer> before) throws IOException {
        try {
            return new OwnServer(ApiServer.open(handler(api), listen, before), null);
        } catch (IOException e) {
            if (before.stream().noneMatch(server -> server.mayConflictWith(listen))) {
                throw withConflictingApi(e, api, listen);
            }
            // for example, the old server holds an IPv4 address of the port that is now wanted for the IPv6 wildcard
            return inPlaceOf(before, api, listen);
        }
    }

    private OwnServer inPlaceOf(List<ApiServer> before, HttpApi api, List<Multiaddr> listen) throws IOException {
        List<Multiaddr> last =
                before.stream().flatMap(server -> server.addresses().stream()).toList();
        before.forEach(ApiServer::drain);
        try {
            return new OwnServer(ApiServer.open(handler(api), listen, before), null);
        } catch (IOException e) {
            return new OwnServer(ApiServer.open(handler(api), last, before), e.getMessage());
        }
    }

    /** Adds to a bind failure the API that holds the port under another address, such as the wildcard. */
    private IOException withConflictingApi(IOException failure, HttpApi api, List<Multiaddr> listen) {
        for (Map.Entry<HttpApi, ApiBinding> other : bindings.entrySet()) {
            ApiServer server = other.getValue().own();
            if (server != null && !other.getKey().equals(api) && server.mayConflictWith(listen)) {
                return new IOException(
                        failure.getMessage() + "; " + other.getKey().name() + " of this peer listens at "
                                + server.addresses() + ", and APIs that share a port must use the same address",
                        failure);
            }
        }
        return failure;
    }

    /** Closes an API's listeners. Open streams end with an error trailer. */
    public void removeApi(HttpApi api) {
        synchronized (servers) {
            ApiBinding binding = bindings.remove(api);
            if (binding != null) {
                if (api.name().equals(REST_API)) {
                    access.restApiListens(List.of());
                }
                stoppedApis.stopped(api, binding.addresses());
                moveGuests(binding);
            }
            servers.close(api);
            servers.retry();
        }
    }

    @Override
    public List<Problem> problems() {
        return servers.problems();
    }

    @Deactivate
    void close() {
        retries.close();
        servers.closeAll();
        closing.close();
    }
}
