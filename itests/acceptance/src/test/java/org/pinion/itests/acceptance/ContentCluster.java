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

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.DiskFaults;
import org.pinion.itests.testkit.PeerReset;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.TestTrash;

/** Peers with IPFS nodes inside, and ways to put content on them and to see who really has its bytes. */
final class ContentCluster implements AutoCloseable {
    static final Duration LIMIT = Duration.ofSeconds(60);

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final Path folder;
    private final boolean raft;
    private final Consumer<ObjectNode> settings;
    private final List<TestPeer> peers = new CopyOnWriteArrayList<>();
    private final Map<TestPeer, Integer> rpcPorts = new ConcurrentHashMap<>();
    private final ObjectNode created = JSON.createObjectNode();
    private final Map<String, String> changedSettings = new LinkedHashMap<>();

    /** A file that was added. */
    record Content(String cid, byte[] bytes) {
        @Override
        public String toString() {
            return cid;
        }
    }

    /** Makes the peers' files; nothing is started. */
    ContentCluster(int count, boolean raft, Path folder, Consumer<ObjectNode> settings) {
        this.folder = folder;
        this.raft = raft;
        this.settings = settings;
        for (int i = 0; i < count; i++) {
            peers.add(create(TestCluster.SECRET));
        }
        peers.forEach(peer -> peer.knows(peers));
        if (raft) {
            RaftPeers.setInitialPeerset(peers);
        }
    }

    /** The peers of a shared cluster, which is neither closed nor joined through this view. */
    static ContentCluster of(TestCluster running, Path folder) {
        ContentCluster view = new ContentCluster(0, false, folder, json -> {});
        for (TestPeer peer : running.peers()) {
            view.peers.add(peer);
            view.rpcPorts.put(peer, peer.port("kuborpc"));
        }
        return view;
    }

    /** Edits the service.json of every running peer, and waits until the peers can allocate to each other again. */
    void reconfigure(Consumer<ObjectNode> change) {
        peers.forEach(peer -> peer.reconfigure(change));
        awaitHealthy();
    }

    private TestPeer create(String secret) {
        String name = "peer" + rpcPorts.size();
        int rpc = TestPeer.freePort();
        TestPeer peer = new TestPeer(name, folder.resolve(name)).init(secret, json -> {
            if (raft) {
                TestPeer.useRaft(json);
            }
            json.withObject("/api/kuborpc").put("listen_multiaddress", "/ip4/127.0.0.1/tcp/" + rpc);
            settings.accept(json);
            created.setAll(json.deepCopy());
        });
        rpcPorts.put(peer, rpc);
        return peer;
    }

    ContentCluster start() {
        peers.forEach(TestPeer::startWithoutWaiting);
        awaitHealthy();
        return this;
    }

    /** Starts one more peer. A removal ends the admission by the secret and may replace it, so a member gives its own and trusts the peer. */
    TestPeer join() {
        TestPeer peer = create(
                peers.get(0).configuration().requiredAt("/cluster/secret").asText());
        peer.knows(peers);
        peers.get(0).ctl("peers", "trust", peer.id()).expectSuccess();
        peer.start("--bootstrap", peers.get(0).clusterAddress());
        changedSettings.forEach((key, value) -> set(peer, key, value));
        peers.add(peer);
        awaitHealthy();
        return peer;
    }

    /** Ends a peer for good. */
    void discard(TestPeer peer) {
        peers.remove(peer);
        peer.close();
    }

    /** Waits until every peer is ready and has fresh metrics of all. */
    void awaitHealthy() {
        peers.forEach(peer -> RaftPeers.awaitReady(peer, LIMIT.multipliedBy(3)));
        for (TestPeer peer : peers) {
            await(peer.name() + " hears from all peers", () -> {
                String pings = peer.get("/monitor/metrics/ping").body();
                String tags = peer.get("/monitor/metrics/tag:group").body();
                return peers.stream().allMatch(one -> pings.contains(one.id()) && tags.contains(one.id()))
                        ? ""
                        : pings + tags;
            });
        }
    }

    List<TestPeer> peers() {
        return List.copyOf(peers);
    }

