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
package org.pinion.api.server;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Authenticator;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Requirement;
import org.pinion.spi.access.Role;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.http.AccessSettings;
import org.pinion.spi.http.ApiAuthenticator;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.HttpSettings;
import org.pinion.spi.http.Route;
import org.pinion.spi.http.internal.NonBlockingHandler;
import org.pinion.spi.part.Part;

/** An API with one route for each kind of requirement, and an authenticator whose tokens a test sets. */
final class GuardedApi implements HttpApi, Authenticator {
    static final String PREFIX = "a-token-that-nobody-can-guess-00-";

    private static final Map<String, Requirement> REQUIREMENTS = Map.of(
            "Open", Requirement.NONE,
            "Mine", Requirement.scoped(Permission.READ),
            "Token", Requirement.scoped(Permission.READ),
            "Events", Requirement.scoped(Permission.READ),
            "All", Requirement.unscoped(Permission.READ),
            "Remove", Requirement.scoped(Permission.WRITE),
            "Late", Requirement.scoped(Permission.ADD),
            "Upload", Requirement.scoped(Permission.ADD));

    final Map<String, Caller> tokens = new ConcurrentHashMap<>();
    final Semaphore running = new Semaphore(0);
    volatile HttpSettings settings = EchoApi.settings("/ip4/127.0.0.1/tcp/0");
    volatile AccessSettings access = AccessSettings.DEFAULT;
    volatile boolean inUse = true;
    volatile boolean blocks;
    volatile boolean revocable = true;
    volatile boolean hasFallback;
    volatile @Nullable Part<ApiAuthenticator> own;
    volatile @Nullable ClusterException reported;
    volatile @Nullable RuntimeException failure;

    /** Creates a token of the user ada, and returns its header line. */
    String bearer(Role role) {
        tokens.put(PREFIX + role, Caller.user("ada", role, "token " + role.text()));
        return "Authorization: Bearer " + PREFIX + role + "\r\n";
    }

    static String basic(String pair) {
        return "Authorization: Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8))
                + "\r\n";
    }

    void password(String user, String password) {
        settings = EchoApi.with(settings, Optional.empty(), Map.of(user, password), Optional.empty());
    }

    @Override
    public String name() {
        return "guarded";
    }

    @Override
    public boolean isInUse() {
        return inUse;
    }

    @Override
    public boolean mayBlock(String bearerToken) {
        return blocks;
    }

    @Override
    public boolean isRevocable() {
        return revocable;
    }

    @Override
    public Optional<Caller> authenticate(String bearerToken, Exchange.Request request) {
        RuntimeException fault = failure;
        if (fault != null) {
            throw fault;
        }
        Caller caller = tokens.get(bearerToken);
        if (caller == null && bearerToken.startsWith(PREFIX)) {
            throw new ClusterException(ErrorCode.UNAUTHORIZED, "the token was revoked");
        }
        return Optional.ofNullable(caller);
    }

    @Override
    public HttpSettings settings() {
        return settings;
    }

    @Override
    public AccessSettings access() {
        return access;
    }

    @Override
    public Requirement requirement(@Nullable Route route, Exchange.Request request) {
        Requirement declared = route == null ? null : REQUIREMENTS.get(route.name());
        return declared == null ? HttpApi.super.requirement(route, request) : declared;
    }

    @Override
    public List<Route> routes() {
        return List.of(
                new Route("OwnHead", "HEAD", "/all", call -> text(call, 202, "")),
                new Route("Open", "GET", "/open", GuardedApi::describe),
                new Route("Mine", "GET", "/mine", (NonBlockingHandler) GuardedApi::describe),
                new Route("All", "GET", "/all", GuardedApi::describe),
                new Route("Undeclared", "GET", "/undeclared", GuardedApi::describe),
                new Route("Remove", "DELETE", "/things/{id}", GuardedApi::describe),
                new Route(
                        "Token",
                        "POST",
                        "/token",
                        call -> text(call, 200, call.token(null).orElse("none"))),
                new Route("Late", "POST", "/late", GuardedApi::failLate),
                new Route("Upload", "POST", "/upload", this::upload),
                new Route("Events", "GET", "/events", this::events));
    }

    @Override
    public Optional<Route.Handler> otherwise() {
        return hasFallback
                ? Optional.of(call ->
                        text(call, 200, "headers " + call.request().headers().keySet()))
                : Optional.empty();
    }

    private static CompletionStage<Void> describe(Exchange exchange) {
        Caller caller = exchange.caller();
        exchange.request().header("x-target").ifPresent(exchange::auditTarget);
        return text(
                exchange,
                200,
                caller.kind() + " " + caller.user() + " on "
                        + Thread.currentThread().getName());
    }

    private static CompletionStage<Void> failLate(Exchange exchange) {
        exchange.auditTarget("the root");
        exchange.announceTrailer("X-Stream-Error");
        return exchange.write(ByteBuffer.wrap(new byte[1])).thenRun(() -> {
            throw new ClusterException(
                    ErrorCode.STORAGE, "disk full at " + exchange.request().rawTarget());
        });
    }

    private CompletionStage<Void> upload(Exchange exchange) throws IOException {
        InputStream body = exchange.body();
        running.release();
        if (exchange.request().header("x-refuse").isPresent()) {
            throw new ClusterException(ErrorCode.BAD_REQUEST, "it begins with " + body.read());
        }
        return text(exchange, 200, "read " + body.readAllBytes().length);
    }

    private CompletionStage<Void> events(Exchange exchange) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        exchange.header("Content-Type", "text/event-stream").onStop(() -> ended.complete(null));
        return exchange.write(ByteBuffer.wrap(new byte[] {':'})).thenCompose(sent -> {
            running.release();
            return ended;
        });
    }

    private static CompletionStage<Void> text(Exchange exchange, int status, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        exchange.status(status).header("Content-Length", Integer.toString(bytes.length));
        return exchange.write(ByteBuffer.wrap(bytes));
    }

    @Override
    public void fail(Exchange exchange, int status, String message) {
        var unused = text(exchange, status, status + ": " + message);
    }

    @Override
    public void fail(Exchange exchange, ClusterException error) {
        reported = error;
        HttpApi.super.fail(exchange, error);
    }

    @Override
    public Optional<Part<ApiAuthenticator>> authenticator() {
        return Optional.ofNullable(own);
    }
}
