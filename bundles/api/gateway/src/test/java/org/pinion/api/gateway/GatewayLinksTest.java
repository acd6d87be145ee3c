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
package org.pinion.api.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.dag.unixfs.UnixFsNode;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.RawResponse;
import org.pinion.itests.testkit.RunningNode;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.denylist.Denylist;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.privacy.Privacy;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.guard.Guard;
import org.pinion.toolkit.internal.ShareLinks;

/** What a gateway that requires a token serves to the holder of a share link. */
class GatewayLinksTest {
    @RegisterExtension
    static final RunningNode NODE = RunningNode.withGateway();

    private static final String HOST = "127.0.0.1";
    private static final String SECRET = ShareLinks.SECRET_PREFIX + "5ecre75ecre75ecre75ecre7";
    private static final String LINK = "/share/" + SECRET + "/trip";

    @TempDir
    Path folder;

    private final TrackerFakes.State state = new TrackerFakes.State();
    private final ExactRules rules = new ExactRules();
    private volatile ShareLinks.Grant grant;
    private volatile boolean isRevoked;
    private Cid parent;
    private Cid sibling;
    private Cid notes;
    private int port;

    @BeforeEach
    void shareAFolderInsideAPin() throws Exception {
        NODE.setPrivacy(Privacy.PUBLIC);
        sibling = NODE.putFile("the sibling");
        notes = NODE.putFile("0123456789");
        Cid shared = NODE.putDirectory(
                RunningNode.link("_redirects", NODE.putFile("/* /ipfs/" + sibling + " 302")),
                RunningNode.link("notes.txt", notes),
                RunningNode.link("site", NODE.putDirectory(RunningNode.link("index.html", NODE.putFile("<p>home")))),
                RunningNode.link("up", NODE.putNode(UnixFsNode.symlink("../sibling"))));
        parent = NODE.putDirectory(RunningNode.link("sibling", sibling), RunningNode.link("trip", shared));
        state.pins.put(parent, Pin.of(parent, PinOptions.NONE));
        grant = new ShareLinks.Grant(shared, IpfsPath.parse("/ipfs/" + parent + "/trip"), "trip");
        NODE.services().put(PinState.class, state);
        NODE.services().put(Guard.class, rules);
        NODE.services().put(ShareLinks.class, secret -> {
            if (isRevoked || !secret.equals(SECRET)) {
                throw new HttpStatusException(410, "this link has been revoked");
            }
            return grant;
        });
        port = NODE.openGateway(Map.of(
                "authentication",
                "required",
                "sites",
                "{\"site.example\": \"/ipfs/" + parent + "\"}",
                "cors.allowed.origins",
                new String[] {"https://app.example"},
                "http.log.file",
                folder.resolve("requests.log").toString()));
    }

    private RawResponse get(String target, String... headers) throws IOException {
        return RawResponse.get(port, HOST, target, headers);
    }

    @Test
    void aFolderIsBrowsedWithRelativeLinksOnEveryHostWithoutAToken() throws IOException {
        assertThat(get("/ipfs/" + notes).status()).isEqualTo(401);

        assertThat(get(LINK + "?a=b").header("Location")).isEqualTo("./trip/?a=b");
        assertThat(get(LINK + "/").body())
                .contains("Index of trip/", "href=\"./notes.txt\"")
                .doesNotContain("href=\"/", "href=\"http", "href=\"./..");
        assertThat(get(LINK + "/site/").body()).isEqualTo("<p>home");
        assertThat(get(LINK + "/notes.txt", "Range: bytes=2-4").body()).isEqualTo("234");
        assertThat(get(LINK + "/notes.txt?download=true").header("Content-Disposition"))
                .startsWith("attachment; filename=\"notes.txt\"");
        assertThat(RawResponse.get(port, "site.example", LINK + "/notes.txt").body())
                .isEqualTo("0123456789");
    }

    @Test
    void aRangeWithAHugeEndGetsItsPartAndAReversedOneNothing() throws IOException {
        RawResponse part = get(LINK + "/notes.txt", "Range: bytes=5-9223372036854775806");
        assertThat(part.status()).isEqualTo(206);
        assertThat(part.body()).isEqualTo("56789");
        assertThat(get(LINK + "/notes.txt", "Range: bytes=5-2").status()).isEqualTo(400);
    }

    @Test
    void aLinkWorksInAPrivateClusterWithAnyScope() throws Exception {
        NODE.setPrivacy(Privacy.PRIVATE);
        port = NODE.openGateway(Map.of("scope", "local"));

        assertThat(get("/ipfs/" + notes).status()).isEqualTo(401);
        assertThat(get("/share/notes.txt").status()).isEqualTo(401);
        assertThat(get(LINK + "/notes.txt").body()).isEqualTo("0123456789");
    }

