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
package org.pinion.cli.follow;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.cli.launcher.FolderLock;
import org.pinion.cli.launcher.Surroundings;
import org.pinion.spi.ClusterException;

/** Commands that run while the gateway or the peer is still starting. */
class StartupTest {
    private static final String TEMPLATE = """
            {"cluster": {"listen_multiaddress": "/ip4/127.0.0.1/tcp/0"}, "consensus": {"crdt": {}},
             "informer": {"tags": {}}, "datastore": {"pebble": {}}}
            """;

    @TempDir
    Path root;

    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final Map<String, String> environment = new HashMap<>();
    private HttpServer server;
    private FollowedCluster cluster;

    @BeforeEach
    void startServer() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.start();
        environment.put("IPFS_CLUSTER_PATH", root.toString());
        environment.put("IPFS_GATEWAY", "127.0.0.1:" + server.getAddress().getPort());
        cluster = FollowedCluster.of(root, "one");
    }

    @AfterEach
    void stopServer() {
        server.stop(0);
    }

    private Surroundings surroundings() {
        PrintStream out = new PrintStream(output, true, UTF_8);
        return new Surroundings(InputStream.nullInputStream(), out, out, environment);
    }

    /** Responds with 503 at first. */
    private void serve(String path, int failures, String body) {
        AtomicInteger requests = new AtomicInteger();
        server.createContext(path, exchange -> {
            boolean ready = requests.incrementAndGet() > failures;
            exchange.sendResponseHeaders(ready ? 200 : 503, 0);
            try (OutputStream out = exchange.getResponseBody()) {
                out.write((ready ? body : "{\"code\":503,\"message\":\"starting\"}").getBytes(UTF_8));
            }
        });
    }

    @Test
    void theTemplateOfADnsLinkIsAwaited() {
        serve("/ipns/example.org", 1, TEMPLATE);
        assertThat(Main.run(surroundings(), "one", "init", "example.org")).isZero();

        assertThat(TemplateWait.settings(surroundings(), cluster, Duration.ofMinutes(1)))
                .isNotEmpty();
        assertThat(output.toString(UTF_8)).contains("waiting for the IPFS gateway");
    }

    @Test
    void theWaitForAGatewayEndsWithAdvice() {
        assertThat(Main.run(surroundings(), "one", "init", "example.org")).isZero();
        server.stop(0);

        assertThatThrownBy(() -> TemplateWait.settings(surroundings(), cluster, Duration.ZERO))
                .hasMessageContaining("timed out waiting for IPFS to be available");
    }

    @Test
    void anOrdinaryWebServerIsNotAwaited() {
        serve("/service.json", 1, TEMPLATE);
        String url = "http://" + environment.get("IPFS_GATEWAY") + "/service.json";
        assertThat(Main.run(surroundings(), "one", "init", url)).isZero();

        assertThatThrownBy(() -> TemplateWait.settings(surroundings(), cluster, Duration.ofMinutes(1)))
                .isInstanceOf(ClusterException.class);
    }

    /** The peer holds the lock; its API first drops the connection, then responds with 503, then lists no pins. */
    @Test
    void listWaitsForAPeerThatIsStarting() throws IOException {
        assertThat(Main.run(surroundings(), "one", "init", "example.org")).isZero();
        AtomicInteger requests = new AtomicInteger();
        server.createContext("/pins", exchange -> {
            int request = requests.incrementAndGet();
            if (request > 1) {
                exchange.sendResponseHeaders(request == 2 ? 503 : 204, -1);
            }
            exchange.close();
        });
        environment.put(
                "CLUSTER_RESTAPI_HTTPLISTENMULTIADDRESS",
                "/ip4/127.0.0.1/tcp/" + server.getAddress().getPort());

        try (FolderLock peer = FolderLock.take(cluster.folder(), "peer")) {
            peer.writePid();
            assertThat(Main.run(surroundings(), "one", "list"))
                    .as(output.toString(UTF_8))
                    .isZero();
        }
        assertThat(requests).hasValue(3);
        assertThat(output.toString(UTF_8)).contains("The peer is starting").doesNotContain("cluster.lock");
    }
}
