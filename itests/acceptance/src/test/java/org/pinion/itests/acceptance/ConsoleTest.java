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

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.SharedClusters;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.UsesSharedCluster;

/** The console in a real browser, on a running cluster of three. */
@UsesSharedCluster(SharedClusters.Kind.CRDT)
class ConsoleTest {
    private static final List<String> VIEWS =
            List.of("overview", "pins", "peers", "maintenance", "activity", "metrics", "system");
    static final String PASSWORD = "s3same";

    @TempDir
    static Path folder;

    private static TestCluster cluster;
    private static Browser browser;
    /** Anybody may use its console, also to change settings. */
    private static TestPeer open;
    /** Has a user. */
    private static TestPeer guarded;

    @BeforeAll
    static void startBrowser(SharedClusters shared) throws Exception {
        assumeTrue(Browser.isThere(), "no chromium and chromedriver on PATH: the console is not tested in a browser");
        cluster = shared.crdt();
        ContentCluster.of(cluster, folder).reconfigure(json -> {
            // Open APIs beside a REST API with a password would be a problem, and one case switches the gateway on.
            json.withObject("/api")
                    .remove(List.of("gateway", "ipfsproxy", "kuborpc", "pinsvcapi"))
                    .putObject("webui")
                    .put("change_settings", "anyone")
                    .put("gateway_url", "https://gateway.example/");
            json.withObject("/ipfs_connector/embedded").put("pin_timeout", "2s");
            // As shipped. With the tests' five seconds, some peer may be retrying a failed pin at every moment.
            json.withObject("/cluster").put("pin_recover_interval", "12m");
        });
        open = cluster.peer(0);
        guarded = cluster.peer(1);
        String user =
                "{\"key\":\"api.restapi.basic_auth_credentials\",\"value\":\"{\\\"me\\\":\\\"" + PASSWORD + "\\\"}\"}";
        assertThat(send(guarded, Map.of("Content-Type", "application/json"), user))
                .isEqualTo(200);
        browser = new Browser(folder);
    }

    @AfterAll
    static void closeBrowser() {
        if (browser != null) {
            browser.close();
        }
    }

    /** JUnit runs nested classes last, so the failed pin of these cases does not disturb those that need a healthy cluster. */
    @Nested
    class PinsAndFiles extends ConsoleFilesScenarios {
        @BeforeAll
        static void useTheCluster() throws Exception {
            start(cluster);
        }
    }

    /** A CID that has its few bytes in itself, so that every peer has the content. */
    private static String cid(String text) {
        byte[] content = text.getBytes(StandardCharsets.UTF_8);
        byte[] bytes = new byte[content.length + 4];
        bytes[0] = 1;
        bytes[1] = 0x55;
        bytes[3] = (byte) content.length;
        System.arraycopy(content, 0, bytes, 4, content.length);
        return "f" + java.util.HexFormat.of().formatHex(bytes);
    }

    private static String pin(String name) throws Exception {
        return open.post("/pins/" + cid(name) + "?name=" + URLEncoder.encode(name, StandardCharsets.UTF_8))
                .body()
                .replaceAll("(?s).*\"cid\":\"([^\"]+)\".*", "$1");
    }

    @Test
    void everyViewFitsAPhoneAndAsksNobodyElse() {
        browser.open(open.apiPort(), "overview");
        browser.awaitText("h1", "peers are healthy");
        browser.complaints();
        browser.resize(500, 900); // the narrowest window that Chromium makes
        for (String view : VIEWS) {
            browser.show(view);
            browser.find("main h1");
            browser.find("main .card");
            assertThat(browser.run(
                            "return document.documentElement.scrollWidth - document.documentElement.clientWidth"))
                    .as(view)
                    .isEqualTo(0L);
        }
        assertThat(browser.find("aside nav").getText().lines())
                .containsExactly("Overview", "Pins", "Sites", "Peers", "More");
        browser.control("More").click();
        browser.control("Metrics").click();
        browser.awaitText("main h1", "Metrics");
        browser.resize(1360, 900);
        browser.assertAskedNobodyElse();
        assertThat(browser.complaints()).isEmpty();
    }

