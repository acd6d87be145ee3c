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
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.RunningNode;
import org.pinion.itests.testkit.SharedClusters;
import org.pinion.itests.testkit.TeamPeer;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.UsesSharedCluster;

/** Two users with the role {@code own} on one peer: neither can see or change the other's requests, through any API. */
@UsesSharedCluster(SharedClusters.Kind.WITH_USERS)
@Timeout(180)
class UserIsolationTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String NOBODYS = "QmYNmQKp6SuaVrpgWRsPTgCQCnpxUYGq76YEKBXuj2N4H6";

    @TempDir
    static Path folder;

    private static TestPeer peer;
    private static int rest;
    private static String admin;
    private static String alice;
    private static String bob;

    /** Alice's pin, named {@code plans}, and the ID of her request. */
    private static String plans;

    private static String plansRequest;

    @BeforeAll
    static void addUsers(SharedClusters shared) throws Exception {
        peer = shared.withUsers().peer(0);
        rest = peer.apiPort();
        admin = SharedClusters.ADMIN_TOKEN;
        alice = addUser("alice");
        bob = addUser("bob");
        plans = add(alice, "name=plans&meta-project=merger", "alice's plans");
        Await.until(
                "the size of Alice's pin",
                LIMIT,
                () -> call(alice, "GET", rest, "/pins/" + plans + "?size=true")
                                .body()
                                .contains("\"size\"")
                        ? ""
                        : "unknown",
                peer::log);
        plansRequest = json(call(alice, "GET", peer.port("pinsvcapi"), "/pins/" + plans))
                .path("requestid")
                .asText();
    }

    private static String addUser(String name) throws IOException, InterruptedException {
        TokenClient administrator = new TokenClient(admin);
        administrator.require(peer, "POST", "/users/isolated-" + name);
        return administrator.create(peer, "isolated-" + name, "own", "isolated").token();
    }

    private static String shell(String line) {
        return peer.service("shell", "-c", line).expectSuccess();
    }

    @AfterEach
    void alicesPinIsUnchanged() throws Exception {
        JsonNode pin = json(call(alice, "GET", rest, "/allocations/" + plans));
        assertThat(pin.path("name").asText()).isEqualTo("plans");
        assertThat(pin.at("/metadata/project").asText()).isEqualTo("merger");
        assertThat(call(admin, "GET", rest, "/allocations/" + plans).statusCode())
                .isEqualTo(200);
    }

    @Test
    void aSecondAddWithAnExpiryDoesNotEndTheFirstUsersPin() throws Exception {
        String cid = add(alice, "name=forever", "bytes of two users");

        HttpResponse<String> second =
                upload(bob, rest, "/add?merge=true&name=brief&expire-in=1h", "bytes of two users");

        assertThat(second.headers().firstValue("X-Pinion-Already-Pinned")).isEmpty();
        assertThat(second.body()).contains(cid).doesNotContain("already");
        assertThat(add(bob, "name=brief&expire-in=1h", "bytes of two users")).isEqualTo(cid);
        assertThat(allocation(admin, cid).path("expire_at").asText()).startsWith("0001-");
        assertThat(allocation(alice, cid).path("expire_at").asText()).startsWith("0001-");
        assertThat(allocation(alice, cid).path("name").asText()).isEqualTo("forever");
        assertThat(allocation(bob, cid).path("expire_at").asText()).startsWith("20");
        assertThat(allocation(bob, cid).path("name").asText()).isEqualTo("brief");

        json(call(bob, "DELETE", rest, "/pins/" + cid));
        assertThat(call(alice, "GET", rest, "/content/cat?path=forever").body()).isEqualTo("bytes of two users");
        json(call(alice, "DELETE", rest, "/pins/" + cid));
        assertThat(call(admin, "GET", rest, "/allocations/" + cid).statusCode()).isEqualTo(404);
    }

    @Test
    void aListPinsACidThatSomebodyElseHasAlreadyPinnedWithTheSameOptions() throws Exception {
        String cid = add(alice, "", "on a list");

        json(TeamPeer.send(TeamPeer.request(admin, rest, "/bulk/pin").POST(HttpRequest.BodyPublishers.ofString(cid))));
        json(call(alice, "DELETE", rest, "/pins/" + cid));

        assertThat(allocation(admin, cid).path("cid").asText()).isEqualTo(cid);
    }

    @Test
    void anImportedPinOutlivesTheRequestOfAUserWhoHadItFirst() throws Exception {
        String carol = addUser("carol");
        String cid = add(carol, "", "also imported");
        Path token = Files.writeString(folder.resolve("token"), carol);

        String service = "http://127.0.0.1:" + peer.port("pinsvcapi");
        peer.ctl("--token", admin, "import", "pinning-service", "--token-file", token.toString(), service)
                .expectSuccess();
        json(call(carol, "DELETE", rest, "/pins/" + cid));

        assertThat(allocation(admin, cid).path("cid").asText()).isEqualTo(cid);
    }

    @Test
    void anotherUsersPinLooksLikeOneThatDoesNotExistInTheRestApi() throws Exception {
        for (String attempt : List.of(
                "GET /allocations/$?size=true",
                "GET /allocations?sort=size&after=$",
                "GET /pins/$?size=true",
                "GET /pins/$?local=true&size=true",
                "GET /pins?cids=$&size=true",
                "GET /allocations?search=$",
                "POST /pins/$/recover",
                "POST /pins/$/recover?local=true",
                "POST /pins/$/sync",
                "GET /pins/$/stored",
                "GET /pins/$/stored?wait=true",
                "DELETE /pins/$",
                "DELETE /pins/ipfs/$",
                "POST /pins/bafkqaaa?pin-update=$",
                "POST /pins/bafkqaaa?merge=true&pin-update=$",
                "POST /bulk/unpin $",
                "POST /bulk/unpin?dry-run=true /ipfs/$",
                "POST /bulk/pin?dry-run=true&summary=true $")) {
            assertIndistinguishable(rest, attempt, plans, NOBODYS);
        }
        for (String attempt : List.of(
                "GET /content/cat?path=$",
                "GET /content/stat?path=$",
                "GET /resolve/content?path=$",
                "GET /requests?cid=$",
                "GET /allocations?name=$",
                "GET /allocations?name-prefix=$",
                "GET /pins?search=$")) {
            assertIndistinguishable(rest, attempt, "plans", "nothing");
        }
        assertIndistinguishable(rest, "GET /allocations?meta-project=$", "merger", "nothing");
    }

    @Test
    void anotherUsersRequestLooksLikeOneThatDoesNotExistInThePinningService() throws Exception {
        String unknown = plansRequest.substring(1) + plansRequest.charAt(0);
        for (String attempt : List.of("GET /pins/$", "DELETE /pins/$", "POST /pins/$ {\"cid\":\"bafkqaaa\"}")) {
            assertIndistinguishable(peer.port("pinsvcapi"), attempt, plansRequest, unknown);
            assertIndistinguishable(peer.port("pinsvcapi"), attempt, plans, NOBODYS);
        }
        assertIndistinguishable(peer.port("pinsvcapi"), "GET /pins?cid=$", plans, NOBODYS);
        assertIndistinguishable(peer.port("pinsvcapi"), "GET /pins?name=$", "plans", "nothing");
    }

    @Test
    void anotherUsersPinLooksLikeOneThatDoesNotExistInKubosCommands() throws Exception {
        for (int port : new int[] {peer.port("ipfsproxy"), peer.port("kuborpc")}) {
            for (String command : List.of(
                    "pin/ls?arg=$",
                    "pin/ls/$",
                    "pin/rm?arg=$",
                    "pin/rm/$",
                    "pin%2Frm?arg=/ipfs/$",
                    "pin/update?arg=$&arg=bafkqaaa",
                    "pin/update?arg=$&arg=$",
                    "block/rm?arg=$")) {
                assertIndistinguishable(port, "POST /api/v0/" + command, plans, NOBODYS);
            }
            for (String command : List.of(
                    "refs/local",
                    "pin/verify",
                    "repo/gc",
                    "repo/stat",
                    "dag/import",
                    "block/put?pin=true",
                    "dag/put?pin=true",
                    "add?pin=false",
                    "add?to-files=/a",
                    "refs/%6cocal")) {
                assertThat(upload(bob, port, "/api/v0/" + command, "x").statusCode())
                        .as(command)
                        .isEqualTo(403);
            }
        }
        assertThat(upload(bob, rest, "/add?no-pin=true", "x").statusCode()).isEqualTo(403);
    }

    @Test
    void listsAndExportsHaveOnlyTheCallersPins() throws Exception {
        Map<String, Integer> lists = Map.of(
                "GET /allocations", rest,
                "GET /allocations?sort=name&size=true", rest,
                "GET /pins", rest,
                "GET /pins?local=true&filter=pinned", rest,
                "GET /pins?limit=100", rest,
                "GET /bulk/export", rest,
                "GET /pins?status=pinned", peer.port("pinsvcapi"),
                "POST /api/v0/pin/ls?names=true", peer.port("ipfsproxy"),
                "POST /api/v0/pin/ls?stream=true", peer.port("kuborpc"));
        for (Map.Entry<String, Integer> list : lists.entrySet()) {
            String[] words = list.getKey().split(" ", -1);
            HttpResponse<String> bobs = call(bob, words[0], list.getValue(), words[1]);
            assertThat(bobs.statusCode()).as(list.getKey()).isIn(200, 204);
            assertThat(bobs.body()).as(list.getKey()).doesNotContain(plans, "plans");
            assertThat(call(alice, words[0], list.getValue(), words[1]).body())
                    .as(list.getKey())
                    .contains(plans);
        }
        assertThat(call(bob, "GET", rest, "/state").statusCode()).isEqualTo(403);
    }

    @Test
    void eventsAreOnlyTheCallersAndInTheirOwnTerms() throws Exception {
        try (Stream<String> lines =
                TeamPeer.stream(TeamPeer.request(bob, rest, "/events")).body()) {
            String hers = add(alice, "name=private", "only hers");
            String shared = add(alice, "name=her-name&meta-key=hers", "wanted by both");
            add(bob, "name=his-name", "wanted by both");
            json(call(alice, "DELETE", rest, "/pins/" + hers));
            json(call(bob, "DELETE", rest, "/pins/" + shared));

            String received =
                    lines.takeWhile(line -> !line.equals("event: pin_removed")).collect(Collectors.joining("\n"));

            assertThat(received)
                    .contains("event: pin_added", "his-name", shared)
                    .doesNotContain(hers, "private", "her-name", "hers", "alice");
        }
    }

    @Test
    void aUserWorksWithCtl() throws IOException {
        Path notes = Files.writeString(folder.resolve("notes.txt"), "bob's notes");
        String cid = ctl("add", "--quieter", "--wait", "--name", "notes", notes.toString())
                .strip();

        assertThat(ctl("cat", "notes")).isEqualTo("bob's notes");
        assertThat(ctl("status")).contains(cid, "PINNED").doesNotContain(plans);
        assertThat(ctl("recover", cid)).contains("notes");
        assertThat(ctl("pin", "update", "--wait", cid, "bafkqaatine")).contains("notes");
        assertThat(ctl("pin", "ls")).contains(cid, "bafkqaatine").doesNotContain(plans);
        ctl("pin", "rm", "--wait", cid);
        assertThat(ctl("id")).contains(peer.id());
    }

    @Test
    void withoutTheRequestsUsersGet503AndNeverTheWholePinSet() throws Exception {
        shell("bundle:stop org.pinion.access.requests");
        try {
            // Each call waits some seconds for the bundle, so they run at once.
            List<CompletableFuture<HttpResponse<Void>>> responses = Stream.of(
                            TeamPeer.request(bob, rest, "/allocations"),
                            TeamPeer.request(bob, rest, "/pins/" + plans).DELETE(),
                            TeamPeer.request(bob, rest, "/events"),
                            TeamPeer.request(bob, rest, "/content/cat?path=plans"),
                            TeamPeer.request(bob, rest, "/bulk/unpin").POST(HttpRequest.BodyPublishers.ofString(plans)),
                            TeamPeer.request(bob, peer.port("pinsvcapi"), "/pins"),
                            TeamPeer.request(bob, peer.port("ipfsproxy"), "/api/v0/pin/ls?stream=true"),
                            TeamPeer.request(bob, peer.port("kuborpc"), "/api/v0/pin/rm?arg=" + plans)
                                    .POST(HttpRequest.BodyPublishers.noBody()))
                    .map(request ->
                            RunningNode.CLIENT.sendAsync(request.build(), HttpResponse.BodyHandlers.discarding()))
                    .toList();

            assertThat(shell("cluster:pin-ls")).contains(plans);
            for (CompletableFuture<HttpResponse<Void>> response : responses) {
                assertThat(response.get().statusCode())
                        .as(response.get().uri().toString())
                        .isEqualTo(503);
            }
        } finally {
            shell("bundle:start org.pinion.access.requests");
        }
    }

    private static String ctl(String... arguments) {
        return peer.ctl(Stream.concat(Stream.of("--token", bob), Stream.of(arguments))
                        .toArray(String[]::new))
                .expectSuccess();
    }

    /** Bob sends {@code METHOD TARGET [BODY]} twice, with each value for the dollar sign. Only times may differ. */
    private static void assertIndistinguishable(int port, String attempt, String foreign, String absent)
            throws Exception {
        assertThat(outcome(port, attempt, foreign)).as(attempt).isEqualTo(outcome(port, attempt, absent));
    }

    private static String outcome(int port, String attempt, String value) throws Exception {
        String[] words = (attempt.replace("$", value) + " ").split(" ", 3);
        HttpResponse<String> response = TeamPeer.send(TeamPeer.request(bob, port, words[1])
                .method(words[0], HttpRequest.BodyPublishers.ofString(words[2].strip())));
        // A response that overtakes the request's body ends the connection, which depends on timing alone.
        List<String> headers = response.headers().map().keySet().stream()
                .filter(name -> !name.equalsIgnoreCase("connection"))
                .toList();
        return response.statusCode() + " " + headers + " "
                + response.body().replace(value, "$").replaceAll("20\\d\\d-\\d\\d-\\d\\dT[^\"]*", "TIME");
    }

    private static JsonNode allocation(String token, String cid) throws Exception {
        return json(call(token, "GET", rest, "/allocations/" + cid));
    }

    private static String add(String token, String query, String content) throws Exception {
        return json(upload(token, rest, "/add?" + query, content)).path("cid").asText();
    }

    private static HttpResponse<String> upload(String token, int port, String target, String content) throws Exception {
        String body = "--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"f\"\r\n\r\n" + content
                + "\r\n--b--\r\n";
        return TeamPeer.send(TeamPeer.request(token, port, target)
                .header("Content-Type", "multipart/form-data; boundary=b")
                .POST(HttpRequest.BodyPublishers.ofString(body)));
    }

    private static HttpResponse<String> call(String token, String method, int port, String target) throws Exception {
        return TeamPeer.send(TeamPeer.request(token, port, target).method(method, HttpRequest.BodyPublishers.noBody()));
    }

    private static JsonNode json(HttpResponse<String> response) throws IOException {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return JSON.readTree(response.body());
    }
}
