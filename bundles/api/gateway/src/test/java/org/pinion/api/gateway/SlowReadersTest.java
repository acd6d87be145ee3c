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
package org.pinion.api.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.itests.testkit.RunningNode.text;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.RunningNode;
import org.pinion.spi.exec.MemoryUse;
import org.pinion.spi.exec.Reservation;

/** Clients that read slowly, or not at all, at the gateway and at Kubo's RPC API. */
@Timeout(120)
class SlowReadersTest {
    /** More than the socket buffers hold. */
    private static final int FILM_BYTES = 8 << 20;

    private static final Duration LIMIT = Duration.ofSeconds(60);

    @RegisterExtension
    static final RunningNode node = RunningNode.withGateway();

    private static final byte[] FILM = new byte[FILM_BYTES];
    private static String film;

    private final List<AutoCloseable> opened = new ArrayList<>();

    @BeforeAll
    static void addFilm() throws Exception {
        new Random(1).nextBytes(FILM);
        film = RunningNode.lines(text(node.upload("add", FILM)))
                .get(0)
                .path("Hash")
                .asText();
    }

    @AfterEach
    void allMemoryIsReturned() throws Exception {
        for (AutoCloseable one : opened) {
            one.close();
        }
        Await.until(
                "no download has memory",
                LIMIT,
                () -> Stream.of(MemoryUse.values())
                        .filter(use -> node.memory().reservations(use) > 0)
                        .map(MemoryUse::name)
                        .collect(Collectors.joining(" ")),
                () -> "");
    }

    private static int port(String request) {
        return request.startsWith("GET") ? node.gatewayPort() : node.rpcPort();
    }

    /** HTTP/1.0 has no chunks, so the body is all that follows the head. */
    private Socket request(String request) throws IOException {
        Socket socket = new Socket();
        opened.add(socket);
        socket.setReceiveBufferSize(32 << 10);
        socket.connect(new InetSocketAddress("127.0.0.1", port(request)));
        socket.getOutputStream()
                .write((request.replace("FILM", film) + " HTTP/1.0\r\nHost: 127.0.0.1\r\n\r\n")
                        .getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    private static InputStream body(Socket socket) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            head.append((char) socket.getInputStream().readNBytes(1)[0]);
        }
        assertThat(head).matches("(?s)HTTP/1.. 20[06].*");
        return socket.getInputStream();
    }

    private void take(MemoryUse use, long bytes) {
        for (int owner = 0; ; owner++) {
            Optional<Reservation> more = node.memory().tryReserve(use, "test " + owner, bytes);
            if (more.isEmpty()) {
                return;
            }
            opened.add(more.get());
        }
    }

    private static void awaitNoThreadWorks() {
        Await.until(
                "no thread waits for a client",
                LIMIT,
                () -> Thread.getAllStackTraces().entrySet().stream()
                        .filter(thread -> Stream.of(thread.getValue())
                                .anyMatch(frame -> frame.getClassName().startsWith("org.pinion.api.common")))
                        .map(thread -> thread.getKey().getName())
                        .findAny()
                        .orElse(""),
                () -> "");
    }

    @Test
    @Tag("slow")
    void moreViewersThanThreadsAllPlayAndAPageLoads() throws Exception {
        List<InputStream> viewers = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            viewers.add(body(request("GET /ipfs/FILM")));
        }
        awaitNoThreadWorks();

        assertThat(text(node.get("/ipfs/" + node.putFile("a page")))).isEqualTo("a page");
        for (InputStream viewer : viewers) {
            assertThat(viewer.readNBytes(1000)).isEqualTo(Arrays.copyOf(FILM, 1000));
        }
        assertThat(viewers.get(299).readAllBytes()).isEqualTo(Arrays.copyOfRange(FILM, 1000, FILM_BYTES));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET /ipfs/FILM",
                "GET /ipfs/FILM?format=car",
                "GET /ipfs/FILM?format=car&dag-scope=entity&entity-bytes=1000:*",
                "POST /api/v0/cat?arg=FILM&arg=FILM&offset=5000000&length=9000000",
                "POST /api/v0/files/read?arg=/ipfs/FILM&offset=77",
                "POST /api/v0/get?arg=FILM&compress=true&compression-level=1",
                "POST /api/v0/dag/export?arg=FILM"
            })
    @Tag("slow")
    void aReaderWithoutMemoryForItsBlockGetsTheSameBytes(String request) throws Exception {
        byte[] expected = body(request(request)).readAllBytes();
        assertThat(expected.length).isGreaterThan(FILM_BYTES - 100);
        take(MemoryUse.KEPT_BLOCK, 1 << 10);

        InputStream slow = body(request(request));
        awaitNoThreadWorks();

        assertThat(slow.readAllBytes()).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET /ipfs/FILM?format=tar", "POST /api/v0/get?arg=FILM"})
    void aTarArchivePausesWithoutAThread(String request) throws Exception {
        InputStream slow = body(request(request));
        awaitNoThreadWorks();

        assertThat(Arrays.copyOfRange(slow.readAllBytes(), 512, 512 + FILM_BYTES))
                .isEqualTo(FILM);
    }

    @Test
    void aDownloadWaitsForMemoryWhileAPageLoads() throws Exception {
        take(MemoryUse.DOWNLOAD, 1 << 20);
        Socket waiting = request("GET /ipfs/FILM");
        Reservation held = (Reservation) opened.get(0);
        Await.until("the download waits", LIMIT, () -> held.isContended() ? "" : "nothing waits", () -> "");

        assertThat(text(node.get("/ipfs/" + node.putFile("another page")))).isEqualTo("another page");
        assertThat(waiting.getInputStream().available()).isZero();
        held.close();

        assertThat(body(waiting).readAllBytes()).isEqualTo(FILM);
    }

    @Test
    @Tag("slow")
    void aClientThatHasStoppedReadingGivesWayToOneThatWaits() throws Exception {
        // In such a crowd the send buffers are small, so a pause shows soon.
        take(MemoryUse.DOWNLOAD, 24 << 10);
        opened.remove(0).close();
        InputStream stalled = body(request("GET /ipfs/FILM"));

        InputStream next = body(request("GET /ipfs/FILM"));

        assertThat(next.readAllBytes()).isEqualTo(FILM);
        assertThatThrownBy(stalled::readAllBytes).hasMessageContaining("reset");
    }

    @Test
    @Tag("slow")
    void smallCommandsGetThroughBesideMoreStalledListingsThanThreads() throws Exception {
        Cid endless = node.putFile("leaf");
        for (int level = 0; level < 30; level++) {
            endless = node.putDirectory(RunningNode.link("a", endless), RunningNode.link("b", endless));
        }
        // Long lines fill the sockets' buffers soon.
        String listing = "POST /api/v0/refs?recursive=true&format=" + "x".repeat(3000) + "&arg=" + endless;
        for (int i = 0; i < 350; i++) {
            request(listing);
        }
        Await.until(
                "the client has its share of the listings",
                LIMIT,
                () -> node.memory().reservations(MemoryUse.LISTING) == 72 ? "" : "it has not",
                () -> "");

        assertThat(node.call("cat?arg=" + node.putFile("small"))).isEqualTo("small");
    }
}
