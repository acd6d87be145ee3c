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
package org.pinion.itests.container;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestPeer;

/** The sample {@code file-api} stores and reads through the exported contracts, in a running cluster of two. */
@UsesSharedPeers
class FileApiSampleTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String TOKEN = "the-token-of-the-file-api";
    private static final String USER = "files:owner";
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    static Path folder;

    private static TestPeer peer;
    private static Path jar;
    private static int port;

    @BeforeAll
    static void deploy(SharedPeers peers) throws Exception {
        peer = peers.bundleHost();
        port = TestPeer.freePort();
        jar = SampleBundle.FILE_API.deploy(peer, folder);
        peer.reconfigure(json -> json.withObject("/api/files")
                .put("http_listen_multiaddress", "/ip4/127.0.0.1/tcp/" + port)
                .put("token", TOKEN));
        awaitStatus("absent", 404);
    }

    @AfterAll
    static void remove() throws IOException {
        Files.delete(jar);
    }

    @Test
    void anAcknowledgedFileIsStoredAndReadsBackWholeInRangesAndByHead(SharedPeers peers) throws Exception {
        byte[] content = random(3_000_000);
        String cid = stored(send("POST", "/files", content));

        assertThat(peer.get("/pins/" + cid + "/stored").body()).contains("\"stored\":true");
        Path file = Files.write(folder.resolve("file"), content);
        assertThat(peers.pair()
                        .peer(0)
                        .ctl("add", "-Q", "--no-pin", "--cid-version", "1", file.toString())
                        .expectSuccess())
                .contains(cid);
        assertThat(get(cid).body()).isEqualTo(content);
        HttpResponse<byte[]> range = get(cid, "Range", "bytes=262000-600000");
        assertThat(range.statusCode()).isEqualTo(206);
        assertThat(range.body()).isEqualTo(Arrays.copyOfRange(content, 262_000, 600_001));
        HttpResponse<byte[]> beyond = get(cid, "Range", "bytes=3000000-");
        assertThat(text(beyond)).startsWith("416 error: ");
        assertThat(beyond.headers().firstValue("content-range")).contains("bytes */3000000");
        HttpResponse<byte[]> head = send("HEAD", "/files/" + cid, new byte[0]);
        assertThat(head.headers().firstValue("content-length")).contains("3000000");
        assertThat(head.headers().firstValue("cache-control").orElseThrow()).contains("private");
        assertThat(get(cid, "If-None-Match", head.headers().firstValue("etag").orElseThrow())
                        .statusCode())
                .isEqualTo(304);
    }

    @Test
    void aNameKeepsItsLastTwoVersionsAndOthersNamesAreUnknown() throws Exception {
        for (String version : List.of("one", "two", "three")) {
            stored(send("PUT", "/files/report", version.getBytes(UTF_8)));
        }
        Path file = Files.writeString(folder.resolve("payroll"), "of the operator");
        peer.ctl("add", "--name", "payroll", file.toString()).expectSuccess();

        assertThat(text(send("PUT", "/files/report", new byte[0]))).contains("error: ", "empty");
        assertThat(text(get("report"))).isEqualTo("200 three");
        assertThat(text(get("report@v2"))).isEqualTo("200 two");
        assertThat(get("report@v1").statusCode()).isEqualTo(404);
        assertThat(get("payroll").statusCode()).isEqualTo(404);
    }

    @Test
    void aWrongOrMissingTokenIsRefusedWhileTheRestApiStaysOpen() throws Exception {
        assertThat(text(send("PUT", "/files/refused", random(10), "X-Files-Token", "wrong")))
                .startsWith("401 error: X-Files-Token differs");
        assertThat(Rest.send("HEAD", port, "/files/refused").status()).isEqualTo(401);
        assertThat(get("refused").statusCode()).isEqualTo(404);
        assertThat(Rest.send("GET", peer.apiPort(), "/id").status()).isEqualTo(200);
        assertThat(peer.log()).doesNotContain(TOKEN);
    }

    @Test
    void theUsersQuotaRefusesAFile() throws Exception {
        peer.ctl("quotas", "set", "--bytes", "1kB", USER).expectSuccess();
        try {
            assertThat(text(send("POST", "/files", random(5000)))).contains("error: ", "quota");
            assertThat(text(send("PUT", "/files/large", random(5000)))).contains("error: ", "quota");
            assertThat(get("large").statusCode()).isEqualTo(404);
        } finally {
            peer.ctl("quotas", "rm", USER).expectSuccess();
        }
    }

    @Test
    void blockedContentIsNeitherServedNorStored() throws Exception {
        String cid = stored(send("POST", "/files", random(77)));
        peer.ctl("denylist", "add", cid).expectSuccess();
        try {
            awaitStatus(cid, 410);
            assertThat(send("HEAD", "/files/" + cid, new byte[0]).statusCode()).isEqualTo(410);
            assertThat(text(send("PUT", "/files/blocked", random(77)))).contains("error: ", "is blocked");
        } finally {
            peer.ctl("denylist", "rm", cid).expectSuccess();
        }
    }

    @Test
    void theRestApiServesHeadExceptOnTheRoutesOfIpfsCluster() throws Exception {
        for (String path : List.of("/content/cat?path=bafkqaaa", "/events", "/jobs", "/state", "/health/ready")) {
            assertThat(Rest.send("HEAD", peer.apiPort(), path).status())
                    .as(path)
                    .isEqualTo(200);
        }
        assertThat(Rest.send("HEAD", peer.apiPort(), "/id").status()).isEqualTo(405);
    }

    @Test
    void theManualQuotesTheSample() throws IOException {
        String page = Files.readString(Path.of("../../docs/extend/storage-api.md"));
        String source = Files.readString(SampleBundle.FILE_API.source());

        assertThat(Pattern.compile("(?s)```java(.*?)```").matcher(page).results())
                .isNotEmpty()
                .allSatisfy(quote -> assertThat(source).containsIgnoringWhitespaces(quote.group(1)));
    }

    private static void awaitStatus(String name, int status) {
        Await.until(
                name + " gives " + status,
                LIMIT,
                () -> {
                    HttpResponse<byte[]> response = get(name);
                    return response.statusCode() == status ? "" : text(response);
                },
                peer::log);
    }

    private static HttpResponse<byte[]> get(String name, String... headers) throws IOException, InterruptedException {
        return send("GET", "/files/" + name, new byte[0], headers);
    }

    private static HttpResponse<byte[]> send(String method, String path, byte[] body, String... headers)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .method(method, HttpRequest.BodyPublishers.ofByteArray(body))
                .header("X-Files-Token", TOKEN)
                .timeout(LIMIT);
        for (int i = 0; i < headers.length; i += 2) {
            request.setHeader(headers[i], headers[i + 1]);
        }
        return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
    }

    private static String stored(HttpResponse<byte[]> response) {
        assertThat(text(response)).startsWith("201 ");
        return new String(response.body(), UTF_8).strip();
    }

    private static String text(HttpResponse<byte[]> response) {
        return response.statusCode() + " " + new String(response.body(), UTF_8);
    }

    private static byte[] random(int bytes) {
        byte[] data = new byte[bytes];
        new Random(bytes).nextBytes(data);
        return data;
    }
}
