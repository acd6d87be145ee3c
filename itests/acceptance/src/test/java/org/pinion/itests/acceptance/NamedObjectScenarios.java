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

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.pinion.client.BucketCalls;
import org.pinion.client.ClientSettings;
import org.pinion.client.ClusterClient;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.SharedClusters;
import org.pinion.itests.testkit.TeamPeer;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.json.model.buckets.BucketGrant;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;

/** A user reads, shares and restores objects by their keys, with the command line and in the console. For the cluster of {@link S3ApiTest}. */
final class NamedObjectScenarios {

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final TokenClient ADMIN = new TokenClient(SharedClusters.ADMIN_TOKEN);
    private static final String MARKUP = "<img src=x onerror=alert(1)> 100%.txt";

    private final TestPeer peer;
    private final S3Client s3;
    private final String bucket;
    private final String token;

    /** The client has a key of the user ada. */
    NamedObjectScenarios(TestPeer peer, S3Client s3, String bucket) throws Exception {
        this.peer = peer;
        this.s3 = s3;
        this.bucket = bucket;
        token = ADMIN.create(peer, "ada", "own", bucket).token();
        s3.createBucket(create -> create.bucket(bucket));
    }

    private void put(String key, String text) {
        s3.putObject(put -> put.bucket(bucket).key(key), RequestBody.fromString(text));
    }

    private void delete(String key) {
        s3.deleteObject(delete -> delete.bucket(bucket).key(key));
    }

    private Program.Result asUser(String user, String... words) {
        return peer.ctl(
                Stream.concat(Stream.of("--token", user), Stream.of(words)).toArray(String[]::new));
    }

    private String ctl(String... words) {
        return asUser(token, words).expectSuccess();
    }

    private String share(String reference) {
        return URI.create(ctl("share", reference).strip()).getRawPath();
    }

    private Rest.Answer open(String link) throws Exception {
        return Rest.send("GET", peer.port("gateway"), link);
    }

    private void await(String what, Await.Condition condition) {
        Await.until(what, LIMIT, condition, peer::log);
    }

    void readAndShareAnObject(Path folder) throws Exception {
        String name = bucket + "/a.txt";
        put("a.txt", "first");
        put("2024/empty", "");

        assertThat(ctl("cat", name)).isEqualTo("first");
        ctl("get", "-o", folder.resolve("got.txt").toString(), "s3://" + name);
        assertThat(folder.resolve("got.txt")).hasContent("first");
        assertThat(ctl("ls", bucket)).contains(" 2024/\n", " a.txt\n");
        assertThat(ctl("status", "s3://" + name)).contains(name, "PINNED").doesNotContain("UNPINNED");
        assertThat(ctl("pin", "ls", "--search", bucket + "/a")).contains(name);
        ADMIN.require(peer, "POST", "/users/outsider");
        String outsider = ADMIN.create(peer, "outsider", "own", "laptop").token();
        for (String command : List.of("cat", "ls", "status", "share")) {
            assertThat(asUser(outsider, command, "s3://" + name).toString()).contains("you have no bucket");
        }
        assertThat(asUser(outsider, "pin", "ls", "--search", "a.txt").expectSuccess())
                .isBlank();

        String link = share(name);
        assertThat(link).endsWith("/a.txt");
        assertThat(open(link)).isEqualTo(new Rest.Answer(200, "first"));
        assertThat(open(share(bucket + "/2024/empty"))).isEqualTo(new Rest.Answer(200, ""));
        put("a.txt", "second");
        awaitKeptByALink();
        assertThat(open(link).body()).isEqualTo("first");
        delete("a.txt");
        await("the link ends", () -> open(link).status() == 404 ? "" : "it still works");
        assertThat(ctl("share", "ls")).doesNotContain("a.txt");
    }

    void publishAnObjectAndShareTheSite() throws Exception {
        put("cover.txt", "the cover");
        String[] publish = {"publish", "--from", "s3://" + bucket + "/cover.txt", "--name", "cover", "--keep", "1"};
        peer.ctl(publish).expectSuccess();
        assertThat(peer.ctl("cat", "cover").expectSuccess()).isEqualTo("the cover");
        String link =
                URI.create(peer.ctl("share", "cover").expectSuccess().strip()).getRawPath();

        put("cover.txt", "a newer cover");
        peer.ctl(publish).expectSuccess();
        awaitKeptByALink();
        assertThat(open(link).body()).isEqualTo("the cover");
        peer.ctl("versions", "rm", "cover").expectSuccess();
        await("the link ends", () -> open(link).status() == 404 ? "" : "it still works");
    }

    private void awaitKeptByALink() {
        await("only a link keeps a pin", () -> {
            String pins = peer.ctl("pin", "ls", "--objects").expectSuccess();
            return pins.lines().anyMatch(pin -> pin.contains("share link") && !pin.startsWith("bafkqaaa ")) ? "" : pins;
        });
        assertThat(peer.ctl("pin", "ls").expectSuccess()).doesNotContain("share link");
    }

    void shareAFileOfAVersion(Path folder) throws Exception {
        Path data = Files.createDirectories(folder.resolve("nightly"));
        Files.writeString(data.resolve("report.txt"), "the report");
        String[] nightly = {"add", "-r", "-Q", "--name", "nightly", "--replace", "--keep", "1", data.toString()};
        String first = ctl(nightly).strip();
        String link = share("nightly/report.txt");
        assertThat(ctl("status", "nightly/report.txt"))
                .contains(first, "PINNED")
                .doesNotContain("UNPINNED");

        Files.writeString(data.resolve("report.txt"), "a newer report");
        ctl(nightly);
        await("the version is released", () -> peer.ctl("pin", "ls", first).exitCode() == 0 ? "it is pinned" : "");
        assertThat(open(link).body()).isEqualTo("the report");

        await(
                "the version is restored",
                () -> peer.ctl("trash", "restore", first).exitCode() == 0 ? "" : "not yet");
        assertThat(ctl("cat", "nightly/report.txt")).isEqualTo("a newer report");
        peer.ctl("denylist", "add", "/ipfs/" + first + "/report.txt").expectSuccess();
        await(
                "the source path is blocked",
                () -> open(link).status() == 410 ? "" : open(link).toString());
    }

