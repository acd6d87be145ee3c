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
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.pinion.api.server.GuardedApi.basic;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.api.server.auth.AccessControl;
import org.pinion.api.server.auth.ApiGuard;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.ApiAuthentication;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.access.internal.AuditEntry;
import org.pinion.spi.access.internal.AuditLog;
import org.pinion.spi.access.internal.BrowserSignIn;
import org.pinion.spi.http.AccessSettings;
import org.pinion.spi.http.AccessSettings.Authentication;

/** Authentication, roles, the rate limit, revocation and the audit log, over a socket. */
@Timeout(30)
class AccessControlTest {
    private static final int BURST = 30;

    private final GuardedApi api = new GuardedApi();
    private final BlockingQueue<AuditEntry> audit = new LinkedBlockingQueue<>();
    private final AtomicLong nanos = new AtomicLong();
    private final List<ApiServer> servers = new ArrayList<>();
    private AccessControl control = control(null);
    private String host = "x";

    private AccessControl control(@Nullable Path file) {
        AuditLog log = audit::add;
        return new AccessControl(InstantSource.system(), nanos::get, file, Runnable::run, () -> log);
    }

    private void open() throws IOException {
        control.authenticators(List.of(api));
        servers.add(ApiServer.open(api, control));
    }

    @AfterEach
    void close() {
        servers.forEach(ApiServer::close);
    }

    private Socket begin(String line, String... headers) throws IOException {
        Socket socket =
                Surroundings.socket(servers.get(servers.size() - 1).addresses().get(0));
        socket.setSoTimeout(10_000);
        String head =
                line + " HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n" + String.join("", headers) + "\r\n";
        socket.getOutputStream().write(head.getBytes(US_ASCII));
        return socket;
    }

    private String send(String line, String... headers) throws IOException {
        try (Socket socket = begin(line, headers)) {
            return rest(socket);
        }
    }

    private static String rest(Socket socket) throws IOException {
        return new String(socket.getInputStream().readAllBytes(), US_ASCII);
    }

    @Test
    void theSettingDecidesWhenAuthenticationIsRequired() throws IOException {
        api.inUse = false;
        open();
        assertThat(send("GET /undeclared")).contains("OPERATOR");

        api.access = new AccessSettings(Authentication.REQUIRED, List.of());
        assertThat(send("GET /mine"))
                .contains("401: unauthorized", "WWW-Authenticate: Bearer")
                .doesNotContain("Basic");

        api.access = AccessSettings.DEFAULT;
        api.inUse = true;
        assertThat(send("GET /mine")).contains("401: ");
        api.inUse = false;
        assertThat(send("GET /mine")).as("after the last token is gone").contains("401: ");

        api.access = new AccessSettings(Authentication.NONE, List.of());
        assertThat(send("GET /mine")).contains("OPERATOR");
        api.password("root", "secret");
        assertThat(send("GET /mine")).contains("401: ", "WWW-Authenticate: Bearer", "WWW-Authenticate: Basic");
    }

    @Test
    void onlyAnApiWithoutAuthenticationChecksTheHostNameOfBrowsers() throws IOException {
        String browser = "User-Agent: Mozilla/5.0\r\n";
        api.inUse = false;
        api.access = AccessSettings.of(Map.of("allowed.hosts", "peer.example,*.Cluster.example"));
        open();

        for (String allowed : List.of("PEER.example.:80", "a.b.cluster.example", "service", "192.0.2.1", "[::1]:1")) {
            host = allowed;
            assertThat(send("GET /mine", browser)).as(host).contains("OPERATOR");
        }
        for (String foreign : List.of("a.peer.example", "mycluster.example", "127.0.0.1.example")) {
            host = foreign;
            assertThat(send("GET /mine", browser)).contains("403: ", host, "allowed_hosts");
            assertThat(send("GET /open", browser)).contains("ANONYMOUS");
        }
        api.inUse = true;
        assertThat(send("GET /mine", browser, api.bearer(Role.READ))).contains("USER ada");
    }

