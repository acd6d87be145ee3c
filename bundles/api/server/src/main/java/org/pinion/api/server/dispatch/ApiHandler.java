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

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.URIUtil;
import org.eclipse.jetty.util.thread.Scheduler;
import org.jspecify.annotations.Nullable;
import org.pinion.api.server.auth.AccessControl;
import org.pinion.api.server.auth.CorsPolicy;
import org.pinion.api.server.exchange.JettyExchange;
import org.pinion.api.server.exchange.TrailerSupport;
import org.pinion.api.server.requestlog.RequestLogger;
import org.pinion.api.server.transport.DisconnectAwareEndPoint;
import org.pinion.api.server.transport.HttpProtocols;
import org.pinion.api.server.transport.SocketConnector;
import org.pinion.common.Redaction;
import org.pinion.spi.cluster.internal.Versions;
import org.pinion.spi.exec.MemoryBudget;
import org.pinion.spi.exec.MemoryUse;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.HttpSettings;
import org.pinion.spi.http.Route;
import org.pinion.spi.observations.OperationListener;
import org.pinion.spi.observations.Span;

/** Handles the requests of one API: authentication, CORS, redirects, and the call of the route. */
public final class ApiHandler {

    private static final String SERVER = "pinion/" + Versions.FULL;

    private final HttpApi api;
    private final RequestAdmission admission;
    private final StoppedApis stoppedApis;
    private final MemoryBudget memory;
    private final Supplier<List<OperationListener>> listeners;
    private final RequestLogger requestLog;
    private volatile Routes routes;
    /** The fallback for requests that match no route; null if the API has none. */
    private final @Nullable Route otherwise;

    private volatile Live live;
    private final RouteRunner runner;
    private volatile boolean draining;

    /**
     * Creates the handler of an API.
     *
     * @param listeners notified of every request
     * @throws IOException if the request log cannot be opened
     */
    public ApiHandler(
            HttpApi api, AccessControl access, Supplier<List<OperationListener>> listeners, MemoryBudget memory)
            throws IOException {
        this(api, access, listeners, memory, new StoppedApis());
    }

    /** Creates a handler that returns 503 for the routes of stopped APIs that shared its address. */
    public ApiHandler(
            HttpApi api,
            AccessControl access,
            Supplier<List<OperationListener>> listeners,
            MemoryBudget memory,
            StoppedApis stoppedApis)
            throws IOException {
        this.api = api;
        this.stoppedApis = stoppedApis;
        this.memory = memory;
        this.listeners = listeners;
        this.requestLog = new RequestLogger(api, listeners);
        this.routes = Routes.of(api);
        this.otherwise = api.otherwise()
                .map(passing -> new Route("Otherwise", "*", "/", passing))
                .orElse(null);
        this.runner = new RouteRunner(api, otherwise);
        this.admission = new RequestAdmission(api, access, runner, otherwise != null);
        this.live = Live.of(api.settings());
    }

    /** The objects derived from an API's settings, rebuilt when the settings change. */
    private record Live(HttpSettings settings, CorsPolicy cors, CorsPolicy anonymousCors) {
        static Live of(HttpSettings settings) {
            CorsPolicy cors = new CorsPolicy(settings.cors());
            return new Live(settings, cors, cors.withoutWildcard());
        }
    }

    private Live live() {
        Live last = live;
        HttpSettings now = api.settings();
        if (!last.settings.equals(now)) {
            last = Live.of(now);
            live = last;
        }
        return last;
    }

    private CorsPolicy cors(boolean withCredentials) {
        return withCredentials || api.isPublicToPages() ? live().cors : live().anonymousCors;
    }

    public HttpApi api() {
        return api;
    }

    /** The caller that closes the server, or removes the API from it, must also close this log. */
    public RequestLogger requestLog() {
        return requestLog;
    }

    RouteTable router() {
        Routes current = routes;
        if (current.revision != api.routesRevision()) {
            current = Routes.of(api);
            routes = current;
        }
        return current.router;
    }

    /** The revision is read first, so routes that change meanwhile are read again by the next request. */
    private record Routes(long revision, RouteTable router) {
        static Routes of(HttpApi api) {
            return new Routes(api.routesRevision(), new RouteTable(api.routes(), api::derivesHead));
        }
    }

