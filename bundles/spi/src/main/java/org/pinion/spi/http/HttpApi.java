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
package org.pinion.spi.http;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;
import org.pinion.spi.ClusterException;
import org.pinion.spi.PluginApi;
import org.pinion.spi.access.Requirement;
import org.pinion.spi.exec.MemoryUse;
import org.pinion.spi.part.Part;

/**
 * An HTTP API: the server opens its listeners when the service appears and closes them when it goes.
 *
 * <p>APIs whose settings name the same address share its listener, each with its own routes. They have to agree on what
 * belongs to a connection (TLS, users, limits of headers, time limits before a request) and may not both answer the same
 * request; otherwise the API that came last does not listen there, with a reason that names both. One that is to be part of
 * another's address gives that one's {@link #settings}.
 */
@PluginApi
@ConsumerType
public interface HttpApi {
    /** Name for logs, for example {@code restapi}. */
    String name();

    /** Listeners, authentication, limits. */
    HttpSettings settings();

    /** Whether the API requires authentication; read for every request. A section that includes the template {@code access} sets it. */
    default AccessSettings access() {
        return AccessSettings.DEFAULT;
    }

    /**
     * Whether every web page may read what this API serves without credentials, as from a gateway. Only then does {@code *} in
     * {@code allowed_hosts} and {@code cors_allowed_origins} apply to requests without credentials. Must not block.
     */
    default boolean isPublicToPages() {
        return false;
    }

    /**
     * The authenticator of this API alone: {@link Part#of} a fixed one, or a service. With one, the API always requires authentication,
     * and accepts neither the peer's tokens nor {@code basic_auth_credentials}. While the part is absent, requests that need a caller get
     * status 503. It is read for every request, and must not block.
     */
    default Optional<Part<ApiAuthenticator>> authenticator() {
        return Optional.empty();
    }

    /**
     * The query parameters and headers whose values the server keeps out of its logs. They count on every path, so that a mistyped request
     * reveals nothing either. Must not block.
     */
    default Set<String> secretParameters() {
        return Set.of();
    }

    /** The routes; the first that fits is taken. */
    List<Route> routes();

    /**
     * Whether a GET route also serves the HEAD requests that no route takes; by default it does unless the API has an {@link #otherwise}
     * handler. The handler sees the method HEAD. Its first write sends only the status and the headers, and then the exchange stops as
     * if the client had left. Must not block.
     */
    default boolean derivesHead(Route route) {
        return otherwise().isEmpty();
    }

    /**
     * What a request requires of its caller. By default, a route for {@link Route.Access#ANYONE} requires nothing and every other
     * is for administrators. {@code OPTIONS} requires nothing, because browsers send preflights without credentials; only an API
     * with an {@link #otherwise} handler is asked about that method. Must not block.
     *
     * @param route the route that fits; null for a request that goes to {@link #otherwise}
     * @param request for an API whose routes serve several commands
     */
    default Requirement requirement(@Nullable Route route, Exchange.Request request) {
        boolean open = request.method().equals("OPTIONS") || (route != null && route.access() == Route.Access.ANYONE);
        return open ? Requirement.NONE : Requirement.ADMIN;
    }

    /**
     * The memory that a request needs while {@link Route.Handler#handle} runs: {@link MemoryUse#UPLOAD}, {@link MemoryUse#LISTING} or none.
     * The request waits for it without a thread, and gets status 503 if that takes too long. Must not block.
     *
     * <p>If the API has its own {@link #authenticator}, all anonymous requests count as one owner in the budget. While others wait, the server
     * aborts an upload that is still anonymous after five seconds; see {@link Exchange#authenticate}.
     *
     * @param route as for {@link #requirement}
     */
    default Optional<MemoryUse> memoryUse(@Nullable Route route, Exchange.Request request) {
        return Optional.empty();
    }

    /**
     * A number that changes whenever {@link #routes} would return other routes. The server compares it for every request and then
     * reads the routes again, without closing connections. Must not block.
     */
    default long routesRevision() {
        return 0;
    }

    /**
     * The action that adds the routes which this API has not declared yet; empty once {@link #routes} is complete. Before the server
     * treats a request as unmatched, it runs the action on a thread that may block, possibly on several at once. Must not block.
     */
    default Optional<Runnable> deferredRoutes() {
        return Optional.empty();
    }

    /**
     * Whether the server redirects paths with empty parts, dots or a slash at the end to the clean one. An API to which
     * such paths mean something says no and gets them as they came.
     */
    default boolean cleansPaths() {
        return true;
    }

    /**
     * Whether the server marks the responses to requests with a credential as {@code private}. With false, a response with a status of 2xx
     * or 304 has exactly the caching headers that its handler has set, or none, unless the handler calls
     * {@link Exchange#forbidSharedCaching}. Must not block.
     */
    default boolean restrictsCaching() {
        return true;
    }

    /**
     * Longest request line in bytes, for an API whose clients put long lists into it; HTTP/2 has no such lines. Such an
     * API's {@code maxHeaderBytes} is for the headers alone. 0 = the line counts as a header.
     */
    default int maxRequestLineBytes() {
        return 0;
    }

    /**
     * Takes every request that no route fits, whatever its method and path. An API that has one speaks for somebody else:
     * preflights come here too, and answers carry no header of the server's own. While the API requires authentication, the
     * server removes the header {@code Authorization} from its requests, unless the API has its own {@link #authenticator}.
     */
    default Optional<Route.Handler> otherwise() {
        return Optional.empty();
    }

    /** The message of the status 404 for a path that has no route. Must not block. */
    default String unknownRouteMessage(String path) {
        return "not found";
    }

    /** Answers what no route takes, an error of a handler, or a refused request, in the API's own form. */
    void fail(Exchange exchange, int status, String message);

    /**
     * Reports the failure of a handler, or a refusal by the API's own {@link #authenticator}. An API whose errors have more than a status
     * and a message throws its own subclass, and recognizes it here.
     */
    default void fail(Exchange exchange, ClusterException failure) {
        fail(exchange, failure.httpStatus(), failure.getMessage());
    }
}
