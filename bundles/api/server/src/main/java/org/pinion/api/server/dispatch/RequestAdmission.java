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

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Components;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;
import org.pinion.api.server.auth.AccessControl;
import org.pinion.api.server.auth.ApiGuard;
import org.pinion.api.server.auth.CorsPolicy;
import org.pinion.api.server.auth.Decision;
import org.pinion.api.server.auth.Decision.Source;
import org.pinion.api.server.exchange.JettyExchange;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Requirement;
import org.pinion.spi.access.internal.AuditLog;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.http.AccessSettings;
import org.pinion.spi.http.ApiAuthenticator;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.Route;
import org.pinion.spi.part.Part;

/** Refuses a request of one API, or gives it its caller, and arranges its audit entry and the watch on its credential. Thread-safe. */
final class RequestAdmission {
    /** Any caller may learn that a path does not exist. */
    private static final Requirement NO_ROUTE = Requirement.scoped(Permission.READ);

    private final HttpApi api;
    private final AccessControl access;
    private final RouteRunner runner;
    private final boolean hasFallback;
    private final CredentialWatch watch = new CredentialWatch(this::guard);
    private volatile @Nullable Current current;

    private record Current(AccessSettings settings, Map<String, String> passwords, ApiGuard guard) {}

    RequestAdmission(HttpApi api, AccessControl access, RouteRunner runner, boolean hasFallback) {
        this.api = api;
        this.access = access;
        this.runner = runner;
        this.hasFallback = hasFallback;
    }

    private ApiGuard guard() {
        Current last = current;
        AccessSettings settings = api.access();
        Map<String, String> passwords = api.settings().credentials();
        if (last == null || !last.settings.equals(settings) || !last.passwords.equals(passwords)) {
            last = new Current(settings, passwords, new ApiGuard(access, settings, passwords));
            current = last;
        }
        Part<ApiAuthenticator> own = api.authenticator().orElse(null);
        return own == null ? last.guard : last.guard.with(own);
    }

    /** The address of a request's client, also behind a trusted proxy. */
    String client(Exchange.Request request) {
        return guard().client(request);
    }

    boolean needsCredentials() {
        return guard().isRequired();
    }

    /** Whether {@link #admit} may block. */
    boolean mayBlock(Request request, Route route) {
        return guard().mayBlock(
                        request.getHeaders().get(HttpHeader.AUTHORIZATION), route.access() != Route.Access.ANYONE);
    }

    /**
     * Admits a request, or sends its refusal.
     *
     * @param cors the pages that are allowed; an API with a fallback checks origins itself
     * @return the callback that ends the admitted request; null if it was refused
     */
    @Nullable
    Callback admit(Request request, RouteTable.Match match, JettyExchange exchange, CorsPolicy cors, Callback end) {
        ApiGuard guard = guard();
        if (guard.hasOwnAuthenticator()) {
            exchange.present(match.variables(), exchange.request().headers());
            exchange.forbidSharedCaching();
        }
        if (!api.restrictsCaching()) {
            exchange.keepCachingOfSuccess();
        }
        Exchange.Request info = exchange.request();
        String crossSite = hasFallback ? null : cors.crossSiteRefusal(info);
        if (crossSite != null) {
            runner.refuse(exchange, 403, crossSite, audited(guard, match, exchange, true, end));
            return null;
        }
        Requirement requirement = requirement(match, info);
        Decision decision = checkPage(guard.decide(info, requirement), request, info, cors, requirement);
        Caller caller = decision.caller();
        Source source = decision.source();
        exchange.caller(caller, source == Source.PASSWORD ? lifetime -> guard.token(caller.user(), lifetime) : null);
        Decision.Refusal refusal = decision.refusal();
        if (refusal != null) {
            addHeaders(api.settings().headers(), exchange);
            addHeaders(refusal.headers(), exchange);
            runner.refuse(
                    exchange,
                    refusal.status(),
                    refusal.message(),
                    refusal.cause(),
                    audited(guard, match, exchange, true, end));
            return null;
        }
        if (hasFallback && source != Source.OPEN_API && !guard.hasOwnAuthenticator()) {
            Map<String, List<String>> headers = new LinkedHashMap<>(info.headers());
            headers.remove("authorization");
            exchange.present(info.variables(), headers);
        }
        if (source == Source.INTERNAL) {
            // The API that sent the request audits and watches it, under the name of the real caller.
            return end;
        }
        Callback last = audited(guard, match, exchange, AuditedRequest.changes(requirement, match.route()), end);
        Components server = request.getComponents();
        if (requirement.permission() != Permission.NONE) {
            return watched(exchange, info, source, server, last);
        }
        if (!guard.hasOwnAuthenticator()) {
            return last;
        }
        exchange.onAuthenticate(identified -> admitLate(exchange, identified, server));
        return Callback.from(() -> watch.remove(exchange), last);
    }

    /** The first recheck cannot be left to the watch, because a short request would be complete before it. */
    private void admitLate(JettyExchange exchange, Caller caller, Components server) {
        Decision decision = guard().recheck(exchange.request(), caller);
        Decision.Refusal refusal = decision.refusal();
        if (refusal != null) {
            ClusterException cause = refusal.cause();
            ErrorCode code = refusal.status() < 500 ? ErrorCode.UNAUTHORIZED : ErrorCode.UNAVAILABLE;
            throw cause != null ? cause : new ClusterException(code, refusal.message());
        }
        if (!decision.caller().equals(caller)) {
            throw new ClusterException(
                    ErrorCode.UNAUTHORIZED, "unauthorized: the caller's role has changed; send the request again");
        }
        exchange.caller(caller, null);
        watch.add(exchange, exchange.request(), server);
    }

    private Callback watched(
            JettyExchange exchange, Exchange.Request info, Source source, Components server, Callback last) {
        if (source == Source.REVOCABLE) {
            watch.add(exchange, info, server);
        } else {
            exchange.onEventStream(() -> watch.add(exchange, info, server));
        }
        return Callback.from(() -> watch.remove(exchange), last);
    }

    /** A foreign page is never the operator, but probes and the console's pages are still served. */
    private Decision checkPage(
            Decision decision, Request request, Exchange.Request info, CorsPolicy cors, Requirement requirement) {
        if (decision.source() != Source.OPEN_API) {
            return decision;
        }
        String refusal = HostNames.refusal(request, info, api);
        if (refusal == null && !hasFallback && !api.isPublicToPages()) {
            refusal = cors.readingRefusal(info);
        }
        if (refusal == null) {
            return decision;
        }
        return new Decision(
                Caller.ANONYMOUS,
                Source.NOTHING,
                requirement.permission() == Permission.NONE ? null : new Decision.Refusal(403, refusal, Map.of()));
    }

    private Requirement requirement(RouteTable.Match match, Exchange.Request request) {
        if (!hasFallback && request.method().equals("OPTIONS")) {
            return Requirement.NONE;
        }
        return match.route() == null && !hasFallback ? NO_ROUTE : api.requirement(match.route(), request);
    }

    private Callback audited(
            ApiGuard guard, RouteTable.Match match, JettyExchange exchange, boolean always, Callback end) {
        AuditLog log = access.audit();
        if (log == null || !log.records(exchange.caller())) {
            return end;
        }
        AuditedRequest.Subject subject =
                new AuditedRequest.Subject(api, guard.client(exchange.request()), match, always);
        return new AuditedRequest(log, subject, exchange, end);
    }

    private static void addHeaders(Map<String, List<String>> headers, JettyExchange exchange) {
        headers.forEach((name, values) -> values.forEach(value -> exchange.baseHeader(name, value)));
    }
}
