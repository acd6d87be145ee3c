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

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.client.ClientSettings;
import org.pinion.client.ClusterClient;
import org.pinion.client.add.FileTree;
import org.pinion.exec.ExecutorsComponent;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.adder.AddParams;
import org.pinion.spi.adder.AddSource;
import org.pinion.spi.exec.MemoryBudget;
import org.pinion.spi.exec.MemoryUse;
import org.pinion.spi.exec.Reservation;

/** Requests that have to wait for memory, and clients that are told to try again. */
@Timeout(60)
class BusyPeerTest {
    private static final String BODY =
            "--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a\"\r\n\r\nhello\r\n--b--\r\n";
    private static final String ADD =
            "POST /add HTTP/1.1\r\nHost: x\r\nConnection: close\r\nContent-Type: multipart/form-data; boundary=b\r\n";

    @TempDir
    Path folder;

    @AutoClose
    private RunningApi api;

    @AutoClose("shutdownNow")
    private final ExecutorService threads = Executors.newCachedThreadPool();

    private final MemoryBudget real = new ExecutorsComponent().memory();

    /** How long the next reservations wait, in place of the server's half minute. */
    private final Queue<Duration> timeouts = new ConcurrentLinkedQueue<>();

    private final Semaphore asked = new Semaphore(0);

    @BeforeEach
    void start() {
        api = new RunningApi(folder, Map.of(), null, new MemoryBudget() {
            @Override
            public CompletableFuture<Reservation> reserve(MemoryUse use, String owner, long bytes, Duration timeout) {
                CompletableFuture<Reservation> wanted =
                        real.reserve(use, owner, bytes, Objects.requireNonNullElse(timeouts.poll(), timeout));
                asked.release();
                return wanted;
            }

            @Override
            public Optional<Reservation> tryReserve(MemoryUse use, String owner, long bytes) {
                return real.tryReserve(use, owner, bytes);
            }

            @Override
            public long totalBytes() {
                return real.totalBytes();
            }

            @Override
            public int reservations(MemoryUse use) {
                return real.reservations(use);
            }
        });
    }

    private Reservation takeAll(MemoryUse use) {
        return real.tryReserve(use, "others", real.totalBytes()).orElseThrow();
    }

    private String add() throws IOException {
        return api.raw(ADD + "Content-Length: " + BODY.length() + "\r\n\r\n" + BODY);
    }

    @Test
    void moreUploadsWaitThanThereAreThreadsWhileOtherRequestsAreServed() throws Exception {
        Reservation others = takeAll(MemoryUse.UPLOAD);
        List<Future<String>> uploads =
                Stream.generate(() -> threads.submit(this::add)).limit(250).toList();
        asked.acquire(uploads.size());

        assertThat(api.ask("GET", "/id")).startsWith("HTTP/1.1 200");
        assertThat(api.ask("GET", "/allocations")).startsWith("HTTP/1.1 20");
        assertThat(api.cluster.addedEntries()).isEmpty();
        others.close();

        for (Future<String> upload : uploads) {
            assertThat(upload.get()).startsWith("HTTP/1.1 200");
        }
        assertThat(real.reservations(MemoryUse.UPLOAD)).isZero();
    }

    @Test
    void anUploadThatHasWaitedTooLongIsToldToTryAgain() throws IOException {
        takeAll(MemoryUse.UPLOAD);
        timeouts.add(Duration.ofMillis(1));

        assertThat(add())
                .startsWith("HTTP/1.1 503")
                .containsOnlyOnce("Retry-After: ")
                .contains("X-Request-Not-Started: true", "the peer is busy");
        assertThat(api.cluster.addedEntries()).isEmpty();
    }

    @Test
    void aSmallUploadDoesNotWaitBehindTheLargeOnesOfItsOwner() throws Exception {
        List<Socket> stalled = new ArrayList<>();
        try {
            while (stalled.size() < 20) {
                Socket client = new Socket("127.0.0.1", api.port());
                stalled.add(client);
                client.getOutputStream()
                        .write((ADD + "Content-Length: 99000000\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
            }
            asked.acquire(stalled.size());
            assertThat(real.reservations(MemoryUse.UPLOAD)).isEqualTo(10);

            assertThat(add()).startsWith("HTTP/1.1 200");
        } finally {
            for (Socket client : stalled) {
                client.close();
            }
        }
    }

    @Test
    @Tag("slow")
    void theClientRepeatsAListing() throws Exception {
        Reservation others = takeAll(MemoryUse.LISTING);
        timeouts.add(Duration.ofMillis(1));
        try (ClusterClient client = api.client()) {
            Future<?> listing = threads.submit(() -> client.allocations("all").close());
            asked.acquire(2);
            others.close();

            listing.get();
        }
    }

    /** The wait is longer than the second after which the client would send its body unasked. */
    @Test
    @Tag("slow")
    void theClientKeepsASourceThatCanBeReadOnlyOnceUntilThePeerWantsIt() throws Exception {
        Reservation others = takeAll(MemoryUse.UPLOAD);
        timeouts.add(Duration.ofMillis(1500));
        Queue<AddSource.Entry> pipe = new ConcurrentLinkedQueue<>(List.of(new AddSource.Entry(
                "piped", AddSource.Kind.FILE, new ByteArrayInputStream(new byte[1000]), Optional.empty())));
        try (ClusterClient client = api.client()) {
            Future<?> add = threads.submit(() -> {
                client.add(pipe::poll, AddParams.DEFAULT, threads, line -> {});
                return null;
            });
            asked.acquire(2);
            assertThat(pipe).hasSize(1);
            others.close();

            add.get();
        }
        assertThat(api.cluster.addedEntries()).containsExactly("FILE piped 1000 bytes");
    }

    /** Like nginx, the proxy asks for the body itself, before the peer has decided. */
    @Test
    @Tag("slow")
    void behindAProxyTheClientReadsItsFilesAgain() throws Exception {
        Reservation others = takeAll(MemoryUse.UPLOAD);
        timeouts.add(Duration.ofMillis(1));
        Path file = Files.writeString(folder.resolve("a.txt"), "hello");
        try (ServerSocket proxy = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
                ClusterClient client = new ClusterClient(
                        ClientSettings.of(Multiaddr.parse("/ip4/127.0.0.1/tcp/" + proxy.getLocalPort())));
                FileTree files = new FileTree(List.of(file), false, false)) {
            Future<?> add = threads.submit(() -> {
                client.add(files, AddParams.DEFAULT, threads, line -> {});
                return null;
            });
            assertThat(relay(proxy)).startsWith("HTTP/1.1 503");
            others.close();
            assertThat(relay(proxy)).startsWith("HTTP/1.1 200");

            add.get();
        }
        assertThat(api.cluster.addedEntries()).containsExactly("FILE a.txt hello");
    }

    private String relay(ServerSocket proxy) throws IOException {
        try (Socket client = proxy.accept()) {
            String head = readUpTo(client, "\r\n\r\n").replace("Expect: 100-continue", "Connection: close");
            client.getOutputStream().write("HTTP/1.1 100 Continue\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            String response = api.raw(head + readUpTo(client, "\r\n0\r\n\r\n"));
            client.getOutputStream().write(response.getBytes(StandardCharsets.UTF_8));
            return response;
        }
    }

    private static String readUpTo(Socket socket, String end) throws IOException {
        StringBuilder text = new StringBuilder();
        while (text.indexOf(end) < 0) {
            text.append((char) socket.getInputStream().readNBytes(1)[0]);
        }
        return text.toString();
    }
}
