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
package org.pinion.api.server.dispatch;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.eclipse.jetty.util.NanoTime;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.Route;

/**
 * Remembers stopped APIs that shared an address with others. Their routes return 503 instead of 404, because the API
 * may be back shortly. Thread-safe.
 */
public final class StoppedApis {
    /** Maximum number of APIs that are remembered. */
    private static final int MAX_ENTRIES = 64;

    /** An entry outlives the restart of its API by this long, to cover requests that were dispatched just before it. */
    private static final long LATE_NANOS = Duration.ofSeconds(1).toNanos();

    private final Map<String, StoppedApi> absent = new LinkedHashMap<>();

    /**
     * The addresses and routes of a stopped API. It holds no reference to the API, whose bundle may be gone.
     *
     * @param restartedNanos when the API started again; null if it is still stopped
     */
    private record StoppedApi(
            List<Multiaddr> addresses,
            RouteTable routes,
            @Nullable Long restartedNanos) {
        boolean isExpired() {
            return restartedNanos != null && NanoTime.since(restartedNanos) > LATE_NANOS;
        }
    }

    public synchronized void stopped(HttpApi api, List<Multiaddr> addresses) {
        absent.values().removeIf(StoppedApi::isExpired);
        if (absent.size() < MAX_ENTRIES && !addresses.isEmpty()) {
            List<Route> routes = api.routes().stream()
                    .map(route -> new Route(route.name(), route.method(), route.path(), StoppedApis::none))
                    .toList();
            absent.put(api.name(), new StoppedApi(List.copyOf(addresses), new RouteTable(routes, route -> true), null));
        }
    }

    private static CompletionStage<Void> none(Exchange exchange) {
        throw new IllegalStateException("the route of a stopped API was called");
    }

    /** Records that an API is running again, at any address. */
    public synchronized void started(String name) {
        absent.computeIfPresent(
                name, (same, before) -> new StoppedApi(before.addresses, before.routes, Long.valueOf(NanoTime.now())));
    }

    /** Returns the name of the stopped API that would serve a request, or null if there is none. */
    synchronized @Nullable String find(Optional<Multiaddr> address, String method, String path) {
        return absent.entrySet().stream()
                .filter(one -> !one.getValue().isExpired()
                        && address.filter(one.getValue().addresses::contains).isPresent()
                        && one.getValue().routes.find(method, path).route() != null)
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(null);
    }
}
