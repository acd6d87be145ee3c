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

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.ForeignProcess;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.SharedClusters;
import org.pinion.itests.testkit.TeamPeer;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.UsesSharedCluster;

/** What Prometheus finds at three running peers, and whether etc/monitoring asks for what is there. */
@UsesSharedCluster(SharedClusters.Kind.CRDT)
class MetricsTest {
    private static final Path MONITORING = Path.of("..", "..", "etc", "monitoring");
    private static final Pattern SERIES = Pattern.compile("\\b(?:ipfscluster|pinion|process)_[a-z0-9_]+\\b");
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final ObjectMapper JSON = new ObjectMapper();

    /** It leaves room beside the blocks that a node may still keep for an earlier class. */
    private static final long STORAGE_MAX = 100_000_000;

    /** What IPFS Cluster tells under these names, and a peer that has an IPFS node inside, too. */
    private static final Set<String> OF_THE_REFERENCE = Set.of(
            "ipfscluster_blocks_added",
            "ipfscluster_blocks_added_size",
            "ipfscluster_blocks_put",
            "ipfscluster_blocks_put_errors",
            "ipfscluster_gorpc_libp2p_io_server_completed_rpcs",
            "ipfscluster_informer_disk",
            "ipfscluster_opencensus_io_http_server_request_count",
            "ipfscluster_pins",
            "ipfscluster_pins_ipfs_pins",
            "ipfscluster_pins_pin_add",
            "ipfscluster_pins_pin_add_errors",
            "ipfscluster_pins_pin_error",
            "ipfscluster_pins_pin_queued",
            "ipfscluster_pins_pinning",
            "libp2p_autonat_next_probe_timestamp",
            "libp2p_autonat_reachability_status",
            "libp2p_autonat_reachability_status_confidence",
            "libp2p_autorelay_candidate_loop_state",
            "libp2p_autorelay_desired_reservations",
            "libp2p_autorelay_relay_addresses_count",
            "libp2p_autorelay_status",
            "libp2p_identify_addrs_count",
            "libp2p_identify_addrs_received_bucket",
            "libp2p_identify_conn_push_support_total",
            "libp2p_identify_identify_total",
            "libp2p_identify_protocols_count",
            "libp2p_identify_protocols_received_bucket",
            "libp2p_rcmgr_connections",
            "libp2p_rcmgr_fds",
            "libp2p_rcmgr_limit",
            "libp2p_rcmgr_peer_connections_bucket",
            "libp2p_rcmgr_peer_streams_bucket",
            "libp2p_rcmgr_previous_peer_connections_bucket",
            "libp2p_rcmgr_previous_peer_streams_bucket",
            "libp2p_rcmgr_streams",
            "libp2p_relaysvc_connection_duration_seconds_bucket",
            "libp2p_relaysvc_data_transferred_bytes_total",
            "libp2p_relaysvc_status",
            "libp2p_swarm_connections_opened_total",
            "libp2p_swarm_dial_ranking_delay_seconds_bucket",
            "libp2p_swarm_key_types_total",
            "process_cpu_seconds_total",
            "process_open_fds",
            "process_max_fds",
            "process_resident_memory_bytes",
            "process_start_time_seconds");

    @TempDir
    static Path folder;

    private static final List<Integer> PORTS = new ArrayList<>();
    private static ContentCluster cluster;

    @BeforeAll
    static void enableMetrics(SharedClusters shared) throws Exception {
        cluster = ContentCluster.of(shared.crdt(), folder);
        cluster.reconfigure(json -> {
            int port = TestPeer.freePort();
            PORTS.add(port);
            json.withObject("/observations/metrics")
                    .put("enable_stats", true)
                    .put("prometheus_endpoint", TeamPeer.address(port));
            json.withObject("/ipfs_connector/embedded").put("storage_max", "100MB");
        });
        cluster.peers().forEach(peer -> cluster.awaitFreeSpace(peer, bytes -> bytes <= STORAGE_MAX));
        cluster.peer(1).ctlWithInput("content", "add", "-").expectSuccess();
    }

    @Test
    void dashboardAlertsAndThoseOfIpfsClusterAskForSeriesThatAPeerHas() throws Exception {
        Set<String> wanted = new TreeSet<>(OF_THE_REFERENCE);
        for (String file : List.of("alerts.yml", "dashboard.json")) {
            Matcher names = SERIES.matcher(Files.readString(MONITORING.resolve(file)));
            while (names.find()) {
                wanted.add(names.group());
            }
        }
        wanted.remove("pinion_problems"); // there is none
        // The series of answered calls begins with the first call from another peer.
        cluster.peer(0).ctl("peers", "ls").expectSuccess();
        Await.until(
                "all series",
                PATIENCE,
                () -> {
                    Set<String> missing = new TreeSet<>(wanted);
                    missing.removeAll(series(PORTS.get(1)));
                    return missing.isEmpty() ? "" : "missing: " + missing;
                },
                cluster.peer(1)::log);
    }

