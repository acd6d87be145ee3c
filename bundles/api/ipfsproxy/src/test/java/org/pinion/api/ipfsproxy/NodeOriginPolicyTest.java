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
package org.pinion.api.ipfsproxy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class NodeOriginPolicyTest {
    private static final String REMOVE = "/api/v0/pin/rm?arg=" + Memory.TWO;

    private final FakeKubo kubo =
            new FakeKubo((head, in, socket) -> FakeKubo.write(socket, "HTTP/1.1 204 No Content\r\n\r\n"));
    private final RunningProxy proxy = new RunningProxy(kubo.port());

    @BeforeEach
    void serve() {
        new Memory().serve(proxy.services);
    }

    @AfterEach
    void close() throws IOException {
        proxy.close();
        kubo.close();
    }

    @Test
    void refusesAnOriginThatTheNodeDoesNotName() throws IOException {
        assertThat(proxy.ask("POST", REMOVE, "Origin: https://other"))
                .startsWith("HTTP/1.1 403")
                .contains("https://other");
        assertThat(proxy.ask("POST", REMOVE, "Origin: myorigin")).startsWith("HTTP/1.1 200");
    }

    @Test
    void aBrowserMayOpenAListingButNotACommandThatWrites() throws IOException {
        assertThat(browse("127.0.0.1", REMOVE)).startsWith("HTTP/1.1 403");
        assertThat(browse("127.0.0.1", "/api/v0/pin/ls"))
                .startsWith("HTTP/1.1 200")
                .contains(Memory.TWO.toString());
        assertThat(browse("app.example", "/api/v0/pin/ls"))
                .startsWith("HTTP/1.1 403")
                .contains("allowed_hosts");
    }

    private String browse(String host, String target) throws IOException {
        return proxy.raw("GET " + target + " HTTP/1.1\r\nHost: " + host
                + "\r\nUser-Agent: Mozilla/5.0\r\nConnection: close\r\n\r\n");
    }

    @Test
    void withoutTheNodePagesAreRefusedAndOtherClientsAreServed() throws IOException {
        kubo.close();

        assertThat(proxy.ask("POST", REMOVE, "Origin: myorigin")).startsWith("HTTP/1.1 503");
        assertThat(proxy.ask("POST", REMOVE)).startsWith("HTTP/1.1 200");
    }
}