    @Test
    void theWildcardOfHostsLetsNoReboundPageInWhileOtherClientsUseAnyName() throws IOException {
        api.inUse = false;
        api.access = AccessSettings.of(Map.of("allowed.hosts", "*"));
        host = "page.example";
        open();

        assertThat(send("DELETE /things/1", "Origin: http://page.example\r\n")).contains("403: ", "allowed_hosts");
        for (String trace : List.of(
                "Referer: http://page.example/", "User-Agent: Mozilla/5.0", "User-Agent: curl\r\nAccept-Language: *")) {
            assertThat(send("GET /mine", trace + "\r\n")).as(trace).contains("403: ", "allowed_hosts");
        }
        for (String client : List.of(
                "User-Agent: curl/8.5.0",
                "User-Agent: Go-http-client/1.1\r\nAccept-Encoding: gzip",
                "User-Agent: node\r\nAccept-Language: *\r\nSec-Fetch-Mode: cors")) {
            assertThat(send("GET /mine", client + "\r\n")).as(client).contains("OPERATOR");
            assertThat(send("DELETE /things/1", client + "\r\n")).as(client).contains("OPERATOR");
        }
    }

    @Test
    void theWildcardOfOriginsAppliesOnlyToRequestsWithCredentials() throws IOException {
        String page = "Origin: http://page.example\r\n";
        String allowed = "Access-Control-Allow-Origin";
        api.inUse = false;
        open();

        assertThat(send("GET /mine", page))
                .contains("403: ", "cors_allowed_origins")
                .doesNotContain(allowed);
        assertThat(send("GET /mine", "Sec-Fetch-Site: cross-site\r\nSec-Fetch-Mode: no-cors\r\n"))
                .contains("403: ");
        assertThat(send("GET /open", page)).contains("ANONYMOUS").doesNotContain(allowed);
        assertThat(send("OPTIONS /mine", page, "Access-Control-Request-Method: GET\r\n"))
                .doesNotContain(allowed);
        assertThat(send("GET /mine", "Sec-Fetch-Site: cross-site\r\nSec-Fetch-Mode: navigate\r\n"))
                .as("a link")
                .contains("OPERATOR");

        api.inUse = true;
        assertThat(send("GET /open", page)).doesNotContain(allowed);
        assertThat(send("GET /mine", page, api.bearer(Role.READ))).contains("USER ada", allowed + ": *");
    }

    @Test
    void aBrowserSessionActsAsTheTokenThatHasCreatedItAndEndsWithIt() throws IOException {
        open();
        String header = api.bearer(Role.READ).replace("Authorization:", "").strip();
        BrowserSignIn browsers = control.browserSignIn();
        String session = "Authorization: Bearer " + browsers.redeem(browsers.createCode(header)) + "\r\n";

        assertThat(send("GET /mine", session)).contains("USER ada");
        assertThat(send("DELETE /things/1", session)).contains("403: ");
        api.tokens.clear();
        assertThat(send("GET /mine", session)).contains("401: ", "revoked");
    }

    @Test
    void aJoiningPeerAcceptsOnlyItsOwnPasswords() throws IOException {
        api.inUse = false;
        control.joining(() -> Optional.of("no member yet"));
        open();
        assertThat(send("GET /mine")).contains("503: ", "no member yet");
        assertThat(send("GET /open")).contains("ANONYMOUS");

        api.password("root", "secret");
        assertThat(send("GET /mine", basic("root:secret"))).contains("OPERATOR root");
        assertThat(send("GET /mine", api.bearer(Role.ADMIN)))
                .as("a token that may be revoked")
                .contains("503: ");
        assertThat(send("GET /mine", basic("root:wrong"))).contains("401: ");
        assertThat(send("GET /mine")).contains("401: ");
    }

    @Test
    void theRequirementOfTheClusterOutlastsARestartWithoutAnyAuthenticator(@TempDir Path folder) throws IOException {
        Path file = folder.resolve(ApiAuthentication.FILE);
        control(file).refresh();
        assertThat(file).doesNotExist();

        control(file).require();

        servers.add(ApiServer.open(api, control(file)));
        assertThat(send("GET /mine")).contains("401: ");
    }

    @Test
    void aRefusalNamesTheRoleThatIsNeeded() throws IOException {
        open();
        assertThat(send("GET /mine", api.bearer(Role.READ))).contains("USER ada");
        assertThat(send("DELETE /things/1", api.bearer(Role.ADD)))
                .contains("403: ", "needs the role own", "token add has the role add");
        assertThat(send("GET /all", api.bearer(Role.OWN))).contains("403: ", "needs the role manage");
        assertThat(send("GET /undeclared", api.bearer(Role.MANAGE))).contains("403: ", "needs the role admin");
        assertThat(send("GET /undeclared", api.bearer(Role.ADMIN))).contains("USER ada");
        assertThat(send("GET /nothing", api.bearer(Role.READ))).contains("404: ");
        assertThat(send("GET /nothing")).contains("401: ");
        assertThat(send("GET /mine", basic("any:" + GuardedApi.PREFIX + Role.READ)))
                .contains("USER ada");
    }

