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

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.api.server.RawRequests.send;

import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.pinion.api.server.auth.AccessControl;
import org.pinion.api.server.dispatch.ApiHandler;
import org.pinion.exec.FairMemoryBudget;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Requirement;
import org.pinion.spi.access.Role;
import org.pinion.spi.access.internal.AuditEntry;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.exec.MemoryUse;
import org.pinion.spi.http.AccessSettings;
import org.pinion.spi.http.ApiAuthenticator;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.HttpSettings;
import org.pinion.spi.http.Route;
import org.pinion.spi.part.Part;

/** Requests without a credential in their head, to an API that has its own authenticator. */
@Timeout(30)
class AnonymousRequestsTest {
    private static final Caller BOB = Caller.user("keys:bob", Role.OWN, "key 1");

    /** It has room for two uploads of unknown length, and one owner gets only one of them. */
    private static final long BUDGET_BYTES = 24 << 20;

    private static final String LARGE = "Content-Length: 9000000\r\n";

    private final ScheduledExecutorService timers = Executors.newSingleThreadScheduledExecutor();
    private final FairMemoryBudget budget = new FairMemoryBudget(BUDGET_BYTES, timers);
    private final BlockingQueue<AuditEntry> audit = new LinkedBlockingQueue<>();
    private final Semaphore arrived = new Semaphore(0);
    private final Semaphore admitted = new Semaphore(0);
    private final Semaphore authenticated = new Semaphore(0);
    private final List<Socket> sockets = new ArrayList<>();
    private volatile boolean isRevoked;
    private volatile boolean restrictsCaching = true;
    private ApiServer server;

    private final class Forms implements HttpApi, ApiAuthenticator {
        @Override
        public String name() {
            return "forms";
        }

        @Override
        public HttpSettings settings() {
            return EchoApi.settings("/ip4/127.0.0.1/tcp/0");
        }

        @Override
        public AccessSettings access() {
            return new AccessSettings(AccessSettings.Authentication.AUTO, List.of(Multiaddr.parse("/ip4/127.0.0.1")));
        }

        @Override
        public Optional<Part<ApiAuthenticator>> authenticator() {
            return Optional.of(Part.of(this));
        }

        @Override
        public Optional<Caller> authenticate(Exchange.Request request) {
            return request.header("authorization").map(header -> BOB);
        }

        @Override
        public Optional<Caller> recheck(Exchange.Request request, Caller caller) {
            return isRevoked ? Optional.empty() : Optional.of(caller);
        }

        @Override
        public Requirement requirement(@Nullable Route route, Exchange.Request request) {
            return request.header("authorization").isPresent() ? Requirement.scoped(Permission.ADD) : Requirement.NONE;
        }

        @Override
        public Optional<MemoryUse> memoryUse(@Nullable Route route, Exchange.Request request) {
            arrived.release();
            return Optional.of(request.method().equals("POST") ? MemoryUse.UPLOAD : MemoryUse.LISTING);
        }

        @Override
        public boolean restrictsCaching() {
            return restrictsCaching;
        }

        @Override
        public List<Route> routes() {
            return List.of(new Route("Form", "POST", "/form", this::form), new Route("Get", "GET", "/", this::get));
        }

        /** The credential is a first byte of {@code B}. */
        private CompletionStage<Void> form(Exchange exchange) throws IOException {
            admitted.release();
            if (exchange.body().read() == 'B') {
                exchange.authenticate(BOB);
                authenticated.release();
            }
            exchange.body().readAllBytes();
            return describe(exchange, MemoryUse.UPLOAD);
        }

        private CompletionStage<Void> get(Exchange exchange) {
            Exchange.Request request = exchange.request();
            request.header("x-cache").ifPresent(value -> exchange.header("Cache-Control", value));
            request.header("x-status").ifPresent(value -> exchange.status(Integer.parseInt(value)));
            request.header("x-secret").ifPresent(value -> exchange.forbidSharedCaching());
            return describe(exchange, MemoryUse.LISTING);
        }

        private CompletionStage<Void> describe(Exchange exchange, MemoryUse use) {
            String text = exchange.caller().kind() + " admitted=" + exchange.isAdmittedFor(use);
            return exchange.write(ByteBuffer.wrap(text.getBytes(US_ASCII)));
        }

        @Override
        public void fail(Exchange exchange, int status, String message) {
            var unused = exchange.status(status).write(ByteBuffer.wrap(message.getBytes(US_ASCII)));
        }
    }

