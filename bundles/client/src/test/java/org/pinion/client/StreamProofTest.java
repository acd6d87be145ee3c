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
package org.pinion.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.adder.AddParams;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.http.internal.StreamEnd;

/** What the client accepts as proof that a stream is complete. */
@Timeout(60)
class StreamProofTest {
    private static final String PROMISE = "X-Stream-End: record\r\n";
    private static final String NGINX = "Server: nginx\r\n";
    private static final String LINE = "{\"cid\":\"bafkqaaa\",\"type\":\"pin\"}\n";
    private static final String EMPTY_TRAILER = "X-Stream-Error: \r\n";

    /** A complete HTTP response, with one chunk for each piece. */
    private static String stream(String headers, String trailers, String... pieces) {
        StringBuilder text = new StringBuilder(
                RawServer.OK + headers + "Trailer: X-Stream-Error\r\nTransfer-Encoding: chunked\r\n\r\n");
        for (String piece : pieces) {
            text.append(Integer.toHexString(piece.getBytes(UTF_8).length) + "\r\n" + piece + "\r\n");
        }
        return text + "0\r\n" + trailers + "\r\n";
    }

    private static String end(String error) {
        return new String(StreamEnd.encode(error), UTF_8);
    }

    private static String export(String response) {
        try (RawServer server = new RawServer((head, out) -> RawServer.write(out, response));
                ClusterClient client = new ClusterClient(ClientSettings.of(server.address()));
                Cursor<String> lines = client.exportState()) {
            StringBuilder all = new StringBuilder();
            for (String next = lines.next(); next != null; next = lines.next()) {
                all.append(next);
            }
            return all.toString();
        }
    }

    private static int count(String response) {
        try (RawServer server = new RawServer((head, out) -> RawServer.write(out, response));
                ClusterClient client = new ClusterClient(ClientSettings.of(server.address()))) {
            AtomicInteger pins = new AtomicInteger();
            client.allocations("", pin -> pins.incrementAndGet());
            return pins.get();
        }
    }

    @Test
    void theEndRecordIsNoPartOfTheDataWhereverChunksAreSplit() {
        String body = LINE + end("");
        for (int at = 1; at < body.length(); at++) {
            String response = stream(PROMISE, "", body.substring(0, at), body.substring(at));
            assertThat(export(response)).isEqualTo(LINE);
            assertThat(count(response)).isOne();
        }
    }

    @Test
    void aStreamWithoutItsWholeRecordFails() {
        String body = LINE + end("");
        for (int length = 1; length < body.length(); length++) {
            String response = stream(PROMISE, "", body.substring(0, length));
            assertThatThrownBy(() -> export(response)).hasMessageContaining("incomplete");
            assertThatThrownBy(() -> count(response)).isInstanceOf(ApiException.class);
        }
    }

    @Test
    void theReasonInTheRecordIsThrownEvenAfterHalfALine() {
        String reason = "disk \"ü\\\" full\t";
        for (String before : new String[] {LINE, LINE + "{\"cid\":"}) {
            String response = stream(PROMISE, "", before + end(reason));
            assertThatThrownBy(() -> export(response)).hasMessage(reason);
            assertThatThrownBy(() -> count(response))
                    .hasMessage(reason)
                    .isInstanceOfSatisfying(
                            ApiException.class, e -> assertThat(e.code()).isEqualTo(500));
        }
    }

    @Test
    void aBackupFromAPeerWithoutRecordsNeedsItsTrailer() {
        assertThat(export(stream("", EMPTY_TRAILER, LINE))).isEqualTo(LINE);
        assertThatThrownBy(() -> export(stream(NGINX, "", LINE))).hasMessageContaining("connect to this peer directly");
        assertThat(count(stream(NGINX, "", LINE))).isOne();
    }

    /** Adds at a peer without end records, which reports one entry and has its pin after so many lookups; counts them. */
    private static int addAtOlderPeer(String headers, String name, int misses) throws IOException {
        AtomicInteger lookups = new AtomicInteger();
        RawServer.Answer answer = (head, out) -> {
            if (head.startsWith("POST /add")) {
                String line = "{\"name\":\"" + name + "\",\"cid\":\"bafkqaaa\"}\n";
                RawServer.write(out, stream(headers + "Connection: close\r\n", "", line));
            } else if (head.startsWith("GET /allocations/bafkqaaa")) {
                String status = lookups.getAndIncrement() < misses ? "404 Not Found" : "200 OK";
                RawServer.write(out, "HTTP/1.1 " + status + "\r\nContent-Length: 2\r\n\r\n{}");
            }
        };
        try (RawServer server = new RawServer(answer);
                ClusterClient client = new ClusterClient(ClientSettings.of(server.address()))) {
            client.add(() -> null, AddParams.DEFAULT, Runnable::run, line -> {});
            return lookups.get();
        }
    }

    @Test
    @Tag("slow")
    void anAddAtAnOlderPeerBehindAProxyIsConfirmedByItsPin() throws IOException {
        assertThat(addAtOlderPeer("", "folder", 0)).isZero();
        assertThat(addAtOlderPeer("Server: pinion/1.1.6\r\n", "folder", 0)).isZero();
        assertThat(addAtOlderPeer(NGINX, "folder", 2)).isEqualTo(3);
        assertThatThrownBy(() -> addAtOlderPeer(NGINX, "folder/file", 0)).hasMessageContaining("ends before the root");
        assertThatThrownBy(() -> addAtOlderPeer(NGINX, "file", Integer.MAX_VALUE))
                .hasMessageContaining("bafkqaaa is not in the pin set");
    }

    @Test
    void theHttpPathOfAnAddressIsPrependedOnceAlsoAfterARedirect() {
        RawServer.Answer answer = (head, out) -> {
            if (head.startsWith("GET /my%20site/api/version ")) {
                RawServer.write(out, "HTTP/1.1 307 Moved\r\nLocation: v2\r\nContent-Length: 0\r\n\r\n");
            } else {
                RawServer.json("{\"version\":\"1\"}").to(head, out);
            }
        };
        try (RawServer server = new RawServer(answer);
                ClusterClient client = new ClusterClient(
                        ClientSettings.of(Multiaddr.parse(server.address() + "/http/http-path/%2Fmy+site%2Fapi%2F")))) {
            assertThat(client.version()).isEqualTo("1");
            assertThat(server.heads).hasSize(2).last().asString().startsWith("GET /my%20site/api/v2 ");
        }
    }
}
