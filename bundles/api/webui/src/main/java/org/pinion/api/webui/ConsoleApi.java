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
package org.pinion.api.webui;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.access.Requirement;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.http.AccessSettings;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.HttpSettings;
import org.pinion.spi.http.Route;
import org.pinion.spi.http.internal.BrowserApi;

/**
 * The console at {@code /ui} of the REST API's address. Pages are for anyone: they hold nothing of the cluster, which they
 * ask the REST API for, in the name of who signed in. A few routes of its own, below {@code /ui/api}, are for the REST
 * API's users.
 *
 * @param rest the REST API, whose listeners and users it shares
 */
record ConsoleApi(HttpApi rest, List<Route> routes) implements HttpApi, BrowserApi {
    @Override
    public String startPath() {
        return "/ui";
    }

    @Override
    public String name() {
        return "webui";
    }

    /** The REST API's, but for its libp2p host: no browser comes that way. */
    @Override
    public HttpSettings settings() {
        HttpSettings own = rest.settings();
        return new HttpSettings(
                own.listen(),
                own.tls(),
                own.credentials(),
                own.timeouts(),
                own.maxHeaderBytes(),
                own.cors(),
                own.headers(),
                own.requestLog());
    }

    /** An issuer sends the browser back to the console with an authorization code, and a sign-in link has a code too. */
    @Override
    public Set<String> secretParameters() {
        return Set.of("code", SignInLinks.CODE_HEADER);
    }

    @Override
    public AccessSettings access() {
        return rest.access();
    }

    @Override
    public Requirement requirement(@Nullable Route route, Exchange.Request request) {
        return switch (route == null ? "" : route.name()) {
            case "Overview", "Members", "Views", "SignInLink" -> Requirement.scoped(Permission.READ);
            case "History", "Stuck", "Owners", "PinCount", "Space" -> Requirement.unscoped(Permission.READ);
            default -> HttpApi.super.requirement(route, request);
        };
    }

    @Override
    public void fail(Exchange exchange, int status, String message) {
        rest.fail(exchange, status, message);
    }
}
