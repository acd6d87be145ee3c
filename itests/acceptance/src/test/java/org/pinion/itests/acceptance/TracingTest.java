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

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.OtlpReceiver;
import org.pinion.itests.testkit.OtlpReceiver.Received;
import org.pinion.itests.testkit.SharedClusters;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.UsesSharedCluster;

/** One request is one trace, through all peers that work for it. */
@UsesSharedCluster(SharedClusters.Kind.CRDT)
class TracingTest {
    private static final String TRACE = "0af7651916cd43dd8448eb211c80319c";
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @TempDir
    private Path folder;

    @Test
    void aRequestIsFollowedThroughConsensusAndToOtherPeers(SharedClusters shared) throws Exception {
        TestCluster cluster = shared.crdt();
        try (OtlpReceiver receiver = new OtlpReceiver()) {
            String tracing = """
                    {"enable_tracing": true, "sampling_prob": 0, "otlp_endpoint": "%s"}""".formatted(receiver.url());
            try {
                onEveryPeer(cluster, "cluster:config-set observations.tracing '" + tracing + "'");
                assertOneTrace(cluster, receiver);
            } finally {
                onEveryPeer(cluster, "cluster:config-reload --discard");
            }
        }
    }

    private static void onEveryPeer(TestCluster cluster, String line) {
        cluster.peers().forEach(peer -> peer.service("shell", "-c", line).expectSuccess());
    }

    private void assertOneTrace(TestCluster cluster, OtlpReceiver receiver) throws IOException {
        Path file = Files.writeString(folder.resolve("traced"), "followed by a trace");
        String cid = cluster.peer(0)
                .ctl("add", "-Q", file.toString())
                .expectSuccess()
                .strip();
        Await.until(
                "spans of several peers",
                PATIENCE,
                () -> {
                    // Requests before the exporter has started leave no spans.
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
