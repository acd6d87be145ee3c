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
package org.pinion.api.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.api.server.dispatch.RequestWorkers;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.HttpSettings;
import org.pinion.spi.http.Route;
import org.pinion.spi.http.internal.NonBlockingHandler;

/** Handlers that block never stop the selector. */
@Timeout(60)
class BlockedWorkersTest {
    private static final CompletionStage<Void> DONE = CompletableFuture.completedFuture(null);
    private static final String OK = "HTTP/1.1 200";

    /** More than the socket buffers hold, so the write completes only when the client reads. */
    private static final int LARGE_BYTES = 16 << 20;

    @TempDir
    Path folder;

    private final Semaphore blocked = new Semaphore(0);
    private final CountDownLatch release = new CountDownLatch(1);
    private final Semaphore writing = new Semaphore(0);
    private final Semaphore written = new Semaphore(0);
    private final Semaphore gone = new Semaphore(0);
    private final List<Socket> clients = new ArrayList<>();
    private HttpSettings settings = EchoApi.settings("/ip4/127.0.0.1/tcp/0");
    private ApiServer server;

    private final class Api implements HttpApi {
        @Override
        public String name() {
            return "blocking";
        }

        @Override
        public HttpSettings settings() {
            return settings;
        }

        @Override
        public List<Route> routes() {
            return List.of(
                    new Route("Block", "GET", "/block", exchange -> block()),
                    new Route("Watch", "GET", "/watch", exchange -> {
                        exchange.onStop(gone::release);
                        return block();
                    }),
                    new Route("Large", "GET", "/large", exchange -> {
                        writeLarge(exchange).toCompletableFuture().get();
                        written.release();
                        return block();
                    }),
                    new Route(
                            "LargeThenBlock",
                            "GET",
                            "/large-then-block",
                            exchange -> writeLarge(exchange).thenCompose(done -> block())),
                    new Route("Thread", "GET", "/thread", (NonBlockingHandler) BlockedWorkersTest::nameThread),
                    new Route("Health", "GET", "/health", (NonBlockingHandler) exchange -> DONE));
        }

        @Override
        public void fail(Exchange exchange, int status, String message) {
            exchange.status(status);
        }
    }

    private CompletionStage<Void> block() {
        blocked.release();
        try {
            release.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return DONE;
    }

    private CompletionStage<Void> writeLarge(Exchange exchange) {
        CompletionStage<Void> write = exchange.write(ByteBuffer.allocate(LARGE_BYTES));
        writing.release();
        return write;
    }

    private static CompletionStage<Void> nameThread(Exchange exchange) {
        return exchange.write(US_ASCII.encode(Thread.currentThread().getName()));
    }

    private void open() throws IOException {
        server = ApiServer.open(new Api(), InstantSource.system());
    }

    @AfterEach
    void close() throws IOException {
        release.countDown();
        for (Socket client : clients) {
            client.close();
        }
        server.close();
    }

    private Socket request(String path) throws IOException {
        Socket client = Surroundings.socket(server.addresses().get(0));
        clients.add(client);
        client.setSoTimeout(30_000);
        client.getOutputStream().write(("GET " + path + " HTTP/1.1\r\nHost: x\r\n\r\n").getBytes(US_ASCII));
        return client;
    }

    private static String status(Socket client) throws IOException {
        return new String(client.getInputStream().readNBytes(OK.length()), US_ASCII);
    }

    /** One at a time, so that the listen backlog does not overflow. */
    private void blockWorkers(int count) throws Exception {
        for (int i = 0; i < count; i++) {
            request("/block");
            blocked.acquire();
        }
    }

    @Test
    @Tag("slow")
    void withAllWorkersBlockedTheServerAcceptsAnswersProbesAndRecovers() throws Exception {
        Path log = folder.resolve("http.log");
        settings = EchoApi.with(settings, Optional.empty(), Map.of(), Optional.of(log));
        open();
        blockWorkers(RequestWorkers.MAX_THREADS);
        request("/block");

        assertThat(Surroundings.get(server.addresses().get(0), "/health")).startsWith(OK);
        assertThat(blocked.availablePermits())
                .as("requests beyond the pool's size")
                .isZero();
        assertThat(log).as("lines written by the selector").isEmptyFile();

        release.countDown();
        for (Socket client : clients) {
            assertThat(status(client)).isEqualTo(OK);
        }
        assertThat(status(request("/block"))).isEqualTo(OK);
        assertThat(Surroundings.logWith(log, "GET /health")).contains("GET /health");
    }

    @Test
    @Tag("slow")
    void withAllWorkersBlockedAWriteCompletesAndADisconnectIsNoticed() throws Exception {
        open();
        Socket reader = request("/large");
        Socket leaver = request("/watch");
        writing.acquire();
        blocked.acquire();
        blockWorkers(RequestWorkers.MAX_THREADS - 2);

        reader.getInputStream().skipNBytes(LARGE_BYTES);
        written.acquire();
        assertThat(gone.availablePermits()).isZero();
        leaver.close();
        gone.acquire();
    }

    @Test
    void aContinuationThatBlocksDoesNotRunOnTheSelector() throws Exception {
        open();
        InputStream response = request("/large-then-block").getInputStream();
        writing.acquire();
        response.skipNBytes(LARGE_BYTES);
        blocked.acquire();

        assertThat(status(request("/health"))).isEqualTo(OK);
    }

    @Test
    void aNonBlockingRouteRunsOnAnIoThreadAlsoWhenAPasswordIsChecked() throws Exception {
        open();
        assertThat(Surroundings.get(server.addresses().get(0), "/thread")).contains("pinion-api-server-blocking-io-");
        server.close();

        settings = EchoApi.with(settings, Optional.empty(), Map.of("u", "p"), Optional.empty());
        open();
        assertThat(Surroundings.get(server.addresses().get(0), "/thread", "Authorization: Basic dTpw\r\n"))
                .contains("pinion-api-server-blocking-io-");
    }

    @Test
    void aFullQueueRefusesTasksUntilTheWorkersCatchUp() throws Exception {
        open();
        RequestWorkers workers = new RequestWorkers("full", 30_000);
        workers.start();
        try {
            for (int i = 0; i < RequestWorkers.MAX_THREADS; i++) {
                assertThat(workers.offer(this::block)).isTrue();
            }
            blocked.acquire(RequestWorkers.MAX_THREADS);
            for (int i = 0; i < RequestWorkers.MAX_QUEUED; i++) {
                assertThat(workers.offer(written::release)).isTrue();
            }
            assertThat(workers.offer(written::release)).isFalse();

            release.countDown();
            written.acquire(RequestWorkers.MAX_QUEUED);
            assertThat(workers.offer(written::release)).isTrue();
        } finally {
            release.countDown();
            workers.stop();
        }
    }
}
