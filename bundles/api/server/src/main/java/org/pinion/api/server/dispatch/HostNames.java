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

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import org.eclipse.jetty.server.ConnectionMetaData;
import org.eclipse.jetty.server.Request;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.internal.CrossSiteGuard;

/**
 * Refuses DNS rebinding: a site makes its own name resolve to the peer, so that its pages have the API's origin. Only the header
 * {@code Host} gives that away. Pure.
 */
final class HostNames {
    private HostNames() {}

    /** Whether the host is an IP address, a name that no public DNS server resolves because it has no dot, or an allowed name. */
    static boolean isAllowed(String host, List<String> allowed) {
        if (host.startsWith("[") || isNumeric(host)) {
            return true;
        }
        String name = (host.endsWith(".") ? host.substring(0, host.length() - 1) : host).toLowerCase(Locale.ROOT);
        return !name.contains(".")
                || allowed.stream()
                        .map(pattern -> pattern.toLowerCase(Locale.ROOT))
                        .anyMatch(pattern ->
                                pattern.startsWith("*.") ? name.endsWith(pattern.substring(1)) : name.equals(pattern));
    }

    private static boolean isNumeric(String host) {
        for (int i = 0; i < host.length(); i++) {
            char c = host.charAt(i);
            if (c != '.' && (c < '0' || c > '9')) {
                return false;
            }
        }
        return true;
    }

    /** A page that names another origin is not rebound, and is left to the check of origins. */
    private static boolean mayBeOwnPage(Exchange.Request request) {
        return CrossSiteGuard.isFromBrowser(request)
                && (request.header("origin").orElse("null").equals("null")
                        || CrossSiteGuard.foreignOrigin(request).isEmpty());
    }

    /** Why a request to an API without authentication is refused; null if it is not. A certificate vouches for the name too. */
    static @Nullable String refusal(Request request, Exchange.Request info, HttpApi api) {
        List<String> allowed = api.access().allowedHosts();
        String host = request.getHttpURI().getHost();
        ConnectionMetaData connection = request.getConnectionMetaData();
        if (host == null
                || isAllowed(host, allowed)
                || (api.isPublicToPages() && allowed.contains("*"))
                || !mayBeOwnPage(info)
                || connection.isSecure()
                || !(connection.getRemoteSocketAddress() instanceof InetSocketAddress)) {
            return null;
        }
        return "this API requires no authentication, so it refuses browsers under the host name " + host
                + " to prevent DNS rebinding; add the name to"
                + " allowed_hosts in the API's section (api.restapi.allowed_hosts for the REST API and the console), or switch authentication on";
    }
}
