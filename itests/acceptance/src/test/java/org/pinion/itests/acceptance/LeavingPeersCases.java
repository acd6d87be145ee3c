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
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.pinion.itests.acceptance.ContentCluster.Content;
import org.pinion.itests.testkit.TestPeer;

/** A CRDT cluster shrinks from three peers to one, by a loss and by {@code leave_on_shutdown}. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class LeavingPeersCases {
    private static final Random RANDOM = new Random(1);

    private final ContentCluster cluster;
    private final TestPeer a;

    /** The cluster has three peers and no pins when the first case begins. */
    LeavingPeersCases(ContentCluster cluster) {
        this.cluster = cluster;
        a = cluster.peer(0);
    }

    @Test
    @Order(1)
    void aPeerIsDrainedAndResumedAndThenReplacesALostOne() throws Exception {
        cluster.restore("maintenance.repair.grace_period");
        TestPeer lost = cluster.peer(1);
        TestPeer drained = cluster.peer(2);
        Content content = cluster.add(a, RANDOM, 2_000_000, 2, drained, lost);
        cluster.awaitReplicated(content);
        assertThat(a.ctl("peers", "drain", "nobody").exitCode()).isNotZero();

        assertThat(a.ctl("peers", "drain", "--wait", drained.id())
                        .expectSuccess()
                        .strip())
                .endsWith("safe to remove");
        assertThat(cluster.holders(content)).contains(a, lost);
        cluster.await("another peer shows the result", () -> {
            String states = lost.ctl("peers", "states").expectSuccess();
            return states.contains("draining") && states.contains("safe to remove") ? "" : states;
        });
        lost.ctl("peers", "resume", drained.id()).expectSuccess();
        awaitNobodyDraining();

        cluster.discard(lost);
        cluster.awaitText(a, "/repair", "its copies are replaced in");
        assertThat(a.ctl("repair", "status").expectSuccess()).contains("Repair of lost copies: on");
        assertThat(ContentCluster.allocations(a, content)).contains(lost.id());
        cluster.awaitText(a, "/explain/" + RaftPeers.cid("unpinned") + "?replication=3", lost.name() + " is offline");
        assertThat(a.ctl("explain", "--replication=3", RaftPeers.cid("unpinned"))
                        .expectSuccess())
                .contains("would be refused", a.name() + " is eligible");

        a.ctl("peers", "retire", "--wait", lost.id()).expectSuccess();
        cluster.awaitReplicated(content);
        assertThat(cluster.holders(content)).containsExactly(a, drained);
        a.ctl("peers", "rm", lost.id()).expectSuccess();
    }

    @Test
    @Order(2)
    void leaveOnShutdownDrainsThePeerAndKeepsItsPinsIfNobodyCanTakeThem() throws Exception {
        assertThat(cluster.peers())
                .as("the peers that the previous case leaves")
                .hasSize(2);
        cluster.removeContent();
        cluster.set("cluster.leave_on_shutdown", "true");
        TestPeer leaving = cluster.peer(1);
        Content content = cluster.add(leaving, RANDOM, 2_000_000, 1, leaving);
        cluster.awaitReplicated(content);

        assertThat(leaving.stop()).isZero();
        assertThat(leaving.log()).doesNotContain("leaving cluster:");
        cluster.rpc(a, "repo/gc");
        assertThat(cluster.hasCopy(a, content)).as(cluster::logs).isTrue();

        // The last peer has nobody to move the pin to.
        assertThat(a.stop()).isZero();
        assertThat(a.log()).contains("leaving cluster:");
        cluster.discard(leaving);
        a.start();
        cluster.collectGarbage();
        assertThat(cluster.holders(content)).as(cluster::logs).contains(a);
        awaitNobodyDraining();
    }

    /** Peers that were removed earlier stay in the list for some minutes. */
    private void awaitNobodyDraining() {
        Set<String> members = cluster.peers().stream().map(TestPeer::id).collect(Collectors.toSet());
        cluster.await("all members are active again", () -> {
            JsonNode status = new ObjectMapper().readTree(a.get("/repair").body());
            long active = status.path("peers")
                    .valueStream()
                    .filter(peer -> members.contains(peer.path("peer").asText()))
                    .filter(peer -> peer.path("state").asText().equals("active"))
                    .count();
            return status.has("controller") && active == members.size() ? "" : status.toString();
        });
    }
}