    @Test
    void aFileGetsItsNameAndTypeFromTheLabel() throws IOException {
        grant = new ShareLinks.Grant(notes, IpfsPath.parse("/ipfs/" + parent + "/trip/notes.txt"), "a b.css");

        RawResponse response = get("/share/" + SECRET + "/a%20b.css?download=true");

        assertThat(response.body()).isEqualTo("0123456789");
        assertThat(response.header("Content-Type")).startsWith("text/css");
        assertThat(response.header("Content-Disposition")).contains("filename=\"a b.css\"");
    }

    @Test
    void nothingLeadsToTheParentOrASibling() throws IOException {
        for (String outside : List.of(
                "/../sibling",
                "/%2e%2e/sibling",
                "/..%2F" + sibling,
                "/../../../ipfs/" + sibling,
                "/up/x",
                "/missing",
                "x/")) {
            RawResponse response = get(LINK + outside);
            assertThat(response.status()).as(outside).isIn(400, 404);
            assertThat(response.head()).doesNotContain("Location");
        }
        assertThat(get(LINK + "/up").body()).isEqualTo("../sibling");
        for (String format : List.of("car", "tar", "raw")) {
            RawResponse archive = get(LINK + "/?format=" + format);
            assertThat(archive.status()).isEqualTo(200);
            assertThat(archive.head() + archive.body())
                    .contains("notes.txt")
                    .doesNotContain("the sibling", "trip", parent.toString());
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "/",
                "/notes.txt",
                "/site/",
                "/missing",
                "/../x",
                "/notes.txt?format=ipns-record",
                "/" + SECRET
            })
    void everyResponseIsSandboxedAndPrivateAndRepeatsNoSecret(String path) throws IOException {
        for (String accept : List.of("text/html", "application/vnd.ipld.raw")) {
            RawResponse response = get(LINK + path, "Accept: " + accept, "Origin: null");

            assertThat(response.head())
                    .contains("Content-Security-Policy: sandbox allow-scripts allow-downloads")
                    .contains(" allow-popups-to-escape-sandbox")
                    .contains("Referrer-Policy: no-referrer", "X-Robots-Tag: noindex", "Access-Control-Allow-Origin: *")
                    .doesNotContain("allow-same-origin");
            assertThat(response.header("Cache-Control")).matches("no-store|private, no-cache(, max-age=0)?");
            assertThat(response.head() + response.body()).doesNotContain("5ecre7");
        }
    }

    @Test
    void theRequestLogHidesTheSecret() throws Exception {
        get(LINK + "/notes.txt");
        get(LINK.replace("pinionlink_", "pinionlink%5F") + "/notes.txt?x=1");
        get(LINK + "/%zz");

        Path log = folder.resolve("requests.log");
        Await.until(
                "three lines",
                Duration.ofSeconds(10),
                () -> Files.readAllLines(log).size() == 3 ? "" : "fewer",
                () -> "");
        assertThat(log).content().contains("/share/***").doesNotContain("5ecre7");
    }

    @Test
    void aRefusedLinkGetsAPageAlsoForContentThatTheBrowserHas() throws IOException {
        RawResponse page =
                get("/share/" + SECRET + "x/trip/notes.txt", "Accept: text/html", "If-None-Match: \"" + notes + "\"");

        assertThat(page.status()).isEqualTo(410);
        assertThat(page.header("Content-Type")).startsWith("text/html");
        assertThat(page.body()).contains("This link has been revoked.");
    }

    @Test
    void unpinnedContentIsNotServedAlthoughItsBlocksAreStored() throws IOException {
        state.pins.clear();

        RawResponse response = get(LINK + "/notes.txt");

        assertThat(response.status()).isEqualTo(404);
        assertThat(response.body()).contains("no longer pinned").doesNotContain(parent.toString());
    }

    @Test
    void aRuleOfTheDenylistForThePathFromThePinsRootApplies() throws IOException {
        rules.paths.add("/ipfs/" + parent + "/trip/notes.txt");

        RawResponse response = get(LINK + "/notes.txt");

        assertThat(response.status()).isEqualTo(410);
        assertThat(response.body()).contains(Denylist.REFUSAL).doesNotContain(parent.toString());
        assertThat(get(LINK + "/site/").status()).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"tar", "car&car-dups=y"})
    @Timeout(60)
    @Tag("slow")
    void revokingALinkEndsItsRunningDownload(String format) throws Exception {
        Cid endless = NODE.putFile("x".repeat(100_000));
        for (int level = 0; level < 30; level++) {
            endless = NODE.putDirectory(RunningNode.link("a", endless), RunningNode.link("b", endless));
        }
        grant = new ShareLinks.Grant(endless, grant.source(), "trip");
        URI link = URI.create("http://" + HOST + ":" + port + LINK + "/?format=" + format);
        try (InputStream body = link.toURL().openStream()) {
            body.skipNBytes(1 << 20);
            isRevoked = true;
            assertThatThrownBy(() -> {
                        while (!Thread.currentThread().isInterrupted()) {
                            assertThat(body.readNBytes(1 << 20))
                                    .as("an aborted download never looks complete")
                                    .isNotEmpty();
                        }
                    })
                    .isInstanceOf(IOException.class);
        }
    }
}