    TestPeer peer(int index) {
        return peers.get(index);
    }

    /** Adds random bytes, and returns when the add is acknowledged. */
    Content add(TestPeer through, Random random, int size, int copies, TestPeer... preferred) throws IOException {
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        Path file = Files.write(folder.resolve("file"), bytes);
        List<String> command = new ArrayList<>(List.of("add", "-Q", "--rmin", "" + copies, "--rmax", "" + copies));
        if (preferred.length > 0) {
            command.addAll(List.of(
                    "--allocations", Stream.of(preferred).map(TestPeer::id).collect(Collectors.joining(","))));
        }
        command.add(file.toString());
        StringBuilder cid = new StringBuilder();
        // On a busy machine metrics expire now and then, and too few peers qualify.
        await("the file is added", () -> {
            Program.Result added = through.ctl(command.toArray(String[]::new));
            if (added.exitCode() == 0) {
                cid.append(added.out().strip());
            }
            return added.exitCode() == 0 ? "" : added.out() + added.err();
        });
        return new Content(cid.toString(), bytes);
    }

    /** The pin as a peer knows it. */
    static JsonNode pin(TestPeer asked, Content content) throws IOException, InterruptedException {
        return JSON.readTree(asked.get("/allocations/" + content.cid()).body());
    }

    /** The IDs of the peers that a pin is allocated to. */
    static List<String> allocations(TestPeer asked, Content content) throws IOException, InterruptedException {
        List<String> ids = new ArrayList<>();
        pin(asked, content).path("allocations").forEach(id -> ids.add(id.asText()));
        return ids;
    }

    /** The status that a peer reports for its own copy. */
    static String status(TestPeer peer, Content content) throws IOException, InterruptedException {
        return JSON.readTree(peer.get("/pins/" + content.cid() + "?local=true").body())
                .path("peer_map")
                .path(peer.id())
                .path("status")
                .asText();
    }

    /** Whether a peer reads all the bytes from its own store. */
    boolean hasCopy(TestPeer peer, Content content) throws InterruptedException {
        try {
            return Arrays.equals(rpc(peer, "cat?offline=true&arg=" + content.cid()), content.bytes());
        } catch (IOException brokenOff) {
            return false;
        }
    }

    /** The peers that read all the bytes from their own store. */
    List<TestPeer> holders(Content content) throws InterruptedException {
        List<TestPeer> found = new ArrayList<>();
        for (TestPeer peer : peers) {
            if (hasCopy(peer, content)) {
                found.add(peer);
            }
        }
        return found;
    }

    /** Waits until exactly the allocated peers report {@code pinned}, they are enough, and no move is under way. */
    void awaitReplicated(Content content) {
        await(content + " is replicated", () -> {
            JsonNode pin = pin(peers.get(0), content);
            List<String> pinned = new ArrayList<>();
            for (TestPeer peer : peers) {
                if (status(peer, content).equals("pinned")) {
                    pinned.add(peer.id());
                }
            }
            boolean settled = Set.copyOf(pinned).equals(Set.copyOf(allocations(peers.get(0), content)))
                    && pinned.size() >= pin.path("replication_factor_min").asInt(1)
                    && pinned.size() <= pin.path("replication_factor_max").asInt();
            return settled ? "" : "pinned at " + pinned + ": " + pin;
        });
    }

