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
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.RawResponse;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.SharedClusters;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.UsesSharedCluster;
import org.pinion.spi.denylist.Denylist;

/** The gateway with the settings that {@code init} writes: its scope, and denylists. Only the holder stores the content. */
@UsesSharedCluster(SharedClusters.Kind.CRDT)
class ExposedGatewayTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    @TempDir
    static Path folder;

    private static final ChangedSettings SETTINGS = new ChangedSettings();
    private static TestCluster cluster;
    private static TestPeer holder;
    private static TestPeer front;

    @BeforeAll
    static void limitTheGateway(SharedClusters shared) throws IOException {
        cluster = shared.crdt();
        holder = cluster.peer(0);
        front = cluster.peer(1);
        SETTINGS.set(front, "api.gateway.max_cache_size", "32MB");
        SETTINGS.set(front, "api.gateway.scope", "cluster");
    }

    @AfterAll
    static void restoreTheGateway() {
        SETTINGS.close();
    }

    private static void await(String what, Callable<Boolean> condition) {
        Await.until(what, LIMIT, () -> condition.call() ? "" : "not yet", cluster::logs);
    }

    private static RawResponse get(String path, String... headers) throws IOException {
        return RawResponse.get(front.port("gateway"), "127.0.0.1", path, headers);
    }

    private static String rpc(TestPeer peer, String command) throws IOException, InterruptedException {
        return Rest.send("POST", peer.port("kuborpc"), "/api/v0/" + command).body();
    }

    /** Adds a directory with {@code a.txt} and {@code b.txt} to the holder alone. */
    private static String addSite(String name, String a, String b) throws IOException {
        Path site = Files.createDirectories(folder.resolve(name));
        Files.writeString(site.resolve("a.txt"), a);
        Files.writeString(site.resolve("b.txt"), b);
        String root = holder.ctl(
                        "add", "-rQ", "--rmin", "1", "--rmax", "1", "--allocations", holder.id(), site.toString())
                .expectSuccess()
                .strip();
        cluster.awaitStatus(front, root, "pinned", 1);
        await("the front has the pin", () -> front.get("/allocations/" + root).status() == 200);
        return root;
    }

    private static String refusal(Program.Result result) {
        assertThat(result.exitCode()).isNotZero();
        return result.out() + result.err();
    }

    private static String child(String root, String name) throws IOException, InterruptedException {
        return new ObjectMapper()
                .readTree(holder.get("/content/stat?path=" + root + "/" + name).body())
                .path("cid")
                .asText();
    }

    @Test
    void aListedPathIsServedWithoutItsSiblingsAfterGarbageCollection() throws Exception {
        String large = IntStream.range(0, 100_000).mapToObj(i -> "listed " + i).collect(Collectors.joining());
        String root = addSite("listed", "not listed", large);
        String file = child(root, "b.txt");
        holder.ctl("pin", "rm", "--no-status", root).expectSuccess();
        Path list = Files.writeString(folder.resolve("urls.txt"), "ipfs://" + root + "/b.txt");

        assertThat(holder.ctl("pin", "add", "-r", "1", "--allocations", holder.id(), "--file", list.toString())
                        .expectSuccess())
                .contains("direct pins along paths: 1");
        await(
                "the front has the direct pin",
                () -> front.get("/allocations/" + root).body().contains("path-of"));
        cluster.awaitStatus(front, file, "pinned", 1);
        cluster.awaitStatus(front, root, "pinned", 1);
        holder.ctl("ipfs", "gc").expectSuccess();

        assertThat(get("/ipfs/" + root + "/b.txt").body().equals(large)).isTrue();
        assertThat(get("/ipfs/" + root + "/a.txt").status()).isEqualTo(404);
    }

    @Test
    void aPeerWithoutACopyServesPinsAndTheirBlocksAndNothingElse() throws Exception {
        String large = IntStream.range(0, 1_000_000).mapToObj(Integer::toString).collect(Collectors.joining());
        String root = addSite("scope", "small and in scope", large);
        String file = child(root, "a.txt");

        assertThat(get("/ipfs/" + file).body()).isEqualTo("small and in scope");
        assertThat(get("/ipfs/" + root + "/b.txt").body().equals(large)).isTrue();
        assertThat(RawResponse.get(front.port("gateway"), Cid.parse(root).toV1() + ".ipfs.localhost", "/a.txt")
                        .body())
                .isEqualTo("small and in scope");
        assertThat(rpc(front, "refs/local"))
                .doesNotContain(Cid.v1(Cid.RAW, Cid.parse(file).multihash()).toString());
        for (String foreign :
                List.of("/ipfs/" + RaftPeers.cid("out of scope"), "/ipfs/bafkqablmmf2gk4q", "/ipns/example.test")) {
            assertThat(get(foreign).status()).as(foreign).isEqualTo(404);
        }
        assertThat(get("/routing/v1/providers/" + root).status()).isEqualTo(403);

        front.ctl("pin", "rm", "--no-status", root).expectSuccess();
        assertThat(get("/ipfs/" + root + "/a.txt").status()).isEqualTo(404);
        assertThat(get("/ipfs/" + file).status()).isEqualTo(404);
    }

    @Test
    void aBlockedFileIsRefusedEverywhereAndIsKept() throws Exception {
        String root = addSite("blocked", "forbidden", "harmless");
        String file = child(root, "a.txt");
        String etag = get("/ipfs/" + root + "/a.txt").header("Etag");

        assertThat(front.ctl("denylist", "add", "--reason", "a test", file).expectSuccess())
                .contains("blocked /ipfs/" + file);
        for (String path : List.of(file, root + "/a.txt", root + "?format=tar", root + "?format=car")) {
            assertThat(get("/ipfs/" + path, "If-None-Match: " + etag).status())
                    .as(path)
                    .isEqualTo(410);
        }
        assertThat(get("/ipfs/" + root + "/b.txt").body()).isEqualTo("harmless");
        await(
                "the holder has the rule",
                () -> holder.get("/content/cat?path=" + file).status() == 410);
        assertThat(holder.ctl("denylist", "ls").expectSuccess()).contains(file, "a test");
        assertThat(refusal(holder.ctl("pin", "add", file))).contains(Denylist.REFUSAL, "Code: 410");
        assertThat(refusal(holder.ctl("add", folder.resolve("blocked/a.txt").toString())))
                .contains(Denylist.REFUSAL);
        assertThat(rpc(holder, "cat?arg=" + file)).contains(Denylist.REFUSAL);
        assertThat(rpc(holder, "pin/ls")).contains(root, file);
        holder.ctl("ipfs", "gc").expectSuccess();

        holder.ctl("denylist", "rm", Cid.parse(file).toV1().toString()).expectSuccess();
        assertThat(rpc(holder, "cat?offline=true&arg=" + file)).isEqualTo("forbidden");
        await("the front has dropped the rule", () -> get("/ipfs/" + file).status() == 200);
    }

    @Test
    void aFileOfOnePeerStopsItsBitswapAndAPathRuleAppliesToArchives() throws Exception {
        String root = addSite("files", "withheld", "offered");
        String file = child(root, "a.txt");
        Path list =
                Files.createDirectories(holder.folder().resolve("denylists")).resolve("test.deny");
        Files.writeString(list, "/ipfs/" + file + "\r\nnonsense");
        assertThat(holder.ctl("denylist", "status").expectSuccess()).contains("test.deny:2: ");
        assertThat(holder.ctl("denylist", "check", file).expectSuccess()).contains("is blocked by " + list + ":1");

        String node = new ObjectMapper()
                .readTree(rpc(holder, "id"))
                .at("/Addresses/0")
                .asText();
        assertThat(rpc(front, "swarm/connect?arg=" + node)).contains("success");
        assertThat(rpc(front, "cat?arg=" + root + "/b.txt")).isEqualTo("offered");
        assertThat(rpc(front, "cat?timeout=1s&arg=" + file)).contains("deadline exceeded");
        Files.delete(list);
        assertThat(holder.ctl("denylist", "check", file).expectSuccess()).contains("matches no rule");

        front.ctl("denylist", "add", "/ipfs/" + root + "/b*").expectSuccess();
        for (String path : List.of("/b.txt", "?format=tar", "?format=car")) {
            assertThat(get("/ipfs/" + root + path).status()).as(path).isEqualTo(410);
        }
        assertThat(front.get("/content/tar?path=" + root).status()).isEqualTo(410);
        assertThat(front.get("/content/tree?path=" + root).body())
                .contains("b.txt")
                .doesNotContain("offered");
        assertThat(get("/ipfs/" + root + "/a.txt").body()).isEqualTo("withheld");
        assertThat(refusal(front.ctl("denylist", "add", "/ipfs/nonsense"))).contains("not a valid rule");
        front.ctl("denylist", "rm", "/ipfs/" + root + "/b*").expectSuccess();
    }
}
