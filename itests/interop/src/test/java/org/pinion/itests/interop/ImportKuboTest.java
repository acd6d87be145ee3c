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
package org.pinion.itests.interop;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.KuboNode;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** {@code import kubo} with a real Kubo that requires a token and has no connection to the cluster's node. */
@LongTest
class ImportKuboTest {
    private static final String SECRET = "basic:ada:lovelace";
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    Path folder;

    private static String ipfs(KuboNode kubo, String... arguments) {
        return kubo.ipfs(Stream.concat(Stream.of("--api-auth", SECRET), Stream.of(arguments))
                        .toArray(String[]::new))
                .strip();
    }

    private String randomFile(String name, int bytes) throws IOException {
        byte[] content = new byte[bytes];
        new SplittableRandom(name.hashCode()).nextBytes(content);
        return Files.write(folder.resolve(name), content).toString();
    }

    private static JsonNode pin(TestPeer peer, String cid) throws IOException, InterruptedException {
        return JSON.readTree(peer.get("/allocations/" + cid).body());
    }

    @Test
    void pinsAndMfsArriveWithTheirBlocksAndIncompleteContentIsReported() throws Exception {
        int rpcPort = TestPeer.freePort();
        try (KuboNode kubo = new KuboNode(Binaries.kubo(), folder.resolve("kubo"), config -> {
                    ObjectNode users = config.withObject("/API").putObject("Authorizations");
                    users.putObject("ada")
                            .put("AuthSecret", SECRET)
                            .putArray("AllowedPaths")
                            .add("/api/v0");
                });
                TestPeer peer = new TestPeer("peer", folder.resolve("peer"))
                        .init(
                                TestCluster.SECRET,
                                json -> json.withObject("/api/kuborpc")
                                        .put("listen_multiaddress", "/ip4/127.0.0.1/tcp/" + rpcPort))
                        .start()) {
            Await.until(
                    "Kubo is ready",
                    MixedCluster.LIMIT,
                    () -> kubo.log().contains("Daemon is ready") ? "" : "no",
                    kubo::log);
            String video = ipfs(kubo, "add", "-Q", "--pin-name", "my video", randomFile("video", 6_000_000));
            String known = ipfs(kubo, "add", "-Q", "--pin-name", "theirs", randomFile("known", 300_000));
            String deepened = ipfs(kubo, "add", "-Q", randomFile("deepened", 300_000));
            String direct = ipfs(kubo, "add", "-Q", "--pin=false", randomFile("direct", 600_000));
            ipfs(kubo, "pin", "add", "--recursive=false", "--name", "top", direct);
            ipfs(kubo, "pin", "add", "bafkqaaa");
            String note = ipfs(kubo, "add", "-Q", "--pin=false", "--to-files", "/note", randomFile("note", 100));
            String partial = ipfs(kubo, "add", "-Q", "--pin=false", randomFile("partial", 900_000));
            String lost = ipfs(kubo, "refs", partial).lines().toList().get(2);
            ipfs(kubo, "block", "rm", lost);
            ipfs(kubo, "files", "cp", "/ipfs/" + partial, "/partial");
            String mfs = ipfs(kubo, "files", "stat", "--hash", "/");
            peer.post("/pins/" + known + "?name=ours&meta-owner=bob");
            peer.post("/pins/" + deepened + "?mode=direct&name=shallow");
            JsonNode knownBefore = pin(peer, known);
            List<String> kuboBefore = contents(kubo);

            Program.Result refused = peer.ctl("import", "kubo", kubo.apiAddress());
            assertThat(refused.exitCode()).isEqualTo(1);
            assertThat(refused.err()).contains("status 403", "KUBO_API_AUTH");

            peer.with("KUBO_API_AUTH", SECRET);
            assertThat(peer.ctl("import", "kubo", "--dry-run", "127.0.0.1:" + kubo.apiPort())
                            .expectSuccess())
                    .contains("planned " + video + " my video", "planned " + mfs + " mfs");
            assertThat(peer.get("/allocations").body().lines()).hasSize(2);

            Program.Result first = peer.ctl("import", "kubo", "--rmin", "1", "--rmax", "1", kubo.apiAddress());
            assertThat(first.exitCode()).as(first.toString()).isEqualTo(1);
            assertThat(first.out())
                    .contains("imported " + note + " mfs/note", "imported " + known, "imported bafkqaaa")
                    .contains("failed " + partial + " mfs/partial: incomplete at the source, which lacks block " + lost)
                    .endsWith(" 2 failed\n");
            assertThat(peer.get("/allocations/" + partial).status()).isEqualTo(404);
            assertThat(peer.get("/allocations/" + mfs).status()).isEqualTo(404);
            assertThat(pin(peer, video).path("name").asText()).isEqualTo("my video");
            assertThat(pin(peer, video).path("replication_factor_max").asInt()).isEqualTo(1);
            assertThat(pin(peer, direct).path("mode").asText()).isEqualTo("direct");
            assertThat(pin(peer, direct).path("name").asText()).isEqualTo("top");
            assertThat(pin(peer, deepened).path("mode").asText()).isEqualTo("recursive");
            assertThat(pin(peer, deepened).path("name").asText()).isEqualTo("shallow");
            assertThat(pin(peer, known)).isEqualTo(knownBefore);
            assertThat(contents(kubo)).isEqualTo(kuboBefore);

            ipfs(kubo, "add", "--pin=false", folder.resolve("partial").toString());
            assertThat(peer.ctl("import", "kubo", "http://127.0.0.1:" + kubo.apiPort() + "/api/v0")
                            .expectSuccess())
                    .contains("present " + video, "present " + direct, "imported " + mfs + " mfs", "1 imported");

            String node = "/ip4/127.0.0.1/tcp/" + rpcPort;
            Map.of("video", video, "known", known, "deepened", deepened, "partial", mfs + "/partial")
                    .forEach((name, path) -> kubo.ipfs(
                            "--api",
                            node,
                            "--offline",
                            "get",
                            "-o",
                            folder.resolve(name + ".copy").toString(),
                            path));
            for (String name : List.of("video", "known", "deepened", "partial")) {
                assertThat(folder.resolve(name + ".copy")).hasSameBinaryContentAs(folder.resolve(name));
            }

            importWithTheRoleOwn(kubo, peer);
        }
    }

