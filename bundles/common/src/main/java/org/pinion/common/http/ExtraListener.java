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
package org.pinion.common.http;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.access.Requirement;
import org.pinion.spi.exec.MemoryUse;
import org.pinion.spi.http.AccessSettings;
import org.pinion.spi.http.ApiAuthenticator;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.HttpSettings;
import org.pinion.spi.http.Route;
import org.pinion.spi.part.Part;

/** An API at further addresses, with their own settings. All else is forwarded to the API. Any thread. */
public class ExtraListener implements HttpApi {
    /** A listener adds this variable to a request of the gateway to limit it to what the cluster pins, whatever the gateway's scope is. */
    public static final String PINNED_ONLY = "pinned-only";

    private final HttpApi api;
    private final String suffix;
    private final Supplier<HttpSettings> settings;

    /**
     * The server opens the listener when this is registered as an {@link HttpApi}.
     *
     * @param suffix follows the API's name and a dot in this listener's name
     * @param settings is asked for every request
     */
    public ExtraListener(HttpApi api, String suffix, Supplier<HttpSettings> settings) {
        this.api = api;
        this.suffix = suffix;
        this.settings = settings;
    }

    @Override
    public String name() {
        return api.name() + "." + suffix;
    }

    @Override
    public HttpSettings settings() {
        return settings.get();
    }

    @Override
    public AccessSettings access() {
        return api.access();
    }

    @Override
    public boolean isPublicToPages() {
        return api.isPublicToPages();
    }

    @Override
    public Optional<Part<ApiAuthenticator>> authenticator() {
        return api.authenticator();
    }

    @Override
    public Set<String> secretParameters() {
        return api.secretParameters();
    }

    @Override
    public List<Route> routes() {
        return api.routes();
    }

    @Override
    public boolean derivesHead(Route route) {
        return api.derivesHead(route);
    }

    @Override
    public Requirement requirement(@Nullable Route route, Exchange.Request request) {
        return api.requirement(route, request);
    }

    @Override
    public Optional<MemoryUse> memoryUse(@Nullable Route route, Exchange.Request request) {
        return api.memoryUse(route, request);
    }

    @Override
    public long routesRevision() {
        return api.routesRevision();
    }

    @Override
    public Optional<Runnable> deferredRoutes() {
        return api.deferredRoutes();
    }

    @Override
    public boolean cleansPaths() {
        return api.cleansPaths();
    }

    @Override
    public boolean restrictsCaching() {
        return api.restrictsCaching();
    }

    @Override
    public int maxRequestLineBytes() {
        return api.maxRequestLineBytes();
    }

    @Override
    public Optional<Route.Handler> otherwise() {
        return api.otherwise();
    }

    @Override
    public String unknownRouteMessage(String path) {
        return api.unknownRouteMessage(path);
    }

    @Override
    public void fail(Exchange exchange, int status, String message) {
        api.fail(exchange, status, message);
    }

    @Override
    public void fail(Exchange exchange, ClusterException failure) {
        api.fail(exchange, failure);
    }
}
