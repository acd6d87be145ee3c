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

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.eclipse.jetty.server.Components;
import org.jspecify.annotations.Nullable;
import org.pinion.api.server.auth.ApiGuard;
import org.pinion.api.server.auth.Decision;
import org.pinion.api.server.exchange.JettyExchange;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.http.Exchange;

/**
 * Ends the running requests of an API when their credentials are revoked or expire. One timer serves all of them, and it runs only
 * while there are any. Thread-safe.
 */
final class CredentialWatch {
    private static final Duration INTERVAL = Duration.ofMillis(500);

    private final Supplier<ApiGuard> guard;
    private final Map<JettyExchange, Watched> watched = new ConcurrentHashMap<>();
    private final AtomicBoolean blockingChecksRun = new AtomicBoolean();

    /** The server whose timer is set; null if none is. A guest API is served by several, and any of them may stop. */
    private final AtomicReference<@Nullable Components> timer = new AtomicReference<>();

    private record Watched(Exchange.Request request, Components server) {}

    CredentialWatch(Supplier<ApiGuard> guard) {
        this.guard = guard;
    }

    /** Watches an exchange until {@link #remove}; {@code request} is its request with the credential. */
    void add(JettyExchange exchange, Exchange.Request request, Components server) {
        watched.put(exchange, new Watched(request, server));
        schedule(server);
    }

    void remove(JettyExchange exchange) {
        watched.remove(exchange);
    }

    private void schedule(Components server) {
        Components set = timer.get();
        if ((set == null || !set.getScheduler().isRunning()) && timer.compareAndSet(set, server)) {
            server.getScheduler().schedule(() -> tick(server.getExecutor()), INTERVAL);
        }
    }

    private void tick(Executor executor) {
        timer.set(null);
        watched.values().stream().findAny().ifPresent(any -> schedule(any.server));
        check(false);
        // An authenticator that waits for its issuer must not delay the revocation of other credentials.
        if (!watched.isEmpty() && blockingChecksRun.compareAndSet(false, true)) {
            try {
                executor.execute(this::checkBlocking);
            } catch (RejectedExecutionException stopping) {
                blockingChecksRun.set(false);
            }
        }
    }

    private void checkBlocking() {
        try {
            check(true);
        } finally {
            blockingChecksRun.set(false);
        }
    }

    private void check(boolean blocking) {
        ApiGuard current = guard.get();
        watched.forEach((exchange, entry) -> {
            Exchange.Request request = entry.request;
            if (current.mayBlock(request.header("authorization").orElse(null), true) == blocking) {
                check(exchange, current.recheck(request, exchange.caller()));
            }
        });
    }

    private static void check(JettyExchange exchange, Decision now) {
        Decision.Refusal refusal = now.refusal();
        if (refusal != null) {
            exchange.revoke(refusal.status() < 500 ? ErrorCode.UNAUTHORIZED : ErrorCode.UNAVAILABLE, refusal.message());
        } else if (now.source() != Decision.Source.OPEN_API && !now.caller().equals(exchange.caller())) {
            exchange.revoke(
                    ErrorCode.UNAUTHORIZED, "unauthorized: the caller's role has changed; send the request again");
        }
    }
}
