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

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.TeamPeer;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** What goes wrong on a running peer is named, and the peer carries on. The cases share one peer, and the last one restarts it. */
@Extended
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RunningPeerFailuresTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String NOBODY_HAS = "bafkreigh2akiscaildcqabsyg3dfr6chu3fgpregiymsck7e7aqa4s52zy";

    @TempDir
    static Path folder;

    private static ServerSocket taken;
    private static TestPeer peer;

    @BeforeAll
    static void start() throws IOException {
        taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        peer = new TestPeer("peer", folder.resolve("peer")).init(TestCluster.SECRET, json -> {
            json.withObject("/ipfs_connector/embedded").put("pin_timeout", "1s");
            json.withObject("/cluster").put("pin_recover_interval", "1h").put("future_key", 7);
            json.withObject("/api/gateway").put("http_listen_multiaddress", TeamPeer.address(taken.getLocalPort()));
        });
        peer.start();
    }

    @AfterAll
    static void stop() throws IOException {
        peer.close();
        taken.close();
    }

    @Test
    @Order(1)
    void contentThatNobodyHasEndsInAnErrorWithItsReasonAndRecoverTriesAgain() {
        peer.ctl("pin", "add", "--no-status", NOBODY_HAS).expectSuccess();
        try {
            awaitAttempts(1);

            assertThat(only().path("error").asText()).isNotEmpty();
            assertThat(peer.ctl("status", "--filter", "pin_error").expectSuccess())
                    .contains(NOBODY_HAS);
            assertThat(peer.ctl("status", "--filter", "pinned").expectSuccess()).doesNotContain(NOBODY_HAS);

            peer.ctl("recover", NOBODY_HAS).expectSuccess();
            awaitAttempts(2);
        } finally {
            peer.ctl("pin", "rm", "--no-status", NOBODY_HAS).expectSuccess();
        }
    }

    @Test
    void aPeerWhoseGatewayPortIsTakenRunsAndSaysSo() {
        assertThat(peer.log()).contains("api=gateway cannot be opened");
        Await.until(
                "the problem is reported",
                LIMIT,
                () -> peer.log().contains("problem api-not-listening: API gateway") ? "" : "not yet",
                peer::log);
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void statusesAttemptsAndAnUnknownKeyAreKeptWhenTheTrackerIsAnotherOneInTheNextRun() throws Exception {
        NodeContent pinned = NodeContent.add(peer, "pinned under the first tracker", "--wait");
        peer.ctl("pin", "add", "--no-status", NOBODY_HAS).expectSuccess();
        awaitAttempts(1);
        assertThat(peer.stop()).isZero();
        assertThat(peer.folder().resolve("service.json")).content().contains("future_key");

        peer.changeConfiguration(json -> json.putObject("pin_tracker").putObject("maptracker"));
        peer.start();

        TestCluster.of(List.of(peer)).awaitStatus(peer, pinned.cid(), "pinned", 1);
        awaitAttempts(2);
    }

    private static JsonNode only() {
        return peer.ctlJson("status", NOBODY_HAS).path("peer_map").elements().next();
    }

    private static void awaitAttempts(int attempts) {
        Await.until(
                "pin_error after attempt " + attempts,
                LIMIT,
                () -> {
                    JsonNode status = only();
                    boolean there = status.path("status").asText().equals("pin_error")
                            && status.path("attempt_count").asInt() == attempts;
                    return there ? "" : status.toString();
                },
                peer::log);
    }
}
