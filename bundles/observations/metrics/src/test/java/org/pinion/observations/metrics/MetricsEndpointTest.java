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
package org.pinion.observations.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.api.server.ApiServer;
import org.pinion.api.server.SectionReader;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.itests.testkit.fakes.Stubs;
import org.pinion.itests.testkit.fakes.TestFolder;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.exec.internal.Workload;
import org.pinion.spi.http.AccessSettings.Authentication;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.observations.Figure;
import org.pinion.spi.observations.FigureSource;
import org.pinion.spi.observations.Operation;
import org.pinion.spi.observations.OperationListener;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.internal.PinCount;
import org.pinion.spi.privacy.LocalPrivacy;
import org.pinion.spi.privacy.Privacy;

/** Through a real server, as Prometheus reads it. */
class MetricsEndpointTest {
    private static final Workload LANE =
            new Workload("cluster", 1, 100, 2, 1, Duration.ofMillis(1500), 40, 3, Duration.ofSeconds(2));

    @TempDir
    private Path folder;

    private final TestServices services = new TestServices();
    private final ManualExecutors executors = new ManualExecutors();
    private MetricsEndpoint endpoint;
    private ApiServer server;

    private Privacy privacy = Privacy.PUBLIC;
    private final LocalPrivacy localPrivacy = Stubs.stub(LocalPrivacy.class, Map.of("ofContent", none -> privacy));

    @AfterEach
    void stop() {
        if (server != null) {
            server.close();
        }
        endpoint.close();
    }

    private void start(Map<String, Object> more) throws IOException {
        Map<String, Object> section = new HashMap<>(more);
        section.put("prometheus.endpoint", "/ip4/127.0.0.1/tcp/0");
        endpoint = new MetricsEndpoint(
                services.context(),
                section,
                new SectionReader(TrackerFakes.secrets(), new TestFolder(folder)),
                executors,
                () -> List.of(LANE, LANE),
                localPrivacy);
        HttpApi api = services.part(HttpApi.class).now();
        server = api == null ? null : ApiServer.open(api, InstantSource.system());
    }

