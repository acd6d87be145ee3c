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

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.api.server.auth.Decision.Refusal;
import org.pinion.spi.ClusterException;
import org.pinion.spi.access.Caller;
import org.pinion.spi.http.ApiAuthenticator;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.part.Part;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Identifies the callers of an API that has its own {@link ApiAuthenticator}. Thread-safe; may block. */
final class OwnAuthentication {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.api.server");

    private final AccessControl access;
    private final Part<ApiAuthenticator> part;

    OwnAuthentication(AccessControl access, Part<ApiAuthenticator> part) {
        this.access = access;
        this.part = part;
    }

    /** Identifies the caller of a new request, within the limit of failed logins of its client's address. */
    Decision authenticate(Exchange.Request request, String client) {
        return withAuthenticator(authenticator -> {
            boolean isLimited = authenticator.isGuessable();
            long waitSeconds = isLimited ? access.logins().waitSeconds(client) : 0;
            if (waitSeconds > 0) {
                return ApiGuard.tooManyFailures(client, waitSeconds);
            }
            Decision decision = ask(authenticator, () -> authenticator.authenticate(request));
            if (isLimited && isFailedLogin(decision.refusal(), request)) {
                // The credential may be anywhere in the request.
                access.logins().failed(client, request.rawTarget() + request.headers());
            }
            return decision;
        });
    }

    private static boolean isFailedLogin(@Nullable Refusal refusal, Exchange.Request request) {
        return refusal != null
                && refusal.status() < 500
                && (refusal.cause() != null || request.header("authorization").isPresent());
    }

    Decision recheck(Exchange.Request request, Caller caller) {
        return withAuthenticator(authenticator -> ask(authenticator, () -> authenticator.recheck(request, caller)));
    }

    private Decision withAuthenticator(Function<ApiAuthenticator, Decision> check) {
        // Without the cluster's records, a revoked key would be accepted.
        Optional<String> joining = access.joining();
        if (joining.isPresent()) {
            return ApiGuard.unavailable(joining.get());
        }
        try {
            ApiAuthenticator authenticator = part.now();
            return authenticator == null
                    ? ApiGuard.unavailable(
                            "the credential cannot be checked, because this API's authenticator is not running; try again")
                    : check.apply(authenticator);
        } catch (RuntimeException | LinkageError e) {
            // The message may quote the credential.
            LOG.warn(
                    "authenticator={} failed with {}", part.name(), e.getClass().getName());
            return ApiGuard.unavailable("this API's authenticator failed; try again");
        }
    }

    private static Decision ask(ApiAuthenticator authenticator, Supplier<Optional<Caller>> check) {
        try {
            return check.get()
                    .filter(caller -> caller.kind() != Caller.Kind.ANONYMOUS)
                    .map(caller -> Decision.accepted(caller, Decision.Source.REVOCABLE))
                    .orElseGet(() -> Decision.refused(
                            401,
                            "unauthorized: the request has no valid credential of this API",
                            challenge(authenticator)));
        } catch (ClusterException e) {
            Map<String, List<String>> headers = e.httpStatus() == 401 ? challenge(authenticator) : Map.of();
            return new Decision(
                    Caller.ANONYMOUS, Decision.Source.NOTHING, new Refusal(e.httpStatus(), e.getMessage(), headers, e));
        }
    }

    private static Map<String, List<String>> challenge(ApiAuthenticator authenticator) {
        return Map.of("WWW-Authenticate", authenticator.challenge().stream().toList());
    }
}
