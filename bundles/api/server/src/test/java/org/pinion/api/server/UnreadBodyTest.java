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
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.api.server.auth.AccessControl;
import org.pinion.spi.access.Role;

/**
 * The server closes a connection on which a request body is still due after the response. A client that is not told so sends its next
 * request there and loses it.
 */
@Timeout(30)
final class UnreadBodyTest {
    private final GuardedApi api = new GuardedApi();

    @ParameterizedTest
    @CsvSource({"POST /upload, 403", "POST /absent, 404", "GET /mine, 200"})
    void aResponseThatOvertakesTheBodyAnnouncesTheEndOfTheConnection(String line, int status) throws IOException {
        try (ApiServer server = open();
                Socket socket = Surroundings.socket(server.addresses().get(0))) {
            assertThat(send(socket, line, "Content-Length: 4\r\n\r\n"))
                    .startsWith("HTTP/1.1 " + status)
                    .contains("Connection: close");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"\r\n", "Content-Length: 0\r\n\r\n", "Content-Length: 4\r\n\r\nbody"})
    void aRefusalOfACompleteRequestKeepsTheConnection(String rest) throws IOException {
        try (ApiServer server = open();
                Socket socket = Surroundings.socket(server.addresses().get(0))) {
            assertThat(send(socket, "POST /upload", rest)).contains(" 403 ").doesNotContain("Connection: close");
            assertThat(send(socket, "GET /mine", "\r\n")).contains("HTTP/1.1 200 ");
        }
    }

    @ParameterizedTest
    @CsvSource({"4, true", "1, false"})
    void aRefusalAfterTheFirstByteAnnouncesTheEndOfTheConnectionIfMoreIsDue(int length, boolean closes)
            throws IOException {
        try (ApiServer server = open();
                Socket socket = Surroundings.socket(server.addresses().get(0))) {
            String head =
                    send(socket, Role.ADD, "POST /upload", "X-Refuse: yes\r\nContent-Length: " + length + "\r\n\r\nb");

            assertThat(head).startsWith("HTTP/1.1 400");
            assertThat(head.contains("Connection: close")).as(head).isEqualTo(closes);
        }
    }

    private ApiServer open() throws IOException {
        return ApiServer.open(api, AccessControl.inMemory(InstantSource.system(), List.of(api), null));
    }

    private String send(Socket socket, String line, String rest) throws IOException {
        return send(socket, Role.READ, line, rest);
    }

    /** Returns what arrives up to the end of the next response's head. */
    private String send(Socket socket, Role role, String line, String rest) throws IOException {
        socket.setSoTimeout(20_000);
        socket.getOutputStream()
                .write((line + " HTTP/1.1\r\nHost: x\r\n" + api.bearer(role) + rest).getBytes(US_ASCII));
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = socket.getInputStream().read();
            assertThat(next).as("the byte after %s", head).isNotNegative();
            head.append((char) next);
        }
        return head.toString();
    }
}