    @Test
    void addsFilesAndFoldersAndShowsThemPinnedOnEveryPeer() throws Exception {
        Path album = Files.createDirectories(folder.resolve("album/inner"));
        Files.writeString(album.resolve("ü & 100%+.txt"), "two");
        Files.writeString(album.resolveSibling("one.txt"), "one");
        browser.open(open.apiPort(), "pins");
        browser.control("Add").click();
        browser.driver()
                .findElement(org.openqa.selenium.By.cssSelector("input[aria-label=Folder]"))
                .sendKeys(album.getParent().toString());
        browser.awaitText(".chosen", "2 files");
        browser.find("dialog footer .primary").click();
        browser.awaitText(".uploads", "Stored: 3 of 3 required copies");
        browser.control("See where it is pinned").click();
        browser.awaitText(".summary", "pinned on 3 peers");
        browser.awaitText("h1", "album");
        String cid = browser.find(".title code").getText();
        assertThat(open.ctl(
                                "add",
                                "-r",
                                "--cid-version=1",
                                "--quieter",
                                album.getParent().toString())
                        .expectSuccess())
                .as("the same as by command")
                .contains(cid);
    }

    @Test
    void takesFilesThatAreDroppedOnAnyView() {
        browser.open(open.apiPort(), "peers");
        browser.find("main h1");
        browser.run(
                "const transfer = new DataTransfer(); transfer.items.add(new File(['dropped'], 'dropped.txt'));"
                        + "for (const type of ['dragenter', 'dragover', 'drop'])"
                        + " document.body.dispatchEvent(new DragEvent(type, {dataTransfer: transfer, bubbles: true, cancelable: true}))");
        browser.awaitText(".chosen", "dropped.txt");
        browser.find("dialog footer .primary").click();
        browser.control("See where it is pinned").click();
        browser.awaitText("h1", "dropped.txt");
    }

    @Test
    void leadsToTheGatewayAndUnpins() throws Exception {
        String pinned = pin("soon unpinned");
        browser.open(open.apiPort(), "pins/" + pinned);
        assertThat(browser.control("Open").getDomAttribute("href")).isEqualTo("https://gateway.example/ipfs/" + pinned);
        browser.control("Unpin").click();
        browser.find("dialog footer .danger").click();
        browser.awaitText("h1", "Pins");
        assertThat(open.get("/allocations/" + pinned).status()).isEqualTo(404);
    }

    @Test
    void namesStayTextOnThePageAndInTheTable() throws Exception {
        String named = pin("<img src=x onerror=alert(1)>");
        open.post(
                "/pins/" + named + "?name=" + URLEncoder.encode("<img src=x onerror=alert(1)>", StandardCharsets.UTF_8)
                        + "&meta-" + URLEncoder.encode("<b>key", StandardCharsets.UTF_8) + "="
                        + URLEncoder.encode("<script>alert(2)</script>", StandardCharsets.UTF_8));
        pin("=1+1\"x");
        browser.open(open.apiPort(), "pins?find=" + URLEncoder.encode("<img", StandardCharsets.UTF_8));
        browser.awaitText(".pins tbody", "<img src=x onerror=alert(1)>");
        browser.awaitText(".pins tbody .tag", "<b>key=<script>alert(2)</script>");
        browser.show("pins/" + named);
        browser.awaitText(".facts-of", "<script>alert(2)</script>");
        assertThat(browser.run("return document.querySelectorAll('main img, main script').length"))
                .isEqualTo(0L);
        browser.show("pins?find=" + URLEncoder.encode("=1", StandardCharsets.UTF_8));
        browser.awaitText(".pins tbody", "=1+1");
        browser.control("Export CSV").click();
        assertThat(browser.downloaded("pins.csv")).contains(",\"'=1+1\"\"x\",");
    }

