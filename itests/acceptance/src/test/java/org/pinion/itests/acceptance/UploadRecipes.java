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
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestPeer;

/** Uploads and empty arguments lose nothing. */
interface UploadRecipes extends OnTutorialCluster {
    private static String added(TestPeer peer, Path file, String... options) {
        List<String> line = new ArrayList<>(List.of("add", "-Q", file.toString()));
        line.addAll(List.of(options));
        return peer.ctl(line.toArray(String[]::new)).expectSuccess().strip();
    }

    /** Posts a file to a port of the peer, as curl's {@code -F} does, and returns the response. */
    private static String posted(TestPeer peer, int port, String target, String content)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + target))
                .timeout(RaftPeers.LIMIT)
                .header("Content-Type", "multipart/form-data; boundary=part")
                .POST(HttpRequest.BodyPublishers.ofString(
                        "--part\r\nContent-Disposition: form-data; name=\"file\"; filename=\"f\"\r\n\r\n" + content
                                + "\r\n--part--\r\n"));
        if (!peer.token().isEmpty()) {
            request.header("Authorization", "Bearer " + peer.token());
        }
        HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        HttpResponse<String> response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }

    private static JsonNode pinOf(TestPeer peer, String cid) throws IOException, InterruptedException {
        return new ObjectMapper().readTree(peer.get("/allocations/" + cid).body());
    }

    private static Rest.Answer atNode(TestPeer peer, String command) throws IOException, InterruptedException {
        return Rest.send("POST", peer.port("kuborpc"), "/api/v0/" + command, peer.token());
    }

    @Test
    default void anEmptyArgumentErasesReleasesAndOpensNothing(@TempDir Path folder) throws IOException {
        TestPeer peer = cluster().a();
        String unpinned =
                added(peer, Files.writeString(folder.resolve("a"), "in the trash"), "--name=unset-trash", "--wait");
        peer.ctl("pin", "rm", unpinned).expectSuccess();
        added(peer, Files.writeString(folder.resolve("b"), "a version"), "--name=unset-dump", "--replace");

        for (Program.Result refused : List.of(
                peer.ctl("trash", "empty", ""),
                peer.ctl("versions", "rm", "unset-dump", ""),
                peer.ctl("access-keys", "create", "--bucket", "b", "--prefix", ""),
                peer.service("shell", "-c", "cluster:trash-empty ''"))) {
            assertThat(refused.exitCode()).isNotZero();
            assertThat(refused.out() + refused.err()).contains("is empty");
        }

        assertThat(peer.ctl("trash", "ls").expectSuccess()).contains("unset-trash");
        assertThat(peer.ctl("cat", "unset-dump").expectSuccess()).isEqualTo("a version");
    }

    @Test
    default void everyRouteThatPinionAddsRefusesEmptyParameters() throws Exception {
        TestPeer peer = cluster().a();
        Set<String> harmless = Set.of("after", "after-value", "user-allocations", "clear", "charset");
        List<String> accepted = new ArrayList<>();
        int refused = 0;
        for (Map.Entry<String, JsonNode> path : new ObjectMapper()
                .readTree(peer.get("/openapi.json").body())
                .path("paths")
                .properties()) {
            String target = path.getKey().replace("{peer}", peer.id()).replaceAll("[{][^}]*}", "bafkqaaa");
            for (Map.Entry<String, JsonNode> route : path.getValue().properties()) {
                for (JsonNode parameter : route.getValue().path("parameters")) {
                    String name = parameter.path("name").asText();
                    if (route.getValue().path("tags").toString().contains("ipfs-cluster")
                            || !parameter.path("in").asText().equals("query")
                            || harmless.contains(name)) {
                        continue;
                    }
                    Rest.Answer answer = Rest.send(
                            route.getKey().toUpperCase(Locale.ROOT),
                            peer.apiPort(),
                            target + "?" + name + "=",
                            peer.token());
                    if (answer.status() == 400 && answer.body().contains("parameter " + name + " is empty")) {
                        refused++;
                    } else {
                        accepted.add(path.getKey() + "?" + name);
                    }
                }
            }
        }
        assertThat(refused).isGreaterThan(100);
        // These are the names of pins, which a pin may lack.
        assertThat(accepted)
                .containsExactlyInAnyOrder("/bulk/pin?name", "/bulk/export?name", "/health/under-replicated?name");
    }

    @Test
    default void anAddAtTheNodesPortIsReplicatedUntilItIsUnpinnedThere() throws Exception {
        TestPeer peer = cluster().a();
        String cid = new ObjectMapper()
                .readTree(posted(peer, peer.port("kuborpc"), "/api/v0/add", "added as in Kubo"))
                .path("Hash")
                .asText();

        assertThat(peer.get("/allocations/" + cid).status()).isEqualTo(200);
        TestPeer other = cluster().b();
        Await.until(
                "another peer has a copy",
                RaftPeers.LIMIT,
                () -> atNode(other, "pin/ls?type=recursive&arg=" + cid).status() == 200 ? "" : "it has none",
                other::log);
        assertThat(atNode(other, "cat?offline=true&arg=" + cid).body()).isEqualTo("added as in Kubo");
        assertThat(atNode(other, "pin/rm?arg=" + cid).body()).contains("not pinned");

        assertThat(atNode(peer, "pin/rm?arg=" + cid).status()).isEqualTo(200);
        assertThat(peer.get("/allocations/" + cid).status()).isEqualTo(404);
        assertThat(atNode(peer, "pin/ls?type=recursive").body()).doesNotContain(cid);
    }

    @Test
    default void failedDumpsKeepTheLastGoodOne(@TempDir Path folder) throws Exception {
        TestPeer peer = cluster().a();
        Path dump = Files.writeString(folder.resolve("dump.sql"), "a row\n".repeat(200_000));
        String good = added(peer, dump, "--name=nightly-dump", "--replace");

        for (String night : List.of("Monday", "Tuesday")) {
            Files.writeString(dump, night + ": connection refused");
            assertThat(peer.ctl("add", "--name=nightly-dump", "--replace", dump.toString())
                            .err())
                    .contains("v1 stays pinned");
            assertThat(peer.get("/allocations/" + good).status()).isEqualTo(200);
        }

        added(peer, Files.writeString(dump, "a new row\n".repeat(100_000)), "--name=nightly-dump", "--replace");
        assertThat(peer.get("/allocations/" + good).status()).isEqualTo(404);
    }

    @Test
    default void aBackupHasItsHiddenFilesUnlessTheyAreDeclined(@TempDir Path folder) throws IOException {
        TestPeer peer = cluster().a();
        Path home = Files.createDirectories(folder.resolve("home/.ssh")).getParent();
        Files.writeString(home.resolve(".ssh/config"), "Host *");
        Files.writeString(home.resolve("notes"), "notes");

        added(peer, home, "-r", "--name=home", "--replace");
        assertThat(peer.ctl("cat", "home/.ssh/config").expectSuccess()).isEqualTo("Host *");

        added(peer, home, "-r", "--name=home", "--replace", "--hidden=false");
        assertThat(peer.ctl("ls", "home").expectSuccess()).contains("notes").doesNotContain(".ssh");
    }

    @Test
    default void noUploadWeakensThePinThatItEquals(@TempDir Path folder) throws Exception {
        TestPeer peer = cluster().a();
        Path file = Files.writeString(folder.resolve("thesis"), "the thesis");
        String cid = added(
                peer,
                file,
                "--cid-version=1",
                "--name=my-thesis",
                "--copies=2",
                "--exclude=peer=" + peer.id(),
                "--wait");
        JsonNode before = pinOf(peer, cid);

        String weaker = "cid-version=1&name=temp&expire-in=1h&replication=1";
        posted(peer, peer.apiPort(), "/add?merge=true&" + weaker, "the thesis");
        posted(peer, peer.apiPort(), "/add?" + weaker, "the thesis");
        posted(peer, peer.port("ipfsproxy"), "/api/v0/add?" + weaker, "the thesis");
        assertThat(posted(peer, peer.port("ipfsproxy"), "/api/v0/block/put?pin=true", "the thesis"))
                .contains(cid);
        posted(peer, peer.port("kuborpc"), "/api/v0/add?cid-version=1&pin-name=temp", "the thesis");
        assertThat(peer.ctl("add", "--cid-version=1", "--name=temp", "--expire-in=1h", file.toString())
                        .err())
                .contains("keeps the name \"my-thesis\" and its unlimited lifetime");

        JsonNode after = pinOf(peer, cid);
        for (String field :
                List.of("/name", "/expire_at", "/replication_factor_min", "/metadata/pinion.placement.exclude")) {
            assertThat(after.at(field)).as(field).isEqualTo(before.requiredAt(field));
        }
        assertThat(after.path("allocations")).containsExactlyInAnyOrderElementsOf(before.path("allocations"));

        peer.ctl("pin", "add", "--name=chosen", cid).expectSuccess();
        assertThat(pinOf(peer, cid).path("name").asText()).isEqualTo("chosen");
    }
}
