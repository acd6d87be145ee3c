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
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.pinion.client.ApiException;
import org.pinion.client.BucketCalls;
import org.pinion.client.ClientSettings;
import org.pinion.client.ClusterClient;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.SharedClusters;
import org.pinion.itests.testkit.TeamPeer;
import org.pinion.itests.testkit.TestPeer;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * A user manages a bucket through the REST API and in the console, and an S3 client sees the results. For the cluster of {@link S3ApiTest}, whose
 * other tests must not store the same texts, because equal objects share a pin.
 */
final class ConsoleBucketScenarios {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final TokenClient ADMIN = new TokenClient(SharedClusters.ADMIN_TOKEN);
    private static final String MARKUP = "<img src=x onerror=alert(1)> 50% é#?.txt";

    private final TestPeer peer;
    private final S3Client s3;
    private final String bucket;
    private final String token;

    /** The client has a key of the user ada. */
    ConsoleBucketScenarios(TestPeer peer, S3Client s3, String bucket) throws Exception {
        this.peer = peer;
        this.s3 = s3;
        this.bucket = bucket;
        token = ADMIN.create(peer, "ada", "own", bucket).token();
    }

    private ClusterClient client(String credential) {
        return new ClusterClient(ClientSettings.of(Multiaddr.parse(TeamPeer.address(peer.apiPort())))
                .withToken(credential));
    }

    private HeadObjectResponse head(String key) {
        return s3.headObject(head -> head.bucket(bucket).key(key));
    }

    private String read(String key) {
        return s3.getObjectAsBytes(get -> get.bucket(bucket).key(key)).asUtf8String();
    }

    private List<String> keys() {
        return s3.listObjectsV2(list -> list.bucket(bucket)).contents().stream()
                .map(S3Object::key)
                .toList();
    }

    private void awaitKeys(String... expected) {
        Await.until(
                "the bucket has " + List.of(expected),
                LIMIT,
                () -> keys().equals(List.of(expected)) ? "" : keys().toString(),
                peer::log);
    }

    private static InputStream text(String text) {
        return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
    }

    void writeThroughTheRestApi() throws Exception {
        assertThat(peer.ctl("--token", token, "buckets", "create", bucket).expectSuccess())
                .contains(bucket);
        try (ClusterClient client = client(token)) {
            BucketCalls buckets = client.buckets();
            for (int size : List.of(0, 1, 600_000)) {
                byte[] content = new byte[size];
                new Random(size).nextBytes(content);
                buckets.upload(bucket, "rest/" + size, "image/png", new ByteArrayInputStream(content), false);
                s3.putObject(
                        put -> put.bucket(bucket).key("s3").contentType("image/png"), RequestBody.fromBytes(content));
                assertThat(described(head("rest/" + size))).isEqualTo(described(head("s3")));
            }
            buckets.upload(bucket, "rest", "", text("draft"), false);
            refuseWrites(buckets);
            assertThat(read("rest")).isEqualTo("draft");
            buckets.upload(bucket, "rest", "", text("edited"), true);
            assertThat(read("rest")).isEqualTo("edited");

            Rest.Answer unnamed =
                    new TokenClient(token).send(peer, "DELETE", "/buckets/" + bucket + "/objects?folder=");
            assertThat(unnamed.body()).contains("folder is empty");
            assertThatThrownBy(() -> buckets.removeFolder(bucket, "rest")).hasMessageContaining("slash");
            assertThat(buckets.removeFolder(bucket, "rest/").message()).contains("3 objects");
            assertThat(keys()).containsExactly("rest", "s3");
            assertThatThrownBy(() -> buckets.remove(bucket)).hasMessageContaining("has objects");
            buckets.removeObject(bucket, "rest");
            buckets.removeObject(bucket, "s3");
        }
        peer.ctl("--token", token, "buckets", "rm", bucket).expectSuccess();
        assertThat(s3.listBuckets().buckets()).noneMatch(one -> one.name().equals(bucket));
    }

    private static List<?> described(HeadObjectResponse object) {
        return List.of(object.eTag(), object.contentType(), object.contentLength(), object.metadata());
    }

