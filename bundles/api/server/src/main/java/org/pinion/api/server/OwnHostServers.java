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
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.api.server.auth.AccessControl;
import org.pinion.api.server.dispatch.ApiHandler;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.HostFactory;
import org.pinion.libp2p.api.HostSettings;
import org.pinion.spi.cluster.internal.Versions;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.MemoryBudget;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.HttpSettings;
import org.pinion.spi.observations.OperationListener;

/** Serves each API that is configured with its own libp2p host, outside the cluster's private network. */
@Component(
        name = "org.pinion.api.server.ownhost",
        service = ProblemSource.class,
        immediate = true,
        configurationPolicy = ConfigurationPolicy.IGNORE)
public final class OwnHostServers implements ProblemSource {
    private static final int MAX_RETRIES = 64;

    private final ServerRegistry servers;
    private final AccessControl access;
    private final MemoryBudget memory;
    private final Lane retries;
    private final HostFactory hosts;

    /** Notified of every request. */
    @Reference(cardinality = MULTIPLE, policy = DYNAMIC)
    volatile List<OperationListener> listeners = List.of();

    /** Opens nothing; APIs are bound through {@link #addApi}. */
    @Activate
    public OwnHostServers(
            BundleContext bundles,
            @Reference Executors executors,
            @Reference PeerAccess access,
            @Reference HostFactory hosts) {
        this.access = access.control();
        this.memory = executors.memory();
        this.retries = executors.lane("api.server.ownhost", MAX_RETRIES);
        this.servers = new ServerRegistry(bundles, executors.clock(), retries, retries);
        this.hosts = hosts;
    }

    /** Opens an API's host, if it has one configured. A failure is logged, published and retried. */
    @Reference(name = "apis", cardinality = MULTIPLE, policy = DYNAMIC, unbind = "removeApi", updated = "apiChanged")
    public void addApi(HttpApi api) {
        if (api.settings().ownHost().isPresent()) {
            servers.open(api, before -> open(api, before));
        }
    }

    /** Replaces the host if its identity or addresses changed. */
    public void apiChanged(HttpApi api) {
        if (api.settings().ownHost().isEmpty()) {
            servers.close(api);
        } else if (servers.has(api)) {
            servers.reopen(api);
        } else {
            addApi(api);
        }
    }

    /** Closes an API's host. */
    public void removeApi(HttpApi api) {
        servers.close(api);
    }

    private record OnHost(HttpSettings.OwnHost own, ApiServer server, Host host) implements RunningServer {
        @Override
        public List<Multiaddr> addresses() {
            Multiaddr id = Multiaddr.parse("/p2p/" + host.id());
            return host.listenAddresses().stream()
                    .map(address -> Multiaddr.parse(address.toString() + id))
                    .toList();
        }

        @Override
        public CompletableFuture<Void> drain() {
            return server.drain();
        }

        @Override
        public void close() {
            server.close();
            host.close();
        }
    }

    private ServerRegistry.Opened open(HttpApi api, @Nullable RunningServer before) throws IOException {
        HttpSettings.OwnHost own = api.settings().ownHost().orElseThrow();
        if (!(before instanceof OnHost old)) {
            return new ServerRegistry.Opened(serve(api, own), null);
        }
        if (own.equals(old.own)) {
            return new ServerRegistry.Opened(old, null);
        }
        // two hosts cannot share an identity or address, so the old one closes first and is restored on failure
        old.close();
        try {
            return new ServerRegistry.Opened(serve(api, own), null);
        } catch (IOException | RuntimeException e) {
            return new ServerRegistry.Opened(serve(api, old.own), e.getMessage());
        }
    }

    private OnHost serve(HttpApi api, HttpSettings.OwnHost own) throws IOException {
        Host host = hosts.open(
                HostSettings.of(own.key()).withListen(own.listen()).withVersions("pinion/" + Versions.FULL, ""));
        try {
            return new OnHost(own, ApiServer.open(new ApiHandler(api, access, () -> listeners, memory), host), host);
        } catch (IOException | RuntimeException e) {
            host.close();
            throw e;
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
    }
}
