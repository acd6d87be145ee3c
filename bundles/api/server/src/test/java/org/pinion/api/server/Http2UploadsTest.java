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

import java.io.InputStream;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Flow;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SubmissionPublisher;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.zip.CRC32;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.common.upload.UploadMemory;
import org.pinion.exec.FairMemoryBudget;
import org.pinion.itests.testkit.Await;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.MemoryUse;
import org.pinion.spi.exec.Reservation;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.HttpSettings;
import org.pinion.spi.http.Route;

/** Uploads over HTTP/2 to a server whose memory budget admits few of them. One test measures the direct memory of the process. */
@Timeout(60)
@Isolated
class Http2UploadsTest {
    private static final long BUDGET_BYTES = 40 << 20;
    private static final int INITIAL_WINDOW_BYTES = 65_535;
    private static final int WINDOW_BYTES = 1 << 20;

    /** The client takes up to two buffers of 16 KiB from a body before it may send them. */
    private static final int CLIENT_BYTES = 32 << 10;

    private static final Duration WAIT = Duration.ofSeconds(20);

    private final ScheduledExecutorService timers = Executors.newSingleThreadScheduledExecutor();
    private final FairMemoryBudget budget = new FairMemoryBudget(BUDGET_BYTES, timers);
    private final Semaphore arrived = new Semaphore(0);
    private final CountDownLatch stallEnds = new CountDownLatch(1);
    private SSLContext tls;
    private ApiServer server;

    private final class Uploads implements HttpApi {
        private final HttpSettings settings;

        Uploads(HttpSettings settings) {
            this.settings = settings;
        }

        @Override
        public String name() {
            return "uploads";
        }

        @Override
        public HttpSettings settings() {
            return settings;
        }

        @Override
        public Optional<MemoryUse> memoryUse(@Nullable Route route, Exchange.Request request) {
            if (!request.path().equals("/upload")) {
                return Optional.empty();
            }
            arrived.release();
            return Optional.of(MemoryUse.UPLOAD);
        }

        @Override
        public List<Route> routes() {
            return List.of(
                    new Route("Ping", "GET", "/ping", exchange -> text(exchange, "")),
                    new Route("Pieces", "GET", "/pieces", this::pieces),
                    new Route("Upload", "POST", "/upload", this::checksum),
                    new Route("Other", "POST", "/other", this::checksum));
        }

        private CompletionStage<Void> pieces(Exchange exchange) throws InterruptedException {
            text(exchange.header("Content-Length", "2"), "a")
                    .toCompletableFuture()
                    .join();
            CompletionStage<Void> last = text(exchange, "b");
            stallEnds.await();
            return last;
        }

        private CompletionStage<Void> checksum(Exchange exchange) throws Exception {
            if (exchange.request().query().containsKey("refuse")) {
                throw new ClusterException(ErrorCode.FORBIDDEN, "refused");
            }
            InputStream body = exchange.body();
            if (exchange.request().query().containsKey("stall")) {
                stallEnds.await();
            }
            CRC32 sum = new CRC32();
            byte[] buffer = new byte[8192];
            for (int size = body.read(buffer); size >= 0; size = body.read(buffer)) {
                sum.update(buffer, 0, size);
            }
            return text(exchange, Long.toString(sum.getValue()));
        }

        private CompletionStage<Void> text(Exchange exchange, String text) {
            return exchange.write(ByteBuffer.wrap(text.getBytes(US_ASCII)));
        }

        @Override
        public void fail(Exchange exchange, int status, String message) {
            var unused = text(exchange.status(status), message);
        }
    }

    /** A request with a random body, which counts the bytes that the client has taken. */
    private final class Upload extends InputStream {
        private final Random random = new Random();
        private final CRC32 sum = new CRC32();
        private final AtomicInteger taken = new AtomicInteger();
        private final int length;
        private final CompletableFuture<HttpResponse<String>> response;

        Upload(HttpClient client, String target, int length) {
            this.length = length;
            response = post(
                    client,
                    target,
                    HttpRequest.BodyPublishers.fromPublisher(
                            HttpRequest.BodyPublishers.ofInputStream(() -> this), length));
        }

