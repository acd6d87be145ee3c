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
package org.pinion.api.restapi;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.config.FollowerTemplate;
import org.pinion.spi.config.internal.FollowerTemplates;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.Payload;
import org.pinion.spi.endpoint.internal.EndpointRegistry;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.http.Exchange;

/** The endpoints without a section and without a listener. */
@Timeout(60)
class InProcessCallsTest {
    private final TestServices services = new TestServices();
    private final MemoryCluster cluster = new MemoryCluster();
    private final PeerEndpoints endpoints = new PeerEndpoints(services.context(), new TestExecutors());

    @AfterEach
    void close() {
        endpoints.close();
    }

    private MemoryExchange call(String method, String path) {
        MemoryExchange exchange = new MemoryExchange(method, path);
        services.part(EndpointRegistry.class)
                .get()
                .dispatch(exchange)
                .toCompletableFuture()
                .join();
        return exchange;
    }

    @Test
    void pinsAndLists() {
        services.put(Pinset.class, cluster);
        Cid cid = MemoryCluster.cid("one");

        assertThat(call("GET", "/allocations").status).isEqualTo(204);
        assertThat(call("POST", "/pins/ipfs/" + cid).status).isEqualTo(200);
        MemoryExchange list = call("GET", "/allocations");
        assertThat(list.written.toString()).contains(cid.toString()).hasLineCount(1);
        assertThat(list.fields).containsEntry("X-Stream-Error", "");
    }

    @Test
    void failuresHaveTheFormOfTheApi() {
        assertThat(call("GET", "/nothing").status).isEqualTo(404);
        assertThat(call("PUT", "/state").fields).containsEntry("Allow", "GET, POST");
        MemoryExchange missing = call("GET", "/allocations");
        assertThat(missing.status).isEqualTo(503);
        assertThat(missing.written.toString()).startsWith("{\"code\":503,\"message\":\"Pinset is not available");
    }

    @Test
    void aFailureInAStreamIsInTheTrailer() {
        endpoints.add(() -> List.of(Endpoint.get("Rows", "/rows", "")
                .response(Payload.lines(ApiSchema.INTEGER))
                .json(call -> Cursor.of(List.of("1", "x")).map(Integer::valueOf))));

        MemoryExchange rows = call("GET", "/rows");

        assertThat(rows.written.toString()).isEqualTo("1\n");
        assertThat(rows.fields.get("X-Stream-Error")).contains("\"x\"");
    }

    @Test
    void aWaitingCallEndsWithTheBundle() {
        endpoints.add(() -> List.of(Endpoint.get("Wait", "/wait", "").raw(exchange -> {
            CompletableFuture<Void> ended = new CompletableFuture<>();
            exchange.onStop(() -> ended.complete(null));
            return ended;
        })));
        CompletableFuture<Void> call =
                endpoints.dispatch(new MemoryExchange("GET", "/wait")).toCompletableFuture();
        assertThat(call).isNotDone();

        endpoints.close();

        assertThat(call).isCompleted();
    }

    @Test
    void theShellGetsTheFollowerTemplate() {
        services.put(
                FollowerTemplates.class,
                () -> CompletableFuture.completedFuture(new FollowerTemplate("{}", List.of())));

        assertThat(call("POST", "/config/follower-template").status).isEqualTo(200);
    }

    private static final class MemoryExchange implements Exchange {
        final Map<String, String> fields = new HashMap<>();
        final StringBuilder written = new StringBuilder();
        int status = 200;
        private final Request request;

        MemoryExchange(String method, String path) {
            request = new Request(method, path, Map.of(), Map.of(), Map.of(), path, "shell");
        }

        @Override
        public Request request() {
            return request;
        }

        @Override
        public InputStream body() {
            return InputStream.nullInputStream();
        }

        @Override
        public CompletionStage<Optional<ByteBuffer>> read() {
            return CompletableFuture.completedFuture(Optional.empty());
        }

        @Override
        public Exchange status(int code) {
            status = code;
            return this;
        }

        @Override
        public Exchange header(String name, String value) {
            fields.put(name, value);
            return this;
        }

        @Override
        public Exchange announceTrailer(String name) {
            return this;
        }

        @Override
        public Exchange trailer(String name, String value) {
            return header(name, value);
        }

        @Override
        public CompletionStage<Void> write(ByteBuffer data) {
            written.append(StandardCharsets.UTF_8.decode(data));
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public boolean isCommitted() {
            return !written.isEmpty();
        }
    }
}
