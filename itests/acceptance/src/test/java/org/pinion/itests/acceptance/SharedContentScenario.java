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
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.itests.acceptance.ContentCluster.Content;
import org.pinion.itests.testkit.FakeTime;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestPeer;

/**
 * Content that users and a name want at the same time keeps its copies until the last of them lets go. After each step,
 * every peer collects garbage and the bytes are read from its store.
 */
final class SharedContentScenario {
    private static final int COPIES = 2;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Random random = new Random(1);
    private final ContentCluster cluster;

    /** The cluster is one of {@link DurabilityScenario#startCluster}. */
    SharedContentScenario(ContentCluster cluster) {
        this.cluster = cluster;
        cluster.reconfigure(json -> json.withObject("/cluster")
                .put("replication_factor_min", COPIES)
                .put("replication_factor_max", COPIES));
    }

    void checkOwners(boolean raft) throws Exception {
        anOperatorsPinsSurviveAPausedPeerAndALostLeader(raft);
        cluster.removeContent();
        copiesStayUntilTheLastOwnerLetsGo(token(cluster.peer(0), "alice"), token(cluster.peer(0), "bob"));
        unpinsDuringADrainStand();
    }

    /** Ends with that peer dead. The simulator's {@code SharedPinsTest} and {@code PinExpiryTest} have the wrong clock under Raft too. */
    void checkWrongClock(TestPeer ahead, Path fakeTime) throws Exception {
        aClockThatIsAheadExpiresNoRequest(ahead, fakeTime);
        aPeerAnHourAheadIsNamedKeepsItsPinsAndDiesLikeAnyOther(ahead);
    }

