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

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A connection goes on after an answer that came from another thread: here, that of the test. */
@Timeout(30)
class LaterAnswersTest {
    private final EchoApi api = new EchoApi(EchoApi.settings("/ip4/127.0.0.1/tcp/0"));
    private final ApiServer server = ApiServer.open(api, InstantSource.system());
    private final Socket client = Surroundings.socket(server.addresses().get(0));
    private final BufferedReader answers = new BufferedReader(new InputStreamReader(client.getInputStream(), US_ASCII));

    LaterAnswersTest() throws IOException {
        client.setSoTimeout(20_000);
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        server.close();
    }

    private static String get(String path) {
        return "GET " + path + " HTTP/1.1\r\nHost: x\r\n\r\n";
    }

    private void send(String text) throws IOException {
        client.getOutputStream().write(text.getBytes(US_ASCII));
    }

    /** The next request to {@code /later}, when the server waits for its text. */
    private CompletableFuture<String> asked() throws InterruptedException {
        return api.later.take();
    }

    private String nextBody() throws IOException {
        assertThat(answers.readLine()).isEqualTo("HTTP/1.1 200 OK");
        readUpTo("");
        return answers.readLine();
    }

    private void readUpTo(String line) {
        assertThat(answers.lines().anyMatch(line::equals)).isTrue();
    }

    @Test
    void oneRequestFollowsTheOther() throws Exception {
        for (int i = 0; i < 500; i++) {
            send(get("/later"));
            asked().complete(i + "\n");
            assertThat(nextBody()).isEqualTo(String.valueOf(i));
        }
    }

    @Test
    void aRequestThatComesBeforeTheAnswerHasItsTurnAfterIt() throws Exception {
        send(get("/later"));
        for (int i = 0; i < 500; i++) {
            CompletableFuture<String> text = asked();
            send(get("/later"));
            text.complete(i + "\n");
            assertThat(nextBody()).isEqualTo(String.valueOf(i));
        }
        asked().complete("last\n");
        assertThat(nextBody()).isEqualTo("last");
    }

    @Test
    void aRequestThatWasSentAheadAndBlocksDoesNotHoldUpWhoAnswers() throws Exception {
        for (int i = 0; i < 50; i++) {
            send(get("/later") + "POST /echo HTTP/1.1\r\nHost: x\r\nContent-Length: 5\r\n\r\n");
            asked().complete("first\n"); // would wait for the body, which this thread sends
            assertThat(nextBody()).isEqualTo("first");
            send("body\n");
            assertThat(nextBody()).isEqualTo("5");
            assertThat(answers.readLine()).isEqualTo("body");
            readUpTo("0");
            readUpTo("");
        }
    }
}
