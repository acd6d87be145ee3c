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
import static org.osgi.service.component.annotations.ReferenceCardinality.OPTIONAL;
import static org.osgi.service.component.annotations.ReferencePolicy.DYNAMIC;
import static org.osgi.service.component.annotations.ReferencePolicyOption.GREEDY;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.api.server.auth.AccessControl;
import org.pinion.api.server.dispatch.ApiHandler;
import org.pinion.common.http.ExtraListener;
import org.pinion.libp2p.api.Host;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.consensus.internal.TrustInForce;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.MemoryBudget;
import org.pinion.spi.http.AccessSettings;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.observations.OperationListener;

/**
 * Serves the REST API on the cluster's libp2p host under Raft. The secret alone opens it only where every peer is trusted, as in IPFS
 * Cluster; otherwise a client needs a credential. It is not served under CRDT, because the secret may be shared with followers.
 */
@Component(
        name = "org.pinion.api.server.clusterhost",
        service = {},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.IGNORE)
public final class ClusterHostServers {
    private static final String SERVED = "restapi";

    private final ServerRegistry servers;
    private final AccessControl access;
    private final MemoryBudget memory;
    private final Lane retries;
    private final Host host;
    private final Set<HttpApi> apis = new HashSet<>();
    private volatile @Nullable Consensus raft;

    /** Notified of every request. */
    @Reference(cardinality = MULTIPLE, policy = DYNAMIC)
    volatile List<OperationListener> listeners = List.of();

    /** Opens nothing; the API and the consensus component are bound later. */
    @Activate
    public ClusterHostServers(
            BundleContext bundles,
            @Reference Executors executors,
            @Reference PeerAccess access,
            @Reference(target = "(pinion.host=cluster)") Host host) {
        this.access = access.control();
        this.memory = executors.memory();
        this.retries = executors.lane("api.server.clusterhost", 1);
        this.servers = new ServerRegistry(bundles, executors.clock(), retries, retries);
        this.host = host;
    }

    /** Starts serving the bound APIs when Raft starts. */
    @Reference(
            target = "(component.name=org.pinion.consensus.raft)",
            policy = DYNAMIC,
            policyOption = GREEDY,
            cardinality = OPTIONAL,
            unbind = "unsetRaft")
    public synchronized void setRaft(Consensus came) {
        boolean first = raft == null;
        raft = came;
        if (first) {
            apis.forEach(this::open);
        }
    }

    /** Stops serving when Raft stops, because the next consensus component may not trust all peers. */
    public synchronized void unsetRaft(Consensus gone) {
        if (gone.equals(raft)) {
            raft = null;
            servers.closeAll();
        }
    }

    /** Serves the REST API, unless it has a libp2p host of its own. */
    @Reference(name = "apis", cardinality = MULTIPLE, policy = DYNAMIC, unbind = "removeApi")
    public synchronized void addApi(HttpApi api) {
        if (api.name().equals(SERVED) && api.settings().ownHost().isEmpty()) {
            apis.add(api);
            if (raft != null) {
                open(api);
            }
        }
    }

    /** Stops serving an API and ends its requests. */
    public synchronized void removeApi(HttpApi api) {
        apis.remove(api);
        servers.close(api);
    }

    private void open(HttpApi api) {
        servers.open(
                api,
                before -> new ServerRegistry.Opened(
                        ApiServer.open(new ApiHandler(new OnClusterHost(api), access, () -> listeners, memory), host),
                        null));
    }

    /** A client has a new identity for each connection, so it is trusted only if everybody is. */
    private final class OnClusterHost extends ExtraListener {
        private final String name;

        OnClusterHost(HttpApi api) {
            super(api, "", api::settings);
            name = api.name();
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public AccessSettings access() {
            AccessSettings own = super.access();
            return raft instanceof TrustPolicy trust && TrustInForce.trustsEverybody(trust)
                    ? own
                    : new AccessSettings(AccessSettings.Authentication.REQUIRED, List.of(), own.allowedHosts());
        }
    }

    @Deactivate
    synchronized void close() {
        retries.close();
        servers.closeAll();
    }
}