    /** Flips a bit of the content wherever the peer's segments and blobs have it, and returns the damaged files. */
    static List<Path> flipBit(TestPeer peer, Content content, int offset) throws IOException {
        String wanted = new String(content.bytes(), offset, 32, StandardCharsets.ISO_8859_1);
        List<Path> damaged = new ArrayList<>();
        for (Path file : DiskFaults.files(peer.folder(), ".*[.](blob|seg)")) {
            try {
                int at = new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1).indexOf(wanted);
                if (at >= 0) {
                    try (FileChannel stored = FileChannel.open(file, StandardOpenOption.WRITE)) {
                        stored.write(ByteBuffer.wrap(new byte[] {(byte) (content.bytes()[offset] ^ 1)}), at);
                    }
                    damaged.add(file);
                }
            } catch (NoSuchFileException compacted) {
                // A running peer deletes files at any time.
            }
        }
        return damaged;
    }

    /** Starts a scrub on a peer and waits for its end. Returns its status. */
    JsonNode scrub(TestPeer peer) throws IOException, InterruptedException {
        String before = scrubStatus(peer).path("finished").asText();
        peer.ctl("scrub", "start", peer.id()).expectSuccess();
        await("the scrub ends", () -> {
            JsonNode status = scrubStatus(peer);
            return status.path("state").asText().equals("idle")
                            && !status.path("finished").asText().equals(before)
                    ? ""
                    : status.toString();
        });
        return scrubStatus(peer);
    }

    static JsonNode scrubStatus(TestPeer peer) throws IOException, InterruptedException {
        return JSON.readTree(peer.get("/scrub?peer=" + peer.id()).body());
    }

    /** Removes all names, pins and blocks. */
    void removeContent() {
        PeerReset.removeContent(peers);
    }

    /** Changes a setting in every running peer and in those that join, and saves it for a restart. */
    void set(String key, String value) {
        changedSettings.put(key, value);
        peers.forEach(peer -> set(peer, key, value));
    }

    /** Gives a setting the value again with which the peers were created. */
    void restore(String key) {
        set(key, created.requiredAt("/" + key.replace('.', '/')).asText());
    }

    private void set(TestPeer peer, String key, String value) {
        await(peer.name() + " has the setting " + key, () -> {
            // The shell of a new peer starts last.
            Program.Result result =
                    peer.service("shell", "-c", "cluster:config-set " + key + " " + value + "; cluster:config-save");
            return result.exitCode() == 0 ? "" : result.toString();
        });
    }

    /** Collects garbage at every peer. */
    void collectGarbage() throws IOException, InterruptedException {
        for (TestPeer peer : peers) {
            TestTrash.empty(peer);
            rpc(peer, "repo/gc");
        }
    }

    /** Calls a peer's Kubo RPC API. */
    byte[] rpc(TestPeer peer, String command) throws IOException, InterruptedException {
        HttpRequest request = rpcRequest(peer, command)
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        return HTTP.send(request, HttpResponse.BodyHandlers.ofByteArray()).body();
    }

    /** Stores a block without pinning it, and returns the response. */
    String putBlock(TestPeer peer, byte[] block) throws IOException, InterruptedException {
        String head = "--part\r\nContent-Disposition: form-data; name=\"file\"; filename=\"block\"\r\n\r\n";
        HttpRequest request = rpcRequest(peer, "block/put")
                .header("Content-Type", "multipart/form-data; boundary=part")
                .POST(HttpRequest.BodyPublishers.concat(
                        HttpRequest.BodyPublishers.ofString(head),
                        HttpRequest.BodyPublishers.ofByteArray(block),
                        HttpRequest.BodyPublishers.ofString("\r\n--part--\r\n")))
                .build();
        return HTTP.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }

    private HttpRequest.Builder rpcRequest(TestPeer peer, String command) {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + rpcPorts.get(peer) + "/api/v0/" + command))
                .timeout(Duration.ofSeconds(30));
        return peer.token().isEmpty() ? request : request.header("Authorization", "Bearer " + peer.token());
    }

    /** See {@link TestCluster#awaitFreeSpace}. */
    void awaitFreeSpace(TestPeer subject, LongPredicate expected) {
        TestCluster.viewOf(peers).awaitFreeSpace(subject, expected);
    }

    /** Waits until a peer's response to a GET contains a text. */
    void awaitText(TestPeer asked, String path, String text) {
        await(path + " has " + text, () -> {
            String body = asked.get(path).body();
            return body.contains(text) ? "" : "got " + body;
        });
    }

    void await(String what, Await.Condition condition) {
        Await.until(what, LIMIT, condition, this::logs);
    }

    String logs() {
        return peers.stream().map(TestPeer::log).collect(Collectors.joining("\n"));
    }

    @Override
    public void close() {
        rpcPorts.keySet().forEach(TestPeer::close);
    }
}
