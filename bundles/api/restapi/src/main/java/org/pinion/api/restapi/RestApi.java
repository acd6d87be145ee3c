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

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.pinion.spi.access.Requirement;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.exec.MemoryUse;
import org.pinion.spi.http.AccessSettings;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.HttpSettings;
import org.pinion.spi.http.HttpSettingsReader;
import org.pinion.spi.http.Route;

/** Puts the {@link PeerEndpoints} on the listeners of the section {@code api.restapi}. */
@Component(
        name = RestApi.PID,
        service = HttpApi.class,
        configurationPid = RestApi.PID,
        configurationPolicy = ConfigurationPolicy.REQUIRE,
        properties = "OSGI-INF/defaults.properties")
public final class RestApi implements HttpApi {
    static final String PID = "org.pinion.api.restapi";

    private final HttpSettingsReader reader;
    private final PeerEndpoints endpoints;
    private volatile HttpSettings settings;
    private volatile AccessSettings access;

    /** Checks the section. */
    @Activate
    public RestApi(
            Map<String, Object> section, @Reference HttpSettingsReader reader, @Reference PeerEndpoints endpoints) {
        this.reader = reader;
        this.endpoints = endpoints;
        this.settings = reader.read(PID, section);
        this.access = AccessSettings.of(section);
    }

    /** Takes changed settings: the server reads them with the next request, and opens listeners again that differ. */
    @Modified
    void modified(Map<String, Object> section) {
        HttpSettings changed = reader.read(PID, section);
        access = AccessSettings.of(section);
        settings = changed;
    }

    @Override
    public String name() {
        return "restapi";
    }

    @Override
    public HttpSettings settings() {
        return settings;
    }

    @Override
    public Set<String> secretParameters() {
        return endpoints.secretParameters();
    }

    @Override
    public AccessSettings access() {
        return access;
    }

    @Override
    public Requirement requirement(@Nullable Route route, Exchange.Request request) {
        return route == null ? Requirement.ADMIN : endpoints.requirement(route);
    }

    @Override
    public Optional<MemoryUse> memoryUse(@Nullable Route route, Exchange.Request request) {
        return Optional.ofNullable(route).flatMap(endpoints::endpointOf).flatMap(Endpoint::memoryUse);
    }

    @Override
    public List<Route> routes() {
        return endpoints.routes();
    }

    /** The routes of IPFS Cluster refuse HEAD, as they do there. */
    @Override
    public boolean derivesHead(Route route) {
        return endpoints
                .endpointOf(route)
                .filter(endpoint -> !endpoint.tag().equals(Tags.REFERENCE))
                .isPresent();
    }

    @Override
    public long routesRevision() {
        return endpoints.revision();
    }

    @Override
    public Optional<Runnable> deferredRoutes() {
        return endpoints.isDeferring() ? Optional.of(endpoints::readDeferred) : Optional.empty();
    }

    @Override
    public void fail(Exchange exchange, int status, String message) {
        Replies.error(exchange, status, message);
    }

    @Override
    public String unknownRouteMessage(String path) {
        return Replies.unknownRoute(path);
    }
}
