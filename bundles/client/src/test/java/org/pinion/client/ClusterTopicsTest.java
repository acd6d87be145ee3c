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
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.pinion.client.FailedPinCalls.FailureQuery;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.model.names.PublishProgress;
import org.pinion.spi.cluster.internal.Versions;

/** The typed methods with wrong input, peers of other releases and broken responses. */
class ClusterTopicsTest {
    private static final Cid CID = Cid.parse("bafkqaaa");
    private static final String WAITING =
            "{\"name\":\"blog\",\"cid\":\"bafkqaaa\",\"switched\":false,\"copies\":1,\"required\":2,\"message\":\"\",\"later\":1}\n";

    private volatile RawServer.Answer answer = RawServer.json("{\"message\":\"done\"}");
    private volatile String version = Versions.FULL;
    private final RawServer server = new RawServer((head, out) -> (head.startsWith("GET /version ")
                    ? RawServer.json("{\"version\":\"" + version + "\"}")
                    : answer)
            .to(head, out));
    private final ClusterClient client = new ClusterClient(ClientSettings.of(server.address()));

    @AfterEach
    void close() {
        client.close();
        server.close();
    }

    @Test
    void anEmptySelectionNeverMeansEverything() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> client.trash().remove(List.of()))
                .withMessageContaining("pin");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> client.failures().removeAll(FailureQuery.ALL.withReason(""), true, any -> {}))
                .withMessageContaining("reason");
        assertThat(server.heads).isEmpty();
    }

    @Test
    void aNameCannotReachAnotherRoute() {
        for (String name : List.of("blog/key", "../trash", "..", ".", "")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> client.names().remove(name))
                    .withMessageContaining("{name}");
        }
        client.names().remove("a+b c?%2F");
        assertThat(server.heads).hasSize(2).last().asString().startsWith("DELETE /names/a%2Bb%20c%3F%252F HTTP");
    }

    @Test
    void aMissingRouteIsNotAMissingName() {
        answer = notFound("404 page not found");
        assertThatThrownBy(() -> client.names().get("blog"))
                .hasFieldOrPropertyWithValue("code", 501)
                .hasMessageContaining("GET /names/{name}");
        answer = notFound("there is no name blog");
        assertThatThrownBy(() -> client.names().get("blog")).hasFieldOrPropertyWithValue("code", 404);
        answer = notFound("this request needs the feature pinion-names-publisher");
        assertThatExceptionOfType(ApiException.class)
                .isThrownBy(() -> client.names().get("blog"))
                .matches(ApiException::isAbsentFeature);
    }

    @Test
    void aPeerThatWouldIgnoreAConditionIsNotAsked() {
        for (String other : List.of("1.1.6", "1.1.6+pinion.0.4.0")) {
            version = other;
            assertThatThrownBy(() -> client.listings().pins(PinSelection.ALL.withOwner("operator")))
                    .hasFieldOrPropertyWithValue("code", 501);
        }
        assertThat(server.heads).allMatch(head -> head.startsWith("GET /version "));
    }

    @Test
    void aChangeIsSentOnlyOnceThePeerIsUpgradedAndThenWithoutAnotherCheck() {
        version = "1.1.6+pinion.0.4.9";
        assertThatThrownBy(() -> client.trash().erase("ada", "object", List.of("a/")))
                .hasMessageContainingAll(version, "upgrade the peer");

        version = "1.1.6+pinion.0.100.0";
        client.names().remove("a");
        client.names().remove("b");
        assertThat(server.heads)
                .map(head -> head.substring(0, head.indexOf(" HTTP")))
                .containsExactly("GET /version", "GET /version", "DELETE /names/a", "DELETE /names/b");
    }

    @Test
    void aPublishThatEndsBeforeTheSwitchFails() {
        answer = RawServer.json(WAITING + WAITING);
        List<PublishProgress> seen = new ArrayList<>();
        assertThatThrownBy(() -> client.names().publish("blog", CID, PublishOptions.DEFAULT, seen::add))
                .hasMessageContaining("outcome is unknown");
        assertThat(seen).hasSize(2);
    }

    @Test
    void aFailureAfterTheLastRowIsThrown() {
        String row = WAITING.replace("false", "true");
        answer = (head, out) -> RawServer.write(
                out,
                RawServer.OK + "Transfer-Encoding: chunked\r\n\r\n" + Integer.toHexString(row.length()) + "\r\n" + row
                        + "\r\n0\r\nX-Stream-Error: the peer is stopping\r\n\r\n");
        assertThatThrownBy(() -> client.names().publish("blog", CID, PublishOptions.DEFAULT, any -> {}))
                .hasMessage("the peer is stopping");
    }

    @Test
    void aPageOfAProxyIsNoEmptyList() {
        answer = RawServer.json("<html>Sign in</html>");
        assertThatThrownBy(() -> client.webhooks().list())
                .isInstanceOf(ApiException.class)
                .hasMessageContaining("GET /webhooks");
    }

    @Test
    void anEventOfABundleHasItsSentence() {
        answer = RawServer.json("event: trash.restored\ndata: {\"pin\":1,\"message\":\"restored 1 pin\"}\n\n");
        assertThat(client.events(Set.of(), "").take(1))
                .extracting(ClusterEvent::message)
                .containsExactly("restored 1 pin");
    }

    private static RawServer.Answer notFound(String text) {
        return (head, out) ->
                RawServer.write(out, "HTTP/1.1 404 Not Found\r\nContent-Length: " + text.length() + "\r\n\r\n" + text);
    }
}
