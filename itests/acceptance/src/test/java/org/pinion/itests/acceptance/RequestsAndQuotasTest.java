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
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.SharedClusters;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.UsesSharedCluster;

/** The requests and quotas of users on real peers. */
@UsesSharedCluster({SharedClusters.Kind.RAFT, SharedClusters.Kind.WITH_USERS})
class RequestsAndQuotasTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static final List<String> USERS = List.of("quinn", "quade");

    private final HttpClient http = HttpClient.newHttpClient();
    private final Map<String, String> tokens = new HashMap<>();

    /** The CIDs that other classes have left in the cluster. */
    private final Set<String> earlier = new HashSet<>();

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
        tokens.put("root", SharedClusters.ADMIN_TOKEN);
        for (String user : USERS) {
            expect(first, "root", "POST", "/users/" + user);
            String created = expect(first, "root", "POST", "/tokens?name=test&role=own&user=" + user);
            tokens.put(user, JSON.readTree(created).get("token").asText());
        }
        peers.forEach(peer -> USERS.forEach(user -> await(peer, user, "/whoami", "token test")));
        peers.forEach(peer -> pinsOfThisTest(peer).forEach(pin -> earlier.add(cidOf(pin))));
    }

    private List<String> pinsOfThisTest(TestPeer peer) {
        return expect(peer, "root", "GET", "/allocations")
                .lines()
                .filter(pin -> !earlier.contains(cidOf(pin)))
                .toList();
    }

    private static String cidOf(String pin) {
        try {
            return JSON.readTree(pin).path("cid").asText();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** {@link RevocationTest} has the partition in which a minority gets nothing. */
    @Test
    void underRaftConcurrentRequestsGetExactlyTheQuota(SharedClusters shared) throws Exception {
        List<TestPeer> peers = shared.raft().peers();
        TestPeer leader = new RaftPeers(peers).leader(peers.get(0));
        addUsers(peers);
        try {
            publishAndAwaitTheSecret(leader, peers);
            expect(leader, "root", "POST", "/quotas/*?pins=7");
            peers.forEach(peer -> await(peer, "quinn", "/quotas/quinn", "\"max_pins\":7"));

            List<CompletableFuture<Rest.Answer>> pins = IntStream.range(0, 45)
                    .mapToObj(i -> send(
                            peers.get(i % 3), "quinn", "POST", "/pins/" + RaftPeers.cid("pin within a quota " + i), ""))
                    .toList();

            assertThat(pins.stream().map(CompletableFuture::join).filter(answer -> answer.status() != 200))
                    .hasSize(38)
                    .allMatch(answer -> answer.body().contains("of 7 allowed pins are used"));
            await(leader, "quinn", "/quotas/quinn", "\"pins\":7,");
            assertThat(pinsOfThisTest(leader))
                    .as("seven requests and the published version")
                    .hasSize(8);
        } finally {
            send(leader, "root", "DELETE", "/quotas/*");
            leader.ctl("requests", "rm", "quinn");
            leader.ctl("names", "rm", "quota-blog");
        }
    }

    /** No setting names a secret for the keys, so the members have to hand it to each other. */
    private void publishAndAwaitTheSecret(TestPeer publisher, List<TestPeer> peers) throws IOException {
        String path = "/names/quota-blog/versions?cid="
                + root(add(publisher, "root", "cid-version=1", "a page beside quotas"));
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
    void underCrdtUsersShareContentWithinTheirQuotas(SharedClusters clusters) throws Exception {
        TestCluster cluster = clusters.withUsers();
        TestPeer a = cluster.peer(0);
        TestPeer b = cluster.peer(1);
        addUsers(cluster.peers());
        try (ChangedSettings settings = new ChangedSettings()) {
            for (TestPeer peer : cluster.peers()) {
                settings.set(peer, "maintenance.trash.retention", "1h");
            }
            assertThat(a.ctl("quotas", "set", "--bytes", "1kB", "quade").expectSuccess())
                    .contains("quade: size 0 B of 1.0 kB, pins 0 of unlimited");
            await(b, "quade", "/quotas/quade", "\"max_bytes\":1000");
            assertThat(send(b, "quade", "GET", "/quotas/quinn").status()).isEqualTo(403);

            String shared = root(add(a, "quinn", "name=hers", "within two quotas"));
            await(b, "root", "/allocations", shared);
            assertThat(root(add(b, "quade", "name=his&expire-in=1h", "within two quotas")))
                    .isEqualTo(shared);
            assertThat(expect(b, "root", "GET", "/allocations/" + shared)).contains("\"expire_at\":\"0001-");
            assertThat(expect(b, "quade", "GET", "/pins/" + shared))
                    .contains("his")
                    .doesNotContain("hers", "pinion.requests");

            String large = "0123456789".repeat(200);
            assertThat(add(b, "quade", "", large).body()).contains("of 1000 allowed bytes are used");
            String tooLarge = root(add(a, "quinn", "", large));
            expect(b, "quade", "POST", "/pins/" + tooLarge);
            await(b, "quade", "/pins/" + tooLarge, "of 1000 allowed bytes are used");
            expect(b, "quade", "DELETE", "/pins/" + tooLarge);

            String sharded = root(add(
                    a, "quinn", "shard=true&shard-size=1000&chunker=size-100&cid-version=1", "abcdefg".repeat(200)));
            assertThat(expect(a, "quinn", "GET", "/allocations").lines()).hasSize(3);
            expect(a, "quinn", "DELETE", "/pins/" + sharded);
            assertThat(pinsOfThisTest(a)).hasSize(2);

            await(a, "root", "/requests?cid=" + shared, "quade");
            expect(a, "root", "DELETE", "/pins/" + shared);
            assertThat(expect(a, "quade", "GET", "/allocations")).doesNotContain(shared);
            await(a, "root", "/trash", shared);
            a.ctl("trash", "restore", shared).expectSuccess();
            await(b, "quade", "/allocations", "his");

            expect(a, "root", "POST", "/quotas/quade?pins=2&bytes=unlimited");
            await(a, "quade", "/quotas/quade", "\"max_pins\":2");
            expect(a, "quade", "POST", "/pins/" + tooLarge);
            expect(a, "quinn", "DELETE", "/pins/" + tooLarge);
            await(a, "quade", "/quotas/quade", "\"pins\":2,");
            assertThat(a.ctl("requests", "rm", "quade").expectSuccess()).contains("ended 2 requests of quade");
            assertThat(pinsOfThisTest(a)).singleElement().asString().contains("hers");
            serveOneself(a, b);
        } finally {
            send(a, "root", "DELETE", "/config/policy/access.selfservice");
        }
    }

    private void serveOneself(TestPeer a, TestPeer b) throws IOException {
        assertThat(expect(b, "quinn", "GET", "/whoami")).contains("\"may\":[]");
        a.ctl("config", "set", "access.selfservice", "{\"tokens\":true,\"restore\":true,\"names\":1}")
                .expectSuccess();
        await(b, "quinn", "/whoami", "[\"tokens\",\"restore\",\"publish\"]");

        String thesis = root(add(b, "quinn", "name=thesis", "a thesis to restore"));
        expect(b, "quinn", "DELETE", "/pins/" + thesis);
        assertThat(expect(b, "quade", "GET", "/trash")).doesNotContain(thesis);
        assertThat(expect(b, "quinn", "POST", "/trash/restore?force=true&pin=thesis"))
                .contains("restored " + thesis);

        String created = expect(b, "quinn", "POST", "/tokens?name=ci&role=add&publish=blog");
        tokens.put("ci", JSON.readTree(created).get("token").asText());
        assertThat(b.ctl("--token", tokens.get("ci"), "publish", "--name", "blog@quinn", thesis)
                        .expectSuccess())
                .contains("/ipns/");
        assertThat(expect(b, "quinn", "GET", "/content/cat?path=blog")).isEqualTo("a thesis to restore");
        assertThat(send(b, "quade", "GET", "/content/cat?path=blog@quinn").status())
                .isEqualTo(404);
        expect(a, "root", "DELETE", "/tokens/test?user=quinn");
        await(b, "ci", "/whoami", "has been revoked");
    }
}
