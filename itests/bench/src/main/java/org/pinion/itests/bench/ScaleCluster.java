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
package org.pinion.itests.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** Peers with embedded nodes and gateways, whose folders may hold the data of an earlier run. They have the settings of {@code init}, without the scrub. */
final class ScaleCluster implements AutoCloseable {
    private static final List<String> CONSOLE = List.of(
            "/whoami",
            "/id",
            "/ui/api/overview",
            "/ui/api/history?window=1h",
            "/ui/api/members",
            "/ui/api/stuck",
            "/peers",
            "/repair/peers",
            "/health/ready",
            "/health/cluster",
            "/health/graph");

    private static final String NEWEST_PINS = "/allocations?filter=pin,meta-pin&sort=created&reverse=true&limit=60";
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Path folder;
    private final TestCluster cluster;
    private final List<Integer> gatewayPorts = new ArrayList<>();

    /** Writes new configurations, and keeps existing identities and stores. Nothing is started. */
    ScaleCluster(Path folder, int size, Consumer<ObjectNode> change) throws IOException {
        this.folder = Files.createDirectories(folder);
        List<TestPeer> peers = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            int gatewayPort = TestPeer.freePort();
            gatewayPorts.add(gatewayPort);
            TestPeer peer = new TestPeer("peer" + i, folder.resolve("peer" + i));
            Files.deleteIfExists(peer.folder().resolve("service.json"));
            peers.add(peer.initUnhurried(TestCluster.SECRET, json -> {
                json.withObject("/api/gateway")
                        .put("http_listen_multiaddress", Machine.LOOPBACK.apiAddress(gatewayPort))
                        .put("scope", "cluster")
                        .put("max_cache_size", "32MB");
                json.withObject("/maintenance/scrub").put("automatic", false);
                change.accept(json);
            }));
        }
        cluster = TestCluster.of(peers);
    }

    Path folder() {
        return folder;
    }

    List<TestPeer> peers() {
        return cluster.peers();
    }

    TestPeer peer(int index) {
        return cluster.peer(index);
    }

    /** Starts the peers, and waits until each can allocate to all. */
    void start() {
        cluster.start();
        for (TestPeer peer : peers()) {
            for (String metric : List.of("ping", "freespace", "tag:group")) {
                await(peer.name() + " has the metric " + metric + " of all peers", () -> {
                    JsonNode values = json(peer, "/monitor/metrics/" + metric);
                    return values.size() == peers().size() ? "" : values.toString();
                });
            }
        }
    }

    void stop() {
        peers().forEach(TestPeer::stop);
    }

    /** Waits long enough for a busy machine, unless a peer has exited. */
    void await(String what, Await.Condition condition) {
        Await.until(
                what,
                Duration.ofMinutes(30),
                () -> {
                    if (peers().stream()
                            .anyMatch(peer -> ProcessHandle.of(peer.pid()).isEmpty())) {
                        throw new AssertionError("a peer has exited\n" + cluster.logs());
                    }
                    return condition.missing();
                },
                cluster::logs);
    }

    /** Reads content from a peer's gateway. Other bytes than the expected ones are an {@link IllegalStateException}. */
    void readBack(int peer, String path, byte[] expected) throws IOException {
        String url = Machine.LOOPBACK.url(gatewayPorts.get(peer)) + "/ipfs/" + path;
        if (!Arrays.equals(Download.bytes(url), expected)) {
            throw new IllegalStateException(url + " returned other bytes than were added");
        }
    }

    /** Sends the requests of the console's overview, and of the first page of its list of pins. */
    static void openConsole(TestPeer peer) throws IOException {
        for (String path : CONSOLE) {
            get(peer, path);
        }
        List<String> cids = new ArrayList<>();
        for (String line : get(peer, NEWEST_PINS).lines().toList()) {
            cids.add(JSON.readTree(line).required("cid").asText());
        }
        // A URL with all of them would exceed max_header_bytes.
        for (List<String> half :
                List.of(cids.subList(0, cids.size() / 2), cids.subList(cids.size() / 2, cids.size()))) {
            get(peer, "/pins?size=true&cids=" + String.join(",", half));
        }
    }

    static String get(TestPeer peer, String path) throws IOException {
        return Download.text(Machine.LOOPBACK.url(peer.apiPort()) + path);
    }

    static JsonNode json(TestPeer peer, String path) throws IOException {
        return JSON.readTree(get(peer, path));
    }

    /** Sends a POST request, and returns the first JSON value of the response. */
    static JsonNode post(TestPeer peer, String path, String type, byte[] body) throws IOException {
        HttpURLConnection connection = (HttpURLConnection)
                URI.create(Machine.LOOPBACK.url(peer.apiPort()) + path).toURL().openConnection();
        connection.setReadTimeout((int) Duration.ofHours(1).toMillis());
        connection.setRequestProperty("Accept", "*/*");
        connection.setRequestProperty("Content-Type", type);
        connection.setDoOutput(true);
        try (OutputStream out = connection.getOutputStream()) {
            out.write(body);
        }
        boolean failed = connection.getResponseCode() >= 400;
        try (InputStream in = failed ? connection.getErrorStream() : connection.getInputStream()) {
            String response = in == null ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8);
            if (failed) {
                throw new IOException(path + " returned " + connection.getResponseCode() + ": " + response);
            }
            return JSON.readTree(response);
        }
    }

    /** The length of all files in a peer's datastore. */
    static long storeBytes(TestPeer peer) {
        return bytes(PeerStore.dataFolder(peer).toFile());
    }

    /** Unlike {@code Files.walk}, this tolerates files that a running peer deletes. */
    private static long bytes(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Stream.of(children).mapToLong(ScaleCluster::bytes).sum();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
