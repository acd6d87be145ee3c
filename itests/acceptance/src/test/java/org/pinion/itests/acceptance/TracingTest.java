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

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.OtlpReceiver;
import org.pinion.itests.testkit.OtlpReceiver.Received;
import org.pinion.itests.testkit.TestCluster;

/** One request is one trace, through all peers that work for it. */
class TracingTest {
    private static final String TRACE = "0af7651916cd43dd8448eb211c80319c";
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @TempDir
    private Path folder;

    @Test
    void aRequestIsFollowedThroughConsensusAndToOtherPeers() throws Exception {
        try (OtlpReceiver receiver = new OtlpReceiver();
                TestCluster cluster = TestCluster.of(
                                2,
                                folder,
                                json -> ((ObjectNode) json.at("/observations/tracing"))
                                        .put("enable_tracing", true)
                                        .put("sampling_prob", 0)
                                        .put("otlp_endpoint", receiver.url()))
                        .start()) {
            String cid = cluster.peer(0)
                    .ctlWithInput("content", "add", "-Q", "-")
                    .expectSuccess()
                    .strip();
            Await.until(
                    "spans of both peers",
                    PATIENCE,
                    () -> {
                        // The APIs respond before the bundle for tracing has started.
                        ask(cluster, "POST", "/pins/" + cid);
                        ask(cluster, "GET", "/pins/" + cid);
                        List<Received> all = receiver.spans();
                        boolean complete = has(all, "LogPin") && has(all, "Status") && hasCallBetweenPeers(all);
                        return complete
                                ? ""
                                : all.stream().map(Received::name).toList().toString();
                    },
                    cluster.peer(0)::log);
            assertThat(receiver.spans()).allMatch(span -> span.traceId().equals(TRACE));
        }
    }

    private static boolean has(List<Received> all, String name) {
        return all.stream().anyMatch(span -> span.name().equals(name));
    }

    /** Whether the span of an RPC server is the child of a span of another peer. */
    private static boolean hasCallBetweenPeers(List<Received> all) {
        return all.stream()
                .filter(span -> span.attributes().containsKey("rpc.method"))
                .filter(span -> span.span().getKindValue() == 2)
                .anyMatch(call -> all.stream()
                        .anyMatch(caller -> caller.id().equals(call.parent())
                                && !caller.resource().equals(call.resource())));
    }

    private static void ask(TestCluster cluster, String method, String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + cluster.peer(0).apiPort() + path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .header("traceparent", "00-" + TRACE + "-b7ad6b7169203331-01")
                .build();
        HttpResponse<String> answer = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(answer.statusCode()).isEqualTo(200);
    }
}
