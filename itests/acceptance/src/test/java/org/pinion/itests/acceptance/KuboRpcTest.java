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

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.spi.cluster.internal.Versions;

/** The Kubo RPC API and the gateway inside a running peer. The tests of their bundle cover commands and formats. */
@UsesSinglePeer
class KuboRpcTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private static TestPeer peer;
    private static int rpc;
    private static int gateway;

    @BeforeAll
    static void configure(SinglePeer single) {
        rpc = TestPeer.freePort();
        gateway = TestPeer.freePort();
        peer = single.reset(json -> {
            ObjectNode api = (ObjectNode) json.get("api");
            api.putObject("kuborpc").put("listen_multiaddress", "/ip4/127.0.0.1/tcp/" + rpc);
            api.putObject("gateway")
                    .put("http_listen_multiaddress", "/ip4/127.0.0.1/tcp/" + gateway)
                    .put("scope", "cluster");
        });
    }

    /** A local pin is reported as a problem, which would show in later tests. */
    @AfterEach
    void removeLocalPins() throws IOException, InterruptedException {
        for (Map.Entry<String, JsonNode> pin :
                JSON.readTree(call("pin/ls")).path("Keys").properties()) {
            if (!pin.getValue().path("Type").asText().equals("indirect")) {
                // It is refused for the operator's pins.
                post("pin/rm?arg=" + pin.getKey(), new byte[0]);
            }
        }
    }

    private static HttpResponse<byte[]> post(String path, byte[] body, String... headers)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + rpc + "/api/v0/" + path))
                .POST(HttpRequest.BodyPublishers.ofByteArray(body));
        for (int i = 0; i < headers.length; i += 2) {
            request.header(headers[i], headers[i + 1]);
        }
        return CLIENT.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
    }

    private static String call(String path) throws IOException, InterruptedException {
        HttpResponse<byte[]> answer = post(path, new byte[0]);
        assertThat(answer.statusCode()).as(path + " " + text(answer)).isEqualTo(200);
        return text(answer);
    }

    private static HttpResponse<byte[]> upload(String path, byte[] content) throws IOException, InterruptedException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        body.writeBytes("--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a.txt\"\r\n\r\n"
                .getBytes(StandardCharsets.UTF_8));
        body.writeBytes(content);
        body.writeBytes("\r\n--b--\r\n".getBytes(StandardCharsets.UTF_8));
        return post(path, body.toByteArray(), "Content-Type", "multipart/form-data; boundary=b");
    }

    private static String text(HttpResponse<byte[]> answer) {
        return new String(answer.body(), StandardCharsets.UTF_8);
    }

    private static List<JsonNode> lines(String text) throws IOException {
        return new ArrayList<>(
                JSON.readerFor(JsonNode.class).<JsonNode>readValues(text).readAll());
    }

    private static HttpResponse<byte[]> get(String path, String... headers) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + gateway + path));
        for (int i = 0; i < headers.length; i += 2) {
            request.header(headers[i], headers[i + 1]);
        }
        return CLIENT.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
    }

    @Test
    void theClusterPinsWhatTheNodeHas() throws IOException, InterruptedException {
        String cid = lines(text(upload("add?pin=false", "for the cluster".getBytes(StandardCharsets.UTF_8))))
                .get(0)
                .path("Hash")
                .asText();
        assertThat(peer.ctl("pin", "add", "--wait", cid).expectSuccess()).contains(cid);
        assertThat(call("pin/ls?type=recursive&stream=true")).contains(cid);
    }

    @Test
    void theGatewayServesWhatTheRpcApiAdded() throws IOException, InterruptedException {
        String cid = lines(text(upload("add", "subtitles".getBytes(StandardCharsets.UTF_8))))
                .get(0)
                .path("Hash")
                .asText();
        HttpResponse<byte[]> file = get("/ipfs/" + cid + "?filename=a.vtt");
        assertThat(text(file)).isEqualTo("subtitles");
        // the table of extensions has to be inside the bundle
        assertThat(file.headers().firstValue("content-type")).contains("text/vtt; charset=utf-8");
        assertThat(call("stats/bw")).contains("TotalIn");
        assertThat(call("config?arg=Addresses.Gateway")).contains("\"Value\":\"/ip4/127.0.0.1/tcp/" + gateway);

        call("pin/rm?arg=" + cid);
        assertThat(get("/ipfs/" + cid).statusCode()).isEqualTo(404);
    }

    @Test
    void aLocalPinIsAProblemUntilTheClusterPinsItAndItsUnpinLeavesThatCopy() throws Exception {
        String file = add("pin=false", "one copy");
        assertThat(get("/ipfs/" + file).statusCode()).isEqualTo(404);
        String root = addLocally("wrap-with-directory=true&pin-name=notes", "one copy");
        assertThat(call("pin/ls?name=notes")).contains(root);
        await(
                "a block below the pin is served",
                () -> text(get("/ipfs/" + file)).equals("one copy"));
        await(
                "the problem names the pin",
                () -> peer.get("/health/ready").body().contains(root));

        assertThat(peer.post("/pins/" + root).status()).isEqualTo(200);
        await("the problem ends", () -> !peer.get("/health/ready").body().contains("ipfs-local-pins"));
        await("the cluster has its copy", () -> peer.get("/pins/" + root).body().contains("\"pinned\""));
        call("pin/rm?arg=" + root);
        call("repo/gc");
        assertThat(call("cat?offline=true&arg=" + file)).isEqualTo("one copy");
    }

    @Test
    void anUnpinEndsOnlyTheApplicationsRequest() throws Exception {
        String earlier = addLocally("", "pinned by an earlier release");
        String own = add("pin-name=mine", "the application's");
        String shared = add("wrap-with-directory=true", "also the operator's");
        String block = JSON.readTree(
                        upload("block/put?pin=true", new byte[] {1}).body())
                .path("Key")
                .asText();
        assertThat(peer.get("/allocations").body())
                .contains(own, "mine", shared, block)
                .doesNotContain(earlier);
        assertThat(peer.get("/owners/" + own).body()).contains("kuborpc:" + peer.id());
        assertThat(call("pin/ls?names=true")).contains(own, "mine", shared, earlier);
        assertThat(peer.post("/pins/" + shared).status()).isEqualTo(200);

        call("pin/rm?arg=" + own + "&arg=" + shared + "&arg=" + earlier);
        assertThat(text(post("pin/rm?arg=" + shared, new byte[0]))).contains("not pinned");
        assertThat(call("pin/ls")).contains(shared).doesNotContain(own, earlier);
        assertThat(get("/ipfs/" + own).statusCode()).isEqualTo(404);
        call("pin/add?recursive=false&arg=" + shared);
        call("repo/gc");
        assertThat(call("cat?offline=true&arg=" + shared + "/a.txt")).isEqualTo("also the operator's");
    }

    @Test
    void thePinsOfClusterPeersThatUseTheNodeStayOnIt() throws Exception {
        String[] goProgram = {"User-Agent", "Go-http-client/1.1", "Content-Type", ""};
        String program = add("pin=false", "of a program in Go");
        post("pin/add?arg=" + program, new byte[0], goProgram);
        assertThat(peer.get("/allocations/" + program).status()).isEqualTo(200);

        for (String[] connector : List.of(goProgram, new String[] {"User-Agent", Versions.AGENT})) {
            String cid = add("pin=false", "followed by " + connector[1]);
            post("pin/add?recursive=true&progress=true&arg=" + cid, new byte[0], connector);
            assertThat(call("pin/ls?type=recursive")).contains(cid);
            assertThat(peer.get("/allocations/" + cid).status()).isEqualTo(404);

            post("pin/rm?arg=" + cid + "&arg=" + program, new byte[0], connector);
            assertThat(call("pin/ls?type=recursive")).doesNotContain(cid);
            assertThat(peer.get("/allocations/" + program).status()).isEqualTo(200);
            assertThat(text(post("pin/ls?type=recursive", new byte[0], connector)))
                    .contains(program);
        }
    }

    private static String addLocally(String options, String content) throws IOException, InterruptedException {
        setClusterPins(false);
        try {
            return add(options, content);
        } finally {
            setClusterPins(true);
        }
    }

    @Test
    void contentIsBlockedByEveryKindOfReference() throws Exception {
        String root = add("pin=false&cid-version=1&wrap-with-directory=true", "reported");
        assertThat(peer.post("/pins/" + root + "?name=report").status()).isEqualTo(200);
        Map<String, String> paths = Map.of(
                "https://gateway.example.org/ipfs/" + root + "?download=true",
                "",
                "https://" + root + ".ipfs.example.org/100%25%20a%2A",
                "/100%25%20a%2A",
                "ipfs://" + root + "/a*",
                "/a.txt",
                root + "/a%20b",
                "/a%20b",
                "report",
                "",
                "report/a.txt",
                "/a.txt");
        for (Map.Entry<String, String> blocked : paths.entrySet()) {
            String rule = "/denylist?rule=" + URLEncoder.encode(blocked.getKey(), StandardCharsets.UTF_8);
            assertThat(peer.post(rule).body()).contains("blocked /ipfs/" + root);
            assertThat(get("/ipfs/" + root + blocked.getValue()).statusCode())
                    .as(rule)
                    .isEqualTo(410);
            assertThat(get("/ipfs/" + root + "/100%25%20ab").statusCode())
                    .isEqualTo(blocked.getValue().isEmpty() ? 410 : 404);
            assertThat(peer.delete(rule).status()).isEqualTo(200);
        }
        assertThat(text(get("/ipfs/" + root + "/a.txt"))).isEqualTo("reported");
        assertThat(peer.post("/denylist?rule=unknown").status()).isEqualTo(404);
    }

    private static void setClusterPins(boolean value) {
        peer.service("shell", "-c", "cluster:config-set api.kuborpc.cluster_pins " + value)
                .expectSuccess();
        await("the API is back", () -> post("version", new byte[0]).statusCode() == 200);
    }

    private static String add(String options, String content) throws IOException, InterruptedException {
        List<JsonNode> added = lines(text(upload("add?" + options, content.getBytes(StandardCharsets.UTF_8))));
        return added.get(added.size() - 1).required("Hash").asText();
    }

    private static void await(String what, Callable<Boolean> condition) {
        Await.until(what, Duration.ofSeconds(60), () -> condition.call() ? "" : "not yet", peer::log);
    }
}
