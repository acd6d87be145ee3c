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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pinion.api.common.Exchanges;
import org.pinion.common.site.RedirectRules;
import org.pinion.common.site.UrlText;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.http.Exchange;

/** Redirects gateway requests to their canonical URL. */
final class GatewayRedirects {
    private static final Pattern IPFS_URI = Pattern.compile("(ip[fn]s)://([^/].*)");

    private GatewayRedirects() {}

    /** Sends a redirect if the URL needs one that does not depend on the content, and returns whether it did. */
    static boolean toCanonicalUrl(Exchange exchange, Mount mount) throws IOException {
        Exchange.Request request = exchange.request();
        String path = rawPath(request);
        boolean isNamespace = !mount.isIsolated() && (path.equals("/ipfs") || path.equals("/ipns"));
        String clean = isNamespace ? path + "/" : IpfsPath.normalize(path);
        if (!clean.equals(path)) {
            redirect(exchange, 307, clean + rawQuery(request));
        } else if (mount.isIsolated()) {
            return false;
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

    /** Redirects from the path gateway to the subdomain of the path's root. */
    static void toSubdomain(Exchange exchange, RequestHost host, IpfsPath path) throws IOException {
        String label = SubdomainLabels.of(path, host.isHttps());
        String namespace = path.namespace().prefix().replace('/', '.');
        redirect(exchange, 301, host.origin(label + namespace + host.name()) + belowRoot(exchange.request(), "/"));
    }

    /**
     * Sends a redirect if a CID or an IPNS key has another spelling than the one that keeps a site in one origin and one cache,
     * and returns whether it did. The path gateway leaves CIDs as they are.
     */
    static boolean toCanonicalRoot(Exchange exchange, RequestHost host, Mount mount, IpfsPath path) throws IOException {
        Exchange.Request request = exchange.request();
        boolean isName = path.namespace() == IpfsPath.Namespace.IPNS;
        Cid key = isName && mount.site().isEmpty() ? SubdomainLabels.key(path.rootText()) : null;
        if (key == null && (isName || !mount.isIsolated())) {
            return false;
        }
        String root = key != null && !mount.isIsolated() ? key.toString('k') : SubdomainLabels.of(path, host.isHttps());
        if (root.equals(path.rootText())) {
            return false;
        }
        if (mount.isIsolated()) {
            String canonical = root + host.name().substring(path.rootText().length());
            redirect(exchange, 301, host.origin(canonical) + rawPath(request) + rawQuery(request));
        } else {
            redirect(exchange, 302, path.namespace().prefix() + root + belowRoot(request, ""));
        }
        return true;
    }

    /** What follows the root in a URL of the path gateway, with the query. */
    private static String belowRoot(Exchange.Request request, String ifNoPath) {
        String[] parts = rawPath(request).split("/", 4);
        return (parts.length == 4 ? "/" + parts[3] : ifNoPath) + rawQuery(request);
    }

    /** Sends the redirect of a {@code _redirects} rule. */
    static void byRule(Exchange exchange, RedirectRules.Match rule) throws IOException {
        redirect(exchange, rule.status(), rule.target());
    }

    /** Redirects to the same URL with its trailing slash added or removed, so that the relative links of a page resolve. */
    static void toggleTrailingSlash(Exchange exchange, GatewayPath path) throws IOException {
        Exchange.Request request = exchange.request();
        exchange.header("X-Ipfs-Path", path.text().replaceAll("[\\r\\n]", " "));
        String raw = rawPath(request);
        redirect(
                exchange,
                301,
                (raw.endsWith("/") ? raw.substring(0, raw.length() - 1) : raw + "/") + rawQuery(request));
    }

    /** Adds the trailing slash with a relative URL, which repeats only the last segment of the path. */
    static void toFolder(Exchange exchange) throws IOException {
        String raw = rawPath(exchange.request());
        redirect(exchange, 301, "." + raw.substring(raw.lastIndexOf('/')) + "/" + rawQuery(exchange.request()));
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
        Exchanges.sendText(
                exchange, status, status == 301 || status == 308 ? "Moved Permanently" : "Temporary Redirect");
    }

    /** The path as it was sent, with characters escaped that should have been. */
    static String rawPath(Exchange.Request request) {
        String target = request.rawTarget();
        int query = target.indexOf('?');
        return UrlText.escapeUnsafe(query < 0 ? target : target.substring(0, query))
                .replace("#", "%23");
    }

    /** The query with its question mark; empty if there is none. */
    static String rawQuery(Exchange.Request request) {
        int query = request.rawTarget().indexOf('?');
        return query < 0 ? "" : UrlText.escapeUnsafe(request.rawTarget().substring(query));
    }
}
