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

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.pinion.common.PeerSize;
import org.pinion.ipld.multiformats.Multiaddr;

@Timeout(60)
class ConnectionLimitTest {
    @Test
    @Tag("slow")
    void stalledConnectionsGiveWayButNotARequestThatIsBeingServed() throws Exception {
        EchoApi api = new EchoApi(EchoApi.settings("/ip4/127.0.0.1/tcp/0"));
        List<Socket> clients = new ArrayList<>();
        try (ApiServer server = ApiServer.open(api, InstantSource.system())) {
            Multiaddr address = server.addresses().get(0);
            Socket served = send(address, "GET /later HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n", clients);
            CompletableFuture<String> response = api.later.take();
            Socket oldest = send(address, "GET /endless HTTP/1.1\r\nHost: x\r\n\r\n", clients);
            api.streaming.await();
            for (int i = 0; i < PeerSize.HTTP_CONNECTIONS.value() * 2 && api.failed.getCount() > 0; i++) {
                // A connection without any request would be closed by its own deadline.
                send(address, "GET /id HTTP/1.1\r\nHost: x\r\n\r\nGET /i", clients)
                        .getInputStream()
                        .readNBytes(1);
            }

            assertThat(clients.size()).isGreaterThan(PeerSize.HTTP_CONNECTIONS.value());
            assertThatThrownBy(oldest.getInputStream()::readAllBytes).hasMessageContaining("reset");
            assertThat(Surroundings.get(address, "/health")).endsWith("fine");
            response.complete("late");
            assertThat(served.getInputStream())
                    .asString(StandardCharsets.US_ASCII)
                    .endsWith("late");
        } finally {
            for (Socket client : clients) {
                client.close();
            }
        }
    }

    private static Socket send(Multiaddr address, String text, List<Socket> clients) throws IOException {
        Socket client = Surroundings.socket(address);
        clients.add(client);
        client.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
        return client;
    }
}
