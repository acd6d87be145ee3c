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

import java.util.List;
import java.util.Optional;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.internal.BrowserApi;

/** Leads people to the first page of a {@link BrowserApi}. */
public final class StartPages {
    private StartPages() {}

    /** The URL of the first page at a listener; empty if the API has no pages, or a browser cannot open the address. */
    public static Optional<String> url(HttpApi api, Multiaddr address) {
        if (!(api instanceof BrowserApi pages) || !address.has("tcp") || address.has("p2p")) {
            return Optional.empty();
        }
        String host = String.valueOf(address.components().get(0).value());
        if (host.equals("0.0.0.0") || host.equals("::")) {
            host = "localhost";
        } else if (address.has("ip6")) {
            host = "[" + address.value("ip6").orElseThrow() + "]";
        }
        return Optional.of((api.settings().tls().isPresent() ? "https://" : "http://") + host + ":"
                + address.value("tcp").orElseThrow() + pages.startPath());
    }

    /** Whether a browser asks for the root. */
    static boolean isWanted(Request request, String path) {
        return path.equals("/")
                && request.getMethod().equals("GET")
                && String.valueOf(request.getHeaders().get("Accept")).contains("text/html");
    }

    /** Redirects the request and returns true, unless none of the APIs has pages or one serves the root itself. */
    static boolean redirect(List<ApiHandler> apis, Response response, Callback callback) {
        if (apis.stream()
                .anyMatch(one ->
                        one.hasFallback() || one.router().find("GET", "/").route() != null)) {
            return false;
        }
        for (ApiHandler one : apis) {
            if (one.api() instanceof BrowserApi pages) {
                response.setStatus(HttpStatus.FOUND_302);
                // Relative, because a proxy may serve the address under a path prefix.
                response.getHeaders().put("Location", "." + pages.startPath()).put("Vary", "Accept");
                callback.succeeded();
                return true;
            }
        }
        return false;
    }
}