    private void refuseWrites(BucketCalls buckets) throws Exception {
        assertThatThrownBy(() -> buckets.upload(bucket, "rest", "", text("other"), false))
                .isInstanceOfSatisfying(
                        ApiException.class, e -> assertThat(e.code()).isEqualTo(412));
        assertThatThrownBy(() -> buckets.upload(bucket, "new", "a\r\nb: c", text("other"), false))
                .hasMessageContaining("content type");
        InputStream failing = new SequenceInputStream(new ByteArrayInputStream(new byte[300_000]), new InputStream() {
            @Override
            public int read() throws IOException {
                throw new IOException("the disk has failed");
            }
        });
        assertThatThrownBy(() -> buckets.upload(bucket, "new", "", failing, false))
                .hasMessageContaining("the disk has failed");

        ADMIN.require(peer, "POST", "/users/neighbour");
        try (ClusterClient adding =
                        client(ADMIN.create(peer, "ada", "add", bucket + "-add").token());
                ClusterClient other =
                        client(ADMIN.create(peer, "neighbour", "own", "laptop").token())) {
            assertThatThrownBy(() -> adding.buckets().upload(bucket, "rest", "", text("other"), true))
                    .hasMessageContaining("needs the role own");
            assertThatThrownBy(() -> other.buckets().upload(bucket, "new", "", text("other"), false))
                    .hasMessageContaining("may not use the bucket");
            assertThatThrownBy(() -> other.buckets().removeFolder(bucket, "rest/"))
                    .hasMessageContaining("may not use the bucket");
        }
        peer.ctl("quotas", "set", "ada", "--bytes", "1").expectSuccess();
        try {
            assertThatThrownBy(() -> buckets.upload(bucket, "new", "", text("too much"), false))
                    .hasMessageContaining("quota");
        } finally {
            peer.ctl("quotas", "rm", "ada").expectSuccess();
        }
    }

    /** {@code clients} makes an S3 client from the variables that the console prints. */
    void manageInTheConsole(Path folder, Function<String, S3Client> clients) throws Exception {
        try (Browser browser = new Browser(folder.resolve("browser"))) {
            browser.open(peer.apiPort(), "buckets");
            browser.find("[name=token]").sendKeys(token, Keys.ENTER);
            browser.control("Create a bucket").click();
            browser.find("dialog [name=name]").sendKeys("No Name", Keys.ENTER);
            browser.awaitText("dialog", "is not a bucket's name");
            browser.find("dialog [name=name]").sendKeys(Keys.chord(Keys.CONTROL, "a"), bucket, Keys.ENTER);
            browser.awaitText("main", "There are no objects here");

            dropAndOverwrite(
                    browser,
                    Files.createDirectories(folder.resolve("site/docs")).getParent());
            downloadAndShare(browser);
            deleteAndRestore(browser);
            openAFolder(browser);
            createAndRevokeAKey(browser, clients);

            browser.control("Sign out").click();
            browser.find("[name=token]").sendKeys(SharedClusters.ADMIN_TOKEN, Keys.ENTER);
            browser.awaitText(".signed-in", "admin");
            publishASnapshot(browser);
            countThePins(browser);
        }
    }

    private void dropAndOverwrite(Browser browser, Path site) throws IOException {
        Files.writeString(site.resolve("a.txt"), "draft");
        Files.writeString(site.resolve("docs").resolve(MARKUP), "odd");
        browser.drop(site);
        browser.awaitText(".uploads", "2 objects, 8 B");
        browser.awaitText("[aria-label=Summary]", "2 objects, 8 B");
        assertThat(keys()).containsExactly("site/a.txt", "site/docs/" + MARKUP);
        assertThat(head("site/a.txt").contentType()).isEqualTo("text/plain");

        Files.writeString(site.resolve("a.txt"), "edited");
        Files.writeString(site.resolve("empty"), "");
        browser.drop(site);
        browser.awaitText("dialog", "2 objects exist already");
        ConsoleLayout.assertFits(browser, "the question before overwriting");
        browser.control("Skip existing").click();
        awaitKeys("site/a.txt", "site/docs/" + MARKUP, "site/empty");
        assertThat(read("site/a.txt")).isEqualTo("draft");

        browser.control("site/").click();
        browser.control("docs/");
        browser.drop(site.resolve("a.txt"));
        browser.control("Overwrite").click();
        browser.awaitText(".uploads", "1 object, 6 B");
        assertThat(read("site/a.txt")).isEqualTo("edited");
        // The list covers the last rows, and may have hidden itself by now.
        browser.run("document.querySelector('.uploads header button').click()");
        browser.awaitText(".objects", "6 B");
    }

    private void downloadAndShare(Browser browser) throws Exception {
        browser.control("Download a.txt").sendKeys(Keys.ENTER);
        assertThat(browser.downloaded("a.txt")).isEqualTo("edited");
        browser.control("docs/").click();
        browser.awaitText(".objects", MARKUP);
        assertThat(browser.driver().findElements(By.cssSelector("main img"))).isEmpty();
        ConsoleLayout.assertFits(browser, "a folder of a bucket");
        browser.control("Share " + MARKUP).click();
        browser.control("Create the link").click();
        URI link = URI.create(String.valueOf(browser.find("[name=new-link]").getDomProperty("value")));
        assertThat(Rest.send("GET", link.getPort(), link.getRawPath()).body()).isEqualTo("odd");
        browser.control("Done").click();
    }

