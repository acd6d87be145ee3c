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
package org.pinion.itests.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.ForeignProcess;
import org.pinion.itests.testkit.KuboNode;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestPeer;

/** Every codec that Kubo pins, in the embedded node and beside Kubo. Bodies are ISO 8859-1: a character is a byte. */
abstract class CodecComparison {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final String EMPTY_DIRECTORY = "QmUNLLsPACCz1vLxQVkXqqLX5R1X345qqfHbsf67hvA3Nn";

    @TempDir
    static Path folder;

    private static KuboNode kubo;
    private static TestPeer embedded;
    private static TestPeer beside;
    private static int rpcPort;

    @BeforeAll
    static void start() throws IOException {
        kubo = new KuboNode(Binaries.kubo(), folder.resolve("kubo"));
        embedded = SharedNode.embedded();
        rpcPort = embedded.port("kuborpc");
        beside = SharedNode.beside(kubo.awaitReady().apiAddress());
        Await.until(
                "the peer uses this Kubo",
                Duration.ofSeconds(30),
                () -> beside.get("/id").body().contains(kubo.peerId()) ? "" : "not yet",
                beside::log);
    }

    @AfterAll
    static void stop() {
        if (kubo != null) {
            kubo.close();
        }
    }

    private static Rest.Answer send(int port, String path, String file) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .timeout(Duration.ofSeconds(30));
        String body = "";
        if (!file.isEmpty()) {
            request.header("Content-Type", "multipart/form-data; boundary=PART");
            body = "--PART\r\nContent-Disposition: form-data; name=\"file\"; filename=\"f\"\r\n\r\n" + file
                    + "\r\n--PART--\r\n";
        }
        HttpResponse<String> response = CLIENT.send(
                request.POST(HttpRequest.BodyPublishers.ofString(body, StandardCharsets.ISO_8859_1))
                        .build(),
                HttpResponse.BodyHandlers.ofString(StandardCharsets.ISO_8859_1));
        return new Rest.Answer(response.statusCode(), response.body());
    }

    private static String rpc(int port, String command, String file) throws IOException, InterruptedException {
        Rest.Answer answer = send(port, "/api/v0/" + command, file);
        assertThat(answer.status()).as("%s: %s", command, answer.body()).isEqualTo(200);
        return answer.body();
    }

    private static String put(int port, String codec, String input) throws IOException, InterruptedException {
        String options = codec.equals("git-raw") ? "&input-codec=git-raw&hash=sha1" : "";
        return JSON.readTree(rpc(port, "dag/put?store-codec=" + codec + options, input))
                .at("/Cid/~1")
                .asText();
    }

    private static String putInBoth(String codec, String input) throws IOException, InterruptedException {
        String cid = put(kubo.apiPort(), codec, input);
        assertThat(put(rpcPort, codec, input)).as("%s as %s", input, codec).isEqualTo(cid);
        return cid;
    }

    private static void assertSame(String... commands) throws IOException, InterruptedException {
        for (String command : commands) {
            assertThat(send(rpcPort, "/api/v0/" + command, ""))
                    .as(command)
                    .isEqualTo(send(kubo.apiPort(), "/api/v0/" + command, ""));
        }
    }

    private static String link(String cid) {
        return "{\"/\":\"" + cid + "\"}";
    }

    private static String git(String type, String content) {
        return type + " " + content.length() + "\0" + content;
    }

    private static byte[] digest(String cid) {
        return Cid.parse(cid).multihash().digest();
    }

    /** Puts a DAG with a root of every codec into a node; the seed makes its blocks differ from those of other calls. */
    private static Map<String, String> everyCodec(int port, String seed) throws IOException, InterruptedException {
        Map<String, String> roots = new LinkedHashMap<>();
        String raw = put(port, "raw", "{\"/\":{\"bytes\":\"" + seed + "\"}}");
        String value = "{\"z\":[12345678.5,0.0001,{}],\"a\":\"\\ud83d\\ude00" + seed + "\"}";
        roots.put("raw", raw);
        roots.put("json", put(port, "json", value));
        roots.put("cbor", put(port, "cbor", value));
        roots.put("dag-pb", put(port, "dag-pb", "{\"Links\":[{\"Hash\":" + link(raw) + "}]}"));

        String blob = put(port, "git-raw", git("blob", seed));
        String tree =
                put(port, "git-raw", git("tree", "100644 f\0" + new String(digest(blob), StandardCharsets.ISO_8859_1)));
        String person = " A B <a@example.org> 1700000000 +0100\n";
        String headers = "tree " + HexFormat.of().formatHex(digest(tree)) + "\nauthor" + person + "committer" + person;
        String commit = put(port, "git-raw", git("commit", headers + "\nfirst\n"));
        String tag = "object " + HexFormat.of().formatHex(digest(commit)) + "\ntype commit\ntag v1\ntagger" + person;
        roots.put("git-raw", put(port, "git-raw", git("tag", tag + "\nrelease\n")));

        String payload = Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(Cid.parse(raw).bytes());
        roots.put("dag-jose", put(port, "dag-jose", "{\"payload\":\"" + payload + "\",\"signature\":\"AQID\"}"));
        List<String> links = roots.values().stream().map(CodecComparison::link).toList();
        roots.put("dag-json", put(port, "dag-json", "{\"value\":" + value + ",\"all\":" + links + "}"));
        roots.put("dag-cbor", put(port, "dag-cbor", "{\"next\":" + link(roots.get("dag-json")) + "}"));
        return roots;
    }

    @Test
    void dagPutGivesKubosCidsAndTheDagsReadTheSame() throws IOException, InterruptedException {
        Map<String, String> roots = everyCodec(kubo.apiPort(), "same");
        assertThat(everyCodec(rpcPort, "same")).isEqualTo(roots);
        for (String root : roots.values()) {
            assertSame(
                    "refs?recursive=true&format=%3Csrc%3E-%3Cdst%3E&arg=" + root,
                    "dag/stat?progress=false&arg=" + root,
                    "dag/export?arg=" + root);
            // Kubo shows absent fields of dag-pb as null, which the specification forbids.
            if (!root.equals(roots.get("dag-pb"))) {
                assertSame("dag/get?arg=" + root, "dag/get?output-codec=dag-cbor&arg=" + root);
            }
        }
        String all = roots.get("dag-cbor") + "/next/all/";
        assertSame(
                "dag/get?arg=" + all + "4/object",
                "dag/get?output-codec=json&arg=" + all + "4/object/author",
                "dag/get?arg=" + all + "1/z/0",
                "dag/resolve?arg=" + all + "5/signatures/0",
                "resolve?arg=/ipld/" + all + "3/Links/0/Hash",
                "resolve?arg=/ipld/" + all + "3/Links/0",
                "dag/get?arg=/ipld/" + all + "3/Links/0/Hash",
                "resolve?arg=/ipld/" + all + "3/nope",
                "resolve?arg=/ipld/" + all + "99",
                "resolve?arg=/ipfs/" + all + "99/x",
                "block/stat?arg=" + all + "1/z",
                "dag/stat?arg=" + all + "1/z");
    }

    @Test
    void walksTellCidsApartAndRevisitWhatTheDepthLimitCutOff() throws IOException, InterruptedException {
        String leaf = putInBoth("dag-json", "\"leaf\"");
        String shared = putInBoth("dag-pb", "{\"Links\":[{\"Hash\":" + link(leaf) + "}]}");
        String middle = putInBoth("dag-cbor", "[" + link(shared) + "]");
        String limited = putInBoth("dag-cbor", "[" + link(middle) + "," + link(shared) + "]");
        Multihash hash = Cid.parse(shared).multihash();
        List<String> aliases = Stream.of(Cid.v1(Cid.RAW, hash), Cid.v0(hash), Cid.v1(Cid.DAG_PB, hash))
                .map(cid -> link(cid.toString()))
                .toList();
        String aliased = putInBoth("dag-cbor", aliases.toString());
        assertSame(
                "refs?recursive=true&unique=true&max-depth=2&arg=" + limited,
                "refs?recursive=true&unique=true&arg=" + aliased,
                "dag/stat?progress=false&arg=" + aliased,
                "dag/export?arg=" + aliased,
                "refs?arg=" + EMPTY_DIRECTORY,
                "ls?arg=" + EMPTY_DIRECTORY);
        assertSame(KuboVersion.of(kubo)
                .since(42, "dag/export?local-only=true&offline=false&arg=" + aliased)
                .toArray(String[]::new));
    }

    @Test
    void theEmbeddedNodePinsEveryCodecFromKubo() throws IOException, InterruptedException {
        Map<String, String> roots = everyCodec(kubo.apiPort(), "pins");
        String address =
                JSON.readTree(rpc(kubo.apiPort(), "id", "")).at("/Addresses/0").asText();
        rpc(rpcPort, "swarm/connect?arg=" + address, "");
        for (String root : roots.values()) {
            assertThat(embedded.post("/pins/" + root).status()).isEqualTo(200);
        }
        for (String root : roots.values()) {
            awaitStatus(embedded, root, "\"pinned\"");
            assertSame("dag/export?offline=true&arg=" + root);
        }
    }

    @Test
    void aCarOfEveryCodecIsAddedBesideKuboAndImportedByTheEmbeddedNode() throws IOException, InterruptedException {
        String root = everyCodec(rpcPort, "cars").get("dag-cbor");
        assertThat(kubo.has(root)).isFalse();
        String car = rpc(rpcPort, "dag/export?arg=" + root, "");
        Rest.Answer added = send(beside.apiPort(), "/add?format=car", car);
        assertThat(added.body()).contains(root);
        awaitStatus(beside, root, "\"pinned\"");
        assertSame("dag/export?offline=true&arg=" + root);

        String theirs = everyCodec(kubo.apiPort(), "back").get("dag-cbor");
        assertThat(rpc(rpcPort, "dag/import", rpc(kubo.apiPort(), "dag/export?arg=" + theirs, "")))
                .contains(theirs, "\"PinErrorMsg\":\"\"");
    }

    @Test
    void aCodecThatKuboLacksIsUnknownToBoth() throws IOException, InterruptedException {
        String key = JSON.readTree(rpc(kubo.apiPort(), "block/put?cid-codec=libp2p-key", "key"))
                .get("Key")
                .asText();
        for (TestPeer peer : List.of(embedded, beside)) {
            assertThat(peer.post("/pins/" + key).status()).isEqualTo(200);
            awaitStatus(peer, key, "\"error\":\"unknown codec");
        }
    }

    @Test
    void anExportThatBreaksOffIsAnErrorToKubosProgramAndAnInvalidCar() throws IOException, InterruptedException {
        String absent = Cid.v1(Cid.RAW, Multihash.sha256(new byte[] {42})).toString();
        String root = put(rpcPort, "dag-cbor", "[" + link(absent) + "]");
        List<String> export = List.of(
                Binaries.kubo().toString(), "--api=/ip4/127.0.0.1/tcp/" + rpcPort, "--offline", "dag", "export", root);
        Map<String, String> environment =
                Map.of("IPFS_PATH", folder.resolve("kubo/repo").toString(), "IPFS_TELEMETRY", "off");
        assertThatThrownBy(() -> ForeignProcess.run(folder, environment, export))
                .hasMessageContaining("could not find " + absent);

        Path file = folder.resolve("truncated.car");
        // This client drops trailers, as curl does, so the archive itself has to show the failure.
        URI uri = URI.create("http://127.0.0.1:" + rpcPort + "/api/v0/dag/export?offline=true&arg=" + root);
        HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
        connection.setRequestMethod("POST");
        connection.setReadTimeout(30_000);
        try (InputStream car = connection.getInputStream()) {
            Files.copy(car, file);
        }
        assertThatThrownBy(() -> kubo.ipfs("dag", "import", "--pin-roots=false", file.toString()))
                .hasMessageContaining("unexpected EOF");
    }

    private static void awaitStatus(TestPeer peer, String cid, String expected) {
        Await.until(
                "the status of " + cid + " contains " + expected,
                Duration.ofSeconds(30),
                () -> {
                    String status = peer.get("/pins/" + cid).body();
                    return status.contains(expected) ? "" : status;
                },
                peer::log);
    }
}
