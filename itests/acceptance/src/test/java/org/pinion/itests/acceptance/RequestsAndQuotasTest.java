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
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Links;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** The requests and quotas of users on real peers. */
@Extended
class RequestsAndQuotasTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final HttpClient http = HttpClient.newHttpClient();
    private final Map<String, String> tokens = new HashMap<>();

    @TempDir
    Path folder;

    private CompletableFuture<Rest.Answer> send(TestPeer peer, String user, String method, String path, String body) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + peer.apiPort() + path))
                .timeout(PATIENCE)
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        if (!body.isEmpty()) {
            request.header("Content-Type", "multipart/form-data; boundary=edge");
        }
        if (tokens.containsKey(user)) {
            request.header("Authorization", "Bearer " + tokens.get(user));
        }
        return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .thenApply(response -> new Rest.Answer(response.statusCode(), response.body()));
    }

    private Rest.Answer send(TestPeer peer, String user, String method, String path) {
        return send(peer, user, method, path, "").join();
    }

    private String expect(TestPeer peer, String user, String method, String path) {
        Rest.Answer answer = send(peer, user, method, path);
        assertThat(answer.status()).as("%s %s: %s", method, path, answer.body()).isBetween(200, 204);
        return answer.body();
    }

    private Rest.Answer add(TestPeer peer, String user, String query, String content) {
        String body = "--edge\r\nContent-Disposition: form-data; name=\"file\"; filename=\"f\"\r\n\r\n" + content
                + "\r\n--edge--\r\n";
        return send(peer, user, "POST", "/add?stream-channels=false&" + query, body)
                .join();
    }

    private static String root(Rest.Answer added) throws IOException {
        assertThat(added.status()).as(added.body()).isEqualTo(200);
        JsonNode lines = JSON.readTree(added.body());
        return StreamSupport.stream(lines.spliterator(), false)
                .filter(line -> line.path("name").asText().equals("f"))
                .findFirst()
                .orElseThrow()
                .get("cid")
                .asText();
    }

    private void await(TestPeer peer, String user, String path, String text) {
        Await.until(
                path + " has " + text,
                PATIENCE,
                () -> {
                    String body = send(peer, user, "GET", path).body();
                    return body.contains(text) ? "" : "it is " + body;
                },
                peer::log);
    }

    private void addUsers(List<TestPeer> peers) throws IOException {
        TestPeer first = peers.get(0);
        await(first, "", "/records", "\"writable\":true");
        for (String user : List.of("root", "alice", "bob")) {
            expect(first, "root", "POST", "/users/" + user);
            String created = expect(
                    first,
                    "root",
                    "POST",
                    "/tokens?name=test&user=" + user + "&role=" + (user.equals("root") ? "admin" : "own"));
            tokens.put(user, JSON.readTree(created).get("token").asText());
        }
        peers.forEach(peer -> await(peer, "bob", "/whoami", "bob"));
    }

    @Test
    void underRaftConcurrentRequestsGetExactlyTheQuotaAndAMinorityGetsNothing() throws Exception {
        try (Links links = new Links();
                RaftPeers raft = RaftPeers.of(3, folder, RaftPeers::impatient)
                        .behind(links)
                        .start()) {
            List<TestPeer> peers = raft.all();
            TestPeer leader = raft.leader(peers.get(0));
            addUsers(peers);
            publishAndAwaitTheSecret(leader, peers);
            expect(leader, "root", "POST", "/quotas/*?pins=7");
            peers.forEach(peer -> await(peer, "alice", "/quotas/alice", "\"max_pins\":7"));

            List<CompletableFuture<Rest.Answer>> pins = IntStream.range(0, 45)
                    .mapToObj(i -> send(peers.get(i % 3), "alice", "POST", "/pins/" + RaftPeers.cid("pin " + i), ""))
                    .toList();

            assertThat(pins.stream().map(CompletableFuture::join).filter(answer -> answer.status() != 200))
                    .hasSize(38)
                    .allMatch(answer -> answer.body().contains("of 7 allowed pins are used"));
            await(leader, "alice", "/quotas/alice", "\"pins\":7,");
            assertThat(expect(leader, "root", "GET", "/allocations").lines())
                    .as("seven requests and the published version")
                    .hasSize(8);

            expect(leader, "root", "POST", "/quotas/bob?pins=1");
            TestPeer cutOff = raft.besides(leader);
            await(cutOff, "bob", "/quotas/bob", "\"max_pins\":1");
            RaftPeers.cutOff(links, cutOff);
            CompletableFuture<Rest.Answer> isolated =
                    send(cutOff, "bob", "POST", "/pins/" + RaftPeers.cid("minority"), "");
            expect(leader, "bob", "POST", "/pins/" + RaftPeers.cid("majority"));
            links.allow((from, to) -> true);

            assertThat(isolated.join().status()).isNotEqualTo(200);
            await(cutOff, "bob", "/quotas/bob", "\"pins\":1,");
            assertThat(send(leader, "root", "GET", "/allocations/" + RaftPeers.cid("minority"))
                            .status())
                    .isEqualTo(404);
        }
    }

    /** No setting names a secret for the keys, so the members have to hand it to each other. */
    private void publishAndAwaitTheSecret(TestPeer publisher, List<TestPeer> peers) throws IOException {
        String path = "/names/blog/versions?cid=" + root(add(publisher, "root", "cid-version=1", "a page"));
        Await.until(
                "the name is published",
                PATIENCE,
                () -> {
                    String body = send(publisher, "root", "POST", path).body();
                    return body.contains("\"switched\":true") ? "" : "the response is " + body;
                },
                publisher::log);
        for (TestPeer peer : peers) {
            Path secrets = peer.folder().resolve("pinion/name-secrets");
            Await.until(
                    peer.name() + " has the secret",
                    PATIENCE.multipliedBy(2),
                    () -> Files.exists(secrets) ? "" : "not yet",
                    peer::log);
        }
    }

    @Test
    void underCrdtUsersShareContentWithinTheirQuotas() throws Exception {
        try (TestCluster cluster = TestCluster.of(
                        2, folder, json -> json.withObject("/maintenance/trash").put("retention", "1h"))
                .start()) {
            TestPeer a = cluster.peer(0);
            TestPeer b = cluster.peer(1);
            addUsers(cluster.peers());
            a.with("CLUSTER_TOKEN", Objects.requireNonNull(tokens.get("root")));
            assertThat(a.ctl("quota", "set", "--bytes", "1kB", "bob").expectSuccess())
                    .contains("bob: size 0 B of 1.0 kB, pins 0 of unlimited");
            await(b, "bob", "/quotas/bob", "\"max_bytes\":1000");
            assertThat(send(b, "bob", "GET", "/quotas/alice").status()).isEqualTo(403);

            String shared = root(add(a, "alice", "name=hers", "shared"));
            await(b, "root", "/allocations", shared);
            assertThat(root(add(b, "bob", "name=his&expire-in=1h", "shared"))).isEqualTo(shared);
            assertThat(expect(b, "root", "GET", "/allocations/" + shared)).contains("\"expire_at\":\"0001-");
            assertThat(expect(b, "bob", "GET", "/pins/" + shared))
                    .contains("his")
                    .doesNotContain("hers", "pinion.requests");

            String large = "0123456789".repeat(200);
            assertThat(add(b, "bob", "", large).body()).contains("of 1000 allowed bytes are used");
            String tooLarge = root(add(a, "alice", "", large));
            expect(b, "bob", "POST", "/pins/" + tooLarge);
            await(b, "bob", "/pins/" + tooLarge, "of 1000 allowed bytes are used");
            expect(b, "bob", "DELETE", "/pins/" + tooLarge);

            String sharded = root(add(
                    a, "alice", "shard=true&shard-size=1000&chunker=size-100&cid-version=1", "abcdefg".repeat(200)));
            assertThat(expect(a, "alice", "GET", "/allocations").lines()).hasSize(3);
            expect(a, "alice", "DELETE", "/pins/" + sharded);
            assertThat(expect(a, "root", "GET", "/allocations").lines()).hasSize(2);

            await(a, "root", "/requests?cid=" + shared, "bob");
            expect(a, "root", "DELETE", "/pins/" + shared);
            assertThat(expect(a, "bob", "GET", "/allocations")).doesNotContain(shared);
            await(a, "root", "/trash", shared);
            a.ctl("trash", "restore", shared).expectSuccess();
            await(b, "bob", "/allocations", "his");

            expect(a, "root", "POST", "/quotas/bob?pins=2&bytes=unlimited");
            await(a, "bob", "/quotas/bob", "\"max_pins\":2");
            expect(a, "bob", "POST", "/pins/" + tooLarge);
            expect(a, "alice", "DELETE", "/pins/" + tooLarge);
            await(a, "bob", "/quotas/bob", "\"pins\":2,");
            assertThat(a.ctl("requests", "rm", "bob").expectSuccess()).contains("ended 2 requests of bob");
            assertThat(expect(a, "root", "GET", "/allocations").lines())
                    .singleElement()
                    .asString()
                    .contains("hers");
            serveOneself(a, b);
        }
    }

    private void serveOneself(TestPeer a, TestPeer b) throws IOException {
        assertThat(expect(b, "alice", "GET", "/whoami")).contains("\"may\":[]");
        a.ctl("config", "set", "access.selfservice", "{\"tokens\":true,\"restore\":true,\"names\":1}")
                .expectSuccess();
        await(b, "alice", "/whoami", "[\"tokens\",\"restore\",\"publish\"]");

        String thesis = root(add(b, "alice", "name=thesis", "a thesis"));
        expect(b, "alice", "DELETE", "/pins/" + thesis);
        assertThat(expect(b, "bob", "GET", "/trash")).doesNotContain(thesis);
        assertThat(expect(b, "alice", "POST", "/trash/restore?force=true&pin=thesis"))
                .contains("restored " + thesis);

        String created = expect(b, "alice", "POST", "/tokens?name=ci&role=add&publish=blog");
        tokens.put("ci", JSON.readTree(created).get("token").asText());
        assertThat(b.ctl("--token", tokens.get("ci"), "publish", "--name", "blog@alice", thesis)
                        .expectSuccess())
                .contains("/ipns/");
        assertThat(expect(b, "alice", "GET", "/content/cat?path=blog")).isEqualTo("a thesis");
        assertThat(send(b, "bob", "GET", "/content/cat?path=blog@alice").status())
                .isEqualTo(404);
        expect(a, "root", "DELETE", "/tokens/test?user=alice");
        await(b, "ci", "/whoami", "has been revoked");
    }
}
