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
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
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

/** What goes wrong on a running peer is named, and the peer carries on. The cases share one peer, and the last one stops it. */
@Extended
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RunningPeerFailuresTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String NOBODY_HAS = "bafkreigh2akiscaildcqabsyg3dfr6chu3fgpregiymsck7e7aqa4s52zy";

    @TempDir
    static Path folder;

    private static ServerSocket taken;
    private static TestPeer roomy;

    @BeforeAll
    static void start() throws IOException {
        taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        roomy = new TestPeer("roomy", folder.resolve("roomy")).init(TestCluster.SECRET, json -> {
            json.withObject("/ipfs_connector/embedded").put("pin_timeout", "1s");
            json.withObject("/cluster").put("pin_recover_interval", "1h").put("future_key", 7);
            json.withObject("/api/gateway").put("http_listen_multiaddress", TeamPeer.address(taken.getLocalPort()));
        });
        roomy.start();
    }

    @AfterAll
    static void stop() throws IOException {
        roomy.close();
        taken.close();
    }

    /** Comes first, because a peer that joins makes the tracker try again by itself. */
    @Test
    @Order(1)
    void contentThatNobodyHasEndsInAnErrorWithItsReasonAndRecoverTriesAgain() {
        roomy.ctl("pin", "add", "--no-status", NOBODY_HAS).expectSuccess();
        try {
            awaitAttempts(roomy, 1);

            assertThat(only(roomy).path("error").asText()).isNotEmpty();
            assertThat(roomy.ctl("status", "--filter", "pin_error").expectSuccess())
                    .contains(NOBODY_HAS);
            assertThat(roomy.ctl("status", "--filter", "pinned").expectSuccess())
                    .doesNotContain(NOBODY_HAS);

            roomy.ctl("recover", NOBODY_HAS).expectSuccess();
            awaitAttempts(roomy, 2);
        } finally {
            roomy.ctl("pin", "rm", "--no-status", NOBODY_HAS).expectSuccess();
        }
    }

    @Test
    void whatAFullPeerShouldGetIsTakenByTheNextOne() throws IOException {
        Path content = Files.write(folder.resolve("content.bin"), new byte[300_000]);
        try (TestPeer full = new TestPeer("full", folder.resolve("full"))
                .init(
                        TestCluster.SECRET,
                        json -> json.withObject("/ipfs_connector/embedded").put("storage_max", "1KB"))) {
            full.knows(List.of(roomy));
            full.start();
            Await.until(
                    "both have free space to tell",
                    LIMIT,
                    () -> roomy.ctlJsonObjects("health", "metrics", "freespace").size() == 2 ? "" : "not yet",
                    () -> full.log() + roomy.log());

            for (List<String> kind : List.of(List.of("--cid-version", "1"), List.of("--shard"))) {
                List<String> command =
                        new ArrayList<>(List.of("add", "--rmin", "1", "--rmax", "1", "--allocations", full.id()));
                command.addAll(kind);
                command.add(content.toString());
                roomy.ctl(command.toArray(String[]::new)).expectSuccess();
            }

            assertThat(roomy.ctl("pin", "ls").expectSuccess())
                    .contains(roomy.id())
                    .doesNotContain(full.id());
        }
    }

    @Test
    void aPeerWithAnotherSecretIsNamedAsSuchAndStaysAlone() {
        String other = "f".repeat(64);
        try (TestPeer second = new TestPeer("second", folder.resolve("second")).init(other, json -> {})) {
            second.knows(List.of(roomy));
            second.start();

            Await.until(
                    "the other secret is named",
                    LIMIT,
                    () -> second.log().contains("secret differs") ? "" : "no such line",
                    () -> roomy.log() + second.log());
            assertThat(second.log()).contains(roomy.id());
            List<JsonNode> peers = second.ctlJsonObjects("peers", "ls");
            assertThat(peers).hasSize(2);
            assertThat(peers.get(0).path("cluster_peers")).hasSize(1);
            assertThat(peers.get(1).path("id").asText()).isEqualTo(roomy.id());
            assertThat(peers.get(1).path("error").asText()).contains("secret differs");
            assertThat(second.log()).doesNotContain(other);
        }
    }

    @Test
    void aPeerWhoseGatewayPortIsTakenRunsAndSaysSo() {
        assertThat(roomy.log()).contains("api=gateway cannot be opened");
        Await.until(
                "the problem is reported",
                LIMIT,
                () -> roomy.log().contains("problem api-not-listening: API gateway") ? "" : "not yet",
                roomy::log);
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void anUnknownKeyIsKept() {
        assertThat(roomy.stop()).isZero();
        assertThat(roomy.folder().resolve("service.json")).content().contains("future_key");
    }

    private static JsonNode only(TestPeer peer) {
        return peer.ctlJson("status", NOBODY_HAS).path("peer_map").elements().next();
    }

    private static void awaitAttempts(TestPeer peer, int attempts) {
        Await.until(
                "pin_error after attempt " + attempts,
                LIMIT,
                () -> {
                    JsonNode status = only(peer);
                    boolean there = status.path("status").asText().equals("pin_error")
                            && status.path("attempt_count").asInt() == attempts;
                    return there ? "" : status.toString();
                },
                peer::log);
    }
}