    /** Whether the API has a fallback for requests that match no route. */
    boolean hasFallback() {
        return otherwise != null;
    }

    /** Whether the check of a request's credential may block. */
    boolean mayBlock(Request request, Route route) {
        return admission.mayBlock(request, route);
    }

    /** The decoded path of a request and its match in this API's {@link #router}. */
    record Target(String path, RouteTable.Match match) {}

    /**
     * Handles a request.
     *
     * @param target null if the path cannot be decoded
     */
    void handle(Request request, Response response, Callback callback, @Nullable Target target) {
        Span span = Span.begin(listeners.get(), request.getHeaders().get("traceparent"));
        if (span != null) {
            request.setAttribute(RequestLogger.SPAN, span);
        }
        Span before = Span.enter(span);
        try {
            answer(request, response, callback, target);
        } finally {
            Span.enter(before);
        }
    }

    private void answer(Request request, Response response, Callback callback, @Nullable Target target) {
        EndPoint endPoint = request.getConnectionMetaData().getConnection().getEndPoint();
        if (otherwise == null) {
            response.getHeaders().put("Server", SERVER);
        }
        if (draining && request.getConnectionMetaData().getHttpVersion() == HttpVersion.HTTP_1_1) {
            response.getHeaders().put("Connection", "close");
        }
        Exchange.Request info = info(request, target == null ? "/" : target.path);
        JettyExchange exchange = new JettyExchange(info, request, response, memory, admission::client);
        DisconnectAwareEndPoint socket = DisconnectAwareEndPoint.of(request);
        Callback ended = callback;
        if (socket != null) {
            socket.requestBegins(request.getConnectionMetaData().getHttpVersion());
            ended = Callback.from(callback, socket::requestEnds);
        }
        Callback last = exchange.afterBody(ended);
        if (HttpProtocols.isTooLarge(request, live().settings, api.maxRequestLineBytes())) {
            Response.writeError(request, response, last, HttpStatus.REQUEST_HEADER_FIELDS_TOO_LARGE_431);
            return;
        }
        Callback timed = withDeadline(request, socket == null ? endPoint : socket, last);
        if (target == null) {
            runner.refuse(
                    exchange,
                    400,
                    "path is not well encoded: "
                            + Redaction.redact(
                                    String.valueOf(request.getHttpURI().getPath())),
                    timed);
            return;
        }
        RouteTable.Match match = target.match;
        if (match.route() != null) {
            request.setAttribute(RequestLogger.ROUTE, match.route().name());
        }
        CorsPolicy cors = cors(admission.needsCredentials());
        Callback end = admission.admit(request, match, exchange, cors, timed);
        if (end == null) {
            return;
        }
        if (otherwise != null) {
            route(request, response, match, exchange, end);
        } else if (CorsPolicy.isPreflight(info)) {
            cors.preflight(info, exchange::header);
            exchange.status(204);
            exchange.finish(end);
        } else {
            cors(exchange.caller().isAuthenticated()).actual(info, exchange::baseHeader);
            route(request, response, match, exchange, end);
        }
    }

    /** Closes each connection after its next response; completes when the running requests have ended. */
    public CompletableFuture<Void> drain() {
        draining = true;
        return runner.ended();
    }

    /** Whether requests are refused because the API is stopping. */
    public boolean isStopping() {
        return runner.isStopping();
    }

    /** Ends the running requests with an error and waits briefly for them. */
    public void stop() {
        runner.stop();
    }

    /** Completes when the requests that are running now have ended. */
    public CompletableFuture<Void> ended() {
        return runner.ended();
    }

