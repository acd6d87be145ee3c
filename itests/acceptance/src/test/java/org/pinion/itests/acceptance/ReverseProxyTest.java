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
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.LastSharedUser;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** Behind a real nginx, uploads get through, and no failed stream looks like a complete one. */
@Timeout(300)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@UsesSinglePeer(faultless = true)
@LastSharedUser
@LongTest
class ReverseProxyTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** nginx speaks HTTP/1.0 to the peer by default; it drops trailers with either version. */
    private static final List<String> VERSIONS = List.of("", "proxy_http_version 1.1;");

    /** The exit code of curl for a transfer that ends early. */
    private static final int PARTIAL_FILE = 18;

    private static final int PROXY = TestPeer.freePort();
    private static final int NODE = TestPeer.freePort();

    @TempDir
    static Path folder;

    private static TestPeer peer;
    private static Path large;

    private final List<Nginx> proxies = new ArrayList<>();

    @BeforeAll
    static void configure(SinglePeer single) throws IOException {
        Nginx.assumeInstalled();
        large = content("large", 30_000_000);
        peer = single.reset(json -> {
            ObjectNode api = (ObjectNode) json.get("api");
            api.putObject("webui");
            api.putObject("kuborpc").put("listen_multiaddress", "/ip4/127.0.0.1/tcp/" + NODE);
            api.putObject("ipfsproxy")
                    .put("listen_multiaddress", "/ip4/127.0.0.1/tcp/" + PROXY)
                    .put("node_multiaddress", "/ip4/127.0.0.1/tcp/" + NODE);
        });
    }

    @AfterEach
    void stopProxies() {
        proxies.forEach(Nginx::close);
    }

    /** A folder with two one-line files, and after them one of that size. */
    private static Path content(String name, int bytes) throws IOException {
        Path top = Files.createDirectory(folder.resolve(name));
        Files.writeString(top.resolve("a"), "one\n");
        Files.writeString(top.resolve("b"), "two\n");
        byte[] random = new byte[bytes];
        new Random(bytes).nextBytes(random);
        Files.write(top.resolve("c"), random);
        return top;
    }

    private Nginx nginx(int port, String... directives) throws IOException {
        Nginx nginx = Nginx.start(folder, port, directives);
        proxies.add(nginx);
        return nginx;
    }

    private static Program.Result ctl(String host, String... arguments) {
        String[] all =
                Stream.concat(Stream.of("--host", host), Stream.of(arguments)).toArray(String[]::new);
        return Program.ours(Map.of(), folder, "ipfs-cluster-ctl", all);
    }

    private static Program.Result curl(String url, String... arguments) {
        List<String> command = new ArrayList<>(List.of("curl", "-sS", "--noproxy", "*", url));
        command.addAll(List.of(arguments));
        return Program.run(Map.of(), folder, InputStream.nullInputStream(), command);
    }

    /** Posts the three files of a folder; the output ends with the status code. */
    private static Program.Result upload(String url, Path top) {
        return curl(url, "-w", "%{http_code}", "-Ff=@" + top + "/a", "-Ff=@" + top + "/b", "-Ff=@" + top + "/c");
    }

    private static String pinSet() {
        return curl("http://127.0.0.1:" + peer.apiPort() + "/state").expectSuccess();
    }

    private static InputStream open(String url) throws IOException {
        return URI.create(url).toURL().openStream();
    }

    private static String inlineCid(int number) {
        return "f01550004" + HexFormat.of().toHexDigits(number);
    }

    /** Comes first, because it needs an empty store. */
    @Test
    @Order(1)
    void anAddOntoAFullPeerFailsWithItsReason() throws Exception {
        Path tooMuch = content("too-much", 1_200_000);
        try (ChangedSettings settings = new ChangedSettings()) {
            settings.set(peer, "maintenance.sizes.high_water_percent", "0");
            settings.set(peer, "ipfs_connector.embedded.storage_max", "1MB");
            awaitFreeSpace(bytes -> bytes <= 1_000_000);
            for (String version : VERSIONS) {
                Nginx rest = nginx(peer.apiPort(), version);
                List<String> urls = List.of(
                        rest.url("/add?wrap-with-directory=true"),
                        nginx(PROXY, version).url("/api/v0/add?wrap-with-directory=true"),
                        nginx(NODE, version).url("/api/v0/add?wrap-with-directory=true"));
                // the larger one fails long before nginx has sent all of it
                for (Path top : List.of(tooMuch, large)) {
                    Program.Result added = ctl(rest.multiaddr(), "add", "-r", "-Q", top.toString());
                    assertThat(added.exitCode()).as(added.toString()).isNotZero();
                    assertThat(added.out()).contains("disk full").doesNotStartWith("Qm");
                    for (String url : urls) {
                        assertThat(upload(url, top).out())
                                .as(url + version)
                                .contains("disk full")
                                .endsWith("500");
                    }
                }
            }
            assertThat(pinSet()).isEmpty();
        } finally {
            awaitFreeSpace(bytes -> bytes > 1_000_000);
        }
    }

    private static void awaitFreeSpace(LongPredicate expected) {
        TestCluster.viewOf(List.of(peer)).awaitFreeSpace(peer, bytes -> bytes > 0 && expected.test(bytes));
    }

    @Test
    void aLargeFileAfterSmallOnesGetsThrough() throws IOException {
        String direct = peer.ctl("add", "-r", large.toString()).expectSuccess();
        String host = nginx(peer.apiPort()).multiaddr();
        String unbuffered = nginx(peer.apiPort(), VERSIONS.get(1), "proxy_request_buffering off;")
                .multiaddr();

        assertThat(ctl(host, "add", "-r", large.toString()).expectSuccess()).isEqualTo(direct);
        assertThat(ctl(host, "add", "-r", "--no-stream", large.toString()).expectSuccess())
                .isEqualTo(direct);
        assertThat(ctl(unbuffered, "add", "-r", large.toString()).expectSuccess())
                .isEqualTo(direct);
    }

    @Test
    void theBlockOfTheManualServesTheRestApiAndTheConsole() throws IOException {
        try (Nginx nginx = Nginx.startAsInTheManual(folder, 9094, peer.apiPort())) {
            assertThat(ctl(nginx.url("/cluster"), "add", "-r", large.toString()).expectSuccess())
                    .isEqualTo(peer.ctl("add", "-r", large.toString()).expectSuccess());

            String console = nginx.url("/cluster/ui");
            String etag = URI.create(console).toURL().openConnection().getHeaderField("ETag");
            assertThat(curl(console, "-w", "%{http_code}", "-H", "If-None-Match: \"older\", " + etag)
                            .expectSuccess())
                    .isEqualTo("304");
        }
    }

    @Test
    void otherClientsReadTheSameBytesAsWithoutAProxy() throws IOException {
        Map<Integer, String> adds = Map.of(peer.apiPort(), "/add", PROXY, "/api/v0/add", NODE, "/api/v0/add");
        for (Map.Entry<Integer, String> add : adds.entrySet()) {
            int port = add.getKey();
            String path = add.getValue() + "?wrap-with-directory=true";
            String direct = upload("http://127.0.0.1:" + port + path, large).expectSuccess();
            assertThat(direct.lines()).hasSize(5).endsWith("200");

            assertThat(upload(nginx(port).url(path), large).expectSuccess()).isEqualTo(direct);
            Nginx unrecognized = nginx(port, VERSIONS.get(1), "proxy_set_header Connection \"\";");
            assertThat(upload(unrecognized.url(path), large).expectSuccess()).isEqualTo(direct);
        }
    }

    @Test
    void aStreamThatFailsMidwayIsAbortedAndKeepsItsTrailerWithoutAProxy() throws IOException {
        String absent = "QmYNmQKp6SuaVrpgWRsPTgCQCnpxUYGq76YEKBXuj2N4H6";
        Path node = Files.writeString(
                folder.resolve("node.json"),
                "{\"a\":\"" + "x".repeat(100_000) + "\",\"b\":{\"/\":\"" + absent + "\"}}");
        String stored = curl("http://127.0.0.1:" + NODE + "/api/v0/dag/put", "-Ff=@" + node)
                .expectSuccess();
        // The first block has to be sent within this time, also on a busy machine.
        String path = "/api/v0/dag/export?timeout=2s&arg="
                + new ObjectMapper().readTree(stored).at("/Cid/~1").asText();
        String car = folder.resolve("part.car").toString();
        for (int port : List.of(NODE, PROXY)) {
            assertThat(curl("http://127.0.0.1:" + port + path, "-XPOST", "-o", car, "-D-")
                            .expectSuccess())
                    .containsPattern("\nX-Stream-Error: \\S");
            for (String version : VERSIONS) {
                assertThat(curl(nginx(port, version).url(path), "-XPOST", "-o", car)
                                .exitCode())
                        .as(version)
                        .isEqualTo(PARTIAL_FILE);
            }
        }
    }

    @Test
    void eventsAreNotBuffered() throws Exception {
        // where events are buffered, this timeout would end the response and flush them
        Nginx nginx = nginx(peer.apiPort(), "proxy_read_timeout 1h;");
        var connection =
                URI.create(nginx.url("/events?types=pin_added")).toURL().openConnection();
        connection.setReadTimeout((int) LIMIT.toMillis());
        try (BufferedReader events = new BufferedReader(new InputStreamReader(connection.getInputStream(), UTF_8))) {
            peer.post("/pins/" + inlineCid(-1) + "?name=seen-at-once");

            assertThat(events.lines().anyMatch(line -> line.contains("seen-at-once")))
                    .isTrue();
        }
    }

    @Test
    void ctlAndTheConsoleWorkUnderAPathPrefix() throws Exception {
        Nginx nginx = Nginx.startUnder("/my/cluster", folder, peer.apiPort());
        proxies.add(nginx);
        String host = nginx.multiaddr() + "/http/http-path/" + URLEncoder.encode("my/cluster", UTF_8);
        Path file = Files.writeString(folder.resolve("by-ctl"), "by ctl");
        ctl(host, "add", "--name", "by-ctl", file.toString()).expectSuccess();
        assertThat(ctl(host, "state", "export").expectSuccess()).isEqualTo(pinSet());
        assertThat(ctl(host.replace("/http/", "/https/"), "id").out()).contains("the server does not speak TLS");

        assumeTrue(Browser.isThere(), "no chromium and chromedriver on PATH");
        try (Browser browser = new Browser(folder)) {
            browser.driver().get(nginx.url("/my/cluster/ui/#/pins"));
            browser.awaitText(".pins tbody", "by-ctl");
            browser.control("Export CSV").click();
            assertThat(browser.downloaded("pins.csv")).contains("by-ctl").doesNotContain("error");

            browser.control("Add").click();
            browser.driver()
                    .findElement(By.cssSelector("input[aria-label=Files]"))
                    .sendKeys(Files.writeString(folder.resolve("by-console"), "by console")
                            .toString());
            browser.awaitText(".chosen", "by-console");
            browser.find("dialog footer .primary").click();
            browser.control("See where it is pinned");
            assertThat(pinSet()).contains("by-console");

            // this proxy ends the list well, but without its record
            Nginx cutting = nginx(
                    peer.apiPort(),
                    "proxy_set_header X-Stream-End \"\";",
                    "if ($args !~ limit) { add_header X-Stream-End record; }");
            browser.driver().get(cutting.url("/ui#/pins"));
            browser.control("Export CSV").click();
            browser.awaitText("body", "The list is incomplete");
        }
    }

    /** Its pins would slow the other cases down. */
    @Test
    @Order(Integer.MAX_VALUE - 1)
    void aLongListOfCidsGetsThrough() throws IOException {
        List<String> lines = IntStream.rangeClosed(0, 20_000)
                .mapToObj(i -> i == 20_000 ? "oops" : "ipfs://" + inlineCid(1000 + i))
                .toList();
        Path list = Files.write(folder.resolve("long.txt"), lines);

        Program.Result result = ctl(nginx(peer.apiPort()).multiaddr(), "pin", "add", "--file", list.toString());

        assertThat(result.out()).isEqualTo("added: 20000, changed: 0, unchanged: 0, failed: 1\n");
        assertThat(result.err()).contains("line 20001: not a CID");
        assertThat(result.exitCode()).isOne();
    }

    /** Kills the shared peer, so it comes last. */
    @Test
    @Order(Integer.MAX_VALUE)
    void aBackupThatIsCutFailsAndLeavesThePreviousFile() throws Exception {
        // 30 MB of pins are more than the sockets on the way can hold
        List<String> pins = IntStream.range(0, 600)
                .mapToObj(i -> "{\"cid\":\"" + inlineCid(i) + "\",\"metadata\":{\"m\":\"" + "x".repeat(50_000) + "\"}}")
                .toList();
        Path list = Files.write(folder.resolve("pins.jsonl"), pins);
        Path results = folder.resolve("results.jsonl");
        curl(nginx(peer.apiPort()).url("/bulk/pin"), "--data-binary", "@" + list, "-o", results.toString())
                .expectSuccess();
        assertThat(Files.readAllLines(results).stream()
                        .filter(line -> line.contains("\"pin\":{"))
                        .count())
                .isEqualTo(pins.size());

        List<InputStream> downloads = new ArrayList<>();
        for (String version : VERSIONS) {
            downloads.add(open(nginx(peer.apiPort(), version).url("/state")));
        }
        Path backup = Files.writeString(folder.resolve("backup.jsonl"), "previous\n");
        Path part = folder.resolve("backup.jsonl.part");
        String slow = nginx(peer.apiPort(), "limit_rate 2m;").multiaddr();
        CompletableFuture<Program.Result> export =
                CompletableFuture.supplyAsync(() -> ctl(slow, "state", "export", "--file", backup.toString()));
        Await.until("the export runs", LIMIT, () -> Files.exists(part) ? "" : "no file yet", peer::log);

        peer.kill();

        assertThat(export.get().exitCode()).isNotZero();
        assertThat(backup).hasContent("previous\n");
        assertThat(part).doesNotExist();
        for (InputStream download : downloads) {
            try (download) {
                assertThatThrownBy(() -> download.transferTo(OutputStream.nullOutputStream()))
                        .isInstanceOf(IOException.class);
            }
        }
    }
}
