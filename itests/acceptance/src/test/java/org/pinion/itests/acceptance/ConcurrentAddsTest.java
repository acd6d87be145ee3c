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
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.itests.acceptance.ContentCluster.Content;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.SharedClusters;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.UsesSharedCluster;

/** More clients add at one peer than it and the holders have streams. */
@UsesSharedCluster({SharedClusters.Kind.CRDT, SharedClusters.Kind.RAFT})
@LongTest
class ConcurrentAddsTest {
    private static final int CLIENTS = 120;
    private static final int FILES = 500;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ExecutorService clients = Executors.newFixedThreadPool(CLIENTS);

    @AfterEach
    void stopClients() {
        clients.shutdownNow();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noAddOfACrowdLosesAHolder(boolean raft, SharedClusters shared, @TempDir Path folder) throws Exception {
        ContentCluster cluster = ContentCluster.of(raft ? shared.raft() : shared.crdt(), folder);
        cluster.reconfigure(ForwardingScenario::keepMetrics);
        List<String> texts = IntStream.range(0, FILES)
                .mapToObj(i -> ("file " + i + "\n").repeat(200))
                .toList();

        List<Future<JsonNode>> lines = clients.invokeAll(texts.stream()
                .<Callable<JsonNode>>map(text -> () -> add(cluster, raft, text))
                .toList());

        cluster.collectGarbage();
        for (int i = 0; i < FILES; i++) {
            JsonNode line = lines.get(i).get();
            Content content =
                    new Content(line.path("cid").asText(), texts.get(i).getBytes(StandardCharsets.UTF_8));
            List<String> named = new ArrayList<>();
            line.path("allocations").forEach(peer -> named.add(peer.asText()));
            assertThat(named).as("%s", line).hasSizeGreaterThanOrEqualTo(2);
            assertThat(cluster.holders(content)).extracting(TestPeer::id).containsAll(named);
        }
        assertThat(cluster.logs()).doesNotContain("no more fit");
    }

    @Test
    void aCrowdOfLargeUploadsThatExceedsTheHeapIsStored(SharedClusters shared, @TempDir Path folder) throws Exception {
        ContentCluster cluster = ContentCluster.of(shared.crdt(), folder);
        List<Callable<String>> adds = new ArrayList<>();
        for (int i = 0; i < 64; i++) {
            byte[] bytes = new byte[5 << 20];
            new SplittableRandom(i).nextBytes(bytes);
            Path file = Files.write(folder.resolve("upload" + i), bytes);
            adds.add(() -> cluster.peer(0)
                    .ctl("add", "-Q", "--rmin", "2", "--rmax", "2", file.toString())
                    .expectSuccess()
                    .strip());
        }

        List<Future<String>> cids = clients.invokeAll(adds);

        for (int i = 0; i < cids.size(); i++) {
            Content content = new Content(cids.get(i).get(), Files.readAllBytes(folder.resolve("upload" + i)));
            assertThat(cluster.holders(content)).hasSizeGreaterThanOrEqualTo(2);
        }
    }

    /** Repeats the request only while the peer turns it away for lack of memory. */
    private JsonNode add(ContentCluster cluster, boolean needsToken, String text) throws IOException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:"
                        + cluster.peer(0).apiPort() + "/add?replication-min=2&replication-max=3&stream-channels=false"))
                .timeout(ContentCluster.LIMIT)
                .header("Content-Type", "multipart/form-data; boundary=part")
                .POST(HttpRequest.BodyPublishers.ofString(
                        "--part\r\nContent-Disposition: form-data; name=\"file\"; filename=\"f\"\r\n\r\n" + text
                                + "\r\n--part--\r\n"));
        if (needsToken) {
            request.header("Authorization", "Bearer " + SharedClusters.ADMIN_TOKEN);
        }
        AtomicReference<String> body = new AtomicReference<>();
        cluster.await("the add is admitted", () -> {
            body.set(http.send(request.build(), HttpResponse.BodyHandlers.ofString())
                    .body());
            return body.get().contains("the peer is busy") ? body.get() : "";
        });
        assertThat(body.get()).startsWith("[");
        return JSON.readTree(body.get()).get(0);
    }
}
