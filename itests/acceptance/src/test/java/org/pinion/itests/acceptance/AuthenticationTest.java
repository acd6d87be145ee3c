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
package org.pinion.itests.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestPeer;

/** A password closes all APIs that can unpin, those that are opened by name are reported, and a reload does not remove a password unasked. */
@UsesSinglePeer
class AuthenticationTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final String CODE = "unauthenticated-listener";
    private static final String CREDENTIALS = "api.restapi.basic_auth_credentials";

    @Test
    void unprotectedListenersAreNamedAndUnsavedPasswordsSurviveAReload(SinglePeer single) throws Exception {
        TestPeer peer = single.resetToStart();
        String[] open = Stream.of("ipfsproxy", "kuborpc", "pinsvcapi")
                .map(api -> "api." + api + " at /ip4/127.0.0.1/tcp/" + peer.port(api))
                .toArray(String[]::new);
        assertThat(peer.service("config", "check").expectSuccess())
                .contains(open)
                .doesNotContain("can be used");
        assertThat(single.startLog()).contains(open[0] + " accepts writes without authentication");
        assertThat(peer.get("/health/ready").body()).contains(CODE).doesNotContain(open);
        assertThat(Rest.send("GET", peer.apiPort(), "/health/ready", peer.operatorToken())
                        .body())
                .contains(open);
        awaitProblem(peer);

        assertThePasswordClosesTheOtherApis(peer);

        peer.changeConfiguration(json -> rest(json).putNull("basic_auth_credentials"));
        assertThat(shell(peer, "cluster:config-reload").expectSuccess()).contains(CREDENTIALS + ": removed");
        assertThat(peer.get("/health/ready").body()).doesNotContain(CODE);
        assertThat(peer.service("config", "check").expectSuccess()).contains("can be used");

        assertUnsavedPasswordSurvives(peer);
    }

    private static void assertThePasswordClosesTheOtherApis(TestPeer peer) throws Exception {
        List<String> others = List.of("ipfsproxy", "kuborpc", "pinsvcapi");
        peer.reconfigure(
                json -> others.forEach(api -> json.withObject("/api/" + api).remove("authentication")));

        for (String api : others) {
            String method = api.equals("pinsvcapi") ? "DELETE" : "POST";
            String unpin = api.equals("pinsvcapi") ? "/pins/bafkqaaa" : "/api/v0/pin/rm?arg=bafkqaaa";
            assertThat(Rest.send(method, peer.port(api), unpin).status())
                    .as(api)
                    .isEqualTo(401);
            assertThat(Rest.send(method, peer.port(api), unpin, peer.operatorToken())
                            .status())
                    .as(api)
                    .isNotIn(401, 403, 503);
        }
        assertThat(peer.service("config", "check").expectSuccess()).contains("can be used");
    }

    private static void assertUnsavedPasswordSurvives(TestPeer peer) throws Exception {
        shell(peer, "cluster:config-set " + CREDENTIALS + " '{\"me\":\"unsaved\"}'")
                .expectSuccess();
        awaitStatus(peer, "nothing", 401);
        assertThat(shell(peer, "cluster:config-reload").expectSuccess())
                .isEqualTo(CREDENTIALS + ": unsaved change kept\n");

        peer.changeConfiguration(json -> ((ObjectNode) json.get("cluster")).put("dial_peer_timeout", "7s"));
        Program.signal("USR1", peer.pid());
        Await.until(
                "the signal applies the edit",
                LIMIT,
                () -> peer.log().contains("cluster.dial_peer_timeout: ") ? "" : "not yet",
                peer::log);
        assertThat(status(peer, "nothing")).isEqualTo(401);
        assertThat(status(peer, "unsaved")).isEqualTo(200);

        peer.changeConfiguration(
                json -> rest(json).putObject("basic_auth_credentials").put("me", "edited"));
        Program.Result conflict = shell(peer, "cluster:config-reload");
        assertThat(conflict.exitCode()).isEqualTo(1);
        assertThat(conflict.out() + conflict.err()).contains(CREDENTIALS, "--discard");
        assertThat(status(peer, "unsaved")).isEqualTo(200);

        shell(peer, "cluster:config-reload --discard").expectSuccess();
        awaitStatus(peer, "edited", 200);
    }

    private static ObjectNode rest(ObjectNode json) {
        return (ObjectNode) json.at("/api/restapi");
    }

    private static Program.Result shell(TestPeer peer, String line) {
        return peer.service("shell", "-c", line);
    }

    private static void awaitProblem(TestPeer peer) {
        Await.until(
                "health lists the problem",
                LIMIT,
                () -> {
                    Program.Result result = peer.ctl("--force-http", "--basic-auth", "me:first", "health", "cluster");
                    return result.out().contains(CODE) ? "" : result.toString();
                },
                peer::log);
    }

    private static void awaitStatus(TestPeer peer, String password, int status) {
        Await.until(
                "the API responds " + status,
                LIMIT,
                () -> status(peer, password) == status ? "" : "not yet",
                peer::log);
    }

    private static int status(TestPeer peer, String password) throws Exception {
        String basic = Base64.getEncoder().encodeToString(("me:" + password).getBytes(UTF_8));
        String request =
                "GET /id HTTP/1.1\r\nHost: x\r\nConnection: close\r\nAuthorization: Basic " + basic + "\r\n\r\n";
        return Wire.send(peer.apiPort(), request.getBytes(UTF_8)).status();
    }
}