    @Test
    void anOpenRouteKnowsItsCallerAndServesEverybody() throws IOException {
        open();
        assertThat(send("GET /open", api.bearer(Role.READ))).contains("USER ada");
        assertThat(send("GET /open")).contains("ANONYMOUS");
        assertThat(send("GET /open", basic("root:wrong"))).contains("ANONYMOUS");
    }

    @Test
    void onlyOperatorsWithAPasswordGetAToken() throws IOException {
        api.password("ada", "secret");
        open();
        assertThat(send("POST /token", api.bearer(Role.ADMIN))).contains("403: ", "tokens create");

        String response = send("POST /token", basic("ada:secret"));
        String token = response.substring(response.indexOf("\r\n\r\n") + 4);
        assertThat(send("GET /undeclared", bearer(token))).contains("OPERATOR ada");
    }

    @Test
    void aTokenIsCheckedOnTheIoThreadUnlessThatMayBlock() throws IOException {
        open();
        assertThat(send("GET /mine", api.bearer(Role.READ))).contains("guarded-io-");
        api.blocks = true;
        assertThat(send("GET /mine", api.bearer(Role.READ))).containsPattern("guarded-\\d+");
        assertThat(send("GET /open", api.bearer(Role.READ))).containsPattern("guarded-\\d+");
    }

    @Test
    void aFallbackIsForAdministratorsAndNeverSeesTheirCredential() throws IOException {
        api.hasFallback = true;
        open();
        assertThat(send("POST /api/v0/id")).contains("401: ");
        assertThat(send("POST /api/v0/id", api.bearer(Role.MANAGE))).contains("403: ");
        assertThat(send("POST /api/v0/id", api.bearer(Role.ADMIN)))
                .contains("headers")
                .doesNotContain("authorization");

        api.access = new AccessSettings(Authentication.NONE, List.of());
        assertThat(send("POST /api/v0/id", basic("for:kubo"))).contains("authorization");
    }

    @Test
    void aRestartWithoutTheAuthenticatorLeavesTheApiClosed(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("pinion").resolve(ApiAuthentication.FILE);
        control = control(file);
        open();
        assertThat(file).hasContent("guarded");

        servers.add(ApiServer.open(api, control(file)));
        assertThat(send("GET /mine")).contains("401: ");
        assertThat(send("GET /mine", api.bearer(Role.READ))).contains("503: ", "guarded is not running");

        Files.delete(file);
        servers.add(ApiServer.open(api, control(file)));
        assertThat(send("GET /mine")).contains("OPERATOR");
    }

    @Test
    void aFailedWriteOfTheMarkerIsReportedAndRepeated(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("pinion").resolve(ApiAuthentication.FILE);
        control = control(file);
        Files.createFile(folder.resolve("pinion"));
        open();
        assertThat(send("GET /mine")).contains("401: ");

        Files.delete(folder.resolve("pinion"));
        assertThat(control.retrySave()).contains("cannot be written");
        assertThat(control.retrySave()).isNull();
        assertThat(file).hasContent("guarded");
    }

    @Test
    void aBrokenAuthenticatorRefusesWithoutQuotingItsFailure() throws IOException {
        open();
        api.failure = new IllegalStateException("the secret");
        assertThat(send("GET /mine", api.bearer(Role.READ))).contains("503: ").doesNotContain("the secret");
    }

    @Test
    void guessingStopsPasswordsButNotTokens() throws IOException {
        api.password("root", "secret");
        open();
        for (int i = 0; i < BURST; i++) {
            // An open route checks credentials too, and a forged header must not give a new address.
            assertThat(send(i % 2 == 0 ? "GET /mine" : "GET /open", basic("root:" + i), forwardedFor("10.0.0." + i)))
                    .doesNotContain("429: ");
        }
        assertThat(send("GET /mine", basic("root:secret"))).contains("429: ", "Retry-After: 6");
        assertThat(send("GET /open", basic("root:secret"))).contains("ANONYMOUS");
        assertThat(send("GET /mine", api.bearer(Role.READ))).contains("USER ada");

        nanos.addAndGet(Duration.ofSeconds(6).toNanos());
        assertThat(send("GET /mine", basic("root:secret"))).contains("OPERATOR root");
    }

