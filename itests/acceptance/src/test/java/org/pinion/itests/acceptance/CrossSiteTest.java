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
package org.pinion.itests.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.By;
import org.pinion.itests.testkit.ForeignProcess;
import org.pinion.itests.testkit.KuboNode;
import org.pinion.itests.testkit.RawResponse;
import org.pinion.itests.testkit.TeamPeer;
import org.pinion.itests.testkit.TestPeer;

/** Pages of other origins change nothing through any API, while allowed origins and the console keep working. */
@UsesSinglePeer
class CrossSiteTest {
    private static final String FOREIGN = "Origin: https://example.org\r\nSec-Fetch-Site: cross-site\r\n";
    private static final String ALLOWED = "https://allowed.example";
    private static final String COMPANION = "chrome-extension://nibjojkomfdiaoajekhjakgkdhaomnch";
    private static final int PROXY = TestPeer.freePort();
    private static final int NODE = TestPeer.freePort();
    private static final int PINNING = TestPeer.freePort();
    private static final int GATEWAY = TestPeer.freePort();

    @TempDir
    static Path folder;

    private static TestPeer peer;

    @BeforeAll
    static void configure(SinglePeer single) {
        // The guards are tested with the sections that a plain init writes, as that of IPFS Cluster does.
        TestPeer fresh = new TestPeer("fresh", folder.resolve("fresh"));
        fresh.service("init").expectSuccess();
        ObjectNode initial = new ObjectMapper().createObjectNode();
        fresh.changeConfiguration(json -> initial.setAll(json.withObject("/api")));
        JsonNode plainOrigins = initial.at("/restapi/cors_allowed_origins");
        assertThat(plainOrigins).hasToString("[\"*\"]");
        peer = single.reset(json -> {
            ObjectNode api = (ObjectNode) json.get("api");
            api.setAll(initial.retain("ipfsproxy", "pinsvcapi"));
            api.putObject("kuborpc")
                    .put("listen_multiaddress", loopback(NODE))
                    .putArray("cors_allowed_origins")
                    .add(ALLOWED);
            api.withObject("/ipfsproxy")
                    .put("listen_multiaddress", loopback(PROXY))
                    .put("node_multiaddress", loopback(NODE));
            api.withArray("/ipfsproxy/allowed_hosts").add("cluster.test").add("*.cluster.local");
            api.withObject("/restapi").set("cors_allowed_origins", plainOrigins);
            api.withObject("/pinsvcapi").put("http_listen_multiaddress", loopback(PINNING));
            api.putObject("gateway").put("http_listen_multiaddress", loopback(GATEWAY));
            api.putObject("webui");
            // the worst case for headers that the guard trusts
            ((ObjectNode) api.get("restapi")).putArray("cors_allowed_headers").add("*");
        });
    }

    @AfterAll
    static void removeRecords() throws Exception {
        for (String record : List.of("/webhooks/ci", "/webhooks/old", "/users/guest")) {
            assertThat(peer.delete(record).status()).as(record).isIn(200, 204, 404);
        }
    }

    private static String loopback(int port) {
        return "/ip4/127.0.0.1/tcp/" + port;
    }

    /** An identity CID of a short text, which needs no content. */
    private static String cid(String text) {
        return "f015500" + HexFormat.of().toHexDigits((byte) text.length())
                + HexFormat.of().formatHex(text.getBytes(UTF_8));
    }

    private static String pinned(String text) throws Exception {
        assertThat(peer.post("/pins/" + cid(text)).status()).isEqualTo(200);
        return cid(text);
    }

    private static boolean isPinned(String cid) throws Exception {
        return peer.get("/allocations/" + cid).status() == 200;
    }

    private static Wire.Answer send(int port, String line, String headers) throws IOException {
        String head = line + " HTTP/1.1\r\nHost: 127.0.0.1:" + port + "\r\nConnection: close\r\nContent-Length: 0\r\n";
        return Wire.send(port, (head + headers + "\r\n").getBytes(UTF_8));
    }

