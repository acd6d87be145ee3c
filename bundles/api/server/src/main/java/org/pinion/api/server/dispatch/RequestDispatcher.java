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

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.RequestLog;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;
import org.pinion.api.server.requestlog.RequestLogger;
import org.pinion.api.server.transport.FirstRequestDeadline;
import org.pinion.api.server.transport.SocketConnector;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.http.Route;
import org.pinion.spi.http.internal.HeaderValue.Percent;
import org.pinion.spi.http.internal.NonBlockingHandler;

/**
 * Dispatches each request to its API: the one that owns the server and is served at all of its addresses, or a guest
 * that shares the request's address. Thread-safe.
 *
 * <p>Jetty calls this handler on the selector thread. Only a {@link NonBlockingHandler} is started there; every other
 * request goes to the {@link RequestWorkers}, or gets 503 if their queue is full.
 */
public final class RequestDispatcher extends Handler.Abstract.NonBlocking implements RequestLog {
    /** Attribute of a request: the thread that completed it, if that thread may block. */
    private static final String COMPLETED_BY = RequestDispatcher.class.getName() + ".completedBy";

    private final ApiHandler own;
    private final RequestWorkers workers;
    private final FirstRequestDeadline deadline;
    private volatile List<Guest> guests = List.of();

    /** Another API that shares some of the server's addresses. */
    public record Guest(ApiHandler api, List<Multiaddr> addresses) {
        public Guest {
            addresses = List.copyOf(addresses);
        }
    }

    public RequestDispatcher(ApiHandler own, FirstRequestDeadline deadline, RequestWorkers workers) {
        this.own = own;
        this.workers = workers;
        this.deadline = deadline;
    }

    public ApiHandler own() {
        return own;
    }

    public List<Guest> guests() {
        return guests;
    }

    public synchronized void add(Guest guest) {
        List<Guest> more = new ArrayList<>(guests);
        more.add(guest);
        guests = List.copyOf(more);
    }

    public synchronized void remove(Guest guest) {
        guests = guests.stream().filter(one -> !one.equals(guest)).toList();
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) {
        deadline.arrived(request.getConnectionMetaData().getConnection().getEndPoint());
        // Go's idle timeout counts between requests only
        request.addIdleTimeoutListener(timeout -> false);
        Completion completion = new Completion(request, callback);
        String raw = request.getHttpURI().getPath();
        String path = raw == null ? "/" : Percent.decode(raw, false);
        if (path == null) {
            dispatch(response, completion, () -> own.handle(request, response, completion, null));
            return true;
        }
        if (StartPages.isWanted(request, path) && StartPages.redirect(apisAt(request), response, callback)) {
            return true;
        }
        String method = request.getMethod().toUpperCase(Locale.ROOT);
        RouteTable.Match ours = own.router().find(method, path);
        if (ours.route() != null) {
            route(response, completion, method, path, ours);
            return true;
        }
        List<Runnable> deferred = new ArrayList<>();
        apisAt(request).forEach(api -> api.api().deferredRoutes().ifPresent(deferred::add));
        // It matches again even if nothing is deferred, because another request may just have completed the routes.
        Runnable again = () -> {
            deferred.forEach(Runnable::run);
            route(response, completion, method, path, own.router().find(method, path));
        };
        if (deferred.isEmpty()) {
            again.run();
        } else {
            dispatch(response, completion, again);
        }
        return true;
    }

    private void route(Response response, Completion completion, String method, String path, RouteTable.Match ours) {
        Request request = completion.request;
        ApiHandler api = ours.route() != null || guests.isEmpty() ? own : find(request, path);
        if (api != own) {
            request.setAttribute(RequestLogger.ATTRIBUTE, api.requestLog());
        }
        RouteTable.Match match = api == own ? ours : api.router().find(method, path);
        Route route = match.route();
        if (route != null && route.handler() instanceof NonBlockingHandler handler && !api.mayBlock(request, route)) {
            Route start = new Route(route.name(), route.method(), route.path(), route.access(), handler::start);
            ApiHandler.Target target =
                    new ApiHandler.Target(path, new RouteTable.Match(start, match.variables(), false));
            completion.selector = Thread.currentThread();
            api.handle(request, response, completion, target);
        } else {
            ApiHandler.Target target = new ApiHandler.Target(path, match);
            dispatch(response, completion, () -> api.handle(request, response, completion, target));
        }
    }

    private void dispatch(Response response, Completion completion, Runnable handling) {
        boolean queued = workers.offer(() -> {
            try {
                handling.run();
            } catch (RuntimeException | Error e) {
                completion.failed(e);
            }
        });
        if (!queued) {
            Response.writeError(
                    completion.request, response, completion.getCallback(), HttpStatus.SERVICE_UNAVAILABLE_503);
        }
    }

    /**
     * Jetty may call this on the selector, and writing a log line can block. So a worker writes the line, unless this is the
     * thread that completed the request. A line that does not fit into the workers' queue is dropped.
     */
    @Override
    public void log(Request request, Response response) {
        boolean mayBlock = Thread.currentThread().equals(request.getAttribute(COMPLETED_BY));
        own.requestLog().log(request, response, mayBlock ? Runnable::run : workers::offer);
    }

    /** The callback of a request. It is a blocking one, so a write that ends in it is not completed on the selector. */
    private static final class Completion extends Callback.Nested {
        private final Request request;

        /** The thread that started a non-blocking handler; null if a worker has the request. */
        private volatile @Nullable Thread selector;

        Completion(Request request, Callback callback) {
            super(callback);
            this.request = request;
        }

        @Override
        public void succeeded() {
            if (!Thread.currentThread().equals(selector)) {
                request.setAttribute(COMPLETED_BY, Thread.currentThread());
            }
            super.succeeded();
        }

        @Override
        public InvocationType getInvocationType() {
            return InvocationType.BLOCKING;
        }
    }

    private List<ApiHandler> apisAt(Request request) {
        if (guests.isEmpty()) {
            return List.of(own);
        }
        List<ApiHandler> here = new ArrayList<>(List.of(own));
        Optional<Multiaddr> address = SocketConnector.address(request);
        for (Guest guest : guests) {
            if (address.filter(guest.addresses::contains).isPresent()) {
                here.add(guest.api);
            }
        }
        return here;
    }

    private ApiHandler find(Request request, String path) {
        String method = request.getMethod();
        String asked = request.getHeaders().get("Access-Control-Request-Method");
        String wanted = method.equals("OPTIONS") && asked != null ? asked : method;
        ApiHandler nearest = own;
        int most = -1;
        for (ApiHandler one : apisAt(request)) {
            int near = nearness(one, wanted, path);
            if (near > most) {
                nearest = one;
                most = near;
            }
        }
        return nearest;
    }

    private static int nearness(ApiHandler api, String method, String path) {
        if (api.router().find(method, path).route() != null) {
            return Integer.MAX_VALUE;
        }
        return api.hasFallback() ? Integer.MAX_VALUE - 1 : api.router().nearness(path);
    }

    /** Returns why an API cannot share these addresses of the server, or null if it can. */
    public @Nullable String conflict(ApiHandler candidate, List<Multiaddr> addresses) {
        String reason = AddressSharing.conflict(own, candidate);
        for (Guest guest : guests) {
            boolean meets = guest.addresses.stream().anyMatch(addresses::contains);
            if (reason == null && meets && !guest.api.api().equals(candidate.api())) {
                reason = AddressSharing.conflict(guest.api, candidate);
            }
        }
        return reason;
    }
}
