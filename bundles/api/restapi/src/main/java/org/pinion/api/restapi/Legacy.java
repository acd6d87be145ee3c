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

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.access.Requirement;
import org.pinion.spi.http.AccessSettings;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.HttpSettings;
import org.pinion.spi.http.Route;

/**
 * The same API in the JSON shapes of the 0.11 era: for every request that accepts {@value #MEDIA_TYPE}, and for all
 * requests to the listeners of {@code legacy_http_listen_multiaddress}.
 */
final class Legacy implements HttpApi {
    static final String MEDIA_TYPE = "application/vnd.ipfs-cluster.v0+json";

    private final HttpApi api;
    private final HttpSettings settings;

    Legacy(HttpApi api, HttpSettings settings) {
        this.api = api;
        this.settings = settings;
    }

    /** Whether a request asks for the old shapes. */
    static boolean isWanted(Exchange exchange) {
        for (String value : exchange.request().headers().getOrDefault("accept", List.of())) {
            if (value.toLowerCase(Locale.ROOT).contains(MEDIA_TYPE)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public String name() {
        return api.name() + ".legacy";
    }

    @Override
    public HttpSettings settings() {
        return settings;
    }

    @Override
    public Set<String> secretParameters() {
        return api.secretParameters();
    }

    @Override
    public AccessSettings access() {
        return api.access();
    }

    @Override
    public Requirement requirement(@Nullable Route route, Exchange.Request request) {
        return api.requirement(route, request);
    }

    @Override
    public List<Route> routes() {
        return api.routes().stream()
                .map(route -> new Route(
                        route.name(),
                        route.method(),
                        route.path(),
                        route.access(),
                        exchange -> route.handler().handle(accepting(exchange, MEDIA_TYPE))))
                .toList();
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
    public void fail(Exchange exchange, int status, String message) {
        api.fail(exchange, status, message);
    }

    @Override
    public String unknownRouteMessage(String path) {
        return api.unknownRouteMessage(path);
    }

    /** The same exchange, whose request does not ask for the old shapes. */
    static Exchange unwanted(Exchange exchange) {
        return isWanted(exchange) ? accepting(exchange, "application/json") : exchange;
    }

    private static Exchange accepting(Exchange exchange, String type) {
        Map<String, List<String>> headers = new HashMap<>(exchange.request().headers());
        headers.put("accept", List.of(type));
        return new ForwardingExchange(exchange, exchange.request().variables(), headers);
    }
}
