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
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.spi.http.AccessSettings;
import org.pinion.spi.privacy.Privacy;

/** A cluster that is not public needs a credential, and the token in the peer's folder is one. */
class OperatorAccessTest {
    private final Surroundings around = new Surroundings();
    private final GuardedApi api = new GuardedApi();
    private HttpServers servers;

    @TempDir
    Path folder;

    private void start() {
        servers = new HttpServers(around.context(), around, around.access(folder));
        servers.addApi(api);
    }

    @AfterEach
    void stop() {
        servers.close();
    }

    private String get(String path, String token) throws IOException {
        try (Socket socket =
                Surroundings.socket(around.listening("guarded").addresses().get(0))) {
            String credential = token.isEmpty() ? "" : "Authorization: Bearer " + token + "\r\n";
            String head = "GET " + path + " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n" + credential + "\r\n";
            socket.getOutputStream().write(head.getBytes(US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), US_ASCII);
        }
    }

    private String token() throws IOException {
        return Files.readString(folder.resolve("operator.token")).strip();
    }

    @ParameterizedTest
    @ValueSource(strings = {"private", "swarm-5a5a"})
    void aRunningApiClosesWithThePrivacyOfTheClusterAndOpensWithIt(String privacy) throws IOException {
        start();
        assertThat(get("/all", "")).startsWith("HTTP/1.1 200");

        around.privacy = Privacy.parse(privacy);

        assertThat(get("/all", "")).startsWith("HTTP/1.1 401");
        assertThat(get("/all", "operator_" + "0".repeat(64))).startsWith("HTTP/1.1 401");
        assertThat(get("/open", "")).startsWith("HTTP/1.1 200").contains("ANONYMOUS");
        assertThat(get("/undeclared", token())).startsWith("HTTP/1.1 200").contains("OPERATOR");

        around.privacy = Privacy.PUBLIC;
        assertThat(get("/all", "")).startsWith("HTTP/1.1 200");
    }

    @Test
    void aNewPeerServesOnlyItsOperatorUntilItHasMetAMember() throws IOException {
        Path marker =
                Files.createFile(Files.createDirectory(folder.resolve("pinion")).resolve("awaits-member"));
        start();

        assertThat(get("/all", "")).startsWith("HTTP/1.1 503").contains("pinion/awaits-member");
        assertThat(get("/open", "")).startsWith("HTTP/1.1 200").contains("ANONYMOUS");
        assertThat(get("/all", token())).startsWith("HTTP/1.1 200");

        Files.delete(marker);
        assertThat(get("/all", "")).startsWith("HTTP/1.1 200");
    }

    @Test
    void anApiThatTheOperatorHasOpenedByNameStaysOpen() throws IOException {
        around.privacy = Privacy.PRIVATE;
        api.access = new AccessSettings(AccessSettings.Authentication.NONE, List.of());
        start();

        assertThat(get("/all", "")).startsWith("HTTP/1.1 200");
    }

    @Test
    void theTokenIsPrivateAndLastsUntilItsFileIsEmptied() throws IOException {
        around.privacy = Privacy.PRIVATE;
        start();
        String first = token();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(folder.resolve("operator.token"))))
                .isEqualTo("rw-------");
        stop();
        start();
        assertThat(get("/all", first)).startsWith("HTTP/1.1 200");

        stop();
        Files.writeString(folder.resolve("operator.token"), "\n");
        start();

        assertThat(get("/all", first)).startsWith("HTTP/1.1 401");
        assertThat(get("/all", "")).startsWith("HTTP/1.1 401");
        assertThat(get("/all", token())).startsWith("HTTP/1.1 200");
    }
}
