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
import static org.pinion.api.server.RawRequests.send;

import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.pinion.api.server.auth.AccessControl;
import org.pinion.spi.access.Role;

/** HEAD on the GET routes of an API. */
@Timeout(30)
class DerivedHeadTest {
    private final GuardedApi api = new GuardedApi();
    private final AccessControl control =
            AccessControl.inMemory(InstantSource.fixed(Instant.EPOCH), List.of(api), null);

    @Test
    void headHasTheHeadersAndTheRequirementOfGetButNoBody() throws Exception {
        try (ApiServer server = ApiServer.open(api, control)) {
            assertThat(send(server, "HEAD /mine", api.bearer(Role.READ)))
                    .startsWith("HTTP/1.1 200")
                    .containsPattern("Content-Length: [1-9]")
                    .endsWith("\r\n\r\n");
            assertThat(send(server, "HEAD /mine")).startsWith("HTTP/1.1 401").endsWith("\r\n\r\n");
            assertThat(send(server, "PUT /mine", api.bearer(Role.READ))).contains("Allow: GET, HEAD\r\n");
        }
    }

    @Test
    void anEndlessStreamEndsAfterItsHeadAndTheConnectionServesTheNextRequest() throws Exception {
        try (ApiServer server = ApiServer.open(api, control)) {
            String first = "HEAD /events HTTP/1.1\r\nHost: x\r\n" + api.bearer(Role.READ) + "\r\n";
            assertThat(send(server, first + "GET /open"))
                    .containsSubsequence("text/event-stream", "\r\n\r\nHTTP/1.1 200", "ANONYMOUS");
        }
    }

    @Test
    void aDeclaredRouteComesFirst() throws Exception {
        try (ApiServer server = ApiServer.open(api, control)) {
            assertThat(send(server, "HEAD /all", api.bearer(Role.ADMIN))).startsWith("HTTP/1.1 202");
        }
    }

    @Test
    void aFallbackKeepsItsHeadRequests() throws Exception {
        api.hasFallback = true;
        try (ApiServer server = ApiServer.open(api, control)) {
            assertThat(send(server, "HEAD /events", api.bearer(Role.ADMIN)))
                    .startsWith("HTTP/1.1 200")
                    .doesNotContain("event-stream");
        }
    }
}
