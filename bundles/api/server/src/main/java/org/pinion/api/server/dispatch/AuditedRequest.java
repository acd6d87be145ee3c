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
import java.util.stream.Collectors;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;
import org.pinion.api.server.exchange.JettyExchange;
import org.pinion.api.server.exchange.RequestOutcome;
import org.pinion.api.server.requestlog.RequestSecrets;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.access.Requirement;
import org.pinion.spi.access.internal.AuditEntry;
import org.pinion.spi.access.internal.AuditLog;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.Route;

/** Completes a request, and writes its audit entry if it may have changed something or was refused. */
final class AuditedRequest extends Callback.Nested {
    private static final String KUBO_PREFIX = "/api/v0/";
    private static final int MAX_CHARS = 512;
    private static final int MAX_ARGUMENTS = 4;

    private final AuditLog log;
    private final Subject subject;
    private final JettyExchange exchange;

    /**
     * What is known of a request before it runs.
     *
     * @param always whether the request gets an entry even if it succeeds
     */
    record Subject(HttpApi api, String client, RouteTable.Match match, boolean always) {}

    AuditedRequest(AuditLog log, Subject subject, JettyExchange exchange, Callback callback) {
        super(callback);
        this.log = log;
        this.subject = subject;
        this.exchange = exchange;
    }

    /** Whether a request may change something. The HTTP method decides only for administrators' routes, which also read. */
    static boolean changes(Requirement requirement, @Nullable Route route) {
        return switch (requirement.permission()) {
            case NONE, READ -> false;
            case ADD, WRITE -> true;
            case ADMIN ->
                route == null
                        || !(route.method().equals("GET") || route.method().equals("HEAD"));
        };
    }

    @Override
    public void succeeded() {
        record();
        super.succeeded();
    }

    @Override
    public void failed(Throwable failure) {
        exchange.failed(500, "the connection ended before the response was complete");
        record();
        super.failed(failure);
    }

    private void record() {
        RequestOutcome outcome = exchange.outcome();
        int status = outcome.status();
        String target = outcome.target();
        // An event stream lasts until its credential ends, which an issuer's does every few minutes.
        boolean refused = (status == 401 || status == 403) && !exchange.hasStreamedEvents();
        // A handler that names a target has acted on it, as when readers revoke their own tokens.
        if (!subject.always && target == null && !refused && !exchange.isAuthenticatedByHandler()) {
            return;
        }
        String message = outcome.message();
        if (status >= 400 && message.isEmpty()) {
            message = HttpStatus.getMessage(status);
        }
        Exchange.Request request = exchange.request();
        log.record(new AuditEntry(
                exchange.caller(),
                subject.client.isEmpty() ? "unix" : subject.client,
                subject.api.name(),
                cut(action(request)),
                cut(target == null ? defaultTarget(request) : target),
                status,
                cut(message.isEmpty() ? "" : RequestSecrets.message(subject.api, request, message))));
    }

    private String action(Exchange.Request request) {
        Route route = subject.match.route();
        if (request.path().startsWith(KUBO_PREFIX)) {
            return request.path().substring(KUBO_PREFIX.length());
        }
        return route == null ? request.method() : route.name();
    }

    private String defaultTarget(Exchange.Request request) {
        if (request.path().startsWith(KUBO_PREFIX)) {
            // Other arguments can be secrets, as those of "config" and "pin/remote/service/add" are.
            List<String> arguments = request.query().getOrDefault("arg", List.of());
            String shown = arguments.stream()
                    .limit(MAX_ARGUMENTS)
                    .filter(AuditedRequest::namesContent)
                    .collect(Collectors.joining(" "));
            return arguments.size() > MAX_ARGUMENTS
                    ? shown + " and " + (arguments.size() - MAX_ARGUMENTS) + " more"
                    : shown;
        }
        return subject.match.route() == null
                ? request.path()
                : String.join("/", subject.match.variables().values());
    }

    private static boolean namesContent(String argument) {
        if (argument.startsWith("/ipfs/") || argument.startsWith("/ipns/")) {
            return true;
        }
        try {
            var unused = Cid.parse(argument);
            return true;
        } catch (IllegalArgumentException other) {
            return false;
        }
    }

    private static String cut(String text) {
        return text.length() <= MAX_CHARS ? text : text.substring(0, MAX_CHARS) + "...";
    }
}
