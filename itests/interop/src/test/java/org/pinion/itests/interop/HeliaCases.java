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

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.TestPeer;

/** One embedded node exchanges a large file and a sharded directory, both ways, with a new Helia node in each case. */
abstract class HeliaCases {
    private static final int FILE_BYTES = 12_000_000;
    private static final String SHARDED = "hamt-sharded-directory";
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** Never reset, so that each case brings blocks that the embedded node does not have yet. */
    private static final Random RANDOM = new Random(1);

    @TempDir
    static Path folder;

    private static HeliaProcess helia;
    private static TestPeer peer;
    private static int rpcPort;
    private static String nodeId;
    private static Path ourFile;
    private static String ourFileCid;
    private static Map<String, String> ourFiles;
    private static String ourDirectoryCid;

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        helia = new HeliaProcess(folder.resolve("helia"));
        peer = SharedNode.embedded();
        rpcPort = peer.port("kuborpc");
        nodeId = Member.JSON.readTree(rpc("id")).path("ID").asText();
        ourFile = randomFile("our-file");
        ourFileCid = add(ourFile);
        // The adder shards a directory once its names and CIDs take 256 KiB.
        ourFiles = files(1000, "n".repeat(240));
        ourDirectoryCid = add(directory("our-directory", ourFiles));
        helia.awaitReady();
    }

    @AfterAll
    static void stop() throws IOException {
        if (helia != null) {
            helia.close();
        }
    }

    @AfterEach
    void stopHeliaNode() throws IOException, InterruptedException {
        helia.call("stop", Map.of());
    }

    /** The last column is the security protocol as Helia reports it; for QUIC that is "native". */
    @ParameterizedTest(name = "{0}, {2} at Helia")
    @CsvSource({
        "noise, tcp, outbound, /noise",
        "noise, tcp, inbound, /noise",
        "tls, tcp, outbound, /tls/1.0.0",
        "tls, tcp, inbound, /tls/1.0.0",
        "ws, ws, outbound, /noise",
        "ws, ws, inbound, /noise",
        "quic, quic, outbound, native",
        "quic, quic, inbound, native",
        "default, tcp, outbound, /noise",
        "default, tcp, inbound, /tls/1.0.0"
    })
    void contentTravelsBothWaysOverOneConnection(String profile, String transport, String direction, String security)
            throws IOException, InterruptedException {
        String heliaAddress = helia.call("start", Map.of("profile", profile)).asText();
        if (direction.equals("outbound")) {
            helia.call("dial", Map.of("address", SharedNode.ADDRESSES.get(transport) + "/p2p/" + nodeId));
        } else {
            rpc("swarm/connect?arg=" + heliaAddress);
        }
        Await.until(
                "Helia has a connection",
                Duration.ofSeconds(10),
                () -> helia.call("connections", Map.of()).isEmpty() ? "it has none" : "",
                peer::log);
        JsonNode connections = helia.call("connections", Map.of());
        assertThat(connections).hasSize(1);
        assertThat(connections.get(0).path("direction").asText()).isEqualTo(direction);
        assertThat(connections.get(0).path("encryption").asText()).isEqualTo(security);

        heliaFetchesOurContent();
        weFetchHeliasContent(profile + "-" + direction);

        assertThat(helia.call("connections", Map.of())).isEqualTo(connections);
    }

    /** Helia half-closes a bitswap stream at once, and resets it when it is idle: after ten seconds by default. */
    @ParameterizedTest
    @ValueSource(strings = {"noise", "quic"})
    void transfersGoOnAfterHeliaHasResetIdleStreams(String profile) throws IOException, InterruptedException {
        rpc("swarm/connect?arg="
                + helia.call("start", Map.of("profile", profile, "idleMillis", 2500))
                        .asText());
        Path first = Files.writeString(folder.resolve("ours-first"), profile + " first");
        Path second = Files.writeString(folder.resolve("ours-second"), profile + " second");
        exchangeSmallFiles(first);
        Await.until(
                "Helia has reset our bitswap streams",
                Duration.ofSeconds(20),
                () -> helia.call("bitswapStreams", Map.of()).asInt() == 0 ? "" : "some are open",
                peer::log);

        exchangeSmallFiles(second);
    }

    private static void exchangeSmallFiles(Path ours) throws IOException, InterruptedException {
        Path copy = folder.resolve("small-copy");
        helia.call("getFile", Map.of("cid", add(ours), "to", copy));
        assertThat(copy).hasSameBinaryContentAs(ours);

        String text = "from Helia " + RANDOM.nextLong();
        String cid = helia.call("addFile", Map.of("from", Files.writeString(copy, text)))
                .asText();
        rpc("pin/add?arg=" + cid);
        assertThat(rpc("cat?offline=true&arg=" + cid))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo(text);
    }

    @Test
    void anUnsupportedListenAddressIsReportedAtTheStartAndByConfigCheck() {
        assertThat(peer.log()).containsPattern("WARN.*not listening on " + SharedNode.UNSUPPORTED + ": not supported");
        assertThat(peer.service("config", "check").expectSuccess())
                .contains("warning: ipfs_connector.embedded.listen_multiaddresses: " + SharedNode.UNSUPPORTED);
    }

    private static void heliaFetchesOurContent() throws IOException, InterruptedException {
        Path copy = folder.resolve("copy");
        helia.call("getFile", Map.of("cid", ourFileCid, "to", copy));
        assertThat(Files.mismatch(copy, ourFile)).isEqualTo(-1);
        Files.delete(copy);

        assertThat(helia.call("getDirectory", Map.of("cid", ourDirectoryCid)))
                .isEqualTo(Member.JSON.valueToTree(ourFiles));
        assertThat(helia.call("type", Map.of("cid", ourDirectoryCid)).asText()).isEqualTo(SHARDED);
    }

    private static void weFetchHeliasContent(String name) throws IOException, InterruptedException {
        Path file = randomFile(name + "-file");
        String fileCid = helia.call("addFile", Map.of("from", file)).asText();
        rpc("pin/add?arg=" + fileCid);
        assertThat(rpc("cat?offline=true&arg=" + fileCid)).isEqualTo(Files.readAllBytes(file));

        Map<String, String> files = files(60, "file");
        String directoryCid = helia.call("addShardedDirectory", Map.of("from", directory(name, files)))
                .asText();
        assertThat(helia.call("type", Map.of("cid", directoryCid)).asText()).isEqualTo(SHARDED);
        rpc("pin/add?arg=" + directoryCid);
        for (Map.Entry<String, String> each : files.entrySet()) {
            assertThat(rpc("cat?offline=true&arg=/ipfs/" + directoryCid + "/" + each.getKey()))
                    .asString(StandardCharsets.UTF_8)
                    .isEqualTo(each.getValue());
        }
    }

    private static String add(Path path) {
        return peer.ctl("add", "-Q", "-r", path.toString()).expectSuccess().strip();
    }

    private static Path randomFile(String name) throws IOException {
        byte[] content = new byte[FILE_BYTES];
        RANDOM.nextBytes(content);
        return Files.write(folder.resolve(name), content);
    }

    /** Contents by file name. Many files share a content, which keeps the number of blocks down. */
    private static Map<String, String> files(int count, String prefix) {
        long salt = RANDOM.nextLong();
        Map<String, String> files = new TreeMap<>();
        for (int i = 0; i < count; i++) {
            files.put(prefix + i, salt + " " + i % 60);
        }
        return files;
    }

    private static Path directory(String name, Map<String, String> files) throws IOException {
        Path directory = Files.createDirectory(folder.resolve(name));
        for (Map.Entry<String, String> each : files.entrySet()) {
            Files.writeString(directory.resolve(each.getKey()), each.getValue());
        }
        return directory;
    }

    private static byte[] rpc(String command) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + rpcPort + "/api/v0/" + command))
                .POST(HttpRequest.BodyPublishers.noBody())
                .timeout(Duration.ofSeconds(60))
                .build();
        HttpResponse<byte[]> response = HTTP.send(request, HttpResponse.BodyHandlers.ofByteArray());
        assertThat(response.statusCode())
                .as(() -> command + ": " + new String(response.body(), StandardCharsets.UTF_8))
                .isEqualTo(200);
        return response.body();
    }
}