    @Test
    void theAvailableBytesEndAtStorageMax() throws Exception {
        Await.until(
                "the available and the stored bytes add up",
                PATIENCE,
                () -> {
                    long stored = JSON.readTree(cluster.rpc(cluster.peer(0), "repo/stat"))
                            .required("RepoSize")
                            .asLong();
                    double available = value("pinion_datastore_available_bytes");
                    return stored > 0 && available + stored == STORAGE_MAX ? "" : available + " and " + stored;
                },
                cluster.peer(0)::log);
    }

    /** At worst the pin set, the node, the tracker and the sizes each write once, and the first two fsync. */
    @Test
    void aPinTakesAtMostFourWritesAndTwoFsyncs() throws Exception {
        int pins = 100;
        double writes = value("pinion_datastore_writes_total");
        double fsyncs = value("pinion_datastore_fsyncs_total");
        TestPeer peer = cluster.peer(0);

        for (int i = 0; i < pins; i++) {
            // The CID contains its block.
            assertThat(Rest.send("POST", peer.apiPort(), String.format("/pins/f01550001%02x", i))
                            .status())
                    .isEqualTo(200);
        }
        Await.until(
                "all are pinned",
                PATIENCE,
                () -> peer.get("/pins?local=true&filter=queued,pinning,error").body(),
                peer::log);

        int byOtherJobs = 20;
        assertThat(value("pinion_datastore_writes_total") - writes).isBetween(1.0 * pins, 4.0 * pins + byOtherJobs);
        assertThat(value("pinion_datastore_fsyncs_total") - fsyncs).isBetween(1.0 * pins, 2.0 * pins + byOtherJobs);
    }

    private static double value(String name) throws Exception {
        return get("http://127.0.0.1:" + PORTS.get(0) + "/metrics")
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                .findFirst()
                .orElseThrow();
    }

    private static Set<String> series(int port) throws Exception {
        return get("http://127.0.0.1:" + port + "/metrics")
                .lines()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.replaceFirst("[{ ].*", ""))
                .collect(Collectors.toSet());
    }

    @Test
    void prometheusTakesTheAlertRules() {
        ForeignProcess.run(
                folder,
                Map.of(),
                List.of(
                        program("promtool"),
                        "check",
                        "rules",
                        MONITORING.resolve("alerts.yml").toAbsolutePath().toString()));
    }

    /** With the job name that docs/operate/monitoring.md gives: every peer, every rule and every panel. */
    @Test
    void aRealPrometheusScrapesThePeersAndAnswersTheDashboard() throws Exception {
        int port = TestPeer.freePort();
        String targets = PORTS.stream().map(one -> "'127.0.0.1:" + one + "'").collect(Collectors.joining(", "));
        Path config = Files.writeString(
                folder.resolve("prometheus.yml"),
                "global: {scrape_interval: 1s, evaluation_interval: 1s}\nrule_files: ['"
                        + MONITORING.resolve("alerts.yml").toRealPath()
                        + "']\nscrape_configs:\n  - job_name: pinion\n    static_configs:\n      - targets: ["
                        + targets + "]\n");
        Path data = Files.createDirectories(folder.resolve("prometheus"));
        List<String> command = List.of(
                program("prometheus"),
                "--config.file=" + config,
                "--storage.tsdb.path=" + data,
                "--web.listen-address=127.0.0.1:" + port);
        try (ForeignProcess prometheus = ForeignProcess.start(data, Map.of(), command)) {
            String api = "http://127.0.0.1:" + port + "/api/v1/";
            await(prometheus, "all peers are scraped", () -> {
                String value =
                        query(api, "sum(up{job=\"pinion\"})").at("/0/value/1").asText();
                return value.equals("3") ? "" : value + " of 3";
            });
            await(prometheus, "all rules work", () -> {
                JsonNode rules = JSON.readTree(get(api + "rules")).at("/data/groups/0/rules");
                List<String> health = rules.findValuesAsText("health");
                return !health.isEmpty() && health.stream().allMatch("ok"::equals) ? "" : rules.toString();
            });
            JsonNode panels = JSON.readTree(Files.readString(MONITORING.resolve("dashboard.json")))
                    .get("panels");
            for (String expression : panels.findValuesAsText("expr")) {
                boolean mayBeEmpty = expression.contains("> 0");
                await(prometheus, "the dashboard's " + expression, () -> {
                    JsonNode result = query(api, expression.replace("$peer", ".*"));
                    return result.isArray() && (mayBeEmpty || !result.isEmpty()) ? "" : "no value";
                });
            }
        }
    }

    private static void await(ForeignProcess prometheus, String what, Await.Condition condition) {
        Await.until(what, PATIENCE, condition, prometheus::log);
    }

    private static JsonNode query(String api, String expression) throws Exception {
        return JSON.readTree(get(api + "query?query=" + URLEncoder.encode(expression, UTF_8)))
                .at("/data/result");
    }

    private static String get(String url) throws IOException, InterruptedException {
        return HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(URI.create(url)).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }

    /** Of Debian's package prometheus, which needs not be installed: unpacked is enough. */
    private static String program(String name) {
        Optional<Path> found = ForeignProcess.find("PROMETHEUS_BIN", name);
        if (found.isEmpty()) {
            System.out.println(name + " is not on PATH: etc/monitoring is not checked with it (Debian: prometheus)");
            Assumptions.abort("no " + name);
        }
        return found.get().toString();
    }
}
