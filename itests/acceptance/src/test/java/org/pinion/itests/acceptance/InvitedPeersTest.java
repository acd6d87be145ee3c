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

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** Peers that join with {@code init --join} and a plain {@code daemon}. */
@Extended
class InvitedPeersTest {
    private static final String FIRST = "bafkqaaib";
    private static final String SECOND = "bafkqaaic";

    @TempDir
    Path folder;

    private TestPeer a;
    private TestPeer b;
    private TestPeer c;

    @BeforeEach
    void createPeers() {
        a = new TestPeer("A", folder.resolve("a"));
        b = new TestPeer("B", folder.resolve("b"));
        c = new TestPeer("C", folder.resolve("c"));
    }

    @AfterEach
    void stopPeers() {
        List.of(a, b, c).forEach(TestPeer::close);
    }

    private String logs() {
        return a.log() + b.log() + c.log();
    }

    /** Retries, because the bundle starts after the peer is ready. */
    private String invite(TestPeer member) {
        Await.until(
                "invitations are served",
                Duration.ofSeconds(30),
                () -> member.get("/invitations").status() < 300 ? "" : "not yet",
                member::log);
        Program.Result result = member.ctl("peers", "invite");
        assertThat(result.expectSuccess()).matches("pinion1_\\w+\\n?");
        assertThat(result.err()).contains("init --join INVITATION");
        return result.out().strip();
    }

    private void awaitPin(TestPeer peer, String cid) {
        Await.until(
                peer.name() + " has " + cid,
                Duration.ofSeconds(30),
                () -> peer.get("/allocations/" + cid).status() == 200 ? "" : "missing",
                this::logs);
    }

    private static void pin(TestPeer peer, String cid) throws Exception {
        assertThat(peer.post("/pins/" + cid).status()).isEqualTo(200);
    }

    @Test
    void aMemberThatWasOfflineTrustsTheInvitedPeer() throws Exception {
        a.init(
                        TestCluster.SECRET,
                        json -> ((ObjectNode) json.at("/consensus/crdt"))
                                .put("cluster_name", "pictures")
                                .put("admit_by_secret", false)
                                .putArray("trusted_peers"))
                .start();
        b.with("CLUSTER_INVITATION", invite(a)).service("init").expectSuccess();
        b.configure(json -> {}).start();
        pin(b, FIRST);
        awaitPin(a, FIRST);
        b.stop();

        c.bash("echo " + invite(a) + " | fold -w 50 | ipfs-cluster-service init --join -")
                .expectSuccess();
        c.configure(json -> {}).startWithoutWaiting();
        b.start();
        c.awaitReady();
        awaitPin(c, FIRST);
        String invited = c.id();
        Await.until(
                "B has the record",
                Duration.ofSeconds(30),
                () -> b.get("/records/tables/invited-peers").body().contains(invited) ? "" : "missing",
                this::logs);
        // Without A, the pin reaches B only if B trusts C, and after a restart only by what B has stored.
        a.stop();
        b.stop();
        pin(c, SECOND);
        b.start();
        awaitPin(b, SECOND);

        assertThat(b.ctl("peers", "distrust", invited).expectSuccess()).contains("no longer trusted");
    }

    @Test
    void aRaftPeerJoinsAtItsFirstStartAndThenKeepsItsLog() throws Exception {
        a.service("init", "--consensus", "raft", "--ipfs", "embedded").expectSuccess();
        a.configure(json -> {}).start();
        pin(a, FIRST);
        String invitation = invite(a);
        b.service("init", "--join", invitation).expectSuccess();
        b.configure(json -> {}).start();
        assertThat(c.service("init", "--join", invitation).err()).contains("already used");
        assertThat(c.folder()).doesNotExist();
        c.service("init", "--join", invite(b)).expectSuccess();
        c.configure(json -> {}).start();
        awaitPin(c, FIRST);

        c.stop();
        assertThat(c.folder().resolve("pinion/join")).doesNotExist();
        a.stop();
        c.start();
        pin(c, SECOND);
        awaitPin(b, SECOND);
    }
}
