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
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.DagCbor;
import org.pinion.ipld.dag.car.CarWriter;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.SharedClusters;
import org.pinion.itests.testkit.TeamPeer;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.UsesSharedCluster;

/** {@code import} from our own pinning service, and from a server that imitates a failing Kubo. */
@UsesSharedCluster(SharedClusters.Kind.WITH_USERS)
@UsesSinglePeer
class ImportTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    static Path folder;

    private static TestPeer peer;

    @BeforeAll
    static void configurePeer(SinglePeer single) {
        peer = single.reset(json -> {
            NodeContent.enableReading(json);
            json.withObject("/ipfs_connector/embedded").put("pin_timeout", "2s");
            // As shipped. With the tests' five seconds the retries keep step with the import's polls,
            // which then may never see the error between two attempts.
            json.withObject("/cluster").put("pin_recover_interval", "12m");
        });
    }

    @Test
    void thePinsOfAServiceArriveWithNamesMetadataAndContent(SharedClusters shared) throws Exception {
        TestPeer service = shared.withUsers().peer(0);
        TokenClient admin = new TokenClient(SharedClusters.ADMIN_TOKEN);
        admin.require(service, "POST", "/users/emigrant");
        TokenClient user = admin.create(service, "emigrant", "own", "import");
        String token = user.token();
        try {
            String url = "http://127.0.0.1:" + service.port("pinsvcapi");
            String file = Files.writeString(folder.resolve("site"), "a site that moves")
                    .toString();
            String added = service.ctl(
                            "--token", token, "add", "-Q", "--wait", "--name=site", "--metadata=owner=ada", file)
                    .expectSuccess();
            NodeContent site = new NodeContent(added.strip(), "a site that moves");
            String unavailable =
                    Cid.v1(Cid.RAW, Multihash.sha256(new byte[] {1})).toString();
            // More metadata than fits into a request line.
            Map<String, String> large = Map.of("notes", "x".repeat(6000));
            for (Map<String, ?> pin : List.of(Map.of("cid", unavailable), Map.of("cid", "bafkqaaa", "meta", large))) {
                send(HttpRequest.newBuilder(URI.create(url + "/pins"))
                        .header("Authorization", "Bearer " + token)
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(pin))));
            }
            String before = user.require(service, "GET", "/allocations");
            String tokenFile =
                    Files.writeString(folder.resolve("token"), token + "\n").toString();

            assertThat(peer.ctl("import", "pinning-service", url).err())
                    .contains("status 401", "PINNING_SERVICE_TOKEN");
            // A peer names only public addresses as delegates.
            String node = service.ctlJson("id").at("/ipfs/addresses/0").asText();
            Program.Result first = peer.ctl(
                    "import",
                    "pinning-service",
                    "--token-file",
                    tokenFile,
                    "--origins",
                    node,
                    "--wait-timeout",
                    "60s",
                    url);

            assertThat(first.exitCode()).as(first.toString()).isEqualTo(1);
            assertThat(first.out())
                    .as("%s", peer.get("/pins/" + unavailable).body() + peer.log())
                    .contains(
                            "imported " + site.cid() + " site",
                            "failed " + unavailable + ": in the pin set with 0 copies; pin_error")
                    .endsWith("2 imported, 0 already in the cluster, 1 failed\n");
            assertThat(site.isStoredOn(peer)).isTrue();
            assertThat(peer.get("/allocations/" + site.cid()).body()).contains("\"owner\":\"ada\"");
            assertThat(peer.get("/allocations/bafkqaaa").body()).contains(large.get("notes"));
            assertThat(user.require(service, "GET", "/allocations")).isEqualTo(before);

            String printed = peer.bash("PINNING_SERVICE_TOKEN=" + token
                            + " ipfs-cluster-ctl --enc=json import pinning-service --status pinned " + url)
                    .expectSuccess();
            List<JsonNode> second =
                    JSON.readerFor(JsonNode.class).<JsonNode>readValues(printed).readAll();
            assertThat(second.get(second.size() - 1).at("/summary/present").asInt())
                    .isEqualTo(2);
        } finally {
            service.ctl("requests", "rm", "emigrant").expectSuccess();
        }
    }

    private static void send(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<String> response = TeamPeer.send(request.timeout(Duration.ofSeconds(60)));
        assertThat(response.statusCode()).as(response.body()).isLessThan(300);
    }

    private static Block raw(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return new Block(Cid.v1(Cid.RAW, Multihash.sha256(bytes)), bytes);
    }

    private static byte[] car(Block root) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (CarWriter car = new CarWriter(bytes, List.of(root.cid()))) {
            car.write(root);
        }
        return bytes.toByteArray();
    }

    @Test
    void nothingThatAFailingKuboSendsInPartOrWronglyIsPinnedAndASecondRunResumes() throws Exception {
        Block good = raw("good");
        Block corrupt = raw("corrupt");
        Block swapped = raw("swapped");
        Block other = raw("other");
        byte[] links = DagCbor.encode(List.of(raw("never sent").cid()));
        Block partial = new Block(Cid.v1(Cid.DAG_CBOR, Multihash.sha256(links)), links);
        Block cut = raw("cut".repeat(100_000));
        Block late = raw("late");
        Map<Cid, byte[]> exports = Collections.synchronizedMap(new LinkedHashMap<>());
        exports.put(good.cid(), car(good));
        exports.put(corrupt.cid(), car(new Block(corrupt.cid(), other.data())));
        exports.put(swapped.cid(), car(other));
        exports.put(partial.cid(), car(partial));
        exports.put(cut.cid(), car(cut));
        exports.put(late.cid(), car(late));
        AtomicBoolean dead = new AtomicBoolean();
        AtomicBoolean healthy = new AtomicBoolean();
        List<Cid> exported = new CopyOnWriteArrayList<>();
        HttpServer kubo = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        kubo.createContext("/api/v0/files/stat", exchange -> respond(exchange, "{\"Blocks\":0}"));
        kubo.createContext(
                "/api/v0/pin/ls",
                exchange -> respond(
                        exchange,
                        exports.keySet().stream()
                                .filter(cid ->
                                        exchange.getRequestURI().getQuery().contains("type=recursive"))
                                .map(cid -> "{\"Cid\":\"" + cid + "\"}\n")
                                .collect(Collectors.joining())));
        kubo.createContext("/api/v0/dag/export", exchange -> {
            Cid cid = Cid.parse(exchange.getRequestURI().getQuery().replaceFirst("arg=(\\w+)&offline=true", "$1"));
            byte[] car = Objects.requireNonNull(exports.get(cid));
            if (dead.get()) {
                throw new IOException("the connection is closed without a response");
            }
            exported.add(cid);
            dead.set(cid.equals(cut.cid()) && !healthy.get());
            exchange.sendResponseHeaders(200, car.length);
            exchange.getResponseBody().write(car, 0, dead.get() ? car.length / 2 : car.length);
            exchange.getResponseBody().close();
        });
        kubo.start();
        try {
            String address = "127.0.0.1:" + kubo.getAddress().getPort();
            Program.Result first = peer.ctl("import", "kubo", "--concurrency", "1", address);

            assertThat(first.exitCode()).as(first.toString()).isEqualTo(1);
            assertThat(first.out())
                    .startsWith("imported " + good.cid())
                    .containsPattern("failed " + corrupt.cid() + ": .*does not match its CID")
                    .containsPattern("failed " + swapped.cid() + ": .*has the roots")
                    .containsPattern("failed " + partial.cid() + ": .*lacks")
                    .contains("failed " + cut.cid() + ": no response", "failed " + late.cid() + ": no response");
            for (Block block : List.of(corrupt, swapped, other, partial, cut, late)) {
                assertThat(peer.get("/allocations/" + block.cid()).status()).isEqualTo(404);
            }

            healthy.set(true);
            dead.set(false);
            exported.clear();
            exports.keySet().retainAll(List.of(good.cid(), cut.cid(), late.cid()));
            assertThat(peer.ctl("import", "kubo", address).expectSuccess()).contains("present " + good.cid());
            assertThat(exported).containsExactlyInAnyOrder(cut.cid(), late.cid());
            assertThat(new NodeContent(cut.cid().toString(), "cut".repeat(100_000)).isStoredOn(peer))
                    .isTrue();
        } finally {
            kubo.stop(0);
        }
    }

    private static void respond(HttpExchange exchange, String body) throws IOException {
        exchange.sendResponseHeaders(200, 0);
        exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
        exchange.close();
    }
}
