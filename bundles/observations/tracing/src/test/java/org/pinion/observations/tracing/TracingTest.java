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
package org.pinion.observations.tracing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.opentelemetry.proto.trace.v1.Span.SpanKind;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.config.TestSection;
import org.pinion.itests.testkit.OtlpReceiver;
import org.pinion.itests.testkit.OwnAuthority;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.spi.config.SectionValues;
import org.pinion.spi.observations.Figure;
import org.pinion.spi.observations.FigureSource;
import org.pinion.spi.observations.Operation;
import org.pinion.spi.observations.OperationListener;
import org.pinion.spi.observations.Span;

class TracingTest {
    private static final String CALLER = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

    private final TestServices services = new TestServices();
    private final ManualExecutors executors = new ManualExecutors();
    private Tracing tracing;

    private OperationListener start(Map<String, Object> changes, Map<String, String> environment) {
        Map<String, Object> all = new HashMap<>(Map.of("enable.tracing", true, "sampling.prob", "1"));
        all.putAll(changes);
        tracing = new Tracing(
                services.context(),
                TestSection.of("observations.tracing", all),
                executors,
                "12D3KooWPeer",
                environment);
        return services.part(OperationListener.class).now();
    }

    @AfterEach
    void close() {
        if (tracing != null) {
            tracing.close();
        }
    }

    private static Operation operation(Operation.Kind kind, String outcome, Span span) {
        return new Operation(kind, "restapi", "Pin", "POST", outcome, Duration.ofMillis(250), 0, 0).in(span, "/pins/x");
    }

    private Map<String, Double> figures() {
        return services.part(FigureSource.class).get().figures().stream()
                .collect(Collectors.toMap(Figure::name, Figure::value));
    }

    @Test
    void anOperationArrivesAsPartOfTheTraceOfWhoAsked() throws Exception {
        try (OtlpReceiver receiver = new OtlpReceiver()) {
            OperationListener listener = start(Map.of("otlp.endpoint", receiver.url()), Map.of());
            Span span = Span.begin(List.of(listener), CALLER);
            listener.ended(operation(Operation.Kind.HTTP_SERVER, "503", span));
            executors.advance(Outbox.PAUSE);

            assertThat(receiver.spans()).singleElement().satisfies(received -> {
                assertThat(received.traceId()).isEqualTo("0af7651916cd43dd8448eb211c80319c");
                assertThat(received.parent()).isEqualTo("b7ad6b7169203331");
                assertThat(received.id()).isEqualTo(span.id());
                assertThat(received.name()).isEqualTo("Pin");
                assertThat(received.span().getKind()).isEqualTo(SpanKind.SPAN_KIND_SERVER);
                assertThat(received.span().getStatus().getCodeValue()).isEqualTo(2);
                assertThat(received.attributes())
                        .containsEntry("http.request.method", "POST")
                        .containsEntry("http.response.status_code", "503")
                        .containsEntry("pinion.subject", "/pins/x");
                assertThat(received.resource())
                        .containsEntry("service.name", "cluster-daemon")
                        .containsEntry("service.instance.id", "12D3KooWPeer");
                Instant end = Instant.ofEpochSecond(0, received.span().getEndTimeUnixNano());
                assertThat(Duration.between(
                                Instant.ofEpochSecond(0, received.span().getStartTimeUnixNano()), end))
                        .isEqualTo(Duration.ofMillis(250));
            });
            assertThat(figures()).containsEntry("pinion_traces_sent", 1.0);
        }
    }

    @Test
    void aCollectorIsReachedWhoseAuthorityTheMachineTrusts(@TempDir Path folder) throws Exception {
        OwnAuthority authority = OwnAuthority.in(folder);
        try (OtlpReceiver receiver = OtlpReceiver.secure(authority.context())) {
            OperationListener listener = start(
                    Map.of("otlp.endpoint", receiver.url()),
                    Map.of("SSL_CERT_FILE", authority.file().toString()));
            listener.ended(operation(Operation.Kind.HTTP_SERVER, "200", Span.begin(List.of(listener), CALLER)));
            executors.advance(Outbox.PAUSE);

            assertThat(receiver.spans()).hasSize(1);
        }
    }

    @Test
    void whatIsNotSampledIsNotSent() throws Exception {
        try (OtlpReceiver receiver = new OtlpReceiver()) {
            OperationListener listener = start(Map.of("otlp.endpoint", receiver.url()), Map.of());
            listener.ended(operation(
                    Operation.Kind.HTTP_SERVER,
                    "200",
                    Span.begin(List.of(listener), CALLER.replaceFirst("01$", "00"))));
            listener.ended(operation(Operation.Kind.HTTP_SERVER, "200", null));
            executors.advance(Outbox.PAUSE);
            assertThat(receiver.spans()).isEmpty();
            assertThat(figures()).containsEntry("pinion_traces_dropped", 0.0);
        }
    }

