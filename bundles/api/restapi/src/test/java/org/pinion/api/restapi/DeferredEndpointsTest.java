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

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Payload;

class DeferredEndpointsTest {
    private final AtomicInteger asked = new AtomicInteger();
    private final RunningApi.Shipped shipped = () -> {
        asked.incrementAndGet();
        return greeting("shipped");
    };
    private RunningApi api;

    private static List<Endpoint> greeting(String from, Parameter... parameters) {
        return List.of(Endpoint.get("Greeting", "/greeting", "Greets")
                .parameters(parameters)
                .response(Payload.json(ApiSchema.OBJECT))
                .json(call -> Map.of("from", from)));
    }

    @BeforeEach
    void start(@TempDir Path folder) {
        api = new RunningApi(folder);
        api.endpoints.add(shipped);
    }

    @AfterEach
    void stop() {
        api.close();
    }

    @Test
    void builtInRoutesAskNoProviderAndConcurrentFirstRequestsAreAllServed() throws Exception {
        assertThat(api.ask("GET", "/version")).startsWith("HTTP/1.1 200");
        assertThat(asked).hasValue(0);

        ExecutorService clients = Executors.newCachedThreadPool();
        try {
            Callable<String> request = () -> api.ask("GET", "/greeting");
            for (Future<String> response : clients.invokeAll(Collections.nCopies(16, request))) {
                assertThat(response.get()).startsWith("HTTP/1.1 200").contains("shipped");
            }
        } finally {
            clients.shutdownNow();
        }
        assertThat(asked).hasValue(1);
    }

    @Test
    void theFirstRequestNeedsCredentialsLikeAnyOther(@TempDir Path folder) throws IOException {
        try (RunningApi guarded = new RunningApi(folder, Map.of(), "{\"admin\":\"correct horse\"}")) {
            guarded.endpoints.add(shipped);

            assertThat(guarded.ask("GET", "/greeting")).startsWith("HTTP/1.1 401");
        }
    }

    @Test
    void theOpenApiDocumentIsComplete() throws IOException {
        assertThat(api.ask("GET", "/openapi.json")).contains("/greeting");
    }

    @Test
    void aProviderThatHasStoppedIsNeverAsked() throws IOException {
        api.endpoints.remove(shipped);

        assertThat(api.ask("GET", "/greeting")).startsWith("HTTP/1.1 404");
        assertThat(asked).hasValue(0);
    }

    @Test
    void aThirdPartyCannotTakeADeferredRouteAndLearnsThatAtOnce() throws IOException {
        api.endpoints.add(() -> greeting("third party"));

        assertThat(api.endpoints.problems()).hasSize(1);
        assertThat(api.ask("GET", "/greeting")).contains("shipped");
    }

    @Test
    void anEndpointIsRefusedIfTheLogsDidNotKnowItsSecret() throws IOException {
        api.endpoints.remove(shipped);
        RunningApi.Shipped withSecret = () -> greeting(
                "shipped", Parameter.query("word", ApiSchema.STRING, "A word").asSecret());
        api.endpoints.add(withSecret);

        assertThat(api.ask("GET", "/greeting")).startsWith("HTTP/1.1 404");
        assertThat(api.endpoints.problems().toString()).contains("[word]");
    }
}
