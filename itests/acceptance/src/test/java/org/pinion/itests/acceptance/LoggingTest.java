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
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** The log of a daemon under the variables that operators of IPFS Cluster know. */
class LoggingTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    private Path folder;

    @Test
    void everyLineIsJsonAndLevelsChangeWhileItRuns() throws Exception {
        Path file = folder.resolve("own.log");
        try (TestCluster cluster = TestCluster.of(1, folder.resolve("peers"), json -> {})) {
            TestPeer peer = cluster.peer(0);
            peer.with("GOLOG_LOG_FMT", "json")
                    .with("GOLOG_LOG_LEVEL", "warn,cluster=info")
                    .with("GOLOG_LOG_LABELS", "dc=eu")
                    .with("GOLOG_FILE", file.toString())
                    .with("GOLOG_OUTPUT", "stderr+file")
                    .start();
            peer.get("/id");
            assertThat(peer.log()).contains("IPFS Cluster is READY").doesNotContain("GET /id");
            assertThat(peer.service("shell", "-c", "log:display").expectSuccess())
                    .contains("IPFS Cluster is READY");
            peer.service("shell", "-c", "log:set INFO org.pinion.api.restapilog")
                    .expectSuccess();
            Await.until(
                    "requests are logged",
                    Duration.ofSeconds(10),
                    () -> {
                        peer.get("/id"); // the first ones may come before the new level counts
                        return peer.log().contains("GET /id") ? "" : "none";
                    },
                    peer::log);
            peer.stop();

            List<String> printed = peer.log()
                    .lines()
                    .filter(line -> !line.startsWith("=== ") && !line.startsWith("--- "))
                    .toList();
            for (List<String> lines : List.of(printed, Files.readAllLines(file))) {
                assertThat(lines).isNotEmpty().allSatisfy(line -> {
                    JsonNode entry = JSON.readTree(line);
                    assertThat(entry.path("level").asText()).matches("debug|info|warn|error|fatal");
                    assertThat(OffsetDateTime.parse(entry.path("ts").asText())).isNotNull();
                    assertThat(entry.path("logger").asText()).isNotEmpty();
                    assertThat(entry.path("msg").isTextual()).isTrue();
                });
                assertThat(lines).anyMatch(line -> line.contains("\"dc\":\"eu\""));
            }
        }
    }

    /** They are written many at a time, past the form that the logging library gives to others. */
    @Test
    void linesAboutRequestsLookLikeAllOthersAndNoneIsLost() throws Exception {
        try (TestCluster cluster = TestCluster.of(1, folder.resolve("peers"), json -> {})) {
            TestPeer peer = cluster.peer(0);
            peer.start();
            peer.service("shell", "-c", "log:set DEBUG org.pinion.api.restapi").expectSuccess(); // configures all anew
            Await.until(
                    "the new configuration",
                    Duration.ofSeconds(10),
                    () -> {
                        peer.get("/id");
                        return peer.log().contains("GET /id HTTP") ? "" : "no line of a request";
                    },
                    peer::log);
            for (int i = 0; i < 300; i++) {
                peer.get("/version?number=" + i);
            }
            peer.stop();

            String time = "\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{3}(Z|[+-]\\d\\d:\\d\\d)\t";
            String request = "127\\.0\\.0\\.1 - - \\[[^]]+] \"GET /version\\?number=\\d+ HTTP/1\\.1\" 200 \\d+";
            assertThat(peer.log().lines().filter(line -> line.contains("?number=")))
                    .hasSize(300)
                    .allMatch(line -> line.matches(time + "INFO\trestapilog\t" + request));
            Path file = peer.folder().resolve("pinion/karaf/data/log/pinion.log");
            assertThat(Files.readAllLines(file).stream().filter(line -> line.contains("?number=")))
                    .hasSize(300)
                    .allMatch(line -> line.matches(time
                            + "INFO\torg\\.pinion\\.api\\.restapilog\tpinion-api-server-restapi-\\d+\t" + request));
        }
    }
}
