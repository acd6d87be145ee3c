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
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.Route;
import org.pinion.spi.http.internal.CrossSiteGuard;

/**
 * Guards an endpoint that {@link Endpoint#isSensitive}: its caller must be authenticated or on the peer's machine. The server has
 * checked the role.
 */
record SensitiveHandler(Endpoint endpoint, Route.Handler handler) implements Route.Handler {
    private static final List<String> PROXY_HEADERS =
            List.of("forwarded", "x-forwarded-for", "x-forwarded-host", "x-forwarded-proto", "x-real-ip", "via");
    private static final Pattern LOOPBACK = Pattern.compile("127\\.[0-9.]+|::1");
    private static final Pattern LOOPBACK_SITE =
            Pattern.compile("(?i)(https?://)?(localhost|127\\.[0-9.]+|\\[::1])(:[0-9]+)?");

    @Override
    public CompletionStage<Void> handle(Exchange exchange) throws Exception {

        Optional<String> reason = admits(exchange) ? Optional.empty() : endpoint.whySensitive(exchange.request());
        if (reason.isPresent()) {
            throw new ClusterException(
                    ErrorCode.FORBIDDEN,
                    endpoint.method() + " " + endpoint.path()
                            + " " + reason.get() + ", and this API requires no authentication, so it serves"
                            + " only clients on the peer's machine: at localhost or a Unix socket, and not through a proxy. Run the"
                            + " command there, or switch authentication on with a token or basic_auth_credentials");
        }
        exchange.header("Cache-Control", "no-store");
        return handler.handle(exchange);
    }

    static boolean admits(Exchange exchange) {
        return exchange.caller().isAuthenticated() || isLocal(exchange.request());
    }

    /** The client of a Unix socket has no address; that of a libp2p stream is a peer ID. */
    static boolean isLocal(Exchange.Request request) {
        String remote = request.remote();
        return (remote.isEmpty() || LOOPBACK.matcher(remote).matches())
                && PROXY_HEADERS.stream().noneMatch(request.headers()::containsKey)
                && !mayBeForeignPage(request);
    }

    /** CORS may let every page read the response to a GET, and after DNS rebinding a GET or HEAD names its page only in Host. */
    private static boolean mayBeForeignPage(Exchange.Request request) {
        if (!request.method().equals("GET") && !request.method().equals("HEAD")) {
            return namesOtherSite(request, "origin");
        }
        return CrossSiteGuard.foreignOrigin(request).isPresent()
                || (!request.remote().isEmpty() && namesOtherSite(request, "host"));
    }

    private static boolean namesOtherSite(Exchange.Request request, String header) {
        return request.header(header)
                .filter(LOOPBACK_SITE.asMatchPredicate().negate())
                .isPresent();
    }
}
