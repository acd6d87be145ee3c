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

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.ManualSection;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** Runbooks for Raft, one after the other on one cluster. {@link RaftTest} and {@link ReplacedPinsetTest} run the others. */
@Extended
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RaftRunbooksTest {
    private TestPeer a;
    private TestPeer b;
    private TestPeer c;
    private List<TestPeer> peers;
    private Runbook runbook;
    private NodeContent first;

    @BeforeAll
    void createARaftCluster(@TempDir Path folder) throws IOException {
        a = new TestPeer("A", folder.resolve("A"));
        b = new TestPeer("B", folder.resolve("B"));
        c = new TestPeer("C", folder.resolve("C"));
        peers = List.of(a, b, c);
        runbook = new Runbook(peers).with("SECRET", TestCluster.SECRET);

        List<String> outputs = runbook.run("operate/peers-and-disks.md", "Create a Raft cluster");

        assertThat(outputs.get(outputs.size() - 1)).contains(a.id(), b.id(), c.id());
        first = NodeContent.add(b, "added to the new cluster");
        first.awaitOn(peers);
    }

    @AfterAll
    void stopPeers() {
        peers.forEach(TestPeer::close);
    }

    @Test
    @Order(1)
    void aMemberChangesToMvstoreAndFetchesItsPinsAndContentAgain() throws IOException {
        ManualSection change = ManualSection.of("operate/upgrades.md", "Change the datastore");
        assertThat(c.stop()).isZero();

        Runbook.replaceSection(c, change.block(1));
        runbook.run(change.block(3));

        assertThat(c.folder().resolve("pinion/data/mvstore/pinion.mv")).exists();
        first.awaitOn(peers);
        NodeContent.add(c, "added on MVStore").awaitOn(peers);
    }

    @Test
    @Order(2)
    void theOnlySurvivorStartsAgainAndTheLostMembersJoinIt() throws IOException {
        b.kill();
        c.kill();
        assertThat(a.ctl("health", "raft").out()).contains(a.id());
        assertThat(a.stop()).isZero();

        runbook.run("operate/recovery.md", "Raft: the quorum is lost for good");

        first.awaitOn(peers);
        NodeContent.add(b, "added with a new quorum").awaitOn(peers);
    }

    @Test
    @Order(3)
    void theClusterChangesToCrdtAndKeepsAnOnlyCopy() throws IOException {
        Await.until(
                "B can be allocated pins",
                RaftPeers.LIMIT,
                () -> b.get("/monitor/metrics/freespace").body().contains(b.id()) ? "" : "no metric",
                b::log);
        NodeContent only = NodeContent.add(b, "only on B", "--rmin", "1", "--rmax", "1", "--allocations", b.id());
        only.awaitOn(List.of(b));
        NodeContent last = NodeContent.add(a, "the last write under Raft");
        last.awaitOn(peers);
        peers.forEach(peer -> assertThat(peer.stop()).isZero());
        ManualSection change = ManualSection.of("operate/upgrades.md", "Change the consensus");

        runbook.run(change.block(0));
        peers.forEach(peer -> Runbook.replaceSection(peer, change.inlineCode("\"consensus\": { \"crdt\"")));
        // C has had the section since it changed to MVStore.
        List.of(a, b).forEach(peer -> Runbook.replaceSection(peer, change.inlineCode("\"datastore\"")));
        runbook.run(change.block(2));

        last.awaitOn(peers);
        only.awaitOn(List.of(b));
        NodeContent.add(b, "added under CRDT").awaitOn(peers);
        assertThat(a.stop()).isZero();
        assertThat(a.service("state", "crdt", "info").expectSuccess()).contains("Number of heads");
    }
}
