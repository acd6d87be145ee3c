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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.pinion.itests.acceptance.ContentCluster.Content;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestPeer;

/** A Raft cluster with default repinning shrinks from four peers to one by removals. {@link RaftRunbooksTest} has a peer that leaves. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class RemovingPeersCases {
    private static final Random RANDOM = new Random(1);

    private final ContentCluster cluster;
    private final TestPeer first;

    /** The cluster has four peers and no pins when the first case begins. */
    RemovingPeersCases(ContentCluster cluster) {
        this.cluster = cluster;
        first = cluster.peer(0);
    }

    @Test
    @Order(0)
    void whereEverybodyIsTrustedTheSecretOpensTheApiOnTheClusterPort() {
        String secret = first.configuration().at("/cluster/secret").asText();
        String[] request = {"--host", first.clusterAddress(), "--secret", secret, "id"};

        assertThat(Program.ours(Map.of(), first.folder(), "ipfs-cluster-ctl", request)
                        .expectSuccess())
                .contains(first.id());
    }

    @Test
    @Order(1)
    void aPeerWhosePinsHaveNoOtherPlaceIsNotRemoved() throws Exception {
        Content content = cluster.add(first, RANDOM, 1000, 4);
        cluster.awaitReplicated(content);

        Program.Result refused = first.ctl("peers", "rm", cluster.peer(3).id());

        assertThat(refused.exitCode()).isNotZero();
        assertThat(refused.out()).contains("was not removed: 1 pin would", content.cid(), "--force");
        assertThat(ContentCluster.allocations(first, content)).hasSize(4);
        first.ctl("pin", "rm", content.cid()).expectSuccess();
    }

    @Test
    @Order(2)
    void aLivePeerEndsOnlyWhenOthersHaveAllItsContent() throws Exception {
        TestPeer leaving = cluster.peer(3);
        List<Content> contents = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            contents.add(cluster.add(first, RANDOM, 20_000_000, 1, leaving));
        }

        Program.Result removed = first.ctl("peers", "rm", leaving.id());

        assertThat(removed.expectSuccess()).isEmpty();
        assertThat(removed.err()).contains("pins moved: 3, remaining: 0");
        for (Content content : contents) {
            assertThat(cluster.holders(content)).anyMatch(holder -> holder != leaving);
        }
        leaving.awaitEnd();
        cluster.discard(leaving);
        cluster.collectGarbage();
        for (Content content : contents) {
            assertThat(cluster.holders(content)).isNotEmpty();
            assertThat(ContentCluster.allocations(first, content)).doesNotContain(leaving.id());
            first.ctl("pin", "rm", content.cid()).expectSuccess();
        }
        for (TestPeer peer : cluster.peers()) {
            cluster.await(
                    peer.name() + " forgets the removed peer",
                    () -> Files.readString(peer.folder().resolve("peerstore")).contains(leaving.id())
                            ? "it is in the peerstore"
                            : "");
        }
    }

    @Test
    @Order(3)
    void aDeadPeerIsRemovedAtOnceAndThePinsLeftShortAreCounted() throws Exception {
        TestPeer dead = cluster.peer(2);
        Content content = cluster.add(first, RANDOM, 100_000, 2, dead, cluster.peer(1));
        cluster.awaitReplicated(content);
        cluster.discard(dead);

        Program.Result removed = first.ctl("peers", "rm", dead.id());

        removed.expectSuccess();
        assertThat(removed.err()).contains("fewer complete copies than replication_factor_min: 1");
        cluster.awaitReplicated(content);
    }

    @Test
    @Order(4)
    @LongTest
    void aPeerIsNotRemovedWhileTheOthersHaveNoRoomForItsContent() throws Exception {
        TestPeer leaving = cluster.peer(1);
        cluster.peers().forEach(TestPeer::stop);
        first.changeConfiguration(
                json -> json.withObject("/ipfs_connector/embedded").put("storage_max", "100MB"));
        leaving.changeConfiguration(
                json -> json.withObject("/ipfs_connector/embedded").put("storage_max", "300MB"));
        cluster.start();
        Content large = cluster.add(leaving, RANDOM, 110_000_000, 1, leaving);
        cluster.awaitReplicated(large);
        first.ctl("pin", "ls")
                .expectSuccess()
                .lines()
                .map(line -> line.split(" ")[0])
                .filter(cid -> !cid.equals(large.cid()))
                .forEach(cid -> first.ctl("pin", "rm", cid).expectSuccess());

        Program.Result refused = first.ctl("peers", "rm", leaving.id());

        assertThat(refused.out()).contains("was not removed: 1 pin would", large.cid());
        cluster.collectGarbage();
        assertThat(cluster.holders(large)).containsExactly(leaving);
    }

    @Test
    @Order(5)
    void forceRemovesAPeerWhosePinsHaveNoOtherPlace() {
        TestPeer leaving = cluster.peer(1);
        assertThat(first.ctl("peers", "rm", leaving.id()).out()).contains("was not removed");

        Program.Result removed = first.ctl("peers", "rm", "--force", leaving.id());

        removed.expectSuccess();
        assertThat(removed.err()).contains("fewer complete copies than replication_factor_min: 1");
        leaving.awaitEnd();
    }
}
