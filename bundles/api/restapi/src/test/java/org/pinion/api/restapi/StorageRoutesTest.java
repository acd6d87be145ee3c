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

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.client.ClientSettings;
import org.pinion.client.ClusterClient;
import org.pinion.client.pin.PinWaitException;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.testkit.Await;
import org.pinion.spi.PinOptions;

class StorageRoutesTest {
    private static final Cid CID = Cid.parse("bafkqaaa");
    private static final Cid OTHER = Cid.parse("bafkqaayaaaaq");

    private RunningApi api;

    @BeforeEach
    void start(@TempDir Path folder) {
        api = new RunningApi(folder);
    }

    @AfterEach
    void stop() {
        api.close();
    }

    private static String post(String target) {
        String body = target.startsWith("/add")
                ? "--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a.txt\"\r\n\r\none\r\n--b--\r\n"
                : "";
        return "POST " + target
                + " HTTP/1.1\r\nHost: x\r\nContent-Type: multipart/form-data; boundary=b\r\nContent-Length: "
                + body.length() + "\r\nConnection: close\r\n\r\n" + body;
    }

    private Socket begin(String target) throws IOException {
        Socket socket = new Socket("127.0.0.1", api.port());
        socket.setSoTimeout(30_000);
        // As from a proxy that streams the body.
        String[] parts = post(target).split("\r\n\r\n", 2);
        String request = parts[1].isEmpty()
                ? post(target)
                : parts[0].replaceFirst("Content-Length: \\d+", "Via: 1.1 proxy\r\nTransfer-Encoding: chunked")
                        + "\r\n\r\n" + Integer.toHexString(parts[1].length()) + "\r\n" + parts[1] + "\r\n0\r\n\r\n";
        socket.getOutputStream().write(request.getBytes(UTF_8));
        return socket;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/pins/bafkqaaa?",
                "/pins/bafkqaaa?report=true&",
                "/pins/ipfs/bafkqaaa?",
                "/add?",
                "/add?stream-channels=false&"
            })
    void aRequestThatWaitsSucceedsOnlyWhenItsPinIsStored(String target) throws IOException {
        assertThat(api.raw(post(target + "wait=true")))
                .startsWith("HTTP/1.1 200")
                .contains("X-Pinion-Waits: true", "\"cid\":")
                .containsOnlyOnce("Content-Type:");

        api.copies.otherwise = ScriptedCopies.FULL;
        assertThat(api.raw(post(target + "wait=true")))
                .startsWith("HTTP/1.1 500")
                .contains("waiting for B (no space)");
        assertThat(api.raw(post(target))).startsWith("HTTP/1.1 200").doesNotContain("X-Pinion-Waits");

        api.copies.otherwise = ScriptedCopies.FETCHING;
        assertThat(api.raw(post(target + "wait=true&wait-timeout=50ms")))
                .startsWith("HTTP/1.1 500")
                .contains("after 50ms", "B (fetching)");
        assertThat(api.copies.open).isEmpty();
    }

    @Test
    void invalidParametersAreRefusedBeforeAnythingIsPinned() throws IOException {
        for (String query : List.of(
                "wait=soon", "wait=true&wait-timeout=5", "wait=true&wait-timeout=0s", "wait=true&wait-timeout=25h")) {
            assertThat(api.raw(post("/pins/" + CID + "?" + query))).startsWith("HTTP/1.1 400");
        }
        assertThat(api.raw(post("/add?wait=true&no-pin=true"))).startsWith("HTTP/1.1 400");
        assertThat(api.ask("GET", "/pins/" + CID + "/stored?wait=true")).startsWith("HTTP/1.1 404");
    }

    @Test
    void aClientThatLeavesEndsItsWait() throws IOException {
        api.copies.otherwise = ScriptedCopies.FETCHING;
        Socket client = begin("/pins/" + CID + "?wait=true");
        try (client) {
            awaitWatches(1);
        }
        awaitWatches(0);
    }

    private void awaitWatches(int count) {
        Await.until(
                count + " watches",
                Duration.ofSeconds(8),
                () -> api.copies.open.size() == count ? "" : "not yet",
                () -> "");
    }

    @Test
    @Tag("slow")
    void aLongWaitKeepsItsConnectionBusyAndBreaksItAtAFailure() throws IOException {
        api.copies.otherwise = ScriptedCopies.FETCHING;
        try (Socket failing = begin("/pins/" + OTHER + "?wait=true");
                Socket pin = begin("/pins/" + CID + "?wait=true");
                Socket add = begin("/add?wait=true")) {
            for (Socket socket : List.of(failing, pin, add)) {
                assertThat(socket.getInputStream().readNBytes(12))
                        .asString(UTF_8)
                        .isEqualTo("HTTP/1.1 200");
            }

            api.copies.statuses.put(OTHER, ScriptedCopies.FULL);
            api.copies.otherwise = ScriptedCopies.STORED;

            assertThat(pin.getInputStream().readAllBytes())
                    .asString(UTF_8)
                    .contains("\"cid\":")
                    .endsWith("\r\n0\r\nX-Pinion-Stored: true\r\n\r\n");
            assertThat(add.getInputStream().readAllBytes()).asString(UTF_8).contains("a.txt", "\r\n0\r\n");
            assertThat(failing.getInputStream().readAllBytes())
                    .asString(UTF_8)
                    .contains("chunked", "B (no space)")
                    .doesNotContain("\r\n0\r\n");
        }
    }

    @Test
    void theJavaClientTellsAFailureFromATimeout() {
        try (ClusterClient client = api.client()) {
            client.pin("/ipfs/" + CID, PinOptions.NONE);
            client.storage().await(CID, Duration.ZERO);

            api.copies.otherwise = ScriptedCopies.FULL;
            assertThat(client.storage().status(CID).missing())
                    .singleElement()
                    .hasFieldOrPropertyWithValue("reason", "no space");
            assertThatThrownBy(() -> client.storage().await(CID, Duration.ZERO))
                    .hasMessageContaining("B (no space)")
                    .hasFieldOrPropertyWithValue("timeout", false);

            api.copies.otherwise = ScriptedCopies.FETCHING;
            assertThatThrownBy(() -> client.storage().await(CID, Duration.ofMillis(100)))
                    .hasMessageContaining("B (fetching)")
                    .hasFieldOrPropertyWithValue("timeout", true);
        }
    }

    @Test
    @Tag("slow")
    void theTimeoutOfRequestsDoesNotEndAWait() throws IOException {
        api.raw(post("/pins/" + CID));
        api.ask("GET", "/pins/" + CID + "/stored");
        api.copies.otherwise = ScriptedCopies.FETCHING;
        try (ClusterClient client =
                new ClusterClient(ClientSettings.of(api.tcp()).withTimeout(Duration.ofSeconds(2)))) {
            assertThatThrownBy(() -> client.storage().await(CID, Duration.ofSeconds(3)))
                    .isInstanceOf(PinWaitException.class);
        }
    }
}
