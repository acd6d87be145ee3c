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
package org.pinion.access.remote;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.pinion.common.http.ExtraListener;
import org.pinion.common.http.ForwardingExchange;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.http.AccessSettings;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.HttpSettings;
import org.pinion.spi.http.Route;
import org.pinion.spi.http.internal.BrowserApi;
import org.pinion.spi.http.internal.NonBlockingHandler;

/** An API on its port for other machines. Its other settings follow those of the API's own listener. Any thread. */
class TlsListener extends ExtraListener {
    /** Follows the API's name in the name of the listener. */
    static final String SUFFIX = "remote-access";

    /** What differs from the API's own listener. */
    record Socket(List<Multiaddr> listen, HttpSettings.Tls tls) {}

    final HttpApi source;

    private TlsListener(HttpApi source, Supplier<Socket> socket) {
        super(source, SUFFIX, () -> settings(source.settings(), socket.get()));
        this.source = source;
    }

    static TlsListener of(RemoteApi kind, HttpApi source, Supplier<Socket> socket) {
        if (kind == RemoteApi.GATEWAY) {
            return new Gateway(source, socket);
        }
        return source instanceof BrowserApi pages
                ? new Console(source, socket, pages)
                : new TlsListener(source, socket);
    }

    private static HttpSettings settings(HttpSettings own, Socket socket) {
        return new HttpSettings(
                socket.listen(),
                Optional.of(socket.tls()),
                own.credentials(),
                own.timeouts(),
                own.maxHeaderBytes(),
                own.cors(),
                own.headers(),
                own.requestLog());
    }

    /** Clients connect directly, so no proxy is trusted. TLS vouches for the host name. */
    @Override
    public AccessSettings access() {
        return new AccessSettings(AccessSettings.Authentication.REQUIRED, List.of());
    }

    /** Whether a request without credentials reads all that an API serves. */
    static boolean isPublic(HttpApi api) {
        return api.access().authentication() == AccessSettings.Authentication.NONE
                && api.settings().credentials().isEmpty();
    }

    private static final class Console extends TlsListener implements BrowserApi {
        private final BrowserApi pages;

        Console(HttpApi source, Supplier<Socket> socket, BrowserApi pages) {
            super(source, socket);
            this.pages = pages;
        }

        @Override
        public String startPath() {
            return pages.startPath();
        }
    }

    /** The gateway decides who needs a token, because links and published sites need none. It relays nothing for other machines. */
    private static final class Gateway extends TlsListener {
        Gateway(HttpApi source, Supplier<Socket> socket) {
            super(source, socket);
        }

        @Override
        public AccessSettings access() {
            return new AccessSettings(source.access().authentication(), List.of());
        }

        @Override
        public List<Route> routes() {
            return super.routes().stream()
                    .map(route -> new Route(
                            route.name(), route.method(), route.path(), route.access(), asRemote(route.handler())))
                    .toList();
        }

        private static Route.Handler asRemote(Route.Handler handler) {
            if (handler instanceof NonBlockingHandler quick) {
                return (NonBlockingHandler) exchange -> quick.start(remoteRequest(exchange));
            }
            return exchange -> handler.handle(remoteRequest(exchange));
        }

        private static Exchange remoteRequest(Exchange exchange) {
            Map<String, List<String>> headers = new HashMap<>(exchange.request().headers());
            // The gateway takes the scheme of its redirects from its own listener, unless a proxy reports another.
            headers.put("x-forwarded-proto", List.of("https"));
            Map<String, String> variables = new HashMap<>(exchange.request().variables());
            variables.put(PINNED_ONLY, "");
            return new ForwardingExchange(exchange, variables, headers);
        }
    }
}
