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

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.itests.acceptance.ContentCluster.Content;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestPeer;

/**
 * Content that users and a name want at the same time keeps its copies until the last of them lets go. After each step,
 * every peer collects garbage and the bytes are read from its store.
 */
@Extended
class SharedContentTest {
    private static final int COPIES = 2;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Random random = new Random(1);
    private final int pinningPort = TestPeer.freePort();
    private ContentCluster cluster;

    @TempDir
    Path folder;

    /** Users come through the pinning service; the other APIs stay open for the checks. */
    private static void configure(ObjectNode json) {
        json.withObject("/cluster").put("replication_factor_min", COPIES).put("replication_factor_max", COPIES);
        json.withObject("/api/restapi").put("authentication", "none");
        json.withObject("/api/kuborpc").put("authentication", "none");
        json.withObject("/names/publisher").put("secret", "ab".repeat(32));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"crdt", "raft"})
    void copiesStayUntilTheLastOwnerLetsGo(String consensus) throws Exception {
        cluster = new ContentCluster(3, consensus.equals("raft"), folder, SharedContentTest::configure);
        TestPeer first = cluster.peer(0);
        TestPeer second = cluster.peer(1);
        first.changeConfiguration(json ->
                json.withObject("/api/pinsvcapi").put("http_listen_multiaddress", "/ip4/127.0.0.1/tcp/" + pinningPort));
        cluster.start();
        first.awaitReady();
        String alice = token(first, "alice");
        String bob = token(first, "bob");

        Content shared = unpinnedBlock(second);
        String hers = request(alice, shared);
        String his = request(bob, shared);
        cluster.awaitReplicated(shared);
        pinningService(alice, "DELETE", "/pins/" + hers, "");
        assertKept(shared);

        // A version comes and goes while a request remains, and all peers die while it is being released.
        publish(second, shared);
        Content other = unpinnedBlock(second);
        publish(second, other);
        cluster.peers().forEach(TestPeer::kill);
        cluster.start();
        first.awaitReady();
        cluster.await("only the request is left", () -> {
            String pin = ContentCluster.pin(first, shared).toString();
            return pin.contains("pinion.claimed") ? pin : "";
        });
        assertKept(shared);
        assertKept(other);

        // The last request ends while a version remains.
        publish(first, shared);
        awaitCollected(other);
        pinningService(bob, "DELETE", "/pins/" + his, "");
        assertKept(shared);

        publish(first, unpinnedBlock(first));
        awaitCollected(shared);
    }

    /** Unlike the blocks of an add, it is garbage from the start. */
    private Content unpinnedBlock(TestPeer peer) throws IOException, InterruptedException {
        byte[] bytes = new byte[200_000];
        random.nextBytes(bytes);
        return new Content(
                JSON.readTree(cluster.putBlock(peer, bytes)).required("Key").asText(), bytes);
    }

    private void publish(TestPeer through, Content content) {
        cluster.await(content + " is published", () -> {
            Program.Result result = through.ctl("publish", content.cid(), "--name", "blog", "--keep", "1");
            return result.exitCode() == 0 ? "" : result.out();
        });
    }

    private void assertKept(Content content) throws IOException, InterruptedException {
        cluster.awaitReplicated(content);
        cluster.collectGarbage();
        assertThat(cluster.holders(content)).as(cluster::logs).hasSizeGreaterThanOrEqualTo(COPIES);
    }

    private void awaitCollected(Content content) {
        cluster.await(content + " is collected", () -> {
            cluster.collectGarbage();
            List<TestPeer> holders = cluster.holders(content);
            return holders.isEmpty() ? "" : holders.size() + " peers have it";
        });
    }

    private String token(TestPeer peer, String user) throws IOException, InterruptedException {
        cluster.await(user + " is added", () -> peer.post("/users/" + user).status() == 200 ? "" : "not yet");
        return new TokenClient("").create(peer, user, "own", "test").token();
    }

    private String request(String token, Content content) throws IOException, InterruptedException {
        String created = pinningService(token, "POST", "/pins", "{\"cid\":\"" + content.cid() + "\"}");
        return JSON.readTree(created).required("requestid").asText();
    }

    private String pinningService(String token, String method, String path, String body)
            throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + pinningPort + path))
                        .timeout(ContentCluster.LIMIT)
                        .header("Authorization", "Bearer " + token)
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 202);
        return response.body();
    }
}