    @BeforeEach
    void open() throws IOException {
        Forms api = new Forms();
        AccessControl access = AccessControl.inMemory(InstantSource.system(), List.of(), audit::add);
        server = ApiServer.open(
                new ApiHandler(api, access, List::of, budget), api.settings().listen(), List.of());
    }

    @AfterEach
    void close() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        server.close();
        timers.shutdownNow();
    }

    private Socket post(String body, String... headers) throws IOException {
        Socket socket = RawRequests.begin(server, "POST /form", headers);
        sockets.add(socket);
        socket.getOutputStream().write(body.getBytes(US_ASCII));
        return socket;
    }

    private static String response(Socket socket) throws IOException {
        return new String(socket.getInputStream().readAllBytes(), US_ASCII);
    }

    @Test
    void aRequestWithoutACredentialReachesItsHandlerWithItsMemory() throws IOException {
        assertThat(send(server, "GET /")).contains("ANONYMOUS admitted=true");
        assertThat(response(post("-", "Content-Length: 1\r\n"))).contains("ANONYMOUS admitted=true");
        assertThat(audit).isEmpty();
    }

    @Test
    void aFormBecomesTheRequestOfItsSigner() throws Exception {
        assertThat(response(post("B", "Content-Length: 1\r\n"))).contains("USER admitted=true");
        assertThat(audit.take()).isEqualTo(new AuditEntry(BOB, "127.0.0.1", "forms", "Form", "", 200, ""));
    }

    @Test
    void aFormOfARevokedSignerIsRefusedAtOnce() throws IOException {
        isRevoked = true;
        assertThat(response(post("B", "Content-Length: 1\r\n"))).startsWith("HTTP/1.1 401");
    }

    @Test
    void aHandlerCannotReplaceTheCallerThatMetARequirement() throws IOException {
        assertThat(response(post("B", "Content-Length: 1\r\n", "Authorization: Signed\r\n")))
                .startsWith("HTTP/1.1 500");
    }

    @Test
    @Tag("slow")
    void revocationEndsARunningForm() throws Exception {
        post("B", LARGE);
        authenticated.acquire();
        isRevoked = true;
        assertThat(audit.take())
                .extracting(AuditEntry::caller, AuditEntry::status)
                .containsExactly(BOB, 401);
    }

    @Test
    void anonymousUploadsOfManyAddressesLeaveMemoryForAUser() throws Exception {
        for (int client = 1; client <= 8; client++) {
            post("", LARGE, "X-Forwarded-For: 192.0.2." + client + "\r\n");
        }
        arrived.acquire(8);
        admitted.acquire();
        post("", LARGE, "Authorization: Signed\r\n");
        admitted.acquire();
        assertThat(response(post("-", "Content-Length: 1\r\n", "Authorization: Signed\r\n")))
                .contains("USER admitted=true");
    }

    @Test
    @Tag("slow")
    void anUploadThatStaysAnonymousYieldsToAWaitingOneButASignedFormDoesNot() throws Exception {
        post("", LARGE);
        admitted.acquire();
        Socket signed = post("B", LARGE);
        authenticated.acquire();
        admitted.acquire();
        post("B", LARGE);
        assertThat(admitted.tryAcquire(7, TimeUnit.SECONDS)).isFalse();
        signed.getOutputStream().write(new byte[8_999_999]);
        assertThat(response(signed)).contains("USER admitted=true");
    }

    @Test
    void anApiCanKeepTheCachingHeadersOfItsSuccessfulResponses() throws IOException {
        String signed = "Authorization: Signed\r\n";
        String cache = "X-Cache: public, Max-Age=14400\r\n";
        assertThat(send(server, "GET /", signed, cache)).contains("Cache-Control: private, max-age=14400\r\n");
        restrictsCaching = false;
        assertThat(send(server, "GET /", signed, cache)).contains("Cache-Control: public, Max-Age=14400\r\n");
        assertThat(send(server, "GET /", signed)).doesNotContain("Cache-Control");
        assertThat(send(server, "GET /", signed, "X-Status: 304\r\n")).doesNotContain("Cache-Control");
        assertThat(send(server, "GET /", signed, "X-Status: 404\r\n")).contains("Cache-Control: private\r\n");
        assertThat(send(server, "GET /", cache, "X-Secret: yes\r\n")).contains("Cache-Control: private, max-age");
    }
}
