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
package org.pinion.api.server.auth;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.HttpSettings;
import org.pinion.spi.http.internal.CrossSiteGuard;

/** The CORS rules of an API, with the behaviour of the reference's library. Immutable. */
public final class CorsPolicy {
    private static final Set<String> READING = Set.of("GET", "HEAD", "OPTIONS");
    private static final String NO_ORIGIN = "none";
    private static final List<String> DEFAULT_HEADERS = List.of("accept", "content-type", "x-requested-with");
    private static final List<String> DEFAULT_METHODS = List.of("GET", "POST", "HEAD");

    private final HttpSettings.Cors rules;
    private final boolean anyOrigin;
    /** Always false when any origin is allowed, because browsers reject that combination. */
    private final boolean credentials;

    private final List<String> origins = new ArrayList<>();
    private final boolean anyHeader;
    private final List<String> headers;
    private final List<String> methods;
    private final String exposed;

    public CorsPolicy(HttpSettings.Cors rules) {
        this.rules = rules;
        this.anyOrigin =
                rules.allowedOrigins().isEmpty() || rules.allowedOrigins().contains("*");
        this.credentials = rules.allowCredentials() && !anyOrigin;
        rules.allowedOrigins().forEach(origin -> origins.add(origin.toLowerCase(Locale.ROOT)));
        this.anyHeader = rules.allowedHeaders().contains("*");
        this.headers = rules.allowedHeaders().isEmpty()
                ? DEFAULT_HEADERS
                : rules.allowedHeaders().stream()
                        .map(name -> name.toLowerCase(Locale.ROOT))
                        .toList();
        // A section without CORS keys allows any origin, which must not include POST unless the operator names it.
        List<String> defaultMethods = anyOrigin ? List.copyOf(READING) : DEFAULT_METHODS;
        this.methods = rules.allowedMethods().isEmpty()
                ? defaultMethods
                : rules.allowedMethods().stream()
                        .map(name -> name.toUpperCase(Locale.ROOT))
                        .toList();
        this.exposed = String.join(", ", rules.exposedHeaders());
    }

    /** The rules for requests without credentials. The wildcard is what the reference's {@code init} writes, so it allows no page. */
    public CorsPolicy withoutWildcard() {
        if (!anyOrigin) {
            return this;
        }
        List<String> named = new ArrayList<>(rules.allowedOrigins());
        named.removeIf("*"::equals);
        named.add(NO_ORIGIN);
        return new CorsPolicy(new HttpSettings.Cors(
                named, methods, rules.allowedHeaders(), rules.exposedHeaders(), credentials, rules.maxAge()));
    }

    /** Whether a request is a CORS preflight. */
    public static boolean isPreflight(Exchange.Request request) {
        return request.method().equals("OPTIONS")
                && request.header("access-control-request-method").isPresent();
    }

    /** Adds the response headers for a preflight. */
    public void preflight(Exchange.Request request, BiConsumer<String, String> answer) {
        answer.accept("Vary", "Origin, Access-Control-Request-Method, Access-Control-Request-Headers");
        String origin = request.header("origin").orElse("");
        String method = request.header("access-control-request-method").orElse("");
        String wanted = request.header("access-control-request-headers").orElse("");
        if (origin.isEmpty() || !allowsOrigin(origin) || !allowsMethod(method) || !allowsHeaders(wanted)) {
            return;
        }
        answer.accept("Access-Control-Allow-Origin", anyOrigin ? "*" : origin);
        answer.accept("Access-Control-Allow-Methods", method.toUpperCase(Locale.ROOT));
        if (!wanted.isEmpty()) {
            answer.accept("Access-Control-Allow-Headers", wanted);
        }
        if (credentials) {
            answer.accept("Access-Control-Allow-Credentials", "true");
        }
        if (rules.maxAge().toSeconds() > 0) {
            answer.accept("Access-Control-Max-Age", Long.toString(rules.maxAge().toSeconds()));
        }
    }

    /** Adds the response headers for a request that is not a preflight. */
    public void actual(Exchange.Request request, BiConsumer<String, String> answer) {
        answer.accept("Vary", "Origin");
        String origin = request.header("origin").orElse("");
        if (origin.isEmpty() || !allowsOrigin(origin) || !allowsMethod(request.method())) {
            return;
        }
        answer.accept("Access-Control-Allow-Origin", anyOrigin ? "*" : origin);
        if (!exposed.isEmpty()) {
            answer.accept("Access-Control-Expose-Headers", exposed);
        }
        if (credentials) {
            answer.accept("Access-Control-Allow-Credentials", "true");
        }
    }

    /**
     * Guards against cross-site request forgery. Browsers submit forms from any site without a preflight and with
     * cached credentials, so CORS headers alone would hide only the response from the page.
     *
     * @return why a modifying request from a foreign origin is refused; null if it is allowed or not from a browser
     */
    public @Nullable String crossSiteRefusal(Exchange.Request request) {
        if (READING.contains(request.method())) {
            return null;
        }
        String origin = CrossSiteGuard.foreignOrigin(request).orElse(null);
        if (origin == null) {
            return null;
        }
        boolean authorized = request.header("authorization").isEmpty() || credentials || allowsHeaders("authorization");
        return authorized && allowsOrigin(origin) && allowsMethod(request.method())
                ? null
                : "pages of " + origin + " may not send " + request.method()
                        + " here; check cors_allowed_origins, cors_allowed_methods and cors_allowed_headers";
    }

    /**
     * Guards what an API serves without credentials, because a page could also load it as a script or an image, which needs no CORS
     * headers. A link or the address bar shows it only to the user.
     *
     * @return why a request of a foreign page is refused; null if it is allowed
     */
    public @Nullable String readingRefusal(Exchange.Request request) {
        String site = request.header("sec-fetch-site").orElse("");
        boolean isForPage = request.header("origin").isPresent()
                || ((site.equals("cross-site") || site.equals("same-site"))
                        && !request.header("sec-fetch-mode").orElse("").equals("navigate"));
        String origin = isForPage ? CrossSiteGuard.foreignOrigin(request).orElse(null) : null;
        return origin == null || allowsOrigin(origin)
                ? null
                : "this API requires no authentication, so it refuses pages of " + origin
                        + "; name that origin in cors_allowed_origins in the API's section";
    }

    private boolean allowsOrigin(String origin) {
        return anyOrigin || origins.stream().anyMatch(pattern -> matches(pattern, origin.toLowerCase(Locale.ROOT)));
    }

    /** Matches a pattern in which one {@code *} stands for any text. */
    private static boolean matches(String pattern, String origin) {
        int star = pattern.indexOf('*');
        if (star < 0) {
            return pattern.equals(origin);
        }
        String head = pattern.substring(0, star);
        String tail = pattern.substring(star + 1);
        return origin.length() >= head.length() + tail.length() && origin.startsWith(head) && origin.endsWith(tail);
    }

    private boolean allowsMethod(String method) {
        return method.equals("OPTIONS") || methods.contains(method.toUpperCase(Locale.ROOT));
    }

    private boolean allowsHeaders(String wanted) {
        if (wanted.isBlank()) {
            return true;
        }
        for (String name : wanted.split(",")) {
            String header = name.strip().toLowerCase(Locale.ROOT);
            if (CrossSiteGuard.isReserved(header) || !(anyHeader || headers.contains(header))) {
                return false;
            }
        }
        return true;
    }
}
