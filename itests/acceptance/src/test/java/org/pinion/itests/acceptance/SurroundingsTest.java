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
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Children;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.PeerStarts;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/**
 * Peers where people run them: started by scripts, in networks without IPv4, and with the log variables of IPFS Cluster. The cases
 * share two peers. Two cases stop one each, so they are ordered.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@LongTest
class SurroundingsTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Without IPv6 the peers use IPv4, so that the other cases still run. */
    private static final String LOOPBACK = hasIpv6() ? "/ip6/::1/tcp/" : "/ip4/127.0.0.1/tcp/";

    @TempDir
    static Path folder;

    private static TestPeer scripted;
    private static ProcessHandle scriptedDaemon;
    private static TestPeer jsonLogging;

    @BeforeAll
    static void startTwoPeers() throws IOException {
        scripted = init("scripted");
        jsonLogging = init("json")
                .with("GOLOG_LOG_FMT", "json")
                .with("GOLOG_LOG_LEVEL", "warn,cluster=info")
                .with("GOLOG_LOG_LABELS", "dc=eu")
                .with("GOLOG_FILE", folder.resolve("own.log").toString())
                .with("GOLOG_OUTPUT", "stderr+file");
        scriptedDaemon = startInTheBackgroundOfAScript(scripted);
        Await.until(
                "the peer is ready",
                LIMIT,
                () -> {
                    Rest.Answer answer = scripted.get("/health/ready");
                    return answer.status() == 200 ? "" : answer.body();
                },
                scripted::log);
        jsonLogging.start("--bootstrap", address(scripted));
    }

    @AfterAll
    static void endThem() {
        if (scriptedDaemon != null) {
            scriptedDaemon.destroyForcibly();
            scriptedDaemon.onExit().join();
        }
        if (jsonLogging != null) {
            jsonLogging.close();
        }
    }

    private static TestPeer init(String name) {
        TestPeer peer = new TestPeer(name, folder.resolve(name));
        return peer.init(TestCluster.SECRET, json -> {
            ObjectNode cluster = json.withObject("/cluster");
            cluster.putArray("listen_multiaddress").add(LOOPBACK + peer.clusterPort());
            cluster.putArray("announce_multiaddress").add(LOOPBACK + peer.clusterPort());
            if (hasIpv6()) {
                json.withObject("/api/restapi")
                        .putArray("http_listen_multiaddress")
                        .add(LOOPBACK + peer.apiPort())
                        .add("/ip4/127.0.0.1/tcp/" + peer.apiPort());
            }
            json.withObject("/ipfs_connector/embedded")
                    .putArray("listen_multiaddresses")
                    .add(LOOPBACK + peer.ipfsPort());
        });
    }

    private static String address(TestPeer peer) {
        return LOOPBACK + peer.clusterPort() + "/p2p/" + peer.id();
    }

    /** A shell without job control starts what follows {@code &} with INT ignored. */
    private static ProcessHandle startInTheBackgroundOfAScript(TestPeer peer) throws IOException {
        String script = "'%1$s' -c '%2$s' daemon > '%2$s/daemon.log' 2>&1 & echo $!; wait"
                .formatted(Program.named("ipfs-cluster-service"), peer.folder());
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", script);
        builder.environment().put("PINION_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
        Process shell = Children.register(builder.start());
        PeerStarts.record();
        try (BufferedReader out =
                new BufferedReader(new InputStreamReader(shell.getInputStream(), StandardCharsets.UTF_8))) {
            return ProcessHandle.of(Long.parseLong(out.readLine())).orElseThrow();
        }
    }

    @Test
    @Order(1)
    void peersMeetPinAndFetchOverIpv6Alone() throws Exception {
        assumeTrue(hasIpv6(), "this machine has no IPv6");
        Path file = Files.writeString(folder.resolve("file"), "six");
        String cid = scripted.ctl("add", "-Q", file.toString()).expectSuccess().strip();

        Await.until(
                "both peers have it",
                LIMIT,
                () -> {
                    String status = jsonLogging.get("/pins/" + cid).body();
                    return status.split("\"status\":\"pinned\"", -1).length == 3 ? "" : status;
                },
                () -> scripted.log() + jsonLogging.log());
        String host = LOOPBACK + jsonLogging.apiPort();
        assertThat(Program.ours(Map.of(), folder, "ipfs-cluster-ctl", "--host", host, "peers", "ls")
                        .expectSuccess())
                .contains("    - " + address(scripted) + "\n");
    }

    @Test
    @Order(2)
    void aDaemonInTheBackgroundOfAScriptEndsInOrderWithIntAndLosesNoRequestLine() throws Exception {
        logRequests(scripted);

        Program.signal("INT", scriptedDaemon.pid());
        Await.until("the daemon ends", LIMIT, () -> scriptedDaemon.isAlive() ? "it runs" : "", scripted::log);

        List<String> lines = scripted.log().lines().toList();
        assertThat(lines)
                .filteredOn(line -> line.contains("shutting down: signal INT"))
                .hasSize(1);
        assertThat(lines.get(lines.size() - 1)).endsWith("stopped");
        assertThat(lines)
                .as("a start and a stop without a fault")
                .noneMatch(line -> line.contains("\tWARN\t") || line.contains("\tERROR\t"));
        assertRequestLinesLookLikeAllOthers(scripted);
    }

    private static void logRequests(TestPeer peer) throws Exception {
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
    }

    /** They are written many at a time, past the form that the logging library gives to others. */
    private static void assertRequestLinesLookLikeAllOthers(TestPeer peer) throws IOException {
        String time = "\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{3}(Z|[+-]\\d\\d:\\d\\d)\t";
        String request = "127\\.0\\.0\\.1 - - \\[[^]]+] \"GET /version\\?number=\\d+ HTTP/1\\.1\" 200 \\d+";
        assertThat(peer.log().lines().filter(line -> line.contains("?number=")))
                .hasSize(300)
                .allMatch(line -> line.matches(time + "INFO\trestapilog\t" + request));
        Path file = peer.folder().resolve("pinion/karaf/data/log/pinion.log");
        assertThat(Files.readAllLines(file).stream().filter(line -> line.contains("?number=")))
                .hasSize(300)
                .allMatch(line -> line.matches(
                        time + "INFO\torg\\.pinion\\.api\\.restapilog\tpinion-api-server-restapi-\\d+\t" + request));
    }

    @Test
    @Order(3)
    void everyLineIsJsonAndLevelsChangeWhileItRuns() throws Exception {
        TestPeer peer = jsonLogging;
        peer.get("/id");
        assertThat(peer.log()).contains("IPFS Cluster is READY").doesNotContain("GET /id");
        assertThat(peer.service("shell", "-c", "log:display").expectSuccess()).contains("IPFS Cluster is READY");
        peer.service("shell", "-c", "log:set INFO org.pinion.api.restapilog").expectSuccess();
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
        for (List<String> lines : List.of(printed, Files.readAllLines(folder.resolve("own.log")))) {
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

    /** Each install has some hundred megabytes there. */
    @Test
    void whatAnInstallThatIsGoneHadInTheCacheGoesWithTheNextArchive() throws IOException {
        Path cache = folder.resolve("cache/pinion");
        Path gone = Files.createDirectories(cache.resolve("1"));
        Path there = Files.createDirectories(cache.resolve("2"));
        Files.writeString(gone.resolve("home"), folder.resolve("gone") + "\n/usr/bin/java\n");
        Files.writeString(there.resolve("home"), folder + "\n/usr/bin/java\n");

        Map<String, String> environment =
                Map.of("XDG_CACHE_HOME", folder.resolve("cache").toString(), "PINION_WAIT_FOR_ARCHIVE", "1");
        Program.ours(environment, folder, "ipfs-cluster-ctl", "--version").expectSuccess();

        assertThat(gone).doesNotExist();
        assertThat(there).exists();
    }

    private static boolean hasIpv6() {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName("::1"))) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
