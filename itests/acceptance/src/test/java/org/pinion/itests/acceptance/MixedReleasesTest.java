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
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** A peer of the last release beside one of this release: they answer each other's queries, and the shared jobs get done. */
@Extended
class MixedReleasesTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Each asks the other peer, or reads rows that it wrote. */
    private static final String REPORTS =
            "/audit /audit/status /denylist /gc/status /names /names/blog/versions /placement /quotas"
                    + " /rebalance /rebalance/plan /records/tables /repair /requests?user=alice /scrub /secret /trash /usage /users /webhook-deliveries";

    private final List<String> deliveries = new CopyOnWriteArrayList<>();

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void bothReleasesGiveTheSameReportsAndShareTheWork(int rankOfTheEarlier) throws Exception {
        String earlier = System.getenv("PINION_EARLIER");
        assumeTrue(earlier != null, "PINION_EARLIER names no earlier distribution");
        List<TestPeer> peers = Stream.of("a", "b")
                .map(name -> new TestPeer(name, folder.resolve(name))
                        .of(Path.of(earlier))
                        .init(TestCluster.SECRET, TeamContent::configure))
                .sorted(Comparator.comparing(peer -> PeerId.parse(peer.id())))
                .toList();
        TestPeer old = peers.get(rankOfTheEarlier);
        TestPeer current = peers.get(1 - rankOfTheEarlier).of(Program.distribution());
        HttpServer receiver = receiver();
        try (TestCluster cluster = TestCluster.of(peers)) {
            cluster.start();
            current.ctl(
                            "webhooks",
                            "add",
                            "ci",
                            "http://127.0.0.1:" + receiver.getAddress().getPort())
                    .expectSuccess();
            TokenClient admin = new TeamContent(peers).admin();
            admin.require(current, "POST", "/denylist?rule=/ipns/blocked.example");
            admin.require(old, "POST", "/scrub/start");
            Await.until("a webhook arrives", LIMIT, () -> deliveries.isEmpty() ? "none" : "", cluster::logs);

            for (String path : REPORTS.split(" ", -1)) {
                Await.until(
                        path + " is the same at both",
                        LIMIT,
                        () -> {
                            Set<JsonNode> theirs = documents(admin.require(old, "GET", path));
                            Set<JsonNode> ours = documents(admin.require(current, "GET", path));
                            return !ours.isEmpty() && ours.equals(theirs) ? "" : theirs + "\n" + ours;
                        },
                        cluster::logs);
            }
            assertThat(current.ctl("jobs").expectSuccess()).doesNotContain("are unknown", "failing");
            assertThat(admin.require(
                            old, "POST", "/repair/peers/" + peers.get(0).id() + "/drain?wait=true"))
                    .contains("\"safe_to_remove\":true");
        } finally {
            receiver.stop(0);
        }
    }

    private HttpServer receiver() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 16);
        server.createContext("/", exchange -> {
            deliveries.add(exchange.getRequestHeaders().getFirst("webhook-id"));
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        server.start();
        return server;
    }

    /** Times depend on the moment of the request, and so may the order of lines with the same time. */
    private static Set<JsonNode> documents(String body) throws IOException {
        return JSON.readerFor(JsonNode.class)
                .<JsonNode>readValues(body.replaceAll("\\d{4}-\\d\\d-\\d\\dT[\\d:.Z+-]+", "TIME"))
                .readAll(new HashSet<>());
    }
}