    /** Such a user cannot store blocks without pinning them, and the refusal of one pin must not fail the others. */
    private void importWithTheRoleOwn(KuboNode kubo, TestPeer peer) throws IOException {
        String direct = ipfs(kubo, "add", "-Q", "--pin=false", randomFile("own-direct", 600_000));
        ipfs(kubo, "pin", "add", "--recursive=false", direct);
        String waiting = ipfs(kubo, "add", "-Q", randomFile("own-waiting", 12_000_000));
        peer.ctl("users", "add", "ada").expectSuccess();
        peer.with(
                "CLUSTER_TOKEN",
                peer.ctl("tokens", "create", "--user", "ada", "--role", "own", "--name", "import")
                        .expectSuccess()
                        .strip());
        peer.ctl("pin", "add", "--no-status", "--name", "mine", waiting).expectSuccess();

        Program.Result refused =
                peer.ctl("import", "kubo", "--concurrency", "1", "--metadata", "pinion.x=y", kubo.apiAddress());
        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.out()).contains("imported " + waiting).containsPattern("failed " + direct + ": .*reserved");

        assertThat(peer.ctl("import", "kubo", kubo.apiAddress()).expectSuccess())
                .contains("imported " + direct);
        assertThat(peer.ctlJson("pin", "ls", direct).path("mode").asText()).isEqualTo("direct");
        assertThat(peer.ctlJson("pin", "ls", waiting).path("name").asText()).isEqualTo("mine");
    }

    private static List<String> contents(KuboNode kubo) {
        return Stream.of(
                        ipfs(kubo, "pin", "ls", "--names"),
                        ipfs(kubo, "refs", "local"),
                        ipfs(kubo, "files", "stat", "/"))
                .flatMap(String::lines)
                .sorted()
                .toList();
    }
}