    @Test
    void guessesOfPasswordsCountWhileTokensCannotBeChecked() throws IOException {
        api.password("root", "secret");
        open();
        api.failure = new ClusterException(ErrorCode.UNAVAILABLE, "no records");
        for (int i = 0; i <= BURST; i++) {
            assertThat(send("GET /mine", bearer(GuardedApi.PREFIX + i))).contains("503: ", "no records");
        }
        for (int i = 0; i < BURST; i++) {
            assertThat(send("GET /mine", basic("root:" + GuardedApi.PREFIX + i)))
                    .contains("503: ");
        }

        assertThat(send("GET /mine", basic("root:secret"))).contains("429: ", "from 127.0.0.1");
    }

    @Test
    void guessesOfTokensCountWithoutAnyPassword() throws IOException {
        open();
        assertThat(send("GET /mine")).contains("access denied");
        assertThat(send("GET /mine", basic("root:wrong"))).contains("wrong user or password");
        for (int i = 1; i < BURST; i++) {
            assertThat(send("GET /mine", bearer("guess" + i))).contains("401: ", "not a token of this cluster");
        }

        assertThat(send("GET /mine", bearer("another"))).contains("429: ");
    }

    private static String bearer(String token) {
        return "Authorization: Bearer " + token + "\r\n";
    }

    @Test
    void theRefusalOfAnAuthenticatorIsFinalAndKeepsItsReason() throws IOException {
        open();
        for (ErrorCode code : List.of(ErrorCode.UNAUTHORIZED, ErrorCode.FORBIDDEN)) {
            api.failure = new ClusterException(code, "it was revoked");
            assertThat(send("GET /mine", api.bearer(Role.READ))).contains("401: ", "it was revoked");
        }
    }

    @Test
    void anApiIsClosedWhileAnAuthenticatorFindsOutIfItIsInUse() throws IOException {
        api.inUse = false;
        control.authenticatorStarting(true);
        open();
        assertThat(send("GET /mine")).contains("503: ", "starting an authenticator");

        api.inUse = true;
        assertThat(send("GET /mine", api.bearer(Role.READ))).contains("USER ada");
    }

    @Test
    void theFirstTokenIsRememberedWhenARequestNoticesIt(@TempDir Path folder) throws IOException {
        Path file = folder.resolve(ApiAuthentication.FILE);
        control = control(file);
        api.inUse = false;
        open();
        assertThat(file).doesNotExist();

        api.inUse = true;
        assertThat(send("GET /mine")).contains("401: ");

        assertThat(file).hasContent("guarded");
        assertThat(control(file).isInUse()).isTrue();
    }

    @Test
    void theInternalTokenOfAnotherProcessIsRefused() throws IOException {
        open();
        assertThat(send("GET /undeclared", bearer(control.internalToken()))).contains("OPERATOR");
        assertThat(send("GET /undeclared", bearer(control(null).internalToken())))
                .contains("401: ");
    }

    @Test
    void aClientWithAStaleCredentialLocksNobodyOut() throws IOException {
        api.password("root", "secret");
        open();
        for (int i = 0; i <= BURST; i++) {
            assertThat(send("GET /mine", basic("root:old"))).contains("401: ");
        }
        assertThat(send("GET /mine", basic("root:secret"))).contains("OPERATOR root");
    }

    @Test
    void behindATrustedProxyEachNetworkHasItsOwnLimit() throws IOException {
        api.password("root", "secret");
        api.access = AccessSettings.of(Map.of("trusted.proxies", "/ip4/127.0.0.0/ipcidr/8,/ip4/10.0.0.1"));
        open();
        for (int i = 0; i < BURST; i++) {
            send("GET /mine", basic("root:" + i), forwardedFor("10.9.9." + i + ", 2001:db8::" + i + ", 10.0.0.1"));
        }
        assertThat(send("GET /mine", basic("root:secret"), forwardedFor("2001:db8::ffff")))
                .contains("429: ");
        assertThat(send("GET /mine", basic("root:secret"), forwardedFor("2001:db8:0:1::1")))
                .contains("OPERATOR");
        assertThat(send("GET /mine", basic("root:secret"), forwardedFor("no address")))
                .contains("OPERATOR");
        assertThat(audit.remove().remote()).isEqualTo("2001:db8::0");
    }

    private static String forwardedFor(String chain) {
        return "X-Forwarded-For: " + chain + "\r\n";
    }

