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

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** Admission by secret, and peers that stay closed until they have reached a member. */
@Extended
class JoiningTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String ALONE = "has not reached a member";

    private final List<TestPeer> peers = new ArrayList<>();

    @TempDir
    Path folder;

    @AfterEach
    void stopPeers() {
        peers.forEach(TestPeer::close);
    }

    private TestPeer peer(String name) {
        TestPeer peer = new TestPeer(name, folder.resolve(name));
        peers.add(peer);
        return peer;
    }

    private void await(TestPeer peer, String path, String text) {
        Await.until(
                peer.name() + " answers " + path + " with " + text,
                LIMIT,
                () -> {
                    Rest.Answer answer = peer.get(path);
                    return answer.body().contains(text) ? "" : answer.toString();
                },
                () -> peers.stream().map(TestPeer::log).collect(Collectors.joining()));
    }

    private void assertClosed(TestPeer peer, String reason) throws Exception {
        await(peer, "/health/ready", reason);
        assertThat(peer.get("/health/ready").status()).isEqualTo(503);
        assertThat(peer.post("/pins/bafkqaaa").body()).contains("503", reason);
    }

    private void assertWrites(TestPeer writer, TestPeer reader, String cid) throws Exception {
        assertThat(writer.post("/pins/" + cid).status()).isEqualTo(200);
        await(reader, "/allocations/" + cid, "replication_factor_min");
    }

    @Test
    void theSecretAdmitsWritersUntilATemplatePublishesIt() throws Exception {
        TestPeer a = peer("a").init(TestCluster.SECRET, json -> {});
        TestPeer b = peer("b").init(TestCluster.SECRET, json -> {});
        // New peers that name each other found the cluster together.
        a.startWithoutWaiting("--bootstrap", b.clusterAddress());
        b.start("--bootstrap", a.clusterAddress());
        assertWrites(b, a, "bafkqaaib");
        assertThat(b.ctl("follower-template").expectSuccess())
                .contains(a.id(), b.id())
                .doesNotContain("*");

        TestPeer c =
                peer("c").init(TestCluster.SECRET, json -> {}).startWithoutWaiting("--bootstrap", a.clusterAddress());
        assertClosed(c, "peers trust " + c.id());
        b.ctl("peers", "trust", c.id()).expectSuccess();
        c.awaitReady();
        a.kill();
        assertWrites(c, b, "bafkqaaic");
        assertWrites(b, c, "bafkqaaid");
    }

    @ParameterizedTest
    @ValueSource(strings = {"crdt", "raft"})
    void anInvitedPeerAndAFounderWithANewDiskAreClosedUntilTheyReachAMember(String consensus) throws Exception {
        TestPeer founder = peer("founder");
        founder.service("init", "--ipfs", "embedded", "--consensus", consensus).expectSuccess();
        founder.configure(json -> {}).start();
        TestPeer invited = peer("invited");
        invited.service(
                        "init",
                        "--join",
                        founder.ctl("peers", "invite").expectSuccess().strip())
                .expectSuccess();
        founder.post("/users/ada");
        TokenClient ada = new TokenClient("").create(founder, "ada", "admin", "laptop");
        founder.stop();

        assertClosed(invited.configure(json -> {}).startWithoutWaiting(), ALONE);
        founder.start();
        assertThat(invited.awaitReady().get("/id").status()).isEqualTo(401);
        ada.require(invited, "GET", "/id");

        founder.kill();
        Path lost = Files.move(founder.folder(), folder.resolve("lost"));
        for (String file : List.of("service.json", "identity.json")) {
            Files.copy(
                    lost.resolve(file),
                    Files.createDirectories(founder.folder()).resolve(file));
        }
        assertClosed(founder.startWithoutWaiting(), ALONE);
        // Two Raft members have no quorum without one of them.
        if (consensus.equals("crdt")) {
            founder.kill();
            assertThat(founder.start("--bootstrap", invited.clusterAddress())
                            .get("/id")
                            .status())
                    .isEqualTo(401);
            ada.require(founder, "GET", "/id");
        }
    }
}
