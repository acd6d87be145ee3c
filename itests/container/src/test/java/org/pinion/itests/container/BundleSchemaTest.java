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
package org.pinion.itests.container;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.ComponentBundle;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestPeer;

/** A running peer follows the schema of a third-party bundle that is installed, updated, broken and removed. */
@UsesSharedPeers
@LongTest
class BundleSchemaTest {
    private static final Duration LIMIT = Duration.ofSeconds(40);
    private static final String SOURCE = """
            package weather;

            import java.time.Duration;
            import java.util.List;
            import java.util.Map;
            import java.util.concurrent.CompletableFuture;
            import java.util.concurrent.CompletionStage;
            import org.pinion.spi.informer.Informer;

            public final class WeatherInformer implements Informer {
                private String sky;

                public void activate(Map<String, Object> section) {
                    sky = section.get("sky").toString() + "/" + section.get("wind") + "/" + section.get("licence");
                }

                public String name() {
                    return "weather";
                }

                public Duration ttl() {
                    return Duration.ofSeconds(1);
                }

                public CompletionStage<List<Reading>> measure() {
                    return CompletableFuture.completedFuture(List.of(new Reading("weather", sky, 7, true, true)));
                }
            }
            """;
    private static final String COMPONENT = """
            <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.3.0" name="org.pinion.informer.weather"
                configuration-policy="require">
              <implementation class="weather.WeatherInformer"/>
              <service><provide interface="org.pinion.spi.informer.Informer"/></service>
            </scr:component>
            """;
    private static final String SCHEMA = """
            {"sections": {"informer.weather": {"keys": {%s
              "sky": {"type": "string", "default": "sunny", "one_of": ["sunny", "cloudy"], "description": "The sky."},
              "licence": {"type": "string", "secret": true, "description": "The key."}
            }}}}
            """;

    @TempDir
    Path folder;

    @Test
    void theSchemaOfABundleInDeployAppliesWithoutARestart(SharedPeers peers) throws Exception {
        String imports = "org.pinion.spi.informer;version=\"[1,2)\"";
        new ComponentBundle("weather", "WeatherInformer", SOURCE, imports, COMPONENT)
                .write(folder.resolve("weather"), folder.resolve("weather.jar"));
        TestPeer peer = peers.bundleHost();

        deploy(peer, SCHEMA.formatted(""));
        awaitWeather(peer, "sunny/null/null");
        Program.Result refused = PeerShell.run(peer, "cluster:config-set informer.weather.sky banana");
        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.err() + refused.out()).contains("informer.weather.sky", "must be sunny or cloudy");

        deploy(
                peer,
                SCHEMA.formatted("\"wind\": {\"type\": \"integer\", \"default\": 3, \"description\": \"Wind.\"},"));
        awaitWeather(peer, "sunny/3/null");

        deploy(peer, SCHEMA.formatted("\"wind\": {\"type\": \"breeze\"},"));
        Await.until(
                "the log names the jar and the cause",
                LIMIT,
                () -> peer.log().lines().anyMatch(line -> line.contains("weather.jar") && line.contains("breeze"))
                        ? ""
                        : "not yet",
                peer::log);

        Files.delete(peer.folder().resolve("deploy/weather.jar"));
        Await.until(
                "the bundle is uninstalled",
                LIMIT,
                () -> {
                    // The component's row has no bundle during the preceding update either.
                    String bundles = PeerShell.run(peer, "bundle:list -s").expectSuccess();
                    var row = ComponentRows.of(peer).row("informer", "weather");
                    return !bundles.contains("weather")
                                    && row.path("bundle").asText().isEmpty()
                            ? ""
                            : bundles + row;
                },
                peer::log);
        String shown = peer.service(
                        "shell",
                        "-c",
                        "cluster:config-show informer.weather; config:list '(service.pid=org.pinion.informer.weather)'")
                .expectSuccess();
        assertThat(shown).contains("\"wind\": 3", "wind = 3").doesNotContain(SharedPeers.WEATHER_LICENCE);
    }

    private void deploy(TestPeer peer, String schema) throws IOException {
        Path deploy = Files.createDirectories(peer.folder().resolve("deploy"));
        Path hidden = Files.copy(folder.resolve("weather.jar"), deploy.resolve(".weather.jar"));
        try (FileSystem jar = FileSystems.newFileSystem(hidden)) {
            Files.writeString(jar.getPath("OSGI-INF/settings.json"), schema);
        }
        Files.move(hidden, deploy.resolve("weather.jar"), StandardCopyOption.ATOMIC_MOVE);
    }

    private static void awaitWeather(TestPeer peer, String value) {
        Await.until(
                "the metric is " + value,
                LIMIT,
                () -> {
                    String metrics = peer.get("/monitor/metrics/weather").body();
                    return metrics.contains(value) ? "" : metrics;
                },
                peer::log);
    }
}