    @Test
    void aCollectorThatIsAwayOrRefusesCostsNoMemory() throws Exception {
        try (OtlpReceiver receiver = new OtlpReceiver()) {
            OperationListener listener = start(Map.of(), Map.of("OTEL_EXPORTER_OTLP_ENDPOINT", receiver.url() + "/"));
            receiver.answer(400);
            for (int i = 0; i < 3 * Outbox.MOST_WAITING; i++) {
                listener.ended(operation(Operation.Kind.RPC_CLIENT, "ok", Span.begin(List.of(listener))));
            }
            assertThat(figures())
                    .containsEntry("pinion_traces_waiting", (double) Outbox.MOST_WAITING)
                    .containsEntry("pinion_traces_dropped", 2.0 * Outbox.MOST_WAITING);
            executors.advance(Outbox.PAUSE);
            assertThat(figures())
                    .containsEntry("pinion_traces_waiting", 0.0)
                    .containsEntry("pinion_traces_dropped", 3.0 * Outbox.MOST_WAITING);
            receiver.answer(200);
            listener.ended(operation(Operation.Kind.RPC_CLIENT, "ok", Span.begin(List.of(listener))));
            executors.advance(Outbox.PAUSE);
            assertThat(receiver.spans()).hasSize(1);
        }
        OperationListener listener = services.part(OperationListener.class).now();
        listener.ended(operation(Operation.Kind.RPC_CLIENT, "ok", Span.begin(List.of(listener))));
        executors.advance(Outbox.PAUSE);
        assertThat(figures()).containsEntry("pinion_traces_dropped", 3.0 * Outbox.MOST_WAITING + 1);
    }

    @Test
    void withoutACollectorOrWhileItIsOffNobodyMakesSpans() {
        assertThat(start(Map.of(), Map.of())).as("only jaeger_agent_endpoint").isNull();
        tracing.close();
        assertThat(start(
                        Map.of("enable.tracing", false, "otlp.endpoint", "http://127.0.0.1:" + TestPeer.freePort()),
                        Map.of()))
                .isNull();
        assertThat(Span.begin(List.of(operation -> {}), CALLER)).isNull();
    }

    @Test
    void theCollectorComesFromServiceJsonOrTheUsualVariables() {
        Map<String, String> variables = Map.of(
                "OTEL_EXPORTER_OTLP_ENDPOINT", "https://base:4318/otlp/",
                "OTEL_EXPORTER_OTLP_HEADERS", "authorization=Basic c2VjcmV0, x=1=2");
        Collector collector = Collector.of(section(""), variables);
        assertThat(collector.url()).isEqualTo("https://base:4318/otlp/v1/traces");
        assertThat(collector.headers())
                .containsEntry("authorization", "Basic c2VjcmV0")
                .containsEntry("x", "1=2");
        assertThat(collector.toString()).doesNotContain("c2Vj");
        assertThat(Collector.of(section(""), Map.of("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", "http://exact/here"))
                        .url())
                .isEqualTo("http://exact/here");
        assertThat(Collector.of(section("http://own:1"), variables).url()).isEqualTo("http://own:1/v1/traces");
        assertThat(Collector.of(section("http://own:1/a/b"), variables).url()).isEqualTo("http://own:1/a/b");
        assertThatThrownBy(() -> Collector.of(section(""), Map.of("OTEL_EXPORTER_OTLP_ENDPOINT", "localhost:4317")))
                .hasMessageContaining("OTEL_EXPORTER_OTLP_ENDPOINT")
                .hasMessageContaining("http://127.0.0.1:4318");
    }

    @Test
    void headerValuesArePercentDecoded() {
        assertThat(headers(Map.of("OTEL_EXPORTER_OTLP_HEADERS", "authorization=Basic%20a+b%3D,x=1%2C2,y=100%")))
                .isEqualTo(Map.of("authorization", "Basic a+b=", "x", "1,2", "y", "100%"));
        assertThat(headers(Map.of("OTEL_EXPORTER_OTLP_HEADERS", "a=1", "OTEL_EXPORTER_OTLP_TRACES_HEADERS", "b=%32")))
                .isEqualTo(Map.of("b", "2"));
        assertThatThrownBy(() -> headers(Map.of("OTEL_EXPORTER_OTLP_HEADERS", "token=hush%0D%0Ax")))
                .hasMessageContaining("header token")
                .hasMessageNotContaining("hush");
    }

    private static Map<String, String> headers(Map<String, String> variables) {
        return Collector.of(section("http://own:1"), variables).headers();
    }

    private static SectionValues section(String endpoint) {
        return SectionValues.of(TestSection.of("observations.tracing", Map.of("otlp.endpoint", endpoint)));
    }
}