    private HttpResponse<String> get(String path, String... headers) throws IOException, InterruptedException {
        String port = server.addresses().get(0).value("tcp").orElseThrow();
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
        return HttpClient.newHttpClient()
                .send(
                        headers.length == 0
                                ? request.build()
                                : request.headers(headers).build(),
                        HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void countersOfTheReferenceHaveItsNamesAndTypes() throws Exception {
        start(Map.of("enable.stats", true));
        endpoint.sources = List.of(() -> List.of(Figure.counter("ipfscluster_pins_pin_add", "Pin requests", 3)));
        services.put(PinCount.class, () -> 7);

        HttpResponse<String> answer = get("/metrics");

        assertThat(answer.headers().firstValue("content-type"))
                .hasValueSatisfying(type -> assertThat(type).startsWith("text/plain; version=0.0.4"));
        assertThat(answer.body().lines())
                .contains(
                        "# TYPE ipfscluster_pins_pin_add counter",
                        "ipfscluster_pins_pin_add 3.0",
                        "# TYPE ipfscluster_pins_ipfs_pins gauge",
                        "ipfscluster_pins_ipfs_pins 7.0",
                        "pinion_work_running_seconds{name=\"cluster\"} 1.5",
                        "pinion_work_done_total{name=\"cluster\"} 80.0");
    }

    /** Dashboards made for IPFS Cluster ask for these; the others are told by the parts that know. */
    @Test
    void whatIpfsClusterCountsOfRequestsIsThereWithItsLabels() throws Exception {
        start(Map.of("enable.stats", true));
        OperationListener counts = services.part(OperationListener.class).get();
        for (Operation.Kind kind : Operation.Kind.values()) {
            counts.ended(new Operation(kind, "restapi", "PinTracker.Track", "GET", "200", Duration.ZERO, 10, 2000));
        }

        List<String> lines = get("/metrics").body().lines().toList();

        String http = "ipfscluster_opencensus_io_http_";
        String client = "{http_client_method=\"GET\",http_client_status=\"200\"}";
        String rpc = "ipfscluster_gorpc_libp2p_io_server_";
        String method = "{gorpc_server_method=\"PinTracker.Track\"}";
        assertThat(lines)
                .contains(
                        http + "server_request_count 1.0",
                        http + "server_request_count_by_method{http_method=\"GET\"} 1.0",
                        http + "server_response_count_by_status_code{http_status=\"200\"} 1.0",
                        http + "server_latency_count 1",
                        http + "server_request_bytes_sum 10.0",
                        http + "server_response_bytes_sum 2000.0",
                        http + "client_completed_count" + client + " 1.0",
                        http + "client_roundtrip_latency_count" + client + " 1",
                        http + "client_sent_bytes_sum" + client + " 2000.0",
                        http + "client_received_bytes_sum" + client + " 10.0",
                        rpc + "completed_rpcs" + method + " 1.0",
                        rpc + "server_latency_count" + method + " 1",
                        rpc + "received_bytes_per_rpc_sum" + method + " 10.0",
                        rpc + "sent_bytes_per_rpc_sum" + method + " 2000.0",
                        "# TYPE " + rpc + "server_latency histogram",
                        "# TYPE " + http + "server_request_count counter");
    }

    @Test
    void openMetricsIsThereForWhoAsksForIt() throws Exception {
        start(Map.of("enable.stats", true));
        endpoint.sources = List.of(() -> List.of(Figure.counter("ipfscluster_pins_pin_add", "Pin requests", 3)));

        HttpResponse<String> answer = get("/metrics", "Accept", "application/openmetrics-text;version=1.0.0,*/*;q=0.1");

        assertThat(answer.headers().firstValue("content-type"))
                .hasValueSatisfying(type -> assertThat(type).startsWith("application/openmetrics-text"));
        assertThat(answer.body()).contains("\nipfscluster_pins_pin_add 3.0\n").endsWith("# EOF\n");
    }

    @Test
    void requestsAreCountedByRouteAndClientsCannotMakeLabels() throws Exception {
        start(Map.of("enable.stats", true));
        OperationListener counts = services.part(OperationListener.class).get();
        for (String method : List.of("GET", "BREW", "WHEN")) {
            counts.ended(new Operation(
                    Operation.Kind.HTTP_SERVER, "restapi", "Pin", method, "200", Duration.ofMillis(12), 10, 2000));
        }

        assertThat(get("/metrics").body().lines())
                .contains(
                        "ipfscluster_opencensus_io_http_server_request_count 3.0",
                        "ipfscluster_opencensus_io_http_server_request_count_by_method{http_method=\"GET\"} 1.0",
                        "ipfscluster_opencensus_io_http_server_request_count_by_method{http_method=\"other\"} 2.0",
                        "ipfscluster_opencensus_io_http_server_latency_bucket{le=\"10.0\"} 0",
                        "ipfscluster_opencensus_io_http_server_latency_bucket{le=\"13.0\"} 3",
                        "pinion_http_requests_total{api=\"restapi\",code=\"200\",route=\"Pin\"} 3.0");
    }

    @Test
    void aSourceThatFailsOrTakesANameDoesNotHideTheOthers() throws Exception {
        start(Map.of("enable.stats", true));
        FigureSource broken = () -> {
            throw new IllegalStateException("broken");
        };
        FigureSource greedy = () -> List.of(
                Figure.gauge("jvm_threads_current", "Not yours", -1),
                Figure.gauge("weather", "Degrees", 20).with("place", "a \"quoted\"\nplace"));
        endpoint.sources = List.of(broken, greedy);

        assertThat(get("/metrics").body().lines())
                .contains("weather{place=\"a \\\"quoted\\\"\\nplace\"} 20.0")
                .doesNotContain("jvm_threads_current -1.0")
                .anyMatch(line -> line.startsWith("jvm_threads_current "));
    }

    /** Anybody may ask as often as he likes: parts are asked five times a second at most. */
    @Test
    void manyWhoAskAtOnceGetTheSameAnswer() throws Exception {
        start(Map.of("enable.stats", true));
        AtomicInteger asked = new AtomicInteger();
        endpoint.sources = List.of(() -> List.of(Figure.gauge("asked", "How often", asked.incrementAndGet())));

        for (int i = 0; i < 50; i++) {
            assertThat(get("/metrics").body()).contains("\nasked 1.0\n");
        }
        executors.advance(Exposition.FRESH);

        assertThat(get("/metrics").body()).contains("\nasked 2.0\n");
    }

    @Test
    void whatElseTheReferenceHasThereIsAnsweredWithAHint() throws Exception {
        start(Map.of("enable.stats", true));

        assertThat(get("/debug/pprof/heap"))
                .satisfies(answer -> assertThat(answer.statusCode()).isEqualTo(404))
                .satisfies(answer -> assertThat(answer.body()).contains("jcmd"));
        assertThat(get("/").body()).contains("/metrics");
    }

    @Test
    void whileStatsAreOffNobodyListensOrCounts() throws Exception {
        start(Map.of("enable.stats", false));

        assertThat(services.part(HttpApi.class).now()).isNull();
        assertThat(services.part(OperationListener.class).now()).isNull();
    }

    @Test
    void theMetricsOfAClusterThatIsNotPublicFollowTheOtherApis() throws Exception {
        start(Map.of("enable.stats", true));
        HttpApi api = services.part(HttpApi.class).get();
        assertThat(api.access().authentication()).isEqualTo(Authentication.NONE);

        privacy = Privacy.ofSwarm("ab");

        assertThat(api.access().authentication()).isEqualTo(Authentication.AUTO);
    }

    @Test
    void aPartThatIsAwayHasNoFigures() {
        endpoint = new MetricsEndpoint(
                services.context(),
                Map.of(),
                new SectionReader(TrackerFakes.secrets(), new TestFolder(folder)),
                executors,
                List::of,
                localPrivacy);

        assertThat(new PeerFigures(new Parts(services.context()), List::of).figures())
                .allMatch(figure -> figure.name().startsWith("process_"));
    }
}
