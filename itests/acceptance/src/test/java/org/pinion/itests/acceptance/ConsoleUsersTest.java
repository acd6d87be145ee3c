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
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WindowType;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.ForeignProcess;
import org.pinion.itests.testkit.LastSharedUser;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.NodePackages;
import org.pinion.itests.testkit.TestPeer;

/** The console for users, in a real browser on a page over plain HTTP, with npm's oidc-provider as the issuer. */
@UsesSinglePeer
@LastSharedUser
@LongTest
class ConsoleUsersTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String CID = "bafkqaatine";

    @TempDir
    static Path folder;

    private static TestPeer peer;
    private static Browser browser;
    private static TokenClient admin;

    /** The first administrator is made in the console of the open API. */
    @BeforeAll
    static void startBrowser(SinglePeer single) {
        assumeTrue(Browser.isThere(), "no chromium and chromedriver on PATH: the console is not tested in a browser");
        peer = single.reset(json -> json.withObject("/maintenance/trash").put("retention", "1h"));
        browser = new Browser(
                folder,
                "--host-resolver-rules=MAP *.test 127.0.0.1, MAP localhost 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1");
        browser.open(peer.apiPort(), "users");
        addUser("root");
        browser.control("New token for root").click();
        browser.awaitText("dialog .note", "switches authentication on");
        browser.find("dialog [name=role]").sendKeys("own");
        browser.find("dialog [name=name]").sendKeys("weak", Keys.ENTER);
        browser.awaitText("dialog", "ipfs-cluster-service shell");
        browser.control("Cancel").click();
        browser.control("New token for root").click();
        admin = finishToken("console");
        browser.awaitText("dialog h1", "Sign in");
    }

    @AfterAll
    static void closeBrowser() {
        if (browser != null) {
            browser.close();
        }
    }

    private static String origin() {
        return "http://console.test:" + peer.apiPort();
    }

    private static void addUser(String name) {
        browser.control("Add a user").click();
        browser.find("dialog [name=name]").sendKeys(name, Keys.ENTER);
    }

    private static TokenClient finishToken(String name) {
        browser.find("dialog [name=name]").sendKeys(name, Keys.ENTER);
        String token = String.valueOf(browser.find("[name=new-token]").getDomProperty("value"));
        browser.control("Done").click();
        return new TokenClient(token);
    }

    private static void openSignedOut(String view) {
        browser.driver().get("about:blank");
        // Closing the browser does the same.
        browser.driver().executeCdpCommand("Network.clearBrowserCookies", Map.of());
        browser.open(origin(), view);
        browser.awaitText("dialog h1", "Sign in");
    }

    private static void signIn(TokenClient client, String view) {
        openSignedOut(view);
        browser.find("[name=token]").sendKeys(client.token(), Keys.ENTER);
    }

    private static List<String> shown(String css) {
        return ((List<?>) browser.run(
                        "return [...document.querySelectorAll(arguments[0])].filter((one) => one.checkVisibility()).map((one) => one.textContent)",
                        css))
                .stream().map(String::valueOf).toList();
    }

    private static String refusals() throws Exception {
        return admin.require(peer, "GET", "/audit?result=refused&limit=0");
    }

    @Test
    void aSignInAndASignOutHoldForAllTabsAndNothingIsRefused() throws Exception {
        browser.driver().get("about:blank");
        String before = refusals();
        openSignedOut("users");
        assertThat(browser.find(".signin").getText()).contains("Token").doesNotContainIgnoringCase("password");
        String first = browser.driver().getWindowHandle();
        browser.driver().switchTo().newWindow(WindowType.TAB);
        browser.driver().get(origin() + "/ui/#/audit");
        browser.find("[name=token]").sendKeys(admin.token(), Keys.ENTER);
        browser.awaitText("main h1", "Audit");
        browser.driver().close();
        browser.driver().switchTo().window(first);
        browser.awaitText("main h1", "Users");

        browser.driver().switchTo().newWindow(WindowType.TAB);
        browser.open(origin(), "pins");
        browser.control("Sign out").click();
        browser.awaitText("dialog h1", "Sign in");
        browser.driver().close();
        browser.driver().switchTo().window(first);
        browser.awaitText("dialog h1", "Sign in");

        assertThat(shown("main h1")).isEmpty();
        assertThat(refusals()).isEqualTo(before);
    }

    @Test
    void theRemovalOfAUserShowsWhatTheyKeepAndHandsItOver() throws Exception {
        signIn(admin, "users");
        addUser("aa-leaver");
        browser.control("New token for aa-leaver").click();
        finishToken("laptop").require(peer, "POST", "/pins/bafkqaatcpe");

        browser.control("Remove aa-leaver").click();
        browser.awaitText("dialog li", "pins: 1 pin");
        browser.find("dialog [name=hand-over]").sendKeys("root", Keys.ENTER);

        browser.awaitText("body", "aa-leaver was removed");
        assertThat(admin.require(peer, "GET", "/requests?cid=bafkqaatcpe"))
                .contains("root")
                .doesNotContain("aa-leaver");
        admin.require(peer, "DELETE", "/pins/bafkqaatcpe");
    }

    @Test
    void theAuditTableCutsNoTextAndBreaksNoWordThatFits() throws Exception {
        admin.send(peer, "DELETE", "/pins/bafybeigdyrzt5sfp7udm7hu76uh7y26nf3efuylqabf3oclgtqy55fbzdi");
        admin.require(peer, "POST", "/users/somebody-with-a-rather-long-name");
        signIn(admin, "audit");
        browser.awaitText("[aria-label=Entries]", "somebody-with-a-rather-long-name");
        for (int width : List.of(360, 900, 1360)) {
            ConsoleLayout.setWidth(browser, width);
            assertThat(ConsoleLayout.brokenWords(browser)).as("at %d px", width).isEmpty();
            assertThat(ConsoleLayout.cutTexts(browser)).as("at %d px", width).isEmpty();
        }
        ConsoleLayout.assertFits(browser, "audit");
    }

    @Test
    void viewsComeAndGoWithTheirBundlesAndAFaultyOneHarmsNoOther() throws Exception {
        signIn(admin, "hello");
        browser.awaitText("main", "This peer has no view");
        Path malformed = deploy("malformed", "[{", "");
        Path hello = deploy("hello", """
                [{"path": "hello", "title": "Hello", "module": "view.js"},
                 {"path": "pins", "title": "Taken", "module": "view.js", "order": 1},
                 {"path": "maintenance/storage", "title": "Storage", "module": "view.js", "export": "absent"}]""", """
                import {h} from '../dom.js';
                export default ({root}) => root.append(h('h1', null, 'From a bundle'));""");
        browser.awaitText("main h1", "From a bundle");
        assertThat(shown("nav a")).contains("Hello", "Pins").doesNotContain("Taken");
        browser.await(
                "the descriptor is reported",
                () -> browser.complaints().toString().contains("bundle malformed is ignored") ? "" : "not yet");
        browser.show("maintenance/storage");
        browser.awaitText(".failure", "view.js exports no function");
        browser.find("[aria-label=Usage] table");

        browser.show("hello");
        peer.service("shell", "-c", "bundle:stop org.pinion.webhooks").expectSuccess();
        Files.delete(malformed);
        Files.delete(hello);
        browser.awaitText("main", "This peer has no view");
        assertThat(shown("nav a")).contains("Audit").doesNotContain("Hello", "Webhooks");
    }

    private static Path deploy(String name, String descriptor, String module) throws IOException {
        Manifest manifest = new Manifest();
        Map.of("Manifest-Version", "1.0", "Bundle-ManifestVersion", "2", "Bundle-SymbolicName", name)
                .forEach(manifest.getMainAttributes()::putValue);
        Path jar = folder.resolve(name + ".jar");
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest)) {
            out.putNextEntry(new JarEntry("OSGI-INF/console/views.json"));
            out.write(descriptor.getBytes(StandardCharsets.UTF_8));
            out.putNextEntry(new JarEntry("OSGI-INF/console/view.js"));
            out.write(module.getBytes(StandardCharsets.UTF_8));
        }
        return Files.move(
                jar, Files.createDirectories(peer.folder().resolve("deploy")).resolve(name + ".jar"));
    }

    @Test
    void anAdministratorAddsAUserSetsAQuotaAndRevokesTheirToken() throws Exception {
        signIn(admin, "users");
        browser.awaitText(".signed-in", "root admin");
        addUser("Not A Name");
        browser.awaitText("dialog .wrong", "lower-case letters");
        browser.control("Cancel").click();
        addUser("carol");
        browser.control("New token for carol").click();
        TokenClient carol = finishToken("phone");
        carol.require(peer, "POST", "/pins/" + CID);
        browser.control("Quota of carol").click();
        browser.find("[name=pins]").sendKeys("4", Keys.ENTER);
        browser.awaitText("[aria-label=Users]", "1 of 4");
        ConsoleLayout.assertFits(browser, "users");

        browser.find("[aria-label='Find a user']").sendKeys("carol");
        browser.control("Revoke").click();
        browser.find("dialog .danger").click();

        carol.awaitAnswer(peer, "has been revoked", LIMIT);
        signIn(carol, "pins");
        browser.awaitText(".wrong", "has been revoked");
    }

    @Test
    void aUserSeesOnlyTheirOwnAndNothingIsRefused() throws Exception {
        admin.require(peer, "POST", "/users/alice");
        admin.require(peer, "POST", "/pins/bafkqaaa?name=not-hers");
        TokenClient viewer = admin.create(peer, "alice", "read", "viewer");
        signIn(admin.create(peer, "alice", "own", "laptop"), "overview");
        browser.awaitText("main", "Nothing is pinned yet");
        browser.complaints();
        assertThat(shown("nav a")).containsExactly("Pins", "Links", "Activity", "Account");

        browser.control("Add").click();
        browser.driver()
                .findElement(By.cssSelector("input[aria-label=Files]"))
                .sendKeys(Files.writeString(folder.resolve("hers.txt"), "her own words")
                        .toString());
        browser.find("dialog footer .primary").click();
        browser.control("See where it is pinned").click();
        browser.awaitText("main", "her own words");
        browser.awaitText("h1", "hers.txt");
        browser.show("activity");
        browser.awaitText("main", "hers.txt");
        browser.show("account");
        browser.awaitText("[aria-label=Tokens]", "laptop (in use here)");
        browser.awaitText("[aria-label=Usage] [data-title=Pins]", "1");
        ConsoleLayout.assertFits(browser, "account");
        assertThat(browser.complaints()).isEmpty();

        signIn(viewer, "pins");
        browser.awaitText("table.pins", "hers.txt");
        assertThat(shown("main").get(0)).doesNotContain("not-hers");
        browser.complaints();
        browser.control("hers.txt").click();
        browser.awaitText("main", "her own words");
        assertThat(shown("button")).contains("Share").doesNotContain("Add", "Change", "Unpin");
        assertThat(browser.complaints()).isEmpty();

        admin.require(peer, "DELETE", "/users/alice");
        browser.awaitText("dialog h1", "Your session has ended");
    }

    @Test
    void aUserCreatesAWeakerTokenWhenThePolicyAllowsIt() throws Exception {
        admin.require(peer, "POST", "/users/dora");
        TokenClient dora = admin.create(peer, "dora", "own", "desktop");
        peer.ctl("--token", admin.token(), "config", "set", "access.selfservice", "{\"tokens\":true,\"names\":1}")
                .expectSuccess();
        try {
            dora.awaitAnswer(peer, "\"tokens\"", LIMIT);
            signIn(dora, "account");
            browser.control("New token").click();
            assertThat(browser.find("dialog [name=role]").getText())
                    .contains("own:")
                    .doesNotContain("manage:");
            browser.find("dialog [name=publish]").sendKeys("blog");
            finishToken("ci").awaitAnswer(peer, "blog@dora", LIMIT);
            browser.awaitText("[aria-label=Tokens]", "ends with desktop");
            ConsoleLayout.assertFits(browser, "account-tokens");
        } finally {
            admin.require(peer, "DELETE", "/config/policy/access.selfservice");
        }
    }

    @Test
    void aSharedPinShowsItsOwnersInsteadOfTheirMarks() throws Exception {
        String cid = "bafkqaatpnm";
        for (String user : List.of("dana", "emil")) {
            admin.require(peer, "POST", "/users/" + user);
            TokenClient client = admin.create(peer, user, "own", "desk");
            client.require(peer, "POST", "/pins/" + cid + "?name=report&meta-year=2026");
            assertThat(client.send(peer, "GET", "/allocations?owner=request:dana")
                            .status())
                    .isEqualTo(403);
        }
        admin.require(peer, "POST", "/pins/bafkqaalb?name=unrelated");

        signIn(admin, "pins");
        browser.awaitText("table.pins", "unrelated");
        assertThat(shown("tr[data-cid=" + cid + "] .owners a")).containsExactly("dana", "emil");
        assertThat(shown("tr[data-cid=" + cid + "] .tag")).containsExactly("year=2026");
        browser.show("pins?owner=request:emil");
        browser.await("only his pin is listed", () -> shown("a.name").equals(List.of("report")) ? "" : "not yet");
        ConsoleLayout.assertFits(browser, "the pins of a user");

        browser.show("pins/" + cid);
        browser.awaitText(".details-card", "emil");
        assertThat(shown("main").get(0)).doesNotContain("pinion.");
        browser.control("Change").click();
        assertThat(browser.find("dialog textarea").getDomProperty("value")).isEqualTo("year=2026");
        browser.control("Cancel").click();
        browser.control("Unpin").click();
        browser.awaitText("dialog", "This removes the content of dana and emil from every peer.");
    }

    @Test
    void aUserPublishesADroppedFolderAndRestoresAnUnpinIfThatIsAllowed() throws Exception {
        admin.require(peer, "POST", "/users/fay");
        TokenClient fay = admin.create(peer, "fay", "own", "desk");
        Path site = Files.createDirectories(folder.resolve("My Site"));
        Files.writeString(site.resolve(".env"), "secret");
        Files.writeString(Files.createDirectories(site.resolve(".well-known")).resolve("security.txt"), "contact");
        allowSelfService(true);
        try {
            fay.awaitAnswer(peer, "\"publish\"", LIMIT);
            fay.require(peer, "POST", "/pins/bafkqaalc?name=draft");
            signIn(fay, "pins/bafkqaalc");
            browser.awaitText(".summary", "pinned on");
            browser.control("Unpin").click();
            browser.awaitText("dialog", "you can undo this");
            browser.find("dialog .danger").click();
            browser.control("Open the trash").click();
            browser.control("Restore");
            assertThat(shown("button")).doesNotContain("Empty trash");
            browser.show("pins");
            browser.control("Undo").click();
            browser.awaitText(".toasts", "Restored “draft”");

            publish(site, "A new site");
            publish(site, "Replaces v1 of my-site@fay");
        } finally {
            allowSelfService(false);
        }

        signIn(admin, "pins?owner=name:my-site@fay");
        browser.awaitText("table.pins", "v2, live");
        assertThat(shown(".version")).containsExactlyInAnyOrder("v1", "v2, live");
        browser.find("table.pins .file-icon[data-file=directory]");
        browser.show("pins/" + browser.run("return document.querySelector('tr[data-cid]').dataset.cid"));
        browser.awaitText(".entries", "index.html");
        assertThat(shown(".entries").get(0)).contains(".well-known").doesNotContain(".env");
        browser.control("Unpin").click();
        browser.awaitText("dialog", "will stay, because the name my-site@fay keeps its versions");
        assertThat(shown("dialog .danger")).isEmpty();
    }

    private static void allowSelfService(boolean isAllowed) {
        String section = "{\"restore\": %b, \"names\": %d}".formatted(isAllowed, isAllowed ? 1 : 0);
        peer.ctl("--token", admin.token(), "config", "set", "access.selfservice", section)
                .expectSuccess();
    }

    private static void publish(Path site, String effect) throws IOException {
        Files.writeString(site.resolve("index.html"), effect);
        browser.drop(site);
        browser.awaitText("dialog", effect);
        browser.awaitText("dialog", "Left out: .env");
        ConsoleLayout.assertFits(browser, "the publish dialog");
        browser.control("Publish").click();
        browser.awaitText("dialog h2", "my-site@fay is live");
        browser.control("Done").click();
    }

    @Test
    void signsInWithAnIssuerRefreshesItsTokenAndFollowsItsNewKey() throws Exception {
        Path home = folder.resolve("issuer");
        NodePackages.installOrSkip("the sign-in with OpenID Connect", home, "oidc-provider@9.16.1");
        try (InputStream script = ConsoleUsersTest.class.getResourceAsStream("/clients/issuer.mjs")) {
            Files.copy(Objects.requireNonNull(script), home.resolve("issuer.mjs"));
        }
        int port = TestPeer.freePort();
        String signIn = "Sign in with localhost:" + port;
        try (ForeignProcess issuer = startIssuer(home, port)) {
            String section = """
                    {"issuer": "http://localhost:%d", "audience": "pinion", "client_id": "console", "client_secret": "a secret+",
                     "role_claim": "realm_access.roles", "client_secrets": {"staff": "a secret+"},
                     "issuers": {"staff": {"issuer": "http://localhost:%<d", "audience": "pinion", "client_id": "console",
                     "role_claim": "realm_access.roles", "roles": {"own": ["staff"]}}}}""".formatted(port).replace("\n", "");
            peer.service("shell", "-c", "cluster:config-set access.oidc '" + section + "'")
                    .expectSuccess();
            Await.until(
                    "the issuer is offered",
                    LIMIT,
                    () -> peer.get("/oidc").status() == 200 ? "" : "not yet",
                    peer::log);

            openSignedOut("account");
            String before = refusals();
            browser.control("Sign in with staff").click();
            browser.control("ada").click();
            browser.awaitText("main", "You are signed in as oidc-staff:ada with the role own");
            assertThat(browser.driver().getCurrentUrl()).isEqualTo(origin() + "/ui#/account");
            assertThat(browser.run("return isSecureContext")).isEqualTo(false);
            issuer.awaitLine("granted refresh_token", LIMIT);
            browser.show("pins");
            browser.awaitText("main", "Nothing is pinned yet");
            assertThat(shown("dialog")).isEmpty();
            assertThat(refusals()).isEqualTo(before);
            openSignedOut("pins");
        }
        try (ForeignProcess restarted = startIssuer(home, port)) {
            browser.control(signIn).click();
            browser.control("guest").click();
            // Only a token whose signature is valid gets as far as the role.
            browser.awaitText(".wrong", "gives oidc:guest no role");
            assertThat(restarted.log()).contains("granted authorization_code");
        }
        browser.driver().get(origin() + "/ui?code=theirs&state=theirs");
        browser.awaitText(".wrong", "not begun in this tab");
    }

    private static ForeignProcess startIssuer(Path home, int port) throws IOException {
        ForeignProcess issuer = ForeignProcess.start(
                home, Map.of(), List.of("node", "issuer.mjs", Integer.toString(port), origin() + "/ui"));
        issuer.awaitLine("listening", LIMIT);
        return issuer;
    }
}