    private void deleteAndRestore(Browser browser) {
        browser.control("site").click();
        browser.control("Delete docs/").click();
        browser.find("dialog .danger").click();
        awaitKeys("site/a.txt", "site/empty");
        browser.control("Delete empty").click();
        browser.find("dialog .danger").click();
        awaitKeys("site/a.txt");

        browser.control("Deleted and overwritten").click();
        browser.awaitText("main", bucket + "/site/empty");
        browser.awaitText("main", bucket + "/site/docs/" + MARKUP);
        browser.awaitText("main", "overwritten object");
        ConsoleLayout.assertFits(browser, "the trash of a folder");
        browser.control("Restore all").click();
        browser.find("dialog .danger").click();
        awaitKeys("site/a.txt", "site/docs/" + MARKUP, "site/empty");
        assertThat(read("site/a.txt")).isEqualTo("edited");
        browser.control("Objects").click();
    }

    private void openAFolder(Browser browser) throws Exception {
        browser.control("a.txt");
        browser.control("Public access").click();
        browser.find("dialog [value=prefixes]").click();
        browser.control("Save").click();
        browser.awaitText("dialog", "buckets set --allow-public " + bucket);
        peer.ctl("buckets", "set", "--allow-public", bucket).expectSuccess();
        URI url = URI.create(browser.find("dialog .copy-field input").getDomProperty("value") + "site/a.txt");
        assertThat(Rest.send("GET", url.getPort(), url.getRawPath()).status()).isEqualTo(403);
        ConsoleLayout.assertFits(browser, "the dialog of public access");
        browser.control("Save").click();
        browser.awaitText("[aria-label=Summary]", "Anybody may read site/*");
        assertThat(Rest.send("GET", url.getPort(), url.getRawPath()).body()).isEqualTo("edited");

        browser.control("Public access").click();
        browser.find("dialog [value=private]").click();
        browser.control("Save").click();
        browser.awaitText("[aria-label=Summary]", "Private");
        assertThat(Rest.send("GET", url.getPort(), url.getRawPath()).status()).isEqualTo(403);
    }

    private void createAndRevokeAKey(Browser browser, Function<String, S3Client> clients) {
        browser.show("buckets");
        browser.control("Connect a client").click();
        browser.control("New access key").click();
        browser.find("dialog [name=bucket]").sendKeys(bucket, Keys.ENTER);
        String settings =
                browser.find("[aria-label='Client settings']").getText().replace("export ", "");
        assertThat(settings).contains("AWS_ENDPOINT_URL=http://127.0.0.1:" + peer.port("s3"));
        ConsoleLayout.assertFits(browser, "a new access key");
        browser.control("Done").click();
        try (S3Client own = clients.apply(settings)) {
            assertThat(own.listBuckets().buckets())
                    .extracting(one -> one.name())
                    .containsExactly(bucket);
            browser.awaitText("[aria-label='Your keys'] tbody tr:first-child", "With token " + bucket);
            ConsoleLayout.assertFits(browser, "the access keys");
            browser.control("Revoke").click();
            browser.find("dialog .danger").click();
            browser.awaitText(".toast", "Revoked the access key");
            assertThatThrownBy(own::listBuckets).isInstanceOf(S3Exception.class).hasMessageContaining("revoked");
        }
    }

    private void publishASnapshot(Browser browser) {
        ChangedSettings.apply(peer, "api.gateway.sites", "{\"www.example.org\": \"" + bucket + "\"}");
        browser.show("buckets/" + bucket);
        browser.control("Publish as a site").click();
        browser.control("Publish").click();
        browser.awaitText("dialog", bucket + " is live");
        assertThat(peer.ctl("cat", "/ipfs/" + siteCid() + "/site/a.txt").expectSuccess())
                .isEqualTo("edited");
        browser.control("Done").click();
        browser.show("names");
        browser.awaitText("[aria-label=Published]", "www.example.org");
    }

    private String siteCid() {
        try (ClusterClient client = client(SharedClusters.ADMIN_TOKEN)) {
            return String.valueOf(client.names().list().stream()
                    .filter(site -> site.name().equals(bucket))
                    .findFirst()
                    .orElseThrow()
                    .cid());
        }
    }

    private static void countThePins(Browser browser) {
        browser.show("pins");
        browser.find("tr[data-cid]");
        browser.await("the count is that of the rows", () -> {
            String rows = String.valueOf(browser.driver()
                    .findElements(By.cssSelector("tr[data-cid]"))
                    .size());
            String count = browser.find(".total").getText();
            return count.equals(rows) ? "" : count + " above " + rows + " rows";
        });
    }
}