        @Override
        public int read() {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] target, int offset, int wanted) {
            byte[] bytes = new byte[Math.min(wanted, length - taken.get())];
            random.nextBytes(bytes);
            sum.update(bytes);
            System.arraycopy(bytes, 0, target, offset, bytes.length);
            taken.addAndGet(bytes.length);
            return bytes.length == 0 ? -1 : bytes.length;
        }

        void awaitSent(int bytes) {
            Await.until(
                    "the client has sent " + bytes, WAIT, () -> taken.get() >= bytes ? "" : "only " + taken, () -> "");
        }

        void assertStored() throws Exception {
            assertThat(response.get(WAIT.toSeconds(), TimeUnit.SECONDS).body())
                    .isEqualTo(Long.toString(sum.getValue()));
        }
    }

    @BeforeEach
    void open(@TempDir Path folder) throws Exception {
        TestCertificate certificate = TestCertificate.of("localhost", "EC");
        tls = certificate.trustedBy("TLSv1.3");
        HttpSettings settings = EchoApi.with(
                EchoApi.settings("/ip4/127.0.0.1/tcp/0"),
                Optional.of(certificate.write(folder)),
                Map.of(),
                Optional.empty());
        server = ApiServer.open(new Uploads(settings), InstantSource.system(), budget);
    }

    @AfterEach
    void close() {
        stallEnds.countDown();
        server.close();
        timers.shutdownNow();
    }

    /** All requests of the returned client share one connection. */
    private HttpClient connect() throws Exception {
        HttpClient client = HttpClient.newBuilder().sslContext(tls).build();
        roundTrip(client);
        return client;
    }

    private void roundTrip(HttpClient client) throws Exception {
        assertThat(client.send(request("/ping").build(), HttpResponse.BodyHandlers.discarding())
                        .version())
                .isEqualTo(HttpClient.Version.HTTP_2);
    }

    private HttpRequest.Builder request(String target) {
        return HttpRequest.newBuilder(URI.create(
                "https://127.0.0.1:" + server.addresses().get(0).value("tcp").orElseThrow() + target));
    }

    private CompletableFuture<HttpResponse<String>> post(
            HttpClient client, String target, HttpRequest.BodyPublisher body) {
        return client.sendAsync(request(target).POST(body).build(), HttpResponse.BodyHandlers.ofString());
    }

    private Reservation exhaustBudget() {
        return budget.reserve(MemoryUse.UPLOAD, "another", BUDGET_BYTES, WAIT).join();
    }

    private double metric(String name, String use) {
        return budget.figures().stream()
                .filter(figure -> figure.name().equals(name) && figure.labels().containsValue(use))
                .findFirst()
                .orElseThrow()
                .value();
    }

    private void awaitMetric(String name, String use, double wanted) {
        Await.until(name, WAIT, () -> metric(name, use) == wanted ? "" : "it is " + metric(name, use), () -> "");
    }

    @Test
    @Tag("slow")
    void waitingUploadsDoNotStarveTheAdmittedOnesOfTheirConnection() throws Exception {
        HttpClient client = connect();
        Reservation all = exhaustBudget();
        List<Upload> uploads = IntStream.range(0, 32)
                .mapToObj(i -> new Upload(client, "/upload", 4 << 20))
                .toList();
        arrived.acquire(uploads.size());
        all.close();
        for (Upload upload : uploads) {
            upload.assertStored();
        }
    }

    @Test
    @Tag("slow")
    void waitingUploadsOfManyConnectionsSendOnlyTheirInitialWindows() throws Exception {
        Reservation all = exhaustBudget();
        Map<HttpClient, Upload> uploads = new HashMap<>();
        for (int i = 0; i < 20; i++) {
            HttpClient client = connect();
            uploads.put(client, new Upload(client, "/upload", 1 << 20));
        }
        for (Map.Entry<HttpClient, Upload> entry : uploads.entrySet()) {
            entry.getValue().awaitSent(INITIAL_WINDOW_BYTES);
            roundTrip(entry.getKey());
        }
        assertThat(uploads.values())
                .allSatisfy(upload ->
                        assertThat(upload.taken).hasValueLessThanOrEqualTo(INITIAL_WINDOW_BYTES + CLIENT_BYTES));
        all.close();
        for (Upload upload : uploads.values()) {
            upload.assertStored();
        }
    }

    @Test
    void anAdmittedUploadSendsAWholeWindowWithoutARoundTripAndReservesIt() throws Exception {
        Upload upload = new Upload(connect(), "/upload?stall", 4 << 20);
        upload.awaitSent(WINDOW_BYTES);
        assertThat(metric("pinion_memory_reserved_bytes", "upload"))
                .isEqualTo(UploadMemory.bytes(4 << 20) + WINDOW_BYTES);
        stallEnds.countDown();
        upload.assertStored();
        awaitMetric("pinion_memory_reserved_bytes", "upload", 0);
    }

    @Test
    void anotherRequestReservesItsWindowIfMemoryIsFreeAndProceedsWithoutIt() throws Exception {
        HttpClient client = connect();
        Upload first = new Upload(client, "/other?stall", 2 << 20);
        first.awaitSent(WINDOW_BYTES);
        exhaustBudget();
        Upload second = new Upload(client, "/other?stall", 2 << 20);
        second.awaitSent(INITIAL_WINDOW_BYTES);
        new Upload(client, "/other", 2 << 20).assertStored();
        assertThat(second.taken).hasValueLessThanOrEqualTo(INITIAL_WINDOW_BYTES + CLIENT_BYTES);
        assertThat(metric("pinion_memory_reserved_bytes", "prefetch")).isEqualTo(WINDOW_BYTES);
        stallEnds.countDown();
        first.assertStored();
        second.assertStored();
        awaitMetric("pinion_memory_reserved_bytes", "prefetch", 0);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 20_000, INITIAL_WINDOW_BYTES, INITIAL_WINDOW_BYTES + 1, 70_000, 300_000})
    @Tag("slow")
    void anUploadThatHasWaitedIsReadOrRefusedWhateverItsLength(int length) throws Exception {
        HttpClient client = connect();
        Reservation all = exhaustBudget();
        Upload stored = new Upload(client, "/upload", length);
        Upload refused = new Upload(client, "/upload?refuse", length);
        awaitMetric("pinion_memory_waiting", "upload", 2);
        roundTrip(client);
        all.close();
        stored.assertStored();
        assertThat(refused.response.get().statusCode()).isEqualTo(403);
    }

    @Test
    @Tag("slow")
    void smallFramesOfAWaitingUploadDoNotKeepTheBuffersOfOtherRequests() throws Exception {
        HttpClient client = connect();
        Reservation all = exhaustBudget();
        CRC32 sum = new CRC32();
        CompletableFuture<HttpResponse<String>> waiting;
        try (SubmissionPublisher<ByteBuffer> trickle =
                new SubmissionPublisher<>(Runnable::run, Flow.defaultBufferSize())) {
            waiting = post(client, "/upload", HttpRequest.BodyPublishers.fromPublisher(trickle));
            Await.until("the body is sent", WAIT, () -> trickle.hasSubscribers() ? "" : "not yet", () -> "");
            long before = directBytes();
            for (int i = 0; i < 500; i++) {
                trickle.submit(ByteBuffer.wrap(new byte[] {(byte) i}));
                sum.update(i);
                new Upload(client, "/other", 20_000).assertStored();
            }
            Await.until(
                    "the buffers are free",
                    Duration.ofSeconds(5),
                    () -> directBytes() - before < 3 << 20 ? "" : directBytes() - before + " bytes are kept",
                    () -> "");
        }
        all.close();
        assertThat(waiting.get().body()).isEqualTo(Long.toString(sum.getValue()));
    }

    @Test
    void theLastAnnouncedByteOfAResponseEndsItsStream() throws Exception {
        assertThat(connect().sendAsync(request("/pieces").build(), HttpResponse.BodyHandlers.ofString()))
                .succeedsWithin(Duration.ofSeconds(5))
                .extracting(HttpResponse::body)
                .isEqualTo("ab");
    }

    private static long directBytes() {
        System.gc();
        return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .filter(pool -> pool.getName().equals("direct"))
                .mapToLong(BufferPoolMXBean::getMemoryUsed)
                .sum();
    }
}