    void findDownloadAndRestoreInTheConsole(Path folder) throws Exception {
        put("2024/a.txt", "equal");
        put("2024/" + MARKUP, "equal");
        put("2024/b.txt", "equal");
        put("2024/empty", "");
        try (Browser browser = new Browser(folder)) {
            browser.open(peer.apiPort(), "buckets/" + bucket + "/2024%2F");
            browser.find("[name=token]").sendKeys(token, Keys.ENTER);
            browser.control("b.txt").click();
            browser.awaitText("h1", bucket + "/2024/b.txt");
            browser.awaitText(".summary", "pinned on");
            browser.control("Download").click();
            assertThat(browser.downloaded("b.txt")).isEqualTo("equal");

            browser.show("pins?find=" + bucket + "/2024/");
            browser.awaitText("[aria-label=Objects]", MARKUP);
            browser.control(bucket + "/2024/empty").click();
            browser.awaitText(".browser", "Empty file");

            restoreInTheConsole(browser);
            showWhatIsPublic(browser);
        }
    }

    private void showWhatIsPublic(Browser browser) {
        String[] open = {"buckets", "set", "--public-prefix", "2024/", "--public-prefix", "x*", bucket};
        assertThat(asUser(token, open).toString()).contains("buckets set --allow-public " + bucket);
        peer.ctl("buckets", "set", "--allow-public", bucket).expectSuccess();
        assertThat(asUser(token, "buckets", "set", "--public-prefix", "", bucket)
                        .exitCode())
                .isNotZero();

        String access = "read 2024/*, x*";
        assertThat(ctl(open)).contains(access);
        assertThat(ctl("buckets", "ls")).contains(access);
        assertThat(ctl("buckets", "show", bucket)).containsPattern("2024/\\s.*read");
        assertThat(peer.ctl("overview").expectSuccess()).contains(bucket + ": anybody may " + access);
        await("the audit log has the change", () -> {
            String entries = peer.ctl("--enc", "json", "audit", "ls", "--action", "PublicAccessChanged")
                    .expectSuccess();
            return entries.contains(access) ? "" : entries;
        });
        browser.show("buckets");
        browser.awaitText("main", "Anybody may " + access);

        try (ClusterClient client =
                new ClusterClient(ClientSettings.of(Multiaddr.parse(TeamPeer.address(peer.apiPort())))
                        .withToken(SharedClusters.ADMIN_TOKEN))) {
            BucketCalls buckets = client.buckets();
            assertThat(buckets.makePublic(bucket, true).grants()).containsExactly(new BucketGrant("", true, true));
            assertThat(buckets.makePublic(bucket, List.of("a b"), false).publicAccess())
                    .isEqualTo("read a b/*");
            assertThat(buckets.makePrivate(bucket).grants()).isEmpty();
            assertThat(buckets.allowPublic(bucket, false).publicAllowed()).isFalse();
        }
    }

    private void restoreInTheConsole(Browser browser) {
        delete("2024/a.txt");
        delete("2024/" + MARKUP);
        put("2024/b.txt", "overwritten");
        browser.show("trash");
        browser.awaitText("main", "overwritten object");
        browser.awaitText("main", bucket + "/2024/" + MARKUP);
        assertThat(browser.driver().findElements(By.cssSelector("main img"))).isEmpty();

        restore(browser, "100%");
        awaitContent("2024/" + MARKUP, "equal");
        assertThat(asUser(token, "cat", bucket + "/2024/a.txt").exitCode())
                .as("the key with equal content")
                .isNotZero();
        restore(browser, bucket + "/2024/b.txt");
        browser.find("dialog .danger").click();
        awaitContent("2024/b.txt", "equal");
        restoreAllThatFitTheQuota(browser);
    }

    private void restoreAllThatFitTheQuota(Browser browser) {
        put("2025/empty", "");
        put("2025/large.txt", "too much for the quota");
        delete("2025/empty");
        delete("2025/large.txt");
        peer.ctl("quotas", "set", "ada", "--bytes", "1").expectSuccess();
        try {
            browser.find("main [type=search]").sendKeys(Keys.chord(Keys.CONTROL, "a"), bucket + "/2025/");
            browser.awaitText("main tbody tr:nth-child(2)", "/2025/");
            browser.control("Restore all").click();
            browser.find("dialog .danger").click();
            browser.awaitText("dialog .failures", bucket + "/2025/large.txt");
            browser.awaitText("dialog .failures", "quota");
        } finally {
            peer.ctl("quotas", "rm", "ada").expectSuccess();
        }
        assertThat(ctl("ls", bucket + "/2025/")).contains("empty").doesNotContain("large.txt");
    }

    private static void restore(Browser browser, String text) {
        browser.find("main [type=search]").sendKeys(Keys.chord(Keys.CONTROL, "a"), text);
        browser.awaitText("main tbody tr:only-child", text);
        browser.control("Restore").click();
    }

    private void awaitContent(String key, String text) {
        await(key + " is restored", () -> {
            Program.Result read = asUser(token, "cat", bucket + "/" + key);
            return read.out().equals(text) ? "" : read.toString();
        });
    }
}
