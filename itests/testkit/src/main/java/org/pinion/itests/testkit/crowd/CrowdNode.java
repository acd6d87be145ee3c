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
package org.pinion.itests.testkit.crowd;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.Await;

/**
 * The node under test, Pinion's or Kubo, as a process that is driven through Kubo's RPC API. Any thread may call it,
 * but not during a restart.
 */
public abstract class CrowdNode implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final Duration RPC_TIMEOUT = Duration.ofMinutes(3);
    private static final int BLOCK_BYTES = 1024;
    private static final int MIN_CONNECTIONS = 20;

    /** Starts a peer of the distribution with an embedded node. */
    public static CrowdNode pinion(Path folder, NodeSetup setup) {
        return new PinionInCrowd(folder, setup);
    }

    /** Starts Kubo. */
    public static CrowdNode kubo(Path binary, Path folder, NodeSetup setup) throws IOException {
        return new KuboInCrowd(binary, folder, setup);
    }

    abstract int rpcPort();

    /** Stops the process in order and starts it again with the same data. */
    public abstract void restart() throws IOException;

    /** The process id. */
    public abstract long pid();

    /** What the process has logged. */
    public abstract String log();

    /** Ends the process. */
    @Override
    public abstract void close();

    /** The node's peer id. */
    public PeerId id() {
        return PeerId.parse(json("id").path("ID").asText());
    }

    /** Where the node listens, with {@code /p2p}. */
    public Multiaddr address() {
        return Multiaddr.parse(json("id").at("/Addresses/0").asText());
    }

    /** The number of connected peers. */
    public int connections() {
        return json("swarm/peers").path("Peers").size();
    }

    /** Waits until the node is connected to a bucket's worth of peers. */
    public CrowdNode awaitJoined() {
        Await.until(
                "the node has joined the DHT",
                Duration.ofSeconds(30),
                () -> connections() >= MIN_CONNECTIONS ? "" : "fewer than " + MIN_CONNECTIONS + " connections",
                this::log);
        return this;
    }

    /** Pins recursively; the result is empty on success and otherwise the error, also after {@code timeout}. */
    public CompletableFuture<String> pin(Cid root, Duration timeout) {
        return send(
                        "pin/add?arg=" + root + "&timeout=" + timeout.toSeconds() + "s",
                        request -> request.POST(HttpRequest.BodyPublishers.noBody()))
                .thenApply(response -> response.statusCode() == 200 ? "" : response.body());
    }

    /** A block of text as the node has it stored, or the error. */
    public String storedText(Cid cid) {
        return post("block/get?offline=true&arg=" + cid).body();
    }

    /** Adds and pins a file of random text in raw leaves of 1 kB. */
    public AddedFile add(int leaves, long seed) {
        Random random = new Random(seed);
        StringBuilder text = new StringBuilder();
        List<Multihash> hashes = new ArrayList<>();
        for (int i = 0; i < leaves; i++) {
            byte[] bytes = new byte[BLOCK_BYTES / 2];
            random.nextBytes(bytes);
            String leaf = HexFormat.of().formatHex(bytes);
            text.append(leaf);
            hashes.add(Multihash.sha256(leaf.getBytes(StandardCharsets.US_ASCII)));
        }
        String body = "--cut\r\nContent-Disposition: form-data; name=\"file\"; filename=\"file\"\r\n"
                + "Content-Type: application/octet-stream\r\n\r\n" + text + "\r\n--cut--\r\n";
        HttpResponse<String> response = send(
                        "add?cid-version=1&raw-leaves=true&chunker=size-" + BLOCK_BYTES,
                        request -> request.header("Content-Type", "multipart/form-data; boundary=cut")
                                .POST(HttpRequest.BodyPublishers.ofString(body)))
                .join();
        return new AddedFile(Cid.parse(json(response).path("Hash").asText()), hashes, text.toString());
    }

    /**
     * A file that a node has added.
     *
     * @param root its CID
     * @param leaves the hashes of its leaves
     * @param text its content
     */
    public record AddedFile(Cid root, List<Multihash> leaves, String text) {
        public AddedFile {
            leaves = List.copyOf(leaves);
        }

        /** How many of the leaves others would find at a provider. */
        public long findableLeaves(Crowd crowd, PeerId provider) {
            return leaves.stream()
                    .filter(leaf -> crowd.isFindable(leaf, provider))
                    .count();
        }
    }

    /** Sends a command with its query, such as {@code cat?arg=…}. */
    public HttpResponse<String> post(String command) {
        return send(command, request -> request.POST(HttpRequest.BodyPublishers.noBody()))
                .join();
    }

    private JsonNode json(String command) {
        return json(post(command));
    }

    private JsonNode json(HttpResponse<String> response) {
        if (response.statusCode() != 200) {
            throw new AssertionError(response + ": " + response.body() + "\n" + log());
        }
        try {
            return JSON.readTree(response.body());
        } catch (IOException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }

    private CompletableFuture<HttpResponse<String>> send(String command, UnaryOperator<HttpRequest.Builder> method) {
        URI uri = URI.create("http://127.0.0.1:" + rpcPort() + "/api/v0/" + command);
        return HTTP.sendAsync(
                method.apply(HttpRequest.newBuilder(uri).timeout(RPC_TIMEOUT)).build(),
                HttpResponse.BodyHandlers.ofString());
    }
}
