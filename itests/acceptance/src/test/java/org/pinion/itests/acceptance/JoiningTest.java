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

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** Whom a CRDT cluster trusts: the holders of its secret until that is published, and then those who are named or invited. */
@LongTest
class JoiningTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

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

    /** Waits until a starting peer gives the reason why it serves no client. */
    static void assertClosed(TestPeer peer, String reason) throws Exception {
        Await.until(
                peer.name() + " is closed because it " + reason,
                LIMIT,
                () -> {
                    Rest.Answer answer = peer.get("/health/ready");
                    return answer.body().contains(reason) ? "" : answer.toString();
                },
                peer::log);
        assertThat(peer.get("/health/ready").status()).isEqualTo(503);
        assertThat(Rest.send("POST", peer.apiPort(), "/pins/bafkqaaa").body()).contains("503", reason);
    }

    private void assertWrites(TestPeer writer, TestPeer reader, String cid) throws Exception {
        assertThat(writer.post("/pins/" + cid).status()).isEqualTo(200);
        await(reader, "/allocations/" + cid, "replication_factor_min");
    }

    private TestPeer withTheSecret(String name) {
        return peer(name)
                .init(
                        TestCluster.SECRET,
                        json -> json.withObject("/consensus/crdt").put("cluster_name", "pictures"));
    }

    @Test
    void theSecretAdmitsWritersUntilATemplatePublishesItAndThenOnlyTrustOrAnInvitationDoes() throws Exception {
        TestPeer a = withTheSecret("a");
        TestPeer b = withTheSecret("b");
        // New peers that name each other found the cluster together.
        a.startWithoutWaiting("--bootstrap", b.clusterAddress());
        b.start("--bootstrap", a.clusterAddress());
        assertWrites(b, a, "bafkqaaib");

        assertThat(b.ctl("follower-template").expectSuccess())
                .contains(a.id(), b.id())
                .doesNotContain("*");
        TestPeer c = withTheSecret("c").startWithoutWaiting("--bootstrap", a.clusterAddress());
        assertClosed(c, "peers trust " + c.id());
        b.ctl("peers", "trust", c.id()).expectSuccess();
        assertWrites(c.awaitReady(), b, "bafkqaaic");
        assertWrites(b, c, "bafkqaaid");
        c.kill();

        aMemberThatWasAwayTrustsAnInvitedPeer(a, b);
    }

    private void theInviterGetsTheKeyOfAName(TestPeer inviter, TestPeer invited) {
        invited.ctl(
                        "publish",
                        "bafkqaaif",
                        "--name",
                        "docs",
                        "--rmin",
                        "1",
                        "--rmax",
                        "1",
                        "--allocations",
                        invited.id())
                .expectSuccess();
        String file = folder.resolve("docs.key").toString();
        Await.until(
                "the inviter exports the key",
                LIMIT,
                () -> {
                    Program.Result exported = inviter.ctl("names", "export-key", "docs", file);
                    return exported.exitCode() == 0 && exported.out().contains("--sequence") ? "" : exported.toString();
                },
                inviter::log);
    }

    private void aMemberThatWasAwayTrustsAnInvitedPeer(TestPeer inviter, TestPeer away) throws Exception {
        TestPeer invited = peer("invited");
        Program.signal("STOP", away.pid());
        try {
            String invitation = inviter.ctl("peers", "invite").expectSuccess().strip();
            invited.bash("echo " + invitation + " | fold -w 50 | ipfs-cluster-service init --join -")
                    .expectSuccess();
            await(invited.configure(json -> {}).start(), "/allocations/bafkqaaib", "replication_factor_min");
        } finally {
            Program.signal("CONT", away.pid());
        }
        await(away, "/records/tables/invited-peers", invited.id());
        theInviterGetsTheKeyOfAName(inviter, invited);

        // Without the inviter, the pin arrives only if its writer is trusted, and after a restart only by what is
        // stored.
        inviter.stop();
        away.stop();
        assertThat(invited.post("/pins/bafkqaaie").status()).isEqualTo(200);
        await(away.start(), "/allocations/bafkqaaie", "replication_factor_min");
        assertThat(away.ctl("peers", "distrust", invited.id()).expectSuccess()).contains("no longer trusted");
    }
}