    @Test
    void revocationEndsAnEventStreamAndAnUpload() throws Exception {
        open();
        try (Socket events = begin("GET /events", api.bearer(Role.READ));
                Socket upload = begin("POST /upload", api.bearer(Role.ADD), "Content-Length: 9\r\n")) {
            api.running.acquire(2);
            api.tokens.clear();

            assertThat(rest(events)).contains("200 OK");
            AuditEntry entry = Stream.generate(this::nextEntry)
                    .filter(one -> one.action().equals("Upload"))
                    .findFirst()
                    .orElseThrow();
            assertThat(entry.status()).isEqualTo(401);
            Throwable reset = catchThrowable(() -> assertThat(rest(upload)).doesNotContain("200 OK"));
            assertThat(reset == null || reset instanceof SocketException)
                    .as("%s", reset)
                    .isTrue();
        }
    }

    @Test
    void expiryEndsAnEventStreamButNotAnUpload() throws Exception {
        api.revocable = false;
        api.blocks = true;
        open();
        try (Socket events = begin("GET /events", api.bearer(Role.READ));
                Socket upload = begin("POST /upload", api.bearer(Role.ADD), "Content-Length: 1\r\n")) {
            api.running.acquire(2);
            api.tokens.clear();

            assertThat(rest(events)).contains("200 OK");
            upload.getOutputStream().write(0);
            assertThat(rest(upload)).contains("read 1");
            assertThat(nextEntry().action())
                    .as("the stream's end is no refusal")
                    .isEqualTo("Upload");
        }
    }

    @Test
    void theFirstTokenEndsTheEventStreamsOfAnOpenApi() throws Exception {
        api.inUse = false;
        open();
        try (Socket events = begin("GET /events")) {
            api.running.acquire();
            api.inUse = true;
            assertThat(rest(events)).contains("200 OK");
        }
    }

    @Test
    void changesAndRefusalsAreAuditedButNotReads() throws IOException {
        open();
        send("GET /undeclared", api.bearer(Role.ADMIN));
        send("DELETE /things/7?password=hush", api.bearer(Role.OWN));
        Caller own = Caller.user("ada", Role.OWN, "token own");
        assertThat(nextEntry()).isEqualTo(new AuditEntry(own, "127.0.0.1", "guarded", "Remove", "7", 200, ""));

        send("GET /all", api.bearer(Role.OWN));
        assertThat(nextEntry())
                .extracting(AuditEntry::caller, AuditEntry::status)
                .containsExactly(own, 403);

        send("GET /mine", api.bearer(Role.OWN), "X-Target: my token\r\n");
        assertThat(nextEntry().target()).isEqualTo("my token");

        send("GET /all", basic("hush:hush"));
        assertThat(nextEntry().toString()).contains("ANONYMOUS", "status=401").doesNotContain("hush");

        send("POST /late?password=hush", api.bearer(Role.OWN), "TE: trailers\r\n");
        assertThat(nextEntry())
                .isEqualTo(new AuditEntry(own, "127.0.0.1", "guarded", "Late", "the root", 500, "disk full at /late"));
    }

    @Test
    void ofAKuboCommandOnlyCidsAreAuditedAndInternalCallsAreNot() throws IOException {
        api.hasFallback = true;
        open();
        assertThat(send("POST /api/v0/id", bearer(control.internalToken()))).contains("200 OK");
        send("GET /api/v0/config?arg=Key&arg=hush&arg=bafkqaaa", api.bearer(Role.ADMIN));
        assertThat(nextEntry())
                .extracting(AuditEntry::action, AuditEntry::target)
                .containsExactly("config", "bafkqaaa");
    }

    private AuditEntry nextEntry() {
        try {
            return audit.take();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("no audit entry", e);
        }
    }

    @Test
    void anAuthenticatorCannotLetACallerInAsNobody() throws IOException {
        open();
        String header = api.bearer(Role.READ);
        api.tokens.replaceAll((token, caller) -> Caller.ANONYMOUS);

        assertThat(send("GET /mine", header)).contains("401: ");
    }

    @ParameterizedTest
    @CsvSource({"Bearer token, false, true", ", true, true", ", false, false"})
    void aDecisionMayBlockIfABlockingAuthenticatorWillSeeTheRequest(
            String authorization, boolean needsCaller, boolean blocks) {
        api.blocks = true;
        control.authenticators(List.of(api));

        assertThat(new ApiGuard(control, AccessSettings.DEFAULT, Map.of()).mayBlock(authorization, needsCaller))
                .isEqualTo(blocks);
    }
}