    private void copiesStayUntilTheLastOwnerLetsGo(String alice, String bob) throws Exception {
        TestPeer first = cluster.peer(0);
        TestPeer second = cluster.peer(1);

        Content shared = unpinnedBlock(second);
        String hers = request(alice, shared);
        String his = request(bob, shared);
        cluster.awaitReplicated(shared);
        pinningService(alice, "DELETE", "/pins/" + hers, "");
        assertKept(shared);

        // A version comes and goes while a request remains.
        publish(second, shared);
        Content other = unpinnedBlock(second);
        publish(second, other);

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

    private void anOperatorsPinsSurviveAPausedPeerAndALostLeader(boolean raft) throws Exception {
        String user = token(cluster.peer(0), "carol");
        for (TestPeer peer : cluster.peers()) {
            cluster.await(
                    "the token is replicated",
                    () -> callService(peer, user, "GET", "/pins", "").get().statusCode() == 200 ? "" : "not yet");
        }
        TestPeer paused = raft ? besides(leader()).get(0) : cluster.peer(2);
        List<Content> acknowledged;
        try {
            acknowledged = pinTogether(user, besides(paused), () -> Program.signal("STOP", paused.pid()));
        } finally {
            Program.signal("CONT", paused.pid());
        }
        cluster.awaitHealthy();
        if (raft) {
            TestPeer leader = leader();
            acknowledged.addAll(pinTogether(user, besides(leader), leader::kill));
            leader.startWithoutWaiting();
            cluster.awaitHealthy();
        }
        // A request that failed during a fault may have taken effect all the same.
        assertThat(cluster.peer(0).delete("/requests/carol").status()).isEqualTo(200);
        acknowledged.forEach(content -> awaitOwners(content, "operator", cluster.peers()));
        assertKept(acknowledged.toArray(Content[]::new));
    }

    /** The operator and a user pin the same CIDs at two peers, and the user unpins them. The fault strikes with writes in flight. */
    private List<Content> pinTogether(String user, List<TestPeer> at, Runnable fault) throws Exception {
        List<Content> acknowledged = new ArrayList<>();
        int rounds = 12;
        for (int i = 0; i < rounds; i++) {
            Content content = unpinnedBlock(at.get(0));
            CompletableFuture<HttpResponse<String>> requested =
                    callService(at.get(1), user, "POST", "/pins", "{\"cid\":\"" + content.cid() + "\"}");
            CompletableFuture<HttpResponse<String>> pinned = sendAsync(at.get(0), "POST", "/pins/" + content.cid());
            if (i == rounds / 4) {
                CompletableFuture.anyOf(requested, pinned).get();
                fault.run();
            }
            if (pinned.get().statusCode() == 200) {
                acknowledged.add(content);
            }
            if (requested.get().statusCode() == 202) {
                String path = "/pins/"
                        + JSON.readTree(requested.get().body())
                                .required("requestid")
                                .asText();
                cluster.await("the user unpins " + content, () -> {
                    HttpResponse<String> ended =
                            callService(at.get(1), user, "DELETE", path, "").get();
                    return ended.statusCode() == 202 || ended.statusCode() == 404 ? "" : ended.body();
                });
            } else {
                assertThat(requested.get().statusCode())
                        .as(requested.get().body())
                        .isGreaterThanOrEqualTo(500);
            }
        }
        assertThat(acknowledged).as(cluster::logs).hasSizeGreaterThan(rounds / 2);
        return acknowledged;
    }

    private TestPeer leader() throws IOException, InterruptedException {
        String state = cluster.peer(0).get("/health/raft").body();
        return cluster.peers().stream()
                .filter(peer -> state.contains("\"leader\":\"" + peer.id()))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no leader: " + state));
    }

    private List<TestPeer> besides(TestPeer excluded) {
        return cluster.peers().stream().filter(peer -> !peer.equals(excluded)).toList();
    }

    private void unpinsDuringADrainStand() throws Exception {
        TestPeer leaving = cluster.peer(2);
        List<Content> all = new ArrayList<>();
        for (int i = 0; i < 61; i++) {
            all.add(unpinnedBlock(leaving));
            assertThat(leaving.post("/pins/" + all.get(i).cid() + "?user-allocations=" + leaving.id())
                            .status())
                    .isEqualTo(200);
        }
        all.forEach(cluster::awaitReplicated);
        Content kept = all.remove(0);
        assertThat(leaving.post("/repair/peers/" + leaving.id() + "/drain").status())
                .isEqualTo(200);
        for (Content content : all) {
            assertThat(sendAsync(leaving, "DELETE", "/pins/" + content.cid())
                            .get()
                            .statusCode())
                    .isEqualTo(200);
        }
        leaving.ctl("peers", "drain", "--wait", leaving.id()).expectSuccess();
        for (TestPeer peer : cluster.peers()) {
            cluster.await(
                    "no unpinned pin is back",
                    () -> all.stream()
                            .map(Content::cid)
                            .filter(peer.get("/allocations").body()::contains)
                            .collect(Collectors.joining(" ")));
        }
        assertKept(kept);
        leaving.ctl("peers", "resume", leaving.id()).expectSuccess();
    }

    /** A request that does expire shows when the peer has had its chance. */
    private void aClockThatIsAheadExpiresNoRequest(TestPeer ahead, Path fakeTime) throws Exception {
        String user = token(cluster.peer(0), "dave");
        TestPeer users = cluster.peer(1);
        List<Content> all = List.of(unpinnedBlock(users), unpinnedBlock(users), unpinnedBlock(users));
        Content brief = unpinnedBlock(users);
        users.service("shell", "-c", "cluster:config-set api.restapi.authentication auto")
                .expectSuccess();
        TokenClient client = new TokenClient(user);
        client.awaitAnswer(users, "dave", ContentCluster.LIMIT);
        for (Content content : all) {
            client.require(users, "POST", "/pins/" + content.cid() + "?expire-in=30m");
        }
        ahead.stop();
        FakeTime.shiftClock(ahead, fakeTime, "+1h").start();
        client.require(users, "POST", "/pins/" + brief.cid() + "?expire-in=12s");
        cluster.await(
                "the brief request expires",
                () -> client.send(users, "GET", "/allocations/" + brief.cid()).status() == 404 ? "" : "not yet");
        // The collection empties the trash through the REST API, without a credential.
        users.service("shell", "-c", "cluster:config-set api.restapi.authentication none")
                .expectSuccess();

        cluster.collectGarbage();
        for (Content content : all) {
            awaitOwners(content, "request", besides(users));
            assertThat(cluster.holders(content)).as(cluster::logs).hasSizeGreaterThanOrEqualTo(COPIES);
        }
    }

    private void aPeerAnHourAheadIsNamedKeepsItsPinsAndDiesLikeAnyOther(TestPeer ahead) throws Exception {
        TestPeer here = cluster.peer(0);
        cluster.awaitHealthy();
        cluster.await("the clock is named", () -> {
            String health = here.get("/health/cluster").body();
            return health.contains("clocks-apart") ? "" : health;
        });
        cluster.await("peers ls names the clock", () -> {
            String peers = here.ctl("peers", "ls").expectSuccess();
            return peers.contains("clocks-apart: its clock is ") ? "" : peers;
        });
        cluster.await(
                "the log names the clock",
                () -> here.log().contains("problem clocks-apart: the clock of " + ahead.id()) ? "" : "not yet");

        Content content = cluster.add(here, random, 1000, COPIES, ahead);
        cluster.awaitReplicated(content);
        assertThat(ahead.get("/health/alerts").body())
                .as("it takes nobody for dead")
                .doesNotContain("\"name\":\"ping\"");
        assertThat(ContentCluster.allocations(here, content)).contains(ahead.id());

        // The restarts of the earlier steps have left alerts.
        long alertsBefore = pingAlerts(here, ahead);
        cluster.discard(ahead);
        cluster.set("maintenance.repair.grace_period", "0s");
        cluster.await(
                "the pin has another peer in its place",
                () -> ContentCluster.allocations(here, content).contains(ahead.id()) ? "not yet" : "");
        cluster.await("its death is reported", () -> pingAlerts(here, ahead) > alertsBefore ? "" : "not yet");
        cluster.awaitReplicated(content);
    }

    private static long pingAlerts(TestPeer asked, TestPeer subject) throws IOException, InterruptedException {
        return Pattern.compile("\"name\":\"ping\",\"peer\":\"" + subject.id())
                .matcher(asked.get("/health/alerts").body())
                .results()
                .count();
    }

    private void awaitOwners(Content content, String onlyKind, List<TestPeer> asked) {
        for (TestPeer peer : asked) {
            cluster.await(content + " has one owner", () -> {
                String owners = peer.get("/owners/" + content.cid()).body();
                return owners.lines().count() == 1 && owners.contains("\"kind\":\"" + onlyKind)
                        ? ""
                        : "owners: " + owners;
            });
        }
    }

    private CompletableFuture<HttpResponse<String>> sendAsync(TestPeer peer, String method, String path) {
        return http.sendAsync(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + peer.apiPort() + path))
                        .timeout(ContentCluster.LIMIT)
                        .method(method, HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofString());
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

    private void assertKept(Content... contents) throws IOException, InterruptedException {
        Stream.of(contents).forEach(cluster::awaitReplicated);
        cluster.collectGarbage();
        for (Content content : contents) {
            assertThat(cluster.holders(content)).as(cluster::logs).hasSizeGreaterThanOrEqualTo(COPIES);
        }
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

    private String request(String token, Content content) throws IOException {
        String created = pinningService(token, "POST", "/pins", "{\"cid\":\"" + content.cid() + "\"}");
        return JSON.readTree(created).required("requestid").asText();
    }

    private String pinningService(String token, String method, String path, String body) {
        HttpResponse<String> response =
                callService(cluster.peer(0), token, method, path, body).join();
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 202);
        return response.body();
    }

    private CompletableFuture<HttpResponse<String>> callService(
            TestPeer peer, String token, String method, String path, String body) {
        return http.sendAsync(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + peer.port("pinsvcapi") + path))
                        .timeout(ContentCluster.LIMIT)
                        .header("Authorization", "Bearer " + token)
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }
}