    private static int status(int port, String line, String headers) throws IOException {
        return send(port, line, headers).status();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "pin/rm?arg=%s",
                "pin/rm/%s",
                "pin/add?arg=%s",
                "pin/update?arg=%1$s&arg=%1$s",
                "pin/ls",
                "repo/gc",
                "add",
                "block/put?pin=true",
                "dag/put?pin=true",
                "block/rm?arg=%s"
            })
    void theProxyRefusesCommandsOfForeignPages(String command) throws Exception {
        String cid = pinned("kept");

        Wire.Answer answer = send(PROXY, "POST /api/v0/" + command.formatted(cid), FOREIGN);

        assertThat(answer.status()).isEqualTo(403);
        assertThat(isPinned(cid)).isTrue();
    }

    @Test
    void theProxyAcceptsWhatTheEmbeddedNodeAllows() throws Exception {
        assertProxyFollowsItsNode();
    }

    @Test
    @Tag("kubo")
    void theProxyAcceptsWhatKuboAllows() throws Exception {
        Optional<Path> program = ForeignProcess.find("KUBO_BIN", "ipfs");
        assumeTrue(program.isPresent(), "needs Kubo: KUBO_BIN names it");
        try (KuboNode kubo = new KuboNode(
                program.get(),
                folder.resolve("kubo"),
                config -> config.withObject("/API")
                        .putObject("HTTPHeaders")
                        .putArray("Access-Control-Allow-Origin")
                        .add(ALLOWED))) {
            proxyTo(kubo.awaitReady().apiAddress());
            assertProxyFollowsItsNode();
        } finally {
            proxyTo(loopback(NODE));
        }
    }

    private static void proxyTo(String node) {
        peer.service("shell", "-c", "cluster:config-set api.ipfsproxy.node_multiaddress " + node)
                .expectSuccess();
    }

    private static void assertProxyFollowsItsNode() throws Exception {
        for (String origin : new String[] {ALLOWED, COMPANION}) {
            String cid = pinned("removed");
            assertThat(status(PROXY, "POST /api/v0/pin/rm?arg=" + cid, FOREIGN)).isEqualTo(403);
            String headers = "Origin: " + origin + "\r\nSec-Fetch-Site: cross-site\r\nUser-Agent: Mozilla/5.0\r\n";
            Wire.Answer answer = send(PROXY, "POST /api/v0/pin/rm?arg=" + cid, headers);
            assertThat(answer.status()).as(origin).isEqualTo(200);
            assertThat(answer.head()).contains("Access-Control-Allow-Origin: " + origin);
            assertThat(isPinned(cid)).isFalse();
        }
    }

    @Test
    void thePinningServiceNeitherShowsNorChangesPinsForForeignPages() throws Exception {
        String cid = pinned("private");

        assertThat(status(PINNING, "GET /pins", FOREIGN)).isEqualTo(403);
        assertThat(status(PINNING, "GET /pins/" + cid, FOREIGN)).isEqualTo(403);
        assertThat(status(PINNING, "POST /pins", FOREIGN)).isEqualTo(403);
        assertThat(status(PINNING, "DELETE /pins/" + cid, FOREIGN)).isEqualTo(403);
        assertThat(status(PINNING, "GET /pins/" + cid, "")).isEqualTo(200);

        String settings = "cluster:config-set api.pinsvcapi.cors_allowed_origins ";
        peer.service("shell", "-c", settings + "https://example.org").expectSuccess();
        Wire.Answer named = send(PINNING, "GET /pins", FOREIGN);
        peer.service("shell", "-c", settings + "null").expectSuccess();
        assertThat(named.status()).isEqualTo(200);
        assertThat(named.head()).contains("Access-Control-Allow-Origin: https://example.org");
    }

    @Test
    void foreignPagesReadTheRestApiOnlyIfTheirOriginIsNamed() throws Exception {
        Wire.Answer refused = send(peer.apiPort(), "GET /allocations", FOREIGN);
        assertThat(refused.status()).isEqualTo(403);
        assertThat(refused.head()).doesNotContain("Access-Control-Allow-Origin");

        set("api.restapi.cors_allowed_origins", "https://example.org");
        Wire.Answer named = send(peer.apiPort(), "GET /id", FOREIGN);
        set("api.restapi.cors_allowed_origins", "*");
        assertThat(named.head()).contains("Access-Control-Allow-Origin: https://example.org");
    }

    @Test
    void aReboundPageIsRefusedWhileCurlAndTheNamesOfContainersAreServed() throws Exception {
        String browser = "User-Agent: Mozilla/5.0";
        String cid = pinned("rebound");
        String unpin = "DELETE /pins/" + cid + " HTTP/1.1\r\nHost: page.example\r\nConnection: close\r\n";
        assertThat(Wire.send(peer.apiPort(), (unpin + "Origin: http://page.example\r\n\r\n").getBytes(UTF_8))
                        .status())
                .isEqualTo(403);
        assertThat(isPinned(cid)).isTrue();
        assertThat(Wire.send(peer.apiPort(), (unpin + "\r\n").getBytes(UTF_8)).status())
                .isEqualTo(200);
        for (var api : Map.of(peer.apiPort(), "/id", PINNING, "/pins", PROXY, "/api/v0/pin/ls")
                .entrySet()) {
            RawResponse refused = RawResponse.get(api.getKey(), "rebound.example.org:9094", api.getValue(), browser);
            assertThat(refused.status()).isEqualTo(403);
            assertThat(refused.body()).contains("rebound.example.org", "allowed_hosts");
            for (String host : List.of("cluster0:9094", "peer-0.pinion.default.svc.cluster.local", "[::1]:9094")) {
                assertThat(RawResponse.get(api.getKey(), host, api.getValue(), browser)
                                .status())
                        .as(host)
                        .isEqualTo(200);
            }
        }
        assertThat(RawResponse.get(peer.apiPort(), "rebound.example.org", "/health/ready", browser)
                        .status())
                .isEqualTo(200);
    }

    @Test
    void anOpenApiGivesOtherMachinesBackupsButNeitherAccessNorSecrets() throws Exception {
        String remote = "X-Forwarded-For: 192.0.2.7\r\n";
        for (String line : List.of("POST /records/import", "POST /users/guest")) {
            assertThat(status(peer.apiPort(), line, remote)).as(line).isEqualTo(403);
            assertThat(status(peer.apiPort(), line, "")).as(line).isEqualTo(200);
        }
        peer.post("/webhooks/ci?url=http://127.0.0.1:" + NODE + "/key");
        assertThat(send(peer.apiPort(), "GET /webhooks", "").body()).contains(NODE + "/key");
        assertThat(send(peer.apiPort(), "GET /webhooks", remote).body()).contains(NODE + "/***");
        assertThat(status(peer.apiPort(), "GET /records/export", remote)).isEqualTo(200);

        String unsealed = "{\"table\":\"webhooks\",\"key\":\"old\",\"value\":\"%s\"}"
                .formatted(Base64.getEncoder().encodeToString("whsec_key".getBytes(UTF_8)));
        TeamPeer.send(TeamPeer.request("", peer.apiPort(), "/records/import").POST(BodyPublishers.ofString(unsealed)));
        assertThat(status(peer.apiPort(), "GET /records/export", remote)).isEqualTo(403);
        assertThat(status(peer.apiPort(), "GET /records/tables/webhooks", remote))
                .isEqualTo(403);
        assertThat(status(peer.apiPort(), "GET /records/tables/users", remote)).isEqualTo(200);
        assertThat(status(peer.apiPort(), "GET /records/export", "")).isEqualTo(200);
    }

    private static void set(String key, String value) {
        peer.service("shell", "-c", "cluster:config-set " + key + " '" + value + "'")
                .expectSuccess();
    }

    @Test
    void theRestApiRecognizesItsOwnPagesByTheForwardedHost() throws Exception {
        String line = "POST /pins/" + cid("forwarded");
        String forwarded = "X-Forwarded-Host: cluster.example:7000\r\n";

        assertThat(status(peer.apiPort(), line, forwarded + "Origin: http://other.example:7000\r\n"))
                .isEqualTo(403);
        assertThat(status(peer.apiPort(), line, forwarded + "Origin: http://cluster.example:7000\r\n"))
                .isEqualTo(200);
    }

    /** The names resolve to loopback inside this browser only. It sends no Sec-Fetch-Site to them over plain HTTP. */
    private static Browser browser(String profile) {
        assumeTrue(Browser.isThere(), "no chromium and chromedriver on PATH");
        return new Browser(
                folder.resolve(profile),
                "--no-proxy-server",
                "--host-resolver-rules=MAP *.test 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1");
    }

    @Test
    void theConsoleWritesThroughAProxyThatRewritesHost() throws Exception {
        String cid = pinned("by console");
        Path file = Files.writeString(folder.resolve("upload.txt"), "through nginx");
        try (Nginx nginx = Nginx.start(folder, peer.apiPort());
                Browser browser = browser("console")) {
            browser.driver().get("http://rebound.test:" + peer.apiPort() + "/ui");
            browser.awaitText("body", "api.restapi.allowed_hosts");

            browser.open("http://cluster.test:" + nginx.port(), "pins/" + cid);
            assertThat(browser.run("return isSecureContext")).isEqualTo(false);
            browser.control("Unpin").click();
            browser.find("dialog footer .danger").click();
            browser.awaitText("h1", "Pins");
            assertThat(isPinned(cid)).isFalse();

            browser.control("Add").click();
            browser.driver()
                    .findElement(By.cssSelector("input[type=file]:not([aria-label=Folder])"))
                    .sendKeys(file.toString());
            browser.find("dialog footer .primary").click();
            browser.control("See where it is pinned").click();
            browser.awaitText("h1", "upload.txt");
        }
    }

    @Test
    void aForeignPageInABrowserChangesNothing() throws Exception {
        String kept = pinned("in a browser");
        String unwanted = cid("unwanted");
        String page = peer.ctlWithInput("<!DOCTYPE html><p>a page", "add", "-Q", "-")
                .expectSuccess()
                .strip();
        String script = """
                const [remove, add, done] = arguments;
                const quiet = {referrerPolicy: 'no-referrer', mode: 'no-cors'};
                (async () => {
                  const outcomes = [];
                  const attempt = (url, options) => fetch(url, options).then(() => 'sent', () => 'blocked');
                  outcomes.push(await attempt(remove, {...quiet, method: 'POST'}), await attempt(remove, quiet));
                  outcomes.push(await attempt(add, {...quiet, method: 'POST'}));
                  // A preflight for GET must not leave a cached permission that the POST can use.
                  for (const headers of [{'X-Pinion-Same-Origin': '1'}, {'X-Forwarded-Host': location.host}]) {
                    await attempt(add, {headers});
                    outcomes.push(await attempt(add, {headers, method: 'POST'}));
                  }
                  done(outcomes.join(' '));
                })();
                """;
        // The guard against forgery has to hold without these two, as in an older configuration.
        set("api.restapi", "{\"cors_allowed_origins\":[\"*\"],\"allowed_hosts\":[\"*.test\"]}");
        try (Browser browser = browser("foreign")) {
            browser.driver().get("http://foreign.test:" + GATEWAY + "/ipfs/" + page);
            String read = "fetch(arguments[0]).then(() => 'read', () => 'blocked').then(arguments[1])";
            assertThat(browser.driver().executeAsyncScript(read, "http://127.0.0.1:" + peer.apiPort() + "/allocations"))
                    .isEqualTo("blocked");
            for (String host : new String[] {"http://127.0.0.1:", "http://cluster.test:"}) {
                Object outcomes = browser.driver()
                        .executeAsyncScript(
                                script,
                                host + PROXY + "/api/v0/pin/rm?arg=" + kept,
                                host + peer.apiPort() + "/pins/" + unwanted);

                assertThat(isPinned(kept)).as(host).isTrue();
                assertThat(isPinned(unwanted)).as(host).isFalse();
                assertThat(outcomes).as(host).isEqualTo("sent sent sent blocked blocked");
            }
        } finally {
            peer.service("shell", "-c", "cluster:config-reload --discard").expectSuccess();
        }
    }
}
