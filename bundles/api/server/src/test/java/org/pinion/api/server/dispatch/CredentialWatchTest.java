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

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.Executor;
import org.eclipse.jetty.server.Components;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.api.server.auth.AccessControl;
import org.pinion.api.server.auth.ApiGuard;
import org.pinion.api.server.exchange.JettyExchange;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Authenticator;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.exec.MemoryBudget;
import org.pinion.spi.http.AccessSettings;
import org.pinion.spi.http.Exchange;

/**
 * The manual promises that a revocation takes effect within two seconds. On a simulated clock, a running request gets one of them to
 * end. The other is for the way to this peer, which {@code RevocationDelayTest} of the users' bundle checks.
 */
final class CredentialWatchTest {
    private static final long LIMIT_MILLIS = 1000;
    private static final Caller ADA = Caller.user("ada", Role.OWN, "token laptop");

    private final PriorityQueue<Timer> timers = new PriorityQueue<>(Comparator.comparingLong(Timer::dueMillis));
    private final List<String> ended = new ArrayList<>();
    private long nowMillis;
    private boolean revoked;

    private record Timer(long dueMillis, Runnable task) {}

    @ParameterizedTest
    @CsvSource({"0, false", "1, false", "499, false", "3600001, false", "1, true", "3600001, true"})
    void aRunningRequestIsStoppedAndThenCutOffInTime(long runningMillis, boolean checkBlocks) {
        AccessControl access =
                AccessControl.inMemory(InstantSource.fixed(Instant.EPOCH), List.of(new Tokens(checkBlocks)), null);
        ApiGuard guard = new ApiGuard(access, AccessSettings.DEFAULT, Map.of());
        Map<String, List<String>> headers = Map.of("authorization", List.of("Bearer " + "t".repeat(40)));
        Exchange.Request request =
                new Exchange.Request("POST", "/add", Map.of(), Map.of(), headers, "/add", "127.0.0.1");
        JettyExchange exchange = new JettyExchange(
                request, jetty(Request.class), jetty(Response.class), MemoryBudget.UNLIMITED, Exchange.Request::remote);
        exchange.caller(ADA, null);
        exchange.onStop(() -> ended.add("handler"));
        new CredentialWatch(() -> guard).add(exchange, request, jetty(Components.class));
        advance(runningMillis);
        assertThat(ended).isEmpty();

        revoked = true;
        advance(LIMIT_MILLIS);

        assertThat(ended).startsWith("handler", "connection");
    }

    private void advance(long millis) {
        long end = nowMillis + millis;
        while (!timers.isEmpty() && timers.element().dueMillis() <= end) {
            Timer next = timers.remove();
            nowMillis = next.dueMillis();
            next.task().run();
        }
        nowMillis = end;
    }

    /** Any part of a server whose timers run on the simulated clock, and which notes that a connection is closed. */
    private <T> T jetty(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
                    switch (method.getName()) {
                        case "schedule" ->
                            timers.add(new Timer(
                                    nowMillis + ((Duration) arguments[1]).toMillis(), (Runnable) arguments[0]));
                        case "close" -> ended.add("connection");
                        case "isRunning" -> {
                            return true;
                        }
                        case "contains" -> {
                            return false;
                        }
                        case "getExecutor" -> {
                            return (Executor) Runnable::run;
                        }
                        default -> {}
                    }
                    return method.getReturnType().isInterface() ? jetty(method.getReturnType()) : null;
                }));
    }

    private final class Tokens implements Authenticator {
        private final boolean blocks;

        Tokens(boolean blocks) {
            this.blocks = blocks;
        }

        @Override
        public String name() {
            return "tokens";
        }

        @Override
        public boolean isInUse() {
            return true;
        }

        @Override
        public boolean mayBlock(String bearerToken) {
            return blocks;
        }

        @Override
        public Optional<Caller> authenticate(String bearerToken, Exchange.Request request) {
            if (revoked) {
                throw new ClusterException(ErrorCode.UNAUTHORIZED, "the token has been revoked");
            }
            return Optional.of(ADA);
        }
    }
}
