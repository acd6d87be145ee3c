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

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.api.server.RawRequests.send;

import java.net.Socket;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.pinion.api.server.auth.AccessControl;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.spi.ClusterException;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.http.AccessSettings;
import org.pinion.spi.http.ApiAuthenticator;
import org.pinion.spi.http.Exchange;

/** An API with an authenticator of its own. */
@Timeout(30)
class ApiAuthenticatorTest {
    private final GuardedApi api = new GuardedApi();
    private final AccessControl control =
            AccessControl.inMemory(InstantSource.fixed(Instant.EPOCH), List.of(api), null);

    private final Signatures signatures = new Signatures();
    private final TestServices services = new TestServices();

    private static final class Signatures implements ApiAuthenticator {
        final ClusterException mismatch = new HttpStatusException(403, "the signature does not match");
        final Semaphore rechecks = new Semaphore(0);
        volatile Exchange.Request seen;
        volatile boolean isGuessable = true;
        volatile boolean isRevoked;

        @Override
        public Optional<Caller> authenticate(Exchange.Request request) {
            seen = request;
            return switch (request.parameter("signature")) {
                case "" -> Optional.empty();
                case "good" -> Optional.of(Caller.user("keys:bob", Role.OWN, "key 1"));
                case "bug" -> throw new IllegalStateException("a secret");
                default -> throw mismatch;
            };
        }

        @Override
        public Optional<Caller> recheck(Exchange.Request request, Caller caller) {
            rechecks.release();
            return isRevoked ? Optional.empty() : Optional.of(caller);
        }

        @Override
        public Optional<String> challenge() {
            return Optional.of("Signature");
        }

        @Override
        public boolean isGuessable() {
            return isGuessable;
        }
    }

    @BeforeEach
    void register() {
        services.put(ApiAuthenticator.class, signatures);
        api.own = services.part(ApiAuthenticator.class);
    }

    @Test
    void itsCredentialsAndThoseOfThePeerDoNotReplaceEachOther() throws Exception {
        api.password("root", "secret");
        try (ApiServer server = ApiServer.open(api, control)) {
            assertThat(send(server, "GET /mine?signature=good")).contains("USER keys:bob", "Cache-Control: private");
            assertThat(send(server, "GET /all?signature=good")).contains("403: forbidden");
            assertThat(send(server, "GET /mine", api.bearer(Role.ADMIN)))
                    .contains("401: ", "WWW-Authenticate: Signature");
            assertThat(send(server, "GET /mine", GuardedApi.basic("root:secret")))
                    .contains("401: ");
            try (ApiServer other = ApiServer.open(new GuardedApi(), control)) {
                assertThat(send(other, "GET /mine?signature=good")).contains("401: ");
            }
        }
    }

    @Test
    void itSeesTheRequestAsItWasSentAndAFallbackKeepsTheCredential() throws Exception {
        api.hasFallback = true;
        try (ApiServer server = ApiServer.open(api, control)) {
            send(server, "DELETE /things/a%3Db?signature=good&x=1;2", "Content-Type: text/plain; charset=UTF-8\r\n");
            assertThat(signatures.seen.rawTarget()).isEqualTo("/things/a%3Db?signature=good&x=1;2");
            assertThat(signatures.seen.variable("id")).isEqualTo("a=b");
            assertThat(signatures.seen.header("content-type")).contains("text/plain; charset=UTF-8");
            assertThat(send(server, "OPTIONS /other?signature=good", "Authorization: Signed\r\n"))
                    .contains("authorization");
        }
    }

    @Test
    void theApiGetsTheExceptionsOfItsAuthenticatorAndItsHandlers() throws Exception {
        try (ApiServer server = ApiServer.open(api, control)) {
            assertThat(send(server, "GET /mine?signature=bad")).contains("403: the signature");
            assertThat(api.reported).isSameAs(signatures.mismatch);
            send(server, "POST /upload?signature=good", "X-Refuse: yes\r\n");
            assertThat(api.reported).hasMessageStartingWith("it begins with");
        }
    }

    @Test
    void aFailingOrAbsentAuthenticatorRefusesEvenWhereNoAuthenticationIsConfigured() throws Exception {
        api.access = new AccessSettings(AccessSettings.Authentication.NONE, List.of());
        try (ApiServer server = ApiServer.open(api, control)) {
            assertThat(send(server, "GET /mine?signature=bug"))
                    .contains("503: ")
                    .doesNotContain("a secret");
            services.remove(ApiAuthenticator.class);
            assertThat(send(server, "GET /mine?signature=good")).contains("503: ", "is not running");
            assertThat(send(server, "GET /open")).contains("ANONYMOUS");
        }
    }

    @Test
    void failedLoginsAreLimitedUnlessCredentialsCannotBeGuessed() throws Exception {
        try (ApiServer server = ApiServer.open(api, control)) {
            for (int guess = 0; guess < 30; guess++) {
                assertThat(send(server, "GET /mine?signature=" + guess)).contains("403: ");
            }
            assertThat(send(server, "GET /mine?signature=good")).contains("429: ");
            signatures.isGuessable = false;
            assertThat(send(server, "GET /mine?signature=good")).contains("USER");
        }
    }

    @Test
    @Tag("slow")
    void aRunningRequestLastsUntilItsRecheckFails() throws Exception {
        try (ApiServer server = ApiServer.open(api, control)) {
            try (Socket stream = RawRequests.begin(server, "GET /events?signature=good")) {
                signatures.rechecks.acquire(3);
                signatures.isRevoked = true;
                assertThat(stream.getInputStream().readAllBytes()).asString().startsWith("HTTP/1.1 200");
            }
        }
    }
}
