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

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.SharedClusters;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.UsesSharedCluster;

/** On a private cluster, a user opens a pin in the console, shares it with somebody who has no token, and revokes the link. */
@UsesSharedCluster(SharedClusters.Kind.WITH_USERS)
@LongTest
class ConsoleShareLinksTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final TokenClient ADMIN = new TokenClient(SharedClusters.ADMIN_TOKEN);
    private static final String USER = "sharon";
    private static final String REQUEST_LOG = "gateway-requests.log";

    /** Its script reports what it can reach: a file of its own, the console's session and API, and another pin. */
    private static final String PAGE = """
            <!DOCTYPE html><title>Trip</title>
            <a href="days/one.html">Day one</a> <a href="notes.txt?download=true">Notes</a> <p id="reach"></p>
            <a href="http://127.0.0.1:%1$d/ui" target="_blank">Another site</a>
            <script type="module">
            const get = (url) => fetch(url).then((response) => response.ok, () => false);
            const works = (read) => { try { read(); return true; } catch { return false; } };
            document.getElementById('reach').textContent = [
              `own=${await get('notes.txt')}`, `storage=${works(() => localStorage.length)}`,
              `cookies=${works(() => document.cookie)}`, `opener=${opener !== null}`,
              `api=${await get('http://127.0.0.1:%1$d/allocations')}`, `other=${await get('/ipfs/%2$s')}`].join(' ');
            </script>
            """;

    private static final String CONFINED = "own=true storage=false cookies=false opener=false api=false other=false";

    @TempDir
    Path folder;

    private TestPeer a;
    private TestPeer b;
    private String other;

    @BeforeEach
    void makeTheClusterPrivate(SharedClusters shared) throws Exception {
        assumeTrue(Browser.isThere(), "no chromium and chromedriver on PATH: the console is not tested in a browser");
        TestCluster cluster = shared.withUsers();
        a = cluster.peer(0);
        b = cluster.peer(1);
        b.reconfigure(json -> json.withObject("/api/gateway")
                .put("http_log_file", b.folder().resolve(REQUEST_LOG).toString()));
        other = a.ctlWithInput("not shared", "add", "-Q", "--wait", "-")
                .expectSuccess()
                .strip();
        ADMIN.require(a, "POST", "/users/" + USER);
        a.ctl("config", "set", "cluster.private", "true").expectSuccess();
        awaitGateways(401);
    }

    @AfterEach
    void makeItPublicAgain() throws Exception {
        if (a != null) {
            a.ctl("config", "set", "cluster.private", "false").expectSuccess();
            awaitGateways(200);
            a.ctl("config", "unset", "cluster.private").expectSuccess();
            ADMIN.send(a, "DELETE", "/users/" + USER);
        }
    }

    private void awaitGateways(int status) {
        List.of(a, b).forEach(peer -> awaitStatus(peer, "/ipfs/" + other, status));
    }

    private static void awaitStatus(TestPeer peer, String path, int status) {
        Await.until(
                "the gateway of " + peer.name() + " returns " + status,
                LIMIT,
                () -> {
                    Rest.Answer answer = Rest.send("GET", peer.port("gateway"), path);
                    return answer.status() == status ? "" : answer.toString();
                },
                peer::log);
    }

    private String addFolder(TokenClient user) throws IOException {
        Path trip = Files.createDirectories(folder.resolve("trip/days")).getParent();
        Files.writeString(trip.resolve("index.html"), PAGE.formatted(a.apiPort(), other));
        Files.writeString(trip.resolve("days/one.html"), "<!DOCTYPE html><p>We left at dawn.");
        Files.writeString(trip.resolve("notes.txt"), "pack light");
        return a.ctl("--token", user.token(), "add", "-r", "-Q", "--wait", "--name", "trip", trip.toString())
                .expectSuccess()
                .strip();
    }

    private static void inANewTab(Browser browser, String control, Runnable check) {
        String first = browser.driver().getWindowHandle();
        browser.control(control).click();
        browser.await("a second tab", () -> browser.driver().getWindowHandles().size() == 2 ? "" : "not there");
        browser.driver().getWindowHandles().stream()
                .filter(tab -> !tab.equals(first))
                .forEach(tab -> browser.driver().switchTo().window(tab));
        check.run();
        browser.driver().close();
        browser.driver().switchTo().window(first);
    }

    /** In the sandbox of the shared page, that site would have the origin "null" and no storage. */
    private void openAnotherSite(Browser guest) {
        inANewTab(
                guest,
                "Another site",
                () -> guest.await("the site's own origin", () -> {
                    String origin = String.valueOf(guest.run("return window.origin"));
                    return origin.equals("http://127.0.0.1:" + a.apiPort()) ? "" : origin;
                }));
    }

    @Test
    void aSharedFolderIsReadAtAnotherPeerUntilItsLinkIsRevoked() throws Exception {
        TokenClient user = ADMIN.create(a, USER, "own", "laptop");
        String cid = addFolder(user);
        String path;
        String id;
        try (Browser owner = new Browser(folder.resolve("owner"));
                Browser guest = new Browser(folder.resolve("guest"))) {
            owner.open(a.apiPort(), "pins/" + cid);
            owner.find("[name=token]").sendKeys(user.token(), Keys.ENTER);
            inANewTab(owner, "Open", () -> owner.awaitText("#reach", CONFINED));

            owner.control("Share").click();
            owner.control("Create the link").click();
            URI link = URI.create(String.valueOf(owner.find("[name=new-link]").getDomProperty("value")));
            owner.control("Done").click();
            assertThat(link.getPort()).isEqualTo(a.port("gateway"));
            path = link.getRawPath();
            id = path.substring("/share/pinionlink_".length()).substring(0, 16);

            awaitStatus(b, path + "/notes.txt", 200);
            guest.driver().get("http://127.0.0.1:" + b.port("gateway") + path);
            guest.awaitText("#reach", CONFINED);
            openAnotherSite(guest);
            guest.control("Notes").click();
            assertThat(guest.downloaded("notes.txt")).isEqualTo("pack light");
            guest.control("Day one").click();
            guest.awaitText("body", "We left at dawn.");
            assertThat(guest.run("return document.referrer")).isEqualTo("");

            owner.show("links");
            owner.awaitText("main", id);
            owner.driver()
                    .findElement(By.xpath("//tr[contains(., '" + id + "')]//button"))
                    .click();
            owner.find("dialog .danger").click();
            awaitStatus(b, path + "/notes.txt", 410);
            guest.driver().navigate().refresh();
            guest.awaitText("body", "This link has been revoked");
        }

        String signature = path.substring(0, path.lastIndexOf('/')).substring(path.lastIndexOf('/') - 43);
        Await.until("the revocation is audited", LIMIT, () -> audit().contains("ShareRemove") ? "" : "not yet", a::log);
        assertThat(audit()).contains("ShareCreate", id).doesNotContain(signature);
        assertThat(b.folder().resolve(REQUEST_LOG))
                .content()
                .contains("/share/***")
                .doesNotContain(signature);
        assertThat(a.log() + b.log()).doesNotContain(signature);
    }

    private String audit() throws IOException, InterruptedException {
        return ADMIN.require(a, "GET", "/audit?limit=0");
    }
}