    private void route(
            Request request, Response response, RouteTable.Match match, JettyExchange exchange, Callback end) {
        String path = exchange.request().path();
        String query = request.getHttpURI().getQuery();
        String tail = query == null ? "" : "?" + query;
        String cleaned = api.cleansPaths() ? RequestTargets.clean(path) : path;
        if (api.cleansPaths() && path.length() > 1 && path.endsWith("/") && cleaned.length() > 1) {
            String target = URIUtil.encodePath(cleaned.substring(0, cleaned.length() - 1));
            if (cleaned.equals(path) && TrailerSupport.of(request) == TrailerSupport.DROPS_TRAILERS) {
                // relative, because a proxy may serve the API under a path prefix
                target = ".." + target.substring(target.lastIndexOf('/'));
            }
            redirect(exchange, 307, target + tail, end);
            return;
        }
        if (!cleaned.equals(path)) {
            redirect(exchange, 301, URIUtil.encodePath(cleaned) + tail, end);
            return;
        }
        if (match.route() == null && otherwise != null) {
            runner.run(otherwise, handler(null, otherwise, request, response, exchange), exchange, end);
            return;
        }
        if (match.route() == null && match.wrongMethod()) {
            exchange.status(405).header("Allow", router().allowed(path));
            exchange.finish(end);
            return;
        }
        live().settings.headers().forEach((name, values) -> values.forEach(value -> exchange.baseHeader(name, value)));
        Route route = match.route();
        if (route == null) {
            String missed = stoppedApis.find(
                    SocketConnector.address(request), exchange.request().method(), cleaned);
            if (missed == null) {
                runner.refuse(exchange, 404, api.unknownRouteMessage(path), end);
            } else {
                exchange.baseHeader("Retry-After", "1");
                runner.refuse(exchange, 503, missed + " is not running", end);
            }
            return;
        }
        exchange.present(match.variables(), exchange.request().headers());
        if (exchange.request().method().equals("HEAD") && route.method().equals("GET")) {
            exchange.omitBody();
        }
        runner.run(route, handler(route, route, request, response, exchange), exchange, end);
    }

    /** {@code matched} is null for the fallback. */
    private Route.Handler handler(
            @Nullable Route matched, Route route, Request request, Response response, JettyExchange exchange) {
        return given -> {
            Optional<MemoryUse> use = api.memoryUse(matched, exchange.request());
            return use.isEmpty()
                    ? route.handler().handle(exchange)
                    : new ReservingHandler(request, response, exchange, route.handler(), use.get())
                            .handle(api.authenticator().isPresent());
        };
    }

    private static void redirect(JettyExchange exchange, int status, String location, Callback end) {
        exchange.status(status).header("Location", location);
        if (status == 307 && exchange.request().method().equals("GET")) {
            String text = location.replace("&", "&amp;").replace("\"", "&#34;").replace("<", "&lt;");
            byte[] page = ("<a href=\"" + text + "\">Temporary Redirect</a>.\n").getBytes(StandardCharsets.UTF_8);
            exchange.header("Content-Type", "text/html; charset=utf-8");
            exchange.header("Content-Length", Integer.toString(page.length));
            exchange.write(ByteBuffer.wrap(page));
        }
        exchange.finish(end);
    }

    /** Closes the connection when the exchange exceeds the read or write timeout. */
    private Callback withDeadline(Request request, EndPoint endPoint, Callback callback) {
        HttpSettings.Timeouts timeouts = live().settings.timeouts();
        Duration limit = shorter(timeouts.read(), timeouts.write());
        if (limit.isZero()) {
            return callback;
        }
        Scheduler.Task task = request.getComponents()
                .getScheduler()
                .schedule(
                        () -> endPoint.close(
                                new TimeoutException("request took longer than " + limit.toMillis() + " ms")),
                        limit.toMillis(),
                        TimeUnit.MILLISECONDS);
        return Callback.from(callback, task::cancel);
    }

    private static Duration shorter(Duration a, Duration b) {
        if (a.isZero() || b.isZero()) {
            return a.plus(b);
        }
        return a.compareTo(b) < 0 ? a : b;
    }

    private static Exchange.Request info(Request request, String path) {
        Map<String, List<String>> headers = new LinkedHashMap<>();
        for (HttpField field : request.getHeaders()) {
            headers.computeIfAbsent(field.getName().toLowerCase(Locale.ROOT), name -> new ArrayList<>(1))
                    .add(field.getValue() == null ? "" : field.getValue());
        }
        String authority = request.getHttpURI().getAuthority();
        // HTTP/2 has no Host header
        headers.computeIfAbsent("host", name -> authority == null ? List.of() : List.of(authority));
        return new Exchange.Request(
                request.getMethod().toUpperCase(Locale.ROOT),
                path,
                Map.of(),
                RequestTargets.query(request.getHttpURI().getQuery()),
                headers,
                String.valueOf(request.getHttpURI().getPathQuery()),
                RequestLogger.remote(request));
    }
}
