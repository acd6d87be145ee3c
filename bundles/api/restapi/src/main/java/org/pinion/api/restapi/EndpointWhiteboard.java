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
package org.pinion.api.restapi;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.pinion.common.http.ExtraListener;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.Route;
import org.pinion.spi.part.Parts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the {@link EndpointProvider}s of all bundles to {@link PeerEndpoints}, with the routes of the APIs that share an address
 * with the REST API. It is a component of its own so that providers and APIs can depend on the registry without a cycle.
 */
@Component(
        name = "org.pinion.api.restapi.whiteboard",
        service = {},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.IGNORE)
public final class EndpointWhiteboard {
    private static final Logger LOG = LoggerFactory.getLogger(RestApi.PID);

    private final BundleContext context;
    private final PeerEndpoints endpoints;
    private final AtomicInteger providers = new AtomicInteger();
    private final AtomicLong apiChanges = new AtomicLong();
    private final Set<ServiceReference<HttpApi>> apis = ConcurrentHashMap.newKeySet();

    /** Starts without providers. */
    @Activate
    public EndpointWhiteboard(BundleContext context, @Reference PeerEndpoints endpoints) {
        this.context = context;
        this.endpoints = endpoints;
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addProvider(EndpointProvider provider) {
        providers.incrementAndGet();
        reserveSharedRoutes();
        endpoints.add(provider);
    }

    void removeProvider(EndpointProvider provider) {
        providers.decrementAndGet();
        endpoints.remove(provider);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC, service = HttpApi.class)
    void addApi(ServiceReference<HttpApi> reference) {
        apis.add(reference);
        updatedApi(reference);
    }

    void removeApi(ServiceReference<HttpApi> reference) {
        apis.remove(reference);
        updatedApi(reference);
    }

    void updatedApi(ServiceReference<HttpApi> reference) {
        apiChanges.incrementAndGet();
        if (providers.get() > 0) {
            reserveSharedRoutes();
        }
    }

    /**
     * Getting a service may activate it, so no lock is held; a concurrent change repeats the work instead. The services are
     * parts, because Felix's {@code ServiceObjects.ungetService} can throw when two threads release one service at once.
     */
    private void reserveSharedRoutes() {
        long seen;
        do {
            seen = apiChanges.get();
            List<HttpApi> all = new ArrayList<>();
            try (Parts parts = new Parts(context)) {
                for (ServiceReference<HttpApi> reference : apis) {
                    String filter =
                            "(" + Constants.SERVICE_ID + "=" + reference.getProperty(Constants.SERVICE_ID) + ")";
                    HttpApi api = parts.of(HttpApi.class, filter).now();
                    if (api != null) {
                        all.add(api);
                    }
                }
                endpoints.reserve(sharedRoutes(all));
            }
        } while (seen != apiChanges.get());
    }

    /** The routes of the other APIs that listen on an address of the REST API. */
    private static List<EndpointTable.ForeignRoute> sharedRoutes(List<HttpApi> all) {
        Set<Multiaddr> addresses = new HashSet<>();
        all.stream()
                .filter(RestApi.class::isInstance)
                .forEach(api -> addresses.addAll(api.settings().listen()));
        List<EndpointTable.ForeignRoute> routes = new ArrayList<>();
        for (HttpApi api : all) {
            try {
                if (!(api instanceof RestApi || api instanceof ExtraListener)
                        && !Collections.disjoint(addresses, api.settings().listen())) {
                    for (Route route : api.routes()) {
                        routes.add(
                                new EndpointTable.ForeignRoute(api.name(), route.name(), route.method(), route.path()));
                    }
                }
            } catch (RuntimeException | LinkageError e) {
                // The server cannot serve this API either, and reports that.
                LOG.debug("cannot read the routes of {}", api.getClass().getName(), e);
            }
        }
        return routes;
    }
}
