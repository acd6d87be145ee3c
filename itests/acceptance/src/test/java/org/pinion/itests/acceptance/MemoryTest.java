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
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** A container of the size that docs/deploy/servers.md names is enough for a peer under large work. */
@LongTest
class MemoryTest {
    private static final int PIECE_BYTES = 1 << 20;
    private static final int PIECES = 1000;
    private static final int FILES = 50_000;
    private static final int PINS = 300_000;
    private static final int CLIENTS = 64;
    private static final int READERS = 200;

    @TempDir
    Path folder;

    @Test
    void aPeerUnderLargeWorkStaysBelowTheMemoryThatTheDocsNameForContainers() throws Exception {
        Matcher named = Pattern.compile("Give a container ([0-9]+) MiB")
                .matcher(Files.readString(Path.of("../../docs/deploy/servers.md")));
        assertThat(named.find()).isTrue();
        long limit = Long.parseLong(named.group(1)) << 20;
        try (TestPeer peer = new TestPeer("large", folder.resolve("large"))
                .initUnhurried(TestCluster.SECRET, json -> {})
                .with("PINION_MEMORY", named.group(1) + "MiB")
                .start()) {
            addOneGigabyte(peer);
            look(peer, "an add of 1 GB", limit);
            addSmallFiles(peer);
            look(peer, "50,000 small files", limit);
            pinMany(peer);
            look(peer, "300,000 pins", limit);
            listAtOnce(peer, "/allocations");
            look(peer, "64 clients that list them", limit);
            listAtOnce(peer, "/pins?local=true");
            look(peer, "64 clients that ask for their status", limit);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 16})
    void aPeerWith512MiBSurvivesALargeAddAndACrowdOfReaders(int cores) throws Exception {
        try (TestPeer peer = new TestPeer("small", folder.resolve("small"))
                .initUnhurried(TestCluster.SECRET, TestPeer::serveAllApis)
                .with("PINION_JAVA_OPTS", "-XX:MaxRAM=512m -XX:ActiveProcessorCount=" + cores)
                .start()) {
            assertThat(peer.log()).contains("sized for " + cores + " cores and 512 MiB");
            String cid = addOneGigabyte(peer);
            addSmallFiles(peer);
            readAtOnce(URI.create("http://127.0.0.1:" + peer.port("gateway") + "/ipfs/" + cid));
            look(peer, "an add of 1 GB and " + READERS + " readers", 512 << 20);
        }
    }

    /** Each reader gets another part of the large file. */
    private static void readAtOnce(URI file) {
        HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        int bytes = PIECES / READERS * PIECE_BYTES;
        List<CompletableFuture<Long>> checksums = new ArrayList<>();
        for (long from = 0; checksums.size() < READERS; from += bytes) {
            CRC32 checksum = new CRC32();
            HttpRequest request = HttpRequest.newBuilder(file)
                    .header("Range", "bytes=" + from + "-" + (from + bytes - 1))
                    .build();
            checksums.add(client.sendAsync(
                            request, BodyHandlers.ofByteArrayConsumer(part -> part.ifPresent(checksum::update)))
                    .thenApply(response -> checksum.getValue()));
        }
        Random random = new Random(1);
        byte[] part = new byte[bytes];
        for (CompletableFuture<Long> checksum : checksums) {
            random.nextBytes(part);
            CRC32 expected = new CRC32();
            expected.update(part);
            assertThat(checksum).succeedsWithin(Duration.ofMinutes(3)).isEqualTo(expected.getValue());
        }
    }

    private static void look(TestPeer peer, String after, long limit) throws Exception {
        PeerUse use = PeerUse.of(peer);
        System.out.println("memory after " + after + ": " + use);
        assertThat(use.highestResidentBytes()).as(after).isLessThan(limit);
    }

    private static String addOneGigabyte(TestPeer peer) throws Exception {
        Random random = new Random(1);
        byte[] piece = new byte[PIECE_BYTES];
        AddRequest.Answer answer = AddRequest.send(peer.apiPort(), "", out -> {
            AddRequest.part(out, "large", "application/octet-stream");
            for (int i = 0; i < PIECES; i++) {
                random.nextBytes(piece);
                out.write(piece);
            }
            out.write("\r\n".getBytes(StandardCharsets.US_ASCII));
            AddRequest.end(out);
        });
        assertThat(answer.error()).isEmpty();
        return answer.lines().get(0).path("cid").asText();
    }

    private static void addSmallFiles(TestPeer peer) throws Exception {
        AddRequest.Answer answer = AddRequest.send(peer.apiPort(), "wrap-with-directory=true", out -> {
            for (int i = 0; i < FILES; i++) {
                AddRequest.file(out, "file" + i, ("small " + i).getBytes(StandardCharsets.US_ASCII));
            }
            AddRequest.end(out);
        });
        assertThat(answer.error()).isEmpty();
        assertThat(answer.lines()).hasSize(FILES + 1);
    }

    /** Their content is in the CIDs. */
    private static void pinMany(TestPeer peer) throws Exception {
        StringBuilder pins = new StringBuilder();
        for (int i = 0; i < PINS; i++) {
            pins.append(String.format("{\"cid\":\"f01550010%032x\",\"name\":\"pin %d\"}\n", i, i));
        }
        assertThat(lines(peer, "POST /bulk/pin", pins.toString())).isGreaterThanOrEqualTo(PINS);
        assertThat(peer.get("/allocations?limit=1").body()).contains("\"cid\"");
    }

    private static void listAtOnce(TestPeer peer, String path) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
        try {
            List<Future<Long>> all = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                all.add(threads.submit(() -> lines(peer, "GET " + path, "")));
            }
            for (Future<Long> one : all) {
                assertThat(one.get()).isGreaterThan(PINS);
            }
        } finally {
            threads.shutdownNow();
        }
    }

    /** How many lines an answer has, which comes while the request is sent. */
    private static long lines(TestPeer peer, String request, String body) throws Exception {
        byte[] content = body.getBytes(StandardCharsets.US_ASCII);
        String head = request + " HTTP/1.1\r\nHost: x\r\nConnection: close\r\nContent-Type: application/x-ndjson"
                + "\r\nContent-Length: " + content.length + "\r\n\r\n";
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), peer.apiPort())) {
            OutputStream out = socket.getOutputStream();
            out.write(head.getBytes(StandardCharsets.US_ASCII));
            CompletableFuture<Void> sending = CompletableFuture.runAsync(() -> {
                try {
                    out.write(content);
                } catch (IOException broken) {
                    throw new UncheckedIOException(broken);
                }
            });
            InputStream in = socket.getInputStream();
            byte[] buffer = new byte[1 << 16];
            long lines = 0;
            for (int size = in.read(buffer); size >= 0; size = in.read(buffer)) {
                for (int i = 0; i < size; i++) {
                    lines += buffer[i] == '\n' ? 1 : 0;
                }
            }
            sending.join();
            return lines;
        }
    }
}
