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

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.SharedClusters;
import org.pinion.itests.testkit.TeamPeer;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.UsesSharedCluster;

/** {@code add --replace} on real peers, by the operator under CRDT, and by users under CRDT and Raft. */
@UsesSharedCluster({SharedClusters.Kind.CRDT, SharedClusters.Kind.RAFT, SharedClusters.Kind.WITH_USERS})
@LongTest
class NightlyJobTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    Path folder;

    private TestCluster cluster;
    private TestPeer first;

    private void use(SharedClusters shared, SharedClusters.Kind kind) {
        cluster = switch (kind) {
            case CRDT -> shared.crdt();
            case RAFT -> shared.raft();
            case WITH_USERS -> shared.withUsers();
        };
        first = cluster.peer(0);
    }

    private String data(String text) throws IOException {
        Path data = Files.createDirectories(folder.resolve("data"));
        Files.writeString(data.resolve("a.txt"), text);
        return data.toString();
    }

    private String replace(String name, String keep, String path) {
        return first.ctl("add", "-rQ", "--name", name, "--replace", "--keep", keep, path)
                .expectSuccess()
                .strip();
    }

    private void assertReads(String path, String text) {
        first.ctl("ipfs", "gc").expectSuccess();
        for (TestPeer peer : cluster.peers()) {
            Await.until(
                    peer.name() + " reads " + path,
                    LIMIT,
                    () -> {
                        Program.Result read = peer.ctl("cat", path);
                        return read.out().equals(text) ? "" : read.toString();
                    },
                    cluster::logs);
        }
    }

    private static String refusal(Program.Result result) {
        assertThat(result.exitCode()).as("%s", result).isNotZero();
        return result.out() + result.err();
    }

    private static HttpRequest upload(TestPeer peer, String token, String query, String text) {
        String body =
                "--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"f\"\r\n\r\n" + text + "\r\n--b--\r\n";
        return TeamPeer.request(token, peer.apiPort(), "/add?replace=true&" + query)
                .header("Content-Type", "multipart/form-data; boundary=b")
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
    }

    @ParameterizedTest
    @EnumSource(names = {"CRDT", "RAFT"})
    void contentUnderAnotherNameSurvivesAndEmptyContentIsRefused(SharedClusters.Kind kind, SharedClusters shared)
            throws IOException {
        use(shared, kind);
        String yearEnd = first.ctl("add", "-rQ", "--name", "year-end", data("December"))
                .expectSuccess()
                .strip();
        replace("every night", "1", data("December"));
        assertThat(first.ctl("pin", "ls", "--name", "every night").expectSuccess())
                .contains(yearEnd);
        assertThat(first.ctl("status", "--name", "every night").expectSuccess()).contains(yearEnd);
        assertThat(first.ctl("pin", "rm", "every night").err()).contains("stays pinned");
        replace("every night", "1", data("December"));

        replace("every night", "1", data("January"));
        String unmounted =
                Files.createDirectories(folder.resolve("mnt/empty")).getParent().toString();
        assertThat(refusal(first.ctl("add", "-r", "--name", "every night", "--replace", unmounted)))
                .contains("--allow-empty");
        assertThat(refusal(first.ctlWithInput("", "add", "--name", "every night", "--replace", "-")))
                .contains("--allow-empty");

        assertReads("year-end/a.txt", "December");
        assertReads("every night/a.txt", "January");
    }

    @ParameterizedTest
    @EnumSource(names = {"CRDT", "RAFT"})
    void keptVersionsAreListedReadAndRolledBack(SharedClusters.Kind kind, SharedClusters shared) throws IOException {
        use(shared, kind);
        String oldest = replace("db/dump", "2", data("Monday"));
        replace("db/dump", "2", data("Tuesday"));
        replace("db/dump", "2", data("Wednesday"));

        assertThat(first.ctlJsonObjects("versions", "ls", "db/dump"))
                .extracting(row ->
                        row.path("version").asText() + " " + row.path("state").asText())
                .containsExactly("v3 live", "v2 kept", "v1 released");
        assertThat(first.ctl("pin", "ls").expectSuccess()).doesNotContain(oldest);
        assertReads("db/dump@v2/a.txt", "Tuesday");
        assertReads("db/dump/a.txt", "Wednesday");

        cluster.peer(1).ctl("versions", "rollback", "db/dump").expectSuccess();

        assertReads("db/dump/a.txt", "Tuesday");
        first.ctl("versions", "rm", "db/dump").expectSuccess();
        assertThat(first.ctl("pin", "ls", "--name", "db/dump").expectSuccess()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"RAFT", "WITH_USERS"})
    void theQuotaCountsWhatRemainsAndExceedingItIsAClientError(SharedClusters.Kind kind, SharedClusters shared)
            throws Exception {
        use(shared, kind);
        TokenClient admin = new TokenClient(SharedClusters.ADMIN_TOKEN);
        admin.require(first, "POST", "/users/nocturnal");
        String token = admin.create(first, "nocturnal", "own", "nightly").token();
        first.ctl("quotas", "set", "--bytes", "20000", "nocturnal").expectSuccess();
        try {
            for (String line : List.of("1", "2")) {
                first.ctl(
                                "--token",
                                token,
                                "add",
                                "-r",
                                "--name",
                                "limited",
                                "--replace",
                                data("x".repeat(12_000) + line))
                        .expectSuccess();
            }
            HttpResponse<String> beside = HttpClient.newHttpClient()
                    .send(
                            upload(first, token, "name=limited&keep=2", "y".repeat(12_000)),
                            HttpResponse.BodyHandlers.ofString());

            assertThat(beside.statusCode()).as(beside.body()).isEqualTo(403);
            assertThat(first.ctl("--token", token, "pin", "ls").expectSuccess())
                    .hasLineCount(1)
                    .contains("limited");
            assertReads("limited/a.txt", "x".repeat(12_000) + "2");
        } finally {
            first.ctl("quotas", "rm", "nocturnal").expectSuccess();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"RAFT", "WITH_USERS"})
    void concurrentRunsLeaveTheContentOfOneThatSucceeded(SharedClusters.Kind kind, SharedClusters shared)
            throws IOException {
        use(shared, kind);
        HttpClient http = HttpClient.newHttpClient();
        List<HttpResponse<String>> responses = IntStream.range(0, 6)
                .mapToObj(run -> http.sendAsync(
                        upload(cluster.peer(run % 2), SharedClusters.ADMIN_TOKEN, "name=contested", "run " + run),
                        HttpResponse.BodyHandlers.ofString()))
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .toList();

        assertThat(responses)
                .allSatisfy(response -> assertThat(response.body()).containsAnyOf("\"version\":\"v", "\"code\":409"));
        Await.until(
                "one version is left",
                LIMIT,
                () -> {
                    String pins = first.ctl("pin", "ls", "--name", "contested").expectSuccess();
                    return pins.lines().count() == 1 ? "" : pins;
                },
                cluster::logs);
        String text = first.ctl("cat", "contested").expectSuccess();
        assertThat(responses
                        .get(Integer.parseInt(text.substring("run ".length())))
                        .body())
                .contains("\"version\":\"v");
        assertReads("contested", text);
    }
}
