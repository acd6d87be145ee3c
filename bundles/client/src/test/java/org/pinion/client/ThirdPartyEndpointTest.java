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

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.Multiaddr;

class ThirdPartyEndpointTest {
    private static ClusterClient client(RawServer server) {
        return new ClusterClient(ClientSettings.of(Multiaddr.parse("/ip4/127.0.0.1/tcp/" + server.port())));
    }

    @Test
    void anyEndpointCanBeRequestedButNoHeaderCanBeInjected() throws IOException {
        try (RawServer server = new RawServer(RawServer.json("{\"a\":1}"));
                ClusterClient client = client(server)) {
            try (InputStream body = client.request("POST", "/greetings/a%20b?times=2")) {
                assertThat(body).hasContent("{\"a\":1}");
            }
            assertThatThrownBy(() -> client.request("GET", "/a HTTP/1.1\r\nX: y"))
                    .isInstanceOf(IllegalArgumentException.class);
            assertThat(server.heads).hasSize(2).last().asString().startsWith("POST /greetings/a%20b?times=2 HTTP/1.1");
        }
    }

    @Test
    void anEventOfABundleMayReuseTheNamesOfBuiltInFields() {
        String event = "event: greeter.greeted\ndata: {\"at\":\"2026-01-01T00:00:00Z\",\"peer\":\"Bob\",\"pin\":7}\n\n";
        try (RawServer server = new RawServer(RawServer.json(event));
                ClusterClient client = client(server);
                EventStream events = client.events(Set.of(), "")) {
            ClusterEvent read = Objects.requireNonNull(events.next());

            assertThat(read.type()).isEqualTo("greeter.greeted");
            assertThat(read.at()).isEqualTo(Instant.parse("2026-01-01T00:00:00Z"));
        }
    }
}
