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

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.client.add.FileTree;
import org.pinion.spi.adder.AddParams;

@Timeout(60)
class ResumableUploadTest {
    @ParameterizedTest
    @CsvSource({"503, tried again", "404, the link broke"})
    void aBrokenUploadIsRetriedUnlessThePeerHasNoLookups(int lookupStatus, String lastError, @TempDir Path folder)
            throws IOException {
        AtomicBoolean hasBroken = new AtomicBoolean();
        RawServer.Answer answer = (head, out) -> {
            if (head.startsWith("POST /add/lookup")) {
                RawServer.write(out, hasBroken.get() ? error(403, "tried again") : error(lookupStatus, "not found"));
            } else if (head.startsWith("POST /add")) {
                hasBroken.set(true);
                RawServer.write(out, error(502, "the link broke"));
            }
        };
        Path file = Files.write(folder.resolve("large"), new byte[5 << 20]);

        try (RawServer server = new RawServer(answer);
                ClusterClient client = new ClusterClient(ClientSettings.of(server.address()));
                FileTree files = new FileTree(List.of(file), false, false)) {
            assertThatThrownBy(
                            () -> client.add(files, AddParams.DEFAULT, task -> RawServer.daemon(task::run), line -> {}))
                    .hasMessageContaining(lastError);
        }
    }

    private static String error(int status, String message) {
        String body = "{\"code\":" + status + ",\"message\":\"" + message + "\"}";
        return "HTTP/1.1 " + status + " Error\r\nConnection: close\r\nContent-Length: " + body.length() + "\r\n\r\n"
                + body;
    }
}
