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
package org.pinion.api.gateway;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pinion.api.common.Exchanges;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.spi.endpoint.HttpStatusException;
import org.pinion.spi.http.Exchange;

/** Redirects gateway requests to their canonical URL. */
final class GatewayRedirects {
    private static final Pattern IPFS_URI = Pattern.compile("(ip[fn]s)://([^/].*)");
    /** Characters that a browser reads differently in a URL; for example, it takes a backslash for a slash. */
    private static final Pattern UNSAFE = Pattern.compile("[^\\x21-\\x7e]|[\\\\#]");

    private GatewayRedirects() {}

    /** Sends a redirect if the URL needs one that does not depend on the content, and returns whether it did. */
    static boolean toCanonicalUrl(Exchange exchange) throws IOException {
        Exchange.Request request = exchange.request();
        String path = rawPath(request);
        String clean = path.equals("/ipfs") || path.equals("/ipns") ? path + "/" : IpfsPath.normalize(path);
        if (!clean.equals(path)) {
            redirect(exchange, 307, clean + rawQuery(request));
        } else if (path.startsWith("/ipfs/ipfs/") || path.startsWith("/ipfs/ipns/")) {
            // Some clients append a whole content path to the gateway's /ipfs/.
            redirect(exchange, 301, path.substring("/ipfs".length()) + rawQuery(request));
        } else if ((path.equals("/ipfs/") || path.equals("/ipns/"))
                && !request.parameter("uri").isEmpty()) {
            redirect(exchange, 301, contentPath(request.parameter("uri")));
        } else {
            return false;
        }
        return true;
    }

    /** Redirects to the same URL with a trailing slash, against which the relative links of a page resolve. */
    static void toTrailingSlash(Exchange exchange) throws IOException {
        Exchange.Request request = exchange.request();
        exchange.header("X-Ipfs-Path", request.path().replaceAll("[\\r\\n]", " "));
        redirect(exchange, 301, rawPath(request) + "/" + rawQuery(request));
    }

    /** Browsers that have this gateway as their protocol handler for {@code ipfs://} send the whole URI. */
    private static String contentPath(String uri) {
        Matcher parts = IPFS_URI.matcher(uri);
        if (!parts.matches()) {
            throw new HttpStatusException(400, "uri query parameter scheme must be ipfs or ipns");
        }
        try {
            return new URI("/" + parts.group(1) + "/" + parts.group(2)).toASCIIString();
        } catch (URISyntaxException e) {
            throw new HttpStatusException(400, "uri query parameter: " + e.getMessage());
        }
    }

    private static void redirect(Exchange exchange, int status, String location) throws IOException {
        exchange.header("Location", location);
        Exchanges.sendText(exchange, status, status == 301 ? "Moved Permanently" : "Temporary Redirect");
    }

    /** The path as it was sent, with characters escaped that should have been. */
    static String rawPath(Exchange.Request request) {
        String target = request.rawTarget();
        int query = target.indexOf('?');
        return UNSAFE.matcher(query < 0 ? target : target.substring(0, query))
                .replaceAll(found -> HexFormat.of()
                        .withPrefix("%")
                        .withUpperCase()
                        .formatHex(found.group().getBytes(StandardCharsets.UTF_8)));
    }

    private static String rawQuery(Exchange.Request request) {
        int query = request.rawTarget().indexOf('?');
        return query < 0 ? "" : request.rawTarget().substring(query);
    }
}