    private static void pinMany(String name, int many) throws Exception {
        String lines = IntStream.range(0, many)
                .mapToObj(i -> "{\"cid\":\"" + cid(name + " " + i) + "\",\"name\":\"" + name + " " + i + "\"}\n")
                .collect(Collectors.joining());
        HttpResponse<String> pinned = HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + open.apiPort() + "/bulk/pin"))
                                .header("Content-Type", "application/x-ndjson")
                                .POST(HttpRequest.BodyPublishers.ofString(lines))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
        assertThat(pinned.body().lines()).hasSize(many).noneMatch(line -> line.contains("\"error\""));
    }

    /** Timers run two hundred times as fast, and thousands of events come. */
    @Test
    void aPageThatIsOpenForADayStaysSmallAndQuick() throws Exception {
        Object speed = browser.driver()
                .executeCdpCommand(
                        "Page.addScriptToEvaluateOnNewDocument",
                        Map.of(
                                "source",
                                "const slow = setTimeout; window.refreshes = 0; window.setTimeout = (task, ms, ...more) =>"
                                        + " slow(() => { refreshes++; task(...more); }, (ms ?? 0) / 200);"))
                .get("identifier");
        try {
            browser.open(open.apiPort(), "overview");
            browser.awaitText("h1", "healthy");
            browser.await("it refreshes", () -> refreshes() > 20 ? "" : "not yet");
            long before = browser.heapBytes();
            long refreshes = refreshes();
            pinMany("event", 600);
            // The overview shows six events, and concurrent pins complete in any order.
            browser.await(
                    "they are pinned",
                    () -> open.get("/pins?local=true&filter=queued,pinning").body());
            pin("the last event");
            browser.awaitText(".events", "the last event");
            browser.await("many refreshes", () -> refreshes() > refreshes + 50 ? "" : refreshes() + " refreshes");
            assertThat(browser.heapBytes()).isLessThan(before + (1 << 20));
            assertThat((Long) browser.run("return document.querySelectorAll('*').length"))
                    .isLessThan(1_000L);
        } finally {
            browser.driver().executeCdpCommand("Page.removeScriptToEvaluateOnNewDocument", Map.of("identifier", speed));
        }
    }

    @Test
    void theOverviewExplainsItsGraphAndListsAPinThatIsWrittenTwiceOnce() {
        browser.open(open.apiPort(), "overview");
        browser.awaitText(".connections .legend", "between IPFS nodes");

        assertThat(browser.run("""
        const write = {type: 'pin_added', at: '2026-01-01T00:00:00Z', pin: {cid: 'a'}};
        const unpin = {...write, type: 'pin_removed'};
        return import('/ui/events.js').then(({condense}) => [condense([write, write]).length, condense([write, unpin, write]).length]);
        """)).isEqualTo(List.of(1L, 3L));
    }

    private static long refreshes() {
        return (Long) browser.run("return window.refreshes");
    }

    /** Browsers keep pages that people leave, and have six connections for an address. */
    @Test
    void pagesThatWereLeftDoNotKeepTheNextOneWaiting() {
        for (int i = 0; i < 7; i++) {
            browser.open(open.apiPort(), "activity");
            browser.awaitText(".live", "Live");
        }
    }

    @Test
    void saysThatThePeerIsOfAnotherVersionNow() {
        browser.open(open.apiPort(), "overview");
        browser.awaitText("h1", "healthy");
        browser.run("const real = fetch; window.fetch = (url, options) => String(url).endsWith('/version')"
                + " ? Promise.resolve(new Response('{\"version\": \"99.0\"}'))"
                + " : String(url).includes('/ui/api/') ? Promise.resolve(new Response('{}', {status: 404}))"
                + " : String(url).endsWith('/components') ? Promise.resolve(new Response('{}')) : real(url, options)");
        browser.show("system/components");
        browser.awaitText(".notice", "This peer now runs 99.0");
        browser.control("Load its console").click();
        browser.find(".components .badge");
    }

    @Test
    void scrollsThroughManyPinsWithFewOfThemInTheBrowser() throws Exception {
        int many = 480; // eight pages, of which five are kept
        pinMany("many", many);

        browser.open(open.apiPort(), "pins?find=many");
        browser.awaitText(".pins tbody", "many");
        browser.run(
                "window.seen = new Set(); window.most = 0; new MutationObserver(() => {"
                        + "const rows = document.querySelectorAll('.pins tbody tr'); most = Math.max(most, rows.length);"
                        + "rows.forEach((row) => seen.add(row.dataset.cid)); }).observe(document.querySelector('table.pins'), {childList: true})");
        browser.await("all pins were shown", () -> {
            browser.run("scrollTo(0, document.body.scrollHeight)");
            Object seen = browser.run("return seen.size");
            return seen.equals((long) many) ? "" : seen + " pins";
        });
        assertThat((Long) browser.run("return most")).isLessThanOrEqualTo(360L);
        browser.await("the first ones are back", () -> {
            browser.run("scrollTo(0, 0)");
            return browser.run("return document.querySelector('.edge').textContent")
                            .equals("")
                    ? ""
                    : "not yet";
        });
    }

    @Test
    void swapsAComponentAndChangesASettingWhileThePeerRuns() throws Exception {
        browser.open(open.apiPort(), "system/components");
        browser.control("Use instead of stateless").click();
        browser.control("Swap").click();
        browser.control("Use instead of map").click();
        browser.control("Swap").click();
        browser.control("Use instead of stateless");
        browser.run("scrollTo(0, 0)");
        browser.control("Settings").click();
        browser.find("input[aria-label='Find a setting']").sendKeys("metric_ttl");
        browser.awaitText("[data-key='informer.disk.metric_ttl'] small", "duration, more than 0s · default 30s");
        browser.find("input[aria-label='informer.disk.metric_ttl']")
                .sendKeys(Keys.chord(Keys.CONTROL, "a"), "7s", Keys.ENTER);
        browser.awaitText(".toasts", "applied at once");
        assertThat(open.get("/ui/api/settings").body()).contains("\"metric_ttl\": \"7s\"");

        browser.find("input[aria-label='informer.disk.metric_ttl']").sendKeys(Keys.chord(Keys.CONTROL, "a"), "soon");
        browser.control("Save to service.json").click();
        browser.awaitText(".toasts", "Nothing was saved");
        browser.find("input[aria-label='informer.disk.metric_ttl']").sendKeys(Keys.chord(Keys.CONTROL, "a"), "8s");
        browser.control("Save to service.json").click();
        browser.awaitText(".toasts", "Saved to");
        assertThat(open.folder().resolve("service.json")).content().contains("\"metric_ttl\": \"8s\"");
    }

    @Test
    void asksForThePasswordAndAgainWhenTheSessionHasEnded() throws Exception {
        String pinned = pin("for those who sign in");
        browser.open(guarded.apiPort(), "pins/" + pinned);
        assertThat(browser.find(".signin").getText()).doesNotContain("token");
        signIn("wrong");
        browser.awaitText(".wrong", "wrong");
        browser.find("[name=password]").clear();
        signIn(PASSWORD);
        browser.awaitText("h1", "for those who sign in");
        browser.run("const kept = JSON.parse(localStorage['pinion.session:/']); kept.authorization += 'x';"
                + "localStorage['pinion.session:/'] = JSON.stringify(kept); location.reload()");
        browser.awaitText("dialog h1", "Your session has ended");
        signIn(PASSWORD);
        browser.awaitText("h1", "for those who sign in");
        browser.run("const kept = JSON.parse(localStorage['pinion.session:/']); kept.refreshAt = 1;"
                + "localStorage['pinion.session:/'] = JSON.stringify(kept)");
        browser.show("peers");
        browser.await(
                "the token is renewed",
                () -> browser.run(
                                "return JSON.parse(localStorage['pinion.session:/']).refreshAt > Date.now() + 3600000 ? '' : 'not yet'")
                        .toString());
        browser.control("Sign out").click();
        browser.awaitText("dialog h1", "Sign in");
    }

    private static void signIn(String password) {
        browser.find("[name=name]").clear();
        browser.find("[name=name]").sendKeys("me");
        browser.find("[name=password]").sendKeys(password, Keys.ENTER);
    }

    @Test
    void pagesOfOtherSitesCannotChangeAnythingAlsoWithThePasswordThatTheBrowserKeeps() throws Exception {
        String pinned = pin("not theirs");
        HttpServer other = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        String target = "http://127.0.0.1:" + guarded.apiPort();
        byte[] page = ("<form method=post action='" + target + "/pins/" + pinned
                        + "?name=theirs'><button>go</button></form>")
                .getBytes(StandardCharsets.UTF_8);
        other.createContext("/", exchange -> {
            exchange.getResponseHeaders().add("Content-Type", "text/html");
            exchange.sendResponseHeaders(200, page.length);
            exchange.getResponseBody().write(page);
            exchange.close();
        });
        other.start();
        try {
            browser.driver().get("http://me:" + PASSWORD + "@127.0.0.1:" + guarded.apiPort() + "/version");
            browser.driver().get("http://localhost:" + other.getAddress().getPort() + "/");
            browser.find("button").click();
            browser.awaitText("body", "may not send POST here");
        } finally {
            other.stop(0);
        }
        assertThat(open.get("/allocations/" + pinned).body()).contains("not theirs");
    }

    @Test
    void tellsThatAPeerIsGoneAndThatItIsBack() {
        TestPeer third = cluster.peer(2);
        browser.open(open.apiPort(), "overview");
        browser.awaitText("h1", "All 3 peers are healthy");
        // ConsoleOperationsTest shows a peer that was killed.
        Program.signal("STOP", third.pid());
        try {
            browser.awaitText("h1", "1 of 3 peers is unreachable");
            browser.awaitText(".problems", third.name());
        } finally {
            Program.signal("CONT", third.pid());
        }
        browser.awaitText("h1", "All 3 peers are healthy");
    }

    @Test
    void theKeyboardReachesEverything() {
        browser.open(open.apiPort(), "overview");
        browser.find("main h1");
        browser.find("body").sendKeys(Keys.TAB);
        assertThat(focused()).isEqualTo("Skip to content");
        browser.driver().switchTo().activeElement().sendKeys(Keys.ENTER);
        assertThat(browser.run("return document.activeElement.id")).isEqualTo("main");
        browser.find("body").sendKeys("/");
        browser.driver().switchTo().activeElement().sendKeys("nothing is called so", Keys.ENTER);
        browser.awaitText("main", "No pin matches");
        browser.control("Add").sendKeys(Keys.ENTER);
        browser.find("dialog");
        browser.driver().switchTo().activeElement().sendKeys(Keys.ESCAPE);
        browser.await(
                "the dialog is closed",
                () -> browser.run("return document.querySelectorAll('dialog').length")
                                .equals(0L)
                        ? ""
                        : "open");
    }

    private static String focused() {
        return browser.driver().switchTo().activeElement().getText();
    }

    @Test
    void whatChangesAPeerNeedsItsRulesAndJson() throws Exception {
        String user =
                "Basic " + Base64.getEncoder().encodeToString(("me:" + PASSWORD).getBytes(StandardCharsets.UTF_8));
        String change = "{\"key\":\"informer.disk.metric_ttl\",\"value\":\"8s\"}";
        assertThat(send(guarded, Map.of("Content-Type", "application/json"), change))
                .isEqualTo(401);
        assertThat(send(guarded, Map.of("Content-Type", "text/plain", "Authorization", user), change))
                .isEqualTo(400);
        assertThat(send(guarded, Map.of("Content-Type", "application/json", "Authorization", user), "[]"))
                .isEqualTo(400);
        assertThat(send(guarded, Map.of("Content-Type", "application/json", "Authorization", user), change))
                .isEqualTo(200);
    }

    private static int send(TestPeer peer, Map<String, String> headers, String body)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + peer.apiPort() + "/ui/api/settings"))
                .POST(HttpRequest.BodyPublishers.ofString(body));
        headers.forEach(request::header);
        return HttpClient.newHttpClient()
                .send(request.build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }
}
