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
package org.pinion.spi.http.internal;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.HttpApi;

/**
 * Detects requests that a web page of another origin made a browser send (cross-site request forgery). Browsers send forms
 * and load images from any address without a preflight, so CORS response headers alone only hide the result from the page.
 *
 * <p>The server applies this guard to every {@link HttpApi} with routes and compares the origin with the API's CORS
 * settings. An API that has an {@link HttpApi#otherwise} handler answers preflights itself and must call the guard itself.
 * Pure; any thread.
 *
 * @spec https://fetch.spec.whatwg.org/#origin-header and https://www.w3.org/TR/fetch-metadata/
 */
public final class CrossSiteGuard {
    /** The origin of a page that the browser does not name. */
    private static final String OPAQUE = "null";

    /** The console sends it, because a reverse proxy may rewrite {@code Host} without reporting the original. */
    private static final String SAME_ORIGIN = "x-pinion-same-origin";

    private static final String FORWARDED_HOST = "x-forwarded-host";
    private static final String FORWARDED_PORT = "x-forwarded-port";
    private static final String FORWARDED = "forwarded";
    private static final Set<String> RESERVED = Set.of(SAME_ORIGIN, FORWARDED_HOST, FORWARDED_PORT, FORWARDED);

    private static final Pattern FORWARDED_HOST_PAIR = Pattern.compile("(?i)(?:^|;)\\s*host=\"?([^\";]+)");
    private static final Pattern ADDRESS_ORIGIN =
            Pattern.compile("https?://(localhost|\\d{1,3}(\\.\\d{1,3}){3}|\\[[0-9a-f:.]+])(:\\d+)?");

    private CrossSiteGuard() {}

    /**
     * Returns the origin of the page that caused a request, unless it is the API's own.
     *
     * @return the origin as browsers write it, or the text {@code null} if the browser does not name it; empty for pages of
     *     the API's own origin and for clients that are not browsers
     */
    public static Optional<String> foreignOrigin(Exchange.Request request) {
        return pageOrigin(request).filter(origin -> !isSameOrigin(origin, request));
    }

    /**
     * Like {@link #foreignOrigin}, but also resists DNS rebinding, for APIs that have no authentication. A page under a DNS
     * name counts as foreign unless the browser vouches for it, which it does only for HTTPS and loopback origins.
     */
    public static Optional<String> unverifiedOrigin(Exchange.Request request) {
        return pageOrigin(request)
                .filter(origin -> !(isSameOrigin(origin, request)
                        && (header(request, "sec-fetch-site").equals("same-origin")
                                || ADDRESS_ORIGIN.matcher(origin).matches())));
    }

    /**
     * Returns whether the guard takes a request header as evidence of the same origin. A preflight must never allow such a
     * header, for any method: browsers cache that permission and would then send the header with a POST without asking.
     *
     * @param name the header's name, in any case
     */
    public static boolean isReserved(String name) {
        return RESERVED.contains(name.toLowerCase(Locale.ROOT));
    }

    /**
     * Returns whether a browser may have sent a request. A page can omit {@code Referer} and, in Firefox, replace {@code User-Agent}, but
     * {@code Accept-Language} stays. Node.js sends that too, with {@code Sec-Fetch-Mode}, which browsers never send without
     * {@code Sec-Fetch-Site}.
     */
    public static boolean isFromBrowser(Exchange.Request request) {
        return pageOrigin(request).isPresent()
                || (isReading(request)
                        && request.header("accept-language").isPresent()
                        && request.header("sec-fetch-mode").isEmpty());
    }

    private static boolean isReading(Exchange.Request request) {
        return request.method().equals("GET") || request.method().equals("HEAD");
    }

    private static Optional<String> pageOrigin(Exchange.Request request) {
        String origin = header(request, "origin");
        if (!origin.isEmpty()) {
            return Optional.of(origin);
        }
        // Browsers omit Origin only from GET and HEAD. Other programs that call themselves Mozilla may still POST.
        String referer = header(request, "referer");
        boolean browser = !header(request, "sec-fetch-site").isEmpty()
                || (isReading(request)
                        && (!referer.isEmpty() || header(request, "user-agent").startsWith("Mozilla")));
        return browser ? Optional.of(originOf(referer)) : Optional.empty();
    }

    private static String originOf(String referer) {
        try {
            URI uri = new URI(referer);
            return uri.getScheme() == null || uri.getRawAuthority() == null
                    ? OPAQUE
                    : uri.getScheme() + "://" + uri.getRawAuthority();
        } catch (URISyntaxException malformed) {
            return OPAQUE;
        }
    }

    private static boolean isSameOrigin(String origin, Exchange.Request request) {
        String site = header(request, "sec-fetch-site");
        if (site.equals("same-origin")) {
            return true;
        }
        if (site.equals("cross-site") || site.equals("same-site")) {
            return false;
        }
        // Browsers send no Sec-Fetch-Site over plain HTTP to anything but loopback.
        if (request.header(SAME_ORIGIN).isPresent()) {
            return true;
        }
        String port = nearestToClient(request, FORWARDED_PORT);
        Matcher forwarded = FORWARDED_HOST_PAIR.matcher(nearestToClient(request, FORWARDED));
        List<String> hosts = List.of(
                header(request, "host"),
                nearestToClient(request, FORWARDED_HOST),
                forwarded.find() ? forwarded.group(1) : "");
        return hosts.stream()
                .filter(host -> !host.isEmpty())
                .anyMatch(host -> hasAuthority(origin, host) || hasAuthority(origin, host + ":" + port));
    }

    private static boolean hasAuthority(String origin, String authority) {
        int schemeEnd = origin.indexOf("://");
        if (schemeEnd <= 0) {
            return false;
        }
        String own = origin.substring(schemeEnd + "://".length());
        String defaultPort = origin.startsWith("https:") ? ":443" : ":80";
        return own.equalsIgnoreCase(authority) || (own + defaultPort).equalsIgnoreCase(authority);
    }

    /** Each proxy of a chain appends its value. */
    private static String nearestToClient(Exchange.Request request, String name) {
        String list = header(request, name);
        int comma = list.indexOf(',');
        return (comma < 0 ? list : list.substring(0, comma)).strip();
    }

    private static String header(Exchange.Request request, String name) {
        return request.header(name).orElse("");
    }
}
